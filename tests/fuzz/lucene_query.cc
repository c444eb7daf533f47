// SPDX-License-Identifier: Apache-2.0
// Runs the input as a Lucene query. Then indexes it as a text, which its escaped form must find.
#include <cstdint>
#include <cstdlib>

#include "storage/search/lucene_search.h"

namespace braid::search {
namespace {

Result<std::vector<IndexHit>> search_one(std::string_view text, std::string_view query,
                                         std::string_view language) {
  TextSegmentBuilder builder(*Analyzer::make(language));
  BRAID_TRY(builder.add(text));
  BRAID_ASSIGN(const auto segment,
               TextSegment::open(SegmentBytes::of(std::move(builder).finish()), 1));
  TextView view{.language = language, .documents = 1, .words = 1};
  view.parts.push_back(
      {0, std::make_shared<TextSegment>(segment), std::make_shared<std::vector<RowNumber>>(1)});
  view.unflushed.set(0, 1);
  const TextProperty property{"a", {std::make_shared<const TextView>(std::move(view))}};
  BRAID_ASSIGN(const LuceneQuery parsed, parse_lucene(query));
  return find_lucene(parsed, {&property, 1}, language,
                     [](std::size_t, std::size_t) -> Status { return Unit{}; });
}

void check_query(std::string_view input) {
  const std::string text = std::string(input.substr(0, 400)) + " graph";
  std::string phrase = "\"";
  for (const char c : text) phrase.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
  phrase += '"';
  for (const char* const name : {"standard", "english", "keyword", "url", "simple"}) {
    const std::string_view language = *schema::language_of_analyzer(name);
    const auto hits = search_one(text, input, language);
    if (hits && !hits->empty() && (hits->size() > 1 || !(hits->front().score >= 0))) std::abort();
    const auto itself = search_one(text, phrase, language);
    if (!itself || itself->size() != 1) std::abort();
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_query({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid::search
