// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/backup_store.h"

#include <algorithm>
#include <utility>

#include "base/env/permissions.h"
#include "base/util/references.h"
#include "engine/admin/transfer/checked_objects.h"
#include "storage/remote/store/back_ends.h"
#include "storage/remote/store/stores.h"

namespace braid::engine::transfer {

Result<BackupStore> BackupStore::connect(std::string_view location) {
  if (store::kind_of(location) == store::LocationKind::kPostgres)
    return Error(ErrorCode::unsupported, "backups are stored in a directory or at an s3:// URL");
  BRAID_ASSIGN(const auto stores,
               store::connect(env::real_env(), location, store::Creation::kNone));
  BackupStore backups;
  backups.location_ = location;
  backups.objects_ = stores.objects;
  BRAID_TRY(backups.refresh());
  return backups;
}

Result<BackupStore> BackupStore::open(std::string_view location) {
  BRAID_ASSIGN(BackupStore backups, connect(location));
  if (backups.newest() > 0) return backups;
  return Error(ErrorCode::not_found,
               "there is no completed backup at " + store::printable(location))
      .with("remedy", "specify a destination of \"<@backup>\"; for a graph, use \"<@copy>\""_refs);
}

Result<BackupStore> BackupStore::open_to_add(std::string_view location,
                                             const std::string& original) {
  BRAID_ASSIGN(BackupStore backups, connect(location));
  const bool is_new = backups.newest() == 0;
  if (is_new) BRAID_TRY(backups.check_unused());
  if (store::kind_of(location) == store::LocationKind::kDirectory) {
    env::Env& machine = env::real_env();
    const std::string path(location.substr(0, location.find_last_not_of('/') + 1));
    const bool is_absent = env::leads_nowhere(machine.files, path);
    if (is_absent)
      BRAID_TRY(store::open_directory(machine, env::parent_of(path), store::Creation::kCreate));
    BRAID_TRY(env::prepare_directory_for_copy(original, path));
    if (is_absent) BRAID_TRY(machine.files.sync_directory(env::parent_of(path)));
  }
  if (is_new) BRAID_TRY(store::connect(env::real_env(), location, store::Creation::kCreate));
  BRAID_TRY(backups.lock_directory());
  return backups;
}

Status BackupStore::check_unused() const {
  constexpr std::size_t kKeysChecked = 1'000;
  if (store::kind_of(location_) == store::LocationKind::kDirectory) {
    env::Env& machine = env::real_env();
    std::string created = location_;  // the first directory that does not exist yet
    while (env::parent_of(created) != created &&
           env::leads_nowhere(machine.files, env::parent_of(created)))
      created = env::parent_of(created);
    BRAID_TRY(backend::GraphDirectory(machine, created).refuse_inside_graph());
  }
  BRAID_ASSIGN(const auto found, objects_->list({.count_max = kKeysChecked}));
  for (const store::ObjectInfo& object : found) {
    if (backup_of_key(object.key) || object.key.starts_with("probe/") ||
        object.key == kCheckedObjectsKey)
      continue;
    return Error(ErrorCode::already_exists,
                 store::printable(location_) + " is not empty and holds no backup")
        .with("entry", object.key)
        .with("remedy", "choose an empty directory or prefix");
  }
  return Unit{};
}

Status BackupStore::refresh() {
  BRAID_ASSIGN(const auto found, objects_->list({.prefix = "manifests/"}));
  numbers_.clear();
  for (const store::ObjectInfo& object : found) {
    if (const auto number = backup_of_key(object.key)) numbers_.push_back(*number);
  }
  std::ranges::sort(numbers_);
  return Unit{};
}

Status BackupStore::lock_directory() {
  if (store::kind_of(location_) != store::LocationKind::kDirectory) return Unit{};
  env::FileSystem& files = env::real_env().files;
  BRAID_ASSIGN(lock_, files.try_lock(env::join(location_, "~backup"), "another backup"));
  BRAID_ASSIGN(const auto names, files.list(location_));
  constexpr std::size_t kTemporaryNameSize = 17;
  for (const std::string& name : names) {
    if (name.size() == kTemporaryNameSize && name.starts_with('~') &&
        name.find_last_not_of("0123456789abcdef") == 0)
      BRAID_TRY(files.remove(env::join(location_, name)));
  }
  return Unit{};
}

Error BackupStore::damaged(const std::string& key, std::string message) const {
  return Error(ErrorCode::corrupt, std::move(message))
      .with("file", env::join(store::printable(location_), key))
      .with("remedy",
            "make a new backup with <full>, restore another one with <backup>, or restore what is "
            "intact with <skip_damaged>; \"<@backups check>\" lists the damage"_refs);
}

Error BackupStore::partial(const BackupManifest& backup) const {
  return Error(ErrorCode::corrupt, "the backup is partial")
      .with("file", env::join(store::printable(location_), manifest_key(backup.number)))
      .with("backup", backup.number)
      .with("omitted", backup.omitted.front())
      .with("remedy", "restore a whole backup with <backup>, or this one with <skip_damaged>"_refs);
}

Result<BackupManifest> BackupStore::read_manifest(std::uint64_t number) const {
  const std::string key = manifest_key(number);
  BRAID_ASSIGN(const auto bytes, objects_->get(key));
  if (!bytes) return damaged(key, "a backup manifest is missing");
  auto backup = decode_backup_manifest(*bytes);
  if (!backup && is_damage(backup.error())) return damaged(key, backup.error().message());
  if (backup && backup->number != number) return damaged(key, "a backup manifest was renamed");
  return backup;
}

Result<std::string> BackupStore::read(const ObjectRef& object) const {
  BRAID_ASSIGN(auto bytes, objects_->get(object.key()));
  if (!bytes) return damaged(object.key(), "an object of the backup is missing");
  if (base::sha256(*bytes) != object.digest)
    return damaged(object.key(), "an object of the backup does not match its digest");
  return *std::move(bytes);
}

}  // namespace braid::engine::transfer
