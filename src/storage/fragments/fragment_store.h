// SPDX-License-Identifier: Apache-2.0
// The fragments of a graph: files `objects/fragments/<2 hex>/<operation>-<ordinal>.arrow`
// (docs/formats/directory.md), written by the operation whose ULID they carry and reachable once a
// record pins them. Beside each fragment of edges lies its adjacency
// `objects/index/<2 hex>/<operation>-<ordinal>.adj` (layer index): derived, and so written without
// any promise; what is missing or cannot be believed is built again in memory when it is needed.
// Deletion vectors of folds are `objects/deletes/<2 hex>/<operation>-<ordinal>.dv`.
//
// Invariants
//   G3  A fragment or deletion vector is durable, whole and under its name before a record pins it;
//       it is never written again.
//   G4  Only files that no reader can find are removed: no layers of a live root name them, and no
//       operation is under way that may still publish them. Only by the writer that holds the
//       graph's lock.
//   G5  A file has the name of an index only after its bytes were synced: what a crash leaves under
//       it is whole. An index never decides: whether it could be written, is there or is sound
//       changes no answer but that of verify.
// Threads: any, for every public function.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/crew.h"
#include "base/env/file_system.h"
#include "base/env/mutex.h"
#include "braid/ids.h"
#include "braid/result.h"
#include "storage/index/adjacency.h"
#include "storage/schema/schema.h"
#include "storage/table/fold_builder.h"
#include "storage/table/layers.h"

namespace braid::index {
class IndexStore;
class PackedAdjacency;
}  // namespace braid::index

namespace braid::fragments {

class ChunkStore;
class FragmentFile;

/// The path of a fragment or deletion vector below `objects/`.
std::string object_path(std::string_view object);

inline constexpr std::string_view kTopologySuffix = ".csr";

class FragmentStore : public table::FragmentSource {
 public:
  /// An operation that writes files which a record may pin: until it ends, no sweep touches them
  /// (G4). Threads: one.
  class Operation {
   public:
    Operation(FragmentStore& store, const Ulid& id);
    ~Operation();
    Operation(const Operation&) = delete;
    Operation& operator=(const Operation&) = delete;
    const Ulid& id() const { return id_; }
    /// Whether it was published is not known: its files stay as long as this process runs.
    void keep() { kept_ = true; }

   private:
    FragmentStore& store_;
    const Ulid id_;
    bool kept_ = false;
  };

  /// `directory`: the graph's `objects`, made when the first fragment is.
  FragmentStore(env::FileSystem& files, std::string directory);

  Result<std::shared_ptr<const table::Fragment>> fragment(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
      bool is_edge) const override BRAID_EXCLUDES(mutex_);
  Result<std::shared_ptr<const table::Fragment>> uncached_fragment(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
      bool is_edge) const override;
  Result<std::shared_ptr<const table::DeletionVector>> deletes(
      const table::PinnedFragment& pinned) const override BRAID_EXCLUDES(mutex_);
  Status check_whole(const table::Pin& pin) const override BRAID_EXCLUDES(mutex_);
  /// From the index if there is one that belongs to the fragment, else built from the rows and kept
  /// in memory.
  Result<std::shared_ptr<const table::FragmentEdges>> edges(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type) const override
      BRAID_EXCLUDES(mutex_);

  columnar::arrow::Buffer topology_file(const table::Pin& pin,
                                        std::uint64_t identity) const override;
  Result<bool> search(const table::Image& image, const table::ValueSearch& wanted) const override;
  struct TopologyOptions {
    std::function<Status()> may_go_on;
    /// Edge types that exceed either limit are skipped. Sixteen nodes count as one edge.
    std::uint64_t memory_bytes = UINT64_MAX;
    std::uint64_t edges_max = UINT64_MAX;
    env::Crew crew = {};
    /// Whether existing files are verified, and replaced if they are damaged.
    bool repairs = false;
    /// Whether it skips a file that another thread is building.
    bool gives_way = false;
  };
  /// Writes the topology files that the image lacks, as far as that succeeds (G5). False if there
  /// was nothing to write.
  bool store_topologies(const table::Image& image, const TopologyOptions& options);
  /// Deletes the topology files that none of the images uses.
  void prune_topologies(const std::function<std::vector<table::Image>()>& heads);

