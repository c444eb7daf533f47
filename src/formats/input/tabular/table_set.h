// SPDX-License-Identifier: Apache-2.0
// A file that holds several tables: a database, a workbook, or a graph's nodes and edges.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

struct ForeignKey {
  std::vector<std::string> columns;
  std::string table;
  /// One column of `table` for each of `columns`.
  std::vector<std::string> referenced;
};

struct TableInfo {
  /// The value of InputOptions::table that selects it. A graph has "nodes", and then "edges".
  std::string name;
  /// Stands for the file name in messages and in finding the type, as in "shop.db/orders".
  std::string source_name;
  /// As the file declares them. Names are spelled as in `name` and Column::name.
  std::vector<std::string> primary_key = {};
  std::vector<ForeignKey> foreign_keys = {};
  /// Of a table of edges, if the file says the same for all of them.
  std::optional<bool> is_undirected = {};
};

class TableSet {
 public:
  TableSet() = default;
  TableSet(const TableSet&) = delete;
  TableSet& operator=(const TableSet&) = delete;
  virtual ~TableSet() = default;

  /// In the order in which to load them. The caller selects by InputOptions::table.
  virtual const std::vector<TableInfo>& tables() const = 0;
  /// Each table is opened at most once, in order, and is destroyed before the next is opened.
  virtual Result<std::unique_ptr<TableSource>> open(std::size_t index) = 0;
};

}  // namespace braid::tabular
