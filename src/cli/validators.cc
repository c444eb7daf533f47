// SPDX-License-Identifier: Apache-2.0
#include "cli/validators.h"

#include <functional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "braid/graph.h"
#include "cli/words.h"

namespace braid::cli {
namespace {

/// Refuses words that `understands` does not.
CLI::Validator expect(const std::function<bool(std::string_view)>& understands,
                      std::string expected) {
  return CLI::Validator(
      [understands, expected = std::move(expected)](std::string& word) {
        return understands(word) ? std::string() : fmt::format("{} is {}", word, expected);
      },
      "");
}

}  // namespace

CLI::Validator not_empty() {
  return CLI::Validator(
      [](std::string& word) { return std::string(word.empty() ? "is empty" : ""); }, "");
}

CLI::Validator seconds() {
  return expect([](std::string_view word) { return seconds_of(word).has_value(); },
                fmt::format("no number of seconds from 0 to {}", kSecondsMax));
}

CLI::Validator whole_number(std::uint64_t from) {
  return expect([from](std::string_view word) { return count_of(word) >= from; },
                fmt::format("no whole number from {} to {}", from, UINT64_MAX));
}

CLI::Validator duration() {
  return expect([](std::string_view word) { return duration_of(word).has_value(); },
                "no duration such as 30d, 12h, 45m or 10s");
}

CLI::Validator memory_size(std::uint64_t least) {
  return expect([least](std::string_view word) { return memory_of(word) >= least; },
                fmt::format("no size such as 512M or 4G, from {}M on", least >> 20));
}

CLI::Validator commit_or_time() {
  return expect(
      [](std::string_view word) {
        ReadAt at;
        return read_at(word, at);
      },
      "neither a commit id nor a time in UTC");
}

CLI::Validator epoch_and_token() {
  return expect([](std::string_view word) { return fence_of(word).has_value(); },
                "no fence: an epoch from 1, a colon and a token, such as 1:17");
}

}  // namespace braid::cli
