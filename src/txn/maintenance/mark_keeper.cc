// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/mark_keeper.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/env/cap.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/row_hash.h"
#include "txn/commit/marks_record.h"
#include "txn/history/carried_marks.h"
#include "txn/history/earlier_marks.h"
#include "txn/history/edge_moves.h"
#include "txn/history/last_versions.h"
#include "txn/history/side_marks.h"
#include "txn/write/marks_writer.h"
#include "txn/write/writer.h"

namespace braid::maintenance {
namespace {

using write::MarkWriter;

/// The removals of one table that one floor expires.
class RemovalKeeper {
 public:
  RemovalKeeper(const history::AncestryIndex& index, const table::Floor& floor,
                const schema::RecordType& type, MarkWriter& writer)
      : index_(index),
        floor_(floor),
        type_(type),
        writer_(writer),
        last_versions_(index.store(), index.root(), floor),
        salt_(table::content_hash_salt(index.store().graph)) {}

  Status run() {
    BRAID_TRY(add_unflushed());
    for (const table::PinnedFragment& file :
         index_.root().layers->of(floor_.table, floor_.branch).pinned) {
      if (!expires(file.position)) continue;
      BRAID_ASSIGN(auto fragment, history::open_file_of(index_, floor_.branch, file));
      BRAID_TRY(
          history::visit_removed_rows(index_.store(), std::move(fragment),
                                      [&](std::string_view id) { return add(id, file.position); }));
    }
    for (const auto& [commit, is_listed] : listed_by_merge_) {
      if (!is_listed && history::has_endpoint_in_key(type_)) BRAID_TRY(add_moves(commit));
    }
    return Unit{};
  }

 private:
  bool expires(Position written) const {
    return written > floor_.after && written <= floor_.position &&
           !index_.root().layers->of(floor_.table, floor_.branch).expiry_of(written);
  }

  Status add_unflushed() {
    const std::string prefix = state::row_prefix(floor_.table, floor_.branch);
    // The log is not appended to during a scan.
    for (std::optional<std::string> from = prefix; from;) {
      constexpr env::Cap kKeysPerScan{8'192, 2, env::Beyond::kSpills};
      std::vector<std::string> keys;
      const auto note = [&](std::string_view key, std::string_view value) {
        const Position written =
            state::position_of_suffix(key.substr(key.size() - state::kVersionSuffixBytes));
        if (const auto row = table::decode_row_value(value); row && !*row && expires(written))
          keys.emplace_back(key);
        return keys.size() < kKeysPerScan();
      };
      BRAID_TRY(index_.root().view().uncached().scan(*from, prefix, note));
      from = keys.size() < kKeysPerScan() ? std::nullopt : std::optional(keys.back() + '\0');
      for (const std::string& key : keys) {
        BRAID_ASSIGN(const state::RowKey row, state::decode_row_key(key));
        BRAID_TRY(add(row.id, row.position));
      }
    }
    return Unit{};
  }

  Status add(std::string_view id, Position commit) {
    BRAID_ASSIGN(std::string detail, last_versions_.detail(id, commit));
    BRAID_ASSIGN(const bool is_needed, is_needed_by_merges(id, commit));
    if (!is_needed && detail.empty()) return Unit{};
    return writer_.add({{.kind = table::MarkKind::kRemoved,
                         .table = floor_.table,
                         .row = table::row_mark_hash(salt_, id),
                         .detail = std::move(detail),
                         .place = {floor_.branch, commit}}});
  }

  Result<bool> is_needed_by_merges(std::string_view id, Position commit) {
    if (!history::may_return(type_, id)) return false;
    const auto [is_listed, is_first] = listed_by_merge_.try_emplace(commit);
    if (is_first) {
      BRAID_ASSIGN(const auto merge, index_.merge_at({floor_.branch, commit}));
      is_listed->second = merge && merge->lists_deletions;
    }
    return !is_listed->second;
  }

  Status add_moves(Position commit) {
    BRAID_ASSIGN(auto moves, history::moves_in(index_.store(), index_.root(), commit));
    std::erase_if(moves, [&](const table::Mark& mark) { return mark.table != floor_.table; });
    for (table::Mark& mark : moves) mark.place = mark.origin;
    return writer_.add(moves);
  }

  const history::AncestryIndex& index_;
  const table::Floor& floor_;
  const schema::RecordType& type_;
  MarkWriter& writer_;
  history::LastVersions last_versions_;
  std::uint64_t salt_;
  /// For each commit that removed a row, whether it is a merge that has marked all its deletions.
  std::map<Position, bool> listed_by_merge_;
};

Status keep_each_removal(const history::AncestryIndex& index,
                         const std::vector<table::Floor>& floors, MarkWriter& writer) {
  const manifest::Root& root = index.root();
  for (const table::Floor& floor : floors) {
    const auto branch = manifest::branch_or_ancestor(root.branches, floor.branch);
    if (!branch) continue;
    const auto schema = root.catalogs->at(branch->catalog)->as_of(floor.position).schema();
    if (const schema::RecordType* const type = table::type_of(*schema, floor.table))
      BRAID_TRY(RemovalKeeper(index, floor, *type, writer).run());
  }
  return writer.flush();
}

}  // namespace

Status index_earlier_commits(const write::Gateway& gateway) {
  const history::Store& store = gateway.writer().store();
  const auto root = store.roots.get();
  const auto may_be_merged = [](const manifest::Branch* branch) {
    return branch->incarnation != manifest::kMainIncarnation &&
           !manifest::tag_name_of(branch->name);
  };
  if (std::ranges::none_of(root->branches.unordered(), may_be_merged)) return Unit{};
  history::AncestryIndex index(store, *root);
  MarkWriter writer(store, *gateway.operator->());
  const auto write = [&](std::vector<table::Mark> marks) {
    std::sort(marks.begin(), marks.end());  // the marks of one state entry stay in one record
    return writer.add(marks);
  };
  BRAID_TRY(history::index_commits_after(index, {}, write));
  return writer.flush();
}

Status keep_removals(const history::Store& store, commit::Sequencer& sequencer,
                     const std::vector<table::Floor>& floors) {
  if (floors.empty()) return Unit{};
  const auto root = store.roots.get();
  std::vector<table::Floor> needed = floors;
  if (manifest::are_all_forked_from_main(root->branches)) {
    std::erase_if(needed, [](const table::Floor& floor) {
      return floor.branch == manifest::kMainIncarnation && floor.after == Position{};
    });
  }
  MarkWriter writer(store, sequencer);
  Status kept = keep_each_removal(history::AncestryIndex(store, *root), needed, writer);
  // A full disk or a damaged file must not keep history from expiring. Any row may then have been
  // deleted, which can only add conflicts.
  if (kept ||
      (kept.error().code() != ErrorCode::no_space && kept.error().code() != ErrorCode::corrupt))
    return kept;
  MarkWriter brief(store, sequencer);
  for (const table::Floor& floor : needed) {
    BRAID_TRY(brief.add({{.kind = table::MarkKind::kDeleted,
                          .table = floor.table,
                          .place = {floor.branch, floor.position}}}));
  }
  return brief.flush(true);
}

}  // namespace braid::maintenance
