// SPDX-License-Identifier: Apache-2.0
// Allocator settings for long-running programs that are built with BRAID_JEMALLOC.
#pragma once

namespace braid::env {

/// Reverses the settings of src/clients/cli/allocator.cc that favour short commands. It disables
/// transparent huge pages, because the kernel refills partly freed ones and resident memory grows.
/// It also makes jemalloc return free pages after one second. Without BRAID_JEMALLOC it does
/// nothing.
/// Threads: any. It affects the whole process, and child processes get no huge pages either.
/// Sources: PR_SET_THP_DISABLE in prctl(2), `dirty_decay_ms` in jemalloc(3).
void tune_allocator_for_long_run();

}  // namespace braid::env
