// SPDX-License-Identifier: Apache-2.0
// review::advance_queue(). The queue is a set of request numbers in the domain `review`. Each
// decision leaves that set in the record that carries it out, so it is made once.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/data/review/approvers.h"
#include "engine/data/review/assessments.h"
#include "engine/data/review/checks.h"
#include "engine/data/review/queue_sight.h"
#include "engine/data/review/queue_turn.h"
#include "engine/data/review/request_blockers.h"
#include "engine/data/review/source_settings.h"
#include "txn/commit/protection.h"
#include "txn/domain/ordered_set.h"
#include "txn/domain/review/review_domain.h"
#include "txn/domain/work/work_requests.h"
#include "txn/merge/additions.h"
#include "txn/merge/brought_writes.h"
#include "txn/revise/merge_operation.h"
#include "txn/write/branch_operation.h"
#include "txn/write/write_operation.h"

namespace braid::review {
namespace {

/// What becomes of a request that the queue does not merge.
struct Outcome {
  enum class Kind : std::uint8_t { kStays, kLeaves, kReferred, kSentBack };

  Kind kind = Kind::kStays;
  std::string reason = {};
  /// It becomes a comment, unless it is empty.
  std::string message = {};
};

std::string reason_of(const Error& error) {
  const std::string* const reason = error.detail("reason");
  return reason != nullptr ? *reason : std::string(name_of(error.code()));
}

/// Whether the same merge would fail again. Otherwise the queue repeats it at its next advance.
bool is_lasting(const Error& error) {
  using enum ErrorCode;
  constexpr ErrorCode kPassing[] = {read_set_changed, fenced,   no_space,
                                    read_only,        io_error, permission};
  return error.kind() != ErrorKind::kUnavailable && std::ranges::count(kPassing, error.code()) == 0;
}

class MergeQueue {
 public:
  /// `graph` has the queue's own authority. `caller`, who advances the queue, may be null.
  MergeQueue(Graph graph, engine::GraphCore& core, const Caller* caller)
      : graph_(std::move(graph)), permit_(graph_), core_(core), caller_(caller) {
    options_.actor = kQueueActor;
  }

  /// The targets whose protection has changed since their requests were last submitted.
  static Result<std::vector<DomainRequest>> requeues(const manifest::Root& root) {
    const commit::DomainView entries = engine::review_entries(root);
    std::vector<DomainRequest> all;
    const auto visit = [&](std::string_view key, std::string_view value) -> Result<bool> {
      BRAID_ASSIGN(const Protection protection, domain::decode_protection(value));
      const manifest::Branch* const target = root.branch(protection.branch);
      if (protection.conditions.empty() || target == nullptr) return true;
      BRAID_ASSIGN(const auto written, entries.written_at(commit::kProtectionScope, key));
      BRAID_ASSIGN(const std::uint64_t known,
                   domain::read_request_number(entries, domain::requeued_key(target->incarnation)));
      if (written && written->value != known) {
        all.push_back(
            {kDomain, "requeue", std::string(domain::kRequestScope),
             columnar::make_fields({{"branch", target->name}, {"protected_at", written->value}})});
      }
      return true;
    };
    BRAID_TRY(entries.scan(commit::kProtectionScope, {}, visit));
    return all;
  }

  /// The first number from `from` on, or 0.
  static Result<std::uint64_t> first_waiting(const manifest::Root& root, std::uint64_t from) {
    const commit::DomainView view = engine::review_entries(root);
    domain::EntryBuffer entries(view, domain::kRequestScope);
    BRAID_ASSIGN(const auto key,
                 domain::OrderedSet(entries, domain::kQueueSet).first(domain::queue_key(from)));
    std::string_view rest = key ? std::string_view(*key) : std::string_view();
    return key ? domain::take_ordered(rest) : 0;
  }

