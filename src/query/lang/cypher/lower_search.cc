// SPDX-License-Identifier: Apache-2.0
// The functions and procedures `search.*` (docs/user/queries/search.md).
#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/schema_names.h"
#include "query/plan/ranking.h"

namespace braid::cypher {
namespace {

/// Returns nullptr if the option is not given.
const Term* search_option(const Term* options, std::string_view name) {
  for (std::size_t i = 0; options != nullptr && i < options->names.size(); ++i) {
    if (options->names[i] == name) return options->operands[i];
  }
  return nullptr;
}

Status check_search_options(const Term& options, bool has_text, bool has_vector) {
  std::vector<std::string_view> known = {"limit", "among"};
  if (has_text) known.insert(known.end(), {"mode", "edits"});
  if (has_vector) known.insert(known.end(), {"distance", "width", "partial"});
  if (has_text && has_vector) known.insert(known.end(), {"k", "candidates"});
  const auto is_known = [&](std::string_view name) { return std::ranges::count(known, name) > 0; };
  if (options.kind == Term::Kind::map && std::ranges::all_of(options.names, is_known))
    return Unit{};
  return semantic_error(
      "InvalidArgumentValue",
      fmt::format("write the options as a map, such as {{limit: 10}}; its keys can be {}",
                  fmt::join(known, ", ")),
      options.span);
}

/// In a schemaless graph, the rows with this label give the statistics of a text search, and the
/// label selects the indexes. Empty if the expression requires none.
std::string searched_label(const Term* labels) {
  if (labels == nullptr) return {};
  if (labels->kind == Term::Kind::all_of) return searched_label(labels->operands.front());
  return labels->kind == Term::Kind::label ? labels->name : std::string();
}

Status check_search_names(const schema::Schema& schema, const Term& label, const Term& property) {
  for (const Term* name : {&label, &property}) {
    if (name->value.is(datum::Type::string)) continue;
    return semantic_error("InvalidArgumentValue",
                          "write the label and the property as string literals", name->span);
  }
  const Term labels{
      .kind = Term::Kind::label, .name = std::string(label.value.text()), .span = label.span};
  BRAID_TRY(check_label(schema, kNode, labels));
  return check_property(schema, {kNode, kAnyType, &labels}, property.value.text(), property.span);
}

}  // namespace

Typed Lowerer::lower_search_function(const Term& term, const Scope& scope) {
  using Kind = Expression::Kind;
  const bool is_distance = term.name == "search.distance";
  if (!check_arity(term.name, term.operands.size(), 2, 4, term.span)) return {};
  const Term& field = *term.operands[0];
  if (field.kind != Term::Kind::property)
    return fail("InvalidArgumentType", "expected a property, such as d.title", field.span);
  Typed owner = lower_as(*field.operands[0], kNode | kEdge, term.name, scope);
  check(check_property(schema_, owner.type, field.name, field.span));
  std::vector<Expression> arguments;
  for (const Term* operand : std::span(term.operands).subspan(1))
    arguments.push_back(lower(*operand, scope).value);
  Kind kind = term.name == "search.matches" ? Kind::text_match : Kind::text_score;
  if (is_distance) kind = Kind::vector_distance;
  Expression searched = algebra::property(std::move(owner.value), field.name);
  if (schema_.is_schemaless()) searched.names.push_back(searched_label(owner.type.labels));
  return {algebra::search_of(kind, std::move(searched), std::move(arguments)),
          {kind == Kind::text_match ? kBoolean : kFloat}};
}

Expression Lowerer::lower_search_arm(const Clause& clause, std::size_t first, Expression::Kind kind,
                                     const Term* options, const Scope& scope, Relation& rows) {
  const Term& label = *clause.terms[0];
  const bool is_text = kind == Expression::Kind::text_score;
  const Term* const named = clause.terms[first];
  const bool is_list = is_text && named->kind == Term::Kind::list && !named->operands.empty();
  const auto properties = is_list ? std::span<const Term* const>(named->operands)
                                  : std::span<const Term* const>(&named, 1);
  for (const Term* property : properties) check(check_search_names(schema_, label, *property));
  if (error_) return {};
  const Slot node = statement_.add_slot("node");
  if (const Term* const among = search_option(options, "among")) {
    emit(rows, algebra::Unwind{{node, lower_as(*among, kList, "the option `among`", scope).value}});
    emit(rows, algebra::Distinct{{node}});
  }
  emit(rows, algebra::Match{{algebra::NodePattern{node, {std::string(label.value.text())}}}});
  std::vector<Expression> arguments;
  for (const Term* term :
       {clause.terms[first + 1], search_option(options, is_text ? "mode" : "distance"),
        search_option(options, is_text ? "edits" : "width")}) {
    arguments.push_back(term == nullptr ? Expression() : lower(*term, scope).value);
  }
  if (const Term* const partial = is_text ? nullptr : search_option(options, "partial"))
    arguments.push_back(lower_as(*partial, kBoolean, "the option `partial`", scope).value);
  Expression field =
      algebra::property(algebra::slot_value(node), std::string(properties[0]->value.text()));
  field.names.emplace_back(schema_.is_schemaless() ? label.value.text() : "");
  for (const Term* property : properties.subspan(1))
    field.names.emplace_back(property->value.text());
  field.span = clause.span;
  return algebra::search_of(kind, std::move(field), std::move(arguments));
}

ResultColumns Lowerer::call_search(const Clause& clause, const Scope& scope, Relation& out) {
  const bool has_text = clause.name != "search.vector";
  const bool has_vector = clause.name != "search.text";
  const std::size_t count = has_text && has_vector ? 5 : 3;
  if (!check_arity(clause.name, clause.terms.size(), count, count + 1, clause.span)) return {};
  const Term* const options = clause.terms.size() > count ? clause.terms.back() : nullptr;
  if (options != nullptr) check(check_search_options(*options, has_text, has_vector));
  if (error_) return {};
  algebra::Fusion fusion{.score = statement_.add_slot("score"), .span = clause.span};
  for (std::size_t first = 1; first < count; first += 2) {
    const auto kind =
        has_text && first == 1 ? Expression::Kind::text_score : Expression::Kind::vector_distance;
    algebra::FusionArm& arm = fusion.arms.emplace_back();
    arm.ranking = lower_search_arm(clause, first, kind, options, scope, arm.rows);
  }
  const auto limit = lower_row_count(search_option(options, "limit"), "the option `limit`", scope);
  if (error_) return {};
  Relation rows;
  if (fusion.arms.size() == 1) {
    algebra::FusionArm& arm = fusion.arms.front();
    fusion.element = arm.ranking.operands[0].slot;
    rows = std::move(arm.rows);
    algebra::keep_ranked(arm.ranking, rows);
    emit(rows, algebra::Project{{algebra::Binding{fusion.score, arm.ranking}}});
  } else {
    fusion.element = statement_.add_slot("node");
    fusion.limit = limit.value_or(Expression());
    fusion.candidates =
        lower_row_count(search_option(options, "candidates"), "the option `candidates`", scope)
            .value_or(Expression());
    if (const Term* const k = search_option(options, "k")) fusion.k = lower(*k, scope).value;
    rows = algebra::fuse(fusion, statement_);
  }
  emit(rows, algebra::best_first(algebra::slot_value(fusion.score), !has_text, fusion.element));
  if (limit) emit(rows, algebra::Limit{.count = limit});
  emit_apply(false, std::move(rows), out);
  return {{"node", {fusion.element, {kNode}}},
          {has_text ? "score" : "distance", {fusion.score, {kFloat}}}};
}

}  // namespace braid::cypher
