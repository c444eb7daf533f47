// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/job/job_domain.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "txn/commit/effect_secret.h"
#include "txn/commit/record_time.h"
#include "txn/domain/arguments.h"
#include "txn/domain/lease.h"

namespace braid::domain {
namespace {

constexpr std::size_t kCursorKeyBytes = 32;

Result<job::JobId> job_id_of(const DomainRequest& request) {
  const job::JobId id{base::leading_number<std::uint64_t>(request.scope)};
  if (std::to_string(id.value) == request.scope) return id;
  return Error(ErrorCode::bad_request, "the scope is not a job id").with("scope", request.scope);
}

bool is_dated_in_future(const job::Job& current, const commit::DecideContext& context) {
  return current.updated_ms > context.time_ms + log::kClockSkewMs;
}

Result<bool> has_live_job_lease(const job::Job& current, const commit::DecideContext& context) {
  if (!Lease{current.token, current.lease_until_ms}.is_live(context.time_ms)) return false;
  if (!is_dated_in_future(current, context) || context.times == nullptr) return true;
  // Only the length of such a lease is known.
  BRAID_ASSIGN(const bool has_expired,
               context.times->has_elapsed(current.lease_until_ms - current.updated_ms));
  return !has_expired;
}

/// The one function that permits transitions. Requires: the request's token has been checked.
Result<job::State> next_job_state(const job::Job& current, std::string_view operation,
                                  const commit::DecideContext& context) {
  using enum job::State;
  if (operation == "resume" && current.state != kSucceeded) return kSubmitted;
  if (operation == "cancel" && current.state == kCancelled) return kCancelled;
  if (has_ended(current.state)) return job_has_ended(current);
  if (operation == "cancel") return kCancelled;
  if (operation == "fail") return kFailed;
  if (operation == "publish") return kSucceeded;
  if (operation == "prepare") return kPublishing;
  if (operation == "renew") return current.state;
  BRAID_ASSIGN(const bool is_held, has_live_job_lease(current, context));
  if (!is_held) return kRunning;
  return Error(ErrorCode::busy, "another worker holds the job's lease")
      .with("job", current.id.value)
      .with("state", std::string(state_name(current.state)))
      .with("lease_until", columnar::to_text(DateTime{current.lease_until_ms}))
      .with("remedy", "wait for the lease to expire, or revoke it with \"<@job resume>\""_refs)
      .because(ErrorReason::kWrongJobState);
}

Result<commit::Decision> decide_new_job(const Value::Object& pinned,
                                        const commit::DecideContext& context) {
  BRAID_ASSIGN(JobRecord record, job_from_fields(pinned));
  BRAID_ASSIGN(const job::JobId last, last_job_id(context.view));
  record.id = last.next();
  record.submitted_ms = record.updated_ms = context.time_ms;
  Blob key{std::string(kCursorKeyBytes, '\0')};
  context.random.fill(key.bytes.data(), key.bytes.size());
  Value::Object effect = job_fields(record);
  columnar::append_field(effect, commit::kSecretField, std::move(key));
  return commit::Decision{std::move(effect), job_summary(record)};
}

Result<commit::Decision> decide_job_step(const DomainRequest& request,
                                         const commit::DecideContext& context) {
  const std::string& operation = request.operation;
  BRAID_ASSIGN(const job::JobId id, job_id_of(request));
  BRAID_ASSIGN(JobRecord record, find_job_or_stub(context.view, id));
  if (const auto* const token = columnar::find_field_as<std::uint64_t>(request.arguments, "token"))
    BRAID_TRY(check_job_token(record, *token));
  BRAID_TRY(check_not_deleted(record));
  BRAID_ASSIGN(const job::State next, next_job_state(record, operation, context));
  if (record.lease_until_ms != 0 && is_dated_in_future(record, context))
    record.lease_until_ms -= record.updated_ms - context.time_ms;
  if (operation == "claim" || operation == "renew") {
    Lease lease{record.token, record.lease_until_ms};
    if (operation == "claim") {
      lease.grant(context.time_ms, argument<std::uint64_t>(request, "lease_ms"));
    } else {
      lease.renew(context.time_ms, argument<std::uint64_t>(request, "lease_ms"));
    }
    record.token = lease.epoch;
    record.lease_until_ms = lease.until_ms;
  } else if (next == record.state) {
    return commit::Decision{std::nullopt, job_summary(record)};
  } else if (next != job::State::kPublishing) {
    record.lease_until_ms = 0;
  }
  if (next == job::State::kSucceeded) {
    record.written = argument<std::uint64_t>(request, "written");
    record.skipped = argument<std::uint64_t>(request, "skipped");
  }
  const auto* const reason = columnar::find_field_as<std::string>(request.arguments, "reason");
  record.reason = reason == nullptr ? "" : *reason;
  record.state = next;
  record.updated_ms = context.time_ms;
  return commit::Decision{job_fields(record), job_summary(record), operation != "renew"};
}

Result<commit::Decision> decide_job_deletion(const DomainRequest& request,
                                             const commit::DecideContext& context) {
  BRAID_ASSIGN(const job::JobId id, job_id_of(request));
  BRAID_ASSIGN(JobRecord record, find_job(context.view, id));
  record.lease_until_ms = 0;
  Value::Object result = job_summary(record);
  columnar::append_field(result, "deleted", true);
  return commit::Decision{job_fields(stub_of(record, context.time_ms)), std::move(result)};
}

class JobHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return job::kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::analytics_job; }

