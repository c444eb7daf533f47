// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merged_edits.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include <unicode/brkiter.h>
#include <unicode/utext.h>

#include "base/env/cap.h"
#include "base/util/assert.h"

namespace braid::merge {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";

struct Sentence {
  /// The blanks before it. The first sentence of a text has those of the second.
  std::string_view gap;
  std::string_view text;
  bool is_first = false;
};
using Sentences = std::vector<Sentence>;

struct SplitText {
  Sentences sentences = {};
  /// The blanks before the first sentence, and after the last.
  std::string_view lead = {};
  std::string_view tail = {};
};

SplitText split(std::string_view text) {
  UErrorCode code = U_ZERO_ERROR;
  static thread_local const std::unique_ptr<icu::BreakIterator> kBreaks(
      icu::BreakIterator::createSentenceInstance(icu::Locale::getRoot(), code));
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size follows
  const icu::LocalUTextPointer utf8(utext_openUTF8(nullptr, text.data(), std::ssize(text), &code));
  BRAID_ASSERT(kBreaks != nullptr);
  kBreaks->setText(utf8.getAlias(), code);
  BRAID_ASSERT(U_SUCCESS(code) != 0);
  SplitText out;
  std::size_t done = 0;
  for (std::int32_t next = kBreaks->next(); next != icu::BreakIterator::DONE;
       next = kBreaks->next()) {
    const std::string_view piece = text.substr(done, static_cast<std::size_t>(next) - done);
    const std::size_t first = piece.find_first_not_of(kBlanks);
    if (first == std::string_view::npos) continue;
    const std::size_t end = piece.find_last_not_of(kBlanks) + 1;
    out.sentences.push_back({piece.substr(0, first), piece.substr(first, end - first), done == 0});
    done += end;
  }
  out.tail = text.substr(done);
  if (out.sentences.empty()) return out;
  out.lead = std::exchange(out.sentences.front().gap,
                           out.sentences.size() > 1 ? out.sentences[1].gap : " ");
  return out;
}

/// A sentence that would run into the one before it begins a line, so that it stays a sentence.
std::string text_of(std::span<const Sentence> sentences) {
  std::string out;
  for (std::size_t i = 0; i < sentences.size(); ++i) {
    const Sentence& next = sentences[i];
    if (i > 0) {
      const std::string_view last = sentences[i - 1].text;
      const bool stays_apart =
          std::to_address(last.end()) == next.gap.data() ||
          split(std::string(last).append(next.gap).append(next.text)).sentences.size() > 1;
      out += stays_apart ? next.gap : "\n";
    }
    out += next.text;
  }
  return out;
}

/// For each number of added and of removed sentences, how many sentences at the end of the base
/// these edits account for (Myers, "An O(ND) Difference Algorithm and Its Variations").
class EditReach {
 public:
  /// Nullopt if the texts differ too much.
  static std::optional<EditReach> of(std::span<const Sentence> base,
                                     std::span<const Sentence> side) {
    constexpr env::Cap kStepsMax{std::uint64_t{1} << 23U, 40, env::Beyond::kConflicts};
    EditReach out;
    std::uint64_t steps = 0;
    for (std::size_t edits = 0; steps <= kStepsMax() + base.size(); ++edits) {
      if (edits <= side.size()) out.reach_.emplace_back();
      for (std::size_t added = edits - std::min(edits, base.size()); added < out.reach_.size();
           ++added, ++steps) {
        const std::size_t removed = edits - added;
        std::size_t i = removed > 0 ? out.at(added, removed - 1) + 1 : 0;
        if (added > 0) i = std::max(i, out.at(added - 1, removed));
        std::size_t j = i + added - removed;
        for (; i < base.size() && j < side.size() &&
               base[base.size() - 1 - i].text == side[side.size() - 1 - j].text;
             ++i, ++j)
          ++steps;
        out.reach_[added].push_back(static_cast<std::uint32_t>(i));
        if (i != base.size() || j != side.size()) continue;
        out.additions = added;
        out.removals = removed;
        return out;
      }
    }
    return std::nullopt;
  }

  std::size_t at(std::size_t added, std::size_t removed) const { return reach_[added][removed]; }

  /// The fewest that turn the base into the side.
  std::size_t additions = 0;
  std::size_t removals = 0;

