// SPDX-License-Identifier: Apache-2.0
// The sorted streams of index entries that a lookup merges: one for each fragment, and one or two
// for the unflushed rows of each branch in the snapshot's lineage.
//
// Invariants
//   I8  Entries are never updated. An entry counts only if it points at the version of its row
//       that the snapshot shows, so each row is returned once.
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/index/key_range.h"
#include "storage/index/secondary.h"
#include "storage/index/state_entries.h"

namespace braid::index {

/// Where the rows of one table of a snapshot are stored.
class TableParts {
 public:
  static Result<TableParts> of(const table::Image& image, TableId table);

  /// Owned by the image.
  const std::vector<const table::PinnedFragment*>& fragments() const { return fragments_; }
  const std::vector<LogWindow>& unflushed() const { return unflushed_; }
  /// Whether a row of a fragment has been updated or removed in the log or in another fragment.
  Result<bool> is_replaced(std::string_view id, Position stamp);

 private:
  TableParts(const table::Image& image, TableId table) : image_(&image), table_(table) {}
  Status drop_unwritten_windows();

  const table::Image* image_;
  TableId table_;
  std::vector<const table::PinnedFragment*> fragments_;
  /// Those that are in no fold.
  std::vector<const table::PinnedFragment*> unfolded_;
  std::vector<LogWindow> unflushed_;
  std::uint64_t rows_checked_ = 0;
};

/// What the sources of one lookup share. It outlives them.
struct IndexRead {
  const table::Image& image;
  IndexStore& store;
  const schema::RecordType& type;
  table::IndexDefinition definition;
  TableParts parts;
  bool descending = false;
  /// Whether each range has only the key that it begins with.
  bool is_exact = false;
};

class EntrySource {
 public:
  virtual ~EntrySource() = default;
  /// Moves to the first or next entry; false if there is none.
  virtual Result<bool> advance() = 0;
  /// The stored key of the entry, until the next advance().
  virtual std::string_view key() const = 0;
  /// The row of the entry, unless the snapshot shows another version or none. It must be called
  /// once for each entry.
  virtual Result<std::optional<Match>> live_row() = 0;
  /// The approximate number of live rows. Called in place of advance(). Unless it `samples`, it
  /// reads no row of a fragment.
  virtual Result<std::uint64_t> estimate(bool samples) = 0;
};

using EntrySources = std::vector<std::unique_ptr<EntrySource>>;

/// `range`: of stored keys. Fragments without entries in it have no source. If the caller
/// `reads_all` sources, their first rows are downloaded together.
Result<EntrySources> open_sources(IndexRead& read, const KeyRange& range, bool reads_all = false);

}  // namespace braid::index
