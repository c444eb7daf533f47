// SPDX-License-Identifier: Apache-2.0
#include "storage/search/similar_words.h"

#include <algorithm>
#include <numeric>
#include <string>

#include "storage/search/analyzer.h"

namespace braid::search {
namespace {

/// The UTF-8 bytes of a code point, with the first in the highest byte, so that both sort alike.
using Letter = std::uint32_t;

Letter take_letter(std::string_view text, std::size_t& at) {
  const auto byte = [&] { return Letter{static_cast<std::uint8_t>(text[at])}; };
  Letter letter = 0;
  int shift = 24;
  do {
    letter |= byte() << shift;
    shift -= 8;
  } while (++at < text.size() && shift >= 0 && (byte() & 0xC0U) == 0x80U);
  return letter;
}

/// The edit distances from the prefixes of the last word to those of the wanted one.
class EditMatrix {
 public:
  explicit EditMatrix(const FuzzyWord& wanted) : wanted_(wanted) {
    for (std::size_t at = 0; at < wanted.text.size();)
      letters_.push_back(take_letter(wanted.text, at));
    cells_.resize(width());
    std::iota(cells_.begin(), cells_.end(), std::size_t{0});
  }

  /// False if a prefix is too far. No word between this one and `next` can then match.
  bool read(std::string_view word, std::string& next) {
    std::size_t depth = 0;
    for (std::size_t at = 0; at < word.size(); ++depth) {
      const std::string_view prefix = word.substr(0, at);
      const Letter letter = take_letter(word, at);
      if (depth < path_.size() && path_[depth] == letter) continue;
      path_.resize(depth);
      if (extend(letter)) continue;
      next = prefix;
      for (Letter rest = next_letter(letter); rest != 0; rest <<= 8U)
        next.push_back(static_cast<char>(rest >> 24U));
      return false;
    }
    path_.resize(depth);
    return true;
  }
  std::size_t edits() const { return cells_[(path_.size() * width()) + letters_.size()]; }
  double similarity() const {
    const std::size_t length = std::max<std::size_t>(std::min(letters_.size(), path_.size()), 1);
    return std::max(1 - (static_cast<double>(edits()) / static_cast<double>(length)), 0.0);
  }

 private:
  std::size_t width() const { return letters_.size() + 1; }

  bool extend(Letter letter) {
    const std::size_t row = (path_.size() + 1) * width();
    const std::size_t above = row - width();
    cells_.resize(std::max(cells_.size(), row + width()));
    std::size_t least = cells_[row] = path_.size() + 1;
    for (std::size_t i = 1; i < width(); ++i) {
      std::size_t cell = std::min({cells_[above + i - 1] + (letters_[i - 1] == letter ? 0 : 1),
                                   cells_[above + i] + 1, cells_[row + i - 1] + 1});
      if (wanted_.allows_swaps && i > 1 && !path_.empty() && letters_[i - 1] == path_.back() &&
          letters_[i - 2] == letter)
        cell = std::min(cell, cells_[above - width() + i - 2] + 1);
      least = std::min(least, cells_[row + i] = cell);
    }
    if (least <= wanted_.edits) path_.push_back(letter);
    return least <= wanted_.edits;
  }

  /// The edits are used up, so only a nearby letter of the wanted word can follow.
  Letter next_letter(Letter failed) const {
    Letter best = UINT32_MAX;
    const std::size_t end = std::min(letters_.size(), path_.size() + wanted_.edits + 1);
    for (std::size_t i = path_.size() - std::min(path_.size(), wanted_.edits); i < end; ++i) {
      if (letters_[i] > failed) best = std::min(best, letters_[i]);
    }
    return best;
  }

  const FuzzyWord& wanted_;
  std::vector<Letter> letters_;
  std::vector<Letter> path_;
  std::vector<std::size_t> cells_;
};

}  // namespace

Result<std::vector<SimilarWord>> find_similar(
    const FuzzyWord& wanted, std::uint32_t count,
    const std::function<std::string_view(std::uint32_t)>& word_at, const MayGoOn& may_go_on) {
  std::vector<SimilarWord> out;
  // Normalisation makes a word at most 11 times as long.
  if (wanted.text.size() > 12 * kWordBytesMax) return out;
  EditMatrix matrix(wanted);
  std::string next;
  for (std::uint32_t at = 0, steps = 0; at < count; ++at) {
    if (steps++ % 256 == 0) BRAID_TRY(may_go_on());
    if (matrix.read(word_at(at), next)) {
      if (matrix.edits() <= wanted.edits) out.push_back({at, matrix.similarity()});
      continue;
    }
    const auto skips = [&](std::uint32_t step) {
      const bool is_before = step < count - at && word_at(at + step) < next;
      if (is_before) at += step;
      return is_before;
    };
    std::uint32_t step = 1;
    while (skips(step)) step *= 2;
    while ((step /= 2) > 0) skips(step);
  }
  return out;
}

}  // namespace braid::search
