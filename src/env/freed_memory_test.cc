// SPDX-License-Identifier: Apache-2.0
#include "env/freed_memory.h"

#include <cstddef>
#include <sys/types.h>

#include <gtest/gtest.h>

extern "C" [[gnu::weak]] int mallctl(const char*, void*, std::size_t*, void*, std::size_t);

namespace braid::env {
namespace {

TEST(FreedMemory, ArenasInUseAndToComeKeepItForASecond) {
  return_freed_memory_soon();

  if (mallctl == nullptr) GTEST_SKIP() << "this build has another allocator";
  for (const char* name : {"arena.0.dirty_decay_ms", "arenas.dirty_decay_ms"}) {
    ssize_t decay_ms = 0;
    std::size_t size_bytes = sizeof decay_ms;
    ASSERT_EQ(mallctl(name, &decay_ms, &size_bytes, nullptr, 0), 0) << name;
    EXPECT_EQ(decay_ms, 1'000) << name;
  }
}

}  // namespace
}  // namespace braid::env
