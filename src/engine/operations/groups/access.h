// SPDX-License-Identifier: Apache-2.0
// What the operation access shares with its endpoint.
// Layer: operations. Threads: that of the callback.
#pragma once

#include <functional>
#include <string_view>

#include "braid/caller.h"

namespace braid::ops::access_group {

/// Adds the lists `graph_wide` and `actions`. `target`: the branch to create, delete or merge into.
void add_allowed_actions(Value::Object& out, std::string_view branch, std::string_view target,
                         const std::function<bool(const ActionRequest&)>& is_allowed);

}  // namespace braid::ops::access_group
