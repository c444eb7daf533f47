// SPDX-License-Identifier: Apache-2.0
#include "merge/three_way.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "history/diff.h"
#include "merge/constraint_resolver.h"
#include "merge/merged_catalog.h"
#include "merge/schema_merge.h"
#include "merge/schemaless_columns.h"

namespace braid::merge {
namespace {

using MaybeRow = std::optional<table::RowImage>;

/// Merges the three versions of one row.
class RowMerger {
 public:
  RowMerger(const MergedTable& table, const std::string& id, Sides<MaybeRow> rows,
            std::vector<MaybeRow> rivals, Conflicts& conflicts)
      : table_(table),
        id_(id),
        rows_(std::move(rows)),
        rivals_(std::move(rivals)),
        conflicts_(conflicts) {}

  Result<MaybeRow> run() && {
    if ((rivals_.empty() && rows_[kTheirs] == rows_[kBase]) || rows_[kTheirs] == rows_[kOurs])
      return std::move(rows_[kOurs]);
    if (rivals_.empty() && rows_[kOurs] == rows_[kBase]) return std::move(rows_[kTheirs]);
    type_name_ = table_.type_name(rows_);
    if (!rows_[kOurs] || !rows_[kTheirs]) {
      const char* const message = rows_[kOurs] ? "theirs deleted the row, and ours updated it"
                                               : "ours deleted the row, and theirs updated it";
      return std::move(
          rows_[winner_of(report(MergeConflict::Kind::kDeleteVsUpdate, nullptr, message))]);
    }
    if (conflicts_.strategy() == MergeStrategy::kWholeRows) {
      const auto kind = rows_[kBase] ? MergeConflict::Kind::kDivergentUpdate
                                     : MergeConflict::Kind::kDivergentInsert;
      return std::move(rows_[winner_of(report(kind, nullptr, "the two sides' rows differ"))]);
    }
    if (table_.type()->is_schemaless) return merge_schemaless();
    table::RowImage merged = *rows_[kOurs];
    for (const Cell& cell : table_.cells()) BRAID_TRY(merge_cell(cell, merged));
    return MaybeRow(std::move(merged));
  }

 private:
  Result<MaybeRow> merge_schemaless() {
    std::vector<MaybeRow*> versions{&rows_[kBase], &rows_[kOurs], &rows_[kTheirs]};
    for (MaybeRow& rival : rivals_) versions.push_back(&rival);
    const SchemalessColumns& columns = columns_.emplace(table_.type().is_edge, versions);
    table::RowImage merged = *rows_[kOurs];
    for (const Cell& cell : columns.cells()) BRAID_TRY(merge_cell(cell, merged));
    columns.restore(merged);
    return MaybeRow(std::move(merged));
  }

  std::string cell_name(const Cell& cell) const {
    return columns_ && cell.size() == 1 ? columns_->name(cell.front().property)
                                        : table_.cell_name(cell);
  }

  Status merge_cell(const Cell& cell, table::RowImage& merged) {
    const table::RowImage& ours = *rows_[kOurs];
    const table::RowImage& theirs = *rows_[kTheirs];
    if (same_cell(ours, theirs, cell) || is_unchanged(theirs, cell)) return Unit{};
    std::optional<ConflictResolution> resolution;
    if (!is_unchanged(ours, cell)) {
      resolution = rows_[kBase] ? report(MergeConflict::Kind::kDivergentUpdate, &cell,
                                         "both sides changed the value differently")
                                : report(MergeConflict::Kind::kDivergentInsert, &cell,
                                         "both sides inserted the row with different values");
      if (resolution && resolution->choice == ConflictResolution::Choice::kValue &&
          cell.size() == 1) {
        const std::size_t property = cell.front().property;
        BRAID_ASSIGN(merged.values[property],
                     columns_
                         ? columns_->resolved_value(property, resolution->value)
                         : resolution_value(*table_.type().record, property, resolution->value));
      }
      if (winner_of(resolution) == kOurs) return Unit{};
    }
    copy_cell(theirs, merged, cell);
    return Unit{};
  }

