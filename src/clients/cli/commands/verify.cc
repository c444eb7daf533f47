// SPDX-License-Identifier: Apache-2.0
// braid verify
#include "txn/maintenance/verify/verify.h"

#include <algorithm>

#include "braid/storage.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"

namespace braid::cli::verify_group {
namespace {

constexpr Option kDeep{.name = "--deep", .help = "No effect: verify always reads the whole graph"};

/// If the graph is too damaged to open, checks its files directly.
Result<VerifyReport> verify_graph(const Context& context) {
  const Result<Graph> graph = context.open_for_reading();
  if (graph) return graph->verify();
  const Error& cause = graph.error();
  if (cause.code() != ErrorCode::corrupt || is_state_damage(cause)) return cause;
  if (is_storage_url(graph_of(context.arguments()))) return VerifyReport{.findings = {cause}};
  return verify::verify_unopened(context.console().files(), graph_of(context.arguments()), cause);
}

Result<int> run_verify(Context& context) {
  BRAID_ASSIGN(const VerifyReport report, verify_graph(context));
  int status = 0;
  for (const Error& finding : report.findings) {
    status = std::max(status, exit_status_of(finding.code()));
  }
  if (!prints_json(context.arguments())) {
    for (const Error& warning : report.warnings) {
      const std::string text = error_text(warning, nullptr);
      context.console().message("warning" + text.substr(text.find(':')));
    }
  }
  BRAID_TRY(context.print_either(verify_object(report), verify_text(report)));
  return status;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "verify",
                      .summary = "Check the integrity of all stored data",
                      .examples = {"braid verify shop.braid"},
                      .options = options(kGraph, kDeep),
                      .run = run_verify});
}

}  // namespace braid::cli::verify_group
