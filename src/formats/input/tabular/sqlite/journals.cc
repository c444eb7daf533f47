// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/sqlite/journals.h"

#include <cstdint>

namespace braid::tabular::sqlite {
namespace {

constexpr std::uint64_t kWalHeaderBytes = 32;

std::uint64_t regular_file_bytes(env::FileSystem& files, const std::string& path) {
  const auto info = files.stat(path);
  return info && !info->is_special && !info->is_directory ? info->size_bytes : 0;
}

bool file_starts_with(env::FileSystem& files, const std::string& path, std::string_view wanted) {
  const auto file = files.open(path, env::OpenMode::kRead);
  std::string head(wanted.size(), '?');
  return file && (*file)->read_at(0, head.data(), head.size()) && head == wanted;
}

}  // namespace

Status check_journals(env::FileSystem& files, const std::string& path) {
  const auto real = files.canonical(path);
  if (!real || regular_file_bytes(files, *real) == 0) return Unit{};
  const bool has_wal = regular_file_bytes(files, *real + "-wal") > kWalHeaderBytes;
  // A journal begins with zeros while the database does not depend on it.
  const bool has_journal = regular_file_bytes(files, *real + "-journal") > 0 &&
                           !file_starts_with(files, *real + "-journal", {"\0", 1});
  if ((!has_wal && !has_journal) || !file_starts_with(files, *real, kMagic)) return Unit{};
  return Error(ErrorCode::bad_request,
               has_wal ? "the latest changes of the SQLite database may be only in its -wal file"
                       : "the SQLite database has an unfinished transaction in its -journal file")
      .with("file", path)
      .with("remedy",
            "close the programs that use it, or load a copy made with: sqlite3 FILE \"VACUUM INTO "
            "'copy.db'\"");
}

}  // namespace braid::tabular::sqlite
