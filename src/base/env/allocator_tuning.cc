// SPDX-License-Identifier: Apache-2.0
#include "base/env/allocator_tuning.h"

#ifdef BRAID_JEMALLOC
#include <cstddef>
#include <string>
#include <sys/prctl.h>
#include <sys/types.h>

#include <fmt/format.h>

// Weak, because a program that embeds the library need not link jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_bytes,
                                     void* new_value, std::size_t new_bytes);
#endif

namespace braid::env {

void tune_allocator_for_long_run() {
#ifdef BRAID_JEMALLOC
  if (mallctl == nullptr) return;
  // Failures are ignored: they only cost memory.
  static_cast<void>(::prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0));
  const auto shorten = [](const std::string& name) {
    ssize_t decay_ms = 1'000;
    mallctl(name.c_str(), nullptr, nullptr, &decay_ms, sizeof decay_ms);
  };
  shorten("arenas.dirty_decay_ms");  // the default for arenas that are not in use yet
  unsigned arenas_count = 0;
  std::size_t size_bytes = sizeof arenas_count;
  mallctl("opt.narenas", &arenas_count, &size_bytes, nullptr, 0);
  for (unsigned i = 0; i < arenas_count; ++i) shorten(fmt::format("arena.{}.dirty_decay_ms", i));
#endif
}

}  // namespace braid::env