  /// Whoever submits a request afterwards advances the queue again. An error of one request is
  /// stored with that request. It fails only if the graph cannot store that either.
  Status run() {
    BRAID_ASSIGN(auto root, core_.root());
    BRAID_ASSIGN(const auto changed, requeues(*root));
    for (const DomainRequest& each : changed) BRAID_TRY(commit({each}));
    BRAID_ASSIGN(
        const std::uint64_t last,
        domain::read_request_number(engine::review_entries(*root), domain::kLastRequestKey));
    Status status = Unit{};
    for (std::uint64_t from = 1;;) {
      QueueTurn turn(core_.slot<QueueTurns>());
      BRAID_ASSIGN(root, core_.root());
      BRAID_ASSIGN(const std::uint64_t number, first_waiting(*root, from));
      if (number == 0 || number > last) return status;
      from = number + 1;
      if (!turn.claim(number)) continue;
      turn_ = &turn;
      const Result<bool> is_merged = decide(*root, number);
      turn_ = nullptr;
      // Its source may be a home branch, or it was submitted again while others passed it by.
      if (is_merged && (*is_merged || turn.is_overtaken())) from = number;
      if (!is_merged && !postpone(number, is_merged.error()) && status) status = is_merged.error();
    }
  }

 private:
  Status commit(const std::vector<DomainRequest>& operations) const {
    BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
    BRAID_ASSIGN(const auto gateway, writer->enter(write::Method::review, options_, operations));
    const Result<Receipt> done = write::commit_operations(gateway, operations, options_);
    // The request or its item has changed meanwhile, so it stays in the queue.
    return done || done.error().code() == ErrorCode::precondition_failed ? Status(Unit{})
                                                                         : done.error();
  }

  /// Leaves the request in the queue, with the code of the error as its reason.
  Status postpone(std::uint64_t number, const Error& error) const {
    if (request_.number != number) return error;
    const std::string reason(name_of(error.code()));
    if (request_.queue == QueueState::kWaiting && request_.queue_reason == reason) return Unit{};
    return commit({operation(
        "postpone", columnar::make_fields({{"commit", domain::commit_argument(request_.submitted)},
                                           {"reason", reason},
                                           {"text", ""}}))});
  }

  Result<bool> decide(const manifest::Root& root, std::uint64_t number) {
    const commit::DomainView entries = engine::review_entries(root);
    BRAID_ASSIGN(request_, domain::read_request(entries, number));
    BRAID_ASSIGN(const auto written,
                 entries.written_at(domain::kRequestScope, domain::request_key(number)));
    seen_ = written.value_or(Position{});
    BRAID_ASSIGN(const auto attempts, attempts_left(root, request_));
    if (domain::present_state(request_, root.branches) != State::kOpen) {
      BRAID_TRY(follow_ending(root, attempts.has_value()));
      return false;
    }
    if (!request_.submitted)
      request_.submitted = history::info_of(*root.branch(request_.source_branch)).commit;
    // The work of a cancelled item is not wanted, unless a person approves it.
    is_cancelled_ = request_.item && !attempts;
    may_repeat_ = attempts.value_or(0) > 0;
    const Result<MergeResult> merged = merge();
    if (merged && merged->receipt) return true;
    if (!merged && !is_lasting(merged.error())) return merged.error();
    if (!merged) {
      const std::string reason = reason_of(merged.error());
      outcome_ = {reason == "touched" ? Outcome::Kind::kSentBack : Outcome::Kind::kReferred,
                  reason};
      // Any other message may quote a row that the request's readers cannot see.
      if (reason == "touched") outcome_.message = merged.error().message();
    }
    BRAID_TRY(carry_out(root));
    return false;
  }

  DomainRequest operation(std::string_view name, Value::Object others = {}) const {
    others.names.insert(others.names.begin(), "seen");
    others.values.insert(others.values.begin(), seen_.value);
    return domain::request_operation(name, request_.number, std::move(others));
  }

  /// Cancels the item of a closed request, and gives a home branch the merge of its request.
  Status follow_ending(const manifest::Root& root, bool has_item) {
    std::vector operations{operation("dequeue")};
    if (const auto& item = request_.item; item && has_item) {
      operations.push_back(work::settle_request(
          {item->id, item->epoch},
          {.outcome = work::Finish::Outcome::kCancelled, .reason = "request_closed"},
          item->tenant));
    }
    if (request_.state == State::kMerged && root.branch(request_.source_branch) != nullptr) {
      MergeOptions own{options_};
      own.branch = request_.source;
      own.if_commit = request_.commit;
      own.purpose = fmt::format("Take the merge of request {}", request_.number);
      const Result<MergeResult> taken = engine::run_merge(core_, request_.target, own);
      if (!taken && !is_lasting(taken.error())) return taken.error();
    }
    return commit(operations);
  }

