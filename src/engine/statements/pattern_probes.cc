// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/pattern_probes.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "query/plan/analysis.h"
#include "query/plan/names.h"

namespace braid::engine {
namespace {

/// Of each kind, in one statement.
constexpr std::size_t kPatternProbesMax = 20;

/// `:A:B` for labels, and `:A|B` for edge types.
std::string probed_names(const ProbedElement& element) {
  std::string out;
  for (const std::string& name : element.names) {
    const bool is_plain = !name.empty() && (name.front() < '0' || name.front() > '9') &&
                          std::ranges::all_of(name, [](char c) { return base::is_word_byte(c); });
    out += element.is_edge && !out.empty() ? '|' : ':';
    out += is_plain ? name : base::in_backticks(name);
  }
  return out;
}

/// What the text of a statement and its parameters tell of a value.
struct ProbedValue {
  using Values = std::vector<datum::Datum>;

  static ProbedValue one_of(Values all) {
    ProbedValue out{.types = 0};
    for (const datum::Datum& each : all) out.types |= functions::type_set(each.type());
    out.values = std::make_shared<const Values>(std::move(all));
    return out;
  }

  functions::TypeSet types = functions::kAnyType;
  /// If set, it is one of these.
  std::shared_ptr<const Values> values = {};
  std::optional<ProbedElement> element = {};
  std::optional<ProbedProperty> property = {};
};

class ProbeFinder {
 public:
  explicit ProbeFinder(std::span<const datum::Datum> parameters) : parameters_(parameters) {}

  /// The visit reaches the definition of each slot before its uses.
  PatternProbes find(const algebra::Relation& relation) && {
    const auto in_expression = [this](const algebra::Expression& value) {
      if (value.kind == Kind::let ||
          (value.kind >= Kind::comprehension && value.kind <= Kind::reduce))
        slots_.try_emplace(value.slot);
    };
    algebra::visit_all(relation, {[this](const algebra::Operator& op) { add(op); }, in_expression});
    return std::move(found_);
  }

 private:
  using Kind = algebra::Expression::Kind;

  void add(const algebra::Operator& op) {
    if (const auto* const match = algebra::as<algebra::Match>(op)) {
      add_match(*match, !merged_.contains(&op));
    } else if (const auto* const filter = algebra::as<algebra::Filter>(op)) {
      for (const auto& condition : filter->conditions) add_condition(condition);
    } else if (const auto* const project = algebra::as<algebra::Project>(op)) {
      for (const auto& [slot, value] : project->bindings) slots_.try_emplace(slot, of(value));
    } else if (const auto* const groups = algebra::as<algebra::Aggregate>(op)) {
      for (const auto& [slot, value] : groups->keys) slots_.try_emplace(slot, of(value));
    } else if (const auto* const unwind = algebra::as<algebra::Unwind>(op)) {
      slots_.try_emplace(unwind->list.slot, element_of(unwind->list.value));
    } else if (const auto* const merge = algebra::as<algebra::Merge>(op)) {
      for (const algebra::Operator& step : merge->match) merged_.insert(&step);
    }
    for (const algebra::Slot slot : algebra::parts_of(op).slots) slots_.try_emplace(slot);
  }

  /// The labels of a slot that is already defined hold only inside this Match, which may be
  /// optional.
  void add_match(const algebra::Match& match, bool is_probed) {
    std::map<algebra::Slot, ProbedValue> earlier;
    std::set<algebra::Slot> own;
    const auto narrow = [&](algebra::Slot slot, bool is_edge, const auto& names) {
      const auto [place, is_new] = slots_.try_emplace(slot);
      if (own.insert(slot).second && !is_new) earlier.emplace(slot, place->second);
      ProbedElement element = place->second.element.value_or(ProbedElement{is_edge});
      if (is_edge && !names.empty()) element.names.clear();
      for (const std::string& name : names) {
        if (std::ranges::count(element.names, name) == 0) element.names.push_back(name);
      }
      place->second = {.element = std::move(element)};
    };
    for (const algebra::NodePattern& node : match.nodes) narrow(node.slot, false, node.labels);
    for (const algebra::Expression& test : match.conditions) {
      if (test.kind == Kind::has_labels && test.operands.front().kind == Kind::slot &&
          own.contains(test.operands.front().slot))
        narrow(test.operands.front().slot, false, test.names);
    }
    for (const algebra::EdgePattern& edge : match.edges) {
      if (edge.traversal == algebra::Traversal::edge) narrow(edge.slot, true, edge.types);
      if (is_probed) add_arrow(edge);
    }
    for (const algebra::Expression& condition : match.conditions) {
      if (is_probed) add_condition(condition);
    }
    for (auto& [slot, value] : earlier) slots_[slot] = std::move(value);
  }

