// SPDX-License-Identifier: Apache-2.0
// The policy of `--policy FILE`, which follows its file. While the file is missing or invalid, the
// policy refuses everything: the faulty edit may have been a revocation.
// Layer: cluster. Threads: any; open() and refresh() on one thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/env/mutex.h"
#include "server/cluster/source_files.h"
#include "server/policy/policy.h"

namespace braid::cluster {

class WatchedPolicy {
 public:
  using FindSlip = std::function<Status(const policy::Policy&)>;

  /// Reads the file, unless `path` is empty. Errors: those of reading and of Policy::parse().
  Status open(std::string path);
  /// Takes a changed file once it has stopped changing. `is_forced` takes it at once, changed or
  /// not. True if it was taken. `find_slip` examines the new policy before any request can use it.
  bool refresh(bool is_forced, const FindSlip& find_slip = {}) BRAID_EXCLUDES(mutex_);
  /// The file as it was last read, or why that failed. Only on the thread of refresh().
  const Result<SourceFile>& source() const { return source_; }

  /// Null without a file.
  std::shared_ptr<const policy::Policy> get() const BRAID_EXCLUDES(mutex_);
  /// `alias` is empty, or is the same in each call with this graph name.
  std::shared_ptr<const policy::Policy> for_graph(const std::string& graph,
                                                  const std::string& alias) const
      BRAID_EXCLUDES(mutex_);

 private:
  void take(Result<SourceFile> read, const FindSlip& find_slip) BRAID_EXCLUDES(mutex_);

  std::string path_;
  Result<SourceFile> source_ = SourceFile();
  mutable env::Mutex mutex_;
  std::shared_ptr<const policy::Policy> current_ BRAID_GUARDED_BY(mutex_);
  mutable std::map<std::string, std::shared_ptr<const policy::Policy>> by_graph_
      BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::cluster
