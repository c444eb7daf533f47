// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/shared_files.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/env/read_together.h"
#include "base/util/error_reason.h"
#include "base/util/hash.h"
#include "storage/remote/cache_directory.h"
#include "storage/remote/shared_checkpoints.h"

namespace braid::shared {
namespace {

constexpr std::int64_t kReplaceableLifeNs = 2'000'000'000;
constexpr int kFetchAttemptsMax = 4;

/// Sums what a download writes, and passes it on to a file if there is one.
class SummingFile final : public env::File {
 public:
  SummingFile(env::File* file, bool needs_digest) : file_(file) {
    if (needs_digest) digest_.emplace();
  }

  /// A download writes in order, and truncates to 0 before it starts again.
  Status write_at(std::uint64_t offset, std::string_view bytes) override {
    size_bytes_ += bytes.size();
    crc_ = base::crc32c(bytes, crc_);
    if (digest_) digest_->update(bytes);
    return file_ == nullptr ? Status(Unit{}) : file_->write_at(offset, bytes);
  }
  Status truncate(std::uint64_t /*zero*/) override {
    size_bytes_ = crc_ = 0;
    if (digest_) digest_.emplace();
    return file_ == nullptr ? Status(Unit{}) : file_->truncate(0);
  }
  Result<std::size_t> read_at(std::uint64_t, char*, std::size_t) const override {
    return Error(ErrorCode::internal, "a download cannot be read while it is written");
  }
  Status sync() override { return Unit{}; }
  Result<std::uint64_t> size() const override { return size_bytes_; }
  bool is(const env::FileInfo& /*found*/) const override { return false; }

  CacheCopies::Checksum finish(const env::ExpectedFile* expected) {
    return {crc_, expected != nullptr && digest_ && digest_->finish() == expected->digest};
  }

