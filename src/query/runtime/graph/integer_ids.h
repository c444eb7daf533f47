// SPDX-License-Identifier: Apache-2.0
// Finds the nodes and edges that a statement sees by their integer ids, which are hashes.
// Layer: runtime. Threads: one, that of the statement itself.
#pragma once

#include <map>
#include <vector>

#include "query/runtime/graph/graph_view.h"
#include "query/runtime/integer_id_index.h"

namespace braid::runtime {

class IntegerIds {
 public:
  explicit IntegerIds(GraphView& graph) : graph_(graph) {}

  /// Appends the rows of the table at this position whose id equals the value.
  Status find(std::size_t table, const Datum& id, std::vector<Element>& out);
  /// The one node or edge with this id. `type_error` if there is none, or more than one.
  Result<Element> resolve(Type type, const Datum& id);
  /// `type_error` {reason: AmbiguousId} if another row has the id of this node or edge.
  Status check_unique(const Datum& element, bool in_own_table);

 private:
  struct Table {
    exec::IntegerIdIndex::Pointer stored;
    /// By Draft::number, as of `log_size` in TableChanges::log.
    HashChains created;
    std::size_t log_size = 0;
  };

  // These two add nothing to the read set.
  Status append(std::size_t position, std::int64_t id, std::vector<Element>& out);
  Result<std::vector<Element>> in_all_tables(Type type, std::int64_t id);

  GraphView& graph_;
  std::map<std::size_t, Table> tables_;
};

}  // namespace braid::runtime
