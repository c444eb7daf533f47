// SPDX-License-Identifier: Apache-2.0
// Reads the heads of a state store whose log is not open.
// Threads: any.
#pragma once

#include <functional>

#include "txn/commit/replay.h"

namespace braid::recovery {

using RecordReader = std::function<Result<log::Record>(Position)>;

/// The heads at the state's position. `read` is asked for the records that hold a schema.
Result<commit::Heads> read_heads(const state::State& state, const GraphId& graph,
                                 const RecordReader& read);

}  // namespace braid::recovery
