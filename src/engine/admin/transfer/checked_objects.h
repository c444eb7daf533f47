// SPDX-License-Identifier: Apache-2.0
// Remembers in a backup location which objects were found intact, so that the next backup reads
// only those that the store shows to have changed (docs/formats/backup.md). Without these notes,
// or if they are damaged, a backup reads every object that it shares.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "engine/admin/transfer/backup_format.h"
#include "storage/remote/store/object_store.h"

namespace braid::engine::transfer {

inline constexpr std::string_view kCheckedObjectsKey = "checked";

class CheckedObjects {
 public:
  /// `objects` outlives it.
  explicit CheckedObjects(store::ObjectStore& objects) : objects_(objects) {}

  /// Call it before any object is read. The objects of a small backup are all read again.
  Status load(const BackupManifest& previous);
  bool is_unchanged(const ObjectRef& object) const;
  /// Requires: each object of the backup is unchanged, or was read or written after load().
  Status save(const BackupManifest& backup);

 private:
  Result<std::map<std::string, store::ObjectInfo>> list_objects() const;

  store::ObjectStore& objects_;
  /// The store's listing at load().
  std::map<std::string, store::ObjectInfo> listed_;
  std::set<std::uint64_t> notes_;
};

}  // namespace braid::engine::transfer
