// SPDX-License-Identifier: Apache-2.0
// braid log, braid show, braid audit
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"
#include "cli/reports.h"
#include "cli/transactions.h"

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
constexpr Option kCommit{
    .name = "COMMIT", .help = "The commit id, as listed by braid log", .is_required = true};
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

Result<int> run_log(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  const std::uint64_t limit = arguments.number(kLimit).value_or(0);
  BRAID_ASSIGN(const std::vector<CommitInfo> commits,
               arguments.has(kDomain) ? graph.domain_log(arguments.text(kDomain), limit)
                                      : graph.log(arguments.text(kBranch), limit));
  BRAID_TRY(context.print_rows(format_of(arguments) == Format::table ? short_commit_rows(commits)
                                                                     : commit_rows(commits)));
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
  commands.push_back({.name = "log",
                      .summary = "List commits, newest first",
                      .examples = {"braid log shop.braid --limit 10"},
                      .options = options(kGraph, kLimit, kBranch, kDomain, kRowOptions),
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
