// SPDX-License-Identifier: Apache-2.0
#include "storage/index/labelled_rows.h"

#include <bit>
#include <utility>

#include "base/env/read_together.h"
#include "storage/index/label_entries.h"
#include "storage/schema/schemaless.h"

namespace braid::index {
namespace {

using BitmapWords = std::vector<std::uint64_t>;

void set_bit_range(BitmapWords& words, std::uint64_t begin, std::uint64_t end) {
  end = std::min<std::uint64_t>(end, 64 * words.size());
  for (std::uint64_t row = begin; row < end; row = (row | 63U) + 1) {
    const std::uint64_t ones = end - row < 64 ? (std::uint64_t{1} << (end - row)) - 1 : UINT64_MAX;
    words[row / 64] |= ones << (row % 64);
  }
}

/// The words of a bitmap from `first` on. The others are 0.
struct WordRange {
  std::size_t first = 0;
  BitmapWords words = {};

  std::size_t end() const { return first + words.size(); }
  std::uint64_t operator[](std::size_t at) const {
    return at >= first && at < end() ? words[at - first] : 0;
  }
  void unite(WordRange other) {
    if (words.empty()) std::swap(*this, other);
    if (other.words.empty()) return;
    WordRange both{std::min(first, other.first)};
    for (std::size_t at = both.first; at < std::max(end(), other.end()); ++at)
      both.words.push_back((*this)[at] | other[at]);
    *this = std::move(both);
  }
};

Result<WordRange> rows_with_label(const table::Image& image, const table::FragmentRows& rows,
                                  const std::string& label, IndexStore& store,
                                  const table::MayGoOn& may_go_on) {
  BRAID_ASSIGN(auto parts, LabelEntries::open(image, rows.fragments(), label, store));
  const env::ReadAhead ahead([&parts] {
    env::ReadAhead::Reads reads;
    for (const LabelEntries& part : parts)
      reads.emplace_back(
          [own = part]() mutable { return own.for_each_run([](auto, auto) {}, table::go_on); });
    return reads;
  });
  WordRange found;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].size() == 0) continue;
    BRAID_TRY(may_go_on());
    const std::uint64_t begin = rows.first_of(i);
    const std::uint64_t end = i + 1 < parts.size() ? rows.first_of(i + 1) : rows.end();
    if (found.words.empty()) found.first = begin / 64;
    found.words.resize(((end + 63) / 64) - found.first);
    const std::uint64_t offset = begin - (64 * found.first);
    const auto add = [&](std::uint32_t first, std::uint32_t count) {
      set_bit_range(found.words, offset + first, offset + first + count);
    };
    LabelEntries entries = parts[i];
    BRAID_TRY(entries.for_each_run(add, may_go_on));
  }
  return found;
}

Result<WordRange> rows_with_labels(const table::Image& image, const table::FragmentRows& rows,
                                   std::span<const std::string> labels, IndexStore& store,
                                   const table::MayGoOn& may_go_on) {
  if (labels.empty()) {
    WordRange all{0, BitmapWords((std::size_t{rows.end()} + 63) / 64)};
    set_bit_range(all.words, 0, rows.end());
    return all;
  }
  BRAID_ASSIGN(WordRange all, rows_with_label(image, rows, labels.front(), store, may_go_on));
  for (const std::string& label : labels.subspan(1)) {
    BRAID_ASSIGN(const WordRange one, rows_with_label(image, rows, label, store, may_go_on));
    for (std::size_t i = 0; i < all.words.size(); ++i) all.words[i] &= one[all.first + i];
  }
  return all;
}

}  // namespace

Result<std::shared_ptr<const LabelledRows::Bitmap>> LabelledRows::bitmap_of(
    const table::Image& image, const table::FragmentRows& rows, LabelTest test, IndexStore& store,
    const table::MayGoOn& may_go_on) {
  if (test.empty()) test.emplace_back();
  WordRange found;
  for (const std::vector<std::string>& labels : test) {
    BRAID_ASSIGN(WordRange one, rows_with_labels(image, rows, labels, store, may_go_on));
    found.unite(std::move(one));
  }
  BitmapWords& words = found.words;
  const std::span<const std::uint64_t> live = rows.live().words();
  for (std::size_t i = 0; !live.empty() && i < words.size(); ++i) words[i] &= live[found.first + i];
  while (!words.empty() && words.back() == 0) words.pop_back();
  const auto first = std::ranges::find_if(words, [](std::uint64_t bits) { return bits != 0; });
  Bitmap out{
      std::move(test),
      static_cast<std::uint32_t>(
          words.empty() ? 0 : (first - words.begin()) + static_cast<std::ptrdiff_t>(found.first)),
      {first, words.end()},
      {0}};
  out.ranks.reserve(out.words.size() + 1);
  for (const std::uint64_t bits : out.words)
    out.ranks.push_back(out.ranks.back() + static_cast<RowNumber>(std::popcount(bits)));
  return std::make_shared<const Bitmap>(std::move(out));
}

