// SPDX-License-Identifier: Apache-2.0
// Makes a change for the commit gateway from a statement of the algebra that writes.
// Threads: any.
#pragma once

#include <memory>
#include <span>

#include "engine/statements/compiled_query.h"
#include "query/runtime/execution.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

class GraphCore;

/// Graph::execute(), which authorises MutateOptions::caller itself.
Result<StatementResult> execute_text(GraphCore& core, const QueryText& query,
                                     const Parameters& parameters, const MutateOptions& options);
/// Commits a mutation with the operations, and returns its rows, also to a retry.
/// Requires: the caller may change the branch, and may run the operations.
Result<StatementResult> write_with_rows(GraphCore& core, const QueryText& query,
                                        const Parameters& parameters, const MutateOptions& options,
                                        std::span<const DomainRequest> operations = {});
/// Commits the request of a statement that is a transaction of its own, and then publishes its side
/// effects. If those conflict, `returned` gets a warning, unless it is null.
Result<Receipt> write_alone(GraphCore& core, write::WriteRequest request,
                            const MutateOptions& options, QueryResult* returned = nullptr);
/// The request for a mutation. The arguments outlive it.
write::WriteRequest mutation_request(GraphCore& core, const QueryText& query,
                                     const Parameters& parameters, const MutateOptions& options,
                                     const std::shared_ptr<QueryResult>& returned = nullptr);

/// The catalog of a branch, without the cost of a snapshot.
Result<std::shared_ptr<const schema::Catalog>> head_catalog(GraphCore& core,
                                                            std::string_view branch);

/// The time, settings and limits of a statement that writes.
runtime::Request request_for_write(GraphCore& core, const MutateOptions& options);

/// A plan that is built again after a conflict. Its build is still to be set, and takes the limits
/// of each run from limits_of_run().
write::WriteRequest::Plan repeatable_plan(const MutateOptions& options,
                                          write::WhenTouched when_touched);
datum::Budget::Limits limits_of_run(const write::Allowance& allowance,
                                    datum::Budget::Limits limits);

/// Each time the change is built, the statement's rows replace `returned`, unless that is null.
/// Generated row ids start at `first_id`, if it is given.
Result<write::WriteRequest::Plan> plan_statement(
    GraphCore& core, std::shared_ptr<const CompiledQuery> compiled, const Parameters& parameters,
    const MutateOptions& options, const std::shared_ptr<QueryResult>& returned,
    std::shared_ptr<embedding::VectorTable> vectors, const Ulid* first_id = nullptr);

/// Where each run of a statement leaves its rows.
struct RunOutput {
  std::shared_ptr<QueryResult> returned;
  /// If set, it takes the rows, and `returned` gets only the warnings and counts.
  runtime::Execution::BatchReader reader = {};
};
/// plan_statement() for a request that is complete and authorised.
Result<write::WriteRequest::Plan> plan_run(GraphCore& core,
                                           std::shared_ptr<const CompiledQuery> compiled,
                                           runtime::Request request, const MutateOptions& options,
                                           RunOutput output,
                                           std::shared_ptr<embedding::VectorTable> vectors);

/// The request with which a plan of plan_run() runs. Null for any other plan.
runtime::Request* request_of(write::WriteRequest::Plan& plan);
/// Whether it calls a registered procedure or reads a file.
bool may_block(const algebra::Relation& relation);

}  // namespace braid::engine
