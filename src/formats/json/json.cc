// SPDX-License-Identifier: Apache-2.0
#include "formats/json/json.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/source_span.h"
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "base/value/fields.h"
#include "base/value/json_reader.h"
#include "base/value/value_text.h"

namespace braid::json {
namespace {

using columnar::JsonToken;

constexpr std::size_t kJsonDepthMax = 256;

/// Refuses repeated names, and counts memory.
struct RequestRules {
  using Problem = std::optional<Error>;
  static constexpr std::ptrdiff_t kSearchedNames = 8;

  std::string_view text;
  bool is_parameters;
  const Hold& hold;
  bool allows_non_finite = true;
  std::uint64_t uncounted_bytes = 0;
  /// By the depth of an open object: its names after the first kSearchedNames.
  std::map<std::size_t, std::set<std::string>> later_names = {};

  Error refuse(ErrorCode code, std::string message, const JsonToken& token) const {
    SourceSpan span = base::place_after(text, token.begin);
    span.length = std::max(token.end, token.begin + 1) - token.begin;
    return Error(code, std::move(message)).at(span);
  }

  /// Counts an item that takes `bytes` besides the text of its token.
  Problem count(const JsonToken& token, std::size_t bytes) {
    constexpr std::uint64_t kStepBytes = std::uint64_t{64} << 10U;
    uncounted_bytes += 2 * (bytes + token.end - token.begin);
    if (uncounted_bytes < kStepBytes || !hold) return std::nullopt;
    const Status held = hold(std::exchange(uncounted_bytes, 0));
    return held ? Problem() : held.error();
  }

  Problem on_value(const JsonToken& token, std::size_t depth) {
    if (is_parameters && depth == 0) return std::nullopt;
    if (Problem found = count(token, sizeof(Value))) return found;
    if (depth < kJsonDepthMax + (is_parameters ? 1 : 0) || !token.is_bracket()) return std::nullopt;
    return refuse(ErrorCode::resource_limit,
                  "arrays and objects are nested too deeply; flatten them", token)
        .with("limit", kJsonDepthMax);
  }

  Problem on_name(const JsonToken& name) { return count(name, 2 * sizeof(std::string)); }

  Problem on_member(const Value::Object& members, const JsonToken& name, const JsonToken& /*token*/,
                    std::size_t depth) {
    const std::string& key = members.names.back();
    const std::ptrdiff_t earlier = std::ssize(members.names) - 1;
    const auto searched_end = members.names.begin() + std::min(earlier, kSearchedNames);
    if (std::find(members.names.begin(), searched_end, key) == searched_end &&
        (earlier < kSearchedNames || later_names[depth].insert(key).second))
      return std::nullopt;
    const char* const noun = is_parameters && depth == 0 ? "parameter" : "key";
    return refuse(ErrorCode::parse_error, fmt::format("the {} {} is specified twice", noun, key),
                  name);
  }

  Problem on_object(const Value::Object& members, std::size_t depth) {
    if (std::ssize(members.names) > kSearchedNames) later_names.erase(depth);
    return std::nullopt;
  }
};

Result<Value> read_request(std::string_view text, bool is_parameters, const Hold& hold) {
  RequestRules rules{text, is_parameters, hold};
  const auto refuse = [&](const char* message, const JsonToken& at) {
    return rules.refuse(ErrorCode::parse_error, message, at);
  };
  if (const std::size_t end = base::utf8_end(text); end != text.size()) {
    return refuse(
        is_parameters ? "the parameters are not valid UTF-8" : "the JSON text is not valid UTF-8",
        {.begin = end});
  }
  columnar::JsonCursor cursor(text);
  cursor.seek(base::mark_bytes(text));
  JsonToken token;
  Value out;
  if (is_parameters) {
    constexpr const char* kNoObject =
        R"(the parameters must be a JSON object, such as {"name": "ann", "age": 30})";
    if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return out;
    if (!cursor.value(token)) return refuse(kNoObject, {.begin = cursor.fault().at});
    if (token.kind != JsonToken::Kind::object && token.kind != JsonToken::Kind::null)
      return refuse(kNoObject, token);
    cursor.seek(token.begin);
  }
  if (auto found = columnar::JsonReader(cursor, rules).read(token, out)) return *found;
  const std::size_t rest = text.find_first_not_of(" \t\r\n", cursor.position());
  if (rest == std::string_view::npos) return out;
  return refuse(
      is_parameters ? "expected the end of the parameters" : "expected the end of the JSON text",
      {.begin = rest});
}

}  // namespace

Result<Value> parse(std::string_view text, const Hold& hold) {
  return read_request(text, false, hold);
}

Result<Value::Object> parse_object(std::string_view text) {
  BRAID_ASSIGN(Value value, parse(text));
  if (value.is<Value::Object>()) return take_object(std::move(value));
  return Error(ErrorCode::parse_error, "the JSON text is not an object");
}

Result<Value> parse_parameter_object(std::string_view text, const Hold& hold) {
  return read_request(text, true, hold);
}

Result<std::map<std::string, Value, std::less<>>> parse_parameters(std::string_view text,
                                                                   const Hold& hold) {
  BRAID_ASSIGN(Value document, parse_parameter_object(text, hold));
  Value::Object members = take_object(std::move(document));
  std::map<std::string, Value, std::less<>> out;
  for (std::size_t i = 0; i < members.names.size(); ++i)
    out.emplace(std::move(members.names[i]), std::move(members.values[i]));
  return out;
}

std::string to_text(const Value& value) {
  std::string out;
  columnar::append_json(out, value);
  return out;
}

std::string to_exact_text(const Value& value) {
  std::string out;
  columnar::append_plain_json(out, value);
  return out;
}

Value::Object object(std::initializer_list<std::pair<std::string_view, Value>> members) {
  return columnar::make_fields(members);
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): its members are moved
Value::Object take_object(Value value) {
  const auto* const members = value.as<Value::Object>();
  // Value gives no access for changing, but this one is not const.
  return members == nullptr ? Value::Object() : std::move(*const_cast<Value::Object*>(members));
}

void set(Value::Object& members, std::string_view name, Value value) {
  for (std::size_t i = 0; i < members.names.size(); ++i) {
    if (members.names[i] != name) continue;
    members.values[i] = std::move(value);
    return;
  }
  members.names.emplace_back(name);
  members.values.push_back(std::move(value));
}

const Value* find(const Value::Object& members, std::string_view name) {
  const Value* const value = columnar::find_field(members, name);
  return value == nullptr || value->is_null() ? nullptr : value;
}

Value value_in(const Value::Object& members, std::string_view name) {
  const Value* const value = find(members, name);
  return value == nullptr ? Value() : *value;
}

std::string text_in(const Value::Object& members, std::string_view name) {
  return member<std::string>(members, name);
}

std::vector<Value::Object> objects_in(const Value::Object& members, std::string_view name) {
  std::vector<Value::Object> objects;
  for (const Value& item : member<Value::List>(members, name)) {
    if (const auto* const found = item.as<Value::Object>()) objects.push_back(*found);
  }
  return objects;
}

}  // namespace braid::json
