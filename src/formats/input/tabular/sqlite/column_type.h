// SPDX-License-Identifier: Apache-2.0
// Finds the type of an SQLite column from its declaration and all its values.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "formats/input/tabular/sqlite/catalog.h"
#include "formats/input/tabular/value_rows.h"

namespace braid::tabular::sqlite {

/// SQLite stores booleans and times as numbers or text. They are decoded only if all values of the
/// column can be.
class ColumnType {
 public:
  /// Both outlive this.
  ColumnType(const DeclaredColumn& declared, const ValueOptions& options);

  void add(const Value& stored, std::uint64_t line);
  /// Call it after the last add().
  Column settle(load::Warnings& warnings);
  /// Call it after settle().
  void decode(Value& stored);

 private:
  bool is_encoded() const;
  Value decoded(const Value& stored, std::uint64_t line);

  const DeclaredColumn& declared_;
  const ValueOptions& options_;
  std::optional<columnar::ScalarKind> declared_kind_;
  ValueTally stored_;
  ValueTally decoded_;
  load::Warnings decoding_warnings_;
  bool is_decoded_ = false;
};

}  // namespace braid::tabular::sqlite
