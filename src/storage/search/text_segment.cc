// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_segment.h"

#include <algorithm>
#include <numeric>

namespace braid::search {

void TextSegmentBuilder::Postings::end_row() {
  if (count == 0) return;
  rows.varint((std::uint64_t{row - written_row} << 1U) | (count > 1 ? 1U : 0U));
  if (count > 1) rows.varint(count);
  written_row = row;
  count = position = 0;
}

Result<TextSegmentBuilder::Postings*> TextSegmentBuilder::postings_of(std::string_view token) {
  const auto [known, is_new] = spellings_.try_emplace(token);
  if (is_new) {
    BRAID_ASSIGN(const Word word, analyzer_.analyze(token));
    known->second = &words_[word.text + '\0' + word.stem];
    known->second->is_stop_word = word.is_stop_word;
  }
  return known->second;
}

Status TextSegmentBuilder::add(std::optional<std::string_view> text) {
  const auto row = static_cast<std::uint32_t>(lengths_.size());
  lengths_.push_back(text ? 0 : kNoText);
  BRAID_TRY(analyzer_.split(text.value_or(""), tokens_));
  for (std::uint32_t position = 0; position < tokens_.size(); ++position) {
    BRAID_ASSIGN(Postings* const postings, postings_of(tokens_[position]));
    if (postings->row != row) postings->end_row();
    postings->row = row;
    postings->positions.varint(position - std::exchange(postings->position, position));
    ++postings->count;
    if (!postings->is_stop_word) ++lengths_.back();
  }
  return Unit{};
}

std::string TextSegmentBuilder::finish() && {
  spellings_ = {};
  std::vector<std::pair<std::string_view, Postings*>> sorted;
  sorted.reserve(words_.size());
  for (auto& [key, postings] : words_) sorted.emplace_back(key, &postings);
  std::sort(sorted.begin(), sorted.end());
  base::ByteWriter entries;
  std::vector<std::uint64_t> offsets;
  std::vector<std::string_view> stems;
  for (const auto& [key, kept] : sorted) {
    Postings postings = std::move(*kept);
    postings.end_row();
    offsets.push_back(entries.size());
    entries.bytes(key.substr(0, key.find('\0')));
    entries.bytes(stems.emplace_back(key.substr(key.find('\0') + 1)));
    entries.varint(postings.rows.size());
    entries.varint(postings.positions.size());
    entries.raw(postings.rows.view());
    entries.raw(postings.positions.view());
  }
  std::vector<std::uint32_t> by_stem(sorted.size());
  std::iota(by_stem.begin(), by_stem.end(), 0U);
  std::ranges::sort(by_stem, {}, [&](std::uint32_t i) { return std::pair(stems[i], i); });
  base::ByteWriter out;
  out.u32(static_cast<std::uint32_t>(lengths_.size()));
  out.u32(static_cast<std::uint32_t>(sorted.size()));
  write_numbers(out, offsets);
  write_numbers(out, by_stem);
  write_numbers(out, lengths_);
  out.raw(entries.view());
  return std::move(out).take();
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
