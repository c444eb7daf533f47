// SPDX-License-Identifier: Apache-2.0
// A backup as the source of a new graph.
// Threads: one.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/admin/transfer/backup_store.h"

namespace braid::engine::transfer {

/// The copies of each file in any number of backups, newest first.
using StoredFiles = std::map<std::string, std::vector<StoredFile>>;

inline void add_files(StoredFiles& all, const BackupManifest& backup) {
  for (const auto& [path, file] : backup.files) {
    std::vector<StoredFile>& copies = all[path];
    if (copies.empty() || copies.back().digest != file.digest ||
        !std::ranges::equal(copies.back().parts, file.parts, {}, &ObjectRef::backup,
                            &ObjectRef::backup))
      copies.push_back(file);
  }
}

/// The records of one backup, with the files of any.
class BackupSource final : public Source {
 public:
  /// With `skipped`, each file is read before it counts as present, and damage is added there.
  BackupSource(const BackupStore& backups, const BackupManifest& backup, const StoredFiles& files,
               std::vector<Error>* skipped = nullptr)
      : backups_(backups), backup_(backup), files_(files), skipped_(skipped) {}

  const Origin& origin() const override { return backup_.origin; }
  const std::string& original() const override { return backups_.location(); }

  /// From now on, these records replace the stored ones from their first position on.
  void end_with(std::vector<log::Record> records) { added_ = std::move(records); }

  Status read_records(Position last, const log::RecordVisitor& visit) override {
    if (added_.empty()) return read_stored_records(last, visit);
    BRAID_TRY(read_stored_records(std::min(last, {added_.front().position.value - 1}), visit));
    for (const log::Record& record : added_) {
      if (record.position <= last) BRAID_TRY(visit(record));
    }
    return Unit{};
  }

  Status read_stored_records(Position last, const log::RecordVisitor& visit) const {
    log::LogTail before = origin().start();
    for (const StoredRecords& stored : backup_.records) {
      if (before.last >= last) break;
      BRAID_ASSIGN(const std::string bytes, backups_.read(stored.object));
      BRAID_ASSIGN(const auto records, decode_stored_records(bytes, before));
      if (records.empty() || records.back().hash != stored.end.hash ||
          records.back().position != stored.end.last)
        return backups_.damaged(stored.object.key(), "log records break the hash chain");
      for (const log::Record& record : records) {
        if (record.position <= last) BRAID_TRY(visit(record));
      }
      before = stored.end;
    }
    return Unit{};
  }

  Status read_stored(const DataFile& file, const ByteSink& sink) override {
    BRAID_ASSIGN(const StoredFile* const stored, find(file));
    return read_copy(file, *stored, sink);
  }

  Result<bool> has(const DataFile& file) override {
    if (skipped_ == nullptr) return files_.contains(file.first);
    const Status read =
        file.first.ends_with(".keys") ? read_file(file, discard) : as_status(find(file));
    if (!read && !is_damage(read.error())) return read.error();
    return read.ok();
  }

  Result<std::vector<base::Digest>> chunks_of(const DataFile& file) override {
    const auto found = files_.find(file.first);
    if (found != files_.end()) return found->second.front().chunks;
    if (file.first.ends_with(".keys")) return std::vector<base::Digest>();
    return lacks(file);
  }

 private:
  static Status discard(std::string_view /*piece*/) { return Unit{}; }
  static Status as_status(const Result<const StoredFile*>& found) {
    return found ? Status(Unit{}) : found.error();
  }

  Error lacks(const DataFile& file) const {
    return backups_.damaged(manifest_key(backup_.number), "the backup lacks " + file.first);
  }

  Status read_copy(const DataFile& file, const StoredFile& stored, const ByteSink& sink) const {
    base::Sha256 sum;
    for (const ObjectRef& part : stored.parts) {
      BRAID_ASSIGN(const std::string bytes, backups_.read(part));
      sum.update(bytes);
      BRAID_TRY(sink(bytes));
    }
    return check_file_digest(file, sum.finish());
  }

  Result<const StoredFile*> find(const DataFile& file) {
    const auto found = files_.find(file.first);
    if (found == files_.end()) return lacks(file);
    if (skipped_ == nullptr) return &found->second.front();
    const auto [intact, is_new] = intact_.try_emplace(file.first, nullptr);
    for (const StoredFile& copy : found->second) {
      if (!is_new || intact->second != nullptr) break;
      if (copy.digest != file.second) continue;
      const Status read = read_copy(file, copy, discard);
      if (read) {
        intact->second = &copy;
      } else if (is_damage(read.error())) {
        add_once(*skipped_, read.error().with("holds", file.first));
      } else {
        return read.error();
      }
    }
    if (intact->second == nullptr) return lacks(file);
    return intact->second;
  }

  const BackupStore& backups_;
  const BackupManifest& backup_;
  const StoredFiles& files_;
  std::vector<Error>* const skipped_;
  std::vector<log::Record> added_;
  /// Null if no copy is intact.
  std::map<std::string, const StoredFile*> intact_;
};

}  // namespace braid::engine::transfer
