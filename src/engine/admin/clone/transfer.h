// SPDX-License-Identifier: Apache-2.0
// The clone's side of a transfer (docs/clones.md).
// Layer: admin. Threads: one. The caller keeps other transfers of the clone out.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <vector>

#include "braid/clone.h"
#include "engine/core/graph_core.h"
#include "engine/core/written_key.h"
#include "txn/clone/messages.h"
#include "txn/clone/sent_writes.h"
#include "txn/commit/clone_state.h"
#include "txn/history/branches.h"

namespace braid::engine {

struct OriginAnswer {
  std::shared_ptr<const clones::Stream> stream;
  clones::Reply reply;

  bool is(clones::Reply::Kind kind) const { return reply.kind == kind; }
  bool has_download() const { return is(clones::Reply::Kind::kDone) && !stream->writes().empty(); }
};

/// Sends the request, followed by what `add_writes` adds, and returns the checked answer.
Result<OriginAnswer> ask_origin(
    const Origin& origin, const TransferOptions& options, const clones::Request& request,
    const std::function<Status(clones::StreamWriter&)>& add_writes = {});

/// A commit of the clone that is no download.
struct OwnCommit {
  manifest::CommitRef commit;
  manifest::CommitRef parent;
};
/// Returns those after CloneState::merged, oldest first.
Result<std::vector<OwnCommit>> unmerged_commits(const history::Store& store,
                                                const manifest::Root& root,
                                                const commit::CloneState& state);

class Transfer {
 public:
  /// All arguments but the state outlive it. `caller` may be null.
  Transfer(GraphCore& core, const Origin& origin, const TransferOptions& options,
           std::shared_ptr<const Caller> caller, commit::CloneState state);

  /// Commits the first download of a new clone, and returns its totals.
  Result<std::vector<TypeChange>> begin(const OriginAnswer& answer);
  Result<TransferReport> pull(const PullOptions& options);
  Result<TransferReport> push(const PushOptions& options);

 private:
  /// Returns the answer whose download is to be committed. Without one, nothing is.
  using AskForDownload = std::function<Result<OriginAnswer>(const history::CommitView& head)>;

  /// As CloneState::rules, it differs from the origin's, so that the next download is whole.
  static constexpr std::string_view kUnsettledRules = "unsettled";
  /// A request names at most so many unmerged commits.
  static constexpr std::size_t kNamedCommitsMax = 256;

  bool is_replica() const { return state_.name.empty(); }
  clones::Request request_for(clones::Step step) const;
  WriteOptions write_options(std::string_view branch = manifest::kMainBranch) const;
  /// Sends these writes, in as many requests as they need. Only the last one takes its own step.
  Result<OriginAnswer> send(clones::Request request, const manifest::Root& root,
                            std::span<const clones::OwnWrite> writes);
  /// Sends the writes that the origin lacks, and notes in the state what it then has.
  Result<OriginAnswer> exchange(clones::Request request, const history::CommitView& head);
  /// Names the first of the commits in the request.
  clones::Request naming(clones::Request request, std::span<const OwnCommit> unmerged) const;
  /// Drops the commits that the target contains from the front, while more than `left` remain.
  Status skip_merged(std::span<const OwnCommit>& unmerged, std::size_t left, const CommitId& head);
  void note_merged(std::span<const OwnCommit> unmerged, std::size_t count, const CommitId& head);
  /// Commits a download to main together with the state, and returns the answer that had it.
  Result<OriginAnswer> download(const AskForDownload& ask);
  commit::CloneState state_after(const clones::Reply& reply, const history::CommitView& head,
                                 const CommitId& id, const schema::Schema& schema) const;
  Status store_state();
  Result<TransferReport> finish();

  Status pull_replica(const PullOptions& options);
  /// `has_work` tells whether the target then lacks commits of the clone.
  Result<OriginAnswer> push_head(const PushOptions& options, bool& has_work);

  // In erasures.cc.
  /// Erases the rows that the answer names, if it names any.
  Status follow_erasures(const OriginAnswer& answer);
  Result<std::set<TableRow>> rows_to_erase(const OriginAnswer& answer) const;
  /// Erases every row that the head lacks.
  Status erase_absent_rows();
  Status erase_own_rows(const std::set<TableRow>& rows, std::string purpose);
  Status expire_history();

  // In recovery.cc.
  /// An unmerged commit in a rebase.
  struct Pick {
    OwnCommit own;
    /// The id under which the origin gets the pick.
    CommitId id = {};
    bool is_left_out = false;
    /// The caller has named the commit, to apply it or to leave it out.
    bool is_decided = false;
  };
  /// Whether the options decide a commit, so that the pull is a rebase even if the base is there.
  static bool decides_commits(const PullOptions& options);
  /// Returns the commits that the target lacks under any id, and notes the others as merged.
  Result<std::vector<Pick>> name_picks(const PullOptions& options, const history::CommitView& head);
  /// `cause` is the origin's answer to the pull.
  Status check_rebase(const PullOptions& options, clones::Reply::Kind cause,
                      std::vector<Pick>& picks) const;
  /// Downloads everything, and picks the unmerged commits.
  Status start_again(const PullOptions& options, const clones::Reply& cause);
  Status rebase(const PullOptions& options, const OriginAnswer& start,
                const history::CommitView& head, std::span<const Pick> picks);
  /// Returns the pick, if it has changed something. A conflict goes into the report.
  Result<history::Revision> pick(const PullOptions& options, const Pick& planned, bool may_restore);
  Status delete_rebase_branch();

  GraphCore& core_;
  const Origin& origin_;
  const TransferOptions& options_;
  std::shared_ptr<const Caller> caller_;
  history::Store store_;
  commit::CloneState stored_;
  commit::CloneState state_;
  TransferReport report_;
  std::int64_t began_ms_;
};

}  // namespace braid::engine
