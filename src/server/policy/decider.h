// SPDX-License-Identifier: Apache-2.0
// Decides a request as Cedar would for cedar_policies(). It evaluates the rules that name the
// principal itself, and gives Cedar only the hand-written policies whose scope can match.
// Layer: policy. Threads: any. Rules need no lock; calls of Cedar run one at a time.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/env/cache.h"
#include "server/policy/cedar_engine.h"
#include "server/policy/policy_file.h"

namespace braid::policy {

class Decider {
 public:
  /// `file` outlives it.
  explicit Decider(const PolicyFile& file);

  /// Loads Cedar and lets it parse the hand-written policies.
  Status prepare() const;
  Result<Decision> explain(const identity::Identity& who, const Question& question) const;
  /// As explain(), with a cache for what needs Cedar.
  Result<bool> allows(const identity::Identity& who, const Question& question) const;
  /// Whether it allows the question for one of the scopes that the actor's rules suggest.
  Result<bool> allows_any_scope(const identity::Identity& who, Question question) const;
  /// False only if it refuses the action on this graph for every branch, domain and scope.
  bool may_allow(const identity::Identity& who, std::string_view action,
                 std::string_view graph) const;

 private:
  /// Positions in the file, in order.
  struct Matches {
    std::vector<std::size_t> allowing = {};
    std::vector<std::size_t> denying = {};
    /// Hand-written policies whose conditions remain to be evaluated.
    std::vector<std::size_t> statements = {};
  };
  std::vector<std::string> principals_of(const identity::Identity& who) const;
  std::vector<std::size_t> rules_of(const std::vector<std::string>& principals,
                                    std::string_view action) const;
  std::vector<std::size_t> statements_of(const std::vector<std::string>& principals,
                                         const Question& question) const;
  Result<Matches> match(const identity::Identity& who, const Question& question) const;
  Result<CedarAnswer> ask_cedar(const identity::Identity& who, const Question& question,
                                const std::vector<std::size_t>& statements) const;
  Result<Decision> conclude(const identity::Identity& who, const Question& question,
                            const Matches& found) const;

  const PolicyFile& file_;
  std::vector<CedarStatement> statements_;
  std::unordered_map<std::string, std::vector<std::size_t>> rules_by_principal_;
  /// One keeps all hand-written policies parsed, and the other parses a few for each request.
  mutable CedarEngine whole_;
  mutable CedarEngine slice_;
  mutable env::Cache<std::string, std::optional<bool>> cache_{
      {.bytes_max = env::CachePool::of_process().stream_bytes()}};
};

}  // namespace braid::policy
