// SPDX-License-Identifier: Apache-2.0
// Shows the files of a damaged graph together with those that a salvage adds, which stay in memory.
// Threads: as FileSystem.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/memory_file_system.h"
#include "storage/remote/cache_directory.h"

namespace braid::engine::transfer {

class ScratchFiles final : public env::FileSystem {
 public:
  /// `stored` outlives this object, and is only read.
  explicit ScratchFiles(env::FileSystem& stored) : stored_(stored) {}

  Result<std::unique_ptr<env::File>> open(std::string_view path, env::OpenMode mode) override {
    if (mode == env::OpenMode::kRead) return holder_of(path).open(path, mode);
    BRAID_TRY(shared::create_directories(added_, env::parent_of(path)));
    return added_.open(path, mode);
  }
  Result<std::shared_ptr<const env::MappedFile>> map(std::string_view path) override {
    return holder_of(path).map(path);
  }
  Result<env::FileInfo> stat(std::string_view path) override { return holder_of(path).stat(path); }
  /// Omits the added files.
  Result<std::vector<std::string>> list(std::string_view directory) override {
    return stored_.list(directory);
  }
  Status create_directory(std::string_view path) override {
    return shared::create_directories(added_, std::string(path));
  }
  Status remove(std::string_view path) override { return added_.remove(path); }
  Status remove_directory(std::string_view path) override { return added_.remove_directory(path); }
  Status rename(std::string_view from, std::string_view to) override {
    return added_.rename(from, to);
  }
  Status sync_directory(std::string_view /*path*/) override { return Unit{}; }
  Result<std::unique_ptr<env::FileLock>> try_lock(std::string_view path,
                                                  std::string_view holder) override {
    return added_.try_lock(path, holder);
  }
  Result<std::unique_ptr<env::FileLock>> try_share(std::string_view path,
                                                   env::Sharing sharing) override {
    return added_.try_share(path, sharing);
  }
  Result<std::string> canonical(std::string_view path) override {
    return holder_of(path).canonical(path);
  }
  Result<bool> is_link(std::string_view /*path*/) override { return false; }

 private:
  env::FileSystem& holder_of(std::string_view path) { return added_.stat(path) ? added_ : stored_; }

  env::FileSystem& stored_;
  env::MemoryFileSystem added_;
};

}  // namespace braid::engine::transfer
