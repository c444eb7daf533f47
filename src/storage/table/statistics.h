// SPDX-License-Identifier: Apache-2.0
// Statistics and zone maps of a fragment (docs/formats/fragments.md). They are stored in its footer
// and describe all of its rows, including those that were replaced or deleted later.
// Layer: table. Threads: values.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"
#include "storage/schema/schema.h"

namespace braid::table {

/// A HyperLogLog sketch, with a standard error of 6.5%.
struct DistinctSketch {
  std::array<std::uint8_t, 256> registers{};

  void add(std::uint64_t hash) {
    std::uint8_t& rank = registers[hash & 255U];
    rank = std::max(rank, static_cast<std::uint8_t>(std::countl_zero(hash | 255U) + 1));
  }
  /// Makes this the sketch of the union.
  void merge(const DistinctSketch& other);
  double estimate() const;
};

/// One property in one batch.
struct Zone {
  std::uint32_t nulls = 0;
  /// The exact bounds of the values that are not null, for numbers, dates and times. Both are null
  /// for other types, if all values are null, or if one is NaN.
  Value min;
  Value max;
};

struct PropertyStatistics {
  std::uint64_t nulls = 0;
  /// The estimated number of distinct values other than null.
  double distinct = 0;
  DistinctSketch sketch;
  /// An equi-depth histogram: at most 64 ascending values, each of which stands for an equal share
  /// of the values that are not null. A frequent value repeats. Strings are cut to 32 bytes.
  std::vector<Value> sample;
  /// By batch.
  std::vector<Zone> zones;
};

/// The edges of a fragment, grouped by one endpoint.
struct DegreeStatistics {
  /// The number of distinct endpoints.
  std::uint64_t nodes = 0;
  std::uint64_t degree_max = 0;
  std::uint64_t degree_squares = 0;
  /// Of the endpoints.
  DistinctSketch sketch;
};

struct FragmentStatistics {
  std::uint64_t rows = 0;
  /// By property of the type. Absent for lists, vectors, Blob and Json, and for a property that was
  /// added after the fragment was written.
  std::vector<std::optional<PropertyStatistics>> properties;
  /// By source and by target; zero for nodes.
  DegreeStatistics out;
  DegreeStatistics in;
};

std::string encode_statistics(const FragmentStatistics& statistics, const schema::RecordType& type);
/// `type` may be a later version of the type that was encoded. `corrupt` if the bytes are damaged.
Result<FragmentStatistics> decode_statistics(std::string_view bytes, const schema::RecordType& type,
                                             std::size_t batches);

}  // namespace braid::table
