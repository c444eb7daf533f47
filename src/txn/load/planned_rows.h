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
#include "txn/load/load_bad_rows.h"
#include "txn/load/sources.h"

namespace braid::write {

class RefreshLoad;

/// A file of a load that is not in Braid's own format.
struct PlannedTable {
  std::string name;
  /// With those of the plan.
  InputOptions options;
  /// In a schemaless graph, all its rows have the same label or edge type.
  bool has_one_label = false;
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
  /// LoadOptions::plan, and that together with the branch's.
  schema::NamedList given = {};
  schema::NamedList plan = {};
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

  /// Sets `plan`.
  Status follow(const schema::Schema& schema);
  /// Null for records.
  PlannedTable* table_in(std::size_t file);
  /// Whether the ids of the table only stand for the places of its rows, and nothing needs them.
  bool has_placeholder_ids(const PlannedTable& table) const;
  /// Whether new rows may keep generated ids, which are smaller and faster to write than hashes.
  Result<bool> is_first_load(const table::Image& image, TableId table) const;
  /// Reports it once, however often the step is repeated.
  Status warn(const load::Warning& warning);
};

/// Gives nodes the ids of their `key`, also where they are endpoints.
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

// What the steps share.

/// Reads a loaded or a stored row, typed or schemaless. It borrows the row.
class RowFields {
 public:
  explicit RowFields(const table::RowWrite& row) : type_(*row.type), loaded_(&row) {}
  RowFields(const schema::RecordType& type, const table::RowImage& row)
      : type_(type), stored_(&row) {}

  const schema::RecordType& type() const { return type_; }
  bool has_label(const std::string& wanted) const;
  /// The first of them, the edge type, or the name of the type.
  std::string_view label() const;
  /// Null if the row does not state the property.
  const Value* find(const std::string& property) const;
  /// Requires: it is a loaded row.
  std::vector<std::string> names() const;
  /// Visits the name and the value of each property that is not null.
  void for_each_value(const std::function<void(const std::string&, const Value&)>& visit) const;
  /// The ids of both endpoints as one text. It is empty for a node.
  std::string endpoints() const;
  /// Equal for rows that have equal values. schema::kPlanEndpoints name the endpoints.
  std::string text_of(std::span<const std::string> properties) const;

 private:
  const Value* at(std::size_t index) const;

  const schema::RecordType& type_;
  const table::RowWrite* loaded_ = nullptr;
  const table::RowImage* stored_ = nullptr;
};

/// As in an id, where 7, 7.0 and "7" are the same. Empty for a missing value.
std::string key_text_of(const Value* value);
/// The text of one member, or a JSON array of several. Empty if one is missing.
std::string joined_key(std::span<const std::string> members);
/// The first of the ids for `seed` from `number` on that no stored row has. Advances `number`.
Result<std::string> unused_id(const table::Image& image, TableId table, std::string_view seed,
                              std::uint64_t& number);
/// The properties that these columns fill. Those that fill none keep their names.
std::vector<std::string> properties_of(const schema::RecordType& type,
                                       std::span<const std::string> columns);

/// The nodes of one type or label.
struct NodeKind {
  std::string label;
  const schema::NodeType* type = nullptr;
  /// Empty unless the plan determines the ids.
  std::vector<std::string> key = {};
  bool is_prefixed = false;
  /// Another branch could give the same id to another label, and a merge would join the nodes.
  bool has_branch_prefix = false;
  /// An id is the key, or this and the key.
  std::string prefix = {};
  /// From 1.
  std::uint32_t number = 0;

  /// Empty if the node lacks a member.
  std::string key_of(const RowFields& node) const;
};

class NodeKinds {
 public:
  NodeKinds(const schema::Schema& schema, const schema::NamedList& plan);
  NodeKind* find(std::string_view label);
  NodeKind* of(const RowFields& node);
  const std::map<std::string, NodeKind, std::less<>>& all() const { return kinds_; }

 private:
  std::map<std::string, NodeKind, std::less<>> kinds_;
};

/// Finds nodes by their keys.
class KeyLookup {
 public:
  KeyLookup(const table::Image& image, const StepLimits& limits)
      : image_(image), limits_(limits), generated_(limits.seed, limits.map_bytes / 8) {}
  /// The ids that the node may have, the likelier first.
  Result<std::vector<std::string>> ids_of(const NodeKind& kind, const std::string& key);

 private:
  /// Reads the nodes that statements have created, whose ids are not their keys.
  Status add_generated(const NodeKind& kind);

  const table::Image& image_;
  const StepLimits& limits_;
  std::set<const NodeKind*> scanned_;
  table::SpillMap generated_;
};

Result<bool> is_stored_as(const table::Image& image, const NodeKind& kind, const std::string& id);

}  // namespace braid::write
