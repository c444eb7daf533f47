// SPDX-License-Identifier: Apache-2.0
// The arguments of the procedure gds.graph.project, which have short and long forms.
// Layer: gds. Threads: values.
#pragma once

#include <map>
#include <string>

#include "query/gds/config.h"
#include "query/gds/edge_set_builder.h"

namespace braid::gds {

/// Stands for any label, type or property.
inline constexpr std::string_view kWildcard = "*";

struct PropertySpec {
  /// Its name in the graph.
  std::string source;
  /// For a missing value.
  datum::Datum fallback = {};
  /// Of an edge's property, unless its type decides.
  std::optional<Aggregation> aggregation = {};
  Value shown = {};
};

/// Of a projected label or edge type.
struct ElementSpec {
  /// The label or type in the graph, or kWildcard.
  std::string source;
  std::map<std::string, PropertySpec> properties = {};
  // Of an edge type.
  /// Unset if it is not given.
  std::optional<algebra::Direction> orientation = {};
  std::optional<Aggregation> aggregation = {};
  /// The long form, without its properties and its orientation.
  Value::Object shown = {};
};
using ElementSpecs = std::map<std::string, ElementSpec>;

/// `shared` holds the properties that all of the labels or types get.
Result<ElementSpecs> parse_specs(const datum::Datum& given, const datum::Datum& shared,
                                 bool is_edge, datum::Reservation& memory, datum::Budget& budget);
/// The long form.
Value shown_specs(const ElementSpecs& specs);
/// Nothing for DEFAULT.
std::optional<Aggregation> read_aggregation(Config& config, std::string_view key = "aggregation");
/// Reads NATURAL, REVERSE or UNDIRECTED.
algebra::Direction read_orientation(Config& config);

}  // namespace braid::gds
