// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/shell/runner.h"

#include <algorithm>
#include <atomic>
#include <list>

#include "base/env/pager.h"
#include "clients/cli/commands.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/remote_graph.h"
#include "clients/cli/shell/command_console.h"
#include "engine/operations/common_fields.h"

namespace braid::cli {
namespace {

/// What Ctrl-C cancels. A signal handler takes no context.
std::atomic<const Cancellation*>& interrupt_target() {
  static std::atomic<const Cancellation*> target = nullptr;
  return target;
}

void renew_interrupt_target() {
  static std::list<Cancellation> all;  // a handler on another thread may still use an earlier one
  interrupt_target() = &all.emplace_back();
}

/// Whether the output is finite and meant to be read on the screen.
bool is_pageable(const Arguments& arguments) {
  constexpr std::string_view kCommands[] = {"query", "mutate",      "log",  "show",
                                            "diff",  "schema show", "help", "branch diff"};
  return std::ranges::count(kCommands, arguments.operation().name) > 0 &&
         !ops::is_streamable(ops::format_of(arguments));
}

}  // namespace

ShellRunner::ShellRunner(Context& shell)
    : shell_(shell), session_(ops::graph_of(shell.arguments())) {
  renew_interrupt_target();
  if (shell.console().can_ask())
    guard_.emplace([](int /*signal*/) { interrupt_target().load()->cancel(); });
}

bool ShellRunner::take_interrupt() {
  if (!interrupt_target().load()->is_cancelled()) return false;
  renew_interrupt_target();
  return true;
}

Status ShellRunner::unlock() {
  std::optional<Graph> writer = session_.take_writer();
  return writer ? shell_.close(*writer) : Status(Unit{});
}

Result<BranchReader> ShellRunner::read(const std::string& branch, bool is_json) {
  if (ops::is_server_url(ops::graph_of(shell_.arguments()))) {
    BRAID_ASSIGN(std::string schema, remote::read_schema(shell_, branch));
    return BranchReader{std::move(schema),
                        [this, branch](std::string_view text, const Parameters& parameters) {
                          return remote::run_cypher(shell_, branch, text, parameters);
                        }};
  }
  Arguments arguments(shell_.arguments().operation());
  if (is_json) arguments.set(ops::kJson);
  arguments.session = &session_;
  BRAID_ASSIGN(const Graph graph, Context(arguments, shell_.console()).open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
  return BranchReader{snapshot.schema(),
                      [snapshot](std::string_view text, const Parameters& parameters) {
                        QueryOptions query;
                        query.language = Language::kCypher;
                        return snapshot.query(text, parameters, query);
                      }};
}

int ShellRunner::run(Arguments arguments, bool may_page) {
  const Result<int> status = run_command(arguments, may_page);
  return status ? *status
                : report(status.error(), {}, ops::wants_json(arguments), shell_.console());
}

Result<int> ShellRunner::run_command(Arguments& arguments, bool may_page) {
  Console& terminal = shell_.console();
  const std::int64_t start_ns = terminal.steady_ns();
  arguments.cancellation = *interrupt_target().load();
  // Other commands have their own options for opening the graph.
  if (arguments.statement) arguments.session = &session_;
  if (!arguments.statement || session_.should_close_writer()) BRAID_TRY(unlock());
  if (session_.has_writer() && arguments.operation().name == "query") {
    BRAID_ASSIGN(const bool is_done, try_query_on_writer(arguments));
    elapsed_ns_ = terminal.steady_ns() - start_ns;
    if (is_done) return 0;
    BRAID_TRY(unlock());
  }
  if (arguments.operation().name == "cleanup") session_.reset();  // unmaps the files to be deleted
  const bool pages = may_page && is_pageable(arguments) && env::screen_size().has_value();
  CommandConsole console(terminal, *arguments.cancellation, pages);
  const int status = cli::run(arguments, console);
  const Status unlocked = status != 0 || terminal.can_ask() ? unlock() : Status(Unit{});
  elapsed_ns_ = terminal.steady_ns() - start_ns;
  BRAID_TRY(console.release(status == 0));
  BRAID_TRY(unlocked);
  return status;
}

// Reopening the writer costs more than a short query, but a long query or a large result must not
// keep other writers waiting.
Result<bool> ShellRunner::try_query_on_writer(Arguments arguments) {
  constexpr std::size_t kLockedOutputBytesMax = 4096;
  arguments.set(*arguments.operation().find("timeout"), {"0.05"});
  CommandConsole console(shell_.console(), Cancellation(), true);
  if (cli::run(arguments, console) != 0) return false;
  if (console.output_bytes() > kLockedOutputBytesMax) BRAID_TRY(unlock());
  BRAID_TRY(console.release(false));
  return true;
}

}  // namespace braid::cli
