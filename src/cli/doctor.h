// SPDX-License-Identifier: Apache-2.0
// What there is to know of a graph before anything is wrong with it: its head, what it takes on the
// disk, and the limits that this program keeps.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>

#include "braid/graph.h"
#include "braid/result.h"
#include "braid/value.h"
#include "env/file_system.h"

namespace braid::cli {

/// `graph`: where `opened` is. Errors: of reading it.
Result<Value::Object> examine(const Graph& opened, env::FileSystem& files,
                              const std::string& graph);

}  // namespace braid::cli
