// SPDX-License-Identifier: Apache-2.0
// The command line's adapter for operations: it opens the graph, reads files and prints.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/command.h"
#include "clients/cli/console.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"

namespace braid::cli {

class Context final : public ops::Call {
 public:
  Context(const Arguments& given, Console& console) : Call(given), console_(console) {}

  /// Runs the command, in the graph's server or holder if it has one, and returns the exit status.
  /// If the graph's state store is damaged, rebuilds it and runs the command again, unless it has
  /// begun.
  Result<int> run();
  void set_exit_status(int status) { exit_status_ = status; }

  /// For messages and files. Read and print through the other methods, which record that the
  /// command has begun.
  Console& console() const { return console_; }
  bool is_confirmed() const { return is_confirmed_; }

  /// Waits briefly for acknowledged commits to become visible, and prints a note if they do not.
  /// This is for a command that opens the graph by other means.
  /// A failure is only a note: the commit is durable, and a nonzero exit status would make scripts
  /// repeat it. The exception is `io_error` if the log file itself is lost.
  Status close(Graph& graph) const override;

  ops::Host& host() const override { return host_; }
  bool holds_graph() const override { return false; }
  LoadSource stream_input(const std::string& path) override;
  Result<std::string> read_input(const std::string& path, std::size_t size_bytes_max) override;
  /// Keeps the order of `names`, except that the parts of a table (X.csv, X_1.csv, X_2.csv) are put
  /// together and in order. `not_found` for a pattern or directory without files.
  Result<load::InputPaths> expand_inputs(std::vector<std::string> names) const override;
  env::FileSystem& files() const override { return console_.files(); }
  Result<engine::OutputTarget*> output_files() override { return &output_files_; }
  Result<std::unique_ptr<ops::Rejects>> open_rejects(
      const std::string& name, const std::vector<std::string>& inputs) override;
  Status flush() override { return console_.flush(); }
  void notify(const ops::Notice& notice) const override { console_.message(text_of(notice)); }
  void show_progress(std::string_view text) const override { console_.show_progress(text); }
  bool can_ask() const override { return console_.can_ask(); }
  bool is_terminal() const override { return console_.prints_to_terminal(); }
  bool pause(std::uint32_t milliseconds) const override { return console_.pause(milliseconds); }

 protected:
  /// Prints a note if acknowledged commits are not visible yet.
  Result<Graph> reader(OpenOptions open) const override;
  /// If the graph stays locked and --key is in use there, the error is `busy` instead of `locked`.
  Status with_writer(const std::function<Status(Graph&)>& body) const override;
  Status ask(const std::string& question) const override;
  Status send_bytes(std::string_view bytes) override { return console_.write(bytes); }

 private:
  struct Terminal final : ops::Host {
    explicit Terminal(const Arguments& given) : arguments(&given) {}
    Result<Origin> connect_origin(const std::string& location, const std::string& actor,
                                  const OpenOptions& open) override;
    std::shared_ptr<void> share(const Graph& graph) override;
    const Arguments* arguments;
  };

  Result<int> run_here();
  Result<int> run_on_directory();
  /// Stops waiting for the lock if a server or a holder that can run the command takes it.
  Result<Graph> wait_for_lock() const;
  bool has_other_process() const;
  Result<Graph> open_for_writing() const;
  /// Rebuilds the state store, on disk if the graph can be opened for writing now.
  void rebuild_state();

  Console& console_;
  mutable Terminal host_{arguments()};
  engine::OutputFiles output_files_{env::real_env(), ops::graph_of(arguments())};
  /// What read_input() took from standard input, in case the command moves to a server.
  std::optional<std::string> consumed_input_;
  int exit_status_ = 0;
  /// False once a stream has been read or the graph has been opened for writing.
  mutable bool can_move_to_server_ = true;
  mutable bool is_confirmed_ = false;
  /// The state store on disk is damaged, so readers build their own from the log.
  bool ignores_state_ = false;
};

}  // namespace braid::cli
