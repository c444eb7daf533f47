// SPDX-License-Identifier: Apache-2.0
// The options that all algorithms for communities and components share, and their common results.
// Layer: gds. Threads: values.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/gds/algorithm.h"

namespace braid::gds {

class PartitionOptions {
 public:
  /// `noun` is "community" or "component". Reads `consecutiveIds`, the least size and, if
  /// `has_seeds`, `seedProperty`.
  static Result<PartitionOptions> read(Config& config, const Selection& selection, std::string noun,
                                       bool has_seeds = true);

  const std::optional<std::string>& seed_property() const { return seed_property_; }
  /// The nodes with one seed form a group, which is named by its first vertex. Empty without seeds.
  std::vector<Vertex> seeded_groups() const;

  // `groups` are numbered as by renumber_groups().
  /// The id of each group. A seed names the group that has most of its nodes, or if `by_lowest`
  /// each group gets its lowest seed. The other groups get ids above all seeds.
  std::vector<std::int64_t> ids_of(std::span<const Vertex> groups, Vertex count,
                                   bool by_lowest = false) const;
  /// The same for labels that started as seeded_groups(), and have spread.
  std::vector<std::int64_t> ids_of_labels(std::span<const Vertex> labels,
                                          std::span<const Vertex> groups, Vertex count) const;
  /// `summary` gets the count and the distribution of the groups.
  Outcome outcome(std::span<const Vertex> groups, std::span<const std::int64_t> ids,
                  Value::Object summary = {}) const;

 private:
  static constexpr std::int64_t kNoSeed = -1;

  void name_the_rest(std::vector<std::int64_t>& ids) const;

  std::string noun_;
  std::int64_t size_min_ = 0;
  bool has_consecutive_ids_ = false;
  std::optional<std::string> seed_property_;
  /// One for each vertex, or none.
  std::vector<std::int64_t> seeds_;
};

}  // namespace braid::gds
