// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/review_domain.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/fields.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/effect_secret.h"
#include "txn/commit/promise.h"
#include "txn/commit/protection.h"
#include "txn/domain/arguments.h"
#include "txn/domain/entry_buffer.h"
#include "txn/domain/ordered_set.h"
#include "txn/domain/review/objections.h"
#include "txn/domain/review/request_targets.h"
#include "txn/domain/review/review_rules.h"
#include "txn/domain/review/ruled_names.h"

namespace braid::domain {
namespace {

/// Decides one validated operation.
class ReviewDecider {
 public:
  ReviewDecider(const DomainRequest& operation, const commit::DecideContext& context)
      : operation_(operation),
        context_(context),
        view_(context.view),
        facts_(*context.facts),
        by_{facts_.principal, {}, context.time_ms},
        entries_(context.view, operation.scope),
        queue_(entries_, kQueueSet) {}

  Result<commit::Decision> decide() {
    BRAID_ASSIGN(Value::Object event, dispatch());
    queue_.flush();
    std::optional<Value::Object> effect = entries_.effect(event);
    // Whoever reads the events may not be allowed to read the texts.
    if (effect) effect->names.back() = commit::kSecretField;
    return commit::Decision{std::move(effect), std::move(event), emits_event_};
  }

 private:
  Result<Value::Object> dispatch() {
    if (operation_.scope != kRequestScope) return change_protection();
    const std::string& name = operation_.operation;
    if (name == "rules") {
      emits_event_ = false;
      BRAID_TRY(decide_rules(operation_, entries_));
      return Value::Object();
    }
    emits_event_ = !base::is_one_of(name, {"home", "requeue", "dequeue", "doubt", "postpone"});
    if (name != "home" && name != "requeue") return change_request();
    BRAID_ASSIGN(const manifest::Branch* const branch, branch_named("branch"));
    if (name == "home") entries_.put(home_key(branch->incarnation), {});
    if (name == "requeue") BRAID_TRY(requeue(*branch));
    return columnar::make_fields({{"branch", branch->name}});
  }

  template <class T = std::string>
  const T& argument(std::string_view name) const {
    return *columnar::find_field_as<T>(operation_.arguments, name);
  }
  std::optional<CommitId> commit_named(std::string_view name) const {
    const auto parsed = Ulid::parse(argument(name));
    return parsed ? std::optional(CommitId{*parsed}) : std::nullopt;
  }
  Result<const manifest::Branch*> branch_named(std::string_view name) const {
    const manifest::Branch* const branch = facts_.branches.find(argument(name));
    if (branch != nullptr && !manifest::is_hidden(branch->name)) return branch;
    return Error(ErrorCode::not_found, "there is no such branch").with("branch", argument(name));
  }
  /// Whether this closes the request because one of its branches is deleted.
  bool is_deletion() const {
    return columnar::find_field(operation_.arguments, "if_open") != nullptr;
  }
  static Error too_many(const std::string& resource, std::size_t limit) {
    return Error(ErrorCode::resource_limit, "the merge request has too many " + resource)
        .with("resource", resource)
        .with("limit", limit)
        .with("remedy", "close it and open a new one");
  }

  Result<Value::Object> change_protection() {
    BRAID_ASSIGN(const manifest::Branch* const branch, branch_named("branch"));
    const std::string key = commit::protection_key(branch->incarnation);
    BRAID_ASSIGN(const auto before, entries_.get(key));
    if (operation_.operation == "unprotect") {
      if (before) entries_.remove(key);
      return columnar::make_fields({{"branch", branch->name}});
    }
    // A decided transaction must be able to finish.
    if (facts_.hold && facts_.hold->branch == branch->incarnation)
      return commit::held_back(*facts_.hold);
    if (before.value_or("") != argument<Blob>("replaced").bytes) {
      return Error(ErrorCode::precondition_failed, "the protection has changed meanwhile")
          .with("branch", branch->name)
          .with("remedy", "repeat the command");
    }
    const std::string& after = argument<Blob>("protection").bytes;
    BRAID_ASSIGN(const review::Protection protection, decode_protection(after));
    if (before != after) entries_.put(key, after);
    Value::List checks;
    for (const review::Check& check : protection.checks) checks.emplace_back(check.name);
    Value::Object event = columnar::make_fields(
        {{"branch", branch->name}, {"approvals", protection.approvals}, {"checks", checks}});
    if (protection.needs_independent) {
      columnar::append_field(event, "independent", true);
    }
    Value::List conditions;
    for (const review::Check& each : protection.conditions) conditions.emplace_back(each.name);
    if (!conditions.empty()) columnar::append_field(event, "merge_if", conditions);
    return event;
  }