  void add_arrow(const algebra::EdgePattern& edge) {
    const auto end = [this](algebra::Slot slot) {
      return slots_[slot].element.value_or(ProbedElement());
    };
    ArrowProbe whole{end(edge.from),
                     {true, edge.types},
                     end(edge.to),
                     edge.direction != algebra::Direction::both};
    if (edge.direction == algebra::Direction::incoming) whole = whole.reversed();
    std::vector<ArrowProbe> needed{whole};
    if (edge.hops_max > 1) {
      needed.push_back(whole);
      needed.front().target.names.clear();
      needed.back().source.names.clear();
    }
    std::erase_if(needed, [](const ArrowProbe& each) {
      return each.source.names.empty() && each.target.names.empty();
    });
    if (edge.hops_min > 0 && !needed.empty() && found_.arrows.size() < kPatternProbesMax)
      found_.arrows.push_back(std::move(needed));
  }

  /// A comparison under NOT, or with <>, keeps rows when the types differ.
  void add_condition(const algebra::Expression& test) {
    const auto& operands = test.operands;
    if (test.kind == Kind::all_of || test.kind == Kind::any_of) {
      for (const algebra::Expression& part : operands) add_condition(part);
    } else if (test.kind == Kind::compare && test.comparison != datum::Comparison::not_equal) {
      add_comparison(of(operands[0]), of(operands[1]));
    } else if (test.kind == Kind::in_list) {
      add_comparison(of(operands[0]), element_of(operands[1]));
    } else if (test.kind == Kind::starts_with ||
               (test.kind == Kind::call &&
                (test.function->name == "contains" || test.function->name == "ends with"))) {
      for (const algebra::Expression& text : operands)
        add_comparison(of(text), {.types = functions::type_set(datum::Type::string)});
    }
  }

  void add_comparison(ProbedValue left, ProbedValue right) {
    if (!left.property) std::swap(left, right);
    if (!left.property || found_.comparisons.size() == kPatternProbesMax) return;
    const functions::TypeSet types = right.types & ~functions::type_set(datum::Type::null);
    if (right.property || (types != 0 && right.types != functions::kAnyType))
      found_.comparisons.push_back({*std::move(left.property), std::move(right.property), types});
  }

  ProbedValue of(const algebra::Expression& value) const {
    switch (value.kind) {
      case Kind::literal: return ProbedValue::one_of({value.value});
      case Kind::parameter:
        return parameters_.empty() ? ProbedValue() : ProbedValue::one_of({parameters_[value.slot]});
      case Kind::slot: {
        const auto known = slots_.find(value.slot);
        return known == slots_.end() ? ProbedValue() : known->second;
      }
      case Kind::property: return member_of(of(value.operands.front()), value.names.front());
      case Kind::list: return {.types = functions::type_set(datum::Type::list)};
      case Kind::call: {
        const auto* const definition = functions::find(base::lower_case(value.function->name));
        if (definition == nullptr || definition->scalar != value.function) return {};
        return {.types = definition->result};
      }
      default: return {};
    }
  }

  static ProbedValue member_of(const ProbedValue& owner, const std::string& name) {
    if (owner.element) return {.property = ProbedProperty{*owner.element, name}};
    if (owner.values == nullptr || owner.types != functions::type_set(datum::Type::map)) return {};
    ProbedValue::Values members;
    for (const datum::Datum& map : *owner.values) {
      if (const datum::Datum* const member = map.find(name)) members.push_back(*member);
    }
    return ProbedValue::one_of(std::move(members));
  }

