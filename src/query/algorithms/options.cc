// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/options.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"

namespace braid::algorithms {
namespace {

using datum::Datum;
using datum::Type;

/// One entry of the map. Each function stores the value in `out`, or says what was expected.
struct GivenOption {
  std::string_view name;
  const Datum& value;

  Error expected(std::string_view what) const {
    return datum::invalid_argument(fmt::format("the option `{}` must be {}", name, what));
  }
  Status read_names(std::vector<std::string>& out) const {
    for (const Datum& each :
         value.is(Type::list) ? std::span(value.elements()) : std::span(&value, 1)) {
      if (!each.is(Type::string)) return expected("a string or a list of strings");
      out.emplace_back(each.text());
    }
    return Unit{};
  }
  Status read_number(double least, double most, double& out) const {
    out = value.is_number() ? value.as_real() : std::nan("");
    if (out >= least && out <= most) return Unit{};
    return expected(fmt::format("a number from {} to {}", least, most));
  }
  Status read_integer(std::int64_t least, std::uint64_t& out) const {
    if (!value.is(Type::integer) || value.bits() < least)
      return expected(fmt::format("an integer of at least {}", least));
    out = static_cast<std::uint64_t>(value.bits());
    return Unit{};
  }
  Status read_direction(algebra::Direction& out) const {
    const std::string_view text = value.is(Type::string) ? value.text() : "";
    if (text != "out" && text != "in" && text != "both") return expected("'out', 'in' or 'both'");
    out = text == "out" ? algebra::Direction::outgoing : algebra::Direction::incoming;
    if (text == "both") out = algebra::Direction::both;
    return Unit{};
  }
  /// Requires: the name is known.
  Status read(Options& out) const {
    if (name == "labels") return read_names(out.labels.emplace());
    if (name == "types") return read_names(out.types.emplace());
    if (name == "direction") return read_direction(out.direction);
    if (name == "defaultWeight") return read_number(0, kWeightMax, out.default_weight.emplace());
    if (name == "damping") return read_number(0, 0.9999, out.damping);
    if (name == "tolerance") return read_number(1e-15, 1, out.tolerance);
    if (name == "resolution") return read_number(0, 1e6, out.resolution);
    if (name == "maxIterations") return read_integer(1, out.iterations_max);
    if (name == "samples") return read_integer(1, out.samples);
    if (name == "seed") return read_integer(0, out.seed);
    if (name == "weight") {
      if (!value.is(Type::string)) return expected("the name of an edge property, as a string");
      out.weight = value.text();
    } else if (name == "normalized") {
      if (!value.is(Type::boolean)) return expected("true or false");
      out.is_normalized = value.is_true();
    }
    return Unit{};
  }
};

/// The spelling of the documentation.
Result<std::string_view> option_name(const Algorithm& algorithm, std::string_view name) {
  std::vector<std::string_view> known = {"labels", "types"};
  for (const std::string_view option : algorithm.options) {
    if (!option.empty()) known.push_back(option);
    if (option == "weight") known.emplace_back("defaultWeight");
  }
  const auto found = std::ranges::find(known, base::snake_case(name), base::snake_case);
  if (found != known.end()) return *found;
  return base::suggesting(
      datum::invalid_argument(fmt::format("{} has no option `{}`; its options are {}",
                                          algorithm.procedure, name, fmt::join(known, ", "))),
      name, known, std::identity{});
}

}  // namespace

Result<Options> parse_options(const Algorithm& algorithm, const Datum& given) {
  Options options;
  const Kind kind = algorithm.kind;
  if (kind == Kind::louvain || kind == Kind::triangle_count || kind == Kind::core_number)
    options.direction = algebra::Direction::both;
  if (given.is_null()) return options;
  std::set<std::string_view> seen;
  for (const auto& [name, value] : given.entries()) {
    const Result<std::string_view> known = option_name(algorithm, name);
    if (!known) return known.error().with("option", name);
    if (value.is_null()) continue;
    const Status status =
        seen.insert(*known).second
            ? GivenOption{*known, value}.read(options)
            : Status(datum::invalid_argument("the option is given in two spellings"));
    if (!status) return status.error().with("option", name);
  }
  if (options.default_weight && !options.weight) {
    return datum::invalid_argument("the option `defaultWeight` requires the option `weight`")
        .with("option", "defaultWeight");
  }
  return options;
}

}  // namespace braid::algorithms
