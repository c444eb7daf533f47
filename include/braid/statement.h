// SPDX-License-Identifier: Apache-2.0
// Prepared statements and streaming cursors. Snapshot::prepare() and Snapshot::stream() make them.
//
// Layer: core.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"
#include "braid/warning.h"

namespace braid {

namespace engine {
class CursorCore;
class PreparedCore;
}  // namespace engine

/// A statement that has been parsed and checked. It keeps its plan, can run on any snapshot, and is
/// compiled again for one with another schema. It holds no snapshot. Any thread may use it.
class PreparedStatement {
 public:
  explicit PreparedStatement(std::shared_ptr<const engine::PreparedCore> core);

  std::vector<std::string> columns() const;
  /// Without '$'.
  std::vector<std::string> parameters() const;
  /// Whether it must be run with Graph::execute().
  bool writes() const;

 private:
  friend class Graph;
  friend class Snapshot;
  std::shared_ptr<const engine::PreparedCore> core_;
};

/// The rows of a query, computed as they are read. It holds its snapshot until it has returned the
/// last row or an error, is destroyed, or has been idle for QueryOptions::idle_ms_max. One thread
/// at a time may use it, and it must not outlive its Graph.
class QueryCursor {
 public:
  explicit QueryCursor(std::unique_ptr<engine::CursorCore> core);
  QueryCursor(QueryCursor&& other) noexcept;
  QueryCursor& operator=(QueryCursor&& other) noexcept;
  ~QueryCursor();

  const std::vector<std::string>& columns() const;
  /// The next batch of rows; empty after the last. After an error, every call returns that error.
  Result<std::vector<std::vector<Value>>> next();
  /// QueryResult::warnings, for the rows so far.
  const std::vector<Warning>& warnings() const;

 private:
  std::unique_ptr<engine::CursorCore> core_;
};

}  // namespace braid
