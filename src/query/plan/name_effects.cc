// SPDX-License-Identifier: Apache-2.0
// lack_matters(). It compares a run in which no row has the name with one in which some rows do.
#include <algorithm>
#include <iterator>
#include <span>
#include <string>
#include <vector>

#include "base/util/ascii.h"
#include "query/datum/functions/library.h"
#include "query/plan/analysis.h"
#include "query/plan/name_uses.h"

namespace braid::algebra {
namespace {

/// How the lack of the name changes a value, or the rows of a relation.
struct Drift {
  enum class Way : std::uint8_t {
    same,
    unknown,  ///< the same, or null
    less,     ///< true less often, a smaller count, a part of the list, or some of the rows
    more,     ///< true more often
    any,
  };
  /// What holds for every row. `nothing` is also 0, an empty list and a relation without rows.
  enum class Always : std::uint8_t { varies, null, nothing, not_false };

  Way way = Way::same;
  Always always = Always::varies;

  bool is_same() const { return way == Way::same; }
  bool only_narrows() const { return way <= Way::less; }
  bool is_nothing() const { return always == Always::null || always == Always::nothing; }
};

constexpr Drift kAnyDrift{Drift::Way::any};

Drift lessened(bool is_nothing) {
  return {Drift::Way::less, is_nothing ? Drift::Always::nothing : Drift::Always::varies};
}

/// Of the result of OR.
Drift drift_of_either(Drift one, Drift other) {
  using enum Drift::Way;
  const auto [low, high] = std::minmax({one.way, other.way});
  return {high == more && low != same && low != more ? any : high};
}

/// Of the result of AND, and of the rows that pass a condition.
Drift drift_of_both(Drift one, Drift other) {
  if (one.is_nothing() || other.is_nothing()) {
    const Drift::Way way = drift_of_either(one, other).way;
    return {way == Drift::Way::unknown ? way : Drift::Way::less, Drift::Always::nothing};
  }
  return drift_of_either(one, other);
}

Drift negated_drift(Drift operand) {
  using enum Drift::Way;
  using enum Drift::Always;
  if (operand.way == less) return {more, operand.is_nothing() ? not_false : varies};
  if (operand.way == more) return lessened(operand.always == not_false);
  return {operand.way, operand.always == null ? null : varies};
}

/// Of a result that is null if an operand is.
Drift strict_drift(std::span<const Drift> operands) {
  Drift out{Drift::Way::unknown};
  for (const Drift each : operands) {
    if (each.always == Drift::Always::null) return each;
    if (each.way > Drift::Way::unknown) out = kAnyDrift;
  }
  return out;
}

bool is_false_or_empty(const Expression& value) {
  const datum::Datum& given = value.value;
  return value.kind == Expression::Kind::literal &&
         ((given.is(datum::Type::boolean) && !given.is_true()) ||
          (given.is(datum::Type::list) && given.elements().empty()));
}

Drift drift_of_call(const Expression& invocation, std::span<const Drift> operands) {
  using enum Drift::Way;
  const std::string name = base::lower_case(invocation.function->name);
  const auto is_same = [](Drift each) { return each.is_same(); };
  const bool keeps_less =
      name.starts_with('[') || base::is_one_of(name, {"-", "as_list", "size", "tail"});
  if (keeps_less && operands[0].way == less && std::ranges::all_of(operands.subspan(1), is_same))
    return lessened(operands[0].is_nothing() && name != "-");
  if (name == "range" && operands[0].is_same() && operands[1].way == less) return lessened(false);
  const bool is_strict =
      functions::find(name) != nullptr
          ? name.find('.') == std::string::npos && !base::is_one_of(name, {"nullif", "valuetype"})
          : base::is_one_of(name, {"as_list", "planned_time", "time_forms"});
  return is_strict ? strict_drift(operands) : kAnyDrift;
}

Drift drift_of_comparison(const Expression& test, std::span<const Drift> operands) {
  using enum datum::Comparison;
  if (operands[0].way != Drift::Way::less || !operands[1].is_same()) return strict_drift(operands);
  return test.comparison == greater || test.comparison == greater_equal ? lessened(false)
                                                                        : kAnyDrift;
}

/// Of coalesce() and CASE. Only the forms that end with null, false or [] can narrow.
Drift drift_of_choice(const Expression& choice, std::span<const Drift> operands) {
  const bool is_case = choice.kind == Expression::Kind::choice;
  const Expression& last = choice.operands.back();
  if (operands.size() != (is_case ? 3U : 2U) || !operands[0].only_narrows() ||
      !operands[1].is_same())
    return kAnyDrift;
  if (is_false_or_empty(last) && (!is_case || choice.operands[1].kind != Expression::Kind::slot))
    return lessened(operands[0].is_nothing());
  const bool ends_with_null = last.kind == Expression::Kind::literal && last.value.is_null();
  return is_case && ends_with_null ? Drift{Drift::Way::unknown} : kAnyDrift;
}

class LackTracer {
  using Kind = Expression::Kind;
  using Way = Drift::Way;

