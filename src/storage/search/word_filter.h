// SPDX-License-Identifier: Apache-2.0
// Selects the words of an index that a wildcard, a regular expression or a range stands for.
// Layer: search. Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "storage/search/analyzer.h"
#include "storage/search/lucene_query.h"

namespace braid::regex {
class Regex;
}  // namespace braid::regex

namespace braid::search {

class WordFilter {
 public:
  /// `type_error` for an invalid regular expression, `resource_limit` for one too complex.
  static Result<WordFilter> of(const LuceneQuery& query, const Analyzer& analyzer);

  /// No earlier word matches.
  std::string_view first() const { return low_ ? low_->text : prefix_; }
  // These require a word that is not before first().
  /// Whether neither this word nor a later one matches.
  bool is_past(std::string_view word) const;
  Result<bool> matches(std::string_view word, const std::function<Status()>& poll) const;

 private:
  Result<std::string> translate_wildcards(const LuceneQuery& query, const Analyzer& analyzer);

  std::string prefix_;
  std::optional<LuceneQuery::Bound> low_;
  std::optional<LuceneQuery::Bound> high_;
  std::shared_ptr<const regex::Regex> pattern_;
};

}  // namespace braid::search
