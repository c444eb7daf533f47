// SPDX-License-Identifier: Apache-2.0
// Reads JSON text as a tree of values.
//
// A number without a fraction or exponent is an integer if it fits in 64 bits. Any other is the
// nearest F64, which may be zero but not infinite.
// Layer: value. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "base/value/float_list.h"
#include "base/value/json_text.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::columnar {

/// Builds Values. An object keeps all of its members in order, also those with equal names.
struct ValueTree {
  using Item = Value;
  using Members = Value::Object;
  static Value make(auto content) { return Value(std::move(content)); }
  static Value make(Value::List elements) { return list_value(std::move(elements)); }
  static Value& add(Members& members, std::string name) {
    members.names.push_back(std::move(name));
    return members.values.emplace_back();
  }
};

/// `Rules` sets the limits, treats repeated names and makes the errors. It has the members of
/// PlainJson, whose on_value() must limit the depth, and may have these public ones:
///   on_name(name)                            before a member is added
///   on_member(members, name, token, depth)   after its value, which began with `token`
///   on_object(members, depth)                after the last member
///   read_float(token, out)                   replaces the conversion to F64
template <class Rules, class Tree = ValueTree>
class JsonReader {
 public:
  using Problem = Rules::Problem;
  using Item = Tree::Item;

  JsonReader(JsonCursor& cursor, Rules& rules) : cursor_(cursor), rules_(rules) {}

  /// Reads the next value. `token` receives its first token.
  Problem read(JsonToken& token, Item& out, std::size_t depth = 0) {
    if (!(rules_.allows_non_finite ? cursor_.value_or_non_finite(token) : cursor_.value(token)))
      return malformed();
    return read_rest(token, out, depth);
  }

  /// Requires: the cursor has just read `token`.
  Problem read_rest(const JsonToken& token, Item& out, std::size_t depth = 0) {
    if (Problem found = rules_.on_value(token, depth)) return found;
    switch (token.kind) {
      case JsonToken::Kind::null: out = Item(); return std::nullopt;
      case JsonToken::Kind::boolean: return store(cursor_.raw(token) == "true", out);
      case JsonToken::Kind::string: return store(cursor_.string(token), out);
      case JsonToken::Kind::number: return read_number(token, out);
      case JsonToken::Kind::array: return read_array(out, depth);
      case JsonToken::Kind::object: break;
    }
    return read_object(out, depth);
  }

 private:
  using Step = JsonCursor::Step;

  static Problem store(auto&& content, Item& out) {
    out = Tree::make(std::forward<decltype(content)>(content));
    return std::nullopt;
  }

  Problem malformed() const {
    const JsonFault& fault = cursor_.fault();
    return rules_.refuse(ErrorCode::parse_error, fault.what, {.begin = fault.at, .end = fault.at});
  }

  Problem read_number(const JsonToken& token, Item& out) {
    const std::string_view text = cursor_.raw(token);
    if (!token.fractional) {
      if (const auto number = base::parse_number<std::int64_t>(text)) return store(*number, out);
      if (const auto number = base::parse_number<std::uint64_t>(text)) return store(*number, out);
    }
    if constexpr (requires { &Rules::read_float; }) {
      return rules_.read_float(token, out);
    } else {
      if (const auto number = base::parse_number<double>(text)) return store(*number, out);
      if (is_tiny(text)) return store(text.starts_with('-') ? -0.0 : 0.0, out);
      return rules_.refuse(ErrorCode::parse_error, "this number is out of range", token);
    }
  }

  Problem read_array(Item& out, std::size_t depth) {
    std::vector<Item> items;
    for (JsonToken token;;) {
      const Step step = cursor_.element(items.empty());
      if (step == Step::fault) return malformed();
      if (step == Step::end) return store(std::move(items), out);
      if (Problem found = read(token, items.emplace_back(), depth + 1)) return found;
    }
  }

  Problem read_object(Item& out, std::size_t depth) {
    typename Tree::Members members;
    for (bool is_first = true;; is_first = false) {
      JsonToken name;
      const Step step = cursor_.member(is_first, name);
      if (step == Step::fault) return malformed();
      if (step == Step::end) break;
      if constexpr (requires { &Rules::on_name; }) {
        if (Problem found = rules_.on_name(name)) return found;
      }
      JsonToken token;
      Item& value = Tree::add(members, cursor_.string(name));
      if (Problem found = read(token, value, depth + 1)) return found;
      if constexpr (requires { &Rules::on_member; }) {
        if (Problem found = rules_.on_member(members, name, token, depth)) return found;
      }
    }
    if constexpr (requires { &Rules::on_object; }) {
      if (Problem found = rules_.on_object(members, depth)) return found;
    }
    return store(std::move(members), out);
  }

  JsonCursor& cursor_;
  Rules& rules_;
};

struct PlainJson {
  using Problem = std::optional<Error>;
  std::size_t levels_max = 0;  ///< a scalar is a level too
  bool allows_non_finite = false;

  static Error refuse(ErrorCode code, std::string message, const JsonToken& /*token*/) {
    return {code, std::move(message)};
  }
  Problem on_value(const JsonToken& /*token*/, std::size_t depth) const {
    if (depth < levels_max) return std::nullopt;
    return Error(ErrorCode::resource_limit, "arrays and objects are nested too deeply");
  }
};

/// Reads a whole text. Requires: UTF-8. Errors: `parse_error`, `resource_limit`.
template <class Tree = ValueTree>
Result<typename Tree::Item> read_json(std::string_view text, PlainJson rules) {
  JsonCursor cursor(text);
  JsonToken token;
  typename Tree::Item out;
  if (auto found = JsonReader<PlainJson, Tree>(cursor, rules).read(token, out)) return *found;
  if (text.find_first_not_of(" \t\r\n", cursor.position()) == std::string_view::npos) return out;
  return Error(ErrorCode::parse_error, "expected the end of the JSON text");
}

}  // namespace braid::columnar
