// SPDX-License-Identifier: Apache-2.0
// Operations: verify.
#include "txn/maintenance/verify/verify.h"

#include <algorithm>

#include "base/util/warnings.h"
#include "braid/storage.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"

namespace braid::ops::verify_group {
namespace {

/// If the graph is too damaged to open, checks its files directly.
Result<VerifyReport> verify_graph(const Call& call) {
  const Result<Graph> graph = call.open_unrecovered();
  if (graph) {
    if (const auto is_behind = graph->awaits_recovery(); is_behind && *is_behind) {
      call.note("unverified_commits",
                "the latest commits are not verified, because their writer is stalled or has "
                "exited; if it has exited, run \"<@optimize>\" and verify again"_refs);
    }
    return graph->verify();
  }
  const Error& cause = graph.error();
  if (cause.code() != ErrorCode::corrupt || is_state_damage(cause)) return cause;
  if (is_storage_url(graph_of(call.arguments()))) return VerifyReport{.findings = {cause}};
  return verify::verify_unopened(call.files(), graph_of(call.arguments()), cause);
}

Status run_verify(Call& call) {
  BRAID_ASSIGN(const VerifyReport report, verify_graph(call));
  const auto worst = std::ranges::max_element(
      report.findings, {}, [](const Error& finding) { return exit_status_of(finding.code()); });
  if (worst != report.findings.end()) call.set_failure(worst->code());
  if (!wants_json(call.arguments())) {
    for (const Error& warning : report.warnings) {
      const std::string text = error_text(warning, nullptr);
      const std::size_t begin = text.find(": ") + 2;
      const std::size_t end = text.find('\n');
      const Warning found = base::note("derived_file", text.substr(begin, end - begin));
      call.notify({.text = "warning: " + found + text.substr(end)});
    }
  }
  return call.reply(verify_object(report), verify_text(report));
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "verify",
                   .summary = "Check the integrity of all stored data",
                   .examples = {"braid verify shop.braid"},
                   .fields = fields(kGraph),
                   .access = {{kAdmin, kRead}},
                   .run = run_verify,
                   .not_in = kForOperators,
                   .reports_errors = true});
}

}  // namespace braid::ops::verify_group
