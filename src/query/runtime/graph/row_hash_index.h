// SPDX-License-Identifier: Apache-2.0
// A hash index over all rows of a table that follows the changes of a writing statement.
// The read set gets each search, but not the scan that builds the index.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

class RowHashIndex {
 public:
  /// Nothing for a row that the index leaves out. It reads only that row.
  using HashOf = std::function<Result<std::optional<std::uint64_t>>(Element)>;

  RowHashIndex(GraphView& graph, TableReader& table, HashOf hash_of)
      : graph_(graph),
        table_(table),
        changed_(graph.changes().tables[table_position(table.first())]),
        hash_of_(std::move(hash_of)),
        memory_(graph.context().budget) {}

  /// Whether indexes of these tables fit in memory, and cost less than scanning N rows.
  static Result<bool> is_worth_building(GraphView& graph, std::span<const TableId> tables,
                                        double rows_spent);

  /// The first call scans the table. Later ones read the rows that have changed since.
  Status refresh();
  // As of the last refresh(). They may include rows of another hash.
  std::size_t count(std::uint64_t hash) const { return chains_.count(hash); }
  /// Appends the rows, and records a search for these values of these properties, under the
  /// label unless it is empty.
  void find(std::uint64_t hash, std::string_view label, const std::vector<std::string>& properties,
            std::span<const Datum> values, std::vector<Element>& out);

 private:
  Status add_stored_rows();
  Status update(HashChains::Item item, Element row);

  GraphView& graph_;
  TableReader& table_;
  const TableChanges& changed_;
  HashOf hash_of_;
  const table::NumberedRows* stored_ = nullptr;
  std::size_t log_size_ = 0;
  /// A stored row has its row number. A created one has `stored_->end() + Draft::number`.
  HashChains chains_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
