// SPDX-License-Identifier: Apache-2.0
// braid projection changes, audit, lineage, closure
#include <utility>

#include "braid/projections.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"
#include "clients/cli/words.h"

namespace braid::cli::projection_reads_group {
namespace {

std::optional<std::int64_t> time_ms_of(std::string_view word) {
  ReadAt at;
  return read_at(word, at) ? at.time_ms : std::nullopt;
}

std::string check_time(std::string_view value) {
  return time_ms_of(value) ? "" : "expected a time such as 2026-12-17 or 2026-12-17T06:00:00Z";
}

constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "Print at most N results",
                        .check = check_positive_number};
constexpr Option kAfter{.name = "--after",
                        .value = "SEQUENCE",
                        .help = "Start after this sequence number",
                        .default_value = "0",
                        .check = check_number};
constexpr Option kOnlyBranch{
    .name = "--branch", .value = "BRANCH", .help = "Only commits made on this branch"};
constexpr Option kType{.name = "--type",
                       .value = "NAME",
                       .help = "Only changes to this node type, edge type or label"};
constexpr Option kByActor{
    .name = "--actor", .value = "NAME", .help = "Only writes by this actor or pseudonym"};
constexpr Option kByKey = kKey.with_help("Only writes with this idempotency key");
constexpr Option kSince{.name = "--since",
                        .value = "TIME",
                        .help = "Only writes at or after this time",
                        .check = check_time};
constexpr Option kUntil{.name = "--until",
                        .value = "TIME",
                        .help = "Only writes before this time",
                        .check = check_time};
constexpr Option kNode{.name = "--node",
                       .value = "TYPE ID",
                       .help = "The node to trace",
                       .excludes = "--edge",
                       .value_count = 2};
constexpr Option kEdge{
    .name = "--edge", .value = "TYPE ID", .help = "The edge to trace", .value_count = 2};
constexpr Option kEdgeType{
    .name = "EDGE", .help = "An edge type that is marked @transitive", .is_required = true};
constexpr Option kFrom{.name = "--from", .value = "ID", .help = "Only paths from this node"};
constexpr Option kTo{.name = "--to", .value = "ID", .help = "Only paths to this node"};

/// Prints up to --limit rows, as they arrive if the format allows it.
class RowStream {
 public:
  RowStream(Context& context, std::vector<std::string> columns)
      : context_(context),
        rows_{std::move(columns), {}},
        left_(context.arguments().number(kLimit).value_or(UINT64_MAX)),
        streams_(is_streamable(format_of(context.arguments()))) {}

  /// Returns whether more rows are wanted.
  Result<bool> add(std::vector<Value> row) {
    if (streams_ && rows_.rows.size() == kBatchRows) BRAID_TRY(flush());
    if (rows_.rows.size() == kHeldRowsMax) {
      return Error(ErrorCode::resource_limit, "there are too many rows for this format")
          .with("limit", kHeldRowsMax)
          .with("remedy", "use --format csv, --format jsonl or --limit");
    }
    rows_.rows.push_back(std::move(row));
    return --left_ > 0;
  }

  Status flush() {
    BRAID_TRY(context_.print_rows(rows_, std::exchange(has_printed_, true)));
    rows_.rows.clear();
    return Unit{};
  }

 private:
  static constexpr std::size_t kBatchRows = 1'024;
  static constexpr std::size_t kHeldRowsMax = 1'000'000;

