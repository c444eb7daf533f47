// SPDX-License-Identifier: Apache-2.0
// A dynamically typed value in a running query. Copies share their contents.
// Layer: datum. Threads: immutable; a datum that was charged to a budget belongs to that statement.
#pragma once

#include <atomic>
#include <bit>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/float_list.h"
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
  point,
};
/// For messages: "Integer", "Relationship", ...
std::string_view name_of(Type type);

/// The shared part of a datum that does not fit into 64 bits.
struct Box {
  Box() = default;
  Box(const Box&) = delete;
  Box& operator=(const Box&) = delete;
  virtual ~Box();

  void retain(std::uint64_t count) { references.fetch_add(count, std::memory_order_relaxed); }
  /// Destroys the box with its last reference.
  void release(std::uint64_t count);

  /// Not a shared_ptr, so that a column can count many references with one atomic operation.
  std::atomic<std::uint64_t> references{1};
  /// Of a list, path or map; 0 until hash_of() has computed it.
  std::atomic<std::uint64_t> hash{0};
  /// Of this box alone, and with its elements, counting shared ones each time.
  std::uint64_t own_bytes = 0;
  std::uint64_t total_bytes = 0;
  std::uint32_t depth = 0;
  /// Where `own_bytes` are counted, if anywhere.
  Budget* budget = nullptr;
};

template <class T>
struct BoxOf final : Box {
  /// With the allocator's header.
  static constexpr std::uint64_t kBytes = sizeof(Box) + sizeof(T) + 16;
  explicit BoxOf(T content) : value(std::move(content)) { own_bytes = total_bytes = kBytes; }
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
  Datum(const Datum& other) : Datum(other, other.box_) {
    if (box_ != nullptr) box_->retain(1);
  }
  Datum(Datum&& other) noexcept : Datum(other, other.take_box()) {}
  /// `value`, kept alive by `box`. Takes over one reference to the box.
  Datum(const Datum& value, Box* box) noexcept
      : type_(value.type_), size_(value.size_), bits_(value.bits_), box_(box) {}
  Datum& operator=(const Datum& other) { return *this = Datum(other); }
  Datum& operator=(Datum&& other) noexcept {
    type_ = other.type_;
    size_ = other.size_;
    bits_ = other.bits_;
    if (Box* const old = std::exchange(box_, other.take_box())) old->release(1);
    return *this;
  }
  ~Datum() {
    if (box_ != nullptr) box_->release(1);
  }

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
  /// `box` keeps the elements alive, and has their total size and depth.
  static Datum list(std::span<const Datum> elements, std::unique_ptr<Box> box);
  /// A list that reads these numbers in place, and builds its elements() on first use. The numbers
  /// outlive the statement. It counts as much memory as it takes with its elements.
  static Datum floats(const columnar::FloatSpan& numbers);
  /// The same with the numbers of a packed list, which it keeps.
  static Datum floats(Value packed);
  /// Sorts the entries by key. Of equal keys the last one stays.
  static Datum map(Map entries);
  /// A node, followed by any number of pairs of an edge and a node.
  static Datum path(List elements);
  /// A point, or a temporal value that is not packed.
  template <class T>
  static Datum boxed(Type type, T value) {
    return {packed(type, 0), std::make_unique<BoxOf<T>>(std::move(value)).release()};
  }

  Type type() const { return type_; }
  bool is(Type type) const { return type_ == type; }
  bool is_null() const { return type_ == Type::null; }
  bool is_true() const { return type_ == Type::boolean && bits_ != 0; }
  bool is_number() const { return type_ >= Type::integer && type_ <= Type::real; }
  bool is_element() const { return type_ == Type::node || type_ == Type::edge; }
  bool is_temporal() const { return type_ >= Type::date && type_ <= Type::duration; }
  bool has_text() const { return type_ == Type::string || type_ == Type::bytes; }
  bool is_packed() const { return box_ == nullptr && !has_text(); }
  /// Whether one is a copy of the other. Takes constant time; equal values need not be identical.
  bool is_identical(const Datum& other) const {
    return bits_ == other.bits_ && box_ == other.box_ && size_ == other.size_ &&
           type_ == other.type_;
  }
  /// nullptr for a packed datum or a view. Different strings can share a box.
  Box* box() const { return box_; }
  /// The caller takes over the reference, and the datum counts as moved from.
  Box* take_box() { return std::exchange(box_, nullptr); }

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
  std::span<const Datum> elements() const {
    return {has_floats() ? float_elements() : std::bit_cast<const Datum*>(bits_), size_};
  }
  // These three build no elements.
  std::size_t size() const { return size_; }
  Datum element(std::size_t position) const {
    return has_floats() ? real(float_span()[position]) : elements()[position];
  }
  /// Nothing unless floats() has made the datum.
  std::optional<columnar::FloatSpan> as_floats() const {
    return type_ == Type::list && has_floats() ? std::optional(float_span()) : std::nullopt;
  }
  const Map& entries() const { return unboxed<Map>(); }
  /// Of a map: the value of a key, or nullptr.
  const Datum* find(std::string_view key) const;
  template <class T>
  const T& unboxed() const {
    return static_cast<const BoxOf<T>&>(*box_).value;
  }

  /// The approximate size of a deep copy.
  std::uint64_t total_bytes() const {
    if (box_ == nullptr) return sizeof(Datum) + size_;
    return sizeof(Datum) + (has_text() ? BoxOf<std::string>::kBytes + size_ : box_->total_bytes);
  }
  /// Counts the parts of a new value that nothing else shares, until they are freed, and enforces
  /// kDatumBytesMax and kDatumDepthMax. The budget outlives all copies.
  Status charge(Budget& budget) const { return box_ ? charge_box(budget) : Status(Unit{}); }

 private:
  bool has_floats() const { return bits_ == 0 && size_ != 0; }
  const columnar::FloatSpan& float_span() const;
  const Datum* float_elements() const;
  static Datum float_list(const columnar::FloatSpan& numbers, Value owner);
  Status charge_box(Budget& budget) const;
  std::uint64_t adopt(Budget& budget) const;
  void count_element(const Datum& element);

  Type type_ = Type::null;
  std::uint32_t size_ = 0;
  std::int64_t bits_ = 0;
  Box* box_ = nullptr;
};

/// A `type_error` with the details `class` and `reason`, which hold the names of the openCypher
/// TCK, such as "TypeError" and "InvalidArgumentType".
Error fault(std::string_view error_class, std::string_view reason, std::string message);
Error invalid_argument(std::string message);
/// "`what` expects `expected`, but got an Integer", as TypeError and InvalidArgumentType.
Error wrong_type(std::string_view what, std::string_view expected, const Datum& actual);

}  // namespace braid::datum
