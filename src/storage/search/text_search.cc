// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_search.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "storage/search/similar_words.h"

namespace braid::search {
namespace {

using Mode = TextQuery::Mode;

struct QueryWord {
  Word word;
  std::uint32_t offset = 0;
  bool is_prefix = false;
};

struct Scored {
  std::uint32_t document = 0;
  /// At first the occurrences of one word; later, how many words of the query it has.
  std::uint32_t count = 0;
  double score = 0;
};
using ScoredList = std::vector<Scored>;

/// Adds up the entries of each document. The list is sorted before and after `middle`.
void merge_scores(ScoredList& list, std::size_t middle) {
  if (middle == 0) return;
  std::ranges::inplace_merge(list, list.begin() + static_cast<std::ptrdiff_t>(middle), {},
                             &Scored::document);
  std::size_t last = 0;
  for (std::size_t i = 1; i < list.size(); ++i) {
    if (list[i].document != list[last].document) {
      list[++last] = list[i];
    } else {
      list[last].count += list[i].count;
      list[last].score += list[i].score;
    }
  }
  list.resize(last + 1);
}

void add_scores(ScoredList& total, ScoredList more) {
  const std::size_t middle = total.size();
  if (middle == 0) {
    total = std::move(more);
    return;
  }
  total.insert(total.end(), more.begin(), more.end());
  merge_scores(total, middle);
}

Result<std::vector<QueryWord>> query_words(std::string_view language, const TextQuery& query) {
  if (query.text.size() > kQueryBytesMax) return long_query("bytes", kQueryBytesMax);
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(language));
  std::vector<std::string_view> tokens;
  BRAID_TRY(analyzer.split(query.text, tokens));
  if (tokens.size() > kQueryWordsMax) return long_query("words", kQueryWordsMax);
  std::vector<QueryWord> words;
  for (std::uint32_t i = 0; i < tokens.size(); ++i) {
    BRAID_ASSIGN(Word word, analyzer.analyze(tokens[i]));
    const bool is_prefix = query.mode == Mode::prefix && i + 1 == tokens.size();
    const bool needs_stop_words = query.mode == Mode::phrase && !analyzer.is_named();
    if (word.is_stop_word && !is_prefix && !needs_stop_words) continue;
    words.push_back({std::move(word), i, is_prefix});
  }
  return words;
}

class TextFinder {
 public:
  TextFinder(const TextView& view, const TextQuery& query, const MayGoOn& may_go_on)
      : view_(view), query_(query), may_go_on_(may_go_on) {}

  /// The documents with the word, and its part of their scores.
  Result<ScoredList> score(const QueryWord& word) const {
    const auto documents = static_cast<double>(view_.documents);
    const double per_word =
        kLengthWeight * documents / std::max(static_cast<double>(view_.words), 1.0);
    ScoredList all;
    for (const TextView::Part& part : view_.parts) {
      BRAID_ASSIGN(const std::vector<std::uint32_t> entries, entries_of(*part.segment, word));
      BRAID_ASSIGN(ScoredList found, occurrences(part, entries));
      for (Scored& each : found) {
        const double length = part.segment->lengths()[each.document - part.first];
        const double count = std::exchange(each.count, 1U);
        each.score = count * (kSaturation + 1) /
                     (count + kSaturation * (1 - kLengthWeight + per_word * length));
      }
      if (all.empty()) all.swap(found);
      all.insert(all.end(), found.begin(), found.end());
    }
    const auto matching = static_cast<double>(all.size());
    const double rarity = std::log1p((documents - matching + 0.5) / (matching + 0.5));
    for (Scored& each : all) each.score *= rarity;
    return all;
  }

  /// Keeps the documents in which the words follow one another.
  Status keep_phrases(const std::vector<QueryWord>& words, ScoredList& found) const {
    std::vector<std::uint64_t> starts;
    for (const QueryWord& word : words) {
      if (found.empty()) break;
      BRAID_ASSIGN(std::vector<std::uint64_t> next, phrase_starts(word, found));
      if (&word != words.data()) {
        std::erase_if(next, [&](auto at) { return !std::ranges::binary_search(starts, at); });
      }
      starts = std::move(next);
      std::erase_if(found, [&](const Scored& each) {
        return !std::ranges::binary_search(starts, std::uint64_t{each.document}, {},
                                           [](std::uint64_t start) { return start >> 32U; });
      });
    }
    return Unit{};
  }

 private:
  Result<std::vector<std::uint32_t>> entries_of(const TextSegment& segment,
                                                const QueryWord& wanted) const {
    const Word& word = wanted.word;
    if (query_.mode == Mode::fuzzy) return similar_entries(segment, word);
    const auto same_stem = segment.entries_with_stem(word.stem);
    std::vector<std::uint32_t> out(same_stem.begin(), same_stem.end());
    for (std::uint32_t i = segment.lower_bound(word.text); i < segment.entry_count(); ++i) {
      const TextSegment::Entry entry = segment.entry(i);
      if (wanted.is_prefix ? !entry.word.starts_with(word.text) : entry.word != word.text) break;
      if (entry.stem != word.stem && (wanted.is_prefix || !entry.stem.starts_with(kStopMark)))
        out.push_back(i);
    }
    return out;
  }

