// SPDX-License-Identifier: Apache-2.0
// The chunks that fragments name: checking them, and keeping them from the sweep.
#include "storage/fragments/fragment_chunks.h"

#include "base/env/partial_file.h"
#include "storage/fragments/chunk_store.h"
#include "storage/fragments/fragment_store.h"
#include "storage/table/fragment_ranges.h"

namespace braid::fragments {

Result<table::ChunkedCells> read_chunked_cells(env::FileSystem& files,
                                               const env::ExpectedFile& fragment) {
  const auto read = [&]() -> Result<table::ChunkedCells> {
    BRAID_ASSIGN(const auto mapped, env::map_partly(files, fragment.path, &fragment));
    if (mapped->bytes().size() != fragment.size_bytes)
      return Error(ErrorCode::corrupt, "a fragment is of another size than its pin says");
    const auto partial = env::partial_of(mapped);
    if (partial != nullptr) BRAID_TRY(table::load_footer(*partial));
    auto cells = table::chunked_cells_in(mapped->bytes(), mapped);
    if (cells || partial == nullptr) return cells;
    BRAID_ASSIGN(const bool is_repaired, partial->repair());
    return is_repaired ? table::chunked_cells_in(mapped->bytes(), mapped) : cells;
  };
  auto cells = read();
  if (cells) return cells;
  const bool is_missing = cells.error().code() == ErrorCode::not_found;
  return (is_missing ? Error(ErrorCode::corrupt, "a fragment is missing") : cells.error())
      .with("file", fragment.path);
}

std::shared_ptr<ChunkStore> FragmentStore::open_chunks() {
  const std::string root = env::join(directory_, "blobs");
  return std::make_shared<ChunkStore>(
      files_, root, [this, root](const std::string& path) { return make_folders(root, path); });
}

const table::BlobSource* FragmentStore::blobs() const { return chunks_.get(); }

std::uint64_t FragmentStore::chunked_bytes(const Ulid& operation) const {
  const env::Lock lock(mutex_);
  const auto found = chunked_bytes_.find(operation.to_string());
  return found == chunked_bytes_.end() ? 0 : found->second;
}

Status FragmentStore::check_chunks(const std::shared_ptr<const env::MappedFile>& file) const {
  BRAID_ASSIGN(const table::ChunkedCells cells, table::chunked_cells_in(file->bytes(), file));
  for (const auto& [cell, manifest] : cells) BRAID_TRY(chunks_->verify(manifest));
  return Unit{};
}

Status FragmentStore::erase_named_chunks(
    ChunkNames& names, const std::vector<std::shared_ptr<const table::Layers>>& live) {
  std::set<std::string> seen;
  // A missing fragment is an error: it may be restored, and then it needs its chunks.
  for (const auto& layers : live) {
    for (const table::PinnedFragment& pinned : layers->all()) {
      if (names.empty()) return Unit{};
      const std::string path = path_of(pinned.pin->object);
      if (!seen.insert(path).second) continue;
      BRAID_ASSIGN(const table::ChunkedCells cells,
                   read_chunked_cells(files_, {path, pinned.pin->size_bytes, pinned.pin->digest}));
      for (const auto& [cell, manifest] : cells) erase_chunks(names, manifest);
    }
  }
  if (names.empty()) return Unit{};
  // Any other fragment may still be published, by its writer or by recovery.
  std::vector<FoundFile> others;
  BRAID_TRY(find_files_in(fragments_, others, true));
  for (const FoundFile& other : others) {
    if (!other.path.ends_with(".arrow") || seen.contains(other.path)) continue;
    const auto file = files_.map(other.path);
    if (!file && file.error().code() == ErrorCode::not_found) continue;  // rolled back meanwhile
    if (!file) return file.error();
    const auto cells = table::chunked_cells_in((*file)->bytes(), *file);
    if (!cells) return cells.error().with("file", other.path);
    for (const auto& [cell, manifest] : *cells) erase_chunks(names, manifest);
  }
  return Unit{};
}

}  // namespace braid::fragments