  /// The secondary indexes, whose files lie beside the adjacency files.
  index::IndexStore& indexes() const { return *secondary_; }

  /// The chunks of blobs and of the large Blob values of fragments.
  ChunkStore& chunks() const { return *chunks_; }
  const table::BlobSource* blobs() const override;
  /// The bytes that the finished fragments of a running operation store as chunks.
  std::uint64_t chunked_bytes(const Ulid& operation) const BRAID_EXCLUDES(mutex_);
  /// Erases from `names` the chunks that any fragment file names. Fails if a file cannot be read,
  /// or if a fragment of `live` is missing.
  Status erase_named_chunks(std::set<std::string, std::less<>>& names,
                            const std::vector<std::shared_ptr<const table::Layers>>& live);

  struct StageOptions {
    env::Crew crew = {};
    /// The bytes of the fragments that a table has already, for the size of its pieces.
    std::function<std::uint64_t(TableId)> stored_bytes = nullptr;
    /// Told once the rows of the table at this place are not needed here any more, by the thread of
    /// the crew that wrote them.
    std::function<void(std::size_t)> written = nullptr;
    /// Called at intervals, from any thread of the crew. Its error ends the writing.
    std::function<Status()> may_go_on = nullptr;
  };
  /// Writes the rows of each table into pieces of its own (table/piece_writer.h), all of them
  /// durable (G3), and the indexes of those with edges as far as that succeeds (G5). After an
  /// error, discard() what was written.
  Result<std::vector<table::Pin>> stage(const Ulid& operation,
                                        const std::vector<table::TableChanges>& changes,
                                        const schema::Schema& schema, const StageOptions& options);
  /// A fragment to be written row by row; under its name and durable when it is finished (G3). An
  /// unfinished one goes with the object. `type` is kept.
  Result<std::unique_ptr<FragmentFile>> begin(const Ulid& operation, std::size_t ordinal,
                                              std::shared_ptr<const schema::RecordType> type,
                                              bool is_edge, const table::FragmentOptions& options);
  /// Verifies a published fragment and gives it a second, durable name of this operation (G3), by a
  /// hard link or else a copy. The same for its indexes, as far as that succeeds (G5). After an
  /// error, discard() what was written.
  Result<table::Pin> adopt(const Ulid& operation, std::size_t ordinal, const table::Pin& source,
                           const std::shared_ptr<const schema::RecordType>& type, bool is_edge);
  /// Writes a deletion vector, durable (G3).
  Result<table::DeletesPin> put_deletes(const Ulid& operation, std::size_t ordinal,
                                        const table::DeletionVector& deletes);
  /// Removes what an operation staged (G4), and holds none of it open. Requires: no record pins it,
  /// nor ever will.
  void discard(const Ulid& operation) BRAID_EXCLUDES(mutex_);
  /// Whether there is any file of the operation, or whether that cannot be told.
  bool has_files(const Ulid& operation);
  /// Fragments and adjacencies that are held open for the next who asks.
  std::size_t open_count() const BRAID_EXCLUDES(mutex_);
  struct Swept {
    std::uint64_t fragments = 0;
    std::uint64_t files = 0;
    std::uint64_t bytes = 0;
  };
  using ObjectNames = std::set<std::string, std::less<>>;
  using LiveLayers = std::function<Result<std::vector<std::shared_ptr<const table::Layers>>>()>;
  /// Removes the files that no live layers name and no operation under way has written: of
  /// operations that did not come to their record, and of history that was given up (G4). `live`
  /// tells, when it is asked, all layers that can still be read through; if it cannot, nothing is
  /// removed.
  /// `spare` is called after `live`, and takes the objects that must stay out of its argument.
  Result<Swept> sweep(const LiveLayers& live, const std::function<Status(ObjectNames&)>& spare = {})
      BRAID_EXCLUDES(mutex_);
  /// Drops the cached mappings of all other objects, so that deleting them frees their disk space.
  void close_unnamed(const table::Layers& layers) BRAID_EXCLUDES(mutex_);
  /// `corrupt` {file} unless the fragment's file is there, and that of its deletion vector, in the
  /// sizes that their pins say. Reads neither.
  Status check_there(const table::PinnedFragment& pinned) const;
  /// Reads the whole file: `corrupt` {file} unless it is there, has the pin's size and digest, and
  /// is a fragment in order.
  Status verify(const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
                bool is_edge) const;
  /// As above, of the fragment's deletion vector, which it must have.
  Status verify_deletes(const table::PinnedFragment& pinned) const;
  /// `corrupt` {file, remedy} if there is an index of the fragment and it is not, byte for byte,
  /// what its rows make it. Reads the fragment, which must have passed verify().
  Status verify_index(const table::Pin& pin,
                      const std::shared_ptr<const schema::RecordType>& type) const;
  /// Writes the adjacency file of a fragment of edges unless it exists.
  Status ensure_adjacency(const table::Pin& pin,
                          const std::shared_ptr<const schema::RecordType>& type);

