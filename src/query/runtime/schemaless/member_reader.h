// SPDX-License-Identifier: Apache-2.0
// Reads one property of many stored rows of a schemaless table from the arrays of their batches.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "query/runtime/graph/graph_view.h"
#include "query/runtime/schemaless/member_block.h"

namespace braid::runtime {

class MemberReader {
 public:
  /// Requires: the table is numbered.
  MemberReader(GraphView& graph, TableReader& table, std::string_view name);

  /// Requires: the statement has changed nothing. The caller records the reads.
  Result<Column> read(const Column& elements, Wanted wanted);

 private:
  /// The values so far. They are packed while all have one packed type.
  class Output;

  /// Null if the row must be read singly. Requires: a row of the fragments.
  Result<const MemberBlock*> block_of(table::RowNumber row, std::size_t reads);
  const MemberBlock*& recent_block(table::RowNumber row);
  Status read_sequence(const Column& elements, Output& out);
  Status read_scattered(const Column& elements, Output& out);
  Status read_single(Element element, std::size_t at, Output& out);

  GraphView& graph_;
  TableReader& table_;
  const table::NumberedRows& rows_;
  const std::string name_;
  /// By their first rows.
  std::map<table::RowNumber, MemberBlock> blocks_;
  /// By a part of the row's number. An entry may be null, or a block of other rows.
  std::vector<const MemberBlock*> recent_;
};

}  // namespace braid::runtime
