// SPDX-License-Identifier: Apache-2.0
// Preloaded into a program, it makes the wall clock wrong:
//   BRAID_TEST_TIME=S      it says S, in seconds since 1970;
//   BRAID_TEST_JUMP=N:S    it jumps by S seconds before the program reads it the N-th time;
//   BRAID_TEST_READINGS=F  how often it was read is written to the file F at the end.
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <pthread.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

namespace {

std::atomic<std::int64_t> readings{0};
std::atomic<std::int64_t> ahead_s{0};  // by how much the last reading was wrong

std::int64_t error_s(std::time_t now) {
  const std::int64_t reading = readings.fetch_add(1) + 1;
  if (const char* const text = std::getenv("BRAID_TEST_JUMP")) {
    char* end = nullptr;
    const std::int64_t first = std::strtoll(text, &end, 10);
    return reading < first ? 0 : std::strtoll(end + 1, nullptr, 10);
  }
  const char* const text = std::getenv("BRAID_TEST_TIME");
  return text == nullptr ? 0 : std::strtoll(text, nullptr, 10) - now;
}

std::time_t told_time() {
  timespec now{};
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
  ahead_s = error_s(now.tv_sec);
  return now.tv_sec + ahead_s;
}

struct Counter {
  ~Counter() {
    const char* const path = std::getenv("BRAID_TEST_READINGS");
    std::FILE* const file = path == nullptr ? nullptr : std::fopen(path, "w");
    if (file == nullptr) return;
    std::fprintf(file, "%lld\n", static_cast<long long>(readings));
    std::fclose(file);
  }
} counter;

}  // namespace

extern "C" {

int clock_gettime(clockid_t id, timespec* now) {
  const auto status = static_cast<int>(syscall(SYS_clock_gettime, id, now));
  if (id == CLOCK_REALTIME) now->tv_sec = told_time();
  return status;
}

int gettimeofday(timeval* now, void*) {
  *now = {told_time(), 0};
  return 0;
}

// The kernel's clock is right: without this, a wait of a second would last as long as the jump.
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                           const timespec* until) {
  const timespec truly{until->tv_sec - ahead_s, until->tv_nsec};
  return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &truly);
}

std::time_t time(std::time_t* now) {
  const std::time_t told = told_time();
  if (now != nullptr) *now = told;
  return told;
}
}
