// SPDX-License-Identifier: Apache-2.0
// What jemalloc reads when a program starts; the variable MALLOC_CONF comes after it and wins.
//
// Huge pages: what a load or many clients touch is spread over more memory than the processor's
// tables of small pages cover; whoever lives long stops that (env/huge_pages.h). What is free for a
// minute goes back to the system by a thread of its own, not while a client waits; whoever lives
// long shortens that (env/freed_memory.h).

// The name is the allocator's interface.
extern "C" const char* malloc_conf;  // NOLINT(readability-identifier-naming)
const char* malloc_conf =
    "thp:always,metadata_thp:auto,dirty_decay_ms:60000,background_thread:true";
