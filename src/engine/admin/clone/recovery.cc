// SPDX-License-Identifier: Apache-2.0
// The steps of a Transfer that rebase the clone's unmerged commits.
#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/references.h"
#include "engine/admin/clone/transfer.h"
#include "engine/core/merges.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/clone/received_write.h"
#include "txn/clone/sent_writes.h"
#include "txn/history/history.h"
#include "txn/revise/merge_operation.h"
#include "txn/undo/undo.h"
#include "txn/write/branch_operation.h"

namespace braid::engine {
namespace {

using Choice = ConflictResolution::Choice;

// A pick applies the clone's work to the origin's rows, but in a pull the clone is ours.
void swap_sides(ConflictResolution& resolution) {
  if (resolution.choice == Choice::kOurs || resolution.choice == Choice::kTheirs)
    resolution.choice = resolution.choice == Choice::kOurs ? Choice::kTheirs : Choice::kOurs;
}

/// The values of a message are in double quotes, and stay.
std::string with_swapped_sides(std::string_view message) {
  std::string swapped;
  bool is_quoted = false;
  for (const auto piece : std::views::split(message, ' ')) {
    const std::string_view word(piece.begin(), piece.end());
    const bool is_side = !is_quoted && (word == "ours" || word == "theirs");
    const std::string_view other = word == "ours" ? "theirs" : "ours";
    swapped.append(swapped.empty() ? "" : " ").append(is_side ? other : word);
    is_quoted = is_quoted != (std::ranges::count(word, '"') % 2 == 1);
  }
  return swapped;
}

void swap_sides(MergeConflict& conflict) {
  conflict.message = with_swapped_sides(conflict.message);
  std::swap(conflict.ours, conflict.theirs);
  std::swap(conflict.ours_deletes, conflict.theirs_deletes);
  std::swap(conflict.ours_takes_back, conflict.theirs_takes_back);
  if (conflict.resolution) swap_sides(*conflict.resolution);
}

MergeStrategy swapped(MergeStrategy strategy) {
  if (strategy == MergeStrategy::kFail) return strategy;
  return strategy == MergeStrategy::kOurs ? MergeStrategy::kTheirs : MergeStrategy::kOurs;
}

Status check_restores_nothing(const MergeResult& pick) {
  for (const MergeConflict& conflict : pick.conflicts) {
    const bool is_about_a_missing_row = conflict.kind == MergeConflict::Kind::kDeleteVsUpdate ||
                                        conflict.kind == MergeConflict::Kind::kOrphanEdge;
    if (!is_about_a_missing_row || !conflict.resolution ||
        conflict.resolution->choice == Choice::kOurs)
      continue;
    return Error(ErrorCode::precondition_failed,
                 "the rebase would decide a deletion for the clone, and the origin may have erased "
                 "that row")
        .with("conflict", conflict.id)
        .with("remedy",
              fmt::format("add <resolve {}=theirs>, or use <strategy theirs>"_refs, conflict.id));
  }
  return Unit{};
}

Error may_restore_erased_rows(const CommitId& commit) {
  return Error(ErrorCode::precondition_failed,
               "the rebase would create rows again that the origin has had, and may have erased")
      .with("commit", commit.to_string())
      .with("remedy",
            fmt::format("check the commit with \"<@show>\", and add <resolve {0}=theirs> to "
                        "discard it, or <resolve {0}=ours> to apply it"_refs,
                        commit.to_string()));
}

Result<bool> has_schemaless_rows(const OriginAnswer& start) {
  if (!start.has_download()) return clones::damaged_stream("it has no download");
  BRAID_ASSIGN(const clones::WriteHead head,
               read_head(*start.stream, start.stream->writes().front()));
  const Result<schema::Catalog> catalog = schema::decode_catalog(head.after);
  if (!catalog) return clones::damaged_stream("a schema is malformed");
  return catalog->schema().is_schemaless();
}

Error with_commits(const Error& error, std::vector<std::string> commits) {
  constexpr std::size_t kCommitsListed = 20;
  if (const std::size_t count = commits.size(); count > kCommitsListed) {
    commits.resize(kCommitsListed);
    commits.push_back(fmt::format("{} more", count - kCommitsListed));
  }
  return error.with("commits", fmt::format("{}", fmt::join(commits, ", ")));
}

}  // namespace

bool Transfer::decides_commits(const PullOptions& options) {
  return options.rebase &&
         std::ranges::any_of(options.resolutions, [](const ConflictResolution& given) {
           return Ulid::parse(given.conflict).has_value();
         });
}

Status Transfer::delete_rebase_branch() {
  BRAID_ASSIGN(const auto root, core_.root());
  const manifest::Branch* const branch = root->branch(manifest::kRebaseBranch);
  if (branch == nullptr) return Unit{};
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::receive, write_options()));
  return write::delete_if_unmoved(gateway, *branch, write_options());
}

