// SPDX-License-Identifier: Apache-2.0
// Operations: projection list, status, advance, rebuild, enable, disable.
#include "braid/projections.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/table.h"

namespace braid::ops::projection_group {
namespace {

constexpr Field kAnyName{
    .name = "name", .help = "The projection (default: all)", .is_positional = true};
constexpr Field kName = argument_field("name", "The projection");

std::string state_name(const ProjectionStatus& status) {
  if (status.error) return "failed";
  if (!status.info.is_active) return status.info.is_optional ? "disabled" : "unused";
  const ProjectionProgress& progress = status.progress;
  return progress.commits_pending > 0 || progress.rows_pending > 0 ? "behind" : "current";
}

/// Replies with every row, then returns the error of the first projection that has failed.
Status reply_status(Call& call, const Graph& graph) {
  BRAID_ASSIGN(const auto statuses, projection_status(graph, call.arguments().text(kName)));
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
  BRAID_TRY(call.reply_rows(rows));
  return outcome;
}

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const auto infos, list_projections(graph));
  QueryResult rows{{"projection", "optional", "active", "description"}, {}};
  for (const ProjectionInfo& info : infos) {
    rows.rows.push_back({info.name, info.is_optional, info.is_active, info.description});
  }
  return call.reply_rows(rows);
}

Status run_status(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  return reply_status(call, graph);
}

Status run_change(Call& call, Status (*change)(Graph&, const ProjectionOptions&)) {
  return call.write_graph([&](Graph& graph) -> Status {
    const ProjectionOptions which{.name = call.arguments().text(kName)};
    BRAID_TRY(ProgressMeter(call).watch_projections(graph, [&] { return change(graph, which); }));
    return reply_status(call, graph);
  });
}

Status run_advance(Call& call) {
  return run_change(call, [](Graph& graph, const ProjectionOptions& which) {
    return advance_projections(graph, which);
  });
}

Status run_rebuild(Call& call) { return run_change(call, rebuild_projections); }

Status run_disable(Call& call) { return run_change(call, disable_projection); }

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "projection",
                   .summary = "Manage and read data that is derived from the commits",
                   .examples = {"braid projection status shop.braid"}});
  table.push_back({.name = "projection list",
                   .summary = "List the projections",
                   .examples = {"braid projection list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = reads_graph(),
                   .run = run_list,
                   .not_in = kForOperators});
  table.push_back({.name = "projection status",
                   .summary = "Check the files of projections and show their lag",
                   .examples = {"braid projection status shop.braid"},
                   .fields = fields(kGraph, kAnyName, kRowFields),
                   .access = reads_graph(),
                   .run = run_status,
                   .not_in = kForOperators,
                   .reports_errors = true});
  table.push_back({.name = "projection advance",
                   .summary = "Bring projections up to date",
                   .examples = {"braid projection advance shop.braid"},
                   .fields = fields(kGraph, kAnyName, kRowFields, kLockFields),
                   .access = {{kMaintain, kRead}, {"optimize"}},
                   .run = run_advance,
                   .not_in = kForOperators});
  table.push_back({.name = "projection rebuild",
                   .summary = "Delete the files of projections and build them again",
                   .examples = {"braid projection rebuild shop.braid audit"},
                   .fields = fields(kGraph, kAnyName, kRowFields, kLockFields),
                   .access = {{kMaintain, kRead}, {"optimize"}},
                   .run = run_rebuild,
                   .not_in = kForOperators});
  table.push_back({.name = "projection enable",
                   .summary = "Build an optional projection and keep it up to date",
                   .examples = {"braid projection enable shop.braid audit"},
                   .fields = fields(kGraph, kName, kRowFields, kLockFields),
                   .access = {{kMaintain, kRead}, {"optimize"}},
                   .run = run_advance,
                   .not_in = kForOperators});
  table.push_back({.name = "projection disable",
                   .summary = "Stop storing an optional projection and delete its files",
                   .examples = {"braid projection disable shop.braid audit"},
                   .fields = fields(kGraph, kName, kRowFields, kLockFields),
                   .access = {{kMaintain, kRead}, {"optimize"}},
                   .run = run_disable,
                   .not_in = kForOperators});
}

}  // namespace braid::ops::projection_group
