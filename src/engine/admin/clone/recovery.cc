// SPDX-License-Identifier: Apache-2.0
// The steps of a Transfer after the origin has erased rows, or has expired the clone's base.
#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "engine/admin/clone/transfer.h"
#include "engine/admin/erase/eraser.h"
#include "engine/core/label_keys.h"
#include "engine/core/maintenance.h"
#include "engine/core/merges.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/schema/printer.h"
#include "storage/table/row_cursor.h"
#include "txn/clone/received_write.h"
#include "txn/clone/sent_writes.h"
#include "txn/history/history.h"
#include "txn/revise/merge_operation.h"
#include "txn/undo/undo.h"
#include "txn/write/branch_operation.h"

namespace braid::engine {
namespace {

using Choice = ConflictResolution::Choice;

/// Returns the rows of the image that the list of ids in the stream lacks.
Result<std::vector<RowName>> unlisted_rows(const history::Store& store, const table::Image& image,
                                           const clones::Stream& stream) {
  if (stream.writes().size() != 1) return clones::damaged_stream("it has no list of ids");
  const clones::Stream::Write& frames = stream.writes().front();
  BRAID_ASSIGN(const clones::WriteHead head, read_head(stream, frames));
  const Result<schema::Catalog> catalog = schema::decode_catalog(head.after);
  if (!catalog || catalog->text() != schema::print(image.schema().document()))
    return clones::damaged_stream("its list of ids is for another schema");
  std::vector<RowName> rows;
  std::size_t position = 0;
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    clones::SentRows listed(store, stream, frames, position++, type);
    BRAID_TRY(listed.next());
    BRAID_ASSIGN(const table::TableParts parts, table::TableParts::of(image, type->id));
    table::RowCursor own(image, parts);
    BRAID_TRY(own.seek(""));
    while (own.valid()) {
      while (listed.valid() && listed.id() < own.id()) BRAID_TRY(listed.next());
      if (listed.id() != own.id())
        rows.push_back(
            {type->is_schemaless ? std::string(kAnyLabel) : type->name, own.id(), type.is_edge});
      BRAID_TRY(own.next());
    }
  }
  return rows;
}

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

}  // namespace

Status Transfer::follow_erasure(const OriginAnswer& answer) {
  EraseOptions erasure{
      .actor = options_.actor, .purpose = "The origin has erased these rows", .if_exists = true};
  {
    // After a killed transfer, the origin may have later commits than the state says.
    const CommitId shared =
        answer.reply.base == state_.base ? state_.shared : answer.reply.base.value_or(CommitId{});
    BRAID_ASSIGN(const auto root, core_.root());
    BRAID_ASSIGN(const history::Revision commit,
                 history::find_by_prefix(*root, shared.to_string()));
    BRAID_ASSIGN(const history::CommitView view, history::view_of(store_, *root, commit));
    BRAID_ASSIGN(erasure.rows, unlisted_rows(store_, view.image, *answer.stream));
  }
  if (!erasure.rows.empty()) BRAID_TRY(Eraser::erase_from(core_, erasure));
  state_.erased_at = Position{answer.reply.erased_at};
  state_.must_expire = true;
  return store_state();
}

// A row that was deleted before it was erased is only in the clone's earlier versions.
Status Transfer::expire_history() {
  CleanupOptions options;
  options.keep_commits = 1;
  options.actor = options_.actor;
  BRAID_ASSIGN(const CleanupReport report, run_cleanup(core_, options));
  state_.must_expire = report.lacked_space || report.kept_for_reader || !report.held_by.empty();
  return store_state();
}

Status Transfer::delete_rebase_branch() {
  BRAID_ASSIGN(const auto root, core_.root());
  const manifest::Branch* const branch = root->branch(manifest::kRebaseBranch);
  if (branch == nullptr) return Unit{};
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::receive, write_options()));
  return write::delete_if_unmoved(gateway, *branch, write_options());
}

// The picks would bring back what the clone has given up in a conflict.
Status Transfer::check_rebase(const PullOptions& options,
                              std::span<const OwnCommit> unmerged) const {
  if (unmerged.empty()) return Unit{};
  const bool is_overruled = unmerged.front().commit.position <= state_.overruled;
  if (options.rebase && !is_overruled) return Unit{};
  const Error lost = Error(ErrorCode::history_reclaimed,
                           "the origin has expired the commit on which the clone's work is based")
                         .with("unmerged", unmerged.size());
  if (!is_overruled)
    return lost.with(
        "remedy",
        "pull with <rebase>, which applies the unmerged commits to the origin's present rows"_refs);
  return lost
      .with("cause", "a rebase would bring back changes that a pull has given up in a conflict")
      .with("since", unmerged.front().parent.id.to_string())
      .with("remedy",
            "clone again, and repeat the work there; \"<@log>\" and \"<@show>\" list it"_refs);
}

Status Transfer::start_again(const PullOptions& options) {
  std::optional<history::CommitView> head;
  std::vector<OwnCommit> unmerged;
  OriginAnswer start;
  BRAID_TRY(download([&](const history::CommitView& now) -> Result<OriginAnswer> {
    BRAID_ASSIGN(unmerged, unmerged_commits(store_, *now.root, state_));
    BRAID_TRY(check_rebase(options, unmerged));
    BRAID_ASSIGN(start, exchange(request_for(clones::Step::kStart), now));
    BRAID_ASSIGN(unmerged, unmerged_commits(store_, *now.root, state_));
    if (unmerged.empty()) return start;
    head = now;
    return OriginAnswer{std::make_shared<const clones::Stream>(), {}};
  }));
  if (!head) return Unit{};
  const Status rebased = rebase(options, start, *head, unmerged);
  const Status deleted = delete_rebase_branch();
  return rebased ? deleted : rebased;
}

Result<history::Revision> Transfer::pick(const PullOptions& options, const OwnCommit& own,
                                         bool may_restore) {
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
  return history::Revision({*result.receipt->commit, result.receipt->position});
}

// The commits are picked on a branch of their own, and sent to the new twin from there. Main then
// takes the result as one download, so a conflict or a kill leaves the clone as it was.
Status Transfer::rebase(const PullOptions& options, const OriginAnswer& start,
                        const history::CommitView& head, std::span<const OwnCommit> unmerged) {
  const WriteOptions on_branch = write_options(manifest::kRebaseBranch);
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  // SUM refuses to pick a commit that the branch contains, so the branch begins before them.
  BRAID_TRY(
      write::create_internal(*writer, manifest::kRebaseBranch, unmerged.front().parent, on_branch));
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
  std::vector<clones::OwnWrite> picks;
  std::map<CommitId, CommitId> picked;
  CommitId last = start.reply.commit.value_or(CommitId{});
  for (std::size_t next = start.reply.merged; const OwnCommit& own : unmerged) {
    const CommitId id = start.reply.picks.at(next++);
    BRAID_ASSIGN(
        const history::Revision made,
        pick(options, own, start.reply.erased_at == state_.erased_at.value && !state_.must_expire));
    if (report_.merge.outcome == MergeResult::Outcome::kConflicts) return Unit{};
    if (made) picks.push_back({made->position, id});
    picked[own.commit.id] = last = made ? id : last;
  }

  BRAID_ASSIGN(const auto root, core_.root());
  clones::Request request = request_for(clones::Step::kSend);
  request.base = start.reply.commit;
  request.erased_at = start.reply.erased_at;
  BRAID_ASSIGN(OriginAnswer sent, send(std::move(request), *root, picks));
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