  Status validate(const DomainRequest& request) const override {
    const auto count = [](std::string_view argument) {
      return Parameter{argument, Parameter::Type::kCount};
    };
    const Parameter reason{"reason", Parameter::Type::kText, job::kReasonBytesMax};
    const std::string& operation = request.operation;
    if (operation == "submit")
      return check_arguments(request,
                             {{"definition", Parameter::Type::kBytes, job::kDefinitionBytesMax}});
    BRAID_TRY(job_id_of(request));
    if (operation == "resume" || operation == "delete") return check_arguments(request, {});
    if (operation == "cancel") return check_arguments(request, {reason});
    if (operation == "fail") return check_arguments(request, {count("token"), reason});
    if (operation == "prepare") return check_arguments(request, {count("token")});
    if (operation == "publish")
      return check_arguments(request, {count("token"), count("written"), count("skipped")});
    if (operation != "claim" && operation != "renew") return unknown_operation(request);
    BRAID_TRY(operation == "claim" ? check_arguments(request, {count("lease_ms")})
                                   : check_arguments(request, {count("token"), count("lease_ms")}));
    const std::uint64_t lease_ms = argument<std::uint64_t>(request, "lease_ms");
    if (lease_ms > 0 && lease_ms <= job::kLeaseMsMax) return Unit{};
    return Error(ErrorCode::bad_request, "a lease lasts from 1 millisecond to 7 days")
        .with("argument", "lease_ms");
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    if (request.operation == "delete") return decide_job_deletion(request, context);
    if (request.operation != "submit" && request.operation != "resume")
      return decide_job_step(request, context);
    const auto* const pinned = columnar::find_field_as<Value::Object>(request.arguments, "pinned");
    if (pinned == nullptr) {
      return Error(ErrorCode::unsupported, "this operation cannot be part of a transaction")
          .with("remedy", fmt::format("call job::{}()", request.operation));
    }
    return request.operation == "submit" ? decide_new_job(*pinned, context)
                                         : decide_job_step(request, context);
  }

  Status apply(std::string_view /*scope*/, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    BRAID_ASSIGN(const JobRecord record, job_from_fields(effect));
    put_job(writes, record, columnar::find_field_as<Blob>(effect, commit::kSecretField));
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    if (request.operation != "status") return unknown_operation(request);
    BRAID_TRY(check_arguments(request, {}));
    BRAID_ASSIGN(const job::JobId id, job_id_of(request));
    BRAID_ASSIGN(const JobRecord record, find_job(view, id));
    Value::Object fields = job_fields(record);
    QueryResult result{std::move(fields.names), {}};
    result.rows.push_back(std::move(fields.values));
    return result;
  }
};

}  // namespace

const commit::DomainHandler* job_handler() {
  static const JobHandler handler;
  return &handler;
}

Status check_job_token(const job::Job& current, std::uint64_t token) {
  // Expiry only allows another claim. Until there is one, a long computation is not wasted.
  const bool is_claimed =
      current.state == job::State::kRunning || current.state == job::State::kPublishing;
  if (is_claimed && token == current.token) return Unit{};
  return Error(ErrorCode::fenced, "the token does not hold the job's lease")
      .with("job", current.id.value)
      .with("state", std::string(state_name(current.state)))
      .with("token", token)
      .with("remedy", "stop working on the job")
      .because(ErrorReason::kWrongJobState);
}

Error job_has_ended(const job::Job& ended) {
  return Error(ErrorCode::precondition_failed, "the job has ended")
      .with("job", ended.id.value)
      .with("state", std::string(state_name(ended.state)))
      .with("remedy", ended.state == job::State::kSucceeded
                          ? "submit a new job"
                          : "restart it with \"<@job resume>\""_refs)
      .because(ErrorReason::kWrongJobState);
}

}  // namespace braid::domain
