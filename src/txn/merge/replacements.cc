// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/replacements.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/value/fields.h"
#include "base/value/large_value.h"
#include "base/value/value_codec.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/edge_subjects.h"
#include "txn/merge/new_rows.h"

namespace braid::merge {
namespace {

using table::CellName;

/// A row, or one of its cells, that both sides corrected.
struct Fact {
  RowId id;
  table::RowImage row;
  /// Nothing if a side has deleted the row.
  std::optional<CellName> cell;
};

/// A new row of one side, or a cell that it changed. It may take the place of a fact.
struct Claim {
  RowId id;
  std::optional<CellName> cell;
  friend auto operator<=>(const Claim&, const Claim&) = default;
};

/// The claims that the other side does not make too.
using Replacement = Sides<std::set<Claim>>;

class Replacements {
 public:
  explicit Replacements(Disputes& disputes)
      : disputes_(disputes),
        sides_(disputes.sides()),
        draft_(disputes.draft()),
        subjects_(sides_, draft_.schema()),
        memory_(draft_.store()) {}

  Status run() && {
    for (const auto& [id, table] : sides_.tables) {
      if (is_shared(table)) BRAID_TRY(find_facts(table));
    }
    for (const Fact& fact : facts_) {
      const bool is_edge = table_of(fact.id).type().is_edge;
      BRAID_ASSIGN(Replacement own,
                   is_edge ? replacement_of_edge(fact) : replacement_of_node(fact));
      BRAID_TRY(keep_one_of_equal_edges(own));
      BRAID_ASSIGN(const bool is_open, needs_choice(own));
      if (is_open) BRAID_TRY(resolve(fact, own));
    }
    return Unit{};
  }

 private:
  /// The claims at one end of a node, with the types and the other nodes of their edges.
  struct EdgeClaims {
    std::map<std::string, Replacement> by_type;
    std::map<RowId, Replacement> by_node;
  };

  const MergedTable& table_of(const RowId& row) const { return sides_.tables.at(row.first); }

  Status find_facts(const MergedTable& table) {
    BRAID_ASSIGN(const bool may_recreate, sides_.may_both_have_deleted(table));
    const Side listed = sides_.history.is_large ? kOurs : kTheirs;
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, listed));
    return visit_ids(draft_.store(), ids, [&](const std::string& id) -> Status {
      BRAID_ASSIGN(bool is_contested, table.may_be_changed(opposite(listed), id));
      if (!is_contested && may_recreate) {
        BRAID_ASSIGN(is_contested, sides_.has_recreated(table, opposite(listed), id));
      }
      return is_contested ? add_facts(table, id, may_recreate) : Unit{};
    });
  }