 private:
  friend class RunFile;
  friend class FragmentFile;
  class SecondaryFiles;
  std::shared_ptr<index::IndexStore> open_secondary();
  std::shared_ptr<ChunkStore> open_chunks();
  /// As check_whole(), without the chunks that the fragment names.
  Status check_own_bytes(const table::Pin& pin) const;
  Status check_chunks(const std::shared_ptr<const env::MappedFile>& file) const;
  Status write_secondary(const table::Pin& pin,
                         const std::shared_ptr<const schema::RecordType>& type, bool is_edge);
  Status adopt_indexes(const table::Pin& source, const table::Pin& adopted, bool is_packed);
  /// Writes and syncs a file below `objects/index`, then gives it its name (G5).
  Status put_index(const std::string& path, std::string_view bytes);
  /// The same for a fragment that was written earlier.
  Status replace_index(const std::string& path, std::string_view bytes);
  /// It may have to be loaded in ranges. Empty if the file must be made again.
  Result<columnar::arrow::Buffer> map_derived(const std::string& path) const;
  std::string topology_path_of(const table::Pin& pin, std::uint64_t identity) const;
  Status verify_topologies(const table::Pin& pin) const;
  std::string path_of(std::string_view object) const;
  std::string deletes_path_of(std::string_view object) const;
  enum class Extent : std::uint8_t { kWhole, kRanges };
  Result<std::shared_ptr<const env::MappedFile>> map(const table::Pin& pin,
                                                     Extent extent = Extent::kWhole) const;
  /// The whole file of a deletion vector, of the size and digest that its pin says.
  Result<std::string> read_deletes(const table::DeletesPin& pin) const;
  /// Makes the folders of `root` and of the file in it.
  Status make_folders(const std::string& root, const std::string& path) BRAID_EXCLUDES(mutex_);
  Status make_directory(const std::string& path) BRAID_EXCLUDES(mutex_);
  std::string index_path_of(std::string_view object) const;
  /// nullptr if there is none.
  std::shared_ptr<const table::Fragment> find_open(const std::string& object,
                                                   std::uint64_t layout) const
      BRAID_REQUIRES(mutex_);
  void close_idle(std::string_view opened) const BRAID_REQUIRES(mutex_);
  Result<std::shared_ptr<const index::Adjacency>> open_index(const table::Pin& pin) const;
  Status write_index(const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type);
  struct FoundFile {
    std::string path;
    /// The fragment or deletion vector that it is, or belongs to.
    std::string object;
    bool is_fragment = false;
    bool is_unfinished = false;
  };
  /// Every file below the directory that is ours.
  Result<std::vector<FoundFile>> find_files();
  Status find_files_in(const std::string& root, std::vector<FoundFile>& out,
                       bool follows_links = false);
  /// Removes those of which `is_dead(file)`.
  template <class IsDead>
  Result<Swept> remove_files(const std::vector<FoundFile>& files, const IsDead& is_dead);
  /// Forgets what is held open of the objects of which `is_dead(name)`.
  template <class IsDead>
  void close_files(const IsDead& is_dead) BRAID_EXCLUDES(mutex_);

