// SPDX-License-Identifier: Apache-2.0
// braid log, braid show, braid audit
#include <fmt/format.h>

#include "clients/cli/changes.h"
#include "clients/cli/commit_graph.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"
#include "clients/cli/transactions.h"

namespace braid::cli::history_group {
namespace {

constexpr Option kLimit{.name = "--limit",
                        .value = "N",
                        .help = "List at most N commits; 0 lists all",
                        .default_value = "0",
                        .check = check_number};
constexpr Option kDomain{
    .name = "--domain",
    .value = "NAME",
    .help = "List the commits that changed this domain, such as kv, instead of a branch",
    .excludes = "--branch"};
constexpr Option kStart{.name = "--at",
                        .value = "REVISION",
                        .help = "Start at this commit, tag or branch",
                        .excludes = "--domain"};
constexpr Option kAllParents{.name = "--all-parents",
                             .help = "Also list the commits that merges brought in",
                             .excludes = "--domain"};
constexpr Option kNode{.name = "--node",
                       .value = "TYPE ID",
                       .help = "List the changes to one node",
                       .excludes = "--edge",
                       .value_count = 2};
constexpr Option kEdge{
    .name = "--edge", .value = "TYPE ID", .help = "List the changes to one edge", .value_count = 2};
constexpr Option kCommit{.name = "COMMIT",
                         .help = "The commit: an id from braid log, or another revision",
                         .is_required = true};
constexpr Option kProof{.name = "--proof",
                        .help = "Print a proof of the commit for braid-verify-proof to check"};
constexpr Option kProofUpTo = [] {
  Option option = kUpTo;
  option.needs = kProof.name;
  return option;
}();
constexpr Option kSince{.name = "--since",
                        .value = "POSITION",
                        .help = "Print a proof that the history extends the audit head at POSITION",
                        .check = check_positive_number};

std::string check_log(const Arguments& arguments) {
  const bool is_of_row = arguments.has(kNode) || arguments.has(kEdge);
  if (is_of_row &&
      (arguments.has(kDomain) || arguments.has(kDrawGraph) || arguments.has(kAllParents))) {
    return "--node and --edge cannot be combined with --domain, --all-parents or a drawn graph";
  }
  if (arguments.has(kDrawGraph) && arguments.has(kDomain)) {
    return "the commits of a domain have no graph to draw";
  }
  return {};
}

Status print_row_history(Context& context, const RowHistory& row) {
  if (row.is_truncated)
    context.note("cleanup has removed earlier history; the list may be incomplete");
  std::string text;
  std::vector<CommitInfo> commits;
  for (const RowHistory::Entry& entry : row.entries) {
    commits.push_back(entry.commit);
    text += printable(fmt::format(
        "{} {} {} {}", entry.commit.id.to_string(), cell_text(DateTime{entry.commit.committed_ms}),
        entry.commit.actor.value_or(entry.commit.principal), entry.commit.surface));
    text += "\n  " + row_diff_text(entry.change);
  }
  if (format_of(context.arguments()) == Format::table) return context.print_bytes(text);
  QueryResult rows = commit_rows(commits);
  rows.columns.emplace_back("row");
  for (std::size_t i = 0; i < rows.rows.size(); ++i) {
    rows.rows[i].emplace_back(row_diff_object(row.entries[i].change));
  }
  return context.print_rows(rows);
}

Status print_commits(Context& context, const std::vector<CommitInfo>& commits) {
  if (format_of(context.arguments()) != Format::table)
    return context.print_rows(commit_rows(commits));
  if (context.arguments().has(kDrawGraph)) return context.print_bytes(draw_commit_graph(commits));
  return context.print_rows(short_commit_rows(commits));
}

Result<int> run_log(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  const HistoryOptions range{.revision = arguments.text(kStart),
                             .branch = arguments.text(kBranch),
                             .all_parents = arguments.has(kAllParents) || arguments.has(kDrawGraph),
                             .limit = arguments.number(kLimit).value_or(0)};
  if (arguments.has(kNode) || arguments.has(kEdge)) {
    const bool is_edge = arguments.has(kEdge);
    const std::vector<std::string> name = arguments.texts(is_edge ? kEdge : kNode);
    BRAID_ASSIGN(const RowHistory row, graph.row_history({name[0], name[1], is_edge}, range));
    BRAID_TRY(print_row_history(context, row));
    return 0;
  }
  BRAID_ASSIGN(const std::vector<CommitInfo> commits,
               arguments.has(kDomain) ? graph.domain_log(arguments.text(kDomain), range.limit)
                                      : graph.history(range));
  BRAID_TRY(print_commits(context, commits));
  return 0;
}

Result<int> run_show(Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string commit = arguments.text(kCommit);
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  if (arguments.has(kProof)) {
    BRAID_ASSIGN(const std::string proof, graph.prove(commit, up_to_of(arguments)));
    BRAID_TRY(context.print_bytes(proof + '\n'));
    return 0;
  }
  BRAID_ASSIGN(const CommitDetail detail, graph.show(commit));
  if (!prints_json(arguments)) {
    BRAID_TRY(context.print_bytes(detail_text(detail) + domain_changes_text(detail)));
    return 0;
  }
  Value::Object object = detail_object(detail);
  add_domain_changes(object, detail);
  BRAID_TRY(context.print_object(object));
  return 0;
}

Result<int> run_audit(Context& context) {
  const Position up_to = up_to_of(context.arguments());
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  if (const auto since = context.arguments().number(kSince)) {
    BRAID_ASSIGN(const std::string proof, graph.prove_continuation(Position{*since}, up_to));
    BRAID_TRY(context.print_bytes(proof + '\n'));
    return 0;
  }
  BRAID_ASSIGN(const AuditHead head, graph.audit_head(up_to));
  BRAID_TRY(context.print_object({{"position", "head"}, {head.position.value, head.hash}}));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "log",
       .summary = "List commits, newest first",
       .examples = {"braid log shop.braid --limit 10", "braid log shop.braid --graph",
                    "braid log shop.braid --node Person ann"},
       .options = options(kGraph, kLimit, kBranch, kStart, kAllParents, kDrawGraph, kNode, kEdge,
                          kDomain, kRowOptions),
       .check = check_log,
       .run = run_log});
  commands.push_back({.name = "show",
                      .summary = "Show a commit and its changes",
                      .examples = {"braid show shop.braid 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
                      .options = options(kGraph, kCommit, kProof, kProofUpTo),
                      .run = run_show});
  commands.push_back({.name = "audit",
                      .summary = "Print the audit head, a hash of the whole history",
                      .examples = {"braid audit shop.braid"},
                      .options = options(kGraph, kUpTo, kSince),
                      .run = run_audit});
}

}  // namespace braid::cli::history_group