 private:
  std::vector<std::vector<std::uint32_t>> reach_;
};

using KeptSentences = std::vector<const Sentence*>;

/// For each sentence of the base, the same one in the side, or null. They form a longest common
/// subsequence. Nullopt if that is too costly to find.
std::optional<KeptSentences> kept_sentences(const Sentences& base, const Sentences& side) {
  KeptSentences kept(base.size());
  std::size_t first = 0;
  std::size_t rows = base.size();
  std::size_t columns = side.size();
  for (; rows > 0 && columns > 0 && base[first].text == side[first].text;
       --rows, --columns, ++first)
    kept[first] = &side[first];
  for (; rows > 0 && columns > 0 && base[first + rows - 1].text == side[first + columns - 1].text;
       --rows, --columns)
    kept[first + rows - 1] = &side[first + columns - 1];
  if (rows == 0 || columns == 0) return kept;
  auto left =
      EditReach::of(std::span(base).subspan(first, rows), std::span(side).subspan(first, columns));
  if (!left) return std::nullopt;
  for (std::size_t i = 0, j = 0; i < rows && j < columns;) {
    if (base[first + i].text == side[first + j].text) {
      kept[first + i++] = &side[first + j++];
    } else if (left->removals > 0 &&
               left->at(left->additions, left->removals - 1) + 1 >= rows - i) {
      --left->removals;
      ++i;
    } else {
      --left->additions;
      ++j;
    }
  }
  return kept;
}

/// One side has replaced the sentences of the base from `start` up to `end`.
struct Edit {
  std::size_t start = 0;
  std::size_t end = 0;
  Side side = kOurs;
  Sentences added = {};
};

/// Edits that replace the same sentences of the base, with the insertions among these.
struct Region {
  std::size_t start = 0;
  std::size_t end = 0;
  std::vector<Edit> edits = {};
  bool is_disputed = false;
};

class SentenceMerger {
 public:
  SentenceMerger(const Sides<std::string_view>& texts, const SettleSentences& settle)
      : texts_{split(texts[kBase]), split(texts[kOurs]), split(texts[kTheirs])},
        base_(texts_[kBase].sentences),
        settle_(settle) {
    for (const Side side : {kBase, kOurs, kTheirs}) {
      for (const Sentence& each : texts_[side].sentences) present_[side].insert(each.text);
    }
  }

  /// Nullopt if a side differs too much from the base to find its edits.
  std::optional<std::string> run() && {
    for (const Side side : {kOurs, kTheirs}) {
      auto kept = kept_sentences(base_, texts_[side].sentences);
      if (!kept) return std::nullopt;
      kept_[side] = std::move(*kept);
    }
    std::vector<Region> regions = find_regions();
    drop_repeated_additions(regions);
    std::size_t done = 0;
    for (const Region& region : regions) {
      for (; done < region.start; ++done) keep(done);
      done = std::max(done, region.end);
      if (region.is_disputed) {
        add_dispute({text_of(std::span(base_).subspan(region.start, region.end - region.start)),
                     version_of(region, kOurs), version_of(region, kTheirs)},
                    base_[region.start].gap);
        continue;
      }
      for (const Edit& edit : region.edits) add_edit(edit);
    }
    for (; done < base_.size(); ++done) keep(done);
    const auto blanks = [this](std::string_view SplitText::* part) {
      return texts_[texts_[kOurs].*part == texts_[kBase].*part ? kTheirs : kOurs].*part;
    };
    return std::string(blanks(&SplitText::lead))
        .append(text_of(out_))
        .append(blanks(&SplitText::tail));
  }

 private:
  void add_edits(Side side, std::vector<Edit>& edits) const {
    const std::span<const Sentence> own = texts_[side].sentences;
    std::size_t start = 0;
    std::size_t next = 0;
    for (std::size_t i = 0; i <= base_.size(); ++i) {
      if (i < base_.size() && kept_[side][i] == nullptr) continue;
      const std::size_t at =
          i < base_.size() ? static_cast<std::size_t>(kept_[side][i] - own.data()) : own.size();
      const auto added = own.subspan(next, at - next);
      if (start < i || !added.empty())
        edits.push_back({start, i, side, {added.begin(), added.end()}});
      start = i + 1;
      next = at + 1;
    }
  }

  /// Removals agree, and so do replacements of the same sentences that begin alike.
  static bool agree(const Edit& one, const Edit& other) {
    if (one.added.empty() || other.added.empty()) return one.added.empty() && other.added.empty();
    return one.start == other.start && one.end == other.end &&
           one.added.front().text == other.added.front().text;
  }

