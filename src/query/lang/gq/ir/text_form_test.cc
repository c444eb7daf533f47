// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/text_form.h"

#include <cstdint>
#include <limits>
#include <random>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/ir/verify.h"
#include "support/schema_fixture.h"

namespace braid::ir {
namespace {

using ::testing::HasSubstr;

const schema::Schema& test_schema() {
  return schema::schema_of(
      "node Person { slug: String @key age: I32? tags: [String] kind: enum(a, b)? photo: Blob? }\n"
      "node Company { name: String }\n"
      "edge Knows: Person -> Person { since: Date? }\n"
      "edge WorksAt: Person -> Company\n");
}

constexpr std::string_view kFriends = R"((read "friends"
  (parameters ("slug" String) ("words" (nullable (list String))) ("v" (vector 3)))
  (variables ("p" node Person) ("f" node Person) ("" edge Knows))"
                                      R"( ("c" node Company) ("c" node Company) ("d" node Person))
  (match
    (nodes $p $f)
    (step $p Knows $f (edge $2))
    (step $f Knows $p (undirected) (hops 1 3))
    (filter (= (property $p slug) (parameter "slug")))
    (filter (exists
        (match
          (nodes $3)
          (step $f WorksAt $3))))
    (absent
      (nodes $4)
      (step $p WorksAt $4))
    (optional
      (nodes $d)
      (step $f Knows $d)))
  (group
    (key (variable $f))
    (count (distinct) (variable $p))
    (min (property $2 since)))
  (columns
    ("f" (key 0))
    ("n" (+ (aggregate 0) 1)))
  (order
    (desc (column 1))
    (asc (aggregate 1)))
  (offset 5)
  (limit null))
)";

TEST(IrText, PrintsWhatItReads) {  // N4
  const auto query = parse(kFriends, test_schema());
  ASSERT_TRUE(query) << to_string(query.error());
  EXPECT_EQ(print(*query, test_schema()), kFriends);

  const auto& read = std::get<ReadQuery>(*query);
  EXPECT_EQ(read.match.steps[1].hops_max, 3U);
  EXPECT_TRUE(read.match.steps[1].undirected);
  EXPECT_EQ(read.match.steps[0].edge, 2U);
  EXPECT_EQ(read.aggregates[0].distinct, true);
  EXPECT_EQ(read.parameters[1].type.nullable, true);
  EXPECT_EQ(print(read.match.filters[0], read, test_schema()),
            "(= (property $p slug) (parameter \"slug\"))");
}

TEST(IrText, PrintsMutations) {  // N4
  constexpr std::string_view kText = R"((mutation "m"
  (parameters ("n" I64))
  (insert ("" node Person)
    (id "x")
    (set slug "x")
    (set age (parameter "n")))
  (insert ("" edge Knows)
    (from "x")
    (to "y"))
  (update ("" edge Knows)
    (set since null)
    (where (= (source $0) "x"))))
)";
  const auto query = parse(kText, test_schema());
  ASSERT_TRUE(query) << to_string(query.error());
  EXPECT_EQ(print(*query, test_schema()), kText);
}

/// A query that returns one literal.
AnyQuery returning(Value value) {
  ReadQuery query;
  query.columns.push_back({"x", literal(std::move(value))});
  return query;
}

TEST(IrText, EveryValueComesBack) {  // N4
  using Limits = std::numeric_limits<std::int64_t>;
  const Value values[] = {Value(),
                          true,
                          std::int32_t{-7},
                          Limits::min(),
                          Limits::max(),
                          std::uint32_t{7},
                          std::numeric_limits<std::uint64_t>::max(),
                          0.1F,
                          -0.0,
                          0.1,
                          5e-324,
                          std::numeric_limits<double>::quiet_NaN(),
                          -std::numeric_limits<double>::infinity(),
                          "",
                          std::string("q\"b\\s\n\t\0\x7F x41 ä", 16),
                          Date{std::numeric_limits<std::int32_t>::min()},
                          DateTime{Limits::max()},
                          Value::Vector{0.5F, -1.0F},
                          Value::List{"a", "b"},
                          Value::List{Date{0}},
                          Value::List{1.5, std::numeric_limits<double>::quiet_NaN()}};
  for (const Value& value : values) {
    const AnyQuery query = returning(value);
    const std::string text = print(query, test_schema());
    const auto again = parse(text, test_schema());
    ASSERT_TRUE(again) << text << to_string(again.error());
    EXPECT_EQ(*again, query) << text;
  }
}

TEST(IrText, BlobsComeBack) {  // N4
  const AnyQuery query =
      parse(R"((mutation "m" (insert ("" node Person) (set photo (Blob "AP8=")))))", test_schema())
          .operator*();
  const auto& statement = std::get<Mutation>(query).statements[0];
  EXPECT_EQ(statement.assignments[0].value.literal, Value(Blob{std::string("\0\xFF", 2)}));
  EXPECT_EQ(*parse(print(query, test_schema()), test_schema()), query);
}

