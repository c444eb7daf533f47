// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/simplify.h"

#include "query/plan/names.h"
#include "query/plan/optimizer/scope.h"

namespace braid::optimizer {
namespace {

using Kind = Expression::Kind;

/// Whether the call is min(length(slot)).
bool is_least_length_of(const algebra::Aggregate::Call& call, Slot slot) {
  if (!call.function || call.function->name != "min") return false;
  const Expression& length = call.arguments[0];
  return length.function && length.function->name == "length" &&
         length.operands[0].kind == Kind::slot && length.operands[0].slot == slot;
}

/// For a Match of one step, the Project of its path, and an Aggregate.
void search_least_lengths(std::span<Operator, 3> three) {
  auto* const match = as<algebra::Match>(three[0]);
  auto* const project = as<algebra::Project>(three[1]);
  auto* const aggregate = as<algebra::Aggregate>(three[2]);
  if (!match || !project || !aggregate || match->edges.size() != 1 || project->bindings.size() != 1)
    return;
  algebra::EdgePattern& edge = match->edges[0];
  const algebra::Binding path = project->bindings[0];
  if (path.value.kind != Kind::path || path.value.operands.size() != 2 ||
      path.value.operands[1].slot != edge.slot || edge.traversal != algebra::Traversal::trails ||
      edge.path || edge.hops_min > 1 || algebra::is_volatile(three[0]) ||
      algebra::is_volatile(three[2])) {
    return;
  }
  SlotSet used;
  for (const Expression& condition : match->conditions) algebra::add_slots(condition, used);
  for (const algebra::Binding& key : aggregate->keys) algebra::add_slots(key.value, used);
  for (const algebra::Aggregate::Call& call : aggregate->calls) {
    if (is_least_length_of(call, path.slot)) continue;
    if (!call.is_distinct && !(call.function && call.function->ignores_duplicates)) return;
    for (const Expression& argument : call.arguments) algebra::add_slots(argument, used);
  }
  if (used.contains(path.slot) || used.contains(edge.slot)) return;
  edge.traversal = algebra::Traversal::nearest;
  project->bindings.clear();
  for (algebra::Aggregate::Call& call : aggregate->calls) {
    if (is_least_length_of(call, path.slot)) call.arguments[0] = algebra::slot_value(edge.slot);
  }
}

void negate_equality(Expression& expression) {
  if (expression.kind != Kind::negation) return;
  Expression& test = expression.operands[0];
  if (test.kind != Kind::compare || test.comparison != datum::Comparison::equal ||
      test.operands[0].kind != Kind::slot || test.operands[1].kind != Kind::slot) {
    return;
  }
  test.comparison = datum::Comparison::not_equal;
  expression = Expression(std::move(test));
}

void count_without_list(Expression& expression) {
  if (!expression.function || expression.function->name != "size") return;
  const Expression& list = expression.operands[0];
  if (list.kind != Kind::collect) return;
  Relation rows = *list.relation;
  const auto* const last = rows.size() < 2 ? nullptr : as<algebra::Project>(rows.back());
  if (last != nullptr && last->bindings.size() == 1 && last->bindings[0].value.kind <= Kind::slot)
    rows.pop_back();
  expression = {.kind = Kind::count, .relation = std::make_shared<const Relation>(std::move(rows))};
}

void test_without_count(Expression& expression) {
  using enum datum::Comparison;
  if (expression.kind != Kind::compare || expression.operands[0].kind != Kind::count) return;
  const auto is = [&](datum::Comparison comparison, std::int64_t number) {
    const datum::Datum& bound = expression.operands[1].value;
    return expression.comparison == comparison && bound.is(datum::Type::integer) &&
           bound.bits() == number;
  };
  const bool wants_none = is(equal, 0) || is(less, 1);
  if (!wants_none && !is(greater, 0) && !is(greater_equal, 1) && !is(not_equal, 0)) return;
  Expression exists{.kind = Kind::exists, .relation = expression.operands[0].relation};
  expression = wants_none ? algebra::unary(Kind::negation, std::move(exists)) : std::move(exists);
}

class Simplifier {
 public:
  Simplifier(algebra::Statement& statement, const schema::Schema& schema)
      : statement_(statement), schema_(schema) {}

  /// Returns the slots that the relation's own patterns define, which are never null in it.
  SlotSet simplify(Relation& relation) {
    SlotSet matched;
    std::map<Slot, algebra::Apply*> optional;
    for (std::size_t at = 0; at < relation.size(); ++at) {
      Operator& op = relation[at];
      if (const auto* const match = as<algebra::Match>(op)) {
        if (at + 2 < relation.size() && !match->edges.empty() &&
            !seen_.contains(match->edges[0].slot))
          search_least_lengths(std::span(relation).subspan(at).first<3>());
        define(*match, matched);
      }
      if (const auto* const project = as<algebra::Project>(op)) note_paths(*project, matched);
      const auto parts = algebra::parts_of(op);
      seen_.insert(parts.slots.begin(), parts.slots.end());
      for (Expression* expression : parts.expressions) simplify(*expression);
      auto* const apply = as<algebra::Apply>(op);
      for (Relation* inner : parts.relations) {
        for (const Slot slot : simplify(*inner)) {
          if (apply != nullptr && apply->kind == algebra::Apply::Kind::optional)
            optional[slot] = apply;
        }
      }
      if (auto* const aggregate = as<algebra::Aggregate>(op)) {
        for (algebra::Aggregate::Call& call : aggregate->calls) simplify(call, matched, optional);
        matched.clear();
        optional.clear();
      }
    }
    return matched;
  }

