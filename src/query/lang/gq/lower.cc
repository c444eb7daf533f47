// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/lower.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "query/lang/gq/algebra_builder.h"
#include "query/lang/gq/ir/search_rules.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/result_values.h"
#include "query/plan/ranking.h"

namespace braid::gq {
namespace {

using AlgebraKind = algebra::Expression::Kind;
using ir::Operator;

void append_bound(const ir::Pattern& pattern, std::vector<std::size_t>& out) {
  out.insert(out.end(), pattern.nodes.begin(), pattern.nodes.end());
  for (const ir::Step& step : pattern.steps) {
    if (step.edge) out.push_back(*step.edge);
  }
  for (const ir::Pattern& optional : pattern.optional) append_bound(optional, out);
}

class ReadBuilder {
 public:
  ReadBuilder(const ir::ReadQuery& query, const schema::Schema& schema)
      : query_(query),
        schema_(schema),
        builder_(query.variables, schema, out_,
                 [this](const ir::Expression& leaf) { return resolve(leaf); }) {}

  algebra::Statement build() &&;

 private:
  struct ResultColumn {
    algebra::Binding binding;
    /// Computed before rows are deduplicated, sorted and limited, rather than afterwards.
    bool is_early = false;
  };

  algebra::Expression resolve(const ir::Expression& leaf);
  /// The value of a column for a sort key.
  algebra::Expression sort_value(std::size_t column);
  /// The variable whose value this is; nullptr unless it is a node, edge or path.
  const ir::Variable* variable_of(const ir::Expression& expression) const;
  /// For `value` of this expression: a sort key by which null elements of a list come first.
  algebra::Expression nulls_first(algebra::Expression value, const ir::Expression& expression);
  void skip_matches_if_zero(const ir::Expression& limit);
  void add_matches();
  void add_fused_matches(const ir::Expression& call);
  void add_groups();
  void add_columns();
  algebra::Sort sort();
  void add_tie_breaker(algebra::Expression value, const ir::Variable* variable,
                       algebra::Sort& sort);
  algebra::Expression row_count(const ir::Expression& count, const char* clause,
                                std::int64_t if_null);
  /// The columns of one phase that are not in a slot yet.
  algebra::Project projection(bool is_early);
  void add_outputs();

