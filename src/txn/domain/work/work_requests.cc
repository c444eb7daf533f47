// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/work/work_requests.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "txn/domain/arguments.h"

namespace braid::work {
namespace {

constexpr std::array<std::string_view, 9> kOperationNames = {
    "submit", "claim", "renew", "finish", "defer", "cancel", "prune", "await", "settle"};
constexpr std::uint64_t kDelayMsMax = std::uint64_t{36'525} * 86'400'000;
constexpr std::uint64_t kEndOfYear9999Ms = 253'402'300'799'999;
constexpr std::uint64_t kItemAttemptsMax = 1'000'000;

// These two list the arguments in their fixed order, for both writing and reading.
template <class ItemType, class Visit>
void each_item_argument(ItemType& item, Visit& visit) {
  visit("queue", item.queue);
  visit("payload", item.payload);
  visit("id", item.id);
  visit("depends_on", item.depends_on);
  visit("run_anyway", item.run_anyway);
  visit("priority", item.priority);
  visit("deadline_ms", item.deadline_ms);
  visit("deadline_after_ms", item.deadline_after_ms);
  visit("delay_ms", item.delay_ms);
  visit("resource_class", item.resource_class);
  visit("fairness_group", item.fairness_group);
  visit("max_attempts", item.max_attempts);
  visit("backoff_ms", item.backoff_ms);
  visit("max_backoff_ms", item.max_backoff_ms);
}

template <class OperationType, class Visit>
void each_argument(OperationType& operation, Visit& visit) {
  using Kind = Operation::Kind;
  if (operation.kind == Kind::kSubmit) return visit("items", operation.items);
  if (operation.kind == Kind::kPrune) return visit("numbers", operation.numbers);
  if (operation.kind == Kind::kClaim) {
    visit("queue", operation.claim.queue);
    visit("max_tenant_in_flight", operation.claim.max_tenant_in_flight);
    visit("lease_ms", operation.claim.lease_ms);
    visit("id", operation.claim.id);
    visit("resource_class", operation.claim.resource_class);
    return visit("fairness_group", operation.claim.fairness_group);
  }
  visit("id", operation.ticket.id);
  if (operation.kind != Kind::kCancel) visit("epoch", operation.ticket.epoch);
  if (operation.kind == Kind::kRenew) return visit("lease_ms", operation.duration_ms);
  if (operation.kind == Kind::kDefer) visit("delay_ms", operation.duration_ms);
  if (operation.kind == Kind::kFinish || operation.kind >= Kind::kAwait) {
    visit("outcome", operation.finish.outcome);
    visit("result", operation.finish.result);
  }
  visit("reason", operation.finish.reason);
}

struct ArgumentWriter {
  template <class T>
  void operator()(const char* name, const T& member) {
    columnar::append_field(fields, name, convert(member));
  }

  static Value convert(Value value) { return value; }
  static Value convert(Finish::Outcome outcome) { return static_cast<std::uint64_t>(outcome); }
  static Value convert(const NewItem& item) {
    ArgumentWriter writer;
    each_item_argument(item, writer);
    return std::move(writer.fields);
  }
  template <class T>
  static Value convert(const std::vector<T>& elements) {
    Value::List list;
    for (const T& element : elements) list.push_back(convert(element));
    return list;
  }

  Value::Object fields;
};

class ArgumentReader {
 public:
  explicit ArgumentReader(const Value::Object& fields) : fields_(fields) {}

  template <class T>
  void operator()(const char* name, T& member) {
    is_valid_ = is_valid_ && next_ < fields_.names.size() && fields_.names[next_] == name &&
                convert(fields_.values[next_], member);
    ++next_;
  }
  bool is_valid() const { return is_valid_ && next_ == fields_.names.size(); }

 private:
  template <class T>
  static bool convert(const Value& value, T& out) {
    const T* const held = value.as<T>();
    if (held != nullptr) out = *held;
    return held != nullptr;
  }
  static bool convert(const Value& value, Finish::Outcome& out) {
    const auto* const number = value.as<std::uint64_t>();
    if (number == nullptr || *number > static_cast<std::uint64_t>(Finish::Outcome::kCancelled))
      return false;
    out = static_cast<Finish::Outcome>(*number);
    return true;
  }
  static bool convert(const Value& value, NewItem& out) {
    const auto* const fields = value.as<Value::Object>();
    if (fields == nullptr) return false;
    ArgumentReader reader(*fields);
    each_item_argument(out, reader);
    return reader.is_valid();
  }
  template <class T>
  static bool convert(const Value& value, std::vector<T>& out) {
    const auto* const list = value.as<Value::List>();
    return list != nullptr && std::ranges::all_of(*list, [&](const Value& element) {
             return convert(element, out.emplace_back());
           });
  }

  const Value::Object& fields_;
  std::size_t next_ = 0;
  bool is_valid_ = true;
};

DomainRequest to_request(const Operation& operation, std::string_view tenant) {
  ArgumentWriter writer;
  each_argument(operation, writer);
  return {std::string(kDomain),
          std::string(kOperationNames[static_cast<std::size_t>(operation.kind)]),
          std::string(tenant), std::move(writer.fields)};
}

Error invalid_argument(const char* name, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{} {}", name, problem)).with("argument", name);
}

Status check_amount(const char* name, const char* unit, std::size_t actual, std::size_t limit) {
  if (actual <= limit) return Unit{};
  return Error(ErrorCode::resource_limit,
               fmt::format("the {} has more than {} {}", name, limit, unit))
      .with("resource", fmt::format("{}_{}", name, unit))
      .with("limit", limit)
      .with("actual", actual);
}

Status check_between(const char* name, std::uint64_t value, std::uint64_t low, std::uint64_t high) {
  if (value >= low && value <= high) return Unit{};
  return invalid_argument(name, fmt::format("must be from {} to {}", low, high));
}

Status check_reference(const char* name, std::string_view text) {
  BRAID_TRY(check_amount(name, "bytes", text.size(), kReferenceBytesMax));
  if (base::utf8_end(text) == text.size() && text.find('\0') == std::string_view::npos)
    return Unit{};
  return invalid_argument(name, "must be UTF-8 without NUL characters");
}

Status check_work_name(const char* name, std::string_view text) {
  BRAID_TRY(check_amount(name, "bytes", text.size(), kNameBytesMax));
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7F; };
  if (base::utf8_end(text) == text.size() && std::ranges::none_of(text, is_control)) return Unit{};
  return invalid_argument(name, "must be UTF-8 without control characters");
}

template <class Named>
Status check_work_names(const Named& named) {
  BRAID_TRY(check_work_name("queue", named.queue));
  BRAID_TRY(check_work_name("id", named.id));
  BRAID_TRY(check_work_name("resource_class", named.resource_class));
  return check_work_name("fairness_group", named.fairness_group);
}

Status check_submission(const std::vector<NewItem>& items) {
  BRAID_TRY(check_amount("submission", "items", items.size(), kSubmitItemsMax));
  std::size_t dependencies = 0;
  for (const NewItem& item : items) {
    BRAID_TRY(validate(item));
    dependencies += item.depends_on.size();
  }
  return check_amount("submission", "dependencies", dependencies, kSubmitDependenciesMax);
}

}  // namespace

Status validate(const NewItem& item) {
  if (item.queue.empty()) return invalid_argument("queue", "is required");
  BRAID_TRY(check_work_names(item));
  BRAID_TRY(check_reference("payload", item.payload));
  BRAID_TRY(
      check_amount("submission", "dependencies", item.depends_on.size(), kSubmitDependenciesMax));
  for (const std::string& id : item.depends_on) BRAID_TRY(check_work_name("dependency", id));
  if (item.deadline_ms != 0 && item.deadline_after_ms != 0) {
    return invalid_argument("deadline_ms", "cannot be combined with deadline_after_ms");
  }
  BRAID_TRY(check_between("deadline_ms", static_cast<std::uint64_t>(item.deadline_ms), 0,
                          kEndOfYear9999Ms));
  BRAID_TRY(check_between("deadline_after_ms", item.deadline_after_ms, 0, kDelayMsMax));
  BRAID_TRY(check_between("delay_ms", item.delay_ms, 0, kDelayMsMax));
  BRAID_TRY(check_between("backoff_ms", item.backoff_ms, 0, kDelayMsMax));
  BRAID_TRY(check_between("max_backoff_ms", item.max_backoff_ms, 0, kDelayMsMax));
  return check_between("max_attempts", item.max_attempts, 1, kItemAttemptsMax);
}

Result<Operation> parse_operation(const DomainRequest& request) {
  const auto* const name = std::ranges::find(kOperationNames, request.operation);
  if (name == kOperationNames.end()) return domain::unknown_operation(request);
  Operation operation{static_cast<Operation::Kind>(name - kOperationNames.begin())};
  ArgumentReader reader(request.arguments);
  each_argument(operation, reader);
  if (reader.is_valid()) return operation;
  return Error(ErrorCode::bad_request, "wrong arguments for work " + request.operation)
      .with("remedy", "build the request with a function of braid/work_types.h");
}

Status validate_operation(const DomainRequest& request) {
  using enum Operation::Kind;
  BRAID_ASSIGN(const Operation operation, parse_operation(request));
  BRAID_TRY(check_work_name("tenant", request.scope));
  if (operation.kind == kSubmit) return check_submission(operation.items);
  if (operation.kind == kPrune)
    return check_amount("request", "items", operation.numbers.size(), kPruneItemsMax);
  if (operation.kind == kClaim) {
    BRAID_TRY(check_work_names(operation.claim));
    BRAID_TRY(check_between("lease_ms", operation.claim.lease_ms, 1, kLeaseMsMax));
    return check_between("max_tenant_in_flight", operation.claim.max_tenant_in_flight, 1,
                         kTenantInFlightMax);
  }
  BRAID_TRY(check_work_name("id", operation.ticket.id));
  if (operation.kind == kRenew)
    return check_between("lease_ms", operation.duration_ms, 1, kLeaseMsMax);
  BRAID_TRY(check_reference("result", operation.finish.result));
  BRAID_TRY(check_reference("reason", operation.finish.reason));
  return check_between("delay_ms", operation.duration_ms, 0, kDelayMsMax);
}

DomainRequest submit_request(std::span<const NewItem> items, std::string_view tenant) {
  return to_request({.items = {items.begin(), items.end()}}, tenant);
}

DomainRequest claim_request(const ClaimOptions& options, std::string_view tenant) {
  return to_request({.kind = Operation::Kind::kClaim, .claim = options}, tenant);
}

DomainRequest renew_request(const Ticket& ticket, std::uint64_t lease_ms, std::string_view tenant) {
  return to_request({.kind = Operation::Kind::kRenew, .ticket = ticket, .duration_ms = lease_ms},
                    tenant);
}

DomainRequest finish_request(const Ticket& ticket, const Finish& finish, std::string_view tenant) {
  return to_request({.kind = Operation::Kind::kFinish, .ticket = ticket, .finish = finish}, tenant);
}

DomainRequest defer_request(const Ticket& ticket, std::uint64_t delay_ms, std::string_view reason,
                            std::string_view tenant) {
  Operation operation{.kind = Operation::Kind::kDefer, .ticket = ticket, .duration_ms = delay_ms};
  operation.finish.reason = reason;
  return to_request(operation, tenant);
}

DomainRequest await_request(const Ticket& ticket, std::string_view branch,
                            std::string_view tenant) {
  const Finish how{.result = std::string(branch), .reason = "merge_requested"};
  return to_request({.kind = Operation::Kind::kAwait, .ticket = ticket, .finish = how}, tenant);
}

DomainRequest settle_request(const Ticket& ticket, const Finish& finish, std::string_view tenant) {
  return to_request({.kind = Operation::Kind::kSettle, .ticket = ticket, .finish = finish}, tenant);
}

DomainRequest prune_request(std::vector<std::uint64_t> numbers, std::string_view tenant) {
  return to_request({.kind = Operation::Kind::kPrune, .numbers = std::move(numbers)}, tenant);
}

DomainRequest cancel_request(std::string_view id, std::string_view reason,
                             std::string_view tenant) {
  Operation operation{.kind = Operation::Kind::kCancel};
  operation.ticket.id = id;
  operation.finish.reason = reason;
  return to_request(operation, tenant);
}

}  // namespace braid::work
