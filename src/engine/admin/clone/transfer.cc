// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/clone/transfer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "engine/core/merges.h"
#include "txn/clone/continuation.h"
#include "txn/clone/received_write.h"
#include "txn/clone/sent_writes.h"
#include "txn/history/history.h"
#include "txn/merge/merge_receipt.h"

namespace braid::engine {
namespace {

using clones::Reply;
using clones::Step;
using history::CommitView;

/// An erasure can follow another, but not for ever.
constexpr int kErasuresFollowedMax = 3;

Error erasures_go_on() {
  return Error(ErrorCode::busy, "the origin keeps erasing rows")
      .with("remedy", "repeat the command");
}

Error origin_was_restored() {
  return Error(ErrorCode::history_reclaimed,
               "the origin lacks commits that the clone has, as after a restore from a backup")
      .with("remedy",
            "save what you need with \"<@export>\", and run \"<@pull <rebase>>\", which keeps only "
            "the commits that the origin has never merged"_refs);
}

Error copy_has_delivered() {
  return Error(ErrorCode::precondition_failed,
               "another copy of this clone has already pushed some of its commits")
      .with("remedy", "run \"<@pull <rebase>>\", which leaves those commits out"_refs);
}

/// Adds the way on to an error that the origin would repeat whenever it gets this commit.
Error refusal_of_commit(const Error& error, const CommitId& commit) {
  const std::string* const resource = error.detail("resource");
  const std::string* const given = error.detail("remedy");
  std::string first = given != nullptr ? base::marked_text(error, *given) + ". Otherwise " : "";
  if (resource != nullptr && *resource == "request_body_bytes")
    first = "raise <serve.max_load_size> of the origin's <@serve>. Otherwise "_refs;
  return base::without_detail(base::without_detail(error, "remedy"), "commit")
      .with("commit", commit.to_string())
      .with("remedy",
            first + fmt::format("run \"<@pull <rebase> <resolve {}=theirs>>\", which discards this "
                                "commit and keeps the clone's other work"_refs,
                                commit.to_string()));
}

/// The origin names a commit that it could not replay by the id under which it was sent.
Error with_way_on(const Error& error, std::span<const clones::OwnWrite> writes) {
  const std::string* const named = error.detail("commit");
  if (named == nullptr || error.kind() == ErrorKind::kUnavailable ||
      error.kind() == ErrorKind::kCorrupt || error.code() == ErrorCode::busy)
    return error;
  for (const clones::OwnWrite& write : writes) {
    if (write.id && write.sent_id.value_or(*write.id).to_string() == *named)
      return refusal_of_commit(error, *write.id);
  }
  return error;
}

bool overrules_clone(const MergeResult& pull) {
  using enum ConflictResolution::Choice;
  const auto is_lost = [](const MergeConflict& each) {
    return each.resolution && each.resolution->choice != kOurs && each.resolution->choice != kBoth;
  };
  return pull.unlisted_conflicts > 0 || std::ranges::any_of(pull.conflicts, is_lost);
}

Status check_pushed(const OriginAnswer& answer, bool has_work) {
  if (answer.is(Reply::Kind::kUnknown)) return origin_was_restored();
  if (answer.is(Reply::Kind::kRepeated)) return copy_has_delivered();
  if (answer.is(Reply::Kind::kDone) || !has_work) return Unit{};
  if (answer.is(Reply::Kind::kConverted)) {
    return Error(ErrorCode::unsupported,
                 "no merge crosses the origin's conversion to a typed graph")
        .with("remedy", "run \"<@pull>\", which lists the commits that cannot be merged"_refs);
  }
  return Error(ErrorCode::history_reclaimed,
               "the origin has expired the commit on which the clone's work is based")
      .with("remedy", "run \"<@pull <rebase>>\", and then push again"_refs);
}

CommitId head_id(const CommitView& head) {
  return history::info_of(head.branch).commit.value_or(CommitId{});
}

/// Reports the bytes of one stage, unless they are too few to wait for.
class ByteProgress {
 public:
  ByteProgress(const TransferOptions& options, std::string_view stage, std::uint64_t total = 0)
      : options_(options), progress_{stage, Progress::Measure::kBytes, 0, total} {}

