// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/work/worker_state.h"

#include <iterator>

#include "formats/json/json.h"

namespace braid::ops::work_group {

Value::Object state_object(const WorkerState& state) {
  Value::Object out = json::object({{"stopping", state.is_stopping}, {"answer", state.answer}});
  if (const std::optional<Attempt>& held = state.attempt) {
    json::set(out, "attempt",
              json::object({{"id", held->claim.ticket.id},
                            {"epoch", held->claim.ticket.epoch},
                            {"queue", held->claim.queue},
                            {"payload", held->claim.payload},
                            {"attempt", held->claim.attempt},
                            {"branch", held->branch},
                            {"outcome", static_cast<int>(held->finish.outcome)},
                            {"reason", held->finish.reason},
                            {"deferred", held->is_deferred}}));
  }
  if (const std::optional<work::Item>& item = state.report) {
    json::set(out, "report",
              json::object({{"id", item->id},
                            {"attempt", item->attempt},
                            {"state", static_cast<int>(item->state)},
                            {"reason", item->reason}}));
  }
  return out;
}

Result<WorkerState> parse_worker_state(std::string_view json) {
  const auto number = [](const Value::Object& object, std::string_view name) {
    return static_cast<std::uint64_t>(json::member<std::int64_t>(object, name));
  };
  BRAID_ASSIGN(const Value::Object given, json::parse_object(json));
  const auto& held = json::member<Value::Object>(given, "attempt");
  const auto& ended = json::member<Value::Object>(given, "report");
  if (number(held, "outcome") > static_cast<std::uint64_t>(work::Finish::Outcome::kFailed) ||
      number(ended, "state") >= std::size(work::kStateNames))
    return Error(ErrorCode::bad_request, "the worker's state has an unknown outcome or item state");
  WorkerState state{.is_stopping = json::member<bool>(given, "stopping"),
                    .answer = json::member<bool>(given, "answer")};
  if (!held.names.empty()) {
    Attempt& attempt = state.attempt.emplace();
    attempt.claim.ticket = {json::text_in(held, "id"), number(held, "epoch")};
    attempt.claim.queue = json::text_in(held, "queue");
    attempt.claim.payload = json::text_in(held, "payload");
    attempt.claim.attempt = number(held, "attempt");
    attempt.branch = json::text_in(held, "branch");
    attempt.finish.outcome = static_cast<work::Finish::Outcome>(number(held, "outcome"));
    attempt.finish.reason = json::text_in(held, "reason");
    attempt.is_deferred = json::member<bool>(held, "deferred");
  }
  if (!ended.names.empty()) {
    work::Item& item = state.report.emplace();
    item.id = json::text_in(ended, "id");
    item.attempt = number(ended, "attempt");
    item.state = static_cast<work::State>(number(ended, "state"));
    item.reason = json::text_in(ended, "reason");
  }
  return state;
}

}  // namespace braid::ops::work_group
