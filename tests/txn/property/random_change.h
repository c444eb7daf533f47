// SPDX-License-Identifier: Apache-2.0
// Random schemas, and changes that often, but not always, fit what is there.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "support/sim_time.h"
#include "txn/property/model.h"

namespace braid::model {

Schema random_schema(env::Xoshiro256& chance);

/// Draws from `chance`; schema and graph outlive it.
class RandomChange {
 public:
  RandomChange(env::Xoshiro256& chance, const Schema& schema, const Graph& graph)
      : chance_(chance), schema_(schema), graph_(graph) {}

  /// Some rows with the edges that their types ask for; each `has_all` gives every property.
  std::vector<NewRow> rows(std::size_t count, bool has_all);
  /// All rows of the graph, or of one type, as they are.
  std::vector<NewRow> copy();
  std::vector<Statement> statements();

 private:
  Cell cell(const Property& property);
  NewRow row(std::size_t type, bool has_all);
  /// The id of a node, preferably one of `made_` or of the graph.
  std::string node(std::size_t type);
  void add_needed_edges(const NewRow& node, std::vector<NewRow>& rows);
  void note_made(const NewRow& row);
  Statement insertion(NewRow row);
  Statement update();
  Statement removal();
  Expression expression(std::size_t type, std::size_t property);
  Condition condition(std::size_t type, std::size_t depth);
  /// That of one row that is there, by its key or id.
  Condition meant_by_key(std::size_t type);
  Condition leaf(std::size_t type);

  env::Xoshiro256& chance_;
  const Schema& schema_;
  const Graph& graph_;
  /// Nodes of the change that is being made: type and id.
  std::vector<std::pair<std::size_t, std::string>> made_;
};

}  // namespace braid::model
