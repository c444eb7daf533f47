// SPDX-License-Identifier: Apache-2.0
// Runs a statement inside a running one. They share the snapshot, the changes, the read set and the
// budget. The inner statement has parameters of its own, and starts without cached values.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <span>

#include "query/runtime/context.h"

namespace braid::runtime {

/// Passes the values of each result row to `take`. The context keeps no reference to the plan.
/// Errors: those of the statement, and `resource_limit` if statements are nested too deeply.
Status run_inner(Context& context, const algebra::Statement& plan,
                 std::span<const Datum> parameters, const std::function<Status(Datum::List)>& take);

}  // namespace braid::runtime
