// SPDX-License-Identifier: Apache-2.0
// A node is found by the values of its key, whatever its id is. A new node gets the id that a
// statement would give it (table::id_for_key()).
#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "formats/input/tabular/mapping/plan_index.h"
#include "storage/table/plan_binder.h"
#include "txn/load/planned_targets.h"
#include "txn/load/refresh_load.h"

namespace braid::write {
namespace {

class KeyedIds {
 public:
  KeyedIds(PlannedRows& load, const table::Image& image)
      : load_(load),
        image_(image),
        kinds_(image.schema(), load.plan),
        map_(load.limits.seed, load.limits.map_bytes / 2) {}

  Status run() {
    std::size_t members_max = 0;
    for (const auto& [label, kind] : kinds_.kinds())
      members_max = std::max(members_max, kind.key.size());
    if (members_max == 0) return Unit{};
    const bool is_first_attempt = !std::exchange(load_.has_endpoint_ids, true);
    if (members_max == 1 && load_.is_only_branch && image_.schema().is_schemaless() &&
        !load_.given.empty() && schema::plan_of(image_.schema()).empty()) {
      // Inference has compared all keys, and the readers have applied its choice.
      BRAID_ASSIGN(const bool is_empty,
                   image_.never_written(image_.schema().node_types().front().id));
      if (is_empty) return Unit{};
    }
    has_endpoint_keys_ = is_first_attempt;
    list_former_keys();
    LoadRows& rows = load_.rows;
    stored_.expect(rows.size());
    BRAID_TRY(load_.limits.progress.begin("finding keys", rows.size()));
    for (const bool of_edges : {false, true}) {
      BRAID_TRY(rows.for_each(of_edges, [&](table::RowWrite& row, table::UnknownEndpoints) {
        const Status corrected = correct(row, rows.file_of(row.ordinal));
        return corrected ? corrected : at_row(corrected.error(), row.ordinal);
      }));
      if (!of_edges) BRAID_TRY(check_own_ids());
    }
    BRAID_TRY(check_namesakes());
    BRAID_TRY(check_renamed_keys());
    is_rewriting_ = true;
    if (has_changes_) {
      BRAID_TRY(rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
        for (table::RowWrite& row : group) BRAID_TRY(correct(row, rows.current_file()));
        return Unit{};
      }));
    }
    for (PlannedTable* const table : keyed_tables_) table->has_keyed_ids = true;
    return Unit{};
  }

 private:
  /// The uses of the map. The id of each key is in the space kKeys + NodeKind::number.
  enum Space : std::uint8_t { kTaken, kRestated, kRenamed, kKeys };
  /// What the map says about the id of a key. Most ids need no text.
  enum IdForm : std::uint8_t { kUnknown, kKey, kPrefixedKey, kOtherId };
  /// A node with an id of its own has the key of the stored node `holder`.
  struct Rival {
    const NodeKind* kind = nullptr;
    std::string key;
    std::string holder;
    std::size_t ordinal = 0;
  };

  Error at_row(const Error& error, std::size_t ordinal) const {
    const bool is_of_row =
        error.code() == ErrorCode::key_conflict || error.code() == ErrorCode::constraint_violation;
    return is_of_row ? load_.rows.locate(error.with("row", ordinal)) : error;
  }

  /// Some tables name the nodes by an earlier key.
  void list_former_keys() {
    for (const schema::NamedDeclaration& plan : load_.plan) {
      for (const auto& [word, arguments] : plan.clauses) {
        const bool is_of_edges = word == "endpoint_key";
        if (!is_of_edges && word != "former_key") continue;
        const NodeKind* const kind = kinds_.find(is_of_edges ? arguments[0] : plan.labels.front());
        if (kind == nullptr) continue;
        const auto names = std::span(arguments).subspan(is_of_edges ? 1 : 0);
        schema::KeyColumns columns{kind->label, kind->type, properties_of(*kind->type, names)};
        former_.try_emplace({kind, is_of_edges ? plan.labels.front() : ""}, *kind,
                            std::move(columns), stored_, load_.limits);
      }
    }
  }

