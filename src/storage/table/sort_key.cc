// SPDX-License-Identifier: Apache-2.0
#include "storage/table/sort_key.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <vector>

#include "base/temporal/text.h"
#include "base/value/float_list.h"
#include "base/value/large_value.h"
#include "base/value/point.h"

namespace braid::table {
namespace {

// These numbers are stored.
enum class KeyType : char {
  end = 0x01,  // of a list
  map = 0x10,
  list = 0x20,
  point = 0x28,
  zoned_date_time = kDateTimeKeyTypes[0],
  local_date_time = kDateTimeKeyTypes[1],
  date = 0x32,
  time = 0x33,
  local_time = 0x34,
  duration = 0x35,
  blob = 0x38,
  string = 0x40,
  boolean = 0x50,
  number = 0x60,
  null = 0x70,
};

constexpr int kZeroExponent = 0x8000;
constexpr int kExponentBias = 0x9080;
constexpr int kInfiniteExponent = 0xF000;
constexpr int kNanExponent = 0xFFFF;

void put_key_type(std::string& out, KeyType type) { out.push_back(static_cast<char>(type)); }

void put_escaped(std::string& out, std::string_view bytes) {
  for (auto zero = bytes.find('\0'); zero != std::string_view::npos; zero = bytes.find('\0')) {
    out.append(bytes.substr(0, zero + 1)).push_back('\xFF');
    bytes.remove_prefix(zero + 1);
  }
  out.append(bytes);
}

void put_terminated(std::string& out, KeyType type, std::string_view bytes) {
  put_key_type(out, type);
  put_escaped(out, bytes);
  out.push_back('\0');
  out.push_back('\1');
}

// `mantissa` has its leading one in the highest bit, which is not stored.
void put_number(std::string& out, bool is_negative, int exponent, std::uint64_t mantissa) {
  const auto put = [&](std::uint64_t byte) {
    out.push_back(static_cast<char>(is_negative ? ~byte : byte));
  };
  put_key_type(out, KeyType::number);
  put(static_cast<std::uint64_t>(exponent) >> 8U);
  put(static_cast<std::uint64_t>(exponent));
  std::uint64_t rest = mantissa << 1U;
  do {
    const std::uint64_t group = rest >> 57U;
    rest <<= 7U;
    put((group << 1U) | (rest != 0 ? 1U : 0U));
  } while (rest != 0);
}

void put_magnitude(std::string& out, bool is_negative, std::uint64_t magnitude) {
  if (magnitude == 0) return put_number(out, false, kZeroExponent, 0);
  const int zeros = std::countl_zero(magnitude);
  put_number(out, is_negative, kExponentBias + 64 - zeros, magnitude << zeros);
}

void put_integer(std::string& out, std::int64_t number) {
  const auto bits = static_cast<std::uint64_t>(number);
  put_magnitude(out, number < 0, number < 0 ? 0 - bits : bits);
}

void put_real(std::string& out, double number) {
  if (std::isnan(number)) return put_number(out, false, kNanExponent, 0);
  if (std::isinf(number)) return put_number(out, number < 0, kInfiniteExponent, 0);
  if (number == 0) return put_integer(out, 0);
  int exponent = 0;
  const double fraction = std::frexp(std::abs(number), &exponent);
  put_number(out, number < 0, kExponentBias + exponent,
             static_cast<std::uint64_t>(fraction * 0x1p64));
}

void put_temporal(std::string& out, KeyType type, std::string_view key) {
  put_key_type(out, type);
  out.append(key);
}

void put_point(std::string& out, std::string_view text) {
  const Result<PointValue> point = columnar::parse_point(text);
  if (!point) return append_text_key(out, text);
  put_key_type(out, KeyType::point);
  put_integer(out, static_cast<std::int64_t>(point->system));
  for (const double coordinate : {point->x, point->y, point->z}) put_real(out, coordinate);
}

void put_tagged(std::string& out, Value::Tag tag, std::string_view text) {
  if (tag == Value::Tag::kPoint) return put_point(out, text);
  constexpr std::array kByTag = {KeyType::date,
                                 KeyType::local_time,
                                 KeyType::time,
                                 KeyType::local_date_time,
                                 KeyType::zoned_date_time,
                                 KeyType::duration};
  const auto kind = static_cast<std::uint8_t>(tag);
  const auto key = temporal::sort_key(kind, text);
  if (!key) return append_text_key(out, text);  // no stored value is malformed
  put_temporal(out, kByTag[kind - 1U], *key);
}

void put_map(std::string& out, const Value::Object& map, std::size_t size_max) {
  std::vector<std::size_t> order(map.names.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::sort(order.begin(), order.end(), [&](std::size_t left, std::size_t right) {
    return map.names[left] < map.names[right];
  });
  put_key_type(out, KeyType::map);
  put_magnitude(out, false, order.size());
  for (const std::size_t member : order) append_text_key(out, map.names[member]);
  for (const std::size_t member : order) append_sort_key(out, map.values[member], size_max);
}

template <class Elements>
void put_list(std::string& out, const Elements& elements, std::size_t size_max) {
  put_key_type(out, KeyType::list);
  for (std::size_t i = 0; i < elements.size(); ++i) {
    if (out.size() >= size_max) return;
    append_sort_key(out, elements[i], size_max);
  }
  put_key_type(out, KeyType::end);
}

}  // namespace

void append_sort_key(std::string& out, const Value& value, std::size_t size_max) {
  if (columnar::is_reference(value)) {
    out.append(columnar::reference_in(value).head);
    return;
  }
  if (const auto* const text = value.as<std::string>()) {
    if (value.tag() != Value::Tag::kNone) return put_tagged(out, value.tag(), *text);
    return append_text_key(out, std::string_view(*text).substr(0, size_max));
  }
  if (const auto* const i64 = value.as<std::int64_t>()) return put_integer(out, *i64);
  if (const auto* const i32 = value.as<std::int32_t>()) return put_integer(out, *i32);
  if (const auto* const u32 = value.as<std::uint32_t>()) return put_magnitude(out, false, *u32);
  if (const auto* const u64 = value.as<std::uint64_t>()) return put_magnitude(out, false, *u64);
  if (const auto* const f64 = value.as<double>()) return put_real(out, *f64);
  if (const auto* const f32 = value.as<float>()) return put_real(out, static_cast<double>(*f32));
  if (const auto* const date = value.as<Date>())
    return put_temporal(out, KeyType::date, temporal::sort_key_of_epoch_day(date->days));
  if (const auto* const instant = value.as<DateTime>())
    return put_temporal(out, KeyType::zoned_date_time, temporal::sort_key_of_epoch_ms(instant->ms));
  if (const auto* const blob = value.as<Blob>())
    return put_terminated(out, KeyType::blob, std::string_view(blob->bytes).substr(0, size_max));
  if (const auto floats = columnar::floats_of(value)) return put_list(out, *floats, size_max);
  if (const auto* const list = value.as<Value::List>()) return put_list(out, *list, size_max);
  if (const auto* const vector = value.as<Value::Vector>()) return put_list(out, *vector, size_max);
  if (const auto* const map = value.as<Value::Object>()) return put_map(out, *map, size_max);
  if (const auto* const flag = value.as<bool>()) {
    put_key_type(out, KeyType::boolean);
    return out.push_back(*flag ? '\1' : '\0');
  }
  put_key_type(out, KeyType::null);
}

void append_integer_key(std::string& out, std::int64_t number) { put_integer(out, number); }

void append_text_key(std::string& out, std::string_view text) {
  put_terminated(out, KeyType::string, text);
}

void append_prefix_key(std::string& out, std::string_view prefix) {
  put_key_type(out, KeyType::string);
  put_escaped(out, prefix);
}

}  // namespace braid::table
