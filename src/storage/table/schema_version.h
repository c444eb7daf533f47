// SPDX-License-Identifier: Apache-2.0
// The schemas that a branch has had, and how a row that was written under one reads under a later
// one. A schema change rewrites no rows: they are converted by property id when they are read.
//
// Invariants
//   T19 Along one chain of versions, an id that was dropped never returns, and the type of a
//       property only changes to one that reads its stored values (columnar::is_readable_as).
// Threads: immutable; any thread.
#pragma once

#include <memory>

#include "base/util/persistent_map.h"
#include "braid/ids.h"
#include "storage/schema/catalog.h"
#include "storage/table/change_set.h"

namespace braid::table {

struct SchemaVersion {
  SchemaVersion(Position at, std::shared_ptr<const schema::Catalog> stored,
                std::shared_ptr<const SchemaVersion> parent);
  SchemaVersion(const SchemaVersion&) = delete;
  SchemaVersion& operator=(const SchemaVersion&) = delete;
  ~SchemaVersion();

  /// The record that stores the catalog.
  Position position;
  std::shared_ptr<const schema::Catalog> catalog;
  /// The version of the record's first parent; null for the graph's first schema.
  std::shared_ptr<const SchemaVersion> previous;

  /// The version of this chain that was current at `at`.
  const SchemaVersion& as_of(Position at) const;
  /// The schema, sharing ownership of the catalog.
  std::shared_ptr<const schema::Schema> schema() const { return {catalog, &catalog->schema()}; }
  /// Whether only named declarations differ from the previous version.
  bool keeps_types() const {
    return previous != nullptr && catalog->schema().shares_types_with(previous->catalog->schema());
  }
  /// Whether it has just one more of them.
  bool only_adds() const;
  /// The last position at which its table existed without this index in the state store, or 0.
  Position unindexed_up_to(std::uint64_t index) const;

 private:
  /// An earlier version, chosen so that as_of() takes logarithmic time (E. Myers, "An applicative
  /// random-access stack", 1983).
  const SchemaVersion* jump_ = this;
  std::size_t depth_ = 0;
  base::PersistentMap<std::uint64_t, Position, std::hash<std::uint64_t>> unindexed_;
};

/// A row of `from` as a row of `to`, another version of the same type. Added properties are null.
RowImage convert_row(RowImage row, const schema::RecordType& from, const schema::RecordType& to);

}  // namespace braid::table