  Result<std::vector<std::uint32_t>> similar_entries(const TextSegment& segment,
                                                     const Word& word) const {
    const std::uint32_t count = segment.entry_count();
    const auto word_at = [&](std::uint32_t i) { return segment.word(i); };
    const auto stem_at = [&](std::uint32_t i) { return segment.entry(segment.by_stem()[i]).stem; };
    BRAID_ASSIGN(const auto words,
                 find_similar({word.text, query_.edits}, count, word_at, may_go_on_));
    BRAID_ASSIGN(const auto stems,
                 find_similar({word.stem, query_.edits}, count, stem_at, may_go_on_));
    std::vector<std::uint32_t> out;
    for (const SimilarWord& each : words) out.push_back(each.position);
    for (const SimilarWord& each : stems) out.push_back(segment.by_stem()[each.position]);
    std::ranges::sort(out);
    out.erase(std::unique(out.begin(), out.end()), out.end());
    std::erase_if(out,
                  [&](std::uint32_t i) { return segment.entry(i).stem.starts_with(kStopMark); });
    return out;
  }

  Result<ScoredList> occurrences(const TextView::Part& part,
                                 std::span<const std::uint32_t> entries) const {
    ScoredList out;
    if (entries.size() > 1) {
      BRAID_ASSIGN(out, occurrences(part, entries.first(entries.size() / 2)));
      BRAID_ASSIGN(ScoredList rest, occurrences(part, entries.subspan(entries.size() / 2)));
      add_scores(out, std::move(rest));
    } else if (!entries.empty()) {
      BRAID_TRY(may_go_on_());
      const TextSegment::Entry entry = part.segment->entry(entries[0]);
      out.reserve(entry.rows.size());
      BRAID_TRY(part.segment->for_each_row(entry, [&](std::uint32_t row, std::uint32_t count) {
        if (view_.is_current(part, row)) out.push_back({part.first + row, count});
      }));
    }
    return out;
  }

  /// Where a phrase with this word could start: a document in the high half, a position in the low.
  Result<std::vector<std::uint64_t>> phrase_starts(const QueryWord& word,
                                                   const ScoredList& candidates) const {
    std::vector<std::uint64_t> out;
    for (const TextView::Part& part : view_.parts) {
      BRAID_ASSIGN(const std::vector<std::uint32_t> entries, entries_of(*part.segment, word));
      for (const std::uint32_t index : entries) {
        BRAID_TRY(may_go_on_());
        const TextSegment::Entry entry = part.segment->entry(index);
        base::ByteReader positions(entry.positions);
        auto next = candidates.begin();
        BRAID_TRY(part.segment->for_each_row(entry, [&](std::uint32_t row, std::uint32_t count) {
          const std::uint64_t document = part.first + row;
          while (next != candidates.end() && next->document < document) ++next;
          const bool is_candidate = next != candidates.end() && next->document == document;
          for (std::uint64_t position = 0; count > 0 && !positions.failed(); --count) {
            position += positions.varint();
            if (is_candidate && position >= word.offset)
              out.push_back((document << 32U) + position - word.offset);
          }
        }));
        BRAID_TRY(positions.finish("a list of word positions"));
      }
    }
    std::ranges::sort(out);
    return out;
  }

  const TextView& view_;
  const TextQuery& query_;
  const MayGoOn& may_go_on_;
};

std::vector<Hit> hits_of(const TextView& view, const ScoredList& found) {
  std::vector<Hit> hits;
  hits.reserve(found.size());
  for (const Scored& each : found) hits.push_back({each.document, static_cast<float>(each.score)});
  auto tail = hits.end();
  for (auto part = view.parts.rbegin(); part != view.parts.rend() && part->rows; ++part) {
    while (tail != hits.begin() && std::prev(tail)->row >= part->first) {
      --tail;
      tail->row = (*part->rows)[tail->row - part->first];
    }
  }
  std::ranges::sort(tail, hits.end(), {}, &Hit::row);
  std::ranges::inplace_merge(hits, tail, {}, &Hit::row);
  return hits;
}

}  // namespace

Error long_query(std::string_view unit, std::size_t limit) {
  return Error(ErrorCode::resource_limit,
               fmt::format("the search text has more than {} {}; shorten it", limit, unit))
      .with("resource", "search_text")
      .with("limit", limit);
}

Result<Mode> text_mode_named(std::string_view name) {
  constexpr std::string_view kNames[] = {"any", "all", "phrase", "prefix", "fuzzy"};
  const auto* const found = std::ranges::find(kNames, name);
  if (found != std::end(kNames)) return static_cast<Mode>(found - std::begin(kNames));
  return Error(ErrorCode::type_error, fmt::format("there is no search mode \"{}\"; use one of {}",
                                                  name, fmt::join(kNames, ", ")));
}

Result<std::vector<Hit>> find_text(const TextView& view, const TextQuery& query,
                                   const MayGoOn& may_go_on) {
  BRAID_ASSIGN(const std::vector<QueryWord> words, query_words(view.language, query));
  const TextFinder finder(view, query, may_go_on);
  ScoredList found;
  for (const QueryWord& word : words) {
    BRAID_ASSIGN(ScoredList more, finder.score(word));
    add_scores(found, std::move(more));
  }
  if (query.mode != Mode::any && query.mode != Mode::fuzzy)
    std::erase_if(found, [&](const Scored& each) { return each.count < words.size(); });
  if (query.mode == Mode::phrase && words.size() > 1) BRAID_TRY(finder.keep_phrases(words, found));
  return hits_of(view, found);
}

}  // namespace braid::search
