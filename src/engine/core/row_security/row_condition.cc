// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/row_condition.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "braid/row_security.h"
#include "engine/core/guarded.h"
#include "engine/core/row_security/rule_fit.h"
#include "query/lang/cypher/compile.h"
#include "query/lang/cypher/warnings.h"
#include "query/plan/analysis.h"
#include "query/runtime/context.h"
#include "storage/schema/catalog.h"
#include "storage/table/sort_key.h"

namespace braid::engine {
namespace {

Error not_in_row_rule(std::string_view what) {
  return Error(ErrorCode::unsupported, fmt::format("a row rule cannot use {}", what))
      .with("remedy", "write one condition on properties of `row` and on parameters");
}

bool reads_the_clock(const algebra::Expression& call) {
  const std::string name = base::lower_case(call.function->name);
  if (name.ends_with(".realtime") || name.ends_with(".statement") || name.ends_with(".transaction"))
    return true;
  if (call.operands.empty()) return name != "pi" && name != "e";
  if (name.ends_with(".truncate")) return call.operands.size() == 1;
  const algebra::Expression& first = call.operands.front();
  const bool is_only_zone = first.value.is(datum::Type::map)
                                ? first.value.entries().size() == 1 &&
                                      base::lower_case(first.value.entries()[0].first) == "timezone"
                                : first.kind == algebra::Expression::Kind::map &&
                                      first.names.size() == 1 &&
                                      base::lower_case(first.names[0]) == "timezone";
  return is_only_zone && (name == "date" || name.ends_with("time"));
}

/// Moves the span of an error from the generated statement, whose first line has `prefix` bytes.
Error in_row_condition(const Error& error, std::size_t prefix, std::size_t size) {
  Error plain = base::without_span(error);
  std::optional<SourceSpan> span = error.span();
  if (!span || span->byte < prefix || span->byte + span->length > prefix + size) return plain;
  span->byte -= prefix;
  span->line -= 1;
  return plain.at(*span);
}

std::string rule_prefix(schema::TypeRef type) {
  const std::string row = type->is_schemaless ? "row" : fmt::format("row:`{}`", type->name);
  return fmt::format("MATCH {} RETURN true AND (\n",
                     type.is_edge ? "()-[" + row + "]->()" : "(" + row + ")");
}

std::string rule_statement(const RowPolicy::Rule& rule, schema::TypeRef type) {
  return rule_prefix(type) + rule.condition + "\n) AS visible";
}

}  // namespace

Result<RowCondition> RowCondition::compile(const RowPolicy::Rule& rule,
                                           const Value::Object& parameters,
                                           const schema::Schema& schema, schema::TypeRef type) {
  RowCondition out;
  out.type_ = type;
  Status status = out.parse(rule, schema);
  if (status) status = out.bind(parameters);
  table::append_text_key(out.identity_, rule.condition);
  for (const Value& value : out.parameters_) table::append_sort_key(out.identity_, value);
  if (status) return out;
  return status.error().with("type", rule.type).with("condition", rule.condition);
}

Result<RowCondition> RowCondition::unbound(const RowPolicy::Rule& rule,
                                           const schema::Schema& schema, schema::TypeRef type) {
  RowCondition out;
  out.type_ = type;
  BRAID_TRY(out.parse(rule, schema));
  return out;
}

Status RowCondition::parse(const RowPolicy::Rule& rule, const schema::Schema& schema) {
  auto compiled = cypher::compile_rule(rule_statement(rule, type_), schema);
  if (!compiled)
    return in_row_condition(compiled.error(), rule_prefix(type_).size(), rule.condition.size());
  statement_ = *std::move(compiled);
  const algebra::Relation relation = std::exchange(statement_.relation, {});
  const auto* const match = algebra::as<algebra::Match>(relation.front());
  const auto* const project = algebra::as<algebra::Project>(relation.back());
  if (relation.size() != 2 || match == nullptr || project == nullptr ||
      project->bindings.size() != 1 || statement_.outputs.size() != 1)
    return not_in_row_rule("aggregates or clauses");
  condition_ = project->bindings.front().value;
  const auto& names = statement_.slot_names;
  const auto row = static_cast<algebra::Slot>(std::ranges::find(names, "row") - names.begin());
  revealing_ = revealing_names(condition_, row, type_);
  BRAID_TRY(extract_fields(condition_, row));
  guard_comparisons(condition_, type_->is_schemaless, statement_);
  return Unit{};
}

Status RowCondition::bind(const Value::Object& parameters) {
  for (const std::string& name : statement_.parameters) {
    const auto given = std::ranges::find(parameters.names, name);
    if (given == parameters.names.end()) {
      return Error(ErrorCode::bad_request, "the parameter $" + name + " of a row rule has no value")
          .with("parameter", name);
    }
    parameters_.push_back(
        parameters.values.at(static_cast<std::size_t>(given - parameters.names.begin())));
    BRAID_TRY(datum::from_value(parameters_.back()));
  }
  return Unit{};
}

Status RowCondition::extract_fields(algebra::Expression& expression, algebra::Slot row) {
  using Form = algebra::Expression::Kind;
  const auto is_row = [row](const algebra::Expression& part) {
    return part.kind == Form::slot && part.slot == row;
  };
  if (expression.relation != nullptr) return not_in_row_rule("a pattern or a subquery");
  if (is_row(expression)) return not_in_row_rule("`row` except for its properties and labels");
  if (expression.function && (expression.function->is_volatile || reads_the_clock(expression)))
    return not_in_row_rule("random numbers or the current time");
  const bool is_access = expression.kind == Form::property || expression.kind == Form::has_labels ||
                         expression.kind == Form::labels || expression.kind == Form::type_name;
  if (is_access && is_row(expression.operands.front())) {
    const algebra::Slot slot = statement_.add_slot();
    fields_.push_back({slot, std::exchange(expression, algebra::slot_value(slot))});
  }
  for (algebra::Expression& operand : expression.operands) BRAID_TRY(extract_fields(operand, row));
  return Unit{};
}

std::vector<std::string> RowCondition::properties() const {
  std::vector<std::string> names;
  for (const algebra::Binding& field : fields_) {
    if (field.value.kind == algebra::Expression::Kind::property)
      names.push_back(field.value.names[0]);
  }
  return names;
}

std::vector<std::string> RowCondition::labels() const {
  std::vector<std::string> names;
  for (const algebra::Binding& field : fields_) {
    if (field.value.kind == algebra::Expression::Kind::has_labels)
      names.insert(names.end(), field.value.names.begin(), field.value.names.end());
  }
  return names;
}

bool RowCondition::reads_all_labels() const {
  return std::ranges::any_of(fields_, [](const algebra::Binding& field) {
    return field.value.kind == algebra::Expression::Kind::labels ||
           field.value.kind == algebra::Expression::Kind::type_name;
  });
}

Result<datum::Datum> RowCondition::read_field(const algebra::Expression& field,
                                              const Row& row) const {
  using Form = algebra::Expression::Kind;
  const runtime::StoredRow stored{row.image, row.block, row.offset};
  if (field.kind == Form::property)
    return stored.property(*type_.record, field.names[0], statement_.f32_as);
  std::vector<std::string_view> labels;
  if (type_->is_schemaless) {
    BRAID_TRY(stored.labels(labels));
  } else {
    labels.emplace_back(type_->name);
    if (const schema::NodeType* const node = type_.node())
      labels.insert(labels.end(), node->interfaces.begin(), node->interfaces.end());
  }
  if (field.kind == Form::has_labels) {
    return datum::Datum::boolean(std::ranges::all_of(field.names, [&](std::string_view name) {
      return std::ranges::find(labels, name) != labels.end();
    }));
  }
  datum::Datum::List list;
  for (const std::string_view label : labels) list.push_back(datum::Datum::view(label));
  if (field.kind == Form::labels) return datum::Datum::list(std::move(list));
  return list.empty() ? datum::Datum() : list.front();
}

Status RowCondition::evaluate(const runtime::Source& source, const env::Clock& clock,
                              std::span<const Row> rows, std::vector<bool>& passed) const {
  runtime::Request request{clock};
  for (const Value& value : parameters_) {
    BRAID_ASSIGN(request.parameters.emplace_back(), datum::from_value(value));
  }
  runtime::Context context(source, std::move(request), statement_);
  runtime::Batch batch{rows.size()};
  for (const algebra::Binding& field : fields_) {
    const auto value_of = [&](std::size_t i) { return read_field(field.value, rows[i]); };
    BRAID_ASSIGN(auto column, runtime::build_column(rows.size(), context.budget, value_of));
    batch.set(field.slot, std::move(column));
  }
  if (const auto selected = context.evaluator.select(condition_, batch)) {
    for (const std::uint32_t row : *selected) passed[row] = true;
    return Unit{};
  }
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const auto selected = context.evaluator.select(condition_, batch.row(row));
    if (selected && !selected->empty()) passed[row] = true;
  }
  return Unit{};
}

