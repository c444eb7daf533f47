// SPDX-License-Identifier: Apache-2.0
// Tests the labels or edge type of the rows of a schemaless table: row by row at first, and in a
// bitmap once that pays off.
// Layer: runtime. Threads: one.
#pragma once

#include "query/runtime/graph/graph_view.h"
#include "query/runtime/schemaless/lazy_view.h"

namespace braid::runtime {

class LabelReader {
 public:
  LabelReader(GraphView& graph, TableReader& table, index::LabelTest test)
      : graph_(graph), table_(table), test_(std::move(test)) {}

  /// Announces so many tests.
  Status expect(std::size_t rows);
  /// The committed rows that pass, including hidden ones. Null until they are due.
  const index::LabelledRows* rows() const { return rows_.view.get(); }
  /// The same at once. Numbers the table.
  Result<const index::LabelledRows*> build();

  /// With the statement's changes; false for a row that it has deleted. Records the read.
  Result<bool> passes(Element element) {
    if (rows() == nullptr || graph_.context().reads) return passes_singly(element);
    return rows()->contains(table_.number_of(element));
  }
  /// `elements`: a packed column.
  Result<Column> passes(const Column& elements);

  /// Adds all rows that pass, or could come to pass, to the read set if there is one.
  void record_all();
  /// Whether no read needs to be recorded.
  bool is_covered();

 private:
  Result<bool> passes_singly(Element element);

  GraphView& graph_;
  TableReader& table_;
  const index::LabelTest test_;
  LazyView<index::LabelledRows> rows_;
  /// Whether the table knows that the read set has rows().
  bool is_noted_ = false;
};

}  // namespace braid::runtime
