// SPDX-License-Identifier: Apache-2.0
// Operations: copy, backup, restore, backups and repair.
#include "braid/backup.h"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/backup.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/reports.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"

namespace braid::ops::backup_group {
namespace {

std::string check_commit_or_time(std::string_view value) {
  ReadAt at;
  if (read_at(value, at) && (at.commit || at.time_ms)) return {};
  return "expected a full commit id, or a time such as 2026-12-17T06:00:00Z";
}

base::MarkedText check_not_served(const Arguments& arguments) {
  if (!is_server_url(graph_of(arguments))) return {};
  return "this command needs the graph's directory or storage URL, not the URL of a server";
}

constexpr Field kObjects{.name = "objects",
                         .placeholder = "URL",
                         .help = "For a new graph in PostgreSQL: the s3:// URL for its data files"};
constexpr Field kFull = flag_field("full", "Copy everything, not only what is new");
constexpr Field kSkipDamaged =
    flag_field("skip_damaged",
               "Restore what is intact instead of failing; exit status 6 if anything is damaged");
constexpr Field kBeforeErasure =
    flag_field("before_erasure", "Allow erased data to return; then erase it in the new graph");
constexpr Field kPoint{.name = "at",
                       .placeholder = "COMMIT|TIME",
                       .help = "Restore the whole graph as of this commit or time",
                       .check = check_commit_or_time};
constexpr Field kNumber = positive_field("backup", "N", "Use this backup instead of the newest");
constexpr Field kKeep = positive_field("keep", "N", "Keep the last N backups");
constexpr Field kOlderThan =
    duration_field("older_than", "Delete backups older than this, such as 30d or 12h");
constexpr Field kInto{.name = "into",
                      .placeholder = "GRAPH",
                      .help = "If the log or data files are damaged, salvage into this new graph"};
constexpr Field kRowsOf{
    .name = "rows_of",
    .placeholder = "BRANCH",
    .help = "Salvage the current rows of this branch instead of the history up to the damage"};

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

/// Replies with the findings before `text`, or as a field of `object`.
Status reply_with_findings(Call& call, Value::Object object, const std::string& text,
                           const std::vector<Error>& findings) {
  Value::List values;
  std::string lines;
  for (const Error& finding : findings) {
    values.push_back(error_value(finding));
    lines += error_text(finding, nullptr);
  }
  append_field(object, "findings", std::move(values));
  return call.reply(object, lines + text);
}

base::MarkedText check_restore(const Arguments& arguments) {
  if (!arguments.has(kWholeCluster)) return {};
  if (!arguments.has(kPoint) && !arguments.has(kNumber) && !arguments.has(kObjects)) return {};
  return "<cluster> restores the newest backups, and cannot be used with <at>, <backup> or "
         "<objects>"_refs;
}

Status fail_unless(Call& call, bool is_intact) {
  if (!is_intact) call.set_failure(ErrorCode::corrupt);
  return Unit{};
}

/// The fields are also those of the recovery that may precede the transfer.
Result<Graph> open_source(const Call& call) {
  OpenOptions open = call.open_options();
  open.background_projections = false;
  return call.open_unrecovered(open);
}

Status run_copy(Call& call) {
  BRAID_ASSIGN(const Graph graph, open_source(call));
  BRAID_ASSIGN(const CopyReport report,
               copy_graph(graph, call.arguments().text(kDestination), copy_options(call)));
  Value::Object object = copy_object(report);
  append_field(object, "source_changed", report.source_changed);
  BRAID_TRY(call.reply(object));
  if (report.source_changed) {
    call.note(
        "source_changed",
        "the source has changes that the copy lacks; to move a graph, stop its writers and copy "
        "it again");
  }
  return Unit{};
}

Status run_backup(Call& call) {
  const Arguments& arguments = call.arguments();
  const Result<Graph> graph = open_source(call);
  if (!graph) {
    const std::string word = graph_of(arguments);
    if (word != "list" && word != "check" && word != "prune") return graph.error();
    return graph.error().with("remedy", fmt::format("did you mean \"<@backups {}>\"?"_refs, word));
  }
  const auto work = [&](const BackupOptions& own) {
    return backup_graph(*graph, arguments.text(kLocation), own);
  };
  const BackupOptions how{arguments.has(kFull), arguments.has(kSkipDamaged)};
  BRAID_ASSIGN(const BackupReport report, ProgressMeter(call).run(how, work));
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
  BRAID_TRY(call.reply(object, text));
  for (const Error& finding : report.findings) {
    const std::string* const file = finding.detail("file");
    call.note("skipped_damage",
              fmt::format("an earlier backup is damaged, and this one does not use {}",
                          printable(file == nullptr ? finding.message() : *file)));
  }
  return fail_unless(call, omitted.empty());
}

Status run_restore(Call& call) {
  const Arguments& arguments = call.arguments();
  const RestoreOptions how = restore_options(call);
  BRAID_ASSIGN(const CopyReport report,
               restore_graph(arguments.text(kLocation), arguments.text(kDestination), how));
  Value::Object object = copy_object(report);
  if (!how.skip_damaged) {
    return call.reply(object);
  }
  std::string text = object_lines(object);
  for (const std::string& loss : report.lost) text += fmt::format("lost: {}\n", printable(loss));
  append_field(object, "lost", Value::List(report.lost.begin(), report.lost.end()));
  BRAID_TRY(reply_with_findings(call, object, text, report.skipped));
  return fail_unless(call, report.skipped.empty() && report.lost.empty());
}

Status run_list(Call& call) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const auto backups, list_backups(call.arguments().text(kLocation), skipped));
  note_skipped(call, skipped);
  QueryResult result{{"backup", "taken", "commit", "position", "size_bytes", "partial"}, {}};
  for (const BackupInfo& backup : backups) {
    result.rows.push_back({backup.number, DateTime{backup.taken_ms},
                           commit_value(backup.point.commit), backup.point.position.value,
                           backup.size_bytes, !backup.omitted.empty()});
  }
  return call.reply_rows(result);
}

