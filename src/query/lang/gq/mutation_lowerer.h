// SPDX-License-Identifier: Apache-2.0
// From written statements to ir::Mutation. Internal to the layer.
// Layer: gq.
// Threads: pure; any thread.
#pragma once

#include <vector>

#include "braid/result.h"
#include "query/lang/gq/expression_lowerer.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/syntax.h"
#include "storage/schema/schema.h"

namespace braid::gq {

/// Errors: mixed_mutation for removals beside other statements (D2); type_error with `code`;
/// unsupported; each with its place.
Result<ir::Mutation> lower_mutation(const std::vector<syntax::Statement>& written,
                                    const ParameterTable& parameters, const schema::Schema& schema);

}  // namespace braid::gq
