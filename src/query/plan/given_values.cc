// SPDX-License-Identifier: Apache-2.0
#include "query/plan/given_values.h"

#include <utility>

#include "query/plan/analysis.h"

namespace braid::algebra {
namespace {

using GivenPointer = std::shared_ptr<const GivenValue>;

GivenPointer with_origin(const GivenPointer& value, GivenValue::Origin origin) {
  if (value == nullptr || value->origin == origin) return value;
  return std::make_shared<const GivenValue>(GivenValue{origin, {}, value->notation});
}

/// Of a value that may be either.
GivenPointer either_given(const GivenPointer& one, const GivenPointer& other) {
  if (one == nullptr || other == nullptr) return one != nullptr ? one : other;
  return with_origin(one, GivenValue::Origin::parameter);
}

class GivenValueFinder {
 public:
  explicit GivenValueFinder(std::size_t notation)
      : parameter_(std::make_shared<const GivenValue>(GivenValue{.notation = notation})) {}

  void visit(Relation& relation) {
    for (Operator& op : relation) {
      for (Relation* const inner : parts_of(op).relations) visit(*inner);
      define_slots(op);
      for_each_written(
          op, [this](const Expression& value, ValueOrigin& out) { out.given = of(value); });
    }
  }

 private:
  using Kind = Expression::Kind;

  void define_slots(const Operator& op) {
    if (const auto* const project = as<Project>(op)) {
      for (const Binding& each : project->bindings) slots_[each.slot] = of(each.value);
    } else if (const auto* const unwind = as<Unwind>(op)) {
      slots_[unwind->list.slot] = part_of_given(of(unwind->list.value));
    } else if (const auto* const aggregate = as<Aggregate>(op)) {
      for (const Binding& each : aggregate->keys) slots_[each.slot] = of(each.value);
      for (const Aggregate::Call& call : aggregate->calls) {
        const std::string_view name = call.function != nullptr ? call.function->name.c_str() : "";
        if (name == "collect" || name == "min" || name == "max")
          slots_[call.slot] = of(call.arguments.front());
      }
    } else if (const auto* const all = as<Union>(op)) {
      for (const Union::Branch& branch : all->branches) {
        for (std::size_t i = 0; i < all->slots.size(); ++i)
          slots_[all->slots[i]] = either_given(slots_[all->slots[i]], slots_[branch.slots[i]]);
      }
    }
  }

  GivenPointer of_any(const std::vector<Expression>& operands) {
    GivenPointer found;
    for (const Expression& each : operands) found = either_given(found, of(each));
    return found;
  }

  GivenPointer of_call(const Expression& call) {
    const std::string& name = call.function->name;
    // toString(), toFloatList(), apoc.convert.toJson() and the like state a type.
    if (name.starts_with("to") || name.starts_with("apoc.convert.to")) return nullptr;
    if (name == "as_list") return of(call.operands.front());
    if (name == "single_entry_map") return of_entry(of(call.operands.back()));
    const GivenPointer any = of_any(call.operands);
    if (name == "head" || name == "last") return part_of_given(any);
    return with_origin(any, GivenValue::Origin::computed);
  }

  /// Of the map of `SET n[name] = value`.
  static GivenPointer of_entry(const GivenPointer& value) {
    return value != nullptr && value->origin == GivenValue::Origin::computed
               ? nullptr
               : with_origin(value, GivenValue::Origin::parameter);
  }

  GivenPointer of_map(const Expression& map) {
    GivenValue out{GivenValue::Origin::members, {}, parameter_->notation};
    for (std::size_t i = 0; i < map.names.size(); ++i) {
      out.members.erase(map.names[i]);
      if (GivenPointer member = of(map.operands[i])) out.members[map.names[i]] = std::move(member);
    }
    return out.members.empty() ? nullptr : std::make_shared<const GivenValue>(std::move(out));
  }

  GivenPointer of_choice(const std::vector<Expression>& operands) {
    GivenPointer found = of(operands.back());
    for (std::size_t i = 1; i + 1 < operands.size(); i += 2)
      found = either_given(found, of(operands[i]));
    return found;
  }

  GivenPointer of(const Expression& value) {
    const std::vector<Expression>& operands = value.operands;
    switch (value.kind) {
      case Kind::parameter: return parameter_;
      case Kind::slot: return slots_[value.slot];
      case Kind::call: return of_call(value);
      case Kind::map: return of_map(value);
      case Kind::choice: return of_choice(operands);
      case Kind::list:
      case Kind::coalesce: return of_any(operands);
      case Kind::properties: return of(operands[0]);
      case Kind::property: return member_of(of(operands[0]), value.names[0]);
      case Kind::subscript: return with_origin(of(operands[0]), GivenValue::Origin::parameter);
      case Kind::let: slots_[value.slot] = of(operands[0]); return of(operands.back());
      case Kind::comprehension:
        slots_[value.slot] = part_of_given(of(operands[0]));
        return of(operands.back());
      default: return nullptr;
    }
  }

  const GivenPointer parameter_;
  std::map<Slot, GivenPointer> slots_;
};

}  // namespace

GivenPointer member_of(const GivenPointer& map, std::string_view name) {
  if (map == nullptr || map->origin != GivenValue::Origin::members) return part_of_given(map);
  const auto found = map->members.find(name);
  return found == map->members.end() ? nullptr : found->second;
}

GivenPointer part_of_given(const GivenPointer& value) {
  const bool is_computed = value != nullptr && value->origin == GivenValue::Origin::computed;
  return is_computed ? with_origin(value, GivenValue::Origin::parameter) : value;
}

void for_each_written(Operator& op,
                      const std::function<void(const Expression&, ValueOrigin&)>& visit) {
  if (auto* const update = as<Update>(op)) {
    for (Update::Item& item : update->items) visit(item.value, item.origin);
  } else if (auto* const create = as<Create>(op)) {
    for (Create::Element& element : create->elements) {
      if (element.properties) visit(*element.properties, element.origin);
    }
  } else if (auto* const call = as<ProcedureCall>(op); call != nullptr && writes(op)) {
    call->origins.resize(call->arguments.size());
    for (std::size_t i = 0; i < call->arguments.size(); ++i)
      visit(call->arguments[i], call->origins[i]);
  }
}

void find_given_values(Statement& statement) {
  if (!statement.parameters.empty())
    GivenValueFinder(statement.parameters.size()).visit(statement.relation);
}

}  // namespace braid::algebra
