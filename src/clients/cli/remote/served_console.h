// SPDX-License-Identifier: Apache-2.0
// The console of a command that runs in a server. Its file system is empty.
// Layer: cli.
// Threads: as Console.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/memory_file_system.h"
#include "clients/cli/context.h"
#include "clients/cli/remote/request.h"
#include "clients/cli/served.h"
#include "engine/api/knowledge_routes.h"
#include "server/pipeline/call.h"

namespace braid::cli::remote {

class ServedConsole : public Console, public Served, public engine::OutputTarget {
 public:
  ServedConsole(server::Call& call, CommandRequest& request) : call_(call), request_(request) {}

  /// Runs the command and answers the call.
  Status run();

  Status write(std::string_view bytes) override;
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

 protected:
  /// Adds to the response. After a failure, the next call fails too.
  virtual Status emit(const Frame& frame) = 0;
  /// Begins the response if necessary, and sends what has been added.
  virtual Status push() = 0;
  virtual Status respond(const Context& context, const Result<int>& outcome) = 0;

  server::Call& call() const { return call_; }
  const Arguments& arguments() const { return request_.arguments; }

 private:
  Status emit_pieces(FrameKind kind, std::string_view bytes);
  std::string without_server_path(std::string text) const;
  Error without_server_path(const Error& error) const;

  server::Call& call_;
  CommandRequest& request_;
  env::MemoryFileSystem no_files_;
  bool has_output_ = false;
  bool is_interrupted_ = false;
};

/// These run the command, and answer with frames or with the command's plain output.
Status respond_with_frames(server::Call& call, CommandRequest& request);
Status respond_with_output(server::Call& call, CommandRequest& request);

}  // namespace braid::cli::remote
