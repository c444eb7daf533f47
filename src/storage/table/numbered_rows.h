// SPDX-License-Identifier: Apache-2.0
// All rows of a table as an image shows them, with what a mutation has changed and not committed
// laid over it: numbered, found by id, gone over in order of their numbers, read column by column.
//
// Invariants
//   T20  The live numbers are one to one the rows of Image::scan(). A
//        row of a fragment keeps its number when a delta row changes it, so that what was worked
//        out of fragments alone (FragmentRows, index/topology.h) serves images to come.
// Layer: table. Threads: immutable; any thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "braid/result.h"
#include "storage/table/row_numbers.h"

namespace braid::table {

class NumberedRows {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// `base`: FragmentRows::of() the same image and table. Reads each delta row. `may_go_on`: as
  /// there.
  static Result<std::shared_ptr<const NumberedRows>> of(const Image& image, TableId table,
                                                        std::shared_ptr<const FragmentRows> base,

                                                        const MayGoOn& may_go_on = go_on);

  /// A copy with the same numbers, in which only the visible rows are live. of() itself ignores
  /// row-level security; exec::ImageViews applies it. `visible_deltas` has an entry for each of
  /// deltas().
  std::shared_ptr<const NumberedRows> restricted(const RowBits& visible_in_base,
                                                 const std::vector<bool>& visible_deltas) const;
  bool has_hidden_rows() const { return has_hidden_rows_; }

  const std::shared_ptr<const FragmentRows>& base() const { return base_; }
  /// Numbers are below it.
  RowNumber end() const { return end_; }
  std::uint64_t count() const { return count_; }
  /// Requires: row < end(), as for all that follow.
  bool is_live(RowNumber row) const { return live_[row]; }
  /// Whether every number is live and stands in a fragment.
  bool is_plain() const { return is_plain_; }
  /// The row as a whole if it is a delta row; nullptr if it stands in a block of the base.
  const RowImage* delta(RowNumber row) const;
  /// Whether delta() may be set for a row of this block of the base.
  bool changes(const RowBlock& block) const { return changed_blocks_.contains(block.first); }
  std::string_view id(RowNumber row) const;
  /// Of a live row; kNoRow if there is none.
  RowNumber find(std::string_view id) const;

  /// A row that is not, or not as it is, in the base.
  struct Delta {
    RowImage row;
    RowNumber number = kNoRow;
    bool is_live = false;
  };
  /// By id.
  const std::vector<Delta>& deltas() const { return deltas_; }

  explicit NumberedRows(Token) {}

 private:
  Status collect(const Image& image, TableId table, const MayGoOn& may_go_on);
  void number();

  std::shared_ptr<const FragmentRows> base_;
  std::vector<Delta> deltas_;
  /// Of rows of the base that were changed: which delta has them.
  std::unordered_map<RowNumber, std::uint32_t> changed_;
  std::set<RowNumber> changed_blocks_;
  RowNumber end_ = 0;
  RowBits live_;
  std::uint64_t count_ = 0;
  bool is_plain_ = false;
  bool has_hidden_rows_ = false;
};

}  // namespace braid::table