Result<std::vector<Transfer::Pick>> Transfer::name_picks(const PullOptions& options,
                                                         const history::CommitView& head) {
  BRAID_ASSIGN(const std::vector<OwnCommit> unmerged, unmerged_commits(store_, *head.root, state_));
  std::vector<Pick> picks;
  std::size_t merged = 0;
  CommitId previous = {};
  while (picks.size() < unmerged.size()) {
    const std::span<const OwnCommit> rest = std::span(unmerged).subspan(picks.size());
    BRAID_ASSIGN(const OriginAnswer named,
                 ask_origin(origin_, options_, naming(request_for(clones::Step::kName), rest)));
    if (named.reply.merged > 0) merged = picks.size() + named.reply.merged;
    for (const CommitId& id : named.reply.picks) {
      const OwnCommit& own = unmerged[picks.size()];
      // A commit of which an earlier rebase has made no pick has the id of the pick before it.
      const auto earlier = state_.picked.find(own.commit.id);
      const bool is_rebased = earlier != state_.picked.end();
      picks.push_back({own, id, is_rebased && earlier->second == previous});
      if (is_rebased) previous = earlier->second;
    }
  }
  note_merged(unmerged, merged, history::info_of(head.branch).commit.value_or(CommitId{}));
  picks.erase(picks.begin(), picks.begin() + static_cast<std::ptrdiff_t>(merged));
  for (const ConflictResolution& given : options.resolutions) {
    const std::optional<Ulid> id = Ulid::parse(given.conflict);
    if (!id) continue;
    const auto found = std::ranges::find(picks, CommitId{*id},
                                         [](const Pick& each) { return each.own.commit.id; });
    if (found == picks.end()) {
      return Error(ErrorCode::not_found, "the clone has no unmerged commit with this id")
          .with("commit", given.conflict)
          .with("remedy", "undo a merged commit with \"<@revert>\" in the origin"_refs);
    }
    if (given.choice != Choice::kOurs && given.choice != Choice::kTheirs) {
      return Error(ErrorCode::bad_request, "a commit is decided by ours or theirs")
          .with("commit", given.conflict);
    }
    found->is_left_out = given.choice == Choice::kTheirs;
    found->is_decided = true;
  }
  return picks;
}

