// SPDX-License-Identifier: Apache-2.0
#include "formats/json/json.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "formats/input/json_text.h"

namespace braid::json {
namespace {

using load::JsonCursor;
using load::JsonToken;
using Step = JsonCursor::Step;

constexpr std::size_t kJsonDepthMax = 256;

SourceSpan span_at(std::string_view text, std::size_t byte, std::size_t length) {
  SourceSpan span;
  while (span.byte < byte) {
    const std::size_t size = base::decode_utf8(text.substr(span.byte)).size;
    if (base::ends_line(text, span.byte)) {
      ++span.line;
      span.column = 1;
    } else {
      ++span.column;
    }
    span.byte += std::max<std::size_t>(size, 1);
  }
  span.length = length;
  return span;
}

class Reader {
 public:
  Reader(std::string_view text, bool is_parameters, const Hold& hold)
      : text_(text), cursor_(text), is_parameters_(is_parameters), hold_(hold) {}

  Result<Value> run();

 private:
  Error fault() const {
    return Error(ErrorCode::parse_error, cursor_.fault().what)
        .at(span_at(text_, cursor_.fault().at, 1));
  }
  Error error_at(const JsonToken& token, ErrorCode code, std::string message) const {
    return Error(code, std::move(message)).at(span_at(text_, token.begin, token.end - token.begin));
  }
  /// Where `fault` is, no object begins.
  static Error no_object(const Error& fault) {
    return Error(ErrorCode::parse_error,
                 "the parameters must be a JSON object, such as {\"name\": \"ann\", \"age\": 30}")
        .at(*fault.span());
  }
  /// Counts an item that takes `bytes` besides the text of its token.
  Status count(const JsonToken& token, std::size_t bytes) {
    constexpr std::uint64_t kStepBytes = std::uint64_t{64} << 10U;
    uncounted_bytes_ += 2 * (bytes + token.end - token.begin);
    if (uncounted_bytes_ < kStepBytes || !hold_) return Unit{};
    return hold_(std::exchange(uncounted_bytes_, 0));
  }
  Status check_utf8() const;
  Result<Value> parameters();
  Result<Value> value(std::size_t depth);
  Result<Value> list(std::size_t depth);
  Result<Value::Object> object(std::size_t depth);
  Result<Value> number(const JsonToken& token) const;

  std::string_view text_;
  JsonCursor cursor_;
  bool is_parameters_;
  const Hold& hold_;
  std::uint64_t uncounted_bytes_ = 0;
};

Status Reader::check_utf8() const {
  const std::size_t end = base::utf8_end(text_);
  if (end == text_.size()) return Unit{};
  return Error(ErrorCode::parse_error, is_parameters_ ? "the parameters are not valid UTF-8"
                                                      : "the JSON text is not valid UTF-8")
      .at(span_at(text_, end, 1));
}

Result<Value> Reader::parameters() {
  if (text_.find_first_not_of(" \t\r\n") == std::string_view::npos) return Value();
  JsonToken token;
  if (!cursor_.value(token)) return no_object(fault());
  if (token.kind == JsonToken::Kind::null) return Value();
  if (token.kind != JsonToken::Kind::object) {
    return no_object(error_at(token, ErrorCode::parse_error, ""));
  }
  BRAID_ASSIGN(Value::Object members, object(0));
  return Value(std::move(members));
}

Result<Value> Reader::run() {
  BRAID_TRY(check_utf8());
  if (text_.starts_with("\xEF\xBB\xBF")) cursor_.seek(3);
  BRAID_ASSIGN(Value out, is_parameters_ ? parameters() : value(0));
  const std::size_t rest = text_.find_first_not_of(" \t\r\n", cursor_.position());
  if (rest != std::string_view::npos) {
    return Error(ErrorCode::parse_error, is_parameters_ ? "expected the end of the parameters"
                                                        : "expected the end of the JSON text")
        .at(span_at(text_, rest, 1));
  }
  return out;
}

Result<Value::Object> Reader::object(std::size_t depth) {
  constexpr std::ptrdiff_t kSearchedNames = 8;
  constexpr std::size_t kNameBytes = 2 * sizeof(std::string);
  Value::Object out;
  std::set<std::string> later_names;
  for (;;) {
    JsonToken name;
    const Step step = cursor_.member(out.names.empty(), name);
    if (step == Step::fault) return fault();
    if (step == Step::end) return out;
    BRAID_TRY(count(name, kNameBytes));
    const std::string& key = out.names.emplace_back(cursor_.string(name));
    BRAID_ASSIGN(out.values.emplace_back(), value(depth));
    const std::ptrdiff_t earlier = std::ssize(out.names) - 1;
    const auto searched_end = out.names.begin() + std::min(earlier, kSearchedNames);
    if (std::find(out.names.begin(), searched_end, key) != searched_end ||
        (earlier >= kSearchedNames && !later_names.insert(key).second)) {
      return error_at(
          name, ErrorCode::parse_error,
          fmt::format("the {} {} is specified twice", depth == 0 ? "parameter" : "key", key));
    }
  }
}

Result<Value> Reader::list(std::size_t depth) {
  Value::List out;
  for (;;) {
    const Step step = cursor_.element(out.empty());
    if (step == Step::fault) return fault();
    if (step == Step::end) return Value(std::move(out));
    BRAID_ASSIGN(out.emplace_back(), value(depth));
  }
}

Result<Value> Reader::value(std::size_t depth) {
  JsonToken token;
  if (!cursor_.value_or_non_finite(token)) return fault();
  BRAID_TRY(count(token, sizeof(Value)));
  switch (token.kind) {
    case JsonToken::Kind::null: return Value();
    case JsonToken::Kind::boolean: return Value(cursor_.raw(token) == "true");
    case JsonToken::Kind::string: return Value(cursor_.string(token));
    case JsonToken::Kind::number: return number(token);
    case JsonToken::Kind::object:
    case JsonToken::Kind::array: break;
  }
  if (depth == kJsonDepthMax) {
    return error_at(token, ErrorCode::resource_limit,
                    "arrays and objects are nested too deeply; flatten them")
        .with("limit", kJsonDepthMax);
  }
  if (token.kind == JsonToken::Kind::array) return list(depth + 1);
  BRAID_ASSIGN(Value::Object members, object(depth + 1));
  return Value(std::move(members));
}

Result<Value> Reader::number(const JsonToken& token) const {
  const std::string_view text = cursor_.raw(token);
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  if (!token.fractional) {
    std::int64_t integer = 0;
    if (std::from_chars(begin, end, integer).ec == std::errc{}) return Value(integer);
    std::uint64_t large = 0;
    if (text.front() != '-' && std::from_chars(begin, end, large).ec == std::errc{}) {
      return Value(large);
    }
  }
  double real = 0;
  if (std::from_chars(begin, end, real).ec == std::errc{}) return Value(real);
  return error_at(token, ErrorCode::parse_error, "this number is out of range");
}

}  // namespace

Result<Value> parse(std::string_view text, const Hold& hold) {
  return Reader(text, false, hold).run();
}

Result<Value::Object> parse_object(std::string_view text) {
  BRAID_ASSIGN(Value value, parse(text));
  if (value.is<Value::Object>()) return take_object(std::move(value));
  return Error(ErrorCode::parse_error, "the JSON text is not an object");
}

Result<Value> parse_parameter_object(std::string_view text, const Hold& hold) {
  return Reader(text, true, hold).run();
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
