// SPDX-License-Identifier: Apache-2.0
// The functions of Neo4j's Graph Data Science library that read neither a graph nor a projection.
#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

#include <fmt/format.h>

#include "query/datum/functions/gds_version.h"
#include "query/datum/functions/measures.h"
#include "query/datum/functions/registry.h"

namespace braid::functions {
namespace {

using Numbers = std::vector<double>;

/// In a set, a null is left out. In a vector, it is 0.
Result<Numbers> numbers_of(const Call& call, std::size_t argument, bool is_set) {
  BRAID_TRY(call.check_elements(argument, kNumber | type_set(Type::null)));
  Numbers out;
  for (const Datum& each : call.list(argument)) {
    if (!is_set) {
      out.push_back(each.is_null() ? 0 : each.as_real());
    } else if (!each.is_null() && !std::isnan(each.as_real())) {
      out.push_back(each.as_real());
    }
  }
  if (is_set) std::ranges::sort(out);
  return out;
}

void add_gds_measure(Registry& registry, std::string_view name, bool is_set,
                     double (*measure)(Numbers& left, Numbers& right)) {
  const auto compute = [is_set, measure](const Call& call) -> Result<Datum> {
    BRAID_ASSIGN(Numbers left, numbers_of(call, 0, is_set));
    BRAID_ASSIGN(Numbers right, numbers_of(call, 1, is_set));
    if (!is_set && (left.empty() || left.size() != right.size())) {
      return datum::invalid_argument(
          fmt::format("{} expects lists of the same positive length, but got {} and {} numbers",
                      call.label, left.size(), right.size()));
    }
    return Datum::real(measure(left, right));
  };
  registry.scalar(name, {kList, kList}, kReal, compute, kDeep);
}

double cosine_of(Numbers& left, Numbers& right) {
  const double lengths = std::sqrt(dot(left, left) * dot(right, right));
  return lengths == 0 ? 0 : std::clamp(dot(left, right) / lengths, -1.0, 1.0);
}

}  // namespace

void add_gds_values(Registry& registry) {
  add_gds_measure(registry, "gds.similarity.jaccard", true,
                  [](Numbers& left, Numbers& right) { return jaccard<double>(left, right); });
  add_gds_measure(registry, "gds.similarity.overlap", true,
                  [](Numbers& left, Numbers& right) { return overlap<double>(left, right); });
  add_gds_measure(registry, "gds.similarity.cosine", false, cosine_of);
  add_gds_measure(registry, "gds.similarity.pearson", false, [](Numbers& left, Numbers& right) {
    center(left);
    center(right);
    return cosine_of(left, right);
  });
  add_gds_measure(registry, "gds.similarity.euclideanDistance", false,
                  [](Numbers& left, Numbers& right) { return euclidean_distance(left, right); });
  add_gds_measure(registry, "gds.similarity.euclidean", false, [](Numbers& left, Numbers& right) {
    return 1 / (1 + euclidean_distance(left, right));
  });
  const auto constant = [](auto make) {
    return [make](const Call&) -> Result<Datum> { return make(); };
  };
  using Limits = std::numeric_limits<double>;
  registry.scalar("gds.util.NaN", {}, kReal,
                  constant([] { return Datum::real(Limits::quiet_NaN()); }));
  registry.scalar("gds.util.infinity", {}, kReal,
                  constant([] { return Datum::real(Limits::infinity()); }));
  registry.scalar("gds.version", {}, kString, constant([] { return Datum::view(kGdsVersion); }));
  registry.scalar("gds.isLicensed", {}, kBoolean, constant([] { return Datum::boolean(false); }));
  for (const bool wants_finite : {true, false}) {
    const auto test = [wants_finite](const Call& call) -> Result<Datum> {
      return Datum::boolean((call.has(0) && std::isfinite(call[0].as_real())) == wants_finite);
    };
    registry.scalar(wants_finite ? "gds.util.isFinite" : "gds.util.isInfinite", {kNumber}, kBoolean,
                    test, {.takes_null = true});
  }
}

}  // namespace braid::functions
