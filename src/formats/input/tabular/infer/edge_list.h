// SPDX-License-Identifier: Apache-2.0
// Whether a table looks like edges by itself, whatever the other tables hold.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "formats/input/tabular/infer/survey.h"

namespace braid::tabular::infer {

/// Two columns that may hold endpoints.
struct ColumnPair {
  ColumnSurvey* from = nullptr;
  ColumnSurvey* to = nullptr;
  enum class Names : std::uint8_t {
    kUsual,   ///< source and target; any load knows them
    kPaired,  ///< node_1 and node_2, or sender and recipient
    kAny,     ///< the first columns
  };
  Names names = Names::kAny;
  /// Of triples: the column that names the type of each edge.
  ColumnSurvey* relation = nullptr;
  /// The columns hold different kinds of nodes.
  bool is_bipartite = false;
};

/// The likeliest first.
std::vector<ColumnPair> column_pairs(TypeSurvey& type);
/// The part of the distinct values of the smaller column that the other one has too.
double overlap_of(const ColumnPair& pair);
/// Whether the rows have an identity besides the pair, as nodes have.
bool has_own_key(const Survey& survey, const TypeSurvey& type, const ColumnPair& pair);
bool creates_nodes(const Survey& survey, const TypeSurvey& type);
std::optional<ColumnPair> as_edge_list(const Survey& survey, TypeSurvey& type);

}  // namespace braid::tabular::infer
