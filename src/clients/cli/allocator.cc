// SPDX-License-Identifier: Apache-2.0
// The settings that jemalloc reads at start, linked only with BRAID_JEMALLOC. The environment
// variable MALLOC_CONF overrides them.
//
// Huge pages speed up loads and concurrent commits. A background thread returns pages that have
// been free for a minute. Long-running commands change both settings (env/allocator_tuning.h).

// The name is the allocator's interface.
extern "C" const char* malloc_conf;  // NOLINT(readability-identifier-naming)
const char* malloc_conf =
    "thp:always,metadata_thp:auto,dirty_decay_ms:60000,background_thread:true";
