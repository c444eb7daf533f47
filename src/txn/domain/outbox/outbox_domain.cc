// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/outbox/outbox_domain.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/fields.h"
#include "storage/manifest/branch.h"
#include "txn/commit/promise.h"
#include "txn/domain/arguments.h"
#include "txn/domain/timers.h"

namespace braid::domain {
namespace {

std::optional<Sequence> sequence_in(const Value::Object& fields, std::string_view name) {
  const auto* const value = columnar::find_field_as<std::uint64_t>(fields, name);
  return value == nullptr ? std::nullopt : std::optional(Sequence{*value});
}

Status check_positive_up_to(const DomainRequest& request, const char* name, std::uint64_t limit) {
  const std::uint64_t value = argument<std::uint64_t>(request, name);
  if (value >= 1 && value <= limit) return Unit{};
  return Error(ErrorCode::bad_request, fmt::format("{} must be from 1 to {}", name, limit))
      .with("argument", name)
      .with("actual", value);
}

Status check_one_stream(const DomainRequest& request) {
  if (argument<std::string>(request, "branch").empty() ||
      argument<std::string>(request, "domain").empty()) {
    return Unit{};
  }
  return Error(ErrorCode::bad_request, "a consumer reads a branch or a domain, but not both");
}

/// Decides one operation on one consumer.
class ConsumerDecider {
 public:
  ConsumerDecider(const DomainRequest& request, const commit::DecideContext& context)
      : request_(request), context_(context) {}

  Result<commit::Decision> claim() {
    if (columnar::find_field(request_.arguments, "restart") != nullptr) return restart();
    BRAID_ASSIGN(const Consumer seen, load_proposed());
    BRAID_TRY(check_claimable(consumer_, request_.scope, context_));  // C27
    if (consumer_.lease.epoch != seen.lease.epoch || consumer_.cursor != seen.cursor)
      return changed();
    const auto dead_letter = sequence_in(request_.arguments, "dead_letter");
    if (dead_letter) add_dead_letter(*dead_letter);
    const auto through = sequence_in(request_.arguments, "through");
    consumer_.lease.release();
    if (through) {
      ++consumer_.attempts;
      consumer_.lease.grant(commit::start_ms(context_, context_.time_ms),
                            argument<std::uint64_t>(request_, "lease_ms"));
      set(kLeaseEntry, argument<Value::Object>(request_, "lease"));
    }
    commit::Decision decision = finish();
    decision.result =
        columnar::make_fields({{"consumer", to_fields(consumer_)},
                               {"through", through.value_or(consumer_.cursor).value},
                               {"dead_letter", dead_letter ? Value(dead_letter->value) : Value()}});
    return decision;
  }

  Result<commit::Decision> ack() {
    BRAID_ASSIGN(consumer_, get_consumer(context_.view, request_.scope));
    const auto through = sequence_in(request_.arguments, "through");
    if (consumer_.acked_epoch != 0 && consumer_.acked_epoch == epoch() &&
        (through ? *through == consumer_.cursor : consumer_.acked_all)) {
      if (argument<bool>(request_, "may_repeat")) return commit::Decision{{}, result(), false};
      return stale("these events are already acknowledged");
    }
    BRAID_ASSIGN(const LeasedEvents lease, valid_lease());
    const std::string& digest = argument<std::string>(request_, "digest");
    if (!digest.empty() && digest != lease.digest) {
      return stale("the digest does not match the leased events");
    }
    const Sequence last = through.value_or(lease.bounds.back());
    if (last <= consumer_.cursor) return gap("the cursor is already past this event", last);
    if (lease.lower_bound(last) != last) return gap("the event is not part of the lease", last);
    const auto first = sequence_in(request_.arguments, "first");
    if (first && first != lease.lower_bound(consumer_.cursor.next())) {
      return gap("the event is not the first unacknowledged one", *first);
    }
    consumer_.move_cursor(last);
    consumer_.acked_epoch = epoch();
    consumer_.acked_all = last == lease.bounds.back();
    if (consumer_.acked_all) consumer_.lease.release();
    return finish();
  }

  Result<commit::Decision> release() {
    BRAID_ASSIGN(consumer_, get_consumer(context_.view, request_.scope));
    BRAID_ASSIGN(const LeasedEvents lease, valid_lease());
    consumer_.lease.release();
    consumer_.reason = argument<std::string>(request_, "reason");
    const auto first = lease.lower_bound(consumer_.cursor.next());
    if (first && argument<bool>(request_, "dead_letter")) add_dead_letter(*first);
    return finish();
  }

