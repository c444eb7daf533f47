// SPDX-License-Identifier: Apache-2.0
#include "engine/api/domain_operations.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/base64.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "braid/blob.h"
#include "braid/broker_requests.h"
#include "braid/kv_requests.h"
#include "braid/series_requests.h"
#include "braid/work_types.h"
#include "engine/api/request.h"
#include "engine/data/work_branch.h"
#include "formats/json/json.h"
#include "txn/domain/work/work_requests.h"

namespace braid::api {
namespace {

/// Reads arguments by name. A wrong one yields an empty value, and finish() reports the first.
class OperationReader {
 public:
  explicit OperationReader(const Value::Object& members) : members_(members) {}

  bool has(std::string_view name) { return find(name) != nullptr; }
  std::string text(std::string_view name) { return get<std::string>(name, "must be a string"); }
  std::string text(std::string_view name, const char* fallback) {
    return has(name) ? text(name) : fallback;
  }
  std::string name_space() { return text("namespace", "default"); }
  std::string tenant() { return text("tenant", "default"); }
  bool flag(std::string_view name) { return has(name) && get<bool>(name, "must be true or false"); }
  std::int64_t integer(std::string_view name) {
    return get<std::int64_t>(name, "must be an integer");
  }
  std::uint64_t count(std::string_view name, std::uint64_t fallback) {
    return has(name) ? count(name) : fallback;
  }
  std::uint64_t count(std::string_view name) {
    const std::int64_t value = integer(name);
    if (value < 0) fail(name, "must not be negative");
    return static_cast<std::uint64_t>(value);
  }
  double number(std::string_view name) {
    const Value* const value = find(name);
    if (value != nullptr && value->is<std::int64_t>()) return static_cast<double>(integer(name));
    return get<double>(name, "must be a number");
  }
  DateTime instant(std::string_view name) {
    const auto parsed = columnar::parse_date_time(text(name));
    if (!parsed) fail(name, "must be a time such as 2026-01-31T12:00:00Z");
    return parsed ? *parsed : DateTime{};
  }
  std::vector<std::string> texts(std::string_view name) {
    std::vector<std::string> out;
    if (!has(name)) return out;
    for (const Value& each : get<Value::List>(name, "must be an array of strings")) {
      if (each.is<std::string>()) {
        out.push_back(*each.as<std::string>());
      } else {
        fail(name, "must be an array of strings");
      }
    }
    return out;
  }
  std::string bytes(std::string_view name) {
    constexpr std::string_view kProblem = R"(must be a string or {"base64": "..."})";
    const auto* const wrapped = has(name) ? find(name)->as<Value::Object>() : nullptr;
    if (wrapped == nullptr) return get<std::string>(name, kProblem);
    const auto* const encoded = columnar::find_field_as<std::string>(*wrapped, "base64");
    const auto decoded = encoded == nullptr ? std::nullopt : columnar::parse_base64(*encoded);
    if (!decoded || wrapped->names.size() != 1) fail(name, kProblem);
    return decoded.value_or("");
  }
  std::optional<std::string> bytes_or_null(std::string_view name) {
    if (columnar::find_field(members_, name) == nullptr)
      fail(name, "is required; null stands for an absent key");
    if (!has(name)) return std::nullopt;
    return bytes(name);
  }

  Status finish() const {
    for (const std::string& name : members_.names) {
      if (std::find(known_.begin(), known_.end(), name) == known_.end())
        return bad_field(name, fmt::format("is not an argument here; the arguments are {}",
                                           fmt::join(known_, ", ")));
    }
    return status_;
  }

 private:
  const Value* find(std::string_view name) {
    if (std::ranges::count(known_, name) == 0) known_.push_back(name);
    return json::find(members_, name);
  }
  template <class T>
  T get(std::string_view name, std::string_view problem) {
    const Value* const value = find(name);
    if (value != nullptr && value->is<T>()) return *value->as<T>();
    fail(name, value == nullptr ? "is required" : problem);
    return {};
  }
  void fail(std::string_view name, std::string_view problem) {
    if (status_) status_ = bad_field(name, problem);
  }

