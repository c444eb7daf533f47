// SPDX-License-Identifier: Apache-2.0
// What a route's handler gets: a request that is admitted and validated, without its transport.
// Each adapter implements it: the server, and the libraries.
// Layer: api. Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "braid/input.h"
#include "engine/api/route.h"
#include "engine/operations/host.h"

namespace braid::engine {
struct TypedResult;
}  // namespace braid::engine

namespace braid::schema {
class Schema;
}  // namespace braid::schema

namespace braid::api {

using Headers = std::vector<std::pair<std::string, std::string>>;
struct Read;

/// Asks for the references in messages, and gives their marker: 16 to 64 hexadecimal digits.
inline constexpr const char* kMarkerHeader = "braid-marker";
/// Sets Caller::is_mcp.
inline constexpr const char* kMcpHeader = "braid-mcp";
/// A marker for the requests of this process, which no user can guess.
const std::string& own_marker();

/// Options that no field of a request sets.
struct Presets {
  /// As in MutateOptions.
  bool replace_on_insert = false;
  /// Of the rows of a load.
  IdStyle ids = IdStyle::kDefault;
  /// Whether NDJSON that fails after its start gets the error as its last line.
  bool has_error_line = true;
  /// Whether fields and replies cross as values, so that `typed_values` needs no extended JSON.
  bool passes_values = false;
  /// Whether the field `as` and the memory limits of an operation are the caller's to choose.
  bool trusts_caller = false;
  /// A page without the field `limit` ends before its JSON exceeds this. 0: no limit.
  std::size_t response_bytes_max = 0;
};

class Call : public ops::Host {
 public:
  // The request.

  /// Each has its declared type.
  virtual const Value::Object& fields() const = 0;
  /// `name` is in lower case. Null if it is absent, or if the adapter has no headers.
  virtual const std::string* header(std::string_view /*name*/) const { return nullptr; }
  std::string_view marker() const final;
  /// An option that the adapter takes beside the fields, by the name of an operation's field.
  virtual const std::string* option(std::string_view /*name*/) const { return nullptr; }
  /// The next bytes of the body; 0 at its end.
  virtual Result<std::size_t> read(char* out, std::size_t size) = 0;
  /// Reads the body into memory, which it holds. Stops soon after `bytes_max`.
  Result<std::string> read_body(std::size_t bytes_max = SIZE_MAX);
  /// The body as the input of a load.
  LoadSource body();
  /// False if only the status and the headers of the response are wanted.
  virtual bool wants_body() const { return true; }
  virtual Presets presets() const { return {}; }
  /// The actor, the field `branch`, the key, the purpose and the conditions.
  virtual Result<WriteOptions> write_options() const = 0;
  virtual const Cancellation& cancellation() const = 0;

  // The graph and the caller.

  /// Under this caller's policy and limits.
  virtual Graph& graph() = 0;
  virtual const std::string& graph_name() const = 0;
  /// The graph's directory or storage URL.
  virtual const std::string& location() const = 0;
  /// Replaces location() in the text if the caller must not learn it.
  virtual std::string without_location(std::string text) const { return text; }
  /// The state that the fields `branch` and `snapshot` name.
  virtual Result<Snapshot> snapshot();
  /// Another graph of the caller, under its own policy and row rules. It may be read-only.
  virtual Result<Graph> other_graph(std::string_view name);
  /// The names that other_graph() knows.
  virtual std::vector<std::string> other_graphs() { return {}; }
  /// False once graph() has been replaced by a new configuration. A stream then ends.
  virtual bool is_current() { return true; }
  virtual const std::string& actor() const = 0;
  /// The branch of a request that names none.
  virtual std::string_view default_branch() const { return "main"; }
  /// The field `branch`, or else that.
  std::string branch() const { return text("branch", default_branch()); }
  /// Whether the caller has the graph's files, so that no policy or limit applies.
  virtual bool is_local() const = 0;
  /// For actions that graph() does not check itself, such as `invoke_query`.
  virtual Status authorise(const ActionRequest& request) = 0;
  /// Asks the policy about any action, without performing it.
  virtual bool is_allowed(const ActionRequest& request) = 0;
  /// For a route that is admitted as a read, and finds that this request writes.
  /// After a failure, the handler must end without an effect: the request may be forwarded.
  virtual Status admit_write() { return Unit{}; }
  /// Binds a cursor to this caller, this graph and `query`.
  virtual std::string seal_cursor(std::string_view query, std::string_view cursor) const = 0;
  virtual Result<std::string> open_cursor(std::string_view query,
                                          std::string_view sealed) const = 0;

  // The response: values, or bytes whose Content-Type is among the headers.

  /// As text, it is a line of application/json unless the headers have a Content-Type.
  virtual Status reply(Value body, int status = 200, Headers headers = {}) = 0;
  /// An error response with these members added. Returning the error sends it without any.
  virtual Status reply_error(const Error& error, const Value::Object& members) = 0;
  /// Runs a read and sends its rows. The default is send_rows() of query_response.h.
  virtual Status reply_rows(const Read& query);
  /// The result of a write with `typed_values`: `head`, followed by the rows that it returned.
  virtual Status reply_typed(Value::Object& head, const engine::TypedResult& rows);
  /// Gets each diff, without its rows, before they are sent.
  virtual Status check_diff(const Diff& /*summary*/) { return Unit{}; }
  /// A member of `changes`. `types` is the schema of the later side.
  virtual Value change_value(RowDiff row, const schema::Schema& types);
  virtual Status send(int status, const Headers& headers, std::string_view body) = 0;
  /// Begins a streamed response, which is complete if the handler succeeds.
  virtual Status begin(int status, const Headers& headers) = 0;
  virtual Status write(std::string_view bytes) = 0;
  /// Waits within a stream. False if the stream must end.
  virtual bool pause(std::uint32_t milliseconds) = 0;
  /// For an error that the handler sends itself: logs it with the request, and returns it without
  /// what this client must not see.
  virtual Error report(const Error& error) { return error; }
  /// Reports the error, and returns the body of its response.
  virtual Value::Object error_body(const Error& error);

  /// Null if the field is absent or null.
  const Value* field(std::string_view name) const;
  std::string text(std::string_view name, std::string_view fallback = {}) const;
  std::vector<std::string> texts(std::string_view name) const;
  std::optional<std::int64_t> integer(std::string_view name) const;
  bool flag(std::string_view name) const;
};

}  // namespace braid::api
