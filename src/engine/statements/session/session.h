// SPDX-License-Identifier: Apache-2.0
// Keeps a graph open between statements without keeping it locked (docs/user/start/shell.md).
//
// The read-only handle owns the caches. It holds no lease between statements, and is
// reused only if the path still leads to the same directory, log history and set of data files.
// The writable handle holds the write lock until the caller takes it back and closes it.
// Threads: one at a time.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "braid/graph.h"

namespace braid::gds {
class Catalog;
}  // namespace braid::gds

namespace braid::engine {

class GraphqlState;

class Session {
 public:
  explicit Session(std::string path) : path_(std::move(path)) {}

  /// The writer if there is one, otherwise the reader. Requires: options.read_only.
  Result<Graph> reader(const OpenOptions& options);
  /// Closes both handles and drops their caches.
  void reset();

  Result<Graph> writer(const OpenOptions& options);
  bool has_writer() const { return writer_.has_value(); }
  /// Whether another process is waiting for the write lock, or the graph has been replaced.
  bool should_close_writer() const;
  std::optional<Graph> take_writer() { return std::exchange(writer_, std::nullopt); }

 private:
  void share_projections(const Graph& opened);

  const std::string path_;
  std::optional<Graph> reader_;
  std::optional<Graph> writer_;
  /// Staged transactions outlast the writable handle, but not the graph.
  std::shared_ptr<GraphqlState> graphql_state_;
  GraphId written_graph_;
  /// Both handles use it.
  std::shared_ptr<gds::Catalog> projections_;
  GraphId projected_graph_;
};

}  // namespace braid::engine
