// SPDX-License-Identifier: Apache-2.0
// Builds the links of a vector graph with hnswlib.
#include <algorithm>
#include <array>
#include <cstring>

// hnswlib's own kernels are not used, and they come with global functions that could clash with
// those of a program that includes it too.
#define NO_MANUAL_VECTORIZATION
#include <bit>
#include <cstdlib>
#include <limits>

#include <hnswlib/hnswlib.h>

#include "base/env/memory_limit.h"
#include "base/util/hash.h"
#include "storage/search/vector_beam.h"
#include "storage/search/vector_graph.h"

namespace braid::search {
namespace {

constexpr std::size_t kBuildBeam = 128;
/// The beam is measured again once one node in so many has changed.
constexpr std::size_t kNodesPerUnmeasured = 16;
/// One call inserts about this many vectors, or half as many as it keeps.
constexpr std::size_t kStepVectors = 16'384;

/// hnswlib stores a pointer to each vector instead of a copy.
class PointerSpace final : public hnswlib::SpaceInterface<float> {
 public:
  explicit PointerSpace(Distance distance) : distance_(distance) {}
  /// The padding aligns the label that hnswlib stores after the links and the data.
  std::size_t get_data_size() override { return sizeof(const float*) + sizeof(std::uint32_t); }
  void* get_dist_func_param() override { return &distance_; }
  hnswlib::DISTFUNC<float> get_dist_func() override {
    return [](const void* left, const void* right, const void* distance) {
      return (*static_cast<const Distance*>(distance))(stored_at(left), stored_at(right));
    };
  }

 private:
  static const float* stored_at(const void* unaligned) {
    const float* vector = nullptr;
    std::memcpy(static_cast<void*>(&vector), unaligned, sizeof vector);
    return vector;
  }
  Distance distance_;
};

/// Numbers the distinct vectors in the order of their insertion.
class VectorNumbers {
 public:
  VectorNumbers(std::size_t dimensions, std::size_t capacity)
      : bytes_(dimensions * sizeof(float)), slots_(std::bit_ceil((2 * capacity) + 1), kNoLink) {}