  /// Work that has touched the target's changes stays stale, even if an update hides that.
  Status add_objection(const manifest::Root& root, Value::Object& fields) const {
    if (outcome_.kind != Outcome::Kind::kSentBack || outcome_.reason != "touched") return Unit{};
    BRAID_ASSIGN(Value subjects,
                 merge::subjects_argument(core_.store(), root, *root.branch(request_.source_branch),
                                          *root.branch(request_.target_branch),
                                          domain::Objection::kTouched));
    columnar::append_field(fields, domain::kSubjectsArgument, std::move(subjects));
    return Unit{};
  }

  /// The request of the last attempt stays open for a person.
  Status carry_out(const manifest::Root& root) {
    if (outcome_.kind == Outcome::Kind::kStays) return Unit{};
    if (outcome_.kind == Outcome::Kind::kLeaves) return commit({operation("dequeue")});
    Value::Object fields = columnar::make_fields(
        {{"commit", domain::commit_argument(request_.submitted)}, {"reason", outcome_.reason}});
    const bool is_referred = outcome_.kind == Outcome::Kind::kReferred;
    if (is_referred || (request_.item && !may_repeat_)) {
      columnar::append_field(fields, "text", is_referred ? outcome_.message : std::string());
      BRAID_TRY(add_objection(root, fields));
      return commit({operation("refer", std::move(fields))});
    }
    columnar::append_field(fields, "text",
                           outcome_.message + "; do the work again on the present target");
    columnar::append_field(fields, "base", domain::commit_argument(request_.base));
    columnar::append_field(fields, "closes", may_repeat_);
    BRAID_TRY(add_objection(root, fields));
    std::vector operations{operation("send_back", std::move(fields))};
    if (const auto& item = request_.item) {
      BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::review, options_));
      BRAID_TRY(
          write::keep_closed_source(gateway, *root.branch(request_.source_branch), options_.actor));
      operations.push_back(
          work::settle_request({item->id, item->epoch},
                               {.outcome = work::Finish::Outcome::kRetry,
                                .reason = fmt::format("{}: {}", work::kSentBack, outcome_.reason)},
                               item->tenant));
    }
    return commit(operations);
  }

  /// Without a receipt, it has set `outcome_`.
  Result<MergeResult> merge() {
    MergeOptions own{options_};
    own.branch = request_.target;
    own.purpose = fmt::format("Merge request {}: {}", request_.number, request_.title);
    const auto planner = [this](const history::Store& store, const history::CommitView& target,
                                const merge::PlanContext& context) {
      return plan(store, target, context);
    };
    const auto land = [&](const write::Writer& writer, merge::RevisionLock& lock) {
      return merge::commit_planned(writer, lock, fmt::format("queue {}", request_.number), own,
                                   planner);
    };
    BRAID_ASSIGN(MergeResult result,
                 engine::run_merge(core_, request_.target, engine::MergeWork(land)));
    if (result.receipt) core_.slot<engine::Assessments>().forget(request_.number);
    return result;
  }

  merge::MergePlan refuse(Outcome::Kind kind, const Blocker& blocker = {}) {
    outcome_ = {kind, blocker.reason, kind == Outcome::Kind::kSentBack ? blocker.message : ""};
    return {};
  }

  Result<merge::MergePlan> plan(const history::Store& store, const history::CommitView& target,
                                const merge::PlanContext& context) {
    using enum Outcome::Kind;
    const manifest::Root& root = *target.root;
    BRAID_ASSIGN(auto stored, domain::read_request(engine::review_entries(root), request_.number));
    BRAID_ASSIGN(const auto present,
                 engine::assessed_request(permit_, store, root, std::move(stored)));
    request_.base = present.request.base;
    if (present.request.state != State::kOpen) return refuse(kStays);
    if (!present.protection || present.protection->conditions.empty() ||
        present.request.commit != request_.submitted)
      return refuse(kLeaves);
    BRAID_ASSIGN(const std::vector<Blocker> blockers, blockers_before_plan(store, root, present));
    for (const Blocker& each : blockers) {
      if (each.reason != "approvals")
        return refuse(each.reason == "held" ? kStays : kReferred, each);
    }
    const auto approves = [](const Review& each) {
      return each.counts && each.verdict == Verdict::kApprove;
    };
    const bool is_approved =
        blockers.empty() && std::ranges::any_of(present.request.reviews, approves);
    if (is_cancelled_ && !is_approved) return refuse(kReferred, {"cancelled", {}, {}});
    MergeOptions how;
    how.is_repeatable = !is_approved;
    BRAID_ASSIGN(merge::MergePlan made,
                 merge::plan_requested_merge(store, target, request_.source,
                                             request_.item.has_value(), context, how));
    if (may_repeat_ && !is_approved && !merge::has_only_appended(made.result))
      return refuse(kSentBack,
                    {"touched", "the work edits a value that the target has changed since", {}});
    if (!present.request.checks.empty()) context.lock->release();  // they may be slow
    Readiness found;
    BRAID_TRY(turn_->while_querying([&] {
      return assess_plan(permit_, core_, target, present, made, /*warns=*/false, found);
    }));
    if (!found.blockers.empty() || !made.commit) {
      const Blocker& first = found.blockers.front();
      const bool has_error = std::ranges::any_of(
          found.checks, [](const CheckResult& each) { return each.error.has_value(); });
      return refuse(first.reason == "no_changes" || has_error ? kReferred : kSentBack, first);
    }
    // Only the server's policy can tell who may change the schema, and how.
    if (made.commit->catalog != nullptr) return refuse(kReferred, {"schema", {}, {}});
    if (present.request.needs_approval && !is_approved)
      return refuse(kReferred, {"doubtful", {}, {}});
    BRAID_ASSIGN(const std::string allowed_by,
                 is_approved ? std::string(kApprovals)
                             : passed_condition(store, target, present, *made.commit, context));
    if (allowed_by.empty()) return merge::MergePlan();
    BRAID_TRY(add_merge_operations(store, target, present, allowed_by, *made.commit));
    return made;
  }

