// SPDX-License-Identifier: Apache-2.0
// Builds the links of a vector segment with hnswlib, and measures the beam that searches need.
#include <algorithm>
#include <array>
#include <cstring>

// hnswlib's own kernels are not used, and they come with global functions that could clash with
// those of a program that includes it too.
#define NO_MANUAL_VECTORIZATION
#include <hnswlib/hnswlib.h>

#include "base/env/memory_limit.h"
#include "storage/search/vector_segment.h"

namespace braid::search {
namespace {

constexpr std::size_t kBuildBeam = 128;
constexpr std::size_t kSampleQueries = 200;
constexpr std::size_t kSampleNeighbours = 10;
constexpr std::size_t kSampleMissesMax = kSampleQueries * kSampleNeighbours / 200;  // recall 0.995
constexpr std::size_t kBeamMin = 32;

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

/// Everything but the beam.
Result<std::string> link_nodes(const FragmentVectors& vectors, const MayGoOn& may_go_on) {
  const std::size_t nodes = vectors.values.size();
  PointerSpace space(vectors.distance);
  hnswlib::HierarchicalNSW<float> graph(&space, nodes, kUpperLinks, kBuildBeam);
  for (std::size_t node = 0; node < nodes; ++node) {
    if (node % 16 == 0) BRAID_TRY(may_go_on());
    const std::array<const float*, 2> padded = {vectors.values[node], nullptr};
    graph.addPoint(static_cast<const void*>(padded.data()), node);
  }
  const auto write = [&](base::ByteWriter& to, unsigned* list, std::size_t size) {
    const std::size_t count = graph.getListCount(list);
    for (std::size_t i = 0; i < size; ++i) to.u32(i < count ? list[1 + i] : kNoLink);
  };
  base::ByteWriter out;
  base::ByteWriter upper;
  std::vector<std::uint32_t> first_lists{0};
  for (std::uint32_t node = 0; node < nodes; ++node) {
    write(out, graph.get_linklist0(node), kBaseLinks);
    const int levels = graph.element_levels_[node];
    for (int level = 1; level <= levels; ++level)
      write(upper, graph.get_linklist(node, level), kUpperLinks);
    first_lists.push_back(first_lists.back() + static_cast<std::uint32_t>(levels));
  }
  write_numbers(out, first_lists);
  out.raw(upper.view());
  out.u32(graph.enterpoint_node_);
  return std::move(out).take();
}

/// Some nodes, each with the exact distance to its tenth neighbour.
Result<std::vector<Hit>> sample_nodes(const FragmentVectors& vectors, const MayGoOn& may_go_on) {
  std::vector<Hit> samples;
  std::vector<float> distances;
  for (std::size_t i = 0; i < kSampleQueries; ++i) {
    BRAID_TRY(may_go_on());
    const std::size_t node = i * vectors.values.size() / kSampleQueries;
    distances.clear();
    for (const float* other : vectors.values) {
      if (other != vectors.values[node])
        distances.push_back(vectors.distance(vectors.values[node], other));
    }
    std::ranges::partial_sort(distances, distances.begin() + kSampleNeighbours);
    samples.push_back({static_cast<std::uint32_t>(node), distances[kSampleNeighbours - 1]});
  }
  return samples;
}

// Each sample is searched for as if it were not in the graph, since its own links would lead
// straight to its neighbours.
Result<std::size_t> measure_beam(const VectorSegment& segment, const FragmentVectors& vectors,
                                 const MayGoOn& may_go_on) {
  BRAID_ASSIGN(const std::vector<Hit> samples, sample_nodes(vectors, may_go_on));
  for (std::size_t beam = kBeamMin;; beam += beam / 4) {
    std::size_t misses = 0;
    std::size_t scans = 0;
    for (const Hit& sample : samples) {
      BRAID_TRY(may_go_on());
      const auto hits = segment.search({vectors.values[sample.row], beam, {}, sample.row});
      if (!hits) {
        if (++scans > kSampleQueries / 2) return std::size_t{0};
        continue;
      }
      const auto found = static_cast<std::size_t>(
          std::ranges::count_if(*hits, [&](const Hit& hit) { return hit.value <= sample.value; }));
      misses += kSampleNeighbours - std::min(found, kSampleNeighbours);
      if (misses > kSampleMissesMax) break;
    }
    if (misses <= kSampleMissesMax) return beam;
  }
}

}  // namespace

Result<std::string> build_vector_segment(const FragmentVectors& vectors, const MayGoOn& may_go_on) {
  if (vectors.values.size() < kGraphVectorsMin) return std::string();
  constexpr std::size_t kNodeBytes = 512;  // in hnswlib, and in the result
  env::BuildMemory memory("a vector index");
  BRAID_TRY(memory.resize(kNodeBytes * vectors.values.size()));
  BRAID_ASSIGN(std::string body, link_nodes(vectors, may_go_on));
  const std::size_t beam_at = body.size();
  body.append(sizeof(std::uint32_t), '\0');
  BRAID_ASSIGN(const VectorSegment segment, VectorSegment::open({body, nullptr}, vectors));
  BRAID_ASSIGN(const std::size_t beam, measure_beam(segment, vectors, may_go_on));
  if (beam == 0) return std::string();
  body.resize(beam_at);
  base::ByteWriter out(std::move(body));
  out.u32(static_cast<std::uint32_t>(beam));
  return std::move(out).take();
}

}  // namespace braid::search
