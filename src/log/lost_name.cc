// SPDX-License-Identifier: Apache-2.0
#include "log/lost_name.h"

#include <fmt/format.h>

namespace braid::log {

Status check_name(env::FileSystem& files, const std::string& path, const env::File& file) {
  BRAID_ASSIGN(const bool has_name, env::leads_to(files, path, file));
  if (has_name) return Unit{};
  return Error(ErrorCode::io_error, "a file of the log was replaced or removed while it was open")
      .with("file", path);
}

Status set_aside(env::Env& env, const std::string& path, std::uint64_t bytes_max) {
  const std::string aside = fmt::format("{}.replaced-{:016x}", path, env.random.u64());
  const Result<env::FileInfo> found = env.files.stat(path);
  const bool is_small = found && found->size_bytes <= bytes_max;
  if (is_small && env::copy_file(env.files, path, aside)) return Unit{};
  const Status moved = env.files.rename(path, aside);
  return moved || moved.error().code() == ErrorCode::not_found ? Status(Unit{}) : moved;
}

}  // namespace braid::log
