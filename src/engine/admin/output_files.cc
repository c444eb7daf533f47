// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/output_files.h"

#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/env/permissions.h"
#include "storage/directory/graph_directory.h"

namespace braid::engine {

OutputFiles::~OutputFiles() {
  for (const Pending& file : pending_) static_cast<void>(env_.files.remove(file.temporary).ok());
  if (!created_directory_.empty())
    static_cast<void>(env_.files.remove_directory(created_directory_).ok());
}

bool OutputFiles::is_directory(const std::string& path) {
  const auto found = env_.files.stat(path);
  return found && found->is_directory;
}

Result<std::vector<std::string>> OutputFiles::list(const std::string& directory) {
  return env_.files.list(directory);
}

Status OutputFiles::create_directory(const std::string& path) {
  if (const auto found = env_.files.stat(path)) {
    if (found->is_directory) return Unit{};
    return Error(ErrorCode::bad_request, fmt::format("{} is not a directory", path))
        .with("path", path)
        .with("remedy", "name a directory, or export a single type");
  }
  BRAID_TRY(backend::GraphDirectory(env_, path).refuse_inside_graph());
  BRAID_TRY(original_.empty() ? env_.files.create_directory(path)
                              : env::prepare_directory_for_copy(original_, path));
  created_directory_ = path;
  return Unit{};
}

Status OutputFiles::write(const std::string& path,
                          const std::function<Status(const ExportSink&)>& produce) {
  std::string target = path;
  if (const auto found = env_.files.stat(path)) {
    if (found->is_directory || found->is_special) {
      return Error(ErrorCode::bad_request, fmt::format("{} is not a regular file", path))
          .with("path", path)
          .with("remedy", "choose another path, or write to standard output");
    }
    BRAID_ASSIGN(target, env_.files.canonical(path));  // a symbolic link stays a link
  }
  BRAID_TRY(env_.files.stat(env::parent_of(target)));
  BRAID_TRY(backend::GraphDirectory(env_, target).refuse_inside_graph());
  const std::string temporary =
      env::join(env::parent_of(target),
                fmt::format(".braid-{}.tmp", env::make_ulid(env_.clock, env_.random).to_string()));
  if (!original_.empty()) BRAID_TRY(env::create_file_for_copy(original_, temporary, target));
  pending_.push_back({temporary, target});
  BRAID_ASSIGN(const auto file,
               env_.files.open(temporary, original_.empty() ? env::OpenMode::kCreateNew
                                                            : env::OpenMode::kReadWrite));
  if (original_.empty()) env::copy_permissions(target, temporary);
  std::uint64_t offset = 0;
  BRAID_TRY(produce([&](std::string_view piece) {
    return file->write_at(std::exchange(offset, offset + piece.size()), piece);
  }));
  return file->sync();
}

Status OutputFiles::publish() {
  std::set<std::string> directories;
  for (; !pending_.empty(); pending_.pop_back()) {
    BRAID_TRY(env_.files.rename(pending_.back().temporary, pending_.back().target));
    directories.insert(env::parent_of(pending_.back().target));
  }
  created_directory_.clear();
  for (const std::string& directory : directories) BRAID_TRY(env_.files.sync_directory(directory));
  return Unit{};
}

}  // namespace braid::engine