 public:
  LackTracer(const Statement& statement, const RowName& name, const NameReads& reads)
      : name_(name),
        reads_(reads),
        slots_(statement.slot_names.size()),
        is_defined_(slots_.size()) {}

  /// `outer`: of the rows for which the relation runs.
  Drift trace(const Relation& relation, Drift outer = {}) {
    Drift rows;
    bool is_reordered = false;
    for (const Operator& op : relation) {
      if (const auto* const groups = as<Aggregate>(op)) {
        rows = aggregate(*groups, rows, is_reordered);
      } else if (const auto* const sort = as<Sort>(op)) {
        for (const Sort::Key& key : sort->keys) is_reordered |= !of(key.value).is_same();
      } else if (!rows.is_nothing()) {
        rows = drift_of_both(rows, step(op, drift_of_both(outer, rows)));
        if (is<Limit>(op) && is_reordered) rows = kAnyDrift;
      }
      for (const Slot slot : parts_of(op).slots) is_defined_[slot] = true;
    }
    return rows;
  }

  bool changes_writes = false;

 private:
  /// Returns what the operator does to each row.
  Drift step(const Operator& op, Drift input) {
    if (const auto* const match = as<Match>(op)) return matches(op, *match);
    if (const auto* const dynamic = as<DynamicMatch>(op)) return trace(dynamic->incomplete);
    if (const auto* const apply = as<Apply>(op)) return applied(*apply, input);
    if (const auto* const both = as<Union>(op)) return united(*both, input);
    if (const auto* const procedure = as<ProcedureCall>(op)) return called(op, *procedure, input);
    if (is<Create, Update, Delete, Merge>(op)) {
      check_write(op, input);
      return {};
    }
    if (const auto* const project = as<Project>(op)) {
      for (const Binding& each : project->bindings) slots_[each.slot] = of(each.value);
      return {};
    }
    Drift rows;
    for (const Expression* const each : parts_of(op).expressions)
      rows = drift_of_both(rows, of(*each));
    if (const auto* const unwind = as<Unwind>(op); unwind != nullptr && !rows.only_narrows())
      slots_[unwind->list.slot] = kAnyDrift;
    return is<Limit>(op) && !rows.is_same() ? kAnyDrift : rows;
  }

  Drift matches(const Operator& op, const Match& match) {
    Drift rows;
    const auto has_it = [this](bool of_edge, const std::vector<std::string>& names) {
      return !name_.is_property && name_.of_edge == of_edge &&
             std::ranges::count(names, name_.text) > 0;
    };
    for (const NodePattern& node : match.nodes)
      rows = drift_of_both(rows, has_it(false, node.labels) ? lessened(true) : slots_[node.slot]);
    for (const EdgePattern& edge : match.edges) {
      const bool is_needed = edge.types.size() == 1 && edge.hops_min > 0 && !edge.path;
      rows =
          drift_of_both(rows, has_it(true, edge.types) ? lessened(is_needed) : slots_[edge.slot]);
    }
    for (const Expression* const each : parts_of(op).expressions) {
      const Drift test = of(*each);
      const bool is_of_match = std::ranges::any_of(
          match.conditions, [each](const Expression& condition) { return &condition == each; });
      // A path without edges passes the conditions on its edges.
      rows = drift_of_both(rows, is_of_match ? test : Drift{test.way});
    }
    return rows;
  }

