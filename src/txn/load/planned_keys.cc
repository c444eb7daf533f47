// SPDX-License-Identifier: Apache-2.0
// All labels of a schemaless graph share one set of ids. A new node therefore gets the prefix of
// its label if another label has its key as an id, and a converted graph keeps these ids.
#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "txn/load/planned_rows.h"
#include "txn/load/refresh_load.h"

namespace braid::write {
namespace {

class KeyedIds {
 public:
  KeyedIds(PlannedRows& load, const table::Image& image)
      : load_(load),
        image_(image),
        kinds_(image.schema(), load.plan),
        owners_(load.limits.seed, load.limits.map_bytes) {}

  Status run() {
    std::size_t members_max = 0;
    for (const auto& [label, kind] : kinds_.all())
      members_max = std::max(members_max, kind.key.size());
    if (members_max == 0 || load_.tables.empty()) return Unit{};
    if (members_max == 1 && load_.is_only_branch && image_.schema().is_schemaless() &&
        !load_.given.empty() && schema::plan_of(image_.schema()).empty()) {
      // Inference has compared all keys, and the readers have applied its choice.
      BRAID_ASSIGN(const bool is_empty,
                   image_.never_written(image_.schema().node_types().front().id));
      if (is_empty) return Unit{};
    }
    LoadRows& rows = load_.rows;
    BRAID_TRY(load_.limits.progress.begin("finding keys", rows.size()));
    for (const bool of_edges : {false, true}) {
      BRAID_TRY(rows.for_each(of_edges, [&](table::RowWrite& row, table::UnknownEndpoints) {
        return correct(row, load_.table_in(rows.file_of(row.ordinal)));
      }));
    }
    BRAID_TRY(check_renamed_keys());
    if (!has_changes_) return Unit{};
    return rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
      for (table::RowWrite& row : group)
        BRAID_TRY(correct(row, load_.table_in(rows.current_file())));
      return Unit{};
    });
  }

 private:
  /// The row lacks a column of the key, and has one that the stored plan does not know.
  bool may_have_renamed_key(const RowFields& node, const NodeKind& kind) const {
    const auto* const plan = schema::find_plan(image_.schema().document().named, false, kind.label);
    const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
    const auto is_new = [&](const std::string& name) {
      return schema::find_clause(plan, "column", name) == nullptr;
    };
    return schema::find_clause(plan, "column") != nullptr &&
           std::ranges::any_of(kind.key, is_absent) && std::ranges::any_of(node.names(), is_new);
  }

  /// A merge would add every stored node of such a table again.
  Status check_renamed_keys() const {
    if (load_.mode != table::WriteMode::merge && load_.refresh == nullptr) return Unit{};
    for (const auto& [rows, lacks_key] : lacks_key_) {
      if (!lacks_key) continue;
      const auto& [table, kind] = rows;
      return Error(ErrorCode::type_error, "the table lacks the key of " + kind->label)
          .with("file", table->name)
          .with("column", fmt::format("{}", fmt::join(kind->key, ", ")))
          .with("remedy",
                "take the key from another column with <rename>, or use <mode append>"_refs);
    }
    return Unit{};
  }

  Result<std::string> id_for(const NodeKind& kind, const std::string& key) {
    const TableId table = kind.type->id;
    BRAID_ASSIGN(const std::vector<std::string> ids, lookup_.ids_of(kind, key));
    for (const std::string& id : ids) {
      BRAID_ASSIGN(const std::uint64_t owner, owners_.get({table, id}));
      if (owner == kind.number) return id;
    }
    for (const std::string& id : ids) {
      BRAID_ASSIGN(const bool is_stored, is_stored_as(image_, kind, id));
      if (is_stored) return take(kind, id);
    }
    if (load_.refresh != nullptr) {
      BRAID_ASSIGN(const auto id, load_.refresh->find_in_target(load_, kind, key));
      if (id) return take(kind, *id);
    }
    if (kind.is_prefixed || (kind.has_branch_prefix && !load_.is_only_branch))
      return take(kind, kind.prefix + key);
    BRAID_ASSIGN(const bool is_loaded, owners_.contains({table, key}));
    BRAID_ASSIGN(const bool is_taken, is_used(table, key));
    return take(kind, is_loaded || is_taken ? kind.prefix + key : key);
  }

  Result<bool> is_used(TableId table, const std::string& id) const {
    BRAID_ASSIGN(const auto stored, image_.find(table, id));
    if (stored || load_.refresh == nullptr) return stored.has_value();
    return load_.refresh->is_in_target(table, id);
  }

