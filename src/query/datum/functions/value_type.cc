// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/value_type.h"

#include <algorithm>
#include <array>
#include <utility>

#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

/// In Cypher's order of types.
constexpr auto kValueTypeNames = std::to_array<std::pair<Type, std::string_view>>({
    {Type::boolean, "BOOLEAN"},
    {Type::string, "STRING"},
    {Type::bytes, "BYTES"},
    {Type::integer, "INTEGER"},
    {Type::real, "FLOAT"},
    {Type::date, "DATE"},
    {Type::local_time, "LOCAL TIME"},
    {Type::time, "ZONED TIME"},
    {Type::local_date_time, "LOCAL DATETIME"},
    {Type::date_time, "ZONED DATETIME"},
    {Type::duration, "DURATION"},
    {Type::point, "POINT"},
    {Type::node, "NODE"},
    {Type::edge, "RELATIONSHIP"},
    {Type::map, "MAP"},
    {Type::list, "LIST"},
    {Type::path, "PATH"},
});

/// Calls `visit(rank, element)` for each alternative in order. `element` is set for a list.
template <class Visit>
void for_each_alternative(const ValueType& type, const Visit& visit) {
  for (std::size_t rank = 0; rank < kValueTypeNames.size(); ++rank) {
    if (kValueTypeNames[rank].first == Type::list) {
      for (const ValueType& element : type.lists) visit(rank, &element);
    } else if ((type.types & type_set(kValueTypeNames[rank].first)) != 0) {
      visit(rank, nullptr);
    }
  }
}

/// Types are ordered by their number of alternatives, and then by the first that differs.
void append_type_key(const ValueType& type, std::vector<std::size_t>& key) {
  const std::size_t count_at = key.size();
  key.push_back(0);
  for_each_alternative(type, [&](std::size_t rank, const ValueType* element) {
    ++key[count_at];
    key.push_back(rank);
    if (element != nullptr) append_type_key(*element, key);
  });
  key.push_back(type.is_nullable() ? 1 : 0);
}

std::vector<std::size_t> type_key(const ValueType& type) {
  std::vector<std::size_t> key;
  append_type_key(type, key);
  return key;
}

std::size_t type_size(const ValueType& type) {
  std::size_t size = 1;
  for (const ValueType& element : type.lists) size += type_size(element);
  return size;
}

Result<bool> has_value_type(const Datum& value, const ValueType& type, datum::Budget& budget) {
  if (is_in(value, type.types)) return true;
  if (!value.is(Type::list)) return false;
  for (const ValueType& element_type : type.lists) {
    bool fits = true;
    for (const Datum& element : value.elements()) {
      BRAID_TRY(budget.step());
      BRAID_ASSIGN(fits, has_value_type(element, element_type, budget));
      if (!fits) break;
    }
    if (fits) return true;
  }
  return false;
}

Result<ValueType> narrowest_type(const Datum& value, datum::Budget& budget) {
  if (is_in(value, kInteger)) return ValueType{kInteger};
  if (!value.is(Type::list)) return ValueType{type_set(value.type())};
  ValueType out;
  ValueType& elements = out.lists.emplace_back();
  for (const Datum& element : value.elements()) {
    BRAID_ASSIGN(ValueType type, narrowest_type(element, budget));
    BRAID_TRY(budget.step(type_size(elements) * type_size(type)));
    elements.add(std::move(type));
  }
  return out;
}

Result<Datum> value_type_text(const Call& call) {
  BRAID_ASSIGN(const ValueType type, narrowest_type(call[0], call.budget()));
  return call.texts.copy(to_text(type));
}

bool has_list_of(const ValueType& type, const ValueType& element) {
  return std::ranges::any_of(type.lists,
                             [&](const ValueType& own) { return own.includes(element); });
}

}  // namespace

bool ValueType::includes(const ValueType& other) const {
  if ((other.types & ~types) != 0) return false;
  return is_any() || std::ranges::all_of(other.lists, [this](const ValueType& element) {
           return has_list_of(*this, element);
         });
}

void ValueType::add(ValueType other) {
  types |= other.types;
  for (ValueType& element : other.lists) {
    if (has_list_of(*this, element)) continue;
    std::erase_if(lists, [&](const ValueType& own) { return element.includes(own); });
    const auto place = std::ranges::lower_bound(lists, type_key(element), {}, type_key);
    lists.insert(place, std::move(element));
  }
  if (is_any()) lists.clear();
}

std::string to_text(const ValueType& type) {
  const std::string suffix = type.is_nullable() ? "" : " NOT NULL";
  if (type.is_any()) return "ANY" + suffix;
  std::string text;
  for_each_alternative(type, [&](std::size_t rank, const ValueType* element) {
    if (!text.empty()) text += " | ";
    text += kValueTypeNames[rank].second;
    if (element != nullptr) text.append("<").append(to_text(*element)).append(">");
    text += suffix;
  });
  if (!text.empty()) return text;
  return type.is_nullable() ? "NULL" : "NOTHING";
}

std::shared_ptr<const datum::Function> type_predicate(ValueType type) {
  std::string name = "is_typed<" + to_text(type) + ">";
  auto apply = [wanted = std::move(type)](Columns arguments, std::size_t rows,
                                          datum::CallContext& context) -> Result<Column> {
    Column out;
    for (std::size_t row = 0; row < rows; ++row) {
      BRAID_ASSIGN(const bool fits, has_value_type((*arguments[0])[row], wanted, context.budget));
      if (arguments[0]->is_constant()) return Column::constant(Datum::boolean(fits));
      out.push_back(Datum::boolean(fits));
    }
    return out;
  };
  return std::make_shared<const datum::Function>(
      datum::Function{.name = std::move(name), .apply = std::move(apply), .can_fail = false});
}

void add_value_type(Registry& registry) {
  registry.scalar("valueType", {kAnyType}, kString, value_type_text,
                  {.takes_null = true, .can_fail = false});
}

}  // namespace braid::functions
