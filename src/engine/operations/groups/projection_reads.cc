// SPDX-License-Identifier: Apache-2.0
// Operations: projection changes, audit, lineage, closure.
#include <utility>

#include "braid/projections.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/words.h"

namespace braid::ops::projection_reads_group {
namespace {

std::optional<std::int64_t> time_ms_of(std::string_view word) {
  ReadAt at;
  return read_at(word, at) ? at.time_ms : std::nullopt;
}

std::string check_time(std::string_view value) {
  return time_ms_of(value) ? "" : "expected a time such as 2026-12-17 or 2026-12-17T06:00:00Z";
}

constexpr Field kLimit = positive_field("limit", "N", "Print at most N results");
constexpr Field kAfter =
    number_field("after", "SEQUENCE", "Start after this sequence number").with_default("0");
constexpr Field kOnlyBranch{
    .name = "branch", .placeholder = "BRANCH", .help = "Only commits made on this branch"};
constexpr Field kType{.name = "type",
                      .placeholder = "NAME",
                      .help = "Only changes to this node type, edge type or label"};
constexpr Field kByActor{
    .name = "actor", .placeholder = "NAME", .help = "Only writes by this actor or pseudonym"};
constexpr Field kByKey = kKey.with_help("Only writes with this idempotency key");
constexpr Field kSince{.name = "since",
                       .placeholder = "TIME",
                       .help = "Only writes at or after this time",
                       .check = check_time};
constexpr Field kUntil{.name = "until",
                       .placeholder = "TIME",
                       .help = "Only writes before this time",
                       .check = check_time};
constexpr Field kNode = kOneNode.with_help("The node to trace");
constexpr Field kEdge = kOneEdge.with_help("The edge to trace");
constexpr Field kEdgeType = argument_field("edge", "An edge type that is marked @transitive");
constexpr Field kFrom{.name = "from", .placeholder = "ID", .help = "Only paths from this node"};
constexpr Field kTo{.name = "to", .placeholder = "ID", .help = "Only paths to this node"};

/// Replies with up to --limit rows, as they arrive if the format allows it.
class RowStream {
 public:
  RowStream(Call& call, std::vector<std::string> columns)
      : call_(call),
        rows_{std::move(columns), {}},
        left_(call.arguments().number(kLimit).value_or(UINT64_MAX)),
        streams_(is_streamable(format_of(call.arguments()))) {}

  /// Returns whether more rows are wanted.
  Result<bool> add(std::vector<Value> row) {
    if (streams_ && rows_.rows.size() == kBatchRows) BRAID_TRY(flush());
    if (rows_.rows.size() == kHeldRowsMax) {
      return Error(ErrorCode::resource_limit, "there are too many rows for this format")
          .with("limit", kHeldRowsMax)
          .with("remedy", "use <format csv>, <format jsonl> or <limit>"_refs);
    }
    rows_.rows.push_back(std::move(row));
    return --left_ > 0;
  }

  Status flush() {
    BRAID_TRY(call_.reply_rows(rows_, std::exchange(has_printed_, true)));
    rows_.rows.clear();
    return Unit{};
  }

 private:
  static constexpr std::size_t kBatchRows = 1'024;
  static constexpr std::size_t kHeldRowsMax = 1'000'000;

  Call& call_;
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

Status run_changes(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const ChangeFilter filter{Sequence{arguments.number(kAfter).value_or(0)},
                            arguments.text(kOnlyBranch), arguments.text(kType)};
  std::uint64_t left = arguments.number(kLimit).value_or(UINT64_MAX);
  bool is_empty = true;
  BRAID_TRY(read_changes(graph, filter, [&](const CommitDetail& commit) -> Result<bool> {
    BRAID_TRY(call.reply_record(detail_object(commit)));
    is_empty = false;
    return --left > 0;
  }));
  if (is_empty && filter.after == Sequence{} && !(filter.branch + filter.type).empty())
    call.note("unknown_label",
              "no commit has ever matched; check the spelling of <branch> and <type>"_refs);
  return Unit{};
}

Status run_audit(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const AuditFilter filter{arguments.text(kByActor), arguments.text(kByKey),
                           time_ms_of(arguments.text(kSince)), time_ms_of(arguments.text(kUntil))};
  RowStream rows(call, audit_columns());
  BRAID_TRY(read_audit(graph, filter,
                       [&](const AuditEntry& entry) { return rows.add(audit_row(entry)); }));
  return rows.flush();
}

Status run_lineage(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  BRAID_ASSIGN(const Lineage lineage, read_lineage(snapshot, named_row(arguments)));
  if (lineage.is_truncated)
    call.note("expired_history", "cleanup has removed earlier history; the list may be incomplete");
  QueryResult rows{audit_columns(), {}};
  rows.columns.insert(rows.columns.end(), {"change", "merged_by"});
  for (const Lineage::Entry& entry : lineage.entries) {
    std::vector<Value>& row = rows.rows.emplace_back(audit_row(entry.write));
    row.emplace_back(std::string(change_name(entry.change)));
    row.push_back(commit_value(entry.merged_by));
  }
  return call.reply_rows(rows);
}

Status run_closure(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  ClosureFilter filter{arguments.text(kEdgeType)};
  if (arguments.has(kFrom)) filter.from = arguments.text(kFrom);
  if (arguments.has(kTo)) filter.to = arguments.text(kTo);
  RowStream rows(call, {"from_type", "from", "to_type", "to"});
  BRAID_TRY(read_closure(snapshot, filter, [&](const ClosurePair& pair) {
    return rows.add({pair.from_type, pair.from, pair.to_type, pair.to});
  }));
  return rows.flush();
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "projection changes",
       .summary = "Print the changes of all branches in commit order, as JSON Lines",
       .examples = {"braid projection changes shop.braid --after 120 --type Person"},
       .fields = fields(kGraph, kAfter, kOnlyBranch, kType, kLimit),
       .access = {{kRead, kDomainRead}},
       .run = run_changes,
       .not_in = {.mcp = "it is a stream; agents have changes_poll", .cypher = "it is a stream"}});
  table.push_back({.name = "projection audit",
                   .summary = "List writes by actor, idempotency key or time",
                   .examples = {"braid projection audit shop.braid --actor ann --since 2026-12-01"},
                   .fields = fields(kGraph, kByActor, kByKey, kSince, kUntil, kLimit, kRowFields),
                   .access = {{kRead, kDomainRead}},
                   .run = run_audit,
                   .not_in = kForOperators});
  table.push_back({.name = "projection lineage",
                   .summary = "List the commits and merges that a row came from",
                   .examples = {"braid projection lineage shop.braid --node Person ann"},
                   .fields = fields(kGraph, kNode, kEdge, kReadFields, kRowFields),
                   .access = reads_graph(),
                   .check = check_row_is_named,
                   .run = run_lineage});
  table.push_back({.name = "projection closure",
                   .summary = "List the pairs of nodes that a transitive edge type connects",
                   .examples = {"braid projection closure shop.braid PartOf --from spoke"},
                   .fields = fields(kGraph, kEdgeType, kFrom, kTo, kLimit, kReadFields, kRowFields),
                   .access = reads_graph(),
                   .run = run_closure,
                   .not_in = not_in_mcp_or_cypher("a query follows the same paths")});
}

}  // namespace braid::ops::projection_reads_group
