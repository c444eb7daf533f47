// SPDX-License-Identifier: Apache-2.0
#include "base/env/read_together.h"

#include <algorithm>
#include <atomic>
#include <exception>
#include <utility>

#include "base/env/mutex.h"

namespace braid::env {
namespace {

constexpr std::size_t kScopeThreadsMax = 64;
/// For all scopes of the process together.
constexpr std::size_t kReadingThreadsMax = 192;

DownloadScope*& innermost_download_scope() {
  thread_local DownloadScope* scope = nullptr;
  return scope;
}

std::atomic<std::size_t>& reading_threads() {
  static std::atomic<std::size_t> count{0};
  return count;
}

}  // namespace

/// Numbered reads, and the threads that take them.
class ReadThreads {
 public:
  ReadThreads(std::size_t count, std::function<Status(std::size_t)> read)
      : count_(count), read_(std::move(read)) {}
  ~ReadThreads() {
    next_ = count_;
    join();
  }
  ReadThreads(const ReadThreads&) = delete;
  ReadThreads& operator=(const ReadThreads&) = delete;

  /// If the system has no more threads to give, those that exist do all reads.
  void start(Workers& workers) {
    const std::size_t wanted = std::min(kScopeThreadsMax, count_ - std::min(count_, next_.load()));
    completes([&] {
      while (threads_.size() < wanted && next_ < count_ && reading_threads() < kReadingThreadsMax) {
        threads_.push_back(workers.start("read", [this] {
          take_reads();
          return NextStep::when_woken();
        }));
        ++reading_threads();
        threads_.back()->wake();
      }
    });
  }

  /// Does reads on this thread until none is left, and waits for those of the others.
  void finish() {
    take_reads();
    join();
  }

  /// After finish().
  Status outcome() {
    const Lock lock(mutex_);
    if (thrown_ != nullptr) std::rethrow_exception(thrown_);
    return status_;
  }

 private:
  void take_reads() {
    try {
      for (std::size_t number = next_++; number < count_; number = next_++) {
        if (Status status = read_(number); !status) fail(number, std::move(status));
      }
    } catch (...) {
      next_ = count_;
      const Lock lock(mutex_);
      thrown_ = std::current_exception();
    }
  }

  void fail(std::size_t number, Status status) {
    next_ = count_;
    const Lock lock(mutex_);
    if (!status_ && failed_ < number) return;
    failed_ = number;
    status_ = std::move(status);
  }

  void join() {
    if (threads_.empty()) return;
    const std::size_t count = threads_.size();
    threads_.clear();  // E3: each waits for the read that it is in
    reading_threads() -= count;
  }

  const std::size_t count_;
  const std::function<Status(std::size_t)> read_;
  std::atomic<std::size_t> next_{0};
  /// Only the thread of the scope uses it.
  std::vector<std::unique_ptr<Job>> threads_;
  Mutex mutex_;
  Status status_ BRAID_GUARDED_BY(mutex_) = Unit{};
  std::size_t failed_ BRAID_GUARDED_BY(mutex_) = 0;
  std::exception_ptr thrown_ BRAID_GUARDED_BY(mutex_);
};

namespace {

class ReadLoop final : public DownloadScope {
 public:
  ReadLoop(std::size_t count, const std::function<Status(std::size_t)>& read)
      : threads_(count, read) {}

  Status run() {
    threads_.finish();
    return threads_.outcome();
  }

 private:
  void spread(Workers& workers) override { threads_.start(workers); }

  ReadThreads threads_;
};

}  // namespace

DownloadScope::DownloadScope() : outer_(std::exchange(innermost_download_scope(), this)) {}

DownloadScope::~DownloadScope() { innermost_download_scope() = outer_; }

void before_download(Workers& workers) {
  for (DownloadScope* scope = innermost_download_scope(); scope != nullptr; scope = scope->outer_) {
    if (!std::exchange(scope->has_spread_, true)) scope->spread(workers);
  }
}

Status run_reads(std::size_t count, const std::function<Status(std::size_t)>& read) {
  return ReadLoop(count, read).run();
}

ReadAhead::ReadAhead(std::function<Reads()> plan) : plan_(std::move(plan)) {}

ReadAhead::~ReadAhead() {
  if (threads_ != nullptr) threads_->finish();
}

void ReadAhead::spread(Workers& workers) {
  Reads reads = plan_();
  const std::size_t count = reads.size();
  threads_ = std::make_unique<ReadThreads>(
      count, [all = std::move(reads)](std::size_t number) { return all[number](); });
  threads_->start(workers);
}

}  // namespace braid::env
