// SPDX-License-Identifier: Apache-2.0
// braid copy, backup, restore, backups and repair
#include "braid/backup.h"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"
#include "clients/cli/words.h"
#include "engine/core/session.h"
#include "server/cluster/backups.h"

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
constexpr Option kSkipDamaged{
    .name = "--skip-damaged",
    .help = "Restore what is intact instead of failing; exit status 6 if anything is damaged"};
constexpr Option kWholeCluster{
    .name = "--cluster",
    .help = "Restore a cluster from the destination of serve --backup-to into a directory"};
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

std::string check_restore(const Arguments& arguments) {
  if (!arguments.has(kWholeCluster)) return {};
  if (!arguments.has(kPoint) && !arguments.has(kNumber) && !arguments.has(kObjects)) return {};
  return "--cluster restores the newest backups, and cannot be used with --at, --backup or "
         "--objects";
}

void note_skipped(const Context& context, const std::vector<Error>& skipped) {
  for (const Error& error : skipped) context.note("skipped: " + printable(to_string(error)));
}

/// The options are also those of the recovery that may precede the transfer.
Result<Graph> open_source(const Context& context) {
  OpenOptions open = context.open_options();
  open.background_projections = false;
  BRAID_ASSIGN(Graph graph, context.open_for_reading(open));
  if (const auto is_behind = graph.awaits_recovery(); is_behind && *is_behind)
    context.note("waiting for that writer, or recovering the graph if it has exited");
  return graph;
}

Result<int> run_copy(Context& context) {
  BRAID_ASSIGN(const Graph graph, open_source(context));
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
  const Result<Graph> graph = open_source(context);
  if (!graph) {
    const std::string word = graph_of(arguments);
    if (word != "list" && word != "check" && word != "prune") return graph.error();
    return graph.error().with("remedy", fmt::format("did you mean \"braid backups {}\"?", word));
  }
  BRAID_ASSIGN(const BackupReport report,
               backup_graph(*graph, arguments.text(kLocation),
                            {arguments.has(kFull), arguments.has(kSkipDamaged)}));
  Value::Object object;
  append_field(object, "backup", report.backup.number);
  append_fields(object, copy_object({report.backup.graph, report.backup.point, report.copied}));
  append_field(object, "files_reused", report.files_reused);
  append_field(object, "awaits_recovery", report.awaits_recovery);
  const std::vector<std::string>& omitted = report.backup.omitted;
  append_field(object, "partial", !omitted.empty());
  std::string text = object_lines(object);
  for (const std::string& omission : omitted)
    text += fmt::format("omitted: {}\n", printable(omission));
  append_field(object, "omitted", Value::List(omitted.begin(), omitted.end()));
  BRAID_TRY(context.print_either(object, text));
  for (const Error& finding : report.findings) {
    const std::string* const file = finding.detail("file");
    context.note(fmt::format("an earlier backup is damaged, and this one does not use {}",
                             printable(file == nullptr ? finding.message() : *file)));
  }
  return omitted.empty() ? 0 : exit_status_of(ErrorCode::corrupt);
}

Result<int> restore_whole_cluster(Context& context, const RestoreOptions& how) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const auto graphs, cluster::restore_cluster(arguments.text(kLocation),
                                                           arguments.text(kDestination), how));
  QueryResult result{{"graph", "commit", "position", "lost"}, {}};
  bool is_whole = true;
  for (const auto& [name, report] : graphs) {
    result.rows.push_back({name.empty() ? std::string("catalog") : name,
                           commit_value(report.point.commit), report.point.position.value,
                           Value::List(report.lost.begin(), report.lost.end())});
    note_skipped(context, report.skipped);
    is_whole = is_whole && report.skipped.empty() && report.lost.empty();
  }
  BRAID_TRY(context.print_rows(result));
  return is_whole ? 0 : exit_status_of(ErrorCode::corrupt);
}

Result<int> run_restore(Context& context) {
  const Arguments& arguments = context.arguments();
  const ReadAt at = read_at_of(arguments);
  const RestoreOptions how{copy_options(context), at.commit, at.time_ms, arguments.number(kNumber),
                           arguments.has(kSkipDamaged)};
  if (arguments.has(kWholeCluster)) return restore_whole_cluster(context, how);
  BRAID_ASSIGN(const CopyReport report,
               restore_graph(arguments.text(kLocation), arguments.text(kDestination), how));
  Value::Object object = copy_object(report);
  if (!how.skip_damaged) {
    BRAID_TRY(context.print_object(object));
    return 0;
  }
  std::string text = object_lines(object);
  for (const std::string& loss : report.lost) text += fmt::format("lost: {}\n", printable(loss));
  append_field(object, "lost", Value::List(report.lost.begin(), report.lost.end()));
  BRAID_TRY(print_with_findings(context, object, text, report.skipped));
  return report.skipped.empty() && report.lost.empty() ? 0 : exit_status_of(ErrorCode::corrupt);
}

Result<int> run_list(Context& context) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const auto backups, list_backups(context.arguments().text(kLocation), skipped));
  note_skipped(context, skipped);
  QueryResult result{{"backup", "taken", "commit", "position", "size_bytes", "partial"}, {}};
  for (const BackupInfo& backup : backups) {
    result.rows.push_back({backup.number, DateTime{backup.taken_ms},
                           commit_value(backup.point.commit), backup.point.position.value,
                           backup.size_bytes, !backup.omitted.empty()});
  }
  BRAID_TRY(context.print_rows(result));
  return 0;
}

Result<int> run_ranges(Context& context) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const auto ranges, restorable_ranges(context.arguments().text(kLocation), skipped));
  note_skipped(context, skipped);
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
    context.note("the damage that was found has been repaired");
  if (report.outcome == RepairReport::Outcome::kRebuilt && arguments.has(kInto))
    context.note("no data is lost, so the graph was repaired in place and --into was not used");
  if (report.outcome != RepairReport::Outcome::kDamaged) return 0;
  context.note("nothing was changed; add --into NEW to salvage the graph with these losses");
  const auto is_of_data_file = [](const Error& finding) {
    const std::string* const file = finding.detail("file");
    return file != nullptr && file->find("objects/") != std::string::npos;
  };
  if (std::ranges::all_of(report.findings, is_of_data_file))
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
  commands.push_back(
      {.name = "backup",
       .summary = "Make an incremental backup while the graph is in use",
       .examples = {"braid backup shop.braid /backups/shop",
                    "braid backup shop.braid s3://backups/shop"},
       .options = options(
           kGraph, kLocation, kFull,
           kSkipDamaged.with_help(
               "Make a partial backup of a damaged graph instead of failing, with exit status 6"),
           kLockOptions),
       .check = check_not_served,
       .run = run_backup});
  commands.push_back(
      {.name = "restore",
       .summary = "Create a graph from a backup",
       .examples = {"braid restore /backups/shop shop.braid",
                    "braid restore /backups/shop shop.braid --at 2026-12-17T06:00:00Z",
                    "braid restore /backups company --cluster"},
       .options = options(kLocation, kDestination, kPoint, kNumber, kSkipDamaged, kWholeCluster,
                          kObjects, kLockOptions),
       .check = check_restore,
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