  Context& context_;
  QueryResult rows_;
  std::uint64_t left_;
  bool streams_;
  bool has_printed_ = false;
};

std::vector<std::string> audit_columns() {
  return {"position", "time", "actor", "surface", "branch", "commit", "key", "purpose"};
}

std::vector<Value> audit_row(const AuditEntry& entry) {
  return {entry.position.value,
          DateTime{entry.time_ms},
          entry.actor.value_or(entry.principal),
          entry.surface,
          entry.branch,
          commit_value(entry.commit),
          entry.key,
          entry.purpose};
}

Result<int> run_changes(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  const ChangeFilter filter{Sequence{arguments.number(kAfter).value_or(0)},
                            arguments.text(kOnlyBranch), arguments.text(kType)};
  std::uint64_t left = arguments.number(kLimit).value_or(UINT64_MAX);
  bool is_empty = true;
  BRAID_TRY(read_changes(graph, filter, [&](const CommitDetail& commit) -> Result<bool> {
    BRAID_TRY(context.print_bytes(json_line(detail_object(commit))));
    is_empty = false;
    return --left > 0;
  }));
  if (is_empty && filter.after == Sequence{} && !(filter.branch + filter.type).empty())
    context.note("no commit has ever matched; check the spelling of --branch and --type");
  return 0;
}

Result<int> run_audit(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  const AuditFilter filter{arguments.text(kByActor), arguments.text(kByKey),
                           time_ms_of(arguments.text(kSince)), time_ms_of(arguments.text(kUntil))};
  RowStream rows(context, audit_columns());
  BRAID_TRY(read_audit(graph, filter,
                       [&](const AuditEntry& entry) { return rows.add(audit_row(entry)); }));
  BRAID_TRY(rows.flush());
  return 0;
}

std::string check_lineage(const Arguments& arguments) {
  if (arguments.has(kNode) || arguments.has(kEdge)) return {};
  return "name a row with --node TYPE ID or --edge TYPE ID";
}

Result<int> run_lineage(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, arguments));
  const bool is_edge = arguments.has(kEdge);
  const std::vector<std::string> name = arguments.texts(is_edge ? kEdge : kNode);
  BRAID_ASSIGN(const Lineage lineage, read_lineage(snapshot, {name[0], name[1], is_edge}));
  if (lineage.is_truncated)
    context.note("cleanup has removed earlier history; the list may be incomplete");
  QueryResult rows{audit_columns(), {}};
  rows.columns.insert(rows.columns.end(), {"change", "merged_by"});
  for (const Lineage::Entry& entry : lineage.entries) {
    std::vector<Value>& row = rows.rows.emplace_back(audit_row(entry.write));
    row.emplace_back(std::string(change_name(entry.change)));
    row.push_back(commit_value(entry.merged_by));
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

Result<int> run_closure(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, arguments));
  ClosureFilter filter{arguments.text(kEdgeType)};
  if (arguments.has(kFrom)) filter.from = arguments.text(kFrom);
  if (arguments.has(kTo)) filter.to = arguments.text(kTo);
  RowStream rows(context, {"from_type", "from", "to_type", "to"});
  BRAID_TRY(read_closure(snapshot, filter, [&](const ClosurePair& pair) {
    return rows.add({pair.from_type, pair.from, pair.to_type, pair.to});
  }));
  BRAID_TRY(rows.flush());
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "projection changes",
                      .summary = "Print the changes of all branches in commit order, as JSON Lines",
                      .examples = {"braid projection changes shop.braid --after 120 --type Person"},
                      .options = options(kGraph, kAfter, kOnlyBranch, kType, kLimit),
                      .run = run_changes});
  commands.push_back(
      {.name = "projection audit",
       .summary = "List writes by actor, idempotency key or time",
       .examples = {"braid projection audit shop.braid --actor ann --since 2026-12-01"},
       .options = options(kGraph, kByActor, kByKey, kSince, kUntil, kLimit, kRowOptions),
       .run = run_audit});
  commands.push_back({.name = "projection lineage",
                      .summary = "List the commits and merges that a row came from",
                      .examples = {"braid projection lineage shop.braid --node Person ann"},
                      .options = options(kGraph, kNode, kEdge, kReadOptions, kRowOptions),
                      .check = check_lineage,
                      .run = run_lineage});
  commands.push_back(
      {.name = "projection closure",
       .summary = "List the pairs of nodes that a transitive edge type connects",
       .examples = {"braid projection closure shop.braid PartOf --from spoke"},
       .options = options(kGraph, kEdgeType, kFrom, kTo, kLimit, kReadOptions, kRowOptions),
       .run = run_closure});
}

}  // namespace braid::cli::projection_reads_group
