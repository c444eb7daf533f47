// SPDX-License-Identifier: Apache-2.0
// All rows of a table in one image, with dense numbers: the rows of its fragments, and the
// unflushed rows on top. The rows of a later image are derived from them, and share all that is
// unchanged.
//
// Invariants
//   T20  The live numbers are one to one the rows of Image::scan(). A row of a fragment keeps its
//        number when a delta row changes it. Other ids follow in the order of their first unflushed
//        write and then by id, and keep their number when they are removed. So after() and of()
//        give the same numbers, and a number keeps its id for as long as the origin stays.
// Layer: table. Threads: immutable; any thread.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/table/row_map.h"
#include "storage/table/row_numbers.h"

namespace braid::table {

struct WrittenRow;

class NumberedRows {
 public:
  using Pointer = std::shared_ptr<const NumberedRows>;

  /// The rows of the fragments alone.
  explicit NumberedRows(std::shared_ptr<const FragmentRows> base);
  /// `base`: FragmentRows::of() the same image and table. Reads each unflushed row.
  static Result<Pointer> of(const Image& image, TableId table,
                            std::shared_ptr<const FragmentRows> base,
                            const MayGoOn& may_go_on = go_on);
  /// Reads only the rows written after `shared`, and returns `earlier` itself if there are none.
  /// Requires: `earlier` is unrestricted, its image has the same origin and the same history up to
  /// `shared` (table_version.h), and `earlier->written_at() <= shared`.
  static Result<Pointer> after(const Pointer& earlier, Position shared, const Image& image,
                               TableId table, const MayGoOn& may_go_on = go_on);

  // of() and after() ignore row-level security. exec::ImageViews applies it with these two.
  /// The rows of the fragments alone, of which only the visible ones are live.
  static Pointer restricted(std::shared_ptr<const FragmentRows> base, RowBits visible);
  /// These restricted rows, brought up to date with the `changed` rows of `all`. `visible` has an
  /// entry for each of those. Requires: `all` keeps the numbers of the rows that these came from.
  Pointer restricted_after(const NumberedRows& all, std::span<const RowNumber> changed,
                           const std::vector<bool>& visible) const;
  bool has_hidden_rows() const { return has_hidden_rows_; }

  /// Replaces or removes a row in a private copy, or appends one if `row` is end(). find() does not
  /// find an appended row. The original must stay alive while the copy is edited.
  void edit(RowNumber row, RowImage image, bool is_live);

  const std::shared_ptr<const FragmentRows>& base() const { return base_; }
  /// Numbers are below it.
  RowNumber end() const { return end_; }
  std::uint64_t count() const { return count_; }
  /// The last unflushed write; 0 if there is none.
  Position written_at() const { return written_at_; }
  /// An estimate for the unflushed rows. They are charged to the pool of the caches.
  std::size_t memory_bytes() const { return memory_bytes_; }
  /// Whether every number is live and stands in a fragment.
  bool is_plain() const { return deltas_.empty() && count_ == end_; }

  /// Requires: row < end(), as for all that follow.
  bool is_live(RowNumber row) const { return ((live_word(row / 64) >> (row % 64)) & 1U) != 0; }
  /// is_live() of the 64 rows from `64 * word`. The bits from end() on are set.
  std::uint64_t live_word(std::uint32_t word) const {
    return (word < live_words_.size() ? live_words_[word] : ~std::uint64_t{0}) ^ flipped_[word];
  }
  /// The row if it is a live unflushed row; otherwise nullptr. The large values that an update has
  /// kept are references (large_values.h).
  const RowImage* delta(RowNumber row) const {
    const Delta* const found = deltas_[row].get();
    return found != nullptr && found->is_live ? &found->row : nullptr;
  }
  /// As delta(), with the values of the references. They are read once, and live as long as the
  /// row.
  Result<const RowImage*> whole_delta(RowNumber row) const;
  /// Requires: delta(row), and no edit().
  Position delta_stamp(RowNumber row) const { return deltas_[row]->stamp; }
  /// The first row in [from, until) that an unflushed write inserted, updated or removed; otherwise
  /// `until`.
  RowNumber next_changed(RowNumber from, RowNumber until) const {
    return deltas_.next(from, until);
  }
  /// Whether delta() may be set for a row of this block of the base.
  bool changes(const RowBlock& block) const {
    return next_changed(block.first, block.first + block.rows) < block.first + block.rows;
  }
  std::string_view id(RowNumber row) const;
  /// Fragment::load() of a row that is in a fragment.
  Status load(RowNumber row, std::optional<std::size_t> property, std::string_view name = {}) const;
  /// Of a live row; kNoRow if there is none.
  RowNumber find(std::string_view id) const;

  /// All rows that next_changed() finds, ascending.
  std::vector<RowNumber> changed() const { return deltas_.differences(Deltas()); }
  /// Whether the two differ only in the rows of changed_since(): they have the same base, and the
  /// same rows of it are hidden.
  bool is_comparable_to(const NumberedRows& other) const { return base_live_ == other.base_live_; }
  /// The numbers whose rows may differ, ascending. `other` may be older, newer or of another
  /// branch, so a number may be beyond the end() of one of the two. The time is proportional to the
  /// result, which has only the rows written since the two were derived from a common ancestor.
  std::vector<RowNumber> changed_since(const NumberedRows& other) const {
    return deltas_.differences(other.deltas_);
  }
  /// Whether each number of `earlier` has the same id here. Requires: the same fragments.
  bool keeps_numbers_of(const NumberedRows& earlier) const;

 private:
  struct WholeRow;
  struct Delta {
    /// Only the id unless it is live.
    RowImage row;
    bool is_live = false;
    /// Of a row beyond the base: the previous entry of its bucket.
    RowNumber next_in_bucket = 0;
    env::CacheCharge charge = {};
    Position stamp = {};
    /// Null unless the row has references.
    std::shared_ptr<WholeRow> whole = nullptr;
  };
  using Deltas = RowMap<std::shared_ptr<const Delta>>;

  Status apply(const Image& image, TableId table, WrittenRow written);
  void put(RowNumber row, std::shared_ptr<const Delta> delta);
  /// Among the rows beyond the base, live or not.
  RowNumber find_added(std::string_view id) const;

  std::shared_ptr<const FragmentRows> base_;
  /// The live and visible rows of the base, and their words.
  std::shared_ptr<const RowBits> base_live_;
  std::span<const std::uint64_t> live_words_;
  /// By word, the bits in which is_live() differs from those.
  RowMap<std::uint64_t> flipped_;
  Deltas deltas_;
  /// A chained hash table of the ids beyond the base. An entry is a row number plus one.
  RowMap<RowNumber> buckets_;
  RowNumber end_ = 0;
  std::uint64_t count_ = 0;
  Position written_at_;
  std::size_t memory_bytes_ = 0;
  bool has_hidden_rows_ = false;
};

}  // namespace braid::table
