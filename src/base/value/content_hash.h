// SPDX-License-Identifier: Apache-2.0
// What a graph contains, as sums of hashes: one a (table, property) and one a table's rows.
// docs/formats/content-hash.md describes every byte.
//
// Each cell and each row adds one XXH3-128 modulo 2^128, so a commit costs two hashes a changed
// cell, parts of a load add up, and how rows are stored never matters. It guards against our own
// faults, not against an adversary, and nothing decides equality by it.
//
// Invariants
//   V5  The sums depend on the cells and rows only: not on the order of changes, nor on values that
//       were there in between.
//   V6  A number hashes by its value, whatever its width; null and the initial default add nothing.
//   V7  No part is zero: equal contents have equal parts.
// Layer: columnar.
// Threads: values; functions are pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

/// What names a row within its table.
class RowIdentity {
 public:
  /// Names nothing yet.
  RowIdentity() = default;
  /// `id` is the text of the key, or of the ULID.
  static RowIdentity node(std::string_view id);
  static RowIdentity edge(std::string_view id, std::string_view source, std::string_view target);
  /// The same into an identity that is there, whose memory is used again.
  void set_node(std::string_view id);
  void set_edge(std::string_view id, std::string_view source, std::string_view target);
  /// As it enters the hash.
  std::string_view bytes() const { return std::string_view(bytes_).substr(0, size_); }

 private:
  void set(char tag, std::initializer_list<std::string_view> texts);

  /// With room behind it that is left of longer ones.
  std::string bytes_;
  std::size_t size_ = 0;
};

/// The bytes by which a value enters the hash: equal for equal numbers of any width. The number
/// -0.0 differs from 0. Requires: not an object.
std::string hashed_form(const Value& value);

/// A graph's salt and a table: what its cells and rows have in common.
struct HashScope {
  /// Drawn once a graph.
  std::uint64_t salt = 0;
  TableId table;
};

/// What the existence of a row adds.
base::Hash128 row_hash(const HashScope& scope, const RowIdentity& row);

/// Hashes the cells of one row after another, in memory that it keeps.
class CellHasher {
 public:
  void begin_row(const HashScope& scope, const RowIdentity& row);
  /// What a cell of the row adds: nothing if it is null or equals `initial_default` (nullptr: there
  /// is none). Requires: begin_row().
  base::Hash128 hash(PropertyId property, const Value& value,
                     const Value* initial_default = nullptr);
  /// hash() of a String, and of a signed integer.
  base::Hash128 hash_text(PropertyId property, std::string_view text);
  base::Hash128 hash_integer(PropertyId property, std::int64_t number);

 private:
  base::Hash128 hash_form(PropertyId property, std::uint8_t form, std::string_view bytes);

  std::uint64_t salt_ = 0;
  /// What all cells of the row have in common, but for the number of the property, then a value.
  std::string bytes_;
  std::size_t value_at_ = 0;
};

/// The same for one cell.
base::Hash128 cell_hash(const HashScope& scope, PropertyId property, const RowIdentity& row,
                        const Value& value, const Value* initial_default = nullptr);

/// The sums.
class ContentHash {
 public:
  /// A property of a table; without a property, the existence of its rows.
  struct Part {
    TableId table;
    PropertyId property;
    friend auto operator<=>(const Part&, const Part&) = default;
  };

  void add(Part part, const base::Hash128& hash);
  void remove(Part part, const base::Hash128& hash);

  /// Adds the parts of a layer.
  ContentHash& operator+=(const ContentHash& other);
  ContentHash& operator+=(ContentHash&& other);

  /// In order; none is zero (V7).
  const std::vector<std::pair<Part, base::Hash128>>& parts() const { return parts_; }

  friend bool operator==(const ContentHash&, const ContentHash&) = default;

 private:
  /// In order. Every commit copies them and changes a few; parts are few and come rarely.
  std::vector<std::pair<Part, base::Hash128>> parts_;
};

}  // namespace braid::columnar
