// SPDX-License-Identifier: Apache-2.0
// The part of IdentityJoins that pairs new rows by their keys.
#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/cap.h"
#include "base/value/derived_id.h"
#include "base/value/value_codec.h"
#include "braid/review_types.h"
#include "storage/schema/schemaless.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/identity_joins.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/ruled_cells.h"

namespace braid::merge {
namespace {

/// More rows with one key are not compared. They conflict as two do.
constexpr env::Cap kKeyHoldersMax{64, 4, env::Beyond::kConflicts};

bool has_key(const schema::RecordType& type, const table::DeclaredKey& key,
             const table::RowImage& row, const std::vector<Value>& values) {
  const auto own = table::key_values(type, key, row);
  return own && table::key_bytes(*own) == table::key_bytes(values);
}

bool have_same_plain_values(const schema::RecordType& type, const table::RowImage& one,
                            const table::RowImage& other) {
  return std::ranges::equal(
      plain_values(type, one), plain_values(type, other), [](const auto& left, const auto& right) {
        return left.first == right.first && columnar::same_value(*left.second, *right.second);
      });
}

void copy_key(const schema::RecordType& type, const table::DeclaredKey& key,
              const table::RowImage& from, table::RowImage& to) {
  for (const std::string& name : key.properties) {
    using Kind = schema::Member::Kind;
    const schema::Member member =
        type.is_schemaless ? schema::Member{Kind::field, schema::kPropertiesProperty, name}
                           : schema::Member{Kind::property, type.property_index(name).value_or(0)};
    table::assign_member(to.values, member, table::value_of_member(from.values, member));
  }
}

/// Whether the graph has a record of the rules for the label of this table::ruled_item().
bool is_recorded_rule(const domain::RuledTypes& recorded, const std::string& item) {
  return std::ranges::any_of(recorded, [&](const auto& entry) {
    return item.starts_with(table::confirmed_item(entry.first));
  });
}

}  // namespace

Status IdentityJoins::join_table(Side side, const MergedTable& table, Renames& renames) {
  const schema::TypeRef type = table.slot().types[side];
  std::vector<table::DeclaredKey> keys = table::declared_keys(table.type());
  // The source of a fast-forward has all rows, and so has no second row with a unique key.
  if (!sides_.history.is_merge())
    std::erase_if(keys, [](const auto& key) { return key.is_unique; });
  const auto join = [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const MaybeRow own, row(side, table, id));
    return own ? join_row(side, table, keys, *own, renames) : Unit{};
  };
  if (side == yielding_ && !keys.empty()) return visit_changed(side, table, join);
  std::vector<std::string> moved;
  for (const auto& entry : own_[side]->replaced()) {
    if (type.is_edge && entry.first.first == type->id) moved.push_back(entry.first.second);
  }
  for (const std::string& id : moved) BRAID_TRY(join(id));
  return Unit{};
}

Result<IdentityJoins::Rows> IdentityJoins::parallel_edges(Side side, const MergedTable& table,
                                                          const table::RowImage& own) const {
  const Side other = opposite(side);
  const TableId edges = table.slot().types[other]->id;
  bool starts_at_source = true;
  for (std::uint64_t limit = 8;; limit *= 8) {  // it reads the edges of the end that has fewer
    BRAID_ASSIGN(const auto leaving,
                 image(other).estimate_degree(edges, own.src, state::Direction::kOut, limit));
    BRAID_ASSIGN(const auto arriving,
                 image(other).estimate_degree(edges, own.dst, state::Direction::kIn, limit));
    starts_at_source = leaving <= arriving;
    if (std::min(leaving, arriving) < limit) break;
  }
  BRAID_ASSIGN(const auto ids, starts_at_source ? own_[other]->edges_from(edges, own.src)
                                                : own_[other]->edges_to(edges, own.dst));
  Rows found;
  for (const std::string& id : ids) {
    BRAID_TRY(store().step_row());
    BRAID_ASSIGN(const MaybeRow brief, own_[other]->brief_row(edges, id));
    if (!brief || place_of(table.slot(), *brief) != place_of(table.slot(), own)) continue;
    BRAID_ASSIGN(MaybeRow edge, row(other, table, id));
    if (edge) found.push_back(*std::move(edge));
  }
  return found;
}

