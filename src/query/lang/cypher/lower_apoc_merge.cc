// SPDX-License-Identifier: Apache-2.0
// apoc.merge.node and apoc.merge.relationship, as a MERGE with dynamic labels and properties.
#include <deque>
#include <utility>

#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {
namespace {

using MergeArgument = std::pair<const char*, TypeSet>;
constexpr MergeArgument kNodeMergeArguments[] = {
    {"labels", kList}, {"identProps", kMap}, {"onCreateProps", kMap}, {"onMatchProps", kMap}};
constexpr MergeArgument kEdgeMergeArguments[] = {{"startNode", kNode}, {"relType", kString},
                                                 {"identProps", kMap}, {"onCreateProps", kMap},
                                                 {"endNode", kNode},   {"onMatchProps", kMap}};

/// Its variables have the names of the arguments. `terms` keeps its parts alive.
Clause merge_of_arguments(bool is_edge, SourceSpan span, std::deque<Term>& terms) {
  const auto add = [&](Term::Kind kind, std::string name, Terms operands = {}) {
    terms.push_back(
        {.kind = kind, .operands = std::move(operands), .name = std::move(name), .span = span});
    summarize(terms.back());
    return &terms.back();
  };
  const auto variable = [&](std::string name) {
    return add(Term::Kind::variable, std::move(name));
  };
  Clause out;
  out.kind = Clause::Kind::merge;
  PathSyntax& path = out.paths.emplace_back();
  ElementSyntax& element = is_edge ? path.edges.emplace_back() : path.nodes.emplace_back();
  out.span = path.span = element.span = span;
  element.variable = is_edge ? "rel" : "node";
  element.labels =
      add(Term::Kind::dynamic_label, "all", {variable(is_edge ? "relType" : "labels")});
  element.properties = variable("identProps");
  constexpr auto kAdd = algebra::Update::Item::Kind::merge_properties;
  out.on_create.push_back({kAdd, variable(element.variable), variable("onCreateProps")});
  out.assignments.push_back({kAdd, variable(element.variable), variable("onMatchProps")});
  if (!is_edge) return out;
  path.edges[0].direction = algebra::Direction::outgoing;
  for (const char* name : {"startNode", "endNode"}) {
    path.nodes.emplace_back().variable = name;
    path.nodes.back().span = span;
  }
  return out;
}

/// Without properties, MERGE would match every node with the labels.
algebra::Filter require_identity(Slot properties, SourceSpan span) {
  Expression check = algebra::call(
      functions::find("apoc.util.validatepredicate")->scalar,
      {algebra::call(functions::find("isempty")->scalar, {algebra::slot_value(properties)}),
       algebra::literal(
           datum::Datum::view("give apoc.merge.node at least one identifying property")),
       algebra::literal({})});
  check.span = span;
  return {{std::move(check)}};
}

}  // namespace

ResultColumns Lowerer::call_apoc_merge(const Clause& clause, const Scope& scope, Relation& out) {
  const bool is_edge = clause.name.starts_with("apoc.merge.relationship");
  std::span<const MergeArgument> declared = kNodeMergeArguments;
  if (is_edge) declared = kEdgeMergeArguments;
  if (!check_arity(clause.name, clause.terms.size(), is_edge ? 5 : 2, declared.size(), clause.span))
    return {};
  Scope inner;
  algebra::Project arguments;
  for (const auto& [name, type] : declared) {
    Expression value;
    if (const std::size_t i = arguments.bindings.size(); i < clause.terms.size())
      value = lower_as(*clause.terms[i], type, "the argument " + cited(name), scope).value;
    if (type == kMap || type == kList) {
      value = algebra::binary(
          Expression::Kind::coalesce, std::move(value),
          algebra::literal(type == kMap ? datum::Datum::map({}) : datum::Datum::list({})));
    }
    arguments.bindings.push_back({declare(name, {type}, inner), std::move(value)});
  }
  if (error_) return {};
  emit(out, std::move(arguments));
  if (!is_edge) emit(out, require_identity(inner.variables["identProps"].slot, clause.span));
  std::deque<Term> terms;
  lower_merge(merge_of_arguments(is_edge, clause.span, terms), inner, out);
  const std::string result = is_edge ? "rel" : "node";
  return {ResultColumn{result, {inner.variables[result].slot, {is_edge ? kEdge : kNode}}}};
}

}  // namespace braid::cypher