  const Value::Object& members_;
  std::vector<std::string_view> known_;
  Status status_ = Unit{};
};

DomainRequest kv_put(OperationReader& in) {
  return kv::put(in.text("key"), in.bytes("value"), in.name_space());
}

DomainRequest kv_delete(OperationReader& in) { return kv::remove(in.text("key"), in.name_space()); }

DomainRequest kv_cas(OperationReader& in) {
  const auto expected = in.bytes_or_null("expected");
  const auto value = in.bytes_or_null("value");
  return kv::cas(in.text("key"), {.expected = expected, .value = value}, in.name_space());
}

DomainRequest broker_publish(OperationReader& in) {
  const std::string body = in.bytes("body");
  const std::uint64_t delay_ms = in.count("delay_ms", 0);
  if (in.has("topic"))
    return broker::publish(broker::Topic{in.text("topic"), in.name_space()}, body, delay_ms);
  return broker::publish(broker::Queue{in.text("queue"), in.name_space()}, body, delay_ms);
}

DomainRequest broker_ack(OperationReader& in) {
  return broker::ack({in.text("queue"), in.name_space()}, {in.count("id"), in.count("epoch")});
}

DomainRequest broker_nack(OperationReader& in) {
  return broker::nack({in.text("queue"), in.name_space()}, {in.count("id"), in.count("epoch")},
                      {in.count("delay_ms", 0), in.text("reason", ""), in.flag("dead_letter")});
}

DomainRequest series_append(OperationReader& in) {
  const series::Id id{in.text("series"), in.text("node", "")};
  if (!in.has("time")) return series::append_now(id, in.number("value"));
  return series::append(id, {series::Point{in.instant("time"), in.number("value")}});
}

DomainRequest blob_ref(OperationReader& in) {
  return blob::ref_request(in.text("digest"), in.name_space());
}

DomainRequest blob_unref(OperationReader& in) {
  return blob::unref_request(in.text("digest"), in.name_space());
}

DomainRequest work_submit(OperationReader& in) {
  work::NewItem item{in.text("queue"), in.text("payload", ""), in.text("id", ""),
                     in.texts("depends_on"), in.flag("run_anyway")};
  if (in.has("priority")) item.priority = in.integer("priority");
  if (in.has("deadline")) item.deadline_ms = in.instant("deadline").ms;
  item.delay_ms = in.count("delay_ms", 0);
  item.resource_class = in.text("resource_class", "");
  item.fairness_group = in.text("fairness_group", "");
  item.max_attempts = in.count("max_attempts", item.max_attempts);
  item.backoff_ms = in.count("backoff_ms", item.backoff_ms);
  item.max_backoff_ms = in.count("max_backoff_ms", item.max_backoff_ms);
  return work::submit_request({&item, 1}, in.tenant());
}

DomainRequest work_renew(OperationReader& in) {
  return work::renew_request({in.text("id"), in.count("epoch")}, in.count("lease_ms"), in.tenant());
}

DomainRequest work_finish(OperationReader& in) {
  return work::finish_request({in.text("id"), in.count("epoch")}, {.result = in.text("result", "")},
                              in.tenant());
}

constexpr std::pair<std::string_view, DomainRequest (*)(OperationReader&)> kDomainOperations[] = {
    {"kv.put", kv_put},
    {"kv.delete", kv_delete},
    {"kv.cas", kv_cas},
    {"broker.publish", broker_publish},
    {"broker.ack", broker_ack},
    {"broker.nack", broker_nack},
    {"series.append", series_append},
    {"blob.ref", blob_ref},
    {"blob.unref", blob_unref},
    {"work.submit", work_submit},
    {"work.renew", work_renew},
    {"work.finish", work_finish}};

}  // namespace

std::vector<std::string> domain_operation_names() {
  std::vector<std::string> names;
  for (const auto& operation : kDomainOperations) names.emplace_back(operation.first);
  return names;
}

Result<DomainRequest> parse_domain_operation(const Value::Object& members) {
  OperationReader reader(members);
  const std::string wanted = reader.text("op");
  for (const auto& [name, build] : kDomainOperations) {
    if (name != wanted) continue;
    DomainRequest request = build(reader);
    BRAID_TRY(reader.finish());
    return request;
  }
  return bad_field("op",
                   fmt::format("must be one of {}", fmt::join(domain_operation_names(), ", ")));
}

Status check_finish(Graph& graph, const DomainRequest& request) {
  if (request.domain != work::kDomain) return Unit{};
  BRAID_ASSIGN(const work::Operation operation, work::parse_operation(request));
  if (operation.kind != work::Operation::Kind::kFinish) return Unit{};
  return work::check_nothing_to_merge(graph, request.scope, operation.ticket);
}

shape::Field domain_results_field() {
  using shape::integer, shape::list, shape::object, shape::required, shape::text;
  return required(list(object(
      "results",
      {required(text("op", "The operation, such as kv.put")),
       required(text("scope", "The scope that it changed, such as a namespace")),
       required(integer("scope_version", "The version of the scope after the commit")),
       required(object("values", {}, "What the operation returns; the members depend on `op`"))},
      "The result of each domain operation, in order")));
}

Value domain_results(const Receipt& receipt) {
  Value::List results;
  for (const DomainResult& result : receipt.results) {
    results.emplace_back(json::object({{"op", result.domain + '.' + result.operation},
                                       {"scope", result.scope},
                                       {"scope_version", result.scope_version},
                                       {"values", result.values}}));
  }
  return results;
}

}  // namespace braid::api
