// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/work/work_domain.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/util/assert.h"
#include "base/value/fields.h"
#include "txn/commit/promise.h"
#include "txn/domain/arguments.h"
#include "txn/domain/work/item_store.h"
#include "txn/domain/work/work_requests.h"

namespace braid::work {
namespace {

// How many overdue items of each kind one operation processes under the sequencer's lock.
constexpr std::uint64_t kOverdueStepsMax = 100;

bool is_permitted(State from, State to) {
  using enum State;
  if (is_final(from)) return false;
  if (from == to || to == kReady || to == kCancelled || to == kDeadLetter) return true;
  if (to == kLeased) return from == kReady;
  return from == kLeased || from == kRunning || (from == kSubmitted && to == kSucceeded);
}

/// Whether an attempt runs alone in its queue, because the merge queue has sent the item back twice
/// or it is the last one.
bool runs_alone(const Item& item, std::uint64_t attempt) {
  return item.reason.starts_with(kSentBack) &&
         attempt >= std::min<std::uint64_t>(3, item.max_attempts);
}

bool matches_filter(const Item& item, const ClaimOptions& filter) {
  return (filter.queue.empty() || filter.queue == item.queue) &&
         (filter.resource_class.empty() || filter.resource_class == item.resource_class) &&
         (filter.fairness_group.empty() || filter.fairness_group == item.fairness_group);
}

Value optional_time(std::int64_t time_ms) {
  return time_ms == 0 ? Value() : Value(DateTime{time_ms});
}

Value::Object item_result(const Item& item) {
  return columnar::make_fields({{"id", item.id},
                                {"state", std::string(name_of(item.state))},
                                {"attempt", item.attempt},
                                {"epoch", item.epoch},
                                {"lease_until", optional_time(item.lease_until_ms)},
                                {"not_before", optional_time(item.not_before_ms)}});
}

/// Without an item, all fields but the outcome are null.
Value::Object claim_result(const char* outcome, const Item& item = {}) {
  Value::Object result = columnar::make_fields({{"outcome", Value()},
                                                {"id", item.id},
                                                {"queue", item.queue},
                                                {"payload", item.payload},
                                                {"attempt", item.attempt},
                                                {"epoch", item.epoch},
                                                {"lease_until", DateTime{item.lease_until_ms}}});
  if (item.id.empty()) result.values.assign(result.names.size(), Value());
  result.values.front() = outcome;
  return result;
}

/// Decides one operation.
class WorkDecider {
 public:
  WorkDecider(std::string_view tenant, const commit::DecideContext& context)
      : store_(context.view, tenant), timers_(store_.timers(context)), context_(context) {}

  Result<commit::Decision> decide(const Operation& operation) {
    BRAID_ASSIGN(now_ms_, timers_.begin());
    start_ms_ = commit::start_ms(context_, now_ms_);
    due_ms_ = operation.kind == Operation::Kind::kClaim ? now_ms_ : start_ms_;
    BRAID_ASSIGN(Value::Object result, dispatch(operation));
    timers_.save();
    Value::Object states;
    bool emits_event =
        operation.kind == Operation::Kind::kSubmit || operation.kind == Operation::Kind::kFinish;
    for (const auto& [number, change] : changes_) {
      columnar::append_field(states, change.id, std::string(name_of(change.state)));
      emits_event = emits_event || is_final(change.state);
    }
    columnar::append_field(result, "changed_work_item_ids",
                           Value::List(states.names.begin(), states.names.end()));
    return commit::Decision{store_.effect(columnar::make_fields({{"states", std::move(states)}})),
                            std::move(result), emits_event};
  }

 private:
  struct Change {
    std::string id;
    State state = State::kSubmitted;
  };

  Result<Value::Object> dispatch(const Operation& operation) {
    using enum Operation::Kind;
    if (operation.kind == kClaim) return claim(operation.claim);
    if (operation.kind == kPrune) return prune(operation.numbers);
    StoredItem item;
    if (operation.kind == kSubmit) {
      for (const NewItem& submitted : operation.items) {
        BRAID_ASSIGN(item, submit(submitted));
      }
      return operation.items.size() == 1 ? item_result(item) : Value::Object();
    }
    BRAID_ASSIGN(item, store_.find(operation.ticket.id));
    BRAID_TRY(store_.correct_times(item, timers_));
    if (operation.kind == kSettle) {
      BRAID_TRY(settle(item, operation));
    } else {
      BRAID_TRY(operation.kind == kCancel ? cancel(item, operation.finish.reason)
                                          : use_lease(item, operation));
    }
    if (is_final(item.state) && item.notified < item.dependants) BRAID_TRY(notify_dependants());
    return item_result(item);
  }

