// SPDX-License-Identifier: Apache-2.0
#include "base/env/allocator_tuning.h"

#include <cstddef>
#include <sys/prctl.h>
#include <sys/types.h>

#include <gtest/gtest.h>

#ifdef BRAID_JEMALLOC
extern "C" int mallctl(const char*, void*, std::size_t*, void*, std::size_t);
#endif

namespace braid::env {
namespace {

int huge_pages_disabled() { return ::prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0); }

#ifdef BRAID_JEMALLOC

TEST(AllocatorTuning, WithJemallocHugePagesAreDisabled) {
  if (huge_pages_disabled() < 0) GTEST_SKIP() << "this kernel has no such setting";
  tune_allocator_for_long_run();
  EXPECT_EQ(huge_pages_disabled(), 1);
}

TEST(AllocatorTuning, WithJemallocPresentAndFutureArenasKeepFreePagesForASecond) {
  tune_allocator_for_long_run();
  for (const char* name : {"arena.0.dirty_decay_ms", "arenas.dirty_decay_ms"}) {
    ssize_t decay_ms = 0;
    std::size_t size_bytes = sizeof decay_ms;
    ASSERT_EQ(mallctl(name, &decay_ms, &size_bytes, nullptr, 0), 0) << name;
    EXPECT_EQ(decay_ms, 1'000) << name;
  }
}

#else

TEST(AllocatorTuning, WithoutJemallocTheProcessIsUnchanged) {
  const int before = huge_pages_disabled();
  tune_allocator_for_long_run();
  EXPECT_EQ(huge_pages_disabled(), before);
}

#endif

}  // namespace
}  // namespace braid::env
