// SPDX-License-Identifier: Apache-2.0
// Compiles one Cypher statement to the operator algebra.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// Errors have a span in `text`: `parse_error` and `type_error` {class, reason}, `unsupported`
/// {construct}, `resource_limit`.
Result<algebra::Statement> compile(
    std::string_view text, const schema::Schema& schema,
    std::span<const std::shared_ptr<const Procedure>> procedures = {},
    algebra::ProcedureSignatures built_ins = {});

}  // namespace braid::cypher