  ProbedValue element_of(const algebra::Expression& list) const {
    if (list.kind == Kind::call && list.function->name == "as_list")
      return element_of(list.operands.front());
    if (list.kind == Kind::list) {
      ProbedValue any{.types = 0};
      for (const algebra::Expression& element : list.operands) any.types |= of(element).types;
      return any;
    }
    ProbedValue whole = of(list);
    if (whole.property && !std::exchange(whole.property->is_list, true)) return whole;
    if (whole.values == nullptr || whole.types != functions::type_set(datum::Type::list)) return {};
    ProbedValue::Values elements;
    for (const datum::Datum& each : *whole.values)
      elements.insert(elements.end(), each.elements().begin(), each.elements().end());
    return ProbedValue::one_of(std::move(elements));
  }

  std::span<const datum::Datum> parameters_;
  std::map<algebra::Slot, ProbedValue> slots_;
  std::set<const algebra::Operator*> merged_;
  PatternProbes found_;
};

/// Empty if the schema allows such an edge.
std::string arrow_problem(const ArrowProbe& arrow, const schema::Schema& schema) {
  constexpr std::size_t kListedMax = 3;
  std::vector<const schema::EdgeType*> tables;
  for (const std::string& type : arrow.edge.names)
    std::ranges::copy(algebra::edge_tables(schema, type), std::back_inserter(tables));
  for (const schema::EdgeType& table : schema.edge_types()) {
    if (arrow.edge.names.empty()) tables.push_back(&table);
  }
  const auto fits = [](const schema::NodeType& type, const ProbedElement& node) {
    return std::ranges::all_of(node.names,
                               [&](const auto& label) { return algebra::has_label(type, label); });
  };
  const auto allows = [&](const ArrowProbe& edge) {
    return std::ranges::any_of(tables, [&](const schema::EdgeType* table) {
      return fits(schema.from_type(*table), edge.source) &&
             fits(schema.to_type(*table), edge.target);
    });
  };
  if (allows(arrow)) return {};
  const std::string problem = fmt::format("the schema has no edge {}", arrow.pattern());
  if (allows(arrow.reversed())) {
    if (!arrow.is_directed) return {};
    return fmt::format("{}, but it has {}; reverse the arrow", problem, arrow.reversed().pattern());
  }
  if (arrow.edge.names.empty() || tables.empty() || tables.size() > kListedMax)
    return problem + "; check the labels and the edge type";
  std::vector<std::string> declared;
  declared.reserve(tables.size());
  for (const schema::EdgeType* const table : tables) {
    declared.push_back(ArrowProbe{{false, {schema.from_type(*table).name}},
                                  {true, {table->name}},
                                  {false, {schema.to_type(*table).name}}}
                           .pattern());
  }
  return fmt::format("{}; it has {}", problem, fmt::join(declared, " and "));
}

}  // namespace

std::string ProbedElement::pattern(std::string_view variable) const {
  return is_edge ? fmt::format("()-[{}{}]->()", variable, probed_names(*this))
                 : fmt::format("({}{})", variable, probed_names(*this));
}

std::string ArrowProbe::pattern() const {
  return fmt::format("{}-[{}]-{}{}", source.pattern(), probed_names(edge), is_directed ? ">" : "",
                     target.pattern());
}

PatternProbes pattern_probes(const algebra::Statement& statement,
                             std::span<const datum::Datum> parameters) {
  return ProbeFinder(parameters).find(statement.relation);
}

std::vector<Warning> arrow_warnings(const algebra::Statement& statement,
                                    const schema::Schema& schema) {
  std::vector<Warning> texts;
  bool has_edges = false;
  const auto find_edges = [&](const algebra::Operator& op) {
    const auto* const match = algebra::as<algebra::Match>(op);
    has_edges = has_edges || (match != nullptr && !match->edges.empty());
  };
  algebra::visit_all(statement.relation, {.on_operator = find_edges});
  if (!has_edges) return texts;
  for (const std::vector<ArrowProbe>& needed : pattern_probes(statement, {}).arrows) {
    std::string text;
    for (const ArrowProbe& arrow : needed) {
      if (text.empty()) text = arrow_problem(arrow, schema);
    }
    if (text.empty()) continue;
    Warning warning = base::note("reversed_arrow", text);
    if (std::ranges::count(texts, warning) == 0) texts.push_back(std::move(warning));
  }
  return texts;
}

}  // namespace braid::engine
