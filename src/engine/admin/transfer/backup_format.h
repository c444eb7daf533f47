// SPDX-License-Identifier: Apache-2.0
// The manifest of a backup, and its objects of log records (docs/formats/backup.md).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/coding.h"
#include "engine/admin/transfer/source.h"

namespace braid::engine::transfer {

/// An object ends with the record or piece of a file that brings it to this size.
inline constexpr std::size_t kBackupObjectBytes = std::size_t{8} << 20U;

struct ObjectRef {
  /// The backup that wrote it.
  std::uint64_t backup = 0;
  base::Digest digest{};
  std::uint64_t size_bytes = 0;

  std::string key() const;
};

struct StoredRecords {
  ObjectRef object;
  /// The last record in the object.
  log::LogTail end;
};

struct StoredFile {
  enum class Use : std::uint8_t {
    kCurrent = 1,  ///< the graph needs it at the end of the backup
    kEarlier = 2,  ///< only earlier points need it
    kLoose = 3,    ///< one of LooseFiles
  };
  Use use = Use::kCurrent;
  base::Digest digest{};
  std::vector<ObjectRef> parts;
  /// Source::chunks_of().
  std::vector<base::Digest> chunks;
};

struct BackupManifest {
  std::uint64_t number = 0;
  std::int64_t taken_ms = 0;
  Origin origin;
  std::optional<CommitId> last_commit;
  /// All records after the origin. Never empty in a stored manifest.
  std::vector<StoredRecords> records;
  std::map<std::string, StoredFile> files;
  /// As in BackupInfo.
  std::vector<std::string> omitted;

  bool is_partial() const { return !omitted.empty(); }
  log::LogTail end() const { return records.empty() ? origin.start() : records.back().end; }
  /// By key.
  std::map<std::string, ObjectRef> objects() const;
  BackupInfo info() const;
};

std::string manifest_key(std::uint64_t number);
/// The backup that wrote the key; nullopt if it has another form.
std::optional<std::uint64_t> backup_of_key(std::string_view key);
/// Whether the path stays inside the folders of a graph that are transferred.
bool is_graph_file(std::string_view path);

std::string encode_backup_manifest(const BackupManifest& backup);
/// `corrupt`, or `format_mismatch` for a newer version.
Result<BackupManifest> decode_backup_manifest(std::string_view bytes);

void encode_stored_record(base::ByteWriter& out, const log::Record& record);
/// Checks the section digests, and computes the positions and hashes that follow `before`.
Result<std::vector<log::Record>> decode_stored_records(std::string_view bytes, log::LogTail before);

}  // namespace braid::engine::transfer
