// SPDX-License-Identifier: Apache-2.0
#include "txn/history/ancestry_index.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/coding.h"
#include "storage/state/keys.h"

namespace braid::history {
namespace {

using manifest::kMainIncarnation;
using table::MarkKind;

constexpr std::uint8_t kCleanMergeFlag = 1;
constexpr std::uint8_t kListsDeletionsFlag = 2;

bool is_on_main(const Lineage& head) {
  return !head.empty() && head.front().branch == kMainIncarnation;
}

}  // namespace

Lineage lineage_of(const manifest::Branch& branch) {
  Lineage lineage;
  if (!branch.head) return lineage;
  if (branch.forks.empty() || branch.head->position > branch.forks.front().position)
    lineage.push_back({branch.incarnation, branch.head->position});
  for (const manifest::Fork& fork : branch.forks) lineage.push_back({fork.branch, fork.position});
  return lineage;
}

table::Mark MergeFacts::mark() const {
  base::ByteWriter detail;
  detail.u8((is_clean ? kCleanMergeFlag : 0) | (lists_deletions ? kListsDeletionsFlag : 0));
  detail.varint(first_parent.value);
  return {.kind = MarkKind::kMerged,
          .origin = source,
          .detail = std::move(detail).take(),
          .place = merge};
}

MergeFacts MergeFacts::of(const table::Mark& mark) {
  base::ByteReader detail(mark.detail);
  const std::uint8_t flags = detail.u8();
  return {mark.place, mark.origin, Position{detail.varint()}, (flags & kCleanMergeFlag) != 0,
          (flags & kListsDeletionsFlag) != 0};
}

Result<Position> AncestryIndex::covered_after() const {
  if (covered_after_) return *covered_after_;
  Position lowest = table::kNoLimit;
  BRAID_TRY(scan(table::mark_kind_prefix({}, kMainIncarnation, MarkKind::kCovered),
                 [&](table::Mark&& mark) { lowest = std::min(lowest, mark.place.position); }));
  covered_after_ = lowest;
  return lowest;
}

Result<std::vector<table::Mark>> AncestryIndex::first_marks() const {
  BRAID_ASSIGN(const Position covered, covered_after());
  if (covered != table::kNoLimit) return std::vector<table::Mark>();
  Position last;
  for (const manifest::Branch* const branch : root_.branches.unordered()) {
    if (branch->head) last = std::max(last, branch->head->position);
  }
  return std::vector<table::Mark>{{.kind = MarkKind::kCovered, .place = {kMainIncarnation, last}}};
}

void AncestryIndex::add(const std::vector<table::Mark>& marks) {
  std::vector<state::StateWrite> writes;
  table::append_mark_effects(marks, {}, writes);
  last_ = last_.next();
  overlay_ = (overlay_ != nullptr ? overlay_ : root_.overlay)->with({last_, last_}, writes);
  view_ = {overlay_, root_.state};
  covered_after_.reset();
}

Result<Position> AncestryIndex::shared_parent(const Lineage& source, const Lineage& target) const {
  for (const CommitPlace& step : source) {
    BRAID_ASSIGN(const Position known, newest(target, step.branch));
    if (known != Position{}) return std::min(known, step.position);
  }
  return Position{};
}

// A merge that is not in the index precedes the shared parent of its side, so both contain it.
Result<bool> AncestryIndex::covers(const Lineage& one, const Lineage& other) const {
  BRAID_ASSIGN(const Position covered, covered_after());
  if (covered == Position{}) return true;
  BRAID_ASSIGN(const Position of_one, shared_parent(one, other));
  if (of_one < covered) return false;
  BRAID_ASSIGN(const Position of_other, shared_parent(other, one));
  return of_other >= covered;
}

Result<Position> AncestryIndex::newest_in_lineage(const Lineage& head,
                                                  BranchIncarnation branch) const {
  for (const CommitPlace& step : head) {
    if (step.branch == branch) return step.position;
    if (step.position.value <= branch.value) break;  // the branch is younger (C11)
    const std::string key =
        table::mark_version_prefix({}, step.branch, MarkKind::kBrought, branch.value);
    BRAID_ASSIGN(const auto entry, state::newest_at(view_, key, step.position));
    if (!entry) continue;
    BRAID_ASSIGN(const auto brought,
                 table::marks_of_entry(key + state::version_suffix(entry->position), entry->value));
    return brought.front().origin.position;
  }
  return Position{};
}

Result<Position> AncestryIndex::newest(const Lineage& head, BranchIncarnation branch) const {
  BRAID_ASSIGN(const Position own, newest_in_lineage(head, branch));
  if (head.empty() || branch == kMainIncarnation || is_on_main(head) ||
      head.front().branch == branch)
    return own;
  BRAID_ASSIGN(const Position main, newest_in_lineage(head, kMainIncarnation));
  const CommitPlace on_main{kMainIncarnation, main};
  if (!on_main || on_main == head.back()) return own;
  BRAID_ASSIGN(const Position through_main, newest_in_lineage({on_main}, branch));
  return std::max(own, through_main);
}

Result<bool> AncestryIndex::contains(const Lineage& head, CommitPlace commit) const {
  if (head.empty() || head.front().position < commit.position) return false;
  BRAID_ASSIGN(const Position known, newest(head, commit.branch));
  return known >= commit.position;
}

Status AncestryIndex::add_brought(const CommitSpan& span, Tops& tops) const {
  BRAID_ASSIGN(const auto brought, marks(MarkKind::kBrought, {}, 0, span));
  for (const table::Mark& mark : brought) {
    Position& top = tops[mark.origin.branch];
    top = std::max(top, mark.origin.position);
  }
  return Unit{};
}

Result<AncestryIndex::Tops> AncestryIndex::tops_of(const Lineage& source, const Lineage& target,
                                                   bool asks_main) const {
  Tops tops;
  for (const CommitPlace& step : source) {
    tops[step.branch] = std::max(tops[step.branch], step.position);
    if (step.branch == kMainIncarnation) break;
    BRAID_ASSIGN(const Position known, newest(target, step.branch));
    BRAID_TRY(add_brought({step.branch, known, step.position}, tops));
    if (known != Position{}) break;
  }
  if (const auto main = tops.find(kMainIncarnation); asks_main && main != tops.end()) {
    BRAID_ASSIGN(const Position known, newest(target, kMainIncarnation));
    BRAID_TRY(add_brought({kMainIncarnation, known, main->second}, tops));
  }
  return tops;
}

Result<std::vector<CommitSpan>> AncestryIndex::own_commits(const Lineage& source,
                                                           const Lineage& target) const {
  BRAID_ASSIGN(const Tops tops, tops_of(source, target, true));
  std::vector<CommitSpan> spans;
  for (const auto& [branch, top] : tops) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(const Position known, newest(target, branch));
    if (known < top) spans.push_back({branch, known, top});
  }
  return spans;
}

