// SPDX-License-Identifier: Apache-2.0
// The types of type predicates and type constraints.
#include <array>
#include <utility>

#include "query/lang/cypher/parser.h"
#include "query/lang/cypher/scope.h"

namespace braid::cypher {
namespace {

constexpr std::size_t kTypePartsMax = 100;
constexpr TypeSet kAnyInteger = kNumber & ~kFloat;

/// A name stands before those that it begins with.
constexpr auto kTypeSpellings = std::to_array<std::pair<std::string_view, TypeSet>>({
    {"NULL", 0},
    {"BOOLEAN", kBoolean},
    {"BOOL", kBoolean},
    {"STRING", kString},
    {"VARCHAR", kString},
    {"BYTES", kBytes},
    {"INTEGER", kAnyInteger},
    {"INT", kAnyInteger},
    {"INTEGER64", kAnyInteger},
    {"INT64", kAnyInteger},
    {"SIGNED INTEGER", kAnyInteger},
    {"FLOAT", kFloat},
    {"FLOAT64", kFloat},
    {"DATE", kDate},
    {"LOCAL TIME", type_set(datum::Type::local_time)},
    {"TIME WITHOUT TIME ZONE", type_set(datum::Type::local_time)},
    {"TIME WITHOUT TIMEZONE", type_set(datum::Type::local_time)},
    {"ZONED TIME", type_set(datum::Type::time)},
    {"TIME WITH TIME ZONE", type_set(datum::Type::time)},
    {"TIME WITH TIMEZONE", type_set(datum::Type::time)},
    {"LOCAL DATETIME", type_set(datum::Type::local_date_time)},
    {"TIMESTAMP WITHOUT TIME ZONE", type_set(datum::Type::local_date_time)},
    {"TIMESTAMP WITHOUT TIMEZONE", type_set(datum::Type::local_date_time)},
    {"ZONED DATETIME", kDateTime},
    {"TIMESTAMP WITH TIME ZONE", kDateTime},
    {"TIMESTAMP WITH TIMEZONE", kDateTime},
    {"DURATION", type_set(datum::Type::duration)},
    {"POINT", kPoint},
    {"NODE", kNode},
    {"VERTEX", kNode},
    {"RELATIONSHIP", kEdge},
    {"EDGE", kEdge},
    {"MAP", kMap},
    {"PATH", kPath},
    {"PATHS", kPath},
    {"ANY NODE", kNode},
    {"ANY VERTEX", kNode},
    {"ANY RELATIONSHIP", kEdge},
    {"ANY EDGE", kEdge},
    {"ANY MAP", kMap},
    {"ANY VALUE", kAnyType},
    {"ANY", kAnyType},
});

ValueType list_type_of(ValueType element) { return {ValueType::kNull, {std::move(element)}}; }

ValueType property_value_type() {
  constexpr TypeSet kScalars = kBoolean | kString | kNumber | kTemporal | kPoint;
  ValueType type{ValueType::kNull | kBytes | kScalars};
  for (const auto& [spelling, types] : kTypeSpellings) {
    if ((types & ~kScalars) == 0) type.add(list_type_of({types}));
  }
  return type;
}

}  // namespace

ValueType Parser::parse_type() {
  std::size_t parts = 0;
  return parse_type_union(parts, separator_);
}

ValueType Parser::parse_type_union(std::size_t& parts, const Token* end) {
  const SourceSpan start = peek().span;
  ValueType type;
  bool has_not_null = false;
  bool has_nullable = false;
  do {
    ValueType part = parse_type_part(parts);
    if ((part.types & ~ValueType::kNull) != 0 || !part.lists.empty())
      (part.is_nullable() ? has_nullable : has_not_null) = true;
    type.add(std::move(part));
  } while (&peek() != end && take_if("|"));
  if (has_not_null && has_nullable) {
    fail(syntax_error("UnexpectedSyntax",
                      "only some types of this union are NOT NULL; add it to all or to none",
                      since(start)));
  }
  return type;
}

ValueType Parser::parse_type_part(std::size_t& parts) {
  const auto count_part = [&] {
    if (++parts > kTypePartsMax) fail(limit_error(kTypePartsMax, "parts in a type", peek().span));
  };
  count_part();
  ValueType type = parse_type_name(parts);
  while (true) {
    if (take_words("NOT NULL") || take_if("!")) type.types &= ~ValueType::kNull;
    if (!take_if("LIST") && !take_if("ARRAY")) return type;
    count_part();
    type = list_type_of(std::move(type));
  }
}

ValueType Parser::parse_type_name(std::size_t& parts) {
  const bool is_list = take_if("LIST") || take_if("ARRAY");
  if (is_list) expect("<");
  if (is_list || take_words("ANY <") || take_words("ANY VALUE <")) {
    ValueType inner = parse_type_union(parts, nullptr);
    expect(">");
    if (is_list) return list_type_of(std::move(inner));
    return inner;
  }
  if (take_if("NOTHING")) return {};
  if (take_words("PROPERTY VALUE") || take_words("ANY PROPERTY VALUE"))
    return property_value_type();
  for (const auto& [spelling, types] : kTypeSpellings) {
    if (take_words(spelling)) return {types | ValueType::kNull};
  }
  if (at("VECTOR"))
    fail(unsupported("the type VECTOR", "a vector is a list; use LIST<FLOAT NOT NULL>",
                     peek().span));
  if (at("UUID")) fail(unsupported("the type UUID", "use STRING", peek().span));
  fail_expecting("a type such as INTEGER, ZONED DATETIME or LIST<STRING>");
  return {};
}

}  // namespace braid::cypher
