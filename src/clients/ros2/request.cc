// SPDX-License-Identifier: Apache-2.0
#include "clients/ros2/request.h"

#include <cmath>
#include <cstddef>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"

namespace braid::ros2 {
namespace {

constexpr std::size_t kMessageBytesMax = std::size_t{1} << 20;

Result<Value> parameters_of(const RequestOptions& options, const Value& data) {
  const auto* const text = data.as<std::string>();
  if (text != nullptr && text->size() > kMessageBytesMax)
    return Error(ErrorCode::resource_limit, "the message is larger than 1 MiB");
  if (text != nullptr && base::utf8_end(*text) != text->size())
    return Error(ErrorCode::bad_request, "the message is not valid UTF-8");
  if (data.is<double>() && !std::isfinite(*data.as<double>()))
    return Error(ErrorCode::bad_request, "the message is not a finite number");
  if (text == nullptr || !options.has_json_parameters)
    return Value(json::object({{options.parameter, data}}));
  BRAID_ASSIGN(Value parameters, json::parse(*text));
  if (!parameters.is<Value::Object>())
    return Error(ErrorCode::bad_request, "with --json-params, the message must be a JSON object");
  return parameters;
}

/// The publisher's GUID is left out, because DDS forgets it once the publisher has left.
Result<Value> identity_of(const RequestOptions& options, const Message& message,
                          const Value::Object& parameters) {
  if (!options.key_field.empty()) {
    const Value* const id = json::find(parameters, options.key_field);
    if (id == nullptr)
      return Error(ErrorCode::bad_request, "the message lacks the field that --key-field names");
    return Value(Value::List{"field", *id});
  }
  if (options.is_keyed_by_content) return Value(Value::List{"content", message.data});
  if (message.source_time_ns <= 0)
    return Error(ErrorCode::bad_request,
                 "the message has no source timestamp; use --key-field or --key-content");
  return Value(Value::List{"sample", message.source_time_ns, message.data});
}

}  // namespace

Result<Request> make_request(const RequestOptions& options, const std::string& topic,
                             const Message& message) {
  BRAID_ASSIGN(const Value parameters, parameters_of(options, message.data));
  BRAID_ASSIGN(const Value identity,
               identity_of(options, message, *parameters.as<Value::Object>()));
  // Receipts outlive an upgrade, so this derivation must not change.
  const std::string keyed =
      json::to_text(Value::List{topic, options.query, options.branch, identity});
  return Request{"ros2-" + base::hex_of(base::sha256(keyed)),
                 json::to_text(json::object({{"params", parameters}, {"branch", options.branch}}))};
}

}  // namespace braid::ros2