  bool is_unchanged(const table::RowImage& row, const Cell& cell) const {
    return keeps_cell(row, rows_[kBase], cell) &&
           std::ranges::all_of(rivals_, [&](const MaybeRow& rival) {
             return !rival || same_cell(row, *rival, cell);
           });
  }

  /// `cell` is null for a conflict about the whole row.
  std::optional<ConflictResolution> report(MergeConflict::Kind kind, const Cell* cell,
                                           const char* message) {
    const auto value = [&](Side side) {
      return cell == nullptr ? table_.row_value(rows_[side])
                             : table_.cell_value(rows_[side], *cell);
    };
    return conflicts_.report({{},
                              kind,
                              type_name_,
                              table_.type().is_edge,
                              id_,
                              cell == nullptr ? "" : cell_name(*cell),
                              value(kBase),
                              value(kOurs),
                              value(kTheirs),
                              message + table_.pair_note()});
  }

  const MergedTable& table_;
  const std::string& id_;
  Sides<MaybeRow> rows_;
  std::vector<MaybeRow> rivals_;
  Conflicts& conflicts_;
  std::string type_name_;
  /// Set while the rows of a schemaless table have one column for each label and property.
  std::optional<SchemalessColumns> columns_;
};

class ThreeWay {
 public:
  ThreeWay(const history::Store& store, const manifest::Root& root,
           const Sides<const history::CommitView*>& views, std::span<const OtherBase> other_bases)
      : store_(store), root_(root), views_(views), other_bases_(other_bases) {}

  /// Nullopt if constraints had to be relaxed; then it must run again.
  Result<std::optional<ThreeWayResult>> run(Conflicts conflicts) {
    std::vector<TypeSlot> slots =
        align_schemas({&views_[kBase]->image.schema(), &views_[kOurs]->image.schema(),
                       &views_[kTheirs]->image.schema()});
    const HasNewValues has_new = [this](Side side, const TypeSlot& type,
                                        std::optional<std::size_t> property) {
      return has_new_values(side, type, property);
    };
    BRAID_TRY(merge_definitions(slots, has_new, relaxed_, conflicts));
    BRAID_ASSIGN(const auto catalog,
                 merged_catalog(slots,
                                {&views_[kBase]->version(), &views_[kOurs]->version(),
                                 &views_[kTheirs]->version()},
                                root_.catalogs->next_id()));
    Draft draft(views_[kOurs]->image, catalog->schema(), table::content_hash_salt(store_.graph));
    BRAID_TRY(draft.adopt_schema());
    MergedTables tables;
    for (const TypeSlot& slot : slots) {
      if (!slot.merged) continue;
      const schema::TypeRef type = type_for(catalog->schema(), slots, slot);
      MergedTable& table = tables.try_emplace(type->id, slot, type, views_).first->second;
      table.add_bases(other_bases_, catalog->schema());
      BRAID_TRY(merge_rows(table, draft, conflicts));
    }
    BRAID_ASSIGN(std::optional<Deadlock> deadlock, resolve_violations(draft, tables, conflicts));
    if (deadlock) {
      const std::size_t slot = deadlock->table->slot().group;
      if (may_relax(deadlock->table->slot(), deadlock->winner) &&
          relaxed_.emplace(slot, deadlock->winner).second)
        return std::optional<ThreeWayResult>();
      conflicts.add(std::move(deadlock->conflict));
    }
    ThreeWayResult result;
    result.schema = schema::list_changes(views_[kOurs]->image.schema(), catalog->schema());
    if (conflicts.are_all_resolved()) {
      result.commit =
          PlannedCommit{std::move(draft).finish(),
                        catalog == views_[kOurs]->version().catalog ? nullptr : catalog};
    }
    result.conflicts = std::move(conflicts).take();
    return std::optional(std::move(result));
  }

 private:
  /// With equal declarations there is nothing to relax: the resolutions contradict each other.
  static bool may_relax(const TypeSlot& slot, Side winner) {
    return slot.merged != slot.sides[winner] ||
           std::ranges::any_of(slot.properties, [&](const PropertySlot& property) {
             return property.merged != property.sides[winner];
           });
  }

