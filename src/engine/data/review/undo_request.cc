// SPDX-License-Identifier: Apache-2.0
// review::open_undo(): a new branch, an undo on it, and a request. Each step has a key that follows
// from the caller's, so a retry completes the steps that are missing.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/hash.h"
#include "base/util/references.h"
#include "engine/data/review/request_access.h"
#include "txn/commit/conditions.h"
#include "txn/history/branches.h"
#include "txn/merge/foreseen_plan.h"
#include "txn/write/rehearsal.h"

namespace braid::review {
namespace {

constexpr const char* kRevertPrefix = "revert-";

/// The revision with `commit` in place of a leading HEAD or name of the target, which may move.
std::string pinned_revision(const std::string& revision, std::string_view target,
                            const std::optional<CommitId>& commit) {
  const std::string_view start = std::string_view(revision).substr(0, revision.find_first_of("~^"));
  if (!commit || (start != "HEAD" && start != target)) return revision;
  return commit->to_string() + revision.substr(start.size());
}

bool fits_a_title(std::string_view text) {
  constexpr std::size_t kBytesMax = 400;
  const auto is_control = [](unsigned char each) { return each < ' ' || each == 0x7f; };
  return text.find_first_not_of(' ') != std::string_view::npos && text.size() <= kBytesMax &&
         std::ranges::none_of(text, is_control);
}

/// It does not name the actor, because the name could not be erased from it.
Proposal undo_proposal(const Undo& what, std::string_view revision, const MergeOptions& options) {
  constexpr std::size_t kRevisionBytesMax = 300;
  if (revision.size() > kRevisionBytesMax) revision = "an earlier commit";
  Proposal proposal{{}, options.branch, fmt::format("Revert {}", revision), options.purpose};
  if (what.kind == Undo::Kind::kVersion) proposal.title = fmt::format("Return to {}", revision);
  if (what.kind == Undo::Kind::kPurpose) {
    proposal.title = fits_a_title(what.purpose) ? fmt::format("Retract \"{}\"", what.purpose)
                                                : "Revert the commits with one purpose";
  }
  if (what.kind == Undo::Kind::kActor)
    proposal.title = fmt::format("Revert an actor's commits since {}", revision);
  return proposal;
}

std::string revert_title(const CommitInfo& undone, const std::string& purpose) {
  if (fits_a_title(purpose)) return purpose;
  if (fits_a_title(undone.purpose)) return fmt::format("Revert \"{}\"", undone.purpose);
  std::set<std::string_view> types;
  for (const TypeChange& each : undone.changes) types.insert(each.type);
  types.erase("");
  const std::string names = fmt::format("{}", fmt::join(types, ", "));
  return fits_a_title(names) ? "Revert a change of " + names : "Revert a commit";
}

/// The last line of the description. A second call finds the request by it.
std::string reverted_line(const CommitInfo& undone, MergeStrategy strategy) {
  const char* const side = strategy == MergeStrategy::kOurs ? "ours" : "theirs";
  return fmt::format(
      "This request reverts the commit {}{}.", undone.id.to_string(),
      strategy == MergeStrategy::kFail ? "" : fmt::format(" with the strategy {}", side));
}

/// Someone who has no fence may propose a change, but an owner who is superseded may not.
Status check_target_fence(const Graph& graph, const WriteOptions& options) {
  if (!options.fence) return Unit{};
  BRAID_ASSIGN(engine::GraphCore* const core,
               engine::Permit(graph).core({need::read(options.branch)}));
  BRAID_ASSIGN(const auto root, core->root());
  BRAID_ASSIGN(const manifest::Branch* const branch, history::find_branch(*root, options.branch));
  commit::MutationBatch batch;
  batch.placement_epoch = options.fence->epoch;
  batch.fencing_token = std::to_string(options.fence->token);
  return commit::check_fence(batch, *branch);
}

class UndoSteps {
 public:
  /// `options` has a key.
  UndoSteps(Graph& graph, const Undo& what, const MergeOptions& options)
      : graph_(graph),
        what_(what),
        options_(options),
        stem_(base::hex_of(base::sha256({options.actor, "\n", options.key}))),
        branch_(kRevertPrefix + stem_.substr(0, 10)) {}

  const std::string& branch() const { return branch_; }

  Result<UndoRequest> run() {
    BRAID_ASSIGN(const auto begun, graph_.find_key(stem_ + "/branch", options_.actor));
    if (!begun) {
      BRAID_TRY(check_target_fence(graph_, options_));
      BRAID_ASSIGN(MergeResult plan, graph_.plan_undo(what_, options_));
      BRAID_TRY(merge::foresee_plan(options_, plan));
      if (plan.outcome != MergeResult::Outcome::kMerged) return UndoRequest{std::move(plan)};
      BRAID_ASSIGN(const std::optional<Request> earlier, earlier_request());
      if (earlier) return UndoRequest{std::move(plan), earlier->source, earlier->number};
      if (write::is_rehearsed(options_)) return rehearse(std::move(plan));
    }
    BRAID_ASSIGN(const BranchReceipt fork, graph_.create_branch(branch_, step_options("/branch")));
    Undo pinned = what_;
    pinned.revision = pinned_revision(what_.revision, options_.branch, fork.commit);
    MergeOptions own = options_;
    own.branch = branch_;
    own.key = stem_ + "/undo";
    own.fence.reset();  // a new branch has none
    Result<MergeResult> undone = graph_.undo(pinned, own);
    if (undone && undone->receipt && undone->receipt->commit)
      return open_request(pinned, *std::move(undone));
    // A concurrent commit has changed the outcome, or a condition fails. A retry would not help.
    if (!fork.replayed && (undone || undone.error().kind() != ErrorKind::kUnavailable)) {
      BranchOptions unmoved = step_options("/delete");
      unmoved.resolved = fork.commit.value_or(CommitId{});
      if (!graph_.delete_branch(branch_, unmoved) && !undone)
        return undone.error().with("left_branch", branch_);
    }
    if (!undone) return undone.error();
    return UndoRequest{*std::move(undone)};
  }