TEST(IrText, FaultsHaveAPlace) {
  const struct {
    std::string_view text;
    std::uint32_t line;
    std::uint32_t column;
  } faults[] = {
      {"", 1, 1},
      {"(read \"x\"\n  (match)\n (columns (\"a\" (wat 1))))", 3, 16},
      {"(read \"x\" (match) (columns (\"a\" 1)", 1, 35},
      {"(read \"\\q\" (match))", 1, 8},
      {"(read \"x", 1, 7},
      {"(read \"x\" (variables (\"p\" node Knows)))", 1, 32},
      {"(read \"x\" (variables (\"p\" node Person)) (match (nodes $q)))", 1, 55},
      {"(read \"x\" (match) (columns (\"a\" (key 0))))", 1, 38},
      {"(read \"x\" (match) (columns (\"a\" 1))) 5", 1, 38},
  };
  for (const auto& fault : faults) {
    const auto read = parse(fault.text, test_schema());
    ASSERT_FALSE(read) << fault.text;
    EXPECT_EQ(read.error().code(), ErrorCode::parse_error) << fault.text;
    ASSERT_TRUE(read.error().span().has_value()) << fault.text;
    EXPECT_EQ(read.error().span()->line, fault.line) << fault.text;
    EXPECT_EQ(read.error().span()->column, fault.column) << fault.text;
  }
}

TEST(IrText, DeepTextIsRefused) {  // N2
  std::string text = "(read \"x\" (match (filter ";
  for (int i = 0; i < 50'000; ++i) text += "(not ";
  const auto read = parse(text, test_schema());
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code(), ErrorCode::resource_limit);
}

/// Expressions at random, as typing lets them be.
class RandomQuery {
 public:
  explicit RandomQuery(std::uint32_t seed) : chance_(seed) {
    const schema::Schema& schema = test_schema();
    query_.parameters = {{"n", value_type(columnar::ScalarKind::f64).value},
                         {"s", value_type(columnar::ScalarKind::string).value}};
    query_.parameters[0].type.nullable = true;
    query_.variables = {{"p", Variable::Kind::node, schema.node_type("Person")->id},
                        {"odd name", Variable::Kind::edge, schema.edge_type("Knows")->id},
                        {"p", Variable::Kind::node, schema.node_type("Person")->id}};
    query_.match.nodes = {0, 2};
    query_.match.steps = {{.from = 0, .to = 2, .table = schema.edge_type("Knows")->id, .edge = 1}};
  }

  ReadQuery make_query() {
    while (query_.match.filters.size() < 2) {
      const Expression filter = expression(3);
      const bool is_bool = filter.type.value.kind == columnar::ScalarKind::boolean &&
                           filter.type.value.shape == columnar::Shape::scalar;
      if (filter.type.kind == ExpressionType::Kind::value && is_bool) {
        query_.match.filters.push_back(filter);
      }
    }
    while (query_.columns.size() < 3) {
      const Expression column = expression(3);
      if (!check_column(column)) continue;
      query_.columns.push_back({std::to_string(query_.columns.size()), column});
    }
    return query_;
  }

 private:
  std::size_t below(std::size_t limit) { return chance_() % limit; }

  Expression leaf() {
    const schema::NodeType& person = *test_schema().node_type("Person");
    switch (below(9)) {
      case 0: return parameter(query_.parameters, below(2));
      case 1: return variable(query_.variables, below(3));
      case 2: return variable(query_.variables, 1, Operator::source_id);
      case 3: return literal(static_cast<std::int64_t>(chance_()) - 1'000'000'000);
      case 4: return literal(static_cast<double>(chance_()) / 7.0);
      case 5: return literal(below(2) == 0 ? Value("a") : Value(below(2) == 0));
      case 6: return literal(Value());
      case 7: return now();
      default: return property(query_.variables, 0, below(person.properties.size()), test_schema());
    }
  }

  Expression expression(std::size_t depth) {
    const auto first = static_cast<std::size_t>(Operator::all_of);
    const auto last = static_cast<std::size_t>(Operator::list);
    for (int attempts = 0; depth > 0 && attempts < 4; ++attempts) {
      std::vector<Expression> operands;
      const std::size_t count = 1 + below(3);
      while (operands.size() < count) operands.push_back(expression(below(depth)));
      const auto op = static_cast<Operator>(first + below(last - first + 1));
      auto made = make(op, std::move(operands));
      if (made) return *std::move(made);
    }
    return leaf();
  }

  std::mt19937 chance_;
  ReadQuery query_;
};

TEST(IrText, RandomQueriesComeBack) {  // N1, N3, N4
  for (std::uint32_t seed = 0; seed < 500; ++seed) {
    const ReadQuery query = RandomQuery(seed).make_query();
    const Status verified = verify(query, test_schema());
    ASSERT_TRUE(verified) << seed << to_string(verified.error());
    const std::string text = print(query, test_schema());
    const auto again = parse(text, test_schema());
    ASSERT_TRUE(again) << seed << text << to_string(again.error());
    ASSERT_EQ(std::get<ReadQuery>(*again), query) << seed << text;
    ASSERT_EQ(print(*again, test_schema()), text) << seed;
  }
}

}  // namespace
}  // namespace braid::ir