  Result<Value::Object> change_request() {
    const std::string& name = operation_.operation;
    BRAID_ASSIGN(stored_,
                 name == "open" ? open() : read_request(view_, argument<std::uint64_t>("request")));
    present_ = stored_;
    if (is_deletion() && stored_.state != review::State::kOpen) return Value::Object();
    BRAID_ASSIGN(const auto protection, bring_up_to_date(present_, view_, facts_.branches));
    if (name == "comment") BRAID_TRY(comment());
    if (name == "delete_comment") BRAID_TRY(delete_comment());
    if (name == "approve") BRAID_TRY(judge(review::Verdict::kApprove));
    if (name == "reject") BRAID_TRY(judge(review::Verdict::kReject));
    if (name == "withdraw") BRAID_TRY(judge(review::Verdict::kWithdraw));
    if (name == "close") BRAID_TRY(close());
    if (name == "update") BRAID_TRY(update());
    if (name == "merge") BRAID_TRY(merge(protection));
    if (name == "doubt" || columnar::find_field(operation_.arguments, "needs_approval") != nullptr)
      stored_.needs_approval = true;
    if (name == "hold") BRAID_TRY(hold());
    if (name == "refer" || name == "send_back") BRAID_TRY(leave_queue(name == "send_back"));
    if (name == "dequeue") BRAID_TRY(dequeue());
    if (name == "postpone") BRAID_TRY(postpone());
    BRAID_TRY(decide_objections(operation_, stored_, by_.principal, view_, entries_));
    if (name == "submit" || name == "open") BRAID_TRY(link_item());
    if (protection && !protection->conditions.empty() &&
        (name == "open" || name == "submit" || name == "approve" || name == "withdraw"))
      BRAID_TRY(submit());
    if (name != "delete_comment")
      entries_.put(request_key(stored_.number), encode_request(stored_));
    Value::Object event = columnar::make_fields(
        {{"request", stored_.number},
         {"source", stored_.source},
         {"target", stored_.target},
         {"source_commit", present_.commit ? commit_argument(present_.commit) : Value()},
         {"comment", comment_ ? Value(*comment_) : Value()}});
    if (name == "merge" && !stored_.allowed_by.empty())
      columnar::append_field(event, "allowed_by", stored_.allowed_by);
    if (name == "refer" || name == "send_back")
      columnar::append_field(event, "reason", stored_.queue_reason);
    return event;
  }

  /// An attempt that still runs may commit more, or lose its lease.
  static bool is_of_running_attempt(const StoredRequest& request) {
    return !request.item && request.source.starts_with("work-attempt/");
  }

  Status submit() {
    if (!present_.commit || (is_of_running_attempt(stored_) && operation_.operation != "approve"))
      return Unit{};
    stored_.queue = review::QueueState::kWaiting;
    stored_.queue_reason.clear();
    stored_.submitted = present_.commit;
    return queue_.insert(queue_key(stored_.number));
  }

  Status link_item() {
    const auto expected = operation_.operation == "open" ? std::nullopt : commit_named("commit");
    if (const auto blocker = state_blocker(present_, expected))
      return refusal_of(present_, *blocker);
    if (columnar::find_field(operation_.arguments, "epoch") != nullptr)
      stored_.item = {argument("tenant"), argument("id"), argument<std::uint64_t>("epoch")};
    return Unit{};
  }

  /// A request that has never been submitted counts as submitted at its head.
  Status requeue(const manifest::Branch& target) {
    BRAID_ASSIGN(const auto numbers, unfinished_requests(view_, target.incarnation));
    for (const std::uint64_t number : numbers) {
      BRAID_ASSIGN(const StoredRequest request, read_request(view_, number));
      if (request.target_branch == target.incarnation && !is_of_running_attempt(request) &&
          request.queue != review::QueueState::kSentBack)
        BRAID_TRY(queue_.insert(queue_key(number)));
    }
    entries_.put(requeued_key(target.incarnation),
                 encode_request_number(argument<std::uint64_t>("protected_at")));
    return Unit{};
  }

