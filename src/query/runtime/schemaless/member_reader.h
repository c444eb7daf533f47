// SPDX-License-Identifier: Apache-2.0
// Reads one property of many stored rows of a schemaless table through its member column.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/runtime/graph/graph_view.h"
#include "query/runtime/schemaless/member_column.h"

namespace braid::runtime {

class MemberReader {
 public:
  /// Requires: the table is numbered.
  MemberReader(GraphView& graph, TableReader& table, std::string_view name);

  /// Requires: the statement has changed nothing. The caller records the reads.
  Result<Column> read(const Column& elements);

 private:
  /// The values so far. They are packed while all have one packed type.
  class Output;

  /// Null if the row must be read singly.
  const exec::MemberChunk* chunk_of(table::RowNumber row, std::uint32_t reads);
  Status read_sequence(const Column& elements, Output& out);
  Status read_scattered(const Column& elements, Output& out);
  Status read_single(Element element, std::size_t at, Output& out);

  GraphView& graph_;
  TableReader& table_;
  const table::NumberedRows& rows_;
  const std::string name_;
  exec::MemberCache& cache_;
  const std::shared_ptr<exec::MemberColumn> column_;
};

}  // namespace braid::runtime
