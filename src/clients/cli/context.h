// SPDX-License-Identifier: Apache-2.0
// What a running command uses: its arguments, its graph, its input and its output.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "clients/cli/command.h"
#include "clients/cli/console.h"
#include "clients/cli/error_text.h"
#include "engine/admin/output_files.h"

namespace braid::cli {

/// The file name that stands for standard input.
inline constexpr std::string_view kStandardInput = "-";
inline constexpr std::size_t kSchemaBytesMax = std::size_t{16} << 20U;

class Served;

class Context {
 public:
  Context(const Arguments& arguments, Console& console, Served* in_server = nullptr)
      : arguments_(arguments), console_(console), served_(in_server) {}

  /// Runs the command, in the graph's server if it has one. If the graph's state store is damaged,
  /// rebuilds it and runs the command again, unless the command has consumed standard input or
  /// produced output.
  Result<int> run();

  const Arguments& arguments() const { return arguments_; }
  /// For messages, progress and files. Read and print through the methods below, which record that
  /// the command can no longer be repeated.
  Console& console() const { return console_; }
  /// Null unless this process is a server that runs the command for a client.
  Served* served() const { return served_; }

  /// Opens the graph read-only. Prints a note if acknowledged commits are not visible yet.
  Result<Graph> open_for_reading(OpenOptions open = {}) const;
  /// Opens the graph for writing, calls `body` and closes the graph. Returns exit status 0. If the
  /// graph stays locked and --key is in use there, the error is `busy` instead of `locked`.
  Result<int> write_graph(const std::function<Status(Graph&)>& body) const;

  /// From --wait and --accept-clock. This and the next two are for a command that opens the graph
  /// by other means.
  OpenOptions open_options() const;
  /// Waits briefly for acknowledged commits to become visible, and prints a note if they do not.
  void catch_up(const Graph& graph) const;
  /// A failure is only a note: the commit is durable, and a nonzero exit status would make scripts
  /// repeat it. The exception is `io_error` if the log file itself is lost.
  Status close(Graph& graph) const;

  /// Reads a whole file, or standard input for "-"; `resource_limit` beyond `size_bytes_max`.
  Result<std::string> read_input(const std::string& path, std::size_t size_bytes_max);
  /// read_input() for source text: the positions of later errors refer to it.
  Result<std::string> read_source(const std::string& path, std::size_t size_bytes_max);
  /// Streams a file, or standard input for "-". The result must not outlive this object.
  LoadSource stream_input(const std::string& path);
  /// Where the files of --output go.
  engine::OutputTarget& output_files();
  /// The text that error positions refer to.
  const std::optional<Source>& source() const { return source_; }
  void set_source(Source source) { source_ = std::move(source); }
  /// The bad rows of a failed load, which are printed with the command's error.
  const std::vector<Error>& bad_rows() const { return bad_rows_; }
  void set_bad_rows(std::vector<Error> rows) { bad_rows_ = std::move(rows); }

  /// Prints `name: value` lines, or one line of JSON.
  Status print_object(const Value::Object& object);
  /// Prints rows in the format that --format or --json selects. See RowOptions for `continues`.
  Status print_rows(const QueryResult& rows, bool continues = false);
  /// Prints `object` if JSON is requested, otherwise `text`.
  Status print_either(const Value::Object& object, std::string_view text);
  /// Prints bytes unchanged.
  Status print_bytes(std::string_view bytes);
  /// `bad_request` if the output is a terminal, which a file of this format would garble.
  Status check_binary_output(std::string_view format) const;
  /// print_bytes() as a sink. The result must not outlive this object.
  ExportSink output_sink();
  /// Prints and flushes the receipt of a durable write. If that fails, the error says that the
  /// write is committed, and carries the receipt's `commit` and `key`. If there is `text`, it
  /// replaces the receipt unless JSON is requested.
  Status print_committed(const Value::Object& receipt, std::string_view text = {});
  /// print_committed() for a write to the graph. If there is no commit, also explains that with
  /// `unchanged_reason`.
  Status print_receipt(const Receipt& receipt, std::string_view unchanged_reason);
  /// Prints the rows that a mutation returned together with its receipt. Fails as
  /// print_committed().
  Status print_returned(const StatementResult& result);
  /// Prints a note on standard error.
  void note(const std::string& text) const;
  /// Succeeds if --yes is given or the user agrees. `consequence` says what the command will do.
  Status confirm(const std::string& consequence) const;
  bool is_confirmed() const { return is_confirmed_; }

 private:
  Result<int> run_on_directory();
  /// Stops waiting for the lock if a server takes it, provided that the server can take the
  /// command.
  Result<Graph> wait_for_lock() const;
  Result<Graph> open_for_writing() const;
  /// Rebuilds the state store, on disk if the graph can be opened for writing now.
  void rebuild_state();

  const Arguments& arguments_;
  Console& console_;
  Served* served_;
  engine::OutputFiles output_files_{env::real_env()};
  /// What read_input() took from standard input, in case the command moves to a server.
  std::optional<std::string> consumed_input_;
  /// False once a stream has been read or the graph has been opened for writing.
  mutable bool can_move_to_server_ = true;
  mutable bool is_confirmed_ = false;
  std::optional<Source> source_;
  std::vector<Error> bad_rows_;
  /// Standard input has been read or output written, so the command cannot be run again.
  bool has_begun_ = false;
  bool has_output_ = false;
  bool has_noted_formulas_ = false;
  /// The state store on disk is damaged, so readers build their own from the log.
  bool ignores_state_ = false;
};

/// The error of a write whose receipt could not be printed.
Error unprinted_commit(const Value::Object& receipt, const Error& cause);

/// Whether `error` reports damage to the state store, which can be rebuilt from the log.
bool is_state_damage(const Error& error);

}  // namespace braid::cli
