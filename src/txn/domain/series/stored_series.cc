// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/series/stored_series.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::series {
namespace {

using columnar::find_field_as;

constexpr char kFirstPrefix = 'f';
constexpr std::string_view kPointPrefix = "p";
constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63U;
constexpr std::size_t kNumberBytes = 8;

Error damaged_series() { return {ErrorCode::corrupt, "stored time series data cannot be read"}; }

std::string points_prefix(std::string_view node) {
  base::ByteWriter writer{std::string(kPointPrefix)};
  writer.bytes(node);
  return std::move(writer).take();
}

std::string with_time(std::string key, DateTime time) {
  base::put_big_endian(key, static_cast<std::uint64_t>(time.ms) ^ kSignBit);
  return key;
}

Result<DateTime> decode_time(std::string_view bytes) {
  if (bytes.size() != kNumberBytes) return damaged_series();
  const DateTime time{static_cast<std::int64_t>(base::big_endian_u64(bytes) ^ kSignBit)};
  if (time < kTimeMin || time > kTimeMax) return damaged_series();
  return time;
}

Result<double> decode_number(std::string_view bytes) {
  if (bytes.size() != kNumberBytes) return damaged_series();
  return std::bit_cast<double>(base::big_endian_u64(bytes));
}

Status apply_points(std::string_view name, const std::string& prefix, const Value::Object& effect,
                    commit::DomainWrites& writes) {
  const auto* const times = find_field_as<Value::List>(effect, "times");
  const auto* const values = find_field_as<Value::List>(effect, "values");
  const auto* const removed = find_field_as<Value::List>(effect, "removed");
  if (times == nullptr || values == nullptr || removed == nullptr ||
      times->size() != values->size())
    return damaged_series();
  for (const Value& time : *removed) {
    if (!time.is<DateTime>()) return damaged_series();
    writes.remove(name, with_time(prefix, *time.as<DateTime>()));
  }
  for (std::size_t i = 0; i < times->size(); ++i) {
    const auto* const time = (*times)[i].as<DateTime>();
    const auto* const value = (*values)[i].as<double>();
    if (time == nullptr || value == nullptr) return damaged_series();
    std::string number;
    base::put_big_endian(number, std::bit_cast<std::uint64_t>(*value));
    writes.put(name, with_time(prefix, *time), number);
  }
  return Unit{};
}

}  // namespace

std::string_view node_of_entry(std::string_view key) {
  if (key.empty()) return key;
  return key.starts_with(kPointPrefix) ? base::ByteReader(key.substr(1)).bytes() : key.substr(1);
}

Result<Summary> decode_summary(std::string_view stored) {
  base::ByteReader reader(stored);
  Summary summary{reader.varint(), reader.varint()};
  BRAID_ASSIGN(summary.first, decode_time(reader.raw(kNumberBytes)));
  BRAID_ASSIGN(summary.last, decode_time(reader.raw(kNumberBytes)));
  BRAID_TRY(reader.finish("the summary of a time series"));
  return summary;
}

Result<Summary> StoredSeries::summary() const {
  BRAID_ASSIGN(const auto stored, view_.get(name_, kSummaryPrefix + std::string(node_)));
  return stored ? decode_summary(*stored) : Result<Summary>(Summary{});
}

Result<std::optional<double>> StoredSeries::value_at(DateTime time) const {
  BRAID_ASSIGN(const auto stored, view_.get(name_, with_time(points_prefix(node_), time)));
  if (!stored) return std::optional<double>();
  BRAID_ASSIGN(const double value, decode_number(*stored));
  return std::optional(value);
}

Status StoredSeries::scan(const Range& range,
                          const std::function<bool(const Point&)>& visit) const {
  BRAID_ASSIGN(const auto stored_first, view_.get(name_, kFirstPrefix + std::string(node_)));
  if (!stored_first) return Unit{};
  BRAID_ASSIGN(const DateTime first, decode_time(*stored_first));
  const DateTime from = std::max(first, range.from);
  if (from >= range.to) return Unit{};
  const std::string prefix = points_prefix(node_);
  const std::string after = with_time(prefix, {from.ms - 1});
  const std::string before = with_time(prefix, range.to);
  const auto step = [&](std::string_view key, std::string_view value) -> Result<bool> {
    BRAID_ASSIGN(const DateTime time, decode_time(key.substr(prefix.size())));
    BRAID_ASSIGN(const double number, decode_number(value));
    return visit({time, number});
  };
  return view_.scan(name_, {.prefix = prefix, .after = after, .before = before}, step);
}

Result<std::optional<DateTime>> StoredSeries::first_in(const Range& range) const {
  std::optional<DateTime> first;
  BRAID_TRY(scan(range, [&](const Point& point) {
    first = point.time;
    return false;
  }));
  return first;
}

// Entries cannot be scanned backwards, so this bisects.
Result<DateTime> StoredSeries::last_in(Range range) const {
  while (range.to.ms - range.from.ms > 1) {
    const DateTime middle{range.from.ms + ((range.to.ms - range.from.ms) / 2)};
    BRAID_ASSIGN(const auto found, first_in({middle, range.to}));
    range = found ? Range{*found, range.to} : Range{range.from, middle};
  }
  return range.from;
}

std::optional<Value::Object> encode_effect(const std::string& node, const Effect& effect) {
  const Summary& after = effect.after;
  if (effect.written.empty() && effect.before == after) return std::nullopt;
  const bool moves_first =
      effect.before.first != after.first || (effect.before.points == 0) != (after.points == 0);
  Value::Object out{{"node", "points", "retention_ms", "first", "last", "moves_first", "times",
                     "values", "removed"},
                    {node, after.points, after.retention_ms, after.first, after.last, moves_first}};
  Value::List times;
  Value::List values;
  for (const Point& point : effect.written) {
    times.emplace_back(point.time);
    values.emplace_back(point.value);
  }
  out.values.emplace_back(std::move(times));
  out.values.emplace_back(std::move(values));
  out.values.emplace_back(Value::List(effect.removed.begin(), effect.removed.end()));
  return out;
}

Status apply_effect(std::string_view name, const Value::Object& effect,
                    commit::DomainWrites& writes) {
  const auto* const node = find_field_as<std::string>(effect, "node");
  const auto* const points = find_field_as<std::uint64_t>(effect, "points");
  const auto* const retention_ms = find_field_as<std::uint64_t>(effect, "retention_ms");
  const auto* const first = find_field_as<DateTime>(effect, "first");
  const auto* const last = find_field_as<DateTime>(effect, "last");
  const auto* const moves_first = find_field_as<bool>(effect, "moves_first");
  if (node == nullptr || points == nullptr || retention_ms == nullptr || first == nullptr ||
      last == nullptr || moves_first == nullptr)
    return damaged_series();
  if (*points == 0 && *retention_ms == 0) {
    writes.remove(name, kSummaryPrefix + *node);
  } else {
    base::ByteWriter summary;
    summary.varint(*points);
    summary.varint(*retention_ms);
    writes.put(name, kSummaryPrefix + *node, with_time(with_time(summary.view(), *first), *last));
  }
  if (*moves_first && *points == 0) writes.remove(name, kFirstPrefix + *node);
  if (*moves_first && *points > 0) writes.put(name, kFirstPrefix + *node, with_time({}, *first));
  return apply_points(name, points_prefix(*node), effect, writes);
}

}  // namespace braid::series
