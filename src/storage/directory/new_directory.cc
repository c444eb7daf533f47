// SPDX-License-Identifier: Apache-2.0
#include "storage/directory/new_directory.h"

#include <utility>
#include <vector>

#include "storage/log/log_builder.h"

namespace braid::backend {
namespace {

class NewDirectory final : public NewGraph {
 public:
  NewDirectory(env::Env& env, const GraphDirectory& directory, const GraphId& graph,
               const log::LogTail& start, std::unique_ptr<env::FileLock> lock)
      : files_(env.files),
        directory_(directory),
        log_(env, directory.log_path(), graph, start),
        lock_(std::move(lock)) {}

  env::FileSystem& files() override { return files_; }
  const std::string& path() const override { return directory_.path(); }

  Status append(std::span<const log::Record> records) override {
    for (const log::Record& record : records) BRAID_TRY(log_.append(record));
    return Unit{};
  }

  Status finish() override {
    BRAID_TRY(log_.finish());
    BRAID_TRY(sync_directories(path()));
    BRAID_TRY(files_.rename(env::join(path(), kPartialFormatName), directory_.format_path()));
    BRAID_TRY(files_.sync_directory(path()));
    lock_.reset();
    return Unit{};
  }

 private:
  Status sync_directories(const std::string& top) {
    BRAID_ASSIGN(const std::vector<std::string> names, files_.list(top));
    for (const std::string& name : names) {
      BRAID_ASSIGN(const env::FileInfo info, files_.stat(env::join(top, name)));
      if (info.is_directory && name != "lost+found")
        BRAID_TRY(sync_directories(env::join(top, name)));
    }
    return files_.sync_directory(top);
  }

  env::FileSystem& files_;
  const GraphDirectory directory_;
  log::LogBuilder log_;
  std::unique_ptr<env::FileLock> lock_;
};

/// Returns whether the directory holds an interrupted attempt.
Result<bool> check_vacant(env::FileSystem& files, const GraphDirectory& directory) {
  const bool has_format = !env::leads_nowhere(files, directory.format_path());
  if (!has_format && files.stat(env::join(directory.path(), kPartialFormatName))) return true;
  BRAID_TRY(directory.prepare_for_init());
  if (!has_format) return false;
  return Error(ErrorCode::already_exists, directory.path() + " holds an interrupted init")
      .with("path", directory.path())
      .with("remedy", "choose an empty directory");
}

}  // namespace

Result<std::unique_ptr<NewGraph>> create_graph(env::Env& env, const std::string& path,
                                               FormatStamp stamp, const log::LogTail& start,
                                               const LockRequest& request) {
  const GraphDirectory directory(env, path);
  BRAID_TRY(check_vacant(env.files, directory));
  BRAID_ASSIGN(auto lock, directory.lock(request));
  // Another process may have finished while this one waited.
  BRAID_ASSIGN(const bool was_interrupted, check_vacant(env.files, directory));
  if (was_interrupted) {
    for (const char* const name : {"log", "objects", "names", "archive", "projections"})
      BRAID_TRY(env::remove_tree(env.files, env::join(path, name)));
  }
  BRAID_ASSIGN(const auto file, env.files.open(env::join(path, kPartialFormatName),
                                               was_interrupted ? env::OpenMode::kReadWrite
                                                               : env::OpenMode::kCreateNew));
  stamp.ready = true;
  BRAID_TRY(file->truncate(0));
  BRAID_TRY(file->write_at(0, print(stamp)));
  BRAID_TRY(file->sync());
  BRAID_TRY(env.files.sync_directory(path));
  BRAID_TRY(env::ensure_directory(env.files, directory.log_path()));
  BRAID_TRY(env::ensure_directory(env.files, directory.names_path()));
  return std::unique_ptr<NewGraph>(
      std::make_unique<NewDirectory>(env, directory, stamp.graph, start, std::move(lock)));
}

}  // namespace braid::backend
