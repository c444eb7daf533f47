// SPDX-License-Identifier: Apache-2.0
// The sorted streams of index entries that a lookup merges: one for each fragment, and one or two
// for the unflushed rows of each branch in the snapshot's lineage.
//
// Invariants
//   I8  Entries are never updated. An entry counts only if the version of its row that the snapshot
//       shows has its key, and no later entry has both, so each row is returned once. Only an
//       unflushed schemaless row can have a key without an entry of its own (table/kept_keys.h).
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
  /// Takes the local fragments out whose footers count their labels, and returns how many of their
  /// rows have this one, by an estimate of the deleted ones.
  Result<std::uint64_t> take_counted(std::string_view label, const IndexStore& store);
  const std::vector<LogWindow>& unflushed() const { return unflushed_; }
  /// Whether a row of a fragment has been updated or removed in the log or in another fragment.
  Result<bool> is_replaced(std::string_view id, Position stamp);
  /// For a schemaless entry at `position` whose row has been replaced: the row, if it still counts.
  Result<std::optional<Match>> kept_row(std::string_view key, std::string id, Position position,
                                        const std::optional<table::RowPointer>& current) const;

 private:
  TableParts(const table::Image& image, TableId table) : image_(&image), table_(table) {}
  Status drop_unwritten_windows();
  Result<bool> is_in_later_fragment(std::string_view id, Position stamp) const;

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
  /// Lookup::label.
  std::string label = {};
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
/// Whether a live row has a key in the range. It opens no more index files than it needs.
Result<bool> has_live_entry(IndexRead& read, const KeyRange& range);

}  // namespace braid::index
