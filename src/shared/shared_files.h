// SPDX-License-Identifier: Apache-2.0
// Shows a shared graph as a directory. Files in `objects/`, `archive/`, `names/` and `projections/`
// are uploaded when they get their final name, and downloaded when they are opened. A finished
// checkpoint is uploaded too. All other paths are local.
// Threads: as FileSystem.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "shared/cache_budget.h"
#include "shared/remote_files.h"
#include "shared/shared_log.h"

namespace braid::shared {

class SharedFiles final : public env::FileSystem {
 public:
  /// `log` is used only while the graph is open.
  SharedFiles(const env::Env& env, std::string root, store::ObjectStore& objects, SharedLog& log,
              bool is_writer, std::uint64_t cache_bytes_max);

  Result<std::unique_ptr<env::File>> open(std::string_view path, env::OpenMode mode) override;
  Result<std::shared_ptr<const env::MappedFile>> map(std::string_view path) override;
  Result<std::vector<std::string>> list(std::string_view directory) override;
  Result<env::FileInfo> stat(std::string_view path) override;
  Status create_directory(std::string_view path) override { return local_.create_directory(path); }
  Status remove(std::string_view path) override;
  Status remove_directory(std::string_view path) override;
  Status rename(std::string_view from, std::string_view to) override;
  Status sync_directory(std::string_view path) override;
  Result<std::unique_ptr<env::FileLock>> try_lock(std::string_view path,
                                                  std::string_view holder) override {
    return local_.try_lock(path, holder);
  }
  Result<std::unique_ptr<env::FileLock>> try_share(std::string_view path,
                                                   env::Sharing sharing) override {
    return local_.try_share(path, sharing);
  }
  Result<std::string> canonical(std::string_view path) override { return local_.canonical(path); }
  Result<bool> is_link(std::string_view path) override { return local_.is_link(path); }
  Status check_place() const override { return is_writer_ ? log_.check_lease() : Status(Unit{}); }
  bool is_reusable(std::string_view path) override;

  /// Removes all local copies, so that the next reads come from the back end.
  void drop_copies();
  /// Removes the copies of files that the back end no longer has.
  Status drop_deleted_copies();

 private:
  /// The path within the graph, if the file belongs in the object store.
  std::optional<std::string> name_of(std::string_view path) const;
  void adopt_copies(const std::string& directory);
  bool is_current(const std::string& path, const std::string& name);
  void note_copy(const std::string& path, const std::string& name, std::uint64_t size_bytes);
  /// Calls `read` with the path of a current local copy.
  template <class Read>
  auto with_copy(const std::string& name, const Read& read) -> decltype(read(name));
  Result<std::uint64_t> download(const std::string& name, const std::string& to);
  Status write_format_file();

  env::FileSystem& local_;
  const env::Clock& clock_;
  const std::string root_;
  store::ObjectStore& objects_;
  SharedLog& log_;
  const bool is_writer_;
  RemoteFiles remote_;
  CacheBudget copies_;
  /// By the hash of a name, so that a file is downloaded once.
  std::array<env::Mutex, 64> file_mutexes_;
  env::Mutex mutex_;
  /// When the copy of a file that may be replaced was fetched.
  std::map<std::string, std::int64_t> fetched_ns_ BRAID_GUARDED_BY(mutex_);
  std::uint32_t written_format_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::shared
