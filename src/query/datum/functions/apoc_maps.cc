// SPDX-License-Identifier: Apache-2.0
// apoc.map.* and apoc.any.*. The compiler passes a node or edge as the map of its properties.
#include <fmt/format.h>

#include "query/datum/functions/registry.h"
#include "query/datum/functions/value_counts.h"

namespace braid::functions {
namespace {

Datum::Map entries_at(const Call& call, std::size_t i) {
  return call.has(i) ? call[i].entries() : Datum::Map();
}

Result<Datum> clean_map(const Call& call) {
  ValueCounts keys(call.budget());
  ValueCounts values(call.budget());
  BRAID_TRY(keys.add(call.list(1)));
  BRAID_TRY(values.add(call.list(2)));
  Datum::Map out = call[0].entries();
  std::erase_if(out, [&](const auto& entry) {
    const Datum& value = entry.second;
    if (value.is_null() || keys.count(Datum::view(entry.first)) > 0) return true;
    if (values.distinct().empty()) return false;
    return values.count(value) > 0 ||
           (is_in(value, kPrintable) && values.count(Datum::string(scalar_text(value))) > 0);
  });
  return Datum::map(std::move(out));
}

/// Also enters maps, and the maps in lists. Those of them that end up empty are dropped.
Result<Datum> without_nested_keys(const Datum& value, const ValueCounts& keys,
                                  datum::Budget& budget) {
  const auto is_empty_map = [](const Datum& each) {
    return each.is(Type::map) && each.entries().empty();
  };
  Datum out = value;
  if (value.is(Type::list)) {
    Datum::List items;
    for (Datum item : value.elements()) {
      if (item.is(Type::map)) {
        BRAID_ASSIGN(item, without_nested_keys(item, keys, budget));
      }
      if (!is_empty_map(item)) items.push_back(std::move(item));
    }
    out = Datum::list(std::move(items));
  } else if (value.is(Type::map)) {
    Datum::Map entries;
    for (const auto& [key, member] : value.entries()) {
      if (keys.count(Datum::view(key)) > 0) continue;
      BRAID_ASSIGN(Datum rest, without_nested_keys(member, keys, budget));
      if (is_empty_map(rest) || (rest.is(Type::list) && rest.elements().empty())) continue;
      entries.emplace_back(key, std::move(rest));
    }
    out = Datum::map(std::move(entries));
  }
  BRAID_TRY(budget.step());
  return out;
}

Result<Datum> remove_keys(const Call& call) {
  ValueCounts keys(call.budget());
  BRAID_TRY(keys.add(call[1].is(Type::list) ? call.list(1) : std::span(&call[1], 1)));
  const Datum* const recursive = call.has(2) ? call[2].find("recursive") : nullptr;
  if (recursive != nullptr && recursive->is_true()) {
    BRAID_TRY(call.budget().check_room(call[0].total_bytes()));
    return without_nested_keys(call[0], keys, call.budget());
  }
  Datum::Map out = call[0].entries();
  std::erase_if(out, [&](const auto& entry) { return keys.count(Datum::view(entry.first)) > 0; });
  return Datum::map(std::move(out));
}

/// Skips a null key.
Status add_entry(const Call& call, const Datum& key, const Datum& value, Datum::Map& out) {
  if (key.is_null()) return Unit{};
  if (!is_in(key, kPrintable)) return wrong_type(call.label, "a String as a key", key);
  out.emplace_back(scalar_text(key), value);
  return call.budget().step();
}

// These add the entries that the arguments from `first` on describe.
using AddEntries = Status (*)(const Call& call, std::size_t first, Datum::Map& out);

Status add_one_entry(const Call& call, std::size_t first, Datum::Map& out) {
  return add_entry(call, call[first], call[first + 1], out);
}

Status add_entry_pairs(const Call& call, std::size_t first, Datum::Map& out) {
  BRAID_TRY(call.check_elements(first, kList));
  for (const Datum& each : call.list(first)) {
    const std::span<const Datum> pair = each.elements();
    if (!pair.empty())
      BRAID_TRY(add_entry(call, pair[0], pair.size() > 1 ? pair[1] : Datum(), out));
  }
  return Unit{};
}

Status add_entry_lists(const Call& call, std::size_t first, Datum::Map& out) {
  const std::span<const Datum> keys = call.list(first);
  const std::span<const Datum> values = call.list(first + 1);
  if (keys.size() != values.size()) return temporal::invalid("give as many values as keys");
  for (std::size_t i = 0; i < keys.size(); ++i) BRAID_TRY(add_entry(call, keys[i], values[i], out));
  return Unit{};
}

Status add_alternating_entries(const Call& call, std::size_t first, Datum::Map& out) {
  const std::span<const Datum> items = call.list(first);
  if (items.size() % 2 != 0) return temporal::invalid("give a value after each key");
  for (std::size_t i = 0; i < items.size(); i += 2)
    BRAID_TRY(add_entry(call, items[i], items[i + 1], out));
  return Unit{};
}

Status add_map_entries(const Call& call, std::size_t first, Datum::Map& out) {
  for (const Datum& map :
       call[first].is(Type::map) ? std::span(&call[first], 1) : call.list(first)) {
    if (!map.is(Type::map)) return wrong_type(call.label, "a List of maps", map);
    out.insert(out.end(), map.entries().begin(), map.entries().end());
  }
  return Unit{};
}

/// With `First` = 1, the first argument is a map to start from.
template <std::size_t First, AddEntries Add>
Result<Datum> build_map(const Call& call) {
  BRAID_TRY(call.budget().check_room(3 * call[First].total_bytes()));
  Datum::Map out = First == 1 ? entries_at(call, 0) : Datum::Map();
  BRAID_TRY(Add(call, First, out));
  return Datum::map(std::move(out));
}

Result<Datum> entry_or(const Call& call, std::string_view key, const Datum& otherwise) {
  if (const Datum* const found = call[0].find(key)) return *found;
  if (!otherwise.is_null() || !call.flag(3, true)) return otherwise;
  return temporal::invalid(
      fmt::format("the map has no key {}; give a default value", temporal::excerpt(key)));
}

Result<Datum> get_entry(const Call& call) {
  if (!call.has(0) || !call.has(1)) return Datum();
  return entry_or(call, call.text(1), call.has(2) ? call[2] : Datum());
}

template <bool AsMap>
Result<Datum> get_entries(const Call& call) {
  if (!call.has(0) || !call.has(1)) return Datum();
  BRAID_TRY(call.check_elements(1, kString));
  BRAID_TRY(call.budget().check_room(3 * call[1].total_bytes()));
  Datum::List values;
  Datum::Map entries;
  for (const Datum& key : call.list(1)) {
    const Datum otherwise =
        values.size() < call.list(2).size() ? call.list(2)[values.size()] : Datum();
    BRAID_ASSIGN(values.emplace_back(), entry_or(call, key.text(), otherwise));
    if (AsMap) entries.emplace_back(key.text(), values.back());
  }
  return AsMap ? Datum::map(std::move(entries)) : Datum::list(std::move(values));
}

Result<Datum> present_values(const Call& call) {
  BRAID_TRY(call.check_elements(1, kString));
  Datum::List out;
  for (const Datum& key : call.list(1)) {
    const Datum* const found = call[0].find(key.text());
    if (found != nullptr || call.flag(2, false)) out.push_back(found != nullptr ? *found : Datum());
  }
  return Datum::list(std::move(out));
}

Result<Datum> present_entries(const Call& call) {
  if (!call.has(0) || !call.has(1)) return call[0];
  ValueCounts keys(call.budget());
  BRAID_TRY(keys.add(call.list(1)));
  Datum::Map out = call[0].entries();
  std::erase_if(out, [&](const auto& entry) { return keys.count(Datum::view(entry.first)) == 0; });
  return Datum::map(std::move(out));
}

}  // namespace

void add_apoc_maps(Registry& registry) {
  const auto add = [&](const char* name, std::initializer_list<TypeSet> arguments,
                       RowFunction compute, Traits traits = kDeepOrNull) {
    registry.scalar(name, arguments, kMap, std::move(compute), traits);
  };
  add("apoc.map.clean", {kMap, kList, kList}, clean_map, kDeep);
  add("apoc.map.removeKey", {kMap, kString, kMap}, remove_keys, kDeep.omitting(1));
  add("apoc.map.removeKeys", {kMap, kList, kMap}, remove_keys, kDeep.omitting(1));
  add("apoc.map.fromPairs", {kList}, build_map<0, add_entry_pairs>, kDeep);
  add("apoc.map.fromLists", {kList, kList}, build_map<0, add_entry_lists>, kDeep);
  add("apoc.map.fromValues", {kList}, build_map<0, add_alternating_entries>, kDeep);
  add("apoc.map.mergeList", {kList}, build_map<0, add_map_entries>, kDeep);
  add("apoc.map.merge", {kMap, kMap}, build_map<1, add_map_entries>);
  add("apoc.map.setKey", {kMap, kString, kAnyType}, build_map<1, add_one_entry>);
  add("apoc.map.setEntry", {kMap, kString, kAnyType}, build_map<1, add_one_entry>);
  add("apoc.map.setPairs", {kMap, kList}, build_map<1, add_entry_pairs>);
  add("apoc.map.setLists", {kMap, kList, kList}, build_map<1, add_entry_lists>);
  add("apoc.map.setValues", {kMap, kList}, build_map<1, add_alternating_entries>);
  add("apoc.map.submap", {kMap, kList, kList, kBoolean}, get_entries<true>,
      kDeepOrNull.omitting(2));
  add("apoc.any.properties", {kMap, kList}, present_entries, kDeepOrNull.omitting(1));
  registry.scalar("apoc.map.mget", {kMap, kList, kList, kBoolean}, kList, get_entries<false>,
                  kDeepOrNull.omitting(2));
  registry.scalar("apoc.map.get", {kMap, kString, kAnyType, kBoolean}, kAnyType, get_entry,
                  {.optional = 2, .takes_null = true});
  registry.scalar("apoc.map.values", {kMap, kList, kBoolean}, kList, present_values,
                  kDeep.omitting(2));
  registry.scalar("apoc.any.property", {kMap, kString}, kAnyType, [](const Call& call) {
    const Datum* const found = call[0].find(call.text(1));
    return found != nullptr ? *found : Datum();
  });
}

}  // namespace braid::functions
