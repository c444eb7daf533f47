// SPDX-License-Identifier: Apache-2.0
// braid copy, backup, restore, backups and repair
#include "braid/backup.h"

#include <string>
#include <vector>

#include <fmt/format.h>

#include "cli/changes.h"
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"
#include "cli/remote/endpoint.h"
#include "cli/reports.h"
#include "cli/text.h"
#include "cli/words.h"
#include "engine/session.h"

namespace braid::cli::backup_group {
namespace {

std::string check_commit_or_time(std::string_view value) {
  ReadAt at;
  if (read_at(value, at) && (at.commit || at.time_ms)) return {};
  return "expected a full commit id, or a time such as 2026-12-17T06:00:00Z";
}

std::string check_not_served(const Arguments& arguments) {
  if (!remote::is_url(graph_of(arguments))) return {};
  return "this command needs the graph's directory or storage URL, not the URL of a server";
}

constexpr Option kDestination{
    .name = "DESTINATION",
    .help = "The new graph: a directory, an s3:// URL or a postgresql:// URL",
    .is_required = true};
constexpr Option kLocation{
    .name = "BACKUP", .help = "The directory or s3:// URL of the backups", .is_required = true};
constexpr Option kObjects{
    .name = "--objects",
    .value = "URL",
    .help = "For a new graph in PostgreSQL: the s3:// URL for its data files"};
constexpr Option kFull{.name = "--full", .help = "Copy everything, not only what is new"};
constexpr Option kPoint{.name = "--at",
                        .value = "COMMIT|TIME",
                        .help = "Restore the whole graph as of this commit or time",
                        .check = check_commit_or_time};
constexpr Option kNumber{.name = "--backup",
                         .value = "N",
                         .help = "Use this backup instead of the newest",
                         .check = check_positive_number};
constexpr Option kKeep{.name = "--keep",
                       .value = "N",
                       .help = "Keep the last N backups",
                       .check = check_positive_number};
constexpr Option kOlderThan{.name = "--older-than",
                            .value = "DURATION",
                            .help = "Delete backups older than this, such as 30d or 12h",
                            .check = check_duration};
constexpr Option kInto{.name = "--into",
                       .value = "GRAPH",
                       .help = "If the log or data files are damaged, salvage into this new graph"};
constexpr Option kRowsOf{
    .name = "--rows-of",
    .value = "BRANCH",
    .help = "Salvage the current rows of this branch instead of the history up to the damage"};

CopyOptions copy_options(const Context& context) {
  return {context.arguments().text(kObjects), context.open_options()};
}

Value::Object point_object(const HistoryPoint& point) {
  return {{"commit", "position", "time"},
          {commit_value(point.commit), point.position.value, DateTime{point.time_ms}}};
}

Value::Object copy_object(const CopyReport& report) {
  Value::Object object;
  append_field(object, "graph", report.graph.to_string());
  append_fields(object, point_object(report.point));
  append_fields(object, {{"records_copied", "files_copied", "bytes_copied"},
                         {report.copied.records, report.copied.files, report.copied.bytes}});
  return object;
}

/// Prints the findings before `text`, or as a field of `object`.
Status print_with_findings(Context& context, Value::Object object, const std::string& text,
                           const std::vector<Error>& findings) {
  Value::List values;
  std::string lines;
  for (const Error& finding : findings) {
    values.push_back(error_value(finding));
    lines += error_text(finding, nullptr);
  }
  append_field(object, "findings", std::move(values));
  return context.print_either(object, lines + text);
}

Result<int> run_copy(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const CopyReport report,
               copy_graph(graph, context.arguments().text(kDestination), copy_options(context)));
  Value::Object object = copy_object(report);
  append_field(object, "source_changed", report.source_changed);
  BRAID_TRY(context.print_object(object));
  if (report.source_changed) {
    context.note(
        "the source has changes that the copy lacks; to move a graph, stop its writers and copy "
        "it again");
  }
  return 0;
}

Result<int> run_backup(Context& context) {
  const Arguments& arguments = context.arguments();
  const Result<Graph> graph = context.open_for_reading();
  if (!graph) {
    const std::string word = graph_of(arguments);
    if (word != "list" && word != "check" && word != "prune") return graph.error();
    return graph.error().with("remedy", fmt::format("did you mean \"braid backups {}\"?", word));
  }
  BRAID_ASSIGN(const BackupReport report,
               backup_graph(*graph, arguments.text(kLocation), {arguments.has(kFull)}));
  Value::Object object;
  append_field(object, "backup", report.backup.number);
  append_fields(object, copy_object({report.backup.graph, report.backup.point, report.copied}));
  append_field(object, "files_reused", report.files_reused);
  append_field(object, "awaits_recovery", report.awaits_recovery);
  BRAID_TRY(context.print_object(object));
  return 0;
}

Result<int> run_restore(Context& context) {
  const Arguments& arguments = context.arguments();
  const ReadAt at = read_at_of(arguments);
  BRAID_ASSIGN(
      const CopyReport report,
      restore_graph(arguments.text(kLocation), arguments.text(kDestination),
                    {copy_options(context), at.commit, at.time_ms, arguments.number(kNumber)}));
  BRAID_TRY(context.print_object(copy_object(report)));
  return 0;
}

Result<int> run_list(Context& context) {
  BRAID_ASSIGN(const auto backups, list_backups(context.arguments().text(kLocation)));
  QueryResult result{{"backup", "taken", "commit", "position", "size_bytes"}, {}};
  for (const BackupInfo& backup : backups) {
    result.rows.push_back({backup.number, DateTime{backup.taken_ms},
                           commit_value(backup.point.commit), backup.point.position.value,
                           backup.size_bytes});
  }
  BRAID_TRY(context.print_rows(result));
  return 0;
}

Result<int> run_ranges(Context& context) {
  BRAID_ASSIGN(const auto ranges, restorable_ranges(context.arguments().text(kLocation)));
  QueryResult result{{"from", "to", "first_commit", "last_commit"}, {}};
  for (const auto& [first, last] : ranges) {
    result.rows.push_back({DateTime{first.time_ms}, DateTime{last.time_ms},
                           commit_value(first.commit), commit_value(last.commit)});
  }
  BRAID_TRY(context.print_rows(result));
  return 0;
}

Result<int> run_check(Context& context) {
  BRAID_ASSIGN(const BackupCheck report, check_backups(context.arguments().text(kLocation)));
  const bool is_intact = report.findings.empty();
  const Value::Object object{
      {"status", "backups", "objects", "bytes"},
      {is_intact ? "ok" : "damaged", report.backups, report.objects, report.bytes}};
  BRAID_TRY(print_with_findings(context, object, object_lines(object), report.findings));
  return is_intact ? 0 : exit_status_of(ErrorCode::corrupt);
}

Result<int> run_prune(Context& context) {
  const Arguments& arguments = context.arguments();
  const PruneOptions retention{arguments.number(kKeep), duration_of(arguments.text(kOlderThan))};
  if (retention.keep_backups || retention.older_than_ms)
    BRAID_TRY(context.confirm("expired backups will be deleted permanently"));
  BRAID_ASSIGN(const PruneReport report, prune_backups(arguments.text(kLocation), retention));
  BRAID_TRY(context.print_object(
      {{"backups_removed", "objects_removed", "bytes_removed"},
       {report.backups_removed, report.objects_removed, report.bytes_removed}}));
  return 0;
}

Result<int> run_repair(Context& context) {
  const Arguments& arguments = context.arguments();
  if (arguments.session != nullptr) arguments.session->reset();
  BRAID_ASSIGN(
      const RepairReport report,
      repair_graph(graph_of(arguments), {copy_options(context), arguments.text(kInto),
                                         arguments.text(kRowsOf), arguments.text(kActor)}));
  constexpr const char* kOutcomes[] = {"rebuilt", "damaged", "salvaged"};
  Value::Object object{{"status", "records_lost"},
                       {kOutcomes[static_cast<std::size_t>(report.outcome)], report.records_lost}};
  if (report.point) append_fields(object, point_object(*report.point));
  std::string text = object_lines(object);
  for (const std::string& loss : report.lost) text += fmt::format("lost: {}\n", printable(loss));
  Value::List commits;
  for (const CommitId& id : report.commits_lost) {
    commits.push_back(commit_value(id));
    text += fmt::format("lost: commit {}\n", id.to_string());
  }
  append_field(object, "lost", Value::List(report.lost.begin(), report.lost.end()));
  append_field(object, "commits_lost", std::move(commits));
  BRAID_TRY(print_with_findings(context, object, text, report.findings));
  if (report.outcome == RepairReport::Outcome::kRebuilt && !report.findings.empty())
    context.note("the damage that is listed above has been repaired");
  if (report.outcome == RepairReport::Outcome::kRebuilt && arguments.has(kInto))
    context.note("no data is lost, so the graph was repaired in place and --into was not used");
  if (report.outcome != RepairReport::Outcome::kDamaged) return 0;
  context.note("nothing was changed; add --into NEW to salvage the graph with these losses");
  context.note("if only past versions are damaged, expiring them with cleanup loses less");
  return exit_status_of(ErrorCode::corrupt);
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "repair",
       .summary = "Rebuild derived files, or salvage a damaged graph into a new one",
       .examples = {"braid repair shop.braid", "braid repair shop.braid --into salvaged.braid"},
       .options = options(kGraph, kInto, kRowsOf, kObjects, kActor, kLockOptions),
       .check = check_not_served,
       .run = run_repair});
  commands.push_back({.name = "copy",
                      .summary = "Copy a graph with its history to a directory, S3 or PostgreSQL",
                      .examples = {"braid copy shop.braid s3://graphs/shop"},
                      .options = options(kGraph, kDestination, kObjects, kLockOptions),
                      .check = check_not_served,
                      .run = run_copy});
  commands.push_back({.name = "backup",
                      .summary = "Make an incremental backup while the graph is in use",
                      .examples = {"braid backup shop.braid /backups/shop",
                                   "braid backup shop.braid s3://backups/shop"},
                      .options = options(kGraph, kLocation, kFull),
                      .check = check_not_served,
                      .run = run_backup});
  commands.push_back(
      {.name = "restore",
       .summary = "Create a graph from a backup",
       .examples = {"braid restore /backups/shop shop.braid",
                    "braid restore /backups/shop shop.braid --at 2026-12-17T06:00:00Z"},
       .options = options(kLocation, kDestination, kPoint, kNumber, kObjects, kLockOptions),
       .run = run_restore});
  commands.push_back({.name = "backups",
                      .summary = "List, check and prune backups",
                      .examples = {"braid backups list /backups/shop"}});
  commands.push_back({.name = "backups list",
                      .summary = "List the backups, oldest first",
                      .examples = {"braid backups list /backups/shop"},
                      .options = options(kLocation, kRowOptions),
                      .run = run_list});
  commands.push_back({.name = "backups ranges",
                      .summary = "List the times and commits that can be restored",
                      .examples = {"braid backups ranges /backups/shop"},
                      .options = options(kLocation, kRowOptions),
                      .run = run_ranges});
  commands.push_back({.name = "backups check",
                      .summary = "Read all backups and compare their checksums",
                      .examples = {"braid backups check /backups/shop"},
                      .options = options(kLocation),
                      .run = run_check});
  commands.push_back({.name = "backups prune",
                      .summary = "Delete old backups and the data that only they need",
                      .examples = {"braid backups prune /backups/shop --keep 7 --yes"},
                      .options = options(kLocation, kKeep, kOlderThan,
                                         kYes.with_help("Allow backups to be deleted permanently")),
                      .run = run_prune});
}

}  // namespace braid::cli::backup_group
