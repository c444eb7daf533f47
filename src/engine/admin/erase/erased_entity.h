// SPDX-License-Identifier: Apache-2.0
// Finds the rows of the given nodes and edges in the log, the state store and the data files.
// Threads: one, while nothing is committed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "braid/warning.h"
#include "engine/core/row_resolver.h"
#include "engine/core/written_key.h"
#include "storage/table/row_naming.h"
#include "txn/commit/revision_change.h"
#include "txn/history/store.h"

namespace braid::engine {

/// A retained data file that has erased rows.
struct AffectedFile {
  std::shared_ptr<const table::Pin> pin;
  /// The version that it was written under, which every branch that uses it can read.
  std::shared_ptr<const schema::RecordType> type;
  bool is_edge = false;
  /// Of the erased rows, ascending.
  std::vector<std::uint32_t> ordinals = {};
};

using IdsByTable = std::map<TableId, std::set<std::string, std::less<>>>;
/// A table and the Mark::row of a mark in it.
using HashedRow = std::pair<TableId, std::uint64_t>;

struct ErasedEntity {
  /// The ids that the user's keys stand for, whether or not they exist.
  IdsByTable named = {};
  /// The ids that were found, for every table that could have one.
  IdsByTable rows = {};
  std::vector<AffectedFile> files = {};
  /// They hold a value that no other row refers to. `files` has each fragment that names one.
  std::set<table::ValueFileName> value_files = {};
  std::uint64_t nodes = 0;
  std::uint64_t edges = 0;
  /// For each end of an edge table, the named node tables that it can refer to.
  std::map<std::pair<TableId, state::Direction>, std::set<TableId>> incident = {};
  /// The named nodes that a found edge refers to.
  std::set<TableRow> endpoints = {};
  /// EraseReport::derived_ids.
  std::vector<RowName> derived_ids = {};
  /// The retained versions of the rows, by which look-ups of them are known.
  std::vector<std::pair<table::RowNaming, table::RowImage>> versions = {};
  /// Further marks to remove: those of absorbed rows whose ids have expired, and the claims on
  /// cells.
  std::set<HashedRow> marked = {};

  /// The rows under which marks stand that must be removed. `salt` is content_hash_salt().
  std::set<HashedRow> hashed_rows(std::uint64_t salt) const;
  bool is_named(TableId table, std::string_view row) const {
    const auto found = named.find(table);
    return found != named.end() && found->second.contains(row);
  }
  /// The table of `node`, if it is a named node at this end of the edge table.
  std::optional<TableId> endpoint_table(TableId table, state::Direction direction,
                                        std::string_view node) const;
  bool is_endpoint(TableId table, state::Direction direction, std::string_view node) const {
    return endpoint_table(table, direction, node).has_value();
  }
  bool has(TableId table, std::string_view row) const {
    const auto found = rows.find(table);
    return found != rows.end() && found->second.contains(row);
  }
};

/// Requires: the state store has applied the root.
Result<ErasedEntity> find_entity(const history::Store& store, const manifest::Root& root,
                                 std::span<const NamedRow> names);

using StoredIdVisitor = std::function<void(TableId table, std::string_view id)>;
/// Visits the ids that find_entity() can find in these tables, some of them repeatedly.
Status visit_stored_ids(const history::Store& store, const manifest::Root& root,
                        const std::set<TableId>& tables, const StoredIdVisitor& visit);

using StateEntryVisitor = std::function<Status(std::string_view key, std::string_view value)>;
Status visit_state(const state::State& state, std::string_view prefix,
                   const StateEntryVisitor& visit);
/// The prefix of a table's entries on all branches.
std::string table_key_prefix(state::KeyFamily family, TableId table);

/// An Arrow, Parquet, CSV or JSON table. With an empty `type`, each row names its own. Checks every
/// key; errors have `file` and `line`. Needs the action `admin`.
Result<std::vector<RowName>> read_row_list(const Graph& graph, LoadSource source,
                                           const std::string& type, bool is_edge);

/// Gives a name the id of the schemaless row that has its label and key in any retained version.
/// A row that never had the label stops being a candidate. `bad_request` if several rows fit, or
/// if a row that never had the label shares the id.
Status follow_keys(const history::Store& store, const manifest::Root& root,
                   std::span<NamedRow> names);

/// Adds the other ids of each named row, and the rows that it has absorbed, with their own earlier
/// forms. One that may be another entity is a namesake. `bad_request` if an absorbed row exists on
/// a branch that is not merely behind `main`, unless it is named too.
Status follow_joins(const history::Store& store, const manifest::Root& root,
                    std::span<NamedRow> names);
/// The same without the absorbed rows.
Status follow_joined_ids(const history::Store& store, const manifest::Root& root,
                         std::span<NamedRow> names);

/// Adds the typed rows that a named row was converted to, and removes a schemaless row that only
/// shares its id. `bad_request` for a label that the converted row no longer has, and if
/// neither the history nor the labels show which row was converted.
Status follow_conversions(const history::Store& store, const manifest::Root& root,
                          std::span<NamedRow> names);

}  // namespace braid::engine