  Result<commit::Decision> rewind() {
    BRAID_TRY(load_proposed());
    const Sequence cursor{argument<std::uint64_t>(request_, "cursor")};
    if (cursor > consumer_.cursor && !argument<bool>(request_, "skip")) {
      return gap("moving the cursor forward would skip events", cursor,
                 "if that is intended, use <skip>"_refs);
    }
    BRAID_ASSIGN(const auto letters, list_dead_letters(context_.view, request_.scope, cursor, 0));
    for (const auto& letter : letters) set(dead_letter_entry(letter.event.sequence), Value());
    consumer_.dead_letters -= letters.size();
    consumer_.move_cursor(cursor);
    consumer_.lease.revoke();
    return finish();
  }

  Result<commit::Decision> drop() {
    BRAID_ASSIGN(consumer_, get_consumer(context_.view, request_.scope));
    BRAID_TRY(context_.view.scan(request_.scope, {}, [this](std::string_view entry, auto) {
      set(entry, Value());
      return true;
    }));
    return commit::Decision{std::move(effect_), result(), false};
  }

 private:
  std::uint64_t epoch() const { return argument<std::uint64_t>(request_, "epoch"); }

  /// Writes the lease entry again, because its commit tells when the lease began.
  Result<commit::Decision> restart() {
    BRAID_ASSIGN(consumer_, get_consumer(context_.view, request_.scope));
    BRAID_ASSIGN(const Lease lease, current_lease(consumer_, request_.scope, context_));
    if (lease.until_ms == consumer_.lease.until_ms) return commit::Decision{{}, result(), false};
    consumer_.lease = lease;
    BRAID_ASSIGN(const LeasedEvents events, get_lease(context_.view, request_.scope));
    set(kLeaseEntry, to_fields(events));
    return finish();
  }

  /// Loads or creates the consumer, and returns it as the proposal saw it.
  Result<Consumer> load_proposed() {
    const auto* const fields = columnar::find_field_as<Value::Object>(request_.arguments, "seen");
    if (fields == nullptr) {
      return Error(ErrorCode::unsupported, "a claim or rewind cannot be part of a transaction")
          .with("remedy", "call outbox::claim() or outbox::rewind()");
    }
    BRAID_ASSIGN(Consumer seen, consumer_of(*fields));
    BRAID_ASSIGN(const auto stored, find_consumer(context_.view, request_.scope));
    consumer_ = stored.value_or(seen);
    if (consumer_.stream != seen.stream || consumer_.incarnation != seen.incarnation) {
      return changed();
    }
    return seen;
  }

  Result<LeasedEvents> valid_lease() const {  // C27
    BRAID_ASSIGN(const Lease lease, current_lease(consumer_, request_.scope, context_));
    if (const auto refusal = lease.refusal(epoch(), context_.time_ms)) {
      return stale(std::string(*refusal));
    }
    return get_lease(context_.view, request_.scope);
  }

  void add_dead_letter(Sequence sequence) {
    set(dead_letter_entry(sequence), dead_letter_fields(consumer_, context_.time_ms));
    ++consumer_.dead_letters;
    consumer_.move_cursor(sequence);
  }

  void set(std::string_view entry, Value value) {
    columnar::append_field(effect_, entry, std::move(value));
  }
  Value::Object result() const {
    return columnar::make_fields({{"cursor", consumer_.cursor.value}});
  }
  commit::Decision finish() {
    set(kConsumerEntry, to_fields(consumer_));
    return {std::move(effect_), result(), false};
  }

  Error changed() const {
    return Error(ErrorCode::busy, "another worker changed the consumer during this call")
        .with("consumer", request_.scope);
  }
  Error stale(std::string message) const {
    return Error(ErrorCode::stale_outbox_lease, std::move(message))
        .with("consumer", request_.scope)
        .with("epoch", epoch())
        .with("current_epoch", consumer_.lease.epoch)
        .with("remedy", "discard the batch and claim again");
  }
  Error gap(std::string message, Sequence sequence,
            std::string remedy = "acknowledge the claimed events in order") const {
    return Error(ErrorCode::outbox_order_gap, std::move(message))
        .with("consumer", request_.scope)
        .with("cursor", consumer_.cursor.value)
        .with("sequence", sequence.value)
        .with("remedy", std::move(remedy));
  }

