// SPDX-License-Identifier: Apache-2.0
// A location that holds the backups of one graph.
//
// Backups and pruning need no lock against each other. Backup n refers only to objects of the last
// whole backup and to its own, which have n in their keys. Pruning keeps the newest whole backup
// that it sees, the partial ones after it, and every object with a higher number.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/admin/transfer/backup_format.h"
#include "storage/remote/store/object_store.h"

namespace braid::engine::transfer {

class BackupStore {
 public:
  /// Changes nothing. `not_found` if there is no backup.
  static Result<BackupStore> open(std::string_view location);
  /// `already_exists` if the location holds something else. A directory becomes no more open than
  /// `original`, which is that of the graph.
  static Result<BackupStore> open_to_add(std::string_view location, const std::string& original);

  const std::string& location() const { return location_; }
  store::ObjectStore& objects() const { return *objects_; }
  /// Of the backups that existed at the last refresh(), ascending.
  const std::vector<std::uint64_t>& numbers() const { return numbers_; }
  std::uint64_t newest() const { return numbers_.empty() ? 0 : numbers_.back(); }
  Status refresh();

  /// These fail with `corrupt` {file} if the object is missing or altered.
  Result<BackupManifest> read_manifest(std::uint64_t number) const;
  Result<std::string> read(const ObjectRef& object) const;
  Error damaged(const std::string& key, std::string message) const;
  /// `corrupt` {backup, omitted}.
  Error partial(const BackupManifest& backup) const;

 private:
  static Result<BackupStore> connect(std::string_view location);
  Status check_unused() const;
  /// In a directory: keeps other backups out, and deletes the temporary files of interrupted ones.
  /// `locked` if one is running.
  Status lock_directory();

  std::string location_;
  std::shared_ptr<store::ObjectStore> objects_;
  std::vector<std::uint64_t> numbers_;
  std::unique_ptr<env::FileLock> lock_;
};

}  // namespace braid::engine::transfer
