// SPDX-License-Identifier: Apache-2.0
// The edges of a foreign key follow from the property that holds it. A load settles them for its
// own nodes, and for the stored nodes that refer to a node that it adds or deletes.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "formats/input/tabular/mapping/cells.h"
#include "storage/schema/schemaless.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/label_scan.h"
#include "storage/table/plan_binder.h"
#include "txn/load/planned_foreign_key.h"
#include "txn/load/planned_rows.h"
#include "txn/load/refresh_load.h"

namespace braid::write {
namespace {

/// The builders assume that no edge refers to a generated id.
Status state_node_ids(std::span<table::RowWrite> rows) {
  for (table::RowWrite& row : rows) {
    if (!row.is_edge && !row.id && !row.type->is_keyed()) row.id = row.fresh_id;
  }
  return Unit{};
}

class ReferenceEdges {
 public:
  ReferenceEdges(PlannedRows& load, const table::Image& image, table::DerivedEdges& derived)
      : load_(load),
        rows_(load.rows),
        image_(image),
        derived_(derived),
        kinds_(image.schema(), load.plan),
        map_(load.limits.seed, load.limits.map_bytes) {}

  Status run(table::Footprint& reads) {
    BRAID_ASSIGN(references_, resolve_references(load_, image_, kinds_, stored_));
    if (references_.empty()) return Unit{};
    BRAID_TRY(load_.limits.progress.begin("matching foreign keys"));
    BRAID_TRY(note_loaded_edges());
    derived_.first_ordinal = rows_.size();
    for (const table::EmptiedType& emptied : rows_.emptied()) {
      const NodeKind* const kind =
          kinds_.find(emptied.label.empty() ? emptied.type->name : emptied.label);
      if (kind != nullptr && kind->type == emptied.type) overwritten_.insert(kind);
    }
    BRAID_TRY(for_each_node(&ReferenceEdges::note_loaded_node));
    if (std::ranges::any_of(references_, &PlannedReference::has_loaded_edges))
      BRAID_TRY(rows_.for_each(true, std::bind_front(&ReferenceEdges::check_loaded_edge, this)));
    if (has_generated_ids_) BRAID_TRY(rows_.rewrite(SIZE_MAX, state_node_ids));
    if (updated_rows_ > kLookupsMax() && !image_.is_restricted()) BRAID_TRY(sum_stored_edges());
    BRAID_TRY(for_each_node(&ReferenceEdges::settle_loaded));
    std::map<const schema::NodeType*, std::vector<std::string>> scanned;
    for (const PlannedReference& each : references_) {
      if (!concerns_stored(each)) continue;
      scanned[each.owner->type].push_back(each.owner->label);
      rely_on(*each.owner, reads);
    }
    for (const auto& [type, labels] : scanned) {
      BRAID_TRY(scan(*type, labels, [this, own = type](const table::StoredRow& node) {
        return settle_stored(*own, node.row);
      }));
    }
    for (const PlannedReference& each : references_) {
      if (each.dangling_rows == 0) continue;
      rely_on(*each.target, reads);
      BRAID_TRY(load_.warn(dangling_warning(each.name, each.dangling_rows, each.dangling_file,
                                            each.first_dangling)));
    }
    return flush();
  }

