// SPDX-License-Identifier: Apache-2.0
// Reads typed and schemaless rows by the names that a footprint has for their cells, and computes
// the keys of look-ups (docs/formats/footprints.md).
// Layer: table. Threads: values.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/table/change_set.h"
#include "storage/table/commit_footprint.h"

namespace braid::table {

/// Keys that are no property. A node that an earlier clause has bound is looked up by its id.
inline constexpr CellName kRowIdCell = 0;
inline constexpr CellName kElementIdCell = 1;
inline constexpr CellName kIntegerIdCell = 2;
/// The two endpoints of an edge.
inline constexpr CellName kEndsCell = 3;

/// The key of one part of a pattern. Values that compare equal give the same key.
class LookupKey {
 public:
  explicit LookupKey(std::uint64_t salt) : salt_(salt) {}

  void add(CellName name, const Value& value);
  void add_text(CellName name, std::string_view text);
  void add_integer(CellName name, std::int64_t number);
  /// It has 48 bits, and does not depend on the order of the values.
  std::uint64_t value() const { return sum_ >> 16U; }

 private:
  std::uint64_t salt_;
  std::uint64_t sum_ = 0;
};

class RowNaming {
 public:
  /// The type outlives it.
  explicit RowNaming(schema::TypeRef type);
  /// These two add the names that another version of a typed table has.
  void add_type(schema::TypeRef other);
  void add_property(std::string_view name, std::size_t column);

  schema::TypeRef type() const { return type_; }
  bool has_label(const RowImage& row, CellName label) const;
  /// A label has the value true. The result is null for a cell that the row lacks.
  const Value& value(const RowImage& row, CellName name) const;
  bool has_same(const RowImage& one, const RowImage& other, CellName name) const;
  /// The cells in which two versions differ, sorted. A null pointer stands for a missing row.
  std::vector<CellName> differences(const RowImage* one, const RowImage* other) const;
  /// The property's name, a label after a colon, or nothing if the row lacks the cell.
  std::string text_of(const RowImage& row, CellName name) const;

  /// The key by which the part finds the row, or 0 if it has none. Nothing if the row does not fit.
  std::optional<std::uint64_t> key_of(const RowImage& row, const PatternPart& part,
                                      std::uint64_t salt) const;

 private:
  schema::TypeRef type_;
  std::vector<CellName> labels_;
  std::vector<std::pair<CellName, std::size_t>> columns_;
};

}  // namespace braid::table
