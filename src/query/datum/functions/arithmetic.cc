// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "query/datum/functions/registry.h"
#include "query/datum/kernel.h"
#include "query/datum/sequence.h"
#include "query/datum/temporal.h"
#include "query/datum/temporal_kernels.h"

namespace braid::functions {
namespace {

template <char Symbol>
double real_operation(double a, double b) {
  switch (Symbol) {
    case '+': return a + b;
    case '-': return a - b;
    case '*': return a * b;
    case '/': return a / b;
    case '%': return std::fmod(a, b);
    default: return std::pow(a, b);
  }
}

/// Returns true, and leaves `out` unspecified, if the operation fails.
template <char Symbol, class T>
bool integer_operation_fails(T a, T b, T& out) {
  switch (Symbol) {
    case '+': return __builtin_add_overflow(a, b, &out);
    case '-': return __builtin_sub_overflow(a, b, &out);
    case '*': return __builtin_mul_overflow(a, b, &out);
    default:
      if (b == 0) return true;
      if (b == -1) return __builtin_sub_overflow(T{0}, Symbol == '/' ? a : T{0}, &out);
      out = Symbol == '/' ? a / b : a % b;
      return false;
  }
}

/// A packed column of integers or reals as reals. `scratch` receives a converted column.
const Column& real_column(const Column& column, Column& scratch) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): no caller passes a temporary
  if (column.packed_type() == Type::real) return column;
  if (column.is_constant()) return scratch = Column::constant(Datum::real(column[0].as_real()));
  std::vector<std::int64_t> bits(column.bits().begin(), column.bits().end());
  for (std::int64_t& value : bits) value = std::bit_cast<std::int64_t>(static_cast<double>(value));
  return scratch =
             Column(Type::real, std::move(bits), {column.nulls().begin(), column.nulls().end()});
}

inline Datum joined_texts(std::string_view left, std::string_view right, TextBuilder& texts) {
  return texts.make(left.size() + right.size(),
                    [=](char* out) { datum::copy_text(right, datum::copy_text(left, out)); });
}

/// Longer results can be extended in place (sequence.h).
constexpr std::size_t kCopiedTextBytesMax = 4096;

/// Requires: one of the columns is not packed.
std::optional<Column> concatenate_columns(const Column& left, const Column& right, std::size_t rows,
                                          TextBuilder& texts) {
  if (left.is_packed() || right.is_packed()) {
    const auto others = (left.is_packed() ? right : left).datums();
    if (!std::ranges::all_of(
            others, [](const Datum& each) { return is_in(each, kString | type_set(Type::null)); }))
      return std::nullopt;
    const auto converted = scalar_texts(left.is_packed() ? left : right, texts);
    if (!converted || converted->is_packed()) return std::nullopt;
    return left.is_packed() ? concatenate_columns(*converted, right, rows, texts)
                            : concatenate_columns(left, *converted, rows, texts);
  }
  std::vector<Datum> out(rows);
  const Datum* a = left.datums().data();
  const Datum* b = right.datums().data();
  for (Datum& joined : out) {
    if (a->is(Type::string) && b->is(Type::string) &&
        a->text().size() + b->text().size() <= kCopiedTextBytesMax) [[likely]] {
      joined = joined_texts(a->text(), b->text(), texts);
    } else if (!a->is_null() && !b->is_null()) {
      return std::nullopt;
    }
    a += left.stride();
    b += right.stride();
  }
  return Column::of_datums(std::move(out));
}

template <char Symbol>
std::optional<Column> arithmetic_kernel(Columns arguments, std::size_t rows, TextBuilder& texts) {
  const Column& left = *arguments[0];
  const Column& right = *arguments[1];
  if ((Symbol == '+' || Symbol == '-') && (!left.is_packed() || !right.is_packed())) {
    if (const Datum amount = constant_argument(right, Type::duration); !amount.is_null())
      return shifted_moments(left, duration_of(amount), Symbol == '+' ? 1 : -1);
    if (Symbol == '+') return concatenate_columns(left, right, rows, texts);
  }
  const TypeSet types = type_set(left.packed_type(), right.packed_type());
  if ((types & ~type_set(Type::integer, Type::real)) != 0) return std::nullopt;
  if (types == type_set(Type::integer) && Symbol != '^') {
    bool has_failed = false;
    Column out =
        combine_packed(Type::integer, left, right, rows, [&](std::int64_t a, std::int64_t b) {
          std::int64_t result = 0;
          has_failed |= integer_operation_fails<Symbol>(a, b, result);
          return result;
        });
    if (has_failed) return std::nullopt;
    return out;
  }
  std::array<Column, 2> scratch;
  return combine_packed(Type::real, real_column(left, scratch[0]), real_column(right, scratch[1]),
                        rows, [](std::int64_t a, std::int64_t b) {
                          return std::bit_cast<std::int64_t>(real_operation<Symbol>(
                              std::bit_cast<double>(a), std::bit_cast<double>(b)));
                        });
}

Error division_by_zero() {
  return datum::fault("ArithmeticError", "DivisionByZero",
                      "division by zero; divide by nullIf(divisor, 0) to get null instead");
}

template <char Symbol>
Result<Datum> on_numbers(const Call& call) {
  const TypeSet types = type_set(call[0].type(), call[1].type());
  if ((types & ~kNumber) != 0) {
    const bool subtracts_moments = Symbol == '-' && (types & ~kMoment) == 0;
    return datum::fault(
        "TypeError", "InvalidArgumentType",
        fmt::format("{} is not defined for {} and {}; {}", call.label, name_of(call[0].type()),
                    name_of(call[1].type()),
                    subtracts_moments ? "use duration.between()" : "convert one of the operands"));
  }
  if ((types & kReal) != 0 || Symbol == '^')
    return Datum::real(real_operation<Symbol>(call[0].as_real(), call[1].as_real()));
  Wide result = 0;
  if (integer_operation_fails<Symbol>(wide_of(call[0]), wide_of(call[1]), result)) {
    if (call[1].bits() == 0) return division_by_zero();
    return integer_overflow(call.label);
  }
  return checked_integer(result, call.label, types != type_set(Type::integer));
}