  Result<StoredItem> submit(const NewItem& submitted) {
    StoredItem item;
    static_cast<NewItem&>(item) = submitted;
    if (item.id.empty()) item.id = new_id();
    item.created_ms = now_ms_;
    item.not_before_ms = after(item.delay_ms);
    if (item.deadline_after_ms != 0) item.deadline_ms = after(item.deadline_after_ms);
    BRAID_TRY(store_.add(item));
    bool is_blocked = false;
    for (const std::string& id : submitted.depends_on) {
      // The new item has not been saved, so it cannot depend on itself, and no cycle can form.
      Result<StoredItem> dependency = store_.find(id);
      if (!dependency && dependency.error().code() == ErrorCode::not_found) {
        return Error(ErrorCode::not_found, "a dependency of the work item does not exist")
            .with("dependency", id)
            .with("remedy", "submit each item after the items that it depends on");
      }
      if (!dependency) return dependency.error();
      if (is_final(dependency->state)) {
        is_blocked = is_blocked || dependency->state != State::kSucceeded;
      } else {
        ++item.pending_dependencies;
        BRAID_TRY(store_.add_dependant(*std::move(dependency), item.number));
      }
    }
    BRAID_TRY(follow_dependencies(item, is_blocked));
    return item;
  }

  Result<Value::Object> claim(const ClaimOptions& options) {
    BRAID_TRY(store_.correct_suspects(timers_, kOverdueStepsMax));
    is_behind_ = timers_.has_more_suspects();
    if (options.id.empty()) {
      BRAID_TRY(refresh_due(Schedule::kLeases));
      BRAID_TRY(refresh_due(Schedule::kTimers));
    } else {
      BRAID_ASSIGN(StoredItem named, store_.find(options.id));
      if (matches_filter(named, options)) BRAID_TRY(refresh(named));
    }
    BRAID_TRY(notify_dependants());
    BRAID_ASSIGN(const bool is_full, store_.has_live_leases(options.max_tenant_in_flight, now_ms_));
    if (is_full) return claim_result("tenant_quota");
    BRAID_ASSIGN(std::optional<StoredItem> item, select(options));
    if (!item) return claim_result(is_behind_ ? "catching_up" : "empty");
    domain::Lease lease = item->lease();
    lease.grant(start_ms_, options.lease_ms);
    item->set_lease(lease);
    ++item->attempt;
    BRAID_TRY(move_to(*item, State::kLeased));
    return claim_result("claimed", *item);
  }

  Result<std::optional<StoredItem>> select(const ClaimOptions& options) {
    StoredItem item;
    if (options.id.empty()) {
      BRAID_ASSIGN(const auto number, store_.first_ready(options));
      if (!number) return std::optional<StoredItem>();
      BRAID_ASSIGN(item, store_.get(*number));
    } else {
      BRAID_ASSIGN(item, store_.find(options.id));
    }
    // A late item can still be ready if more timers were due than one claim processes.
    if (item.state != State::kReady || item.not_before_ms != 0 || is_late(item) ||
        !matches_filter(item, options)) {
      return std::optional<StoredItem>();
    }
    BRAID_ASSIGN(const bool waits, waits_for_turn(item));
    return waits ? std::nullopt : std::optional(std::move(item));
  }

  Result<bool> waits_for_turn(const Item& item) {
    BRAID_ASSIGN(const Counts counts, store_.counts({item.queue}));
    const std::uint64_t running = counts[static_cast<std::size_t>(State::kLeased)] +
                                  counts[static_cast<std::size_t>(State::kRunning)];
    if (running == 0 || runs_alone(item, item.attempt + 1)) return running > 0;
    if (running > 1) return false;
    BRAID_ASSIGN(const auto numbers, store_.due(Schedule::kLeases, INT64_MAX, UINT64_MAX));
    for (const std::uint64_t number : numbers) {
      BRAID_ASSIGN(const StoredItem other, store_.get(number));
      if (other.queue == item.queue) return runs_alone(other, other.attempt);
    }
    return false;
  }