// No pick crosses a conversion, and one from before a lost conflict brings back what the clone has
// given up. The caller must decide both.
Status Transfer::check_rebase(const PullOptions& options, clones::Reply::Kind cause,
                              std::vector<Pick>& picks) const {
  const bool is_converted = cause == clones::Reply::Kind::kConverted;
  std::vector<std::string> undecided;
  for (Pick& each : picks) {
    if (is_converted && options.rebase && options.strategy == MergeStrategy::kTheirs)
      each.is_left_out = true;
    const bool is_overruled = each.own.commit.position <= state_.overruled && !each.is_decided &&
                              options.strategy != MergeStrategy::kOurs;
    if (!each.is_left_out && (is_converted || is_overruled))
      undecided.push_back(each.own.commit.id.to_string());
  }
  if (picks.empty() || (options.rebase && undecided.empty())) return Unit{};
  if (is_converted) {
    return with_commits(Error(ErrorCode::unsupported,
                              "no merge crosses the origin's conversion to a typed graph"),
                        std::move(undecided))
        .with("remedy",
              "save these commits with \"<@show>\", run \"<@pull <rebase> <strategy theirs>>\", "
              "which discards them, and repeat their work"_refs);
  }
  const Error lost =
      cause == clones::Reply::Kind::kDone
          ? Error(ErrorCode::precondition_failed, "the rebase needs a decision on more commits")
          : Error(ErrorCode::history_reclaimed,
                  "the origin has expired the commit on which the clone's work is based")
                .with("unmerged", picks.size());
  if (undecided.empty())
    return lost.with(
        "remedy",
        "pull with <rebase>, which applies the unmerged commits to the origin's present rows"_refs);
  return with_commits(lost, std::move(undecided))
      .with("cause", "a rebase could bring back changes that a pull has given up in a conflict")
      .with("remedy",
            "pull with <rebase>, and add <resolve COMMIT=ours> to apply one of these commits or "
            "<resolve COMMIT=theirs> to discard it; <strategy ours> applies them all"_refs);
}

Status Transfer::start_again(const PullOptions& options, const clones::Reply& cause) {
  std::optional<history::CommitView> head;
  std::vector<Pick> picks;
  OriginAnswer start;
  BRAID_TRY(download([&](const history::CommitView& now) -> Result<OriginAnswer> {
    BRAID_ASSIGN(picks, name_picks(options, now));
    BRAID_TRY(check_rebase(options, cause.kind, picks));
    BRAID_ASSIGN(start, exchange(request_for(clones::Step::kStart), now));
    if (start.reply.erased_at != cause.erased_at) {
      return Error(ErrorCode::busy, "the origin has erased rows during the transfer")
          .with("remedy", "repeat the command");
    }
    BRAID_ASSIGN(const bool is_schemaless, has_schemaless_rows(start));
    if (is_schemaless != now.image.schema().is_schemaless())
      BRAID_TRY(check_rebase(options, clones::Reply::Kind::kConverted, picks));
    if (std::ranges::all_of(picks, &Pick::is_left_out)) {
      state_.picked.clear();
      state_.merged = history::info_of(now.branch).commit.value_or(CommitId{});
      return start;
    }
    head = now;
    return OriginAnswer{std::make_shared<const clones::Stream>(), {}};
  }));
  if (!head) return Unit{};
  const Status rebased = rebase(options, start, *head, picks);
  const Status deleted = delete_rebase_branch();
  return rebased ? deleted : rebased;
}

Result<history::Revision> Transfer::pick(const PullOptions& options, const Pick& planned,
                                         bool may_restore) {
  const OwnCommit& own = planned.own;
  BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store_, own.commit.position));
  const commit::BatchContext& context = read.commit.batch.context;
  MergeOptions how{write_options(manifest::kRebaseBranch)};
  how.actor = history::signer_of(store_, context.principal).value_or(context.principal);
  how.purpose = context.purpose.value_or("");
  merge::Resolutions resolutions;
  for (const ConflictResolution& given : options.resolutions)
    swap_sides(resolutions[given.conflict] = given);
  const auto plan = [&](const history::Store& store, const history::CommitView& target,
                        const merge::PlanContext& planning) -> Result<merge::MergePlan> {
    BRAID_ASSIGN(merge::MergePlan made,
                 merge::undo::plan_commit_replay(
                     store, target, own.commit, false,
                     {swapped(options.strategy), &resolutions, options.keep_both}, planning));
    if (!may_restore) BRAID_TRY(check_restores_nothing(made.result));
    return made;
  };
  const auto commit = [&](const write::Writer& writer, merge::RevisionLock& lock) {
    return merge::commit_planned(writer, lock, "rebase", how, plan, write::Method::cherry_pick);
  };
  BRAID_ASSIGN(MergeResult result, run_merge(core_, manifest::kRebaseBranch, MergeWork(commit)));
  for (MergeConflict& conflict : result.conflicts) {
    swap_sides(conflict);
    report_.merge.conflicts.push_back(std::move(conflict));
  }
  if (result.outcome == MergeResult::Outcome::kConflicts) report_.merge.outcome = result.outcome;
  if (!result.receipt || !result.receipt->commit) return history::Revision();
  if (!may_restore && !planned.is_decided && own.commit.position <= state_.sent &&
      result.receipt->nodes_inserted + result.receipt->edges_inserted > 0)
    return may_restore_erased_rows(own.commit.id);
  return history::Revision({*result.receipt->commit, result.receipt->position});
}

