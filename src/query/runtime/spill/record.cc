// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/spill/record.h"

#include <algorithm>
#include <array>
#include <bit>

#include "base/temporal/text.h"
#include "query/datum/compare.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"
#include "storage/table/sort_key.h"

namespace braid::runtime::spill {
namespace {

constexpr unsigned kPackedFlag = 0x80;

template <class T>
void put(const T& value, std::string& out) {
  out.append(std::bit_cast<std::array<char, sizeof(T)>>(value).data(), sizeof(T));
}

template <class T>
T take(std::string_view& in) {
  std::array<char, sizeof(T)> bytes{};
  in.remove_prefix(in.copy(bytes.data(), sizeof(T)));
  return std::bit_cast<T>(bytes);
}

void put_text(std::string_view text, std::string& out) {
  put(static_cast<std::uint32_t>(text.size()), out);
  out += text;
}

std::string take_text(std::string_view& in) {
  const auto size = take<std::uint32_t>(in);
  std::string text(in.substr(0, size));
  in.remove_prefix(text.size());
  return text;
}

void put_value(const Datum& value, std::string& out) {
  out += static_cast<char>(static_cast<unsigned>(value.type()) |
                           (value.is_packed() ? kPackedFlag : 0U));
  if (value.is_packed()) return put(value.bits(), out);
  switch (value.type()) {
    case Type::string:
    case Type::bytes: return put_text(value.text(), out);
    case Type::list:
    case Type::path: return encode(value.elements(), out);
    case Type::point: {
      const PointValue& point = datum::point_of(value);
      put(point.system, out);
      return put(std::array{point.x, point.y, point.z}, out);
    }
    case Type::duration: return put(value.unboxed<temporal::Duration>(), out);
    case Type::map:
      put(static_cast<std::uint32_t>(value.entries().size()), out);
      for (const auto& [key, member] : value.entries()) {
        put_text(key, out);
        put_value(member, out);
      }
      return;
    default: break;
  }
  const auto& moment = value.unboxed<temporal::Moment>();
  put(moment.kind, out);
  put(moment.days, out);
  put(moment.nanos, out);
  put(moment.zone.offset, out);
  put_text(moment.zone.name, out);
}

Record take_values(std::string_view& in);

Datum take_value(std::string_view& in) {
  const unsigned tag = take<std::uint8_t>(in);
  const auto type = static_cast<Type>(tag & ~kPackedFlag);
  if ((tag & kPackedFlag) != 0) return Datum::packed(type, take<std::int64_t>(in));
  switch (type) {
    case Type::string:
    case Type::bytes: return Datum::string(take_text(in), type);
    case Type::list: return Datum::list(take_values(in));
    case Type::path: return Datum::path(take_values(in));
    case Type::point:
      return datum::from_point(
          {take<PointValue::System>(in), take<double>(in), take<double>(in), take<double>(in)});
    case Type::duration: return Datum::boxed(type, take<temporal::Duration>(in));
    case Type::map: {
      Datum::Map entries(take<std::uint32_t>(in));
      for (auto& [key, member] : entries) {
        key = take_text(in);
        member = take_value(in);
      }
      return Datum::map(std::move(entries));
    }
    default: break;
  }
  return Datum::boxed(type, temporal::Moment{take<temporal::Kind>(in),
                                             take<std::int64_t>(in),
                                             take<std::int64_t>(in),
                                             {take<std::int32_t>(in), take_text(in)}});
}

Record take_values(std::string_view& in) {
  Record values(take<std::uint32_t>(in));
  for (Datum& value : values) value = take_value(in);
  return values;
}

}  // namespace

void encode(std::span<const Datum> record, std::string& out) {
  put(static_cast<std::uint32_t>(record.size()), out);
  for (const Datum& value : record) put_value(value, out);
}

Result<Record> decode(std::string_view bytes, datum::Budget& budget) {
  Record record = take_values(bytes);
  for (const Datum& value : record) BRAID_TRY(value.charge(budget));
  BRAID_TRY(budget.step());
  return record;
}

void append_key(const Datum& value, std::string& out) {
  out += static_cast<char>(1 + datum::rank_of(value.type()));
  switch (value.type()) {
    case Type::null: return;
    case Type::natural:
      return table::append_sort_key(out, static_cast<std::uint64_t>(value.bits()));
    case Type::real: return table::append_sort_key(out, value.as_real());
    case Type::string:
    case Type::bytes: return table::append_text_key(out, value.text());
    case Type::list:
    case Type::path:
      for (const Datum& element : value.elements()) append_key(element, out);
      return out.push_back('\0');
    case Type::map:
      table::append_sort_key(out, std::uint64_t{value.entries().size()});
      for (const auto& entry : value.entries()) table::append_text_key(out, entry.first);
      for (const auto& entry : value.entries()) append_key(entry.second, out);
      return;
    case Type::point: {
      const auto& [system, x, y, z] = datum::point_of(value);
      for (const double part : {static_cast<double>(system), x, y, z})
        table::append_sort_key(out, part);
      return;
    }
    case Type::duration: out += temporal::sort_key(datum::duration_of(value)); return;
    case Type::time:
    case Type::local_date_time:
    case Type::date_time: out += temporal::sort_key(datum::moment_of(value)); return;
    default: return table::append_sort_key(out, value.bits());
  }
}

std::uint64_t total_bytes(const Record& record) {
  std::uint64_t bytes = 4 * sizeof(Record) + record.capacity() * sizeof(Datum);
  for (const Datum& value : record) {
    // A short string can be the last one that keeps its page alive.
    bytes += std::max(value.total_bytes() - sizeof(Datum),
                      value.box() == nullptr ? 0 : value.box()->own_bytes);
  }
  return bytes;
}

Record record_of(std::span<const ColumnPointer> columns, std::size_t row) {
  Record record;
  record.reserve(columns.size());
  for (const ColumnPointer& column : columns) record.push_back((*column)[row]);
  return record;
}

std::weak_ordering order_prefix(const Record& left, const Record& right, std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) {
    const std::weak_ordering ordering = datum::order(left[i], right[i]);
    if (ordering != 0) return ordering;
  }
  return std::weak_ordering::equivalent;
}

ColumnPointer column_at(std::span<const Record> records, std::size_t position) {
  Column out;
  out.reserve(records.size());
  for (const Record& record : records)
    out.push_back(position < record.size() ? record[position] : Datum());
  return datum::share(std::move(out));
}

std::vector<ColumnPointer> Layout::columns_of(std::vector<ColumnPointer> leading, Batch batch,
                                              const Slots& dropped) {
  batch.drop(dropped);
  for (const auto& entry : batch.columns) {
    if (std::find(slots_.begin(), slots_.end(), entry.first) == slots_.end())
      slots_.push_back(entry.first);
  }
  for (const Slot slot : slots_) leading.push_back(batch.column(slot));
  return leading;
}

Batch Layout::batch_of(std::span<const Record> records, std::size_t leading) const {
  Batch out{records.size()};
  for (const Slot slot : slots_) out.set(slot, column_at(records, leading++));
  return out;
}

ColumnPointer number_rows(std::int64_t& counter, std::size_t rows) {
  const std::int64_t first = std::exchange(counter, counter + static_cast<std::int64_t>(rows));
  return datum::share(Column::sequence(Type::integer, first, rows));
}

}  // namespace braid::runtime::spill
