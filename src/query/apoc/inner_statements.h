// SPDX-License-Identifier: Apache-2.0
// Compiles and plans the statements of `apoc.cypher.*`. A cache of bounded size serves all calls in
// one run of the outer statement. It holds no parameter values.
// Layer: apoc. Threads: one.
#pragma once

#include <memory>
#include <string_view>

#include "query/lang/cypher/compile.h"
#include "query/runtime/context.h"

namespace braid::apoc {

struct BoundStatement {
  std::shared_ptr<const algebra::Statement> plan;
  datum::Datum::List parameters;
};

struct InnerCall {
  algebra::ListProcedures built_ins;
  /// A map or null.
  datum::Datum parameters;
  bool may_write = false;
  /// Whether the parameters are also variables.
  bool has_variables = true;
};

/// Errors have a position in `text`.
Result<BoundStatement> bind_inner(runtime::Context& context, std::string_view text,
                                  const InnerCall& call);

/// Moves the position into the message. The error then gets the position of the call.
Error inner_error(const Error& error, std::string_view statement = "the inner statement");

}  // namespace braid::apoc