  /// The name of the first. If there is none, it has set `outcome_`.
  Result<std::string> passed_condition(const history::Store& store,
                                       const history::CommitView& target,
                                       const engine::PresentRequest& present,
                                       merge::PlannedCommit& planned,
                                       const merge::PlanContext& context) {
    BRAID_ASSIGN(const auto objection,
                 merge::standing_objection(store, *target.root, present.request));
    outcome_ = {Outcome::Kind::kReferred, objection ? domain::reason_of(*objection) : "approvals"};
    if (objection) return std::string();
    BRAID_ASSIGN(const QueueSight sight,
                 judge_sight(core_, caller_, store, target, present.request, planned));
    if (sight == QueueSight::kUnknown) outcome_ = {Outcome::Kind::kStays};
    if (sight != QueueSight::kMayPass) return std::string();
    for (const Check& condition : present.protection->conditions) {
      if (condition.name == kAdditions) {
        BRAID_ASSIGN(const bool adds, merge::only_adds(store, target, planned));
        BRAID_ASSIGN(const bool passes,
                     adds ? keeps_source_settings(store, target, planned) : Result<bool>(false));
        if (passes) return condition.name;
        continue;
      }
      context.lock->release();
      const auto query = [&] {
        return run_on_request(core_, nullptr, target, present.request, planned, {&condition, 1},
                              /*warns=*/false);
      };
      BRAID_ASSIGN(const engine::CheckRun ran, turn_->while_querying(query));
      if (ran.results.front().passed()) return condition.name;
      // The message of the error may quote a row that the request's readers cannot see.
      if (const auto& error = ran.results.front().error) {
        outcome_.reason = kFailedCondition;
        outcome_.message = fmt::format("the condition \"{}\" could not run: {}", condition.name,
                                       name_of(error->code()));
      }
    }
    return std::string();
  }

  const Graph graph_;
  const engine::Permit permit_;
  engine::GraphCore& core_;
  const Caller* const caller_;
  WriteOptions options_;
  // The request that is being decided, and the position at which it was written.
  QueueTurn* turn_ = nullptr;
  domain::StoredRequest request_;
  Position seen_;
  bool is_cancelled_ = false;
  /// Its work item has an attempt left.
  bool may_repeat_ = false;
  Outcome outcome_;
};

}  // namespace

Status advance_queue(const Graph& graph) {
  const engine::Permit permit(graph);
  return permit.run({need::checked_by("the protection")}, [&](engine::GraphCore& core) -> Status {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const auto changed, MergeQueue::requeues(*root));
    BRAID_ASSIGN(const std::uint64_t first, MergeQueue::first_waiting(*root, 1));
    if (changed.empty() && first == 0) return Unit{};
    auto caller = std::make_shared<Caller>();
    if (permit.caller() != nullptr) caller->may_review = permit.caller()->may_review;
    return MergeQueue(engine::Handles::graph(core.shared_from_this(), std::move(caller)), core,
                      permit.caller().get())
        .run();
  });
}

}  // namespace braid::review
