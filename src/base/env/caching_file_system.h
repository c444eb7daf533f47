// SPDX-License-Identifier: Apache-2.0
// A file system whose files are stored in a back end and read from local copies. Reading such a
// file says nothing about the stored copy, so a step that deletes calls ensure_stored() first.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/env/file_system.h"
#include "base/util/hash.h"

namespace braid::env {

/// An immutable file as the log names it.
struct ExpectedFile {
  std::string path;
  std::uint64_t size_bytes = 0;
  /// SHA-256.
  base::Digest digest{};
};

enum class Recheck : std::uint8_t {
  /// Skips a file that was read before, if the back end shows that it has not changed since.
  kIfChanged,
  /// Reads only a file that the back end lacks, lists with another size, or shows to have changed
  /// since an earlier check.
  kIfSuspect,
  kAlways,
};

struct DamagedFile {
  ExpectedFile file;
  /// `corrupt` {file, remedy}.
  Error error;
};

struct RemovedFiles {
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
};

class CachingFileSystem : public FileSystem {
 public:
  /// Reads the stored copies and returns those that are missing or damaged. It changes nothing in
  /// the back end, and from then on the cache keeps an intact copy of such a file.
  virtual Result<std::vector<DamagedFile>> check_stored(std::span<const ExpectedFile> files,
                                                        Recheck recheck) = 0;
  /// Replaces a bad copy on either side by the intact one on the other. `corrupt` {file} if there
  /// is none. Only a writer can upload.
  virtual Status repair(const ExpectedFile& file) = 0;

  /// As map(), but downloads the file again if the cached copy is not the expected one. The result
  /// is still damaged if the stored copy is.
  virtual Result<std::shared_ptr<const MappedFile>> map_expected(const ExpectedFile& file) = 0;
  /// As map_expected(), or as map() if `expected` is null. If the cache lacks a large file, the
  /// result is a PartialFile (partial_file.h).
  virtual Result<std::shared_ptr<const MappedFile>> map_partly(std::string_view path,
                                                               const ExpectedFile* expected) = 0;
  /// As remove(), with few requests. Absent files are skipped.
  virtual Result<RemovedFiles> remove_all(std::span<const std::string> paths) = 0;
  /// While the result exists, no copy is evicted. Eviction compares only sizes with the back end,
  /// so it could remove the last intact copy of a file that a check has not reached yet.
  virtual std::shared_ptr<const void> pause_eviction() = 0;
  /// Removes expired and erased data from the cache, also from its parts that no process uses.
  virtual void prune() = 0;
  /// For a write that reaches the cache's disk by another way. Evicts copies and repeats it while
  /// it fails with `no_space`.
  virtual Status with_room(const std::function<Status()>& write) = 0;
};

/// Null if the files are stored where they are read.
inline CachingFileSystem* cache_of(FileSystem& files) {
  return dynamic_cast<CachingFileSystem*>(&files);
}

inline bool lacks_space(const Status& written) {
  return !written && written.error().code() == ErrorCode::no_space;
}

/// CachingFileSystem::with_room(), or one attempt if there is no cache.
template <class Write>
Status with_room(FileSystem& files, const Write& write) {
  Status written = write();
  CachingFileSystem* const cache = lacks_space(written) ? cache_of(files) : nullptr;
  return cache == nullptr ? written : cache->with_room(write);
}

/// CachingFileSystem::map_partly(), or map() if there is no cache.
inline Result<std::shared_ptr<const MappedFile>> map_partly(
    FileSystem& files, std::string_view path, const ExpectedFile* expected = nullptr) {
  CachingFileSystem* const cache = cache_of(files);
  return cache == nullptr ? files.map(path) : cache->map_partly(path, expected);
}

/// Reads the file at `file.path`. `corrupt` {file} if it is missing or not the expected one.
Status check_file(FileSystem& files, const ExpectedFile& file);
/// Succeeds if all files are intact in the place where they are stored, after repairing those that
/// the cache has. Otherwise `corrupt` {file}.
Status ensure_stored(FileSystem& files, std::span<const ExpectedFile> expected, Recheck recheck);

}  // namespace braid::env
