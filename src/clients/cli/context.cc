// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/context.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/util/error_reason.h"
#include "braid/projections.h"
#include "braid/storage.h"
#include "clients/cli/bolt/url.h"
#include "clients/cli/reject_files.h"
#include "clients/cli/remote/client.h"
#include "clients/cli/remote/endpoint.h"
#include "engine/local/holder.h"
#include "engine/local/origins.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/embedding_environment.h"
#include "engine/operations/progress_meter.h"
#include "engine/statements/session/session.h"

namespace braid::cli {
namespace {

Result<std::optional<KeyUse>> find_key_without_lock(const Arguments& arguments) {
  OpenOptions open;
  open.read_only = true;
  open.lock_wait_ms = 0;  // the caller has already waited
  BRAID_ASSIGN(const Graph graph, Graph::open(ops::graph_of(arguments), open));
  BRAID_TRY(graph.awaits_recovery());  // gives the writer's last record time to become visible
  return graph.find_key(arguments.text(ops::kKey), arguments.text(ops::kActor));
}

/// Only the statements that the user gives may read the user's files.
std::string import_directory_of(const Arguments& arguments) {
  const std::string_view command = arguments.operation().name;
  if (command == "mcp" || command == "studio" || command == "work run") return {};
  return env::environment_variable("BRAID_IMPORT_DIR").value_or("/");
}

/// Such a URL would be taken for a directory, whose name errors quote in full.
Status refuse_unknown_url_with_password(const Arguments& arguments) {
  const std::string location = ops::graph_of(arguments);
  const std::string shown = ops::printable_graph_of(arguments);
  if (shown == location || is_storage_url(location) || ops::is_server_url(location)) return Unit{};
  if (arguments.operation().name == "copy" && BoltUrl::has_scheme(location)) return Unit{};
  return Error(ErrorCode::not_found, fmt::format("there is no graph at {}", shown))
      .with("path", shown)
      .with("remedy", "check the scheme of the URL; only \"braid copy\" reads from bolt://");
}

Error key_is_in_use(const KeyUse& use) {
  if (use.operation) {
    return Error(ErrorCode::busy, "this idempotency key is reserved by a write in progress")
        .with("operation_id", use.operation->to_string());
  }
  return Error(ErrorCode::busy, "this idempotency key has been used, and the graph is still locked")
      .with("position", use.position.value);
}

/// Commands that write in bulk catch up. The others do only work that is due and brief.
void advance_after_command(const Context& context, Graph& graph) {
  const std::string_view command = context.arguments().operation().name;
  const bool is_bulk = command == "load" || command == "init" || command == "schema apply";
  if (!is_bulk && context.arguments().session != nullptr) return;  // left to the background
  const auto advance = [&] {
    return advance_projections(graph, {.yields_to_writers = true},
                               is_bulk ? ProjectionEffort::kAll : ProjectionEffort::kBrief);
  };
  const Status advanced = is_bulk ? ops::ProgressMeter(context).watch_projections(
                                        graph, advance, "committed, safe to interrupt; ")
                                  : advance();
  if (advanced || advanced.error().detail("projection") == nullptr) return;
  context.note("postponed", "the command succeeded, but a projection was not advanced: " +
                                to_string(advanced.error()));
}

}  // namespace

Result<Origin> Context::Terminal::connect_origin(const std::string& location,
                                                 const std::string& actor,
                                                 const OpenOptions& open) {
  return local::connect_origin(location, actor, remote::credentials_of(*arguments), open);
}

std::shared_ptr<void> Context::Terminal::share(const Graph& graph) {
  return local::listen_for_guests(graph, ops::graph_of(*arguments));
}

Result<int> Context::run() {
  BRAID_TRY(refuse_unknown_url_with_password(arguments()));
  BRAID_ASSIGN(std::optional<int> sent, remote::run_in_server(*this));
  if (sent) return *sent;
  Result<int> status = run_on_directory();
  if (status || status.error().code() != ErrorCode::locked || !can_move_to_server_) return status;
  BRAID_ASSIGN(sent, remote::run_in_server(*this));
  return sent ? Result<int>(*sent) : status;
}

Result<int> Context::run_here() {
  BRAID_TRY(arguments().operation().run(*this));
  const std::optional<ErrorCode> code = failure();
  return code ? exit_status_of(*code) : exit_status_;
}

Result<int> Context::run_on_directory() {
  if (!ops::graph_of(arguments()).empty()) BRAID_TRY(ops::embedding_from_environment());
  Result<int> status = run_here();
  if (status || has_begun() || !ops::is_state_damage(status.error())) return status;
  rebuild_state();
  return run_here();
}

void Context::rebuild_state() {
  note("repaired", "the state store is damaged and is being rebuilt from the log; no data is lost");
  if (arguments().session != nullptr) arguments().session->reset();
  OpenOptions open = open_options();
  open.process_name =
      fmt::format("braid, rebuilding the state store of {}", ops::printable_graph_of(arguments()));
  open.renew_state = true;
  open.lock_wait_ms = 0;  // another writer may hold the lock for a long time
  auto graph = Graph::open(ops::graph_of(arguments()), open);
  ignores_state_ = !graph || !graph->close();
}

Result<Graph> Context::reader(OpenOptions open) const {
  open.read_only = true;
  open.renew_state = ignores_state_;
  open.import_directory = import_directory_of(arguments());
  BRAID_ASSIGN(open.embedding, ops::embedding_from_environment());
  BRAID_ASSIGN(Graph graph, arguments().session != nullptr
                                ? arguments().session->reader(open)
                                : Graph::open(ops::graph_of(arguments()), open));
  return graph;
}

bool Context::has_other_process() const {
  return remote::Endpoint::of_directory(ops::graph_of(arguments())) ||
         remote::endpoint_of_holder(arguments());
}

Result<Graph> Context::wait_for_lock() const {
  constexpr std::uint32_t kServerCheckMs = 1'000;
  const std::string path = ops::graph_of(arguments());
  OpenOptions open = open_options();
  open.import_directory = import_directory_of(arguments());
  for (std::uint32_t left_ms = open.lock_wait_ms;;) {
    open.lock_wait_ms = can_move_to_server_ ? std::min(left_ms, kServerCheckMs) : left_ms;
    left_ms -= open.lock_wait_ms;
    Result<Graph> graph = arguments().session != nullptr ? arguments().session->writer(open)
                                                         : Graph::open(path, open);
    if (graph) can_move_to_server_ = false;
    if (graph || graph.error().code() != ErrorCode::locked || left_ms == 0 || has_other_process())
      return graph;
  }
}

Result<Graph> Context::open_for_writing() const {
  Result<Graph> graph = wait_for_lock();
  if (graph || graph.error().code() != ErrorCode::locked || !arguments().has(ops::kKey))
    return graph;
  if (can_move_to_server_ && has_other_process()) return graph;
  const auto use = find_key_without_lock(arguments());
  if (!use || !*use) return graph;  // `locked` is true in any case
  const std::string* const holder = graph.error().detail("holder");
  return key_is_in_use(**use)
      .with("holder", holder == nullptr ? "" : *holder)
      .with("remedy", "retry with the same --key and a longer --wait to get the result");
}

Status Context::with_writer(const std::function<Status(Graph&)>& body) const {
  BRAID_ASSIGN(Graph graph, open_for_writing());
  BRAID_TRY(body(graph));
  if (arguments().session == nullptr) return close(graph);
  advance_after_command(*this, graph);
  return Unit{};
}

Status Context::close(Graph& graph) const {
  advance_after_command(*this, graph);
  const Status closed = graph.close();
  if (closed) return Unit{};
  if (closed.error().reason() == ErrorReason::kLogNotRestored) {
    return Error(ErrorCode::io_error,
                 "the change may be lost: the last log file could not be restored")
        .with("cause", to_string(closed.error()))
        .with("remedy", "run \"braid verify\" before writing to the graph again");
  }
  note("postponed",
       "the command succeeded, but the log could not be closed: readers may not see the change "
       "until the next command that writes");
  return Unit{};
}

Result<std::string> Context::read_input(const std::string& path, std::size_t size_bytes_max) {
  if (path != ops::kStandardInput) return env::read_file(console_.files(), path, size_bytes_max);
  consumed_input_.reset();
  const bool could_move = can_move_to_server_;
  BRAID_ASSIGN(std::string bytes, Call::read_input(path, size_bytes_max));
  consumed_input_ = bytes;
  can_move_to_server_ = could_move;
  return bytes;
}

LoadSource Context::stream_input(const std::string& path) {
  if (path != ops::kStandardInput) {
    LoadSource file = LoadSource::from_file(path);
    if (!file.path.empty()) return file;
    file.read = [this, read_pipe = file.read](char* out, std::size_t size) {
      set_begun();  // a second run would find the pipe empty
      can_move_to_server_ = false;
      return read_pipe(out, size);
    };
    return file;
  }
  if (consumed_input_)
    return LoadSource::from_text(std::string(ops::kStandardInputName), *consumed_input_);
  LoadSource input;
  input.name = ops::kStandardInputName;
  input.read = [this](char* out, std::size_t size) {
    set_begun();
    can_move_to_server_ = false;
    return console_.read(out, size);
  };
  return input;
}

Result<std::unique_ptr<ops::Rejects>> Context::open_rejects(
    const std::string& name, const std::vector<std::string>& inputs) {
  auto saved = std::make_unique<RejectFiles>(files(), name, inputs);
  BRAID_TRY(saved->check());
  return std::unique_ptr<ops::Rejects>(std::move(saved));
}

Status Context::ask(const std::string& question) const {
  BRAID_TRY(cli::confirm(console_, question));
  is_confirmed_ = true;
  return Unit{};
}

}  // namespace braid::cli
