// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/source.h"

#include <algorithm>

#include "base/util/coding.h"
#include "storage/archive/record_file.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/record.h"
#include "txn/recovery/archive_keys.h"

namespace braid::engine::transfer {

bool LastCommit::advance(const log::Record& record) {
  using state::SectionTag;
  std::optional<CommitId> found;
  if (const auto* const bound = record.section(state::number_of(SectionTag::bound))) {
    if (const auto meta = manifest::decode_commit_meta(*bound)) found = meta->id;
  } else if (const auto* const part = record.section(state::number_of(SectionTag::transaction))) {
    if (const auto header = commit::decode_transaction_header(*part)) found = header->commit;
  } else if (const auto* const body = record.section(state::number_of(SectionTag::branch))) {
    const auto change = commit::decode_branch_change(*body);
    if (change && change->kind == commit::BranchChange::Kind::deleted &&
        !manifest::is_hidden(change->branch.name))
      is_superseded = true;
  }
  if (found) *this = {found, false};
  return found.has_value();
}

log::LogTail Origin::start() const {
  if (!archived.empty()) return archived.up_to;
  log::LogTail genesis;
  genesis.hash = log::genesis_hash(stamp.graph);
  return genesis;
}

Status Source::read_file(const DataFile& file, const ByteSink& sink) {
  const archive::Manifest& archived = origin().archived;
  const auto keys = std::ranges::find(archived.keys, file, archive_file);
  if (keys == archived.keys.end()) return read_stored(file, sink);
  std::string bytes;
  const Status read = read_stored(file, [&](std::string_view piece) -> Status {
    bytes += piece;
    return Unit{};
  });
  if (!read && !is_damage(read.error())) return read.error();
  if (!read) {
    FetchedArchive fetched(*this);
    BRAID_ASSIGN(bytes,
                 recovery::rebuild_key_file(origin().stamp.graph, archived, *keys,
                                            std::bind_front(&FetchedArchive::read, &fetched)));
  }
  return sink(bytes);
}

Result<archive::Folder> FetchedArchive::fetch(const archive::FileRef& wanted) {
  const archive::Folder folder{env_, std::string(archive::kFolder)};
  if (name_ == wanted.name) return folder;
  BRAID_TRY(name_.empty() ? files_.create_directory(folder.path)
                          : files_.remove(folder.path_of(name_)));
  name_ = wanted.name;
  BRAID_ASSIGN(const auto file, files_.open(folder.path_of(name_), env::OpenMode::kCreateNew));
  std::uint64_t offset = 0;
  BRAID_TRY(source_.read_stored(archive_file(wanted), [&](std::string_view piece) {
    return file->write_at(std::exchange(offset, offset + piece.size()), piece);
  }));
  return folder;
}

Status FetchedArchive::read(Position first, Position last, const log::RecordVisitor& visit) {
  const archive::Manifest& archived = source_.origin().archived;
  for (const archive::RecordFile& part : archived.records) {
    archive::RecordCache cache;
    while (part.first <= first && first <= std::min(last, part.last)) {
      BRAID_ASSIGN(const auto folder, fetch(part.file));
      BRAID_ASSIGN(const auto block, cache.block_at(folder, archived, first));
      for (; first <= std::min(last, block->back().position); first = first.next())
        BRAID_TRY(visit((*block)[first.value - block->front().position.value]));
    }
  }
  if (first > last) return Unit{};
  return Error(ErrorCode::corrupt, "the archive lacks a record").with("position", first.value);
}

DataFile chunk_file(const base::Digest& digest) {
  const std::string name = base::hex_of(digest);
  return {env::join("objects/blobs", env::join(name.substr(0, 2), name)), digest};
}

DataFile archive_file(const archive::FileRef& file) {
  return {env::join(archive::kFolder, file.name), file.digest};
}

FileSet files_of(const table::PinnedFragment& fragment) {
  FileSet files;
  const auto add = [&](const std::string& object, const base::Digest& digest) {
    files.emplace(env::join("objects", fragments::object_path(object)), digest);
  };
  add(fragment.pin->object, fragment.pin->digest);
  if (fragment.deletes != nullptr) add(fragment.deletes->object, fragment.deletes->digest);
  return files;
}

FileSet files_of(const Origin& origin, const table::Layers& layers) {
  FileSet files;
  for (const table::PinnedFragment& fragment : layers.all()) files.merge(files_of(fragment));
  if (origin.archived.empty()) return files;
  for (const archive::FileRef& file : origin.archived.files()) files.insert(archive_file(file));
  return files;
}

void add_chunks(FileSet& files, const std::vector<base::Digest>& chunks) {
  for (const base::Digest& digest : chunks) files.insert(chunk_file(digest));
}

Status add_fragment_chunks(Source& source, FileSet& files) {
  FileSet named;
  for (const DataFile& file : files) {
    BRAID_ASSIGN(const auto chunks, source.chunks_of(file));
    add_chunks(named, chunks);
  }
  files.merge(named);
  return Unit{};
}

bool is_damage(const Error& error) {
  return error.code() == ErrorCode::corrupt || error.code() == ErrorCode::io_error;
}

void add_once(std::vector<Error>& errors, const Error& error) {
  const std::string text = to_string(error);
  if (std::ranges::none_of(errors, [&](const Error& known) { return to_string(known) == text; }))
    errors.push_back(error);
}

Status check_file_digest(const DataFile& file, const base::Digest& actual) {
  if (actual == file.second) return Unit{};
  return Error(ErrorCode::corrupt, "a file does not have the digest that was recorded for it")
      .with("file", file.first)
      .with("expected", base::hex_of(file.second))
      .with("actual", base::hex_of(actual));
}

}  // namespace braid::engine::transfer