Status run_ranges(Call& call) {
  std::vector<Error> skipped;
  BRAID_ASSIGN(const auto ranges, restorable_ranges(call.arguments().text(kLocation), skipped));
  note_skipped(call, skipped);
  QueryResult result{{"from", "to", "first_commit", "last_commit"}, {}};
  for (const auto& [first, last] : ranges) {
    result.rows.push_back({DateTime{first.time_ms}, DateTime{last.time_ms},
                           commit_value(first.commit), commit_value(last.commit)});
  }
  return call.reply_rows(result);
}

Status run_check(Call& call) {
  BRAID_ASSIGN(const BackupCheck report, check_backups(call.arguments().text(kLocation)));
  const bool is_intact = report.findings.empty();
  const Value::Object object{
      {"status", "backups", "objects", "bytes"},
      {is_intact ? "ok" : "damaged", report.backups, report.objects, report.bytes}};
  BRAID_TRY(reply_with_findings(call, object, object_lines(object), report.findings));
  return fail_unless(call, is_intact);
}

Status run_prune(Call& call) {
  const Arguments& arguments = call.arguments();
  const PruneOptions retention{arguments.number(kKeep), duration_of(arguments.text(kOlderThan))};
  if (retention.keep_backups || retention.older_than_ms)
    BRAID_TRY(call.confirm("expired backups will be deleted permanently"));
  BRAID_ASSIGN(const PruneReport report, prune_backups(arguments.text(kLocation), retention));
  return call.reply({{"backups_removed", "objects_removed", "bytes_removed"},
                     {report.backups_removed, report.objects_removed, report.bytes_removed}});
}

Status run_repair(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const RepairReport report,
               repair_graph(graph_of(arguments),
                            {copy_options(call), arguments.text(kInto), arguments.text(kRowsOf),
                             arguments.text(kActor), arguments.has(kBeforeErasure)}));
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
  BRAID_TRY(reply_with_findings(call, object, text, report.findings));
  if (report.outcome == RepairReport::Outcome::kRebuilt && !report.findings.empty())
    call.note("repaired", "the damage that was found has been repaired");
  if (report.outcome == RepairReport::Outcome::kRebuilt && arguments.has(kInto))
    call.note("repaired",
              "no data is lost, so the graph was repaired in place and <into> was not used"_refs);
  if (report.outcome != RepairReport::Outcome::kDamaged) return Unit{};
  call.note("next_step",
            "nothing was changed; add <into NEW> to salvage the graph with these losses"_refs);
  const auto is_of_data_file = [](const Error& finding) {
    const std::string* const file = finding.detail("file");
    return file != nullptr && file->find("objects/") != std::string::npos;
  };
  if (std::ranges::all_of(report.findings, is_of_data_file))
    call.note("next_step",
              "if only past versions are damaged, expiring them with cleanup loses less");
  return fail_unless(call, false);
}

}  // namespace

