// SPDX-License-Identifier: Apache-2.0
#include "storage/search/lucene_search.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <utility>

#include "storage/search/similar_words.h"
#include "storage/search/text_search.h"
#include "storage/search/word_filter.h"

namespace braid::search {
namespace {

using IndexHits = std::vector<IndexHit>;

struct Posting {
  std::uint64_t key = 0;
  /// Of the row's text.
  std::uint32_t length = 0;
  /// How often the word occurs there, or one of its positions.
  std::uint32_t value = 0;
  friend auto operator<=>(const Posting&, const Posting&) = default;
};
using PostingList = std::vector<Posting>;

struct PhraseWord {
  std::string stem;
  std::int64_t offset = 0;
  /// The last word before it with the same stem.
  std::optional<std::size_t> repeats = {};
};

/// Which rows of two lists remain.
struct Kept {
  bool only_left = true;
  bool both = true;
  bool only_right = true;
};

/// Adds the scores of the rows that are in both.
IndexHits combined(IndexHits left, IndexHits right, Kept kept = {}) {
  if (left.empty() && kept.only_right) return right;
  if (right.empty() && kept.only_left) return left;
  IndexHits out;
  auto other = right.begin();
  for (const IndexHit& hit : left) {
    for (; other != right.end() && other->key < hit.key; ++other) {
      if (kept.only_right) out.push_back(*other);
    }
    const bool is_in_both = other != right.end() && other->key == hit.key;
    const double more = is_in_both ? (other++)->score : 0;
    if (is_in_both ? kept.both : kept.only_left) out.push_back({hit.key, hit.score + more});
  }
  if (kept.only_right) out.insert(out.end(), other, right.end());
  return out;
}

/// The postings of fragments are mostly in order already.
void sort_postings(PostingList& list) {
  const auto middle = std::ranges::is_sorted_until(list);
  std::sort(middle, list.end());
  std::ranges::inplace_merge(list, middle);
}

/// Leaves one posting for each row, with the sum of the values.
void sum_by_row(PostingList& list) {
  sort_postings(list);
  std::size_t kept = 0;
  for (const Posting& each : list) {
    if (kept > 0 && list[kept - 1].key == each.key) {
      list[kept - 1].value += each.value;
    } else {
      list[kept++] = each;
    }
  }
  list.resize(kept);
}

/// Searches one property in all tables.
class PropertySearch {
 public:
  PropertySearch(const TextProperty& property, const SearchMeter& meter, std::size_t held_bytes)
      : meter_(meter), bytes_(held_bytes) {
    for (std::size_t table = 0; table < property.views.size(); ++table) {
      const TextView* const view = property.views[table].get();
      if (view == nullptr) continue;
      documents_ += static_cast<double>(view->documents);
      words_ += static_cast<double>(view->words);
      for (const TextView::Part& part : view->parts) parts_.push_back({table, view, &part});
    }
  }

  Result<IndexHits> any_word(std::span<const PhraseWord> words) {
    IndexHits out;
    for (const PhraseWord& word : words) {
      BRAID_ASSIGN(PostingList found, postings_of(word.stem, false));
      bytes_ -= found.size() * sizeof(Posting);
      sum_by_row(found);
      out = combined(std::move(out), scored(found, rarity(found.size())));
      BRAID_TRY(meter_(out.size(), bytes_));
    }
    return out;
  }