  Status settle(StoredItem& item, const Operation& operation) {
    if (!awaits_merge(item, operation.ticket.epoch))
      return refuse(ErrorCode::precondition_failed, "the work item does not wait for this merge",
                    item);
    item.reason = operation.finish.reason;
    if (operation.finish.outcome == Finish::Outcome::kRetry) return retry_at(item, 0);
    return move_to(item, operation.finish.outcome == Finish::Outcome::kSucceeded
                             ? State::kSucceeded
                             : State::kCancelled);
  }

  /// Renews, defers or finishes.
  Status use_lease(StoredItem& item, const Operation& operation) {
    domain::Lease lease = item.lease();
    if (const auto refusal = lease.refusal(operation.ticket.epoch, now_ms_)) {
      return refuse(ErrorCode::stale_fence, *refusal, item)
          .with("epoch", operation.ticket.epoch)
          .with("current_epoch", item.epoch)
          .with("remedy", "stop working on the item");
    }
    if (operation.kind == Operation::Kind::kRenew) {
      lease.renew(start_ms_, operation.duration_ms);
      item.set_lease(lease);
      return move_to(item, State::kRunning);
    }
    lease.release();
    item.set_lease(lease);
    item.reason = operation.finish.reason;
    if (operation.kind == Operation::Kind::kDefer) {
      --item.attempt;
      return retry_at(item, after(operation.duration_ms));
    }
    item.result = operation.finish.result;
    if (operation.kind == Operation::Kind::kAwait) return move_to(item, State::kSubmitted);
    switch (operation.finish.outcome) {
      case Finish::Outcome::kSucceeded: return move_to(item, State::kSucceeded);
      case Finish::Outcome::kFailed: return move_to(item, State::kFailed);
      case Finish::Outcome::kCancelled: return move_to(item, State::kCancelled);
      case Finish::Outcome::kRetry: break;
    }
    return retry_at(item, start_ms_ + backoff_ms(item));
  }

  Status cancel(StoredItem& item, const std::string& reason) {
    if (item.state == State::kCancelled) return Unit{};
    if (is_final(item.state))
      return refuse(ErrorCode::precondition_failed, "the work item has already ended", item);
    if (item.lease().is_live(now_ms_)) {
      return refuse(ErrorCode::busy, "a worker holds the lease of the work item", item)
          .with("expires_in_ms", static_cast<std::uint64_t>(item.lease_until_ms - now_ms_))
          .with("remedy", "stop the worker, or wait until its lease ends");
    }
    revoke(item, reason);
    return move_to(item, State::kCancelled);
  }

  Result<Value::Object> prune(const std::vector<std::uint64_t>& numbers) {
    std::uint64_t count = 0;
    for (const std::uint64_t number : numbers) {
      const Result<StoredItem> item = store_.get(number);
      if (!item && item.error().code() == ErrorCode::not_found) continue;
      if (!item) return item.error();
      BRAID_ASSIGN(const bool is_pruned, store_.prune(*item));
      count += is_pruned ? 1 : 0;
    }
    return columnar::make_fields({{"pruned", count}});
  }

  Status refresh_due(Schedule schedule) {
    BRAID_ASSIGN(const auto numbers, store_.due(schedule, now_ms_, kOverdueStepsMax));
    is_behind_ = is_behind_ || numbers.size() == kOverdueStepsMax;
    for (const std::uint64_t number : numbers) {
      BRAID_ASSIGN(StoredItem item, store_.get(number));
      BRAID_TRY(refresh(item));
    }
    return Unit{};
  }

  /// Makes the transitions that follow from the time alone.
  Status refresh(StoredItem& item) {
    BRAID_TRY(store_.correct_times(item, timers_));
    if (is_final(item.state) || item.lease().is_live(now_ms_) || awaits_merge(item, item.epoch))
      return Unit{};
    if (item.lease().is_expired(now_ms_)) {
      // One expiry usually means that a worker died. After that, the item may be the cause.
      const std::int64_t due_ms = item.lease_until_ms + (item.attempt > 1 ? backoff_ms(item) : 0);
      revoke(item, "lease_expired");
      return retry_at(item, due_ms);
    }
    const bool is_due = item.not_before_ms != 0 && item.not_before_ms <= now_ms_;
    return is_due || is_late(item) ? wait_in(item, item.state) : Status(Unit{});
  }

