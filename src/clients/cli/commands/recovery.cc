// SPDX-License-Identifier: Apache-2.0
// braid recovery list
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"

namespace braid::cli::recovery_group {
namespace {

Result<int> run_list(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const std::vector<RecoveryInfo> recoveries, graph.recoveries());
  BRAID_TRY(context.print_rows(recovery_rows(recoveries)));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "recovery",
                      .summary = "Inspect interrupted bulk writes",
                      .examples = {"braid recovery list shop.braid"}});
  commands.push_back({.name = "recovery list",
                      .summary = "List interrupted bulk writes and their outcomes",
                      .examples = {"braid recovery list shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_list});
}

}  // namespace braid::cli::recovery_group
