// SPDX-License-Identifier: Apache-2.0
// braid projection list, status, advance, rebuild, enable, disable
#include "braid/projections.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"

namespace braid::cli::projection_group {
namespace {

constexpr Option kAnyName{.name = "NAME", .help = "The projection (default: all)"};
constexpr Option kName{.name = "NAME", .help = "The projection", .is_required = true};

std::string state_name(const ProjectionStatus& status) {
  if (status.error) return "failed";
  if (!status.info.is_active) return status.info.is_optional ? "disabled" : "unused";
  const ProjectionProgress& progress = status.progress;
  return progress.commits_pending > 0 || progress.rows_pending > 0 ? "behind" : "current";
}

/// Prints every row, then returns the error of the first projection that has failed.
Status print_status(Context& context, const Graph& graph) {
  BRAID_ASSIGN(const auto statuses, projection_status(graph, context.arguments().text(kName)));
  QueryResult rows{{"projection", "state", "cursor", "commits_pending", "rows_pending", "bytes"},
                   {}};
  Status outcome = Unit{};
  for (const ProjectionStatus& status : statuses) {
    const std::uint64_t cursor = status.progress.cursor.value;
    rows.rows.push_back({status.info.name, state_name(status),
                         cursor == 0 ? Value() : Value(cursor), status.progress.commits_pending,
                         status.progress.rows_pending, status.bytes});
    if (outcome && status.error) outcome = *status.error;
  }
  BRAID_TRY(context.print_rows(rows));
  return outcome;
}

Result<int> run_list(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const auto infos, list_projections(graph));
  QueryResult rows{{"projection", "optional", "active", "description"}, {}};
  for (const ProjectionInfo& info : infos) {
    rows.rows.push_back({info.name, info.is_optional, info.is_active, info.description});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_status(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_TRY(print_status(context, graph));
  return 0;
}

Result<int> run_change(Context& context, Status (*change)(Graph&, const ProjectionOptions&)) {
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_TRY(change(graph, {.name = context.arguments().text(kName)}));
    return print_status(context, graph);
  });
}

Result<int> run_advance(Context& context) {
  return run_change(context, [](Graph& graph, const ProjectionOptions& which) {
    return advance_projections(graph, which);
  });
}

Result<int> run_rebuild(Context& context) { return run_change(context, rebuild_projections); }

Result<int> run_disable(Context& context) { return run_change(context, disable_projection); }

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "projection",
                      .summary = "Manage and read data that is derived from the commits",
                      .examples = {"braid projection status shop.braid"}});
  commands.push_back({.name = "projection list",
                      .summary = "List the projections",
                      .examples = {"braid projection list shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_list});
  commands.push_back({.name = "projection status",
                      .summary = "Check the files of projections and show their lag",
                      .examples = {"braid projection status shop.braid"},
                      .options = options(kGraph, kAnyName, kRowOptions),
                      .run = run_status});
  commands.push_back({.name = "projection advance",
                      .summary = "Bring projections up to date",
                      .examples = {"braid projection advance shop.braid"},
                      .options = options(kGraph, kAnyName, kRowOptions, kLockOptions),
                      .run = run_advance});
  commands.push_back({.name = "projection rebuild",
                      .summary = "Delete the files of projections and build them again",
                      .examples = {"braid projection rebuild shop.braid audit"},
                      .options = options(kGraph, kAnyName, kRowOptions, kLockOptions),
                      .run = run_rebuild});
  commands.push_back({.name = "projection enable",
                      .summary = "Build an optional projection and keep it up to date",
                      .examples = {"braid projection enable shop.braid audit"},
                      .options = options(kGraph, kName, kRowOptions, kLockOptions),
                      .run = run_advance});
  commands.push_back({.name = "projection disable",
                      .summary = "Stop storing an optional projection and delete its files",
                      .examples = {"braid projection disable shop.braid audit"},
                      .options = options(kGraph, kName, kRowOptions, kLockOptions),
                      .run = run_disable});
}

}  // namespace braid::cli::projection_group
