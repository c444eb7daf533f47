// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/large_integers.h"

#include <cstdint>
#include <string>
#include <utility>

#include "engine/api/typed_json.h"
#include "formats/json/json.h"

namespace braid::routes::mcp {
namespace {

constexpr std::string_view kIntegerMarker = "$integer";

bool is_large_integer(const Value& value) {
  constexpr std::int64_t kSafeMax = (std::int64_t{1} << 53U) - 1;
  const auto* const number = value.as<std::int64_t>();
  const auto* const count = value.as<std::uint64_t>();
  return (number != nullptr && (*number > kSafeMax || *number < -kSafeMax)) ||
         (count != nullptr && std::cmp_greater(*count, kSafeMax));
}

Value unmarked_integers(const Value& value) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List items;
    items.reserve(list->size());
    for (const Value& item : *list) items.push_back(unmarked_integers(item));
    return items;
  }
  const auto* const members = value.as<Value::Object>();
  if (members == nullptr) return value;
  if (members->names.size() == 1 && members->names.front() == kIntegerMarker) {
    const Result<Value> number = json::parse(json::member<std::string>(*members, kIntegerMarker));
    if (number && is_large_integer(*number)) return *number;
  }
  return with_unmarked_integers(*members);
}

}  // namespace

Value with_marked_integers(const Value& result) {
  return api::map_scalars(result, [](const Value& value) -> Value {
    if (!is_large_integer(value)) return value;
    return json::object({{kIntegerMarker, json::to_text(value)}});
  });
}

Value::Object with_unmarked_integers(const Value::Object& arguments) {
  Value::Object out{arguments.names, {}};
  for (const Value& value : arguments.values) out.values.push_back(unmarked_integers(value));
  return out;
}

}  // namespace braid::routes::mcp
