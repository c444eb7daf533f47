// SPDX-License-Identifier: Apache-2.0
// coll.* and apoc.coll.*.
#include <algorithm>
#include <cmath>

#include "query/datum/functions/apoc_integers.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/value_counts.h"

namespace braid::functions {
namespace {

using Items = std::span<const Datum>;

Datum joined_items(std::initializer_list<Items> parts) {
  Datum::List out;
  for (const Items part : parts) out.insert(out.end(), part.begin(), part.end());
  return Datum::list(std::move(out));
}

Datum spliced(const Call& call, std::size_t removed, Items added) {
  const Items all = call.list(0);
  const auto at = static_cast<std::size_t>(call[1].bits());
  return joined_items({all.first(at), added, all.subspan(at + std::min(removed, all.size() - at))});
}

/// Whether the second argument is a position in the list, or at most `beyond` past its last one.
Status check_position(const Call& call, std::int64_t beyond) {
  return temporal::check_range("the index", call.integer(1, -1), 0,
                               std::ssize(call.list(0)) - 1 + beyond);
}

template <bool Inserts>
Result<Datum> edit_list(const Call& call) {
  if (!call.has(0) || !call.has(1)) return Datum();
  BRAID_TRY(check_position(call, Inserts ? 1 : 0));
  return Inserts ? spliced(call, 0, {&call[2], 1}) : spliced(call, 1, {});
}

/// APOC ignores an edit at an invalid position, or of a null.
Result<Datum> edit_if_valid(const Call& call, std::int64_t removed, Items added) {
  if (!call.has(0) || !call.has(call.size - 1) || removed < 0 ||
      !check_position(call, removed == 0 ? 1 : 0))
    return call[0];
  return spliced(call, static_cast<std::size_t>(removed), added);
}

void append_flat(Items items, std::int64_t depth, Datum::List& out) {
  for (const Datum& item : items) {
    if (depth > 0 && item.is(Type::list)) {
      append_flat(item.elements(), depth - 1, out);
    } else {
      out.push_back(item);
    }
  }
}

Result<Datum> flattened(const Call& call, std::int64_t depth) {
  BRAID_TRY(temporal::check_range("the depth", depth, 0, INT64_MAX));
  BRAID_TRY(call.budget().admit(call[0].total_bytes()));
  Datum::List out;
  append_flat(call.list(0), depth, out);
  return Datum::list(std::move(out));
}

bool item_precedes(const Datum& a, const Datum& b) { return std::is_lt(order(a, b)); }

/// A stable merge sort, which can stop between its steps.
Result<Datum> sorted_items(const Call& call,
                           const std::function<bool(const Datum&, const Datum&)>& less) {
  constexpr std::ptrdiff_t kRunSize = 1024;
  Datum::List out(call.list(0).begin(), call.list(0).end());
  const auto at = [&out](std::ptrdiff_t i) { return out.begin() + std::min(i, std::ssize(out)); };
  for (std::ptrdiff_t i = 0; i < std::ssize(out); i += kRunSize) {
    std::stable_sort(at(i), at(i + kRunSize), std::cref(less));
    BRAID_TRY(call.budget().step(kRunSize));
  }
  for (std::ptrdiff_t size = kRunSize; size < std::ssize(out); size *= 2) {
    for (std::ptrdiff_t i = 0; i < std::ssize(out); i += 2 * size) {
      std::inplace_merge(at(i), at(i + size), at(i + 2 * size), std::cref(less));
      BRAID_TRY(call.budget().poll());
    }
  }
  return Datum::list(std::move(out));
}

Result<Datum> sort_list(const Call& call) { return sorted_items(call, item_precedes); }

Result<Datum> sort_maps(const Call& call) {
  BRAID_TRY(call.check_elements(0, kMap));
  const bool ascends = call.text(1).starts_with('^');
  const std::string_view key = call.text(1).substr(ascends ? 1 : 0);
  return sorted_items(call, [=](const Datum& a, const Datum& b) {
    const Datum* const low = (ascends ? a : b).find(key);
    const Datum* const high = (ascends ? b : a).find(key);
    return high != nullptr && !high->is_null() &&
           (low == nullptr || low->is_null() || item_precedes(*low, *high));
  });
}

template <bool IsMax, bool SkipsNull>
Result<Datum> extreme_item(const Call& call) {
  const Datum* best = nullptr;
  for (const Datum& item : call.list(0)) {
    if (SkipsNull && item.is_null()) continue;
    if (best == nullptr || (IsMax ? item_precedes(*best, item) : item_precedes(item, *best)))
      best = &item;
  }
  return best == nullptr ? Datum() : *best;
}

Datum position_of_item(const Call& call) {
  const Items items = call.list(0);
  const auto found = std::ranges::find_if(items, [&](const Datum& item) {
    return compare(datum::Comparison::equal, item, call[1]) == true;
  });
  return Datum::integer(found == items.end() ? -1 : found - items.begin());
}

Datum count_occurrences(const Call& call) {
  return Datum::integer(std::ranges::count_if(
      call.list(0), [&](const Datum& item) { return std::is_eq(order(item, call[1])); }));
}

template <bool IsAverage>
Result<Datum> sum_items(const Call& call) {
  BRAID_TRY(call.check_elements(0, kNumber));
  if (call.list(0).empty()) return Datum();
  double sum = 0;
  for (const Datum& item : call.list(0)) sum += item.as_real();
  return Datum::real(IsAverage ? sum / static_cast<double>(call.list(0).size()) : sum);
}

Result<Datum> sum_whole_parts(const Call& call) {
  BRAID_TRY(call.check_elements(0, kNumber));
  Wide sum = 0;
  for (const Datum& item : call.list(0)) {
    if (!(std::abs(item.as_real()) <= 0x1p64)) return integer_overflow(call.label);
    sum += item.is(Type::real) ? static_cast<Wide>(item.as_real()) : wide_of(item);
  }
  return checked_integer(sum, call.label);
}

Result<Datum> zipped(const Call& call, Items left, Items right) {
  BRAID_TRY(call.budget().admit(left.size(), 2 * kStringOverheadBytes));
  Datum::List out;
  for (std::size_t i = 0; i < left.size() && !right.empty(); ++i)
    out.push_back(Datum::list({left[i], i < right.size() ? right[i] : Datum()}));
  return Datum::list(std::move(out));
}

template <std::size_t Omitted>
Result<Datum> adjacent_pairs(const Call& call) {
  const Items items = call.list(0);
  return items.empty() ? call[0]
                       : zipped(call, items.first(items.size() - Omitted), items.subspan(1));
}

Result<Datum> partition_list(const Call& call) {
  BRAID_TRY(temporal::check_range("the batch size", call.integer(1, 0), 1, INT64_MAX));
  const auto size = static_cast<std::size_t>(call.integer(1, 0));
  BRAID_TRY(call.budget().admit(call.list(0).size() / size, kStringOverheadBytes));
  Datum::List out;
  for (Items rest = call.list(0); !rest.empty(); rest = rest.subspan(out.back().elements().size()))
    out.push_back(joined_items({rest.first(std::min(size, rest.size()))}));
  return Datum::list(std::move(out));
}

/// Is given how often a value occurs in the first and in the second argument.
using CountTest = bool (*)(std::int64_t first, std::int64_t second);

/// The distinct values of both arguments that pass the test.
Result<Datum> select_by_count(const Call& call, CountTest keeps) {
  ValueCounts both(call.budget());
  ValueCounts second(call.budget());
  BRAID_TRY(both.add(call.list(0)));
  BRAID_TRY(both.add(call.list(1)));
  BRAID_TRY(second.add(call.list(1)));
  Datum::List out;
  for (const Datum& item : both.distinct()) {
    BRAID_TRY(call.budget().step());
    const std::int64_t count = second.count(item);
    if (keeps(both.count(item) - count, count)) out.push_back(item);
  }
  return Datum::list(std::move(out));
}

Result<Datum> distinct_items(const Call& call) {
  return select_by_count(call, [](auto, auto) { return true; });
}

Result<Datum> has_by_count(const Call& call, bool if_any, CountTest test) {
  BRAID_ASSIGN(const Datum found, select_by_count(call, test));
  return Datum::boolean(found.elements().empty() != if_any);
}

Result<Datum> remove_all_items(const Call& call) {
  if (!call.has(0)) return Datum();
  ValueCounts removed(call.budget());
  BRAID_TRY(removed.add(call.list(1)));
  Datum::List out;
  for (const Datum& item : call.list(0)) {
    BRAID_TRY(call.budget().step());
    if (removed.count(item) == 0) out.push_back(item);
  }
  return Datum::list(std::move(out));
}

template <std::int64_t CountMin>
Result<Datum> item_frequencies(const Call& call) {
  ValueCounts counts(call.budget());
  BRAID_TRY(counts.add(call.list(0)));
  Datum::List out;
  for (const Datum& item : counts.distinct()) {
    const std::int64_t count = counts.count(item);
    if (count < CountMin) continue;
    out.push_back(Datum::map({{"count", Datum::integer(count)}, {"item", item}}));
    BRAID_TRY(out.back().charge(call.budget()));
  }
  return Datum::list(std::move(out));
}

Datum cardinality_of(const Call& call) {
  return Datum::integer(call[0].is(Type::map) ? std::ssize(call[0].entries())
                                              : std::ssize(call[0].elements()));
}

void add_set_functions(Registry& registry) {
  const auto add = [&](std::string_view name, TypeSet result, RowFunction compute) {
    registry.scalar(name, {kList, kList}, result, std::move(compute), kDeepOrNull);
  };
  // With one null argument, these return the other.
  const auto add_symmetric = [&](std::string_view name, Result<Datum> (*compute)(const Call&)) {
    add(name, kList, [compute](const Call& call) {
      return call.has(0) && call.has(1) ? compute(call) : call[call.has(0) ? 0 : 1];
    });
  };
  add_symmetric("apoc.coll.union", distinct_items);
  add_symmetric("apoc.coll.unionAll", [](const Call& call) -> Result<Datum> {
    return joined_items({call.list(0), call.list(1)});
  });
  add_symmetric("apoc.coll.disjunction", [](const Call& call) {
    return select_by_count(call, [](auto a, auto b) { return a == 0 || b == 0; });
  });
  add("apoc.coll.intersection", kList, [](const Call& call) {
    return select_by_count(call, [](auto a, auto b) { return a > 0 && b > 0; });
  });
  add("apoc.coll.subtract", kList, [](const Call& call) -> Result<Datum> {
    if (!call.has(0) || !call.has(1)) return call[0];
    return select_by_count(call, [](auto, auto b) { return b == 0; });
  });
  add("apoc.coll.removeAll", kList, remove_all_items);
  add("apoc.coll.containsAll", kBoolean, [](const Call& call) -> Result<Datum> {
    if (call.list(0).empty() || !call.has(1)) return Datum::boolean(false);
    return has_by_count(call, false, [](auto a, auto) { return a == 0; });
  });
  add("apoc.coll.isEqualCollection", kBoolean, [](const Call& call) -> Result<Datum> {
    if (call.has(0) != call.has(1)) return Datum::boolean(false);
    return has_by_count(call, false, [](auto a, auto b) { return a != b; });
  });
  static constexpr CountTest kRepeats = [](auto a, auto) { return a > 1; };
  const auto duplicates = [](const Call& call) { return select_by_count(call, kRepeats); };
  const auto repeats = [](const Call& call) { return has_by_count(call, true, kRepeats); };
  registry.scalar("apoc.coll.toSet", {kList}, kList, distinct_items, kDeep);
  registry.scalar("apoc.coll.duplicates", {kList}, kList, duplicates, kDeepOrNull);
  registry.scalar("apoc.coll.containsDuplicates", {kList}, kBoolean, repeats, kDeepOrNull);
  registry.scalar("apoc.coll.frequencies", {kList}, kList, item_frequencies<1>, kDeepOrNull);
  registry.scalar("apoc.coll.duplicatesWithCount", {kList}, kList, item_frequencies<2>,
                  kDeepOrNull);
}

void add_apoc_lists(Registry& registry) {
  const auto contains = [](const Call& call) {
    return Datum::boolean(count_occurrences(call).bits() > 0);
  };
  const auto flatten = [](const Call& call) {
    return flattened(call, call.flag(1, false) ? INT64_MAX : 1);
  };
  const auto zip = [](const Call& call) { return zipped(call, call.list(0), call.list(1)); };
  const auto set = [](const Call& call) { return edit_if_valid(call, 1, {&call[2], 1}); };
  const auto insert = [](const Call& call) { return edit_if_valid(call, 0, {&call[2], 1}); };
  const auto insert_all = [](const Call& call) { return edit_if_valid(call, 0, call.list(2)); };
  const auto remove = [](const Call& call) { return edit_if_valid(call, call.integer(2, 1), {}); };
  registry.scalar("apoc.coll.contains", {kList, kAnyType}, kBoolean, contains, kDeepOrNull);
  registry.scalar("apoc.coll.indexOf", {kList, kAnyType}, kInteger, position_of_item, kDeepOrNull);
  registry.scalar("apoc.coll.occurrences", {kList, kAnyType}, kInteger, count_occurrences,
                  kDeepOrNull);
  registry.scalar("apoc.coll.flatten", {kList, kBoolean}, kList, flatten, kDeepOrNull.omitting(1));
  registry.scalar("apoc.coll.sort", {kList}, kList, sort_list, kDeepOrNull);
  registry.scalar("apoc.coll.sortMaps", {kList, kString}, kList, sort_maps, kDeepOrNull);
  registry.scalar("apoc.coll.min", {kList}, kAnyType, extreme_item<false, true>, kDeep);
  registry.scalar("apoc.coll.max", {kList}, kAnyType, extreme_item<true, true>, kDeep);
  registry.scalar("apoc.coll.sum", {kList}, kReal, sum_items<false>, kDeep);
  registry.scalar("apoc.coll.avg", {kList}, kReal, sum_items<true>, kDeep);
  registry.scalar("apoc.coll.sumLongs", {kList}, kInteger, sum_whole_parts, kDeep);
  registry.scalar("apoc.coll.zip", {kList, kList}, kList, zip, kDeep);
  registry.scalar("apoc.coll.pairs", {kList}, kList, adjacent_pairs<0>, kDeep);
  registry.scalar("apoc.coll.pairsMin", {kList}, kList, adjacent_pairs<1>, kDeep);
  registry.scalar("apoc.coll.partition", {kList, kNumber}, kList, with_integers(partition_list),
                  kDeepOrNull);
  registry.scalar("apoc.coll.set", {kList, kNumber, kAnyType}, kList, with_integers(set, 2),
                  kDeepOrNull);
  registry.scalar("apoc.coll.insert", {kList, kNumber, kAnyType}, kList, with_integers(insert, 2),
                  kDeepOrNull);
  registry.scalar("apoc.coll.insertAll", {kList, kNumber, kList}, kList, with_integers(insert_all),
                  kDeepOrNull);
  registry.scalar("apoc.coll.remove", {kList, kNumber, kNumber}, kList, with_integers(remove),
                  kDeepOrNull.omitting(1));
}

}  // namespace

void add_collections(Registry& registry) {
  const auto flatten = [](const Call& call) { return flattened(call, call.integer(1, 1)); };
  registry.scalar("cardinality", {kList | kMap | type_set(Type::path)}, kInteger, cardinality_of);
  registry.scalar("coll.distinct", {kList}, kList, distinct_items, kDeep);
  registry.scalar("coll.flatten", {kList, kInteger}, kList, flatten, kDeep.omitting(1));
  registry.scalar("coll.indexOf", {kList, kAnyType}, kInteger, position_of_item, kDeep);
  registry.scalar("coll.insert", {kList, kInteger, kAnyType}, kList, edit_list<true>, kDeepOrNull);
  registry.scalar("coll.remove", {kList, kInteger}, kList, edit_list<false>, kDeep);
  registry.scalar("coll.min", {kList}, kAnyType, extreme_item<false, false>, kDeep);
  registry.scalar("coll.max", {kList}, kAnyType, extreme_item<true, false>, kDeep);
  registry.scalar("coll.sort", {kList}, kList, sort_list, kDeep);
  add_set_functions(registry);
  add_apoc_lists(registry);
}

}  // namespace braid::functions
