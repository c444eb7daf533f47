// SPDX-License-Identifier: Apache-2.0
#include "engine/transfer/source.h"

#include "base/coding.h"
#include "commit/record.h"
#include "fragments/fragment_store.h"
#include "manifest/hidden_branch.h"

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

Status check_file_digest(const DataFile& file, const base::Digest& actual) {
  if (actual == file.second) return Unit{};
  return Error(ErrorCode::corrupt, "a file does not have the digest that was recorded for it")
      .with("file", file.first)
      .with("expected", base::hex_of(file.second))
      .with("actual", base::hex_of(actual));
}

}  // namespace braid::engine::transfer