  Status reach(std::uint64_t done) {
    constexpr std::uint64_t kQuietBytes = std::uint64_t{1} << 20U;
    progress_.done = done;
    if (options_.progress && done > kQuietBytes) options_.progress(progress_);
    if (options_.cancellation && options_.cancellation->is_cancelled())
      return Error(ErrorCode::cancelled, "the transfer was cancelled; it can be repeated");
    return Unit{};
  }
  Status add(std::uint64_t bytes) { return reach(progress_.done + bytes); }

 private:
  const TransferOptions& options_;
  Progress progress_;
};

}  // namespace

Result<OriginAnswer> ask_origin(const Origin& origin, const TransferOptions& options,
                                const clones::Request& request,
                                const std::function<Status(clones::StreamWriter&)>& add_writes) {
  env::Spool body(std::size_t{1} << 20U, std::make_shared<env::SpaceCharge>());
  ByteProgress reading(options, "reading");
  clones::StreamWriter out([&](std::string_view bytes) -> Status {
    BRAID_TRY(body.append(bytes));
    return reading.add(bytes.size());
  });
  BRAID_TRY(out.add(clones::Part::kMessage, encode(request)));
  if (add_writes) BRAID_TRY(add_writes(out));
  BRAID_TRY(out.end());
  ByteProgress sending(options, "sending", body.size());
  ByteProgress receiving(options, "receiving");
  const auto stream = std::make_shared<clones::Stream>();
  const auto read = [&](std::uint64_t offset, char* bytes,
                        std::size_t size) -> Result<std::size_t> {
    BRAID_TRY(sending.reach(offset));
    return body.read(offset, bytes, size);
  };
  const auto poll = [&] { return ByteProgress(options, {}).reach(0); };
  BRAID_TRY(
      origin({request.step != Step::kFetch, read, poll}, [&](std::string_view bytes) -> Status {
        BRAID_TRY(stream->append(bytes));
        return receiving.add(bytes.size());
      }));
  BRAID_TRY(stream->seal());
  BRAID_ASSIGN(Reply reply, clones::decode_reply(stream->message()));
  if (reply.merged > request.unmerged.size() ||
      reply.picks.size() != (request.step == Step::kName ? request.unmerged.size() : 0))
    return clones::damaged_stream("its answer has a wrong number of commits");
  return OriginAnswer{stream, std::move(reply)};
}

Result<std::vector<OwnCommit>> unmerged_commits(const history::Store& store,
                                                const manifest::Root& root,
                                                const commit::CloneState& state) {
  std::vector<OwnCommit> commits;
  for (history::Revision at = root.branch(manifest::kMainIncarnation)->head;
       at && at->id != state.merged;) {
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at->position));
    if (!read.commit.meta || read.commit.meta->parents.empty()) break;
    const manifest::CommitRef parent = read.commit.meta->parents.front();
    if (read.commit.batch.operations.front().surface != commit::kDownloadSurface)
      commits.push_back({*at, parent});
    at = parent;
  }
  std::ranges::reverse(commits);
  return commits;
}

Transfer::Transfer(GraphCore& core, const Origin& origin, const TransferOptions& options,
                   std::shared_ptr<const Caller> caller, commit::CloneState state)
    : core_(core),
      origin_(origin),
      options_(options),
      caller_(std::move(caller)),
      store_(history::with_budget(core.store(), caller_.get())),
      stored_(state),
      state_(std::move(state)),
      began_ms_(core.env().clock.now_ms()) {
  if (!options.location.empty()) state_.origin = options.location;
}

clones::Request Transfer::request_for(Step step) const {
  return {.step = step,
          .graph = core_.graph().to_string(),
          .branch = state_.branch,
          .name = state_.name,
          .actor = options_.actor,
          .base = state_.base,
          .erased_at = state_.erased_at.value,
          .rules = state_.rules};
}

WriteOptions Transfer::write_options(std::string_view branch) const {
  WriteOptions options;
  options.branch = branch;
  options.actor = options_.actor;
  options.caller = caller_;
  return options;
}

