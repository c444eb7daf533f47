// SPDX-License-Identifier: Apache-2.0
#include "braid/value.h"

#include <bit>
#include <memory>
#include <utility>

#include "base/value/float_list.h"

namespace braid {
namespace {

void release_packed(const Value::Packed* packed) {
  if (packed == nullptr || packed->references.fetch_sub(1, std::memory_order_acq_rel) > 1) return;
  const std::unique_ptr<const Value> unpacked(packed->unpacked.load());
  std::default_delete<const Value::Packed>()(packed);
}

}  // namespace

Value::Value(const Value& other)
    : data_(other.data_), tag_(other.tag_), is_packed_(other.is_packed_) {
  if (is_packed_) packed_numbers()->references.fetch_add(1, std::memory_order_relaxed);
}

Value::Value(Value&& other) noexcept
    : data_(std::move(other.data_)),
      tag_(other.tag_),
      is_packed_(std::exchange(other.is_packed_, false)) {}

Value& Value::operator=(const Value& other) {
  if (is_packed_ || other.is_packed_) return *this = Value(other);
  tag_ = other.tag_;
  data_ = other.data_;
  return *this;
}

// `other` may be a part of this value, so it is read before anything is destroyed.
Value& Value::operator=(Value&& other) noexcept {
  const bool takes_packed = std::exchange(other.is_packed_, false);
  const Packed* const earlier = packed();
  tag_ = other.tag_;
  is_packed_ = takes_packed;
  data_ = std::move(other.data_);
  release_packed(earlier);
  return *this;
}

Value::~Value() { release_packed(packed()); }

Value Value::adopting(const Packed* packed) {
  Value out(std::uint64_t{std::bit_cast<std::uintptr_t>(packed)});
  out.is_packed_ = true;
  return out;
}

const Value::Packed* Value::packed_numbers() const {
  return std::bit_cast<const Packed*>(std::uintptr_t{*std::get_if<std::uint64_t>(&data_)});
}

const Value::Variant& Value::unpacked() const {
  const Packed& numbers = *packed_numbers();
  const Value* known = numbers.unpacked.load(std::memory_order_acquire);
  if (known != nullptr) return known->data_;
  auto made =
      std::make_unique<const Value>(columnar::FloatSpan(numbers.bytes, numbers.layout).elements());
  if (numbers.unpacked.compare_exchange_strong(known, made.get())) known = made.release();
  return known->data_;
}

bool Value::equals(const Value& other) const {
  if (tag_ != other.tag_ || is<List>() != other.is<List>()) return false;
  const auto mine = columnar::floats_of(*this);
  const auto theirs = columnar::floats_of(other);
  if (!mine || !theirs) return variant() == other.variant();
  bool is_equal = mine->size() == theirs->size();
  for (std::size_t i = 0; is_equal && i < mine->size(); ++i) is_equal = (*mine)[i] == (*theirs)[i];
  return is_equal;
}

}  // namespace braid
