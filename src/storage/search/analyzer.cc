// SPDX-License-Identifier: Apache-2.0
#include "storage/search/analyzer.h"

#include <algorithm>
#include <utility>

#include <libstemmer.h>
#include <unicode/normalizer2.h>
#include <unicode/ubrk.h>
#include <unicode/uchar.h>
#include <unicode/uscript.h>
#include <unicode/utext.h>

#include "base/util/ascii.h"
#include "storage/schema/search_annotations.h"

namespace braid::search {
namespace {

// Sorted.
constexpr std::string_view kEnglishStopWords[] = {
    "a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
    "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
    "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"};

// Latin letters that Unicode does not decompose.
constexpr std::pair<char16_t, const char16_t*> kPlainLetters[] = {
    {u'æ', u"ae"}, {u'ð', u"d"}, {u'ø', u"o"}, {u'þ', u"th"}, {u'đ', u"d"},
    {u'ħ', u"h"},  {u'ı', u"i"}, {u'ł', u"l"}, {u'œ', u"oe"}};

constexpr UChar32 kAsciiEnd = 0x80;
constexpr UChar32 kSoftHyphen = 0xAD;

Status icu_status(UErrorCode code) {
  if (code <= U_ZERO_ERROR) return Unit{};
  return Error(ErrorCode::internal, std::string("ICU failed: ") + u_errorName(code));
}

UChar32 next_code_point(std::string_view text, std::size_t& at) {
  const auto* const bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  UChar32 code = 0;
  U8_NEXT_OR_FFFD(bytes, at, text.size(), code);  // NOLINT(bugprone-inc-dec-in-conditions)
  return code;
}

bool is_mark(UChar32 code) { return (U_GET_GC_MASK(code) & U_GC_M_MASK) != 0; }

bool continues_word(UChar32 code, bool is_in_word) {
  if (code < kAsciiEnd) return code >= 0 && base::is_alphanumeric(static_cast<char>(code));
  if ((U_GET_GC_MASK(code) & (U_GC_L_MASK | U_GC_N_MASK)) != 0) return true;
  return is_in_word && (is_mark(code) || code == kSoftHyphen);
}

using TokenRule = schema::TextAnalyzer::Tokens;

/// Whether this punctuation is inside a word, as in can't, example.org and 1,000.
bool joins_word(UChar32 before, UChar32 code, std::string_view rest) {
  const bool joins_letters = code == '.' || code == '\'' || code == u'’';
  if (rest.empty() || (!joins_letters && code != ',')) return false;
  std::size_t at = 0;
  const UChar32 after = next_code_point(rest, at);
  return (u_isdigit(before) && u_isdigit(after)) ||
         (joins_letters && u_isalpha(before) && u_isalpha(after));
}

/// The URL or email address in a text without spaces, or an empty text.
std::string_view address_in(std::string_view text) {
  constexpr std::string_view kAround = "<>()[]{}\"'.,;:!?@";
  text = base::trim(text, kAround);
  const bool is_address = text.find("://") != std::string_view::npos ||
                          text.find('.', text.find('@')) != std::string_view::npos;
  return is_address ? text : std::string_view();
}

/// A segment reserves the bytes 0 and 1, so they become Unicode's symbols for them.
std::string without_reserved_bytes(std::string text) {
  constexpr std::string_view kReserved("\0\1", 2);
  if (text.find_first_of(kReserved) == std::string::npos) return text;
  std::string out;
  for (const char c : text) out += c == '\0' ? "␀" : c == '\1' ? "␁" : std::string_view(&c, 1);
  return out;
}

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<std::uint8_t>(c) < kAsciiEnd; });
}

Result<std::string> fold_case(std::string_view token) {
  if (is_ascii(token)) return base::lower_case(token);
  std::string out;
  UErrorCode code = U_ZERO_ERROR;
  const icu::Normalizer2* const form = icu::Normalizer2::getNFKCCasefoldInstance(code);
  BRAID_TRY(icu_status(code));
  form->normalize(icu::UnicodeString::fromUTF8(token), code).toUTF8String(out);
  BRAID_TRY(icu_status(code));
  return out;
}

