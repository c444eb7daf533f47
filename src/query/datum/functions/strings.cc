// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include <fmt/core.h>

#include "query/datum/functions/java_pattern.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/unicode.h"

namespace braid::functions {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

/// Takes linear time, which string_view::find does not promise.
std::size_t find_text(std::string_view text, std::string_view part) {
  if (part.empty()) return 0;
  if (part.size() > text.size()) return kNowhere;
  const void* found = memmem(text.data(), text.size(), part.data(), part.size());
  return found == nullptr ? kNowhere
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

/// `part` lies in the first argument.
Result<Datum> part_of_string(const Call& call, std::string_view part) {
  if (part.size() == call[0].text().size()) return call[0];
  BRAID_TRY(call.budget().admit(part.size()));
  return Datum::string(std::string(part));
}

Result<std::int64_t> count_argument(const Call& call, std::size_t i) {
  if (clamped(call[i]) >= 0) return clamped(call[i]);
  return temporal::out_of_range(fmt::format("argument {} of {} must not be negative, but is {}",
                                            i + 1, call.label, call[i].bits()));
}

Result<Datum> substring(const Call& call) {
  BRAID_ASSIGN(const std::int64_t start, count_argument(call, 1));
  const std::string_view rest = call[0].text().substr(prefix_bytes(call[0].text(), start));
  if (call.size == 2) return part_of_string(call, rest);
  BRAID_ASSIGN(const std::int64_t count, count_argument(call, 2));
  return part_of_string(call, rest.substr(0, prefix_bytes(rest, count)));
}

Result<Datum> left_part(const Call& call) {
  BRAID_ASSIGN(const std::int64_t count, count_argument(call, 1));
  return part_of_string(call, call[0].text().substr(0, prefix_bytes(call[0].text(), count)));
}

Result<Datum> right_part(const Call& call) {
  BRAID_ASSIGN(const std::int64_t count, count_argument(call, 1));
  const std::string_view text = call[0].text();
  return part_of_string(call, text.substr(prefix_bytes(text, count_characters(text) - count)));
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
  return part_of_string(call, text);
}

template <std::string (*Map)(std::string_view)>
Result<Datum> change_case(const Call& call) {
  BRAID_TRY(call.budget().admit(call[0].text().size()));
  return Datum::string(Map(call[0].text()));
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

Result<Datum> split_text(const Call& call) {
  const auto separators =
      call[1].is(Type::list) ? std::span<const Datum>(call[1].elements()) : std::span(&call[1], 1);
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
  Datum::List out;
  out.reserve(parts.size());
  for (const std::string_view part : parts) out.push_back(Datum::string(std::string(part)));
  return Datum::list(std::move(out));
}

bool has_suffix(std::string_view text, std::string_view part) { return text.ends_with(part); }
bool has_part(std::string_view text, std::string_view part) {
  return find_text(text, part) != kNowhere;
}

template <bool (*Test)(std::string_view, std::string_view)>
Result<Datum> test_text(const Call& call) {
  if (!call[0].is(Type::string) || !call[1].is(Type::string)) return Datum();
  return Datum::boolean(Test(call[0].text(), call[1].text()));
}

/// Leaves long strings to the row function, which can be cancelled between rows.
template <bool (*Test)(std::string_view, std::string_view)>
std::optional<Column> text_kernel(Columns arguments, std::size_t rows) {
  constexpr std::size_t kBytesMax = 16'384;
  if (arguments[0]->is_packed() || !arguments[1]->is_constant()) return std::nullopt;
  const Datum part = (*arguments[1])[0];
  if (!part.is(Type::string)) return std::nullopt;
  std::vector<std::int64_t> bits(rows);
  std::vector<std::uint8_t> nulls;
  for (std::size_t row = 0; row < rows; ++row) {
    const Datum& text = arguments[0]->datums()[row];
    if (text.is(Type::string)) {
      if (text.text().size() > kBytesMax) return std::nullopt;
      bits[row] = Test(text.text(), part.text()) ? 1 : 0;
    } else {
      nulls.resize(rows);
      nulls[row] = 1;
    }
  }
  return Column(Type::boolean, std::move(bits), std::move(nulls));
}

/// Each thread keeps its most recently used patterns. The result is valid until the next call.
Result<const JavaPattern*> compiled_pattern(std::string_view pattern, datum::Budget& budget) {
  constexpr std::size_t kPatternBytesMax = 65'536;
  thread_local std::array<std::unique_ptr<JavaPattern>, 8> cache;
  auto found = std::find_if(cache.begin(), cache.end(),
                            [&](const auto& entry) { return entry && entry->source() == pattern; });
  if (found == cache.end()) {
    if (pattern.size() > kPatternBytesMax) {
      return Error(ErrorCode::resource_limit,
                   "a regular expression is longer than 64 KiB; split it, or use IN")
          .with("resource", "query_pattern_bytes")
          .with("limit", kPatternBytesMax);
    }
    BRAID_TRY(budget.poll());
    BRAID_ASSIGN(JavaPattern compiled, JavaPattern::compile(pattern));
    *--found = std::make_unique<JavaPattern>(std::move(compiled));
  }
  std::rotate(cache.begin(), found, found + 1);
  return cache[0].get();
}

Result<Datum> matches_pattern(const Call& call) {
  if (!call[0].is(Type::string) || !call[1].is(Type::string)) return Datum();
  BRAID_ASSIGN(const JavaPattern* pattern, compiled_pattern(call[1].text(), call.budget()));
  BRAID_ASSIGN(const bool is_match, pattern->matches(call[0].text()));
  return Datum::boolean(is_match);
}

}  // namespace

void add_strings(Registry& registry) {
  registry.scalar("substring", {kString, kInteger, kInteger}, kString, substring, {.optional = 1});
  registry.scalar("left", {kString, kInteger}, kString, left_part);
  registry.scalar("right", {kString, kInteger}, kString, right_part);
  registry.scalar("trim", {kString}, kString, trim<true, true>);
  registry.scalar("btrim", {kString, kString}, kString, trim<true, true>, {.optional = 1});
  registry.scalar("ltrim", {kString, kString}, kString, trim<true, false>, {.optional = 1});
  registry.scalar("rtrim", {kString, kString}, kString, trim<false, true>, {.optional = 1});
  registry.scalar("toUpper", {kString}, kString, change_case<upper_case>);
  registry.scalar("upper", {kString}, kString, change_case<upper_case>);
  registry.scalar("toLower", {kString}, kString, change_case<lower_case>);
  registry.scalar("lower", {kString}, kString, change_case<lower_case>);
  registry.scalar("replace", {kString, kString, kString}, kString, replace_text);
  registry.scalar("split", {kString, kString | kList}, kList, split_text);
  registry.scalar("ends with", {kAnyType, kAnyType}, kBoolean, test_text<has_suffix>,
                  {.kernel = text_kernel<has_suffix>, .can_fail = false, .is_operator = true});
  registry.scalar("contains", {kAnyType, kAnyType}, kBoolean, test_text<has_part>,
                  {.kernel = text_kernel<has_part>, .can_fail = false, .is_operator = true});
  registry.scalar("=~", {kAnyType, kAnyType}, kBoolean, matches_pattern, {.is_operator = true});
}

}  // namespace braid::functions
