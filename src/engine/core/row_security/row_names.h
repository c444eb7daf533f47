// SPDX-License-Identifier: Apache-2.0
// Follows which labels, edge types and properties the rows of a schemaless graph have had, on any
// branch. It reads each row once, and stops when it has found all the names that it looks for.
// Layer: core. Threads: one at a time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "braid/graph.h"
#include "storage/schema/catalog.h"

namespace braid::engine {

/// The names of properties, by label or edge type.
using NamesByLabel = std::map<std::string, std::set<std::string>, std::less<>>;

struct RowNames {
  /// The names that no row has had so far. A label stays while one of its properties does.
  NamesByLabel missing = {};
  /// Complete while a name is missing, but with properties only for the labels that miss one.
  NamesByLabel found = {};
  std::size_t found_count = 0;
  /// Of `main`.
  std::shared_ptr<const schema::Catalog> catalog = {};
  Position read_up_to = {};
};

/// Adds what was committed since the last call.
Status update_row_names(const Graph& graph, RowNames& names);

}  // namespace braid::engine
