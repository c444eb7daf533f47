// SPDX-License-Identifier: Apache-2.0
// The input is a pattern, a line end and an ASCII text. The automaton agrees with RE2.
#include "base/regex/regex.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/regex/automaton.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::regex::Automaton;
  const std::string input(reinterpret_cast<const char*>(data), size);
  const std::string source = input.substr(0, input.find('\n'));
  const std::string text = input.substr(std::min(size, source.size() + 1));
  if (!braid::regex::compile_cost_us(source) || size > 64) return 0;
  const RE2 pattern(source, RE2::Quiet);
  if (!pattern.ok() || std::ranges::any_of(text, [](char c) { return (c & 0x80) != 0; })) return 0;
  const auto go_on = [] { return braid::Status(braid::Unit{}); };
  const auto automaton = Automaton::of(pattern, go_on);
  if (!automaton) return 0;
  re2::StringPiece match;
  const bool exists = pattern.Match(text, 0, text.size(), RE2::UNANCHORED, &match, 1);
  const auto window = *(*automaton)->search(text, 0, Automaton::Goal::kFirstMatch, go_on);
  if (window.has_value() != exists) std::abort();
  if (window && !(*automaton)->has_empty_loop() &&
      text.data() + window->end != match.data() + match.size())
    std::abort();
  return 0;
}