  /// The ids of the rows that a side may have changed since the base.
  Result<std::set<std::string>> written_by(Side side, const TypeSlot& slot) {
    if (!slot.types[side]) return std::set<std::string>();
    if (!written_[side]) {
      BRAID_ASSIGN(written_[side],
                   history::WrittenRows::between(store_, root_, *views_[kBase], *views_[side]));
    }
    return written_[side]->candidates(slot.types[kBase], slot.types[side]);
  }

  Result<bool> has_new_values(Side side, const TypeSlot& slot,
                              std::optional<std::size_t> property) {
    const schema::TypeRef before = slot.types[kBase];
    const schema::TypeRef after = slot.types[side];
    const schema::Pairing pairing = schema::pair_properties(*before.record, *after.record);
    BRAID_ASSIGN(const std::set<std::string> ids, written_by(side, slot));
    for (const std::string& id : ids) {
      BRAID_ASSIGN(const auto is, views_[side]->image.row(after->id, id));
      if (!is) continue;
      BRAID_ASSIGN(const auto was, views_[kBase]->image.row(before->id, id));
      const auto diff =
          history::compare_rows({before, was ? &was->row : nullptr}, {after, &is->row}, pairing);
      if (!diff) continue;
      if (!property) return true;
      const std::size_t index = *slot.properties[*property].index[side];
      if (!is->row.values[index].is_null() &&
          (!was || std::ranges::count(diff->changed, after->properties[index].name) > 0))
        return true;
    }
    return false;
  }

  Status merge_rows(const MergedTable& table, Draft& draft, Conflicts& conflicts) {
    BRAID_ASSIGN(std::set<std::string> ids, written_by(kTheirs, table.slot()));
    for (const auto& [base, type] : table.other_bases()) {
      if (!written_since_.contains(base)) {
        BRAID_ASSIGN(auto written,
                     history::WrittenRows::between(store_, root_, *base, *views_[kTheirs]));
        written_since_.emplace(base, std::move(written));
      }
      BRAID_ASSIGN(auto more,
                   written_since_.at(base).candidates(type, table.slot().types[kTheirs]));
      ids.merge(more);
    }
    const bool is_rewritten = table.needs_rewrite();
    if (is_rewritten) {
      if (table.continues_ours()) draft.depend_on(table.type()->id);
      for (const Side side : {kBase, kOurs, kTheirs})
        BRAID_TRY(history::add_all_ids(views_[side]->image, table.slot().types[side], ids));
    }
    for (const std::string& id : ids) {
      BRAID_ASSIGN(BaseRow base, table.base_row(id));
      BRAID_ASSIGN(const auto theirs, table.stored(kTheirs, id));
      Sides<MaybeRow> rows;
      rows[kBase] = std::move(base.row);
      rows[kTheirs] = table.project(kTheirs, theirs, rows[kBase]);
      if (!is_rewritten && base.rivals.empty() && rows[kTheirs] == rows[kBase]) continue;
      BRAID_ASSIGN(auto stored, table.stored(kOurs, id));
      rows[kOurs] = table.project(kOurs, stored, rows[kBase]);
      if (!table.continues_ours()) stored.reset();
      BRAID_ASSIGN(MaybeRow merged,
                   RowMerger(table, id, std::move(rows), std::move(base.rivals), conflicts).run());
      draft.enter(table.type()->id, id, std::move(stored)).after = std::move(merged);
    }
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  Sides<const history::CommitView*> views_;
  std::span<const OtherBase> other_bases_;
  Sides<std::optional<history::WrittenRows>> written_;
  /// By theirs, since each other base.
  std::map<const history::CommitView*, history::WrittenRows> written_since_;
  std::map<std::size_t, Side> relaxed_;
};

}  // namespace

Result<ThreeWayResult> three_way(const history::Store& store, const manifest::Root& root,
                                 const Sides<const history::CommitView*>& views,
                                 MergeStrategy strategy, const Resolutions& resolutions,
                                 std::span<const OtherBase> other_bases) {
  ThreeWay merge(store, root, views, other_bases);
  for (;;) {  // each further round relaxes one more type
    BRAID_ASSIGN(std::optional<ThreeWayResult> result, merge.run(Conflicts(strategy, resolutions)));
    if (result) return *std::move(result);
  }
}

}  // namespace braid::merge
