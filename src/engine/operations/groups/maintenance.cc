// SPDX-License-Identifier: Apache-2.0
// Operations: optimize, cleanup.
#include "engine/core/cleanup_turns.h"
#include "engine/core/holder_text.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/table.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"

namespace braid::ops::maintenance_group {
namespace {

constexpr Field kAll = flag_field("all", "Rewrite every table into full, ordered files");
constexpr Field kCheckpoint = flag_field("checkpoint", "Also save a checkpoint of the state store");
constexpr Field kKeep =
    positive_field("keep", "N", "Keep the last N commits of each branch readable");
constexpr Field kOlderThan =
    duration_field("older_than", "Expire history older than this, such as 30d, 12h, 45m or 10s");
constexpr Field kIdleClones =
    duration_field(
        "idle_clones",
        "When history expires, delete the branches of clones that have been idle this long")
        .with_default("30d");
constexpr Field kPreview =
    flag_field("dry_run", "Change nothing; only list what would hold data back");

Status run_optimize(Call& call) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    OptimizeReport report;
    BRAID_TRY(ProgressMeter(call).watch_projections(graph, [&]() -> Status {
      BRAID_ASSIGN(report, graph.optimize({arguments.has(kAll), arguments.has(kCheckpoint)}));
      return Unit{};
    }));
    Value::Object object{{"tables_folded", "fragments_before", "fragments_after"},
                         {report.tables_folded, report.fragments_before, report.fragments_after}};
    if (report.checkpoint) append_field(object, "checkpoint", report.checkpoint->value);
    return call.reply(object);
  });
}

Value holder_object(const CleanupHolder& holder) {
  using Kind = CleanupHolder::Kind;
  Value::Object object{{"kind", "name"},
                       {std::string(engine::holder_kind_name(holder.kind)), holder.name}};
  if (holder.kind == Kind::kConsumer) {
    append_field(object, "domain", holder.domain);
    append_field(object, "from_sequence", holder.from_sequence.value);
  } else if (holder.kind != Kind::kProjection) {
    append_field(object, "branch", holder.commit ? Value(holder.branch) : Value());
    append_field(object, "commit", holder.commit ? Value(holder.commit->to_string()) : Value());
    append_field(object, "from_version", holder.from_version.value);
    append_field(object, "to_version",
                 holder.to_version ? Value(holder.to_version->value) : Value());
  }
  return Value(std::move(object));
}

/// As text, each holder has a line of its own.
Status reply_with_holders(Call& call, Value::Object object, const CleanupReport& report) {
  std::string text = object_lines(object);
  Value::List holders;
  for (const CleanupHolder& holder : report.held_by) {
    text += "held_by: " + printable(engine::describe_holder(holder)) + "\n";
    holders.push_back(holder_object(holder));
  }
  if (!holders.empty()) append_field(object, "held_by", std::move(holders));
  return call.reply(object, text);
}

Status reply_cleanup(Call& call, const CleanupReport& report) {
  Value::Object object{
      {"tables_cleaned", "entries_erased", "files_removed", "bytes_removed"},
      {report.tables_cleaned, report.entries_erased, report.files_removed, report.bytes_removed}};
  if (report.records_truncated > 0)
    append_field(object, "records_truncated", report.records_truncated);
  if (report.lacked_space) {
    append_field(object, "lacked_space", true);
    call.note(
        "postponed",
        "there was no disk space to rewrite files, so some expired data remains; free space and "
        "run cleanup again");
  }
  if (report.kept_for_reader) {
    append_field(object, "kept_for_reader", report.kept_for_reader->value);
    call.note(
        "postponed",
        "a running reader still needs some expired data; run cleanup again when it has ended");
  }
  return reply_with_holders(call, std::move(object), report);
}

Status run_cleanup(Call& call) {
  CleanupOptions retention;
  retention.keep_commits = call.arguments().number(kKeep);
  retention.older_than_ms = duration_of(call.arguments().text(kOlderThan));
  retention.idle_clones_ms =
      duration_of(call.arguments().text(kIdleClones)).value_or(retention.idle_clones_ms);
  retention.dry_run = call.arguments().has(kPreview);
  if (retention.dry_run) {
    return call.write_graph([&](Graph& graph) -> Status {
      BRAID_ASSIGN(const CleanupReport report, graph.cleanup(retention));
      return reply_with_holders(call, {{"dry_run"}, {true}}, report);
    });
  }
  if (retention.keep_commits || retention.older_than_ms) {
    BRAID_TRY(call.confirm("expired history will be deleted permanently"));
  }
  if (call.holds_graph()) {
    return call.write_graph([&](Graph& graph) -> Status {
      BRAID_ASSIGN(const CleanupReport report, graph.cleanup(retention));
      return reply_cleanup(call, report);
    });
  }
  for (engine::CleanupTurns turns; !turns.is_finished();) {
    BRAID_TRY(call.write_graph([&](Graph& graph) -> Status {
      BRAID_TRY(turns.take_turn(graph, retention));
      return turns.is_finished() ? reply_cleanup(call, turns.report()) : Status(Unit{});
    }));
  }
  return Unit{};
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "optimize",
                   .summary = "Flush small commits to columnar files and compact small files",
                   .examples = {"braid optimize shop.braid"},
                   .fields = fields(kGraph, kAll, kCheckpoint, kLockFields),
                   .access = {{kMaintain, kRead}, {"optimize"}},
                   .run = run_optimize,
                   .not_in = kForOperators});
  table.push_back(
      {.name = "cleanup",
       .summary = "Expire old history and delete data that is no longer needed",
       .examples = {"braid cleanup shop.braid --older-than 30d --yes"},
       .fields = fields(kGraph, kKeep, kOlderThan, kIdleClones, kPreview,
                        kYes.with_help("Allow history to be deleted permanently"), kLockFields),
       .access = {{kReclaim}, {"cleanup"}},
       .run = run_cleanup,
       .not_in = kIrreversible});
}

}  // namespace braid::ops::maintenance_group
