// SPDX-License-Identifier: Apache-2.0
// The rows of the fragments of a table, numbered: what a scan, an edge and a column agree on.
// Numbers count the rows of all fragments, also those that no longer count, so that a number leads
// to its place by a step or two; what delta rows say is laid over them by NumberedRows.
//
// Ids and stamps are verified page by page when they are read. The functions that read them return
// no error, so a caller must call check_ids() before it uses them, or damage() before it trusts
// anything that it has derived from them.
// Layer: table. Threads: immutable to its users; any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/env/cache_memory.h"
#include "base/util/poll.h"
#include "braid/result.h"
#include "storage/table/image.h"

namespace braid::table {

/// Of one table and one object that numbers it.
using RowNumber = std::uint32_t;
/// No row: what an optional pattern leaves unbound.
inline constexpr RowNumber kNoRow = UINT32_MAX;

/// Whether there is time for what takes long.
using MayGoOn = base::Poll;
inline Status go_on() { return Unit{}; }
/// How many rows are looked at between two questions.
inline constexpr std::size_t kRowsBetweenAsking = 4096;

struct Zone;

/// Rows [first, first + rows) are one batch of a fragment.
struct RowBlock {
  RowNumber first = 0;
  std::uint32_t rows = 0;
  std::shared_ptr<const Fragment> source;
  std::size_t batch = 0;
  /// The stamp of rows that have none of their own.
  Position pinned;
  /// Of the first row in its fragment.
  std::uint32_t ordinal = 0;
  /// Which fragment, in the order of FragmentRows::fragments().
  std::uint32_t fragment = 0;

  /// See Fragment::values() and Fragment::values_at().
  Result<const columnar::arrow::Array*> values(std::size_t property) const {
    return source->values(batch, property);
  }
  Result<const columnar::arrow::Array*> values_at(std::size_t property, std::size_t offset) const {
    return source->values_at({batch, offset}, property);
  }
  /// Null if there are no statistics of the property (table/statistics.h).
  const Zone* zone(std::size_t property) const;
  Result<std::string_view> end_id(std::size_t offset, bool is_source) const {
    return source->text({batch, offset}, is_source ? IdColumn::src : IdColumn::dst);
  }
};

/// One bit a row, all set at first. It takes no memory until one is cleared.
class RowBits {
 public:
  RowBits() = default;
  explicit RowBits(std::size_t size) : size_(size) {}
  bool operator[](RowNumber row) const {
    return words_.empty() || ((words_[row / 64] >> (row % 64)) & 1U) != 0;
  }
  void clear(RowNumber row) {
    if (words_.empty()) words_.assign((size_ + 63) / 64, ~std::uint64_t{0});
    words_[row / 64] &= ~(std::uint64_t{1} << (row % 64));
  }
  /// Empty if all bits are set. The bits after the last row are set.
  std::span<const std::uint64_t> words() const { return words_; }

 private:
  std::size_t size_ = 0;
  env::LargeVector<std::uint64_t> words_;
};

/// Finds the number of an id. Made of rows one after the other; of equal ids one stays.
class IdTable {
 public:
  explicit IdTable(std::size_t ids);
  /// The number that has the id, or kNoRow. `id_of(number)` gives back what was added.
  template <class IdOf>
  RowNumber find(std::string_view id, const IdOf& id_of) const {
    const std::uint32_t hash = hash_of(id);
    for (std::size_t at = place_of(hash); slots_[at].row != kNoRow; at = next(at)) {
      if (slots_[at].hash == hash && id_of(slots_[at].row) == id) return slots_[at].row;
    }
    return kNoRow;
  }
  /// Requires: it is not there, and there are fewer than were announced.
  void add(std::string_view id, RowNumber row);
  /// Requires: `before` is there.
  void replace(std::string_view id, RowNumber before, RowNumber row);
  void prefetch(std::string_view id) const { __builtin_prefetch(&slots_[place_of(hash_of(id))]); }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    RowNumber row = kNoRow;
  };
  static std::uint32_t hash_of(std::string_view id);
  std::size_t place_of(std::uint32_t hash) const {
    return static_cast<std::size_t>((std::uint64_t{hash} * slots_.size()) >> 32U);
  }
  std::size_t next(std::size_t at) const { return at + 1 == slots_.size() ? 0 : at + 1; }

