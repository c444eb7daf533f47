// SPDX-License-Identifier: Apache-2.0
#include "base/regex/regex.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>
#include <vector>

#include "base/regex/automaton.h"
#include "base/regex/tokens.h"

namespace braid::regex {

Error too_complex() {
  return Error(ErrorCode::resource_limit,
               "a regular expression is too complex; split it, or use smaller counts")
      .with("resource", "pattern_complexity");
}

// RE2 expands every Unicode property before it checks the size. It also takes quadratic time for
// a chain of optional parts, which `a{0,1000}a{0,1000}` or `(a(a)?)?` becomes.
Result<std::uint64_t> compile_cost_us(std::string_view pattern) {
  constexpr double kPropertyUs = 200;
  constexpr double kPairOfPartsUs = 0.005;
  constexpr double kCostUsMax = 1e6;
  constexpr int kCountMax = 1000;  // RE2 reports a larger one
  /// The length of the one chain that costs as much as these parts of a group.
  struct Chain {
    double alternatives = 0;
    double earlier = 0;
    double last = 0;
    double total() const { return std::hypot(alternatives, earlier + last); }
  };
  std::vector<Chain> outer;
  Chain chain;
  Tokens tokens(pattern, /*is_literal=*/false);
  while (const std::optional<Token> token = tokens.next()) {
    using enum Token::Kind;
    if (token->kind == kRepeat) {
      chain.last *=
          std::sqrt(std::clamp(std::max(token->count_min, token->count_max), 1, kCountMax));
      chain.last += std::clamp(token->count_max - token->count_min, 0, kCountMax);
    } else if (token->kind == kOr) {
      chain = {chain.total()};
    } else if (token->kind == kClose && !outer.empty()) {
      chain = {outer.back().alternatives, outer.back().earlier, chain.total()};
      outer.pop_back();
    } else if (token->kind != kFlags) {
      chain.earlier += std::exchange(chain.last, 0);
      if (token->kind == kGroup || token->kind == kCapture)
        outer.push_back(std::exchange(chain, {}));
    }
  }
  const double cost_us = (kPairOfPartsUs * chain.total() * chain.total()) +
                         (kPropertyUs * static_cast<double>(tokens.properties()));
  if (cost_us > kCostUsMax) return too_complex();
  return static_cast<std::uint64_t>(cost_us);
}

Regex::~Regex() { const std::unique_ptr<Automaton> owned(spare_.load()); }

Result<bool> Regex::match(std::string_view text, std::size_t from, RE2::Anchor anchor,
                          Groups groups, const Poll& poll) const {
  // At worst, RE2 runs each instruction for each byte, which takes some 15 ns.
  constexpr std::size_t kUnpolledStepsMax = std::size_t{1} << 14U;
  constexpr std::size_t kUninterruptedStepsMax = std::size_t{1} << 24U;
  if (!program_.ok()) return false;
  const auto steps = [&](std::size_t bytes) {
    return (bytes + 1) * static_cast<std::size_t>(program_.ProgramSize()) * (1 + groups.size() / 8);
  };
  const auto match_with_re2 = [&](std::size_t begin, std::size_t end) {
    return program_.Match({text.data(), text.size()}, begin, end, anchor, groups.data(),
                          static_cast<int>(groups.size()));
  };
  const std::size_t steps_max = poll ? steps(text.size() - from) : 0;
  if (steps_max > kUnpolledStepsMax) BRAID_TRY(poll());
  if (steps_max <= kUninterruptedStepsMax) return match_with_re2(from, text.size());

  std::unique_ptr<Automaton> automaton(spare_.exchange(nullptr));
  if (automaton == nullptr) {
    BRAID_ASSIGN(automaton, Automaton::of(program_, poll));
  }
  if (!groups.empty() && automaton->has_empty_loop()) {
    automaton.reset(spare_.exchange(automaton.release()));
    if (steps_max > 16 * kUninterruptedStepsMax) return too_complex();
    return match_with_re2(from, text.size());
  }
  auto goal = groups.empty() ? Automaton::Goal::kAnyMatch : Automaton::Goal::kFirstMatch;
  if (anchor == RE2::ANCHOR_BOTH) goal = Automaton::Goal::kWholeText;
  BRAID_ASSIGN(const auto window, automaton->search(text, from, goal, poll));
  if (window && !groups.empty() &&
      (steps(window->end - window->begin) > kUninterruptedStepsMax ||
       !match_with_re2(window->begin, window->end)))
    BRAID_TRY(automaton->capture(text, *window, groups, poll));
  automaton.reset(spare_.exchange(automaton.release()));
  return window.has_value();
}

}  // namespace braid::regex
