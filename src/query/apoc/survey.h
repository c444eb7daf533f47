// SPDX-License-Identifier: Apache-2.0
// The labels, edge types and properties of the rows that a statement can see and its options
// select. Layer: apoc. Threads: one.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "query/apoc/routine.h"
#include "storage/index/census.h"

namespace braid::apoc {

using index::Population;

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
  enum class Scope : std::uint8_t {
    kNodes,        ///< `label_sets` and `labels`
    kEdgeTypes,    ///< `edge_types`, without options
    kConnections,  ///< `connections`, in which an edge counts whatever the labels of its target
    kGraph,        ///< all members
  };
  /// `config` may be null, or have the options that select labels and edge types.
  static Result<Survey> take(Routine& call, const Datum& config, Scope scope = Scope::kGraph);

  std::map<Names, Population> label_sets;
  std::map<std::string, Population> labels;
  std::map<std::string, Population> edge_types;
  /// By type, and the labels of the source and the target.
  std::map<std::tuple<std::string, Names, Names>, Population> connections;
  /// By label and edge type.
  std::map<std::pair<std::string, std::string>, Incidence> incidences;
};

}  // namespace braid::apoc
