// SPDX-License-Identifier: Apache-2.0
// Counts the labels, edge types and properties of all rows that a statement can see.
// Layer: apoc. Threads: one.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "query/apoc/routine.h"

namespace braid::apoc {

/// A group of nodes or edges.
struct Population {
  /// How many values have each type. The second type is that of the elements of a list.
  using Types = std::map<std::pair<Type, Type>, std::int64_t>;

  std::int64_t count = 0;
  /// The smallest id. Generated ids ascend with the time of creation.
  std::string first_id;
  std::map<std::string, Types> properties;
};

/// The edges of one type at the nodes with one label.
struct Incidence {
  std::int64_t outgoing = 0;
  std::int64_t incoming = 0;
  /// The labels at the other ends.
  std::set<std::string> targets;
  std::set<std::string> sources;
  // Of the nodes with an outgoing edge.
  std::int64_t starts = 0;
  std::int64_t incoming_at_starts = 0;
  bool has_several = false;
};

struct Survey {
  /// `config` may be null, or have the options that select labels and edge types.
  /// Without `filters_targets`, an edge counts whatever the labels of its target.
  static Result<Survey> take(Routine& call, const Datum& config, bool reads_properties,
                             bool filters_targets = true);

  std::map<Names, Population> label_sets;
  std::map<std::string, Population> labels;
  std::map<std::string, Population> edge_types;
  /// By type, and the labels of the source and the target.
  std::map<std::tuple<std::string, Names, Names>, Population> connections;
  /// By label and edge type.
  std::map<std::pair<std::string, std::string>, Incidence> incidences;
};

}  // namespace braid::apoc
