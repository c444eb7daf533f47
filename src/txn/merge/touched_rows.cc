// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/touched_rows.h"

#include <algorithm>
#include <map>

#include "txn/merge/edge_subjects.h"

namespace braid::merge {
namespace {

class TouchedRows {
 public:
  TouchedRows(const CorrectedSides& sides, const schema::Schema& schema)
      : sides_(sides), subjects_(sides, schema), memory_(sides.changes.store()) {}

  Result<bool> run() && {
    BRAID_ASSIGN(source_, sides_.footprints(kTheirs));
    for (const Side side : {kTheirs, kOurs}) {
      for (const auto& entry : sides_.tables) {
        const MergedTable& table = entry.second;
        if (side == kOurs && (!table.type().is_edge || !has_source_edges())) continue;
        BRAID_ASSIGN(history::IdMerge ids, sides_.candidates(table, side));
        BRAID_TRY(visit_ids(sides_.changes.store(), ids, [&](const std::string& id) -> Status {
          return is_touched_ ? Unit{} : visit(table, side, id);
        }));
      }
    }
    return is_touched_;
  }

 private:
  /// Without any, the edges that the target has written need not be read.
  bool has_source_edges() const {
    return !written_[kTheirs].empty() ||
           std::ranges::any_of(sides_.tables, [this](const auto& entry) {
             return entry.second.type().is_edge &&
                    source_->has_row_with(entry.first, table::RowUse::kAsserted);
           });
  }

  Status visit(const MergedTable& table, Side side, const std::string& id) {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    const NamedTable& names = sides_.names(table.type()->id);
    const auto differ = [&](Side one, Side other) {
      if (!rows[one] || !rows[other]) return rows[one].has_value() != rows[other].has_value();
      const auto cells = names.differences(pointer_to(rows[one]), pointer_to(rows[other]));
      return std::ranges::any_of(cells, [&](auto cell) { return !names.rule(rows, cell); });
    };
    const bool has_both = rows[kOurs] != rows[kBase] && rows[kTheirs] != rows[kBase];
    if (has_both && !differ(kOurs, kTheirs)) return Unit{};
    if (!table.type().is_edge) {
      is_touched_ = rows[kBase] && differ(kBase, kOurs) && differ(kBase, kTheirs);
      return Unit{};
    }
    const MaybeRow& edge = rows[rows[side] ? side : kBase];
    if (!edge || rows[side] == rows[kBase]) return Unit{};
    BRAID_ASSIGN(const std::vector<EdgeSite> sites, subjects_of(table.type()->id, *edge));
    for (const EdgeSite& site : sites) {
      BRAID_TRY(memory_.grow(2 * sizeof(site)));
      is_touched_ = is_touched_ || (side == kOurs && written_[kTheirs].contains(site));
      if (written_[side].insert(site).second && side == kOurs) BRAID_TRY(find_asserted(site));
    }
    return Unit{};
  }

  Result<std::vector<EdgeSite>> subjects_of(TableId table, const table::RowImage& edge) {
    return subjects_.of(table, edge, {}, [](TableId, const table::RowImage&) { return true; });
  }

  Status find_asserted(const EdgeSite& site) {
    const auto visit = [&](const MergedTable& table, const std::string& id) -> Status {
      const auto entries = source_->of_row(table.type()->id, sides_.hash_of(id));
      if (std::ranges::none_of(entries,
                               [](auto& each) { return each.use->has(table::RowUse::kAsserted); }))
        return Unit{};
      BRAID_ASSIGN(const BaseRow edge, table.base_row(id));
      if (!edge.row) return Unit{};
      BRAID_ASSIGN(const std::vector<EdgeSite> sites, subjects_of(table.type()->id, *edge.row));
      is_touched_ = is_touched_ || std::ranges::count(sites, site) > 0;
      return Unit{};
    };
    return subjects_.visit_edges(kBase, site.node, site.end, visit);
  }

  const CorrectedSides& sides_;
  const SideFootprints* source_ = nullptr;
  EdgeSubjects subjects_;
  history::Charge memory_;
  Sides<std::set<EdgeSite>> written_;
  bool is_touched_ = false;
};

}  // namespace

Status check_untouched(const CorrectedSides& sides, const schema::Schema& schema) {
  BRAID_ASSIGN(const bool is_touched, TouchedRows(sides, schema).run());
  if (!is_touched) return Unit{};
  return Error(ErrorCode::precondition_failed,
               "the work touches changes that the target has made since")
      .with("reason", "touched")
      .with("remedy", "do it again on a new branch of the target");
}

}  // namespace braid::merge
