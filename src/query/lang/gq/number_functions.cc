// SPDX-License-Identifier: Apache-2.0
// Checked arithmetic and conversions between number types.
#include <bit>
#include <cmath>
#include <limits>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/value/number.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/row_function.h"

namespace braid::gq {
namespace {

using columnar::ScalarKind;
using datum::Column;
using datum::Datum;
using datum::Type;
using ir::Operator;

template <Operator kOp>
double compute_real(double a, double b) {
  if constexpr (kOp == Operator::add) return a + b;
  if constexpr (kOp == Operator::subtract) return a - b;
  if constexpr (kOp == Operator::multiply) return a * b;
  if constexpr (kOp == Operator::divide) return a / b;
  return std::fmod(a, b);
}

/// Returns false on overflow and on division by zero.
template <Operator kOp, class T>
bool compute_integer(T a, T b, T& out) {
  if constexpr (kOp == Operator::add) return !__builtin_add_overflow(a, b, &out);
  if constexpr (kOp == Operator::subtract) return !__builtin_sub_overflow(a, b, &out);
  if constexpr (kOp == Operator::multiply) return !__builtin_mul_overflow(a, b, &out);
  if (b == 0) return false;
  if constexpr (std::is_signed_v<T>) {
    // The division instruction traps on the smallest number.
    if (b == -1) return !__builtin_sub_overflow(T{0}, kOp == Operator::divide ? a : T{0}, &out);
  }
  out = kOp == Operator::divide ? a / b : a % b;
  return true;
}

template <Operator kOp>
Result<Datum> compute_row(const Datum& a, const Datum& b, ScalarKind kind) {
  if (kind == ScalarKind::f64) return Datum::real(compute_real<kOp>(a.as_real(), b.as_real()));
  if ((kOp == Operator::divide || kOp == Operator::modulo) && b.bits() == 0) {
    return ir::fault("zero", "an integer is divided by 0");
  }
  if (kind == ScalarKind::u64) {
    std::uint64_t out = 0;
    if (compute_integer<kOp>(static_cast<std::uint64_t>(a.bits()),
                             static_cast<std::uint64_t>(b.bits()), out)) {
      return Datum::natural(out);
    }
  } else if (a.is(Type::integer) && b.is(Type::integer)) {
    std::int64_t out = 0;
    if (compute_integer<kOp>(a.bits(), b.bits(), out)) return Datum::integer(out);
  }
  return out_of_range(kind);
}

/// The fast path for packed integers and reals. Returns nothing if the columns have another form or
/// a row needs compute_row().
template <Operator kOp>
std::optional<Column> compute_packed(const Column& a, const Column& b, std::size_t rows,
                                     ScalarKind kind) {
  const bool a_is_real = a.packed_type() == Type::real;
  const bool b_is_real = b.packed_type() == Type::real;
  if (!(a_is_real || a.packed_type() == Type::integer) ||
      !(b_is_real || b.packed_type() == Type::integer) || (a.is_constant() && b.is_constant())) {
    return std::nullopt;
  }
  const bool has_nulls = !a.nulls().empty() || !b.nulls().empty();
  std::vector<std::uint8_t> nulls(has_nulls ? rows : 0);
  for (std::size_t row = 0; row < nulls.size(); ++row) {
    nulls[row] = a.is_null(row) || b.is_null(row) ? 1 : 0;
  }
  const std::int64_t* const left = a.bits().data();
  const std::int64_t* const right = b.bits().data();
  const std::size_t left_stride = a.stride();
  const std::size_t right_stride = b.stride();
  std::vector<std::int64_t> out(rows);
  if (kind == ScalarKind::f64) {
    const auto real = [](std::int64_t bits, bool is_real) {
      return is_real ? std::bit_cast<double>(bits) : static_cast<double>(bits);
    };
    for (std::size_t row = 0; row < rows; ++row) {
      if (has_nulls && nulls[row] != 0) continue;
      out[row] = std::bit_cast<std::int64_t>(compute_real<kOp>(
          real(left[row * left_stride], a_is_real), real(right[row * right_stride], b_is_real)));
    }
    return Column(Type::real, std::move(out), std::move(nulls));
  }
  const std::int64_t least = kind == ScalarKind::u64 ? 0 : std::numeric_limits<std::int64_t>::min();
  for (std::size_t row = 0; row < rows; ++row) {
    if (has_nulls && nulls[row] != 0) continue;
    const bool fits =
        compute_integer<kOp>(left[row * left_stride], right[row * right_stride], out[row]);
    if (!fits || out[row] < least) return std::nullopt;
  }
  return Column(Type::integer, std::move(out), std::move(nulls));
}

bool has_32_bits(const ir::Expression& operand) {
  return ir::is_kind(operand.type, ScalarKind::i32) || ir::is_kind(operand.type, ScalarKind::u32);
}

bool arithmetic_can_fail(const ir::Expression& expression) {
  if (!ir::is_integer(expression.type)) return false;
  const ir::Expression& a = expression.operands.front();
  const ir::Expression& b = expression.operands.back();
  switch (expression.op) {
    case Operator::divide:
    case Operator::modulo: {
      const auto* const divisor = b.literal.as<std::int64_t>();
      return divisor == nullptr || *divisor <= 0;
    }
    case Operator::round:
    case Operator::floor:
    case Operator::ceil: return false;
    case Operator::multiply:
      if (ir::is_kind(a.type, ScalarKind::u32) && a.type == b.type) return true;
      [[fallthrough]];
    default: return !has_32_bits(a) || !has_32_bits(b);
  }
}

template <Operator kOp>
FunctionPointer binary_arithmetic(const ir::Expression& expression) {
  return column_function(
      ir::spelling_of(kOp), arithmetic_can_fail(expression),
      [kind = expression.type.value.kind](Arguments arguments, std::size_t rows,
                                          datum::CallContext& context) -> Result<Column> {
        auto packed = compute_packed<kOp>(*arguments[0], *arguments[1], rows, kind);
        if (packed) return *std::move(packed);
        return apply_to_rows(
            [kind](const Datum* row) { return compute_row<kOp>(row[0], row[1], kind); }, arguments,
            rows, context.budget);
      });
}

Result<Datum> unary_arithmetic(Operator op, const Datum& number) {
  if (number.is(Type::real)) {
    switch (op) {
      case Operator::minus: return Datum::real(-number.as_real());
      case Operator::absolute: return Datum::real(std::fabs(number.as_real()));
      case Operator::round: return Datum::real(std::round(number.as_real()));
      case Operator::floor: return Datum::real(std::floor(number.as_real()));
      default: return Datum::real(std::ceil(number.as_real()));
    }
  }
  const bool is_negative = number.is(Type::integer) && number.bits() < 0;
  if (op != Operator::minus && !(op == Operator::absolute && is_negative)) return number;
  // These bits are -2^63 as an integer, and 2^63 as a natural.
  const bool is_extreme = number.bits() == std::numeric_limits<std::int64_t>::min();
  if (is_extreme != number.is(Type::natural)) return out_of_range(ScalarKind::i64);
  return Datum::integer(is_extreme ? number.bits() : -number.bits());
}

/// A number beyond the range of F32 is not rounded, so that it equals no F32.
Datum nearest_f32(const Datum& value) {
  switch (value.type()) {
    case Type::integer: return Datum::real(double{static_cast<float>(value.bits())});
    case Type::natural:
      return Datum::real(double{static_cast<float>(static_cast<std::uint64_t>(value.bits()))});
    case Type::real: {
      const auto nearest = columnar::nearest_f32(value.as_real());
      return nearest ? Datum::real(double{*nearest}) : value;
    }
    case Type::list: {
      Datum::List elements(value.elements().begin(), value.elements().end());
      for (Datum& element : elements) element = nearest_f32(element);
      return Datum::list(std::move(elements));
    }
    default: return value;
  }
}

}  // namespace

FunctionPointer number_function_of(const ir::Expression& expression) {
  const Operator op = expression.op;
  switch (op) {
    case Operator::add: return binary_arithmetic<Operator::add>(expression);
    case Operator::subtract: return binary_arithmetic<Operator::subtract>(expression);
    case Operator::multiply: return binary_arithmetic<Operator::multiply>(expression);
    case Operator::divide: return binary_arithmetic<Operator::divide>(expression);
    case Operator::modulo: return binary_arithmetic<Operator::modulo>(expression);
    case Operator::to_f32:
      return row_function("F32", false, [](const Datum* row) { return nearest_f32(row[0]); });
    default:
      return row_function(ir::spelling_of(op), arithmetic_can_fail(expression),
                          [op](const Datum* row) { return unary_arithmetic(op, row[0]); });
  }
}

FunctionPointer number_conversion(const ir::ExpressionType& from, const ir::ExpressionType& to) {
  if (!ir::is_integer(from)) return nullptr;
  if (!columnar::is_integer(to.value.kind)) {
    return row_function("F64", false,
                        [](const Datum* row) { return Datum::real(row[0].as_real()); });
  }
  if (from.value.kind != ScalarKind::u64 || to.value.kind == ScalarKind::u64) return nullptr;
  return row_function("I64", true, [](const Datum* row) -> Result<Datum> {
    if (row[0].is(Type::natural)) return out_of_range(ScalarKind::i64);
    return row[0];
  });
}

}  // namespace braid::gq