/// Requires: at least one operand is a string.
Result<Datum> concatenate_strings(const Call& call) {
  std::string converted;
  const auto text = [&](const Datum& value) {
    return value.is(Type::string) ? value : Datum::view(converted = scalar_text(value));
  };
  const Datum left = text(call[0]);
  const Datum right = text(call[1]);
  if (left.text().size() + right.text().size() > kCopiedTextBytesMax)
    return join_strings(left, right, call.budget());
  return joined_texts(left.text(), right.text(), call.texts);
}

Result<Datum> add_duration(const Datum& start, const Datum& amount, int sign) {
  if (is_moment(start))
    return datum::from_temporal(add(moment_of(start), duration_of(amount), sign));
  temporal::DurationSum sum;
  sum.add(duration_of(start));
  sum.add(duration_of(amount), sign);
  return datum::from_temporal(sum.total());
}

Result<Datum> scale_duration(const Datum& amount, const Datum& factor, const Datum& divisor) {
  if (divisor.as_real() == 0) return division_by_zero();
  if (!factor.is(Type::integer) || !divisor.is(Type::integer)) {
    return datum::from_temporal(scale(duration_of(amount), factor.as_real(), divisor.as_real()));
  }
  temporal::DurationSum sum;
  sum.add(duration_of(amount), factor.bits());
  return datum::from_temporal(sum.total(divisor.bits()));
}

Result<Datum> plus(const Call& call) {
  const TypeSet types = type_set(call[0].type(), call[1].type());
  if ((types & kList) != 0) return join_lists(call[0], call[1], call.budget());
  if ((types & kString) != 0 && (types & ~kPrintable) == 0) return concatenate_strings(call);
  if (call[0].is_temporal() && call[1].is(Type::duration)) return add_duration(call[0], call[1], 1);
  if (call[1].is_temporal() && call[0].is(Type::duration)) return add_duration(call[1], call[0], 1);
  return on_numbers<'+'>(call);
}

Result<Datum> concatenate_alike(const Call& call) {
  if (call[0].type() == call[1].type()) return plus(call);
  return wrong_type(call.label, describe(type_set(call[0].type())) + " as argument 2", call[1]);
}

Result<Datum> minus(const Call& call) {
  if (call[0].is_temporal() && call[1].is(Type::duration))
    return add_duration(call[0], call[1], -1);
  return on_numbers<'-'>(call);
}

Result<Datum> multiply(const Call& call) {
  if (call[0].is_number() == call[1].is_number()) return on_numbers<'*'>(call);
  const std::size_t factor = call[0].is_number() ? 0 : 1;
  return scale_duration(call[1 - factor], call[factor], Datum::integer(1));
}

Result<Datum> divide(const Call& call) {
  if (call[0].is_number()) return on_numbers<'/'>(call);
  return scale_duration(call[0], Datum::integer(1), call[1]);
}

Result<Datum> negate(const Call& call) {
  if (call[0].is(Type::real)) return Datum::real(-call[0].as_real());
  if (call[0].is_number()) return checked_integer(-wide_of(call[0]), call.label);
  return scale_duration(call[0], Datum::integer(-1), Datum::integer(1));
}

std::optional<Column> negation_kernel(Columns arguments, std::size_t rows, TextBuilder& texts) {
  const std::array factors = {arguments[0], share(Column::constant(Datum::integer(-1)))};
  return arithmetic_kernel<'*'>(factors, rows, texts);
}

Result<Datum> unary_plus(const Call& call) { return call[0]; }
Result<Datum> exclusive_or(const Call& call) {
  return Datum::boolean(call[0].is_true() != call[1].is_true());
}

}  // namespace

void add_arithmetic(Registry& registry) {
  constexpr TypeSet kAmount = kNumber | kDuration;
  constexpr TypeSet kQuantity = kAmount | kMoment;
  const auto with = [](Kernel kernel) { return Traits{.kernel = kernel, .is_operator = true}; };
  registry.scalar("+", {kAnyType, kAnyType}, kQuantity | kString | kList, plus,
                  with(arithmetic_kernel<'+'>));
  registry.scalar("||", {kString | kList, kString | kList}, kString | kList, concatenate_alike,
                  with(nullptr));
  registry.scalar("-", {kQuantity, kQuantity}, kQuantity, minus, with(arithmetic_kernel<'-'>));
  registry.scalar("*", {kAmount, kAmount}, kAmount, multiply, with(arithmetic_kernel<'*'>));
  registry.scalar("/", {kAmount, kNumber}, kAmount, divide, with(arithmetic_kernel<'/'>));
  registry.scalar("%", {kNumber, kNumber}, kNumber, on_numbers<'%'>, with(arithmetic_kernel<'%'>));
  registry.scalar("^", {kNumber, kNumber}, kReal, on_numbers<'^'>, with(arithmetic_kernel<'^'>));
  registry.scalar("unary -", {kAmount}, kAmount, negate, with(negation_kernel));
  registry.scalar("unary +", {kAmount}, kAmount, unary_plus, with(nullptr));
  registry.scalar("xor", {kBoolean, kBoolean}, kBoolean, exclusive_or, with(nullptr));
}

}  // namespace braid::functions
