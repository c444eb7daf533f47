// SPDX-License-Identifier: Apache-2.0
// backup_graph()
#include "braid/backup.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/value/fields.h"
#include "engine/admin/transfer/backup_store.h"
#include "engine/admin/transfer/checked_objects.h"
#include "engine/admin/transfer/graph_source.h"
#include "engine/core/graph_core.h"
#include "txn/write/progress_counter.h"

namespace braid {
namespace engine::transfer {
namespace {

Status add_blob_files(std::string_view body, FileSet& files) {
  BRAID_ASSIGN(const commit::DomainSection section, commit::decode_domain_section(body));
  if (section.domain != "blob") return Unit{};
  for (const commit::DomainEffect& operation : section.operations) {
    if (!operation.effect) continue;
    const auto* const stored = columnar::find_field_as<Blob>(*operation.effect, "manifest");
    if (stored == nullptr) continue;
    BRAID_ASSIGN(const auto decoded, table::decode_blob_manifest(stored->bytes));
    add_chunks(files, decoded.chunks);
  }
  return Unit{};
}

Status add_published_files(const log::Record& record, FileSet& files) {
  if (record.type == state::number_of(state::RecordType::intent_confirmed)) return Unit{};
  for (const log::Section& section : record.sections) {
    if (section.erased) continue;
    const auto tag = state::section_tag_of(section.tag);
    if (tag == state::SectionTag::domain) {
      BRAID_TRY(add_blob_files(section.body, files));
    } else if (tag == state::SectionTag::pins) {
      BRAID_ASSIGN(const auto pins, table::decode_pins(section.body));
      for (const table::Pin& pin : pins)
        files.merge(files_of({record.position, std::make_shared<const table::Pin>(pin)}));
    } else if (tag == state::SectionTag::folds) {
      BRAID_ASSIGN(const auto folds, table::decode_folds(section.body));
      for (const auto& fold : folds) {
        for (const table::PinnedFragment& pinned : fold->fragments) files.merge(files_of(pinned));
      }
    }
  }
  return Unit{};
}

/// A partial backup does not bind the history of later ones.
Status check_continues(const BackupManifest& previous, const Capture& capture) {
  const auto refused = [&](std::string message) {
    return Error(ErrorCode::precondition_failed, std::move(message))
        .with("graph", capture.core.graph().to_string())
        .with("remedy", "back up this graph to a new destination");
  };
  if (previous.origin.stamp.graph != capture.core.graph()) {
    return refused("the destination holds the backups of another graph")
        .with("expected", previous.origin.stamp.graph.to_string())
        .with("actual", capture.core.graph().to_string());
  }
  if (previous.is_partial()) return Unit{};
  const log::LogTail end = previous.end();
  if (end.last <= capture.point.position) {
    BRAID_ASSIGN(const log::Record record, log::read_one(capture.core.log(), end.last));
    if (record.hash == end.hash) return Unit{};
  }
  return refused("the history of the graph has diverged from the last backup, or is behind it")
      .with("backup", previous.number)
      .with("position", end.last.value);
}

class BackupWriter {
 public:
  BackupWriter(BackupStore& backups, Capture& capture, const BackupOptions& options)
      : backups_(backups),
        capture_(capture),
        options_(options),
        progress_(options.progress, Progress::Measure::kBytes),
        checked_(backups.objects()) {
    next_.number = backups.newest() + 1;
    next_.taken_ms = capture.taken_ms;
    next_.origin = capture.source.origin();
    next_.last_commit = capture.point.commit;
  }

  Result<BackupReport> run() {
    BRAID_TRY(read_previous());
    BRAID_TRY(checked_.load(previous_));
    FileSet published;
    BRAID_TRY(progress_.begin("backing up the log"));
    BRAID_TRY(add_records(published));
    BRAID_TRY(progress_.begin("backing up data files"));
    for (const DataFile& file : capture_.files) BRAID_TRY(add_with_chunks(file, Use::kCurrent));
    for (const DataFile& file : published) BRAID_TRY(add_with_chunks(file, Use::kEarlier));
    for (const auto& [path, bytes] : capture_.loose)
      BRAID_TRY(add_file({path, base::sha256(bytes)}, Use::kLoose));
    BRAID_TRY(mark_if_partial());
    BRAID_TRY(write_manifest());
    std::ignore = checked_.save(next_);  // otherwise the next backup reads more
    report_.backup = next_.info();
    report_.awaits_recovery = capture_.awaits_recovery;
    return report_;
  }

 private:
  using Use = StoredFile::Use;

