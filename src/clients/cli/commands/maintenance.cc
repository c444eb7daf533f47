// SPDX-License-Identifier: Apache-2.0
// braid optimize, braid cleanup
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/rows.h"
#include "clients/cli/text.h"
#include "clients/cli/words.h"
#include "engine/core/cleanup_turns.h"
#include "engine/core/holder_text.h"

namespace braid::cli::maintenance_group {
namespace {

constexpr Option kAll{.name = "--all", .help = "Rewrite every table into as few files as possible"};
constexpr Option kCheckpoint{.name = "--checkpoint",
                             .help = "Also save a checkpoint of the state store"};
constexpr Option kKeep{.name = "--keep",
                       .value = "N",
                       .help = "Keep the last N commits of each branch readable",
                       .check = check_positive_number};
constexpr Option kOlderThan{.name = "--older-than",
                            .value = "DURATION",
                            .help = "Expire history older than this, such as 30d, 12h, 45m or 10s",
                            .check = check_duration};
constexpr Option kPreview{.name = "--dry-run",
                          .help = "Change nothing; only list what would hold data back"};

Result<int> run_optimize(Context& context) {
  const Arguments& arguments = context.arguments();
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const OptimizeReport report,
                 graph.optimize({arguments.has(kAll), arguments.has(kCheckpoint)}));
    Value::Object object{{"tables_folded", "fragments_before", "fragments_after"},
                         {report.tables_folded, report.fragments_before, report.fragments_after}};
    if (report.checkpoint) {
      object.names.emplace_back("checkpoint");
      object.values.emplace_back(report.checkpoint->value);
    }
    return context.print_object(object);
  });
}

Value holder_object(const CleanupHolder& holder) {
  using Kind = CleanupHolder::Kind;
  Value::Object object{{"kind", "name"},
                       {std::string(engine::holder_kind_name(holder.kind)), holder.name}};
  const auto add = [&](const char* name, Value value) {
    object.names.emplace_back(name);
    object.values.push_back(std::move(value));
  };
  if (holder.kind == Kind::kConsumer) {
    add("domain", holder.domain);
    add("from_sequence", holder.from_sequence.value);
  } else if (holder.kind != Kind::kProjection) {
    add("branch", holder.commit ? Value(holder.branch) : Value());
    add("commit", holder.commit ? Value(holder.commit->to_string()) : Value());
    add("from_version", holder.from_version.value);
    add("to_version", holder.to_version ? Value(holder.to_version->value) : Value());
  }
  return Value(std::move(object));
}

/// As text, each holder has a line of its own.
Status print_with_holders(Context& context, Value::Object object, const CleanupReport& report) {
  std::string text = object_lines(object);
  Value::List holders;
  for (const CleanupHolder& holder : report.held_by) {
    text += "held_by: " + printable(engine::describe_holder(holder)) + "\n";
    holders.push_back(holder_object(holder));
  }
  if (!holders.empty()) {
    object.names.emplace_back("held_by");
    object.values.emplace_back(std::move(holders));
  }
  return context.print_either(object, text);
}

Status print_cleanup(Context& context, const CleanupReport& report) {
  Value::Object object{
      {"tables_cleaned", "entries_erased", "files_removed", "bytes_removed"},
      {report.tables_cleaned, report.entries_erased, report.files_removed, report.bytes_removed}};
  if (report.records_truncated > 0) {
    object.names.emplace_back("records_truncated");
    object.values.emplace_back(report.records_truncated);
  }
  if (report.lacked_space) {
    object.names.emplace_back("lacked_space");
    object.values.emplace_back(true);
    context.note(
        "there was no disk space to rewrite files, so some expired data remains; free space and "
        "run cleanup again");
  }
  if (report.kept_for_reader) {
    object.names.emplace_back("kept_for_reader");
    object.values.emplace_back(report.kept_for_reader->value);
    context.note(
        "a running reader still needs some expired data; run cleanup again when it has ended");
  }
  return print_with_holders(context, std::move(object), report);
}

Result<int> run_cleanup(Context& context) {
  CleanupOptions retention;
  retention.keep_commits = context.arguments().number(kKeep);
  retention.older_than_ms = duration_of(context.arguments().text(kOlderThan));
  retention.dry_run = context.arguments().has(kPreview);
  if (retention.dry_run) {
    return context.write_graph([&](Graph& graph) -> Status {
      BRAID_ASSIGN(const CleanupReport report, graph.cleanup(retention));
      return print_with_holders(context, {{"dry_run"}, {true}}, report);
    });
  }
  if (retention.keep_commits || retention.older_than_ms) {
    BRAID_TRY(context.confirm("expired history will be deleted permanently"));
  }
  if (context.served() != nullptr || context.arguments().session != nullptr) {
    return context.write_graph([&](Graph& graph) -> Status {
      BRAID_ASSIGN(const CleanupReport report, graph.cleanup(retention));
      return print_cleanup(context, report);
    });
  }
  for (engine::CleanupTurns turns; !turns.is_finished();) {
    BRAID_TRY(context.write_graph([&](Graph& graph) -> Status {
      BRAID_TRY(turns.take_turn(graph, retention));
      return turns.is_finished() ? print_cleanup(context, turns.report()) : Status(Unit{});
    }));
  }
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "optimize",
                      .summary = "Flush small commits to columnar files and compact small files",
                      .examples = {"braid optimize shop.braid"},
                      .options = options(kGraph, kAll, kCheckpoint, kLockOptions),
                      .run = run_optimize});
  commands.push_back(
      {.name = "cleanup",
       .summary = "Expire old history and delete data that is no longer needed",
       .examples = {"braid cleanup shop.braid --older-than 30d --yes"},
       .options = options(kGraph, kKeep, kOlderThan, kPreview,
                          kYes.with_help("Allow history to be deleted permanently"), kLockOptions),
       .run = run_cleanup});
}

}  // namespace braid::cli::maintenance_group
