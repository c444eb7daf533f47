// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_reliance.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "storage/table/row_hash.h"
#include "txn/merge/changed_reads.h"

namespace braid::merge::undo {
namespace {

/// The footprints of the commits that ran on a version with the undone work, and that read.
std::vector<RecordedWrite> later_readers(const Scope& scope) {
  std::vector<RecordedWrite> readers;
  for (const auto& [position, step] : scope.window()) {
    const Commit& commit = *step.commit;
    if (step.has_selected && !step.is_skipped(kAfter) && !commit.footprint.empty())
      readers.push_back({{commit.branch, position}, commit.footprint});
  }
  return readers;
}

class RelyingCommits {
 public:
  RelyingCommits(const Scope& scope, Versions& versions, const Changes& changes)
      : scope_(scope),
        versions_(versions),
        changes_(changes),
        head_(versions.head()),
        salt_(table::content_hash_salt(versions.graph().store().graph)),
        readers_(later_readers(scope)) {}

  Result<std::vector<CommitId>> run() && {
    std::vector<CommitId> ids;
    if (readers_.writes().empty()) return ids;
    tables_ = named_tables(head_.image.schema());
    ChangedReads reads(versions_.graph().store(), head_.image.schema(), tables_, readers_,
                       version(false), version(true));
    for (const auto& [key, outcome] : changes_.rows) {
      if (key.table != kDeclarations) BRAID_TRY(visit(key, reads));
    }
    for (const std::size_t write : std::views::reverse(found_)) {
      if (ids.size() < BuiltOn::kListed)
        ids.push_back(scope_.find(readers_.writes()[write].origin.position)->commit->id);
    }
    return ids;
  }

 private:
  GraphVersion version(bool is_undone) {
    return {[this, is_undone](TableId table, const std::string& id) {
              const RowKey key{table, id};
              return is_undone && changes_.rows.contains(key)
                         ? changes_.result(versions_, key, kTheirs)
                         : versions_.row(scope_.head(), key);
            },
            version_of_commit(head_).edges};
  }

  Status visit(const RowKey& key, ChangedReads& reads) {
    const auto entries = readers_.of_row(key.table, table::row_mark_hash(salt_, key.id));
    if (entries.empty() && reads.empty()) return Unit{};
    Sides<MaybeRow> rows;
    BRAID_ASSIGN(rows[kOurs], versions_.row(scope_.head(), key));
    BRAID_ASSIGN(rows[kTheirs], changes_.result(versions_, key, kTheirs));
    const table::RowImage* const before = pointer_to(rows[kOurs]);
    const table::RowImage* const after = pointer_to(rows[kTheirs]);
    const NamedTable& names = tables_.at(key.table);
    for (const table::CellName cell : names.differences(before, after)) {
      for (const SideFootprints::Entry& entry : entries) {
        if (reads_cell(*entry.use, cell, names.rule(rows, cell))) found_.insert(entry.write);
      }
    }
    return reads.find(key.table, before, after, [&](const ChangedRead& read) -> Status {
      found_.insert(read.write);
      return Unit{};
    });
  }

  const Scope& scope_;
  Versions& versions_;
  const Changes& changes_;
  const history::CommitView& head_;
  std::uint64_t salt_;
  SideFootprints readers_;
  NamedTables tables_;
  std::set<std::size_t> found_;
};

using RowHashes = std::set<std::pair<TableId, std::uint64_t>>;

bool has_one_of(const table::CommitFootprint& footprint, const RowHashes& rows) {
  return std::ranges::any_of(footprint.rows, [&](const table::UsedRows& group) {
    const auto is_one = [&](std::uint64_t row) { return rows.contains({group.table, row}); };
    return (group.use.has_change() || group.use.has_finding()) &&
           (group.rows.empty() || std::ranges::any_of(group.rows, is_one));
  });
}

}  // namespace

Result<std::vector<CommitId>> find_relying_commits(const Scope& scope, Versions& versions,
                                                   const Changes& changes) {
  return RelyingCommits(scope, versions, changes).run();
}

std::function<Result<bool>(const history::CommitView&)> check_of_later_writes(
    const history::Store& store, const history::CommitView& planned, const Changes& changes) {
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  const auto rows = std::make_shared<RowHashes>();
  bool restores = false;
  for (const auto& [key, outcome] : changes.rows) {
    rows->emplace(key.table, table::row_mark_hash(salt, key.id));
    restores = restores || outcome.is_restored;
  }
  return [&store, rows, restores, at = planned.root->position,
          first = planned.branch.head](const history::CommitView& head) -> Result<bool> {
    CommitGraph graph(store, *head.root);
    BRAID_ASSIGN(const Divergence later,
                 graph.diverge({first->position}, head.branch.head->position));
    for (const Position position : later.brought) {
      BRAID_ASSIGN(const Commit* const commit, graph.at(position));
      const bool is_unknown = commit->branch != head.branch.incarnation && !commit->is_merge() &&
                              commit->footprint.empty() && !commit->tables.empty();
      if (commit->is_undo() || is_unknown) return false;
    }
    bool fits = true;
    const auto visit = [&](const table::Mark& mark) -> Status {
      BRAID_ASSIGN(const table::CommitFootprint footprint, table::decode_footprint(mark.detail));
      const auto may_miss = [&](const auto& each) { return may_miss_rows(each.shape, footprint); };
      fits = fits && !has_one_of(footprint, *rows) &&
             !(restores && std::ranges::any_of(footprint.patterns, may_miss));
      return Unit{};
    };
    const history::AncestryIndex index(store, *head.root);
    BRAID_TRY(history::Reach(index, head.branch).visit_footprints(nullptr, at, visit));
    return fits;
  };
}

}  // namespace braid::merge::undo
