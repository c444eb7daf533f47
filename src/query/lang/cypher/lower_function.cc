// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/lang/cypher/inference.h"
#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/map_functions.h"

namespace braid::cypher {
namespace {

/// A function that is an expression of the algebra.
struct Intrinsic {
  std::string_view name;
  Expression::Kind kind;
  TypeSet argument;
  TypeSet result;
  TypeSet elements = kAnyType;
};

constexpr Intrinsic kIntrinsics[] = {
    {"coalesce", Expression::Kind::coalesce, kAnyType, kAnyType},
    {"elementid", Expression::Kind::element_id, kNode | kEdge, kString},
    {"endnode", Expression::Kind::target, kEdge, kNode},
    {"exists", Expression::Kind::is_null, kAnyType, kBoolean},
    {"id", Expression::Kind::row_id, kNode | kEdge, kAnyType},
    {"keys", Expression::Kind::keys, kMapLike, kList, kString},
    {"labels", Expression::Kind::labels, kNode, kList, kString},
    {"properties", Expression::Kind::properties, kMapLike, kMap},
    {"startnode", Expression::Kind::source, kEdge, kNode},
    {"type", Expression::Kind::type_name, kEdge, kString}};

constexpr std::string_view kDegreeFunctions[] = {"apoc.node.degree", "apoc.node.degree.in",
                                                 "apoc.node.degree.out"};

Error unknown_function(const Term& term) {
  const std::string_view written = term.value.has_text() ? term.value.text() : term.name;
  if (const auto missing = missing_routine(written, false, term.span)) return *missing;
  std::vector<std::string_view> known = functions::names();
  known.emplace_back("count");
  for (const Intrinsic& intrinsic : kIntrinsics) known.push_back(intrinsic.name);
  return base::suggesting(
      semantic_error("UnknownFunction", "there is no function " + cited(term.name), term.span),
      term.name, known, std::identity{});
}

}  // namespace

std::vector<std::string_view> Lowerer::intrinsic_function_names() {
  std::vector<std::string_view> names(std::begin(kSearchFunctions), std::end(kSearchFunctions));
  for (const Intrinsic& intrinsic : kIntrinsics) names.push_back(intrinsic.name);
  names.insert(names.end(), {"file", "linenumber"});
  names.insert(names.end(), std::begin(kDegreeFunctions), std::end(kDegreeFunctions));
  return names;
}

Typed Lowerer::lower_call(const Term& term, const Scope& scope) {
  const functions::Definition* definition = functions::find(term.name);
  Typed out;
  if (definition == nullptr) {
    out = lower_intrinsic(term, scope);
  } else if (is_comparing_function(term.name)) {
    out = lower_comparing_call(term, *definition, scope);
  } else {
    out.value = algebra::call(definition->scalar, {});
    out.type = lower_arguments(term, *definition, scope, out.value.operands);
  }
  if (term.name == "apoc.convert.tojson" && !error_)
    out.value.operands[0] = with_described_elements(std::move(out.value.operands[0]), statement_);
  if (term.is_distinct) {
    fail("InvalidAggregation", "DISTINCT is only allowed in an aggregate function", term.span);
  }
  if (is_in_aggregate_ && term.name == "rand") {
    fail("NonConstantExpression",
         "rand() cannot be used inside an aggregate; compute it in an earlier WITH", term.span);
  }
  return out;
}

Typed Lowerer::lower_intrinsic(const Term& term, const Scope& scope) {
  if (std::ranges::count(kSearchFunctions, term.name) > 0)
    return lower_search_function(term, scope);
  if (std::ranges::count(kDegreeFunctions, term.name) > 0) return lower_apoc_degree(term, scope);
  const auto* intrinsic = std::ranges::find(kIntrinsics, term.name, &Intrinsic::name);
  if (intrinsic == std::end(kIntrinsics)) {
    if (const auto* const signature = find_implementation(term))
      return lower_procedure_function(term, *signature, scope);
    check(unknown_function(term));
    return {};
  }
  const std::size_t most = intrinsic->kind == Expression::Kind::coalesce ? SIZE_MAX : 1;
  if (!check_arity(term.name, term.operands.size(), 1, most, term.span)) return {};
  if (term.name == "exists") {
    const Term& operand = *term.operands[0];
    if (operand.kind == Term::Kind::pattern) return lower_query_term(operand, scope);
    if (operand.kind != Term::Kind::property && operand.kind != Term::Kind::subscript) {
      return fail("InvalidArgumentExpression",
                  "exists() expects a property or a pattern; use IS NOT NULL", operand.span);
    }
  }
  Expression out{.kind = intrinsic->kind};
  StaticType any_operand = null_type();
  for (const Term* operand : term.operands) {
    Typed argument = lower_as(*operand, intrinsic->argument, cited(term.name), scope);
    any_operand.include_choice(argument.type, argument.value);
    out.operands.push_back(std::move(argument.value));
  }
  if (term.name == "id" && statement_.has_integer_ids) {
    out.kind = Expression::Kind::integer_id;
    return {std::move(out), {kInteger}};
  }
  StaticType type{intrinsic->result, intrinsic->elements};
  if (term.name == "coalesce") type = any_operand;
  if (term.name == "id") type.inferred = {kString, 0, !schema_.is_schemaless()};
  if (!schema_.is_schemaless()) {
    if (term.name == "type") type = label_type(schema_, kEdge);
    if (term.name == "labels") type = label_type(schema_, kNode).list();
    reads_ids_ = reads_ids_ || term.name == "id";
  }
  if (term.name == "exists") out = algebra::unary(Expression::Kind::negation, std::move(out));
  return {std::move(out), std::move(type)};
}

StaticType Lowerer::lower_arguments(const Term& term, const functions::Definition& definition,
                                    const Scope& scope, std::vector<Expression>& out) {
  if (!check_arity(term.name, term.operands.size(), definition.required,
                   definition.arguments.size(), term.span))
    return {};
  std::vector<Typed> arguments;
  for (std::size_t index = 0; index < term.operands.size(); ++index) {
    const Term& operand = *term.operands[index];
    const TypeSet wanted = definition.arguments[index];
    if (wanted == kMap && (term.name == "point" || term.name.starts_with("apoc."))) {
      Expression map = lower_as(operand, kMapLike, cited(term.name), scope).value;
      arguments.push_back({algebra::unary(Expression::Kind::properties, std::move(map)), {kMap}});
      continue;
    }
    arguments.push_back(wanted == kBoolean ? Typed{lower_condition(operand, scope)}
                                           : lower_as(operand, wanted, cited(term.name), scope));
  }
  if (term.name == "ends with" || term.name == "contains" || term.name == "=~")
    comparisons_.expect_texts(arguments[0], arguments[1], term.name == "=~", term.span);
  std::vector<StaticType> types;
  for (Typed& argument : arguments) {
    out.push_back(std::move(argument.value));
    types.push_back(std::move(argument.type));
  }
  return result_type(term.name, definition.result, types);
}

bool Lowerer::check_arity(std::string_view name, std::size_t count, std::size_t least,
                          std::size_t most, SourceSpan span) {
  if (count >= least && count <= most) return true;
  const std::size_t bound = count < least ? least : most;
  const std::string_view qualifier = least == most ? "" : count < least ? "at least " : "at most ";
  fail("InvalidNumberOfArguments",
       fmt::format("{} takes {}{} argument{}, but got {}", cited(name), qualifier, bound,
                   bound == 1 ? "" : "s", count),
       span);
  return false;
}

}  // namespace braid::cypher
