// SPDX-License-Identifier: Apache-2.0
// A sample of fixed size from the flushed rows with one label or edge type, for the planner. Like
// the statistics of a fragment, it includes rows that were later replaced or deleted. Layer: exec.
// Threads: immutable; any thread.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "query/plan/optimizer/optimizer.h"
#include "storage/index/secondary.h"

namespace braid::exec {

struct LabelSample {
  /// Longer strings are cut.
  static constexpr std::size_t kTextBytesMax = 128;

  struct Property {
    /// The scalars among the values, and the hashes of all.
    std::vector<datum::Datum> values;
    std::vector<std::uint64_t> hashes;
  };

  /// The same fragments give the same rows.
  static Result<std::shared_ptr<const LabelSample>> of(const table::Image& image, TableId table,
                                                       const std::string& label,
                                                       index::IndexStore& store);

  /// The rows in `properties`.
  std::size_t size = 0;
  std::map<std::string, Property, std::less<>> properties;
  optimizer::EdgeSample edges;
  std::size_t memory_bytes = 0;
};

/// The probability that two of the hashes are equal, not counting the first `ignored` equal pairs.
double collision_rate(std::vector<std::uint64_t> hashes, double ignored);

}  // namespace braid::exec
