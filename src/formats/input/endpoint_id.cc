// SPDX-License-Identifier: Apache-2.0
#include "formats/input/endpoint_id.h"

#include "base/util/ascii.h"
#include "base/value/json_text.h"
#include "base/value/value_text.h"
#include "formats/input/time_reader.h"
#include "formats/input/value_reader.h"

namespace braid::load {

std::optional<std::string> integer_key_id(std::string_view number) {
  columnar::PropertyType type;
  type.kind = number.starts_with('-') ? columnar::ScalarKind::i64 : columnar::ScalarKind::u64;
  columnar::JsonCursor cursor(number);
  Value value;
  if (read_value(cursor, type, value)) return std::nullopt;
  std::string id;
  columnar::append_json(id, value);
  return id;
}

std::optional<std::string> composite_key_id(std::string_view array) {
  columnar::JsonCursor cursor(array);
  columnar::JsonToken token;
  if (!cursor.value(token) || token.kind != columnar::JsonToken::Kind::array) return std::nullopt;
  std::string id = "[";
  for (bool first = true;; first = false) {
    const columnar::JsonCursor::Step step = cursor.element(first);
    if (step == columnar::JsonCursor::Step::end) break;
    if (step == columnar::JsonCursor::Step::fault || !cursor.value(token)) return std::nullopt;
    std::optional<std::string> member;
    if (token.kind == columnar::JsonToken::Kind::string) member = cursor.string(token);
    if (token.kind == columnar::JsonToken::Kind::number)
      member = integer_key_id(cursor.raw(token)).value_or(std::string(cursor.raw(token)));
    if (token.kind == columnar::JsonToken::Kind::boolean) member = cursor.raw(token);
    if (!member) return std::nullopt;
    if (!first) id += ',';
    columnar::append_json_string(id, *member);
  }
  if (cursor.position() != array.size()) return std::nullopt;
  id += ']';
  return id;
}

table::KeyTimeReader key_time_reader(const ValueContext& context, bool has_numbers) {
  return [&context, has_numbers](std::string_view text, columnar::ScalarKind kind) {
    const bool is_id = base::is_digits(text.substr(text.starts_with('-') ? 1 : 0)) &&
                       (!has_numbers || context.options.time_unit == TimeUnit::kDefault);
    Value time;
    return is_id || read_time(text, kind, context, time) ? Value() : time;
  };
}

}  // namespace braid::load
