// SPDX-License-Identifier: Apache-2.0
#include "txn/history/carried_marks.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/env/cap.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "storage/table/row_hash.h"
#include "txn/commit/committed_rows.h"
#include "txn/history/edge_moves.h"
#include "txn/history/history.h"
#include "txn/history/reach.h"
#include "txn/history/side_marks.h"

namespace braid::history {
namespace {

class MarkCarrier {
 public:
  MarkCarrier(const AncestryIndex& index, const Lineage& source, const Lineage& target,
              const table::Image* rows)
      : index_(index), root_(index.root()), target_(target), rows_(rows), marks_(source.front()) {}

  Status add_span(const CommitSpan& span) {
    std::set<TableId> indexed;
    for (Position at = span.up_to; at > span.after && at.value > span.branch.value;) {  // C11
      BRAID_TRY(index_.store().step_commit());
      BRAID_ASSIGN(const ReadCommit read, read_commit(index_.store(), at));
      BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
      BRAID_TRY(add_commit(read, links, indexed));
      at = links.meta.parents.empty() ? Position{} : links.meta.parents.front().position;
    }
    for (const TableId table : indexed) BRAID_TRY(add_indexed(span, table));
    return Unit{};
  }

  CarriedMarks take() && {
    CarriedMarks carried{std::move(marks_).take(), lists_deletions_, std::move(of_commits_)};
    carried.marks.insert(carried.marks.end(), plain_deletions_.begin(), plain_deletions_.end());
    return carried;
  }

 private:
  /// Beyond this many, the merge's own row versions stand for them.
  static constexpr env::Cap kPlainDeletionsMax{16'384, 2, env::Beyond::kConflicts};

  /// Adds to `indexed` the tables whose marks are only in the index.
  Status add_commit(const ReadCommit& read, const CommitLinks& links, std::set<TableId>& indexed) {
    const CommitPlace place{links.meta.branch, read.record.position};
    const schema::Schema& schema = root_.catalogs->schema_at(links.meta.catalog);
    const bool is_merge = read.commit.transaction && read.commit.transaction->revision.merge;
    for (const table::Mark& mark : read.commit.marks) {
      if (mark.kind == table::MarkKind::kOmitted)
        of_commits_.push_back(brought_omission(mark, place));
      if (mark.kind == table::MarkKind::kBroughtUndo) of_commits_.push_back(mark);
      if (mark.kind == table::MarkKind::kRefreshed && !is_merge)
        of_commits_.push_back({.kind = mark.kind, .origin = place, .detail = mark.detail});
      if (mark.kind == table::MarkKind::kSupplied && mark.table == TableId{} && !is_merge)
        of_commits_.push_back({.kind = mark.kind, .origin = place});
    }
    if (commit::is_reduced(read.record, state::SectionTag::marks) ||
        (is_merge && read.commit.marks.empty())) {
      for (const schema::TypeRef type : schema::types_of(schema)) indexed.insert(type->id);
    } else {
      for (const table::Mark& mark : read.commit.marks) BRAID_TRY(add(mark, place));
    }
    BRAID_ASSIGN(const auto merge, is_merge ? index_.merge_at(place)
                                            : Result<std::optional<MergeFacts>>(std::nullopt));
    if (merge && merge->lists_deletions) return Unit{};
    for (const manifest::TableCounts& counts : links.meta.tables) {
      if (counts.removed == 0) continue;
      if (root_.layers->of(counts.table, place.branch).expiry_of(place.position)) {
        indexed.insert(counts.table);
      } else {
        BRAID_TRY(add_removals(read, counts.table, merge ? merge->source : place));
      }
    }
    if (!may_move_edges(root_, links)) return Unit{};
    BRAID_ASSIGN(const auto moves, moves_in(index_.store(), root_, place.position));
    for (const table::Mark& mark : moves) BRAID_TRY(add(mark, place));
    return Unit{};
  }

  Status add(table::Mark mark, CommitPlace place) {
    if (mark.table == TableId{} || mark.kind == table::MarkKind::kJoined ||
        mark.kind >= table::MarkKind::kOverruled)
      return Unit{};
    if (!mark.origin) mark.origin = place;
    BRAID_ASSIGN(const bool is_known, index_.contains(target_, mark.origin));
    if (is_known) return Unit{};
    mark.place = {};
    if (mark.kind == table::MarkKind::kRemoved) mark.kind = table::MarkKind::kDeleted;
    if (mark.kind == table::MarkKind::kDeleted && mark.row != 0 && mark.id.empty() &&
        plain_deletions_.size() < kPlainDeletionsMax() && lists_deletions_) {
      plain_deletions_.push_back(std::move(mark));
    } else {
      marks_.add(std::move(mark));
    }
    return Unit{};
  }

  Status add_indexed(const CommitSpan& span, TableId table) {
    Status status = Unit{};
    BRAID_TRY(index_.scan(state::mark_prefix(table, span.branch), [&](table::Mark&& mark) {
      const CommitPlace place = mark.place;
      if (status && place.position > span.after && place.position <= span.up_to)
        status = add_expired(std::move(mark), place);
    }));
    return status;
  }

  Status add_expired(table::Mark mark, CommitPlace place) {
    if (mark.kind != table::MarkKind::kRemoved) return add(std::move(mark), place);
    BRAID_ASSIGN(const auto merge, index_.merge_at(place));
    if (merge) mark.origin = merge->source;
    return add(std::move(mark), place);
  }

  Status add_removals(const ReadCommit& read, TableId table, CommitPlace origin) {
    BRAID_ASSIGN(const bool is_known, index_.contains(target_, origin));
    if (is_known) return Unit{};
    const auto schema = root_.catalogs->at(read.commit.meta->catalog)->schema();
    const schema::RecordType* const type = table::type_of(*schema, table);
    const auto is_gone = [&](const table::Pin& pin) { return !root_.layers->names(pin.object); };
    if (type == nullptr || commit::is_reduced(read.record, state::SectionTag::changes) ||
        std::ranges::any_of(read.commit.pins, is_gone)) {
      lists_deletions_ = false;
      return Unit{};
    }
    std::set<std::string_view> joined;
    if (read.commit.transaction) {
      for (const commit::JoinedRow& row : read.commit.transaction->revision.joined) {
        if (row.table == table && !type->is_keyed()) joined.insert(row.earlier_id);
      }
    }
    const auto add_removal = [&](std::string_view id) -> Status {
      return may_return(*type, id) && !joined.contains(id) ? add_deletion(table, id, origin)
                                                           : Unit{};
    };
    BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(read.record, *schema));
    for (const table::TableChanges& changed : changes.tables) {
      for (const table::RowChange& change : changed.rows) {
        if (changed.table == table && change.kind == table::ChangeKind::remove)
          BRAID_TRY(add_removal(change.row.id));
      }
    }
    for (const table::Pin& pin : read.commit.pins) {
      if (pin.table != table) continue;
      BRAID_ASSIGN(auto file, commit::open_pinned(pin, schema, index_.store().fragments));
      BRAID_TRY(visit_removed_rows(index_.store(), std::move(file), add_removal));
    }
    return Unit{};
  }

