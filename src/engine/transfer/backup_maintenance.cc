// SPDX-License-Identifier: Apache-2.0
// list_backups(), check_backups() and prune_backups()
#include <cstddef>
#include <set>
#include <string>

#include "braid/backup.h"
#include "engine/guarded.h"
#include "engine/transfer/backup_store.h"

namespace braid {
namespace engine::transfer {
namespace {

Status check_backup(const BackupStore& backups, std::uint64_t number, std::set<std::string>& seen,
                    BackupCheck& report) {
  const auto note = [&](const Error& error) -> Status {
    if (!is_damage(error)) return error;
    report.findings.push_back(error.with("backup", number));
    return Unit{};
  };
  report.backups += 1;
  const auto backup = backups.read_manifest(number);
  if (!backup) return note(backup.error());
  for (const auto& [key, object] : backup->objects()) {
    if (!seen.insert(key).second) continue;
    report.objects += 1;
    report.bytes += object.size_bytes;
    if (const auto bytes = backups.read(object); !bytes) BRAID_TRY(note(bytes.error()));
  }
  return Unit{};
}

/// Returns how many of the oldest backups expire, and adds the objects of the others to `needed`.
Result<std::size_t> count_expired(const BackupStore& backups, const PruneOptions& options,
                                  std::set<std::string>& needed) {
  const std::vector<std::uint64_t>& numbers = backups.numbers();
  const std::uint64_t count_min =
      options.keep_backups.value_or(options.older_than_ms ? 1 : numbers.size());
  const std::int64_t now_ms = env::real_env().clock.now_ms();
  for (std::size_t left = numbers.size(); left > 0; --left) {
    const bool has_enough = numbers.size() - left >= count_min;
    if (has_enough && !options.older_than_ms) return left;
    BRAID_ASSIGN(const BackupManifest backup, backups.read_manifest(numbers[left - 1]));
    if (has_enough && backup.taken_ms <= now_ms - *options.older_than_ms) return left;
    for (const auto& [key, object] : backup.objects()) needed.insert(key);
  }
  return std::size_t{0};
}

Result<PruneReport> prune_location(std::string_view location, const PruneOptions& options) {
  if (options.keep_backups == 0U || options.older_than_ms.value_or(0) < 0)
    return Error(ErrorCode::bad_request, "keep at least one backup, and use no negative age");
  BRAID_ASSIGN(BackupStore backups, BackupStore::open(location));
  std::set<std::string> needed;
  PruneReport report;
  BRAID_ASSIGN(report.backups_removed, count_expired(backups, options, needed));
  BRAID_ASSIGN(const auto listed, backups.objects().list({.prefix = "data/"}));
  std::vector<store::ObjectInfo> unused;
  for (const store::ObjectInfo& object : listed) {
    const auto writer = backup_of_key(object.key);
    if (needed.erase(object.key) == 0 && writer && *writer <= backups.newest())
      unused.push_back(object);
  }
  if (!needed.empty())
    return backups.damaged(*needed.begin(), "a backup that would be kept lacks an object");
  for (std::size_t i = 0; i < report.backups_removed; ++i)
    BRAID_TRY(backups.objects().remove(manifest_key(backups.numbers()[i])));
  for (const store::ObjectInfo& object : unused) {
    BRAID_TRY(backups.objects().remove(object.key));
    report.objects_removed += 1;
    report.bytes_removed += object.size_bytes;
  }
  return report;
}

}  // namespace
}  // namespace engine::transfer

Result<std::vector<BackupInfo>> list_backups(std::string_view location) {
  return engine::guarded([&]() -> Result<std::vector<BackupInfo>> {
    BRAID_ASSIGN(const auto backups, engine::transfer::BackupStore::open(location));
    std::vector<BackupInfo> all;
    for (const std::uint64_t number : backups.numbers()) {
      BRAID_ASSIGN(const auto backup, backups.read_manifest(number));
      all.push_back(backup.info());
    }
    return all;
  });
}

Result<BackupCheck> check_backups(std::string_view location) {
  return engine::guarded([&]() -> Result<BackupCheck> {
    BRAID_ASSIGN(const auto backups, engine::transfer::BackupStore::open(location));
    BackupCheck report;
    std::set<std::string> seen;
    for (std::size_t left = backups.numbers().size(); left > 0; --left)
      BRAID_TRY(engine::transfer::check_backup(backups, backups.numbers()[left - 1], seen, report));
    return report;
  });
}

Result<PruneReport> prune_backups(std::string_view location, const PruneOptions& options) {
  return engine::guarded([&] { return engine::transfer::prune_location(location, options); });
}

}  // namespace braid
