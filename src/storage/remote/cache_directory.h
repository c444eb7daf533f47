// SPDX-License-Identifier: Apache-2.0
// The local directory of one handle of a shared graph. It holds only copies and derived data, and
// the next handle on this machine reuses it. Threads: values.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "base/env/env.h"
#include "braid/graph_types.h"

namespace braid::shared {

/// Fills the unset members from the environment and the defaults, and checks their ranges.
Result<StorageOptions> with_defaults(StorageOptions options);

inline constexpr std::string_view kCacheLockName = "LOCK";

struct CacheDirectory {
  /// The parent of all directories for this graph.
  std::string graph_path;
  std::string path;
  /// Stays the same as long as the directory exists.
  Ulid id;
  std::unique_ptr<env::FileLock> lock;
};

/// Takes the first directory below `root` for this graph that no other handle uses.
Result<CacheDirectory> lock_cache_directory(const env::Env& env, const std::string& root,
                                            const Ulid& storage);

Status create_directories(env::FileSystem& files, const std::string& path);

}  // namespace braid::shared
