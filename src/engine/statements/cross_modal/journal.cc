// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/cross_modal/journal.h"

#include <algorithm>
#include <utility>

#include "base/env/cap.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/procedures/staged_command.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/statement_write.h"
#include "txn/write/embedded_write.h"

namespace braid::engine {

void Journal::forget() {
  *this = {};
  is_forgotten_ = true;
}

bool Journal::make_room(std::uint64_t more) {
  constexpr env::Cap kBytesMax{std::uint64_t{64} << 20U, 2000, env::Beyond::kConflicts};
  bytes_ += (2 * sizeof(Statement)) + more;
  if (is_forgotten_ || bytes_ > kBytesMax()) forget();
  return !is_forgotten_;
}

void Journal::add(const CompiledQuery& compiled, const QueryText& query,
                  const Parameters& parameters, const Caller* caller, Run run) {
  if (is_forgotten_ || run.rows == nullptr || may_block(compiled.statement().relation))
    return forget();
  std::uint64_t size = query.text.size();
  for (const auto& [name, value] : parameters) size += base::memory_of(value);
  if (!make_room(size)) return;
  steps_.emplace_back(Statement{std::string(query.text), query.language, parameters,
                                caller != nullptr ? caller->authorise : nullptr, std::move(run)});
}

void Journal::add(const DomainRequest& operation) {
  if (make_room(base::memory_of(operation.arguments))) steps_.emplace_back(operation);
}

void Journal::add(const schema::NamedEdit& edit) {
  if (make_room(0)) steps_.emplace_back(edit);
}

void Journal::add(std::shared_ptr<StagedCommand> command) {
  if (make_room(command->bytes())) steps_.emplace_back(std::move(command));
}

bool Journal::has_open_result() const {
  return std::ranges::any_of(steps_, [](const auto& step) {
    const auto* const statement = std::get_if<Statement>(&step);
    return statement != nullptr && statement->run.rows->is_open;
  });
}

Result<bool> Journal::repeat(Statement& step, const SnapshotCore& snapshot, StagingArea& area,
                             MutateOptions options,
                             const std::shared_ptr<const schema::Catalog>& edited) {
  Run& first = step.run;
  if (!first.rows->is_known) return false;
  if (options.caller != nullptr) {
    auto caller = std::make_shared<Caller>(*options.caller);
    caller->authorise = step.authorise;
    options.caller = std::move(caller);
  }
  GraphCore& core = *snapshot.core();
  const QueryText query{step.text, options.name, step.language};
  BRAID_ASSIGN(const auto compiled, queries_of(core).compile(query, snapshot.catalog()));
  const auto result = std::make_shared<QueryResult>();
  write::WriteRequest::Plan plan;
  if (compiled->gq_mutation() != nullptr) {
    const write::WriteRequest request =
        mutation_request(core, query, step.parameters, options, result);
    first.vectors = request.vectors;
    BRAID_ASSIGN(plan, request.plan(snapshot.catalog()));
  } else {
    if (first.vectors == nullptr)
      first.vectors =
          make_vector_table(core, request_for_write(core, options).limits, options.given_vectors);
    BRAID_ASSIGN(plan, plan_statement(core, compiled, step.parameters, options, result,
                                      first.vectors, first.first_id ? &*first.first_id : nullptr));
    runtime::Request& request = *request_of(plan);
    if (first.sees_edits) request.declared = edited;
    request.effects = first.effects;
    request.now = first.now;
    request.random_seed = first.random_seed;
    if (compiled->is_query()) request.rows_max = first.rows->count + 1;
  }
  BRAID_TRY(area.stage_rows(write::fetching_vectors(std::move(plan.build), first.vectors)));
  if (plan.domain_reads != nullptr) area.domain_reads()->add(std::move(*plan.domain_reads));
  RowsFingerprint rows;
  rows.add(result->rows);
  return rows.chain == first.rows->chain && result->counts == first.counts;
}

bool Journal::repeat(const SnapshotCore& snapshot, StagingArea& area, const MutateOptions& options,
                     const commit::Patience& patience) {
  std::shared_ptr<const schema::Catalog> edited = snapshot.catalog();
  for (auto& step : steps_) {
    if (!patience.check()) return false;
    if (auto* const statement = std::get_if<Statement>(&step)) {
      const Result<bool> is_same = repeat(*statement, snapshot, area, options, edited);
      if (!is_same || !*is_same) return false;
    } else if (const auto* const edit = std::get_if<schema::NamedEdit>(&step)) {
      if (!preview_edit(edited, *edit)) return false;
    } else if (const auto* const command = std::get_if<std::shared_ptr<StagedCommand>>(&step)) {
      if (!(*command)->stage_in(area, options)) return false;
    } else if (!area.stage_operation(std::get<DomainRequest>(step))) {
      return false;
    }
  }
  return true;
}

}  // namespace braid::engine
