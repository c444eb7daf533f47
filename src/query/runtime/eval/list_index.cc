// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/list_index.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "query/datum/compare.h"
#include "query/datum/kernel.h"
#include "query/datum/temporal.h"
#include "query/datum/text.h"

namespace braid::runtime {
namespace {

/// Whether it neither is nor contains null or NaN. It then equals exactly its equivalents.
bool equals_itself(const Datum& value) {
  if (value.is(Type::list) || value.is(Type::map))
    return datum::compare(datum::Comparison::equal, value, value) == true;
  return !value.is_null() && !(value.is(Type::real) && std::isnan(value.as_real()));
}

/// For a short list whose members all have the type of the elements. Otherwise nothing.
std::optional<Column> among_few(const Column& elements, const Datum& list) {
  constexpr std::size_t kMembersMax = 8;
  const Type type = elements.is_packed() ? elements.packed_type() : Type::string;
  if (!list.is(Type::list) || elements.is_constant() || type == Type::real || type == Type::null)
    return std::nullopt;
  const std::span<const Datum> members = list.elements();
  const auto is_alike = [&](const Datum& member) {
    return member.is(type) && member.is_packed() == elements.is_packed();
  };
  if (members.empty() || members.size() > kMembersMax || !std::ranges::all_of(members, is_alike))
    return std::nullopt;
  if (elements.is_packed()) {
    return map_packed(Type::boolean, elements, [members](std::int64_t bits) {
      return std::ranges::count(members, bits, &Datum::bits) > 0;
    });
  }
  return measure_texts(Type::boolean, elements, [members](std::string_view text) {
    return std::ranges::any_of(
        members, [text](const Datum& member) { return datum::same_text(text, member.text()); });
  });
}

}  // namespace

ListIndex::Table::Entry& ListIndex::Table::entry_of(const Datum& element, std::uint32_t hash) {
  for (std::size_t at = hash;; ++at) {
    Entry& entry = entries[at & (entries.size() - 1)];
    if (entry.position == UINT32_MAX ||
        (entry.hash == hash && std::is_eq(order(element, list.elements()[entry.position]))))
      return entry;
  }
}

Result<bool> ListIndex::Table::cover(const Datum& longer, datum::Budget& budget) {
  const std::span<const Datum> members = longer.elements();
  if (members.size() <= size) return true;
  if (const std::size_t wanted = std::bit_ceil(members.size() * 3 / 2); wanted > entries.size()) {
    const std::uint64_t bytes = wanted * (sizeof(Entry) + sizeof(irregular[0]));
    if (!budget.check_room(bytes)) return false;
    BRAID_TRY(memory.resize(bytes));
    entries.assign(wanted, {});
    irregular.clear();
    size = 0;
  }
  list = longer;
  for (; size < members.size(); ++size) {
    const Datum& member = members[size];
    BRAID_TRY(budget.step(member.total_bytes() / sizeof(Datum)));
    const auto hash = static_cast<std::uint32_t>(hash_of(member));
    Entry& entry = entry_of(member, hash);
    if (entry.position != UINT32_MAX) continue;
    entry = {hash, static_cast<std::uint32_t>(size)};
    if (!equals_itself(member)) irregular.push_back(entry.position);
  }
  return true;
}

Result<ListIndex::Table*> ListIndex::table_of(const Datum& list, std::size_t searches) {
  constexpr std::size_t kScannedSizeMax = 8;
  constexpr std::size_t kScansMax = 8;
  constexpr unsigned kHintsLog2 = 12;
  const std::span<const Datum> members = list.elements();
  if (members.size() <= kScannedSizeMax) return nullptr;
  auto known = tables_.find(members.data());
  if (known == tables_.end() && searches < kScansMax) {
    if (members.size() <= 4 * kScannedSizeMax) return nullptr;
    const auto tag = static_cast<std::uint32_t>((std::bit_cast<std::uintptr_t>(members.data()) +
                                                 static_cast<std::uint64_t>(members[0].bits())) *
                                                    0x9E3779B97F4A7C15U >>
                                                32U);
    scans_.resize(std::size_t{1} << kHintsLog2);
    Scans& scans = scans_[tag >> (32 - kHintsLog2)];
    if (scans.tag != tag) scans = {tag};
    if (++scans.count < kScansMax) return nullptr;
    scans = {};
  }
  if (known == tables_.end()) known = tables_.try_emplace(members.data(), budget_).first;
  known->second.is_used = true;
  BRAID_ASSIGN(const bool is_covered, known->second.cover(list, budget_));
  return is_covered ? &known->second : nullptr;
}

Result<Datum> ListIndex::search(const Datum& element, std::span<const Datum> members,
                                Table* table) {
  if (element.is_null()) return members.empty() ? Datum::boolean(false) : Datum();
  const std::uint64_t steps = element.total_bytes() / sizeof(Datum);
  BRAID_TRY(budget_.step(steps));
  // A list or map with a null can compare as null with members that have other hashes.
  if (table != nullptr && (element.is(Type::real) || equals_itself(element))) {
    const auto hash = static_cast<std::uint32_t>(hash_of(element));
    if (table->entry_of(element, hash).position < members.size() && equals_itself(element))
      return Datum::boolean(true);
    for (const std::uint32_t position : table->irregular) {
      if (position >= members.size()) break;
      BRAID_TRY(budget_.step(steps));
      if (!datum::compare(datum::Comparison::equal, element, members[position])) return Datum();
    }
    return Datum::boolean(false);
  }
  bool is_unknown = false;
  for (const Datum& member : members) {
    BRAID_TRY(budget_.step(steps));
    const std::optional<bool> is_equal = datum::compare(datum::Comparison::equal, element, member);
    if (is_equal == true) return Datum::boolean(true);
    is_unknown = is_unknown || !is_equal;
  }
  return is_unknown ? Datum() : Datum::boolean(false);
}

Result<Column> ListIndex::contains(const Column& elements, const Column& lists, std::size_t rows) {
  if (lists.is_constant()) {
    if (auto found = among_few(elements, lists[0])) return *std::move(found);
  }
  Column out;
  out.reserve(rows);
  Datum scratch;
  for (std::size_t row = 0; row < rows;) {
    const Datum list = lists[row];
    std::size_t end = lists.is_constant() ? rows : row + 1;
    while (end < rows && borrow(lists, end, scratch).is_identical(list)) ++end;
    if (list.is_null()) {
      for (; row < end; ++row) out.push_back({});
      continue;
    }
    if (!list.is(Type::list)) return datum::wrong_type("IN", "a List", list);
    BRAID_ASSIGN(Table* const table, table_of(list, end - row));
    for (; row < end; ++row) {
      BRAID_ASSIGN(Datum found, search(borrow(elements, row, scratch), list.elements(), table));
      out.push_back(std::move(found));
    }
  }
  for (auto at = tables_.begin(); at != tables_.end();)
    at = std::exchange(at->second.is_used, false) ? std::next(at) : tables_.erase(at);
  return out;
}

Result<Column> ListIndex::contains_in_utc(const ColumnPointer& elements, const Column& lists,
                                          std::size_t rows) {
  const ColumnPointer zoned = datum::assuming_utc(elements);
  const ColumnPointer local = datum::assuming_utc(elements, Type::local_date_time);
  if (zoned == local) return contains(*elements, lists, rows);
  BRAID_ASSIGN(const Column first, contains(*zoned, lists, rows));
  BRAID_ASSIGN(const Column second, contains(*local, lists, rows));
  Column out;
  for (std::size_t row = 0; row < rows; ++row)
    out.push_back(first[row].bits() != 0 ? first[row] : second[row]);
  return out;
}

}  // namespace braid::runtime
