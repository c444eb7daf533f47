// SPDX-License-Identifier: Apache-2.0
#include "storage/state/state_files.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "base/env/system_error.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"

namespace braid::state {
namespace {

constexpr std::uint64_t kLineBytesMax = 4'096;
constexpr std::uint64_t kListBytesMax = 256ull << 20;  // the manifest is begun anew at 4 MiB
constexpr std::uint64_t kUsualBytesMax = 1ull << 30;
constexpr std::uint64_t kTableMagic = 0x88e241b785f4cff7;  // the end of RocksDB's block-based table
// RocksDB counts on from the highest number that it finds, and has 62 bits for it.
constexpr std::ptrdiff_t kNumberDigitsMax = 15;

/// nullopt for a name that means nothing to RocksDB (its file/filename.cc).
std::optional<std::uint64_t> bytes_max_of(std::string_view name) {
  if (name == kCurrentFile || name == "LOCK" || name == "IDENTITY") return kLineBytesMax;
  if (name.starts_with(kManifestPrefix) || name.starts_with("OPTIONS-") ||
      name.starts_with("METADB-")) {
    return kListBytesMax;
  }
  const std::string_view suffix(std::ranges::find_if_not(name, base::is_digit), name.end());
  if (suffix == name) return std::nullopt;
  if (suffix == ".log") return 0;
  if (suffix == ".sst" || suffix == ".ldb" || suffix == ".blob") return UINT64_MAX;  // by blocks
  return std::nullopt;
}

std::string_view name_in(std::string_view path) { return path.substr(path.rfind('/') + 1); }

Error no_state_in(std::string_view directory) {
  return Error(ErrorCode::not_found, "there is no state").with("directory", std::string(directory));
}

// One batch is one table, however large; one that has grown by accident ends otherwise.
Result<bool> is_large_table(env::FileSystem& files, const std::string& path,
                            std::uint64_t size_bytes) {
  if (!path.ends_with(".sst")) return false;
  BRAID_ASSIGN(const auto file, files.open(path, env::OpenMode::kRead));
  BRAID_ASSIGN(const std::string end,
               env::read_exactly(*file, path, size_bytes - sizeof kTableMagic, sizeof kTableMagic));
  return base::ByteReader(end).u64() == kTableMagic;
}

Status check_file(env::FileSystem& files, const std::string& path,
                  std::uint64_t bytes_max) {  // S15
  const auto damaged = [&](std::string_view how) {
    return Error(ErrorCode::corrupt, "a file of the state " + std::string(how))
        .with("directory", env::parent_of(path))
        .with("file", path)
        .with("remedy", "nothing is lost: remove this directory, and it is made again");
  };
  if (std::ranges::count_if(name_in(path), base::is_digit) > kNumberDigitsMax) {
    return damaged("has too high a number");
  }
  const auto info = files.stat(path);
  if (!info && info.error().code() == ErrorCode::not_found) return Unit{};
  if (!info && env::is_link_loop(info.error())) return damaged("is a loop of links");
  if (!info) return info.error();
  if (info->is_special || info->is_directory) return damaged("is a directory, a pipe or a device");
  if (info->size_bytes <= bytes_max) return Unit{};
  BRAID_ASSIGN(const bool is_table, is_large_table(files, path, info->size_bytes));
  return is_table ? Status(Unit{}) : damaged("is too large");
}

}  // namespace

Result<std::vector<std::string>> list_state(env::FileSystem& files, std::string_view directory) {
  auto names = files.list(directory);
  if (!names && env::is_link_loop(names.error())) return no_state_in(directory);
  return names;
}

Status check_state_directory(env::FileSystem& files, std::string_view directory) {
  BRAID_ASSIGN(const auto names, list_state(files, directory));
  if (names.empty()) return no_state_in(directory);
  if (!std::binary_search(names.begin(), names.end(), kCurrentFile)) {
    return Error(ErrorCode::corrupt, "the state is incomplete")
        .with("directory", std::string(directory))
        .with("file", env::join(directory, kCurrentFile));
  }
  for (const std::string& name : names) {
    const std::optional<std::uint64_t> bytes_max = bytes_max_of(name);
    if (bytes_max) BRAID_TRY(check_file(files, env::join(directory, name), *bytes_max));
  }
  return Unit{};
}

Status check_file_to_copy(env::FileSystem& files, const std::string& path) {
  const std::uint64_t bytes_max = bytes_max_of(name_in(path)).value_or(kUsualBytesMax);
  return check_file(files, path, std::min(bytes_max, kUsualBytesMax));
}

Result<std::vector<std::string>> files_to_copy(env::FileSystem& files, std::string_view directory) {
  BRAID_ASSIGN(auto names, files.list(directory));
  for (const std::string& name : names) {
    BRAID_TRY(check_file_to_copy(files, env::join(directory, name)));
  }
  return names;
}

}  // namespace braid::state