  const ir::ReadQuery& query_;
  const schema::Schema& schema_;
  algebra::Statement out_;
  AlgebraBuilder builder_;
  algebra::Slot fused_score_ = 0;
  algebra::Slots keys_;
  algebra::Slots aggregates_;
  std::vector<ResultColumn> columns_;
};

algebra::Expression ReadBuilder::resolve(const ir::Expression& leaf) {
  if (leaf.op == Operator::rrf) return algebra::slot_value(fused_score_);
  if (leaf.op == Operator::output) return sort_value(leaf.index);
  return algebra::slot_value((leaf.op == Operator::group_key ? keys_ : aggregates_)[leaf.index]);
}

algebra::Expression ReadBuilder::sort_value(std::size_t column) {
  auto& [binding, is_early] = columns_[column];
  // A property stays visible to the optimizer, which may read it in the order of an index.
  if (!is_early && binding.value.kind == AlgebraKind::property) return binding.value;
  is_early = true;
  return algebra::slot_value(binding.slot);
}

const ir::Variable* ReadBuilder::variable_of(const ir::Expression& expression) const {
  if (expression.op == Operator::group_key) return variable_of(query_.keys[expression.index]);
  return expression.op == Operator::variable ? &query_.variables[expression.index] : nullptr;
}

algebra::Expression ReadBuilder::nulls_first(algebra::Expression value,
                                             const ir::Expression& expression) {
  // Stored lists, parameters and the results of `collect` have no null elements.
  if (!ir::is_shape(expression.type, columnar::Shape::list) || expression.operands.empty())
    return value;
  algebra::Expression out{.kind = AlgebraKind::comprehension, .slot = out_.add_slot()};
  const algebra::Expression element = algebra::slot_value(out.slot);
  algebra::Expression is_present =
      algebra::unary(AlgebraKind::negation, algebra::unary(AlgebraKind::is_null, element));
  out.operands = {std::move(value), algebra::literal(datum::Datum::boolean(true)),
                  algebra::binary(AlgebraKind::list, std::move(is_present), element)};
  return out;
}

// With `limit 0` no expression is evaluated, so none can fail.
void ReadBuilder::skip_matches_if_zero(const ir::Expression& limit) {
  if (limit.op == Operator::literal && limit.literal != Value(std::int64_t{0})) return;
  algebra::Expression is_wanted =
      algebra::binary(AlgebraKind::coalesce,
                      algebra::compare(datum::Comparison::greater, builder_.value(limit),
                                       algebra::literal(datum::Datum::integer(0))),
                      algebra::literal(datum::Datum::boolean(true)));
  if (auto* const match = std::get_if<algebra::Match>(&out_.relation.front().details)) {
    match->conditions.push_back(std::move(is_wanted));
  } else {
    out_.relation.insert(out_.relation.begin(),
                         algebra::Operator{algebra::Filter{{std::move(is_wanted)}}});
  }
}

void ReadBuilder::add_matches() {
  const ir::Expression* const ranking = ir::ranking_of(query_);
  if (ranking != nullptr && ranking->op == Operator::rrf) return add_fused_matches(*ranking);
  out_.relation = builder_.relation(query_.match);
  if (ranking != nullptr) algebra::keep_ranked(builder_.value(*ranking), out_.relation);
}

// Each arm matches the pattern on its own. It is matched once more for the fused nodes.
void ReadBuilder::add_fused_matches(const ir::Expression& call) {
  fused_score_ = out_.add_slot();
  algebra::Fusion fusion{.score = fused_score_, .span = call.span};
  for (std::size_t i = 0; i < 2; ++i)
    fusion.arms.push_back({builder_.relation(query_.match), builder_.value(call.operands[i])});
  if (call.operands.size() > 2) fusion.k = builder_.value(call.operands[2]);
  if (call.operands.size() > 3) fusion.candidates = builder_.value(call.operands[3]);
  if (query_.limit) fusion.limit = builder_.value(*query_.limit);
  if (query_.offset) fusion.offset = builder_.value(*query_.offset);
  fusion.is_truncated = !query_.distinct && query_.order.front().descending;
  algebra::Relation matches = builder_.relation(query_.match);
  fusion.element = builder_.variable(call.operands[0].operands[0].index).slot;
  out_.relation = algebra::fuse(std::move(fusion), out_);
  for (algebra::Operator& op : matches) out_.relation.push_back(std::move(op));
}

void ReadBuilder::add_groups() {
  algebra::Aggregate groups;
  for (const ir::Expression& key : query_.keys) {
    keys_.push_back(out_.add_slot());
    groups.keys.push_back({keys_.back(), builder_.value(key)});
  }
  for (const ir::Aggregate& aggregate : query_.aggregates) {
    groups.calls.push_back(builder_.aggregate(aggregate, query_.match));
    aggregates_.push_back(groups.calls.back().slot);
  }
  out_.relation.push_back({std::move(groups)});
}

void ReadBuilder::add_columns() {
  for (const ir::Column& column : query_.columns) {
    const std::size_t failing_before = builder_.failing_parts();
    algebra::Expression value = builder_.value(column.value);
    const algebra::Slot slot = value.kind == AlgebraKind::slot ? value.slot : out_.add_slot();
    if (out_.slot_names[slot].empty()) out_.slot_names[slot] = column.name;
    const bool can_fail = builder_.failing_parts() != failing_before;
    columns_.push_back({{slot, std::move(value)}, query_.distinct || can_fail});
  }
}

void ReadBuilder::add_tie_breaker(algebra::Expression value, const ir::Variable* variable,
                                  algebra::Sort& sort) {
  const auto add = [&sort](algebra::Expression key) {
    sort.keys.push_back({.value = std::move(key), .nulls_first = true});
  };
  if (variable == nullptr) {
    add(std::move(value));
  } else if (variable->kind == ir::Variable::Kind::path) {
    add(object_form(*variable, value.slot, schema_, out_).fields);
  } else {
    add(algebra::unary(AlgebraKind::row_id, value));
    if (!variable->other_tables.empty())
      add(algebra::unary(AlgebraKind::element_id, std::move(value)));
  }
}

// X4: the keys after those of `order` make the order total.
algebra::Sort ReadBuilder::sort() {
  algebra::Sort out;
  for (const ir::Order& order : query_.order) {
    out.keys.push_back({builder_.value(order.value), order.descending, !order.descending});
  }
  if (ir::ranking_of(query_) != nullptr) out.keys.front().nulls_first = false;  // there are none
  if (!query_.grouped && !query_.distinct) {
    std::vector<std::size_t> bound;
    append_bound(query_.match, bound);
    std::sort(bound.begin(), bound.end());
    for (const std::size_t index : bound) {
      add_tie_breaker(builder_.variable(index), &query_.variables[index], out);
    }
    return out;
  }
  bool is_total = query_.grouped;
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    if (variable_of(query_.keys[i]) == nullptr) {
      add_tie_breaker(nulls_first(algebra::slot_value(keys_[i]), query_.keys[i]), nullptr, out);
    } else {
      is_total = false;
    }
  }
  for (std::size_t i = 0; !is_total && i < columns_.size(); ++i) {
    const ir::Expression& column = query_.columns[i].value;
    add_tie_breaker(nulls_first(sort_value(i), column), variable_of(column), out);
  }
  return out;
}

algebra::Expression ReadBuilder::row_count(const ir::Expression& count, const char* clause,
                                           std::int64_t if_null) {
  if (count.literal.is<std::int64_t>()) return builder_.value(count);
  return algebra::call(row_count_function(clause, if_null, count.span), {builder_.value(count)});
}

algebra::Project ReadBuilder::projection(bool is_early) {
  algebra::Project out;
  for (const ResultColumn& column : columns_) {
    if (column.is_early != is_early || column.binding.value.kind == AlgebraKind::slot) continue;
    out.bindings.push_back(column.binding);
  }
  return out;
}

void ReadBuilder::add_outputs() {
  algebra::Project late = projection(false);
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const ir::Column& column = query_.columns[i];
    algebra::Statement::Output output{column.name, columns_[i].binding.slot};
    if (const ir::Variable* const variable = variable_of(column.value)) {
      ObjectForm form = object_form(*variable, output.slot, schema_, out_);
      output.slot = out_.add_slot(column.name);
      output.convert = std::move(form.convert);
      late.bindings.push_back({output.slot, std::move(form.fields)});
    } else {
      output.convert = conversion_to(column.value.type.value);
    }
    out_.outputs.push_back(std::move(output));
  }
  if (!late.bindings.empty()) out_.relation.push_back({std::move(late)});
}

