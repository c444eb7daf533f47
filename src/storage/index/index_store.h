// SPDX-License-Identifier: Apache-2.0
// The secondary index files of one graph: opens, caches, rebuilds and verifies them.
//
// Invariants
//   I7  A missing or damaged index file changes no result: it is rebuilt from its fragment.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/mutex.h"
#include "braid/result.h"
#include "storage/index/dead_ranges.h"
#include "storage/index/index_builder.h"
#include "storage/index/unflushed_cache.h"

namespace braid::index {

/// Where index files are kept. A file is named by its fragment and IndexDefinition::id.
class IndexDirectory {
 public:
  virtual ~IndexDirectory() = default;
  virtual std::string path(const table::Pin& pin, std::uint64_t index) const = 0;
  /// Unless `is_whole`, the result may be an env::PartialFile.
  virtual Result<std::shared_ptr<const env::MappedFile>> map(const table::Pin& pin,
                                                             std::uint64_t index,
                                                             bool is_whole) const = 0;
  /// Whether reading a fragment or an index file may take requests to a back end.
  virtual bool is_remote() const = 0;
  /// Creates or replaces the file atomically.
  virtual Status write(const table::Pin& pin, std::uint64_t index, std::string_view bytes) = 0;
  /// The indexes of the fragment that have a file.
  virtual Result<std::vector<std::uint64_t>> list(const table::Pin& pin) const = 0;
};

class IndexStore {
 public:
  /// Without a directory, every index is built in memory.
  IndexStore() = default;
  explicit IndexStore(std::unique_ptr<IndexDirectory> directory)
      : directory_(std::move(directory)) {}

  /// Whether rebuilt files are saved. Waits for a running build. Requires: a directory.
  void set_writable(bool is_writable) BRAID_EXCLUDES(build_mutex_);

  bool is_remote() const { return directory_ != nullptr && directory_->is_remote(); }
  /// The file with all entries, if it is open or stored. It needs no fragment.
  Result<std::optional<IndexFile>> stored(const table::Pin& pin, std::uint64_t index)
      BRAID_EXCLUDES(mutex_);
  /// The stored() files of many fragments of one table, in their order. They are kept together, so
  /// that a lookup need not search for each.
  struct TableFiles {
    struct File {
      /// A position in `pins`.
      std::size_t fragment = 0;
      std::optional<IndexFile> file;
    };
    std::vector<std::shared_ptr<const table::Pin>> pins;
    std::vector<File> files;
  };
  using IsWanted = std::function<Result<bool>(const table::PinnedFragment&)>;
  /// Leaves out the fragments that are not wanted, which must depend on `label` alone.
  Result<std::shared_ptr<const TableFiles>> stored(
      std::span<const table::PinnedFragment* const> fragments, std::uint64_t index,
      const std::string& label, const IsWanted& is_wanted) BRAID_EXCLUDES(mutex_);
  /// A file with at least the entries within `range`. Errors: those of reading the fragment.
  Result<IndexFile> file(const FragmentIndex& target, const KeyRange& range)
      BRAID_EXCLUDES(mutex_, build_mutex_);
  /// Replaces a file that is missing or damaged. Entries keep their ranks.
  Result<IndexFile> repair(const FragmentIndex& target) BRAID_EXCLUDES(mutex_, build_mutex_);
  /// Writes the file of a new fragment. Requires: a directory.
  Status create(const FragmentIndex& target);
  /// Repairs the files of all fragments of the snapshots. A failure is left for a later call.
  void backfill(const std::vector<table::Image>& images) BRAID_EXCLUDES(mutex_, build_mutex_);
  /// The same for missing files alone. It does not read the others.
  void add_missing(const table::Image& image) BRAID_EXCLUDES(mutex_, build_mutex_);
  /// `corrupt` {file, remedy} if an index file of the fragment is damaged, or if one that `type`
  /// defines differs from the rows. Requires: a directory.
  Status verify(const table::Pin& pin, const table::Fragment& rows,
                const schema::RecordType& type) const;
  /// Closes the files of the fragments whose object name `is_removed`.
  void close(const std::function<bool(const std::string&)>& is_removed) BRAID_EXCLUDES(mutex_);

  UnflushedCache& unflushed() { return unflushed_; }
  const std::shared_ptr<DeadRangeCache>& dead_ranges() const { return dead_ranges_; }

 private:
  struct Slot {
    std::optional<IndexFile> file = {};
    /// The entries that `file` has.
    KeyRange range = {};
    int partial_builds = 0;
    bool is_in_memory = false;
  };
  using SlotName = std::pair<std::string, std::uint64_t>;

  Result<IndexFile> map(const table::Pin& pin, std::uint64_t index, bool is_whole = true) const;
  Slot slot_of(const table::Pin& pin, std::uint64_t index) BRAID_EXCLUDES(mutex_);
  IndexFile keep(const table::Pin& pin, std::uint64_t index, Slot slot) BRAID_EXCLUDES(mutex_);
  bool is_writable() BRAID_EXCLUDES(build_mutex_);
  Status backfill_table(const table::Image& image, const schema::RecordType& type, bool checks,
                        std::set<SlotName>& done);

  const std::unique_ptr<IndexDirectory> directory_ = nullptr;
  UnflushedCache unflushed_;
  const std::shared_ptr<DeadRangeCache> dead_ranges_ = std::make_shared<DeadRangeCache>();
  /// Held during a repair, so that concurrent lookups build a file once.
  env::Mutex build_mutex_;
  bool is_writable_ BRAID_GUARDED_BY(build_mutex_) = false;
  env::Mutex mutex_;
  std::map<SlotName, Slot> slots_ BRAID_GUARDED_BY(mutex_);
  /// By table, index and label, the newest first.
  std::map<std::tuple<TableId, std::uint64_t, std::string>,
           std::vector<std::shared_ptr<const TableFiles>>>
      tables_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::index