  Status add_deletion(TableId table, std::string_view id, CommitPlace origin) {
    if (salt_ == 0) salt_ = table::content_hash_salt(index_.store().graph);
    table::Mark mark{table::MarkKind::kDeleted, table, table::row_mark_hash(salt_, id), origin};
    if (rows_ != nullptr && table::type_of(rows_->schema(), table) != nullptr) {
      BRAID_ASSIGN(const auto again, rows_->find(table, id));
      if (again) mark.id = id;
    }
    if (!mark.id.empty()) {
      marks_.add(std::move(mark));
    } else if (plain_deletions_.size() < kPlainDeletionsMax()) {
      plain_deletions_.push_back(std::move(mark));
    } else {
      lists_deletions_ = false;
    }
    return Unit{};
  }

  const AncestryIndex& index_;
  const manifest::Root& root_;
  const Lineage& target_;
  const table::Image* rows_;
  std::uint64_t salt_ = 0;
  table::MarkCollector marks_;
  /// Of rows that the source lacks.
  std::vector<table::Mark> plain_deletions_;
  bool lists_deletions_ = true;
  std::vector<table::Mark> of_commits_;
};

}  // namespace

Result<CarriedMarks> carried_marks(const AncestryIndex& index, const Lineage& source,
                                   const Lineage& target, const table::Image* rows) {
  MarkCarrier carrier(index, source, target, rows);
  for (const CommitPlace& step : source) {
    if (step.branch == manifest::kMainIncarnation) break;
    BRAID_ASSIGN(const Position known, index.newest(target, step.branch));
    BRAID_TRY(carrier.add_span({step.branch, known, step.position}));
    if (known != Position{}) break;
  }
  return std::move(carrier).take();
}

Status visit_removed_rows(const Store& store, std::shared_ptr<const table::Fragment> file,
                          const std::function<Status(std::string_view id)>& visit) {
  if (!file->has_removed()) return Unit{};
  table::FragmentCursor cursor(std::move(file));
  BRAID_TRY(cursor.seek(""));
  while (cursor.valid()) {
    BRAID_TRY(store.step_row());
    BRAID_ASSIGN(const bool is_removed, cursor.is_removed());
    if (is_removed) BRAID_TRY(visit(cursor.id()));
    BRAID_TRY(cursor.next());
  }
  return Unit{};
}

}  // namespace braid::history
