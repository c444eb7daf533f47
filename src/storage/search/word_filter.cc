// SPDX-License-Identifier: Apache-2.0
#include "storage/search/word_filter.h"

#include "base/regex/regex.h"

namespace braid::search {

Result<std::string> WordFilter::translate_wildcards(const LuceneQuery& query,
                                                    const Analyzer& analyzer) {
  const std::string_view text = query.text;
  std::string pattern;
  std::size_t begin = 0;
  for (const std::size_t at : query.wildcards) {
    BRAID_ASSIGN(const std::string literal, analyzer.normalize(text.substr(begin, at - begin)));
    if (begin == 0) prefix_ = literal;
    pattern += RE2::QuoteMeta(literal) + (text[at] == '*' ? ".*" : ".");
    begin = at + 1;
  }
  BRAID_ASSIGN(const std::string rest, analyzer.normalize(text.substr(begin)));
  return pattern + RE2::QuoteMeta(rest);
}

Result<WordFilter> WordFilter::of(const LuceneQuery& query, const Analyzer& analyzer) {
  WordFilter out;
  if (query.kind == LuceneQuery::Kind::range) {
    out.low_ = query.low;
    out.high_ = query.high;
    for (auto* const bound : {&out.low_, &out.high_}) {
      if (!*bound) continue;
      BRAID_ASSIGN((*bound)->text, analyzer.normalize((*bound)->text));
    }
    return out;
  }
  RE2::Options options(RE2::Quiet);
  options.set_dot_nl(true);
  options.set_max_mem(std::int64_t{1} << 20U);
  std::string pattern = query.text;
  if (query.kind == LuceneQuery::Kind::wildcard) {
    BRAID_ASSIGN(pattern, out.translate_wildcards(query, analyzer));
    if (query.wildcards[0] + 1 == query.text.size() && query.text.back() == '*') return out;
  } else {
    options.set_case_sensitive(!analyzer.folds_case());
  }
  BRAID_TRY(regex::compile_cost_us(pattern));
  out.pattern_ = std::make_shared<const regex::Regex>(pattern, options);
  if (out.pattern_->program().ok()) return out;
  return Error(ErrorCode::type_error,
               "the full-text query has an invalid pattern: " + out.pattern_->program().error())
      .with("remedy", "put a backslash before `/` to search for it");
}

bool WordFilter::is_past(std::string_view word) const {
  if (!high_) return !word.starts_with(prefix_);
  return high_->is_inclusive ? word > high_->text : word >= high_->text;
}

Result<bool> WordFilter::matches(std::string_view word, const regex::Poll& poll) const {
  if (low_) return low_->is_inclusive || word != low_->text;
  if (pattern_ == nullptr) return true;
  return pattern_->matches_whole(word, poll);
}

}  // namespace braid::search
