// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#ifdef __x86_64__
#include <emmintrin.h>
#endif

#include <fmt/format.h>

#include "query/datum/functions/java_pattern.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/unicode.h"
#include "query/datum/kernel.h"

namespace braid::functions {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

/// Tests the first and last byte of `part` at many positions at once. Requires: it is not empty,
/// and not longer than the text.
inline std::size_t find_short_text(std::string_view text, std::string_view part) {
  const std::size_t starts = text.size() - part.size() + 1;
  const auto is_at = [&](std::size_t at) {
    return datum::same_text({&text[at], part.size()}, part);
  };
#ifdef __x86_64__
  if (constexpr std::size_t kLanes = sizeof(__m128i); starts >= kLanes) {
    const auto places_of = [&](char wanted, std::size_t at) {
      __m128i bytes;
      std::memcpy(&bytes, &text[at], kLanes);
      return static_cast<unsigned>(_mm_movemask_epi8(_mm_cmpeq_epi8(bytes, _mm_set1_epi8(wanted))));
    };
    for (std::size_t next = 0; next < starts; next += kLanes) {
      const std::size_t at = std::min(next, starts - kLanes);
      for (unsigned both =
               places_of(part.front(), at) & places_of(part.back(), at + part.size() - 1);
           both != 0; both &= both - 1) {
        const std::size_t candidate = at + static_cast<std::size_t>(std::countr_zero(both));
        if (is_at(candidate)) return candidate;
      }
    }
    return kNowhere;
  }
#endif
  const std::string_view heads = text.substr(0, starts);
  std::size_t at = heads.find(part.front());
  while (at != kNowhere && !is_at(at)) at = heads.find(part.front(), at + 1);
  return at;
}

Result<std::int64_t> count_argument(const Call& call, std::size_t i) {
  if (clamped(call[i]) >= 0) return clamped(call[i]);
  return temporal::out_of_range(fmt::format("argument {} of {} must not be negative, but is {}",
                                            i + 1, call.label, call[i].bits()));
}

/// The arguments after the text. One that is left out has no limit.
using CharacterCounts = std::array<std::int64_t, 2>;
using FindPart = std::string_view (*)(std::string_view text, CharacterCounts counts);

std::string_view middle_part(std::string_view text, CharacterCounts counts) {
  if (counts[0] > 0) text.remove_prefix(prefix_bytes(text, counts[0]));
  return text.substr(0, prefix_bytes(text, counts[1]));
}
std::string_view left_part(std::string_view text, CharacterCounts counts) {
  return text.substr(0, prefix_bytes(text, counts[0]));
}
std::string_view right_part(std::string_view text, CharacterCounts counts) {
  std::string_view rest = text;
  for (std::int64_t left = counts[0]; left > 0 && !rest.empty(); rest.remove_suffix(1))
    left -= starts_character(rest.back()) ? 1 : 0;
  return text.substr(rest.size());
}

template <FindPart Find>
Result<Datum> take_part(const Call& call) {
  CharacterCounts counts = {INT64_MAX, INT64_MAX};
  for (std::size_t i = 1; i < call.size; ++i) {
    BRAID_ASSIGN(counts[i - 1], count_argument(call, i));
  }
  return call.texts.part_of(call[0], Find(call[0].text(), counts));
}

template <FindPart Find>
std::optional<Column> part_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  CharacterCounts counts = {INT64_MAX, INT64_MAX};
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    const Datum count = constant_argument(*arguments[i], Type::integer);
    if (count.is_null() || count.bits() < 0) return std::nullopt;
    counts[i - 1] = count.bits();
  }
  return map_texts(*arguments[0], [&](const Datum& text) {
    return texts.part_of(text, Find(text.text(), counts));
  });
}

template <bool AtStart, bool AtEnd>
Result<Datum> trim(const Call& call) {
  std::string_view text = call[0].text();
  const auto is_padding = [&](std::string_view character) {
    return call.size == 1 ? is_white_space(character)
                          : find_text(call[1].text(), character) != kNowhere;
  };
  while (!text.empty()) {
    BRAID_TRY(call.budget().step(call.size == 1 ? 1 : call[1].text().size()));
    if (AtStart && is_padding(text.substr(0, prefix_bytes(text, 1)))) {
      text.remove_prefix(prefix_bytes(text, 1));
    } else if (AtEnd && is_padding(last_character(text))) {
      text.remove_suffix(last_character(text).size());
    } else {
      break;
    }
  }
  return call.texts.part_of(call[0], text);
}

