// SPDX-License-Identifier: Apache-2.0
#include "base/env/caching_file_system.h"

#include <string_view>
#include <utility>

namespace braid::env {

Status check_file(FileSystem& files, const ExpectedFile& file) {
  base::Sha256 sum;
  const Status read = read_pieces(files, file.path, [&](std::uint64_t, std::string_view piece) {
    sum.update(piece);
    return Status(Unit{});
  });
  if (read && sum.finish() == file.digest) return Unit{};
  if (!read && read.error().code() != ErrorCode::not_found) return read.error();
  return Error(ErrorCode::corrupt,
               read ? "a file does not match its digest in the log" : "a file is missing")
      .with("file", file.path)
      .with("remedy", "restore this file from a backup");
}

Status ensure_stored(FileSystem& files, std::span<const ExpectedFile> expected, Recheck recheck) {
  CachingFileSystem* const cache = cache_of(files);
  if (cache == nullptr) {
    for (const ExpectedFile& file : expected) BRAID_TRY(check_file(files, file));
    return Unit{};
  }
  BRAID_ASSIGN(const std::vector<DamagedFile> damaged, cache->check_stored(expected, recheck));
  Status first_failure = Unit{};
  for (const DamagedFile& found : damaged) {
    Status repaired = cache->repair(found.file);
    if (first_failure) first_failure = std::move(repaired);
  }
  return first_failure;
}

}  // namespace braid::env
