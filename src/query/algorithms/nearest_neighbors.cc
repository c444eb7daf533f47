// SPDX-License-Identifier: Apache-2.0
// The k nearest neighbors of every vertex, by its properties.
//
// A small graph is searched exactly. A larger one gets an HNSW index, and the width of its search
// is measured: it doubles until a sample of vertices finds nearly all of its exact neighbors. If
// that would cost about as much as comparing all pairs, all pairs are compared.
#include <algorithm>
#include <cmath>
#include <cstring>

// As in storage/search/vector_builder.cc.
#define NO_MANUAL_VECTORIZATION
#include <fmt/format.h>
#include <hnswlib/hnswlib.h>

#include "query/algorithms/similarity.h"
#include "query/datum/functions/measures.h"

namespace braid::algorithms {
namespace {

Measure measure_of(const Feature& feature) {
  if (!feature.column->is_list()) return feature.measure.value_or(Measure::euclidean);
  return feature.measure.value_or(feature.column->is_real() ? Measure::cosine : Measure::jaccard);
}

/// The values of a feature, in the form that compares fastest.
class PreparedFeature {
 public:
  explicit PreparedFeature(const Feature& feature) : measure_(measure_of(feature)) {
    const NodeColumn& column = *feature.column;
    for (Vertex vertex = 0; vertex < column.size(); ++vertex) {
      offsets_.push_back(offsets_.back() + column.length(vertex));
      if (measure_ <= Measure::overlap) {
        const auto members = column.integers(vertex);
        const auto added = sets_.insert(sets_.end(), members.begin(), members.end());
        std::sort(added, sets_.end());
        continue;
      }
      if (vertex == 0) vectors_.reserve(column.size() * column.length(0));
      for (std::size_t i = 0; i < column.length(vertex); ++i)
        vectors_.push_back(column.real(vertex, i));
      const auto added = std::span(vectors_).last(column.length(vertex));
      if (measure_ == Measure::pearson) functions::center(added);
      if (measure_ != Measure::euclidean) functions::normalize(added);
    }
  }

  std::size_t numbers() const { return offsets_.back(); }
  double similarity(Vertex left, Vertex right) const {
    if (measure_ == Measure::jaccard) return functions::jaccard(of(sets_, left), of(sets_, right));
    if (measure_ == Measure::overlap) return functions::overlap(of(sets_, left), of(sets_, right));
    if (measure_ == Measure::euclidean)
      return 1 / (1 + functions::euclidean_distance(of(vectors_, left), of(vectors_, right)));
    return std::clamp((1 + functions::dot(of(vectors_, left), of(vectors_, right))) / 2, 0.0, 1.0);
  }

 private:
  template <class Number>
  std::span<const Number> of(const std::vector<Number>& all, Vertex vertex) const {
    return {all.data() + offsets_[vertex], offsets_[vertex + 1] - offsets_[vertex]};
  }

  Measure measure_;
  std::vector<std::size_t> offsets_ = {0};
  std::vector<std::int64_t> sets_;
  std::vector<double> vectors_;
};

/// hnswlib stores the number of each vertex as its data.
class FeatureSpace final : public hnswlib::SpaceInterface<double> {
 public:
  explicit FeatureSpace(std::span<const Feature> features)
      : features_(features.begin(), features.end()),
        size_(static_cast<Vertex>(features.front().column->size())) {
    for (const PreparedFeature& feature : features_) steps_ += feature.numbers() / size_ / 8;
  }

  Vertex size() const { return size_; }
  /// The cost of one comparison, for the budget.
  std::size_t steps() const { return steps_; }
  double similarity(Vertex left, Vertex right) const {
    double sum = 0;
    for (const PreparedFeature& feature : features_) sum += feature.similarity(left, right);
    return sum / static_cast<double>(features_.size());
  }

  /// With hnswlib's links, the 4 bytes also align the label that follows them.
  std::size_t get_data_size() override { return sizeof(Vertex); }
  void* get_dist_func_param() override { return this; }
  hnswlib::DISTFUNC<double> get_dist_func() override {
    return [](const void* left, const void* right, const void* space) {
      return 1 -
             static_cast<const FeatureSpace*>(space)->similarity(vertex_at(left), vertex_at(right));
    };
  }

 private:
  static Vertex vertex_at(const void* data) {
    Vertex vertex = 0;
    std::memcpy(&vertex, data, sizeof vertex);
    return vertex;
  }

  std::vector<PreparedFeature> features_;
  Vertex size_;
  std::size_t steps_ = 1;
};

Result<std::vector<SimilarPair>> exact_neighbors(const FeatureSpace& space,
                                                 std::span<const Vertex> queries,
                                                 const Options& options, const Team& team) {
  // These queries stay in the processor's cache while all other vertices pass by once.
  constexpr std::size_t kPartSize = 16;
  const auto find = [&](const Team::Part& part, std::vector<SimilarPair>& out) -> Status {
    const auto own = queries.subspan(part.begin, part.end - part.begin);
    std::vector<BestPairs> best;
    for (const Vertex query : own) best.emplace_back(query, options);
    for (Vertex other = 0; other < space.size(); ++other) {
      BRAID_TRY(part.budget.step(own.size() * space.steps()));
      for (std::size_t i = 0; i < own.size(); ++i)
        best[i].offer(other, space.similarity(own[i], other));
    }
    for (BestPairs& each : best) std::move(each).append_to(out);
    return Unit{};
  };
  return collect_pairs(queries.size(), kPartSize, team, find);
}

class NeighborIndex {
 public:
  static constexpr std::size_t kVertexBytes = 320;