 private:
  void define(const algebra::Match& match, SlotSet& matched) {
    for (const algebra::EdgePattern& edge : match.edges) {
      if (!seen_.contains(edge.slot)) matched.insert(edge.slot);
      if (edge.traversal != algebra::Traversal::edge) edge_lists_.insert(edge.slot);
    }
    for (const algebra::NodePattern& node : match.nodes) {
      if (seen_.contains(node.slot)) continue;
      matched.insert(node.slot);
      std::vector<const schema::NodeType*> types;
      for (const schema::NodeType& type : schema_.node_types()) {
        if (node.labels.empty() || type.is_schemaless || algebra::has_label(type, node.labels[0]))
          types.push_back(&type);
      }
      if (types.size() == 1) types_[node.slot] = types[0];
    }
  }

  void note_paths(const algebra::Project& project, const SlotSet& matched) {
    for (const auto& [slot, value] : project.bindings) {
      if (value.kind != Kind::path || value.operands.size() != 2) continue;
      const Slot edges = value.operands[1].slot;
      if (matched.contains(edges) && edge_lists_.contains(edges)) edges_of_[slot] = edges;
    }
  }

  void read_edges_without_path(Expression& call) const {
    if (!call.function || call.operands.size() != 1 || call.operands[0].kind != Kind::slot) return;
    const auto edges = edges_of_.find(call.operands[0].slot);
    if (edges == edges_of_.end()) return;
    if (call.function->name == "length") call.operands[0].slot = edges->second;
    if (call.function->name == "relationships") call = algebra::slot_value(edges->second);
  }

  /// The type of the node if the value is its id or its whole key; otherwise null.
  const schema::NodeType* identified_by(const Expression& value) const {
    if (value.operands.size() != 1 || value.operands[0].kind != Kind::slot) return nullptr;
    const auto known = types_.find(value.operands[0].slot);
    if (known == types_.end()) return nullptr;
    const schema::NodeType& type = *known->second;
    if (value.kind == Kind::row_id || value.kind == Kind::element_id) return &type;
    if (value.kind != Kind::property || type.key.size() != 1) return nullptr;
    const auto& key = type.properties[type.key[0].property];
    const bool is_exact =
        columnar::is_integer(key.type.kind) || key.type.kind == columnar::ScalarKind::string;
    return is_exact && key.name == value.names[0] ? &type : nullptr;
  }

  static void replace_by_node(Expression& value) {
    value = algebra::slot_value(value.operands[0].slot);
  }

  void simplify(Expression& expression) {
    const Kind kind = expression.kind;
    if (kind == Kind::let || (kind >= Kind::comprehension && kind <= Kind::reduce))
      seen_.insert(expression.slot);
    if (kind == Kind::reduce) seen_.insert(expression.accumulator);
    std::vector<Expression>& operands = expression.operands;
    for (Expression& operand : operands) simplify(operand);
    if (expression.relation) {
      Relation inner = *expression.relation;
      simplify(inner);
      expression.relation = std::make_shared<const Relation>(std::move(inner));
    }
    read_edges_without_path(expression);
    negate_equality(expression);
    count_without_list(expression);
    test_without_count(expression);
    if (expression.kind != Kind::compare || expression.comparison != datum::Comparison::not_equal)
      return;
    const schema::NodeType* const type = identified_by(operands[0]);
    if (type == nullptr || type != identified_by(operands[1]) ||
        operands[0].kind != operands[1].kind)
      return;
    for (Expression& operand : operands) replace_by_node(operand);
  }

  void simplify(algebra::Aggregate::Call& call, const SlotSet& matched,
                const std::map<Slot, algebra::Apply*>& optional) {
    if (call.function || call.arguments.empty()) return;
    Expression& counted = call.arguments[0];
    if (identified_by(counted) != nullptr) replace_by_node(counted);
    if (call.is_distinct || counted.kind != Kind::slot) return;
    if (matched.contains(counted.slot)) return call.arguments.clear();
    const auto source = optional.find(counted.slot);
    if (source == optional.end()) return;
    algebra::Apply& apply = *source->second;
    if (!apply.marker) {
      apply.marker = statement_.add_slot(statement_.slot_names[counted.slot]);
      const algebra::Binding marker{*apply.marker, algebra::literal(datum::Datum::boolean(true))};
      apply.inner.push_back({algebra::Project{{marker}}});
    }
    counted.slot = *apply.marker;
  }

  algebra::Statement& statement_;
  const schema::Schema& schema_;
  SlotSet seen_;
  SlotSet edge_lists_;
  std::map<Slot, Slot> edges_of_;
  std::map<Slot, const schema::NodeType*> types_;
};

}  // namespace

void simplify(algebra::Statement& statement, const schema::Schema& schema) {
  Simplifier(statement, schema).simplify(statement.relation);
}

}  // namespace braid::optimizer
