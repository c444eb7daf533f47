// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/typing.h"

#include <cmath>
#include <limits>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "support/schema_fixture.h"

namespace braid::ir {
namespace {

using ::testing::ElementsAre;

const schema::Schema& test_schema() {
  return schema::schema_of(
      "node P { s: String b: Bool i: I32 u: U32 l: I64 m: U64 f: F32 d: F64 t: Date z: DateTime\n"
      "  o: Blob k: enum(x, y) v: Vector(2) ss: [String] ls: [I64] fs: [F32] ds: [F64] }\n"
      "edge E: P -> P { s: String }\n");
}

const std::vector<Variable>& variables() {
  static const std::vector<Variable> out{
      {"p", Variable::Kind::node, test_schema().node_type("P")->id},
      {"e", Variable::Kind::edge, test_schema().edge_type("E")->id}};
  return out;
}

/// A property of P; `node`, `edge`, `null`, `[]`; `$d` and `$ds` are parameters.
Expression operand(const std::string& name) {
  using columnar::ScalarKind;
  static const std::vector<Parameter> parameters{
      {"d", value_type(ScalarKind::f64).value},
      {"ds", value_type(ScalarKind::f64, columnar::Shape::list).value}};
  if (name == "$d") return parameter(parameters, 0);
  if (name == "$ds") return parameter(parameters, 1);
  if (name == "null") return literal(Value());
  if (name == "[]") return literal(Value::List{});
  if (name == "node") return variable(variables(), 0);
  if (name == "edge") return variable(variables(), 1);
  return property(variables(), 0, *test_schema().node_type("P")->property_index(name),
                  test_schema());
}

std::string outcome(const Expression& value) {
  if (value.type.kind == ExpressionType::Kind::null) return "null";
  return columnar::to_string(value.type.value);
}
std::string outcome(const Result<Expression>& made) {
  if (made) return outcome(*made);
  const std::string* const reason = made.error().detail("reason");
  return reason == nullptr ? std::string(name_of(made.error().code())) : *reason;
}

/// The type that comes out, or the reason why not.
std::string of(Operator op, const std::vector<std::string>& names) {
  std::vector<Expression> operands;
  for (const std::string& name : names) operands.push_back(operand(name));
  return outcome(make(op, std::move(operands)));
}

TEST(Typing, LogicTakesBoolAndNull) {  // N1
  for (const Operator op : {Operator::all_of, Operator::any_of}) {
    EXPECT_EQ(of(op, {"b", "null", "b"}), "Bool");
    EXPECT_EQ(of(op, {"b", "i"}), "kind");
    EXPECT_EQ(of(op, {}), "operands");
  }
  EXPECT_EQ(of(Operator::negation, {"b"}), "Bool");
  EXPECT_EQ(of(Operator::negation, {"s"}), "kind");
  EXPECT_EQ(of(Operator::negation, {"b", "b"}), "operands");
  EXPECT_EQ(of(Operator::is_null, {"o"}), "Bool");
  EXPECT_EQ(of(Operator::is_null, {"node"}), "Bool");
}

TEST(Typing, ComparisonsTakeOneKind) {  // N1
  for (const Operator op : {Operator::equal, Operator::not_equal, Operator::less,
                            Operator::less_equal, Operator::greater, Operator::greater_equal}) {
    for (const auto& [a, b] : {std::pair{"i", "m"},
                               {"f", "l"},
                               {"s", "k"},
                               {"t", "t"},
                               {"z", "z"},
                               {"b", "b"},
                               {"null", "s"},
                               {"t", "null"}}) {
      EXPECT_EQ(of(op, {a, b}), "Bool") << a << ' ' << b;
    }
    for (const auto& [a, b] : {std::pair{"i", "s"}, {"t", "z"}, {"b", "i"}, {"node", "s"}}) {
      EXPECT_EQ(of(op, {a, b}), "incomparable") << a << ' ' << b;
    }
    EXPECT_EQ(of(op, {"ls", "l"}), "list");
    EXPECT_EQ(of(op, {"v", "v"}), "list");
    EXPECT_EQ(of(op, {"o", "o"}), "blob");
    EXPECT_EQ(of(op, {"s", "[]"}), "kind");
  }
  EXPECT_EQ(of(Operator::equal, {"node", "node"}), "Bool");
  EXPECT_EQ(of(Operator::less, {"node", "node"}), "incomparable");
  EXPECT_EQ(of(Operator::equal, {"node", "edge"}), "incomparable");
}

TEST(Typing, AWordOutsideTheEnumerationIsRefused) {
  EXPECT_EQ(outcome(make(Operator::equal, {operand("k"), literal("x")})), "Bool");
  EXPECT_EQ(outcome(make(Operator::equal, {operand("k"), literal("q")})), "enumeration");
  EXPECT_EQ(outcome(make(Operator::not_equal, {literal("q"), operand("k")})), "enumeration");
  const Expression words = literal(Value::List{"x", "q"});
  EXPECT_EQ(outcome(make(Operator::contains_element, {words, operand("k")})), "enumeration");
  EXPECT_EQ(outcome(make(Operator::contains_element, {words, operand("s")})), "Bool");
}

TEST(Typing, TextOperators) {  // N1
  for (const Operator op : {Operator::contains_text, Operator::starts_with}) {
    EXPECT_EQ(of(op, {"s", "k"}), "Bool");
    EXPECT_EQ(of(op, {"s", "i"}), "kind");
    EXPECT_EQ(of(op, {"o", "s"}), "blob");
  }
  EXPECT_EQ(of(Operator::lower, {"s"}), "String");
  EXPECT_EQ(of(Operator::upper, {"k"}), "String");
  EXPECT_EQ(of(Operator::upper, {"t"}), "kind");
  EXPECT_EQ(of(Operator::length, {"s"}), "I64");
  EXPECT_EQ(of(Operator::length, {"fs"}), "I64");
  EXPECT_EQ(of(Operator::length, {"[]"}), "I64");
  EXPECT_EQ(of(Operator::length, {"i"}), "kind");
  EXPECT_EQ(of(Operator::substring, {"s", "i"}), "String");
  EXPECT_EQ(of(Operator::substring, {"s", "i", "m"}), "String");
  EXPECT_EQ(of(Operator::substring, {"s", "d"}), "kind");
  EXPECT_EQ(of(Operator::substring, {"s"}), "operands");
}

TEST(Typing, ListsContainElementsOfTheirKind) {  // N1
  EXPECT_EQ(of(Operator::contains_element, {"ss", "k"}), "Bool");
  EXPECT_EQ(of(Operator::contains_element, {"ls", "d"}), "Bool");
  EXPECT_EQ(of(Operator::contains_element, {"[]", "s"}), "Bool");
  EXPECT_EQ(of(Operator::contains_element, {"ls", "s"}), "incomparable");
  EXPECT_EQ(of(Operator::contains_element, {"s", "s"}), "kind");
  EXPECT_EQ(of(Operator::contains_element, {"v", "f"}), "kind");
  EXPECT_EQ(of(Operator::contains_element, {"[]", "o"}), "blob");
}

TEST(Typing, ArithmeticWidens) {  // N1
  for (const Operator op : {Operator::add, Operator::subtract, Operator::multiply, Operator::divide,
                            Operator::modulo}) {
    EXPECT_EQ(of(op, {"i", "i"}), "I64");
    EXPECT_EQ(of(op, {"u", "u"}), "I64");
    EXPECT_EQ(of(op, {"m", "u"}), "U64");
    EXPECT_EQ(of(op, {"m", "i"}), "I64");
    EXPECT_EQ(of(op, {"l", "f"}), "F64");
    EXPECT_EQ(of(op, {"l", "null"}), "F64");
    EXPECT_EQ(of(op, {"l", "s"}), "kind");
    EXPECT_EQ(of(op, {"ls", "l"}), "kind");
    EXPECT_EQ(outcome(make(op, {operand("m"), literal(std::int64_t{1})})), "U64");
    EXPECT_EQ(outcome(make(op, {operand("m"), literal(std::int64_t{-1})})), "I64");
  }
  for (const Operator op : {Operator::absolute, Operator::round, Operator::floor, Operator::ceil}) {
    EXPECT_EQ(of(op, {"f"}), "F32");
    EXPECT_EQ(of(op, {"d"}), "F64");
    EXPECT_EQ(of(op, {"i"}), "I64");
    EXPECT_EQ(of(op, {"m"}), "U64");
    EXPECT_EQ(of(op, {"s"}), "kind");
  }
  EXPECT_EQ(of(Operator::minus, {"m"}), "I64");
}

TEST(Typing, TimeOperators) {  // N1
  for (const Operator op : {Operator::year, Operator::month, Operator::day}) {
    EXPECT_EQ(of(op, {"t"}), "I64");
    EXPECT_EQ(of(op, {"z"}), "I64");
    EXPECT_EQ(of(op, {"s"}), "kind");
  }
  EXPECT_EQ(of(Operator::to_date, {"s"}), "Date");
  EXPECT_EQ(of(Operator::to_date, {"z"}), "Date");
  EXPECT_EQ(of(Operator::to_date_time, {"t"}), "DateTime");
  EXPECT_EQ(of(Operator::to_date_time, {"i"}), "kind");
}

TEST(Typing, CoalesceAndListsTakeOneKind) {  // N1
  EXPECT_EQ(of(Operator::coalesce, {"null", "i", "i"}), "I32");
  EXPECT_EQ(of(Operator::coalesce, {"i", "d"}), "F64");
  EXPECT_EQ(of(Operator::coalesce, {"k", "k"}), "enum(x, y)");
  EXPECT_EQ(of(Operator::coalesce, {"k", "s"}), "String");
  EXPECT_EQ(of(Operator::coalesce, {"ss", "[]"}), "[String]");
  EXPECT_EQ(of(Operator::coalesce, {"[]", "s"}), "incomparable");
  EXPECT_EQ(of(Operator::coalesce, {"ss", "ls"}), "incomparable");
  EXPECT_EQ(of(Operator::coalesce, {"s", "i"}), "incomparable");
  EXPECT_EQ(of(Operator::coalesce, {"null"}), "null");
  EXPECT_EQ(of(Operator::coalesce, {"node"}), "kind");
  EXPECT_EQ(of(Operator::list, {"m", "u"}), "[U64]");
  EXPECT_EQ(of(Operator::list, {"k", "k"}), "[String]");
  EXPECT_EQ(of(Operator::list, {"ss"}), "kind");
  EXPECT_EQ(of(Operator::list, {"[]"}), "kind");
  EXPECT_EQ(of(Operator::list, {"o"}), "blob");
  // A negative number anywhere makes all of them signed.
  EXPECT_EQ(outcome(make(Operator::list,
                         {literal(std::int64_t{1}), literal(std::int64_t{-5}), operand("m")})),
            "[I64]");
}

TEST(Typing, ListsOfLiteralsAreLiterals) {
  const auto list = make(Operator::list, {literal(std::int64_t{1}), literal(std::int64_t{2})});
  ASSERT_TRUE(list);
  EXPECT_EQ(list->op, Operator::literal);
  EXPECT_EQ(list->literal, Value(Value::List{std::int64_t{1}, std::int64_t{2}}));
  EXPECT_EQ(of(Operator::list, {}), "null");
}

TEST(Typing, MinusOfANumberIsANumber) {
  constexpr std::uint64_t kMagnitude = std::uint64_t{1} << 63U;
  const auto minus = [](Value number) { return make(Operator::minus, {literal(number)}); };
  EXPECT_EQ(minus(std::int64_t{5})->literal, Value(std::int64_t{-5}));
  EXPECT_EQ(minus(std::uint64_t{5})->literal, Value(std::int64_t{-5}));
  EXPECT_EQ(minus(kMagnitude)->literal, Value(std::numeric_limits<std::int64_t>::min()));
  EXPECT_EQ(outcome(minus(kMagnitude + 1)), "range");
  EXPECT_TRUE(std::signbit(*minus(0.0)->literal.as<double>()));
}

TEST(Typing, WhatIsComparedWithF32IsRounded) {
  const float tenth = 0.1F;
  const auto equal = make(Operator::equal, {operand("f"), literal(0.1)});
  EXPECT_EQ(equal->operands[1].literal, Value(tenth));
  EXPECT_EQ(make(Operator::less, {literal(0.1), operand("f")})->operands[0].literal, Value(tenth));
  EXPECT_EQ(make(Operator::less, {operand("f"), operand("$d")})->operands[1].op, Operator::to_f32);
  EXPECT_EQ(make(Operator::less, {operand("f"), operand("d")})->operands[1].op, Operator::property);

  const auto in_list =
      make(Operator::contains_element, {literal(Value::List{0.1, 1e300}), operand("f")});
  EXPECT_EQ(in_list->operands[0].literal, Value(Value::List{tenth}));  // no F32 is near 1e300
  const auto in_parameter = make(Operator::contains_element, {operand("$ds"), operand("f")});
  EXPECT_EQ(in_parameter->operands[0].op, Operator::to_f32);
  EXPECT_EQ(outcome(in_parameter->operands[0]), "[F32]");
  const auto has = make(Operator::contains_element, {operand("fs"), literal(0.1)});
  EXPECT_EQ(has->operands[1].literal, Value(tenth));
  const auto far = make(Operator::less, {operand("f"), literal(1e300)});
  EXPECT_EQ(far->operands[1].literal, Value(1e300));
}

TEST(Typing, CoalesceOfF32StaysF32UnlessALiteralWouldLoseDigits) {
  const auto with = [](Value other) {
    return outcome(make(Operator::coalesce, {operand("f"), literal(std::move(other))}));
  };
  EXPECT_EQ(with(0.1), "F32");
  EXPECT_EQ(with(std::int64_t{-1}), "F32");
  EXPECT_EQ(with(0.123456789012), "F64");
  EXPECT_EQ(with(std::int64_t{16'777'217}), "F64");
  EXPECT_EQ(with(1e300), "F64");
  EXPECT_EQ(of(Operator::coalesce, {"f", "$d"}), "F64");
}

TEST(Typing, TooDeepIsRefused) {  // N2
  Expression tree = operand("b");
  for (std::size_t depth = 2; depth <= kDepthMax; ++depth) {
    auto deeper = make(Operator::negation, {std::move(tree)});
    ASSERT_TRUE(deeper);
    tree = *std::move(deeper);
  }
  EXPECT_EQ(tree.depth, kDepthMax);
  Pattern pattern;
  pattern.filters.push_back(tree);
  EXPECT_EQ(outcome(exists(pattern)), "resource_limit");
  pattern.filters = {tree.operands[0]};
  EXPECT_EQ(exists(pattern)->depth, kDepthMax);
  EXPECT_EQ(outcome(make(Operator::negation, {std::move(tree)})), "resource_limit");
}

std::string aggregated(AggregateFunction function, const std::string& name) {
  const auto made = aggregate(function, false, operand(name));
  if (!made) return *made.error().detail("reason");
  return made->type.kind == ExpressionType::Kind::null ? "null"
                                                       : columnar::to_string(made->type.value);
}

TEST(Typing, Aggregates) {
  using enum AggregateFunction;
  for (const char* const name : {"node", "edge", "s", "ss", "v", "null"}) {
    EXPECT_EQ(aggregated(count, name), "I64");
  }
  EXPECT_EQ(aggregated(count, "o"), "blob");
  for (const char* const name : {"i", "u", "l"}) EXPECT_EQ(aggregated(sum, name), "I64");
  EXPECT_EQ(aggregated(sum, "m"), "U64");
  EXPECT_EQ(aggregated(average, "m"), "F64");
  for (const AggregateFunction function : {sum, average}) {
    EXPECT_EQ(aggregated(function, "f"), "F64");
    EXPECT_EQ(aggregated(function, "null"), "F64");
    EXPECT_EQ(aggregated(function, "s"), "kind");
    EXPECT_EQ(aggregated(function, "[]"), "kind");
  }
  for (const AggregateFunction function : {minimum, maximum}) {
    EXPECT_EQ(aggregated(function, "t"), "Date");
    EXPECT_EQ(aggregated(function, "k"), "enum(x, y)");
    EXPECT_EQ(aggregated(function, "ss"), "kind");
    EXPECT_EQ(aggregated(function, "node"), "kind");
  }
  EXPECT_EQ(aggregated(collect, "k"), "[String]");
  EXPECT_EQ(aggregated(collect, "f"), "[F32]");
  EXPECT_EQ(aggregated(collect, "v"), "kind");
  EXPECT_EQ(aggregated(collect, "o"), "blob");
}

TEST(Typing, ColumnsAndOrder) {
  for (const char* const name : {"node", "ss", "v", "null", "s"}) {
    EXPECT_TRUE(check_column(operand(name))) << name;
  }
  EXPECT_FALSE(check_column(operand("o")));
  EXPECT_FALSE(check_column(operand("[]")));
  EXPECT_TRUE(check_order(operand("k")));
  for (const char* const name : {"node", "ss", "v", "o"}) {
    EXPECT_FALSE(check_order(operand(name))) << name;
  }
}

/// Which of these may be assigned to the property.
std::vector<std::string> assignable(const std::string& name) {
  const schema::NodeType& type = *test_schema().node_type("P");
  std::vector<std::string> out;
  for (const char* const value :
       {"s", "b", "i", "d", "t", "z", "o", "k", "v", "ss", "ls", "[]", "null", "node"}) {
    if (check_assignable(type.property(name)->type, operand(value))) out.emplace_back(value);
  }
  return out;
}

TEST(Typing, AssignmentsTakeTheirKindAndNumbersOfAnother) {
  EXPECT_THAT(assignable("s"), ElementsAre("s", "k", "null"));
  EXPECT_THAT(assignable("b"), ElementsAre("b", "null"));
  EXPECT_THAT(assignable("u"), ElementsAre("i", "d", "null"));
  EXPECT_THAT(assignable("t"), ElementsAre("t", "null"));
  EXPECT_THAT(assignable("o"), ElementsAre("o", "null"));
  EXPECT_THAT(assignable("v"), ElementsAre("v", "ls", "null"));
  EXPECT_THAT(assignable("ds"), ElementsAre("ls", "[]", "null"));
  EXPECT_THAT(assignable("ss"), ElementsAre("ss", "[]", "null"));
  const columnar::PropertyType& vector = test_schema().node_type("P")->property("v")->type;
  EXPECT_TRUE(check_assignable(vector, literal(Value::List{0.5, 1.5})));
  EXPECT_FALSE(check_assignable(vector, literal(Value::List{0.5})));
  const columnar::PropertyType& word = test_schema().node_type("P")->property("k")->type;
  EXPECT_TRUE(check_assignable(word, literal("x")));
  EXPECT_EQ(*check_assignable(word, literal("q")).error().detail("reason"), "enumeration");
}

}  // namespace
}  // namespace braid::ir