// Only the origin knows its limits, so a request that exceeds one is divided.
Result<OriginAnswer> Transfer::send(clones::Request request, const manifest::Root& root,
                                    std::span<const clones::OwnWrite> writes) {
  std::size_t part_max = clones::kWritesMax;
  bool is_divided = false;
  for (const Step last_step = request.step;;) {
    const std::span<const clones::OwnWrite> part = writes.first(std::min(writes.size(), part_max));
    const bool is_last = part.size() == writes.size() && (part.empty() || !is_divided);
    request.step = is_last ? last_step : Step::kSend;
    Result<OriginAnswer> answer = ask_origin(origin_, options_, request, [&](auto& out) -> Status {
      for (const clones::OwnWrite& write : part)
        BRAID_TRY(clones::send_write(store_, root, write, out));
      return Unit{};
    });
    if (!answer && answer.error().code() == ErrorCode::resource_limit && !part.empty()) {
      const bool was_alone = part.size() == 1 && request.step == Step::kSend;
      part_max = (part.size() + 1) / 2;
      is_divided = true;
      if (!was_alone) continue;
      request.step = Step::kCount;  // an erasure must arrive, and may make the commit smaller
      BRAID_ASSIGN(OriginAnswer news, ask_origin(origin_, options_, request));
      if (!news.is(Reply::Kind::kDone)) return news;
      const std::optional<CommitId>& id = part.front().id;
      return id ? refusal_of_commit(answer.error(), *id) : answer.error();
    }
    if (!answer) return with_way_on(answer.error(), part);
    report_.sent += answer->reply.replayed;
    if (is_last || !answer->is(Reply::Kind::kDone)) return answer;
    request.base = answer->reply.base;
    writes = writes.subspan(part.size());
  }
}

clones::Request Transfer::naming(clones::Request request,
                                 std::span<const OwnCommit> unmerged) const {
  for (const OwnCommit& own : unmerged.first(std::min(unmerged.size(), kNamedCommitsMax))) {
    const auto picked = state_.picked.find(own.commit.id);
    request.unmerged.push_back(own.commit.id);
    request.sent_as.push_back(picked != state_.picked.end() ? picked->second : own.commit.id);
  }
  return request;
}

Status Transfer::skip_merged(std::span<const OwnCommit>& unmerged, std::size_t left,
                             const CommitId& head) {
  for (std::size_t merged = kNamedCommitsMax; merged == kNamedCommitsMax && unmerged.size() > left;
       unmerged = unmerged.subspan(merged)) {
    BRAID_ASSIGN(const OriginAnswer answer,
                 ask_origin(origin_, options_, naming(request_for(Step::kCount), unmerged)));
    merged = answer.reply.merged;
    note_merged(unmerged, merged, head);
  }
  return Unit{};
}

void Transfer::note_merged(std::span<const OwnCommit> unmerged, std::size_t count,
                           const CommitId& head) {
  for (const OwnCommit& own : unmerged.first(count)) state_.picked.erase(own.commit.id);
  state_.merged = count < unmerged.size() ? unmerged[count].parent.id : head;
}

Result<OriginAnswer> Transfer::exchange(clones::Request request, const CommitView& head) {
  BRAID_ASSIGN(const std::vector<OwnCommit> commits, unmerged_commits(store_, *head.root, state_));
  std::span<const OwnCommit> unmerged = commits;
  BRAID_TRY(skip_merged(unmerged, kNamedCommitsMax, head_id(head)));
  std::vector<clones::OwnWrite> writes;
  if (request.step != Step::kStart && request.step != Step::kCount) {
    BRAID_ASSIGN(writes, clones::own_writes(store_, *head.root, state_.sent));
  }
  BRAID_ASSIGN(OriginAnswer answer, send(naming(std::move(request), unmerged), *head.root, writes));
  note_merged(unmerged, answer.reply.merged, head_id(head));
  unmerged = unmerged.subspan(answer.reply.merged);
  if (answer.reply.merged == kNamedCommitsMax) BRAID_TRY(skip_merged(unmerged, 0, head_id(head)));
  if (!answer.is(Reply::Kind::kDone) || writes.empty()) return answer;
  state_.base = answer.reply.base;
  state_.shared = head_id(head);
  state_.sent = head.root->position;
  return answer;
}

