// SPDX-License-Identifier: Apache-2.0
// The live rows of a schemaless table whose labels or edge type pass a test: a bitmap of the
// fragments, and the bits that unflushed writes have flipped. It includes hidden rows.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "storage/table/numbered_rows.h"

namespace braid::index {

class IndexStore;

/// A row passes if it has all labels of one of the lists. Empty: any row.
using LabelTest = std::vector<std::vector<std::string>>;

template <class Names>
bool passes(const LabelTest& test, const Names& names) {
  const auto has = [&](const std::string& label) {
    return std::find(names.begin(), names.end(), label) != names.end();
  };
  return test.empty() ||
         std::ranges::any_of(test, [&](const auto& all) { return std::ranges::all_of(all, has); });
}

class LabelledRows {
 public:
  using Pointer = std::shared_ptr<const LabelledRows>;
  using RowNumber = table::RowNumber;

  /// The rows of the fragments that pass. Words that are zero are left out at both ends.
  struct Bitmap {
    LabelTest test;
    std::uint32_t first_word = 0;
    env::LargeVector<std::uint64_t> words;
    /// The number of rows before each word, and then of all.
    env::LargeVector<RowNumber> ranks;

    std::uint64_t word(std::uint32_t number) const {
      return number - first_word < words.size() ? words[number - first_word] : 0;
    }
    bool contains(RowNumber row) const { return ((word(row / 64) >> (row % 64)) & 1U) != 0; }
    std::size_t memory_bytes() const { return 12 * words.size(); }
  };

  /// Reads only the index entries of the labels. `rows` are of `image`.
  static Result<std::shared_ptr<const Bitmap>> bitmap_of(const table::Image& image,
                                                         const table::FragmentRows& rows,
                                                         LabelTest test, IndexStore& store,
                                                         const table::MayGoOn& may_go_on);
  /// Without unflushed rows.
  LabelledRows(std::shared_ptr<const Bitmap> stored,
               std::shared_ptr<const table::FragmentRows> rows);
  /// Tests only the rows that differ. Requires: `all` is unrestricted and has the same fragments.
  static Result<Pointer> after(const Pointer& earlier, table::NumberedRows::Pointer all,
                               const table::MayGoOn& may_go_on);

  const std::shared_ptr<const Bitmap>& stored() const { return stored_; }
  const table::NumberedRows& all() const { return *all_; }
  std::uint64_t count() const { return count_; }
  // These accept any number.
  std::uint64_t word(std::uint32_t number) const {
    return stored_->word(number) ^ flipped_[number];
  }
  bool contains(RowNumber row) const { return ((word(row / 64) >> (row % 64)) & 1U) != 0; }
  /// The first row in [from, until); otherwise `until`.
  RowNumber next(RowNumber from, RowNumber until) const;
  /// The rows that are in only one of the two, ascending. Requires: equal bitmaps.
  std::vector<RowNumber> differences(const LabelledRows& other) const;

  /// Positions divide a scan evenly: one for each row of the bitmap and each row after the
  /// fragments, and one more.
  std::uint64_t positions() const {
    return std::uint64_t{1} + stored_->ranks.back() + all_->end() - all_->base()->end();
  }
  /// Ascends from 0 to all().end(), which it is from positions() on.
  RowNumber row_at(std::uint64_t position) const;

 private:
  std::shared_ptr<const Bitmap> stored_;
  table::NumberedRows::Pointer all_;
  table::RowMap<std::uint64_t> flipped_;
  std::uint64_t count_ = 0;
};

}  // namespace braid::index