  /// The queue has decided on the request as the record at `seen` left it.
  Status check_unchanged() const {
    BRAID_ASSIGN(const auto written, view_.written_at(kRequestScope, request_key(stored_.number)));
    if (written && written->value == argument<std::uint64_t>("seen")) return Unit{};
    return Error(ErrorCode::precondition_failed, "the merge request has changed meanwhile")
        .with("reason", "resubmitted");
  }

  Status dequeue() {
    BRAID_TRY(check_unchanged());
    if (stored_.queue == review::QueueState::kWaiting) {
      stored_.queue = review::QueueState::kNone;
      stored_.queue_reason.clear();
    }
    return queue_.erase(queue_key(stored_.number));
  }

  /// The request stays in the queue, and shows the error that has kept it there.
  Status postpone() {
    BRAID_TRY(check_unchanged());
    stored_.queue = review::QueueState::kWaiting;
    stored_.queue_reason = argument("reason");
    stored_.submitted = commit_named("commit");
    return Unit{};
  }

  /// With the argument `closes`, the request's item runs again in the same record.
  Status leave_queue(bool is_sent_back) {
    BRAID_TRY(dequeue());
    if (const auto blocker = state_blocker(present_)) return refusal_of(present_, *blocker);
    for (StoredRequest* const request : {&stored_, &present_}) {
      request->queue = is_sent_back ? review::QueueState::kSentBack : review::QueueState::kReferred;
      request->queue_reason = argument("reason");
      request->submitted = commit_named("commit");
    }
    if (!argument("text").empty() && stored_.comment_count < review::kCommentsMax)
      BRAID_TRY(add_comment(review::Verdict::kNone));
    if (!is_sent_back || !argument<bool>("closes")) return Unit{};
    present_.comment_count = stored_.comment_count;
    present_.base = commit_named("base");
    present_.item.reset();
    return end(review::State::kClosed);
  }

  /// A request keeps its place among the holds when it renews its own.
  Status hold() {
    if (present_.state != review::State::kOpen) return Unit{};
    BRAID_ASSIGN(auto holds, read_holds(view_, context_.time_ms));
    auto own = std::ranges::find(holds, stored_.number, &RequestHold::number);
    if (own == holds.end()) own = holds.insert(own, {stored_.number});
    own->until_ms = context_.time_ms + review::kHoldMs;
    entries_.put(std::string(kHoldsKey), encode_holds(holds));
    return Unit{};
  }

  /// An ended request stays in the queue if that must cancel its item or update its source.
  Status end_in_queue() {
    BRAID_ASSIGN(auto holds, read_holds(view_, context_.time_ms));
    if (std::erase_if(
            holds, [this](const RequestHold& each) { return each.number == stored_.number; }) > 0)
      entries_.put(std::string(kHoldsKey), encode_holds(holds));
    if (stored_.queue != review::QueueState::kSentBack || stored_.state == review::State::kMerged) {
      stored_.queue = review::QueueState::kNone;
      stored_.queue_reason.clear();
      stored_.submitted.reset();
    }
    BRAID_ASSIGN(const auto home, entries_.get(home_key(stored_.source_branch)));
    const bool has_sequel =
        stored_.state == review::State::kMerged ? home.has_value() : stored_.item.has_value();
    return has_sequel ? queue_.insert(queue_key(stored_.number))
                      : queue_.erase(queue_key(stored_.number));
  }

