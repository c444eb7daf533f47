// SPDX-License-Identifier: Apache-2.0
// The file that tells the repetition of an interrupted erasure from an erasure that matches nothing
// (docs/formats/erasure.md). It can confirm a guess of the erased keys, so it is removed together
// with the old files that hold them.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "base/env/file_system.h"

namespace braid::engine {

class PendingErasure {
 public:
  /// `directory` is empty for a graph in memory, which has no such file.
  PendingErasure(env::FileSystem& files, const std::string& directory)
      : files_(files), path_(directory.empty() ? "" : env::join(directory, "PENDING_ERASURE")) {}

  /// Call it before the erasure commits.
  Status begin(std::string_view digest) const {
    return path_.empty() ? Unit{} : env::replace_file(files_, path_, digest);
  }
  bool has(std::string_view digest) const {
    if (path_.empty()) return false;
    const Result<std::string> stored = env::read_file(files_, path_, digest.size());
    return stored && *stored == digest;
  }
  Status end() const {
    return path_.empty() || !files_.stat(path_) ? Unit{} : files_.remove(path_);
  }

 private:
  env::FileSystem& files_;
  std::string path_;
};

}  // namespace braid::engine
