// SPDX-License-Identifier: Apache-2.0
// The parts of a statement that may be unable to match: arrows, and comparisons of properties.
// Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/warning.h"
#include "query/datum/functions/library.h"
#include "query/plan/relation.h"

namespace braid::engine {

/// The nodes that have all of the names as labels, or the edges that have one of them as type.
struct ProbedElement {
  bool is_edge = false;
  std::vector<std::string> names = {};

  /// In Cypher: `(x:Person)` or `()-[x:KNOWS]->()`.
  std::string pattern(std::string_view variable = {}) const;
};

struct ArrowProbe {
  ProbedElement source;
  ProbedElement edge;
  ProbedElement target;
  bool is_directed = true;

  std::string pattern() const;
  ArrowProbe reversed() const { return {target, edge, source, is_directed}; }
};

struct ProbedProperty {
  ProbedElement owner;
  std::string name;
  /// It stands for the elements of a list, as on the right of IN.
  bool is_list = false;
};

struct ComparisonProbe {
  ProbedProperty property;
  /// The other operand is a property, or else a value of one of `types`.
  std::optional<ProbedProperty> other = {};
  functions::TypeSet types = 0;
};

struct PatternProbes {
  /// For each edge pattern, the edges that it needs: itself, or the first and last of a path.
  std::vector<std::vector<ArrowProbe>> arrows;
  std::vector<ComparisonProbe> comparisons;
};

/// Leaves out the pattern of a MERGE. `parameters` are those of the statement, or empty.
PatternProbes pattern_probes(const algebra::Statement& statement,
                             std::span<const datum::Datum> parameters);

/// Warns of the edge patterns that the schema of a typed graph rules out.
std::vector<Warning> arrow_warnings(const algebra::Statement& statement,
                                    const schema::Schema& schema);

}  // namespace braid::engine
