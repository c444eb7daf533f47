// SPDX-License-Identifier: Apache-2.0
// vector.similarity.*, and the conversion that db.create.set*VectorProperty applies.
#include <algorithm>
#include <cmath>
#include <limits>

#include <fmt/format.h>

#include "query/datum/convert.h"
#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

bool is_f32_coordinate(const Datum& value) {
  return value.is_number() &&
         std::abs(value.as_real()) <= double{std::numeric_limits<float>::max()};
}

Error invalid_similarity(const Call& call, std::string_view expected) {
  return datum::invalid_argument(fmt::format("{} expects {}", call.label, expected));
}

/// Like an index, it rounds the coordinates and the result to F32.
template <bool kIsCosine>
Result<Datum> vector_similarity(const Call& call) {
  const std::span<const Datum> left = call[0].elements();
  const std::span<const Datum> right = call[1].elements();
  if (left.empty() || left.size() != right.size()) {
    return invalid_similarity(
        call, fmt::format("vectors of the same positive length, but got {} and {} numbers",
                          left.size(), right.size()));
  }
  BRAID_TRY(call.budget().step(left.size() / 8));
  double sum = 0;
  double left_squares = 0;
  double right_squares = 0;
  for (std::size_t i = 0; i < left.size(); ++i) {
    if (!is_f32_coordinate(left[i]) || !is_f32_coordinate(right[i]))
      return invalid_similarity(call,
                                fmt::format("finite F32 numbers, but element {} is not one", i));
    const double x{static_cast<float>(left[i].as_real())};
    const double y{static_cast<float>(right[i].as_real())};
    sum += kIsCosine ? x * y : (x - y) * (x - y);
    left_squares += x * x;
    right_squares += y * y;
  }
  const double norms = std::sqrt(left_squares * right_squares);
  if (kIsCosine && norms == 0) return invalid_similarity(call, "vectors that are not zero");
  const double score = kIsCosine ? std::clamp((1 + sum / norms) / 2, 0.0, 1.0) : 1 / (1 + sum);
  return Datum::real(double{static_cast<float>(score)});
}

/// The numbers that a Vector property would return.
Result<Datum> vector_to_store(const Call& call) {
  if (call[0].is_null() || call[0].elements().empty() ||
      !std::ranges::all_of(call[0].elements(), is_f32_coordinate)) {
    return datum::invalid_argument(
        "a vector must be a list of one or more finite F32 numbers; use SET or "
        "REMOVE for other values");
  }
  BRAID_TRY(call.budget().step(call[0].elements().size()));
  Datum::List out;
  out.reserve(call[0].elements().size());
  for (const Datum& each : call[0].elements())
    out.push_back(
        Datum::real(datum::widen(static_cast<float>(each.as_real()), datum::F32As::decimal)));
  return Datum::list(std::move(out));
}

}  // namespace

void add_similarity(Registry& registry) {
  registry.scalar("vector.similarity.cosine", {kList, kList}, kReal, vector_similarity<true>);
  registry.scalar("vector.similarity.euclidean", {kList, kList}, kReal, vector_similarity<false>);
  registry.scalar("to vector", {kList}, kList, vector_to_store,
                  {.takes_null = true, .is_operator = true});
}

}  // namespace braid::functions
