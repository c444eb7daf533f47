// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_segment.h"

#include <algorithm>
#include <numeric>

namespace braid::search {
namespace {

class TextSegmentWriter {
 public:
  /// In the order of words and then stems. Skips a word without rows. The stem outlives the writer.
  void add(std::string_view word, std::string_view stem, Postings postings) {
    postings.end_row();
    if (postings.rows.view().empty()) return;
    offsets_.push_back(entries_.size());
    entries_.bytes(word);
    entries_.bytes(stems_.emplace_back(stem));
    entries_.varint(postings.rows.size());
    entries_.varint(postings.positions.size());
    entries_.raw(postings.rows.view());
    entries_.raw(postings.positions.view());
  }

  std::string finish(const std::vector<std::uint32_t>& lengths) const {
    std::vector<std::uint32_t> by_stem(stems_.size());
    std::iota(by_stem.begin(), by_stem.end(), 0U);
    std::ranges::stable_sort(by_stem, {}, [&](std::uint32_t i) { return stems_[i]; });
    base::ByteWriter out;
    out.u32(static_cast<std::uint32_t>(lengths.size()));
    out.u32(static_cast<std::uint32_t>(stems_.size()));
    write_numbers(out, offsets_);
    write_numbers(out, by_stem);
    write_numbers(out, lengths);
    out.raw(entries_.view());
    return std::move(out).take();
  }