  env::FileSystem& files_;
  const std::string directory_;
  const std::string fragments_;
  const std::string indexes_;
  const std::string deletes_;
  const std::string runs_;
  const std::shared_ptr<index::IndexStore> secondary_;
  const std::shared_ptr<ChunkStore> chunks_;
  mutable env::Mutex mutex_;
  /// A file is open once for each layout of its type that readers use.
  mutable std::multimap<std::string, std::shared_ptr<const table::Fragment>, std::less<>> open_
      BRAID_GUARDED_BY(mutex_);
  mutable std::map<std::string, std::shared_ptr<const index::Adjacency>, std::less<>> open_indexes_
      BRAID_GUARDED_BY(mutex_);
  mutable std::map<std::string, std::shared_ptr<const index::PackedAdjacency>, std::less<>>
      open_packed_ BRAID_GUARDED_BY(mutex_);
  mutable std::map<std::string, std::shared_ptr<const table::DeletionVector>, std::less<>>
      open_deletes_ BRAID_GUARDED_BY(mutex_);
  /// Open fragments that nobody has asked for since the last close_idle().
  mutable ObjectNames idle_ BRAID_GUARDED_BY(mutex_);
  mutable std::string newest_operation_ BRAID_GUARDED_BY(mutex_);
  mutable std::uint64_t operations_seen_ BRAID_GUARDED_BY(mutex_) = 0;
  /// Fragments whose digest this process has compared.
  mutable std::set<std::string, std::less<>> whole_ BRAID_GUARDED_BY(mutex_);
  std::set<std::string, std::less<>> durable_directories_ BRAID_GUARDED_BY(mutex_);
  /// Operations under way, by the text of their ids.
  std::set<std::string, std::less<>> under_way_ BRAID_GUARDED_BY(mutex_);
  std::map<std::string, std::uint64_t> chunked_bytes_ BRAID_GUARDED_BY(mutex_);
  /// The topologies that are being built, by the low halves of their identities.
  std::multiset<std::uint64_t> built_topologies_ BRAID_GUARDED_BY(mutex_);
};

/// One fragment being written. Threads: one.
class FragmentFile : public table::FragmentTarget {
  struct Token {
    explicit Token() = default;
  };

 public:
  FragmentFile(Token, FragmentStore& store, std::string object,
               std::shared_ptr<const schema::RecordType> type, bool is_edge);
  ~FragmentFile() override;
  Status append(const table::FragmentRow& row) override;
  bool is_full() const override;
  /// For rows that are not FragmentRows. Valid until finish().
  table::FragmentWriter& writer();
  /// And the index of edges as far as that succeeds (G5).
  Result<table::Pin> finish() override;

 private:
  friend class FragmentStore;
  struct Parts;
  Status open(const table::FragmentOptions& options);

  FragmentStore& store_;
  const std::string object_;
  const std::string path_;
  const std::string unfinished_;
  const std::shared_ptr<const schema::RecordType> type_;
  const bool is_edge_;
  std::unique_ptr<Parts> parts_;
};

/// Where the files of one operation's folds go. Threads: one.
class FoldFiles : public table::FoldSink {
 public:
  FoldFiles(FragmentStore& store, const Ulid& operation) : store_(store), operation_(operation) {}
  Result<std::unique_ptr<table::FragmentTarget>> begin_fragment(
      const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
      const table::FragmentOptions& options) override;
  Result<table::DeletesPin> put_deletes(const table::DeletionVector& deletes) override;

 private:
  FragmentStore& store_;
  const Ulid operation_;
  std::size_t ordinal_ = 0;
};

}  // namespace braid::fragments
