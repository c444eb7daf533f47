// SPDX-License-Identifier: Apache-2.0
// A DateTime property drops the digits after the millisecond. Where a plan compares a value that
// comes from such a property with one that comes from a parameter or string with more digits, both
// are cut, so that a statement finds what another has written.
// Threads: one.
#pragma once

#include "query/lang/sql/worker/values.h"

namespace braid::sql {

/// Applies the rule to every later query. Requires a transaction.
void register_stored_time_rule(db::ClientContext& context);

}  // namespace braid::sql