commit::CloneState Transfer::state_after(const Reply& reply, const CommitView& head,
                                         const CommitId& id, const schema::Schema& schema) const {
  commit::CloneState next = state_;
  next.must_expire =
      next.must_expire || reply.must_forget ||
      (head.branch.head && (next.erased_at.value != reply.erased_at || next.rules != reply.rules));
  if (next.merged == head_id(head)) next.merged = id;
  next.base = reply.commit;
  next.shared = id;
  next.sent = head.root->position;
  if (overrules_clone(reply.merge)) next.overruled = head.root->position;
  next.erased_at = Position{reply.erased_at};
  next.rules = reply.must_forget ? std::string(kUnsettledRules) : reply.rules;
  next.pulled_ms = core_.env().clock.now_ms();
  next.sources = reply.sources;
  next.first_names.clear();
  const std::vector<std::uint64_t> ids = clones::schema_ids(schema);
  for (const clones::FirstName& first : reply.first_names) {
    if (first.index < ids.size()) next.first_names[ids[first.index]] = first.name;
  }
  return next;
}

// The origin is asked while the commit is planned. If others write to the clone meanwhile, the
// commit is planned again, and in the end behind a barrier that holds them back.
Result<OriginAnswer> Transfer::download(const AskForDownload& ask) {
  OriginAnswer answer;
  commit::CloneState next;
  std::shared_ptr<const clones::ReceivedRows> rows;
  const auto commit = [&](const write::Writer& writer,
                          merge::RevisionLock& lock) -> Result<MergeResult> {
    const auto plan = [&](const CommitView& head) -> Result<std::optional<merge::PlannedCommit>> {
      BRAID_ASSIGN(answer, ask(head));
      if (!answer.has_download()) return std::optional<merge::PlannedCommit>();
      const CommitId id{env::make_ulid(core_.env().clock, core_.env().random)};
      BRAID_ASSIGN(
          clones::PlannedDownload planned,
          clones::plan_download(writer, store_, head, answer.stream, id, options_.progress));
      rows = planned.rows;
      next = state_after(answer.reply, head, id, rows->catalog()->schema());
      planned.commit.operations.push_back(commit::store_clone_state(next));
      return std::optional(std::move(planned.commit));
    };
    BRAID_ASSIGN(const write::Gateway gateway,
                 writer.enter(write::Method::receive, write_options()));
    BRAID_ASSIGN(
        std::optional<Receipt> receipt,
        merge::commit_revision(gateway, base::sha256("pull\n"), write_options(), plan, &lock));
    return MergeResult{.receipt = std::move(receipt)};
  };
  BRAID_ASSIGN(MergeResult committed, run_merge(core_, manifest::kMainBranch, MergeWork(commit)));
  report_.merge = answer.reply.merge;
  report_.merge.receipt = std::move(committed.receipt);
  report_.merge.changes.clear();
  report_.merge.schema.clear();
  if (!report_.merge.receipt) return answer;
  report_.merge.receipt->results.clear();
  stored_ = state_ = std::move(next);
  report_.merge.changes = rows->totals();
  report_.merge.schema =
      merge::schema_changes_at(*store_.roots.get(), report_.merge.receipt->position);
  if (report_.merge.outcome == MergeResult::Outcome::kAlreadyUpToDate) {
    report_.merge.outcome = MergeResult::Outcome::kFastForward;
    report_.merge.source = answer.reply.commit;
  }
  return answer;
}

Status Transfer::store_state() {
  if (state_ == stored_) return Unit{};
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::receive, write_options()));
  const DomainRequest operation = commit::store_clone_state(state_);
  BRAID_TRY(write::commit_operations(gateway, {&operation, 1}, write_options()));
  stored_ = state_;
  return Unit{};
}

Result<TransferReport> Transfer::finish() {
  BRAID_TRY(store_state());
  if (state_.must_expire) BRAID_TRY(expire_history());
  return std::move(report_);
}

Result<std::vector<TypeChange>> Transfer::begin(const OriginAnswer& answer) {
  BRAID_TRY(download([&](const CommitView&) -> Result<OriginAnswer> { return answer; }));
  return report_.merge.changes;
}

