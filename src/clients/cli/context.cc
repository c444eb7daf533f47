// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/context.h"

#include <algorithm>

#include <fmt/format.h>

#include "braid/projections.h"
#include "clients/cli/changes.h"
#include "clients/cli/clock_notes.h"
#include "clients/cli/embedding_environment.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/client.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/reports.h"
#include "clients/cli/rows.h"
#include "clients/cli/served.h"
#include "engine/core/session.h"

namespace braid::cli {
namespace {

constexpr std::string_view kStandardInputName = "standard input";

Result<std::optional<KeyUse>> find_key_without_lock(const Arguments& arguments) {
  OpenOptions open;
  open.read_only = true;
  open.lock_wait_ms = 0;  // the caller has already waited
  BRAID_ASSIGN(const Graph graph, Graph::open(graph_of(arguments), open));
  BRAID_TRY(graph.awaits_recovery());  // gives the writer's last record time to become visible
  return graph.find_key(arguments.text(kKey), arguments.text(kActor));
}

Error key_is_in_use(const KeyUse& use) {
  if (use.operation) {
    return Error(ErrorCode::busy, "this idempotency key is reserved by a write in progress")
        .with("operation_id", use.operation->to_string());
  }
  return Error(ErrorCode::busy, "this idempotency key has been used, and the graph is still locked")
      .with("position", use.position.value);
}

Result<std::string> read_whole(const LoadSource& source, std::size_t size_bytes_max) {
  std::string bytes;
  std::string piece(std::size_t{64} << 10U, '\0');
  while (bytes.size() <= size_bytes_max) {
    BRAID_ASSIGN(const std::size_t count, source.read(piece.data(), piece.size()));
    if (count == 0) return bytes;
    bytes.append(piece, 0, count);
  }
  return Error(ErrorCode::resource_limit,
               fmt::format("{} is larger than {} bytes", source.name, size_bytes_max))
      .with("limit", size_bytes_max);
}

Status print_rows_and_receipt(Context& context, const QueryResult& rows, Value::Object receipt) {
  const Format format = format_of(context.arguments());
  if (format == Format::json) {
    Value::List objects;
    for (const auto& row : rows.rows) objects.emplace_back(Value::Object{rows.columns, row});
    append_field(receipt, "columns", Value::List(rows.columns.begin(), rows.columns.end()));
    append_field(receipt, "rows", std::move(objects));
    return context.print_object(receipt);
  }
  BRAID_TRY(context.print_rows(rows));
  if (!is_streamable(format)) {
    BRAID_TRY(context.print_bytes("\n"));
    return context.print_object(receipt);
  }
  // Standard output holds only rows, so that it is a valid file of its format.
  BRAID_TRY(context.console().flush());
  context.console().message(format == Format::jsonl ? json_line(receipt) : object_lines(receipt));
  return Unit{};
}

/// Commands that write in bulk catch up. The others do only work that is due and brief.
void advance_after_command(const Context& context, Graph& graph) {
  const std::string_view command = context.arguments().command().name;
  const bool is_bulk = command == "load" || command == "init" || command == "schema apply";
  if (!is_bulk && context.arguments().session != nullptr) return;  // left to the background
  bool has_shown_progress = false;
  ProjectionOptions how{.yields_to_writers = true};
  how.progress = [&](const std::string& name) {
    has_shown_progress = true;
    context.console().show_progress(
        fmt::format("committed; building the {} projection (safe to interrupt)", name));
  };
  const Status advanced =
      advance_projections(graph, how, is_bulk ? ProjectionEffort::kAll : ProjectionEffort::kBrief);
  if (has_shown_progress) context.console().show_progress("");
  if (advanced || advanced.error().detail("projection") == nullptr) return;
  context.note("the command succeeded, but a projection was not advanced: " +
               to_string(advanced.error()));
}

}  // namespace

Error unprinted_commit(const Value::Object& receipt, const Error& cause) {
  Error error(cause.code(), "the change is committed; only its receipt could not be printed");
  for (std::size_t i = 0; i < receipt.names.size(); ++i) {
    const std::string& name = receipt.names[i];
    const auto* const text = receipt.values[i].as<std::string>();
    if (text != nullptr && (name == "commit" || name == "key")) error = error.with(name, *text);
  }
  return error.with("remedy", "do not repeat the command").with("cause", to_string(cause));
}

bool is_state_damage(const Error& error) {
  const std::string* const directory = error.detail("directory");
  return error.code() == ErrorCode::corrupt && directory != nullptr &&
         directory->ends_with("/state");
}

Result<int> Context::run() {
  if (served_ != nullptr) return arguments_.command().run(*this);
  BRAID_ASSIGN(std::optional<int> sent, remote::run_in_server(*this));
  if (sent) return *sent;
  Result<int> status = run_on_directory();
  if (status || status.error().code() != ErrorCode::locked || !can_move_to_server_) return status;
  BRAID_ASSIGN(sent, remote::run_in_server(*this));
  return sent ? Result<int>(*sent) : status;
}

Result<int> Context::run_on_directory() {
  if (!graph_of(arguments_).empty()) BRAID_TRY(embedding_from_environment());
  Result<int> status = arguments_.command().run(*this);
  if (status || has_begun_ || !is_state_damage(status.error())) return status;
  rebuild_state();
  return arguments_.command().run(*this);
}

void Context::rebuild_state() {
  note("the state store is damaged and is being rebuilt from the log; no data is lost");
  if (arguments_.session != nullptr) arguments_.session->reset();
  OpenOptions open = open_options();
  open.process_name =
      fmt::format("braid, rebuilding the state store of {}", printable_graph_of(arguments_));
  open.renew_state = true;
  open.lock_wait_ms = 0;  // another writer may hold the lock for a long time
  auto graph = Graph::open(graph_of(arguments_), open);
  ignores_state_ = !graph || !graph->close();
}

OpenOptions Context::open_options() const {
  OpenOptions open;
  open.lock_wait_ms = milliseconds_of(arguments_, kWait).value_or(open.lock_wait_ms);
  open.background_projections = arguments_.session != nullptr;  // otherwise close() advances them
  open.accept_clock = arguments_.has(kAcceptClock);
  if (auto configured = embedding_from_environment()) open.embedding = *std::move(configured);
  open.process_name =
      fmt::format("braid {} {}", arguments_.command().name, printable_graph_of(arguments_));
  return open;
}

void Context::catch_up(const Graph& graph) const {
  const auto is_behind = graph.awaits_recovery();  // the first read repeats any error
  if (!is_behind || !*is_behind) return;
  note(
      "the latest commits are not visible yet: their writer is stalled or has exited; if it has "
      "exited, the next command that writes makes them visible");
}

Result<Graph> Context::open_for_reading(OpenOptions open) const {
  if (served_ != nullptr) {
    if (open.up_to == Position()) return served_->graph();
    return Error(ErrorCode::unsupported, "a server cannot export with --up-to")
        .with("remedy", "use --at, or run the command on the graph's directory");
  }
  open.read_only = true;
  open.renew_state = ignores_state_;
  BRAID_ASSIGN(open.embedding, embedding_from_environment());
  BRAID_ASSIGN(Graph graph, arguments_.session != nullptr
                                ? arguments_.session->reader(open)
                                : Graph::open(graph_of(arguments_), open));
  catch_up(graph);
  return graph;
}

Result<Graph> Context::wait_for_lock() const {
  constexpr std::uint32_t kServerCheckMs = 1'000;
  const std::string path = graph_of(arguments_);
  OpenOptions open = open_options();
  for (std::uint32_t left_ms = open.lock_wait_ms;;) {
    open.lock_wait_ms = can_move_to_server_ ? std::min(left_ms, kServerCheckMs) : left_ms;
    left_ms -= open.lock_wait_ms;
    Result<Graph> graph =
        arguments_.session != nullptr ? arguments_.session->writer(open) : Graph::open(path, open);
    if (graph) can_move_to_server_ = false;
    if (graph || graph.error().code() != ErrorCode::locked || left_ms == 0 ||
        remote::Endpoint::of_directory(path))
      return graph;
  }
}

Result<Graph> Context::open_for_writing() const {
  Result<Graph> graph = wait_for_lock();
  if (graph || graph.error().code() != ErrorCode::locked || !arguments_.has(kKey)) return graph;
  if (can_move_to_server_ && remote::Endpoint::of_directory(graph_of(arguments_))) return graph;
  const auto use = find_key_without_lock(arguments_);
  if (!use || !*use) return graph;  // `locked` is true in any case
  const std::string* const holder = graph.error().detail("holder");
  return key_is_in_use(**use)
      .with("holder", holder == nullptr ? "" : *holder)
      .with("remedy", "retry with the same --key and a longer --wait to get the result");
}

Result<int> Context::write_graph(const std::function<Status(Graph&)>& body) const {
  const auto write = [&](Graph& opened) -> Status {
    const auto notes = clock_notes(arguments_, opened);
    BRAID_TRY(body(opened));  // a failed command prints only its error
    for (const std::string& text : notes) note(text);
    return Unit{};
  };
  if (served_ != nullptr) {
    BRAID_TRY(write(served_->graph()));
    return 0;
  }
  BRAID_ASSIGN(Graph graph, open_for_writing());
  BRAID_TRY(write(graph));
  if (arguments_.session == nullptr) {
    BRAID_TRY(close(graph));
  } else {
    advance_after_command(*this, graph);
  }
  return 0;
}

Status Context::close(Graph& graph) const {
  if (served_ != nullptr) return Unit{};
  advance_after_command(*this, graph);
  const Status closed = graph.close();
  if (closed) return Unit{};
  if (closed.error().detail("not_restored") != nullptr) {
    return Error(ErrorCode::io_error,
                 "the change may be lost: the last log file could not be restored")
        .with("cause", to_string(closed.error()))
        .with("remedy", "run \"braid verify\" before writing to the graph again");
  }
  note(
      "the command succeeded, but the log could not be closed: readers may not see the change "
      "until the next command that writes");
  return Unit{};
}

Result<std::string> Context::read_input(const std::string& path, std::size_t size_bytes_max) {
  if (served_ != nullptr) return read_whole(stream_input(path), size_bytes_max);
  if (path != kStandardInput) return env::read_file(console_.files(), path, size_bytes_max);
  has_begun_ = true;
  BRAID_ASSIGN(std::string bytes, read_all_input(console_, size_bytes_max));
  consumed_input_ = bytes;
  return bytes;
}

Result<std::string> Context::read_source(const std::string& path, std::size_t size_bytes_max) {
  BRAID_ASSIGN(std::string text, read_input(path, size_bytes_max));
  source_ = Source{path == kStandardInput ? std::string(kStandardInputName) : path, text};
  return text;
}

engine::OutputTarget& Context::output_files() {
  return served_ != nullptr ? served_->output_files() : output_files_;
}

LoadSource Context::stream_input(const std::string& path) {
  if (served_ != nullptr) {
    LoadSource carried = served_->input(path);
    if (path == kStandardInput) carried.name = kStandardInputName;
    return carried;
  }
  if (path != kStandardInput) {
    LoadSource file = LoadSource::from_file(path);
    if (!file.path.empty()) return file;
    file.read = [this, read_pipe = file.read](char* out, std::size_t size) {
      has_begun_ = true;  // a second run would find the pipe empty
      can_move_to_server_ = false;
      return read_pipe(out, size);
    };
    return file;
  }
  if (consumed_input_)
    return LoadSource::from_text(std::string(kStandardInputName), *consumed_input_);
  LoadSource input;
  input.name = kStandardInputName;
  input.read = [this](char* out, std::size_t size) {
    has_begun_ = true;
    can_move_to_server_ = false;
    return console_.read(out, size);
  };
  return input;
}

Status Context::print_bytes(std::string_view bytes) {
  has_begun_ = true;
  has_output_ = true;
  return console_.write(bytes);
}

Status Context::print_object(const Value::Object& object) {
  return print_bytes(prints_json(arguments_)
                         ? json_line(Value(object), arguments_.has(kJsonSafeIntegers))
                         : object_lines(object));
}

Status Context::print_rows(const QueryResult& rows, bool continues) {
  has_begun_ = true;
  const Format format = format_of(arguments_);
  if (is_csv(format) && !console_.prints_to_terminal()) {
    // Excel reads a file as UTF-8 only if it has a byte order mark.
    if (format == Format::csv_excel && !has_output_) BRAID_TRY(print_bytes("\xEF\xBB\xBF"));
    if (format == Format::csv && !has_noted_formulas_ && has_formula_text(rows)) {
      has_noted_formulas_ = true;
      note(
          "some text begins with =, +, - or @, which a spreadsheet runs as a formula; use --format "
          "csv-excel for spreadsheets");
    }
  }
  return write_rows(console_, rows, {format, arguments_.has(kJsonSafeIntegers), continues});
}

Status Context::print_either(const Value::Object& object, std::string_view text) {
  return prints_json(arguments_) ? print_object(object) : print_bytes(text);
}

Status Context::check_binary_output(std::string_view format) const {
  if (!console_.prints_to_terminal()) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format("the format {} is binary and is not written to a terminal", format))
      .with("remedy", fmt::format("redirect the output, for example with > rows.{}", format));
}