  Result<StoredRequest> open() {
    BRAID_ASSIGN(const manifest::Branch* const source, branch_named("source"));
    BRAID_ASSIGN(const manifest::Branch* const target, branch_named("target"));
    const std::string pair = open_request_key(source->incarnation, target->incarnation);
    BRAID_ASSIGN(const std::uint64_t other, read_request_number(view_, pair));
    if (other != 0) {
      return Error(ErrorCode::already_exists, "these branches already have an open merge request")
          .with("request", other)
          .with("remedy", "use that request; it follows the new commits of its source");
    }
    BRAID_ASSIGN(const std::uint64_t last, read_request_number(view_, kLastRequestKey));
    const std::uint64_t number = commit::next_id(context_, kRequestCounter, last);
    BRAID_ASSIGN(const auto taken, entries_.get(request_key(number)));
    if (taken) {
      return Error(ErrorCode::read_set_changed, "another merge request has taken the number; retry")
          .with("member", "request number");
    }
    entries_.put(std::string(kLastRequestKey), encode_request_number(std::max(last, number)));
    BRAID_TRY(note_request_target(view_, target->incarnation, std::max(last, number), entries_));
    BRAID_TRY(note_opener(operation_, number, entries_));
    entries_.put(pair, encode_request_number(number));
    entries_.put(comment_key(number, 0),
                 encode_comment({.by = by_, .text = argument("description")}));
    return StoredRequest{{.number = number,
                          .title = argument("title"),
                          .source = source->name,
                          .target = target->name,
                          .opened = by_},
                         source->incarnation,
                         target->incarnation};
  }

  Status add_comment(review::Verdict verdict, std::optional<RowName> row = {}) {
    const std::string& text = argument("text");
    if (stored_.comment_count >= review::kCommentsMax)
      return text.empty() ? Status(Unit{}) : too_many("comments", review::kCommentsMax);
    const std::uint64_t id = commit::next_id(context_, "comment " + std::to_string(stored_.number),
                                             stored_.comment_count);
    stored_.comment_count = std::max(stored_.comment_count, id);
    comment_ = id;
    entries_.put(comment_key(stored_.number, id),
                 encode_comment({id, by_, present_.commit, verdict, text, std::move(row)}));
    return Unit{};
  }

  Status comment() {
    if (argument("id").empty()) return add_comment(review::Verdict::kNone);
    return add_comment(review::Verdict::kNone,
                       RowName{argument("type"), argument("id"), argument<bool>("is_edge")});
  }

  Status delete_comment() {
    BRAID_ASSIGN(review::Comment found,
                 read_comment(view_, stored_.number, argument<std::uint64_t>("comment")));
    comment_ = found.id;
    if (std::exchange(found.is_deleted, true)) return Unit{};
    found.text.clear();
    found.row.reset();
    entries_.put(comment_key(stored_.number, found.id), encode_comment(found));
    return Unit{};
  }

  Status judge(review::Verdict verdict) {
    const CommitId judged = commit_named("commit").value_or(CommitId{});
    if (const auto blocker = state_blocker(present_, judged)) return refusal_of(present_, *blocker);
    if (verdict == review::Verdict::kApprove && by_.principal == stored_.opened.principal) {
      return refusal_of(present_, {"own_request", "the author of a request cannot approve it",
                                   "ask another actor to review it"});
    }
    std::vector<review::Review>& reviews = stored_.reviews;
    std::erase_if(reviews, [&](const auto& each) { return each.by.principal == by_.principal; });
    if (verdict != review::Verdict::kWithdraw)
      reviews.push_back({by_, verdict, judged, commit_named("base")});
    if (reviews.size() > review::kReviewersMax) return too_many("reviewers", review::kReviewersMax);
    const auto* const identity =
        columnar::find_field_as<std::string>(operation_.arguments, "identity");
    BRAID_TRY(forget_identity(by_.principal));
    if (identity != nullptr) entries_.put(reviewer_key(stored_.number, by_.principal), *identity);
    return add_comment(verdict);
  }

  Status forget_identity(const std::string& principal) {
    BRAID_ASSIGN(const auto known, entries_.get(reviewer_key(stored_.number, principal)));
    if (known) entries_.remove(reviewer_key(stored_.number, principal));
    return Unit{};
  }

  Status end(review::State state) {
    for (const review::Review& each : stored_.reviews)
      BRAID_TRY(forget_identity(each.by.principal));
    BRAID_TRY(forget_opener(stored_.number, entries_));
    stored_ = present_;
    stored_.state = state;
    stored_.ended = by_;
    entries_.remove(open_request_key(stored_.source_branch, stored_.target_branch));
    return end_in_queue();
  }

  Status close() {
    if (const auto blocker = state_blocker(present_); blocker && !is_deletion())
      return refusal_of(present_, *blocker);
    present_.commit = commit_named("head");
    present_.base = commit_named("base");
    return end(review::State::kClosed);
  }

