// SPDX-License-Identifier: Apache-2.0
// One run of an operation. An adapter derives from Call: it provides the graph and the inputs, and
// receives the results as values.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "base/util/warnings.h"
#include "braid/graph.h"
#include "braid/job.h"
#include "engine/admin/output_files.h"
#include "engine/operations/arguments.h"
#include "engine/operations/host.h"
#include "formats/input/input_paths.h"

namespace braid::ops {

/// The file name that stands for standard input.
inline constexpr std::string_view kStandardInput = "-";
inline constexpr std::string_view kStandardInputName = "standard input";
inline constexpr std::size_t kSchemaBytesMax = std::size_t{16} << 20U;

struct Reply {
  Value::Object value;
  /// For people. Without it, they get `name: value` lines.
  std::optional<std::string_view> text = {};
  /// It is one of a stream of JSON objects, whatever the format.
  bool is_record = false;
};

/// A message beside the result.
struct Notice {
  /// Empty if it is only for people.
  Value::Object value = {};
  /// Whole lines.
  std::string text = {};
  /// The notice is this warning, if it is one.
  std::optional<Warning> warning = {};
};

/// Receives the rows that a load skips.
class Rejects {
 public:
  virtual ~Rejects() = default;
  virtual Status add(const BadRow& row) = 0;
  /// Makes the rows so far durable. It precedes the commit.
  virtual void sync() {}
  /// Follows a load that has read its input.
  virtual void finish(const Call& /*call*/) {}
};

class Call {
 public:
  explicit Call(const Arguments& arguments) : arguments_(arguments) {}
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;
  virtual ~Call() = default;

  const Arguments& arguments() const { return arguments_; }

  // The graph.

  /// The handle shows every acknowledged commit, and must not be closed.
  Result<Graph> open_for_reading(const OpenOptions& open = {}) const;
  /// As open_for_reading(), but after a crash the handle may lack the last commits.
  Result<Graph> open_unrecovered(const OpenOptions& open = {}) const { return reader(open); }
  /// The version that kReadFields name.
  Result<Snapshot> read_version() const;
  Result<Snapshot> read_domains() const;
  /// Calls `body` with a handle that can write.
  Status write_graph(const std::function<Status(Graph&)>& body) const;
  /// Whether the graph stays open when the call has ended, as in a server or a library.
  virtual bool holds_graph() const = 0;
  /// For an operation that opens other graphs.
  virtual OpenOptions open_options() const;
  /// Closes a graph that the operation has opened itself.
  virtual Status close(Graph& graph) const { return graph.close(); }
  /// The size of one folder of the graph.
  virtual Result<std::uint64_t> folder_bytes(const char* folder) const;
  /// Binds the cursors of a KnowledgeStream to the caller.
  virtual Status seal_stream(job::StreamOptions& /*options*/) const { return Unit{}; }

  // Inputs and files. In a server, a name is never looked up in the machine's file system.

  /// The input that a field of type kFile names. The result must not outlive this object.
  virtual LoadSource stream_input(const std::string& name) = 0;
  /// All of it; `resource_limit` beyond `size_bytes_max`.
  virtual Result<std::string> read_input(const std::string& name, std::size_t size_bytes_max);
  /// read_input() for source text: the positions of later errors refer to it.
  Result<std::string> read_source(const std::string& name, std::size_t size_bytes_max);
  /// Replaces patterns and directories by their files.
  virtual Result<load::InputPaths> expand_inputs(std::vector<std::string> names) const {
    return load::InputPaths{std::move(names)};
  }
  /// The caller's files. There are none in a server.
  virtual env::FileSystem& files() const = 0;
  /// Where the files of --output go.
  virtual Result<engine::OutputTarget*> output_files();
  /// `name` is the value of --rejects.
  virtual Result<std::unique_ptr<Rejects>> open_rejects(const std::string& name,
                                                        const std::vector<std::string>& inputs);

  // Results.

