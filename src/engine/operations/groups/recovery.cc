// SPDX-License-Identifier: Apache-2.0
// Operations: recovery list.
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"

namespace braid::ops::recovery_group {
namespace {

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<RecoveryInfo> recoveries, graph.recoveries());
  return call.reply_rows(recovery_rows(recoveries));
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "recovery",
                   .summary = "Inspect interrupted bulk writes",
                   .examples = {"braid recovery list shop.braid"},
                   .not_in = kForOperators});
  table.push_back({.name = "recovery list",
                   .summary = "List interrupted bulk writes and their outcomes",
                   .examples = {"braid recovery list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin, kRead}},
                   .run = run_list,
                   .reports_errors = true});
}

}  // namespace braid::ops::recovery_group
