// SPDX-License-Identifier: Apache-2.0
// Converts the cells of a table's rows to schemaless nodes and edges.
// Layer: input. Threads: any, each with its own chunk.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/input_mapper.h"

namespace braid::tabular {

struct SchemalessTable {
  std::string file;
  TableHeader header;
  /// From --type: a label of every node.
  std::string given_name;
  /// The label or edge type of rows that have none.
  std::string default_name;
  /// The column with each row's id.
  std::size_t id = kNoColumn;
  /// In an export: the column with all properties.
  std::size_t document = kNoColumn;
  /// The columns that hold properties, sorted by name.
  std::vector<std::size_t> properties;
  /// For each column: the type of its text cells, unless the sample had none.
  std::vector<std::optional<columnar::PropertyType>> types;
  /// The columns that the user has made booleans in the plan, so that "yes" is true.
  std::set<std::size_t> declared_booleans;
  /// The columns that hold numbers or times, by the plan or the stored rows, and so take no text.
  std::set<std::size_t> planned;
  /// The columns in which the strings of any format are read like the fields of CSV.
  std::set<std::size_t> converted;
  /// May be null.
  Units* units = nullptr;
};

Status map_schemaless_rows(const schema::Schema& schema, const SchemalessTable& table, Chunk& chunk,
                           const MappedRows& out, load::Warnings& warnings);

}  // namespace braid::tabular
