// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/carried_footprints.h"

#include <algorithm>
#include <map>

#include "txn/history/history.h"
#include "txn/history/repeated_footprints.h"

namespace braid::merge {
namespace {

class FootprintCarrier {
 public:
  FootprintCarrier(const CorrectedSides& sides, Draft& draft, const SideFootprints& source)
      : sides_(sides), draft_(draft), source_(source) {}

  Result<std::vector<table::Mark>> run() && {
    std::vector<table::Mark> carried;
    std::map<BranchIncarnation, Position> last_idle;
    for (std::size_t at = 0; at < source_.writes().size(); ++at) {
      const RecordedWrite& write = source_.writes()[at];
      if (write.footprint.idle_after) last_idle[write.origin.branch] = write.origin.position;
      if (write.is_on_main || write.footprint.empty()) continue;
      if (carried.empty()) BRAID_TRY(prepare());
      table::CommitFootprint footprint = write.footprint;
      BRAID_ASSIGN(footprint.rows, rows_of(at));
      carried.push_back({table::MarkKind::kFootprint, {}, 0, write.origin, encode(footprint)});
    }
    BRAID_ASSIGN(auto marks, history::within_record(std::move(carried)));
    for (const auto& [branch, position] : last_idle)
      marks.push_back({table::MarkKind::kCaughtUp, {}, branch.value, {branch, position}});
    return marks;
  }

 private:
  using RowUse = table::RowUse;

  Status prepare() {
    BRAID_ASSIGN(target_, sides_.footprints(kOurs));
    // A source that has merged the target has hidden the rows on which they agree.
    const history::Reach& source = sides_.reach(kTheirs);
    const history::Lineage& lineage = source.lineage();
    if (lineage.empty() || lineage.front().branch == manifest::kMainIncarnation) return Unit{};
    BRAID_ASSIGN(has_merges_,
                 source.index().has_marks(table::MarkKind::kMerged, {}, lineage.front().branch));
    return Unit{};
  }

  /// The id of a row that the merge must look at, or null.
  Result<const std::string*> contested_id(TableId table, std::uint64_t row,
                                          bool is_rewritten) const {
    const auto changes = [](const SideFootprints::Entry& entry) { return entry.use->has_change(); };
    const bool by_target = std::ranges::any_of(target_->of_row(table, row), changes);
    if (!by_target && !is_rewritten && !has_merges_)
      return static_cast<const std::string*>(nullptr);
    BRAID_ASSIGN(const std::string* const id, sides_.changed_id(kTheirs, table, row));
    return id != nullptr || !by_target ? id : sides_.changed_id(kOurs, table, row);
  }

  /// The row as a write left it. Nothing if that version has expired.
  Result<MaybeRow> row_after(std::size_t write, TableId table, const std::string& id) {
    const history::AncestryIndex& index = sides_.reach(kTheirs).index();
    if (write != viewed_) {
      viewed_ = write;
      view_.reset();
      const RecordedWrite& own = source_.writes()[write];
      const Position commit = own.footprint.idle_after.value_or(own.origin.position);
      if (commit == Position{}) return MaybeRow();
      BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(index.store().log, commit));
      auto view =
          history::view_of(index.store(), index.root(), manifest::CommitRef{meta.id, commit});
      if (!view && view.error().code() != ErrorCode::history_reclaimed) return view.error();
      if (view) view_.emplace(*std::move(view));
    }
    const MergedTable& merged = sides_.tables.at(table);
    const schema::TypeRef type = merged.slot().types[kTheirs];
    const auto* const stored_type =
        view_ && type ? table::type_of(view_->image.schema(), type->id) : nullptr;
    if (!view_ || stored_type == nullptr) return MaybeRow();
    BRAID_ASSIGN(auto stored, view_->image.row(type->id, id));
    if (!stored) return MaybeRow();
    const table::RowImage row =
        table::convert_row(std::move(stored->row), *stored_type, *type.record);
    return merged.project(kTheirs, &row, {});
  }

  /// Sets the flags kFound and kSame for the merged row.
  Result<RowUse> use_in_result(std::size_t write, TableId table, std::uint64_t row, RowUse use) {
    RowUse later;
    for (const SideFootprints::Entry& entry : source_.of_row(table, row)) {
      if (entry.write > write && !entry.is_for_any_row) later.add(*entry.use);
    }
    BRAID_ASSIGN(const std::string* const id,
                 contested_id(table, row, use.has_finding() && later.has_change()));
    if (id == nullptr) return use;
    BRAID_ASSIGN(const Sides<MaybeRow> rows, sides_.tables.at(table).rows(*id));
    BRAID_ASSIGN(const MaybeRow merged, draft_.peek(table, *id));
    const NamedTable& names = sides_.names(table);
    // The source may have its values from a merge, and not from this write.
    BRAID_ASSIGN(const MaybeRow own, has_merges_&& merged ? row_after(write, table, *id)
                                                          : Result<MaybeRow>(rows[kTheirs]));
    const bool stays = merged && own && !later.has(RowUse::kDeleted);
    const bool is_twin = stays && rows[kOurs] && use.has(RowUse::kCreated);
    if (!stays) use.flags &= static_cast<std::uint16_t>(~unsigned{RowUse::kFound});
    if (is_twin) {
      use.flags |= RowUse::kFound;
      for (const table::CellName cell : names.differences(nullptr, &*own)) use.add_cell(cell, 0);
    }
    for (RowUse::Cell& cell : use.cells) {
      const bool holds =
          stays && !later.has_changed(cell.name) && names.has_same(*merged, *own, cell.name);
      if (!holds) cell.flags &= static_cast<std::uint16_t>(~unsigned{RowUse::kSame});
      if (holds && rows[kOurs] && names.has_same(*merged, *rows[kOurs], cell.name) &&
          !cell.has(RowUse::kRelative) && (is_twin || cell.has(RowUse::kChanged)) &&
          !names.rule(rows, cell.name))
        cell.flags |= RowUse::kSame;
    }
    std::erase_if(use.cells, [](const RowUse::Cell& cell) { return cell.flags == 0; });
    return use;
  }

  Result<std::vector<table::UsedRows>> rows_of(std::size_t write) {
    std::vector<table::UsedRows> groups;
    for (const table::UsedRows& group : source_.writes()[write].footprint.rows) {
      if (group.rows.empty() || !(group.use.has_finding() || group.use.has_change())) {
        groups.push_back(group);
        continue;
      }
      std::map<RowUse, std::vector<std::uint64_t>> by_use;
      for (const std::uint64_t row : group.rows) {
        BRAID_TRY(draft_.store().step_row());
        BRAID_ASSIGN(RowUse use, use_in_result(write, group.table, row, group.use));
        by_use[std::move(use)].push_back(row);
      }
      for (auto& [use, rows] : by_use) groups.push_back({group.table, use, std::move(rows)});
    }
    return groups;
  }

  const CorrectedSides& sides_;
  Draft& draft_;
  const SideFootprints& source_;
  const SideFootprints* target_ = nullptr;
  bool has_merges_ = false;
  std::size_t viewed_ = SIZE_MAX;
  std::optional<history::CommitView> view_;
};

}  // namespace

Result<std::vector<table::Mark>> carried_footprints(const CorrectedSides& sides, Draft& draft) {
  BRAID_ASSIGN(const SideFootprints* const source, sides.footprints(kTheirs));
  return FootprintCarrier(sides, draft, *source).run();
}

}  // namespace braid::merge
