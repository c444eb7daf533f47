// SPDX-License-Identifier: Apache-2.0
#include "base/value/float_list.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <memory>
#include <utility>
#include <vector>

namespace braid::columnar {
namespace {

using FloatLayout = FloatSpan::Layout;

/// It visits all numbers, because a loop without an exit uses vector instructions.
template <class Holds>
bool holds_for_all_floats(const FloatSpan& numbers, const Holds& holds) {
  return numbers.with_layout([&numbers, &holds](auto fixed) {
    unsigned misses = 0;
    const std::size_t count = numbers.size();
    for (std::size_t i = 0; i < count; ++i) misses |= holds(numbers.at(fixed, i)) ? 0U : 1U;
    return misses == 0;
  });
}

template <class Number>
Value packed_as(const FloatSpan& numbers) {
  std::string bytes(numbers.size() * sizeof(Number), '\0');
  numbers.for_each([out = bytes.data()](std::size_t at, double number) {
    const auto narrow = static_cast<Number>(number);
    std::memcpy(out + (at * sizeof narrow), &narrow, sizeof narrow);
  });
  return Value::adopting(
      std::make_unique<Value::Packed>(std::move(bytes), FloatLayout{sizeof(Number)}).release());
}

}  // namespace

bool FloatSpan::is_finite() const {
  if (layout_ != Layout::kSingles)
    return holds_for_all_floats(*this, [](double number) { return std::isfinite(number); });
  constexpr std::uint32_t kExponent = 0x7F800000;
  std::uint32_t misses = 0;
  for (std::size_t at = 0; at + sizeof(float) <= bytes_.size(); at += sizeof(float)) {
    std::uint32_t bits = 0;
    std::memcpy(&bits, bytes_.data() + at, sizeof bits);
    misses |= (bits & kExponent) == kExponent ? 1U : 0U;
  }
  return misses == 0;
}

Value::Vector FloatSpan::singles() const {
  Value::Vector out(size());
  for_each([numbers = out.data()](std::size_t at, double number) {
    numbers[at] = static_cast<float>(number);
  });
  return out;
}

Value::List FloatSpan::elements() const {
  Value::List out;
  out.reserve(size());
  for_each([&out](std::size_t /*position*/, double number) { out.emplace_back(number); });
  return out;
}

bool same_floats(const FloatSpan& left, const FloatSpan& right) {
  if (left.layout() == right.layout()) return left.bytes() == right.bytes();
  bool is_same = left.size() == right.size();
  for (std::size_t i = 0; is_same && i < left.size(); ++i)
    is_same = std::bit_cast<std::uint64_t>(left[i]) == std::bit_cast<std::uint64_t>(right[i]);
  return is_same;
}

Value packed_list(const FloatSpan& numbers) {
  return Value::adopting(
      std::make_unique<Value::Packed>(std::string(numbers.bytes()), numbers.layout()).release());
}

Value float_list(const FloatSpan& numbers) {
  if (numbers.size() < kPackedFloatsMin || !numbers.is_finite()) return numbers.elements();
  if (numbers.layout() == FloatLayout::kSingles) return packed_list(numbers);
  const auto is_single = [](double number) { return double{static_cast<float>(number)} == number; };
  return holds_for_all_floats(numbers, is_single) ? packed_as<float>(numbers)
                                                  : packed_as<double>(numbers);
}

Value list_value(Value::List elements) {
  if (elements.size() < kPackedFloatsMin || !elements.front().is<double>()) return elements;
  std::vector<double> numbers;
  numbers.reserve(elements.size());
  for (const Value& element : elements) {
    if (!element.is<double>() || element.tag() != Value::Tag::kNone) return elements;
    numbers.push_back(*element.as<double>());
  }
  return float_list(FloatSpan(std::span<const double>(numbers)));
}

}  // namespace braid::columnar
