// SPDX-License-Identifier: Apache-2.0
// braid optimize, braid cleanup, braid erase, braid erasures
#include "braid/erase.h"
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"
#include "cli/words.h"
#include "engine/cleanup_turns.h"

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
  return context.print_object(object);
}

Result<int> run_cleanup(Context& context) {
  CleanupOptions retention;
  retention.keep_commits = context.arguments().number(kKeep);
  retention.older_than_ms = duration_of(context.arguments().text(kOlderThan));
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

constexpr Option kNode{.name = "--node",
                       .value = "TYPE ID",
                       .help = "Erase a node and its edges",
                       .excludes = "--edge",
                       .value_count = 2};
constexpr Option kEdge{
    .name = "--edge", .value = "TYPE ID", .help = "Erase an edge", .value_count = 2};
constexpr Option kActorName{.name = "--actor-name",
                            .value = "NAME",
                            .help = "Erase an actor's name; the commits keep their pseudonym"};
constexpr Option kDryRun{.name = "--dry-run", .help = "Only count what would be erased"};

constexpr const char* kNotReached =
    "backups, exports and other copies; values repeated in other rows, in domains or in commit "
    "metadata; readers that are still open";

Result<EraseOptions> erase_options_of(const Arguments& arguments) {
  const bool has_row = arguments.has(kNode) || arguments.has(kEdge);
  if (has_row == arguments.has(kActorName))
    return Error(ErrorCode::bad_request, "give one of --node, --edge and --actor-name");
  EraseOptions what;
  if (has_row) {
    const bool is_edge = arguments.has(kEdge);
    const std::vector<std::string> words = arguments.texts(is_edge ? kEdge : kNode);
    what.row = RowName{words.front(), words.back(), is_edge};
  } else {
    what.actor_name = arguments.text(kActorName);
  }
  const WriteOptions who = write_options_of(arguments);
  what.actor = who.actor;
  what.purpose = who.purpose;
  what.dry_run = arguments.has(kDryRun);
  return what;
}

Result<int> run_erase(Context& context) {
  BRAID_ASSIGN(const EraseOptions what, erase_options_of(context.arguments()));
  if (!what.dry_run)
    BRAID_TRY(context.confirm("the data will be erased permanently from all branches and history"));
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const EraseReport report, braid::erase(graph, what));
    const EraseCounts& erased = report.erased;
    BRAID_TRY(context.print_object(
        {{"position", "nodes", "edges", "names", "records_rewritten", "data_files_rewritten",
          "not_reached"},
         {report.position ? Value(report.position->value) : Value(), erased.nodes, erased.edges,
          erased.names, report.records_rewritten, report.data_files_rewritten, kNotReached}}));
    if (report.unfinished) return *report.unfinished;
    if (erased.nodes + erased.edges + erased.names == 0)
      context.note(
          "nothing matched: it does not exist in the retained history, or is already erased");
    return Unit{};
  });
}

Result<int> run_erasures(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const std::vector<ErasureInfo> erasures, list_erasures(graph));
  QueryResult result;
  result.columns = {"position", "time", "actor", "purpose", "nodes", "edges", "names"};
  for (const ErasureInfo& one : erasures) {
    result.rows.push_back({one.position.value, DateTime{one.time_ms}, one.actor, one.purpose,
                           one.erased.nodes, one.erased.edges, one.erased.names});
  }
  BRAID_TRY(context.print_rows(result));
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
       .options = options(kGraph, kKeep, kOlderThan,
                          kYes.with_help("Allow history to be deleted permanently"), kLockOptions),
       .run = run_cleanup});
  commands.push_back({.name = "erase",
                      .summary = "Remove a node, an edge or an actor's name from all history",
                      .examples = {"braid erase shop.braid --node Person ada --yes"},
                      .options = options(kGraph, kNode, kEdge, kActorName, kDryRun,
                                         kYes.with_help("Allow the data to be erased permanently"),
                                         kActor, kPurpose, kLockOptions),
                      .run = run_erase});
  commands.push_back({.name = "erasures",
                      .summary = "List who erased data, when and why",
                      .examples = {"braid erasures shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_erasures});
}

}  // namespace braid::cli::maintenance_group
