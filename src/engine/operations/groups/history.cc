// SPDX-License-Identifier: Apache-2.0
// Operations: log, show, audit.
#include <utility>

#include <fmt/format.h>

#include "engine/core/diff_reading.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/commit_graph.h"
#include "engine/operations/text/text.h"
#include "engine/operations/transactions.h"

namespace braid::ops::history_group {
namespace {

constexpr Field kLimit = limit_field("List at most N commits; 0 lists all");
constexpr Field kDomain{
    .name = "domain",
    .placeholder = "NAME",
    .help = "List the commits that changed this domain, such as kv, instead of a branch",
    .excludes = "branch"};
constexpr Field kStart{.name = "at",
                       .placeholder = "REVISION",
                       .help = "Start at this commit, tag or branch",
                       .excludes = "domain"};
constexpr Field kAllParents{.name = "all_parents",
                            .type = FieldType::kFlag,
                            .help = "Also list the commits that merges brought in",
                            .excludes = "domain"};
constexpr Field kByActor{.name = "by_actor",
                         .placeholder = "TEXT",
                         .help = "List only commits whose actor contains this text",
                         .excludes = "domain"};
constexpr Field kByPurpose{.name = "by_purpose",
                           .placeholder = "TEXT",
                           .help = "List only commits whose purpose contains this text",
                           .excludes = "domain"};
constexpr Field kBySource{.name = "by_source",
                          .placeholder = "TEXT",
                          .help = "List only loads of a source whose name contains this text",
                          .excludes = "domain"};
constexpr Field kNode = kOneNode.with_help("List the changes to one node");
constexpr Field kEdge = kOneEdge.with_help("List the changes to one edge");
constexpr Field kCommit =
    argument_field("commit", "The commit: an id from <@log>, or another revision"_refs);
constexpr Field kProof =
    flag_field("proof", "Print a proof of the commit for braid-verify-proof to check");
constexpr Field kProofUpTo = [] {
  Field field = kUpTo;
  field.needs = kProof.name;
  return field;
}();
constexpr Field kSince = positive_field(
    "since", "POSITION", "Print a proof that the history extends the audit head at POSITION");

base::MarkedText check_log(const Arguments& arguments) {
  const bool is_of_row = arguments.has(kNode) || arguments.has(kEdge);
  if (is_of_row &&
      (arguments.has(kDomain) || arguments.has(kDrawGraph) || arguments.has(kAllParents))) {
    return "<node> and <edge> cannot be combined with <domain>, <all_parents> or a drawn "
           "graph"_refs;
  }
  if ((is_of_row || arguments.has(kDrawGraph)) &&
      (arguments.has(kByActor) || arguments.has(kByPurpose) || arguments.has(kBySource)))
    return "a search cannot be combined with <node>, <edge> or a drawn graph"_refs;
  if (arguments.has(kDrawGraph) && arguments.has(kDomain)) {
    return "the commits of a domain have no graph to draw";
  }
  return {};
}

Status reply_row_history(Call& call, const RowHistory& row) {
  if (row.is_truncated)
    call.note("expired_history", "cleanup has removed earlier history; the list may be incomplete");
  std::string text;
  std::vector<CommitInfo> commits;
  for (const RowHistory::Entry& entry : row.entries) {
    commits.push_back(entry.commit);
    text += printable(fmt::format(
        "{} {} {} {}", entry.commit.id.to_string(), cell_text(DateTime{entry.commit.committed_ms}),
        entry.commit.actor.value_or(entry.commit.principal), entry.commit.surface));
    text += "\n  " + row_diff_text(entry.change, shown_vectors(call.arguments()));
  }
  if (format_of(call.arguments()) == Format::table) return call.reply_bytes(text);
  QueryResult rows = commit_rows(commits);
  rows.columns.emplace_back("row");
  for (std::size_t i = 0; i < rows.rows.size(); ++i) {
    rows.rows[i].emplace_back(row_diff_object(row.entries[i].change));
  }
  return call.reply_rows(rows);
}

Status reply_commits(Call& call, const std::vector<CommitInfo>& commits) {
  if (format_of(call.arguments()) != Format::table) return call.reply_rows(commit_rows(commits));
  if (call.arguments().has(kDrawGraph)) return call.reply_bytes(draw_commit_graph(commits));
  return call.reply_rows(short_commit_rows(commits));
}

Status run_log(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  const HistoryOptions range{.revision = arguments.text(kStart),
                             .branch = arguments.text(kBranch),
                             .all_parents = arguments.has(kAllParents) || arguments.has(kDrawGraph),
                             .limit = arguments.number(kLimit).value_or(0),
                             .actor = arguments.text(kByActor),
                             .purpose = arguments.text(kByPurpose),
                             .source = arguments.text(kBySource)};
  if (arguments.has(kNode) || arguments.has(kEdge)) {
    BRAID_ASSIGN(const RowHistory row, graph.row_history(named_row(arguments), range));
    return reply_row_history(call, row);
  }
  BRAID_ASSIGN(const std::vector<CommitInfo> commits,
               arguments.has(kDomain) ? graph.domain_log(arguments.text(kDomain), range.limit)
                                      : graph.history(range));
  return reply_commits(call, commits);
}

Status reply_commit_text(Call& call, const Graph& graph, const std::string& commit) {
  const Vectors shown = shown_vectors(call.arguments());
  std::string text;
  const auto add = [&](const CommitDetail& head, RowChange row) -> Status {
    if (text.empty()) {
      CommitDetail first = head;
      first.rows.push_back(std::move(row));
      text = detail_text(first, shown);
      return Unit{};
    }
    if (text.size() >= kChangesPieceBytes) BRAID_TRY(call.reply_bytes(std::exchange(text, {})));
    text += row_text(row, shown);
    return Unit{};
  };
  BRAID_ASSIGN(const CommitDetail detail, engine::read_commit(graph, commit, add));
  return call.reply_bytes((text.empty() ? detail_text(detail, shown) : text) +
                          domain_changes_text(detail));
}

Status run_show(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string commit = arguments.text(kCommit);
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  if (arguments.has(kProof)) {
    BRAID_ASSIGN(const std::string proof, graph.prove(commit, up_to_of(arguments)));
    return call.reply_bytes(proof + '\n');
  }
  if (!wants_json(arguments)) return reply_commit_text(call, graph, commit);
  BRAID_ASSIGN(const CommitDetail detail, graph.show(commit));
  Value::Object object = detail_object(detail);
  add_domain_changes(object, detail);
  return call.reply(std::move(object));
}

Status run_audit(Call& call) {
  const Position up_to = up_to_of(call.arguments());
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  if (const auto since = call.arguments().number(kSince)) {
    BRAID_ASSIGN(const std::string proof, graph.prove_continuation(Position{*since}, up_to));
    return call.reply_bytes(proof + '\n');
  }
  BRAID_ASSIGN(const AuditHead head, graph.audit_head(up_to));
  return call.reply({{"position", "head"}, {head.position.value, head.hash}});
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "log",
                   .summary = "List commits, newest first",
                   .examples = {"braid log shop.braid --limit 10", "braid log shop.braid --graph",
                                "braid log shop.braid --node Person ann"},
                   .fields = fields(kGraph, kLimit, kBranch, kStart, kAllParents, kDrawGraph, kNode,
                                    kEdge, kByActor, kByPurpose, kBySource, kDomain, kRowFields),
                   .access = {{kRead, kDomainRead}},
                   .check = check_log,
                   .run = run_log,
                   .not_in = {.cypher = "Cypher has history.log()"}});
  table.push_back({.name = "show",
                   .summary = "Show a commit and its changes",
                   .examples = {"braid show shop.braid 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
                   .fields = fields(kGraph, kCommit, kProof, kProofUpTo),
                   .access = {{kRead, kDomainRead, kAdmin}},
                   .run = run_show});
  table.push_back({.name = "audit",
                   .summary = "Print the audit head, a hash of the whole history",
                   .examples = {"braid audit shop.braid"},
                   .fields = fields(kGraph, kUpTo, kSince),
                   .access = reads_graph(),
                   .run = run_audit,
                   .not_in = kForOperators});
}

}  // namespace braid::ops::history_group
