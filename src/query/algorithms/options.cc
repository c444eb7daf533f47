// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/options.h"

#include <algorithm>
#include <array>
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
    std::ranges::sort(out);
    out.erase(std::ranges::unique(out).begin(), out.end());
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
  Status read_direction(Options& out) const {
    const std::string_view text = value.is(Type::string) ? value.text() : "";
    if (text != "out" && text != "in" && text != "both") return expected("'out', 'in' or 'both'");
    out.direction = text == "out" ? algebra::Direction::outgoing : algebra::Direction::incoming;
    if (text == "both") out.direction = algebra::Direction::both;
    out.is_direction_fixed = true;
    return Unit{};
  }
  Status read_property(std::string_view owner, std::optional<std::string>& out) const {
    if (!value.is(Type::string))
      return expected(fmt::format("the name of {} property, as a string", owner));
    out = value.text();
    return Unit{};
  }
  Status read_flag(bool& out) const {
    if (!value.is(Type::boolean)) return expected("true or false");
    out = value.is_true();
    return Unit{};
  }
  /// Requires: the name is known.
  Status read(Options& out) const {
    if (name == "labels") return read_names(out.labels.emplace());
    if (name == "types") return read_names(out.types.emplace());
    if (name == "direction") return read_direction(out);
    if (name == "defaultWeight") return read_number(0, kWeightMax, out.default_weight.emplace());
    if (name == "damping") return read_number(0, 0.9999, out.damping);
    if (name == "tolerance") return read_number(1e-15, 1, out.tolerance);
    if (name == "resolution") return read_number(0, 1e6, out.resolution);
    if (name == "maxIterations") return read_integer(1, out.iterations_max);
    if (name == "samples") return read_integer(1, out.samples);
    if (name == "seed") return read_integer(0, out.seed);
    if (name == "maxLevels") return read_integer(1, out.levels_max);
    if (name == "topK") return read_integer(1, out.top_k);
    if (name == "cutoff") return read_number(0, 1, out.cutoff);
    if (name == "weight") return read_property("an edge", out.weight);
    if (name == "property") return read_property("a node", out.property);
    if (name == "normalized") return read_flag(out.is_normalized);
    if (name == "synchronous") return read_flag(out.is_synchronous);
    if (name == "directed") return read_flag(out.is_directed);
    if (name == "metric") {
      out.measure = measure_named(value.is(Type::string) ? value.text() : "");
      if (!out.measure) return expected("'jaccard', 'overlap', 'cosine', 'euclidean' or 'pearson'");
    } else if (name == "sources") {
      out.sources = value.is(Type::list) ? value : Datum::list({value});
    }
    return Unit{};
  }
};

/// The spelling of the documentation.
Result<std::string_view> option_name(const Algorithm& algorithm, std::string_view name) {
  std::vector<std::string_view> known = {"labels"};
  if (algorithm.kind != Kind::nearest_neighbors) known.emplace_back("types");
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

Options default_options(Kind kind) {
  Options options;
  if (kind == Kind::louvain || kind == Kind::leiden || kind == Kind::triangle_count ||
      kind == Kind::clustering || kind == Kind::core_number || kind == Kind::label_propagation)
    options.direction = algebra::Direction::both;
  options.is_direction_fixed =
      options.direction == algebra::Direction::both || kind == Kind::weak_components;
  if (kind == Kind::leiden) {
    options.levels_max = 10;
    options.gain_min = 1e-4;
  }
  if (kind == Kind::label_propagation) options.iterations_max = 10;
  if (kind == Kind::node_similarity) options.cutoff = kPositiveCutoff;
  return options;
}

Status check_combination(Kind kind, const Options& options) {
  const auto refusal = [](const char* option, const char* message) {
    return datum::invalid_argument(message).with("option", option);
  };
  if (options.default_weight && !options.weight)
    return refusal("defaultWeight", "the option `defaultWeight` requires the option `weight`");
  if (kind == Kind::nearest_neighbors && !options.property)
    return refusal("property", "algo.knn requires the option `property`, such as 'embedding'");
  if (kind == Kind::node_similarity && options.measure > Measure::cosine)
    return refusal("metric", "the option `metric` must be 'jaccard', 'overlap' or 'cosine'");
  return Unit{};
}

}  // namespace

std::optional<Measure> measure_named(std::string_view name) {
  constexpr std::array<std::string_view, 5> kNames = {"jaccard", "overlap", "cosine", "euclidean",
                                                      "pearson"};
  const auto* const found = std::ranges::find(kNames, base::lower_case(name));
  if (found == kNames.end()) return std::nullopt;
  return static_cast<Measure>(found - kNames.begin());
}

Result<WeightedSource> weighted_source(const Datum& entry, std::string_view option) {
  if (!entry.is(Type::list)) return WeightedSource{entry};
  const std::span<const Datum> pair = entry.elements();
  const double weight = pair.size() == 2 && pair[1].is_number() ? pair[1].as_real() : -1;
  if (weight >= 0 && weight <= kWeightMax) return WeightedSource{pair[0], weight};
  return datum::invalid_argument(
             fmt::format("each entry of `{}` must be a node, or [node, weight] with a weight "
                         "from 0 to {}",
                         option, kWeightMax))
      .with("option", std::string(option));
}

Result<Options> parse_options(const Algorithm& algorithm, const Datum& given) {
  Options options = default_options(algorithm.kind);
  std::set<std::string_view> seen;
  const Datum::Map none;
  for (const auto& [name, value] : given.is_null() ? none : given.entries()) {
    const Result<std::string_view> known = option_name(algorithm, name);
    if (!known) return known.error().with("option", name);
    if (value.is_null()) continue;
    const Status status =
        seen.insert(*known).second
            ? GivenOption{*known, value}.read(options)
            : Status(datum::invalid_argument("the option is given in two spellings"));
    if (!status) return status.error().with("option", name);
  }
  BRAID_TRY(check_combination(algorithm.kind, options));
  return options;
}

}  // namespace braid::algorithms
