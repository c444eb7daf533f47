// SPDX-License-Identifier: Apache-2.0
// Validation of row-level security policies (docs/user/administration/row-security.md).
//
// Layer: core.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/caller.h"
#include "braid/result.h"

namespace braid {

/// Checks that every rule names a type of the `.pg` schema, has a valid condition, and uses only
/// parameters that the policy supplies. Errors have the details `type` and `condition`, and
/// `parse_error` and `type_error` may have a span in that condition.
Status check_row_policy(const RowPolicy& policy, std::string_view schema);

}  // namespace braid
