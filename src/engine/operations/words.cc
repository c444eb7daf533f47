// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/words.h"

#include <charconv>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/value_text.h"

namespace braid::ops {

std::optional<double> seconds_of(std::string_view word) {
  double seconds = 0;
  const char* const end = word.data() + word.size();
  const auto [rest, fault] = std::from_chars(word.data(), end, seconds, std::chars_format::fixed);
  const bool good = fault == std::errc{} && rest == end && seconds >= 0;  // false for NaN
  return good && seconds <= kSecondsMax ? std::optional(seconds) : std::nullopt;
}

std::optional<std::uint64_t> count_of(std::string_view word) {
  return base::parse_number<std::uint64_t>(word);
}

std::optional<Fence> fence_of(std::string_view word) {
  const std::size_t colon = word.find(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto epoch = count_of(word.substr(0, colon));
  const auto token = count_of(word.substr(colon + 1));
  if (!epoch || *epoch == 0 || !token) return std::nullopt;
  return Fence{*epoch, *token};
}

std::optional<std::int64_t> duration_of(std::string_view word) {
  constexpr std::pair<std::string_view, std::int64_t> kUnits[] = {
      {"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"ms", 1}, {"s", 1'000}};
  for (const auto& [suffix, unit_ms] : kUnits) {
    if (!word.ends_with(suffix)) continue;
    const auto count = count_of(word.substr(0, word.size() - suffix.size()));
    constexpr std::int64_t kMax = std::int64_t{36'525} * 86'400'000;
    if (!count || *count > static_cast<std::uint64_t>(kMax / unit_ms)) return std::nullopt;
    return static_cast<std::int64_t>(*count) * unit_ms;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> memory_of(std::string_view word) {
  constexpr std::pair<char, unsigned> kUnits[] = {{'M', 20}, {'G', 30}};
  if (word.ends_with('B')) word.remove_suffix(word.ends_with("iB") ? 2 : 1);
  for (const auto& [letter, shift] : kUnits) {
    if (word.empty() || word.back() != letter) continue;
    const auto count = count_of(word.substr(0, word.size() - 1));
    if (!count || *count == 0 || *count > (std::uint64_t{1} << (50 - shift))) return std::nullopt;
    return *count << shift;
  }
  return std::nullopt;
}

bool read_at(std::string_view word, ReadAt& at) {
  if (const auto commit = Ulid::parse(word)) {
    at.commit = CommitId{*commit};
    return true;
  }
  constexpr std::size_t kMinutesSize = std::string_view("2026-12-17 20:11").size();
  std::string text(word);
  if (text.size() == kMinutesSize) text += ":00";  // as `log` prints it
  const auto time = columnar::parse_date_time(text);
  if (time) {
    at.time_ms = time->ms;
    return true;
  }
  // No branch or tag has these characters in its name, so the word is a malformed time.
  if (word.empty() || word.find_first_of(": ") != std::string_view::npos) return false;
  at.revision = word;
  return true;
}

std::optional<std::vector<std::string>> split_words(std::string_view line) {
  std::vector<std::string> words;
  bool is_in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (quote == 0 && (c == ' ' || c == '\t')) {
      is_in_word = false;
      continue;
    }
    if (!std::exchange(is_in_word, true)) words.emplace_back();
    const std::string_view pair = line.substr(i, 2);
    if (quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else if (quote == '"' && (pair == "\\\"" || pair == "\\\\")) {
      words.back() += line[++i];
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) return std::nullopt;
  return words;
}

}  // namespace braid::ops