// The commits are picked on a branch of their own, and sent to the new twin from there. Main then
// takes the result as one download, so a conflict or a kill leaves the clone as it was.
Status Transfer::rebase(const PullOptions& options, const OriginAnswer& start,
                        const history::CommitView& head, std::span<const Pick> picks) {
  const WriteOptions on_branch = write_options(manifest::kRebaseBranch);
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  // SUM refuses to pick a commit that the branch contains, so the branch begins before them.
  BRAID_TRY(write::create_internal(*writer, manifest::kRebaseBranch, picks.front().own.parent,
                                   on_branch));
  BRAID_ASSIGN(const write::Gateway gateway, writer->enter(write::Method::receive, on_branch));
  const auto plan =
      [&](const history::CommitView& target) -> Result<std::optional<merge::PlannedCommit>> {
    const CommitId id{env::make_ulid(core_.env().clock, core_.env().random)};
    BRAID_ASSIGN(auto planned, clones::plan_download(*writer, store_, target, start.stream, id,
                                                     options_.progress));
    return std::optional(std::move(planned.commit));
  };
  BRAID_TRY(merge::commit_revision(gateway, base::sha256("rebase\n"), on_branch, plan));

  report_.merge = {.outcome = MergeResult::Outcome::kMerged, .source = start.reply.commit};
  std::vector<clones::OwnWrite> writes;
  std::map<CommitId, CommitId> picked;
  CommitId last = start.reply.commit.value_or(CommitId{});
  // The clone is behind only if an erasure has no list, so that any missing row may be erased.
  const bool may_restore = start.reply.erased_at == state_.erased_at.value;
  for (const Pick& each : picks) {
    history::Revision made;
    if (!each.is_left_out) {
      BRAID_ASSIGN(made, pick(options, each, may_restore));
    }
    if (report_.merge.outcome == MergeResult::Outcome::kConflicts) return Unit{};
    if (made) writes.push_back({made->position, each.own.commit.id, each.id});
    picked[each.own.commit.id] = last = made ? each.id : last;
  }

  BRAID_ASSIGN(const auto root, core_.root());
  clones::Request request = request_for(clones::Step::kSend);
  request.base = start.reply.commit;
  request.erased_at = start.reply.erased_at;
  BRAID_ASSIGN(OriginAnswer sent, send(std::move(request), *root, writes));
  sent.reply.merge = report_.merge;
  BRAID_ASSIGN(const history::CommitView result,
               merge::head_view(store_, root, manifest::kRebaseBranch));
  const auto stream = std::make_shared<clones::Stream>();
  clones::StreamWriter out([&](std::string_view bytes) { return stream->append(bytes); });
  BRAID_TRY(
      clones::send_download(store_, &head, result, clones::Contents::kRowsAndSuccessors, out));
  BRAID_TRY(out.end());
  BRAID_TRY(stream->seal());
  sent.stream = stream;
  state_.picked = std::move(picked);
  BRAID_TRY(download([&](const history::CommitView& now) -> Result<OriginAnswer> {
    if (sent.is(clones::Reply::Kind::kDone) && now.branch.head == head.branch.head) return sent;
    return Error(ErrorCode::busy, "the clone or its origin has changed during the rebase")
        .with("remedy", "repeat the command");
  }));
  return Unit{};
}

}  // namespace braid::engine