  Result<IndexHits> phrase(std::span<const PhraseWord> words, std::uint32_t slop) {
    std::vector<PostingList> lists;
    double weight = 0;
    for (const PhraseWord& word : words) {
      BRAID_ASSIGN(PostingList list, postings_of(word.stem, true));
      if (list.empty()) return IndexHits();
      sort_postings(list);
      std::size_t rows = 1;
      for (std::size_t i = 1; i < list.size(); ++i)
        rows += list[i].key != list[i - 1].key ? 1U : 0U;
      weight += rarity(rows);
      lists.push_back(std::move(list));
    }
    IndexHits out;
    std::vector<std::span<const Posting>> in_row(words.size());
    const PostingList& rarest = *std::ranges::min_element(lists, {}, &PostingList::size);
    for (std::size_t at = 0; at < rarest.size(); ++at) {
      const Posting& row = rarest[at];
      if (at > 0 && rarest[at - 1].key == row.key) continue;
      for (std::size_t i = 0; i < words.size(); ++i)
        in_row[i] = std::ranges::equal_range(lists[i], row.key, {}, &Posting::key);
      BRAID_ASSIGN(const double frequency, phrase_frequency(words, in_row, slop));
      if (frequency > 0) out.push_back({row.key, weight * saturated(frequency, row.length)});
    }
    return out;
  }

  /// All similar words count as rare as the most common one, so a misspelling does not rank first.
  Result<IndexHits> fuzzy(std::string_view word, std::size_t edits) {
    const MayGoOn poll = [this] { return meter_(table::kRowsBetweenAsking, bytes_); };
    std::map<std::string_view, std::pair<double, PostingList>> similar;
    for (const Part& part : parts_) {
      const auto word_at = [&part](std::uint32_t i) { return part.segment().word(i); };
      BRAID_ASSIGN(const auto words,
                   find_similar({word, edits, true}, part.segment().entry_count(), word_at, poll));
      for (const SimilarWord& each : words) {
        const TextSegment::Entry entry = part.segment().entry(each.position);
        auto& [similarity, list] = similar[entry.word];
        similarity = each.similarity;
        BRAID_TRY(read(part, entry, false, list));
      }
    }
    std::size_t rows = 0;
    for (auto& [text, found] : similar) {
      sum_by_row(found.second);
      rows = std::max(rows, found.second.size());
    }
    IndexHits out;
    for (const auto& [text, found] : similar) {
      out = combined(std::move(out), scored(found.second, found.first * rarity(rows)));
      BRAID_TRY(meter_(out.size(), bytes_));
    }
    return out;
  }

  /// Each row scores 1.
  Result<IndexHits> filtered(const WordFilter& filter) {
    constexpr std::size_t kStepsPerCostlyMatch = 4096;
    const auto poll = [this] { return meter_(kStepsPerCostlyMatch, bytes_); };
    PostingList found;
    std::size_t distinct = table::kRowsBetweenAsking;
    for (const Part& part : parts_) {
      const TextSegment& segment = part.segment();
      for (std::uint32_t i = segment.lower_bound(filter.first()); i < segment.entry_count(); ++i) {
        const TextSegment::Entry entry = segment.entry(i);
        if (filter.is_past(entry.word)) break;
        BRAID_TRY(meter_(1 + entry.word.size(), bytes_));
        BRAID_ASSIGN(const bool is_match, filter.matches(entry.word, poll));
        if (is_match) BRAID_TRY(read(part, entry, false, found));
        if (found.size() < 2 * distinct) continue;
        const std::size_t before = found.size();
        sum_by_row(found);
        bytes_ -= (before - found.size()) * sizeof(Posting);
        distinct = std::max(distinct, found.size());
      }
    }
    sum_by_row(found);
    IndexHits out;
    for (const Posting& each : found) out.push_back({each.key, 1});
    return out;
  }

 private:
  struct Part {
    std::size_t table;
    const TextView* view;
    const TextView::Part* part;
    const TextSegment& segment() const { return *part->segment; }
  };

  double rarity(std::size_t rows) const {
    const auto matching = static_cast<double>(rows);
    return std::log1p((documents_ - matching + 0.5) / (matching + 0.5));
  }
  double saturated(double frequency, double length) const {
    const double relative = length * documents_ / words_;
    return frequency / (frequency + kSaturation * (1 - kLengthWeight + kLengthWeight * relative));
  }
  IndexHits scored(const PostingList& list, double weight) const {
    IndexHits out;
    out.reserve(list.size());
    for (const Posting& each : list)
      out.push_back({each.key, weight * saturated(each.value, each.length)});
    return out;
  }