 private:
  env::File* const file_;
  std::uint64_t size_bytes_ = 0;
  std::uint32_t crc_ = 0;
  std::optional<base::Sha256> digest_;
};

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
                         SharedLog& log, CacheSpace& space, bool is_writer,
                         std::uint64_t cache_bytes_max)
    : local_(env.files),
      clock_(env.clock),
      root_(std::move(root) + '/'),
      objects_(objects),
      log_(log),
      space_(space),
      is_writer_(is_writer),
      remote_(objects, env.clock, log.head().takeover_count, is_writer),
      copies_(env.files, root_, cache_bytes_max),
      workers_(env.workers) {}

SharedFiles::~SharedFiles() { std::ignore = env::remove_tree(local_, root_ + "names"); }

std::optional<std::string> SharedFiles::name_of(std::string_view path) const {
  if (!path.starts_with(root_) || !is_shared_name(path.substr(root_.size()))) return std::nullopt;
  return std::string(path.substr(root_.size()));
}

env::Mutex& SharedFiles::mutex_of(const std::string& name) {
  return file_mutexes_[std::hash<std::string>()(name) % file_mutexes_.size()];
}

bool SharedFiles::is_usable(const std::string& name, const env::ExpectedFile* expected) {
  using State = CacheCopies::State;
  if (is_replaceable(name)) {
    const auto added_ns = copies_.added_ns(name);
    if (!added_ns || (!is_writer_ && clock_.steady_ns() - *added_ns >= kReplaceableLifeNs))
      return false;
  }
  const State state = copies_.check(name);
  if (state == State::kAbsent || state == State::kVerified) return state == State::kVerified;
  if (expected == nullptr) return state == State::kUnverified;
  const auto copy = local_.map(root_ + name);
  if (!copy || base::sha256((*copy)->bytes()) != expected->digest) return false;
  const std::string_view bytes = (*copy)->bytes();
  copies_.add(name, bytes.size(), {base::crc32c(bytes), true}, clock_.steady_ns());
  return true;
}

Result<SharedFiles::Download> SharedFiles::download(const std::string& name,
                                                    const env::ExpectedFile* expected,
                                                    env::File* to) {
  SummingFile summed(to, expected != nullptr);
  BRAID_ASSIGN(const bool is_found, remote_.download(name, summed));
  if (!is_found) return no_object(name);
  return Download{*summed.size(), summed.finish(expected)};
}

Result<SharedFiles::Download> SharedFiles::fetch(const std::string& name,
                                                 const env::ExpectedFile* expected) {
  const std::string path = root_ + name;
  const std::string temporary =
      root_ + "download-" + std::to_string(&mutex_of(name) - file_mutexes_.data()) + ".tmp";
  std::ignore = local_.remove(temporary);
  auto fetched = [&]() -> Result<Download> {
    BRAID_ASSIGN(const auto file, space_.open(temporary, env::OpenMode::kCreateNew));
    BRAID_ASSIGN(const Download copy, download(name, expected, file.get()));
    if (!is_replaceable(name)) BRAID_TRY(file->sync());  // a crash may lose the checksum
    BRAID_TRY(make_folders(env::parent_of(path)));
    BRAID_TRY(with_room([&] { return local_.rename(temporary, path); }));
    return copy;
  }();
  if (fetched) {
    copies_.add(name, fetched->size_bytes, fetched->sum, clock_.steady_ns());
  } else {
    std::ignore = local_.remove(temporary);
  }
  return fetched;
}

template <class Read>
auto SharedFiles::read_copy(const std::string& name, const env::ExpectedFile* expected,
                            const Read& read) -> decltype(read(name)) {
  const std::string path = root_ + name;
  if (is_usable(name, expected)) {
    if (auto opened = read(path)) return opened;
  }
  env::before_download(workers_);
  const env::Lock lock(mutex_of(name));
  if (is_usable(name, expected)) {
    if (auto opened = read(path)) return opened;
  }
  if (!is_essential(name)) copies_.drop(name);
  for (int attempt = 1;; ++attempt) {
    const auto fetched = fetch(name, expected);
    if (!fetched && fetched.error().code() != ErrorCode::not_found) return fetched.error();
    // If the back end has lost the file, the intact parts of a damaged copy are still of use.
    auto opened = read(path);
    if (opened) return opened;
    if (!fetched) return fetched.error();
    if (attempt == kFetchAttemptsMax) return opened;  // another thread may have evicted it at once
  }
}

template <class Read>
auto SharedFiles::with_copy(const std::string& name, const env::ExpectedFile* expected,
                            const Read& read) -> decltype(read(name)) {
  auto opened = read_copy(name, expected, read);
  if (!opened) return explained(name, opened.error());
  evict();
  return opened;
}

Error SharedFiles::explained(const std::string& name, const Error& error) {
  FileUsers* const users = users_;
  if (error.code() != ErrorCode::not_found || is_writer_ || users == nullptr ||
      !name.starts_with("objects/") || !is_essential(name) || !users->may_be_reclaimed(name))
    return error;
  return Error(ErrorCode::history_reclaimed,
               "cleanup deleted a file that this read still needed, because the reader's lease "
               "had lapsed or could not be written")
      .with("file", name)
      .with("reader_lease", "lapsed")
      .with("remedy", "repeat the read")
      .because(ErrorReason::kReaderLeaseLapsed);
}

Status SharedFiles::write_format_file() {
  const env::Lock lock(mutex_);
  const backend::FormatStamp stamp = log_.head().stamp;
  if (written_format_ == stamp.format) return Unit{};
  BRAID_TRY(with_room(
      [&] { return env::replace_file(local_, root_ + "FORMAT", backend::print(stamp)); }));
  written_format_ = stamp.format;
  return Unit{};
}

Status SharedFiles::make_folders(const std::string& path) {
  return with_room([&] { return create_directories(local_, path); });
}

Result<std::unique_ptr<env::File>> SharedFiles::open(std::string_view path, env::OpenMode mode) {
  if (path == root_ + "FORMAT") BRAID_TRY(write_format_file());
  const auto name = name_of(path);
  if (!name) return space_.open(path, mode);
  if (mode != env::OpenMode::kRead)
    return Error(ErrorCode::internal, "a shared file cannot be written in place")
        .with("file", *name);
  return with_copy(*name, nullptr,
                   [&](const std::string& copy) { return local_.open(copy, mode); });
}

Result<std::shared_ptr<const env::MappedFile>> SharedFiles::map(std::string_view path) {
  const auto name = name_of(path);
  if (!name) return local_.map(path);
  return with_copy(*name, nullptr, [this](const std::string& copy) { return local_.map(copy); });
}

Result<std::shared_ptr<const env::MappedFile>> SharedFiles::map_expected(
    const env::ExpectedFile& file) {
  const auto name = name_of(file.path);
  if (!name) return local_.map(file.path);
  return with_copy(*name, &file, [this](const std::string& copy) { return local_.map(copy); });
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
      BRAID_TRY(make_folders(root_ + child));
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
  BRAID_TRY(make_folders(std::string(path)));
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
  copies_.drop(*name);
  return Unit{};
}

Result<env::RemovedFiles> SharedFiles::remove_all(std::span<const std::string> paths) {
  env::RemovedFiles removed;
  std::map<std::string, std::vector<std::string>> by_folder;
  for (const std::string& path : paths) {
    if (const auto name = name_of(path)) {
      by_folder[name->substr(0, name->find('/'))].push_back(*name);
    } else if (const auto info = local_.stat(path); info && local_.remove(path)) {
      removed = {removed.count + 1, removed.bytes + info->size_bytes};
    }
  }
  for (auto& [folder, names] : by_folder) {
    std::ranges::sort(names);
    for (std::span<const std::string> rest = names; !rest.empty();) {
      const auto batch = rest.first(std::min(rest.size(), store::kRemoveBatchKeys));
      rest = rest.subspan(batch.size());
      BRAID_ASSIGN(const auto objects, remote_.objects_of(batch));
      BRAID_TRY(log_.check_lease());
      BRAID_TRY(remote_.remove_objects(objects));
      for (const std::string& name : batch) copies_.drop(name);
      removed.count += objects.size();
      for (const store::ObjectInfo& object : objects) removed.bytes += object.size_bytes;
    }
  }
  return removed;
}

Status SharedFiles::remove_directory(std::string_view path) {
  if (!name_of(path)) return local_.remove_directory(path);
  const std::string prefix = std::string(path) + '/';
  copies_.drop_if([&](const std::string& name) { return (root_ + name).starts_with(prefix); });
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
    return with_room([&] { return local_.rename(from, to); });
  }
  BRAID_TRY(log_.check_lease());
  BRAID_ASSIGN(const auto file, local_.map(from));
  BRAID_TRY(remote_.put(*name, file->bytes()));
  const CacheCopies::Checksum sum{base::crc32c(file->bytes()), true};
  {
    const env::Lock lock(mutex_of(*name));
    BRAID_TRY(with_room([&] { return local_.rename(from, to); }));
    copies_.add(*name, file->bytes().size(), sum, clock_.steady_ns());
  }
  evict();
  return Unit{};
}

Status SharedFiles::sync_directory(std::string_view path) {
  return name_of(path) ? Status(Unit{}) : local_.sync_directory(path);
}

}  // namespace braid::shared
