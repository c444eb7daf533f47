// SPDX-License-Identifier: Apache-2.0
#include "storage/log/lost_name.h"

#include <fmt/format.h>

namespace braid::log {

Status check_name(env::FileSystem& files, const std::string& path, const env::File& file) {
  BRAID_ASSIGN(const bool has_name, env::leads_to(files, path, file));
  if (has_name) return Unit{};
  return Error(ErrorCode::io_error, "a file of the log was replaced or removed while it was open")
      .with("file", path);
}

Status take_name_back(env::Env& env, const std::string& path, std::uint64_t bytes_max,
                      const std::function<Status()>& take) {
  const std::string aside = fmt::format("{}.replaced-{:016x}", path, env.random.u64());
  const Result<env::FileInfo> found = env.files.stat(path);
  const bool is_small = found && found->size_bytes <= bytes_max;
  if (!is_small || !env::copy_file(env.files, path, aside)) {
    Status moved = env.files.rename(path, aside);
    if (!moved && moved.error().code() != ErrorCode::not_found) return moved;
    return take();
  }
  Status taken = take();
  if (taken) return taken;
  const Result<env::FileInfo> left = env.files.stat(path);
  const bool is_in_place = left && left->device == found->device && left->inode == found->inode;
  if (is_in_place) static_cast<void>(env.files.remove(aside).ok());  // or each attempt leaves one
  return taken;
}

}  // namespace braid::log
