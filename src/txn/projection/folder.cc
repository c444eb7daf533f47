// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/folder.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/references.h"

namespace braid::projection {
namespace {

template <class T>
bool is_absent(const Result<T>& result) {
  return !result && result.error().code() == ErrorCode::not_found;
}

}  // namespace

Result<std::vector<std::string>> names_in(env::FileSystem& files, std::string_view directory) {
  auto names = files.list(directory);
  if (is_absent(names)) return std::vector<std::string>();
  return names;
}

Result<std::vector<std::string>> Folder::list() const { return names_in(host_.files, path_); }

Result<std::shared_ptr<const env::MappedFile>> Folder::map(std::string_view file) const {
  auto mapped = host_.files.map(path_of(file));
  if (is_absent(mapped)) return std::shared_ptr<const env::MappedFile>();
  return mapped;
}

Result<std::uint64_t> Folder::size_bytes() const {
  BRAID_ASSIGN(const auto files, list());
  std::uint64_t bytes = 0;
  for (const std::string& file : files) {
    const auto info = host_.files.stat(path_of(file));
    if (is_absent(info)) continue;
    if (!info) return info.error();
    bytes += info->size_bytes;
  }
  return bytes;
}

Error Folder::unusable(std::string_view file, const Error& cause) const {
  return cause.prefixed(fmt::format("the {} projection cannot be used", name_))
      .with("projection", name_)
      .with("file", path_of(file))
      .with("remedy",
            fmt::format("run \"<@projection rebuild <graph|GRAPH> <name {0}|{0}>>\""_refs, name_));
}

Status Folder::refuse_links() const {
  BRAID_TRY(env::refuse_link(host_.files, host_.directory));
  return env::refuse_link(host_.files, path_);
}

Status Folder::create(const std::string& directory) const {
  if (host_.files.stat(directory)) return Unit{};
  BRAID_TRY(env::ensure_directory(host_.files, directory));
  return host_.files.sync_directory(env::parent_of(directory));
}

Status Folder::put(std::string_view file, std::string_view bytes) const {
  BRAID_TRY(refuse_links());
  BRAID_TRY(create(host_.directory));
  BRAID_TRY(create(path_));
  BRAID_TRY(host_.failpoints.hit(env::Failpoint::projection_before_file));
  BRAID_TRY(env::replace_file(host_.files, path_of(file), bytes));
  return host_.failpoints.hit(env::Failpoint::projection_after_file);
}

Status Folder::keep_only(std::vector<std::string> files) const {
  std::ranges::sort(files);
  BRAID_ASSIGN(const auto present, list());
  for (const std::string& file : present) {
    if (std::ranges::binary_search(files, file)) continue;
    BRAID_TRY(refuse_links());
    BRAID_TRY(host_.files.remove(path_of(file)));
  }
  return Unit{};
}

Status Folder::clear() const {
  if (is_absent(host_.files.stat(path_))) return Unit{};
  BRAID_TRY(refuse_links());
  BRAID_TRY(keep_only({}));
  BRAID_TRY(host_.files.remove_directory(path_));
  return host_.files.sync_directory(host_.directory);
}

Status Folder::set_enabled(bool is_enabled) const {
  const std::string marker = path_ + std::string(kEnabledSuffix);
  const auto found = host_.files.stat(marker);
  if (is_enabled ? found.ok() : is_absent(found)) return Unit{};
  BRAID_TRY(refuse_links());
  if (is_enabled) {
    BRAID_TRY(create(host_.directory));
    return env::replace_file(host_.files, marker, "");
  }
  BRAID_TRY(host_.files.remove(marker));
  return host_.files.sync_directory(host_.directory);
}

}  // namespace braid::projection