template <bool AtStart, bool AtEnd>
std::optional<Column> trim_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  if (arguments.size() > 1) return std::nullopt;
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  return map_texts(*arguments[0], [&](const Datum& whole) {
    std::string_view text = whole.text();
    while (AtStart && !text.empty() && !is_visible(text.front()) &&
           is_white_space(text.substr(0, prefix_bytes(text, 1))))
      text.remove_prefix(prefix_bytes(text, 1));
    while (AtEnd && !text.empty() && !is_visible(text.back()) &&
           is_white_space(last_character(text)))
      text.remove_suffix(last_character(text).size());
    return texts.part_of(whole, text);
  });
}

/// Changes the case of eight ASCII characters at once.
template <bool ToUpper>
std::uint64_t word_in_case(std::uint64_t word) {
  constexpr std::uint64_t kEachByte = 0x0101010101010101U;
  constexpr std::uint64_t kFirst = ToUpper ? U'a' : U'A';
  // The top bit of a byte is set from the first letter on, and from beyond the last letter on.
  const std::uint64_t letters =
      (word + (0x80 - kFirst) * kEachByte) ^ (word + (0x80 - kFirst - 26) * kEachByte);
  return word ^ (letters & 0x80 * kEachByte) >> 2U;
}

template <bool ToUpper>
Datum text_in_case(std::string_view text, TextBuilder& texts) {
  if (!datum::is_ascii(text)) return texts.copy(ToUpper ? upper_case(text) : lower_case(text));
  return texts.make(text.size(), [text](char* out) {
    const auto convert = [&]<class Word>(std::size_t at, Word /*width*/) {
      const auto word = static_cast<Word>(word_in_case<ToUpper>(datum::load_word<Word>(&text[at])));
      std::memcpy(out + at, &word, sizeof word);
    };
    const std::size_t size = text.size();
    if (size >= 8) {
      for (std::size_t at = 0; at + 8 < size; at += 8) convert(at, std::uint64_t{});
      convert(size - 8, std::uint64_t{});
    } else if (size >= 4) {
      convert(0, std::uint32_t{});
      convert(size - 4, std::uint32_t{});
    } else {
      for (std::size_t at = 0; at < size; ++at) convert(at, std::uint8_t{});
    }
  });
}

template <bool ToUpper>
Result<Datum> change_case(const Call& call) {
  BRAID_TRY(call.budget().admit(call[0].text().size()));
  return text_in_case<ToUpper>(call[0].text(), call.texts);
}

template <bool ToUpper>
std::optional<Column> case_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  return map_texts(*arguments[0],
                   [&](const Datum& text) { return text_in_case<ToUpper>(text.text(), texts); });
}

/// Visits the parts between separators. An empty separator lies between any two characters.
template <class Visit>
Status for_each_part(std::string_view text, std::string_view separator, datum::Budget& budget,
                     const Visit& visit) {
  while (true) {
    BRAID_TRY(budget.step());
    const std::size_t end = separator.empty() ? prefix_bytes(text, 1) : find_text(text, separator);
    BRAID_TRY(visit(text.substr(0, end)));
    if (end >= text.size()) return Unit{};
    text.remove_prefix(end + separator.size());
  }
}

Result<Datum> replace_text(const Call& call) {
  if (call.size == 4) return replace_first_texts(call);
  const std::string_view text = call[0].text();
  const std::string_view search = call[1].text();
  const std::string_view replacement = call[2].text();
  // An empty search also matches at both ends.
  const std::string_view border = search.empty() ? replacement : "";
  if (text.empty()) return search.empty() ? call[2] : call[0];
  std::uint64_t bytes = 2 * border.size();
  const auto measure = [&](std::string_view part) {
    bytes += part.size() + (part.data() == text.data() ? 0 : replacement.size());
    return call.budget().admit(bytes);
  };
  BRAID_TRY(for_each_part(text, search, call.budget(), measure));
  std::string out(border);
  out.reserve(bytes);
  const auto append = [&](std::string_view part) -> Status {
    if (part.data() != text.data()) out += replacement;
    out += part;
    return Unit{};
  };
  BRAID_TRY(for_each_part(text, search, call.budget(), append));
  out += border;
  return Datum::string(std::move(out));
}