 private:
  /// Returns nothing unless one commit is undone, and its record is still there.
  std::optional<CommitInfo> undone_commit(const std::string& revision) const {
    if (what_.kind != Undo::Kind::kCommit) return std::nullopt;
    auto found = graph_.history({.revision = revision, .branch = options_.branch, .limit = 1});
    return found && !found->empty() ? std::optional(std::move(found->front())) : std::nullopt;
  }

  /// Returns the open request that reverts the same commit on the same branch, if there is one.
  Result<std::optional<Request>> earlier_request() const {
    const auto undone = undone_commit(what_.revision);
    if (!undone) return std::optional<Request>();
    BRAID_ASSIGN(const std::vector<Request> requests, list(graph_));
    for (const Request& each : requests) {
      if (each.target != options_.branch || !each.source.starts_with(kRevertPrefix)) continue;
      BRAID_ASSIGN(Request whole, get(graph_, each.number));
      if (whole.description.ends_with(reverted_line(*undone, options_.strategy)))
        return std::optional(std::move(whole));
    }
    return std::optional<Request>();
  }

  BranchOptions step_options(std::string_view step) const {
    return {.from = options_.branch,
            .actor = options_.actor,
            .purpose = options_.purpose,
            .key = stem_ + std::string(step)};
  }

  /// The later steps need the new branch, so the plan stands in for them.
  Result<UndoRequest> rehearse(MergeResult plan) {
    BRAID_TRY(graph_.create_branch(branch_, step_options("/branch")));
    BRAID_ASSIGN(engine::GraphCore* const core,
                 engine::Permit(graph_).core({need::change(branch_, engine::kReviewMethod)}));
    BRAID_ASSIGN(const auto root, core->root());
    BRAID_ASSIGN(
        const std::uint64_t last,
        domain::read_request_number(engine::review_entries(*root), domain::kLastRequestKey));
    write::Rehearsal& rehearsal = *write::rehearsal_of(options_);
    commit::Promise& opening =
        rehearsal.stand_in_promise({kDomain, "open", std::string(domain::kRequestScope)});
    plan.receipt = rehearsal.stand_in_receipt(plan.changes);
    plan.receipt->key = options_.key;
    return UndoRequest{std::move(plan), branch_, opening.reserve(domain::kRequestCounter, last)};
  }

  Result<UndoRequest> open_request(const Undo& pinned, MergeResult undone) {
    std::string revision = pinned.revision;
    if (revision != what_.revision) {
      BRAID_ASSIGN(const auto commit, graph_.resolve(revision));
      if (commit) revision = commit->to_string();
    }
    Proposal proposal = undo_proposal(what_, revision, options_);
    proposal.source = branch_;
    if (const auto commit = undone_commit(revision)) {
      proposal.title = revert_title(*commit, options_.purpose);
      if (proposal.title == proposal.description) proposal.description.clear();
      if (!proposal.description.empty()) proposal.description += "\n\n";
      proposal.description += reverted_line(*commit, options_.strategy);
    }
    WriteOptions own;
    own.key = options_.key;
    own.actor = options_.actor;
    own.purpose = options_.purpose;
    const Result<ReviewReceipt> opened = open(graph_, proposal, own);
    if (!opened) return opened.error().with("left_branch", branch_);
    undone.receipt->key = options_.key;
    undone.receipt->replayed = opened->receipt.replayed;
    return UndoRequest{std::move(undone), branch_, opened->number};
  }

  Graph& graph_;
  const Undo& what_;
  const MergeOptions& options_;
  std::string stem_;
  std::string branch_;
};

}  // namespace

Result<UndoRequest> open_undo(Graph& graph, const Undo& what, const MergeOptions& options) {
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Result<UndoRequest> {
    if (options.strategy > MergeStrategy::kTheirs || options.delete_source) {
      return Error(ErrorCode::bad_request,
                   "a revert that opens a request takes only the strategies fail, ours and theirs")
          .with("remedy",
                "to decide one by one, revert on a branch of your own and <@request open|open a "
                "merge request>"_refs);
    }
    MergeOptions own = *permit.options(options);
    env::Env& env = core.store().env;
    if (own.key.empty()) own.key = env::make_ulid(env.clock, env.random).to_string();
    UndoSteps steps(graph, what, own);
    BRAID_TRY(permit.check(need::change(steps.branch(), "revert")));
    BRAID_TRY(permit.check(need::read(steps.branch())));
    const env::Lock no_other_proposal(core.proposal_mutex());
    return steps.run();
  };
  return permit.run(
      {need::all_rows(), need::read(options.branch), need::revision(what.revision, options.branch)},
      work);
}

}  // namespace braid::review
