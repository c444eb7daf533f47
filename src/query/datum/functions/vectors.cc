// SPDX-License-Identifier: Apache-2.0
// vector() and its measures. A vector is a list of numbers, as the value of a Vector property is.
#include <cmath>

#include <fmt/format.h>

#include "query/datum/convert.h"
#include "query/datum/functions/json_text.h"
#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

Status check_coordinates(const Call& call, const Datum& vector) {
  if (!vector.is(Type::list)) return wrong_type(call.label, "a List of numbers", vector);
  for (const Datum& each : vector.elements()) {
    if (!each.is_number()) return wrong_type(call.label, "numbers as coordinates", each);
    if (!std::isfinite(each.as_real()))
      return temporal::invalid("the coordinates of a vector must be finite");
  }
  return call.budget().step(vector.elements().size());
}

/// Null if it is out of range.
Datum as_coordinate(const Datum& number, bool is_integer, unsigned bits) {
  const double real = number.as_real();
  if (!is_integer && bits == 64) return Datum::real(real);
  if (!is_integer) {
    constexpr double kRoundsToInfinity = 0x1.ffffffp127;
    if (std::abs(real) >= kRoundsToInfinity) return {};
    return Datum::real(double{static_cast<float>(real)});
  }
  if (std::abs(real) > 0x1p64) return {};
  const Wide whole = number.is(Type::real) ? static_cast<Wide>(real) : wide_of(number);
  const Wide end = Wide{1} << (bits - 1);
  return whole >= -end && whole < end ? Datum::integer(static_cast<std::int64_t>(whole)) : Datum();
}

Result<Datum> construct_vector(const Call& call) {
  constexpr std::int64_t kDimensionMax = 4096;
  const std::string_view type = call[2].text();
  const bool is_integer = type.starts_with("INT");  // the parser has checked the name
  unsigned bits = 8;
  while (bits < 64 && !type.ends_with(std::to_string(bits))) bits *= 2;
  BRAID_TRY(temporal::check_range("the dimension", clamped(call[1]), 1, kDimensionMax));
  BRAID_ASSIGN(const Datum given,
               call[0].is(Type::string) ? from_json(call[0].text(), call.budget()) : call[0]);
  BRAID_TRY(check_coordinates(call, given));
  if (std::ssize(given.elements()) != call[1].bits()) {
    return temporal::invalid(fmt::format("the vector needs {} coordinates, but has {}",
                                         call[1].bits(), given.elements().size()));
  }
  Datum::List out;
  for (const Datum& number : given.elements()) {
    if (out.emplace_back(as_coordinate(number, is_integer, bits)).is_null())
      return temporal::out_of_range(
          fmt::format("{} does not fit into {}; use a wider type", scalar_text(number), type));
  }
  return Datum::list(std::move(out));
}

/// Of `term(a, b)` for each dimension. Without a second vector, `b` is 0.
template <class Term>
double sum_over_dimensions(const Call& call, const Term& term) {
  double sum = 0;
  for (std::size_t i = 0; i < call[0].elements().size(); ++i)
    sum +=
        term(call[0].elements()[i].as_real(), call.size == 3 ? call[1].elements()[i].as_real() : 0);
  return sum;
}

/// A norm is the distance from the origin.
Result<Datum> measure_vectors(const Call& call) {
  const Datum& other = call[call.size - 2];
  BRAID_TRY(check_coordinates(call, call[0]));
  BRAID_TRY(check_coordinates(call, other));
  if (call[0].elements().size() != other.elements().size())
    return temporal::invalid("both vectors must have the same dimension");
  const std::string_view metric = call[call.size - 1].text();
  const auto sum = [&call](const auto& term) { return sum_over_dimensions(call, term); };
  const auto square = [](double a, double b) { return (a - b) * (a - b); };
  if (metric == "EUCLIDEAN") return Datum::real(std::sqrt(sum(square)));
  if (metric == "MANHATTAN")
    return Datum::real(sum([](double a, double b) { return std::abs(a - b); }));
  if (call.size == 2) return temporal::invalid("the metric must be EUCLIDEAN or MANHATTAN");
  if (metric == "EUCLIDEAN_SQUARED") return Datum::real(sum(square));
  if (metric == "HAMMING") return Datum::real(sum(std::not_equal_to<>()));
  if (metric == "DOT") return Datum::real(0 - sum(std::multiplies<>()));
  if (metric != "COSINE")
    return temporal::invalid(
        "the metric must be EUCLIDEAN, EUCLIDEAN_SQUARED, MANHATTAN, COSINE, DOT or HAMMING");
  const double lengths = std::sqrt(sum([](double a, double) { return a * a; }) *
                                   sum([](double, double b) { return b * b; }));
  if (!std::isnormal(lengths))
    return temporal::invalid("COSINE needs vectors of a finite length above zero");
  return Datum::real(1 - sum(std::multiplies<>()) / lengths);
}

Result<Datum> count_dimensions(const Call& call) {
  BRAID_TRY(check_coordinates(call, call[0]));
  return Datum::integer(std::ssize(call[0].elements()));
}

}  // namespace

void add_vectors(Registry& registry) {
  registry.scalar("vector", {kList | kString, kInteger, kString}, kList, construct_vector);
  registry.scalar("vector_dimension_count", {kList}, kInteger, count_dimensions);
  registry.scalar("vector_distance", {kList, kList, kString}, kReal, measure_vectors);
  registry.scalar("vector_norm", {kList, kString}, kReal, measure_vectors);
}

}  // namespace braid::functions
