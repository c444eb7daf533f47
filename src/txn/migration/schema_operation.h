// SPDX-License-Identifier: Apache-2.0
// Graph::plan_schema() and Graph::apply_schema().
// Threads: any; apply_schema() as commit_revision().
#pragma once

#include <string_view>

#include "braid/merge.h"
#include "storage/schema/vector_models.h"
#include "txn/history/branches.h"
#include "txn/write/writer.h"

namespace braid::merge {

Result<SchemaPlan> plan_schema(const history::Store& store, const history::CommitView& target,
                               std::string_view text);
Result<SchemaResult> apply_schema(const write::Writer& writer, std::string_view text,
                                  const SchemaOptions& options);

/// Records other models for computed vectors, and clears the vectors of the earlier ones.
/// `constraint_violation` if the schema requires such a vector.
Result<Receipt> change_models(const write::Writer& writer, const schema::ModelChoice& choose,
                              const WriteOptions& options);

}  // namespace braid::merge
