// SPDX-License-Identifier: Apache-2.0
// Rows that pass from one execution to another on a later snapshot, as around IN TRANSACTIONS.
// Nodes and edges pass by table and id. One that no longer exists arrives as if the receiving
// statement had deleted it.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/runtime/built_in_procedure.h"
#include "query/runtime/context.h"

namespace braid::runtime {

class PassedRows {
 public:
  /// One encoded value. The bytes do not depend on the snapshot or process; null is empty.
  using Cell = std::string;
  using Row = std::vector<Cell>;

  /// `graph` may be null if the value has no node or edge.
  static Result<Cell> encode(const Datum& value, GraphView* graph);

  void add(const Row& row);
  std::size_t size() const { return size_; }
  const std::string& bytes() const { return bytes_; }

  /// Returns the rows. They outlive the cursor. Requires: the context has a writer.
  std::unique_ptr<ProcedureCursor> open(Context& context) const;

 private:
  std::string bytes_;
  std::size_t size_ = 0;
};

}  // namespace braid::runtime
