// SPDX-License-Identifier: Apache-2.0
// A disk that does not keep its word: to see that a test notices.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/file_system.h"

namespace braid::env {

/// Forwards to the simulated disk, but some of the calls only say that they did it.
class LyingFileSystem final : public FileSystem {
 public:
  enum class Lie { kSync, kSyncDirectory };
  LyingFileSystem(FileSystem& files, Lie lie) : files_(files), lie_(lie) {}

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode) override {
    BRAID_ASSIGN(auto file, files_.open(path, mode));
    if (lie_ != Lie::kSync) return file;
    return Result<std::unique_ptr<File>>(std::make_unique<LyingFile>(std::move(file)));
  }
  Result<std::shared_ptr<const MappedFile>> map(std::string_view path) override {
    return files_.map(path);
  }
  Result<std::vector<std::string>> list(std::string_view directory) override {
    return files_.list(directory);
  }
  Result<FileInfo> stat(std::string_view path) override { return files_.stat(path); }
  Status create_directory(std::string_view path) override { return files_.create_directory(path); }
  Status remove(std::string_view path) override { return files_.remove(path); }
  Status remove_directory(std::string_view path) override { return files_.remove_directory(path); }
  Status rename(std::string_view from, std::string_view to) override {
    return files_.rename(from, to);
  }
  Status sync_directory(std::string_view path) override {
    return lie_ == Lie::kSyncDirectory ? Status(Unit{}) : files_.sync_directory(path);
  }
  Result<std::unique_ptr<FileLock>> try_lock(std::string_view path,
                                             std::string_view holder) override {
    return files_.try_lock(path, holder);
  }
  Result<std::unique_ptr<FileLock>> try_share(std::string_view path, Sharing sharing) override {
    return files_.try_share(path, sharing);
  }
  Result<std::string> canonical(std::string_view path) override { return files_.canonical(path); }
  Result<bool> is_link(std::string_view path) override { return files_.is_link(path); }

 private:
  class LyingFile final : public File {
   public:
    explicit LyingFile(std::unique_ptr<File> file) : file_(std::move(file)) {}
    Result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size) const override {
      return file_->read_at(offset, out, size);
    }
    Status write_at(std::uint64_t offset, std::string_view bytes) override {
      return file_->write_at(offset, bytes);
    }
    Status sync() override { return Unit{}; }
    Result<std::uint64_t> size() const override { return file_->size(); }
    Status truncate(std::uint64_t size_bytes) override { return file_->truncate(size_bytes); }
    bool is(const FileInfo& found) const override { return file_->is(found); }

   private:
    std::unique_ptr<File> file_;
  };

  FileSystem& files_;
  const Lie lie_;
};

}  // namespace braid::env