  Result<std::string> take(const NodeKind& kind, const std::string& id) {
    BRAID_TRY(owners_.set({kind.type->id, id}, kind.number));
    return id;
  }

  /// An endpoint without a type may be the key of a node that got a prefix in a later load.
  Status find_prefix(TableId table, std::string& id) {
    std::vector<std::string> ids = {id};
    for (const auto& [label, kind] : kinds_.all()) {
      if (!kind.is_prefixed) ids.push_back(kind.prefix + id);
    }
    std::vector<std::string> found;
    for (std::string& each : ids) {
      BRAID_ASSIGN(const bool is_loaded, owners_.contains({table, each}));
      BRAID_ASSIGN(const bool is_taken, is_used(table, each));
      if (is_loaded || is_taken) found.push_back(std::move(each));
      if (!found.empty() && found.front() == id) return Unit{};
    }
    if (found.size() != 1) return Unit{};
    has_changes_ = true;
    id = std::move(found.front());
    return Unit{};
  }

  Status correct_endpoint(const schema::NodeType& type, const std::string& label, std::string& id) {
    if (type.is_schemaless && label.empty()) return find_prefix(type.id, id);
    const NodeKind* const kind = kinds_.find(type.is_schemaless ? label : type.name);
    if (kind == nullptr || kind->key.empty()) return Unit{};
    BRAID_ASSIGN(std::string found,
                 id_for(*kind, id.substr(id.starts_with(kind->prefix) ? kind->prefix.size() : 0)));
    has_changes_ = has_changes_ || found != id;
    id = std::move(found);
    return Unit{};
  }

  /// Those of the options, or of the one reference whose edges the table states.
  std::pair<std::string, std::string> endpoint_labels(const InputOptions& options) const {
    std::vector<std::pair<std::string, std::string>> found;
    for (const schema::NamedDeclaration& plan : load_.plan) {
      if (!options.foreign_key || !options.from_type.empty() || !options.to_type.empty()) break;
      const auto* const clause = schema::find_clause(&plan, "reference", options.type);
      if (clause != nullptr && clause->arguments.back() == options.to_column)
        found.emplace_back(plan.labels.front(), clause->arguments[1]);
    }
    return found.size() == 1 ? found.front() : std::pair(options.from_type, options.to_type);
  }

  Status correct(table::RowWrite& row, const PlannedTable* table) {
    BRAID_TRY(load_.limits.poll(row.ordinal));
    if (table == nullptr) return Unit{};
    if (row.is_edge) {
      const schema::Schema& schema = image_.schema();
      const schema::EdgeType& edge = *schema.edge_type(row.type->id);
      if (edge.table_count > 1 && has_unknown_endpoints_) return Unit{};
      const auto [from, to] = endpoint_labels(table->options);
      BRAID_TRY(correct_endpoint(schema.from_type(edge), from, row.src));
      return correct_endpoint(schema.to_type(edge), to, row.dst);
    }
    const RowFields node(row);
    const NodeKind* const kind = kinds_.of(node);
    if (kind == nullptr || kind->key.empty()) return Unit{};
    const std::string key = kind->key_of(node);
    // The table states other ids, or rows of several labels whose edges name no types.
    if (row.id && !load_.has_placeholder_ids(*table) &&
        (table->options.type.empty() || (*row.id != key && *row.id != kind->prefix + key)))
      return Unit{};
    bool& lacks_key = lacks_key_.try_emplace({table, kind}, true).first->second;
    lacks_key = lacks_key && key.empty() && may_have_renamed_key(node, *kind);
    if (key.empty()) {
      return load_.warn({"planned_key",
                         fmt::format("some rows lack the key of {}, so each load adds them again; "
                                     "<rename> takes the key from another column"_refs,
                                     kind->label),
                         table->name, 0, fmt::format("{}", fmt::join(kind->key, ", "))});
    }
    BRAID_ASSIGN(std::string id, id_for(*kind, key));
    has_changes_ = has_changes_ || row.id != id;
    row.id = std::move(id);
    return Unit{};
  }

  PlannedRows& load_;
  const table::Image& image_;
  NodeKinds kinds_;
  /// NodeKind::number by id.
  table::SpillMap owners_;
  KeyLookup lookup_{image_, load_.limits};
  const bool has_unknown_endpoints_ = load_.rows.has_unknown_endpoints();
  bool has_changes_ = false;
  /// Whether may_have_renamed_key() holds for all rows.
  std::map<std::pair<const PlannedTable*, const NodeKind*>, bool> lacks_key_;
};

}  // namespace

Status apply_keys(PlannedRows& load, const table::Image& image) {
  return KeyedIds(load, image).run();
}

}  // namespace braid::write