Result<std::string> fold_accents(std::string_view word) {
  if (is_ascii(word)) return std::string(word);
  UErrorCode code = U_ZERO_ERROR;
  const icu::Normalizer2* const decomposed = icu::Normalizer2::getNFDInstance(code);
  const icu::Normalizer2* const composed = icu::Normalizer2::getNFCInstance(code);
  BRAID_TRY(icu_status(code));
  const icu::UnicodeString units = decomposed->normalize(icu::UnicodeString::fromUTF8(word), code);
  icu::UnicodeString plain;
  for (std::int32_t i = 0; i < units.length(); ++i) {
    const auto* const letter =
        std::ranges::find_if(kPlainLetters, [&](auto each) { return each.first == units[i]; });
    if (letter != std::end(kPlainLetters)) {
      plain.append(letter->second, -1);
    } else if (!is_mark(units[i]) || plain.charAt(plain.length() - 1) >= kAsciiEnd) {
      plain.append(units[i]);
    }
  }
  std::string out;
  composed->normalize(plain, code).toUTF8String(out);
  BRAID_TRY(icu_status(code));
  return out;
}

std::string_view truncated_word(std::string_view token) {
  if (token.size() <= kWordBytesMax) return token;
  std::size_t end = kWordBytesMax;
  while (end > 0 && U8_IS_TRAIL(token[end])) --end;
  return token.substr(0, end);
}

bool is_paired_script(UChar32 code) {
  constexpr UScriptCode kScripts[] = {USCRIPT_HAN, USCRIPT_HIRAGANA, USCRIPT_KATAKANA,
                                      USCRIPT_HANGUL};
  return code >= kAsciiEnd && continues_word(code, false) &&
         std::ranges::any_of(kScripts,
                             [code](auto each) { return uscript_hasScript(code, each) != 0; });
}

/// The end of the character of those scripts that starts at `at`, with its marks; otherwise `at`.
std::size_t paired_character_end(std::string_view text, std::size_t at) {
  std::size_t end = at;
  if (at == text.size() || !is_paired_script(next_code_point(text, at))) return end;
  for (end = at; at < text.size(); end = at) {
    const auto kind =
        u_getIntPropertyValue(next_code_point(text, at), UCHAR_GRAPHEME_CLUSTER_BREAK);
    if (kind != U_GCB_EXTEND && kind != U_GCB_V && kind != U_GCB_T) break;
  }
  return end;
}

/// Adds the pairs of the run that starts at `at`, or its only character. Returns its end.
std::size_t split_pairs(std::string_view text, std::size_t at,
                        std::vector<std::string_view>& tokens) {
  std::size_t second = paired_character_end(text, at);
  for (bool is_first = true;; is_first = false) {
    const std::size_t end = paired_character_end(text, second);
    if (end > second || is_first) tokens.push_back(truncated_word(text.substr(at, end - at)));
    if (end == second) return end;
    at = std::exchange(second, end);
  }
}

}  // namespace

std::span<const std::string_view> stop_words() { return kEnglishStopWords; }

void Analyzer::Close::operator()(sb_stemmer* stemmer) const { sb_stemmer_delete(stemmer); }
void Analyzer::Close::operator()(UBreakIterator* breaker) const { ubrk_close(breaker); }

std::uint32_t Analyzer::version() {
  constexpr std::uint32_t kRules = 1;
  return (kRules << 16U) + U_ICU_VERSION_MAJOR_NUM;
}

Result<Analyzer> Analyzer::make(std::string_view language) {
  Analyzer out;
  const auto named =
      std::ranges::find(schema::text_analyzers(), language, &schema::TextAnalyzer::language);
  if (named != schema::text_analyzers().end()) {
    out.rules_ = *named;
    language = named->stemmer;
  } else {
    out.rules_ = {{}, {}, TokenRule::alphanumeric, language == "english", true};
  }
  if (language.empty() || language == schema::kSimpleLanguage) return out;
  out.stemmer_.reset(sb_stemmer_new(std::string(language).c_str(), nullptr));
  if (out.stemmer_ != nullptr) return out;
  return Error(ErrorCode::unsupported, "the installed libstemmer lacks " + std::string(language));
}

Status Analyzer::split(std::string_view text, std::vector<std::string_view>& tokens) {
  tokens.clear();
  if (rules_.tokens == TokenRule::whitespace || rules_.tokens == TokenRule::addresses)
    return split_at_spaces(text, tokens);
  for (std::size_t at = 0; rules_.tokens == TokenRule::pairs && at < text.size();) {
    const std::size_t begin = at;
    if (!is_paired_script(next_code_point(text, at))) continue;
    BRAID_TRY(split_words(text.substr(0, begin), tokens));
    text.remove_prefix(split_pairs(text, begin, tokens));
    at = 0;
  }
  if (rules_.tokens != TokenRule::whole) return split_words(text, tokens);
  if (!text.empty()) tokens.push_back(text);
  return Unit{};
}

