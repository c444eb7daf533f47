// SPDX-License-Identifier: Apache-2.0
// The progress of an operation as one line.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <string>

#include "braid/progress.h"

namespace braid::ops {

/// The stage and the work done; with a total, also a bar and the time left. `elapsed_ns` counts
/// from the start of the stage.
std::string progress_line(const Progress& progress, std::int64_t elapsed_ns);

}  // namespace braid::ops