ExportSink Context::output_sink() {
  return [this](std::string_view piece) { return print_bytes(piece); };
}

Status Context::print_committed(const Value::Object& receipt, std::string_view text) {
  Status printed = text.empty() ? print_object(receipt) : print_either(receipt, text);
  if (printed) printed = console_.flush();
  if (printed) return printed;
  return unprinted_commit(receipt, printed.error());
}

Status Context::print_receipt(const Receipt& receipt, std::string_view unchanged_reason) {
  if (receipt.commit) return print_committed(receipt_object(receipt));
  BRAID_TRY(print_object(receipt_object(receipt)));
  BRAID_TRY(console_.flush());
  if (prints_json(arguments_)) return Unit{};
  console_.message(fmt::format("nothing changed: {}\n", unchanged_reason));
  if (arguments_.has(kFence) && !receipt.replayed) {
    console_.message("the branch now has this fence\n");
  }
  return Unit{};
}

Status Context::print_returned(const StatementResult& result) {
  const Value::Object receipt = receipt_object(result.receipt);
  Status printed = print_rows_and_receipt(*this, result.returned, receipt);
  if (printed) printed = console_.flush();
  if (printed || !result.receipt.commit) return printed;
  return unprinted_commit(receipt, printed.error());
}

void Context::note(const std::string& text) const {
  console_.message(prints_json(arguments_) ? json_line(Value(Value::Object{{"notice"}, {text}}))
                                           : fmt::format("note: {}\n", text));
}

Status Context::confirm(const std::string& consequence) const {
  if (arguments_.has(kYes)) return Unit{};
  if (served_ != nullptr) return served_->ask(consequence);
  BRAID_TRY(cli::confirm(console_, consequence));
  is_confirmed_ = true;
  return Unit{};
}

}  // namespace braid::cli