Result<IdentityJoins::Rows> IdentityJoins::holders_of(Side side, const MergedTable& table,
                                                      const table::DeclaredKey& key,
                                                      const table::RowImage& own) {
  const Side other = opposite(side);
  const schema::RecordType& type = *table.slot().types[side].record;
  const schema::TypeRef others = table.slot().types[other];
  const auto values = table::key_values(type, key, own);
  if (!values) return Rows();
  // Only the rows that keep the key count against the cap.
  for (std::size_t wanted = kKeyHoldersMax();; wanted *= 2) {
    BRAID_ASSIGN(const Rows stored, others.is_edge
                                        ? parallel_edges(side, table, own)
                                        : holders_[other]->find(others, key, *values, wanted));
    std::set<std::string> ids;
    for (const table::RowImage& each : stored) ids.insert(each.id);
    if (earlier_ != nullptr) {  // the index has the stored ids
      for (const commit::JoinedRow& each : earlier_->renamed()) {
        if (each.table == others->id && ids.contains(each.earlier_id)) ids.insert(each.id);
      }
    }
    Rows found;
    for (const std::string& id : ids) {
      BRAID_ASSIGN(MaybeRow holder, row(other, table, id));
      BRAID_ASSIGN(const MaybeRow here, row(side, table, id));
      BRAID_ASSIGN(const MaybeRow base, here ? base_row(side, table, id) : MaybeRow());
      // A row whose key this side has changed will not keep it.
      const bool keeps_key =
          !here || has_key(type, key, *here, *values) ||
          (base && table::key_values(type, key, *base) == table::key_values(type, key, *here));
      if (holder && has_key(*others.record, key, *holder, *values) && keeps_key)
        found.push_back(*std::move(holder));
    }
    if (others.is_edge || stored.size() < wanted || found.size() >= kKeyHoldersMax()) return found;
  }
}

Result<MaybeRow> IdentityJoins::heir_of_key(Side side, const MergedTable& table,
                                            const table::DeclaredKey& key,
                                            const table::RowImage& own) {
  const Side other = opposite(side);
  const auto values = table::key_values(*table.slot().types[side].record, key, own);
  MaybeRow heir;
  if (!values || table.type().is_edge) return heir;
  const auto exists = [&](const std::string& id) -> Result<bool> {
    BRAID_ASSIGN(heir, row(other, table, id));
    return heir.has_value();
  };
  BRAID_TRY(successors_[other]->find(table.slot().types[other]->id,
                                     table::alias_hash(sides_.salt(), key, *values), exists));
  return heir;
}

// A join shows the readers of each row the values of the other. Rows that agree in all that the
// rules read have the same readers. Others join only if marks show that their writers had the same
// rules, and if the merge cannot settle their difference by taking what only one of them has.
Result<bool> IdentityJoins::is_kept_apart(Side side, const MergedTable& table,
                                          const table::RowImage& own,
                                          const table::RowImage& other) const {
  BRAID_ASSIGN(const MaybeRow base, row(kBase, table, other.id));
  BRAID_ASSIGN(const MaybeRow here, row(side, table, other.id));
  BRAID_ASSIGN(const bool is_hidden, sight_.hides(table, other.id));
  if ((base && !here) || is_hidden) return true;
  const manifest::Root& root = sides_.reach(side).index().root();
  BRAID_ASSIGN(const domain::RuledTypes recorded,
               domain::read_ruled_types({root.view(), review::kDomain, root.position}));
  const RuledDifference difference =
      recorded.empty() ? RuledDifference::kNone
                       : ruled_difference(recorded, table.slot().types[side], own,
                                          in_columns(table.slot(), opposite(side), side, other));
  if (difference == RuledDifference::kPresence) return true;
  Sides<std::set<std::string>> rules;
  bool is_vague = false;
  for (const Side each : {side, opposite(side)}) {
    const TableId stored = table.slot().types[each]->id;
    for (const std::uint64_t hash :
         {std::uint64_t{0}, sides_.hash_of(each == side ? own.id : other.id)}) {
      BRAID_ASSIGN(const auto marks,
                   sides_.reach(each).marks(table::MarkKind::kRuled, stored, hash));
      // A mark for any row does not tell under which rules the other row was written.
      is_vague = is_vague || (each != side && hash == 0 && !marks.empty());
      rules[each].merge(table::ruled_items_in(marks));
    }
  }
  const bool have_same_rules = !is_vague && rules[kOurs] == rules[kTheirs];
  if (difference == RuledDifference::kValues) return !have_same_rules || rules[side].empty();
  const auto is_recorded = [&](const std::string& item) {
    return is_recorded_rule(recorded, item);
  };
  return !have_same_rules && !(std::ranges::all_of(rules[kOurs], is_recorded) &&
                               std::ranges::all_of(rules[kTheirs], is_recorded));
}

