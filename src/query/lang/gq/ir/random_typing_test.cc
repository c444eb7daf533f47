// SPDX-License-Identifier: Apache-2.0
// Whatever typing.h makes of random operands passes the verifier.
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "support/ir/verify.h"
#include "support/schema_fixture.h"

namespace braid::ir {
namespace {

const schema::Schema& test_schema() {
  return schema::schema_of(
      "node Person { slug: String @key age: I32? tags: [String] kind: enum(a, b)? photo: Blob? }\n"
      "node Company { name: String }\n"
      "edge Knows: Person -> Person { since: Date? }\n"
      "edge WorksAt: Person -> Company\n");
}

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

TEST(RandomTyping, AcceptedExpressionsAreVerified) {  // N1, N3
  for (std::uint32_t seed = 0; seed < 500; ++seed) {
    const Status verified = verify(RandomQuery(seed).make_query(), test_schema());
    ASSERT_TRUE(verified) << seed << to_string(verified.error());
  }
}

}  // namespace
}  // namespace braid::ir
