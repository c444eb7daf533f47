// SPDX-License-Identifier: Apache-2.0
// The downloaded ranges of one stored file, in a sparse file of the local cache
// (docs/formats/stores.md). The file also has a checksum of each block that it holds, so a later
// process reuses the blocks that are intact and downloads the others again.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/partial_file.h"
#include "base/env/worker.h"
#include "storage/remote/store/object_store.h"

namespace braid::shared {

class PartialCopy final : public env::PartialFile {
  struct Token {
    explicit Token() = default;
  };

 public:
  static constexpr std::size_t kBlockBytes = 4096;

  /// Where the bytes come from, and the cache that counts them.
  struct Origin {
    std::function<Result<store::ObjectRange>(std::uint64_t offset, std::uint64_t size)> download;
    /// The whole file, or null unless it matches its digest in the log.
    std::function<Result<std::shared_ptr<const env::MappedFile>>()> verified;
    std::function<void(std::uint64_t loaded_bytes)> note_growth;
    std::function<void()> discard;
    /// CacheSpace::with_room(). If it is empty, a write is tried once.
    std::function<Status(const std::function<Status()>& write)> with_room = {};
  };

  struct Sizes {
    std::uint64_t object_bytes = 0;
    std::uint64_t loaded_bytes = 0;
  };
  /// Nothing unless a partial copy is at `path`.
  static std::optional<Sizes> sizes_of(env::FileSystem& files, const std::string& path);

  /// Continues the copy at `path` if it has this size, and else replaces it. Null if a mapping of
  /// `files` does not show later writes. `files` and `workers` outlive all loads.
  static Result<std::shared_ptr<PartialCopy>> open(env::FileSystem& files, env::Workers& workers,
                                                   std::string path, std::uint64_t size_bytes,
                                                   Origin origin);
  PartialCopy(Token token, env::FileSystem& files, env::Workers& workers, std::string path,
              std::uint64_t size_bytes, Origin origin);

  std::string_view bytes() const override { return mapping_->bytes().substr(0, size_bytes_); }
  bool has(std::string_view range) const override;
  Status load(std::string_view range) const override BRAID_EXCLUDES(mutex_);
  Status load_ahead(std::string_view range) const override BRAID_EXCLUDES(mutex_);
  Result<bool> repair() const override BRAID_EXCLUDES(mutex_);
  void discard() const override;

  /// Adds a download of this file. Requires: it begins at a block.
  Status add(const store::ObjectRange& downloaded) const BRAID_EXCLUDES(mutex_);
  /// Call it before the file is deleted. The copy then keeps it open, and goes on loading.
  void detach() const BRAID_EXCLUDES(mutex_);
  /// False once the file has been deleted or replaced.
  bool is_in_cache() const { return is_in_cache_; }

 private:
  struct Blocks {
    std::size_t begin = 0;
    std::size_t end = 0;
    friend bool operator==(const Blocks&, const Blocks&) = default;
  };
  class Claim;

  std::size_t block_count() const { return (size_bytes_ + kBlockBytes - 1) / kBlockBytes; }
  Blocks blocks_of(std::string_view range) const;
  bool is_loaded(std::size_t block) const {
    return ((loaded_[block / 64].load(std::memory_order_acquire) >> (block % 64)) & 1U) != 0;
  }
  void mark_loaded(Blocks blocks) const;
  /// Without the loaded blocks at both ends.
  Blocks trimmed(Blocks blocks) const;
  /// Marks the blocks that an earlier process has left intact.
  void adopt(Blocks blocks) const BRAID_REQUIRES(mutex_);
  Status load_blocks(Blocks blocks) const BRAID_EXCLUDES(mutex_);
  /// One request at most.
  Status load_part(Blocks blocks) const BRAID_EXCLUDES(mutex_);
  /// Writes `bytes`, which begin at block `first`. Loaded blocks stay as they are unless
  /// `replaces`.
  Status write(std::size_t first, std::string_view bytes, bool replaces) const
      BRAID_EXCLUDES(mutex_);
  Status write_once(std::size_t first, std::string_view bytes, bool replaces) const
      BRAID_EXCLUDES(mutex_);
  Result<std::shared_ptr<env::File>> writable() const BRAID_REQUIRES(mutex_);

  env::FileSystem& files_;
  env::Workers& workers_;
  const std::string path_;
  const std::uint64_t size_bytes_;
  const Origin origin_;
  std::shared_ptr<const env::MappedFile> mapping_;
  env::FileInfo identity_;
  /// One bit for each block. It is set after the block is written.
  mutable std::vector<std::atomic<std::uint64_t>> loaded_;
  mutable std::atomic<bool> is_in_cache_{true};
  mutable env::Mutex repair_mutex_;
  mutable std::optional<bool> is_repaired_ BRAID_GUARDED_BY(repair_mutex_);
  mutable env::Mutex mutex_;
  mutable env::CondVar landed_;
  mutable std::vector<Blocks> in_flight_ BRAID_GUARDED_BY(mutex_);
  mutable std::uint64_t loaded_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Only after detach(). Until then a copy takes no file descriptor between loads.
  mutable std::shared_ptr<env::File> detached_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::shared
