// SPDX-License-Identifier: Apache-2.0
// A twin keeps its commits from expiring, so `cleanup` deletes the branches of idle clones
// (docs/clones.md).
// Layer: core. Threads: any.
#pragma once

#include <cstdint>

#include "txn/write/gateway.h"

namespace braid::engine {

/// Deletes the branches of each clone that has no open merge request, and that has neither got a
/// branch nor a commit for `idle_ms`. A branch that is fenced or protected stays.
Status delete_idle_clones(const write::Gateway& gateway, std::int64_t idle_ms,
                          const WriteOptions& who);

}  // namespace braid::engine
