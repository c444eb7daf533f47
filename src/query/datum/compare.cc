// SPDX-License-Identifier: Apache-2.0
#include "query/datum/compare.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "base/util/hash.h"
#include "query/datum/kernel.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"
#include "query/datum/text.h"

namespace braid::datum {
namespace {

/// The position of each type in the order of values of different types.
constexpr auto kTypeRanks = [] {
  std::array<std::uint8_t, static_cast<std::size_t>(Type::point) + 1> ranks{};
  std::uint8_t next = 0;
  for (const Type type : {Type::map, Type::node, Type::edge, Type::list, Type::path, Type::point,
                          Type::date_time, Type::local_date_time, Type::date, Type::time,
                          Type::local_time, Type::duration, Type::bytes, Type::string,
                          Type::boolean, Type::integer, Type::natural, Type::real, Type::null}) {
    ranks[static_cast<std::size_t>(type)] = next;
    if (type != Type::integer && type != Type::natural) ++next;
  }
  return ranks;
}();

std::partial_ordering compare_numbers(const Datum& left, const Datum& right) {
  if (left.type() == right.type()) {
    if (left.is(Type::real)) return left.as_real() <=> right.as_real();
    return left.bits() <=> right.bits();
  }
  const auto rounded = left.as_real() <=> right.as_real();
  if (std::is_neq(rounded)) return rounded;
  // A real that equals a rounded integer is a whole number of at most 65 bits.
  const auto exact = [](const Datum& number) -> temporal::Wide {
    if (number.is(Type::real)) return static_cast<temporal::Wide>(number.as_real());
    if (number.is(Type::natural)) return static_cast<std::uint64_t>(number.bits());
    return number.bits();
  };
  return exact(left) <=> exact(right);
}

std::optional<bool> equal_datums(const Datum& left, const Datum& right);

std::optional<bool> equal_members(const Datum& left, const Datum& right) {
  return equal_datums(left, right);
}
std::optional<bool> equal_members(const Datum::Map::value_type& left,
                                  const Datum::Map::value_type& right) {
  return left.first == right.first ? equal_datums(left.second, right.second) : false;
}

template <class Members>
std::optional<bool> all_members_equal(const Members& left, const Members& right) {
  if (left.size() != right.size()) return false;
  bool is_known = true;
  for (std::size_t i = 0; i < left.size(); ++i) {
    const std::optional<bool> same = equal_members(left[i], right[i]);
    if (same == false) return false;
    is_known = is_known && same.has_value();
  }
  return is_known ? std::optional(true) : std::nullopt;
}

std::optional<bool> equal_datums(const Datum& left, const Datum& right) {
  if (left.is_null() || right.is_null()) return std::nullopt;
  if (left.is_number() && right.is_number()) return std::is_eq(compare_numbers(left, right));
  if (left.type() != right.type()) return false;
  if (left.is(Type::string)) return same_text(left.text(), right.text());
  if (left.is(Type::list)) return all_members_equal(left.elements(), right.elements());
  if (left.is(Type::map)) return all_members_equal(left.entries(), right.entries());
  return std::is_eq(order(left, right));
}

/// For `<` and its relatives: nullopt if the values are not comparable, unordered for NaN.
std::optional<std::partial_ordering> relate(const Datum& left, const Datum& right) {
  if (left.is_number() && right.is_number()) return compare_numbers(left, right);
  if (left.type() != right.type() || left.is_null() || left.is(Type::point)) return std::nullopt;
  if (left.is(Type::map) || left.is(Type::duration)) {
    if (equal_datums(left, right) == true) return std::partial_ordering::equivalent;
    return std::nullopt;
  }
  if (!left.is(Type::list)) return order(left, right);
  const std::span<const Datum> a = left.elements();
  const std::span<const Datum> b = right.elements();
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i) {
    const auto relation = relate(a[i], b[i]);
    if (!relation || std::is_neq(*relation)) return relation;
  }
  return a.size() <=> b.size();
}

/// By size, then keys, then values.
std::weak_ordering order_maps(const Datum::Map& left, const Datum::Map& right) {
  std::weak_ordering result = left.size() <=> right.size();
  for (std::size_t i = 0; i < left.size() && std::is_eq(result); ++i)
    result = left[i].first <=> right[i].first;
  for (std::size_t i = 0; i < left.size() && std::is_eq(result); ++i)
    result = order(left[i].second, right[i].second);
  return result;
}

template <class T>
Column compare_packed(Comparison comparison, const Column& left, const Column& right,
                      std::size_t rows) {
  const auto run = [&](auto test) {
    return combine_packed(Type::boolean, left, right, rows, [test](std::int64_t a, std::int64_t b) {
      return std::int64_t{test(std::bit_cast<T>(a), std::bit_cast<T>(b))};
    });
  };
  switch (comparison) {
    case Comparison::equal: return run(std::equal_to<T>());
    case Comparison::not_equal: return run(std::not_equal_to<T>());
    case Comparison::less: return run(std::less<T>());
    case Comparison::less_equal: return run(std::less_equal<T>());
    case Comparison::greater: return run(std::greater<T>());
    case Comparison::greater_equal: break;
  }
  return run(std::greater_equal<T>());
}

std::optional<Column> compare_texts(Comparison comparison, const Column& texts,
                                    std::string_view constant) {
  if (comparison == Comparison::equal || comparison == Comparison::not_equal) {
    return measure_texts(Type::boolean, texts, [=](std::string_view text) {
      return same_text(text, constant) == (comparison == Comparison::equal);
    });
  }
  const bool if_less = comparison == Comparison::less || comparison == Comparison::less_equal;
  const bool if_equal =
      comparison == Comparison::less_equal || comparison == Comparison::greater_equal;
  return measure_texts(Type::boolean, texts,
                       [=, bound = order_prefix(constant)](std::string_view text) {
                         if (const std::uint64_t prefix = order_prefix(text); prefix != bound)
                           return (prefix < bound) == if_less;
                         const int ordering = text.compare(constant);
                         return ordering == 0 ? if_equal : (ordering < 0) == if_less;
                       });
}

/// A packed integer column as reals, if no value is rounded.
std::optional<Column> as_exact_reals(const Column& column) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  if (column.packed_type() != Type::integer) return std::nullopt;
  std::vector<std::int64_t> bits(column.bits().begin(), column.bits().end());
  for (std::int64_t& value : bits) {
    if (value > kExactMax || value < -kExactMax) return std::nullopt;
    value = std::bit_cast<std::int64_t>(static_cast<double>(value));
  }
  if (column.is_constant()) return Column::constant(Datum::packed(Type::real, bits[0]));
  return Column(Type::real, std::move(bits), {column.nulls().begin(), column.nulls().end()});
}