  /// kNoLink if it is absent.
  std::uint32_t find(const float* vector) { return slot_of(vector); }
  std::uint32_t insert(const float* vector) {
    std::uint32_t& slot = slot_of(vector);
    if (slot == kNoLink) {
      slot = static_cast<std::uint32_t>(vectors_.size());
      vectors_.push_back(vector);
    }
    return slot;
  }
  /// Appends their numbers to `out`.
  Status insert_all(std::span<const float* const> all, std::vector<std::uint32_t>& out,
                    const MayGoOn& may_go_on) {
    for (const float* const vector : all) {
      if (out.size() % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      out.push_back(insert(vector));
    }
    return Unit{};
  }
  const std::vector<const float*>& vectors() const { return vectors_; }

 private:
  std::string_view bytes_of(const float* vector) const {
    return {reinterpret_cast<const char*>(vector), bytes_};
  }
  std::uint32_t& slot_of(const float* vector) {
    for (std::size_t at = base::xxh3_128(bytes_of(vector)).low;; ++at) {
      std::uint32_t& slot = slots_[at & (slots_.size() - 1)];
      if (slot == kNoLink || bytes_of(vectors_[slot]) == bytes_of(vector)) return slot;
    }
  }

  std::size_t bytes_;
  std::vector<std::uint32_t> slots_;
  std::vector<const float*> vectors_;
};

/// The nodes of a new graph. The first `kept` are those of the earlier graph.
struct GraphNodes {
  GraphMembers members;
  std::vector<const float*> vectors;
  /// For each vector of the members.
  std::vector<std::uint32_t> of_rows;
  /// For each node of the earlier graph; kNoLink if it is removed.
  std::vector<std::uint32_t> of_earlier;
  std::size_t kept = 0;
};

Result<GraphNodes> choose_nodes(const GraphMembers& members, std::span<const float* const> earlier,
                                const MayGoOn& may_go_on) {
  VectorNumbers numbers(members[0].vectors->dimensions, vector_count(members) + earlier.size());
  GraphNodes out;
  BRAID_TRY(numbers.insert_all(earlier, out.of_earlier, may_go_on));
  if (numbers.vectors().size() != earlier.size())
    return Error(ErrorCode::corrupt, "a vector index has two nodes for one vector");
  for (const GraphMember& member : members) {
    const bool is_full =
        numbers.vectors().size() - earlier.size() >= std::max(kStepVectors, earlier.size() / 2);
    const auto is_known = [&](const float* vector) {
      return numbers.find(vector) < earlier.size();
    };
    BRAID_TRY(may_go_on());
    if (is_full && 2 * std::ranges::count_if(member.vectors->values, is_known) < member.size)
      continue;
    out.members.push_back(member);
    BRAID_TRY(numbers.insert_all(member.vectors->values, out.of_rows, may_go_on));
  }
  std::vector<std::uint32_t> renumbered(numbers.vectors().size(), kNoLink);
  for (const std::uint32_t number : out.of_rows) renumbered[number] = 0;
  for (std::size_t number = 0; number < renumbered.size(); ++number) {
    if (renumbered[number] == kNoLink) continue;
    renumbered[number] = static_cast<std::uint32_t>(out.vectors.size());
    out.vectors.push_back(numbers.vectors()[number]);
    if (number < earlier.size()) ++out.kept;
  }
  for (auto* const list : {&out.of_rows, &out.of_earlier}) {
    for (std::uint32_t& number : *list) number = renumbered[number];
  }
  return out;
}

using Hnsw = hnswlib::HierarchicalNSW<float>;

/// A link to a removed node is replaced by one to the nearest of that node's neighbours.
std::vector<std::uint32_t> kept_links(const VectorGraph& earlier, std::uint32_t node,
                                      std::size_t level, const GraphNodes& nodes) {
  const auto renumbered = [&](std::uint32_t link) {
    return link == kNoLink || link == node ? kNoLink : nodes.of_earlier[link];
  };
  std::vector<std::uint32_t> out;
  out.reserve(kBaseLinks);
  for (const std::uint32_t link : earlier.links(node, level)) {
    if (renumbered(link) != kNoLink) out.push_back(renumbered(link));
  }
  for (const std::uint32_t link : earlier.links(node, level)) {
    if (link == kNoLink || renumbered(link) != kNoLink) continue;
    Hit best{kNoLink, std::numeric_limits<float>::infinity()};
    for (const std::uint32_t beyond : earlier.links(link, level)) {
      const std::uint32_t other = renumbered(beyond);
      if (other == kNoLink || std::ranges::count(out, other) > 0) continue;
      const float value = earlier.distance()(earlier.nodes()[node], nodes.vectors[other]);
      if (value < best.value) best = {other, value};
    }
    if (best.row != kNoLink) out.push_back(best.row);
  }
  return out;
}

// hnswlib loads only files of its own, so this fills its members as its loader does.
Status restore_links(const VectorGraph& earlier, const GraphNodes& nodes, Hnsw& graph,
                     const MayGoOn& may_go_on) {
  for (std::uint32_t old = 0; old < nodes.of_earlier.size(); ++old) {
    if (old % 256 == 0) BRAID_TRY(may_go_on());
    const std::uint32_t node = nodes.of_earlier[old];
    if (node == kNoLink) continue;
    const std::uint32_t top = earlier.top_level(old);
    std::memset(graph.get_linklist0(node), 0, graph.size_data_per_element_);
    std::memcpy(graph.getDataByInternalId(node), static_cast<const void*>(&nodes.vectors[node]),
                sizeof(const float*));
    if (top > 0) {
      graph.linkLists_[node] = static_cast<char*>(std::calloc(top, graph.size_links_per_element_));
      if (graph.linkLists_[node] == nullptr) {
        return Error(ErrorCode::resource_limit, "there is not enough memory for a vector index")
            .with("resource", "memory");
      }
    }
    graph.element_levels_[node] = static_cast<int>(top);
    ++graph.cur_element_count;
    if (graph.element_levels_[node] > graph.maxlevel_) {
      graph.maxlevel_ = graph.element_levels_[node];
      graph.enterpoint_node_ = node;
    }
    for (std::uint32_t level = 0; level <= top; ++level) {
      const std::vector<std::uint32_t> links = kept_links(earlier, old, level, nodes);
      unsigned* const list = graph.get_linklist_at_level(node, static_cast<int>(level));
      graph.setListCount(list, static_cast<std::uint16_t>(links.size()));
      std::ranges::copy(links, list + 1);
    }
  }
  return Unit{};
}

/// Writes the links and the entry node.
Status link_nodes(const GraphNodes& nodes, Distance distance, const VectorGraph* earlier,
                  base::ByteWriter& out, const MayGoOn& may_go_on, Tally* tally) {
  constexpr std::size_t kFirstSeed = 100;
  const std::size_t count = nodes.vectors.size();
  PointerSpace space(distance);
  Hnsw graph(&space, count, kUpperLinks, kBuildBeam, kFirstSeed + nodes.kept);
  if (earlier != nullptr) BRAID_TRY(restore_links(*earlier, nodes, graph, may_go_on));
  for (std::size_t node = nodes.kept; node < count; ++node) {
    if (node % 16 == 0) BRAID_TRY(may_go_on());
    const std::array<const float*, 2> padded = {nodes.vectors[node], nullptr};
    graph.addPoint(static_cast<const void*>(padded.data()), node);
    if (tally != nullptr) tally->done = node + 1;
  }
  const auto write = [&](base::ByteWriter& to, unsigned* list, std::size_t size) {
    const std::size_t used = graph.getListCount(list);
    for (std::size_t i = 0; i < size; ++i) to.u32(i < used ? list[1 + i] : kNoLink);
  };
  out.reserve(out.size() + (count * (kBaseLinks + 4) * sizeof(std::uint32_t)));
  base::ByteWriter upper;
  std::vector<std::uint32_t> first_lists{0};
  for (std::uint32_t node = 0; node < count; ++node) {
    write(out, graph.get_linklist0(node), kBaseLinks);
    const int levels = graph.element_levels_[node];
    for (int level = 1; level <= levels; ++level)
      write(upper, graph.get_linklist(node, level), kUpperLinks);
    first_lists.push_back(first_lists.back() + static_cast<std::uint32_t>(levels));
  }
  write_numbers(out, first_lists);
  out.raw(upper.view());
  out.u32(graph.enterpoint_node_);
  return Unit{};
}

/// Nothing if the removal of nodes has left a much worse graph than the earlier one.
Result<std::optional<std::string>> build_from(const GraphMembers& members, Metric metric,
                                              const VectorGraph* earlier, const MayGoOn& may_go_on,
                                              Tally* tally) {
  BRAID_ASSIGN(
      const GraphNodes nodes,
      choose_nodes(members, earlier != nullptr ? earlier->nodes() : std::span<const float*>(),
                   may_go_on));
  base::ByteWriter out;
  out.u32(static_cast<std::uint32_t>(nodes.members.size()));
  for (const GraphMember& member : nodes.members) {
    out.array(member.fragment);
    out.u32(member.size);
  }
  out.u32(static_cast<std::uint32_t>(nodes.vectors.size()));
  write_numbers(out, nodes.of_rows);
  BRAID_TRY(link_nodes(nodes, Distance(metric, members[0].vectors->dimensions), earlier, out,
                       may_go_on, tally));
  const auto before = earlier != nullptr ? earlier->trailer() : VectorGraph::Trailer();
  const std::size_t removed = nodes.of_earlier.size() - nodes.kept;
  const std::size_t changed = before.unmeasured + removed + nodes.vectors.size() - nodes.kept;
  const bool is_due =
      !before.is_for_mixtures || changed * kNodesPerUnmeasured >= nodes.vectors.size();
  const std::size_t beam_at = out.size();
  out.u32(before.beam);
  out.u32(VectorGraph::kMixturesBit | (is_due ? 0 : static_cast<std::uint32_t>(changed)));
  out.u32(static_cast<std::uint32_t>(before.removed + removed));
  std::optional<std::string> body = std::move(out).take();
  if (!is_due) return body;
  BRAID_ASSIGN(const VectorGraph graph, VectorGraph::open({*body, nullptr}, nodes.members, metric));
  BRAID_ASSIGN(const std::uint32_t beam, measure_beam(graph, metric, may_go_on));
  std::memcpy(&(*body)[beam_at], &beam, sizeof beam);
  if (removed > 0 && before.beam > 0 && (beam == 0 || beam > 4 * before.beam)) body.reset();
  return body;
}

}  // namespace

Result<VectorGraph::Pointer> choose_earlier_graph(
    const GraphMembers& members, std::span<const GraphMembers> candidates,
    const std::function<VectorGraph::Pointer(const GraphMembers&)>& open,
    const MayGoOn& may_go_on) {
  // Larger candidates have too many other vectors, unless they hold many versions of each row.
  constexpr std::size_t kSizeRatioMax = 8;
  const std::size_t size = vector_count(members);
  env::BuildMemory memory("a vector index");
  BRAID_TRY(memory.resize(kGraphBuildBytes * size));
  VectorNumbers wanted(members[0].vectors->dimensions, size);
  std::vector<std::uint32_t> numbers;
  for (const GraphMember& member : members)
    BRAID_TRY(wanted.insert_all(member.vectors->values, numbers, may_go_on));
  VectorGraph::Pointer best;
  std::size_t best_gain = 0;
  for (auto at = candidates.rbegin(); at != candidates.rend(); ++at) {  // the largest first
    const GraphMembers& candidate = *at;
    if (vector_count(candidate) <= best_gain || vector_count(candidate) > kSizeRatioMax * size)
      continue;
    VectorGraph::Pointer graph = open(candidate);
    if (graph == nullptr || graph->distance().dimensions != members[0].vectors->dimensions)
      continue;
    std::size_t kept = 0;
    std::size_t removed = 0;
    for (const float* const vector : graph->nodes()) {
      if ((kept + removed) % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      ++(wanted.find(vector) != kNoLink ? kept : removed);
    }
    // Repaired links are worse than new ones, so they must not accumulate.
    if (graph->trailer().removed + removed >= kept || kept - removed <= best_gain) continue;
    best = std::move(graph);
    best_gain = kept - removed;
  }
  return best;
}

Result<std::string> build_vector_graph(const GraphMembers& members, Metric metric,
                                       const VectorGraph* earlier, const MayGoOn& may_go_on,
                                       Tally* tally) {
  env::BuildMemory memory("a vector index");
  BRAID_TRY(memory.resize(kGraphBuildBytes * vector_count(members)));
  BRAID_ASSIGN(auto body, build_from(members, metric, earlier, may_go_on, tally));
  if (!body) {
    BRAID_ASSIGN(body, build_from(members, metric, nullptr, may_go_on, tally));
  }
  return *std::move(body);
}

}  // namespace braid::search
