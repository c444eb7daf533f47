// SPDX-License-Identifier: Apache-2.0
// backup_graph()
#include "braid/backup.h"

#include <algorithm>
#include <map>
#include <utility>

#include "columnar/fields.h"
#include "commit/record.h"
#include "engine/graph_core.h"
#include "engine/transfer/backup_store.h"
#include "engine/transfer/graph_source.h"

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

Status check_continues(const BackupManifest& previous, const Capture& capture) {
  const auto refused = [](std::string message) {
    return Error(ErrorCode::precondition_failed, std::move(message))
        .with("remedy", "back up this graph to a new destination");
  };
  if (previous.origin.stamp.graph != capture.core.graph()) {
    return refused("the destination holds the backups of another graph")
        .with("expected", previous.origin.stamp.graph.to_string())
        .with("actual", capture.core.graph().to_string());
  }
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
  BackupWriter(BackupStore& backups, Capture& capture) : backups_(backups), capture_(capture) {
    next_.number = backups.newest() + 1;
    next_.taken_ms = capture.taken_ms;
    next_.origin = capture.source.origin();
    next_.last_commit = capture.point.commit;
  }

  Result<BackupReport> run(const BackupOptions& options) {
    BRAID_TRY(read_previous(options));
    FileSet published;
    BRAID_TRY(add_records(published));
    for (const DataFile& file : capture_.files) BRAID_TRY(add_with_chunks(file, Use::kCurrent));
    for (const DataFile& file : published) BRAID_TRY(add_with_chunks(file, Use::kEarlier));
    for (const auto& [path, bytes] : capture_.loose)
      BRAID_TRY(add_file({path, base::sha256(bytes)}, Use::kLoose));
    BRAID_TRY(write_manifest());
    report_.backup = next_.info();
    report_.awaits_recovery = capture_.awaits_recovery;
    return report_;
  }

 private:
  using Use = StoredFile::Use;

  Status read_previous(const BackupOptions& options) {
    for (std::size_t left = backups_.numbers().size(); left > 0; --left) {
      auto found = backups_.read_manifest(backups_.numbers()[left - 1]);
      if (!found && options.full && is_damage(found.error())) continue;
      BRAID_ASSIGN(previous_, std::move(found));
      BRAID_TRY(check_continues(previous_, capture_));
      break;
    }
    if (options.full) return Unit{};
    BRAID_ASSIGN(const auto listed, backups_.objects().list({.prefix = "data/"}));
    for (const store::ObjectInfo& object : listed) sizes_.emplace(object.key, object.size_bytes);
    return Unit{};
  }

  bool is_stored(const ObjectRef& object) const {
    const auto found = sizes_.find(object.key());
    return found != sizes_.end() && found->second == object.size_bytes;
  }

  Result<ObjectRef> store_object(std::string_view bytes) {
    const ObjectRef object{next_.number, base::sha256(bytes), bytes.size()};
    if (is_stored(object)) return object;  // by an interrupted attempt
    BRAID_TRY(backups_.objects().put(object.key(), bytes));
    sizes_[object.key()] = object.size_bytes;
    report_.copied.bytes += object.size_bytes;
    return object;
  }

  Status add_records(FileSet& published) {
    // After a truncation or an erasure, the earlier objects hold values that the graph has deleted.
    if (previous_.origin.archive_record == next_.origin.archive_record) {
      for (const StoredRecords& stored : previous_.records) {
        if (!is_stored(stored.object)) break;
        next_.records.push_back(stored);
      }
    }
    const Position last = capture_.point.position;
    base::ByteWriter pending;
    return capture_.source.read_after(next_.end(), last, [&](const log::Record& record) -> Status {
      BRAID_TRY(add_published_files(record, published));
      encode_stored_record(pending, record);
      report_.copied.records += 1;
      if (pending.size() < kBackupObjectBytes && record.position < last) return Unit{};
      BRAID_ASSIGN(const ObjectRef object, store_object(pending.view()));
      pending = {};
      next_.records.push_back({object, {record.position, record.hash, {}, record.time_ms}});
      return Unit{};
    });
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

  Status add_file(const DataFile& file, Use use) {
    if (next_.files.contains(file.first)) return Unit{};
    const auto old = previous_.files.find(file.first);
    if (old != previous_.files.end() && old->second.digest == file.second &&
        std::ranges::all_of(old->second.parts,
                            [this](const ObjectRef& part) { return is_stored(part); })) {
      next_.files.insert(*old).first->second.use = use;
      report_.files_reused += 1;
      return Unit{};
    }
    auto stored = store_file(file, use);
    // The graph no longer needs such a file, and may have deleted it.
    if (!stored && use == Use::kEarlier && stored.error().code() == ErrorCode::corrupt)
      return Unit{};
    BRAID_ASSIGN(next_.files[file.first], std::move(stored));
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
  BackupManifest previous_;
  BackupManifest next_;
  /// The objects that may be shared, by key.
  std::map<std::string, std::uint64_t> sizes_;
  BackupReport report_;
};

}  // namespace
}  // namespace engine::transfer

Result<BackupReport> backup_graph(const Graph& source, std::string_view location,
                                  const BackupOptions& options) {
  namespace transfer = engine::transfer;
  BackupReport report;
  BRAID_TRY(transfer::with_capture(source, [&](transfer::Capture& capture) -> Status {
    BRAID_ASSIGN(auto backups, transfer::BackupStore::open_to_add(location));
    BRAID_ASSIGN(report, transfer::BackupWriter(backups, capture).run(options));
    return Unit{};
  }));
  return report;
}

}  // namespace braid