  // The engine sends it only with a merge of the target that had no conflict, or with a join
  // that nobody steered. A verdict already covers merging its commit with a target that has moved.
  Status update() {
    const auto& merged = facts_.merge;
    if (facts_.branch != stored_.source_branch)
      return Error(ErrorCode::bad_request, "the commit is not an update of this request");
    if (const auto blocker = state_blocker(present_)) return refusal_of(present_, *blocker);
    if (present_.commit != commit_named("head")) {
      return Error(ErrorCode::read_set_changed, "the source changed during the update")
          .with("member", "source branch");
    }
    if (merged && merged->base) present_.base = merged->base->id;
    count_reviews(present_);
    for (review::Review& each : present_.reviews) {
      if (merged ? !each.counts : each.commit != present_.commit) continue;
      each.commit = facts_.commit;
      if (merged && merged->fork.head) each.base = merged->fork.head->id;
    }
    stored_.reviews = present_.reviews;
    present_.commit = facts_.commit;
    return Unit{};
  }

  // The source and the base are taken from the record itself, so only what was approved is merged.
  // A merge of idle writes has neither, and names them in its arguments.
  Status merge(const std::optional<review::Protection>& protection) {
    const auto& merged = facts_.merge;
    std::optional<CommitId> source;
    if (merged) {
      if (merged->fork.head) source = merged->fork.head->id;
      if (merged->base) present_.base = merged->base->id;
    } else if (columnar::find_field(operation_.arguments, "idle_head") != nullptr) {
      source = commit_named("idle_head");
      present_.base = commit_named("idle_base");
    }
    if (!source || facts_.branch != stored_.target_branch)
      return Error(ErrorCode::bad_request, "the commit is not the merge of this request");
    if (const auto blocker = state_blocker(present_, source)) return refusal_of(present_, *blocker);
    count_reviews(present_);
    // Only the engine can tell who may approve. The comments keep the other approvals.
    std::erase_if(present_.reviews, [this](const review::Review& each) {
      return each.counts && each.verdict == review::Verdict::kApprove &&
             argument("approvers").find(each.by.principal) == std::string::npos;
    });
    present_.allowed_by = argument("allowed_by");
    const bool has_condition =
        protection && !stored_.needs_approval &&
        std::ranges::count(protection->conditions, present_.allowed_by, &review::Check::name) > 0;
    for (const review::Blocker& blocker : review_blockers(present_)) {
      if (!has_condition || blocker.reason != "approvals") return refusal_of(present_, blocker);
    }
    const auto& head = facts_.branches.find(stored_.target_branch)->head;
    const bool has_moved =
        (head ? std::optional(head->id) : std::nullopt) != commit_named("checked");
    if (protection_digest(protection) != Value(argument("protection")) ||
        (has_moved && !(present_.checks.empty() && present_.allowed_by.empty()))) {
      return Error(ErrorCode::read_set_changed,
                   "the target or its protection changed during the checks")
          .with("member", "target branch");
    }
    present_.merge_commit = facts_.commit;
    return end(review::State::kMerged);
  }

  const DomainRequest& operation_;
  const commit::DecideContext& context_;
  const commit::DomainView& view_;
  const commit::CommitFacts& facts_;
  review::Signature by_;
  EntryBuffer entries_;
  OrderedSet queue_;
  bool emits_event_ = true;
  /// What is written back, and the same after bring_up_to_date().
  StoredRequest stored_;
  StoredRequest present_;
  std::optional<std::uint64_t> comment_;
};

class ReviewHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return commit::kReviewDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }

  Status validate(const DomainRequest& request) const override {
    DomainRequest required = request;
    Value::Object& arguments = required.arguments;
    while (!arguments.names.empty() &&
           base::is_one_of(arguments.names.back(), {kSubjectsArgument, kObjectionsArgument,
                                                    kLiftedArgument, "idle_head", "idle_base"})) {
      arguments.names.pop_back();
      arguments.values.pop_back();
    }
    return validate_required(required);
  }

