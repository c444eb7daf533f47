// SPDX-License-Identifier: Apache-2.0
// A reader loses its processor right after an unlock inside RocksDB, each in turn, while the state
// is asked for other work. This program has its own pthread_mutex_unlock for that.
#include <chrono>
#include <dlfcn.h>
#include <functional>
#include <future>
#include <pthread.h>

#include <gtest/gtest.h>

#include "storage/state/rocks_state.h"
#include "storage/state/state_fixture.h"

namespace {

// Of the reader. When `unlocks_left` comes down to 0, `preempt` is called.
thread_local int unlocks_left = 0;
thread_local const std::function<void()>* preempt = nullptr;

}  // namespace

extern "C" int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  using Unlock = int (*)(pthread_mutex_t*);
  static const auto real = reinterpret_cast<Unlock>(dlsym(RTLD_NEXT, "pthread_mutex_unlock"));
  const int result = real(mutex);
  if (unlocks_left > 0 && --unlocks_left == 0) (*preempt)();
  return result;
}

namespace braid::state {
namespace {

using Work = std::function<Status(RocksState&, const ScratchDirectory&)>;

// Work that needs a mutex which the reader still holds goes on when the reader does.
constexpr std::chrono::milliseconds kPreempted{200};
constexpr std::chrono::seconds kNever{20};

/// The reader ends a scan of a write buffer that was flushed meanwhile, and so has to tidy up.
/// False if it has no such unlock.
bool expect_work_to_end(const Work& work, int unlock) {
  const ScratchDirectory scratch;
  const auto state = *RocksState::create(env::real_env(), scratch.path("state"), graph_of(1));
  EXPECT_TRUE(state->apply({{"b", "1"}}, applied_of(1)));
  std::future<Status> done;
  const std::function<void()> meanwhile = [&] {
    done = std::async(std::launch::async, [&] { return work(*state, scratch); });
    done.wait_for(kPreempted);
  };
  preempt = &meanwhile;

  EXPECT_TRUE(state->scan("b", "b", [&](std::string_view, std::string_view) {
    EXPECT_TRUE(state->flush());
    unlocks_left = unlock;
    return false;
  }));

  unlocks_left = 0;
  if (!done.valid()) return false;
  if (done.wait_for(kNever) != std::future_status::ready) {
    ADD_FAILURE() << "it hangs after unlock " << unlock;
    EXPECT_TRUE(state->apply({{"c", "1"}}, applied_of(3)) && state->flush());  // that wakes it
  }
  EXPECT_TRUE(done.get()) << unlock;
  return true;
}

void expect_work_to_end(const Work& work) {
  int unlock = 1;
  while (expect_work_to_end(work, unlock)) ++unlock;
  EXPECT_GT(unlock, 1) << "the reader was never preempted";
}

TEST(BesideAPreemptedReader, CheckpointEnds) {
  expect_work_to_end([](RocksState& state, const ScratchDirectory& scratch) {
    return state.checkpoint(scratch.path("checkpoint"));
  });
}

TEST(BesideAPreemptedReader, WritingAndFlushingEnd) {
  expect_work_to_end([](RocksState& state, const ScratchDirectory&) -> Status {
    BRAID_TRY(state.apply({{"b", "2"}}, applied_of(2)));
    BRAID_TRY(state.erase({"b"}));
    return state.flush();
  });
}

}  // namespace
}  // namespace braid::state