  Status read_previous() {
    bool is_same_graph = false;
    for (std::size_t left = backups_.numbers().size(); left > 0; --left) {
      auto found = backups_.read_manifest(backups_.numbers()[left - 1]);
      if (!found && !is_damage(found.error())) return found.error();
      if (!found) {
        report_.findings.push_back(found.error());
        continue;
      }
      BRAID_TRY(check_continues(*found, capture_));
      is_same_graph = true;
      if (found->is_partial()) continue;
      if (!options_.full && report_.findings.empty()) previous_ = *std::move(found);
      break;
    }
    if (options_.full) return Unit{};
    // The damaged manifests may be those of another graph.
    if (!is_same_graph && !report_.findings.empty()) return report_.findings.front();
    const std::string own = env::parent_of(ObjectRef{next_.number}.key()) + '/';
    BRAID_ASSIGN(const auto listed, backups_.objects().list({.prefix = own}));
    for (const store::ObjectInfo& object : listed) left_over_.insert(object.key);
    return Unit{};
  }

  /// Reads the object once, unless it is unchanged since an earlier backup has checked it.
  Result<bool> is_intact(const ObjectRef& object) {
    if (const auto known = intact_.find(object.key()); known != intact_.end()) return known->second;
    if (checked_.is_unchanged(object)) return true;
    const auto bytes = backups_.read(object);
    if (!bytes && !is_damage(bytes.error())) return bytes.error();
    if (!bytes && object.backup != next_.number) report_.findings.push_back(bytes.error());
    intact_.emplace(object.key(), bytes.ok());
    BRAID_TRY(progress_.add(object.size_bytes));
    return bytes.ok();
  }

  Result<ObjectRef> store_object(std::string_view bytes) {
    const ObjectRef object{next_.number, base::sha256(bytes), bytes.size()};
    if (left_over_.contains(object.key())) {
      BRAID_ASSIGN(const bool is_usable, is_intact(object));
      if (is_usable) return object;
    }
    bool& is_stored = intact_[object.key()];
    if (is_stored) return object;
    stored_ = backups_.objects().put(object.key(), bytes);
    BRAID_TRY(stored_);
    is_stored = true;
    report_.copied.bytes += object.size_bytes;
    BRAID_TRY(progress_.add(object.size_bytes));
    return object;
  }

  /// Returns the error unless it is damage in the graph that the options allow to be left out.
  Status skip(const Error& error) {
    if (!options_.skip_damaged || !stored_ || !is_damage(error)) return error;
    add_once(capture_.skipped, error);
    return Unit{};
  }

  Status mark_if_partial() {
    if (capture_.skipped.empty()) return Unit{};
    // A truncation deletes files, which looks like damage. After the error, the backup is repeated.
    BRAID_ASSIGN(const Origin now, origin_of(capture_.core));
    if (now.archive_record != next_.origin.archive_record)
      return Error(ErrorCode::history_reclaimed, "the log was truncated during the backup");
    for (const Error& error : capture_.skipped) next_.omitted.push_back(to_string(error));
    return Unit{};
  }

  Status add_records(FileSet& published) {
    // After a truncation or an erasure, the earlier objects hold values that the graph has deleted.
    if (previous_.origin.archive_record == next_.origin.archive_record) {
      for (const StoredRecords& stored : previous_.records) {
        BRAID_ASSIGN(const bool is_usable, is_intact(stored.object));
        if (!is_usable) break;
        next_.records.push_back(stored);
      }
    }
    LastCommit newest;
    if (next_.records.size() == previous_.records.size()) newest.id = previous_.last_commit;
    if (next_.records.empty()) newest = next_.origin.last_commit;
    base::ByteWriter pending;
    log::LogTail end = next_.end();
    const auto flush = [&]() -> Status {
      if (pending.size() == 0) return Unit{};
      BRAID_ASSIGN(const ObjectRef object, store_object(std::exchange(pending, {}).view()));
      next_.records.push_back({object, end});
      return Unit{};
    };
    const auto add = [&](const log::Record& record) -> Status {
      BRAID_TRY(add_published_files(record, published));
      encode_stored_record(pending, record);
      end = {record.position, record.hash, {}, record.time_ms};
      newest.advance(record);
      report_.copied.records += 1;
      return pending.size() < kBackupObjectBytes ? Status(Unit{}) : flush();
    };
    const Status read = capture_.source.read_after(next_.end(), capture_.point.position, add);
    if (read) return flush();
    if (end.last < std::max(next_.origin.archive_record, Position{1})) return read.error();
    BRAID_TRY(
        skip(read.error().with("records_omitted", capture_.point.position.value - end.last.value)));
    next_.last_commit = newest.id;
    next_.taken_ms = end.time_ms;
    return flush();
  }

