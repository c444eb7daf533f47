// SPDX-License-Identifier: Apache-2.0
// Label expressions. A dynamic label that the input row decides becomes a part of a DynamicMatch,
// and any other a condition.
#include <algorithm>
#include <deque>
#include <utility>

#include "query/lang/cypher/match_lowerer.h"
#include "query/lang/cypher/pattern_functions.h"
#include "query/plan/names.h"

namespace braid::cypher {
namespace {

using DynamicNames = algebra::DynamicMatch::Names;

bool contains_query(const Term& term) {
  return term.query != nullptr ||
         std::ranges::any_of(term.operands, [](const Term* each) { return contains_query(*each); });
}

/// The same test in the form of EdgePattern::types. No edge has the empty name as its type.
DynamicNames as_edge_types(const DynamicNames& names, bool needs_all,
                           const schema::Schema& schema) {
  NameSet types;
  for (const std::string& name : names) {
    const auto tables = algebra::edge_tables(schema, name);
    types.insert(schema.is_schemaless() || tables.empty() ? name
                                                          : algebra::declared_name(*tables[0]));
  }
  if (needs_all ? types.size() > 1 : types.empty()) return {""};
  return {types.begin(), types.end()};
}

/// Adds `element.name = map.name` for each name, with the value in the form that is stored.
void require_properties(Slot element, TypeSet owner, Slot map, const DynamicNames& names,
                        SourceSpan span, bool is_merge, const schema::Schema& schema,
                        algebra::Match& match) {
  std::deque<Term> terms;
  Term labels{owner == kNode ? Term::Kind::all_of : Term::Kind::any_of};
  const auto add = [&](Slot slot, const DynamicNames& known) {
    if (slot != element) return;
    for (const std::string& name : known)
      labels.operands.push_back(&terms.emplace_back(Term{Term::Kind::label, {}, name}));
  };
  for (const algebra::NodePattern& node : match.nodes) add(node.slot, node.labels);
  for (const algebra::EdgePattern& edge : match.edges) add(edge.slot, edge.types);
  const StaticType type{owner, kAnyType, terms.empty() ? nullptr : &labels};
  Comparisons comparisons(schema);
  for (const std::string& name : names) {
    match.conditions.push_back(comparisons.has_property(
        {element, type}, name, {algebra::property(algebra::slot_value(map), name)}, span,
        is_merge));
  }
}

}  // namespace

std::vector<std::string> Lowerer::plain_labels(const Term* labels, Term::Kind kind,
                                               TypeSet owners) {
  std::vector<std::string> names;
  NameSet seen;
  for (const Term* label : flatten(labels, kind)) {
    if (label->kind != Term::Kind::label || error_) return {};
    check(check_label(schema_, owners, *label));
    if (seen.insert(label->name).second) names.push_back(label->name);
  }
  return names;
}

Expression Lowerer::label_condition(const Term& labels, Slot subject, TypeSet owners,
                                    const Scope& scope) {
  using Kind = Expression::Kind;
  if (labels.kind == Term::Kind::dynamic_label) {
    const Slot names = statement_.add_slot();
    return let(names, lower_label_names(labels, scope),
               has_label_names(subject, owners, algebra::slot_value(names), labels.name == "all",
                               schema_));
  }
  if (labels.kind == Term::Kind::any_label) {
    const Kind accessor = owners == kEdge ? Kind::type_name : Kind::labels;
    return algebra::compare(datum::Comparison::not_equal,
                            algebra::unary(accessor, algebra::slot_value(subject)),
                            algebra::literal(datum::Datum::list({})));
  }
  Expression out{.kind = Kind::has_labels,
                 .names = plain_labels(&labels, Term::Kind::all_of, owners)};
  if (!out.names.empty()) {
    out.operands.push_back(algebra::slot_value(subject));
    return out;
  }
  out.kind = labels.kind == Term::Kind::all_of   ? Kind::all_of
             : labels.kind == Term::Kind::any_of ? Kind::any_of
                                                 : Kind::negation;
  for (const Term* operand : labels.operands)
    out.operands.push_back(label_condition(*operand, subject, owners, scope));
  return out;
}

Expression Lowerer::lower_label_names(const Term& label, const Scope& scope) {
  return label_names(
      lower_as(*label.operands[0], kString | kList, "a dynamic label or type", scope).value);
}

Slot MatchLowerer::add_input(Expression value) {
  inputs_.bindings.push_back({lowerer_.statement_.add_slot(), std::move(value)});
  return inputs_.bindings.back().slot;
}

bool MatchLowerer::add_node_labels(const Term* labels, std::size_t index, bool is_planned) {
  algebra::NodePattern& node = pending_.match.nodes[index];
  node.labels = lowerer_.plain_labels(labels, Term::Kind::all_of, kNode);
  if (!node.labels.empty()) return false;
  const std::size_t parts_before = dynamic_parts_.size();
  for (const Term* label : flatten(labels, Term::Kind::all_of)) {
    if (label->kind == Term::Kind::label) {
      lowerer_.check(check_label(lowerer_.schema_, kNode, *label));
      node.labels.push_back(label->name);
    } else if (label->kind != Term::Kind::dynamic_label || label->name != "all" || !is_planned) {
      add_condition(lowerer_.label_condition(*label, node.slot, kNode, scope_));
    } else if (Expression names = lowerer_.lower_label_names(*label, scope_);
               !pending_.own_slots(names).empty()) {
      add_condition(has_label_names(node.slot, kNode, std::move(names), true, lowerer_.schema_));
    } else {
      const auto add = [slot = node.slot](const DynamicNames& more, const schema::Schema&,
                                          algebra::Match& match) {
        DynamicNames& all =
            std::ranges::find(match.nodes, slot, &algebra::NodePattern::slot)->labels;
        all.insert(all.end(), more.begin(), more.end());
      };
      dynamic_parts_.push_back({add_input(std::move(names)), add});
    }
  }
  return dynamic_parts_.size() > parts_before;
}

bool MatchLowerer::add_edge_types(const Term& types, std::size_t index, Slot element,
                                  const ConditionSink& sink) {
  if (types.kind != Term::Kind::dynamic_label ||
      pending_.selector != PendingMatch::Selector::none) {
    sink(lowerer_.label_condition(types, element, kEdge, scope_));
    return false;
  }
  const bool needs_all = types.name == "all";
  Expression names = lowerer_.lower_label_names(types, scope_);
  if (clause_.kind == Clause::Kind::merge) names = single_type(std::move(names));
  if (!pending_.own_slots(names).empty()) {
    sink(has_label_names(element, kEdge, std::move(names), needs_all, lowerer_.schema_));
    return false;
  }
  const auto add = [=](const DynamicNames& given, const schema::Schema& schema,
                       algebra::Match& match) {
    algebra::EdgePattern& edge = match.edges[index];
    edge.types = as_edge_types(given, needs_all, schema);
    if (edge.path) edge.path->segments.front().steps.front().types = edge.types;
  };
  dynamic_parts_.push_back({add_input(std::move(names)), add});
  return true;
}

std::optional<MergedElement> MatchLowerer::merged_element(const ElementSyntax& element,
                                                          const Variable& variable) {
  if (clause_.kind != Clause::Kind::merge || element.properties == nullptr ||
      !algebra::has_loaded_columns(lowerer_.schema_))
    return std::nullopt;
  MergedElement out{variable.type.types == kEdge};
  out.dynamic_labels =
      lowerer_.written_labels(element.labels, variable.type.types, scope_, out.labels);
  return out;
}

bool MatchLowerer::add_dynamic_properties(const ElementSyntax& element, const Variable& variable,
                                          bool has_dynamic_labels) {
  const Term* const map = element.properties;
  if (map == nullptr || map->kind == Term::Kind::parameter) return false;
  if (map->kind == Term::Kind::map) {
    if (!has_dynamic_labels || lowerer_.schema_.is_schemaless()) return false;
    // Lowering a subquery twice at each level of nesting would take exponential time.
    if (clause_.kind != Clause::Kind::merge && contains_query(*map)) return false;
  }
  Expression value = lowerer_.written_properties(*map, variable.type, scope_);
  if (auto merged = merged_element(element, variable))
    value = in_column_types(std::move(value), lowerer_.schema_, *std::move(merged), {});
  if (!pending_.own_slots(value).empty()) return false;
  const Slot values = add_input(std::move(value));
  const auto add = [slot = variable.slot, owner = variable.type.types, values, span = map->span,
                    is_merge = clause_.kind == Clause::Kind::merge](const DynamicNames& names,
                                                                    const schema::Schema& schema,
                                                                    algebra::Match& match) {
    require_properties(slot, owner, values, names, span, is_merge, schema, match);
  };
  dynamic_parts_.push_back(
      {add_input(algebra::unary(Expression::Kind::keys, algebra::slot_value(values))), add});
  return true;
}

void MatchLowerer::emit_match(algebra::Operator match, Relation& out) {
  if (dynamic_parts_.empty()) return out.push_back(std::move(match));
  const algebra::SlotSet used = algebra::slots_of(match);
  algebra::DynamicMatch dynamic{
      {}, std::move(dynamic_parts_), {used.begin(), used.lower_bound(pending_.first)}};
  dynamic.incomplete.push_back(std::move(match));
  for (const algebra::Binding& input : inputs_.bindings) dynamic.inputs.push_back(input.slot);
  emit(out, std::move(inputs_));
  emit(out, std::move(dynamic));
}

}  // namespace braid::cypher
