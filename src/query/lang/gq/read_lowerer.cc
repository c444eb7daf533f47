// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/read_lowerer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/search_calls.h"

namespace braid::gq {
namespace {

using ir::Operator;
using Kind = syntax::Expression::Kind;

/// What depends on a match.
const std::vector<Operator>& match_leaves() {
  static const std::vector<Operator> leaves = {
      Operator::variable,  Operator::property,  Operator::row_id, Operator::source_id,
      Operator::target_id, Operator::type_name, Operator::exists, Operator::block};
  return leaves;
}

bool has_aggregate(const syntax::Expression& written) {
  if (written.kind == Kind::call && ir::aggregate_named(written.name.text)) return true;
  return std::any_of(written.operands.begin(), written.operands.end(), has_aggregate);
}

}  // namespace

ReadLowerer::ReadLowerer(const ParameterTable& parameters, const schema::Schema& schema)
    : PatternLowerer(parameters, schema),
      keys_(Operator::group_key, match_leaves()),
      arguments_(Operator::aggregate, match_leaves()) {}

Result<ir::ReadQuery> ReadLowerer::run(const syntax::Read& written) {
  BRAID_ASSIGN(out_.match, lower_pattern(written.match));
  const Status fit = ir::check_depth(ir::depth_of(out_.match));
  if (!fit) return fit.error().at(written.results[0].name.span);
  out_.parameters = parameters().all();
  out_.distinct = written.distinct;
  out_.grouped =
      std::any_of(written.results.begin(), written.results.end(),
                  [](const syntax::Projection& each) { return has_aggregate(each.value); }) ||
      std::any_of(written.order.begin(), written.order.end(),
                  [](const syntax::Order& each) { return has_aggregate(each.value); });
  place_ = Place::results;
  BRAID_TRY(add_columns(written.results));
  place_ = Place::order;
  BRAID_TRY(add_order(written.order));
  BRAID_TRY(add_count(written.offset, out_.offset));
  BRAID_TRY(add_count(written.limit, out_.limit));
  out_.keys = keys_.values();
  out_.variables = take_variables();
  BRAID_TRY(finish_ranking(written, out_));
  return std::move(out_);
}

Status ReadLowerer::add_columns(const std::vector<syntax::Projection>& written) {
  out_.columns.resize(written.size());
  for (std::size_t i = 0; i < written.size(); ++i) {
    const syntax::Name& name = written[i].name;
    if (!columns_.emplace(name.text, i).second) {
      return type_fault("T25", name.span,
                        fmt::format("two columns are named {}; rename one with \"as\"", name.text));
    }
    out_.columns[i].name = name.text;
  }
  // Keys come first: what aggregates are mixed with must be among them.
  for (const bool aggregates : {false, true}) {
    for (std::size_t i = 0; i < written.size(); ++i) {
      if (has_aggregate(written[i].value) != aggregates) continue;
      BRAID_ASSIGN(out_.columns[i].value, column(written[i].value));
    }
  }
  return Unit{};
}

Result<ir::Expression> ReadLowerer::column(const syntax::Expression& written) {
  BRAID_ASSIGN(ir::Expression value, lower(written));
  const Status fit = ir::check_column(value);
  if (!fit) return typing_fault(fit.error(), "T7", written.span);
  if (!out_.grouped) return value;
  if (has_aggregate(written)) {
    BRAID_TRY(regroup(value));
    return value;
  }
  std::optional<std::size_t> key = keys_.find(value);
  if (!key) {
    key = keys_.values().size();
    keys_.add(value);
  }
  ir::Expression out = ir::result(Operator::group_key, *key, value.type);
  out.span = written.span;
  return out;
}

Status ReadLowerer::regroup(ir::Expression& value) const {
  const auto remains = keys_.apply(value);
  if (!remains) return Unit{};
  return type_fault("T9", *remains,
                    "this value differs within a group; aggregate it, or return it to group by it");
}

Status ReadLowerer::add_order(const std::vector<syntax::Order>& written) {
  std::vector<Operator> leaves = match_leaves();
  leaves.insert(leaves.end(), {Operator::group_key, Operator::aggregate});
  ir::Substitution shown(Operator::output, std::move(leaves));
  if (out_.distinct) {
    for (const ir::Column& column : out_.columns) shown.add(column.value);
  }
  for (const syntax::Order& each : written) {
    BRAID_ASSIGN(ir::Expression value, lower(each.value));
    const Status fit = ir::check_order(value);
    if (!fit) return typing_fault(fit.error(), "T7", each.value.span);
    if (out_.grouped) BRAID_TRY(regroup(value));
    const auto hidden = out_.distinct ? shown.apply(value) : std::nullopt;
    if (hidden) {
      return type_fault("T9", *hidden,
                        "distinct rows are ordered by their columns: return this too");
    }
    out_.order.push_back({std::move(value), each.descending});
  }
  return Unit{};
}

Status ReadLowerer::add_count(const std::optional<syntax::Expression>& written,
                              std::optional<ir::Expression>& count) const {
  if (!written) return Unit{};
  if (written->kind == Kind::literal) {
    count = ir::literal(written->value);
  } else {
    const auto index = parameters().find(written->name.text);
    if (written->kind != Kind::variable || !index) {
      return type_fault("T6", written->span, "a count is an integer or a parameter");
    }
    const columnar::PropertyType& type = parameters().all()[*index].type;
    if (type.shape != columnar::Shape::scalar || !columnar::is_integer(type.kind)) {
      return type_fault("T7", written->span,
                        fmt::format("a count is an integer, and ${} is of type {}",
                                    written->name.text, columnar::to_string(type)));
    }
    count = ir::parameter(parameters().all(), *index);
  }
  count->span = written->span;
  return Unit{};
}

Result<ir::Expression> ReadLowerer::lower_word(const syntax::Expression& written) {
  const auto found = columns_.find(written.name.text);
  if (place_ != Place::order || found == columns_.end()) return PatternLowerer::lower_word(written);
  return ir::result(Operator::output, found->second, out_.columns[found->second].value.type);
}

Status ReadLowerer::check_search_place(const syntax::Expression& call) const {
  if (call.name.text == "rrf" && place_ < Place::results) return misplaced_fusion(call.span);
  return Unit{};
}

bool ReadLowerer::is_integer_sum(const ir::Expression& value) const {
  if (!ir::is_integer(value.type)) return false;
  if (value.op == Operator::output) return is_integer_sum(out_.columns[value.index].value);
  if (value.op == Operator::block) return value.aggregate->function == ir::AggregateFunction::sum;
  if (value.op == Operator::aggregate) {
    return out_.aggregates[value.index].function == ir::AggregateFunction::sum;
  }
  return std::ranges::any_of(value.operands,
                             [this](const auto& each) { return is_integer_sum(each); });
}

// A pattern is the same wherever it stands: it knows no columns, and aggregates nothing.
Result<ir::Expression> ReadLowerer::lower_subquery(const syntax::Expression& written) {
  const Place before = std::exchange(place_, Place::match);
  Result<ir::Expression> out = PatternLowerer::lower_subquery(written);
  place_ = before;
  return out;
}

Result<ir::Expression> ReadLowerer::lower_aggregate(const syntax::Expression& written,
                                                    ir::AggregateFunction function) {
  if (place_ == Place::match) return PatternLowerer::lower_aggregate(written, function);
  if (place_ == Place::aggregate) {
    return type_fault("T8", written.span, "an aggregate cannot be aggregated again");
  }
  if (written.operands.size() != 1) {
    return type_fault("T8", written.span, fmt::format("{} takes one operand", written.name.text));
  }
  const Place before = std::exchange(place_, Place::aggregate);
  BRAID_ASSIGN(ir::Expression argument, lower(written.operands[0]));
  place_ = before;
  std::optional<std::size_t> known = arguments_.find(argument);
  if (!known) {
    known = arguments_.values().size();
    arguments_.add(argument);
  }
  Result<ir::Aggregate> made = ir::aggregate(function, written.distinct, std::move(argument));
  if (!made) return typing_fault(made.error(), "T8", written.operands[0].span);
  const ir::ExpressionType type = made->type;
  const auto [same, is_new] =
      aggregates_.emplace(std::tuple(*known, function, written.distinct), out_.aggregates.size());
  if (is_new) out_.aggregates.push_back(*std::move(made));
  return ir::result(Operator::aggregate, same->second, type);
}

}  // namespace braid::gq