  Result<StoredFile> store_file(const DataFile& file, Use use) {
    StoredFile stored{use, file.second, {}, {}};
    std::string pending;
    const auto flush = [&]() -> Status {
      BRAID_ASSIGN(const ObjectRef part, store_object(pending));
      stored.parts.push_back(part);
      pending.clear();
      return Unit{};
    };
    if (use == Use::kLoose) {
      pending = capture_.loose.at(file.first);
    } else {
      BRAID_TRY(capture_.source.read_file(file, [&](std::string_view piece) {
        pending += piece;
        return pending.size() < kBackupObjectBytes ? Status(Unit{}) : flush();
      }));
      BRAID_ASSIGN(stored.chunks, capture_.source.chunks_of(file));
    }
    if (!pending.empty()) BRAID_TRY(flush());
    return stored;
  }

  /// The previous backup's copy of the file; null unless that is intact.
  Result<const StoredFile*> reusable(const DataFile& file) {
    const StoredFile* const none = nullptr;
    const auto old = previous_.files.find(file.first);
    if (old == previous_.files.end() || old->second.digest != file.second) return none;
    for (const ObjectRef& part : old->second.parts) {
      BRAID_ASSIGN(const bool is_usable, is_intact(part));
      if (!is_usable) return none;
    }
    return &std::as_const(old->second);
  }

  Status add_file(const DataFile& file, Use use) {
    if (next_.files.contains(file.first)) return Unit{};
    BRAID_ASSIGN(const StoredFile* const old, reusable(file));
    if (old != nullptr) {
      next_.files.emplace(file.first, *old).first->second.use = use;
      report_.files_reused += 1;
      return Unit{};
    }
    auto stored = store_file(file, use);
    // The graph no longer needs such a file, and may have deleted it.
    if (!stored && use == Use::kEarlier && stored_ && stored.error().code() == ErrorCode::corrupt)
      return Unit{};
    if (!stored) return skip(stored.error());
    next_.files[file.first] = *std::move(stored);
    report_.copied.files += 1;
    return Unit{};
  }

  Status add_with_chunks(const DataFile& file, Use use) {
    BRAID_TRY(add_file(file, use));
    const auto added = next_.files.find(file.first);
    if (added == next_.files.end()) return Unit{};
    for (const base::Digest& chunk : added->second.chunks)
      BRAID_TRY(add_file(chunk_file(chunk), use));
    return Unit{};
  }

  Status write_manifest() {
    const Error overtaken = Error(ErrorCode::busy, "another backup was completed at the same time")
                                .with("remedy", "run the backup again");
    store::ObjectStore& objects = backups_.objects();
    const std::string key = manifest_key(next_.number);
    const std::string bytes = encode_backup_manifest(next_);
    BRAID_ASSIGN(const bool is_new, objects.put_if_absent(key, bytes));
    if (!is_new) {
      BRAID_ASSIGN(const auto found, objects.get(key));
      if (found != bytes) return overtaken;
    }
    BRAID_TRY(backups_.refresh());
    if (backups_.newest() <= next_.number) return Unit{};
    // The number may have been free because it was pruned, together with this backup's objects.
    BRAID_TRY(objects.remove(key));
    return overtaken;
  }

  BackupStore& backups_;
  Capture& capture_;
  const BackupOptions& options_;
  write::ProgressCounter progress_;
  CheckedObjects checked_;
  /// The last whole backup, if its objects may be shared.
  BackupManifest previous_;
  BackupManifest next_;
  /// The keys that an interrupted attempt has written.
  std::set<std::string> left_over_;
  /// The objects that this run has read or written, by key.
  std::map<std::string, bool> intact_;
  /// The outcome of the last write to the destination.
  Status stored_ = Unit{};
  BackupReport report_;
};

}  // namespace
}  // namespace engine::transfer

Result<BackupReport> backup_graph(const Graph& source, std::string_view location,
                                  const BackupOptions& options) {
  namespace transfer = engine::transfer;
  BackupReport report;
  const auto on_damage =
      options.skip_damaged ? transfer::OnDamage::kSkip : transfer::OnDamage::kFail;
  BRAID_TRY(transfer::with_capture(source, on_damage, [&](transfer::Capture& capture) -> Status {
    BRAID_ASSIGN(auto backups,
                 transfer::BackupStore::open_to_add(location, capture.source.original()));
    BRAID_ASSIGN(report, transfer::BackupWriter(backups, capture, options).run());
    return Unit{};
  }));
  return report;
}

}  // namespace braid