  const DomainRequest& request_;
  const commit::DecideContext& context_;
  Consumer consumer_;
  Value::Object effect_;
};

// Each field of an effect sets the entry of that name to an object, or removes it if it is null.
class OutboxHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return outbox::kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }

  Status validate(const DomainRequest& request) const override {
    using enum Parameter::Type;
    constexpr Parameter kBranch{"branch", kText, manifest::kBranchNameBytesMax};
    constexpr Parameter kDomain{"domain", kText, kScopeBytesMax};
    constexpr Parameter kEpoch{"epoch", kCount};
    if (request.operation == "claim") {
      BRAID_TRY(check_arguments(
          request,
          {kBranch, kDomain, {"limit", kCount}, {"lease_ms", kCount}, {"attempts_max", kCount}}));
      BRAID_TRY(check_positive_up_to(request, "limit", outbox::kClaimEventsMax));
      BRAID_TRY(check_positive_up_to(request, "lease_ms", outbox::kLeaseMsMax));
      return check_one_stream(request);
    }
    if (request.operation == "ack") {
      return check_arguments(request, {kEpoch,
                                       {"through", kCount, 0, true},
                                       {"first", kCount, 0, true},
                                       {"digest", kText, 2 * sizeof(base::Digest)},
                                       {"may_repeat", kFlag}});
    }
    if (request.operation == "release") {
      return check_arguments(
          request, {kEpoch, {"reason", kText, outbox::kReasonBytesMax}, {"dead_letter", kFlag}});
    }
    if (request.operation == "delete") return check_arguments(request, {});
    if (request.operation != "rewind") return unknown_operation(request);
    BRAID_TRY(
        check_arguments(request, {kBranch, kDomain, {"to", kCount, 0, true}, {"skip", kFlag}}));
    return check_one_stream(request);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    ConsumerDecider decider(request, context);
    if (request.operation == "claim") return decider.claim();
    if (request.operation == "ack") return decider.ack();
    if (request.operation == "delete") return decider.drop();
    return request.operation == "release" ? decider.release() : decider.rewind();
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    for (std::size_t i = 0; i < effect.names.size(); ++i) {
      if (const auto* const fields = effect.values[i].as<Value::Object>()) {
        base::ByteWriter writer;
        columnar::put_fields(writer, *fields);
        writes.put(scope, effect.names[i], writer.view());
      } else if (effect.values[i].is_null()) {
        writes.remove(scope, effect.names[i]);
      } else {
        return Error(ErrorCode::corrupt, "an effect of the outbox domain cannot be read");
      }
    }
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return unknown_operation(request);
  }
};

}  // namespace

const commit::DomainHandler* outbox_handler() {
  static const OutboxHandler handler;
  return &handler;
}

Result<Lease> current_lease(const Consumer& consumer, std::string_view name,
                            const commit::DecideContext& context) {
  BRAID_ASSIGN(const auto corrected,
               correct_timer(context, name, kLeaseEntry, {consumer.lease.until_ms}));
  return corrected ? Lease{consumer.lease.epoch, corrected->due_ms} : consumer.lease;
}

Status check_claimable(const Consumer& consumer, std::string_view name,
                       const commit::DecideContext& context) {
  BRAID_ASSIGN(const Lease lease, current_lease(consumer, name, context));
  if (!lease.is_live(context.time_ms)) return Unit{};
  return Error(ErrorCode::busy, "the consumer already has a lease")
      .with("consumer", std::string(name))
      .with("epoch", consumer.lease.epoch)
      .with("expires_in_ms", static_cast<std::uint64_t>(lease.until_ms - context.time_ms))
      .with("remedy", "acknowledge or release the lease, or wait until it expires");
}

Result<ClaimResult> claim_result_of(const Value::Object& result) {
  const auto* const fields = columnar::find_field_as<Value::Object>(result, "consumer");
  const auto through = sequence_in(result, "through");
  if (fields == nullptr || !through) {
    return Error(ErrorCode::corrupt, "the receipt of a claim cannot be read");
  }
  BRAID_ASSIGN(const Consumer consumer, consumer_of(*fields));
  ClaimResult claim{{}, consumer.cursor, *through};
  claim.batch.dead_letter = sequence_in(result, "dead_letter");
  if (claim.through == claim.cursor) return claim;
  claim.batch.epoch = consumer.lease.epoch;
  claim.batch.lease_until_ms = consumer.lease.until_ms;
  claim.batch.attempt = consumer.attempts;
  return claim;
}

}  // namespace braid::domain
