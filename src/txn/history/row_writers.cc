// SPDX-License-Identifier: Apache-2.0
#include "txn/history/row_writers.h"

#include <algorithm>
#include <ranges>

#include "storage/state/keys.h"
#include "txn/commit/record.h"

namespace braid::history {

Result<Position> RowWriters::before(const CommitLinks& commit, Position position) {
  const Position parent = commit.first_parent().value_or(manifest::CommitRef()).position;
  if (lineage_.empty()) {
    const auto branch = manifest::fork_at(root_.branches, commit.meta, position);
    if (branch) lineage_ = lineage_of(*branch);
  }
  if (lineage_.empty() || commit.meta.catalog == position) return parent;
  const Position schema_change =
      commit.meta.catalog == manifest::kFirstCatalog ? Position{} : commit.meta.catalog;
  for (std::size_t step = 0; step < lineage_.size(); ++step) {
    const Position fork = step + 1 < lineage_.size() ? lineage_[step + 1].position : Position{};
    const CommitSpan span{lineage_[step].branch, std::max(fork, schema_change),
                          std::min(lineage_[step].position, parent)};
    if (span.up_to <= span.after) continue;
    BRAID_ASSIGN(const Position writer, newest_in(span));
    if (writer != Position{}) return writer;
  }
  return schema_change;
}

Result<Position> RowWriters::newest_in(const CommitSpan& span) const {
  const std::string versions = state::row_version_prefix(table_, span.branch, id_);
  BRAID_ASSIGN(const auto version, state::newest_at(root_.view(), versions, span.up_to));
  Position newest = version ? version->position : Position{};
  for (const auto& pinned : std::views::reverse(root_.layers->of(table_, span.branch).pinned)) {
    if (pinned.position <= newest) break;
    if (pinned.position <= span.up_to && pinned.pin->may_have(id_)) newest = pinned.position;
  }
  // A cleanup publishes a gap before it erases the keys in it, so the layers are read last.
  const std::shared_ptr<const manifest::Root> present = store_.roots.get();
  for (const table::Gap& gap : present->layers->of(table_, span.branch).expired()) {
    const CommitSpan expired{span.branch, std::max({gap.after, span.after, newest}),
                             std::min(gap.until, span.up_to)};
    BRAID_ASSIGN(const Position last, last_commit(expired));
    newest = std::max(newest, last);
  }
  return newest > span.after ? newest : Position{};
}

Result<Position> RowWriters::last_commit(const CommitSpan& span) const {
  for (Position at = span.up_to; at > span.after; --at.value) {
    BRAID_TRY(store_.step_commit());
    BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, at));
    BRAID_ASSIGN(const bool is_commit, commit::changes_rows(record));
    if (!is_commit) continue;
    BRAID_ASSIGN(const CommitLinks links, links_of(record));
    if (links.meta.branch == span.branch) return at;
  }
  return Position{};
}

}  // namespace braid::history