  Status read(const Part& from, const TextSegment::Entry& entry, bool wants_positions,
              PostingList& out) {
    const TextView::Part& part = *from.part;
    const std::size_t before = out.size();
    base::ByteReader positions(wants_positions ? entry.positions : std::string_view());
    BRAID_TRY(part.segment->for_each_row(entry, [&](std::uint32_t offset, std::uint32_t count) {
      const bool is_current = from.view->is_current(part, offset);
      const RowNumber row = part.rows != nullptr ? (*part.rows)[offset] : part.first + offset;
      Posting posting{IndexHit::key_of(from.table, row), part.segment->lengths()[offset], count};
      if (is_current && !wants_positions) out.push_back(posting);
      for (posting.value = 0; wants_positions && count > 0 && !positions.failed(); --count) {
        posting.value += static_cast<std::uint32_t>(positions.varint());
        if (is_current) out.push_back(posting);
      }
    }));
    BRAID_TRY(positions.finish("a list of word positions"));
    bytes_ += (out.size() - before) * sizeof(Posting);
    return meter_(entry.rows.size(), bytes_);
  }

  Result<PostingList> postings_of(std::string_view stem, bool wants_positions) {
    PostingList out;
    for (const Part& part : parts_) {
      for (const std::uint32_t entry : part.segment().entries_with_stem(stem))
        BRAID_TRY(read(part, part.segment().entry(entry), wants_positions, out));
    }
    return out;
  }

  /// Each word implies a start of the phrase. For each earliest start, the tightest match counts
  /// 1 / (1 + the spread of those starts). Consumes `positions`.
  Result<double> phrase_frequency(std::span<const PhraseWord> words,
                                  std::span<std::span<const Posting>> positions,
                                  std::uint32_t slop) {
    double frequency = 0;
    for (std::int64_t start = INT32_MIN;;) {
      BRAID_TRY(meter_(words.size(), bytes_));
      std::int64_t first = INT64_MAX;
      std::int64_t last = INT64_MIN;
      for (std::size_t i = 0; i < words.size(); ++i) {
        std::int64_t least = start + words[i].offset;
        if (const auto same = words[i].repeats)
          least = std::max(least, std::int64_t{positions[*same][0].value} + 1);
        std::span<const Posting>& rest = positions[i];
        while (!rest.empty() && rest[0].value < least) rest = rest.subspan(1);
        if (rest.empty()) return frequency;
        first = std::min(first, rest[0].value - words[i].offset);
        last = std::max(last, rest[0].value - words[i].offset);
      }
      if (last - first <= slop) frequency += 1 / static_cast<double>(1 + last - first);
      start = first + 1;
    }
  }

  const SearchMeter& meter_;
  std::size_t bytes_;
  std::vector<Part> parts_;
  double documents_ = 0;
  double words_ = 0;
};

class LuceneEvaluator {
 public:
  /// Nothing for a clause without words, such as a stop word, which its group ignores.
  using Found = std::optional<IndexHits>;

  LuceneEvaluator(std::span<const TextProperty> properties, Analyzer analyzer,
                  const SearchMeter& meter)
      : properties_(properties), analyzer_(std::move(analyzer)), meter_(meter) {}

  /// `held`: the hits that the groups around it keep meanwhile.
  Result<Found> evaluate(const LuceneQuery& query, std::size_t held) {
    BRAID_ASSIGN(Found found, query.kind == Form::group ? group(query, held) : leaf(query, held));
    if (!found) return found;
    for (IndexHit& hit : *found)
      hit.score = std::min(hit.score * query.boost, double{std::numeric_limits<float>::max()});
    return found;
  }

 private:
  using Form = LuceneQuery::Kind;

