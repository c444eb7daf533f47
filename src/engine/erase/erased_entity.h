// SPDX-License-Identifier: Apache-2.0
// Finds the rows of one node or edge in the log, the state store and the data files.
// Threads: one, while nothing is committed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "history/store.h"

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

struct ErasedEntity {
  /// The id that the user gave.
  std::string id;
  /// The ids that were found, for every table that could have one.
  std::map<TableId, std::set<std::string, std::less<>>> rows = {};
  std::vector<AffectedFile> files = {};
  std::uint64_t nodes = 0;
  std::uint64_t edges = 0;
  /// The tables of the type that the user gave.
  std::set<TableId> named = {};
  /// The edge tables that can have the node as this endpoint.
  std::set<std::pair<TableId, state::Direction>> incident = {};

  bool is_endpoint(TableId table, state::Direction direction, std::string_view node) const {
    return node == id && incident.contains({table, direction});
  }
  bool has(TableId table, std::string_view row) const {
    const auto found = rows.find(table);
    return found != rows.end() && found->second.contains(row);
  }
};

/// Requires: the state store has applied the root. `bad_request` for an unknown type.
Result<ErasedEntity> find_entity(const history::Store& store, const manifest::Root& root,
                                 const RowName& name);

/// The schema that a record's change set was written under.
Result<const schema::Schema*> schema_of_changes(const manifest::Root& root,
                                                const log::Record& record);

using StateEntryVisitor = std::function<Status(std::string_view key, std::string_view value)>;
Status visit_state(const state::State& state, std::string_view prefix,
                   const StateEntryVisitor& visit);
/// The prefix of a table's entries on all branches.
std::string table_key_prefix(state::KeyFamily family, TableId table);

}  // namespace braid::engine
