// SPDX-License-Identifier: Apache-2.0
// The validation rules of the GraphQL specification, and the limits on a document's expanded size.
// Layer: graphql. Threads: pure functions.
#pragma once

#include "query/lang/graphql/syntax.h"
#include "query/lang/graphql/type_system.h"

namespace braid::graphql {

/// `type_error` for the first violation; `resource_limit`.
Status validate(const Document& document, const TypeSystem& types);

}  // namespace braid::graphql
