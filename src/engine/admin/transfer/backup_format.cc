// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/backup_format.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/log/record_codec.h"

namespace braid::engine::transfer {
namespace {

constexpr std::string_view kBackupMagic = "BraidBak";
constexpr std::uint32_t kBackupVersion = 1;
/// Releases that know no partial backups refuse this version.
constexpr std::uint32_t kPartialBackupVersion = 2;

void put_object(base::ByteWriter& out, const ObjectRef& object) {
  out.varint(object.backup);
  out.array(object.digest);
  out.varint(object.size_bytes);
}

ObjectRef get_object(base::ByteReader& in, std::uint64_t newest) {
  const ObjectRef object{in.varint(), in.array<base::Digest>(), in.varint()};
  if (object.backup == 0 || object.backup > newest) in.fail();
  return object;
}

void put_commit(base::ByteWriter& out, const std::optional<CommitId>& id) {
  out.array(id.value_or(CommitId{}).ulid.bytes);
}

std::optional<CommitId> get_commit(base::ByteReader& in) {
  const Ulid id{in.array<decltype(Ulid::bytes)>()};
  return id.is_zero() ? std::nullopt : std::optional(CommitId{id});
}

Result<Origin> get_origin(base::ByteReader& in) {
  Origin origin;
  BRAID_ASSIGN(origin.stamp, backend::parse_format_stamp(in.bytes()));
  origin.archive_record = {in.varint()};
  if (origin.archive_record == Position{}) return origin;
  BRAID_ASSIGN(origin.archived, archive::decode_manifest(in.bytes()));
  origin.last_commit.id = get_commit(in);
  const std::uint8_t flag = in.u8();
  origin.last_commit.is_superseded = flag == 1;
  if (flag > 1 || origin.archive_record <= origin.archived.up_to.last) in.fail();
  return origin;
}

void get_file(base::ByteReader& in, BackupManifest& backup) {
  const std::string path(in.bytes());
  if (!is_graph_file(path) || (!backup.files.empty() && path <= backup.files.rbegin()->first))
    in.fail();
  StoredFile& file = backup.files[path];
  file.use = static_cast<StoredFile::Use>(in.u8());
  if (file.use < StoredFile::Use::kCurrent || file.use > StoredFile::Use::kLoose) in.fail();
  file.digest = in.array<base::Digest>();
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    file.parts.push_back(get_object(in, backup.number));
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    file.chunks.push_back(in.array<base::Digest>());
}

}  // namespace

std::string ObjectRef::key() const {
  return fmt::format("data/{:010}/{}", backup, base::hex_of(digest));
}

std::string manifest_key(std::uint64_t number) { return fmt::format("manifests/{:010}", number); }

std::optional<std::uint64_t> backup_of_key(std::string_view key) {
  const std::string_view digits = key.substr(key.find('/') + 1);
  const auto number = base::leading_number<std::uint64_t>(digits);
  const std::string folder = fmt::format("data/{:010}/", number);
  const bool is_object =
      key.starts_with(folder) && key.size() == folder.size() + 2 * sizeof(base::Digest);
  if (number == 0 || (!is_object && key != manifest_key(number))) return std::nullopt;
  return number;
}

bool is_graph_file(std::string_view path) {
  const bool is_in_folder = path.starts_with("objects/") || path.starts_with("names/") ||
                            path.starts_with("archive/") || path.starts_with("projections/");
  return is_in_folder && !path.ends_with('/') && path.find('\0') == std::string_view::npos &&
         path.find("/.") == std::string_view::npos && path.find("//") == std::string_view::npos;
}

std::map<std::string, ObjectRef> BackupManifest::objects() const {
  std::map<std::string, ObjectRef> all;
  for (const StoredRecords& stored : records) all.emplace(stored.object.key(), stored.object);
  for (const auto& [path, file] : files) {
    for (const ObjectRef& part : file.parts) all.emplace(part.key(), part);
  }
  return all;
}

BackupInfo BackupManifest::info() const {
  BackupInfo out{number, origin.stamp.graph, taken_ms, {end().last, end().time_ms, last_commit}};
  for (const auto& [key, object] : objects()) out.size_bytes += object.size_bytes;
  out.omitted = omitted;
  return out;
}

std::string encode_backup_manifest(const BackupManifest& backup) {
  base::ByteWriter out;
  out.raw(kBackupMagic);
  out.u32(backup.is_partial() ? kPartialBackupVersion : kBackupVersion);
  out.varint(backup.number);
  out.u64(static_cast<std::uint64_t>(backup.taken_ms));
  out.bytes(backend::print(backup.origin.stamp));
  out.varint(backup.origin.archive_record.value);
  if (backup.origin.archive_record != Position{}) {
    out.bytes(archive::encode(backup.origin.archived));
    put_commit(out, backup.origin.last_commit.id);
    out.u8(backup.origin.last_commit.is_superseded ? 1 : 0);
  }
  put_commit(out, backup.last_commit);
  out.varint(backup.records.size());
  for (const StoredRecords& stored : backup.records) {
    put_object(out, stored.object);
    out.varint(stored.end.last.value);
    out.array(stored.end.hash);
    out.u64(static_cast<std::uint64_t>(stored.end.time_ms));
  }
  out.varint(backup.files.size());
  for (const auto& [path, file] : backup.files) {
    out.bytes(path);
    out.u8(static_cast<std::uint8_t>(file.use));
    out.array(file.digest);
    out.varint(file.parts.size());
    for (const ObjectRef& part : file.parts) put_object(out, part);
    out.varint(file.chunks.size());
    for (const base::Digest& chunk : file.chunks) out.array(chunk);
  }
  if (backup.is_partial()) out.varint(backup.omitted.size());
  for (const std::string& omission : backup.omitted) out.bytes(omission);
  out.array(base::sha256(out.view()));
  return std::move(out).take();
}

Result<BackupManifest> decode_backup_manifest(std::string_view bytes) {
  const std::size_t body_bytes = bytes.size() - std::min(bytes.size(), sizeof(base::Digest));
  const std::string_view body = bytes.substr(0, body_bytes);
  base::ByteReader in(body);
  if (in.raw(kBackupMagic.size()) != kBackupMagic ||
      bytes.substr(body_bytes) != base::as_view(base::sha256(body)))
    return Error(ErrorCode::corrupt, "a backup manifest does not match its checksum");
  const std::uint32_t version = in.u32();
  if (version != kBackupVersion && version != kPartialBackupVersion) {
    return Error(ErrorCode::format_mismatch, "the backup was written by a newer version of Braid")
        .with("found", version)
        .with("supported", kPartialBackupVersion);
  }
  BackupManifest backup;
  backup.number = in.varint();
  backup.taken_ms = static_cast<std::int64_t>(in.u64());
  BRAID_ASSIGN(backup.origin, get_origin(in));
  backup.last_commit = get_commit(in);
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    StoredRecords stored;
    stored.object = get_object(in, backup.number);
    stored.end.last = {in.varint()};
    stored.end.hash = in.array<base::Digest>();
    stored.end.time_ms = static_cast<std::int64_t>(in.u64());
    if (stored.end.last <= backup.end().last || stored.end.last.value > INT64_MAX) in.fail();
    backup.records.push_back(stored);
  }
  if (backup.records.empty() || backup.end().last < backup.origin.archive_record) in.fail();
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) get_file(in, backup);
  if (version == kPartialBackupVersion) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      backup.omitted.emplace_back(in.bytes());
    if (!backup.is_partial()) in.fail();
  }
  BRAID_TRY(in.finish("a backup manifest"));
  return backup;
}

void encode_stored_record(base::ByteWriter& out, const log::Record& record) {
  out.u64(static_cast<std::uint64_t>(record.time_ms));
  log::encode_record(out, {record.type, record.sections});
}

Result<std::vector<log::Record>> decode_stored_records(std::string_view bytes,
                                                       log::LogTail before) {
  std::vector<log::Record> records;
  for (base::ByteReader in(bytes); in.remaining() > 0;) {
    log::Record& record = records.emplace_back();
    record.time_ms = static_cast<std::int64_t>(in.u64());
    BRAID_ASSIGN(log::RecordDraft draft, log::decode_record(in));
    record.position = before.last = before.last.next();
    if (!std::ranges::all_of(draft.sections, log::digest_matches)) {
      return Error(ErrorCode::corrupt, "a section of a log record does not match its digest")
          .with("position", record.position.value);
    }
    record.type = draft.type;
    record.sections = std::move(draft.sections);
    record.previous_hash = before.hash;
    record.hash = before.hash =
        log::chain_hash(before.hash, record.position, record.type, record.sections);
  }
  return records;
}

}  // namespace braid::engine::transfer