/// Replaces `parts`. Requires: the separator is not empty.
void cut_text(std::string_view text, std::string_view separator,
              std::vector<std::string_view>& parts) {
  parts.clear();
  for (std::size_t at = 0; (at = find_text(text, separator)) != kNowhere;) {
    parts.emplace_back(text.data(), at);
    text.remove_prefix(at + separator.size());
  }
  parts.emplace_back(text.data(), text.size());
}

std::optional<Column> replace_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  if (arguments.size() == 4) return std::nullopt;
  const Datum from = constant_argument(*arguments[1], Type::string);
  const Datum to = constant_argument(*arguments[2], Type::string);
  if (from.is_null() || to.is_null() || from.text().empty()) return std::nullopt;
  std::vector<std::string_view> kept;
  return map_texts(*arguments[0], [&](const Datum& whole) {
    cut_text(whole.text(), from.text(), kept);
    const std::size_t count = kept.size() - 1;
    if (count == 0) return whole;
    return texts.make(whole.text().size() - count * from.text().size() + count * to.text().size(),
                      [&](char* out) {
                        for (std::size_t i = 0; i < count; ++i)
                          out = datum::copy_text(to.text(), datum::copy_text(kept[i], out));
                        datum::copy_text(kept.back(), out);
                      });
  });
}

Datum list_of_parts(const Datum& whole, std::span<const std::string_view> parts,
                    TextBuilder& texts) {
  Datum::List out;
  out.reserve(parts.size());
  for (const std::string_view part : parts) out.push_back(texts.part_of(whole, part));
  return texts.charged(Datum::list(std::move(out)));
}

Result<Datum> split_text(const Call& call) {
  const auto separators = call[1].is(Type::list) ? call[1].elements() : std::span(&call[1], 1);
  std::vector<std::string_view> parts = {call[0].text()};
  const auto keep = [&](std::string_view part) {
    parts.push_back(part);
    return call.budget().admit(call[0].text().size() + parts.size() * kStringOverheadBytes);
  };
  for (const Datum& separator : separators) {
    if (separator.is_null()) return Datum();
    if (!separator.is(Type::string)) return wrong_type(call.label, "String separators", separator);
    BRAID_TRY(call.budget().step(call[0].text().size()));
    for (const std::string_view part : std::exchange(parts, {})) {
      BRAID_TRY(for_each_part(part, separator.text(), call.budget(), keep));
    }
  }
  return list_of_parts(call[0], parts, call.texts);
}

std::optional<Column> split_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  const Datum separator = constant_argument(*arguments[1], Type::string);
  if (separator.is_null() || separator.text().empty()) return std::nullopt;
  std::vector<std::string_view> parts;
  return map_texts(*arguments[0], [&](const Datum& whole) {
    if (!texts.status()) return Datum();
    cut_text(whole.text(), separator.text(), parts);
    return list_of_parts(whole, parts, texts);
  });
}

bool has_suffix(std::string_view text, std::string_view part) {
  return text.size() >= part.size() &&
         datum::same_text(text.substr(text.size() - part.size()), part);
}
bool has_part(std::string_view text, std::string_view part) {
  return find_text(text, part) != kNowhere;
}

template <bool (*Test)(std::string_view, std::string_view)>
Result<Datum> test_text(const Call& call) {
  if (!call[0].is(Type::string) || !call[1].is(Type::string)) return Datum();
  return Datum::boolean(Test(call[0].text(), call[1].text()));
}

template <bool (*Test)(std::string_view, std::string_view)>
std::optional<Column> text_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& /*texts*/) {
  const Datum constant = constant_argument(*arguments[1], Type::string);
  if (constant.is_null()) return std::nullopt;
  return measure_texts(
      Type::boolean, *arguments[0],
      [part = constant.text()](std::string_view text) { return Test(text, part); });
}