Status Transfer::pull_replica(const PullOptions& options) {
  clones::Request request = request_for(Step::kFetch);
  if (!options.at.empty()) state_.is_pinned = options.at != state_.branch;
  if (state_.is_pinned)
    request.at = options.at.empty() && state_.base ? state_.base->to_string() : options.at;
  const auto ask = [&](const CommitView&) -> Result<OriginAnswer> {
    Result<OriginAnswer> asked = ask_origin(origin_, options_, request);
    if (asked || !state_.is_pinned || !options.at.empty() ||
        asked.error().code() != ErrorCode::history_reclaimed)
      return asked;
    return base::without_detail(asked.error(), "remedy")
        .with("cause", "the replica is pinned to this version, so no erasure reaches it any more")
        .with("remedy", fmt::format("run \"<@pull <at {}>>\", which ends the pin, or give another "
                                    "revision"_refs,
                                    state_.branch));
  };
  BRAID_ASSIGN(OriginAnswer answer, download(ask));
  if (!std::exchange(answer.reply.must_forget, false)) return Unit{};
  // The second commit of the download restores the edges that this takes with the nodes, and lets
  // the first one expire.
  BRAID_TRY(erase_absent_rows());
  MergeResult first = std::move(report_.merge);
  BRAID_TRY(download([&](const CommitView&) -> Result<OriginAnswer> { return answer; }));
  if (first.receipt && report_.merge.receipt) {
    first.receipt->commit = report_.merge.receipt->commit;
    first.receipt->version = report_.merge.receipt->version;
    first.receipt->position = report_.merge.receipt->position;
    first.receipt->sequence = report_.merge.receipt->sequence;
  }
  report_.merge = std::move(first);
  return Unit{};
}

Result<TransferReport> Transfer::pull(const PullOptions& options) {
  if (is_replica()) {
    BRAID_TRY(pull_replica(options));
    return finish();
  }
  if (!options.at.empty())
    return Error(ErrorCode::bad_request, "only a replica can be pinned with <at>"_refs);
  BRAID_TRY(delete_rebase_branch());
  const bool is_rebase = decides_commits(options);
  const auto ask = [&](const CommitView& head) {
    clones::Request request = request_for(is_rebase ? Step::kCount : Step::kPull);
    request.strategy = options.strategy;
    request.keep_both = options.keep_both;
    request.resolutions = options.resolutions;
    return exchange(std::move(request), head);
  };
  for (int erasures = 0; erasures <= kErasuresFollowedMax; ++erasures) {
    BRAID_ASSIGN(const OriginAnswer answer, download(ask));
    BRAID_TRY(store_state());
    BRAID_TRY(follow_erasures(answer));
    if (answer.is(Reply::Kind::kErased)) continue;
    if (answer.is(Reply::Kind::kUnknown) && !options.rebase) return origin_was_restored();
    if (answer.is(Reply::Kind::kRepeated) && !options.rebase) return copy_has_delivered();
    if (is_rebase || !answer.is(Reply::Kind::kDone)) BRAID_TRY(start_again(options, answer.reply));
    // The origin now deletes the old twin. If it does not hear of this, the next transfer does so.
    if (answer.has_download())
      static_cast<void>(ask_origin(origin_, options_, request_for(Step::kSend)).ok());
    return finish();
  }
  return erasures_go_on();
}

Result<OriginAnswer> Transfer::push_head(const PushOptions& options, bool& has_work) {
  BRAID_ASSIGN(const auto root, core_.root());
  if (is_replica()) return commit::refusal_of_clone(*root, "push");
  BRAID_ASSIGN(const CommitView head, merge::head_view(store_, root, manifest::kMainBranch));
  clones::Request request = request_for(Step::kPush);
  request.strategy = options.strategy;
  request.keep_both = options.keep_both;
  request.fence = options.fence.value_or(request.fence);
  request.title = options.request;
  BRAID_ASSIGN(OriginAnswer answer, exchange(std::move(request), head));
  BRAID_TRY(store_state());
  has_work = state_.merged != head_id(head);
  return answer;
}

Result<TransferReport> Transfer::push(const PushOptions& options) {
  BRAID_TRY(core_.enter(write::Method::receive, write_options()));
  for (int erasures = 0; erasures <= kErasuresFollowedMax; ++erasures) {
    bool has_work = false;
    BRAID_ASSIGN(const OriginAnswer answer, push_head(options, has_work));
    BRAID_TRY(follow_erasures(answer));
    if (answer.is(Reply::Kind::kErased)) continue;
    BRAID_TRY(check_pushed(answer, has_work));
    report_.merge = answer.reply.merge;
    report_.request = answer.reply.request;
    return finish();
  }
  return erasures_go_on();
}

}  // namespace braid::engine
