// SPDX-License-Identifier: Apache-2.0
// The chunks that fragments name: checking them, and keeping them from the sweep.
#include "storage/fragments/chunk_store.h"
#include "storage/fragments/fragment_store.h"

namespace braid::fragments {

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
  const auto erase = [&](const std::string& path,
                         const std::shared_ptr<const env::MappedFile>& file) -> Status {
    const auto cells = table::chunked_cells_in(file->bytes(), file);
    if (!cells) return cells.error().with("file", path);
    for (const auto& [cell, manifest] : *cells) erase_chunks(names, manifest);
    return Unit{};
  };
  // A missing fragment is an error: it may be restored, and then it needs its chunks.
  for (const auto& layers : live) {
    for (const table::PinnedFragment& pinned : layers->all()) {
      if (names.empty()) return Unit{};
      const std::string path = path_of(pinned.pin->object);
      if (!seen.insert(path).second) continue;
      BRAID_ASSIGN(const auto file, map(*pinned.pin));
      BRAID_TRY(erase(path, file));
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
    BRAID_TRY(erase(other.path, *file));
  }
  return Unit{};
}

}  // namespace braid::fragments
