// SPDX-License-Identifier: Apache-2.0
// vector.similarity.*, and the conversion that db.create.set*VectorProperty applies.
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <optional>

#include <fmt/format.h>

#include "query/datum/convert.h"
#include "query/datum/functions/registry.h"
#include "storage/schema/search_annotations.h"
#include "storage/search/distance.h"

namespace braid::functions {
namespace {

bool is_f32_coordinate(const Datum& value) {
  return value.is_number() &&
         std::abs(value.as_real()) <= double{std::numeric_limits<float>::max()};
}

Error invalid_similarity(const Call& call, std::string_view expected) {
  return datum::invalid_argument(fmt::format("{} expects {}", call.label, expected));
}

/// The coordinates of a list, perhaps in `scratch`. An element that is not a number becomes NaN.
columnar::FloatSpan coordinates_of(const Datum& list, Value::Vector& scratch) {
  if (const auto floats = list.as_floats()) return *floats;
  scratch.clear();
  for (const Datum& each : list.elements())
    scratch.push_back(is_f32_coordinate(each) ? static_cast<float>(each.as_real()) : NAN);
  return columnar::FloatSpan(std::span<const float>(scratch));
}

/// Like an index, it rounds the coordinates and the result to F32. Nothing if they are invalid.
template <schema::Metric kMetric>
std::optional<double> similarity_of(const columnar::FloatSpan& left,
                                    const columnar::FloatSpan& right) {
  if (left.size() == 0 || left.size() != right.size()) return std::nullopt;
  const search::WideSums sums = search::wide_sums(kMetric, left, right);
  const double norms = std::sqrt(sums.left_squares * sums.right_squares);
  constexpr bool kIsCosine = kMetric == schema::Metric::cosine;
  if (!std::isfinite(sums.product + norms) || (kIsCosine && norms == 0)) return std::nullopt;
  const double score =
      kIsCosine ? std::clamp((1 + (sums.product / norms)) / 2, 0.0, 1.0) : 1 / (1 + sums.product);
  return double{static_cast<float>(score)};
}

template <schema::Metric kMetric>
Result<Datum> vector_similarity(const Call& call) {
  const Datum& left = call[0];
  const Datum& right = call[1];
  BRAID_TRY(call.budget().step(left.size() / 8));
  std::array<Value::Vector, 2> scratch;
  const auto score =
      similarity_of<kMetric>(coordinates_of(left, scratch[0]), coordinates_of(right, scratch[1]));
  if (score) return Datum::real(*score);
  if (left.size() == 0 || left.size() != right.size()) {
    return invalid_similarity(
        call, fmt::format("vectors of the same positive length, but got {} and {} numbers",
                          left.size(), right.size()));
  }
  for (std::size_t i = 0; i < left.size(); ++i) {
    if (!is_f32_coordinate(left.element(i)) || !is_f32_coordinate(right.element(i)))
      return invalid_similarity(call,
                                fmt::format("finite F32 numbers, but element {} is not one", i));
  }
  return invalid_similarity(call, "vectors that are not zero");
}

/// Compares many vectors with one, which it rounds once. It leaves any error to the rows.
template <schema::Metric kMetric>
std::optional<Column> similarity_kernel(Columns arguments, std::size_t rows,
                                        TextBuilder& /*texts*/) {
  const bool is_first_fixed = arguments[0]->is_constant();
  const Column& many = *arguments[is_first_fixed ? 1 : 0];
  const Datum one = constant_argument(*arguments[is_first_fixed ? 0 : 1], Type::list);
  if (one.is_null() || many.is_packed() || many.is_constant()) return std::nullopt;
  Value::Vector scratch;
  const Value::Vector query = coordinates_of(one, scratch).singles();
  Column out;
  for (const Datum& vector : many.datums().first(rows)) {
    std::optional<double> score;
    if (const auto floats = vector.as_floats())
      score = similarity_of<kMetric>(*floats, columnar::FloatSpan(std::span(query)));
    if (!score && !vector.is_null()) return std::nullopt;
    out.push_back(score ? Datum::real(*score) : Datum());
  }
  return out;
}

/// The numbers that a Vector property would return.
Result<Datum> vector_to_store(const Call& call) {
  Value::Vector scratch;
  const Value::Vector singles =
      call[0].is_null() ? Value::Vector() : coordinates_of(call[0], scratch).singles();
  if (singles.empty() || !columnar::FloatSpan(std::span(singles)).is_finite()) {
    return datum::invalid_argument(
        "a vector must be a list of one or more finite F32 numbers; use SET or "
        "REMOVE for other values");
  }
  BRAID_TRY(call.budget().step(singles.size()));
  return datum::from_value(singles);
}

}  // namespace

void add_similarity(Registry& registry) {
  using enum schema::Metric;
  registry.scalar("vector.similarity.cosine", {kList, kList}, kReal, vector_similarity<cosine>,
                  {.kernel = similarity_kernel<cosine>});
  registry.scalar("vector.similarity.euclidean", {kList, kList}, kReal, vector_similarity<l2>,
                  {.kernel = similarity_kernel<l2>});
  registry.scalar("to vector", {kList}, kList, vector_to_store,
                  {.takes_null = true, .is_operator = true});
}

}  // namespace braid::functions
