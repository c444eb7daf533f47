// SPDX-License-Identifier: Apache-2.0
// The copies of a graph's files in one cache directory, with the checksums that reveal damage to
// them (docs/formats/stores.md). It sends no request. Threads: any.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/mutex.h"
#include "storage/remote/cache_budget.h"
#include "storage/remote/partial_copy.h"

namespace braid::shared {

// A name is a path within a graph's directory.
inline constexpr std::array<std::string_view, 4> kSharedFolders = {"archive", "names", "objects",
                                                                   "projections"};
inline constexpr std::string_view kCacheNotesFolder = "notes";
inline constexpr std::string_view kCheckedName = "CHECKED";
/// Ends the name of a copy that has only some ranges of a file (partial_copy.h).
inline constexpr std::string_view kPartialSuffix = ".part";
/// Whether the file or folder belongs in the object store.
bool is_shared_name(std::string_view name);
/// Whether the file cannot be derived from others. Such a file never changes.
bool is_essential(std::string_view name);
/// Whether the content may change under the same name.
bool is_replaceable(std::string_view name);

/// Notes in the cache directory `root` whether its copy may be the only intact one.
void mark_last_copy(env::FileSystem& files, const std::string& root, std::string_view name,
                    bool is_last);

class CacheCopies {
 public:
  struct Checksum {
    std::uint32_t crc = 0;
    /// The bytes were written here, or have matched the digest in the log.
    bool is_verified = false;
  };
  enum class State : std::uint8_t { kAbsent, kDamaged, kUnverified, kVerified };

  /// Adopts the copies below `root`, which ends with '/'. Removes unfinished and replaceable ones.
  CacheCopies(env::FileSystem& files, std::string root, std::uint64_t bytes_max);

  /// Marks the copy as used, and compares it with its checksum. An index file is compared only
  /// once, because its readers detect later damage and do without it.
  State check(const std::string& name) BRAID_EXCLUDES(mutex_);
  /// Records the file that is now under this name.
  void add(const std::string& name, std::uint64_t size_bytes, Checksum sum, std::int64_t now_ns)
      BRAID_EXCLUDES(mutex_);
  /// When add() was called, if it was by this object.
  std::optional<std::int64_t> added_ns(const std::string& name) BRAID_EXCLUDES(mutex_);
  bool has(const std::string& name) { return budget_.use(root_ + name); }
  /// A partial copy that is in use goes on working, outside the cache.
  void drop(const std::string& name) BRAID_EXCLUDES(mutex_, partial_mutex_);
  /// `is_dropped` gets the name of the stored file, also for a partial copy.
  void drop_if(const std::function<bool(const std::string& name)>& is_dropped);

  // The names of these three end with kPartialSuffix.
  /// The copy that is in use, or else the result of `open`, which may be null.
  Result<std::shared_ptr<PartialCopy>> partial(
      const std::string& name, const std::function<Result<std::shared_ptr<PartialCopy>>()>& open)
      BRAID_EXCLUDES(partial_mutex_);
  void note_growth(const std::string& name, std::uint64_t size_bytes);
  /// As drop(), unless too many copies would then keep their files open. Returns whether it did.
  bool evict_partial(const std::string& name) BRAID_EXCLUDES(mutex_, partial_mutex_);

  /// As CacheBudget::excess(), oldest() and exempt(), by name.
  std::map<std::string, std::uint64_t> excess() const { return by_name(budget_.excess()); }
  std::map<std::string, std::uint64_t> oldest(bool wants_all) const {
    return by_name(budget_.oldest(wants_all));
  }
  void exempt(const std::string& name) { budget_.exempt(root_ + name); }
  bool is_over_limit() const { return budget_.is_over_limit(); }
  bool is_last_copy(const std::string& name) const;

 private:
  struct Known {
    Checksum sum;
    std::optional<std::int64_t> added_ns = {};
    bool is_trusted = false;
  };

  void adopt(const std::string& folder);
  std::map<std::string, std::uint64_t> by_name(
      const std::map<std::string, std::uint64_t>& by_path) const;
  /// Nothing for the copy of an earlier release, or if a crash has lost the note.
  std::optional<Known> find(const std::string& name) BRAID_EXCLUDES(mutex_);

  env::FileSystem& files_;
  const std::string root_;
  CacheBudget budget_;
  env::Mutex mutex_;
  std::map<std::string, Known> known_ BRAID_GUARDED_BY(mutex_);
  /// Held while a partial copy is created or deleted.
  env::Mutex partial_mutex_;
  std::map<std::string, std::weak_ptr<PartialCopy>> partial_ BRAID_GUARDED_BY(partial_mutex_);
  std::vector<std::weak_ptr<PartialCopy>> detached_ BRAID_GUARDED_BY(partial_mutex_);
};

}  // namespace braid::shared
