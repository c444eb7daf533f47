// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/stored_time.h"

#include <algorithm>
#include <map>
#include <utility>

#include <duckdb/common/type_visitor.hpp>
#include <duckdb/function/lambda_functions.hpp>
#include <duckdb/optimizer/optimizer.hpp>
#include <duckdb/parser/parsed_data/create_scalar_function_info.hpp>
#include <duckdb/planner/column_binding_map.hpp>
#include <duckdb/planner/expression/list.hpp>
#include <duckdb/planner/expression_iterator.hpp>
#include <duckdb/planner/operator/logical_aggregate.hpp>
#include <duckdb/planner/operator/logical_comparison_join.hpp>
#include <duckdb/planner/operator/logical_cteref.hpp>
#include <duckdb/planner/operator/logical_expression_get.hpp>
#include <duckdb/planner/operator/logical_get.hpp>

#include "base/temporal/iso.h"
#include "query/lang/sql/worker/scan.h"

namespace braid::sql {
namespace {

using Bound = db::unique_ptr<db::Expression>;

/// Where a value comes from: a set of the following.
using Origin = unsigned;
constexpr Origin kFromProperty = 1;
constexpr Origin kFromFineConstant = 2;
constexpr Origin kFromElsewhere = 4;

constexpr const char* kCutFunction = "braid_milliseconds";

/// Zero unless the type is a timestamp with digits after the millisecond.
std::int64_t units_per_millisecond(const db::LogicalType& type) {
  using enum db::LogicalTypeId;
  if (type.id() == TIMESTAMP_NS) return 1'000'000;
  return type.id() == TIMESTAMP || type.id() == TIMESTAMP_TZ ? 1000 : 0;
}

bool has_times(const db::LogicalType& type) {
  return db::TypeVisitor::Contains(
      type, [](const db::LogicalType& each) { return units_per_millisecond(each) != 0; });
}

std::int64_t cut_time(std::int64_t time, std::int64_t units) {
  if (!db::Timestamp::IsFinite(db::timestamp_t(time))) return time;
  return temporal::floor_div(time, units) * units;
}

/// Whether it holds a time, or the text of one, with digits after the millisecond.
bool is_fine(const db::Value& value) {
  using enum db::LogicalTypeId;
  if (value.IsNull()) return false;
  const db::LogicalTypeId type = value.type().id();
  if (type == LIST) return std::ranges::any_of(db::ListValue::GetChildren(value), is_fine);
  if (type == STRUCT) return std::ranges::any_of(db::StructValue::GetChildren(value), is_fine);
  if (const std::int64_t units = units_per_millisecond(value.type()); units != 0)
    return value.GetValueUnsafe<std::int64_t>() % units != 0;
  if (type != VARCHAR) return false;
  const std::string& text = db::StringValue::Get(value);
  for (std::size_t at = text.find('.', 3); at != std::string::npos; at = text.find('.', at + 1)) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789", at + 1), text.size());
    if (text[at - 3] == ':' && end > at + 4) return true;
  }
  return false;
}

void cut_in_place(db::Vector& flat, db::idx_t count) {
  if (flat.GetType().id() == db::LogicalTypeId::LIST) {
    cut_in_place(db::ListVector::GetEntry(flat), db::ListVector::GetListSize(flat));
  } else if (flat.GetType().id() == db::LogicalTypeId::STRUCT) {
    for (auto& member : db::StructVector::GetEntries(flat)) cut_in_place(*member, count);
  } else if (const std::int64_t units = units_per_millisecond(flat.GetType()); units != 0) {
    auto* const times = db::FlatVector::GetData<std::int64_t>(flat);
    for (db::idx_t i = 0; i < count; ++i) {
      if (!db::FlatVector::IsNull(flat, i)) times[i] = cut_time(times[i], units);
    }
  }
}

db::ScalarFunction cut_function() {
  const auto run = [](db::DataChunk& given, db::ExpressionState&, db::Vector& result) {
    db::Vector copy(result.GetType());
    db::VectorOperations::Copy(given.data[0], copy, given.size(), 0, 0);
    cut_in_place(copy, given.size());
    result.Reference(copy);
    if (given.AllConstant()) result.SetVectorType(db::VectorType::CONSTANT_VECTOR);
  };
  const auto bind = [](db::ClientContext&, db::ScalarFunction& function,
                       db::vector<Bound>& arguments) -> db::unique_ptr<db::FunctionData> {
    function.return_type = arguments[0]->return_type;
    return nullptr;
  };
  db::ScalarFunction cut(kCutFunction, {db::LogicalType::ANY}, db::LogicalType::ANY, run, bind);
  cut.null_handling = db::FunctionNullHandling::SPECIAL_HANDLING;  // a NULL keeps its type
  return cut;
}

/// As in `TIMESTAMP '...'`. A cast that DuckDB adds has the position of its operand, and a
/// parameter has no position.
bool is_typed_literal(const db::BoundCastExpression& cast) {
  return cast.child->type == db::ExpressionType::VALUE_CONSTANT &&
         cast.child->GetQueryLocation().IsValid() &&
         !(cast.GetQueryLocation() == cast.child->GetQueryLocation());
}

class StoredTimeRule {
 public:
  explicit StoredTimeRule(db::Optimizer& optimizer) : optimizer_(optimizer) {}

