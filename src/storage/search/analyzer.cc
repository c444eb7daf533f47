// SPDX-License-Identifier: Apache-2.0
#include "storage/search/analyzer.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include <libstemmer.h>
#include <unicode/normalizer2.h>
#include <unicode/ubrk.h>
#include <unicode/uchar.h>
#include <unicode/utext.h>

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
  if (code < kAsciiEnd)
    return (code >= '0' && code <= '9') || ((code | 0x20) >= 'a' && (code | 0x20) <= 'z');
  if ((U_GET_GC_MASK(code) & (U_GC_L_MASK | U_GC_N_MASK)) != 0) return true;
  return is_in_word && (is_mark(code) || code == kSoftHyphen);
}

bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<std::uint8_t>(c) < kAsciiEnd; });
}

Result<std::string> fold_case(std::string_view token) {
  std::string out;
  if (is_ascii(token)) {
    for (const char c : token) out += static_cast<char>(c | 0x20);  // digits have this bit
    return out;
  }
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

void decode_code_points(std::string_view text, std::u32string& out) {
  out.clear();
  for (std::size_t at = 0; at < text.size();)
    out.push_back(static_cast<char32_t>(next_code_point(text, at)));
}

}  // namespace

void Analyzer::Close::operator()(sb_stemmer* stemmer) const { sb_stemmer_delete(stemmer); }
void Analyzer::Close::operator()(UBreakIterator* breaker) const { ubrk_close(breaker); }

std::uint32_t Analyzer::version() {
  constexpr std::uint32_t kRules = 1;
  return (kRules << 16U) + U_ICU_VERSION_MAJOR_NUM;
}

Result<Analyzer> Analyzer::make(std::string_view language) {
  Analyzer out;
  if (language == schema::kSimpleLanguage) return out;
  out.has_stop_words_ = language == "english";
  out.stemmer_.reset(sb_stemmer_new(std::string(language).c_str(), nullptr));
  if (out.stemmer_ != nullptr) return out;
  return Error(ErrorCode::unsupported, "the installed libstemmer lacks " + std::string(language));
}

Status Analyzer::split(std::string_view text, std::vector<std::string_view>& tokens) {
  constexpr UChar32 kFirstScriptWithoutSpaces = 0x0E00;  // Thai
  tokens.clear();
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t begin = at;
    std::size_t end = at;
    UChar32 highest = 0;
    while (at < text.size()) {
      const UChar32 code = next_code_point(text, at);
      if (!continues_word(code, end > begin)) break;
      highest = std::max(highest, code);
      end = at;
    }
    if (highest >= kFirstScriptWithoutSpaces) {
      BRAID_TRY(split_run(text.substr(begin, end - begin), tokens));
    } else if (end > begin) {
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

Result<Word> Analyzer::analyze(std::string_view token) {
  BRAID_ASSIGN(const std::string lower, fold_case(token));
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
  word.is_stop_word =
      has_stop_words_ && std::ranges::binary_search(kEnglishStopWords, std::string_view(lower));
  if (word.is_stop_word) word.stem = kStopMark + word.text;
  return word;
}

EditDistance::EditDistance(std::string_view word) {
  decode_code_points(word, word_);
  row_.resize(word_.size() + 1);
}

bool EditDistance::is_within(std::string_view other, std::size_t edits) {
  if (other.size() + edits < word_.size()) return false;
  decode_code_points(other, other_);
  if (other_.size() > word_.size() + edits) return false;
  std::iota(row_.begin(), row_.end(), std::size_t{0});
  for (const char32_t code : other_) {
    std::size_t diagonal = row_[0]++;
    for (std::size_t i = 1; i < row_.size(); ++i) {
      const std::size_t replaced = diagonal + (word_[i - 1] == code ? 0 : 1);
      diagonal = std::exchange(row_[i], std::min({replaced, row_[i] + 1, row_[i - 1] + 1}));
    }
    if (std::ranges::min(row_) > edits) return false;
  }
  return row_.back() <= edits;
}

}  // namespace braid::search
