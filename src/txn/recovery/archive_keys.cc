// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/archive_keys.h"

#include <utility>

#include "base/env/caching_file_system.h"
#include "base/env/memory_file_system.h"
#include "base/util/ascii.h"
#include "base/util/references.h"
#include "storage/state/keys.h"
#include "txn/commit/record.h"
#include "txn/commit/replay.h"

namespace braid::recovery {
namespace {

/// The name of a key file starts with the last position that it covers.
Position end_of_key_file(const archive::FileRef& file) {
  return Position{base::leading_number<std::uint64_t>(file.name)};
}

Status derive_keys(const GraphId& graph, const archive::Manifest& manifest,
                   const archive::FileRef& file, const RecordRange& read,
                   const archive::EntrySink& visit) {
  Position before;
  for (const archive::FileRef& earlier : manifest.keys) {
    if (earlier.name == file.name) break;
    before = end_of_key_file(earlier);
  }
  return read(before.next(), end_of_key_file(file),
              [&](const log::Record& record) { return visit_keys_of(record, graph, visit); });
}

bool is_unreadable(const Status& checked) {
  return !checked && (checked.error().code() == ErrorCode::corrupt ||
                      checked.error().code() == ErrorCode::io_error);
}

Status repair_key_files_up_to(const archive::ArchivedLog& log, std::uint64_t size_bytes_max) {
  const archive::Folder& folder = log.folder();
  const auto current = log.generation();
  for (const archive::FileRef& file : current->manifest.keys) {
    if (file.size_bytes > size_bytes_max || !is_unreadable(folder.check(file))) continue;
    BRAID_ASSIGN(const std::string bytes,
                 rebuild_key_file(log.graph(), current->manifest, file,
                                  std::bind_front(&archive::ArchivedLog::read, &log)));
    BRAID_TRY(env::replace_file(folder.env.files, folder.path_of(file.name), bytes));
  }
  return Unit{};
}

}  // namespace

Status visit_keys_of(const log::Record& record, const GraphId& graph,
                     const archive::EntrySink& visit) {
  using state::RecordType;
  const auto add = [&](std::string key) {
    state::StateWrite entry{std::move(key), state::position_value(record.position)};
    return visit(entry);
  };
  const auto type = state::record_type_of(record.type);
  if (type == RecordType::branch_changed) {
    BRAID_ASSIGN(const commit::MutationBatch batch, commit::batch_of(record, graph));
    return add(commit::idempotency_state_key(batch.batch_id));
  }
  if (type != RecordType::commit && type != RecordType::staged_commit &&
      type != RecordType::receipt_only && type != RecordType::transaction)
    return Unit{};
  BRAID_ASSIGN(const commit::CommitRecord decoded, commit::decode_commit(record, graph));
  BRAID_TRY(add(commit::idempotency_state_key(decoded.batch.batch_id)));
  if (decoded.meta) BRAID_TRY(add(state::commit_key(decoded.meta->id)));
  if (!decoded.transaction || !decoded.transaction->header.commit) return Unit{};
  return add(state::commit_key(*decoded.transaction->header.commit));
}

Status read_key_file(const archive::ArchivedLog& log, const archive::Manifest& manifest,
                     const archive::FileRef& file, const archive::EntrySink& visit) {
  bool has_begun = false;
  Status read = archive::read_entries(log.folder(), file, [&](state::StateWrite& entry) {
    has_begun = true;
    return visit(entry);
  });
  if (has_begun || !is_unreadable(read)) return read;
  return derive_keys(log.graph(), manifest, file,
                     std::bind_front(&archive::ArchivedLog::read, &log), visit);
}

Result<std::string> rebuild_key_file(const GraphId& graph, const archive::Manifest& manifest,
                                     const archive::FileRef& file, const RecordRange& read) {
  env::MemoryFileSystem files;
  const env::Env& machine = env::real_env();
  env::Env in_memory{files, machine.clock, machine.random, machine.workers};
  const archive::Folder folder{in_memory, env::join("", archive::kFolder)};
  archive::EntryWriter writer(folder, file.name);
  BRAID_TRY(derive_keys(graph, manifest, file, read,
                        [&](const state::StateWrite& entry) { return writer.add(entry); }));
  BRAID_ASSIGN(const archive::FileRef written, writer.finish());
  if (written == file) return env::read_file(files, folder.path_of(file.name), file.size_bytes);
  return Error(ErrorCode::corrupt, "a damaged archive index cannot be rebuilt with its old digest")
      .with("file", env::join(archive::kFolder, file.name))
      .with("remedy",
            "restore this file from a backup, or run \"<@repair>\" with <repair.into>"_refs);
}

Status repair_key_files(const archive::ArchivedLog& log) {
  return repair_key_files_up_to(log, UINT64_MAX);
}

Status repair_nearby_key_files(const archive::ArchivedLog& log) {
  const bool is_shared = env::cache_of(log.folder().env.files) != nullptr;
  return repair_key_files_up_to(log, is_shared ? archive::kWholeFileBytesMax : UINT64_MAX);
}

}  // namespace braid::recovery
