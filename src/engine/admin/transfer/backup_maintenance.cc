// SPDX-License-Identifier: Apache-2.0
// list_backups(), check_backups() and prune_backups()
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "base/util/references.h"
#include "braid/backup.h"
#include "engine/admin/transfer/backup_store.h"
#include "engine/admin/transfer/checked_objects.h"
#include "engine/core/guarded.h"
#include "txn/write/retention_pause.h"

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
  if (backup->is_partial() && number == backups.newest())
    report.findings.push_back(backups.partial(*backup));
  for (const auto& [key, object] : backup->objects()) {
    if (!seen.insert(key).second) continue;
    report.objects += 1;
    report.bytes += object.size_bytes;
    if (const auto bytes = backups.read(object); !bytes) BRAID_TRY(note(bytes.error()));
  }
  return Unit{};
}

/// What a prune keeps.
struct KeptBackups {
  /// How many of the oldest backups expire.
  std::size_t expired_count = 0;
  std::set<std::string> keys;
  /// The objects of the whole backups.
  std::map<std::string, ObjectRef> whole;
};

Result<KeptBackups> select_kept(const BackupStore& backups, const PruneOptions& options) {
  const std::vector<std::uint64_t>& numbers = backups.numbers();
  const std::uint64_t count_min =
      options.keep_backups.value_or(options.older_than_ms ? 1 : numbers.size());
  std::int64_t now_ms = env::real_env().clock.now_ms();
  bool is_settled = false;
  KeptBackups kept{numbers.size(), {}, {}};
  for (std::uint64_t whole_count = 0; kept.expired_count > 0; --kept.expired_count) {
    const bool has_enough = whole_count >= count_min;
    if (has_enough && !options.older_than_ms) break;
    BRAID_ASSIGN(const BackupManifest backup,
                 backups.read_manifest(numbers[kept.expired_count - 1]));
    if (!is_settled && !backup.is_partial() && backup.taken_ms <= now_ms - write::kSettledAgeMs) {
      is_settled = true;
      now_ms =
          write::time_before_pause_ms(now_ms, backup.taken_ms, options.older_than_ms.value_or(0));
    }
    // The time of a partial backup is that of its last record, which may be much older.
    if (has_enough && !backup.is_partial() && backup.taken_ms <= now_ms - *options.older_than_ms)
      break;
    auto objects = backup.objects();
    for (const auto& [key, object] : objects) kept.keys.insert(key);
    if (backup.is_partial()) continue;
    kept.whole.merge(objects);
    whole_count += 1;
  }
  return kept;
}

Error not_pruned(const Error& cause) {
  const std::string* const file = cause.detail("file");
  if (!is_damage(cause) || file == nullptr) return cause;
  return Error(cause.code(), "nothing was deleted, because a backup that would remain is damaged")
      .with("file", *file)
      .with("cause", cause.message())
      .with(
          "remedy",
          "make a new backup, then keep only backups that \"<@backups check>\" finds intact"_refs);
}

Result<PruneReport> prune_location(std::string_view location, const PruneOptions& options) {
  if (options.keep_backups == 0U || options.older_than_ms.value_or(0) < 0)
    return Error(ErrorCode::bad_request, "keep at least one backup, and use no negative age");
  BRAID_ASSIGN(BackupStore backups, BackupStore::open(location));
  const auto kept = select_kept(backups, options);
  if (!kept) return not_pruned(kept.error());
  for (const auto& [key, object] : kept->whole) {
    const auto bytes = backups.read(object);
    if (bytes) continue;
    // The store may not show the damage, so the next backup must read the objects that it shares.
    if (is_damage(bytes.error())) std::ignore = backups.objects().remove(kCheckedObjectsKey);
    return not_pruned(bytes.error());
  }
  PruneReport report{kept->expired_count};
  BRAID_ASSIGN(const auto listed, backups.objects().list({.prefix = "data/"}));
  std::vector<std::string> unused;
  for (const store::ObjectInfo& object : listed) {
    const auto writer = backup_of_key(object.key);
    if (kept->keys.contains(object.key) || !writer || *writer > backups.newest()) continue;
    unused.push_back(object.key);
    report.objects_removed += 1;
    report.bytes_removed += object.size_bytes;
  }
  for (std::size_t i = 0; i < report.backups_removed; ++i)
    BRAID_TRY(backups.objects().remove(manifest_key(backups.numbers()[i])));
  BRAID_TRY(backups.objects().remove_all(unused));
  return report;
}

}  // namespace
}  // namespace engine::transfer

Result<std::vector<BackupInfo>> list_backups(std::string_view location) {
  std::vector<Error> skipped;
  auto all = list_backups(location, skipped);
  if (!skipped.empty()) return skipped.front();
  return all;
}

Result<std::vector<BackupInfo>> list_backups(std::string_view location,
                                             std::vector<Error>& skipped) {
  return engine::guarded([&]() -> Result<std::vector<BackupInfo>> {
    BRAID_ASSIGN(const auto backups, engine::transfer::BackupStore::open(location));
    std::vector<BackupInfo> all;
    for (const std::uint64_t number : backups.numbers()) {
      const auto backup = backups.read_manifest(number);
      if (backup) {
        all.push_back(backup->info());
      } else if (engine::transfer::is_damage(backup.error())) {
        skipped.push_back(backup.error().with("backup", number));
      } else {
        return backup.error();
      }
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