Result<std::vector<CommitPlace>> AncestryIndex::common_commits(const Lineage& one,
                                                               const Lineage& other) const {
  // The side with less of main has no merges of main to read.
  BRAID_ASSIGN(const Position main_of_one, newest(one, kMainIncarnation));
  BRAID_ASSIGN(const Position main_of_other, newest(other, kMainIncarnation));
  const bool walks_one = main_of_one < main_of_other;
  const Lineage& target = walks_one ? other : one;
  BRAID_ASSIGN(const Tops tops, tops_of(walks_one ? one : other, target, false));
  std::vector<CommitPlace> common;
  for (const auto& [branch, top] : tops) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(const Position known, newest(target, branch));
    if (known != Position{}) common.push_back({branch, std::min(known, top)});
  }
  return common;
}

Result<std::vector<table::Mark>> AncestryIndex::brought_by(const Lineage& source,
                                                           const Lineage& target) const {
  BRAID_ASSIGN(const Tops tops, tops_of(source, target, false));
  std::vector<table::Mark> brought;
  for (const auto& [branch, top] : tops) {
    BRAID_ASSIGN(const Position known, newest(target, branch));
    if (known < top) brought.push_back({.kind = MarkKind::kBrought, .origin = {branch, top}});
  }
  return brought;
}

Result<std::optional<MergeFacts>> AncestryIndex::merge_at(CommitPlace commit) const {
  const std::string key = table::mark_version_prefix({}, commit.branch, MarkKind::kMerged, 0) +
                          state::version_suffix(commit.position);
  BRAID_ASSIGN(const auto value, view_.get(key));
  if (!value) return std::optional<MergeFacts>();
  BRAID_ASSIGN(const auto found, table::marks_of_entry(key, *value));
  return std::optional(MergeFacts::of(found.front()));
}

Result<std::vector<MergeFacts>> AncestryIndex::merges_in(const CommitSpan& span) const {
  BRAID_ASSIGN(const auto found, marks(MarkKind::kMerged, {}, 0, span));
  std::vector<MergeFacts> merges;
  std::ranges::transform(found, std::back_inserter(merges), MergeFacts::of);
  return merges;
}

Result<std::vector<table::Mark>> AncestryIndex::marks(MarkKind kind, TableId table,
                                                      std::uint64_t row, const CommitSpan& span,
                                                      std::size_t commits_max) const {
  std::vector<table::Mark> found;
  if (span.after >= span.up_to) return found;
  const std::string prefix = table::mark_version_prefix(table, span.branch, kind, row);
  Status status = Unit{};
  const auto add = [&](std::string_view key, std::string_view value) {
    auto entry = table::marks_of_entry(key, value);
    status = entry ? store_.step_row() : Status(entry.error());
    if (!status || entry->front().place.position <= span.after) return false;
    std::ranges::move(*entry, std::back_inserter(found));
    return --commits_max > 0;
  };
  BRAID_TRY(view_.scan(prefix + state::version_suffix(span.up_to), prefix, add));
  BRAID_TRY(std::move(status));
  return found;
}

Status AncestryIndex::scan(const std::string& prefix,
                           const std::function<void(table::Mark&&)>& visit) const {
  Status status = Unit{};
  BRAID_TRY(view_.scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    auto entry = table::marks_of_entry(key, value);
    status = entry ? store_.step_row() : Status(entry.error());
    if (!status) return false;
    for (table::Mark& mark : *entry) visit(std::move(mark));
    return true;
  }));
  return status;
}

Result<bool> AncestryIndex::has_marks(MarkKind kind, TableId table,
                                      BranchIncarnation branch) const {
  const std::string prefix = table::mark_kind_prefix(table, branch, kind);
  BRAID_ASSIGN(const auto first, view_.seek(prefix, prefix));
  return first.has_value();
}

}  // namespace braid::history
