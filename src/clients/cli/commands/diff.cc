// SPDX-License-Identifier: Apache-2.0
// braid diff, braid feed
#include <algorithm>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/fields.h"
#include "braid/caller.h"
#include "clients/cli/changes.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"
#include "engine/core/handles.h"

namespace braid::cli::diff_group {
namespace {

using columnar::make_fields;

constexpr std::uint32_t kPollMilliseconds = 100;
/// A page is held in memory with all its rows.
constexpr std::uint64_t kPageCommits = 16;

constexpr Option kFirst{
    .name = "A", .help = "The earlier revision: a branch, tag or commit", .is_required = true};
constexpr Option kSecond{.name = "B", .help = "The later revision", .is_required = true};
constexpr Option kStat{.name = "--stat", .help = "Count the changed rows instead of listing them"};
constexpr Option kMergeBase{.name = "--merge-base",
                            .help = "Start from the merge base: show only what B has changed"};
constexpr Option kType{.name = "--type",
                       .value = "NAME",
                       .help = "Show only rows of this node or edge type; repeatable",
                       .repeats = true};
constexpr Option kCursor{.name = "--cursor",
                         .value = "CURSOR",
                         .help = "Start after this cursor or revision",
                         .default_value = kFeedBeginning,
                         .excludes = "--baseline"};
constexpr Option kBaseline{
    .name = "--baseline",
    .help = "Start with the current schema and rows, followed by the cursor that they belong to"};
constexpr Option kFollow{.name = "--follow", .help = "Wait for new commits instead of exiting"};
constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "Exit after N commits",
                        .check = check_positive_number};

std::string diff_text(const Diff& diff, bool is_stat) {
  std::string out = schema_changes_text(diff.schema);
  for (const RowDiff& row : diff.rows) out += row_diff_text(row);
  if (!is_stat) return out;
  for (const TypeChange& total : diff.totals) {
    out += fmt::format("{}: {} inserted, {} updated, {} deleted\n", printable(total.type),
                       total.inserted, total.updated, total.deleted);
  }
  return out;
}

Result<int> run_diff(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  const DiffOptions how{.branch = arguments.text(kBranch),
                        .from_merge_base = arguments.has(kMergeBase),
                        .types = arguments.texts(kType),
                        .totals_only = arguments.has(kStat)};
  BRAID_ASSIGN(const Diff diff, graph.diff(arguments.text(kFirst), arguments.text(kSecond), how));
  if (!prints_json(arguments)) {
    BRAID_TRY(context.print_bytes(diff_text(diff, how.totals_only)));
    return 0;
  }
  Value::Object object = make_fields({{"from", commit_value(diff.from)},
                                      {"to", commit_value(diff.to)},
                                      {"schema", schema_changes_value(diff.schema)},
                                      {"changes", changes_value(diff.totals)}});
  if (!how.totals_only) append_field(object, "rows", row_diffs_value(diff.rows));
  BRAID_TRY(context.print_object(object));
  return 0;
}

Status print_line(Context& context, Value::Object object) {
  return context.print_bytes(json_line(std::move(object)));
}

/// Ends each cursor of an actor with row rules. Other rules show other rows without any commit, so
/// the consumer then needs a new baseline.
constexpr std::string_view kRulesMark = "+rules-";
constexpr std::size_t kRulesDigits = 16;

std::string rules_suffix(const Graph& graph) {
  const auto& caller = engine::Handles::caller(graph);
  if (caller == nullptr || caller->rows == nullptr) return "";
  Value::List parts{Value(caller->rows->parameters)};
  for (const RowPolicy::Rule& rule : caller->rows->rules)
    parts.insert(parts.end(), {rule.type, rule.condition});
  return std::string(kRulesMark) +
         base::hex_of(base::sha256(json_line(parts))).substr(0, kRulesDigits);
}

Result<std::string> revision_of_cursor(const std::string& cursor, const Graph& graph) {
  std::size_t end = cursor.size() - std::min(cursor.size(), kRulesMark.size() + kRulesDigits);
  if (!cursor.substr(end).starts_with(kRulesMark)) end = cursor.size();
  if (cursor == kFeedBeginning || cursor.substr(end) == rules_suffix(graph))
    return cursor.substr(0, end);
  return Error(ErrorCode::feed_gap, "this cursor was not made under the actor's current row rules")
      .with("remedy", "start again with --baseline");
}

/// Returns the cursor. It is printed last, so a consumer that has it also has all the rows.
Result<std::string> print_baseline(Context& context, const Graph& graph,
                                   const std::string& branch) {
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
  const std::string cursor =
      snapshot.version() == Version{} ? kFeedBeginning : snapshot.commit().to_string();
  BRAID_TRY(print_line(context, make_fields({{"baseline", cursor + rules_suffix(graph)},
                                             {"schema", snapshot.schema()}})));
  BRAID_TRY(snapshot.export_jsonl({}, context.output_sink()));
  BRAID_TRY(print_line(context, make_fields({{"cursor", cursor + rules_suffix(graph)}})));
  return cursor;
}

/// Prints commits until the consumer has caught up or `left` is 0, and advances the cursor.
Status print_commits(Context& context, const Graph& graph, FeedOptions& next, std::uint64_t& left) {
  while (left > 0) {
    next.limit = std::min(left, kPageCommits);
    BRAID_ASSIGN(const FeedPage page, graph.feed(next));
    for (const FeedPage::Entry& entry : page.entries) {
      BRAID_TRY(print_line(
          context, make_fields({{"cursor", entry.commit.id.to_string() + rules_suffix(graph)},
                                {"commit", commit_object(entry.commit)},
                                {"schema", schema_changes_value(entry.changes.schema)},
                                {"rows", row_diffs_value(entry.changes.rows)}})));
    }
    BRAID_TRY(context.console().flush());
    next.cursor = page.cursor;
    left -= page.entries.size();
    if (page.entries.empty()) break;
  }
  return Unit{};
}

Result<int> run_feed(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(Graph graph, context.open_for_reading());
  FeedOptions next{.branch = arguments.text(kBranch)};
  BRAID_ASSIGN(next.cursor, revision_of_cursor(arguments.text(kCursor), graph));
  if (arguments.has(kBaseline)) {
    BRAID_ASSIGN(next.cursor, print_baseline(context, graph, next.branch));
  }
  std::uint64_t left = arguments.number(kLimit).value_or(UINT64_MAX);
  do {
    BRAID_TRY(print_commits(context, graph, next, left));
  } while (left > 0 && arguments.has(kFollow) && context.console().pause(kPollMilliseconds));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "diff",
       .summary = "Show the changes between two branches, tags or commits",
       .examples = {"braid diff shop.braid main trial", "braid diff shop.braid main~2 main --stat"},
       .options = options(kGraph, kFirst, kSecond, kStat, kMergeBase, kType,
                          kBranch.with_help("The branch that HEAD refers to")),
       .run = run_diff});
  commands.push_back(
      {.name = "feed",
       .summary = "Print the changes of a branch in commit order, as JSON Lines",
       .examples = {"braid feed shop.braid --baseline",
                    "braid feed shop.braid --cursor 01ARZ3NDEKTSV4RRFFQ69G5FAV --follow"},
       .options = options(kGraph, kCursor, kBaseline, kFollow, kLimit, kBranch),
       .run = run_feed});
}

}  // namespace braid::cli::diff_group