  Status reply(Value::Object object);
  Status reply(Value::Object object, std::string_view text);
  Status reply_record(Value::Object object);
  /// See RowOptions for `continues`.
  Status reply_rows(const QueryResult& rows, bool continues = false);
  Status reply_bytes(std::string_view bytes);
  /// reply_bytes() as a sink. The result must not outlive this object.
  ExportSink output_sink();
  /// Keeps the receipt for the adapter, and returns its members for a reply.
  Value::Object report_receipt(const Receipt& receipt);
  Value::Object report_receipt(const BranchReceipt& receipt);
  /// For a reply that has only some members of a receipt. The others have their defaults.
  void set_receipt(Receipt receipt) { receipt_ = std::move(receipt); }
  /// For a reply that says only whether it repeats an earlier one.
  void set_replayed(bool is_replayed) { receipt_.replayed = is_replayed; }
  /// The receipt of the last write that was reported. A procedure makes it that of its statement.
  const Receipt& receipt() const { return receipt_; }
  /// Delivers the receipt of a durable write at once. If that or later output fails, the error says
  /// that the write is committed, and carries the receipt's `commit` and `key`.
  Status reply_committed(const Value::Object& receipt, std::string_view text = {});
  /// reply_committed() for a write to the graph. If there is no commit, also explains that with
  /// `unchanged_reason`.
  Status reply_receipt(const Receipt& receipt, std::string_view unchanged_reason);
  /// The rows that a mutation returned together with its receipt. Fails as reply_committed().
  Status reply_returned(const StatementResult& result);
  /// The same with another object in place of receipt_object().
  Status reply_returned(const StatementResult& result, Value::Object receipt);
  /// Delivers the results so far.
  virtual Status flush() { return Unit{}; }
  /// The error to report if output has failed with `cause`.
  Error output_failure(const Error& cause) const;
  /// Records that the result, though complete, reports a failure, such as damage that was found.
  void set_failure(ErrorCode code) { failure_ = code; }
  std::optional<ErrorCode> failure() const { return failure_; }
  /// Whether an input has been consumed or a result delivered, so that no second run may follow.
  bool has_begun() const { return has_begun_; }
  void set_begun() { has_begun_ = true; }

  /// The text that error positions refer to.
  const std::optional<Source>& source() const { return source_; }
  void set_source(Source source) { source_ = std::move(source); }
  /// The bad rows of a failed load, which are reported with its error.
  const std::vector<Error>& bad_rows() const { return bad_rows_; }
  void set_bad_rows(std::vector<Error> rows) { bad_rows_ = std::move(rows); }

  // The caller.

  virtual Host& host() const;
  virtual void notify(const Notice& notice) const = 0;
  /// Reports a warning about a statement or its data. People see it after `warning:`.
  void warn(const Warning& warning) const;
  /// Reports a note about the operation itself. People see it after `note:`.
  void note(const Warning& warning) const;
  void note(base::NoteCode code, base::MarkedView marked) const { note(base::note(code, marked)); }
  /// Shows a line in place of the previous one; empty removes it. Any thread, one at a time.
  virtual void show_progress(std::string_view /*text*/) const {}
  /// Succeeds if `yes` is given or the user agrees. `consequence` says what the operation will do.
  Status confirm(const std::string& consequence) const;
  /// Whether somebody sees notices and can answer questions.
  virtual bool can_ask() const { return false; }
  /// Whether results reach the caller with the types that JSON lacks.
  virtual bool keeps_types() const { return false; }
  /// Whether the results go to a terminal.
  virtual bool is_terminal() const { return false; }
  /// `bad_request` if they do, because a file of this format would garble it.
  Status check_binary_output(std::string_view format) const;
  /// Waits before the operation polls again. False if it should end instead.
  virtual bool pause(std::uint32_t /*milliseconds*/) const { return false; }

 protected:
  virtual Result<Graph> reader(OpenOptions open) const = 0;
  virtual Status with_writer(const std::function<Status(Graph&)>& body) const = 0;
  /// Without an answer, `confirmation_required`.
  virtual Status ask(const std::string& question) const;
  /// By default, these two write the requested format to send_bytes().
  virtual Status send(Reply reply);
  virtual Status send_rows(const QueryResult& rows, bool continues);
  virtual Status send_bytes(std::string_view bytes) = 0;

  /// The notice as one line of JSON if that is requested, or else as text.
  std::string text_of(const Notice& notice) const;

 private:
  Status reply_rows_and_receipt(const QueryResult& rows, Value::Object receipt);

  const Arguments& arguments_;
  std::optional<Source> source_;
  std::vector<Error> bad_rows_;
  std::optional<ErrorCode> failure_;
  Receipt receipt_;
  /// The last receipt that reply_committed() was given.
  std::optional<Value::Object> committed_;
  bool has_begun_ = false;
  bool has_output_ = false;
  bool has_noted_formulas_ = false;
};

/// Whether the write has a record in the log. That of a branch or a tag is no commit.
bool is_recorded(const Receipt& receipt);
/// The error of a write whose result could not be delivered.
Error unprinted_commit(const Value::Object& receipt, const Error& cause);

/// Whether `error` reports damage to the state store, which can be rebuilt from the log.
bool is_state_damage(const Error& error);
/// The bytes of all files below the path. A file that is deleted meanwhile is not counted.
std::uint64_t bytes_below(env::FileSystem& files, const std::string& path);

}  // namespace braid::ops
