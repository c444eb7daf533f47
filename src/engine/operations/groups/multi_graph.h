// SPDX-License-Identifier: Apache-2.0
// The result of ending a multi-graph transaction.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <optional>

#include "braid/multi_graph.h"

namespace braid::ops {

/// `transaction`, `state` and `applied`, which are null without a transaction.
Value::Object ended_value(const std::optional<multi_graph::TransactionInfo>& info);

}  // namespace braid::ops
