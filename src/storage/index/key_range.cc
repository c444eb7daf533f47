// SPDX-License-Identifier: Apache-2.0
#include "storage/index/key_range.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "storage/state/range.h"
#include "storage/table/sort_key.h"

namespace braid::index {
namespace {

// The type byte, seconds and nanoseconds of a zoned value, without its zone.
constexpr std::size_t kInstantKeyBytes = 13;

enum class Bound : std::uint8_t { low, high };

KeyRange starting_with(const std::string& prefix) {
  return {prefix, state::range_end(prefix).value_or(KeyRange().end)};
}

void intersect(KeyRange& range, KeyRange other) {
  if (other.begin > range.begin) range.begin = std::move(other.begin);
  if (other.end < range.end) range.end = std::move(other.end);
}

bool has_bounds(const Lookup& lookup) { return lookup.low || lookup.high || lookup.prefix; }

// A query may read an F32 as the decimal number that it prints as, so 4.1 must find 4.1F.
Value nearest_f32(const Value& value) {
  if (const auto* const f64 = value.as<double>()) return static_cast<float>(*f64);
  if (const auto* const i64 = value.as<std::int64_t>()) return static_cast<float>(*i64);
  if (const auto* const u64 = value.as<std::uint64_t>()) return static_cast<float>(*u64);
  if (const auto* const i32 = value.as<std::int32_t>()) return static_cast<float>(*i32);
  if (const auto* const u32 = value.as<std::uint32_t>()) return static_cast<float>(*u32);
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return value;
  Value::List rounded;
  for (const Value& element : *list) rounded.push_back(nearest_f32(element));
  return rounded;
}

// The keys after `head` that have the type of `value` and lie within the bound.
KeyRange bounded_by(const std::string& head, Value value, Bound bound, bool is_f32) {
  constexpr float kInfinity = std::numeric_limits<float>::infinity();
  if (value.is_null()) return {head, head};
  if (is_f32) value = nearest_f32(value);
  if (is_f32 && value.is<float>())
    value = std::nextafter(*value.as<float>(), bound == Bound::low ? -kInfinity : kInfinity);
  std::string key = head;
  table::append_sort_key(key, value);
  KeyRange range = starting_with(key.substr(0, head.size() + 1));
  if (is_f32 && !value.is<float>()) return range;  // rounding does not keep the order of lists
  const bool is_zoned = value.is<DateTime>() || value.tag() == Value::Tag::kZonedDateTime ||
                        value.tag() == Value::Tag::kTime;
  if (is_zoned) key.resize(std::min(key.size(), head.size() + kInstantKeyBytes));
  if (bound == Bound::low) {
    range.begin = std::move(key);
  } else {
    range.end = starting_with(key).end;
  }
  return range;
}

// The datetimes with and without a zone. Empty unless all values of the lookup are datetimes.
std::vector<KeyRange> instant_ranges(const std::string& head, const Lookup& lookup) {
  const auto is_instant = [](const Value& value) {
    return value.is<DateTime>() || value.tag() == Value::Tag::kZonedDateTime ||
           value.tag() == Value::Tag::kLocalDateTime;
  };
  const bool is_equality = !lookup.equal.empty() && is_instant(lookup.equal[0]);
  const std::optional<Value> low = is_equality ? std::optional(lookup.equal[0]) : lookup.low;
  const std::optional<Value> high = is_equality ? low : lookup.high;
  if ((!low && !high) || (low && !is_instant(*low)) || (high && !is_instant(*high))) return {};
  std::vector<KeyRange> ranges;
  for (const char type : table::kDateTimeKeyTypes) {
    const auto key_of = [&](const std::optional<Value>& bound) {
      std::string key;
      if (bound) table::append_sort_key(key, *bound);
      return head + key.replace(0, 1, 1, type).substr(0, kInstantKeyBytes);
    };
    ranges.push_back({key_of(low), starting_with(key_of(high)).end});
  }
  if (lookup.descending) std::ranges::reverse(ranges);
  return ranges;
}

std::vector<KeyRange> id_ranges(const Lookup& lookup) {
  const bool is_equality = !lookup.equal.empty();
  const std::optional<Value> low = is_equality ? std::optional(lookup.equal[0]) : lookup.low;
  const std::optional<Value> high = is_equality ? low : lookup.high;
  if ((low && !low->is<std::string>()) || (high && !high->is<std::string>())) return {};
  KeyRange range;
  if (low) range.begin = *low->as<std::string>();
  if (high) range.end = state::key_after(*high->as<std::string>());
  if (lookup.prefix) intersect(range, starting_with(*lookup.prefix));
  return {range};
}

std::vector<KeyRange> value_ranges(const schema::RecordType& type,
                                   const table::IndexDefinition& index, const Lookup& lookup) {
  if (lookup.by_label) {
    const auto* const label = lookup.equal[0].as<std::string>();
    if (label == nullptr) return {};
    return {starting_with(table::label_key(*label))};
  }
  const auto is_f32 = [&](std::size_t member) {
    return type.properties[index.properties[member]].type.kind == columnar::ScalarKind::f32;
  };
  std::string head = type.is_schemaless ? table::property_key_prefix(lookup.properties[0]) : "";
  if (type.is_schemaless) {
    if (auto ranges = instant_ranges(head, lookup); !ranges.empty()) return ranges;
  }
  const std::size_t next = lookup.equal.size();
  for (std::size_t i = 0; i < next; ++i)
    table::append_sort_key(head, is_f32(i) ? nearest_f32(lookup.equal[i]) : lookup.equal[i]);
  KeyRange range = starting_with(head);
  if (lookup.low) intersect(range, bounded_by(head, *lookup.low, Bound::low, is_f32(next)));
  if (lookup.high) intersect(range, bounded_by(head, *lookup.high, Bound::high, is_f32(next)));
  if (lookup.prefix) {
    table::append_prefix_key(head, *lookup.prefix);
    intersect(range, starting_with(head));
  }
  // Null has the greatest key.
  const bool moves_nulls = !type.is_schemaless && !has_bounds(lookup) &&
                           next < index.properties.size() &&
                           lookup.nulls_first != lookup.descending;
  if (!moves_nulls) return {range};
  table::append_sort_key(head, Value());
  const KeyRange values{range.begin, head};
  const KeyRange nulls{head, range.end};
  return lookup.nulls_first ? std::vector{nulls, values} : std::vector{values, nulls};
}

bool serves(const schema::RecordType& type, const table::IndexDefinition& index,
            const Lookup& lookup) {
  if (lookup.by_label) return type.is_schemaless && lookup.equal.size() == 1;
  const std::vector<std::string>& names = lookup.properties;
  if (names.empty() || lookup.equal.size() + (has_bounds(lookup) ? 1 : 0) > names.size())
    return false;
  if (type.is_schemaless) return names.size() == 1;
  return names.size() <= index.properties.size() &&
         std::equal(names.begin(), names.end(), index.properties.begin(),
                    [&](const std::string& name, std::size_t property) {
                      return type.properties[property].name == name;
                    });
}

}  // namespace

Result<table::IndexDefinition> choose_index(const schema::RecordType& type, const Lookup& lookup) {
  for (table::IndexDefinition& index : table::indexes_of(type)) {
    if (serves(type, index, lookup)) return std::move(index);
  }
  if (lookup.may_add_index) return table::undeclared_index(type, lookup.properties);
  return Error(ErrorCode::bad_request, fmt::format("{} has no index for this lookup", type.name))
      .with("type", type.name);
}

std::vector<KeyRange> ranges_of(const schema::RecordType& type, const table::IndexDefinition& index,
                                const Lookup& lookup) {
  std::vector<KeyRange> ranges =
      index.has_files() ? value_ranges(type, index, lookup) : id_ranges(lookup);
  std::erase_if(ranges, [](const KeyRange& range) { return range.begin >= range.end; });
  return ranges;
}

KeyRange stored_range(const table::IndexDefinition& index, KeyRange range) {
  if (!index.has_files()) return range;
  if (range.begin.size() > table::kIndexKeyBytesMax) range.begin.resize(table::kIndexKeyBytesMax);
  return range;  // truncation only lowers a key, so the end stays valid
}

}  // namespace braid::index