LabelledRows::LabelledRows(std::shared_ptr<const Bitmap> stored,
                           std::shared_ptr<const table::FragmentRows> rows)
    : stored_(std::move(stored)),
      all_(std::make_shared<const table::NumberedRows>(std::move(rows))),
      flipped_(all_->end() / 32),
      count_(stored_->ranks.back()) {}

Result<LabelledRows::Pointer> LabelledRows::after(const Pointer& earlier,
                                                  table::NumberedRows::Pointer all,
                                                  const table::MayGoOn& may_go_on) {
  if (all == earlier->all_) return earlier;
  auto out = std::make_shared<LabelledRows>(*earlier);
  std::vector<std::string_view> names;
  std::size_t tested = 0;
  for (const RowNumber row : all->changed_since(*earlier->all_)) {
    if (++tested % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    bool is_member = false;
    if (const table::RowImage* const delta = all->delta(row)) {
      const Value& column = delta->values[schema::kLabelsProperty];
      const auto* const list = column.as<Value::List>();
      names.clear();
      for (const Value& name : list != nullptr ? std::span(*list) : std::span(&column, 1)) {
        if (const auto* const text = name.as<std::string>()) names.emplace_back(*text);
      }
      is_member = passes(out->stored_->test, names);
    } else {
      is_member = out->stored_->contains(row) && all->is_live(row);
    }
    if (is_member == out->contains(row)) continue;
    out->flipped_.set(row / 64, out->flipped_[row / 64] ^ (std::uint64_t{1} << (row % 64)));
    out->count_ = is_member ? out->count_ + 1 : out->count_ - 1;
  }
  out->all_ = std::move(all);
  return Pointer(std::move(out));
}

table::RowNumber LabelledRows::next(RowNumber from, RowNumber until) const {
  const std::uint32_t first = stored_->first_word;
  for (std::uint64_t row = from; row < until;) {
    auto number = static_cast<std::uint32_t>(row / 64);
    if (const std::uint64_t bits = word(number) >> (row % 64); bits != 0)
      return std::min(until,
                      static_cast<RowNumber>(row) + static_cast<RowNumber>(std::countr_zero(bits)));
    if (++number - first >= stored_->words.size())
      number = flipped_.next(number, number < first ? first : until / 64 + 1);
    row = std::uint64_t{64} * number;
  }
  return until;
}

std::vector<table::RowNumber> LabelledRows::differences(const LabelledRows& other) const {
  std::vector<RowNumber> rows;
  for (const std::uint32_t number : flipped_.differences(other.flipped_)) {
    for (std::uint64_t bits = flipped_[number] ^ other.flipped_[number]; bits != 0;
         bits &= bits - 1)
      rows.push_back(64 * number + static_cast<RowNumber>(std::countr_zero(bits)));
  }
  return rows;
}

table::RowNumber LabelledRows::row_at(std::uint64_t position) const {
  const env::LargeVector<RowNumber>& ranks = stored_->ranks;
  if (position == 0) return 0;
  if (position >= positions()) return all_->end();
  const auto rank = static_cast<RowNumber>(position);
  if (rank >= ranks.back()) return all_->base()->end() + (rank - ranks.back());
  const auto at =
      static_cast<std::uint32_t>(std::ranges::upper_bound(ranks, rank) - ranks.begin() - 1);
  std::uint64_t bits = stored_->words[at];
  for (RowNumber skipped = ranks[at]; skipped < rank; ++skipped) bits &= bits - 1;
  return 64 * (stored_->first_word + at) + static_cast<RowNumber>(std::countr_zero(bits));
}

}  // namespace braid::index