algebra::Statement ReadBuilder::build() && {
  out_.f32_as = datum::F32As::exact;
  for (const ir::Parameter& parameter : query_.parameters)
    out_.parameters.push_back(parameter.name);
  add_matches();
  if (query_.grouped) add_groups();
  add_columns();
  algebra::Sort order = query_.order.empty() ? algebra::Sort() : sort();
  algebra::Project early = projection(true);
  if (!early.bindings.empty()) out_.relation.push_back({std::move(early)});
  if (query_.distinct) {
    algebra::Distinct distinct;
    for (const ResultColumn& column : columns_) distinct.slots.push_back(column.binding.slot);
    out_.relation.push_back({std::move(distinct)});
  }
  if (!order.keys.empty()) out_.relation.push_back({std::move(order)});
  algebra::Limit limit;
  if (query_.offset) limit.offset = row_count(*query_.offset, "offset", 0);
  if (query_.limit)
    limit.count = row_count(*query_.limit, "limit", std::numeric_limits<std::int64_t>::max());
  if (limit.offset || limit.count) out_.relation.push_back({std::move(limit)});
  if (query_.limit && !query_.grouped && builder_.failing_parts() > 0) {
    skip_matches_if_zero(*query_.limit);
  }
  add_outputs();
  return std::move(out_);
}

}  // namespace

algebra::Statement lower(const ir::ReadQuery& query, const schema::Schema& schema) {
  return ReadBuilder(query, schema).build();
}

Result<std::vector<datum::Datum>> parameter_datums(const std::vector<Value>& values) {
  std::vector<datum::Datum> out;
  out.reserve(values.size());
  for (const Value& value : values) {
    BRAID_ASSIGN(out.emplace_back(), datum::from_value(value, datum::F32As::exact));
  }
  return out;
}

}  // namespace braid::gq
