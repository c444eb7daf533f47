// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_graph.h"

#include <algorithm>
#include <array>

namespace braid::search {
namespace {

/// A search that visits more than one node in so many costs more than a scan.
constexpr std::size_t kScannedPerVisit = 3;
/// A snapshot does not use a graph of which it has less than one part in so many.
constexpr std::size_t kOwnShareMin = 4;
/// The beam on the lowest level is so many times that on level 1.
constexpr std::size_t kBeamPerEntry = 2;

/// `best` is a heap with the farthest node on top.
void keep_nearest(std::vector<Hit>& best, Hit hit, std::size_t count) {
  best.push_back(hit);
  std::ranges::push_heap(best, {}, &Hit::value);
  if (best.size() <= count) return;
  std::ranges::pop_heap(best, {}, &Hit::value);
  best.pop_back();
}

GraphMembers read_graph_members(base::ByteReader& in) {
  GraphMembers out;
  for (std::uint32_t left = in.u32(); left > 0 && !in.failed(); --left)
    out.push_back({in.array<base::Digest>(), in.u32()});
  return in.failed() ? GraphMembers() : out;
}

VectorGraph::Trailer read_graph_trailer(base::ByteReader& in) {
  VectorGraph::Trailer out{in.u32(), in.u32(), in.u32(), in.u32()};
  out.is_for_mixtures = (out.unmeasured & VectorGraph::kMixturesBit) != 0;
  out.unmeasured &= ~VectorGraph::kMixturesBit;
  return out;
}

}  // namespace

std::size_t vector_count(const GraphMembers& members) {
  std::size_t count = 0;
  for (const GraphMember& member : members) count += member.size;
  return count;
}

std::optional<std::size_t> choose_graph(std::span<const GraphMembers> graphs,
                                        const std::set<base::Digest>& all,
                                        const std::set<base::Digest>& uncovered) {
  std::optional<std::size_t> best;
  std::size_t best_gain = 0;
  for (std::size_t i = 0; i < graphs.size(); ++i) {
    std::size_t own = 0;
    std::size_t gain = 0;
    for (const GraphMember& member : graphs[i]) {
      if (all.contains(member.fragment)) own += member.size;
      if (uncovered.contains(member.fragment)) gain += member.size;
    }
    if (gain <= best_gain || own * kOwnShareMin < vector_count(graphs[i])) continue;
    best = i;
    best_gain = gain;
  }
  return best;
}

GraphMembers VectorGraph::members_in(std::string_view body) {
  base::ByteReader in(body);
  return read_graph_members(in);
}

VectorGraph::Trailer VectorGraph::trailer_in(std::string_view body) {
  constexpr std::size_t kBytes = 4 * sizeof(std::uint32_t);
  base::ByteReader in(body.substr(body.size() - std::min(body.size(), kBytes)));
  return read_graph_trailer(in);
}

void VectorGraph::read_nodes(base::ByteReader& in, std::size_t count) {
  if (in.failed() || count > vector_count(members_)) return in.fail();
  nodes_.resize(count);
  rows_.reserve(vector_count(members_));
  rows_.resize(count);
  for (std::uint32_t member = 0; member < members_.size(); ++member) {
    const VectorSegment& vectors = *members_[member].vectors;
    for (std::size_t i = 0; i < vectors.rows.size(); ++i) {
      const std::uint32_t node = in.u32();
      if (node >= count) return in.fail();
      Row row{member, vectors.rows[i]};
      if (nodes_[node] != nullptr) {
        row.next = static_cast<std::uint32_t>(rows_.size());
        rows_.push_back(rows_[node]);
      }
      nodes_[node] = vectors.values[i];
      rows_[node] = row;
    }
  }
  if (std::ranges::count(nodes_, nullptr) > 0) in.fail();
}

bool VectorGraph::has_valid_links() const {
  const auto is_link = [this](std::uint32_t link) { return link + 1U <= nodes_.size(); };
  if (trailer_.entry >= nodes_.size() || !std::ranges::is_sorted(first_lists_) ||
      !std::ranges::all_of(base_links_, is_link) || !std::ranges::all_of(upper_links_, is_link))
    return false;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    for (std::uint32_t level = top_level(node); level > 0; --level) {
      for (const std::uint32_t other : links(node, level)) {
        if (other != kNoLink && top_level(other) < level) return false;
      }
    }
  }
  return true;
}

Result<VectorGraph> VectorGraph::open(SegmentBytes body, GraphMembers members, Metric metric) {
  const std::size_t dimensions = members.empty() ? 0 : members[0].vectors->dimensions;
  const auto fits = [&](const GraphMember& listed, const GraphMember& given) {
    return listed.fragment == given.fragment && listed.size == given.vectors->rows.size() &&
           given.vectors->dimensions == dimensions;
  };
  base::ByteReader in(body.bytes);
  if (!std::ranges::equal(read_graph_members(in), members, fits)) in.fail();
  VectorGraph out(Distance(metric, dimensions));
  out.members_ = std::move(members);
  out.owner_ = std::move(body.owner);
  const std::size_t count = in.u32();
  out.read_nodes(in, count);
  out.base_links_ = read_numbers<std::uint32_t>(in, count * kBaseLinks);
  out.first_lists_ = read_numbers<std::uint32_t>(in, count + 1);
  out.upper_links_ =
      read_numbers<std::uint32_t>(in, in.failed() ? 0 : out.first_lists_.back() * kUpperLinks);
  out.trailer_ = read_graph_trailer(in);
  if (!in.failed() && !out.has_valid_links()) in.fail();
  BRAID_TRY(in.finish("a vector index"));
  return out;
}