  // The engine appends `head`, `base`, `identity` and `restricted` later, because they do not
  // identify a retry.
  static Status validate_required(const DomainRequest& request) {
    using enum Parameter::Type;
    const auto text = [](std::string_view called, std::size_t limit = review::kTextBytesMax) {
      return Parameter{called, kText, limit};
    };
    const Parameter number{"request", kCount};
    const std::string& what = request.operation;
    const Parameter title = text("title", review::kTitleBytesMax);
    const Parameter epoch{"epoch", kCount};
    const bool has_item = columnar::find_field(request.arguments, "epoch") != nullptr;
    if (what == "open" && has_item)
      return check_arguments(request, {text("source"), text("target"), title, text("description"),
                                       text("tenant"), text("id"), epoch});
    if (what == "open" && request.arguments.names.size() > 4)
      return check_arguments(
          request,
          {text("source"), text("target"), title, text("description"), {"needs_approval", kFlag}});
    if (what == "open")
      return check_arguments(request, {text("source"), text("target"), title, text("description")});
    if (what == "comment") {
      return check_arguments(request,
                             {number, text("text"), text("type"), text("id"), {"is_edge", kFlag}});
    }
    if (what == "approve" || what == "reject" || what == "withdraw")
      return check_arguments(request, {number, text("commit"), text("text")});
    if (what == "delete_comment") return check_arguments(request, {number, {"comment", kCount}});
    if (what == "close" && request.arguments.names.size() > 1)
      return check_arguments(request, {number, text("head"), text("base"), {"if_open", kFlag}});
    if (what == "close") return check_arguments(request, {number});
    if (what == "update") return check_arguments(request, {number, text("head")});
    if (what == "merge")
      return check_arguments(request, {number, text("checked"), text("protection"),
                                       text("approvers"), text("allowed_by")});
    if (what == "submit" && has_item)
      return check_arguments(request, {number, text("commit"), text("tenant"), text("id"), epoch});
    if (what == "submit") return check_arguments(request, {number, text("commit")});
    if (what == "hold" || what == "doubt") return check_arguments(request, {number});
    const Parameter seen{"seen", kCount};
    if (what == "dequeue") return check_arguments(request, {number, seen});
    if (what == "refer" || what == "postpone")
      return check_arguments(request, {number, seen, text("commit"), text("reason"), text("text")});
    if (what == "send_back")
      return check_arguments(request, {number,
                                       seen,
                                       text("commit"),
                                       text("reason"),
                                       text("text"),
                                       text("base"),
                                       {"closes", kFlag}});
    if (what == "requeue")
      return check_arguments(request, {text("branch"), {"protected_at", kCount}});
    if (what == "rules") return check_arguments(request, {{"types", kBytes, kTransactionBytesMax}});
    if (what == "home") return check_arguments(request, {text("branch")});
    if (what == "unprotect") return check_arguments(request, {text("branch")});
    if (what != "protect") return unknown_operation(request);
    const Parameter protection{"protection", kBytes, kTransactionBytesMax};
    if (request.arguments.names.size() == 2)
      return check_arguments(request, {text("branch"), protection});
    return check_arguments(
        request, {text("branch"), protection, {"self_approval", kFlag}, {"dropped", kList}});
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    if (context.facts != nullptr) return ReviewDecider(request, context).decide();
    return Error(ErrorCode::denied, "only the engine changes this domain")
        .with("domain", request.domain);
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    const Value* const entries = columnar::find_field(effect, commit::kSecretField);
    return EntryBuffer::apply(scope, {{"entries"}, {entries == nullptr ? Value() : *entries}},
                              writes);
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return unknown_operation(request).with("remedy", "use the functions of review.h");
  }
};

}  // namespace

const commit::DomainHandler* review_handler() {
  static const ReviewHandler handler;
  return &handler;
}

DomainRequest request_operation(std::string_view name, std::uint64_t number, Value::Object others) {
  others.names.insert(others.names.begin(), "request");
  others.values.insert(others.values.begin(), number);
  return {review::kDomain, std::string(name), std::string(kRequestScope), std::move(others)};
}

Value commit_argument(const std::optional<CommitId>& commit) {
  return commit ? commit->to_string() : std::string();
}

Value protection_digest(const std::optional<review::Protection>& protection) {
  return protection ? base::hex_of(base::sha256(encode_protection(*protection))) : std::string();
}

}  // namespace braid::domain
