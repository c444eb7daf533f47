// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/search_rules.h"

#include <string_view>

#include <fmt/format.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"

namespace braid::ir {
namespace {

Error wrong_argument(const std::vector<Expression>& operands, std::size_t i,
                     std::string_view expected) {
  return fault("kind", fmt::format("expected {}, but this is {}", expected, describe(operands[i])))
      .with("operand", i);
}

Status check_optional(const std::vector<Expression>& operands, std::size_t i,
                      bool (*fits)(const ExpressionType&), std::string_view expected) {
  if (i >= operands.size() || fits(operands[i].type)) return Unit{};
  return wrong_argument(operands, i, expected);
}

Result<ExpressionType> fit_nearest(const std::vector<Expression>& operands) {
  using columnar::Shape;
  const ExpressionType& field = operands[0].type;
  const ExpressionType& query = operands[1].type;
  const auto is_numbers = [](const ExpressionType& type) {
    return is_shape(type, Shape::list) && is_number(value_type(type.value.kind));
  };
  if (operands[0].op != Operator::property ||
      !(is_shape(field, Shape::vector) || is_numbers(field)))
    return wrong_argument(operands, 0, "a Vector property");
  const bool fits = query == field || (is_numbers(field) && is_shape(query, Shape::vector));
  if (!fits && !is_numbers(query) && !is_text(query))
    return wrong_argument(operands, 1, describe(field) + ", a list of numbers or a String");
  BRAID_TRY(check_optional(operands, 2, is_text, R"("l2", "cosine" or "dot")"));
  return value_type(columnar::ScalarKind::f32);
}

Result<ExpressionType> fit_fusion(const std::vector<Expression>& operands) {
  for (std::size_t i = 0; i < 2; ++i) {
    if (operands[i].op != Operator::text_score && operands[i].op != Operator::nearest)
      return wrong_argument(operands, i, "bm25() or nearest()");
  }
  BRAID_TRY(check_optional(operands, 2, is_number, "a number"));
  BRAID_TRY(check_optional(operands, 3, is_integer, "a number of candidates"));
  for (std::size_t i = 2; i < operands.size(); ++i) {
    if (operands[i].op > Operator::parameter)
      return fault("kind", "expected a literal or a parameter").with("operand", i);
  }
  return value_type(columnar::ScalarKind::f64);
}

}  // namespace

Result<ExpressionType> fit_search(Operator op, const std::vector<Expression>& operands) {
  if (op == Operator::nearest) return fit_nearest(operands);
  if (op == Operator::rrf) return fit_fusion(operands);
  if (operands[0].op != Operator::property || !is_text(operands[0].type))
    return wrong_argument(operands, 0, "a String property");
  BRAID_TRY(check_optional(operands, 1, is_text, "a String"));
  BRAID_TRY(check_optional(operands, 2, is_text, "a search mode such as \"phrase\""));
  BRAID_TRY(check_optional(operands, 3, is_integer, "a number of edits"));
  return value_type(op == Operator::text_match ? columnar::ScalarKind::boolean
                                               : columnar::ScalarKind::f32);
}

const Expression& sort_source(const ReadQuery& query, const Expression& key) {
  const Expression* const value =
      key.op == Operator::output ? &query.columns[key.index].value : &key;
  return value->op == Operator::group_key ? query.keys[value->index] : *value;
}

const Expression* ranking_of(const ReadQuery& query) {
  if (query.order.empty()) return nullptr;
  const Expression& key = sort_source(query, query.order.front().value);
  return is_search(key.op) && key.op != Operator::text_match ? &key : nullptr;
}

}  // namespace braid::ir
