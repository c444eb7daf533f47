// SPDX-License-Identifier: Apache-2.0
// Lists of floats without a Value for each number.
//
// An embedding is a list of many floats. A *packed* list keeps its numbers side by side, as F32 if
// that is exact. It is an ordinary list of F64 to a caller of Value::as(), which builds the
// elements on first use. A caller that is to be fast asks floats_of() first.
// Layer: value. Threads: values and pure functions.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "braid/value.h"

namespace braid::columnar {

/// A shorter list is never packed. This number is part of the format of documents.
inline constexpr std::size_t kPackedFloatsMin = 16;

/// A view of floats that lie at equal distances. They need not be aligned.
class FloatSpan {
 public:
  /// The number of each layout is the distance from one float to the next.
  enum class Layout : std::uint8_t {
    kSingles = 4,
    kDoubles = 8,
    kElements = 10,  ///< doubles, each after its size and marker, as in a plain document
  };
  template <Layout kLayout>
  using Fixed = std::integral_constant<Layout, kLayout>;

  FloatSpan(std::string_view bytes, Layout layout) : bytes_(bytes), layout_(layout) {}
  explicit FloatSpan(std::span<const float> numbers)
      : FloatSpan(bytes_of(numbers), Layout::kSingles) {}
  explicit FloatSpan(std::span<const double> numbers)
      : FloatSpan(bytes_of(numbers), Layout::kDoubles) {}

  Layout layout() const { return layout_; }
  std::string_view bytes() const { return bytes_; }
  std::size_t size() const {
    return with_layout([this](auto fixed) { return bytes_.size() / std::size_t(fixed()); });
  }
  double operator[](std::size_t position) const {
    return with_layout([&](auto fixed) { return at(fixed, position); });
  }
  /// Requires: `kLayout` is its layout.
  template <Layout kLayout>
  double at(Fixed<kLayout> /*layout*/, std::size_t position) const {
    std::conditional_t<kLayout == Layout::kSingles, float, double> number = 0;
    const std::size_t end = (position + 1) * static_cast<std::size_t>(kLayout);
    std::memcpy(&number, bytes_.data() + end - sizeof number, sizeof number);
    return double{number};
  }
  /// Returns `use(fixed)`, whose argument makes the layout a constant for a loop.
  template <class Use>
  std::invoke_result_t<Use, Fixed<Layout::kSingles>> with_layout(const Use& use) const {
    if (layout_ == Layout::kSingles) return use(Fixed<Layout::kSingles>());
    if (layout_ == Layout::kDoubles) return use(Fixed<Layout::kDoubles>());
    return use(Fixed<Layout::kElements>());
  }
  /// Calls `visit(position, number)` in order.
  template <class Visit>
  void for_each(const Visit& visit) const {
    with_layout([copy = *this, count = size(), &visit](auto fixed) {
      for (std::size_t i = 0; i < count; ++i) visit(i, copy.at(fixed, i));
    });
  }
  bool is_finite() const;
  /// Each number is rounded to the nearest F32, or becomes infinite.
  Value::Vector singles() const;
  Value::List elements() const;

 private:
  template <class Number>
  static std::string_view bytes_of(std::span<const Number> numbers) {
    return {reinterpret_cast<const char*>(numbers.data()), numbers.size_bytes()};
  }

  std::string_view bytes_;
  Layout layout_;
};

/// Whether both have the same numbers, bit for bit.
bool same_floats(const FloatSpan& left, const FloatSpan& right);

/// A list of F64. It is packed if it has at least kPackedFloatsMin numbers and all are finite.
Value float_list(const FloatSpan& numbers);
/// The same for any elements.
Value list_value(Value::List elements);
/// A packed list in exactly this layout. Requires: float_list() would pack it; not kElements.
Value packed_list(const FloatSpan& numbers);

}  // namespace braid::columnar

namespace braid {

/// The copies of a packed list share it.
struct Value::Packed {
  Packed(std::string numbers, columnar::FloatSpan::Layout of_numbers)
      : bytes(std::move(numbers)), layout(of_numbers) {}

  const std::string bytes;
  const columnar::FloatSpan::Layout layout;
  mutable std::atomic<std::size_t> references{1};
  /// The list with a Value for each number, once a caller has asked for it. It is owned.
  mutable std::atomic<const Value*> unpacked{nullptr};
};

namespace columnar {

/// The numbers of a packed list, which live as long as the value. Nothing for any other value.
inline std::optional<FloatSpan> floats_of(const Value& value) {
  const Value::Packed* const packed = value.packed();
  if (packed == nullptr) return std::nullopt;
  return FloatSpan(packed->bytes, packed->layout);
}

}  // namespace columnar
}  // namespace braid