  NeighborIndex(FeatureSpace& space, const Options& options, const Team& team)
      : space_(space),
        options_(options),
        team_(team),
        index_(&space, space.size(), kLinks, kBuildWidth) {}

  /// The index depends on the order of the insertions, so one thread makes them.
  Status build() {
    for (const Vertex vertex : shuffled_vertices(space_.size(), options_.seed)) {
      BRAID_TRY(team_.budget().poll());
      index_.addPoint(&vertex, vertex);
    }
    return Unit{};
  }

  Result<std::vector<SimilarPair>> search(std::span<const Vertex> queries, std::size_t width) {
    constexpr std::size_t kPartSize = 16;
    index_.setEf(width);
    const auto find = [&](const Team::Part& part, std::vector<SimilarPair>& out) -> Status {
      for (const Vertex query : queries.subspan(part.begin, part.end - part.begin)) {
        BestPairs best(query, options_);
        for (auto found = index_.searchKnn(&query, options_.top_k + 1); !found.empty();
             found.pop()) {
          const auto other = static_cast<Vertex>(found.top().second);
          best.offer(other, space_.similarity(query, other));
        }
        std::move(best).append_to(out);
      }
      return Unit{};
    };
    return collect_pairs(queries.size(), kPartSize, team_, find);
  }

  /// 0 if no width that is worth using finds enough neighbors.
  Result<std::size_t> measure_width(std::size_t width_max) {
    constexpr std::size_t kSampleSize = 512;
    constexpr double kRecallMin = 0.98;
    std::vector<Vertex> sample = shuffled_vertices(space_.size(), ~options_.seed);
    sample.resize(kSampleSize);
    BRAID_ASSIGN(const auto exact, exact_neighbors(space_, sample, options_, team_));
    // A neighbor is right if it is at least as similar as the last exact one.
    std::vector<double> least(space_.size());
    for (const SimilarPair& pair : exact) least[pair.first] = pair.similarity;
    for (std::size_t width = 2 * (options_.top_k + 1); width <= width_max; width *= 2) {
      BRAID_ASSIGN(const auto found, search(sample, width));
      const auto right = std::ranges::count_if(
          found, [&](const SimilarPair& pair) { return pair.similarity >= least[pair.first]; });
      if (static_cast<double>(right) >= kRecallMin * static_cast<double>(exact.size()))
        return width;
    }
    return std::size_t{0};
  }
  std::uint64_t comparisons() const {
    return static_cast<std::uint64_t>(index_.metric_distance_computations.load());
  }

 private:
  static constexpr std::size_t kLinks = 16;
  static constexpr std::size_t kBuildWidth = 100;

  const FeatureSpace& space_;
  const Options& options_;
  const Team& team_;
  hnswlib::HierarchicalNSW<double> index_;
};

}  // namespace

Status check_feature(const Feature& feature, std::string_view property,
                     const std::function<std::string(Vertex)>& name_of) {
  const NodeColumn& column = *feature.column;
  if (column.size() == 0) return Unit{};
  const Measure measure = measure_of(feature);
  if (column.is_list() ? measure <= Measure::overlap && column.is_real()
                       : measure != Measure::euclidean) {
    return datum::invalid_argument(
        fmt::format("the metric does not fit `{}`, which is a {}; Jaccard and overlap compare "
                    "lists of integers, and cosine and Pearson compare lists of numbers",
                    property, column.type_name()));
  }
  for (Vertex vertex = 0; vertex < column.size(); ++vertex) {
    std::string problem;
    if (!column.has(vertex)) {
      problem = "is missing";
    } else if (measure <= Measure::overlap) {
      continue;
    } else if (column.length(vertex) != column.length(0)) {
      problem = fmt::format("has {} numbers, but that of `{}` has {}", column.length(vertex),
                            name_of(0), column.length(0));
    }
    for (std::size_t i = 0; problem.empty() && i < column.length(vertex); ++i) {
      if (!(std::abs(column.real(vertex, i)) <= kWeightMax))
        problem = fmt::format("contains {}", column.real(vertex, i));
    }
    if (problem.empty()) continue;
    return datum::invalid_argument(
        fmt::format("the property `{}` of the node `{}` {}; correct it, or leave that node out",
                    property, name_of(vertex), problem));
  }
  return Unit{};
}

Result<Similarities> nearest_neighbors(std::span<const Feature> features, const Options& options,
                                       const Team& team) {
  // A search of the index makes about this many comparisons for each unit of its width.
  constexpr std::size_t kComparisonsPerWidth = 32;
  const std::size_t size = features.front().column->size();
  if (size == 0) return Similarities{};
  datum::Reservation memory(team.budget());
  for (const Feature& feature : features)
    BRAID_TRY(memory.grow(feature.column->bytes() + 8 * size));
  FeatureSpace space(features);
  const std::vector<Vertex> all = all_vertices(space.size());
  const std::size_t width_max = size / kComparisonsPerWidth;
  if (size > kExactVerticesMax && options.top_k < width_max / 2) {
    BRAID_TRY(memory.grow((NeighborIndex::kVertexBytes + (2 * team.lanes())) * size));
    NeighborIndex index(space, options, team);
    BRAID_TRY(index.build());
    BRAID_ASSIGN(const std::size_t width, index.measure_width(width_max));
    if (width != 0) {
      BRAID_ASSIGN(auto pairs, index.search(all, width));
      return Similarities{std::move(pairs), size, index.comparisons()};
    }
  }
  BRAID_ASSIGN(auto pairs, exact_neighbors(space, all, options, team));
  return Similarities{std::move(pairs), size, size * (size - 1)};
}

}  // namespace braid::algorithms