  Status notify_dependants() {
    for (std::uint64_t step = 0; step < kOverdueStepsMax; ++step) {
      BRAID_ASSIGN(const auto numbers, store_.due(Schedule::kEnded, now_ms_, 1));
      if (numbers.empty()) return Unit{};
      BRAID_ASSIGN(StoredItem ended, store_.get(numbers.front()));
      BRAID_ASSIGN(StoredItem dependant, store_.take_dependant(ended));
      BRAID_TRY(store_.save(ended));
      if (dependant.state != State::kSubmitted) continue;
      BRAID_TRY(store_.correct_times(dependant, timers_));
      --dependant.pending_dependencies;
      BRAID_TRY(follow_dependencies(dependant, ended.state != State::kSucceeded));
    }
    is_behind_ = true;
    return Unit{};
  }

  Status follow_dependencies(StoredItem& item, bool has_unsuccessful) {
    if (has_unsuccessful && !item.run_anyway) {
      item.reason = "dependency_failed";
      return move_to(item, State::kCancelled);
    }
    return wait_in(item, item.pending_dependencies == 0 ? State::kReady : State::kSubmitted);
  }

  Status retry_at(StoredItem& item, std::int64_t time_ms) {
    if (item.attempt >= item.max_attempts) return move_to(item, State::kDeadLetter);
    item.not_before_ms = time_ms;
    return wait_in(item, State::kReady);
  }

  Status wait_in(StoredItem& item, State state) {
    if (!is_late(item)) return move_to(item, state);
    item.reason = "deadline_exceeded";
    return move_to(item, State::kDeadLetter);
  }

  Status move_to(StoredItem& item, State state) {
    BRAID_ASSERT(is_permitted(item.state, state));
    item.state = state;
    item.updated_ms = now_ms_;
    if (is_final(state) || item.not_before_ms <= due_ms_) item.not_before_ms = 0;
    changes_[item.number] = {item.id, state};
    return store_.save(item);
  }

  std::string new_id() {
    std::array<std::uint8_t, 10> bytes = {};
    context_.random.fill(bytes.data(), bytes.size());
    constexpr std::uint64_t kTimeMask = (std::uint64_t{1} << 48U) - 1;
    return Ulid::make(static_cast<std::uint64_t>(start_ms_) & kTimeMask, bytes).to_string();
  }
  static void revoke(StoredItem& item, std::string_view reason) {
    domain::Lease lease = item.lease();
    lease.revoke();
    item.set_lease(lease);
    item.reason = reason;
  }
  static Error refuse(ErrorCode code, std::string_view message, const Item& item) {
    return Error(code, std::string(message))
        .with("id", item.id)
        .with("state", std::string(name_of(item.state)));
  }
  bool is_late(const Item& item) const {
    return item.deadline_ms != 0 && item.deadline_ms <= now_ms_;
  }
  std::int64_t after(std::uint64_t duration_ms) const {
    return start_ms_ + static_cast<std::int64_t>(duration_ms);
  }
  std::int64_t backoff_ms(const Item& item) {
    return domain::Backoff{item.backoff_ms, item.max_backoff_ms}.delay_ms(item.attempt,
                                                                          context_.random);
  }

  ItemStore store_;
  domain::IndexedTimers timers_;
  std::int64_t now_ms_ = 0;
  std::int64_t start_ms_ = 0;
  /// A delay that ends after this time keeps its timer, and the next claim ends it.
  std::int64_t due_ms_ = 0;
  const commit::DecideContext& context_;
  std::map<std::uint64_t, Change> changes_;
  /// Overdue items may remain.
  bool is_behind_ = false;
};

class WorkHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }

  Status validate(const DomainRequest& request) const override {
    return validate_operation(request);
  }
  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    BRAID_ASSIGN(const Operation operation, parse_operation(request));
    return WorkDecider(request.scope, context).decide(operation);
  }
  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    return domain::EntryBuffer::apply(scope, effect, writes);
  }
  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return domain::unknown_operation(request);
  }
};

}  // namespace
}  // namespace braid::work

const braid::commit::DomainHandler* braid::domain::work_handler() {
  static const work::WorkHandler handler;
  return &handler;
}