Result<RowRuleNames> fit_row_rule(const RowPolicy::Rule& rule, const Value::Object& parameters,
                                  const schema::Schema& types) {
  std::optional<Error> failure;
  std::optional<RowRuleNames> names;
  for (const schema::TypeRef type : schema::types_of(types)) {
    if (!applies_to(rule, type)) continue;
    const auto compiled =
        guarded([&] { return RowCondition::compile(rule, parameters, types, type); });
    if (!compiled && !failure) failure = compiled.error();
    if (!compiled || names) continue;
    names = RowRuleNames{compiled->properties(), compiled->labels(), compiled->parameters(),
                         compiled->revealing()};
    if (types.is_schemaless()) continue;
    BRAID_ASSIGN(names->warnings, cypher::problems_of(rule_statement(rule, type), types));
  }
  // Without a schema, the rule may be meant for nodes only or for edges only.
  if (names && (!failure || types.is_schemaless())) return *std::move(names);
  return failure.value_or(
      Error(ErrorCode::type_error,
            fmt::format("a row rule names \"{}\", which is not a node or edge type", rule.type),
            {{"type", rule.type}, {"condition", rule.condition}}));
}

}  // namespace braid::engine

namespace braid {

Status check_row_policy(const RowPolicy& policy, std::string_view schema) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const auto catalog, schema::make_catalog(schema));
    for (const RowPolicy::Rule& rule : policy.rules)
      BRAID_TRY(engine::fit_row_rule(rule, policy.parameters, catalog.schema()));
    return Unit{};
  });
}

}  // namespace braid
