// SPDX-License-Identifier: Apache-2.0
#include "base/value/content_hash.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <type_traits>
#include <utility>

#include "base/util/assert.h"
#include "base/value/float_list.h"

namespace braid::columnar {
namespace {

// Tags of docs/formats/content-hash.md. Part of the format: never changed, never reused.
enum class Form : std::uint8_t {
  boolean = 1,
  natural = 2,   // an integer of 0 to 2^64 - 1
  negative = 3,  // an integer of -2^63 to -1
  real = 4,      // any other number
  string = 5,
  blob = 6,
  date = 7,
  date_time = 8,
  list = 9,
  vector = 10,
};
constexpr char kRowTag = 'r';
constexpr std::uint8_t kCellTag = 'c';
// Of a cell, what stands before the row's name: tag, table, property.
constexpr std::size_t kPropertyAt = 1 + sizeof TableId::value;
constexpr std::size_t kCellHeadBytes = kPropertyAt + sizeof PropertyId::value;
constexpr char kNodeTag = 'n';
constexpr char kEdgeTag = 'e';
// What a varint takes at most.
constexpr std::size_t kLengthBytes = 10;
// A load has many hashers at once: none keeps the memory of its largest value.
constexpr std::size_t kKeptBytesMax = 4'096;

bool comes_before(const std::pair<ContentHash::Part, base::Hash128>& sum, ContentHash::Part part) {
  return sum.first < part;
}

void put_form(base::ByteWriter& writer, Form form) { writer.u8(static_cast<std::uint8_t>(form)); }

void put_integer(base::ByteWriter& writer, bool negative, std::uint64_t bits) {
  put_form(writer, negative ? Form::negative : Form::natural);
  writer.u64(bits);
}

void put_real(base::ByteWriter& writer, double value) {
  // V6: 5.0 is the integer 5. Minus zero, stored as such, stays a number of its own.
  const bool whole = std::trunc(value) == value && !(value == 0 && std::signbit(value));
  if (whole && value >= 0 && value < 0x1p64) {
    return put_integer(writer, false, static_cast<std::uint64_t>(value));
  }
  if (whole && value < 0 && value >= -0x1p63) {
    return put_integer(writer, true, static_cast<std::uint64_t>(static_cast<std::int64_t>(value)));
  }
  put_form(writer, Form::real);
  writer.u64(std::isnan(value) ? 0x7FF8000000000000 : std::bit_cast<std::uint64_t>(value));
}

void put_vector(base::ByteWriter& writer, const Value::Vector& vector) {
  put_form(writer, Form::vector);
  if (const FloatSpan numbers{std::span(vector)}; numbers.is_finite())
    return writer.raw(numbers.bytes());
  for (const float element : vector) {
    writer.u32(std::isnan(element) ? 0x7FC00000 : std::bit_cast<std::uint32_t>(element));
  }
}

void put_value(base::ByteWriter& writer, const Value& value);

void put_list(base::ByteWriter& writer, const Value::List& list) {
  put_form(writer, Form::list);
  for (const Value& element : list) {
    base::ByteWriter each;
    put_value(each, element);
    writer.bytes(each.view());
  }
}

void put_value(base::ByteWriter& writer, const Value& value) {
  std::visit(
      [&](const auto& held) {
        using T = std::decay_t<decltype(held)>;
        if constexpr (std::is_same_v<T, bool>) {
          put_form(writer, Form::boolean);
          writer.u8(held ? 1 : 0);
        } else if constexpr (std::is_floating_point_v<T>) {
          put_real(writer, held);
        } else if constexpr (std::is_integral_v<T>) {
          put_integer(writer, held < T{0}, static_cast<std::uint64_t>(held));
        } else if constexpr (std::is_same_v<T, std::string>) {
          put_form(writer, Form::string);
          writer.raw(held);
        } else if constexpr (std::is_same_v<T, Blob>) {
          put_form(writer, Form::blob);
          writer.array(base::sha256(held.bytes));
        } else if constexpr (std::is_same_v<T, Date>) {
          put_form(writer, Form::date);
          writer.u32(static_cast<std::uint32_t>(held.days));
        } else if constexpr (std::is_same_v<T, DateTime>) {
          put_form(writer, Form::date_time);
          writer.u64(static_cast<std::uint64_t>(held.ms));
        } else if constexpr (std::is_same_v<T, Value::List>) {
          put_list(writer, held);
        } else if constexpr (std::is_same_v<T, Value::Vector>) {
          put_vector(writer, held);
        } else {
          BRAID_ASSERT((std::is_same_v<T, Null>));  // no cell holds an object
        }
      },
      value.variant());
}

}  // namespace

RowIdentity RowIdentity::node(std::string_view id) {
  RowIdentity identity;
  identity.set_node(id);
  return identity;
}

RowIdentity RowIdentity::edge(std::string_view id, std::string_view source,
                              std::string_view target) {
  RowIdentity identity;
  identity.set_edge(id, source, target);
  return identity;
}

// Written once for each row of a load: in place, without a step for each byte.
void RowIdentity::set(char tag, std::initializer_list<std::string_view> texts) {
  std::size_t room = 1;
  for (const std::string_view text : texts) room += kLengthBytes + text.size();
  if (bytes_.size() < room) bytes_.resize(room);
  char* at = bytes_.data();
  *at++ = tag;
  for (const std::string_view text : texts) {
    std::size_t size = text.size();
    for (; size >= 0x80; size >>= 7) *at++ = static_cast<char>(size | 0x80);
    *at++ = static_cast<char>(size);
    at += text.copy(at, text.size());
  }
  size_ = static_cast<std::size_t>(at - bytes_.data());
}

void RowIdentity::set_node(std::string_view id) { set(kNodeTag, {id}); }

void RowIdentity::set_edge(std::string_view id, std::string_view source, std::string_view target) {
  set(kEdgeTag, {id, source, target});
}

std::string hashed_form(const Value& value) {
  base::ByteWriter writer;
  put_value(writer, value);
  return std::move(writer).take();
}

base::Hash128 row_hash(const HashScope& scope, const RowIdentity& row) {
  // Most rows have a short name, which needs no memory of its own.
  std::array<char, 256> few;
  constexpr std::size_t kHeadBytes = 1 + sizeof scope.table.value;
  few[0] = kRowTag;
  std::memcpy(few.data() + 1, &scope.table.value, sizeof scope.table.value);
  const std::string_view name = row.bytes();
  if (name.size() > few.size() - kHeadBytes) {
    std::string bytes(few.data(), kHeadBytes);
    return base::xxh3_128(bytes.append(name), scope.salt);
  }
  name.copy(few.data() + kHeadBytes, name.size());
  return base::xxh3_128({few.data(), kHeadBytes + name.size()}, scope.salt);
}

void CellHasher::begin_row(const HashScope& scope, const RowIdentity& row) {
  constexpr std::size_t kUsualValueBytes = 64;
  salt_ = scope.salt;
  value_at_ = kCellHeadBytes + row.bytes().size();
  if (bytes_.size() < value_at_) bytes_.resize(value_at_ + kUsualValueBytes);
  bytes_[0] = kCellTag;
  std::memcpy(bytes_.data() + 1, &scope.table.value, sizeof scope.table.value);
  row.bytes().copy(bytes_.data() + kCellHeadBytes, row.bytes().size());
}

base::Hash128 CellHasher::hash_form(PropertyId property, std::uint8_t form,
                                    std::string_view bytes) {
  const std::size_t size = value_at_ + 1 + bytes.size();
  if (bytes_.size() < size) bytes_.resize(size);
  std::memcpy(bytes_.data() + kPropertyAt, &property.value, sizeof property.value);
  bytes_[value_at_] = static_cast<char>(form);
  bytes.copy(bytes_.data() + value_at_ + 1, bytes.size());
  const base::Hash128 sum = base::xxh3_128({bytes_.data(), size}, salt_);
  if (size > kKeptBytesMax) bytes_ = std::string(bytes_, 0, value_at_);
  return sum;
}

base::Hash128 CellHasher::hash_text(PropertyId property, std::string_view text) {
  return hash_form(property, static_cast<std::uint8_t>(Form::string), text);
}

base::Hash128 CellHasher::hash_integer(PropertyId property, std::int64_t number) {
  return hash_form(property, static_cast<std::uint8_t>(number < 0 ? Form::negative : Form::natural),
                   {reinterpret_cast<const char*>(&number), sizeof number});
}

base::Hash128 CellHasher::hash(PropertyId property, const Value& value,
                               const Value* initial_default) {
  if (value.is_null()) return {};  // V6
  if (initial_default == nullptr) {
    if (const auto* text = value.as<std::string>()) return hash_text(property, *text);
    if (const auto* number = value.as<std::int64_t>()) return hash_integer(property, *number);
  }
  std::memcpy(bytes_.data() + kPropertyAt, &property.value, sizeof property.value);
  bytes_.resize(value_at_);
  base::ByteWriter writer(std::move(bytes_));
  put_value(writer, value);
  bytes_ = std::move(writer).take();
  if (initial_default != nullptr &&
      std::string_view(bytes_).substr(value_at_) == hashed_form(*initial_default)) {
    return {};  // V6
  }
  const base::Hash128 hash = base::xxh3_128(bytes_, salt_);
  if (bytes_.capacity() > kKeptBytesMax) bytes_ = std::string(bytes_, 0, value_at_);
  return hash;
}

base::Hash128 cell_hash(const HashScope& scope, PropertyId property, const RowIdentity& row,
                        const Value& value, const Value* initial_default) {
  CellHasher hasher;
  hasher.begin_row(scope, row);
  return hasher.hash(property, value, initial_default);
}

void ContentHash::add(Part part, const base::Hash128& hash) {
  if (hash.is_zero()) return;
  constexpr std::size_t kFewParts = 8;
  if (parts_.empty()) parts_.reserve(kFewParts);
  const auto at = std::lower_bound(parts_.begin(), parts_.end(), part, comes_before);
  if (at == parts_.end() || at->first != part) {
    parts_.insert(at, {part, hash});
    return;
  }
  at->second += hash;                          // V5: addition commutes
  if (at->second.is_zero()) parts_.erase(at);  // V7
}

void ContentHash::remove(Part part, const base::Hash128& hash) {
  base::Hash128 negative;
  negative -= hash;
  add(part, negative);
}

ContentHash& ContentHash::operator+=(const ContentHash& other) {
  BRAID_ASSERT(this != &other);
  for (const auto& [part, sum] : other.parts_) add(part, sum);
  return *this;
}

ContentHash& ContentHash::operator+=(ContentHash&& other) {
  if (!parts_.empty()) return *this += std::as_const(other);
  parts_ = std::move(other.parts_);
  return *this;
}

}  // namespace braid::columnar
