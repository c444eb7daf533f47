// SPDX-License-Identifier: Apache-2.0
#include "txn/history/side_marks.h"

#include <algorithm>

#include "base/value/derived_id.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/row_hash.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/replay.h"

namespace braid::history {

bool may_return(const schema::RecordType& type, std::string_view id) {
  return type.is_keyed() || !Ulid::parse(id) || columnar::DerivedId::parse(id);
}

Result<std::shared_ptr<const table::Fragment>> open_file_of(const AncestryIndex& index,
                                                            BranchIncarnation branch,
                                                            const table::PinnedFragment& file) {
  const manifest::Root& root = index.root();
  const manifest::Branch* owner = root.branch(branch);
  const auto ancestor =
      owner == nullptr ? manifest::branch_or_ancestor(root.branches, branch) : std::nullopt;
  if (ancestor) owner = &*ancestor;
  if (owner == nullptr) return commit::does_not_follow(file.position, "branch");
  return commit::open_pinned(*file.pin,
                             root.catalogs->at(owner->catalog)->as_of(file.position).schema(),
                             index.store().fragments);
}

SideMarks::SideMarks(const AncestryIndex& index, Lineage side, std::vector<Lineage> bases)
    : index_(&index),
      salt_(table::content_hash_salt(index.store().graph)),
      side_(std::move(side)),
      bases_(std::move(bases)) {}

Result<SideMarks> SideMarks::of(const AncestryIndex& index, Lineage side,
                                std::vector<Lineage> bases) {
  SideMarks marks(index, std::move(side), std::move(bases));
  Lineage steps = marks.side_;
  if (!steps.empty() && steps.back().branch == manifest::kMainIncarnation) steps.pop_back();
  BRAID_ASSIGN(const Position main, index.newest(marks.side_, manifest::kMainIncarnation));
  steps.push_back({manifest::kMainIncarnation, main});
  for (const CommitPlace& step : steps) {
    CommitSpan span{step.branch, {}, step.position};
    for (const Lineage& base : marks.bases_) {
      BRAID_ASSIGN(const Position known, index.newest(base, step.branch));
      span.after = std::max(span.after, known);
    }
    if (span.after < span.up_to) marks.spans_.push_back(span);
  }
  return marks;
}

Result<bool> SideMarks::is_in_a_base(CommitPlace commit) const {
  for (const Lineage& base : bases_) {
    BRAID_ASSIGN(const bool is_contained, index_->contains(base, commit));
    if (is_contained) return true;
  }
  return false;
}

Result<bool> SideMarks::owns(CommitPlace commit) const {
  BRAID_ASSIGN(const bool is_shared, is_in_a_base(commit));
  return is_shared ? Result<bool>(false) : index_->contains(side_, commit);
}

Status SideMarks::add_own(table::MarkKind kind, TableId table, std::uint64_t row,
                          const CommitSpan& span, std::vector<table::Mark>& found) const {
  BRAID_ASSIGN(auto marks, index_->marks(kind, table, row, span));
  for (table::Mark& mark : marks) {
    BRAID_ASSIGN(const bool is_shared,
                 mark.origin == mark.place ? Result<bool>(false) : is_in_a_base(mark.origin));
    if (!is_shared) found.push_back(std::move(mark));
  }
  return Unit{};
}

Result<const SideMarks::TableMarks*> SideMarks::table_marks(table::MarkKind kind,
                                                            TableId table) const {
  if (const auto known = tables_.find({kind, table}); known != tables_.end()) return &known->second;
  TableMarks marks;
  for (const CommitSpan& span : spans_) {
    BRAID_ASSIGN(const bool has_any, index_->has_marks(kind, table, span.branch));
    if (!has_any) continue;
    marks.spans.push_back(span);
    BRAID_TRY(add_own(kind, table, 0, span, marks.for_any_row));
  }
  const TableMarks& stored = tables_[{kind, table}] = std::move(marks);
  return &stored;
}

Result<bool> SideMarks::may_have(table::MarkKind kind, TableId table) const {
  BRAID_ASSIGN(const TableMarks* const marks, table_marks(kind, table));
  return !marks->spans.empty();
}

Result<std::vector<table::Mark>> SideMarks::find(table::MarkKind kind, TableId table,
                                                 std::uint64_t row) const {
  BRAID_ASSIGN(const TableMarks* const marks, table_marks(kind, table));
  std::vector<table::Mark> found = marks->for_any_row;
  for (const CommitSpan& span : marks->spans) BRAID_TRY(add_own(kind, table, row, span, found));
  return found;
}

Result<std::vector<table::Mark>> SideMarks::of_commits(table::MarkKind kind) const {
  std::vector<table::Mark> all;
  for (const CommitSpan& span : spans_) {
    BRAID_ASSIGN(auto marks, index_->marks(kind, {}, 0, span));
    std::ranges::move(marks, std::back_inserter(all));
  }
  return all;
}

Result<bool> SideMarks::has_commit_with(table::MarkKind kind) const {
  BRAID_ASSIGN(const auto marks, of_commits(kind));
  return !marks.empty();
}

Status SideMarks::add_removals_in_files(const CommitSpan& span, TableId table, std::string_view id,
                                        std::vector<CommitPlace>& found) const {
  const auto& files = index_->root().layers->of(table, span.branch).pinned;
  for (auto file =
           std::ranges::upper_bound(files, span.after, {}, &table::PinnedFragment::position);
       file != files.end() && file->position <= span.up_to; ++file) {
    if (!file->pin->may_have(id)) continue;
    BRAID_ASSIGN(const auto fragment, open_file_of(*index_, span.branch, *file));
    if (!fragment->has_removed()) continue;
    BRAID_ASSIGN(const auto place, fragment->find(id));
    BRAID_ASSIGN(const bool is_removed, place ? fragment->is_removed(*place) : Result<bool>(false));
    if (is_removed) found.push_back({span.branch, file->position});
  }
  return Unit{};
}

Result<std::vector<CommitPlace>> SideMarks::removals(TableId table, std::string_view id) const {
  std::vector<CommitPlace> found;
  for (const CommitSpan& span : spans_) {
    const std::string prefix = state::row_version_prefix(table, span.branch, id);
    const auto add = [&](std::string_view key, std::string_view value) {
      const Position position = state::position_of_suffix(key.substr(prefix.size()));
      if (position <= span.after) return false;
      if (const auto row = table::decode_row_value(value); row && !*row)
        found.push_back({span.branch, position});
      return true;
    };
    BRAID_TRY(index_->root().view().scan(prefix + state::version_suffix(span.up_to), prefix, add));
    BRAID_TRY(add_removals_in_files(span, table, id, found));
  }
  return found;
}

// A merge removes what its source deleted, perhaps before the base. A join only changes an id.
Result<bool> SideMarks::is_deletion(CommitPlace removal, TableId table, std::uint64_t row) const {
  BRAID_ASSIGN(const auto merge, index_->merge_at(removal));
  if (merge && merge->lists_deletions) return false;
  const CommitSpan at{manifest::kMainIncarnation, {removal.position.value - 1}, removal.position};
  BRAID_ASSIGN(const auto joins, index_->marks(table::MarkKind::kJoined, table, row, at));
  const bool is_join = std::ranges::any_of(joins, [](const table::Mark& each) {
    return !table::JoinEnd::decode(each.detail).is_absorbed;
  });
  if (is_join || !merge) return !is_join;
  BRAID_ASSIGN(const bool is_shared, is_in_a_base(merge->source));
  return !is_shared;
}

Result<bool> SideMarks::has_deleted(TableId table, std::string_view id) const {
  const std::uint64_t row = hash_of(id);
  BRAID_ASSIGN(const auto hidden, find(table::MarkKind::kDeleted, table, row));
  if (!hidden.empty()) return true;
  BRAID_ASSIGN(std::vector<CommitPlace> places, removals(table, id));
  BRAID_ASSIGN(const auto expired, find(table::MarkKind::kRemoved, table, row));
  for (const table::Mark& mark : expired) places.push_back(mark.place);
  for (const CommitPlace place : places) {
    BRAID_ASSIGN(const bool counts, is_deletion(place, table, row));
    if (counts) return true;
  }
  return false;
}

}  // namespace braid::history
