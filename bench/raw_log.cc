// SPDX-License-Identifier: Apache-2.0
#include "raw_log.h"

#include <atomic>
#include <deque>
#include <thread>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "base/env/mutex.h"

namespace braid::bench {
namespace {

constexpr std::uint64_t kFileBytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kBlock = 4096;
constexpr std::uint64_t kRecordBytes = 1024;

Status write_next(env::File& file, std::uint64_t& offset, std::string_view bytes) {
  if (offset + bytes.size() > kFileBytes) offset = 0;
  BRAID_TRY(file.write_at(offset, bytes));
  offset += bytes.size();
  return file.sync();
}

// Group commit and nothing else: whoever finds nobody at work writes what waits.
class RawLog {
 public:
  RawLog(env::File& file, std::uint64_t& offset) : file_(file), offset_(offset) {}

  Status append() {
    env::CondVar wake;
    Waiter waiter{&wake};
    {
      const env::Lock lock(mutex_);
      queue_.push_back(&waiter);
      if (!leading_) {
        leading_ = true;
        waiter.leads = true;
      }
      while (!waiter.done && !waiter.leads) wake.wait(mutex_);
      if (waiter.done) return Unit{};
    }
    return lead();
  }

 private:
  struct Waiter {
    env::CondVar* wake;
    bool done = false;
    bool leads = false;
  };

  Status lead() {
    std::deque<Waiter*> group;
    {
      const env::Lock lock(mutex_);
      group.swap(queue_);
    }
    buffer_.assign((group.size() * kRecordBytes + kBlock - 1) / kBlock * kBlock, 'x');
    BRAID_TRY(write_next(file_, offset_, buffer_));
    const env::Lock lock(mutex_);
    if (queue_.empty()) {
      leading_ = false;
    } else {
      queue_.front()->leads = true;
      queue_.front()->wake->notify_one();
    }
    for (Waiter* waiter : group) {
      waiter->done = true;
      waiter->wake->notify_one();
    }
    return Unit{};
  }

  env::File& file_;
  std::uint64_t& offset_;
  std::string buffer_;
  env::Mutex mutex_;
  std::deque<Waiter*> queue_ BRAID_GUARDED_BY(mutex_);
  bool leading_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace

Result<DiskLimits> DiskLimits::make(const std::string& directory) {
  BRAID_ASSIGN(auto file, env::real_env().files.open(env::join(directory, "limits.probe"),
                                                     env::OpenMode::kCreateNew));
  // The page cache keeps a file in pieces as large as its first writes, and a sync looks at all of
  // a piece: filled by MiB, each would take a tenth longer than the disk needs.
  BRAID_TRY(file->write_zeros(0, kFileBytes));
  BRAID_TRY(file->sync());
  return DiskLimits(std::move(file));
}

Result<Pace> DiskLimits::sync_for(std::int64_t duration_ms, std::vector<double>& times_ms) {
  const std::string block(kBlock, 'x');
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  Pace pace;
  for (std::int64_t now_ns = start_ns; now_ns < start_ns + duration_ms * 1'000'000;) {
    BRAID_TRY(write_next(*file_, offset_, block));
    const std::int64_t before_ns = std::exchange(now_ns, clock.steady_ns());
    times_ms.push_back(static_cast<double>(now_ns - before_ns) / 1e6);
    ++pace.count;
  }
  pace.seconds = static_cast<double>(clock.steady_ns() - start_ns) / 1e9;
  return pace;
}

Result<Pace> DiskLimits::append_for(std::int64_t duration_ms, std::uint32_t writers) {
  RawLog log(*file_, offset_);
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  const std::int64_t end_ns = start_ns + duration_ms * 1'000'000;
  std::atomic<std::uint64_t> records{0};
  std::atomic<bool> failed{false};
  std::vector<std::thread> threads;
  for (std::uint32_t i = 0; i < writers; ++i) {
    threads.emplace_back([&] {
      while (clock.steady_ns() < end_ns && !failed) {
        if (!log.append()) failed = true;
        ++records;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  if (failed) return Error(ErrorCode::io_error, "the raw log could not write");
  return Pace{records.load(), static_cast<double>(clock.steady_ns() - start_ns) / 1e9};
}

}  // namespace braid::bench