  Result<Found> group(const LuceneQuery& query, std::size_t held) {
    IndexHits required;
    IndexHits optional;
    IndexHits prohibited;
    bool has_required = false;
    bool is_ignored = !query.clauses.empty();
    for (const LuceneQuery& clause : query.clauses) {
      const std::size_t own = required.size() + optional.size() + prohibited.size();
      BRAID_TRY(meter_(1 + own, (held + own) * sizeof(IndexHit)));
      BRAID_ASSIGN(Found found, evaluate(clause, held + own));
      if (!found) continue;
      is_ignored = false;
      if (clause.role == LuceneQuery::Role::required) {
        required = combined(std::move(required), *std::move(found), {false, true, !has_required});
        has_required = true;
      } else {
        IndexHits& all = clause.role == LuceneQuery::Role::optional ? optional : prohibited;
        all = combined(std::move(all), *std::move(found));
      }
    }
    if (is_ignored) return Found();
    IndexHits out = combined(std::move(required), std::move(optional), {true, true, !has_required});
    return Found(combined(std::move(out), std::move(prohibited), {true, false, false}));
  }

  Result<std::vector<PhraseWord>> words_of(std::string_view text) {
    std::vector<std::string_view> tokens;
    BRAID_TRY(analyzer_.split(text, tokens));
    words_ += tokens.size();
    if (words_ > kQueryWordsMax) return long_query("words", kQueryWordsMax);
    std::vector<PhraseWord> out;
    for (std::uint32_t offset = 0; offset < tokens.size(); ++offset) {
      BRAID_ASSIGN(Word word, analyzer_.analyze(tokens[offset]));
      if (word.is_stop_word) continue;
      out.push_back({std::move(word.stem), offset});
      for (std::size_t i = 0; i + 1 < out.size(); ++i) {
        if (out[i].stem == out.back().stem) out.back().repeats = i;
      }
    }
    return out;
  }

  Result<Found> leaf(const LuceneQuery& query, std::size_t held) {
    const auto in_properties = [&](const auto& find) -> Result<Found> {
      IndexHits out;
      for (const TextProperty& property : properties_) {
        if (query.field != nullptr && *query.field != property.name) continue;
        BRAID_ASSIGN(IndexHits more, find(PropertySearch(property, meter_,
                                                         (held + out.size()) * sizeof(IndexHit))));
        out = combined(std::move(out), std::move(more));
      }
      return Found(std::move(out));
    };
    if (query.kind == Form::fuzzy) {
      BRAID_ASSIGN(const std::string word, analyzer_.normalize(query.text));
      return in_properties([&](PropertySearch in) { return in.fuzzy(word, query.distance); });
    }
    if (query.kind != Form::term && query.kind != Form::phrase) {
      constexpr std::size_t kStepsPerPattern = 4096;  // compiling one can take milliseconds
      BRAID_TRY(meter_(kStepsPerPattern, held * sizeof(IndexHit)));
      BRAID_ASSIGN(const WordFilter filter, WordFilter::of(query, analyzer_));
      return in_properties([&](PropertySearch in) { return in.filtered(filter); });
    }
    BRAID_ASSIGN(const std::vector<PhraseWord> words, words_of(query.text));
    if (words.empty()) return Found();
    const bool is_phrase = query.kind == Form::phrase && words.size() > 1;
    return in_properties([&](PropertySearch in) {
      return is_phrase ? in.phrase(words, query.distance) : in.any_word(words);
    });
  }

  const std::span<const TextProperty> properties_;
  Analyzer analyzer_;
  const SearchMeter& meter_;
  std::size_t words_ = 0;
};

}  // namespace

Result<std::vector<IndexHit>> find_lucene(const LuceneQuery& query,
                                          std::span<const TextProperty> properties,
                                          std::string_view language, const SearchMeter& meter) {
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(language));
  LuceneEvaluator evaluator(properties, std::move(analyzer), meter);
  BRAID_ASSIGN(auto found, evaluator.evaluate(query, 0));
  if (!found) return IndexHits();
  for (IndexHit& hit : *found) hit.score = double{static_cast<float>(hit.score)};
  return *std::move(found);
}

}  // namespace braid::search
