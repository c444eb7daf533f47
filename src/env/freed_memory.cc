// SPDX-License-Identifier: Apache-2.0
#include "env/freed_memory.h"

#include <cstddef>
#include <string>
#include <sys/types.h>

#include <fmt/format.h>

// Null unless the program has jemalloc: the library chooses no allocator.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_bytes,
                                     void* new_value, std::size_t new_bytes);

namespace braid::env {

void return_freed_memory_soon() {
  if (mallctl == nullptr) return;
  const auto shorten = [](const std::string& name) {
    ssize_t decay_ms = 1'000;
    mallctl(name.c_str(), nullptr, nullptr, &decay_ms, sizeof decay_ms);
  };
  shorten("arenas.dirty_decay_ms");  // for those not in use yet, which refuse it below
  unsigned arenas_count = 0;
  std::size_t size_bytes = sizeof arenas_count;
  mallctl("opt.narenas", &arenas_count, &size_bytes, nullptr, 0);
  for (unsigned i = 0; i < arenas_count; ++i) shorten(fmt::format("arena.{}.dirty_decay_ms", i));
}

}  // namespace braid::env
