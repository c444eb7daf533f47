// SPDX-License-Identifier: Apache-2.0
// Converts the endpoint cells of an edge to node ids, and selects the edge's table.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "formats/input/tabular/mapping/typed_rows.h"
#include "formats/input/value_reader.h"

namespace braid::tabular {

class EndpointReader {
 public:
  EndpointReader(const schema::Schema& schema, const schema::EdgeType& edge,
                 const TypedTable& table, const Columns& columns, ImportIds& ids,
                 load::Warnings& warnings);

  /// Sets `from`, `to`, `edge_type` and `unknown_endpoints`. An error concerns only this row.
  std::optional<Error> read(const Row& row, load::LoadRow& out);
  /// Sets the sources and targets of all rows of a chunk, which has these cells. Returns false
  /// unless the cells are the ids themselves, and all rows belong to the table of the first.
  bool take(std::span<const table::CellColumn> cells, table::ColumnRows& out) const;

 private:
  using Problem = std::optional<load::ValueProblem>;

  struct Side {
    std::size_t column = 0;
    std::size_t type_column = kNoColumn;
    /// The node types that the endpoint may have.
    std::vector<const schema::NodeType*> types = {};
    /// An integer in its plain form is the node's id.
    bool keeps_integers = true;
    bool has_other_spellings = false;
    /// Those of `types` whose key has a guessed type.
    std::vector<const schema::NodeType*> guessed = {};
    bool is_translated = false;
    /// In the current row; nullptr if the load must look the id up.
    const schema::NodeType* type = nullptr;
    /// In the current row: the value fits several nodes.
    bool is_ambiguous = false;
  };

  Side make_side(bool is_from) const;
  Problem read_side(Side& side, const Row& row, std::string& id);
  Problem translate(Side& side, const Row& row, std::string& id);
  Problem convert(const Side& side, const schema::NodeType& type, const Row& row, std::string& id);
  const schema::EdgeType* find_table() const;
  Error wrong_pair(const Row& row) const;

  const schema::Schema& schema_;
  const schema::EdgeType& edge_;
  const TypedTable& table_;
  const Columns& columns_;
  ImportIds& ids_;
  load::Warnings& warnings_;
  std::array<Side, 2> sides_;
  std::string buffer_;
};

}  // namespace braid::tabular