  Drift applied(const Apply& apply, Drift input) {
    Slots own;
    if (apply.kind == Apply::Kind::optional) {
      std::ranges::copy_if(slots_of(apply.inner), std::back_inserter(own),
                           [this](Slot slot) { return !is_defined_[slot]; });
    }
    const Drift rows = trace(apply.inner, input);
    if (apply.kind == Apply::Kind::effect) return {};
    if (apply.kind != Apply::Kind::optional || rows.is_same()) return rows;
    for (const Slot slot : own) {
      const bool is_kept = rows.only_narrows() && slots_[slot].way <= Way::unknown;
      slots_[slot] = is_kept ? Drift{Way::unknown} : kAnyDrift;
      if (rows.is_nothing()) slots_[slot] = {Way::unknown, Drift::Always::null};
    }
    return {rows.way};
  }

  Drift united(const Union& both, Drift input) {
    Drift rows;
    for (const Union::Branch& branch : both.branches) {
      rows = drift_of_either(rows, trace(branch.relation, input));
      for (std::size_t i = 0; i < both.slots.size(); ++i)
        slots_[both.slots[i]] = drift_of_either(slots_[both.slots[i]], slots_[branch.slots[i]]);
    }
    return rows;
  }

  Drift called(const Operator& op, const ProcedureCall& procedure, Drift input) {
    const bool is_write = writes(op);
    Drift rows;
    for (std::size_t i = 0; i < procedure.arguments.size(); ++i) {
      const Drift argument = of(procedure.arguments[i]);
      const auto* const known = procedure.built_in;
      const datum::Type type = known != nullptr && i < known->arguments.size()
                                   ? known->arguments[i].type
                                   : datum::Type::null;
      const bool is_row = type == datum::Type::node || type == datum::Type::edge;
      const bool has_fewer_rows = is_write && i == 0 && argument.only_narrows();
      if (argument.is_same()) continue;
      rows = drift_of_either(rows, has_fewer_rows || (is_row && argument.only_narrows())
                                       ? lessened(false)
                                       : kAnyDrift);
    }
    if (is_write && !drift_of_either(input, rows).only_narrows()) changes_writes = true;
    if (effect_of(op) == Effect::checks && !rows.is_same()) changes_writes = true;
    return rows;
  }

  void check_write(const Operator& op, Drift input) {
    const auto check = [this](bool is_harmless) { changes_writes |= !is_harmless; };
    if (const auto* const merge = as<Merge>(op)) {
      trace(merge->on_create, input);
      trace(merge->on_match, input);
    } else if (const auto* const update = as<Update>(op)) {
      for (const Update::Item& item : update->items) {
        const Drift target = of(item.target);
        check(target.is_nothing() ||
              (input.only_narrows() && target.only_narrows() && of(item.value).is_same()));
      }
    } else {
      // Without targets, a Delete marks an inner statement whose rows the outer one may change.
      check(input.only_narrows());
      for (const Expression* const each : parts_of(op).expressions)
        check(is<Delete>(op) ? of(*each).only_narrows() : of(*each).is_same());
    }
  }

  Drift aggregate(const Aggregate& groups, Drift rows, bool is_reordered) {
    bool has_other_groups = is_reordered;
    for (const Binding& key : groups.keys) {
      slots_[key.slot] = of(key.value);
      has_other_groups = has_other_groups || !slots_[key.slot].is_same();
    }
    for (const Aggregate::Call& each : groups.calls) {
      Drift input = rows;
      for (const Expression& argument : each.arguments) {
        const Drift value = of(argument);
        input = drift_of_both(input, value.way <= Way::unknown ? value : kAnyDrift);
      }
      if (input.is_same() && !has_other_groups) continue;
      const bool only_gathers = each.function == nullptr || each.function->name == "collect";
      const bool is_less = only_gathers && !has_other_groups && input.only_narrows();
      slots_[each.slot] = is_less ? lessened(input.is_nothing()) : kAnyDrift;
    }
    return groups.keys.empty() ? Drift() : rows;
  }