/// The finalizer of SplitMix64, applied to a combination of both words.
std::uint64_t mix_hash(std::uint64_t seed, std::uint64_t word) {
  word += seed * 0x9E3779B97F4A7C15U;
  word = (word ^ (word >> 30U)) * 0xBF58476D1CE4E5B9U;
  word = (word ^ (word >> 27U)) * 0x94D049BB133111EBU;
  return word ^ (word >> 31U);
}

std::uint64_t hash_words(Type type, std::initializer_list<std::int64_t> words) {
  auto hash = static_cast<std::uint64_t>(type);
  for (const std::int64_t word : words) hash = mix_hash(hash, static_cast<std::uint64_t>(word));
  return hash;
}

std::uint64_t hash_real(double value) {
  if (value >= -0x1p63 && value < 0x1p64 && value == std::trunc(value)) {
    return hash_of(value < 0 ? Datum::integer(static_cast<std::int64_t>(value))
                             : Datum::natural(static_cast<std::uint64_t>(value)));
  }
  return hash_words(Type::real, {std::isnan(value) ? 0 : std::bit_cast<std::int64_t>(value)});
}

inline std::uint64_t hash_text(std::string_view text) {
  if (text.size() > kTwoWordsBytes) return base::xxh3_128(text).low;
  return mix_hash(mix_hash(~text.size(), first_word(text)), last_word(text));
}

/// Of a list, path or map. Many rows can share one, so its box keeps the hash.
std::uint64_t hash_container(const Datum& value) {
  std::atomic<std::uint64_t>& cached = value.box()->hash;
  if (const std::uint64_t known = cached.load(std::memory_order_relaxed)) return known;
  auto hash = static_cast<std::uint64_t>(value.type());
  if (value.is(Type::map)) {
    for (const auto& [key, member] : value.entries())
      hash = mix_hash(mix_hash(hash, hash_text(key)), hash_of(member));
  } else {
    for (const Datum& element : value.elements()) hash = mix_hash(hash, hash_of(element));
  }
  cached.store(hash, std::memory_order_relaxed);
  return hash;
}

}  // namespace

std::optional<bool> compare(Comparison comparison, const Datum& left, const Datum& right) {
  if (comparison == Comparison::equal || comparison == Comparison::not_equal) {
    const std::optional<bool> same = equal_datums(left, right);
    if (!same) return std::nullopt;
    return *same == (comparison == Comparison::equal);
  }
  const auto relation = relate(left, right);
  if (!relation) return std::nullopt;
  if (comparison == Comparison::less_equal) return std::is_lteq(*relation);
  if (comparison == Comparison::greater_equal) return std::is_gteq(*relation);
  if (left.is(Type::duration)) return std::nullopt;
  return comparison == Comparison::less ? std::is_lt(*relation) : std::is_gt(*relation);
}

