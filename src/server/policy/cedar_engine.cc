// SPDX-License-Identifier: Apache-2.0
#include "server/policy/cedar_engine.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"

namespace braid::policy {
namespace {

using Function = env::CedarInstance::Function;
using json::member, json::objects_in, json::text_in, json::value_in;

/// Of an offset, or of an id such as "policy7".
std::size_t number_in(const Value& value) {
  const std::string json = json::to_text(value);
  const std::size_t first = std::min(json.find_first_of("0123456789"), json.size());
  return base::leading_number<std::size_t>(std::string_view(json).substr(first));
}

Error cedar_error(const Value::Object& error, std::string_view policies) {
  std::string message = text_in(error, "message");
  std::string help = text_in(error, "help");
  std::size_t offset = 0;
  if (const auto places = objects_in(error, "sourceLocations"); !places.empty()) {
    offset = number_in(value_in(places.front(), "start"));
    if (help.empty()) help = text_in(places.front(), "label");
  }
  if (!help.empty()) message.append("; ").append(help);
  return Error(ErrorCode::bad_request, message)
      .with("line", std::to_string(1 + std::ranges::count(policies.substr(0, offset), '\n')));
}

Result<Value::Object> call_cedar(env::CedarInstance& instance, Function function,
                                 const Value& request, std::string_view policies) {
  BRAID_ASSIGN(const std::string json, instance.call(function, json::to_text(request)));
  BRAID_ASSIGN(Value::Object answer, json::parse_object(json));
  if (text_in(answer, "type") == "success") return answer;
  const auto errors = objects_in(answer, "errors");
  return cedar_error(errors.empty() ? answer : errors.front(), policies);
}

Value policy_set(const std::string& policies) {
  return json::object({{"staticPolicies", policies}});
}

}  // namespace

Status validate_cedar(const std::string& policies, const std::string& schema) {
  if (base::utf8_end(policies) != policies.size())
    return Error(ErrorCode::bad_request, "the policy is not UTF-8; save it as UTF-8");
  env::CedarInstance instance;
  const Value request = json::object({{"schema", schema}, {"policies", policy_set(policies)}});
  BRAID_ASSIGN(const auto answer, call_cedar(instance, Function::kValidate, request, policies));
  const auto errors = objects_in(answer, "validationErrors");
  if (errors.empty()) return Unit{};
  return cedar_error(member<Value::Object>(errors.front(), "error"), policies);
}

Status CedarEngine::parse(const std::string& policies) {
  if (parsed_ == policies) return Unit{};
  parsed_.reset();
  BRAID_TRY(call_cedar(instance_, Function::kPreparse, policy_set(policies), policies));
  parsed_ = policies;
  return Unit{};
}

Status CedarEngine::prepare(const std::string& policies) {
  const env::Lock lock(mutex_);
  return parse(policies);
}

Result<CedarAnswer> CedarEngine::decide(const std::string& policies, Value::Object request) {
  json::set(request, "preparsedPolicySetId", "p");
  const env::Lock lock(mutex_);
  BRAID_TRY(parse(policies));
  auto kept = std::exchange(parsed_, std::nullopt);  // a failed call discards the parsed policies
  BRAID_ASSIGN(const auto answer,
               call_cedar(instance_, Function::kAuthorize, std::move(request), {}));
  parsed_ = std::move(kept);
  const auto& response = member<Value::Object>(answer, "response");
  const auto& diagnostics = member<Value::Object>(response, "diagnostics");
  CedarAnswer out;
  for (const Value::Object& failure : objects_in(diagnostics, "errors")) {
    out.errors.push_back(text_in(member<Value::Object>(failure, "error"), "message"));
    out.policies.push_back(number_in(value_in(failure, "policyId")));
  }
  if (out.errors.empty()) {
    out.is_allowed = text_in(response, "decision") == "allow";
    for (const Value& id : member<Value::List>(diagnostics, "reason"))
      out.policies.push_back(number_in(id));
  }
  std::ranges::sort(out.policies);
  return out;
}

}  // namespace braid::policy
