// SPDX-License-Identifier: Apache-2.0
// Authorises and runs the Cypher statements that create or drop indexes and constraints.
// Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/warning.h"
#include "engine/statements/compiled_query.h"
#include "storage/schema/named_edit.h"
#include "txn/migration/named_operation.h"
#include "txn/write/gateway.h"

namespace braid::engine {

class GraphCore;

/// Null unless the text compiles to a statement with a CompiledQuery::schema_command().
std::shared_ptr<const CompiledQuery> find_schema_statement(GraphCore& core, const QueryText& query,
                                                           std::string_view branch);

/// Whether it creates a range index on a schemaless graph. That index is only a name, so where the
/// schema cannot be changed, the statement succeeds without effect.
bool is_optional_schema_statement(const CompiledQuery& compiled);
Warning skipped_index_warning(const Error& cause);
/// For a transaction that has both a schema statement and other work.
Error schema_statement_not_alone();

struct BoundSchemaStatement {
  /// Absent if an optional statement is skipped.
  std::optional<schema::NamedEdit> edit;
  std::vector<Warning> warnings;
};
/// Checks the permission to change the schema, and evaluates the statement's expressions.
Result<BoundSchemaStatement> bind_schema_statement(GraphCore& core, const CompiledQuery& compiled,
                                                   const Parameters& parameters,
                                                   const MutateOptions& options);

/// Replaces the catalog by the edited one. The result has warnings and counts.
Result<QueryResult> preview_edit(std::shared_ptr<const schema::Catalog>& catalog,
                                 const schema::NamedEdit& edit);

/// Waits for earlier schema changes and merges, and commits the edits together.
Result<StatementResult> commit_schema_edits(GraphCore& core, write::Method method,
                                            std::span<const schema::NamedEdit> edits,
                                            const base::Digest& request,
                                            const MutateOptions& options,
                                            const merge::ReadsCheck& check_reads = {});

/// Binds and commits one statement. Requires: the caller may change the branch.
Result<StatementResult> execute_schema_statement(GraphCore& core, const CompiledQuery& compiled,
                                                 const QueryText& query,
                                                 const Parameters& parameters,
                                                 const MutateOptions& options);

}  // namespace braid::engine