  Drift of(const Expression& value) {
    if (value.kind == Kind::slot) return slots_[value.slot];
    if (reads_.expressions.contains(&value)) return of_read(value);
    if (value.relation != nullptr) return of_subquery(value);
    const bool is_loop = value.kind >= Kind::comprehension && value.kind <= Kind::reduce;
    std::vector<Drift> operands;
    for (const Expression& operand : value.operands) {
      operands.push_back(of(operand));
      if (operands.size() > 1 || (!is_loop && value.kind != Kind::let)) continue;
      is_defined_[value.slot] = true;
      if (!is_loop) slots_[value.slot] = operands[0];
    }
    if (std::ranges::all_of(operands, &Drift::is_same)) return {};
    return is_loop ? of_loop(value, operands) : combined(value, operands);
  }

  static Drift of_read(const Expression& read) {
    // A variable may also have other names.
    if (read.kind == Kind::subscript && read.operands[1].kind != Kind::literal)
      return {Way::unknown};
    if (read.kind == Kind::property || read.kind == Kind::subscript)
      return {Way::unknown, Drift::Always::null};
    if (read.kind == Kind::has_labels) return lessened(true);
    if (read.kind == Kind::call)
      return read.function->name.starts_with("has_") ? lessened(false) : kAnyDrift;
    if (read.comparison != datum::Comparison::equal) return {Way::more};
    // As in `'name' IN keys(n)`, which is never true.
    const auto is_text = [](const Expression& each) { return each.value.is(datum::Type::string); };
    return lessened(std::ranges::any_of(read.operands, is_text));
  }

  Drift of_subquery(const Expression& subquery) {
    const Drift rows = trace(*subquery.relation);
    const bool has_value = subquery.kind == Kind::collect || subquery.kind == Kind::scalar;
    if (has_value && !rows.is_nothing() && !slots_[subquery.slot].is_same()) return kAnyDrift;
    if (rows.is_same()) return rows;
    if (!rows.only_narrows()) return kAnyDrift;
    return subquery.kind == Kind::scalar ? Drift{Way::unknown} : lessened(rows.is_nothing());
  }

  static Drift of_loop(const Expression& loop, std::span<const Drift> operands) {
    const bool selects = loop.kind == Kind::for_any ||
                         (loop.kind == Kind::comprehension && operands[2].is_same()) ||
                         (loop.kind == Kind::for_all && operands[0].is_same());
    if (!selects || !operands[0].only_narrows() || !operands[1].only_narrows()) return kAnyDrift;
    return lessened(false);
  }

  static Drift combined(const Expression& value, std::span<const Drift> operands) {
    Drift all;
    switch (value.kind) {
      case Kind::all_of:
        for (const Drift each : operands) all = drift_of_both(all, each);
        return all;
      case Kind::any_of:
        for (const Drift each : operands) all = drift_of_either(all, each);
        return all;
      case Kind::negation: return negated_drift(operands[0]);
      case Kind::is_null:
        if (operands[0].way != Way::unknown) return kAnyDrift;
        return {Way::more, operands[0].always == Drift::Always::null ? Drift::Always::not_false
                                                                     : Drift::Always::varies};
      case Kind::let: return operands[1];
      case Kind::coalesce:
      case Kind::choice: return drift_of_choice(value, operands);
      case Kind::call: return drift_of_call(value, operands);
      case Kind::compare: return drift_of_comparison(value, operands);
      case Kind::in_list:
        if (operands[0].is_same() && operands[1].way == Way::less) return operands[1];
        return strict_drift(operands);
      case Kind::list:
      case Kind::map: return kAnyDrift;
      default: return strict_drift(operands);
    }
  }

  const RowName& name_;
  const NameReads& reads_;
  std::vector<Drift> slots_;
  std::vector<bool> is_defined_;
};

}  // namespace

bool lack_matters(const Statement& statement, const RowName& name, const NameReads& reads) {
  LackTracer tracer(statement, name, reads);
  const Drift rows = tracer.trace(statement.relation);
  if (!writes(statement.relation)) return !rows.is_same();
  return tracer.changes_writes;
}

}  // namespace braid::algebra
