// SPDX-License-Identifier: Apache-2.0
#include "query/plan/stated_types.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "query/plan/analysis.h"
#include "query/plan/given_values.h"

namespace braid::algebra {
namespace {

using StatedPointer = StatedType::Pointer;

/// Of a value that may be either.
StatedPointer either_stated(const StatedPointer& one, const StatedPointer& other) {
  if (one == nullptr || other == nullptr || one == other) return one != nullptr ? one : other;
  StatedType out{one->is_text || other->is_text, one->is_number || other->is_number, one->members};
  for (const auto& [name, member] : other->members)
    out.members[name] = either_stated(out.members[name], member);
  return std::make_shared<const StatedType>(std::move(out));
}

StatedPointer stated_member(const StatedPointer& map, std::string_view name) {
  if (map == nullptr) return nullptr;
  if (const auto found = map->members.find(name); found != map->members.end()) return found->second;
  if (map->members.empty()) return map;
  return std::make_shared<const StatedType>(StatedType{map->is_text, map->is_number});
}

/// Of any element of a list.
StatedPointer stated_element(const StatedPointer& list) {
  if (list == nullptr || list->elements.empty()) return list;
  StatedPointer any;
  for (const StatedPointer& each : list->elements) any = either_stated(any, each);
  return any;
}

StatedPointer stated_element(const StatedPointer& list, std::size_t position) {
  return list != nullptr && position < list->elements.size() ? list->elements[position]
                                                             : stated_element(list);
}

}  // namespace

bool StatedType::covers(const datum::Datum& value) const {
  for (std::size_t i = 0; value.is(datum::Type::list) && i < value.size(); ++i) {
    if (covers(value.element(i))) return true;
  }
  return value.is_number() ? is_number : is_text && value.is(datum::Type::string);
}

ValueOrigin member_of(const ValueOrigin& map, std::string_view name) {
  return {member_of(map.given, name), stated_member(map.stated, name)};
}

ValueOrigin element_of(const ValueOrigin& list, std::size_t position) {
  return {part_of_given(list.given), stated_element(list.stated, position)};
}

void StatedTypeFinder::visit(Relation& relation) {
  for (Operator& op : relation) {
    for (Relation* const inner : parts_of(op).relations) visit(*inner);
    define_slots(op);
    for_each_written(op,
                     [this](const Expression& value, ValueOrigin& out) { out.stated = of(value); });
  }
}

void StatedTypeFinder::define_slots(const Operator& op) {
  if (const auto* const project = as<Project>(op)) {
    for (const Binding& each : project->bindings) slots_[each.slot] = of(each.value);
  } else if (const auto* const unwind = as<Unwind>(op)) {
    slots_[unwind->list.slot] = stated_element(of(unwind->list.value));
  } else if (const auto* const aggregate = as<Aggregate>(op)) {
    for (const Binding& each : aggregate->keys) slots_[each.slot] = of(each.value);
    for (const Aggregate::Call& call : aggregate->calls) {
      if (call.function && base::is_one_of(call.function->name, {"collect", "min", "max"}))
        slots_[call.slot] = stated_element(of(call.arguments.front()));
    }
  } else if (const auto* const all = as<Union>(op)) {
    for (const Union::Branch& branch : all->branches) {
      for (std::size_t i = 0; i < all->slots.size(); ++i)
        slots_[all->slots[i]] = either_stated(slots_[all->slots[i]], slots_[branch.slots[i]]);
    }
  }
}

StatedPointer StatedTypeFinder::of_any(const std::vector<Expression>& operands, std::size_t first,
                                       std::size_t step) {
  StatedPointer found;
  for (std::size_t i = first; i < operands.size(); i += step)
    found = either_stated(found, of(operands[i]));
  return found;
}

StatedPointer StatedTypeFinder::of_call(const Expression& call) {
  const std::string& name = call.function->name;
  const bool is_text = name.starts_with("toString") || name == "apoc.convert.toJson";
  if (is_text || name.starts_with("toInteger") || name.starts_with("toFloat") ||
      name == "to vector")
    return std::make_shared<const StatedType>(StatedType{is_text, !is_text});
  if (name == "merged_map" || name == "apoc.map.merge") return of_any(call.operands, 0, 1);
  if (name == "single_entry_map") return of(call.operands.back());
  if (name == "head" || name == "last") return stated_element(of(call.operands.front()));
  const bool passes_first = base::is_one_of(
      name, {"as_list", "nullIf", "apoc.map.clean", "apoc.map.removeKey", "apoc.map.removeKeys"});
  return passes_first ? of(call.operands.front()) : nullptr;
}

StatedPointer StatedTypeFinder::of_literal(const Expression& collection) {
  StatedType out;
  bool has_any = false;
  for (std::size_t i = 0; i < collection.operands.size(); ++i) {
    StatedPointer part = of(collection.operands[i]);
    has_any = has_any || part != nullptr;
    if (collection.kind == Expression::Kind::map) {
      out.members[collection.names[i]] = std::move(part);
      continue;
    }
    out.is_text = out.is_text || (part != nullptr && part->is_text);
    out.is_number = out.is_number || (part != nullptr && part->is_number);
    out.elements.push_back(std::move(part));
  }
  return has_any ? std::make_shared<const StatedType>(std::move(out)) : nullptr;
}

StatedPointer StatedTypeFinder::of(const Expression& value) {
  using Kind = Expression::Kind;
  const std::vector<Expression>& operands = value.operands;
  switch (value.kind) {
    case Kind::slot: return slots_[value.slot];
    case Kind::call: return of_call(value);
    case Kind::map:
    case Kind::list: return of_literal(value);
    case Kind::coalesce: return of_any(operands, 0, 1);
    case Kind::choice: return either_stated(of_any(operands, 1, 2), of(operands.back()));
    case Kind::properties: return of(operands[0]);
    case Kind::property: return stated_member(of(operands[0]), value.names[0]);
    case Kind::subscript: {
      const datum::Datum& index = operands[1].value;
      if (index.is(datum::Type::string)) return stated_member(of(operands[0]), index.text());
      const bool is_known = index.is(datum::Type::integer);
      return stated_element(of(operands[0]),
                            is_known ? static_cast<std::size_t>(index.bits()) : SIZE_MAX);
    }
    case Kind::let: slots_[value.slot] = of(operands[0]); return of(operands.back());
    case Kind::comprehension:
      slots_[value.slot] = stated_element(of(operands[0]));
      return stated_element(of(operands.back()));
    case Kind::collect:
    case Kind::scalar:
      for (const Operator& op : *value.relation) define_slots(op);
      return stated_element(slots_[value.slot]);
    default: return nullptr;
  }
}

}  // namespace braid::algebra
