// SPDX-License-Identifier: Apache-2.0
// The files of one projection, in GRAPH/projections/NAME/. A file appears atomically and is never
// modified, so readers need no lock. The directories are created with the first file.
// Threads: any; one writer at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/failpoints.h"
#include "txn/history/store.h"

namespace braid::projection {

/// What an open graph gives to its projections. The referenced objects outlive them.
struct Host {
  const history::Store& store;
  env::FileSystem& files;
  /// GRAPH/projections.
  std::string directory;
  env::Failpoints& failpoints;
  /// The last position in the log now, including records that a reader cannot see yet.
  std::function<Result<Position>()> log_end;
};

/// An optional projection is enabled while the file GRAPH/projections/NAME.enabled exists.
inline constexpr std::string_view kEnabledSuffix = ".enabled";

/// The sorted names in a directory; none if it does not exist.
Result<std::vector<std::string>> names_in(env::FileSystem& files, std::string_view directory);

class Folder {
 public:
  Folder(const Host& owner, std::string_view projection)
      : host_(owner), name_(projection), path_(env::join(owner.directory, projection)) {}

  const Host& host() const { return host_; }
  std::string_view name() const { return name_; }
  std::string path_of(std::string_view file) const { return env::join(path_, file); }

  /// Includes unfinished files, whose names end in ".new".
  Result<std::vector<std::string>> list() const;
  /// Null if the file does not exist. The mapping stays valid after the file is deleted.
  Result<std::shared_ptr<const env::MappedFile>> map(std::string_view file) const;
  Result<std::uint64_t> size_bytes() const;
  /// Adds the projection, the file and the remedy to an error about the content of a file.
  Error unusable(std::string_view file, const Error& cause) const;

  /// Creates or replaces a file atomically and durably.
  Status put(std::string_view file, std::string_view bytes) const;
  /// Deletes every file that is not listed.
  Status keep_only(std::vector<std::string> files) const;
  /// Deletes all files and the folder.
  Status clear() const;
  Status set_enabled(bool is_enabled) const;

 private:
  Status refuse_links() const;
  Status create(const std::string& directory) const;

  Host host_;
  std::string name_;
  std::string path_;
};

}  // namespace braid::projection
