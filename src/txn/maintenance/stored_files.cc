// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/stored_files.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/util/coding.h"
#include "storage/archive/archived_log.h"
#include "storage/fragments/fragment_chunks.h"
#include "txn/domain/blob/blob_domain.h"

namespace braid::maintenance {
namespace {

ExpectedFiles distinct_files(ExpectedFiles files) {
  std::ranges::sort(files, {}, &env::ExpectedFile::path);
  files.erase(std::ranges::unique(files, {}, &env::ExpectedFile::path).begin(), files.end());
  return files;
}

template <class Pin>
env::ExpectedFile pinned_file(const std::string& directory, const Pin& pin) {
  return {directory + "/objects/" + fragments::object_path(pin.object), pin.size_bytes, pin.digest};
}

void add_chunk_files(const std::string& directory, const table::BlobManifest& blob,
                     ExpectedFiles& out) {
  std::uint64_t left_bytes = blob.size_bytes;
  for (const base::Digest& chunk : blob.chunks) {
    const std::string name = base::hex_of(chunk);
    const std::uint64_t size_bytes = std::min(left_bytes, blob.chunk_bytes);
    out.push_back(
        {env::join(directory + "/objects/blobs/" + name.substr(0, 2), name), size_bytes, chunk});
    left_bytes -= size_bytes;
  }
}

Status add_chunks_in(env::FileSystem& files, const std::string& directory,
                     const env::ExpectedFile& fragment, ExpectedFiles& out) {
  BRAID_ASSIGN(const table::ChunkedCells cells, fragments::read_chunked_cells(files, fragment));
  for (const auto& [cell, blob] : cells) add_chunk_files(directory, blob, out);
  return Unit{};
}

/// Goes on after a fragment that cannot be read, and returns the first error.
Status add_value_chunks(env::FileSystem& files, const std::string& directory,
                        std::span<const table::PinnedFragment> fragments, ExpectedFiles& out) {
  std::set<std::string> seen;
  Status first_failure = Unit{};
  for (const table::PinnedFragment& fragment : fragments) {
    if (!seen.insert(fragment.pin->object).second) continue;
    Status added = add_chunks_in(files, directory, pinned_file(directory, *fragment.pin), out);
    if (!added && added.error().kind() == ErrorKind::kUnavailable) return added;
    if (first_failure) first_failure = std::move(added);
  }
  return first_failure;
}

}  // namespace

env::ExpectedFile deletes_file(const std::string& directory, const table::DeletesPin& deletes) {
  return pinned_file(directory, deletes);
}

ExpectedFiles data_files(const std::string& directory,
                         std::span<const table::PinnedFragment> fragments) {
  ExpectedFiles files;
  for (const table::PinnedFragment& fragment : fragments) {
    files.push_back(pinned_file(directory, *fragment.pin));
    if (fragment.deletes != nullptr) files.push_back(pinned_file(directory, *fragment.deletes));
  }
  return distinct_files(std::move(files));
}

Result<ExpectedFiles> value_chunks(env::FileSystem& files, const std::string& directory,
                                   std::span<const table::PinnedFragment> fragments) {
  ExpectedFiles chunks;
  BRAID_TRY(add_value_chunks(files, directory, fragments, chunks));
  return distinct_files(std::move(chunks));
}

Result<ExpectedFiles> blob_chunks(const std::string& directory, const manifest::Root& root) {
  ExpectedFiles chunks;
  BRAID_TRY(domain::for_each_blob(
      root, [&](const table::BlobManifest& blob) { add_chunk_files(directory, blob, chunks); }));
  return distinct_files(std::move(chunks));
}

ExpectedFiles archive_files(const log::CommitLog& log) {
  ExpectedFiles files;
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  const auto current = archived == nullptr ? nullptr : archived->generation();
  if (current == nullptr || current->manifest.empty()) return files;
  for (const archive::FileRef& file : current->manifest.files())
    files.push_back({archived->folder().path_of(file.name), file.size_bytes, file.digest});
  return files;
}

Status check_graph_files(env::FileSystem& files, const std::string& directory,
                         const manifest::Root& root, const log::CommitLog* log,
                         const FileCheck& check) {
  env::CachingFileSystem* const cache = env::cache_of(files);
  const auto pause = cache == nullptr ? nullptr : cache->pause_eviction();
  const std::vector<table::PinnedFragment> fragments = root.layers->all();
  ExpectedFiles named = data_files(directory, fragments);
  if (log != nullptr) std::ranges::move(archive_files(*log), std::back_inserter(named));
  // The rest is checked even if some files cannot be listed or are lost, so that all repairs
  // happen.
  const auto blobs = blob_chunks(directory, root);
  if (blobs) named.insert(named.end(), blobs->begin(), blobs->end());
  Status whole = check(named);
  if (!whole && whole.error().code() != ErrorCode::corrupt) return whole;
  ExpectedFiles chunks;
  const Status listed = add_value_chunks(files, directory, fragments, chunks);
  const Status rest = check(distinct_files(std::move(chunks)));
  if (!rest && rest.error().code() != ErrorCode::corrupt) return rest.error();
  for (const Status& step : {whole, listed, rest}) BRAID_TRY(step);
  return blobs ? Status(Unit{}) : Status(blobs.error());
}

Status ensure_graph_stored(const history::Store& store, const manifest::Root& root,
                           const std::string& directory, env::Recheck recheck) {
  return check_graph_files(store.env.files, directory, root, &store.log,
                           [&](const ExpectedFiles& files) {
                             return env::ensure_stored(store.env.files, files, recheck);
                           });
}

}  // namespace braid::maintenance
