// SPDX-License-Identifier: Apache-2.0
// What a load in pieces does with each table that it writes or depends on.
// Layer: load. Threads: immutable once it is made.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/row_cursor.h"
#include "txn/load/load_pieces.h"

namespace braid::write {

struct TablePlan {
  static constexpr std::size_t kPrefixBytes = 4;
  struct Block {
    std::size_t index = 0;
    /// Of this table.
    std::size_t rows = 0;
  };

  /// The sort key of a row: `number`, then the id.
  void make_key(std::string_view id, std::string& key) const;

  const schema::RecordType* type = nullptr;
  /// Its index in LoadPlan::by_number. Numbers ascend with the ids of the tables.
  std::uint32_t number = 0;

  std::vector<Block> blocks;
  std::uint64_t rows = 0;
  /// The rows that have a key or a given id.
  std::uint64_t named_rows = 0;
  std::uint64_t packed_bytes = 0;
  /// False if the rows are read from `blocks`, in which their generated ids ascend.
  bool needs_sort = false;

  /// Empty if no step needs the stored rows.
  table::TableParts stored;
  bool is_overwritten = false;
  table::OverwrittenLabels overwritten_labels;

  /// Of nodes: how many endpoints of loaded edges are in this table.
  std::uint64_t references = 0;
  /// Of nodes: the edge types with a @card that leave them, each by its first table.
  std::vector<const schema::EdgeType*> limited_edges;

  /// A replace may move stored edges from this table to another one of their type.
  bool may_lose_edges = false;
  /// All rows of the load are table::DerivedEdges, so an overwrite only checks the stored ones.
  bool keeps_rows = true;

  /// Null for nodes.
  const schema::EdgeType* edge = nullptr;
  const TablePlan* sources = nullptr;
  const TablePlan* targets = nullptr;
  /// The entry of `sources->limited_edges` that these edges count towards, or null.
  const schema::EdgeType* counted_as = nullptr;
};

struct LoadPlan {
  /// Fills in the members below `image`.
  Status make();
  const TablePlan* find(TableId table) const;
  /// Runs the tasks on the load's threads, and returns the error of the first that has failed.
  Status run(std::size_t count, const std::function<Status(std::size_t)>& task) const;

  const LoadRows& rows;
  const PieceOptions& options;
  const table::Image& image;
  std::map<TableId, TablePlan> tables = {};
  std::vector<const TablePlan*> by_number = {};
  /// Whether the footprint lists keys. Otherwise it lists all of `tables`.
  bool has_keys = false;
};

}  // namespace braid::write
