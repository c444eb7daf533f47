// SPDX-License-Identifier: Apache-2.0
// Operations: diff, feed.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/fields.h"
#include "braid/caller.h"
#include "engine/core/access/permit.h"
#include "engine/core/diff_reading.h"
#include "engine/core/handles.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "formats/json/json.h"

namespace braid::ops::diff_group {
namespace {

using columnar::make_fields;

constexpr std::uint32_t kPollMilliseconds = 100;
constexpr std::uint64_t kPageCommits = 16;

constexpr Field kFirst = argument_field("a", "The earlier revision: a branch, tag or commit");
constexpr Field kSecond = argument_field("b", "The later revision");
constexpr Field kStat = flag_field("stat", "Count the changed rows instead of listing them");
constexpr Field kMergeBase =
    flag_field("merge_base", "Start from the merge base: show only what B has changed");
constexpr Field kType{.name = "type",
                      .placeholder = "NAME",
                      .help = "Show only rows of this node or edge type; repeatable",
                      .repeats = true};
constexpr Field kCursor{.name = "cursor",
                        .placeholder = "CURSOR",
                        .help = "Start after this cursor or revision",
                        .default_value = kFeedBeginning,
                        .excludes = "baseline"};
constexpr Field kBaseline = flag_field(
    "baseline",
    "Start with the current schema and rows, followed by the cursor that they belong to");
constexpr Field kFollow = flag_field("follow", "Wait for new commits instead of exiting");
constexpr Field kLimit = positive_field("limit", "N", "Exit after N commits");

Status reply_diff(Call& call, engine::DiffCursor& cursor) {
  const bool is_json = wants_json(call.arguments());
  const bool is_stat = call.arguments().has(kStat);
  std::string text = schema_changes_text(cursor.summary().schema);
  const auto text_of = [shown = shown_vectors(call.arguments())](const RowDiff& row) {
    return row_diff_text(row, shown);
  };
  if (!is_json && !is_stat)
    return write_changed_rows(cursor, {std::move(text)}, text_of, call.output_sink());
  Diff diff;
  BRAID_TRY(history::collect_into(diff, is_stat)(cursor));
  if (!is_json) {
    for (const TypeChange& total : diff.totals) {
      text += fmt::format("{}: {} inserted, {} updated, {} deleted\n", printable(total.type),
                          total.inserted, total.updated, total.deleted);
    }
    return call.reply_bytes(text);
  }
  Value::Object object = make_fields({{"from", commit_value(diff.from)},
                                      {"to", commit_value(diff.to)},
                                      {"schema", schema_changes_value(diff.schema)},
                                      {"changes", changes_value(diff.totals)}});
  // The rows count against the budget while the cursor exists, and their values take their place.
  Value::List rows;
  for (RowDiff& row : diff.rows)
    rows.emplace_back(row_diff_object(std::exchange(row, {}), call.keeps_types()));
  if (!is_stat) append_field(object, "rows", std::move(rows));
  return call.reply(std::move(object));
}

Status run_diff(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  return engine::read_diff(graph,
                           {arguments.text(kFirst), arguments.text(kSecond),
                            arguments.text(kBranch), arguments.has(kMergeBase)},
                           {.types = arguments.texts(kType)},
                           [&](engine::DiffCursor& cursor) { return reply_diff(call, cursor); });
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
      .with("remedy", "start again with <baseline>"_refs);
}

/// Returns the cursor. It is sent last, so a consumer that has it also has all the rows.
Result<std::string> reply_baseline(Call& call, const Graph& graph, const std::string& branch) {
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch));
  BRAID_TRY(engine::authorised_core(snapshot, Action::kExport));  // before any result
  const std::string cursor = feed_position(snapshot);
  BRAID_TRY(call.reply_record(
      make_fields({{"baseline", cursor + rules_suffix(graph)}, {"schema", snapshot.schema()}})));
  BRAID_TRY(snapshot.export_jsonl({}, call.output_sink()));
  BRAID_TRY(call.reply_record(make_fields({{"cursor", cursor + rules_suffix(graph)}})));
  return cursor;
}

/// Replies with commits until the consumer has caught up or `left` is 0, and advances the cursor.
Status reply_commits(Call& call, const Graph& graph, FeedOptions& next, std::uint64_t& left) {
  const std::string suffix = rules_suffix(graph);
  const auto text_of = [omits = omits_vectors(call.arguments())](const RowDiff& row) {
    Value::Object change = row_diff_object(row);
    if (omits) omit_vectors(change);
    return json::to_text(std::move(change));
  };
  const auto reply = [&](CommitInfo commit, engine::DiffCursor& cursor) -> Result<bool> {
    if (!suffix.empty()) {
      BRAID_ASSIGN(commit.changes, cursor.totals());
    }
    std::string head =
        json::to_text(make_fields({{"cursor", commit.id.to_string() + suffix},
                                   {"commit", commit_object(commit)},
                                   {"schema", schema_changes_value(cursor.summary().schema)}}));
    head.back() = ',';
    BRAID_TRY(write_changed_rows(cursor, {head + R"("rows":[)", ",", "]}\n"}, text_of,
                                 call.output_sink()));
    return --left > 0;
  };
  for (std::uint64_t before = 0; left > 0 && left != before;) {
    before = left;
    next.limit = std::min(left, kPageCommits);
    Result<std::string> last = engine::read_feed(graph, next, {}, reply);
    if (last || left != before) BRAID_TRY(call.flush());
    BRAID_ASSIGN(next.cursor, std::move(last));
  }
  return Unit{};
}

base::MarkedText check_feed(const Arguments& arguments) {
  if (!arguments.has(kBaseline) || !omits_vectors(arguments)) return {};
  return "<baseline> is a whole copy of the graph, which cannot omit vectors"_refs;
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
       .run = run_diff,
       .not_in = {.cypher = "Cypher has history.diff()"},
       .has_property_values = true});
  table.push_back(
      {.name = "feed",
       .summary = "Print the changes of a branch in commit order, as JSON Lines",
       .examples = {"braid feed shop.braid --baseline",
                    "braid feed shop.braid --cursor 01ARZ3NDEKTSV4RRFFQ69G5FAV --follow"},
       .fields = fields(kGraph, kCursor, kBaseline, kFollow, kLimit, kBranch),
       .access = {{kRead, kExport}},
       .check = check_feed,
       .run = run_feed,
       .not_in = {.cypher = "it is a stream"},
       .output = Operation::Output::kRecords});
}

}  // namespace braid::ops::diff_group
