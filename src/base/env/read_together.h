// SPDX-License-Identifier: Apache-2.0
// Independent reads that do not wait for one download after another.
//
// The calling thread reads as usual, so reads that need no download cost what they would in a plain
// loop. When it is about to wait for the back end, other threads take the reads that have not
// begun. Both constructs may nest. Threads: any.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "base/env/worker.h"
#include "braid/result.h"

namespace braid::env {

Status run_reads(std::size_t count, const std::function<Status(std::size_t)>& read);

/// Calls read(0) to read(count - 1), possibly on several threads at once. After an error no further
/// read begins, and the error with the lowest number is returned.
template <class Read>
Status read_together(std::size_t count, const Read& read) {
  return count == 1 ? read(std::size_t{0}) : run_reads(count, std::cref(read));
}

/// Starts the reads of all scopes that this thread is in. A file system calls it before it waits
/// for a download, and may hold its locks meanwhile.
void before_download(Workers& workers);

class ReadThreads;

/// A scope of one thread that before_download() tells.
class DownloadScope {
 public:
  DownloadScope(const DownloadScope&) = delete;
  DownloadScope& operator=(const DownloadScope&) = delete;
  virtual ~DownloadScope();

 protected:
  DownloadScope();

 private:
  friend void before_download(Workers& workers);
  /// Called once at most.
  virtual void spread(Workers& workers) = 0;

  DownloadScope* const outer_;
  bool has_spread_ = false;
};

/// Fills the cache for code that must read in order, but knows what it is going to read. If this
/// thread has to download anything while the object exists, `plan` is called, and its reads run on
/// other threads. The destructor waits for them. Their errors are left for the real reads to meet.
class ReadAhead final : public DownloadScope {
 public:
  using Reads = std::vector<std::function<Status()>>;
  /// `plan` is called in the middle of a read, so it must neither read a file nor take a lock.
  explicit ReadAhead(std::function<Reads()> plan);
  ~ReadAhead() override;
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

 private:
  void spread(Workers& workers) override;

  std::function<Reads()> plan_;
  std::unique_ptr<ReadThreads> threads_;
};

}  // namespace braid::env
