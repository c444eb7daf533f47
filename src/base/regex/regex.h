// SPDX-License-Identifier: Apache-2.0
// Regular expressions in RE2's syntax that obey time limits and cancellation.
// Layer: regex. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>

#include <re2/re2.h>

#include "base/util/poll.h"
#include "braid/result.h"

namespace braid::regex {

/// Called during long work, which its error ends. If it is empty, nothing ends the work.
using Poll = base::Poll;
/// The match, then its groups. A group that took no part in the match has no data.
using Groups = std::span<re2::StringPiece>;

/// Estimates the part of the time to compile a pattern that RE2's memory limit does not bound.
/// too_complex() if that exceeds a second, because compiling cannot be interrupted.
Result<std::uint64_t> compile_cost_us(std::string_view pattern);
/// A `resource_limit`.
Error too_complex();

class Automaton;

class Regex {
 public:
  /// Call compile_cost_us() first. The options may set only the case sensitivity, `dot_nl`,
  /// `literal` and the memory.
  explicit Regex(std::string_view pattern, const RE2::Options& options = RE2::Quiet)
      : program_({pattern.data(), pattern.size()}, options) {}
  ~Regex();
  Regex(const Regex&) = delete;
  Regex& operator=(const Regex&) = delete;

  /// An invalid one matches nothing.
  const RE2& program() const { return program_; }

  // These require UTF-8. Errors: those of `poll`, and too_complex().
  Result<bool> matches_whole(std::string_view text, const Poll& poll) const {
    return match(text, 0, RE2::ANCHOR_BOTH, {}, poll);
  }
  Result<bool> find(std::string_view text, std::size_t from, Groups groups,
                    const Poll& poll) const {
    return match(text, from, RE2::UNANCHORED, groups, poll);
  }

 private:
  Result<bool> match(std::string_view text, std::size_t from, RE2::Anchor anchor, Groups groups,
                     const Poll& poll) const;

  RE2 program_;
  /// Owned. A thread takes it out while it matches.
  mutable std::atomic<Automaton*> spare_{nullptr};
};

}  // namespace braid::regex
