// SPDX-License-Identifier: Apache-2.0
// Every schema that a branch of the graph has or had, by the position of the record that stores it.
// Threads: immutable; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "braid/ids.h"
#include "storage/table/schema_version.h"

namespace braid::manifest {

/// The record that creates the graph stores its first schema.
inline constexpr Position kFirstCatalog{1};

class Catalogs {
 public:
  explicit Catalogs(schema::Catalog first);

  /// Requires: has(previous), and `position` is newer than all others.
  void add(Position position, std::shared_ptr<const schema::Catalog> catalog, Position previous);

  bool has(Position position) const;
  /// Requires: has(position).
  const std::shared_ptr<const table::SchemaVersion>& at(Position position) const;
  const schema::Schema& schema_at(Position position) const {
    return at(position)->catalog->schema();
  }
  /// The position of the last schema change on any branch.
  Position newest() const { return versions_.back().first; }
  /// An id for types and properties that no branch has used yet.
  std::uint64_t next_id() const { return next_id_; }
  using Entry = std::pair<Position, std::shared_ptr<const table::SchemaVersion>>;
  /// The oldest first.
  const base::PersistentList<Entry>& versions() const { return versions_; }
  /// The first name of each type and property that has been renamed, by id. Null if there is none.
  using Names = std::map<std::uint64_t, std::string>;
  const std::shared_ptr<const Names>& first_names() const { return first_names_; }

 private:
  /// The first one at or after the position, or else the newest.
  const Entry& entry_from(Position position) const;

  base::PersistentList<Entry> versions_;
  std::uint64_t next_id_;
  std::shared_ptr<const Names> first_names_;
};

}  // namespace braid::manifest
