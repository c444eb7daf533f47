// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/apoc_elements.h"

#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

void append_occurrences(const Datum& value, Type type, Datum::List& out) {
  if (value.is(type)) {
    out.push_back(value);
  } else if (value.is(Type::map)) {
    for (const auto& entry : value.entries()) append_occurrences(entry.second, type, out);
  } else if (value.is(Type::list) || value.is(Type::path)) {
    for (const Datum& item : value.elements()) append_occurrences(item, type, out);
  }
}

Datum with_replacements(const Datum& value, const Datum*& next_node, const Datum*& next_edge) {
  if (value.is_element()) return value.is(Type::node) ? *next_node++ : *next_edge++;
  if (value.is(Type::map)) {
    Datum::Map entries = value.entries();
    for (auto& entry : entries)
      entry.second = with_replacements(entry.second, next_node, next_edge);
    return Datum::map(std::move(entries));
  }
  if (!value.is(Type::list) && !value.is(Type::path)) return value;
  Datum::List items;
  for (const Datum& item : value.elements())
    items.push_back(with_replacements(item, next_node, next_edge));
  return Datum::list(std::move(items));
}

std::shared_ptr<const datum::Function> unlisted_function(std::string_view name,
                                                         std::initializer_list<TypeSet> arguments,
                                                         RowFunction compute) {
  Registry registry;
  registry.scalar(name, arguments, kAnyType, std::move(compute), kDeep);
  return registry.definitions.begin()->second.scalar;
}

}  // namespace

std::shared_ptr<const datum::Function> element_finder(bool is_edge) {
  const auto compute = [is_edge](const Call& call) -> Result<Datum> {
    BRAID_TRY(call.budget().check_room(call[0].total_bytes()));
    Datum::List out;
    append_occurrences(call[0], is_edge ? Type::edge : Type::node, out);
    return Datum::list(std::move(out));
  };
  return unlisted_function(is_edge ? "edges_within" : "nodes_within", {kAnyType}, compute);
}

std::shared_ptr<const datum::Function> element_replacer() {
  const auto compute = [](const Call& call) -> Result<Datum> {
    if (call.list(1).empty() && call.list(2).empty()) return call[0];
    BRAID_TRY(call.budget().check_room(call[0].total_bytes()));
    const Datum* next_node = call.list(1).data();
    const Datum* next_edge = call.list(2).data();
    return with_replacements(call[0], next_node, next_edge);
  };
  return unlisted_function("replace_elements", {kAnyType, kList, kList}, compute);
}

}  // namespace braid::functions