  env::LargeVector<Slot> slots_;
};

class FragmentRows {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// All fragments of the table that the image sees. `may_go_on`: asked now and then; an error of
  /// it ends the work. `resource_limit` beyond 2^32 - 2 rows.
  static Result<std::shared_ptr<const FragmentRows>> of(const Image& image, TableId table,
                                                        const MayGoOn& may_go_on = go_on);
  /// The rows that of() has to compare with those of other fragments. A flush leaves none.
  static Result<std::uint64_t> unmerged_rows(const Image& image, TableId table);
  /// Oldest first, the order in which their rows are numbered. Stored topologies depend on it.
  static Result<std::vector<PinnedFragment>> ordered_fragments(const Image& image, TableId table);

  /// Numbers are below it.
  RowNumber end() const { return end_; }
  const std::vector<RowBlock>& blocks() const { return blocks_; }
  const std::vector<PinnedFragment>& fragments() const { return fragments_; }
  /// Requires: row < end(), as for all that follow.
  const RowBlock& block_of(RowNumber row) const;
  /// Whether it is the newest of its id here, and does not say that the row is gone.
  bool is_live(RowNumber row) const { return live_[row]; }
  const RowBits& live() const { return live_; }
  std::uint64_t live_count() const { return live_count_; }
  std::string_view id(RowNumber row) const;
  Position stamp(RowNumber row) const;
  Result<StoredRow> read(RowNumber row, Reading reading = Reading::kValues) const;

  /// The newest row of the id, live or not; kNoRow if there is none. Uses binary search until
  /// the lookups have cost as much as building a hash table.
  RowNumber newest(std::string_view id) const;
  /// The first number of each fragment.
  RowNumber first_of(std::size_t fragment) const { return firsts_[fragment]; }

  /// Verifies all ids and stamps.
  Status check_ids() const;
  /// `corrupt` once id(), stamp() or newest() has met damage, and so has given a wrong result.
  Status damage() const { return is_damaged_ ? Status(*damage_) : Unit{}; }

  explicit FragmentRows(Token) {}

 private:
  Status add(const std::shared_ptr<const Fragment>& fragment, Position pinned);
  void remove(RowNumber row) {
    if (!live_[row]) return;
    live_.clear(row);
    --live_count_;
  }
  Status drop_deleted(const Image& image);
  Status drop_removed();
  Status drop_replaced(const Image& image, TableId table, const MayGoOn& may_go_on);
  void drop_older(RowNumber row, RowNumber other);
  Status keep_newest(const MayGoOn& may_go_on);
  void index_ids() const;
  /// Records an error for damage(), and returns an empty value in its place.
  template <class T>
  T value_of(Result<T> result) const;
  /// kNoRow unless the fragment has a row of the id that counts.
  RowNumber find_in(std::size_t fragment, std::string_view id) const;

  std::vector<PinnedFragment> fragments_;
  std::vector<RowNumber> firsts_;
  std::vector<RowBlock> blocks_;
  RowNumber end_ = 0;
  RowBits live_;
  std::uint64_t live_count_ = 0;
  /// Rows that a deletion vector names: another fragment or nobody has the id.
  RowBits counts_;
  mutable std::atomic<std::uint64_t> searches_{0};
  /// Written once, before `has_ids_` is set.
  mutable std::shared_ptr<const IdTable> ids_;
  mutable std::atomic<bool> has_ids_{false};
  mutable env::Mutex damage_mutex_;
  /// Written once, before `is_damaged_` is set.
  mutable std::optional<Error> damage_;
  mutable std::atomic<bool> is_damaged_{false};
};

}  // namespace braid::table
