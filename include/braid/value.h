// SPDX-License-Identifier: Apache-2.0
// One typed value: what a property holds, a parameter is, a result column shows.
// Layer: columnar.
// Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

namespace braid {

/// Days since the Unix epoch, proleptic Gregorian; may be negative.
struct Date {
  std::int32_t days = 0;
  friend auto operator<=>(const Date&, const Date&) = default;
};

/// Milliseconds since the Unix epoch, UTC; may be negative.
struct DateTime {
  std::int64_t ms = 0;
  friend auto operator<=>(const DateTime&, const DateTime&) = default;
};

/// Bytes, as opposed to text.
struct Blob {
  std::string bytes;
  friend bool operator==(const Blob&, const Blob&) = default;
};

struct Null {
  friend bool operator==(const Null&, const Null&) = default;
};

/// The alternatives follow the scalar kinds of the schema language. A string or an enum value is
/// std::string (UTF-8), a Vector is std::vector<float>, a list is std::vector<Value> of one kind.
/// An Object is a map, a JSON object, or a whole node, edge or path.
/// Floats compare by IEEE rules in operator==: use columnar::same_value where NaN equals NaN.
class Value {
 public:
  using List = std::vector<Value>;
  using Vector = std::vector<float>;
  /// Names and values side by side, in order.
  struct Object {
    std::vector<std::string> names;
    std::vector<Value> values;
    friend bool operator==(const Object&, const Object&) = default;
  };
  using Variant =
      std::variant<Null, bool, std::int32_t, std::int64_t, std::uint32_t, std::uint64_t, float,
                   double, std::string, Blob, Date, DateTime, List, Vector, Object>;

  /// Identifies the values that have no alternative of their own. Read them with the accessors in
  /// temporal.h, elements.h and point.h.
  enum class Tag : std::uint8_t {
    kNone = 0,
    // The variant holds the ISO 8601 text. These numbers are stored.
    kDate = 1,  ///< only for a date outside the range of Date
    kLocalTime = 2,
    kTime = 3,
    kLocalDateTime = 4,
    kZonedDateTime = 5,  ///< only for an instant and zone that DateTime cannot represent
    kDuration = 6,
    // The variant holds an Object.
    kNode = 7,  ///< `@id`, `@labels` and the properties
    kEdge = 8,  ///< `@id`, `@type`, `@src`, `@dst` and the properties
    kPath = 9,  ///< `nodes` and `edges`
    /// The variant holds text such as `SRID=7203;POINT (1 2)`. This number is stored.
    kPoint = 10,
    /// It stands for a large value inside Braid (base/value/large_value.h). No result has it.
    kReference = 11,
  };

  Value() = default;
  static Value tagged(Tag tag, Value value) {
    value.tag_ = tag;
    return value;
  }
  // Out of line: each source that moves a value would otherwise compile all pairs of alternatives.
  Value(const Value& other);
  Value(Value&& other) noexcept;
  Value& operator=(const Value& other);
  Value& operator=(Value&& other) noexcept;
  ~Value();

  template <class T>
    requires std::is_constructible_v<Variant, T>
  Value(T value) : data_(std::move(value)) {}            // NOLINT(google-explicit-constructor)
  Value(const char* text) : data_(std::string(text)) {}  // NOLINT(google-explicit-constructor)

  bool is_null() const { return std::holds_alternative<Null>(data_); }
  template <class T>
  bool is() const {
    if constexpr (std::is_same_v<T, List> || std::is_same_v<T, std::uint64_t>) {
      if (is_packed_) return std::is_same_v<T, List>;
    }
    return std::holds_alternative<T>(data_);
  }
  /// nullptr unless it holds a T.
  template <class T>
  const T* as() const {
    if constexpr (std::is_same_v<T, List>) return std::get_if<T>(&variant());
    return is<T>() ? std::get_if<T>(&data_) : nullptr;
  }
  Tag tag() const { return tag_; }
  const Variant& variant() const { return is_packed_ ? unpacked() : data_; }
  friend bool operator==(const Value& left, const Value& right) { return left.equals(right); }

  /// Braid keeps a long List of floats packed until its elements are read. Programs do not need
  /// these three members, which base/value/float_list.h uses.
  struct Packed;
  static Value adopting(const Packed* packed);
  const Packed* packed() const { return is_packed_ ? packed_numbers() : nullptr; }

 private:
  bool equals(const Value& other) const;
  const Packed* packed_numbers() const;
  const Variant& unpacked() const;

  [[no_unique_address]] Variant data_;  // lets the tag use its padding
  Tag tag_ = Tag::kNone;
  /// If it is set, the variant holds the address of a Packed as a std::uint64_t.
  bool is_packed_ = false;
};

/// Where a parameter comes from: its name (without '$') to its value.
using Parameters = std::map<std::string, Value, std::less<>>;

}  // namespace braid
