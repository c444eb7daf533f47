// SPDX-License-Identifier: Apache-2.0
// How many rows of a schemaless fragment have each label or edge type, and where they lie. The
// footer stores it (docs/formats/fragments.md), so that most readers of a label need no index file.
// Layer: table. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/columns/arrow/array.h"

namespace braid::table {

struct LabelCount {
  std::uint64_t rows = 0;
  /// The ordinals of the first row and of the one behind the last.
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  bool is_range() const { return rows == end - first; }
  friend bool operator==(const LabelCount&, const LabelCount&) = default;
};

class LabelCounts {
 public:
  /// Nothing if the bytes are malformed, or name a row from `rows` on.
  static std::optional<LabelCounts> decode(std::string_view bytes, std::uint64_t rows);
  /// Nothing if there are too many labels to store.
  std::optional<std::string> encode() const;

  /// Adds the column of labels or types of the next batch.
  void add(const columnar::arrow::Array& column);
  LabelCount of(std::string_view label) const;
  /// A Bloom filter of the labels, which is never 0. Requires: encode() gives bytes.
  std::uint64_t bits() const;

  friend bool operator==(const LabelCounts& left, const LabelCounts& right) {
    return left.counts_ == right.counts_;
  }

 private:
  void add_run(std::string_view label, std::uint64_t first, std::uint64_t end);

  std::map<std::string, LabelCount, std::less<>> counts_;
  std::uint64_t rows_ = 0;
  std::size_t name_bytes_ = 0;
};

}  // namespace braid::table
