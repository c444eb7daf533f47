// SPDX-License-Identifier: Apache-2.0
#include "txn/history/reach.h"

#include <algorithm>
#include <iterator>

#include "base/env/cap.h"
#include "base/util/coding.h"

namespace braid::history {
namespace {

/// The number of records whose footprints are read at once.
constexpr env::Cap kFootprintRecordsAtOnce{32, 2, env::Beyond::kSpills};

/// The newest write of `branch` that a merge in one of the spans has seen.
Result<Position> caught_up(const AncestryIndex& index, const std::vector<CommitSpan>& spans,
                           BranchIncarnation branch) {
  Position newest;
  for (const CommitSpan& span : spans) {
    if (span.branch == branch || span.up_to.value <= branch.value) continue;
    BRAID_ASSIGN(const auto found,
                 index.marks(table::MarkKind::kCaughtUp, {}, branch.value, span, 1));
    if (!found.empty()) newest = std::max(newest, found.front().origin.position);
  }
  return newest;
}

/// Whether the spans have the writes of other branches only through main.
Result<bool> merges_only_on_main(const AncestryIndex& index, const std::vector<CommitSpan>& spans) {
  for (const CommitSpan& span : spans) {
    if (span.branch == manifest::kMainIncarnation) continue;
    for (const auto kind : {table::MarkKind::kBrought, table::MarkKind::kCaughtUp}) {
      BRAID_ASSIGN(const bool has_any, index.has_marks(kind, {}, span.branch));
      if (has_any) return false;
    }
  }
  return true;
}

}  // namespace

void Omissions::add(CommitSpan span) {
  auto at = starts_.lower_bound({span.branch, span.after});
  while (at != starts_.end() && at->first.branch == span.branch && at->second <= span.up_to) {
    span.after = std::min(span.after, at->second);
    span.up_to = std::max(span.up_to, at->first.position);
    at = starts_.erase(at);
  }
  starts_[{span.branch, span.up_to}] = span.after;
}

bool Omissions::has(CommitPlace write) const {
  const auto at = starts_.lower_bound(write);
  return at != starts_.end() && at->first.branch == write.branch && at->second < write.position;
}

table::Mark omission_of(const CommitSpan& span) {
  base::ByteWriter after;
  after.varint(span.after.value);
  return {.kind = table::MarkKind::kOmitted,
          .origin = {span.branch, span.up_to},
          .detail = std::move(after).take()};
}

Result<CommitSpan> span_of_omission(const table::Mark& mark) {
  base::ByteReader reader(mark.detail);
  const CommitSpan span{mark.origin.branch, Position{reader.varint()}, mark.origin.position};
  BRAID_TRY(reader.finish("an omission"));
  return span;
}

table::Mark brought_omission(table::Mark omission, CommitPlace undo) {
  base::ByteWriter detail(std::move(omission.detail));
  detail.varint(undo.branch.value);
  detail.varint(undo.position.value);
  return {.kind = table::MarkKind::kBroughtUndo,
          .origin = omission.origin,
          .detail = std::move(detail).take()};
}

Reach::Reach(const AncestryIndex& index, const manifest::Branch& branch, bool has_last_idle_writes)
    : index_(&index), lineage_(lineage_of(branch)) {
  const Position head = branch.head ? branch.head->position : Position{};
  steps_.push_back({branch.incarnation, head, has_last_idle_writes ? index.root().position : head});
  for (const manifest::Fork& fork : branch.forks)
    steps_.push_back({fork.branch, fork.position, Position{steps_.back().branch.value}});
}

Result<Position> Reach::last_write(const Step& step) const {
  for (CommitSpan span{step.branch, step.commit, step.limit};;) {
    BRAID_ASSIGN(const auto found,
                 index_->marks(table::MarkKind::kFootprint, {}, 0, span,
                               span.up_to == step.limit ? 1 : kFootprintRecordsAtOnce()));
    if (found.empty()) return step.commit;
    for (const table::Mark& mark : found) {
      if (is_inherited(mark)) return mark.place.position;
      if (mark.origin != mark.place) continue;
      BRAID_ASSIGN(const auto footprint, table::decode_footprint(mark.detail));
      if (footprint.idle_after && *footprint.idle_after <= step.commit) return mark.place.position;
    }
    span.up_to = {found.back().place.position.value - 1};
  }
}

Result<const std::vector<CommitSpan>*> Reach::spans() const {
  if (!spans_.empty()) return &spans_;
  std::vector<CommitSpan> spans;
  BRAID_ASSIGN(Position main, index_->newest(lineage_, manifest::kMainIncarnation));
  for (const Step& step : steps_) {
    BRAID_ASSIGN(const Position last, last_write(step));
    if (step.branch == manifest::kMainIncarnation) {
      main = std::max(main, last);
    } else {
      spans.push_back({step.branch, {}, last});
    }
  }
  BRAID_ASSIGN(const Position seen, caught_up(*index_, spans, manifest::kMainIncarnation));
  spans.push_back({manifest::kMainIncarnation, {}, std::max(main, seen)});
  spans_ = std::move(spans);
  return &spans_;
}

Result<Position> Reach::of(BranchIncarnation branch) const {
  if (const auto known = known_.find(branch); known != known_.end()) return known->second;
  BRAID_ASSIGN(const std::vector<CommitSpan>* const own, spans());
  BRAID_ASSIGN(Position newest, index_->newest(lineage_, branch));
  BRAID_ASSIGN(const Position seen, caught_up(*index_, *own, branch));
  for (const CommitSpan& span : *own) {
    if (span.branch == branch) newest = std::max(newest, span.up_to);
  }
  return known_[branch] = std::max(newest, seen);
}

Result<std::vector<table::Mark>> Reach::marks(table::MarkKind kind, TableId table,
                                              std::uint64_t row, Position after) const {
  BRAID_ASSIGN(const std::vector<CommitSpan>* const own, spans());
  std::vector<table::Mark> all;
  for (const CommitSpan& span : *own) {
    BRAID_ASSIGN(auto found, index_->marks(kind, table, row, {span.branch, after, span.up_to}));
    std::ranges::move(found, std::back_inserter(all));
  }
  return all;
}

Result<bool> Reach::may_have(table::MarkKind kind, TableId table) const {
  BRAID_ASSIGN(const std::vector<CommitSpan>* const own, spans());
  for (const CommitSpan& span : *own) {
    BRAID_ASSIGN(const bool has_any, index_->has_marks(kind, table, span.branch));
    if (has_any) return true;
  }
  return false;
}

Status Reach::visit_footprints(const Reach* other, Position after,
                               const std::function<Status(table::Mark&&)>& visit) const {
  const auto shared = [other](BranchIncarnation branch) {
    return other == nullptr ? Result<Position>(Position{}) : other->of(branch);
  };
  BRAID_ASSIGN(const std::vector<CommitSpan>* const own, spans());
  for (CommitSpan span : *own) {
    BRAID_ASSIGN(span.after, shared(span.branch));
    span.after = std::max(span.after, after);
    // A merge repeats only the writes that its target lacked. A fork of an earlier version of main
    // lacks them too, unless they are its own or it has merged something.
    bool lacks_foreign = false;
    if (other != nullptr && span.branch == manifest::kMainIncarnation && span.after < span.up_to) {
      BRAID_ASSIGN(lacks_foreign, merges_only_on_main(*index_, other->spans_));
    }
    while (span.after < span.up_to) {
      BRAID_ASSIGN(auto found, index_->marks(table::MarkKind::kFootprint, {}, 0, span,
                                             kFootprintRecordsAtOnce()));
      span.up_to = found.empty() ? span.after : Position{found.back().place.position.value - 1};
      for (table::Mark& mark : found) {
        const BranchIncarnation origin = mark.origin.branch;
        const bool is_lacking = lacks_foreign && origin != span.branch &&
                                std::ranges::count(other->steps_, origin, &Step::branch) == 0;
        BRAID_ASSIGN(const Position known, is_lacking ? Position{} : shared(origin));
        if (known < mark.origin.position) BRAID_TRY(visit(std::move(mark)));
      }
    }
  }
  return Unit{};
}

Result<Omissions> Reach::omissions() const {
  std::multimap<Position, std::pair<BranchIncarnation, CommitSpan>, std::greater<>> by_undo;
  for (const auto kind : {table::MarkKind::kOmitted, table::MarkKind::kBroughtUndo}) {
    BRAID_ASSIGN(const auto found, marks(kind, {}, 0));
    for (const table::Mark& mark : found) {
      base::ByteReader detail(mark.detail);
      const CommitSpan span{mark.origin.branch, Position{detail.varint()}, mark.origin.position};
      CommitPlace undo = mark.place;
      if (kind == table::MarkKind::kBroughtUndo) {
        undo.branch.value = detail.varint();
        undo.position.value = detail.varint();
      }
      if (!detail.failed()) by_undo.emplace(undo.position, std::pair(undo.branch, span));
    }
  }
  Omissions active;
  for (const auto& [position, undo] : by_undo) {
    if (!active.has({undo.first, position})) active.add(undo.second);
  }
  return active;
}

}  // namespace braid::history
