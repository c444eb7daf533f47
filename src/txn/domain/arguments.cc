// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/arguments.h"

#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "base/util/utf8.h"

namespace braid::domain {
namespace {

Error bad_argument(const Parameter& parameter, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("the {} {}", parameter.name, problem))
      .with("argument", std::string(parameter.name));
}

Status check_size(const Parameter& parameter, std::size_t size) {
  if (size <= parameter.bytes_max) return Unit{};
  return Error(ErrorCode::resource_limit, fmt::format("the {} is too long", parameter.name))
      .with("resource", fmt::format("{}_bytes", parameter.name))
      .with("limit", parameter.bytes_max)
      .with("actual", size);
}

Status check_argument(const Parameter& parameter, const Value& value) {
  if (value.is_null() && parameter.is_nullable) return Unit{};
  if (parameter.type == Parameter::Type::kCount) {
    if (value.is<std::uint64_t>()) return Unit{};
    return bad_argument(parameter, "must be an unsigned 64-bit integer");
  }
  if (parameter.type == Parameter::Type::kFlag) {
    if (value.is<bool>()) return Unit{};
    return bad_argument(parameter, "must be true or false");
  }
  if (parameter.type == Parameter::Type::kTime) {
    if (value.is<DateTime>()) return Unit{};
    return bad_argument(parameter, "must be a DateTime");
  }
  if (parameter.type == Parameter::Type::kList) {
    if (value.is<Value::List>()) return Unit{};
    return bad_argument(parameter, "must be a list");
  }
  if (parameter.type == Parameter::Type::kBytes) {
    const Blob* const blob = value.as<Blob>();
    if (blob == nullptr) return bad_argument(parameter, "must be a Blob");
    return check_size(parameter, blob->bytes.size());
  }
  const std::string* const text = value.as<std::string>();
  if (text == nullptr) return bad_argument(parameter, "must be a string");
  BRAID_TRY(check_size(parameter, text->size()));
  const std::size_t end = base::utf8_end(*text);
  if (end == text->size()) return Unit{};
  return bad_argument(parameter, "is not valid UTF-8").with("byte", end);
}

}  // namespace

Status check_arguments(const DomainRequest& request, std::initializer_list<Parameter> parameters) {
  const Value::Object& arguments = request.arguments;
  if (!std::ranges::equal(arguments.names, parameters, {}, {}, &Parameter::name)) {
    std::string expected;
    for (const Parameter& parameter : parameters) {
      expected.append(expected.empty() ? "" : ", ").append(parameter.name);
    }
    return Error(ErrorCode::bad_request,
                 fmt::format("wrong arguments for {} {}", request.domain, request.operation))
        .with("expected", expected);
  }
  std::size_t i = 0;
  for (const Parameter& parameter : parameters) {
    BRAID_TRY(check_argument(parameter, arguments.values[i++]));
  }
  return Unit{};
}

Error unknown_operation(const DomainRequest& request) {
  return Error(ErrorCode::unsupported, "the domain has no operation with this name")
      .with("domain", request.domain)
      .with("name", request.operation);
}

}  // namespace braid::domain