Status Analyzer::split_at_spaces(std::string_view text, std::vector<std::string_view>& tokens) {
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    std::size_t end = at;
    while (at < text.size() && !u_isUWhiteSpace(next_code_point(text, at))) end = at;
    const std::string_view run = text.substr(begin, end - begin);
    const std::string_view token = rules_.tokens == TokenRule::addresses ? address_in(run) : run;
    if (token.empty()) {
      BRAID_TRY(split_words(run, tokens));
    } else {
      tokens.push_back(token);
    }
  }
  return Unit{};
}

Status Analyzer::split_words(std::string_view text, std::vector<std::string_view>& tokens) {
  constexpr UChar32 kFirstScriptWithoutSpaces = 0x0E00;  // Thai
  const bool joins =
      rules_.tokens != TokenRule::alphanumeric && rules_.tokens != TokenRule::letters;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    std::size_t end = at;
    UChar32 highest = 0;
    for (UChar32 code = 0; at < text.size();) {
      const UChar32 before = std::exchange(code, next_code_point(text, at));
      if (rules_.tokens == TokenRule::letters && u_isdigit(code)) break;
      if (continues_word(code, end > begin)) {
        highest = std::max(highest, code);
      } else if (!joins || (code != '_' && !joins_word(before, code, text.substr(at)))) {
        break;
      }
      end = at;
    }
    if (highest >= kFirstScriptWithoutSpaces) {
      BRAID_TRY(split_run(text.substr(begin, end - begin), tokens));
    } else if (highest != 0) {
      tokens.push_back(truncated_word(text.substr(begin, end - begin)));
    }
  }
  return Unit{};
}

Status Analyzer::split_run(std::string_view run, std::vector<std::string_view>& tokens) {
  UErrorCode code = U_ZERO_ERROR;
  if (breaker_ == nullptr) breaker_.reset(ubrk_open(UBRK_WORD, "root", nullptr, 0, &code));
  const icu::LocalUTextPointer text(
      utext_openUTF8(nullptr, run.data(), static_cast<std::int64_t>(run.size()), &code));
  BRAID_TRY(icu_status(code));
  ubrk_setUText(breaker_.get(), text.getAlias(), &code);
  BRAID_TRY(icu_status(code));
  for (std::size_t begin = 0; begin < run.size();) {
    const auto end = static_cast<std::size_t>(ubrk_next(breaker_.get()));
    tokens.push_back(truncated_word(run.substr(begin, end - begin)));
    begin = end;
  }
  return Unit{};
}

Result<std::string> Analyzer::normalize(std::string_view text) const {
  std::string out = without_reserved_bytes(std::string(text));
  if (!rules_.folds_case()) return out;
  BRAID_ASSIGN(out, fold_case(out));
  if (rules_.folds_accents) return fold_accents(out);
  return out;
}

Result<Word> Analyzer::analyze(std::string_view token) {
  if (!rules_.folds_accents) {
    BRAID_ASSIGN(const std::string text, normalize(token));
    return Word{text, text,
                rules_.has_stop_words &&
                    std::ranges::binary_search(kEnglishStopWords, std::string_view(text))};
  }
  BRAID_ASSIGN(std::string lower, fold_case(token));
  constexpr std::string_view kApostrophe = "’";  // the stemmers know only that of ASCII
  for (auto at = lower.find(kApostrophe); at != std::string::npos; at = lower.find(kApostrophe, at))
    lower.replace(at, kApostrophe.size(), "'");
  std::string_view stem = lower;
  if (stemmer_ != nullptr) {
    const sb_symbol* const found =
        sb_stemmer_stem(stemmer_.get(), reinterpret_cast<const sb_symbol*>(lower.data()),
                        static_cast<int>(lower.size()));
    if (found == nullptr) return Error(ErrorCode::resource_limit, "out of memory while stemming");
    stem = {reinterpret_cast<const char*>(found),
            static_cast<std::size_t>(sb_stemmer_length(stemmer_.get()))};
  }
  Word word;
  BRAID_ASSIGN(word.text, fold_accents(lower));
  BRAID_ASSIGN(word.stem, fold_accents(stem));
  word.is_stop_word = rules_.has_stop_words &&
                      std::ranges::binary_search(kEnglishStopWords, std::string_view(lower));
  if (word.is_stop_word) word.stem = kStopMark + word.text;
  return word;
}

}  // namespace braid::search