  std::vector<Region> find_regions() const {
    std::vector<Edit> edits;
    for (const Side side : {kOurs, kTheirs}) add_edits(side, edits);
    std::ranges::sort(edits, {},
                      [](const Edit& each) { return std::tuple(each.start, each.end, each.side); });
    std::vector<Region> regions;
    for (Edit& edit : edits) {
      if (regions.empty() || regions.back().end <= edit.start)
        regions.push_back({edit.start, edit.end});
      Region& region = regions.back();
      const auto disagrees = [&](const Edit& other) {
        return edit.start < edit.end && edit.start < other.end && !agree(edit, other);
      };
      region.is_disputed = region.is_disputed || std::ranges::any_of(region.edits, disagrees);
      region.end = std::max(region.end, edit.end);
      region.edits.push_back(std::move(edit));
    }
    return regions;
  }

  /// Of a sentence that both sides added, the copy stays that no dispute can remove.
  static void drop_repeated_additions(std::vector<Region>& regions) {
    for (const Side keeper : {kOurs, kTheirs}) {
      std::multiset<std::string_view> safe;
      for (const Region& region : regions) {
        for (const Edit& edit : region.edits) {
          if (region.is_disputed || edit.side != keeper) continue;
          for (const Sentence& each : edit.added) safe.insert(each.text);
        }
      }
      const auto is_repeated = [&](const Sentence& each) {
        return !safe.extract(each.text).empty();
      };
      for (Region& region : regions) {
        for (Edit& edit : region.edits) {
          if (edit.side != keeper && (keeper == kOurs || region.is_disputed))
            std::erase_if(edit.added, is_repeated);
        }
      }
    }
  }

  std::string version_of(const Region& region, Side side) const {
    Sentences own;
    for (std::size_t i = region.start; i < region.end; ++i) {
      for (const Edit& edit : region.edits) {
        if (edit.side == side && edit.start == i)
          own.insert(own.end(), edit.added.begin(), edit.added.end());
      }
      if (kept_[side][i] != nullptr) own.push_back(*kept_[side][i]);
    }
    return text_of(own);
  }

  /// The sentence takes the gap that a side has changed.
  void keep(std::size_t i) {
    Sentence& kept = out_.emplace_back(base_[i]);
    for (const Side side : {kTheirs, kOurs}) {
      const Sentence& own = *kept_[side][i];
      if (!own.is_first && own.gap != base_[i].gap) kept.gap = own.gap;
    }
  }

  void add_edit(const Edit& edit) {
    for (const Sentence& each : edit.added) {
      if (!present_[kBase].contains(each.text) ||
          present_[opposite(edit.side)].contains(each.text)) {
        out_.push_back(each);
        continue;
      }
      Sides<std::string> moved{std::string(each.text)};  // and the other side has removed it
      moved[edit.side] = each.text;
      add_dispute(moved, each.gap);
    }
  }

  void add_dispute(const Sides<std::string>& versions, std::string_view gap) {
    const std::string& text =
        *settled_.emplace_back(std::make_unique<std::string>(settle_(versions)));
    if (!text.empty()) out_.push_back({gap, text});
  }

  const Sides<SplitText> texts_;
  const Sentences& base_;
  const SettleSentences& settle_;
  Sides<std::set<std::string_view>> present_;
  Sides<KeptSentences> kept_;
  std::vector<std::unique_ptr<std::string>> settled_;
  Sentences out_;
};

}  // namespace

std::string merge_sentences(const Sides<std::string_view>& texts, const SettleSentences& settle) {
  if (auto merged = SentenceMerger(texts, settle).run()) return std::move(*merged);
  if (texts[kTheirs] == texts[kBase] || texts[kTheirs] == texts[kOurs])
    return std::string(texts[kOurs]);
  if (texts[kOurs] == texts[kBase]) return std::string(texts[kTheirs]);
  return settle(
      {std::string(texts[kBase]), std::string(texts[kOurs]), std::string(texts[kTheirs])});
}

bool keeps_sentences(std::string_view earlier, std::string_view later) {
  const Sentences wanted = split(earlier).sentences;
  const Sentences present = split(later).sentences;
  std::size_t found = 0;
  for (const Sentence& each : present) {
    if (found < wanted.size() && wanted[found].text == each.text) ++found;
  }
  return found == wanted.size();
}

}  // namespace braid::merge
