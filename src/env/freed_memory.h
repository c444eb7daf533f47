// SPDX-License-Identifier: Apache-2.0
// How long the allocator keeps what this process has freed.
#pragma once

namespace braid::env {

/// For a process that lives long: from now on, pages that were freed go back to the system within
/// about a second. Each of jemalloc's arenas keeps its own, so that resident memory otherwise tends
/// to the sum of their peaks. With another allocator, and where it refuses, nothing changes.
/// Threads: any; it holds for the whole process. Source: `dirty_decay_ms` in jemalloc(3).
void return_freed_memory_soon();

}  // namespace braid::env
