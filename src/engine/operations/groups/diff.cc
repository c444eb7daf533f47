// SPDX-License-Identifier: Apache-2.0
// Operations: diff, feed.
#include <algorithm>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/fields.h"
#include "braid/caller.h"
#include "engine/core/handles.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"

namespace braid::ops::diff_group {
namespace {

using columnar::make_fields;

constexpr std::uint32_t kPollMilliseconds = 100;
/// A page is held in memory with all its rows.
constexpr std::uint64_t kPageCommits = 16;

constexpr Field kFirst{.name = "a",
                       .help = "The earlier revision: a branch, tag or commit",
                       .is_required = true,
                       .is_positional = true};
constexpr Field kSecond{
    .name = "b", .help = "The later revision", .is_required = true, .is_positional = true};
constexpr Field kStat{.name = "stat",
                      .type = FieldType::kFlag,
                      .help = "Count the changed rows instead of listing them"};
constexpr Field kMergeBase{.name = "merge_base",
                           .type = FieldType::kFlag,
                           .help = "Start from the merge base: show only what B has changed"};
constexpr Field kType{.name = "type",
                      .placeholder = "NAME",
                      .help = "Show only rows of this node or edge type; repeatable",
                      .repeats = true};
constexpr Field kCursor{.name = "cursor",
                        .placeholder = "CURSOR",
                        .help = "Start after this cursor or revision",
                        .default_value = kFeedBeginning,
                        .excludes = "baseline"};
constexpr Field kBaseline{
    .name = "baseline",
    .type = FieldType::kFlag,
    .help = "Start with the current schema and rows, followed by the cursor that they belong to"};
constexpr Field kFollow{
    .name = "follow", .type = FieldType::kFlag, .help = "Wait for new commits instead of exiting"};
constexpr Field kLimit{.name = "limit",
                       .type = FieldType::kInteger,
                       .placeholder = "N",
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

Status run_diff(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const DiffOptions how{.branch = arguments.text(kBranch),
                        .from_merge_base = arguments.has(kMergeBase),
                        .types = arguments.texts(kType),
                        .totals_only = arguments.has(kStat)};
  BRAID_ASSIGN(const Diff diff, graph.diff(arguments.text(kFirst), arguments.text(kSecond), how));
  if (!wants_json(arguments)) {
    return call.reply_bytes(diff_text(diff, how.totals_only));
  }
  Value::Object object = make_fields({{"from", commit_value(diff.from)},
                                      {"to", commit_value(diff.to)},
                                      {"schema", schema_changes_value(diff.schema)},
                                      {"changes", changes_value(diff.totals)}});
  if (!how.totals_only)
    append_field(object, "rows", row_diffs_value(diff.rows, call.keeps_types()));
  return call.reply(object);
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

/// Returns the cursor. It is sent last, so a consumer that has it also has all the rows.
Result<std::string> reply_baseline(Call& call, const Graph& graph, const std::string& branch) {
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
  const std::string cursor =
      snapshot.version() == Version{} ? kFeedBeginning : snapshot.commit().to_string();
  BRAID_TRY(call.reply_record(
      make_fields({{"baseline", cursor + rules_suffix(graph)}, {"schema", snapshot.schema()}})));
  BRAID_TRY(snapshot.export_jsonl({}, call.output_sink()));
  BRAID_TRY(call.reply_record(make_fields({{"cursor", cursor + rules_suffix(graph)}})));
  return cursor;
}

/// Replies with commits until the consumer has caught up or `left` is 0, and advances the cursor.
Status reply_commits(Call& call, const Graph& graph, FeedOptions& next, std::uint64_t& left) {
  while (left > 0) {
    next.limit = std::min(left, kPageCommits);
    BRAID_ASSIGN(const FeedPage page, graph.feed(next));
    for (const FeedPage::Entry& entry : page.entries) {
      BRAID_TRY(call.reply_record(
          make_fields({{"cursor", entry.commit.id.to_string() + rules_suffix(graph)},
                       {"commit", commit_object(entry.commit)},
                       {"schema", schema_changes_value(entry.changes.schema)},
                       {"rows", row_diffs_value(entry.changes.rows)}})));
    }
    BRAID_TRY(call.flush());
    next.cursor = page.cursor;
    left -= page.entries.size();
    if (page.entries.empty()) break;
  }
  return Unit{};
}

Status run_feed(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(Graph graph, call.open_for_reading());
  FeedOptions next{.branch = arguments.text(kBranch)};
  BRAID_ASSIGN(next.cursor, revision_of_cursor(arguments.text(kCursor), graph));
  if (arguments.has(kBaseline)) {
    BRAID_ASSIGN(next.cursor, reply_baseline(call, graph, next.branch));
  }
  std::uint64_t left = arguments.number(kLimit).value_or(UINT64_MAX);
  do {
    BRAID_TRY(reply_commits(call, graph, next, left));
  } while (left > 0 && arguments.has(kFollow) && call.pause(kPollMilliseconds));
  return Unit{};
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "diff",
       .summary = "Show the changes between two branches, tags or commits",
       .examples = {"braid diff shop.braid main trial", "braid diff shop.braid main~2 main --stat"},
       .fields = fields(kGraph, kFirst, kSecond, kStat, kMergeBase, kType,
                        kBranch.with_help("The branch that HEAD refers to")),
       .access = reads_graph(),
       .run = run_diff});
  table.push_back(
      {.name = "feed",
       .summary = "Print the changes of a branch in commit order, as JSON Lines",
       .examples = {"braid feed shop.braid --baseline",
                    "braid feed shop.braid --cursor 01ARZ3NDEKTSV4RRFFQ69G5FAV --follow"},
       .fields = fields(kGraph, kCursor, kBaseline, kFollow, kLimit, kBranch),
       .access = {{kRead, kExport}},
       .run = run_feed});
}

}  // namespace braid::ops::diff_group
