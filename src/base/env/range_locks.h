// SPDX-License-Identifier: Apache-2.0
// Advisory locks on one open file that follow the rules of NFS. They end with the object or its
// process. Errors: `locked` for a conflict, otherwise those of system_error.h.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/file_system.h"

namespace braid::env {

class RangeLocks final : public FileLock {
 public:
  /// Takes ownership of the descriptor.
  RangeLocks(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
  RangeLocks(const RangeLocks&) = delete;
  RangeLocks& operator=(const RangeLocks&) = delete;
  ~RangeLocks() override;

  /// Shared open file description locks (fcntl(2)), which need no write permission.
  Status lock_byte(std::uint64_t offset);
  void unlock_byte(std::uint64_t offset);
  /// The lowest offset in [begin, end) that another open file has locked.
  Result<std::optional<std::uint64_t>> first_locked(std::uint64_t begin,
                                                    std::uint64_t end = INT64_MAX) const;

  /// flock(2). NFS makes it a lock of all bytes, and refuses an exclusive one unless the file is
  /// open for writing.
  Status lock_file(Sharing sharing);
  /// A directory cannot be opened for writing. Each holder takes a shared lock and then looks for
  /// a conflicting holder, so two simultaneous attempts may both fail. Close it after a failure.
  Status lock_directory(Sharing sharing);

 private:
  Status checked(int status) const;

  const int descriptor_;
  const std::string path_;
};

/// Opens an existing file for shared locks. Null unless `files` is the real file system.
Result<std::unique_ptr<RangeLocks>> open_range_locks(FileSystem& files, std::string_view path);

}  // namespace braid::env