 private:
  base::ByteWriter entries_;
  std::vector<std::uint64_t> offsets_;
  std::vector<std::string_view> stems_;
};

Status copy_postings(const TextMergeInput& input, const TextSegment::Entry& entry, Postings& out) {
  base::ByteReader positions(entry.positions);
  BRAID_TRY(input.segment->for_each_row(entry, [&](std::uint32_t row, std::uint32_t count) {
    const bool is_kept = input.new_rows[row] != table::kNoRow;
    for (std::uint32_t i = 0; i < count; ++i) {
      const std::uint64_t gap = positions.varint();
      if (is_kept) out.positions.varint(gap);
    }
    if (!is_kept) return;
    out.row = input.new_rows[row];
    out.count = count;
    out.end_row();
  }));
  return positions.finish("a list of word positions");
}

}  // namespace

void Postings::end_row() {
  if (count == 0) return;
  rows.varint((std::uint64_t{row - written_row} << 1U) | (count > 1 ? 1U : 0U));
  if (count > 1) rows.varint(count);
  written_row = row;
  count = position = 0;
}

Result<Postings*> TextSegmentBuilder::postings_of(std::string_view token) {
  const auto [known, is_new] = spellings_.try_emplace(token);
  if (is_new) {
    BRAID_ASSIGN(const Word word, analyzer_.analyze(token));
    known->second = &words_[word.text + '\0' + word.stem];
    known->second->is_stop_word = word.is_stop_word;
  }
  return known->second;
}

Status TextSegmentBuilder::check_limits() {
  // These include the copies that finish() makes.
  constexpr std::size_t kWordBytes = 320;
  constexpr std::size_t kOccurrenceBytes = 8;
  BRAID_TRY(memory_.resize((kWordBytes * spellings_.size()) + (kOccurrenceBytes * steps_)));
  return may_go_on_();
}

Status TextSegmentBuilder::add_all(std::span<const std::string_view> texts) {
  constexpr std::uint32_t kPositionsBetweenTexts = 100;
  const auto row = static_cast<std::uint32_t>(lengths_.size());
  if (steps_++ % table::kRowsBetweenAsking == 0) BRAID_TRY(check_limits());
  std::uint32_t length = 0;
  std::uint32_t next = 0;
  for (const std::string_view text : texts) {
    BRAID_TRY(analyzer_.split(text, tokens_));
    for (const std::string_view token : tokens_) {
      if (steps_++ % table::kRowsBetweenAsking == 0) BRAID_TRY(check_limits());
      const std::uint32_t position = next++;
      BRAID_ASSIGN(Postings* const postings, postings_of(token));
      if (postings->is_stop_word && analyzer_.is_named()) continue;
      if (postings->row != row) postings->end_row();
      postings->row = row;
      postings->positions.varint(position - std::exchange(postings->position, position));
      ++postings->count;
      if (!postings->is_stop_word) ++length;
    }
    next += kPositionsBetweenTexts;
  }
  lengths_.push_back(texts.empty() || (length == 0 && analyzer_.is_named()) ? kNoText : length);
  return Unit{};
}

std::string TextSegmentBuilder::finish() && {
  spellings_ = {};
  std::vector<std::pair<std::string_view, Postings*>> sorted;
  sorted.reserve(words_.size());
  for (auto& [key, postings] : words_) sorted.emplace_back(key, &postings);
  std::sort(sorted.begin(), sorted.end());
  TextSegmentWriter writer;
  for (const auto& [key, postings] : sorted) {
    const std::size_t separator = key.find('\0');
    writer.add(key.substr(0, separator), key.substr(separator + 1), std::move(*postings));
  }
  return writer.finish(lengths_);
}

Result<std::string> merge_text_segments(std::span<const TextMergeInput> inputs,
                                        const table::MayGoOn& may_go_on) {
  std::vector<std::uint32_t> lengths;
  std::vector<std::pair<TextSegment::Entry, const TextMergeInput*>> entries;
  const auto key_of = [](const auto& entry) {
    return std::pair(entry.first.word, entry.first.stem);
  };
  for (const TextMergeInput& input : inputs) {
    for (std::size_t row = 0; row < input.new_rows.size(); ++row) {
      if (input.new_rows[row] != table::kNoRow) lengths.push_back(input.segment->lengths()[row]);
    }
    const auto middle = std::ssize(entries);
    for (std::uint32_t i = 0; i < input.segment->entry_count(); ++i)
      entries.emplace_back(input.segment->entry(i), &input);
    std::ranges::inplace_merge(entries, entries.begin() + middle, {}, key_of);
  }
  TextSegmentWriter writer;
  Postings postings;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (i % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    const auto& [entry, input] = entries[i];
    BRAID_TRY(copy_postings(*input, entry, postings));
    if (i + 1 == entries.size() || key_of(entries[i + 1]) != key_of(entries[i]))
      writer.add(entry.word, entry.stem, std::exchange(postings, {}));
  }
  return writer.finish(lengths);
}

Result<TextSegment> TextSegment::open(SegmentBytes body, std::size_t rows) {
  base::ByteReader in(body.bytes);
  if (in.u32() != rows) in.fail();
  const std::uint32_t count = in.u32();
  TextSegment out;
  out.owner_ = std::move(body.owner);
  out.offsets_ = read_numbers<std::uint64_t>(in, count);
  out.by_stem_ = read_numbers<std::uint32_t>(in, count);
  out.lengths_ = read_numbers<std::uint32_t>(in, rows);
  out.entries_ = in.raw(in.remaining());
  for (std::size_t i = 0; i < count && !in.failed(); ++i) {
    if (out.offsets_[i] >= out.entries_.size() || out.by_stem_[i] >= count) in.fail();
  }
  BRAID_TRY(in.finish("a text index"));
  return out;
}

TextSegment::Entry TextSegment::entry(std::uint32_t index) const {
  base::ByteReader in(entries_.substr(offsets_[index]));
  const std::string_view word = in.bytes();
  const std::string_view stem = in.bytes();
  const std::uint64_t rows_size = in.varint();
  const std::uint64_t positions_size = in.varint();
  return {word, stem, in.raw(rows_size), in.raw(positions_size)};
}

std::uint32_t TextSegment::lower_bound(std::string_view word) const {
  const auto word_at = [this](const std::uint64_t offset) {
    return base::ByteReader(entries_.substr(offset)).bytes();
  };
  return static_cast<std::uint32_t>(std::ranges::lower_bound(offsets_, word, {}, word_at) -
                                    offsets_.begin());
}

std::span<const std::uint32_t> TextSegment::entries_with_stem(std::string_view stem) const {
  const auto range = std::ranges::equal_range(
      by_stem_, stem, {}, [this](std::uint32_t index) { return entry(index).stem; });
  return {range.begin(), range.end()};
}

}  // namespace braid::search
