// SPDX-License-Identifier: Apache-2.0
// Tells versions such as 3.9 and 3.10 from numbers, in which a final zero means nothing
// (docs/inputs/inference.md).
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "formats/input/tabular/mapping/header.h"

namespace braid::tabular {

/// The values of one column.
class VersionNumbers {
 public:
  struct Example {
    std::string text;
    std::uint64_t line = 0;
  };

  void add(const Cell& cell, const HeaderField& field, const Column& column, std::uint64_t line) {
    if (!is_ruled_out_ && (cell.kind <= Cell::Kind::kString || column.has_sheet_text))
      add_text(cell, field, line);
  }
  /// A value that would lose its zero. Nothing if the values are numbers.
  std::optional<Example> find() const;

 private:
  static constexpr std::size_t kMinorsMax = 100;

  /// The values that have the same digits before their point.
  struct Major {
    std::bitset<kMinorsMax> minors;
    /// Of the first value with the minor 10, and with 20.
    std::array<std::uint64_t, 2> lines = {};
  };

  void add_text(const Cell& cell, const HeaderField& field, std::uint64_t line);

  bool is_ruled_out_ = false;
  std::map<std::uint32_t, Major> majors_;
  std::bitset<kMinorsMax> minors_;
};

/// Fails if a column that is loaded as numbers has versions. `is_typed`: the graph has a schema.
Status refuse_versions(const VersionNumbers& values, const HeaderField& field, bool is_typed);

}  // namespace braid::tabular