  /// The row lacks a column of the key, and has one that the stored plan does not know.
  bool may_have_renamed_key(const RowFields& node, const NodeKind& kind) const {
    const auto* const plan = schema::find_plan(image_.schema().document().named, false, kind.label);
    const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
    if (schema::find_clause(plan, "column") == nullptr || std::ranges::none_of(kind.key, is_absent))
      return false;
    const tabular::PlanIndex clauses(plan);
    return std::ranges::any_of(node.names(), [&](const std::string& name) {
      return clauses.find("column", name) == nullptr;
    });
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

  Result<std::optional<std::string>> known_id(const NodeKind& kind, const std::string& key) const {
    BRAID_ASSIGN(const std::uint64_t form, map_.get({{}, key, kKeys + kind.number}));
    if (form == kOtherId) return map_.get_text({kind.type->id, key, kKeys + kind.number});
    if (form == kUnknown) return std::optional<std::string>();
    return std::optional(form == kKey ? key : kind.prefix + key);
  }

  Result<std::string> take(const NodeKind& kind, const std::string& key, std::string id) {
    const IdForm form = id == key ? kKey : (id == kind.prefix + key ? kPrefixedKey : kOtherId);
    BRAID_TRY(map_.set({{}, key, kKeys + kind.number}, form));
    if (form == kOtherId) BRAID_TRY(map_.set_text({kind.type->id, key, kKeys + kind.number}, id));
    BRAID_TRY(map_.set({kind.type->id, id, kTaken}));
    return id;
  }

  Result<bool> is_used(TableId table, const std::string& id) const {
    BRAID_ASSIGN(const bool is_loaded, map_.contains({table, id, kTaken}));
    if (is_loaded) return true;
    BRAID_ASSIGN(const auto stored, image_.find(table, id));
    if (stored || load_.refresh == nullptr) return stored.has_value();
    return load_.refresh->is_in_target(table, id);
  }

  /// The key of the stored node with this id. It is absent if the kind has no such node.
  Result<std::optional<std::string>> stored_key(const NodeKind& kind, const std::string& id) const {
    BRAID_ASSIGN(const auto stored, image_.row(kind.type->id, id));
    if (!stored || !RowFields(*kind.type, stored->row).has_label(kind.label))
      return std::optional<std::string>();
    return std::optional(RowFields(*kind.type, stored->row).key(kind));
  }

  /// The ids under which a stored node without a value for the key may stand for this one. If the
  /// load changes the key, that includes the node with the same former key.
  Result<std::vector<std::string>> keyless_ids(const NodeKind& kind, const std::string& key,
                                               const RowFields* node) {
    const auto former =
        schema::arguments_of(schema::find_plan(load_.given, false, kind.label), "former_key");
    if (former.empty() || node == nullptr) return table::ids_of_key(kind, key);
    const schema::KeyColumns columns{kind.label, kind.type, properties_of(*kind.type, former)};
    BRAID_ASSIGN(std::vector<std::string> ids, stored_.find(columns, node->key(columns)));
    for (const std::string& id : ids) {
      BRAID_ASSIGN(const bool is_taken, map_.contains({kind.type->id, id, kTaken}));
      BRAID_ASSIGN(const auto own, stored_key(kind, id));
      if (is_taken && own == "") return table::ambiguous_key(columns, node->key(columns));
    }
    return ids;
  }

  /// A row that has the former key of a node but not its new key may be that node or another one,
  /// unless a further row is that node.
  Status check_namesakes() {
    for (const Rival& each : std::exchange(namesakes_, {})) {
      BRAID_ASSIGN(const bool is_loaded, map_.contains({each.kind->type->id, each.holder, kTaken}));
      if (is_loaded) continue;
      return Error(ErrorCode::key_conflict,
                   fmt::format(R"(the row with the key "{}" has the former key of {} "{}", whose )"
                               "key differs",
                               each.key, each.kind->label, each.holder))
          .with("remedy",
                "give that node the new value first; if the row is another node, use "
                "<mode append>"_refs);
    }
    return Unit{};
  }

  /// A table that lacks the key of its nodes may have the former one. Returns whether it has.
  Result<bool> identify_by_former_key(table::RowWrite& row, const NodeKind& kind) {
    const auto former = former_.find({&kind, ""});
    const std::string key =
        former == former_.end() ? "" : RowFields(row).key(former->second.columns());
    if (key.empty()) return false;
    BRAID_ASSIGN(std::optional<std::string> id, by_former_key(kind, "", key));
    if (id.value_or("").empty()) {
      return Error(
                 ErrorCode::constraint_violation,
                 fmt::format("the row lacks the key of {} ({}), and no node has its former key {}",
                             kind.label, fmt::join(kind.key, ", "), key))
          .with("constraint", "key")
          .with("remedy", "add the key to the table, or load the table that has this node first");
    }
    has_changes_ = has_changes_ || row.id != id;
    row.id = std::move(id);
    return true;
  }

  /// `node` is null for an endpoint, which may also be an id.
  Result<std::optional<std::string>> find_stored(const NodeKind& kind, const std::string& key,
                                                 const RowFields* node) {
    BRAID_ASSIGN(std::vector<std::string> ids, stored_.find(kind, key));
    if (!ids.empty()) {
      BRAID_ASSIGN(std::string id, first_holder(kind, kind, key, std::move(ids)));
      return std::optional(std::move(id));
    }
    BRAID_ASSIGN(ids, keyless_ids(kind, key, node));
    for (std::string& id : ids) {
      BRAID_ASSIGN(const auto own, stored_key(kind, id));
      if (own && (own->empty() || node == nullptr)) return std::optional(std::move(id));
      if (own && load_.refresh == nullptr && load_.mode != table::WriteMode::append &&
          schema::find_clause(schema::find_plan(load_.given, false, kind.label), "former_key") !=
              nullptr)
        namesakes_.push_back({&kind, key, id});
    }
    if (load_.refresh == nullptr) return std::optional<std::string>();
    BRAID_ASSIGN(auto id, load_.refresh->find_in_target(load_, kind, kind, key));
    if (!id || node == nullptr) return id;
    // Someone has given this key to a node that the inputs know by another.
    BRAID_ASSIGN(const auto own, stored_key(kind, *id));
    return own && !own->empty() ? std::optional<std::string>() : id;
  }

  /// A node that row rules hide keeps its key too. The builders report one that has the same id.
  Status check_hidden_holders(const NodeKind& kind, const std::string& key, const std::string& id) {
    if (!kind.is_unique || !image_.may_hide(kind.type->id)) return Unit{};
    BRAID_ASSIGN(const std::vector<std::string> holders, with_hidden_.find(kind, key));
    for (const std::string& holder : holders) {
      BRAID_ASSIGN(const bool is_hidden, image_.hides(kind.type->id, holder));
      if (is_hidden && holder != id) return table::repeated_key(kind, key);
    }
    return Unit{};
  }

  Result<std::string> id_for(const NodeKind& kind, const std::string& key, const RowFields* node) {
    BRAID_ASSIGN(std::optional<std::string> id, known_id(kind, key));
    if (id) return *std::move(id);
    BRAID_ASSIGN(id, find_stored(kind, key, node));
    if (!id && node == nullptr && !kind.type->is_schemaless) {
      // An export names the endpoints by the ids of its nodes.
      BRAID_ASSIGN(const bool is_loaded_id, map_.contains({kind.type->id, key, kRestated}));
      if (is_loaded_id) return key;
    }
    if (!id) {
      load_.keyed_labels.insert(kind.label);
      BRAID_ASSIGN(id, table::id_for_key(kind, key, !load_.is_only_branch,
                                         std::bind_front(&KeyedIds::is_used, this, kind.type->id)));
      if (node != nullptr) BRAID_TRY(check_hidden_holders(kind, key, *id));
    }
    return take(kind, key, *std::move(id));
  }

  /// The result is empty if no node has the former key.
  Result<std::optional<std::string>> by_former_key(const NodeKind& kind, std::string_view edge,
                                                   const std::string& key) {
    const auto former = former_.empty() ? former_.end() : former_.find({&kind, std::string(edge)});
    if (former == former_.end()) return std::optional<std::string>();
    BRAID_ASSIGN(std::vector<std::string> stored, former->second.ids_before(key));
    BRAID_ASSIGN(std::string id, former->second.id_after(key, std::move(stored)));
    if (!id.empty() || load_.refresh == nullptr) return std::optional(std::move(id));
    BRAID_ASSIGN(const auto other,
                 load_.refresh->find_in_target(load_, kind, former->second.columns(), key));
    return std::optional(other.value_or(""));
  }

  /// An endpoint without a type is an id, or else the key of a node of one label.
  Status correct_any_endpoint(TableId table, std::string_view edge, std::string& id) {
    BRAID_ASSIGN(const bool is_id, is_used(table, id));
    if (is_id) return Unit{};
    std::set<std::string> found;
    for (const auto& [label, kind] : kinds_.kinds()) {
      if (kind.type->id != table) continue;
      BRAID_ASSIGN(std::optional<std::string> own, by_former_key(kind, edge, id));
      if (!own && !kind.key.empty() && !kind.is_prefixed) {
        BRAID_ASSIGN(own, known_id(kind, id));
        BRAID_ASSIGN(own, own ? own : find_stored(kind, id, nullptr));
      }
      BRAID_ASSIGN(const bool has_prefix, is_used(table, kind.prefix + id));
      if (!own && has_prefix && !kind.is_prefixed) own = kind.prefix + id;
      if (own && !own->empty()) found.insert(*std::move(own));
    }
    if (found.size() != 1) return Unit{};
    has_changes_ = true;
    id = *found.begin();
    return Unit{};
  }

  Result<std::string> id_of_endpoint(const NodeKind& kind, std::string_view edge,
                                     const std::string& text) {
    const std::string key = text.substr(text.starts_with(kind.prefix) ? kind.prefix.size() : 0);
    BRAID_ASSIGN(std::optional<std::string> id, by_former_key(kind, edge, key));
    if (!id) return id_for(kind, key, nullptr);
    if (!id->empty()) return *std::move(id);
    return Error(ErrorCode::constraint_violation,
                 fmt::format("the endpoint {} is the former key of no {}", key, kind.label))
        .with("constraint", "endpoint")
        .with("remedy", fmt::format("if the table now has the new key, remove endpoint_key from "
                                    "\"load edge {}\" in the schema",
                                    edge));
  }

  /// `label` is empty if the input does not say it, or if it states ids.
  Status correct_endpoint(const schema::NodeType& type, const std::string& label,
                          std::string_view edge, std::string& id) {
    std::optional<std::string> found;
    const NodeKind* const kind = kinds_.find(label);
    if (!has_endpoint_keys_) {
      BRAID_ASSIGN(found, map_.get_text({type.id, id, kRenamed}));
    } else if (label.empty()) {
      return type.is_keyed() ? Unit{} : correct_any_endpoint(type.id, edge, id);
    } else if (kind != nullptr && !kind->key.empty()) {
      BRAID_ASSIGN(found, id_of_endpoint(*kind, edge, id));
    }
    has_changes_ = has_changes_ || (found && found != id);
    if (found) id = *std::move(found);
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

  /// `table` is null for records.
  Status correct_edge(table::RowWrite& row, const PlannedTable* table) {
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType& edge = *schema.edge_type(row.type->id);
    if (edge.table_count > 1 && has_unknown_endpoints_) return Unit{};
    std::pair<std::string, std::string> labels;
    if (table != nullptr && edge.is_schemaless) labels = endpoint_labels(table->options);
    if (table != nullptr && !edge.is_schemaless)
      labels = {schema.from_type(edge).name, schema.to_type(edge).name};
    const std::string_view name = RowFields(row).label();
    BRAID_TRY(correct_endpoint(schema.from_type(edge), labels.first, name, row.src));
    return correct_endpoint(schema.to_type(edge), labels.second, name, row.dst);
  }

  Error repeated_by_own_id(const NodeKind& kind, const std::string& key) const {
    return table::repeated_key(kind, key).with(
        "remedy",
        "give the row the id of that node, or none; to identify the nodes by other columns, pass "
        "<id_column> with <infer>"_refs);
  }

  /// A node that brings its id must not have the key of another one.
  Status note_own_id(const table::RowWrite& row, const NodeKind& kind, const std::string& key) {
    BRAID_TRY(map_.set({row.type->id, *row.id, kTaken}));
    if (key.empty()) return Unit{};
    BRAID_TRY(map_.set({row.type->id, *row.id, kRestated}));
    if (!kind.is_unique) return Unit{};
    BRAID_ASSIGN(const auto loaded, known_id(kind, key));
    BRAID_ASSIGN(const std::vector<std::string> holders, stored_.find(kind, key));
    const bool has_had_it = std::ranges::count(holders, *row.id) > 0;
    if (loaded && loaded != row.id && !has_had_it) return repeated_by_own_id(kind, key);
    BRAID_TRY(take(kind, key, *row.id));
    if (has_had_it || load_.mode == table::WriteMode::overwrite) return Unit{};
    BRAID_TRY(check_hidden_holders(kind, key, *row.id));
    load_.keyed_labels.insert(kind.label);
    for (const std::string& holder : holders) rivals_.push_back({&kind, key, holder, row.ordinal});
    // A refresh deletes the rows that have left, and its merge then checks the keys.
    if (load_.refresh != nullptr) rivals_.clear();
    return rivals_.size() > kRivalsMax ? check_own_ids() : Unit{};
  }

  /// The load may give the stored holder of a key another one.
  Status check_own_ids() {
    for (const Rival& rival : std::exchange(rivals_, {})) {
      BRAID_ASSIGN(const bool is_restated,
                   map_.contains({rival.kind->type->id, rival.holder, kRestated}));
      if (!is_restated) return at_row(repeated_by_own_id(*rival.kind, rival.key), rival.ordinal);
    }
    return Unit{};
  }

  bool has_own_id(const table::RowWrite& row, const PlannedTable* table, const NodeKind& kind,
                  const std::string& key) const {
    if (!row.id || table == nullptr) return row.id.has_value();
    if (table->has_keyed_ids || load_.has_placeholder_ids(*table)) return false;
    // The table states other ids, or rows of several labels whose edges name no types.
    return table->options.type.empty() || (*row.id != key && *row.id != kind.prefix + key);
  }

  Status identify(table::RowWrite& row, PlannedTable* table, const NodeKind& kind) {
    const RowFields node(row);
    const std::string key = node.key(kind);
    if (has_own_id(row, table, kind, key))
      return is_rewriting_ ? Unit{} : note_own_id(row, kind, key);
    if (key.empty() && table != nullptr) {
      BRAID_ASSIGN(const bool has_former_key, identify_by_former_key(row, kind));
      if (has_former_key) keyed_tables_.insert(table);
      if (has_former_key) return Unit{};
    }
    if (table != nullptr) {
      bool& lacks_key = lacks_key_.try_emplace({table, &kind}, true).first->second;
      lacks_key = lacks_key && key.empty() && may_have_renamed_key(node, kind);
      keyed_tables_.insert(table);
    }
    if (key.empty() && table != nullptr) {
      return load_.warn({"planned_key",
                         fmt::format("some rows lack the key of {}, so each load adds them again; "
                                     "<rename> takes the key from another column"_refs,
                                     kind.label),
                         table->name, 0, fmt::format("{}", fmt::join(kind.key, ", "))});
    }
    if (key.empty()) return Unit{};
    BRAID_ASSIGN(std::string id, id_for(kind, key, &node));
    if (row.id && row.id != id && !has_endpoint_keys_)
      BRAID_TRY(map_.set_text({row.type->id, *row.id, kRenamed}, id));
    has_changes_ = has_changes_ || row.id != id;
    row.id = std::move(id);
    return Unit{};
  }

  Status correct(table::RowWrite& row, std::size_t file) {
    BRAID_TRY(load_.limits.poll(row.ordinal));
    PlannedTable* const table = load_.table_in(file);
    if (row.is_edge) return correct_edge(row, table);
    const NodeKind* const kind = RowFields(row).kind(kinds_);
    if (kind == nullptr || kind->key.empty())
      return row.id && !is_rewriting_ ? map_.set({row.type->id, *row.id, kTaken}) : Unit{};
    BRAID_TRY(identify(row, table, *kind));
    for (auto& [name, former] : former_) {
      if (name.first == kind && row.id && !is_rewriting_)
        BRAID_TRY(former.add_loaded(RowFields(row), *row.id, load_.mode));
    }
    return Unit{};
  }

  static constexpr std::size_t kRivalsMax = 100'000;

  PlannedRows& load_;
  const table::Image& image_;
  const schema::Bindings kinds_;
  table::SpillMap map_;
  table::NodeFinder stored_{image_, load_.finder_limits()};
  table::NodeFinder with_hidden_{image_.whole(), load_.finder_limits()};
  /// By the kind of the nodes and the type of the edges, which is empty for tables of the nodes.
  std::map<std::pair<const NodeKind*, std::string>, TargetColumn> former_;
  const bool has_unknown_endpoints_ = load_.rows.has_unknown_endpoints();
  /// In a later attempt, the endpoints are the ids of the earlier one.
  bool has_endpoint_keys_ = true;
  bool has_changes_ = false;
  bool is_rewriting_ = false;
  std::vector<Rival> rivals_;
  std::vector<Rival> namesakes_;
  std::set<PlannedTable*> keyed_tables_;
  /// Whether may_have_renamed_key() holds for all rows.
  std::map<std::pair<const PlannedTable*, const NodeKind*>, bool> lacks_key_;
};

}  // namespace

Status apply_keys(PlannedRows& load, const table::Image& image) {
  return KeyedIds(load, image).run();
}

}  // namespace braid::write