std::size_t VectorGraph::default_beam() const {
  // A beam that was measured only with stored vectors is too narrow for other queries.
  constexpr std::size_t kWidening = 4;
  return trailer_.is_for_mixtures ? trailer_.beam : kWidening * trailer_.beam;
}

Hit VectorGraph::descend(const Probe& probe) const {
  Hit best{trailer_.entry, distance_(probe.query, nodes_[trailer_.entry])};
  for (std::size_t level = top_level(best.row); level > 1;) {
    const std::uint32_t from = best.row;
    for (const std::uint32_t node : links(from, level)) {
      if (node == kNoLink || node == probe.without) continue;
      const float value = distance_(probe.query, nodes_[node]);
      if (value < best.value) best = {node, value};
    }
    if (best.row == from) --level;
  }
  return best;
}

// A query can be near to several clusters, of which a greedy descent reaches only one. Level 1 has
// a sixteenth of the nodes, so a narrow beam there spans several clusters.
std::vector<Hit> VectorGraph::entry_nodes(const Probe& probe, std::vector<bool>& is_visited) const {
  const std::size_t beam = std::max<std::size_t>(probe.beam / kBeamPerEntry, 1);
  std::vector<Hit> seen{descend(probe)};
  is_visited[seen[0].row] = true;
  if (top_level(seen[0].row) == 0) return seen;
  std::vector<Hit> waiting = seen;  // a heap with the nearest node on top
  std::vector<Hit> best = seen;     // a heap with the farthest node on top
  while (!waiting.empty() && waiting.front().value <= best.front().value) {
    const std::uint32_t from = waiting.front().row;
    std::ranges::pop_heap(waiting, std::greater{}, &Hit::value);
    waiting.pop_back();
    for (const std::uint32_t node : links(from, 1)) {
      if (node == kNoLink || is_visited[node]) continue;
      is_visited[node] = true;
      const Hit hit = seen.emplace_back(Hit{node, distance_(probe.query, nodes_[node])});
      if (best.size() == beam && hit.value >= best.front().value) continue;
      waiting.push_back(hit);
      std::ranges::push_heap(waiting, std::greater{}, &Hit::value);
      keep_nearest(best, hit, beam);
    }
  }
  return seen;
}

bool VectorGraph::has_wanted_row(std::uint32_t node, const Probe& probe) const {
  if (!probe.number_of) return true;
  for (std::uint32_t at = node; at != kNoLink; at = rows_[at].next) {
    if (probe.number_of(rows_[at].member, rows_[at].row) != table::kNoRow) return true;
  }
  return false;
}

std::vector<Hit> VectorGraph::rows_of(std::vector<Hit> found, const Probe& probe) const {
  if (!probe.number_of) return found;
  std::vector<Hit> out;
  out.reserve(found.size());
  for (const Hit& node : found) {
    for (std::uint32_t at = node.row; at != kNoLink; at = rows_[at].next) {
      const RowNumber number = probe.number_of(rows_[at].member, rows_[at].row);
      if (number != table::kNoRow) out.push_back({number, node.value});
    }
  }
  return out;
}

std::optional<std::vector<Hit>> VectorGraph::search(const Probe& probe, std::size_t& visits) const {
  if (probe.beam == 0 || probe.beam * 4 > probe.scanned / kScannedPerVisit) return std::nullopt;
  const std::size_t visits_max = visits + (probe.scanned / kScannedPerVisit);
  std::vector<bool> is_visited(nodes_.size());
  std::vector<Hit> waiting;  // a heap with the nearest node on top
  std::vector<Hit> best;     // a heap with the farthest node on top
  const auto offer = [&](Hit hit) {
    if (best.size() == probe.beam && hit.value >= best.front().value) return;
    waiting.push_back(hit);
    std::ranges::push_heap(waiting, std::greater{}, &Hit::value);
    __builtin_prefetch(&base_links_[hit.row * kBaseLinks]);
    if (has_wanted_row(hit.row, probe)) keep_nearest(best, hit, probe.beam);
  };
  if (probe.without != kNoLink) is_visited[probe.without] = true;
  const std::vector<Hit> entries = entry_nodes(probe, is_visited);
  std::ranges::for_each(entries, offer);
  visits += entries.size();
  std::array<Hit, kBaseLinks> fresh{};
  std::array<const float*, kBaseLinks> vectors{};
  while (!waiting.empty()) {
    const Hit from = waiting.front();
    if (best.size() == probe.beam && from.value > best.front().value) break;
    std::ranges::pop_heap(waiting, std::greater{}, &Hit::value);
    waiting.pop_back();
    std::size_t count = 0;
    for (const std::uint32_t node : links(from.row, 0)) {
      if (node == kNoLink) break;
      if (is_visited[node]) continue;
      is_visited[node] = true;
      vectors[count] = nodes_[node];
      __builtin_prefetch(vectors[count]);
      fresh[count++].row = node;
    }
    distance_.to_each(probe.query, std::span(vectors).first(count),
                      [&](std::size_t i, float value) { fresh[i].value = value; });
    std::ranges::for_each(std::span(fresh).first(count), offer);
    visits += count;
    if (visits > visits_max) return std::nullopt;
  }
  if (best.size() < probe.beam) return std::nullopt;
  return rows_of(std::move(best), probe);
}

}  // namespace braid::search