// A row that joins the successor of its key takes the key of that one.
Result<std::map<std::string, table::RowImage>> IdentityJoins::find_partners(
    Side side, const MergedTable& table, std::span<const table::DeclaredKey> keys,
    const table::RowImage& own) {
  const Side other = opposite(side);
  const schema::TypeRef type = table.slot().types[side];
  std::map<std::string, table::RowImage> partners;
  const auto add = [&](table::RowImage partner) -> Status {
    BRAID_ASSIGN(const bool is_apart, is_kept_apart(side, table, own, partner));
    if (!is_apart) partners.emplace(std::string(partner.id), std::move(partner));
    return Unit{};
  };
  for (auto each = keys.begin(); each != keys.end(); ++each) {
    BRAID_ASSIGN(Rows found, holders_of(side, table, *each, own));
    for (table::RowImage& holder : found) BRAID_TRY(add(std::move(holder)));
  }
  if (keys.empty()) {
    BRAID_ASSIGN(Rows found, parallel_edges(side, table, own));
    for (table::RowImage& edge : found) {
      if (have_same_plain_values(*type.record, own, in_columns(table.slot(), other, side, edge)))
        BRAID_TRY(add(std::move(edge)));
    }
  }
  for (auto each = keys.begin(); partners.empty() && each != keys.end(); ++each) {
    BRAID_ASSIGN(MaybeRow heir, heir_of_key(side, table, *each, own));
    if (heir) BRAID_TRY(add(*std::move(heir)));
    if (partners.empty()) continue;
    table::RowImage renamed = own;
    copy_key(*type.record, *each, in_columns(table.slot(), other, side, partners.begin()->second),
             renamed);
    BRAID_TRY(own_[side]->replace({type->id, own.id}, std::move(renamed)));
  }
  return partners;
}

Status IdentityJoins::join_row(Side side, const MergedTable& table,
                               const std::vector<table::DeclaredKey>& keys,
                               const table::RowImage& own, Renames& renames) {
  const Side other = opposite(side);
  const schema::TypeRef type = table.slot().types[side];
  const auto key = std::ranges::find_if(keys, [&](const auto& each) {
    return table::key_values(*type.record, each, own).has_value();
  });
  // MERGE would have found an equal edge at the new endpoints.
  const bool is_moved_merge = type.is_edge && columnar::DerivedId::parse(own.id) &&
                              own_[side]->replaced().contains({type->id, own.id});
  if (key == keys.end() && !is_moved_merge) return Unit{};
  BRAID_ASSIGN(const MaybeRow base, row(kBase, table, own.id));
  BRAID_ASSIGN(const MaybeRow twin, row(other, table, own.id));
  if (base && (!twin || earlier_ == nullptr || !earlier_->affected().contains(type->id) ||
               !earlier_->affected().at(type->id).contains(own.id)))
    return Unit{};
  if (twin) {
    BRAID_ASSIGN(const bool loses_any, key == keys.end()
                                           ? Result<bool>(false)
                                           : note_identifiers(side, table, own, *twin));
    if (loses_any) joined_.insert({type->id, own.id, own.id});
    if (loses_any) survivors_.emplace(table.type()->id, own.id);
    return Unit{};
  }
  BRAID_ASSIGN(const auto partners, find_partners(side, table, {key, keys.end()}, own));
  if (partners.size() > 1 && key != keys.end()) ambiguous_[{table.type()->id, own.id}] = side;
  if (partners.size() != 1) return Unit{};
  const auto& [id, partner] = *partners.begin();
  BRAID_TRY(note_identifiers(side, table, own, partner));
  // The other side may have given the partner its key, which is then no change of this side.
  BRAID_ASSIGN(const MaybeRow here, row(side, table, id));
  if (here && key != keys.end()) {
    table::RowImage renamed = own;
    copy_key(*type.record, *key, *here, renamed);
    BRAID_TRY(own_[side]->replace({type->id, own.id}, std::move(renamed)));
  }
  renames[{type->id, own.id}] = id;
  survivors_.emplace(table.type()->id, id);
  const std::string properties =
      key == keys.end() ? "from, to" : fmt::format("{}", fmt::join(key->properties, ", "));
  conflicts_.add_combined(
      {table::shown_type_name(*type.record, own), type.is_edge, properties, "key"},
      {id, {}, side == kOurs ? own.id : id, side == kOurs ? id : own.id, id});
  return Unit{};
}

Status IdentityJoins::resolve_ambiguous(const CorrectedSides& merged, Draft& draft) const {
  for (const auto& [id, side] : ambiguous_) {
    const MergedTable& table = merged.tables.at(id.first);
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id.second));
    const Side winner = winner_of(conflicts_.report(
        {.kind = MergeConflict::Kind::kDivergentInsert,
         .type = table.type_name(rows),
         .is_edge = table.type().is_edge,
         .row = id.second,
         .ours = table.row_value(rows[kOurs]),
         .theirs = table.row_value(rows[kTheirs]),
         .message = fmt::format("several rows of {} have the key of this new row; unite them there "
                                "first, or keep or drop this one",
                                side == kOurs ? "theirs" : "ours")},
        id.first));
    if (winner == side) continue;
    BRAID_ASSIGN(NodeEdges gone,
                 table.type().is_edge
                     ? NodeEdges()
                     : own_edges(store(), merged.inputs, merged.tables, side, table, id.second));
    gone.emplace(id, state::Direction::kOut);
    for (const auto& entry : gone) {
      BRAID_ASSIGN(Draft::Row* const dropped, draft.row(entry.first.first, entry.first.second));
      dropped->after.reset();
    }
  }
  return Unit{};
}

}  // namespace braid::merge
