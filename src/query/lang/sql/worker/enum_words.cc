// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/enum_words.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <duckdb/execution/expression_executor.hpp>
#include <duckdb/optimizer/optimizer.hpp>
#include <duckdb/planner/column_binding_map.hpp>
#include <duckdb/planner/expression/list.hpp>
#include <duckdb/planner/expression_iterator.hpp>
#include <duckdb/planner/operator/logical_comparison_join.hpp>
#include <duckdb/planner/operator/logical_expression_get.hpp>
#include <duckdb/planner/operator/logical_get.hpp>

#include "base/util/ascii.h"
#include "query/lang/sql/worker/scan.h"

namespace braid::sql {
namespace {

/// What is known of the values of an expression.
struct Wording {
  /// Those of the enumeration that it comes from.
  const db::vector<std::string>* allowed = nullptr;
  /// The texts of the constants that it comes from.
  std::vector<std::string> given = {};
};

void add_texts(const db::Value& value, std::vector<std::string>& out) {
  if (value.IsNull()) return;
  if (value.type().id() == db::LogicalTypeId::VARCHAR) out.push_back(db::StringValue::Get(value));
  if (value.type().id() != db::LogicalTypeId::LIST) return;
  for (const db::Value& element : db::ListValue::GetChildren(value)) add_texts(element, out);
}

bool tests_equality(const db::Expression& test) {
  using enum db::ExpressionType;
  if (test.type == BOUND_FUNCTION) {
    const auto& call = test.Cast<db::BoundFunctionExpression>();
    return base::is_one_of(call.function.name, {"contains", "list_contains", "list_has",
                                                "array_contains", "array_has"}) &&
           call.children[0]->return_type.id() == db::LogicalTypeId::LIST;
  }
  constexpr db::ExpressionType kTests[] = {
      COMPARE_EQUAL,  COMPARE_NOTEQUAL,      COMPARE_IN,
      COMPARE_NOT_IN, COMPARE_DISTINCT_FROM, COMPARE_NOT_DISTINCT_FROM};
  return std::ranges::count(kTests, test.type) > 0;
}

class EnumRule {
 public:
  explicit EnumRule(db::ClientContext& context) : context_(context) {}

  void visit(db::LogicalOperator& step) {
    using enum db::LogicalOperatorType;
    for (auto& child : step.children) visit(*child);
    if (!words_.empty())
      db::LogicalOperatorVisitor::EnumerateExpressions(step, [&](auto* each) { visit(**each); });
    if (step.type == LOGICAL_COMPARISON_JOIN || step.type == LOGICAL_DELIM_JOIN) {
      for (const auto& each : step.Cast<db::LogicalComparisonJoin>().conditions) {
        if (each.comparison == db::ExpressionType::COMPARE_EQUAL ||
            each.comparison == db::ExpressionType::COMPARE_NOTEQUAL)
          check({each.left.get(), each.right.get()});
      }
    } else if (step.type == LOGICAL_GET) {
      const auto& get = step.Cast<db::LogicalGet>();
      for (std::size_t i = 0; i < get.GetColumnIds().size(); ++i) {
        const auto* const words = checked_words(get, get.GetColumnIds()[i].GetPrimaryIndex());
        if (words != nullptr) words_[{get.table_index, i}] = words;
      }
    } else if (step.type == LOGICAL_PROJECTION || step.type == LOGICAL_UNNEST) {
      note(step, step.expressions);
    } else if (step.type == LOGICAL_EXPRESSION_GET) {
      for (const auto& row : step.Cast<db::LogicalExpressionGet>().expressions) note(step, row);
    }
  }

 private:
  void visit(const db::Expression& expression) {
    std::vector<const db::Expression*> operands;
    db::ExpressionIterator::EnumerateChildren(expression, [&](const db::Expression& child) {
      visit(child);
      operands.push_back(&child);
    });
    if (tests_equality(expression)) check(operands);
  }

  void note(const db::LogicalOperator& step,
            const db::vector<db::unique_ptr<db::Expression>>& values) {
    const db::idx_t table = step.GetTableIndex().at(0);
    for (std::size_t i = 0; i < values.size(); ++i) sources_[{table, i}].push_back(values[i].get());
  }

  /// `wants_texts`: otherwise it evaluates nothing.
  void trace(const db::Expression& value, bool wants_texts, Wording& out) {
    using enum db::ExpressionType;
    if (value.type == BOUND_COLUMN_REF) {
      const db::ColumnBinding& binding = value.Cast<db::BoundColumnRefExpression>().binding;
      if (words_.contains(binding)) out.allowed = words_.at(binding);
      if (!sources_.contains(binding)) return;
      for (const db::Expression* const each : sources_.at(binding)) trace(*each, wants_texts, out);
    } else if (value.type == BOUND_UNNEST) {
      trace(*value.Cast<db::BoundUnnestExpression>().child, wants_texts, out);
    } else if (db::Value constant;
               wants_texts && value.IsFoldable() &&
               db::ExpressionExecutor::TryEvaluateScalar(context_, value, constant)) {
      add_texts(constant, out.given);
    }
  }

  void check(const std::vector<const db::Expression*>& operands) {
    Wording all;
    for (const db::Expression* const each : operands) trace(*each, false, all);
    if (all.allowed == nullptr) return;
    for (const db::Expression* const each : operands) trace(*each, true, all);
    for (const std::string& text : all.given) {
      if (std::ranges::count(*all.allowed, text) > 0) continue;
      throw db::BinderException("'" + text + "' is not a value of enum(" +
                                db::StringUtil::Join(*all.allowed, ", ") +
                                "), so the comparison never matches; write one of these words");
    }
  }

  db::ClientContext& context_;
  db::column_binding_map_t<const db::vector<std::string>*> words_;
  /// The expressions that give a column its values.
  db::column_binding_map_t<std::vector<const db::Expression*>> sources_;
};

}  // namespace

void register_enum_rule(db::ClientContext& context) {
  db::OptimizerExtension rule;
  rule.pre_optimize_function = [](db::OptimizerExtensionInput& input,
                                  db::unique_ptr<db::LogicalOperator>& plan) {
    EnumRule(input.context).visit(*plan);
  };
  db::DBConfig::GetConfig(context).optimizer_extensions.push_back(std::move(rule));
}

}  // namespace braid::sql
