// SPDX-License-Identifier: Apache-2.0
// Creates a graph in S3 or PostgreSQL. Threads: one.
#pragma once

#include <memory>
#include <string>

#include "braid/graph_types.h"
#include "storage/directory/new_graph.h"

namespace braid::shared {

struct NewGraphRequest {
  std::string location;
  /// InitOptions::objects.
  std::string objects;
  backend::FormatStamp stamp;
  /// The record before the first one that is appended: position 0 and the genesis hash, or the
  /// last record that truncation has removed from the log.
  log::LogTail start;
};

/// `already_exists` {graph} if a finished graph is there, and without {graph} for other objects.
Result<std::unique_ptr<backend::NewGraph>> create_graph(env::Env& env,
                                                        const NewGraphRequest& request,
                                                        const OpenOptions& options);

}  // namespace braid::shared