  /// `outer`: the columns that a correlated subquery takes from the query around it.
  void visit(db::LogicalOperator& step, const std::vector<Origin>& outer) {
    using enum db::LogicalOperatorType;
    for (std::size_t i = 0; i < step.children.size(); ++i) {
      if (i == 1 && (step.type == LOGICAL_MATERIALIZED_CTE || step.type == LOGICAL_RECURSIVE_CTE))
        ctes_[step.GetTableIndex().at(0)] = outputs_of(*step.children[0]);
      const bool is_correlated = i == 1 && step.type == LOGICAL_DELIM_JOIN;
      visit(*step.children[i],
            is_correlated
                ? origins_of(step.Cast<db::LogicalComparisonJoin>().duplicate_eliminated_columns)
                : outer);
    }
    db::LogicalOperatorVisitor::EnumerateExpressions(step, [&](Bound* each) { visit(**each); });
    if (step.type == LOGICAL_COMPARISON_JOIN || step.type == LOGICAL_DELIM_JOIN ||
        step.type == LOGICAL_ASOF_JOIN) {
      for (auto& each : step.Cast<db::LogicalComparisonJoin>().conditions)
        align({&each.left, &each.right});
    } else if ((step.type == LOGICAL_INTERSECT || step.type == LOGICAL_EXCEPT) &&
               step.children[0]->type == LOGICAL_PROJECTION &&
               step.children[1]->type == LOGICAL_PROJECTION) {
      auto& left = step.children[0]->expressions;
      auto& right = step.children[1]->expressions;
      for (std::size_t i = 0; i < std::min(left.size(), right.size()); ++i)
        align({&left[i], &right[i]}, true);
    }
    note_outputs(step, outer);
  }

 private:
  /// Any test of several times compares them: also IN, BETWEEN and list_contains().
  void visit(db::Expression& expression) {
    std::vector<Bound*> operands;
    db::ExpressionIterator::EnumerateChildren(expression, [&](Bound& child) {
      visit(*child);
      operands.push_back(&child);
    });
    if (expression.return_type.id() == db::LogicalTypeId::BOOLEAN) align(operands);
    if (expression.type != db::ExpressionType::BOUND_FUNCTION) return;
    auto& call = expression.Cast<db::BoundFunctionExpression>();
    auto* const lambda = dynamic_cast<db::ListLambdaBindData*>(call.bind_info.get());
    if (lambda == nullptr || !lambda->lambda_expr) return;
    Origin inputs = kFromElsewhere;
    for (const Origin each : origins_of(call.children)) inputs |= each;
    const Origin outer = std::exchange(lambda_inputs_, inputs);
    visit(*lambda->lambda_expr);
    lambda_inputs_ = outer;
  }

  void align(const std::vector<Bound*>& operands, bool keeps_type = false) {
    bool has_property = false;
    bool has_constant = false;
    for (const Bound* const each : operands) {
      const Origin origin = has_times((*each)->return_type) ? origin_of(**each) : 0;
      has_property |= (origin & kFromProperty) != 0;
      has_constant |= (origin & (kFromProperty | kFromFineConstant)) == kFromFineConstant;
    }
    if (!has_property || !has_constant) return;
    for (Bound* const each : operands) {
      if (!keeps_type && (*each)->return_type.id() == db::LogicalTypeId::TIMESTAMP_NS)
        *each = without_nanoseconds(std::move(*each));
      // A plain property stays, so that its index can be used.
      if (has_times((*each)->return_type) && origin_of(**each) != kFromProperty)
        *each = optimizer_.BindScalarFunction(kCutFunction, std::move(*each));
    }
  }

  /// TIMESTAMP_NS ends in 2262, so a property is not cast to it.
  Bound without_nanoseconds(Bound time) {
    if (time->type == db::ExpressionType::OPERATOR_CAST) {
      Bound& child = time->Cast<db::BoundCastExpression>().child;
      if (child->return_type.id() == db::LogicalTypeId::TIMESTAMP) return std::move(child);
    }
    return db::BoundCastExpression::AddCastToType(optimizer_.GetContext(), std::move(time),
                                                  db::LogicalType::TIMESTAMP);
  }

