// SPDX-License-Identifier: Apache-2.0
// Objects as files. A write fills a temporary file, then renames it while it holds the store's
// lock. The names of the lock and of the temporary files start with '~', which no key contains.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "storage/remote/store/back_ends.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/requests.h"

namespace braid::store {
namespace {

constexpr RetryPolicy kLockPolicy{.timeout_ms = 60'000, .attempts_max = 200};

template <class T>
bool is_absent(const Result<T>& result) {
  return !result && result.error().code() == ErrorCode::not_found;
}

Status create_durable_directory(env::FileSystem& files, const std::string& path) {
  const Status created = files.create_directory(path);
  if (!created && created.error().code() != ErrorCode::already_exists) return created.error();
  return files.sync_directory(env::parent_of(path));  // its creator may have died before this
}

Status create_with_parents(env::FileSystem& files, const std::string& path) {
  std::vector<std::string> missing;
  for (std::string at = path; is_absent(files.stat(at)) && at != env::parent_of(at);
       at = env::parent_of(at))
    missing.push_back(at);
  for (; !missing.empty(); missing.pop_back())
    BRAID_TRY(create_durable_directory(files, missing.back()));
  return Unit{};
}

class DirectoryStore final : public ObjectStore {
 public:
  DirectoryStore(const env::Env& env, std::string root)
      : files_(env.files), random_(env.random), root_(std::move(root)) {}

  Status put(std::string_view key, std::string_view bytes) override {
    BRAID_TRY(write(key, bytes, true));
    return Unit{};
  }

  Result<bool> put_if_absent(std::string_view key, std::string_view bytes) override {
    return write(key, bytes, false);
  }

  Result<std::optional<std::string>> get(std::string_view key) override {
    BRAID_ASSIGN(const auto file, open(key));
    if (file == nullptr) return std::nullopt;
    BRAID_ASSIGN(const std::uint64_t size_bytes, file->size());
    BRAID_ASSIGN(std::string bytes, env::read_exactly(*file, path_of(key), 0, size_bytes));
    return std::optional(std::move(bytes));
  }

  Result<bool> download(std::string_view key, env::File& to) override {
    BRAID_ASSIGN(const auto file, open(key));
    if (file == nullptr) return false;
    BRAID_TRY(env::copy_bytes(*file, path_of(key), to));
    return true;
  }

  Result<std::optional<ObjectRange>> get_range(std::string_view key, std::uint64_t offset,
                                               std::uint64_t size) override {
    BRAID_ASSIGN(const auto file, open(key));
    if (file == nullptr) return std::nullopt;
    ObjectRange range{0, offset, {}};
    BRAID_ASSIGN(range.object_bytes, file->size());
    size = std::min(size, range.object_bytes - std::min(offset, range.object_bytes));
    BRAID_ASSIGN(range.bytes, env::read_exactly(*file, path_of(key), offset, size));
    return std::optional(std::move(range));
  }

  Result<std::optional<std::uint64_t>> size(std::string_view key) override {
    BRAID_TRY(check_key(key));
    const auto info = files_.stat(path_of(key));
    if (is_absent(info) || (info && info->is_directory)) return std::nullopt;
    if (!info) return info.error();
    if (info->is_special)
      return Error(ErrorCode::corrupt, fmt::format("{} is not a regular file", path_of(key)));
    return info->size_bytes;
  }

  Result<std::vector<ObjectInfo>> list(const Listing& listing) override {
    BRAID_TRY(check_prefix(listing.prefix));
    std::vector<ObjectInfo> found;
    std::vector<ObjectInfo> pending{{listing.prefix, 0}};
    while (!pending.empty() && found.size() < listing.count_max) {
      ObjectInfo next = std::move(pending.back());
      pending.pop_back();
      const bool is_after = next.key > listing.start_after;
      if (!next.key.empty() && !next.key.ends_with('/')) {
        if (!is_after) continue;
        const std::int64_t changed_ns =
            listing.with_fingerprints ? files_.changed_ns(path_of(next.key)) : 0;
        if (changed_ns != 0) next.fingerprint = std::to_string(changed_ns);
        found.push_back(std::move(next));
      } else if (is_after || listing.start_after.starts_with(next.key)) {
        BRAID_ASSIGN(const auto entries, children(next.key));
        pending.insert(pending.end(), entries.rbegin(), entries.rend());
      }
    }
    return found;
  }

  Status remove(std::string_view key) override {
    BRAID_ASSIGN(const auto existing, size(key));
    if (!existing) return Unit{};
    const env::Lock lock(mutex_);
    BRAID_ASSIGN(const auto held, lock_directory());
    const Status removed = files_.remove(path_of(key));
    if (!removed) return is_absent(removed) ? Status(Unit{}) : removed;
    std::string parent = env::parent_of(path_of(key));
    auto depth = std::ranges::count(key, '/');
    for (; depth > 0 && files_.remove_directory(parent); --depth) parent = env::parent_of(parent);
    return files_.sync_directory(parent);
  }

 private:
  std::string path_of(std::string_view key) const { return env::join(root_, key); }

  /// Null if the object is absent.
  Result<std::unique_ptr<env::File>> open(std::string_view key) {
    BRAID_ASSIGN(const auto existing, size(key));
    if (!existing) return nullptr;
    auto file = files_.open(path_of(key), env::OpenMode::kRead);
    if (is_absent(file)) return nullptr;
    return file;
  }

  /// Sorted. The key of a directory ends with '/'.
  Result<std::vector<ObjectInfo>> children(const std::string& prefix) {
    std::vector<ObjectInfo> entries;
    const auto names =
        files_.list(prefix.empty() ? root_ : path_of(prefix.substr(0, prefix.size() - 1)));
    if (is_absent(names)) return entries;
    if (!names) return names.error();
    for (const std::string& name : *names) {
      if (prefix.empty() && (name.starts_with('~') || name == "lost+found")) continue;
      const auto info = files_.stat(path_of(prefix + name));
      if (is_absent(info)) continue;
      if (!info) return info.error();
      entries.push_back(
          {fmt::format("{}{}{}", prefix, name, info->is_directory ? "/" : ""), info->size_bytes});
    }
    std::ranges::sort(entries, {}, &ObjectInfo::key);
    return entries;
  }

  Result<std::unique_ptr<env::FileLock>> lock_directory() {
    std::unique_ptr<env::FileLock> held;
    const auto attempt = [&]() -> Status {
      BRAID_ASSIGN(held, files_.try_lock(path_of("~lock"), ""));
      return Unit{};
    };
    BRAID_TRY(Retry(kLockPolicy, Effect::kRead).run(attempt));
    return held;
  }

  Result<bool> write(std::string_view key, std::string_view bytes, bool replaces) {
    BRAID_TRY(check_key(key));
    const std::string temporary = path_of(fmt::format("~{:016x}", random_.u64()));
    BRAID_ASSIGN(const auto file, files_.open(temporary, env::OpenMode::kCreateNew));
    Status filled = file->write_at(0, bytes);
    if (filled) filled = file->sync();
    Result<bool> written = filled ? publish(temporary, key, replaces) : filled.error();
    if (!written || !*written) std::ignore = files_.remove(temporary);
    return written;
  }

  Result<bool> publish(const std::string& temporary, std::string_view key, bool replaces) {
    const env::Lock lock(mutex_);
    BRAID_ASSIGN(const auto held, lock_directory());
    for (std::size_t i = 0; i < key.size(); ++i)
      if (key[i] == '/') BRAID_TRY(create_durable_directory(files_, path_of(key.substr(0, i))));
    BRAID_ASSIGN(const auto existing, size(key));
    const bool writes = replaces || !existing;
    if (writes) BRAID_TRY(files_.rename(temporary, path_of(key)));
    BRAID_TRY(files_.sync_directory(env::parent_of(path_of(key))));
    return writes;
  }

  env::FileSystem& files_;
  env::Random& random_;
  const std::string root_;
  /// Threads queue here, so that only other handles have to retry the file lock.
  env::Mutex mutex_;
};

}  // namespace

Result<std::shared_ptr<ObjectStore>> open_directory(const env::Env& env, std::string_view path,
                                                    Creation creation) {
  if (path.empty() || path.find("://") != std::string_view::npos) {
    return Error(ErrorCode::bad_request,
                 fmt::format("'{}' is not a directory, an s3:// URL or a postgresql:// URL",
                             printable(path)));
  }
  while (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  if (const auto info = env.files.stat(path); info && !info->is_directory)
    return Error(ErrorCode::bad_request, fmt::format("{} is not a directory", path));
  if (creation == Creation::kCreate) BRAID_TRY(create_with_parents(env.files, std::string(path)));
  return std::make_shared<DirectoryStore>(env, std::string(path));
}

}  // namespace braid::store
