// SPDX-License-Identifier: Apache-2.0
#include <cmath>
#include <limits>
#include <optional>
#include <type_traits>
#include <utility>

#include <fmt/format.h>

#include "base/assert.h"
#include "columnar/number.h"
#include "exec/operators.h"

namespace braid::exec {
namespace {

using columnar::ScalarKind;
using ir::Operator;

Error out_of_range(ScalarKind kind) {
  return value_fault("range",
                     fmt::format("a result is beyond the range of {}", columnar::name_of(kind)))
      .with("expected", std::string(columnar::name_of(kind)));
}
Error by_zero() { return value_fault("zero", "an integer is divided by 0"); }

/// What a vector holds of numbers, as T; nothing where it does not fit.
template <class T, class From>
std::optional<T> as(From value) {
  if constexpr (std::is_same_v<T, From>) {
    return value;
  } else if constexpr (std::is_floating_point_v<T>) {
    return static_cast<T>(value);
  } else if constexpr (std::is_floating_point_v<From>) {
    BRAID_ASSERT(false);  // with a float among them, all is float
    return std::nullopt;
  } else {
    if (!std::in_range<T>(value)) return std::nullopt;
    return static_cast<T>(value);
  }
}

template <class T>
std::optional<T> number_at(const Vector& vector, std::size_t row) {
  const std::size_t at = row * vector.stride();
  switch (vector.form()) {
    case Form::integer: return as<T>(vector.data<std::int64_t>()[at]);
    case Form::natural: return as<T>(vector.data<std::uint64_t>()[at]);
    case Form::real: return as<T>(vector.data<double>()[at]);
    default: break;
  }
  BRAID_ASSERT(false);
  return std::nullopt;
}

double compute(Operator op, double a, double b) {
  switch (op) {
    case Operator::add: return a + b;
    case Operator::subtract: return a - b;
    case Operator::multiply: return a * b;
    case Operator::divide: return a / b;
    case Operator::modulo: return std::fmod(a, b);
    default: break;
  }
  BRAID_ASSERT(false);
  return 0;
}

/// Nothing if the result leaves T. Requires: b is not 0 where it divides.
template <class T>
std::optional<T> compute_exactly(Operator op, T a, T b) {
  T out = 0;
  bool overflows = false;
  switch (op) {
    case Operator::add: overflows = __builtin_add_overflow(a, b, &out); break;
    case Operator::subtract: overflows = __builtin_sub_overflow(a, b, &out); break;
    case Operator::multiply: overflows = __builtin_mul_overflow(a, b, &out); break;
    case Operator::divide:
    case Operator::modulo:
      if constexpr (std::is_signed_v<T>) {
        if (b == -1) {  // the machine traps on the least number
          if (op == Operator::modulo) return T{0};
          overflows = __builtin_sub_overflow(T{0}, a, &out);
          break;
        }
      }
      out = op == Operator::divide ? a / b : a % b;
      break;
    default: BRAID_ASSERT(false);
  }
  if (overflows) return std::nullopt;
  return out;
}

template <class T>
Result<Vector> calculate_exactly(Operator op, const Vector& a, const Vector& b, std::size_t rows,
                                 Form form, ScalarKind kind) {
  const bool divides = op == Operator::divide || op == Operator::modulo;
  bool is_by_zero = false;
  bool overflows = false;
  Vector out = strict(form, {&a, &b}, rows, [&](Vector& result, std::size_t row) {
    const std::optional<T> left = number_at<T>(a, row);
    const std::optional<T> right = number_at<T>(b, row);
    if (divides && right == T{0}) {
      is_by_zero = true;
      return;
    }
    const auto number = left && right ? compute_exactly(op, *left, *right) : std::nullopt;
    if (number) {
      result.data<T>()[row] = *number;
    } else {
      overflows = true;
    }
  });
  if (is_by_zero) return by_zero();
  if (overflows) return out_of_range(kind);
  return out;
}

double change(Operator op, double number) {
  switch (op) {
    case Operator::minus: return -number;
    case Operator::absolute: return std::fabs(number);
    case Operator::round: return std::round(number);
    case Operator::floor: return std::floor(number);
    case Operator::ceil: return std::ceil(number);
    default: break;
  }
  BRAID_ASSERT(false);
  return 0;
}

/// A number beyond the range of F32 is not rounded, so that it equals no F32.
double rounded_to_f32(const Vector& numbers, std::size_t row) {
  const std::size_t at = row * numbers.stride();
  if (numbers.form() == Form::integer) {
    return double{static_cast<float>(numbers.data<std::int64_t>()[at])};
  }
  if (numbers.form() == Form::natural) {
    return double{static_cast<float>(numbers.data<std::uint64_t>()[at])};
  }
  const double number = numbers.data<double>()[at];
  const auto nearest = columnar::nearest_f32(number);
  return nearest ? double{*nearest} : number;
}

/// The same for each element of each list.
Vector rounded_lists(const Vector& lists, std::size_t rows) {
  return strict(Form::general, {&lists}, rows, [&](Vector& out, std::size_t row) {
    Value::List rounded = *lists.data<SharedValue>()[row * lists.stride()]->as<Value::List>();
    for (Value& number : rounded) {
      if (const auto nearest = columnar::nearest_f32(number)) number = *nearest;
    }
    out.data<SharedValue>()[row] = Value(std::move(rounded));
  });
}

}  // namespace

Result<Vector> calculate(Operator op, const Vector& a, const Vector& b, std::size_t rows,
                         const ir::ExpressionType& type) {
  switch (form_of(type)) {
    case Form::integer:
      return calculate_exactly<std::int64_t>(op, a, b, rows, Form::integer, type.value.kind);
    case Form::natural:
      return calculate_exactly<std::uint64_t>(op, a, b, rows, Form::natural, type.value.kind);
    default: break;
  }
  return strict(Form::real, {&a, &b}, rows, [&](Vector& out, std::size_t row) {
    out.data<double>()[row] = compute(op, *number_at<double>(a, row), *number_at<double>(b, row));
  });
}

Result<Vector> change_number(Operator op, const Vector& number, std::size_t rows,
                             const ir::ExpressionType& type) {
  const Form form = form_of(type);
  if (form == Form::general) return rounded_lists(number, rows);  // to_f32 alone takes lists
  if (form == Form::real) {
    return strict(form, {&number}, rows, [&](Vector& out, std::size_t row) {
      out.data<double>()[row] = op == Operator::to_f32
                                    ? rounded_to_f32(number, row)
                                    : change(op, *number_at<double>(number, row));
    });
  }
  if (form == Form::natural) return number;  // rounding and abs leave it
  bool overflows = false;
  Vector out = strict(form, {&number}, rows, [&](Vector& result, std::size_t row) {
    const bool turns = op == Operator::minus || op == Operator::absolute;
    auto value = number_at<std::int64_t>(number, row);
    if (value && turns && (op == Operator::minus || *value < 0)) {
      value = compute_exactly(Operator::subtract, std::int64_t{0}, *value);
    } else if (!value && op == Operator::minus) {
      // Of naturals beyond I64, one has a negative.
      const auto natural = number_at<std::uint64_t>(number, row);
      if (natural == std::uint64_t{1} << 63U) value = std::numeric_limits<std::int64_t>::min();
    }
    overflows = overflows || !value;
    result.data<std::int64_t>()[row] = value.value_or(0);
  });
  if (overflows) return out_of_range(type.value.kind);
  return out;
}

Result<Vector> convert(Vector vector, const ir::ExpressionType& from,
                       const ir::ExpressionType& to) {
  const Form form = form_of(to);
  if (from.kind == ir::ExpressionType::Kind::null && vector.is_null(0)) return Vector::nulls(form);
  if (vector.form() == form) return vector;
  const std::size_t rows = vector.size();
  if (form == Form::real) {
    return strict(form, {&vector}, rows, [&](Vector& out, std::size_t row) {
      out.data<double>()[row] = *number_at<double>(vector, row);
    });
  }
  bool overflows = false;
  Vector out = strict(form, {&vector}, rows, [&](Vector& result, std::size_t row) {
    if (form == Form::natural) {
      const auto number = number_at<std::uint64_t>(vector, row);
      overflows = overflows || !number;
      result.data<std::uint64_t>()[row] = number.value_or(0);
    } else {
      const auto number = number_at<std::int64_t>(vector, row);
      overflows = overflows || !number;
      result.data<std::int64_t>()[row] = number.value_or(0);
    }
  });
  if (overflows) return out_of_range(to.value.kind);
  return out;
}

}  // namespace braid::exec
