// SPDX-License-Identifier: Apache-2.0
// Collects the statistics of a fragment from its batches. Within table only.
// Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "base/columns/arrow/array.h"
#include "storage/table/statistics.h"

namespace braid::table {

class StatisticsBuilder {
 public:
  /// `type` outlives the builder.
  StatisticsBuilder(const schema::RecordType& type, bool is_edge);

  /// The columns of a batch, in the order of fragment_schema().
  void add(std::span<const columnar::arrow::ArrayPointer> columns);
  FragmentStatistics finish() &&;

 private:
  struct Sampled {
    Value value;
    /// The number of rows that it stands for.
    std::uint64_t weight = 0;
  };
  /// Consecutive edges with one endpoint, which is known by a 32-bit hash.
  struct EndpointRun {
    std::uint32_t hash = 0;
    std::uint32_t edges = 0;
  };

  void add_property(std::size_t position, const columnar::arrow::Array& array,
                    PropertyStatistics& out);
  static void add_endpoints(const columnar::arrow::Array& array, std::vector<EndpointRun>& runs,
                            DistinctSketch& sketch);
  static void count_degrees(const std::vector<EndpointRun>& runs, DegreeStatistics& out);
  static std::vector<Value> quantiles_of(const std::vector<Sampled>& sample);

  const schema::RecordType& type_;
  bool is_edge_;
  FragmentStatistics statistics_;
  std::vector<std::vector<Sampled>> samples_;
  std::array<std::vector<EndpointRun>, 2> endpoints_;
};

}  // namespace braid::table