Result<Datum> matches_pattern(const Call& call) {
  if (!call[0].is(Type::string) || !call[1].is(Type::string)) return Datum();
  BRAID_ASSIGN(const JavaPattern* pattern, compiled_pattern(call[1].text(), call.budget()));
  const auto poll = [&call] { return call.budget().poll(); };
  BRAID_ASSIGN(const bool is_match, pattern->matches(call[0].text(), poll));
  return Datum::boolean(is_match);
}

}  // namespace

std::size_t find_text(std::string_view text, std::string_view part) {
  constexpr std::size_t kShortPartBytesMax = 64;  // memmem() first builds a table
  if (part.empty()) return 0;
  if (part.size() > text.size()) return kNowhere;
  if (part.size() == 1) return text.find(part.front());
  if (part.size() <= kShortPartBytesMax) return find_short_text(text, part);
  const void* found = memmem(text.data(), text.size(), part.data(), part.size());
  return found == nullptr ? kNowhere
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

Result<const JavaPattern*> compiled_pattern(std::string_view pattern, datum::Budget& budget) {
  thread_local std::array<std::unique_ptr<JavaPattern>, 8> cache;
  auto found = std::find_if(cache.begin(), cache.end(),
                            [&](const auto& entry) { return entry && entry->source() == pattern; });
  if (found == cache.end()) {
    BRAID_TRY(budget.poll());
    BRAID_ASSIGN(JavaPattern compiled, JavaPattern::compile(pattern));
    *--found = std::make_unique<JavaPattern>(std::move(compiled));
  }
  std::rotate(cache.begin(), found, found + 1);
  return cache[0].get();
}

void add_strings(Registry& registry) {
  registry.scalar("substring", {kString, kInteger, kInteger}, kString, take_part<middle_part>,
                  {.optional = 1, .kernel = part_kernel<middle_part>});
  registry.scalar("left", {kString, kInteger}, kString, take_part<left_part>,
                  {.kernel = part_kernel<left_part>});
  registry.scalar("right", {kString, kInteger}, kString, take_part<right_part>,
                  {.kernel = part_kernel<right_part>});
  registry.scalar("trim", {kString}, kString, trim<true, true>,
                  {.kernel = trim_kernel<true, true>});
  registry.scalar("btrim", {kString, kString}, kString, trim<true, true>,
                  {.optional = 1, .kernel = trim_kernel<true, true>});
  registry.scalar("ltrim", {kString, kString}, kString, trim<true, false>,
                  {.optional = 1, .kernel = trim_kernel<true, false>});
  registry.scalar("rtrim", {kString, kString}, kString, trim<false, true>,
                  {.optional = 1, .kernel = trim_kernel<false, true>});
  registry.scalar("toUpper", {kString}, kString, change_case<true>, {.kernel = case_kernel<true>});
  registry.scalar("upper", {kString}, kString, change_case<true>, {.kernel = case_kernel<true>});
  registry.scalar("toLower", {kString}, kString, change_case<false>,
                  {.kernel = case_kernel<false>});
  registry.scalar("lower", {kString}, kString, change_case<false>, {.kernel = case_kernel<false>});
  registry.scalar("replace", {kString, kString, kString, kInteger}, kString, replace_text,
                  {.optional = 1, .kernel = replace_kernel});
  registry.scalar("split", {kString, kString | kList}, kList, split_text, {.kernel = split_kernel});
  registry.scalar("ends with", {kAnyType, kAnyType}, kBoolean, test_text<has_suffix>,
                  {.kernel = text_kernel<has_suffix>, .can_fail = false, .is_operator = true});
  registry.scalar("contains", {kAnyType, kAnyType}, kBoolean, test_text<has_part>,
                  {.kernel = text_kernel<has_part>, .can_fail = false, .is_operator = true});
  registry.scalar("=~", {kAnyType, kAnyType}, kBoolean, matches_pattern, {.is_operator = true});
}

}  // namespace braid::functions
