// SPDX-License-Identifier: Apache-2.0
// What replaces the machine for a command that runs in a server. Context uses it for the graph and
// for every file, so a name in a request is never looked up in the server's file system.
// Layer: cli.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "engine/operations/call.h"

namespace braid::cli {

class Served {
 public:
  virtual ~Served() = default;
  /// The caller's handle. It must not be closed.
  virtual Graph& graph() = 0;
  /// The size of one folder of the graph.
  virtual Result<std::uint64_t> folder_bytes(const char* folder) = 0;
  /// An input that the request carried. Reading any other fails with `not_found`.
  virtual LoadSource input(const std::string& name) = 0;
  /// Sends files to the client.
  virtual engine::OutputTarget& output_files() = 0;
  /// Sends the rows of --rejects to the client.
  virtual std::unique_ptr<ops::Rejects> open_rejects() = 0;
  /// Binds the cursors of a KnowledgeStream to the caller.
  virtual Status seal_stream(job::StreamOptions& options) = 0;
  /// The command then ends. A client that can ask does so, and sends the command again.
  virtual void ask(const std::string& question) = 0;
};

}  // namespace braid::cli
