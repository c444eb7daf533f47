// SPDX-License-Identifier: Apache-2.0
// A dynamically typed value in a running query. Copies share their contents.
// Layer: datum. Threads: immutable; a datum that was charged to a budget belongs to that statement.
#pragma once

#include <bit>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"

namespace braid::base {
class Budget;
}  // namespace braid::base

namespace braid::datum {

using base::Budget;

enum class Type : std::uint8_t {
  null,
  boolean,
  integer,
  natural,  ///< an integer from 2^63 to 2^64 - 1, which a U64 property can hold
  real,
  string,
  bytes,
  list,
  map,
  node,
  edge,
  path,
  date,
  local_time,
  time,
  local_date_time,
  date_time,
  duration,
};
/// For messages: "Integer", "Relationship", ...
std::string_view name_of(Type type);

/// The shared part of a datum that does not fit into 64 bits.
struct Box {
  Box() = default;
  Box(const Box&) = delete;
  Box& operator=(const Box&) = delete;
  virtual ~Box();

  /// Of this box alone, and with its elements, counting shared ones each time.
  std::uint64_t own_bytes = 0;
  std::uint64_t total_bytes = 0;
  std::uint32_t depth = 0;
  /// Where `own_bytes` are counted, if anywhere.
  Budget* budget = nullptr;
};

template <class T>
struct BoxOf final : Box {
  explicit BoxOf(T content) : value(std::move(content)) {
    own_bytes = total_bytes = sizeof(*this) + 32;  // with the reference count and allocator header
  }
  const T value;
};

/// A *packed* datum is a type and 64 bits: every boolean, number, node, edge, date (epoch days) and
/// local_time (nanoseconds), and each date_time that is a whole epoch millisecond in UTC. Packed
/// datums of one type, other than real, are ordered as their signed bits.
class Datum {
 public:
  using List = std::vector<Datum>;
  using Map = std::vector<std::pair<std::string, Datum>>;

  /// Null.
  Datum() = default;
  static Datum packed(Type type, std::int64_t bits) {
    Datum out;
    out.type_ = type;
    out.bits_ = bits;
    return out;
  }
  static Datum boolean(bool value) { return packed(Type::boolean, value ? 1 : 0); }
  static Datum integer(std::int64_t value) { return packed(Type::integer, value); }
  /// An integer, if it fits.
  static Datum natural(std::uint64_t value) {
    const auto bits = static_cast<std::int64_t>(value);
    return packed(bits < 0 ? Type::natural : Type::integer, bits);
  }
  static Datum real(double value) { return packed(Type::real, std::bit_cast<std::int64_t>(value)); }
  /// `type`: string or bytes.
  static Datum string(std::string text, Type type = Type::string);
  /// Without a copy: the text outlives the statement.
  static Datum view(std::string_view text, Type type = Type::string) {
    Datum out = packed(type, std::bit_cast<std::int64_t>(text.data()));
    out.size_ = static_cast<std::uint32_t>(text.size());
    return out;
  }
  static Datum list(List elements);
  /// Sorts the entries by key. Of equal keys the last one stays.
  static Datum map(Map entries);
  /// A node, followed by any number of pairs of an edge and a node.
  static Datum path(List elements);
  /// A temporal value that is not packed.
  template <class T>
  static Datum boxed(Type type, T value) {
    Datum out = packed(type, 0);
    out.box_ = std::make_shared<BoxOf<T>>(std::move(value));
    return out;
  }

  Type type() const { return type_; }
  bool is(Type type) const { return type_ == type; }
  bool is_null() const { return type_ == Type::null; }
  bool is_true() const { return type_ == Type::boolean && bits_ != 0; }
  bool is_number() const { return type_ >= Type::integer && type_ <= Type::real; }
  bool is_element() const { return type_ == Type::node || type_ == Type::edge; }
  bool is_temporal() const { return type_ >= Type::date; }
  bool is_packed() const { return !box_ && type_ != Type::string && type_ != Type::bytes; }

  // Each accessor requires a datum of a fitting type.
  /// Of an integer, its value. Nodes, or edges, of one statement are the same if their bits are.
  std::int64_t bits() const { return bits_; }
  /// Of any number.
  double as_real() const {
    if (type_ == Type::real) return std::bit_cast<double>(bits_);
    return type_ == Type::integer ? static_cast<double>(bits_)
                                  : static_cast<double>(static_cast<std::uint64_t>(bits_));
  }
  std::string_view text() const { return {std::bit_cast<const char*>(bits_), size_}; }
  /// Of a list or path.
  const List& elements() const { return unboxed<List>(); }
  const Map& entries() const { return unboxed<Map>(); }
  /// Of a map: the value of a key, or nullptr.
  const Datum* find(std::string_view key) const;
  template <class T>
  const T& unboxed() const {
    return static_cast<const BoxOf<T>&>(*box_).value;
  }

  /// The approximate size of a deep copy.
  std::uint64_t total_bytes() const { return sizeof(Datum) + (box_ ? box_->total_bytes : size_); }
  /// Counts the parts of a new value that nothing else shares, until they are freed, and enforces
  /// kDatumBytesMax and kDatumDepthMax. The budget outlives all copies.
  Status charge(Budget& budget) const { return box_ ? charge_box(budget) : Status(Unit{}); }

 private:
  Status charge_box(Budget& budget) const;
  std::uint64_t adopt(Budget& budget) const;
  void count_element(const Datum& element);

  Type type_ = Type::null;
  std::uint32_t size_ = 0;
  std::int64_t bits_ = 0;
  std::shared_ptr<Box> box_;
};

/// A `type_error` with the details `class` and `reason`, which hold the names of the openCypher
/// TCK, such as "TypeError" and "InvalidArgumentType".
Error fault(std::string_view error_class, std::string_view reason, std::string message);
/// "`what` expects `expected`, but got an Integer", as TypeError and InvalidArgumentType.
Error wrong_type(std::string_view what, std::string_view expected, const Datum& actual);

}  // namespace braid::datum
