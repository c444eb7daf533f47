// SPDX-License-Identifier: Apache-2.0
// How the families of functions register themselves, and what they share. Internal to the layer.
// Layer: datum. Threads: the registry is immutable once it is filled.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/temporal/calendar.h"
#include "query/datum/functions/library.h"
#include "query/datum/text_builder.h"

namespace braid::functions {

using datum::Column;
using datum::Datum;
using datum::TextBuilder;
using datum::Type;
using temporal::Wide;
using Columns = std::span<const datum::ColumnPointer>;

inline constexpr TypeSet kBoolean = type_set(Type::boolean);
inline constexpr TypeSet kInteger = type_set(Type::integer, Type::natural);
inline constexpr TypeSet kReal = type_set(Type::real);
inline constexpr TypeSet kNumber = kInteger | kReal;
inline constexpr TypeSet kString = type_set(Type::string);
inline constexpr TypeSet kList = type_set(Type::list);
inline constexpr TypeSet kMap = type_set(Type::map);
inline constexpr TypeSet kDuration = type_set(Type::duration);
inline constexpr TypeSet kPoint = type_set(Type::point);
inline constexpr TypeSet kMoment =
    type_set(Type::date, Type::local_time, Type::time, Type::local_date_time, Type::date_time);
/// What toString() accepts.
inline constexpr TypeSet kPrintable = kBoolean | kNumber | kString | kMoment | kDuration | kPoint;

/// The least memory that a new string takes besides its text.
inline constexpr std::size_t kStringOverheadBytes =
    sizeof(Datum) + sizeof(datum::BoxOf<std::string>);

inline bool is_in(const Datum& value, TypeSet types) {
  return (type_set(value.type()) & types) != 0;
}
/// "a String or a List"
std::string describe(TypeSet types);

/// Requires: an integer or a natural.
inline Wide wide_of(const Datum& value) {
  return value.is(Type::natural) ? Wide{static_cast<std::uint64_t>(value.bits())} : value.bits();
}
/// The same, limited to 2^63 - 1: for positions and counts.
inline std::int64_t clamped(const Datum& value) {
  return value.is(Type::natural) ? INT64_MAX : value.bits();
}
Error integer_overflow(std::string_view what);
/// Fails on overflow. A result may be a natural only if an operand was one.
Result<Datum> checked_integer(Wide value, std::string_view what, bool allows_natural = false);
/// toString() of a value in kPrintable.
std::string scalar_text(const Datum& value);
/// The same for a packed column that is not constant; otherwise nothing.
std::optional<Column> scalar_texts(const Column& values, TextBuilder& texts);
/// The value of a constant column of this type, or null.
inline Datum constant_argument(const Column& column, Type type) {
  return column.is_constant() && column[0].is(type) ? column[0] : Datum();
}

/// The arguments of a scalar function for one row.
struct Call {
  static constexpr std::size_t kArgumentsMax = 5;

  /// For messages: "size()" or "the operator +".
  std::string_view label;
  datum::CallContext& context;
  /// The registry checks its status.
  TextBuilder& texts;
  std::size_t size = 0;
  std::array<const Datum*, kArgumentsMax> arguments = {};
  /// The adjacent rows up to this one that have the identical first argument.
  std::size_t run = 0;

  const Datum& operator[](std::size_t i) const { return *arguments[i]; }
  datum::Budget& budget() const { return context.budget; }

  // For an argument that may be null or left out.
  bool has(std::size_t i) const { return i < size && !arguments[i]->is_null(); }
  bool flag(std::size_t i, bool otherwise) const {
    return has(i) ? arguments[i]->is_true() : otherwise;
  }
  std::int64_t integer(std::size_t i, std::int64_t otherwise) const {
    return has(i) ? clamped(*arguments[i]) : otherwise;
  }
  std::string_view text(std::size_t i, std::string_view otherwise = {}) const {
    return has(i) ? arguments[i]->text() : otherwise;
  }
  std::span<const Datum> list(std::size_t i) const {
    return has(i) ? arguments[i]->elements() : std::span<const Datum>();
  }
  Status check_elements(std::size_t i, TypeSet types) const;
};

using RowFunction = std::function<Result<Datum>(const Call& call)>;
/// Computes a whole batch, or returns nullopt to leave it to the row function.
using Kernel = std::optional<Column> (*)(Columns arguments, std::size_t rows, TextBuilder& texts);

struct Traits {
  /// How many of the last arguments may be left out.
  std::size_t optional = 0;
  Kernel kernel = nullptr;
  datum::Function::EntriesKernel entries_kernel = nullptr;
  /// Otherwise the result is null if any argument is.
  bool takes_null = false;
  bool is_volatile = false;
  bool can_fail = true;
  bool is_operator = false;
  /// It walks through its lists and maps, so the registry charges steps for their size.
  bool is_deep = false;

  constexpr Traits omitting(std::size_t count) const {
    Traits out = *this;
    out.optional = count;
    return out;
  }
};
inline constexpr Traits kDeep = {.is_deep = true};
inline constexpr Traits kDeepOrNull = {.takes_null = true, .is_deep = true};

struct Registry {
  void scalar(std::string_view name, std::initializer_list<TypeSet> arguments, TypeSet result,
              RowFunction compute, Traits traits = {});
  void aggregate(std::initializer_list<TypeSet> arguments, TypeSet result,
                 datum::AggregateFunction function);

  /// By lower-case name.
  std::map<std::string, Definition, std::less<>> definitions;
  /// As documented, without operators.
  std::vector<std::string_view> names;
};

class JavaPattern;
/// Each thread keeps its most recently used patterns. The result is valid until the next call.
Result<const JavaPattern*> compiled_pattern(std::string_view pattern, datum::Budget& budget);
/// Takes linear time, which string_view::find does not promise.
std::size_t find_text(std::string_view text, std::string_view part);
/// replace() with a limit.
Result<Datum> replace_first_texts(const Call& call);
/// date(text, pattern) and its relatives.
Result<Datum> parse_by_pattern(const Call& call, Type type);
std::string point_expression(const Datum& value);

void add_aggregates(Registry& registry);
void add_apoc_maps(Registry& registry);
void add_apoc_values(Registry& registry);
void add_arithmetic(Registry& registry);
void add_collections(Registry& registry);
void add_conversions(Registry& registry);
void add_gds_values(Registry& registry);
void add_lists(Registry& registry);
void add_mathematics(Registry& registry);
void add_normal_forms(Registry& registry);
void add_value_type(Registry& registry);
void add_similarity(Registry& registry);
void add_spatial(Registry& registry);
void add_strings(Registry& registry);
void add_temporals(Registry& registry);
void add_text_functions(Registry& registry);
void add_time_formats(Registry& registry);
void add_vectors(Registry& registry);

}  // namespace braid::functions
