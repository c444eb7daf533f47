// SPDX-License-Identifier: Apache-2.0
#include "txn/history/repeated_footprints.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/env/cap.h"

namespace braid::history {

void widen(table::CommitFootprint& footprint, bool keeps_findings) {
  std::set<table::PatternShape> shapes;
  for (table::PatternReads& pattern : footprint.patterns) {
    pattern.widen();
    shapes.insert(std::move(pattern.shape));
  }
  footprint.patterns.clear();
  for (const table::PatternShape& shape : shapes) footprint.patterns.push_back({shape});
  std::map<TableId, table::RowUse> any;
  for (table::UsedRows& group : std::exchange(footprint.rows, {})) {
    if (keeps_findings && group.use.has_finding()) {
      footprint.rows.push_back(std::move(group));
    } else {
      any[group.table].add(group.use);
    }
  }
  for (auto& [table, use] : any) footprint.rows.push_back({table, std::move(use)});
}

Result<std::vector<table::Mark>> within_record(std::vector<table::Mark> marks) {
  constexpr env::Cap kBytesMax{std::uint64_t{3} << 19U, 400, env::Beyond::kConflicts};
  constexpr std::uint64_t kBytesBesideDetail = 16;
  std::uint64_t bytes = 0;
  for (const table::Mark& mark : marks) bytes += kBytesBesideDetail + mark.detail.size();
  const auto replace = [&bytes](table::Mark& mark, const table::CommitFootprint& footprint) {
    bytes -= mark.detail.size();
    mark.detail = encode(footprint);
    bytes += mark.detail.size();
  };
  for (const bool keeps_findings : {true, false}) {
    for (std::size_t at = 0; at < marks.size() && bytes > kBytesMax(); ++at) {
      BRAID_ASSIGN(auto footprint, table::decode_footprint(marks[at].detail));
      widen(footprint, keeps_findings);
      replace(marks[at], footprint);
    }
  }
  // The oldest writes then count as one.
  std::size_t first = 0;
  for (; bytes > kBytesMax() && first + 1 < marks.size(); ++first) {
    BRAID_ASSIGN(auto oldest, table::decode_footprint(marks[first].detail));
    BRAID_ASSIGN(auto both, table::decode_footprint(marks[first + 1].detail));
    std::ranges::move(oldest.rows, std::back_inserter(both.rows));
    std::ranges::move(oldest.patterns, std::back_inserter(both.patterns));
    widen(both, false);
    bytes -= kBytesBesideDetail + marks[first].detail.size();
    replace(marks[first + 1], both);
  }
  marks.erase(marks.begin(), marks.begin() + static_cast<std::ptrdiff_t>(first));
  return marks;
}

Result<std::vector<table::Mark>> inherited_marks(const AncestryIndex& index,
                                                 const manifest::Branch& source) {
  if (source.incarnation == manifest::kMainIncarnation ||
      (source.head && source.head->position.value > source.incarnation.value))
    return std::vector<table::Mark>();
  BRAID_ASSIGN(auto found, index.marks(table::MarkKind::kFootprint, {}, 0,
                                       {source.incarnation, {}, index.root().position}));
  std::ranges::sort(found, {}, [](const table::Mark& mark) { return mark.origin.position; });
  std::map<BranchIncarnation, Position> seen;
  for (table::Mark& mark : found) {
    seen[mark.origin.branch] = mark.origin.position;
    mark.place = {};
  }
  BRAID_ASSIGN(auto marks, within_record(std::move(found)));
  for (const auto& [branch, position] : seen)
    marks.push_back({table::MarkKind::kCaughtUp, {}, branch.value, {branch, position}});
  return marks;
}

}  // namespace braid::history
