// SPDX-License-Identifier: Apache-2.0
// Commits, read from their records. Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/history.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "txn/commit/record.h"
#include "txn/history/store.h"

namespace braid::history {

struct ReadCommit {
  log::Record record;
  /// With `meta`, or a transaction that changed only domains.
  commit::CommitRecord commit;
};

/// What the record of a commit says of it besides its rows.
Result<manifest::CommitMeta> meta_at(const log::CommitLog& log, Position position);

/// The commit that a revision names. `not_found` for a whole id that does not exist; `bad_request`
/// for other text that names no commit.
Result<CommitId> commit_id_of(const Store& store, const manifest::Root& root,
                              std::string_view text);

/// Whether the commit at `position` is on the first-parent chain of the branch.
bool is_in_history(const manifest::Branch& branch, const manifest::CommitMeta& meta,
                   Position position);

/// `corrupt` unless the record is a commit.
Result<ReadCommit> read_commit(const Store& store, Position position);
/// Reads the large values that a row of the commit's record refers to. `history_reclaimed` if the
/// commit has expired.
Status load_values_of(const Store& store, const manifest::Root& root, const ReadCommit& read,
                      TableId table, table::RowImage& row);
Result<ReadCommit> as_commit(const Store& store, log::Record record);
/// Under row rules it has no `changes`.
CommitInfo to_info(const Store& store, const manifest::Root& root, const ReadCommit& read);
/// With the visible `changes`, as a part of the call's result (Store::keep()).
Result<CommitInfo> listed_info(const Store& store, const manifest::Root& root,
                               const ReadCommit& read);
/// An estimate.
std::uint64_t memory_of(const CommitInfo& commit);
/// The values that are not null, by the names of their properties.
Value::Object object_of(const std::vector<Value>& values, const schema::RecordType& type);

/// The name of whoever signed with the pseudonym; nullopt if the directory of names does not have
/// it any more.
std::optional<std::string> signer_of(const Store& store, std::string_view principal);

/// `not_found` if there is no such commit.
Result<ReadCommit> find_commit(const Store& store, const manifest::Root& root,
                               const CommitId& commit);

/// The branch's head as it was at a time by the log's clock, along what it was forked from; nullopt
/// before its first commit. Costs some look-ups in the log, and the smaller number of records of
/// these two: commits of the branch since then, and anything between that head and then.
Result<std::optional<manifest::CommitRef>> head_at(const Store& store, const manifest::Root& root,
                                                   const manifest::Branch& branch,
                                                   std::int64_t time_ms);

/// Graph::log() and Graph::history().
Result<std::vector<CommitInfo>> list_ancestors(const Store& store, const manifest::Root& root,
                                               const HistoryOptions& options);
/// Graph::domain_log().
Result<std::vector<CommitInfo>> list_domain_commits(const Store& store, const manifest::Root& root,
                                                    std::string_view domain, std::uint64_t limit);
/// Graph::show().
Result<CommitDetail> show_commit(const Store& store, const manifest::Root& root,
                                 std::string_view commit);
/// Graph::recoveries().
Result<std::vector<RecoveryInfo>> list_recoveries(const Store& store, const manifest::Root& root);
/// Graph::find_key().
Result<std::optional<KeyUse>> find_key(const Store& store, const manifest::Root& root,
                                       std::string_view key, std::string_view actor);

}  // namespace braid::history
