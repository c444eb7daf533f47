// SPDX-License-Identifier: Apache-2.0
// Operations: work step.
#include "engine/operations/common_fields.h"
#include "engine/operations/work/worker_steps.h"

namespace braid::ops::work_step_group {
namespace {

using work_group::kStep;
using work_group::kWorkerState;

Status run_step(Call& call) {
  const std::string step = call.arguments().text(kStep);
  BRAID_ASSIGN(auto state, work_group::parse_worker_state(call.arguments().text(kWorkerState)));
  const work_group::WorkerSteps steps(call);
  BRAID_TRY(call.write_graph([&](Graph& graph) -> Status {
    if (step == "commit") return steps.commit(graph, state);
    BRAID_ASSIGN(state.answer,
                 step == "renew" ? steps.renew(graph, state.attempt.value_or(work_group::Attempt()))
                                 : steps.needs_writer(graph));
    return Unit{};
  }));
  return call.reply_record(state_object(state));
}

}  // namespace

void declare(Operations& table) {
  constexpr std::string_view kInternal = "only workers send it";
  auto access = find_operation(table, {"work", "finish"})->access;
  access.commit_owners.emplace_back("review");
  table.push_back({.name = "work step",
                   .summary = "Take one step of \"<@work run>\" for a client"_refs,
                   .fields = fields(kGraph, work_group::worker_fields(), kStep, kWorkerState),
                   .access = access,
                   .run = run_step,
                   .not_in = {.command_line = kInternal, .mcp = kInternal, .cypher = kInternal}});
}

}  // namespace braid::ops::work_step_group
