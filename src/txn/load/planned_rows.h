// SPDX-License-Identifier: Apache-2.0
// Applies the `load` declarations of a branch to the rows that a load has read from tables: it
// gives them the ids of the stored rows that they stand for, and makes edges of their foreign keys.
//
// Each step is a function of the rows and an image, and is repeated on a newer image.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "formats/input/warnings.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/node_finder.h"
#include "storage/table/pattern_ids.h"
#include "txn/load/load_bad_rows.h"
#include "txn/load/sources.h"

namespace braid::write {

class RefreshLoad;
using schema::NodeKind;
using schema::properties_of;
using table::key_text_of;
using table::RowFields;

/// A file of a load that is not in Braid's own format.
struct PlannedTable {
  std::string name;
  /// With those of the plan.
  InputOptions options;
  /// In a schemaless graph, all its rows have the same label or edge type.
  bool has_one_label = false;
  /// The caller has named the endpoints as what identifies its edges.
  bool confirms_endpoints = false;
  /// apply_keys() has given its nodes their ids.
  bool has_keyed_ids = false;
  /// Set by match_rows().
  bool has_own_ids = false;
  bool has_matched_ids = false;
};

struct InputPlace {
  /// whole_path().
  std::string path;
  StatedInput stated = {};
  /// It is one of the tables of a workbook, a database or a graph file.
  bool is_in_set = false;
  /// A hash of the names of the columns of a table, or 0.
  std::uint64_t header = 0;
  /// Set for CSV: whether its last line ends with a line break.
  std::optional<bool> is_terminated = {};
  /// Set by match_rows() if only all their values together identify its rows.
  bool has_no_key = false;
};

struct PlannedRows {
  LoadRows& rows;
  BadRows& bad_rows;
  const StepLimits& limits;
  table::WriteMode mode = table::WriteMode::append;
  /// The graph has no other branch that could load the same rows.
  bool is_only_branch = false;
  /// Otherwise an edge is deleted and inserted again, as it must be in a transaction.
  bool can_move_edges = false;
  /// Set if the image is that of the source branch of a refresh.
  RefreshLoad* refresh = nullptr;
  /// WriterOptions::folder.
  std::string folder = {};
  /// It is set before any row is read.
  std::optional<table::IdBasis> id_basis = {};
  /// Reads the sources of the branch. It is null in a transaction.
  std::function<Result<Suppliers>()> sources = nullptr;
  /// LoadOptions::plan, and that together with the branch's.
  schema::NamedList given = {};
  schema::NamedList plan = {};
  /// Whether `plan` has a key or a foreign key.
  bool has_bindings = false;
  /// Whether apply_keys() has turned the endpoints into ids, and the labels that it has added to.
  bool has_endpoint_ids = false;
  std::set<std::string> keyed_labels = {};
  /// In an overwrite, the ordinal of the first node that the plan creates. They replace no others.
  std::optional<std::size_t> first_created = {};
  /// Both by LoadRows::file_of().
  std::map<std::size_t, PlannedTable> tables = {};
  std::vector<InputPlace> places = {};
  /// The rows that the inputs state. The nodes that are created for endpoints follow them.
  std::size_t stated_rows = 0;
  /// Those that were reported.
  std::set<std::string> warnings = {};
  /// By LoadRows::file_of(): whether the file's edges are undirected, if it says.
  std::map<std::size_t, bool> file_directions = {};
  /// What the plan lacks (planned_facts.h). The map says whether an edge type becomes undirected.
  schema::NamedList new_units = {};
  std::map<std::string, bool> changed_directions = {};
  std::set<std::string> confirmed_edges = {};

  /// Sets `plan`.
  Status follow(const schema::Schema& schema);
  /// Null for records.
  PlannedTable* table_in(std::size_t file);
  /// Whether the ids of the table only stand for the places of its rows, and nothing needs them.
  bool has_placeholder_ids(const PlannedTable& table) const;
  /// Whether new rows may keep generated ids, which are smaller and faster to write than hashes.
  Result<bool> is_first_load(const table::Image& image, TableId table) const;
  table::NodeFinder::Limits finder_limits() const {
    return {limits.seed, limits.map_bytes / 2, limits.go_on};
  }
  /// Reports it once, however often the step is repeated.
  Status warn(const load::Warning& warning);
};

/// Gives nodes the ids of the stored nodes with their `key`, or new ids that follow from it, also
/// where they are endpoints. `key_conflict` if a node with an id of its own repeats a key.
Status apply_keys(PlannedRows& load, const table::Image& image);
/// Gives rows without a key the ids of the stored rows that they `match`, or ids that every branch
/// would give them.
Status match_rows(PlannedRows& load, const table::Image& image);
/// Adds the edges of each `reference` to the rows, and fills `derived`. `reads` receives what they
/// depend on besides their own rows.
Status add_reference_edges(PlannedRows& load, const table::Image& image,
                           table::DerivedEdges& derived, table::Footprint& reads);
/// Compares a sample of the rows with the graph, and warns of those that no plan keeps from being
/// doubled or left unconnected.
Status warn_of_unplanned(PlannedRows& load, const table::Image& image);

/// Tells whether a row of the image has an id, even a hidden one. The image outlives the result.
table::IsIdUsed id_test(const table::Image& image, TableId table);
/// Whether the image has a node of the kind with this id.
Result<bool> is_stored_as(const table::Image& image, const NodeKind& kind, const std::string& id);

}  // namespace braid::write
