// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/text_analyzers.h"

#include <algorithm>
#include <vector>

#include "storage/schema/search_annotations.h"

namespace braid::schema {
namespace {

constexpr std::string_view kSearchLanguages[] = {
    kSimpleLanguage, "arabic",    "armenian",   "basque",   "catalan", "danish",
    "dutch",         "english",   "finnish",    "french",   "german",  "greek",
    "hindi",         "hungarian", "indonesian", "irish",    "italian", "lithuanian",
    "nepali",        "norwegian", "portuguese", "romanian", "russian", "serbian",
    "spanish",       "swedish",   "tamil",      "turkish",  "yiddish"};

std::vector<TextAnalyzer> make_text_analyzers() {
  using enum TextAnalyzer::Tokens;
  constexpr std::string_view kStems = "Stems of words, ignoring case and accents";
  std::vector<TextAnalyzer> all = {
      {kDefaultAnalyzer, "Words, ignoring case"},
      {"standard-folding", "Words other than stop words, ignoring case and accents", words, true,
       true},
      {"simple", "Runs of letters, ignoring case", letters},
      {"stop", "Runs of letters other than stop words, ignoring case", letters, true},
      {kPairsAnalyzer, "Pairs of Chinese, Japanese and Korean characters, and other words", pairs,
       true},
      {"keyword", "The whole text, unchanged", whole},
      {"brazilian", kStems, words, false, true, "portuguese"}};
  for (const char* const name : {"standard", "classic", "cjk"})
    all.push_back({name, "Words other than stop words, ignoring case", words, true});
  for (const char* const name : {"whitespace", "unicode_whitespace"})
    all.push_back({name, "The text between spaces, unchanged", whitespace});
  for (const char* const name : {"email", "url", "url_or_email"})
    all.push_back(
        {name, "URLs, email addresses, and words other than stop words", addresses, true});
  for (const char* const name : {"bengali", "bulgarian", "czech", "estonian", "galician", "latvian",
                                 "persian", "sorani", "telugu", "thai"})
    all.push_back({name, "Words, ignoring case; not stemmed"});
  for (const std::string_view name : kSearchLanguages) {
    if (name != kSimpleLanguage)
      all.push_back({name, kStems, words, name == "english", true, name});
  }
  for (TextAnalyzer& each : all) each.language = "analyzer " + std::string(each.name);
  std::ranges::sort(all, {}, &TextAnalyzer::name);
  return all;
}

}  // namespace

std::span<const TextAnalyzer> text_analyzers() {
  static const std::vector<TextAnalyzer> kAll = make_text_analyzers();
  return kAll;
}

std::span<const std::string_view> search_languages() { return kSearchLanguages; }

}  // namespace braid::schema
