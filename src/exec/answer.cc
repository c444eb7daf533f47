// SPDX-License-Identifier: Apache-2.0
#include "exec/answer.h"

#include <utility>

#include <fmt/format.h>

#include "exec/aggregate.h"
#include "exec/output.h"

namespace braid::exec {
namespace {

std::string estimated(const plan::Operation& operation) {
  return fmt::format("(about {:.3g} rows)", operation.rows);
}

Result<const plan::Plan*> plan_of(Run& run, const Request& request) {
  if (request.plans == nullptr) return run.plan();
  if (auto kept = request.plans->find(request.layers)) {
    run.use(std::move(kept));
    return &run.plans()->match;
  }
  BRAID_ASSIGN(const plan::Plan* const plan, run.plan());
  request.plans->keep(request.layers, run.plans());
  return plan;
}

/// Takes the matches of the pattern to where the answer is made (X4).
Result<std::vector<std::vector<Value>>> run_plan(Run& run, const plan::Plan& plan) {
  const std::size_t variables = run.query().variables.size();
  Output output(run);
  BRAID_TRY(output.begin());
  if (!run.query().grouped) {
    Pipeline pipeline(run, plan, output);
    if (output.wants_more()) BRAID_TRY(pipeline.push(unit_batch(variables)));
    return output.finish();
  }
  Grouping grouping(run);
  Pipeline pipeline(run, plan, grouping);
  BRAID_TRY(pipeline.push(unit_batch(variables)));
  BRAID_ASSIGN(Batch groups, grouping.finish());
  if (groups.size > 0) BRAID_TRY(output.push(std::move(groups)));
  return output.finish();
}

}  // namespace

Result<Answer> read(const ir::ReadQuery& query, const std::vector<Value>& parameters,
                    const Request& request, const table::Image& image, Views& views) {
  GraphReader reader(image, views, request.image_views, request.keeps_image);
  Run run(query, parameters, request.now, reader, request.clock, request.options);
  BRAID_ASSIGN(const plan::Plan* const plan, plan_of(run, request));
  Answer answer;
  for (const ir::Column& column : query.columns) {
    answer.columns.push_back(column.name);
    answer.types.push_back(column.value.type);
  }
  BRAID_ASSIGN(answer.rows, run_plan(run, *plan));
  answer.counters = run.counters();
  if (!request.wants_profile) return answer;
  answer.profile = plan::to_string(*plan, query, image.schema(), [&](const auto& operation) {
    const Measured measured = run.measured(operation);
    return fmt::format("{} rows in {} batches {}", measured.rows, measured.batches,
                       estimated(operation));
  });
  return answer;
}

Result<std::string> explain(const ir::ReadQuery& query, const Request& request,
                            const table::Image& image, Views& views) {
  GraphReader reader(image, views);
  const std::vector<Value> no_parameters;
  Run run(query, no_parameters, request.now, reader, request.clock, request.options);
  BRAID_ASSIGN(const plan::Plan* const plan, run.plan());
  return plan::to_string(*plan, query, image.schema(), estimated);
}

}  // namespace braid::exec
