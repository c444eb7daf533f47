// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/cache_directory.h"

#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/env/permissions.h"
#include "storage/remote/store/requests.h"

namespace braid::shared {
namespace {

constexpr std::uint64_t kLeaseMsMin = 100;
constexpr std::uint64_t kLeaseMsMax = 3'600'000;

Result<std::uint64_t> number_in(const std::string& name, const std::string& text, std::uint64_t low,
                                std::uint64_t high) {
  std::uint64_t number = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
  if (parsed.ptr == text.data() + text.size() && number >= low && number <= high) return number;
  return Error(ErrorCode::bad_request,
               fmt::format("{} must be a whole number from {} to {}", name, low, high))
      .with("value", text);
}

Result<std::uint64_t> setting(const std::string& name, std::uint64_t fallback, std::uint64_t low,
                              std::uint64_t high) {
  const std::string text = store::setting(name);
  if (text.empty()) return fallback;
  return number_in(name, text, low, high);
}

Result<std::string> default_cache_root() {
  for (const auto& [name, suffix] : {std::pair{"BRAID_CACHE_DIR", ""},
                                     {"XDG_CACHE_HOME", "/braid"},
                                     {"HOME", "/.cache/braid"}}) {
    if (const std::string value = store::setting(name); !value.empty()) return value + suffix;
  }
  return Error(ErrorCode::bad_request, "a graph in S3 or PostgreSQL needs a local cache directory")
      .with("remedy", "set BRAID_CACHE_DIR");
}

Result<Ulid> cache_id_of(const env::Env& env, const std::string& directory) {
  const std::string path = env::join(directory, "ID");
  if (const auto text = env::read_file(env.files, path, 64)) {
    if (const auto id = Ulid::parse(*text)) return *id;
  }
  const Ulid id = env::make_ulid(env.clock, env.random);
  BRAID_TRY(env::replace_file(env.files, path, id.to_string()));
  return id;
}

Result<CacheDirectory> lock_first_free(const env::Env& env, const std::string& graph_path) {
  CacheDirectory directory;
  BRAID_TRY(create_directories(env.files, graph_path));
  // Other users of this machine may have no access to the back end.
  env::make_directory_private(graph_path);
  BRAID_ASSIGN(directory.graph_path, env.files.canonical(graph_path));
  for (std::uint64_t number = 0; directory.lock == nullptr; ++number) {
    directory.path = env::join(directory.graph_path, std::to_string(number));
    BRAID_TRY(env::ensure_directory(env.files, directory.path));
    auto lock = env.files.try_lock(env::join(directory.path, kCacheLockName), "braid");
    if (!lock && lock.error().code() != ErrorCode::locked) return lock.error();
    if (lock) directory.lock = *std::move(lock);
  }
  BRAID_ASSIGN(directory.id, cache_id_of(env, directory.path));
  return directory;
}

}  // namespace

Result<StorageOptions> with_defaults(StorageOptions options) {
  if (options.cache_directory.empty()) {
    BRAID_ASSIGN(options.cache_directory, default_cache_root());
  }
  if (options.cache_bytes_max == 0) {
    BRAID_ASSIGN(const std::uint64_t mib, setting("BRAID_CACHE_MIB", 4096, 1, 1'000'000'000));
    options.cache_bytes_max = mib << 20U;
  }
  BRAID_ASSIGN(const std::uint64_t lease_ms,
               options.lease_ms == 0 ? setting("BRAID_LEASE_MS", 3'000, kLeaseMsMin, kLeaseMsMax)
                                     : number_in("lease_ms", std::to_string(options.lease_ms),
                                                 kLeaseMsMin, kLeaseMsMax));
  options.lease_ms = static_cast<std::uint32_t>(lease_ms);
  return options;
}

Result<CacheDirectory> lock_cache_directory(const env::Env& env, const std::string& root,
                                            const Ulid& storage) {
  auto directory = lock_first_free(env, env::join(root, storage.to_string()));
  if (directory) return directory;
  const ErrorCode code = directory.error().code();
  return Error(code == ErrorCode::no_space ? code : ErrorCode::permission,
               fmt::format("the cache directory {} cannot be used", root))
      .with("cause", directory.error().message())
      .with("remedy", "set BRAID_CACHE_DIR to a writable local directory");
}

Status create_directories(env::FileSystem& files, const std::string& path) {
  Status created = env::ensure_directory(files, path);
  const std::string parent = env::parent_of(path);
  if (created || created.error().code() != ErrorCode::not_found || parent == path) return created;
  BRAID_TRY(create_directories(files, parent));
  return env::ensure_directory(files, path);
}

}  // namespace braid::shared