Column compare(Comparison comparison, const Column& left, const Column& right, std::size_t rows) {
  const Type type = left.packed_type();
  if (type != Type::null && type == right.packed_type()) {
    return type == Type::real ? compare_packed<double>(comparison, left, right, rows)
                              : compare_packed<std::int64_t>(comparison, left, right, rows);
  }
  if (type == Type::real) {
    if (const auto reals = as_exact_reals(right)) return compare(comparison, left, *reals, rows);
  } else if (right.packed_type() == Type::real) {
    if (const auto reals = as_exact_reals(left)) return compare(comparison, *reals, right, rows);
  }
  if (right.is_constant() && !right.is_packed() && right.datums()[0].is(Type::string)) {
    if (auto out = compare_texts(comparison, left, right.datums()[0].text()))
      return *std::move(out);
  }
  std::vector<std::int64_t> bits(rows);
  std::vector<std::uint8_t> nulls;
  std::array<Datum, 2> scratch;
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum& a = borrow(left, row, scratch[0]);
    const Datum& b = borrow(right, row, scratch[1]);
    if (comparison == Comparison::equal && a.is(Type::string) && b.is(Type::string)) {
      bits[row] = same_text(a.text(), b.text()) ? 1 : 0;
    } else if (const std::optional<bool> result = compare(comparison, a, b)) {
      bits[row] = *result ? 1 : 0;
    } else {
      nulls.resize(rows);
      nulls[row] = 1;
    }
  }
  return {Type::boolean, std::move(bits), std::move(nulls)};
}

std::uint8_t rank_of(Type type) { return kTypeRanks[static_cast<std::size_t>(type)]; }

std::weak_ordering order(const Datum& left, const Datum& right) {
  if (left.is_identical(right)) return std::weak_ordering::equivalent;
  if (left.is_number() && right.is_number()) {
    const std::partial_ordering relation = compare_numbers(left, right);
    if (std::is_lt(relation)) return std::weak_ordering::less;
    if (std::is_gt(relation)) return std::weak_ordering::greater;
    return std::isnan(left.as_real()) <=> std::isnan(right.as_real());
  }
  if (left.type() != right.type()) return rank_of(left.type()) <=> rank_of(right.type());
  if (left.is_packed() && right.is_packed()) return left.bits() <=> right.bits();
  switch (left.type()) {
    case Type::string:
    case Type::bytes: return order_texts(left.text(), right.text());
    case Type::list:
    case Type::path:
      return std::lexicographical_compare_three_way(left.elements().begin(), left.elements().end(),
                                                    right.elements().begin(),
                                                    right.elements().end(), order);
    case Type::map: return order_maps(left.entries(), right.entries());
    case Type::point: return std::compare_weak_order_fallback(point_of(left), point_of(right));
    case Type::duration: return temporal::order(duration_of(left), duration_of(right));
    default: return temporal::order(moment_of(left), moment_of(right));
  }
}

std::uint64_t hash_of(const Datum& value) {
  if (value.is(Type::real)) return hash_real(value.as_real());
  if (value.is_packed()) return hash_words(value.type(), {value.bits()});
  switch (value.type()) {
    case Type::string:
    case Type::bytes: return hash_text(value.text());
    case Type::list:
    case Type::path:
    case Type::map: return hash_container(value);
    case Type::point: {
      const PointValue& point = point_of(value);
      return mix_hash(mix_hash(hash_real(point.x), hash_real(point.y)), hash_real(point.z));
    }
    case Type::local_date_time: return hash_of(assuming_utc(value));
    case Type::duration: {
      const temporal::Duration& amount = duration_of(value);
      return hash_words(value.type(), {amount.months, amount.days, amount.seconds, amount.nanos});
    }
    default: {
      const auto& moment = value.unboxed<temporal::Moment>();
      return hash_words(value.type(), {moment.days, moment.nanos, moment.zone.offset});
    }
  }
}

void add_hashes(const Column& column, std::span<std::uint32_t> hashes) {
  const auto add = [hashes](const auto& hash_at) {
    for (std::size_t row = 0; row < hashes.size(); ++row) {
      hashes[row] =
          static_cast<std::uint32_t>((hash_at(row) + hashes[row]) * 0x9E3779B97F4A7C15U >> 32U);
    }
  };
  const Type type = column.packed_type();
  if (column.is_constant()) return add([hash = hash_of(column[0])](std::size_t) { return hash; });
  if (!column.is_packed()) {
    std::uint64_t hash = 0;
    return add([&hash, values = column.datums()](std::size_t row) {
      const Datum& value = values[row];
      if (is_kernel_text(value)) return hash_text(value.text());
      if (row == 0 || !value.is_identical(values[row - 1])) hash = hash_of(value);
      return hash;
    });
  }
  if (type == Type::real || !column.nulls().empty())
    return add([&](std::size_t row) { return hash_of(column[row]); });
  add([type, bits = column.bits()](std::size_t row) { return hash_words(type, {bits[row]}); });
}

}  // namespace braid::datum
