// SPDX-License-Identifier: Apache-2.0
#include "storage/fragments/chunk_store.h"

#include <algorithm>
#include <utility>

#include "base/env/caching_file_system.h"
#include "base/util/assert.h"
#include "base/util/coding.h"
#include "storage/table/value_file.h"

namespace braid::fragments {
namespace {

using table::kBlobChunkBytes;

constexpr std::size_t kChunkNameBytes = 64;
/// In shared storage. Writers of blobs wait for one removal.
constexpr std::size_t kChunksPerRemoval = 250;
constexpr std::string_view kChunkMissing = "missing";

Error bad_chunk(const std::string& path, std::string_view condition) {
  return Error(ErrorCode::corrupt, "a blob chunk is " + std::string(condition))
      .with("file", path)
      .with("found", std::string(condition))
      .with("remedy", "restore the file from a backup, or store the same bytes with `blob put`");
}

bool is_chunk_file(std::string_view name) {
  const std::size_t digits = std::min(name.size(), name.find_first_not_of("0123456789abcdef"));
  return digits == kChunkNameBytes && (digits == name.size() || name.ends_with(".tmp"));
}

}  // namespace

void erase_chunks(ChunkNames& names, const table::BlobManifest& manifest) {
  for (const base::Digest& chunk : manifest.chunks) names.erase(base::hex_of(chunk));
}

bool is_missing_chunk(const Error& error) {
  const std::string* const found = error.detail("found");
  return error.code() == ErrorCode::corrupt && found != nullptr && *found == kChunkMissing;
}

ChunkStore::ChunkStore(env::FileSystem& files, std::string directory, MakeParents make_parents)
    : files_(files), directory_(std::move(directory)), make_parents_(std::move(make_parents)) {}

std::string ChunkStore::path_of(std::string_view name) const {
  return env::join(env::join(directory_, name.substr(0, 2)), name);
}

Status ChunkStore::read_file(const std::string& path, std::string& bytes) const {
  const auto file = files_.open(path, env::OpenMode::kRead);
  if (!file && file.error().code() == ErrorCode::not_found) return bad_chunk(path, kChunkMissing);
  if (!file) return file.error();
  BRAID_ASSIGN(const std::uint64_t size, (*file)->size());
  BRAID_ASSIGN(const std::size_t count, (*file)->read_at(0, bytes.data(), bytes.size()));
  if (size != bytes.size() || count != size) return bad_chunk(path, "damaged");
  return Unit{};
}

Status ChunkStore::read(const table::BlobManifest& manifest, std::uint64_t offset,
                        std::uint64_t length, const Sink& sink) const {
  std::string chunk;
  while (offset < manifest.size_bytes && length > 0) {
    const std::size_t skipped = offset % manifest.chunk_bytes;
    const base::Digest& digest = manifest.chunks[offset / manifest.chunk_bytes];
    const std::string path = path_of(base::hex_of(digest));
    chunk.resize(std::min(manifest.chunk_bytes, manifest.size_bytes - (offset - skipped)));
    const auto read_whole = [&]() -> Status {
      BRAID_TRY(read_file(path, chunk));
      if (base::sha256(chunk) != digest) return bad_chunk(path, "damaged");  // G32
      return Unit{};
    };
    Status whole = read_whole();
    if (!whole && whole.error().code() == ErrorCode::corrupt) {
      env::CachingFileSystem* const cache = env::cache_of(files_);
      if (cache != nullptr && cache->map_expected({path, chunk.size(), digest}))
        whole = read_whole();
    }
    if (!whole) return whole.error().with("digest", base::hex_of(manifest.digest));
    const std::string_view piece = std::string_view(chunk).substr(skipped, length);
    BRAID_TRY(sink(piece));
    offset += piece.size();
    length -= piece.size();
  }
  return Unit{};
}

Status ChunkStore::unless_lost(const Status& failure, const table::BlobManifest& manifest) const {
  const bool is_blob = manifest.chunk_bytes == kBlobChunkBytes;
  if (!report_lost_ || !is_blob || failure.error().code() != ErrorCode::corrupt) return failure;
  report_lost_(manifest.digest);
  return Unit{};
}

Result<std::string> ChunkStore::read_all(const table::BlobManifest& manifest) const {
  std::string bytes;
  bytes.reserve(manifest.size_bytes);
  const Status whole = read(manifest, 0, UINT64_MAX, [&](std::string_view piece) -> Status {
    bytes += piece;
    return Unit{};
  });
  if (whole) return bytes;
  BRAID_TRY(unless_lost(whole, manifest));
  return std::string();
}

Result<std::shared_ptr<const table::ValueFile>> ChunkStore::open_values(
    const table::ValueFileName& name) const {
  const env::ExpectedFile expected{path_of(base::hex_of(name.digest)), name.size_bytes,
                                   name.digest};
  auto mapped = env::map_partly(files_, expected.path, &expected);
  if (mapped) return table::ValueFile::open(*std::move(mapped), name, expected.path);
  if (mapped.error().code() != ErrorCode::not_found) return mapped.error();
  return Error(ErrorCode::corrupt, "a value file is missing")
      .with("file", expected.path)
      .with("remedy", "restore the file from a backup");
}

Result<std::shared_ptr<const table::ValueFile>> ChunkStore::shared_values(
    const table::ValueFileName& name) const {
  constexpr std::size_t kOpenFilesMax = 256;
  {
    const env::Lock lock(values_mutex_);
    if (const auto found = values_.find(name); found != values_.end()) return found->second;
  }
  BRAID_ASSIGN(auto opened, open_values(name));
  const env::Lock lock(values_mutex_);
  if (values_.size() >= kOpenFilesMax) values_.clear();
  return values_.emplace(name, std::move(opened)).first->second;
}

Result<bool> ChunkStore::has_files() const {
  const auto shards = files_.list(directory_);
  if (!shards && shards.error().code() != ErrorCode::not_found) return shards.error();
  return shards && !shards->empty();
}

Status ChunkStore::verify(const table::BlobManifest& manifest) const {
  base::Sha256 sum;
  const Status whole = read(manifest, 0, UINT64_MAX, [&](std::string_view piece) -> Status {
    sum.update(piece);
    return Unit{};
  });
  if (!whole) return unless_lost(whole, manifest);
  if (sum.finish() == manifest.digest) return Unit{};
  return Error(ErrorCode::corrupt, "the chunks of a blob do not match its digest")
      .with("digest", base::hex_of(manifest.digest));
}

bool ChunkStore::is_staged(std::string_view manifest) const {
  const env::Lock lock(staged_mutex_);
  return staged_.contains(manifest);
}

Status ChunkStore::write_file(const std::string& path, std::string_view bytes) {
  BRAID_TRY(make_parents_(path));
  if (env::CachingFileSystem* const cache = env::cache_of(files_)) {
    if (cache->is_reusable(path)) {
      const env::ExpectedFile chunk{path, bytes.size(), base::sha256(bytes)};
      BRAID_ASSIGN(const auto damaged, cache->check_stored({&chunk, 1}, env::Recheck::kAlways));
      if (damaged.empty()) return Unit{};
    }
  } else if (files_.stat(path)) {
    // A file was synced before it got this name. One that has been damaged since is replaced.
    std::string stored(bytes.size(), '\0');
    if (read_file(path, stored) && stored == bytes) return Unit{};
  }
  for (;;) {
    const std::string temporary = path + '.' + std::to_string(next_temporary_++) + ".tmp";
    const auto file = files_.open(temporary, env::OpenMode::kCreateNew);
    if (!file && file.error().code() == ErrorCode::already_exists) continue;  // left by a crash
    if (!file) return file.error();
    Status written = (*file)->write_at(0, bytes);
    if (written) written = (*file)->sync();
    if (written) written = files_.rename(temporary, path);
    if (!written) static_cast<void>(files_.remove(temporary).ok());
    return written;
  }
}

Result<std::vector<std::string>> ChunkStore::list_files() const {
  std::vector<std::string> found;
  const auto shards = files_.list(directory_);
  if (!shards && shards.error().code() == ErrorCode::not_found) return found;
  if (!shards) return shards.error();
  // The target of a link may belong to another graph.
  BRAID_TRY(env::refuse_link(files_, env::parent_of(directory_)));
  BRAID_TRY(env::refuse_link(files_, directory_));
  for (const std::string& shard : *shards) {
    const std::string path = env::join(directory_, shard);
    BRAID_ASSIGN(const bool is_link, files_.is_link(path));
    if (is_link || shard.size() != 2) continue;
    BRAID_ASSIGN(const env::FileInfo info, files_.stat(path));
    if (!info.is_directory) continue;
    BRAID_ASSIGN(std::vector<std::string> names, files_.list(path));
    for (std::string& name : names) {
      if (name.starts_with(shard) && is_chunk_file(name)) found.push_back(std::move(name));
    }
  }
  return found;
}

Result<ChunkStore::Swept> ChunkStore::delete_unreachable(const EraseReachable& erase_reachable) {
  Swept swept;
  BRAID_ASSIGN(const std::vector<std::string> names, list_files());
  if (names.empty()) return swept;
  ChunkNames unreachable(names.begin(), names.end());
  BRAID_TRY(erase_reachable(unreachable));
  if (env::CachingFileSystem* const cache = env::cache_of(files_)) {
    for (auto name = unreachable.begin(); name != unreachable.end();) {
      const env::Lock lock(mutex_);  // G31, as below
      std::vector<std::string> paths;
      for (; name != unreachable.end() && paths.size() < kChunksPerRemoval; ++name) {
        if (!spared_->contains(name->substr(0, kChunkNameBytes))) paths.push_back(path_of(*name));
      }
      BRAID_ASSIGN(const env::RemovedFiles removed, cache->remove_all(paths));
      swept = {swept.files + removed.count, swept.bytes + removed.bytes};
    }
    return swept;
  }
  for (const std::string& name : unreachable) {
    const std::string path = path_of(name);
    const auto info = files_.stat(path);
    if (info && info->is_directory) continue;
    // Under the lock, so that a writer either spares the file or finds it gone (G31).
    const env::Lock lock(mutex_);
    if (spared_->contains(std::string_view(name).substr(0, kChunkNameBytes))) continue;
    BRAID_TRY(files_.remove(path));
    swept.files += 1;
    swept.bytes += info ? info->size_bytes : 0;
  }
  return swept;
}

Result<ChunkStore::Swept> ChunkStore::sweep(const EraseReachable& erase_reachable) {
  {
    const env::Lock lock(mutex_);
    spared_.emplace(held_.begin(), held_.end());
  }
  Result<Swept> swept = delete_unreachable(erase_reachable);
  {
    const env::Lock lock(values_mutex_);
    values_.clear();  // a mapped file keeps its disk space
  }
  const env::Lock lock(mutex_);
  spared_.reset();
  return swept;
}

StagedChunks::~StagedChunks() {
  {
    // First, so that no commit is accepted for chunks that are no longer held.
    const env::Lock lock(store_.staged_mutex_);
    for (std::size_t i = 0; i < staged_count_; ++i) {
      store_.staged_.erase(store_.staged_.find(manifests_[i]));
    }
  }
  const env::Lock lock(store_.mutex_);
  for (const std::string& name : held_) store_.held_.erase(store_.held_.find(name));
}

Status StagedChunks::append(std::string_view bytes) {
  BRAID_ASSERT(current_.size_bytes % kBlobChunkBytes == 0);
  sum_->update(bytes);
  current_.size_bytes += bytes.size();
  for (std::size_t at = 0; at < bytes.size(); at += kBlobChunkBytes) {
    BRAID_ASSIGN(const base::Digest digest, put_chunk(bytes.substr(at, kBlobChunkBytes)));
    current_.chunks.push_back(digest);
  }
  return Unit{};
}

Result<base::Digest> StagedChunks::put_chunk(std::string_view bytes) {
  const base::Digest digest = base::sha256(bytes);
  const std::string name = base::hex_of(digest);
  if (held_.contains(name)) return digest;
  {
    const env::Lock lock(store_.mutex_);
    store_.held_.insert(name);
    if (store_.spared_) store_.spared_->insert(name);
  }
  held_.insert(name);
  BRAID_TRY(store_.write_file(store_.path_of(name), bytes));
  return digest;
}

table::BlobManifest StagedChunks::end_blob() {
  current_.digest = sum_->finish();
  sum_.emplace();
  manifests_.push_back(table::encode_blob_manifest(current_));
  return std::exchange(current_, {});
}

Status StagedChunks::finish() {
  // Also for chunks that existed: their writer may have died before it synced the directory.
  std::set<std::string> directories;
  for (const std::string& name : held_) directories.insert(env::parent_of(store_.path_of(name)));
  for (const std::string& path : directories) BRAID_TRY(store_.files_.sync_directory(path));  // G30
  const env::Lock lock(store_.staged_mutex_);
  for (; staged_count_ < manifests_.size(); ++staged_count_) {
    store_.staged_.insert(manifests_[staged_count_]);
  }
  return Unit{};
}

}  // namespace braid::fragments
