// SPDX-License-Identifier: Apache-2.0
// The files of a graph in the object store, by their paths within a graph directory.
//
// Blob chunks are named by their content, so a deposed writer that is about to delete an unused
// chunk could destroy one that its successor has begun to use. Their keys therefore end with the
// number of takeovers: a writer reuses only chunks with its own number, and deletes none with a
// higher one.
// Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/env/clock.h"
#include "base/env/mutex.h"
#include "storage/remote/store/object_store.h"

namespace braid::shared {

using FileSizes = std::map<std::string, std::uint64_t>;

class RemoteFiles {
 public:
  RemoteFiles(store::ObjectStore& objects, const env::Clock& clock, std::uint64_t takeover_count,
              bool is_writer)
      : objects_(objects), clock_(clock), takeover_count_(takeover_count), is_writer_(is_writer) {}

  Status put(const std::string& name, std::string_view bytes);
  Result<bool> download(const std::string& name, env::File& to);
  /// Requires: it is no blob chunk.
  Result<std::optional<store::ObjectRange>> get_range(const std::string& name, std::uint64_t offset,
                                                      std::uint64_t size) {
    return objects_.get_range(name, offset, size);
  }
  Result<std::optional<std::uint64_t>> size(const std::string& name);
  bool is_reusable(const std::string& name);
  Status remove(const std::string& name);
  /// The objects that remove() would delete for these sorted names, all in one top folder.
  Result<std::vector<store::ObjectInfo>> objects_of(std::span<const std::string> names);
  /// Deletes what objects_of() has returned.
  Status remove_objects(const std::vector<store::ObjectInfo>& objects);
  /// All files in `objects/` and `archive/` by name, with their fingerprints.
  Result<std::map<std::string, store::ObjectInfo>> inventory();
  /// The files at any depth below `folder`, which ends with '/'. Listing a folder of `objects/`
  /// also answers the listings of its subfolders for a moment.
  Result<FileSizes> list(const std::string& folder);

 private:
  struct Index {
    env::Mutex mutex;  // held while the listing is fetched, so that no change is missed
    std::string folder BRAID_GUARDED_BY(mutex);
    FileSizes files BRAID_GUARDED_BY(mutex);
    std::int64_t expires_ns BRAID_GUARDED_BY(mutex) = 0;
  };

  std::string key_of(const std::string& name) const;
  Result<std::vector<store::ObjectInfo>> copies_of_chunk(const std::string& name);
  Result<FileSizes> fetch_listing(const std::string& folder);
  Result<FileSizes> projection_files(const std::string& prefix);
  void note_change(const std::string& name, std::optional<std::uint64_t> size_bytes);

  store::ObjectStore& objects_;
  const env::Clock& clock_;
  const std::uint64_t takeover_count_;
  const bool is_writer_;
  Index last_folder_;
  /// Projections are derived, so a reader may see them late.
  Index projections_;
};

}  // namespace braid::shared