void note_skipped(const Call& call, const std::vector<Error>& skipped) {
  for (const Error& error : skipped)
    call.note("skipped_damage", "skipped: " + printable(to_string(error)));
}

CopyOptions copy_options(const Call& call) {
  return {call.arguments().text(kObjects), call.open_options()};
}

RestoreOptions restore_options(const Call& call) {
  const Arguments& arguments = call.arguments();
  const ReadAt at = read_at_of(arguments);
  return {copy_options(call),
          at.commit,
          at.time_ms,
          arguments.number(kNumber),
          arguments.has(kSkipDamaged),
          arguments.has(kBeforeErasure)};
}

void declare(Operations& table) {
  constexpr std::string_view kOwnFiles = "it names locations of the machine that runs it";
  table.push_back(
      {.name = "repair",
       .summary = "Rebuild derived files, or salvage a damaged graph into a new one",
       .examples = {"braid repair shop.braid", "braid repair shop.braid --into salvaged.braid"},
       .fields = fields(kGraph, kInto, kRowsOf, kBeforeErasure, kObjects, kActor, kLockFields),
       .check = check_not_served,
       .run = run_repair,
       .not_in = {
           .http = kOwnFiles, .mcp = kOwnFiles, .libraries = "it needs the graph to be closed"}});
  table.push_back({.name = "copy",
                   .summary = "Copy a graph with its history to a directory, S3 or PostgreSQL",
                   .examples = {"braid copy shop.braid s3://graphs/shop"},
                   .fields = fields(kGraph, kDestination, kObjects, kLockFields),
                   .check = check_not_served,
                   .run = run_copy,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back(
      {.name = "backup",
       .summary = "Make an incremental backup while the graph is in use",
       .examples = {"braid backup shop.braid /backups/shop",
                    "braid backup shop.braid s3://backups/shop"},
       .fields = fields(
           kGraph, kLocation, kFull,
           kSkipDamaged.with_help(
               "Make a partial backup of a damaged graph instead of failing, with exit status 6"),
           kLockFields),
       .check = check_not_served,
       .run = run_backup,
       .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back({.name = "restore",
                   .summary = "Create a graph from a backup",
                   .examples = {"braid restore /backups/shop shop.braid",
                                "braid restore /backups/shop shop.braid --at 2026-12-17T06:00:00Z",
                                "braid restore /backups company --cluster"},
                   .fields = fields(kLocation, kDestination, kPoint, kNumber, kSkipDamaged,
                                    kBeforeErasure, kWholeCluster, kObjects, kLockFields),
                   .check = check_restore,
                   .run = run_restore,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back({.name = "backups",
                   .summary = "List, check and prune backups",
                   .examples = {"braid backups list /backups/shop"}});
  table.push_back({.name = "backups list",
                   .summary = "List the backups, oldest first",
                   .examples = {"braid backups list /backups/shop"},
                   .fields = fields(kLocation, kRowFields),
                   .run = run_list,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back({.name = "backups ranges",
                   .summary = "List the times and commits that can be restored",
                   .examples = {"braid backups ranges /backups/shop"},
                   .fields = fields(kLocation, kRowFields),
                   .run = run_ranges,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back({.name = "backups check",
                   .summary = "Read all backups and compare their checksums",
                   .examples = {"braid backups check /backups/shop"},
                   .fields = fields(kLocation),
                   .run = run_check,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
  table.push_back({.name = "backups prune",
                   .summary = "Delete old backups and the data that only they need",
                   .examples = {"braid backups prune /backups/shop --keep 7 --yes"},
                   .fields = fields(kLocation, kKeep, kOlderThan,
                                    kYes.with_help("Allow backups to be deleted permanently")),
                   .run = run_prune,
                   .not_in = {.http = kOwnFiles, .mcp = kOwnFiles}});
}

}  // namespace braid::ops::backup_group
