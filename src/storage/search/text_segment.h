// SPDX-License-Identifier: Apache-2.0
// An immutable inverted index of some texts (docs/formats/search.md). It lists each word rather
// than each stem, so that prefixes and misspellings are compared with what was written.
// Layer: search. Threads: a builder has one; a segment any.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "base/env/memory_limit.h"
#include "storage/search/analyzer.h"
#include "storage/search/segment_bytes.h"
#include "storage/table/row_numbers.h"

namespace braid::search {

/// The length of a null text.
inline constexpr std::uint32_t kNoText = UINT32_MAX;

/// The lists of one word while they are written.
struct Postings {
  base::ByteWriter rows;
  base::ByteWriter positions;
  /// The row whose occurrences are being counted, and the last one that was written.
  std::uint32_t row = 0;
  std::uint32_t written_row = 0;
  std::uint32_t count = 0;
  std::uint32_t position = 0;
  bool is_stop_word = false;
  void end_row();
};

class TextSegmentBuilder {
 public:
  explicit TextSegmentBuilder(Analyzer analyzer, table::MayGoOn may_go_on = table::go_on)
      : analyzer_(std::move(analyzer)), may_go_on_(std::move(may_go_on)) {}
  /// Adds the next row. The text must outlive the builder.
  Status add(std::optional<std::string_view> text) {
    return text ? add_all({&*text, 1}) : add_all({});
  }
  /// The same for the elements of a list, which a phrase does not cross. Empty for null.
  Status add_all(std::span<const std::string_view> texts);
  std::string finish() &&;

 private:
  Result<Postings*> postings_of(std::string_view token);
  Status check_limits();

  Analyzer analyzer_;
  table::MayGoOn may_go_on_;
  std::size_t steps_ = 0;
  env::BuildMemory memory_{"a text index"};
  /// By the word, a zero byte and its stem.
  std::unordered_map<std::string, Postings> words_;
  std::unordered_map<std::string_view, Postings*> spellings_;
  std::vector<std::uint32_t> lengths_;
  std::vector<std::string_view> tokens_;
};

class TextSegment {
 public:
  struct Entry {
    std::string_view word;
    std::string_view stem;
    std::string_view rows;
    std::string_view positions;
  };

  /// `corrupt` unless it is a segment of this many rows.
  static Result<TextSegment> open(SegmentBytes body, std::size_t rows);

  /// The number of words in each row, without stop words.
  std::span<const std::uint32_t> lengths() const { return lengths_; }
  std::size_t size_bytes() const { return entries_.size() + lengths_.size_bytes(); }
  /// Entries are sorted by word.
  std::uint32_t entry_count() const { return static_cast<std::uint32_t>(by_stem_.size()); }
  Entry entry(std::uint32_t index) const;
  std::string_view word(std::uint32_t index) const {
    return base::ByteReader(entries_.substr(offsets_[index])).bytes();
  }
  /// All entries in the order of their stems.
  std::span<const std::uint32_t> by_stem() const { return by_stem_; }
  /// The first entry whose word is not less than this one.
  std::uint32_t lower_bound(std::string_view word) const;
  std::span<const std::uint32_t> entries_with_stem(std::string_view stem) const;

  /// Calls `visit(row, occurrences)` in the order of the rows.
  template <class Visit>
  Status for_each_row(const Entry& of, const Visit& visit) const {
    base::ByteReader in(of.rows);
    for (std::uint64_t row = 0; in.remaining() > 0;) {
      const std::uint64_t code = in.varint();
      const std::uint64_t count = (code & 1U) == 0 ? 1 : in.varint();
      row += code >> 1U;
      if (row >= lengths_.size() || count > of.positions.size()) {
        in.fail();
      } else {
        visit(static_cast<std::uint32_t>(row), static_cast<std::uint32_t>(count));
      }
    }
    return in.finish("a posting list");
  }

 private:
  std::shared_ptr<const void> owner_;
  std::span<const std::uint64_t> offsets_;
  std::span<const std::uint32_t> by_stem_;
  std::span<const std::uint32_t> lengths_;
  std::string_view entries_;
};

struct TextMergeInput {
  const TextSegment* segment = nullptr;
  /// The number of each row in the result, or table::kNoRow to drop it.
  std::vector<table::RowNumber> new_rows = {};
};
/// The body that a builder would make of the remaining rows, without analysing them again.
/// Requires: the new numbers count up from 0 through all inputs.
Result<std::string> merge_text_segments(std::span<const TextMergeInput> inputs,
                                        const table::MayGoOn& may_go_on);

}  // namespace braid::search
