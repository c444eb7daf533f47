// SPDX-License-Identifier: Apache-2.0
#include "shared/shared_files.h"

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include "shared/cache_directory.h"
#include "shared/shared_checkpoints.h"

namespace braid::shared {
namespace {

constexpr std::array<std::string_view, 4> kSharedFolders = {"archive", "names", "objects",
                                                            "projections"};
constexpr std::int64_t kReplaceableLifeNs = 2'000'000'000;
constexpr std::size_t kFetchTimesMax = 10'000;

bool is_replaceable(std::string_view name) {
  return name.starts_with("names/") || name.ends_with(".closure") || name.ends_with(".index");
}

/// Files have a suffix, or a digest as their name.
bool may_be_folder(std::string_view name) {
  const std::string_view last = name.substr(name.rfind('/') + 1);
  return last.size() < 32 && last.find('.') == std::string_view::npos;
}

Error no_object(const std::string& name) {
  return Error(ErrorCode::not_found, "the back end has no file " + name).with("file", name);
}

}  // namespace

SharedFiles::SharedFiles(const env::Env& env, std::string root, store::ObjectStore& objects,
                         SharedLog& log, bool is_writer, std::uint64_t cache_bytes_max)
    : local_(env.files),
      clock_(env.clock),
      root_(std::move(root) + '/'),
      objects_(objects),
      log_(log),
      is_writer_(is_writer),
      remote_(objects, env.clock, log.head().takeover_count, is_writer),
      copies_(env.files, cache_bytes_max) {
  for (const std::string_view folder : kSharedFolders) adopt_copies(root_ + std::string(folder));
}

void SharedFiles::adopt_copies(const std::string& directory) {
  const auto names = local_.list(directory);
  if (!names) return;
  for (const std::string& name : *names) {
    const std::string path = env::join(directory, name);
    const auto is_linked = local_.is_link(path);
    const auto info = local_.stat(path);
    if (!info || !is_linked || *is_linked || !name_of(path)) {
      std::ignore = remove_tree(local_, path);  // unfinished
    } else if (info->is_directory) {
      adopt_copies(path);
    } else {
      copies_.add(path, info->size_bytes);
    }
  }
}

std::optional<std::string> SharedFiles::name_of(std::string_view path) const {
  if (!path.starts_with(root_) || path.ends_with(".tmp") || path.ends_with(".new"))
    return std::nullopt;
  const std::string_view name = path.substr(root_.size());
  if (std::ranges::count(kSharedFolders, name.substr(0, name.find('/'))) == 0 ||
      name.starts_with("objects/runs"))
    return std::nullopt;
  return std::string(name);
}

bool SharedFiles::is_current(const std::string& path, const std::string& name) {
  if (!copies_.use(path)) return false;
  if (!is_replaceable(name)) return true;
  const env::Lock lock(mutex_);
  const auto fetched = fetched_ns_.find(name);
  return fetched != fetched_ns_.end() &&
         (is_writer_ || clock_.steady_ns() - fetched->second < kReplaceableLifeNs);
}

void SharedFiles::note_copy(const std::string& path, const std::string& name,
                            std::uint64_t size_bytes) {
  copies_.add(path, size_bytes);
  if (!is_replaceable(name)) return;
  const env::Lock lock(mutex_);
  if (fetched_ns_.size() == kFetchTimesMax) fetched_ns_.clear();
  fetched_ns_[name] = clock_.steady_ns();
}

Result<std::uint64_t> SharedFiles::download(const std::string& name, const std::string& to) {
  BRAID_ASSIGN(const auto file, local_.open(to, env::OpenMode::kCreateNew));
  BRAID_ASSIGN(const bool is_found, remote_.download(name, *file));
  if (!is_found) return no_object(name);
  if (!is_replaceable(name)) BRAID_TRY(file->sync());  // the next process trusts the copy
  return file->size();
}

template <class Read>
auto SharedFiles::with_copy(const std::string& name, const Read& read) -> decltype(read(name)) {
  const std::string path = root_ + name;
  const std::size_t lane = std::hash<std::string>()(name) % file_mutexes_.size();
  if (is_current(path, name)) {
    if (auto opened = read(path)) return opened;
  }
  const env::Lock lock(file_mutexes_[lane]);
  if (is_current(path, name)) {
    if (auto opened = read(path)) return opened;
  }
  copies_.remove(path);
  const std::string temporary = root_ + "download-" + std::to_string(lane) + ".tmp";
  std::ignore = local_.remove(temporary);
  const auto size = download(name, temporary);
  if (!size) {
    std::ignore = local_.remove(temporary);
    return size.error();
  }
  BRAID_TRY(create_directories(local_, env::parent_of(path)));
  BRAID_TRY(local_.rename(temporary, path));
  auto opened = read(path);  // before it can be evicted
  note_copy(path, name, *size);
  return opened;
}

Status SharedFiles::write_format_file() {
  const env::Lock lock(mutex_);
  const backend::FormatStamp stamp = log_.head().stamp;
  if (written_format_ == stamp.format) return Unit{};
  BRAID_TRY(env::replace_file(local_, root_ + "FORMAT", backend::print(stamp)));
  written_format_ = stamp.format;
  return Unit{};
}

Result<std::unique_ptr<env::File>> SharedFiles::open(std::string_view path, env::OpenMode mode) {
  if (path == root_ + "FORMAT") BRAID_TRY(write_format_file());
  const auto name = name_of(path);
  if (!name) return local_.open(path, mode);
  if (mode != env::OpenMode::kRead)
    return Error(ErrorCode::internal, "a shared file cannot be written in place")
        .with("file", *name);
  return with_copy(*name, [&](const std::string& copy) { return local_.open(copy, mode); });
}

Result<std::shared_ptr<const env::MappedFile>> SharedFiles::map(std::string_view path) {
  const auto name = name_of(path);
  if (!name) return local_.map(path);
  return with_copy(*name, [this](const std::string& copy) { return local_.map(copy); });
}

Result<std::vector<std::string>> SharedFiles::list(std::string_view directory) {
  auto local_names = local_.list(directory);
  const auto folder = name_of(directory);
  if (!folder) return local_names;
  BRAID_ASSIGN(const FileSizes files, remote_.list(*folder + '/'));
  if (files.empty() && !local_names) return local_names;
  std::set<std::string> names;
  for (const auto& [file, size_bytes] : files) {
    const std::size_t slash = file.find('/', folder->size() + 1);
    const std::string child = file.substr(0, slash);
    if (names.insert(child.substr(folder->size() + 1)).second && slash != std::string::npos)
      BRAID_TRY(create_directories(local_, root_ + child));
  }
  for (const std::string& name : local_names ? *local_names : std::vector<std::string>()) {
    if (!name_of(env::join(directory, name))) names.insert(name);
  }
  return std::vector(names.begin(), names.end());
}

Result<env::FileInfo> SharedFiles::stat(std::string_view path) {
  auto local = local_.stat(path);
  const auto name = name_of(path);
  if (!name || (local && local->is_directory)) return local;
  BRAID_ASSIGN(const auto size, remote_.size(*name));
  if (size) return env::FileInfo{.size_bytes = *size};
  if (!may_be_folder(*name)) return no_object(*name);
  BRAID_ASSIGN(const FileSizes files, remote_.list(*name + '/'));
  if (files.empty()) return no_object(*name);
  BRAID_TRY(create_directories(local_, std::string(path)));
  return local_.stat(path);
}

bool SharedFiles::is_reusable(std::string_view path) {
  const auto name = name_of(path);
  return !name || remote_.is_reusable(*name);
}

Status SharedFiles::remove(std::string_view path) {
  const auto name = name_of(path);
  if (!name) return local_.remove(path);
  BRAID_TRY(log_.check_lease());
  BRAID_TRY(remote_.remove(*name));
  copies_.remove(path);
  return Unit{};
}

Status SharedFiles::remove_directory(std::string_view path) {
  if (!name_of(path)) return local_.remove_directory(path);
  const std::string prefix = std::string(path) + '/';
  for (const std::string& copy : copies_.paths()) {
    if (copy.starts_with(prefix)) copies_.remove(copy);
  }
  return local_.remove_directory(path);
}

Status SharedFiles::rename(std::string_view from, std::string_view to) {
  if (const auto source = name_of(from))
    return Error(ErrorCode::internal, "a shared file cannot be renamed").with("file", *source);
  const auto name = name_of(to);
  if (!name) {
    if (to.starts_with(root_)) {
      if (const auto position = checkpoint_named(to.substr(root_.size())))
        BRAID_TRY(upload_checkpoint(local_, std::string(from), objects_, *position));
    }
    return local_.rename(from, to);
  }
  BRAID_TRY(log_.check_lease());
  BRAID_ASSIGN(const auto file, local_.map(from));
  BRAID_TRY(remote_.put(*name, file->bytes()));
  const env::Lock lock(file_mutexes_[std::hash<std::string>()(*name) % file_mutexes_.size()]);
  BRAID_TRY(local_.rename(from, to));
  note_copy(std::string(to), *name, file->bytes().size());
  return Unit{};
}

Status SharedFiles::sync_directory(std::string_view path) {
  return name_of(path) ? Status(Unit{}) : local_.sync_directory(path);
}

void SharedFiles::drop_copies() {
  for (const std::string& path : copies_.paths()) copies_.remove(path);
}

Status SharedFiles::drop_deleted_copies() {
  const std::vector<std::string> paths = copies_.paths();
  if (paths.empty()) return Unit{};
  FileSizes files;
  for (const std::string_view folder : kSharedFolders) {
    BRAID_ASSIGN(FileSizes found, remote_.list(std::string(folder) + '/'));
    files.merge(found);
  }
  for (const std::string& path : paths) {
    const std::string name = path.substr(root_.size());
    if (is_replaceable(name) || !files.contains(name)) copies_.remove(path);
  }
  return Unit{};
}

}  // namespace braid::shared
