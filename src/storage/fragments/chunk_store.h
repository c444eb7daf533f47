// SPDX-License-Identifier: Apache-2.0
// Content-addressed chunks: the files `objects/blobs/<2 hex>/<SHA-256>` (docs/formats/blobs.md).
//
// Invariants
//   G30 A chunk is durable under its name before a record or a fragment names it.
//   G31 A sweep deletes no chunk that is reachable, or that was staged at any time during the
//       sweep.
//   G32 No byte of a blob is returned before its whole chunk has matched its digest. The pages of
//       a value file have checksums of their own.
// Threads: a ChunkStore may be used from any thread; a StagedChunks belongs to one.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/mutex.h"
#include "base/util/hash.h"
#include "storage/table/blob_manifest.h"

namespace braid::fragments {

/// Chunk digests in hexadecimal.
using ChunkNames = std::set<std::string, std::less<>>;
void erase_chunks(ChunkNames& names, const table::BlobManifest& manifest);

/// Whether a read failed because the file of a chunk does not exist.
bool is_missing_chunk(const Error& error);

class ChunkStore final : public table::BlobSource {
 public:
  /// Durably creates the directories above a file.
  using MakeParents = std::function<Status(const std::string& path)>;
  ChunkStore(env::FileSystem& files, std::string directory, MakeParents make_parents);

  using Sink = std::function<Status(std::string_view)>;
  /// Passes the part of the range that exists to `sink`. `corrupt` {file}.
  Status read(const table::BlobManifest& manifest, std::uint64_t offset, std::uint64_t length,
              const Sink& sink) const;
  Result<std::string> read_all(const table::BlobManifest& manifest) const override;
  Result<std::shared_ptr<const table::ValueFile>> open_values(
      const table::ValueFileName& name) const override;
  Result<std::shared_ptr<const table::ValueFile>> shared_values(
      const table::ValueFileName& name) const override BRAID_EXCLUDES(values_mutex_);
  /// False if no chunk was ever stored.
  Result<bool> has_files() const;
  /// Checks every chunk and the digest of the whole.
  Status verify(const table::BlobManifest& manifest) const;
  bool is_staged(std::string_view manifest) const override BRAID_EXCLUDES(staged_mutex_);

  /// For salvage from a read-only handle: from now on a damaged blob passes verify(), read_all()
  /// returns it empty, and both call `report` with its digest. Requires: no read is running.
  void read_lost_as_empty(std::function<void(const base::Digest&)> report) {
    report_lost_ = std::move(report);
  }

  struct Swept {
    std::uint64_t files = 0;
    std::uint64_t bytes = 0;
  };
  /// Erases from the set every chunk that is reachable, including through commits that were decided
  /// before the call. After an error no chunk is deleted.
  using EraseReachable = std::function<Status(ChunkNames&)>;
  /// Deletes unreachable chunks and temporary files. Requires: one sweep at a time; the writer lock
  /// is held; no other process reads the graph.
  Result<Swept> sweep(const EraseReachable& erase_reachable) BRAID_EXCLUDES(mutex_);

 private:
  friend class StagedChunks;

  Status unless_lost(const Status& failure, const table::BlobManifest& manifest) const;
  std::string path_of(std::string_view name) const;
  /// Reads the file into `bytes`, which has the expected size.
  Status read_file(const std::string& path, std::string& bytes) const;
  /// Leaves the directory unsynced.
  Status write_file(const std::string& path, std::string_view bytes);
  /// The names of chunks and temporary files.
  Result<std::vector<std::string>> list_files() const;
  Result<Swept> delete_unreachable(const EraseReachable& erase_reachable) BRAID_EXCLUDES(mutex_);

  env::FileSystem& files_;
  const std::string directory_;
  const MakeParents make_parents_;
  std::function<void(const base::Digest&)> report_lost_;
  std::atomic<std::uint64_t> next_temporary_{0};
  env::Mutex mutex_;
  std::multiset<std::string> held_ BRAID_GUARDED_BY(mutex_);
  /// During a sweep: every chunk that has been held since it began.
  std::optional<ChunkNames> spared_ BRAID_GUARDED_BY(mutex_);
  /// Separate from `mutex_`, so that the sequencer never waits for the deletion of a file.
  mutable env::Mutex staged_mutex_;
  std::multiset<std::string, std::less<>> staged_ BRAID_GUARDED_BY(staged_mutex_);
  mutable env::Mutex values_mutex_;
  mutable std::map<table::ValueFileName, std::shared_ptr<const table::ValueFile>> values_
      BRAID_GUARDED_BY(values_mutex_);
};

/// Writes blobs, one after another, and protects their chunks from the sweep while it exists. After
/// an error it can only be destroyed.
class StagedChunks {
 public:
  explicit StagedChunks(ChunkStore& store) : store_(store) {}
  ~StagedChunks();
  StagedChunks(const StagedChunks&) = delete;
  StagedChunks& operator=(const StagedChunks&) = delete;

  /// Requires: the earlier pieces of this blob are whole chunks.
  Status append(std::string_view bytes);
  table::BlobManifest end_blob();
  /// Writes a chunk of any size that is part of no blob, and returns its SHA-256.
  Result<base::Digest> put_chunk(std::string_view bytes);
  /// Makes the ended blobs durable (G30). From then on they count as staged. Call it once, last.
  Status finish();

 private:
  ChunkStore& store_;
  std::optional<base::Sha256> sum_{std::in_place};
  table::BlobManifest current_;
  ChunkNames held_;
  std::vector<std::string> manifests_;
  /// How many of `manifests_` the store knows.
  std::size_t staged_count_ = 0;
};

}  // namespace braid::fragments