 private:
  static constexpr std::size_t kBlockBytes = std::size_t{1} << 20U;
  /// For more updated nodes, one scan is faster than reading the edges of each.
  static constexpr env::Cap kLookupsMax{16'384, 2, env::Beyond::kSpills};
  /// What the map says of a node, in the space NodeKind::number. Space 0 has the loaded edges.
  enum State : std::uint8_t { kUnknown, kAbsent, kStored, kLoaded, kAdded };
  using Ids = std::set<std::string>;
  using NodeStep = Status (ReferenceEdges::*)(const table::RowWrite&, const NodeKind&,
                                              const std::string&);

  /// The ids that the stored node with this key may have.
  Result<std::vector<std::string>> ids_of(const PlannedReference& reference,
                                          const std::string& key) {
    if (reference.targets != nullptr) return reference.targets->ids_before(key);
    return table::ids_of_key(reference, key);
  }

  static void rely_on(const NodeKind& kind, table::Footprint& reads) {
    table::Predicate& all = reads.predicates.emplace_back(table::Predicate{kind.type->id, nullptr});
    if (kind.type->is_schemaless) all.terms.push_back({table::label_term(all.table, kind.label)});
  }

  /// The stored edges of the reference, by their other ends.
  Result<std::multimap<std::string, table::RowImage>> edges_of(const PlannedReference& reference,
                                                               const std::string& node) const {
    std::multimap<std::string, table::RowImage> found;
    if (reference.loses_edges) return found;
    const auto add = [&](const table::AdjacentEdge& edge) -> Status {
      BRAID_ASSIGN(table::StoredRow stored, image_.read(reference.table->id, edge.pointer));
      std::string other = reference.is_reversed ? stored.row.src : stored.row.dst;
      if (RowFields(*reference.table, stored.row).has_label(reference.name))
        found.emplace(std::move(other), std::move(stored.row));
      return Unit{};
    };
    BRAID_TRY(image_.edges(reference.table->id, node,
                           reference.is_reversed ? state::Direction::kIn : state::Direction::kOut,
                           add));
    return found;
  }

  /// Calls `visit(reference, owner, target)` for each foreign key that has edges of this type.
  template <class Visit>
  Status for_each_link(const table::RowWrite& edge, table::UnknownEndpoints unknown,
                       const Visit& visit) {
    BRAID_TRY(load_.limits.poll(edge.ordinal));
    for (PlannedReference& each : references_) {
      if (RowFields(edge).label() != each.name || (edge.type != each.table && !unknown.any()))
        continue;
      BRAID_TRY(each.is_reversed ? visit(each, edge.dst, edge.src)
                                 : visit(each, edge.src, edge.dst));
    }
    return Unit{};
  }

  /// A pipeline may state the same edges itself, in this load or in the next. Of a stated edge and
  /// a stored one with the same ends, the one with properties stays.
  Status note_loaded_edges() {
    std::vector<bool> is_repeated;
    BRAID_TRY(rows_.for_each(true, [&](table::RowWrite& edge, table::UnknownEndpoints unknown) {
      const auto note = [&](PlannedReference& each, const std::string& node,
                            const std::string& target) -> Status {
        each.has_loaded_edges = true;
        each.loses_edges = load_.mode == table::WriteMode::overwrite;
        BRAID_TRY(map_.set({each.table->id, table::edge_seed(each, node, target)}));
        BRAID_ASSIGN(auto stored, edges_of(each, node));
        const auto same = stored.find(target);
        if (same == stored.end()) return Unit{};
        if (!has_values(RowFields(edge))) {
          is_repeated.resize(rows_.size());
          is_repeated[edge.ordinal] = true;
          return Unit{};
        }
        if (edge.id == same->second.id || each.table->is_keyed()) return Unit{};
        if (!has_values(RowFields(*each.table, same->second)))
          return remove(*each.table, std::move(same->second.id));
        return rows_.locate(table::edge_of_foreign_key(each).with("row", edge.ordinal));
      };
      return for_each_link(edge, unknown, note);
    }));
    return is_repeated.empty() ? Unit{} : rows_.remove(is_repeated);
  }

  static bool has_values(const RowFields& edge) {
    bool has_any = false;
    edge.for_each_value([&](const std::string&, const Value&) { has_any = true; });
    return has_any;
  }

  /// The keys that a node has after the load. They are absent unless it has the foreign key.
  Result<std::optional<std::vector<std::string>>> final_keys(const PlannedReference& reference,
                                                             const std::string& node) {
    std::optional<std::vector<std::string>> keys;
    BRAID_ASSIGN(const auto loaded, map_.get_text(keys_key(reference, node)));
    if (loaded) {
      keys.emplace();
      for (base::ByteReader in(*loaded); in.remaining() > 0 && !in.failed();)
        keys->emplace_back(in.bytes());
      return keys;
    }
    BRAID_ASSIGN(const auto stored, image_.row(reference.owner->type->id, node));
    if (stored && RowFields(*reference.owner->type, stored->row).has_label(reference.owner->label))
      keys = RowFields(*reference.owner->type, stored->row).keys(reference.column);
    return keys;
  }

  /// A stated edge must be one that the foreign key gives.
  Status check_loaded_edge(table::RowWrite& edge, table::UnknownEndpoints unknown) {
    const auto check = [&](const PlannedReference& each, const std::string& node,
                           const std::string& target) -> Status {
      BRAID_ASSIGN(const auto keys, final_keys(each, node));
      if (!keys) return Unit{};
      for (const std::string& key : *keys) {
        BRAID_ASSIGN(const auto named, find_target(each, key));
        if (named.first == target) return Unit{};
      }
      BRAID_ASSIGN(const std::uint64_t state, map_.get({{}, target, each.target->number}));
      BRAID_ASSIGN(const bool is_stored, is_stored_as(image_, *each.target, target));
      if (state < kLoaded && !is_stored) return Unit{};
      return rows_.locate(table::edge_of_foreign_key(each).with("row", edge.ordinal));
    };
    return for_each_link(edge, unknown, check);
  }

  Status note_keys(const PlannedReference& reference, const RowFields& node,
                   const std::string& id) {
    const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
    if (load_.mode == table::WriteMode::merge &&
        std::ranges::any_of(reference.column.key, is_absent)) {
      BRAID_ASSIGN(const auto stored, image_.find(reference.owner->type->id, id));
      if (stored) return Unit{};
    }
    base::ByteWriter keys;
    for (const std::string& key : node.keys(reference.column)) keys.bytes(key);
    return map_.set_text(keys_key(reference, id), keys.view());
  }

  Status for_each_node(NodeStep step) {
    return rows_.for_each(false, [&](table::RowWrite& node, table::UnknownEndpoints) -> Status {
      BRAID_TRY(load_.limits.poll(node.ordinal));
      const NodeKind* const kind = RowFields(node).kind(kinds_);
      if (kind == nullptr) return Unit{};
      if (!node.type->is_keyed())
        return (this->*step)(node, *kind, node.id ? *node.id : node.fresh_id);
      const Result<std::string> id = table::id_of(node);
      return id ? (this->*step)(node, *kind, *id) : Unit{};  // building the row reports the error
    });
  }

  Status note_loaded_node(const table::RowWrite& node, const NodeKind& kind,
                          const std::string& id) {
    has_generated_ids_ = has_generated_ids_ || (!node.id && !node.type->is_keyed());
    if (load_.mode == table::WriteMode::overwrite) overwritten_.insert(&kind);
    for (PlannedReference& each : references_) {
      if (each.owner == &kind && each.has_loaded_edges)
        BRAID_TRY(note_keys(each, RowFields(node), id));
      if (each.targets == nullptr || each.target != &kind) continue;
      BRAID_ASSIGN(const bool is_other, each.targets->add_loaded(RowFields(node), id, load_.mode));
      each.has_other_targets = each.has_other_targets || is_other;
    }
    bool is_stored = false;
    if (load_.mode != table::WriteMode::append) {
      BRAID_ASSIGN(const auto pointer, image_.find(kind.type->id, id));
      is_stored = pointer.has_value();
    }
    if (!is_stored) extended_.insert(&kind);
    if (is_stored) ++updated_rows_;
    return map_.set({{}, id, kind.number}, is_stored ? kLoaded : kAdded);
  }

  /// In a refresh, a loaded node may take the key of one that leaves.
  Status drop_replaced(const PlannedReference& reference, const std::string& key,
                       std::vector<std::string>& ids) {
    if (load_.refresh == nullptr) return Unit{};
    const auto all = load_.refresh->leaving().find(reference.target->type->id);
    if (all == load_.refresh->leaving().end()) return Unit{};
    const auto leaving = leaving_.try_emplace(all->first, all->second.begin(), all->second.end());
    BRAID_ASSIGN(const std::string loaded, reference.targets->id_after(key, {}));
    std::erase_if(
        ids, [&](const auto& id) { return !loaded.empty() && leaving.first->second.contains(id); });
    return Unit{};
  }

  /// The id of the node that has this key after the load, or none, and whether that is new.
  Result<std::pair<std::string, bool>> find_target(const PlannedReference& reference,
                                                   const std::string& key) {
    const NodeKind& kind = *reference.target;
    BRAID_ASSIGN(std::vector<std::string> ids, ids_of(reference, key));
    bool is_lost = false;
    if (reference.targets != nullptr) {
      if (overwritten_.contains(&kind)) ids.clear();
      BRAID_TRY(drop_replaced(reference, key, ids));
      BRAID_ASSIGN(std::string id, reference.targets->id_after(key, ids));
      const bool is_other = std::ranges::count(ids, id) == 0;
      if (!id.empty()) return std::pair(std::move(id), is_other);
      is_lost = !std::exchange(ids, {}).empty();
    }
    for (std::string& id : ids) {
      BRAID_ASSIGN(std::uint64_t state, map_.get({{}, id, kind.number}));
      if (state == kUnknown && !overwritten_.contains(&kind)) {
        BRAID_ASSIGN(const bool is_stored, is_stored_as(image_, kind, id));
        state = is_stored ? kStored : kAbsent;
        BRAID_TRY(map_.set({{}, id, kind.number}, state));
      }
      if (state >= kStored) return std::pair(std::move(id), state == kAdded);
    }
    if (load_.refresh == nullptr || is_lost) return std::pair(std::string(), is_lost);
    BRAID_ASSIGN(const auto id,
                 load_.refresh->find_in_target(load_, kind, reference.referred, key));
    return std::pair(id.value_or(""), false);
  }

  table::SpillMap::Key sum_key(const PlannedReference& reference, std::string_view node) const {
    return {reference.table->id, node,
            UINT32_MAX - static_cast<std::uint32_t>(&reference - references_.data())};
  }

  table::SpillMap::Key keys_key(const PlannedReference& reference, std::string_view node) const {
    table::SpillMap::Key key = sum_key(reference, node);
    key.table = reference.owner->type->id;
    return key;
  }

  Status scan(const schema::RecordType& type, const std::vector<std::string>& labels,
              const std::function<Status(const table::StoredRow&)>& visit) const {
    table::LabelScan wanted{.table = type.id, .may_go_on = [this] { return load_.limits.go_on(); }};
    if (type.is_schemaless) wanted.labels = labels;
    return table::scan_whole_rows(image_, wanted, visit);
  }

  /// Adds up the hashes of each node's targets, which shows the nodes that need nothing.
  Status sum_stored_edges() {
    std::map<const schema::EdgeType*, std::vector<std::string>> tables;
    for (const PlannedReference& each : references_) {
      if (rows_.types().contains(each.owner->type)) tables[each.table].push_back(each.name);
    }
    for (const auto& entry : tables) {
      const schema::EdgeType* const table = entry.first;
      const auto add = [&](const table::StoredRow& stored) -> Status {
        const table::RowImage& edge = stored.row;
        for (const PlannedReference& each : references_) {
          if (each.table != table || !RowFields(*table, edge).has_label(each.name)) continue;
          const auto key = sum_key(each, each.is_reversed ? edge.dst : edge.src);
          BRAID_ASSIGN(const std::uint64_t sum, map_.get(key));
          BRAID_TRY(
              map_.set(key, sum + base::xxh3_128(each.is_reversed ? edge.src : edge.dst).low));
        }
        return load_.limits.poll(++scanned_rows_);
      };
      BRAID_TRY(scan(*table, entry.second, add));
    }
    has_sums_ = true;
    return Unit{};
  }

  /// Whether the node has exactly the edges of its keys, and none of them dangles.
  Result<bool> is_settled(const RowFields& node, const NodeKind& kind, const std::string& id) {
    for (const PlannedReference& each : references_) {
      if (each.owner != &kind) continue;
      BRAID_ASSIGN(std::uint64_t sum, map_.get(sum_key(each, id)));
      for (const std::string& key : node.keys(each.column)) {
        BRAID_ASSIGN(const auto target, find_target(each, key));
        sum -= base::xxh3_128(target.first).low;
      }
      const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
      if (sum != 0 || each.loses_edges || std::ranges::any_of(each.column.key, is_absent))
        return false;
    }
    return true;
  }

  Status settle_loaded(const table::RowWrite& row, const NodeKind& kind, const std::string& id) {
    const std::size_t file = rows_.file_of(row.ordinal);
    if (kind.references.empty()) return Unit{};
    if (has_sums_) {
      BRAID_ASSIGN(const bool needs_nothing, is_settled(RowFields(row), kind, id));
      if (needs_nothing) return Unit{};
    }
    if (file != file_) BRAID_TRY(flush());
    file_ = file;
    std::optional<table::StoredRow> stored;
    if (load_.mode != table::WriteMode::append) {
      BRAID_ASSIGN(stored, image_.row(kind.type->id, id));
    }
    const RowFields node(row);
    const RowFields earlier = stored ? RowFields(*kind.type, stored->row) : node;
    for (PlannedReference& each : references_) {
      if (each.owner != &kind) continue;
      Ids wanted;
      bool dangles = false;
      const auto keys =
          node.keys(each.column, load_.mode == table::WriteMode::merge ? &earlier : nullptr);
      if (stored && image_.may_hide(each.target->type->id))
        BRAID_TRY(check_visible(each, earlier, keys, row.ordinal));
      for (const std::string& key : keys) {
        BRAID_ASSIGN(auto target, find_target(each, key));
        if (!target.first.empty()) {
          wanted.insert(std::move(target.first));
        } else if (!std::exchange(dangles, true) && each.dangling_rows++ == 0) {
          BRAID_ASSIGN(const load::RowPlace place, rows_.place_of(row.ordinal));
          each.first_dangling = {place, fmt::format("{}", fmt::join(each.column.key, ", ")),
                                 tabular::excerpt_of(key)};
          each.dangling_file = rows_.files()[file];
        }
      }
      BRAID_TRY(settle(each, id, std::move(wanted), stored ? &earlier : nullptr,
                       node.is_list(each.column) || earlier.is_list(each.column)));
    }
    return Unit{};
  }

  bool concerns_stored(const PlannedReference& reference) const {
    return reference.is_new || reference.loses_edges || reference.has_other_targets ||
           extended_.contains(reference.target) || overwritten_.contains(reference.target) ||
           overwritten_.contains(reference.owner);
  }

  Status settle_stored(const schema::NodeType& type, const table::RowImage& stored) {
    BRAID_TRY(load_.limits.poll(++scanned_rows_));
    const RowFields node(type, stored);
    for (PlannedReference& each : references_) {
      if (!node.has_label(each.owner->label) || !concerns_stored(each)) continue;
      BRAID_ASSIGN(const std::uint64_t state, map_.get({{}, stored.id, each.owner->number}));
      if (state >= kLoaded) continue;
      const bool is_deleted = overwritten_.contains(each.owner);
      bool is_concerned = each.is_new || each.loses_edges || is_deleted;
      Ids wanted;
      for (const std::string& key : node.keys(each.column)) {
        if (is_deleted) break;
        BRAID_ASSIGN(auto target, find_target(each, key));
        const bool is_lost =
            target.first.empty() && (target.second || overwritten_.contains(each.target));
        is_concerned = is_concerned || target.second || is_lost;
        if (is_lost && each.dangling_rows++ == 0)
          each.first_dangling = {{0, 0}, each.column.key.front(), tabular::excerpt_of(key)};
        if (!target.first.empty()) wanted.insert(std::move(target.first));
      }
      if (is_concerned)
        BRAID_TRY(settle(each, stored.id, std::move(wanted), &node, node.is_list(each.column)));
    }
    return Unit{};
  }

  /// Removes from `wanted` the targets that have their edge. Returns the edges of earlier values;
  /// other edges of the type stay, unless one must give way to the only target.
  Result<std::vector<table::RowImage>> outdated_edges(const PlannedReference& reference,
                                                      const std::string& node,
                                                      const RowFields& earlier, bool is_list,
                                                      Ids& wanted) {
    BRAID_ASSIGN(auto edges, edges_of(reference, node));
    std::erase_if(wanted, [&](const std::string& id) { return edges.erase(id) > 0; });
    std::vector<table::RowImage> outdated;
    if (!wanted.empty() && reference.table->is_schemaless && reference.owner != reference.target) {
      PlannedReference opposite = reference;  // as the plan may have been before an edit
      opposite.is_reversed = !reference.is_reversed;
      BRAID_ASSIGN(auto turned, edges_of(opposite, node));
      const auto is_declared = [&](const PlannedReference& other) {
        return other.name == reference.name && other.owner == reference.target;
      };
      if (std::ranges::none_of(references_, is_declared)) edges.merge(turned);
    }
    if (edges.empty()) return outdated;
    for (const std::string& key : earlier.keys(reference.column)) {
      BRAID_ASSIGN(const auto ids, ids_of(reference, key));
      for (const std::string& id : ids) {
        while (auto entry = edges.extract(id)) outdated.push_back(std::move(entry.mapped()));
      }
    }
    for (auto& [id, edge] : edges) {
      if (is_list || wanted.empty() || !outdated.empty()) break;
      BRAID_ASSIGN(const bool is_target, is_stored_as(image_, *reference.target, id));
      if (is_target) outdated.push_back(std::move(edge));
    }
    return outdated;
  }

  /// The edge that the target of a refresh already has for this key, unless the image has it too.
  /// One to another node counts only if it has taken the place of the `outdated` one.
  Result<std::optional<std::string>> edge_of_target(
      const PlannedReference& reference, const std::string& node, const std::string& other,
      bool is_list, const std::vector<table::RowImage>& outdated) const {
    std::optional<std::string> found;
    if (load_.refresh == nullptr || reference.table->is_keyed()) return found;
    const table::Image& target = load_.refresh->target();
    const schema::RecordType* const type = table::type_of(target.schema(), reference.table->id);
    if (type == nullptr) return found;
    bool may_differ = !is_list;
    if (may_differ && !outdated.empty()) {
      BRAID_ASSIGN(const auto kept, target.find(type->id, outdated.back().id));
      may_differ = !kept;
    }
    const auto consider = [&](const table::AdjacentEdge& edge) -> Status {
      BRAID_ASSIGN(const auto known, image_.find(type->id, edge.id));
      if (known) return Unit{};
      BRAID_ASSIGN(table::StoredRow stored, target.read(type->id, edge.pointer));
      const bool is_same = (reference.is_reversed ? stored.row.src : stored.row.dst) == other;
      if ((!type->is_schemaless || RowFields(*type, stored.row).has_label(reference.name)) &&
          (is_same || (may_differ && !found)))
        found = std::move(stored.row.id);
      return Unit{};
    };
    BRAID_TRY(target.edges(type->id, node,
                           reference.is_reversed ? state::Direction::kIn : state::Direction::kOut,
                           consider));
    return found;
  }

  /// `earlier` is null for a new node.
  Status settle(const PlannedReference& reference, const std::string& node, Ids wanted,
                const RowFields* earlier, bool is_list) {
    std::vector<table::RowImage> outdated;
    if (earlier != nullptr) {
      BRAID_ASSIGN(outdated, outdated_edges(reference, node, *earlier, is_list, wanted));
    }
    const schema::EdgeType& type = *reference.table;
    for (const std::string& target : wanted) {
      if (reference.has_loaded_edges) {
        BRAID_ASSIGN(const bool is_loaded,
                     map_.contains({type.id, table::edge_seed(reference, node, target)}));
        if (is_loaded) continue;
      }
      load::LoadRow edge;
      edge.is_edge = true;
      edge.edge_type = &type;
      edge.from = reference.is_reversed ? target : node;
      edge.to = reference.is_reversed ? node : target;
      if (!is_list && !outdated.empty()) {
        for (Value& value : outdated.back().values)
          edge.assigned.emplace_back(edge.assigned.size(), std::move(value));
      }
      BRAID_ASSIGN(edge.id, edge_of_target(reference, node, target, is_list, outdated));
      if (!edge.id && !is_list && !outdated.empty() && !type.is_keyed() && load_.can_move_edges) {
        edge.id = std::move(outdated.back().id);
        outdated.pop_back();
      }
      if (!edge.id && !reference.is_first_load) {
        std::uint64_t number = 0;
        BRAID_ASSIGN(edge.id,
                     table::unused_id(table::edge_seed(reference, node, is_list ? target : ""),
                                      number, id_test(image_, type.id)));
      }
      if (type.is_schemaless && edge.assigned.empty()) {
        edge.assigned.emplace_back(schema::kTypeProperty, reference.name);
        edge.assigned.emplace_back(schema::kPropertiesProperty, Value::Object());
      }
      added_.add(edge, std::nullopt);
    }
    for (table::RowImage& edge : outdated) BRAID_TRY(remove(type, std::move(edge.id)));
    return added_.size_bytes() < kBlockBytes ? Unit{} : flush();
  }

  Status remove(const schema::EdgeType& type, std::string id) {
    constexpr std::uint64_t kEntryBytes = 96;
    removed_bytes_ += kEntryBytes + id.size();
    derived_.removed[type.id].insert(std::move(id));
    if (removed_bytes_ <= load_.limits.memory_bytes / 4) return Unit{};
    return Error(ErrorCode::resource_limit,
                 "the list of edges to delete does not fit in the memory of the load")
        .with("resource", "memory_bytes")
        .with("remedy", "raise <memory>, or change fewer foreign keys in one load"_refs);
  }

  /// Under row rules, the edge to a hidden node could not follow its key.
  Status check_visible(const PlannedReference& reference, const RowFields& earlier,
                       const std::vector<std::string>& keys, std::size_t ordinal) {
    for (const std::string& key : earlier.keys(reference.column)) {
      if (std::ranges::count(keys, key) > 0) continue;
      // A missing node gives the same answer, which so reveals nothing.
      bool is_visible = false;
      BRAID_ASSIGN(const auto ids, ids_of(reference, key));
      for (const std::string& id : ids) {
        BRAID_ASSIGN(const bool is_stored, is_stored_as(image_, *reference.target, id));
        is_visible = is_visible || is_stored;
      }
      if (is_visible) continue;
      return Error(ErrorCode::denied,
                   fmt::format("{}.{} cannot change, because it refers to no node that you may see",
                               reference.owner->label, reference.column.key.front()))
          .with("row", ordinal)
          .with("remedy", "load this row as an actor without row rules");
    }
    return Unit{};
  }

  Status flush() {
    rows_.resume_file(file_);
    return rows_.add(std::exchange(added_, {}).take(), env::Crew());
  }

  PlannedRows& load_;
  LoadRows& rows_;
  const table::Image& image_;
  table::DerivedEdges& derived_;
  const schema::Bindings kinds_;
  table::NodeFinder stored_{image_, load_.finder_limits()};
  table::SpillMap map_;
  std::vector<PlannedReference> references_;
  /// The kinds that gain nodes, and those that keep only the loaded ones.
  std::set<const NodeKind*> extended_;
  std::set<const NodeKind*> overwritten_;
  load::BlockBuilder added_;
  bool has_generated_ids_ = false;
  std::size_t file_ = 0;
  std::map<TableId, std::set<std::string_view>> leaving_;
  bool has_sums_ = false;
  std::uint64_t updated_rows_ = 0;
  std::uint64_t scanned_rows_ = 0;
  std::uint64_t removed_bytes_ = 0;
};

}  // namespace

Status add_reference_edges(PlannedRows& load, const table::Image& image,
                           table::DerivedEdges& derived, table::Footprint& reads) {
  return ReferenceEdges(load, image, derived).run(reads);
}

}  // namespace braid::write