  Status add_facts(const MergedTable& table, const std::string& id, bool may_recreate) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    if (!rows[kBase]) return Unit{};
    const RowId row{table.type()->id, id};
    const NamedTable& names = sides_.names(row.first);
    Sides<bool> is_deleted{};
    Sides<std::vector<CellName>> cells;
    for (const Side side : {kOurs, kTheirs}) {
      is_deleted[side] = !rows[side];
      if (rows[side] && may_recreate) {
        BRAID_ASSIGN(is_deleted[side], sides_.has_recreated(table, side, id));
      }
      if (!rows[side]) continue;
      cells[side] = names.differences(&*rows[kBase], &*rows[side]);
      std::erase_if(cells[side], [&](CellName cell) {
        return names.rule(rows, cell) ||
               (!table.type().is_edge && names.value(*rows[kBase], cell).is_null());
      });
    }
    std::vector<std::optional<CellName>> shared;
    if (!is_deleted[kOurs] && !is_deleted[kTheirs]) {
      std::ranges::set_intersection(cells[kOurs], cells[kTheirs], std::back_inserter(shared));
    } else if ((is_deleted[kOurs] || !cells[kOurs].empty()) &&
               (is_deleted[kTheirs] || !cells[kTheirs].empty())) {
      shared.emplace_back();
    }
    if (is_deleted[kOurs] && is_deleted[kTheirs]) recreated_.insert(row);
    for (const std::optional<CellName>& cell : shared) {
      BRAID_TRY(memory_.grow(sizeof(Fact) + (4 * sizeof(Claim)) + memory_of(*rows[kBase])));
      corrected_.insert({row, cell});
      facts_.push_back({row, *rows[kBase], cell});
    }
    return Unit{};
  }

  /// The claims that a row makes, on the side that alone makes them.
  Replacement claims_of(const RowId& id, const Sides<MaybeRow>& rows) const {
    Replacement own;
    const NamedTable& names = sides_.names(id.first);
    for (const Side side : {kOurs, kTheirs}) {
      const MaybeRow& other = rows[opposite(side)];
      if (!rows[side]) continue;
      if (!rows[kBase] || recreated_.contains(id)) {
        if (!other) own[side].insert({id, std::nullopt});
        continue;
      }
      for (const CellName cell : names.differences(&*rows[kBase], &*rows[side])) {
        if (!names.rule(rows, cell) && !(other && names.has_same(*rows[side], *other, cell)))
          own[side].insert({id, cell});
      }
    }
    return own;
  }

  static void add_claims(const Replacement& more, Replacement& all) {
    for (const Side side : {kOurs, kTheirs}) all[side].insert(more[side].begin(), more[side].end());
  }

  Result<const EdgeClaims*> claims_at(const RowId& node, state::Direction end) {
    const auto [entry, is_new] = at_nodes_.try_emplace({node, end});
    EdgeClaims& claims = entry->second;
    std::set<RowId> seen;
    const auto add = [&](const MergedTable& table, const std::string& id) -> Status {
      const RowId edge{table.type()->id, id};
      if (!seen.insert(edge).second) return Unit{};
      BRAID_ASSIGN(const bool by_ours, table.may_be_changed(kOurs, id));
      BRAID_ASSIGN(const bool by_theirs, table.may_be_changed(kTheirs, id));
      if (!by_ours && !by_theirs && !recreated_.contains(edge)) return Unit{};
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
      const Replacement own = claims_of(edge, rows);
      const MaybeRow& row = rows[own[kOurs].empty() ? kTheirs : kOurs];
      if (!row || (own[kOurs].empty() && own[kTheirs].empty())) return Unit{};
      const auto sites = subjects_.sites_of(edge.first, *row);
      add_claims(own, claims.by_type[sites[0].type]);
      add_claims(own, claims.by_node[sites[end == state::Direction::kOut ? 1 : 0].node]);
      return memory_.grow(8 * sizeof(Claim));
    };
    for (const Side side : {kOurs, kTheirs}) {
      if (is_new) BRAID_TRY(subjects_.visit_edges(side, node, end, add));
    }
    return &claims;
  }

  /// Empty if an earlier fact had the same replacement.
  Result<Replacement> replacement_of_edge(const Fact& fact) {
    base::ByteWriter key;
    const Value& old = sides_.names(fact.id.first).value(fact.row, fact.cell.value_or(0));
    if (fact.cell) columnar::put_fields(key, {{std::to_string(*fact.cell)}, {old}});
    const auto is_alike = [&](TableId table, const table::RowImage& edge) {
      return !corrected_.contains({{table, edge.id}, fact.cell}) &&
             (!fact.cell || columnar::same_value(sides_.names(table).value(edge, *fact.cell), old));
    };
    BRAID_ASSIGN(const std::vector<EdgeSite> sites,
                 subjects_.of(fact.id.first, fact.row, key.view(), is_alike));
    const auto ends = ends_of(draft_.schema(), table_of(fact.id).type(), fact.row);
    const EdgeSite& first = sites.front();
    const RowId& far = ends[first.end == state::Direction::kOut ? 1 : 0];
    std::vector<const Replacement*> parts;
    for (const EdgeSite& site : sites) {
      BRAID_ASSIGN(const EdgeClaims* const claims, claims_at(site.node, site.end));
      const auto found = claims->by_type.find(site.type);
      if (found != claims->by_type.end()) parts.push_back(&found->second);
    }
    for (const state::Direction end : kEdgeEnds) {
      BRAID_ASSIGN(const EdgeClaims* const claims, claims_at(first.node, end));
      const auto found = claims->by_node.find(far);
      if (found != claims->by_node.end()) parts.push_back(&found->second);
    }
    // Many facts share the claims at a large subject, and these are compared only once by
    // themselves.
    std::erase_if(parts, [main = parts.empty() ? nullptr : parts.front()](const Replacement* part) {
      return part != main && std::ranges::all_of(std::array{kOurs, kTheirs}, [&](Side side) {
               return std::ranges::all_of((*part)[side], [&](const Claim& claim) {
                 return (*main)[side].contains(claim);
               });
             });
    });
    Replacement own;
    if (!compared_.insert(parts).second) return own;
    for (const Replacement* const part : parts) add_claims(*part, own);
    return own;
  }

  static std::string value_key(std::string_view name, const Value& value) {
    base::ByteWriter key;
    // A large value may be a reference in one row, and whole in another.
    if (columnar::is_reference(value))
      return fmt::format("{}:{}", name, columnar::reference_in(value).digest);
    if (const Result<Value> document = columnar::canonical_document(value)) {
      if (const auto large = columnar::large_encoding(*document))
        return fmt::format("{}:{}", name, base::as_view(base::sha256(*large)));
    }
    columnar::put_fields(key, {{std::string(name)}, {value}});
    const base::Hash128 hash = base::xxh3_128(key.view());
    return fmt::format("{:x}{:x}", hash.low, hash.high);
  }

  /// The new nodes that only this side has, by each value that a corrected node had too.
  Result<const std::multimap<std::string, std::string>*> new_nodes(const MergedTable& table,
                                                                   Side side) {
    const auto [entry, is_new] = new_nodes_.try_emplace({table.type()->id, side});
    if (!is_new) return &entry->second;
    std::set<std::string>& wanted = old_values_[table.type()->id];
    for (const Fact& fact : facts_) {
      if (fact.id.first != table.type()->id) continue;
      for (const auto& [name, value] : plain_values(*table.type().record, fact.row))
        wanted.insert(value_key(name, *value));
    }
    BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, side));
    BRAID_TRY(visit_ids(
        draft_.store(), ids, [&, &found = entry->second](const std::string& id) -> Status {
          BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
          if (!claims_of({table.type()->id, id}, rows)[side].contains({{table.type()->id, id}, {}}))
            return Unit{};
          for (const auto& [name, value] : plain_values(*table.type().record, *rows[side])) {
            std::string key = value_key(name, *value);
            if (!wanted.contains(key)) continue;
            BRAID_TRY(memory_.grow(4 * sizeof(Claim)));
            found.emplace(std::move(key), id);
          }
          return Unit{};
        }));
    return &entry->second;
  }

  bool is_alike(const Fact& fact, const NamedTable& names, const table::RowImage& node) const {
    const NamedTable& own = sides_.names(fact.id.first);
    return (!table_of(fact.id).type()->is_schemaless ||
            std::ranges::includes(table::labels_or_type(node), table::labels_or_type(fact.row))) &&
           (!fact.cell ||
            columnar::same_value(names.value(node, *fact.cell), own.value(fact.row, *fact.cell)));
  }

  /// Whether no other node of the base that is like the fact's has this value of it.
  Result<bool> is_own_value(const Fact& fact, std::string_view name, const std::string& key) {
    const MergedTable& table = table_of(fact.id);
    const table::Image& base = sides_.inputs.of(kBase).commits().front()->image;
    const schema::TypeRef type{table::type_of(base.schema(), table.slot().types[kBase]->id)};
    if (!type) return true;
    const NamedTable names(type);
    const auto [entry, is_new] = holders_.try_emplace({fact.id.first, std::string(name)});
    std::multimap<std::string, std::string>& holders = entry->second;
    if (is_new) {  // one scan serves all facts
      const std::set<std::string>& wanted = old_values_.at(fact.id.first);
      const CellName cell = table::property_cell(name);
      BRAID_TRY(base.uncached().scan(type->id, [&](const table::StoredRow& node) -> Status {
        const Value& value = names.value(node.row, cell);
        std::string own = value.is_null() ? std::string() : value_key(name, value);
        if (!wanted.contains(own)) return draft_.store().step_row();
        holders.emplace(std::move(own), node.row.id);
        return memory_.grow(2 * sizeof(Claim));
      }));
    }
    for (auto [at, last] = holders.equal_range(key); at != last; ++at) {
      BRAID_ASSIGN(const auto other, base.row(type->id, at->second));
      if (other && at->second != fact.id.second && is_alike(fact, names, other->row)) return false;
    }
    return true;
  }

  Result<Replacement> replacement_of_node(const Fact& fact) {
    const MergedTable& table = table_of(fact.id);
    const NamedTable& names = sides_.names(fact.id.first);
    Replacement own;
    if (fact.cell && names.has_label(fact.row, *fact.cell)) {
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(fact.id.second));
      own = claims_of(fact.id, rows);
      for (std::set<Claim>& claims : own) {
        std::erase_if(claims, [&](const Claim& claim) {
          return !claim.cell || !names.name(rows, *claim.cell).starts_with(':');
        });
      }
    }
    for (const Side side : {kTheirs, kOurs}) {
      BRAID_ASSIGN(const auto* const nodes, new_nodes(table, side));
      for (const auto& [name, value] : plain_values(*table.type().record, fact.row)) {
        const std::string key = value_key(name, *value);
        if (table::property_cell(name) == fact.cell || !nodes->contains(key)) continue;
        if (own[kOurs].empty()) {  // the scan is only worth its cost if both sides have such nodes
          BRAID_ASSIGN(const auto* const ours, new_nodes(table, kOurs));
          if (ours->empty()) return own;
        }
        BRAID_ASSIGN(const bool is_own, is_own_value(fact, name, key));
        for (auto [at, last] = nodes->equal_range(key); is_own && at != last; ++at) {
          BRAID_ASSIGN(const MaybeRow node, table.row(side, at->second, {}));
          if (node && is_alike(fact, names, *node))
            own[side].insert({{fact.id.first, at->second}, {}});
        }
      }
      if (own[side].empty()) break;
    }
    return own;
  }

  /// Two sides that CREATE the same replacement agree. Every merge keeps the lower id, so that
  /// merges in both directions give the same graph.
  Status keep_one_of_equal_edges(Replacement& own) {
    std::multimap<std::tuple<TableId, std::string, std::string>, table::RowImage> ours;
    for (const Side side : {kOurs, kTheirs}) {
      for (const Claim& claim : own[side]) {
        const MergedTable& table = table_of(claim.id);
        if (claim.cell || !table.type().is_edge || disputes_.is_twin(claim.id) ||
            recreated_.contains(claim.id))
          continue;
        BRAID_ASSIGN(MaybeRow edge, table.row(side, claim.id.second, {}));
        if (!edge) continue;
        const std::tuple ends(claim.id.first, edge->src, edge->dst);
        if (side == kOurs) {
          ours.emplace(ends, *std::move(edge));
          continue;
        }
        const auto [first, last] = ours.equal_range(ends);
        const auto twin = std::find_if(
            first, last, [&](const auto& other) { return other.second.values == edge->values; });
        if (twin == last) continue;
        const auto& [kept, dropped] = std::minmax(edge->id, twin->second.id);
        BRAID_TRY(disputes_.keep_one({claim.id.first, kept}, {claim.id.first, dropped}));
        ours.erase(twin);
      }
    }
    for (std::set<Claim>& claims : own)
      std::erase_if(claims, [this](const Claim& claim) { return disputes_.is_twin(claim.id); });
    return Unit{};
  }

  /// False if the draft has the replacement of one side, or if ordinary conflicts decide all of it.
  Result<bool> needs_choice(const Replacement& own) {
    const auto is_reported = [this](const Claim& claim) { return reported_.contains(claim); };
    if (own[kOurs] == own[kTheirs] || (std::ranges::all_of(own[kOurs], is_reported) &&
                                       std::ranges::all_of(own[kTheirs], is_reported)))
      return false;
    Sides<std::size_t> kept{};
    for (const Side side : {kOurs, kTheirs}) {
      for (const Claim& claim : own[side]) {
        BRAID_ASSIGN(const MaybeRow merged, draft_.peek(claim.id.first, claim.id.second));
        BRAID_ASSIGN(const MaybeRow row, table_of(claim.id).row(side, claim.id.second, merged));
        if (merged && row &&
            (!claim.cell || sides_.names(claim.id.first).has_same(*merged, *row, *claim.cell)))
          ++kept[side];
      }
    }
    return std::ranges::none_of(std::array{kOurs, kTheirs}, [&](Side side) {
      return (kept[side] == own[side].size() || own[opposite(side)].empty()) &&
             kept[opposite(side)] == 0;
    });
  }

  Result<Value> value_of(Side side, const Stake& stake) const {
    constexpr std::size_t kListedMax = 100;
    Value::List rows;
    for (const auto& [id, cells] : stake.changes) {
      if (rows.size() == kListedMax) break;
      BRAID_ASSIGN(const MaybeRow row, table_of(id).row(side, id.second, {}));
      rows.push_back(table_of(id).row_value(row));
    }
    return Value(std::move(rows));
  }

  Status resolve(const Fact& fact, const Replacement& own) {
    const MergedTable& table = table_of(fact.id);
    const bool is_edge = table.type().is_edge;
    Sides<Stake> stakes;
    for (const Side side : {kOurs, kTheirs}) {
      for (const Claim& claim : own[side]) {
        stakes[side].add(claim.id, claim.cell);
        stakes[side].causes.insert(claim.id);
      }
    }
    MergeConflict conflict{
        .kind = MergeConflict::Kind::kDivergentUpdate,
        .type = table::shown_type_name(*table.type().record, fact.row),
        .is_edge = is_edge,
        .row = fact.id.second,
        .property = is_edge ? "from, to" : "",
        .base = table.row_value(fact.row),
        .message = fmt::format("both sides {} the {}, and replaced it differently{}",
                               fact.cell ? "corrected" : "removed", is_edge ? "edge" : "node",
                               table.pair_note())};
    BRAID_ASSIGN(conflict.ours, value_of(kOurs, stakes[kOurs]));
    BRAID_ASSIGN(conflict.theirs, value_of(kTheirs, stakes[kTheirs]));
    BRAID_ASSIGN(conflict.subject, disputes_.text_of(fact.id));
    BRAID_ASSIGN(const Side loser, disputes_.settle(std::move(conflict), fact.id.first, stakes));
    for (const Claim& claim : own[loser == kBase ? kBase : opposite(loser)]) {
      if (claim.cell) continue;
      // The other side's deletion may have removed a row that the winner created again.
      BRAID_ASSIGN(Draft::Row* const row, draft_.row(claim.id.first, claim.id.second));
      BRAID_ASSIGN(row->after, table_of(claim.id).row(opposite(loser), claim.id.second, {}));
      if (is_edge) disputes_.mark_as_chosen(claim.id);
    }
    for (const std::set<Claim>& claims : own) reported_.insert(claims.begin(), claims.end());
    return Unit{};
  }

  Disputes& disputes_;
  const CorrectedSides& sides_;
  Draft& draft_;
  EdgeSubjects subjects_;
  history::Charge memory_;
  std::vector<Fact> facts_;
  std::set<Claim> corrected_;
  std::set<Claim> reported_;
  /// The rows that both sides deleted. A side that has one has created it again.
  std::set<RowId> recreated_;
  std::map<std::pair<RowId, state::Direction>, EdgeClaims> at_nodes_;
  std::set<std::vector<const Replacement*>> compared_;
  std::map<std::pair<TableId, Side>, std::multimap<std::string, std::string>> new_nodes_;
  /// The value_key() of each value of a corrected node.
  std::map<TableId, std::set<std::string>> old_values_;
  /// For a property of a table, the nodes of the base by its value.
  std::map<std::pair<TableId, std::string>, std::multimap<std::string, std::string>> holders_;
};

}  // namespace

Status resolve_replacements(Disputes& disputes) { return Replacements(disputes).run(); }

}  // namespace braid::merge
