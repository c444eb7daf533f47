// SPDX-License-Identifier: Apache-2.0
// The console of a command that runs in a server: it answers with frames. Its file system is empty.
// Layer: cli.
// Threads: as Console.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/memory_file_system.h"
#include "base/env/mutex.h"
#include "clients/cli/context.h"
#include "clients/cli/remote/request.h"
#include "clients/cli/served.h"
#include "engine/api/command_routes.h"
#include "engine/api/knowledge_routes.h"
#include "server/pipeline/call.h"

namespace braid::cli::remote {

class ServedConsole final : public Console, public Served, public engine::OutputTarget {
 public:
  ServedConsole(server::Call& call, CommandRequest& request) : call_(call), request_(request) {}

  /// Runs the command and answers the call.
  Status run();

  Status write(std::string_view bytes) override;
  Status flush() override;
  void message(std::string_view text) override;
  void show_progress(std::string_view text) override;
  std::int64_t steady_ns() const override;
  bool pause(std::uint32_t milliseconds) override;
  Result<std::size_t> read(char* /*out*/, std::size_t /*size*/) override { return std::size_t{0}; }
  env::FileSystem& files() override { return no_files_; }
  bool can_ask() const override { return request_.terminal.can_ask; }
  bool prints_to_terminal() const override { return request_.terminal.shows_output; }
  bool colours_messages() const override { return request_.terminal.has_colours; }

  Graph& graph() override { return call_.graph(); }
  Result<std::uint64_t> folder_bytes(const char* folder) override;
  LoadSource input(const std::string& name) override { return request_.inputs.source(name); }
  engine::OutputTarget& output_files() override { return *this; }
  std::unique_ptr<ops::Rejects> open_rejects() override;
  Status seal_stream(job::StreamOptions& options) override {
    return api::seal_stream(call_, options);
  }
  void ask(const std::string& question) override;

  bool is_directory(const std::string& path) override;
  Result<Parts> list(const std::string& directory) override;
  Status create_directory(const std::string& path) override;
  Status write(const std::string& path,
               const std::function<Status(const ExportSink&)>& produce) override;
  Status publish() override;

 private:
  /// Adds to the response. After a failure, the next call fails too.
  Status emit(const Frame& frame);
  Status emit_pieces(FrameKind kind, std::string_view bytes);
  /// Begins the response if necessary, and sends what has been added.
  Status push() BRAID_REQUIRES(mutex_);
  Status respond(const Context& context, const Result<int>& outcome);

  server::Call& call_;
  CommandRequest& request_;
  env::MemoryFileSystem no_files_;
  bool has_output_ = false;
  bool is_interrupted_ = false;
  env::Mutex mutex_;
  /// The start of a response is held back, so that an early error still gets its HTTP status.
  std::string bytes_ BRAID_GUARDED_BY(mutex_);
  bool has_begun_ BRAID_GUARDED_BY(mutex_) = false;
  bool holds_output_ BRAID_GUARDED_BY(mutex_) = false;
  Status sent_ BRAID_GUARDED_BY(mutex_) = Unit{};
};

}  // namespace braid::cli::remote
