// SPDX-License-Identifier: Apache-2.0
// A load makes the edges of a foreign key for the rows whose column it states, and for the stored
// rows that refer to a node that it adds or deletes. Other writers may have changed those edges, so
// a stored row gets an edge only while it has fewer edges than keys.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "formats/input/tabular/mapping/cells.h"
#include "storage/schema/column_names.h"
#include "storage/schema/schemaless.h"
#include "storage/table/foreign_keys.h"
#include "storage/table/label_scan.h"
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
      BRAID_TRY(rows_.for_each(true, std::bind_front(&ReferenceEdges::note_stated_edge, this)));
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
  /// The nodes that the column of a row names after the load.
  struct Named {
    std::vector<std::string> keys;
    bool is_list = false;
    Ids targets = {};
    /// Those that the load brings.
    Ids arrived = {};
    /// The first key that names no node, and the first whose node the load takes away.
    std::string dangling = {};
    std::string lost = {};
  };
  using NodeStep = Status (ReferenceEdges::*)(const table::RowWrite&, const NodeKind&,
                                              const std::string&);

  /// The key of the map for a stated edge. With an empty `target`, it is for any edge of the owner.
  static std::string stated_key(const PlannedReference& reference, const std::string& owner,
                                const std::string& target) {
    return fmt::format("{}\n{}\n{}{}", reference.name, owner.size(), owner, target);
  }

  /// Whether the edge brings an id that Braid has generated.
  bool is_exported(const table::RowWrite& edge) {
    const PlannedTable* const table = load_.table_in(rows_.file_of(edge.ordinal));
    return load_.refresh == nullptr && (table == nullptr || !table->has_matched_ids) && edge.id &&
           Ulid::parse(*edge.id);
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
        each.has_exported_edges = each.has_exported_edges || is_exported(edge);
        BRAID_TRY(map_.set({each.table->id, stated_key(each, node, target)}));
        BRAID_ASSIGN(auto stored, each.edges_of(image_, node));
        const auto same = stored.find(target);
        if (same == stored.end()) return Unit{};
        if (!has_values(RowFields(edge))) {
          is_repeated.resize(rows_.size());
          is_repeated[edge.ordinal] = true;
          return Unit{};
        }
        if (edge.id == same->second.id || each.table->is_keyed() ||
            has_values(RowFields(*each.table, same->second)))
          return Unit{};
        return remove(*each.table, std::move(same->second.id));
      };
      return for_each_link(edge, unknown, note);
    }));
    return is_repeated.empty() ? Unit{} : rows_.remove(is_repeated);
  }

  /// A stated edge takes the place of the only one that the column would give.
  Status note_stated_edge(table::RowWrite& edge, table::UnknownEndpoints unknown) {
    const auto note = [&](const PlannedReference& each, const std::string& node,
                          const std::string& target) -> Status {
      BRAID_ASSIGN(const std::uint64_t state, map_.get({{}, target, each.target->number}));
      BRAID_ASSIGN(const bool is_stored, is_stored_as(image_, *each.target, target));
      if (state < kLoaded && !is_stored) return Unit{};
      return map_.set({each.table->id, stated_key(each, node, {})});
    };
    return for_each_link(edge, unknown, note);
  }

  Result<bool> is_stated(const PlannedReference& reference, const std::string& node,
                         const std::string& target, bool is_list) const {
    if (!reference.has_loaded_edges || reference.has_exported_edges)
      return reference.has_exported_edges;
    const TableId table = reference.table->id;
    BRAID_ASSIGN(const bool is_same, map_.contains({table, stated_key(reference, node, target)}));
    if (is_same || is_list) return is_same;
    return map_.contains({table, stated_key(reference, node, {})});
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
  /// `may_borrow`: in a refresh, it may be a node that only the target has.
  Result<std::pair<std::string, bool>> find_target(const PlannedReference& reference,
                                                   const std::string& key, bool may_borrow) {
    const NodeKind& kind = *reference.target;
    BRAID_ASSIGN(std::vector<std::string> ids, reference.ids_before(key));
    bool is_lost = false;
    if (reference.targets != nullptr) {
      const std::vector<std::string> before = ids;
      if (overwritten_.contains(&kind)) ids.clear();
      BRAID_TRY(drop_replaced(reference, key, ids));
      BRAID_ASSIGN(std::string id, reference.targets->id_after(key, ids));
      const bool is_other = std::ranges::count(before, id) == 0;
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
    if (load_.refresh == nullptr || is_lost || !may_borrow)
      return std::pair(std::string(), is_lost);
    BRAID_ASSIGN(auto id, load_.refresh->find_in_target(load_, kind, reference.referred, key));
    if (id && reference.targets != nullptr) {
      // A statement may have given this key to a node that the files know by another.
      BRAID_ASSIGN(const auto known, image_.row(kind.type->id, *id));
      if (known && !table::referred_key(reference, known->row).empty()) id.reset();
    }
    return std::pair(id.value_or(""), false);
  }

  Status find_targets(const PlannedReference& reference, bool may_borrow, Named& named) {
    for (const std::string& key : named.keys) {
      BRAID_ASSIGN(auto target, find_target(reference, key, may_borrow));
      if (!target.first.empty()) {
        if (target.second) named.arrived.insert(target.first);
        named.targets.insert(std::move(target.first));
        continue;
      }
      if (named.dangling.empty()) named.dangling = key;
      if (named.lost.empty() && (target.second || overwritten_.contains(reference.target)))
        named.lost = key;
    }
    return Unit{};
  }

  /// A text that names no node is a list if all its parts name one. It also stays a list while the
  /// row has the edge of a part. `earlier` is the stored row, or null.
  Result<Named> resolve(const PlannedReference& reference, const RowFields& node,
                        const std::string& id, const RowFields* earlier, bool may_borrow) {
    Named whole{
        node.keys(reference.column, load_.mode == table::WriteMode::merge ? earlier : nullptr),
        node.is_list(reference.column)};
    BRAID_TRY(find_targets(reference, may_borrow, whole));
    if (!whole.targets.empty() || !table::may_be_unplanned_list(reference, node)) return whole;
    for (const char delimiter : table::kKeyDelimiters) {
      if (whole.keys.front().find(delimiter) == std::string::npos) continue;
      const auto parts = schema::split_keys(whole.keys.front(), delimiter);
      Named list{{parts.begin(), parts.end()}, true};
      BRAID_TRY(find_targets(reference, may_borrow, list));
      if (list.targets.empty()) continue;
      if (earlier != nullptr && table::may_be_unplanned_list(reference, *earlier)) {
        BRAID_ASSIGN(const LinkedEdges edges, reference.edges_of(image_, id));
        if (std::ranges::any_of(list.targets, [&](const auto& one) { return edges.contains(one); }))
          return list;
      }
      if (!list.dangling.empty()) continue;
      // The last part has arrived, so the row has waited for all its edges.
      if (!list.arrived.empty()) list.arrived = list.targets;
      return list;
    }
    return whole;
  }

  table::SpillMap::Key sum_key(const PlannedReference& reference, std::string_view node) const {
    return {reference.table->id, node,
            UINT32_MAX - static_cast<std::uint32_t>(&reference - references_.data())};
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
        BRAID_ASSIGN(const auto target, find_target(each, key, /*may_borrow=*/false));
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
    const RowFields before = stored ? RowFields(*kind.type, stored->row) : node;
    const RowFields* const earlier = stored ? &before : nullptr;
    const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
    for (PlannedReference& each : references_) {
      if (each.owner != &kind || (each.has_exported_edges && !stored)) continue;
      const bool merges = stored && load_.mode == table::WriteMode::merge;
      if (merges && std::ranges::all_of(each.column.key, is_absent)) {
        if (concerns_stored(each))
          BRAID_TRY(follow_targets(each, id, before, /*is_deleted=*/false));
        continue;
      }
      const auto keys = node.keys(each.column, merges ? earlier : nullptr);
      const bool is_changed = !stored || keys != before.keys(each.column);
      if (stored && image_.may_hide(each.target->type->id))
        BRAID_TRY(each.check_visible(image_, before, keys, row.ordinal));
      BRAID_ASSIGN(Named named, resolve(each, node, id, earlier, is_changed || each.is_new));
      if (!named.dangling.empty() && each.dangling_rows++ == 0) {
        BRAID_ASSIGN(const load::RowPlace place, rows_.place_of(row.ordinal));
        each.first_dangling = {place, fmt::format("{}", fmt::join(each.column.key, ", ")),
                               tabular::excerpt_of(named.dangling)};
        each.dangling_file = rows_.files()[file];
      }
      std::vector<table::RowImage> outdated;
      if (stored) {
        BRAID_ASSIGN(LinkedEdges others, each.edges_of(image_, id));
        const bool is_met = drop_linked(others, named);
        BRAID_ASSIGN(outdated, take_outdated(each, id, before, is_changed, named, others));
        if (!named.is_list && !is_met && outdated.empty() && (is_changed || !named.targets.empty()))
          BRAID_TRY(each.give_way(image_, before, others, outdated));
      }
      BRAID_TRY(settle(each, id, named, std::move(outdated)));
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
      BRAID_TRY(follow_targets(each, stored.id, node, overwritten_.contains(each.owner)));
    }
    return Unit{};
  }

  /// For a stored row whose column the load does not state.
  Status follow_targets(PlannedReference& reference, const std::string& id, const RowFields& node,
                        bool is_deleted) {
    const bool is_unlinked = reference.is_new || reference.loses_edges;
    BRAID_ASSIGN(Named named, is_deleted ? Result<Named>(Named())
                                         : resolve(reference, node, id, &node, is_unlinked));
    if (!named.lost.empty() && reference.dangling_rows++ == 0)
      reference.first_dangling = {
          {0, 0}, reference.column.key.front(), tabular::excerpt_of(named.lost)};
    if (!is_unlinked && !is_deleted && named.arrived.empty() && named.lost.empty() &&
        !overwritten_.contains(reference.target))
      return Unit{};
    BRAID_ASSIGN(LinkedEdges others, reference.edges_of(image_, id));
    const std::size_t stored = others.size();
    drop_linked(others, named);
    const std::size_t linked = stored - others.size();
    BRAID_ASSIGN(auto outdated,
                 take_outdated(reference, id, node, /*is_changed=*/false, named, others));
    for (auto& entry : others) {
      if (is_deleted) outdated.push_back(std::move(entry.second));
    }
    if (!is_unlinked)
      std::erase_if(named.targets, [&](const auto& each) { return !named.arrived.contains(each); });
    if (linked + others.size() >= named.keys.size()) named.targets.clear();
    return settle(reference, id, named, std::move(outdated));
  }

  /// Removes the targets that have their edge, and those edges. Returns whether there was one.
  static bool drop_linked(LinkedEdges& edges, Named& named) {
    return std::erase_if(named.targets, [&](const auto& id) { return edges.erase(id) > 0; }) > 0;
  }

  /// Takes from `others` the edges of the row's earlier keys, and those to nodes that an overwrite
  /// deletes. If the earlier column was a list, it makes `named` one, so that no edge moves.
  Result<std::vector<table::RowImage>> take_outdated(const PlannedReference& reference,
                                                     const std::string& node,
                                                     const RowFields& earlier, bool is_changed,
                                                     Named& named, LinkedEdges& others) {
    if (!named.targets.empty() && reference.table->is_schemaless &&
        reference.owner != reference.target) {
      PlannedReference opposite = reference;  // as the plan may have been before an edit
      opposite.is_reversed = !reference.is_reversed;
      BRAID_ASSIGN(LinkedEdges turned, opposite.edges_of(image_, node));
      const auto is_declared = [&](const PlannedReference& other) {
        return other.name == reference.name && other.owner == reference.target;
      };
      if (std::ranges::none_of(references_, is_declared)) others.merge(turned);
    }
    std::vector<table::RowImage> outdated;
    if (others.empty()) return outdated;
    Ids gone;
    for (const std::string& key : table::possible_keys(reference, earlier)) {
      BRAID_ASSIGN(const auto ids, reference.ids_before(key));
      gone.insert(ids.begin(), ids.end());
    }
    for (const auto& entry : others) {
      BRAID_ASSIGN(const bool is_gone, goes_without_key(reference, entry.first, is_changed));
      if (is_gone) gone.insert(entry.first);
    }
    for (const std::string& id : gone) {
      while (auto entry = others.extract(id)) outdated.push_back(std::move(entry.mapped()));
    }
    named.is_list = named.is_list || earlier.is_list(reference.column) ||
                    (outdated.size() > 1 && table::may_be_unplanned_list(reference, earlier));
    return outdated;
  }

  /// Whether an edge to this node goes although no earlier key of its row names the node.
  Result<bool> goes_without_key(const PlannedReference& reference, const std::string& id,
                                bool is_changed) {
    const NodeKind& kind = *reference.target;
    if (overwritten_.contains(&kind)) {
      BRAID_ASSIGN(const std::uint64_t state, map_.get({{}, id, kind.number}));
      return state >= kLoaded ? Result<bool>(false) : is_stored_as(image_, kind, id);
    }
    if (load_.refresh == nullptr || !is_changed) return false;
    // The source branch has a node of the target without its labels and values.
    BRAID_ASSIGN(const auto node, image_.row(kind.type->id, id));
    if (!node) return false;
    return kind.type->is_schemaless ? RowFields(*kind.type, node->row).label().empty()
                                    : table::referred_key(reference, node->row).empty();
  }

  /// Gives the row an edge to each of the targets, and deletes the outdated ones. The only edge of
  /// a foreign key moves, and so keeps its id and its properties.
  Status settle(const PlannedReference& reference, const std::string& node, const Named& named,
                std::vector<table::RowImage> outdated) {
    const bool is_list = named.is_list;
    const schema::EdgeType& type = *reference.table;
    // An edge that the load states stays, whatever the column says.
    for (std::size_t i = outdated.size(); reference.has_loaded_edges && i-- > 0;) {
      const std::string key = stated_key(reference, node, table::target_of(reference, outdated[i]));
      BRAID_ASSIGN(const bool stays, map_.contains({type.id, key}));
      if (stays) outdated.erase(outdated.begin() + static_cast<std::ptrdiff_t>(i));
    }
    for (const std::string& target : named.targets) {
      BRAID_ASSIGN(const bool is_loaded, is_stated(reference, node, target, is_list));
      if (is_loaded) continue;
      load::LoadRow edge;
      edge.is_edge = true;
      edge.edge_type = &type;
      edge.from = reference.is_reversed ? target : node;
      edge.to = reference.is_reversed ? node : target;
      if (!is_list && !outdated.empty()) {
        for (Value& value : outdated.back().values)
          edge.assigned.emplace_back(edge.assigned.size(), std::move(value));
      }
      BRAID_ASSIGN(edge.id, ids_.find_in_target(reference, node, target));
      if (!edge.id && !is_list && !outdated.empty() && !type.is_keyed() && load_.can_move_edges) {
        edge.id = std::move(outdated.back().id);
        outdated.pop_back();
      }
      if (!edge.id) {
        BRAID_ASSIGN(edge.id, ids_.new_id(reference, node, target));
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
  ReferenceEdgeIds ids_{load_, image_};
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
