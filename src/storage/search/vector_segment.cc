// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_segment.h"

#include <algorithm>
#include <array>
#include <deque>
#include <map>

#include "storage/search/field_values.h"

namespace braid::search {
namespace {

/// A search that visits more than one node in so many costs more than a scan.
constexpr std::size_t kScannedPerVisit = 3;

void prefetch_vector(const float* values, std::size_t size) {
  constexpr std::size_t kFloatsPerLine = 16;
  for (std::size_t i = 0; i < std::min(size, 4 * kFloatsPerLine); i += kFloatsPerLine)
    __builtin_prefetch(values + i);
}

/// For a named index. It copies the vectors that the fragment does not hold as F32.
Result<FragmentVectors> accepted_vectors(Blocks blocks, const Field& field,
                                         const MayGoOn& may_go_on) {
  struct Group {
    env::LargeVector<const float*> values;
    env::LargeVector<std::uint32_t> rows;
    std::deque<env::LargeVector<float>> copies;

    const float* copy(std::span<const float> vector) {
      constexpr std::size_t kChunkFloats = std::size_t{1} << 18U;
      if (copies.empty() || copies.back().capacity() - copies.back().size() < vector.size())
        copies.emplace_back().reserve(vector.size() +
                                      std::min(kChunkFloats, rows.size() * vector.size()));
      return &*copies.back().insert(copies.back().end(), vector.begin(), vector.end());
    }
  };
  std::map<std::size_t, Group> by_length{{field.dimensions, {}}};
  std::vector<float> buffer;
  for (const table::RowBlock& block : blocks) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(block, field));
    for (std::uint32_t row = 0; row < block.rows; ++row) {
      BRAID_ASSIGN(auto vector, values.read_vector(row, buffer));
      if (vector.empty()) continue;
      Group& group = by_length[vector.size()];
      group.values.push_back(vector.data() == buffer.data() ? group.copy(vector) : vector.data());
      group.rows.push_back(block.ordinal + row);
    }
  }
  auto& [length, group] = *std::ranges::max_element(
      by_length, {}, [](const auto& each) { return each.second.rows.size(); });
  FragmentVectors out{Distance(field.metric, length), std::move(group.values),
                      std::move(group.rows)};
  out.owners.push_back(std::make_shared<decltype(Group::copies)>(std::move(group.copies)));
  if (!blocks.empty()) out.owners.push_back(blocks.front().source);
  return out;
}

}  // namespace

Result<FragmentVectors> FragmentVectors::of(Blocks blocks, const Field& field,
                                            const MayGoOn& may_go_on) {
  if (field.index != nullptr) return accepted_vectors(blocks, field, may_go_on);
  FragmentVectors out{Distance(field.metric, field.dimensions)};
  for (const table::RowBlock& block : blocks) {
    BRAID_ASSIGN(const columnar::arrow::Array* const column, column_of(block, field));
    out.owners.push_back(block.source);
    for (std::uint32_t row = 0; row < block.rows; ++row) {
      const float* const vector = vector_at(column, row, field);
      if (vector == nullptr) continue;
      out.values.push_back(vector);
      out.rows.push_back(block.ordinal + row);
    }
  }
  return out;
}

Result<VectorSegment> VectorSegment::open(SegmentBytes body, FragmentVectors vectors) {
  const std::size_t nodes = vectors.values.size();
  VectorSegment out(std::move(vectors));
  out.owner_ = std::move(body.owner);
  base::ByteReader in(body.bytes);
  if (!body.bytes.empty()) {
    out.base_links_ = read_numbers<std::uint32_t>(in, nodes * kBaseLinks);
    out.first_lists_ = read_numbers<std::uint32_t>(in, nodes + 1);
    out.upper_links_ =
        read_numbers<std::uint32_t>(in, in.failed() ? 0 : out.first_lists_.back() * kUpperLinks);
    out.entry_ = in.u32();
    out.beam_ = in.u32();
    const auto is_link = [nodes](std::uint32_t link) { return link + 1U <= nodes; };  // or kNoLink
    if (out.entry_ >= nodes || !std::ranges::is_sorted(out.first_lists_) ||
        !std::ranges::all_of(out.base_links_, is_link) ||
        !std::ranges::all_of(out.upper_links_, is_link)) {
      in.fail();
    }
  }
  BRAID_TRY(in.finish("a vector index"));
  return out;
}

Hit VectorSegment::descend(const Probe& probe) const {
  const auto levels = [&](std::uint32_t node) {
    return first_lists_[node + 1] - first_lists_[node];
  };
  Hit best{entry_, vectors_.distance(probe.query, vectors_.values[entry_])};
  for (std::size_t level = levels(entry_); level > 0;) {
    const std::uint32_t from = best.row;
    const std::size_t list = first_lists_[from] + level - 1;
    for (const std::uint32_t node : upper_links_.subspan(list * kUpperLinks, kUpperLinks)) {
      if (node == kNoLink || node == probe.without) continue;
      const float distance = vectors_.distance(probe.query, vectors_.values[node]);
      if (distance < best.value && levels(node) >= level) best = {node, distance};
    }
    if (best.row == from) --level;
  }
  return best;
}

std::optional<std::vector<Hit>> VectorSegment::search(const Probe& probe) const {
  const std::size_t visits_max = vectors_.values.size() / kScannedPerVisit;
  if (base_links_.empty() || probe.beam == 0 || probe.beam * 4 > visits_max) return std::nullopt;
  std::vector<bool> is_visited(vectors_.values.size());
  std::vector<Hit> waiting;  // a heap with the nearest node on top
  std::vector<Hit> best;     // a heap with the farthest node on top
  const auto offer = [&](Hit hit) {
    if (best.size() == probe.beam && hit.value >= best.front().value) return;
    waiting.push_back(hit);
    std::ranges::push_heap(waiting, std::greater{}, &Hit::value);
    __builtin_prefetch(&base_links_[hit.row * kBaseLinks]);
    if (probe.counts && !probe.counts(vectors_.rows[hit.row])) return;
    best.push_back(hit);
    std::ranges::push_heap(best, {}, &Hit::value);
    if (best.size() <= probe.beam) return;
    std::ranges::pop_heap(best, {}, &Hit::value);
    best.pop_back();
  };
  offer(descend(probe));
  is_visited[waiting.front().row] = true;
  if (probe.without != kNoLink) is_visited[probe.without] = true;
  std::array<std::uint32_t, kBaseLinks> fresh{};
  for (std::size_t visits = 0; !waiting.empty();) {
    const Hit from = waiting.front();
    if (best.size() == probe.beam && from.value > best.front().value) break;
    std::ranges::pop_heap(waiting, std::greater{}, &Hit::value);
    waiting.pop_back();
    std::size_t count = 0;
    for (const std::uint32_t node : base_links_.subspan(from.row * kBaseLinks, kBaseLinks)) {
      if (node == kNoLink) break;
      if (is_visited[node]) continue;
      is_visited[node] = true;
      fresh[count++] = node;
      prefetch_vector(vectors_.values[node], vectors_.distance.dimensions);
    }
    for (const std::uint32_t node : std::span(fresh).first(count))
      offer({node, vectors_.distance(probe.query, vectors_.values[node])});
    visits += count;
    if (visits > visits_max) return std::nullopt;
  }
  if (best.size() < probe.beam) return std::nullopt;
  for (Hit& hit : best) hit.row = vectors_.rows[hit.row];
  return best;
}

}  // namespace braid::search