  Origin origin_of(const db::Expression& value) {
    using enum db::ExpressionType;
    const bool is_time = has_times(value.return_type);
    if (!is_time && !db::TypeVisitor::Contains(value.return_type, db::LogicalTypeId::VARCHAR))
      return kFromElsewhere;
    Origin origin = kFromElsewhere;
    if (value.type == BOUND_COLUMN_REF) {
      origin = columns_[value.Cast<db::BoundColumnRefExpression>().binding];
    } else if (value.type == BOUND_REF) {
      origin = lambda_inputs_;
    } else if (value.type == VALUE_CONSTANT) {
      if (is_fine(value.Cast<db::BoundConstantExpression>().value)) origin = kFromFineConstant;
    } else if (value.type == OPERATOR_CAST) {
      const auto& cast = value.Cast<db::BoundCastExpression>();
      if (!is_typed_literal(cast)) origin = origin_of(*cast.child);
    } else {
      db::ExpressionIterator::EnumerateChildren(
          value, [&](const db::Expression& child) { origin |= origin_of(child); });
    }
    return is_time ? origin : (origin & kFromFineConstant) | kFromElsewhere;
  }

  std::vector<Origin> origins_of(const db::vector<Bound>& values) {
    std::vector<Origin> origins;
    origins.reserve(values.size());
    for (const Bound& each : values) origins.push_back(origin_of(*each));
    return origins;
  }

  std::vector<Origin> outputs_of(db::LogicalOperator& step) {
    std::vector<Origin> origins;
    for (const db::ColumnBinding& each : step.GetColumnBindings())
      origins.push_back(columns_[each]);
    return origins;
  }

  /// Of all columns of a table function or a PIVOT.
  Origin common_origin(db::LogicalOperator& step) {
    Origin origin = kFromElsewhere;
    if (step.type == db::LogicalOperatorType::LOGICAL_GET) {
      const auto& get = step.Cast<db::LogicalGet>();
      if (scans_graph(get)) return kFromProperty;
      if (std::ranges::any_of(get.parameters, is_fine)) origin |= kFromFineConstant;
    }
    for (auto& child : step.children) {
      for (const Origin each : outputs_of(*child)) origin |= each;
    }
    return origin;
  }

  void note_outputs(db::LogicalOperator& step, const std::vector<Origin>& outer) {
    using enum db::LogicalOperatorType;
    const auto note = [&](std::size_t table, const std::vector<Origin>& origins) {
      const db::idx_t index = step.GetTableIndex().at(table);
      for (std::size_t i = 0; i < origins.size(); ++i) columns_[{index, i}] |= origins[i];
    };
    switch (step.type) {
      case LOGICAL_PROJECTION:
      case LOGICAL_WINDOW:
      case LOGICAL_UNNEST: return note(0, origins_of(step.expressions));
      case LOGICAL_AGGREGATE_AND_GROUP_BY:
        note(0, origins_of(step.Cast<db::LogicalAggregate>().groups));
        return note(1, origins_of(step.expressions));
      case LOGICAL_EXPRESSION_GET:
        for (const auto& row : step.Cast<db::LogicalExpressionGet>().expressions)
          note(0, origins_of(row));
        return;
      case LOGICAL_UNION:
      case LOGICAL_INTERSECT:
      case LOGICAL_EXCEPT:
      case LOGICAL_RECURSIVE_CTE:
        for (auto& child : step.children) note(0, outputs_of(*child));
        return;
      case LOGICAL_CTE_REF: return note(0, ctes_[step.Cast<db::LogicalCTERef>().cte_index]);
      case LOGICAL_DELIM_GET: return note(0, outer);
      case LOGICAL_GET:
      case LOGICAL_PIVOT:
        return note(0, std::vector<Origin>(step.GetColumnBindings().size(), common_origin(step)));
      default: return;
    }
  }

  db::Optimizer& optimizer_;
  db::column_binding_map_t<Origin> columns_;
  std::map<db::idx_t, std::vector<Origin>> ctes_;
  /// Of the list and the captured columns of the lambda that is being visited.
  Origin lambda_inputs_ = kFromElsewhere;
};

}  // namespace

void register_stored_time_rule(db::ClientContext& context) {
  db::CreateScalarFunctionInfo cut(cut_function());
  db::Catalog::GetSystemCatalog(context).CreateFunction(context, cut);
  db::OptimizerExtension rule;
  rule.pre_optimize_function = [](db::OptimizerExtensionInput& input,
                                  db::unique_ptr<db::LogicalOperator>& plan) {
    StoredTimeRule(input.optimizer).visit(*plan, {});
  };
  db::DBConfig::GetConfig(context).optimizer_extensions.push_back(std::move(rule));
}

}  // namespace braid::sql
