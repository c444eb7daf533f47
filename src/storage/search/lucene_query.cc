// SPDX-License-Identifier: Apache-2.0
#include "storage/search/lucene_query.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "storage/search/text_search.h"

namespace braid::search {
namespace {

constexpr std::size_t kLuceneDepthMax = 64;
constexpr std::string_view kIdeographicSpace = "\u3000";

/// The first error is kept and moves the position to the end.
class LuceneParser {
 public:
  explicit LuceneParser(std::string_view text) : text_(text) {}

  Result<LuceneQuery> parse() {
    LuceneQuery root;
    parse_clauses(root, 0);
    if (!at_end()) fail("`)` has no matching `(`");
    if (error_) return *error_;
    return root;
  }

 private:
  using Form = LuceneQuery::Kind;
  using Role = LuceneQuery::Role;

  bool at_end() const { return at_ == text_.size(); }
  bool is_one_of(std::string_view characters, std::size_t ahead = 0) const {
    return at_ + ahead < text_.size() &&
           characters.find(text_[at_ + ahead]) != std::string_view::npos;
  }
  bool is_space(std::size_t ahead = 0) const {
    return is_one_of(" \t\r\n", ahead) || text_.substr(at_ + ahead).starts_with(kIdeographicSpace);
  }
  bool ends_term(std::size_t ahead = 0) const {
    return at_ + ahead == text_.size() || is_space(ahead) || is_one_of("!():^[]\"{}~/", ahead);
  }
  void skip_spaces() {
    while (is_space()) at_ += is_one_of(" \t\r\n") ? 1 : kIdeographicSpace.size();
  }
  bool take(std::string_view characters) {
    skip_spaces();
    if (!is_one_of(characters)) return false;
    ++at_;
    return true;
  }
  bool take_word(std::string_view word) {
    skip_spaces();
    if (!text_.substr(at_).starts_with(word) || !ends_term(word.size())) return false;
    at_ += word.size();
    return true;
  }
  bool take_and() { return take_word("AND") || take_word("&&"); }
  bool take_or() { return take_word("OR") || take_word("||"); }
  /// A sign before a space is ordinary text.
  bool at_bare_sign() const { return is_one_of("+-!") && is_space(1); }

  void stop(Error error) {
    if (!error_) error_ = std::move(error);
    at_ = text_.size();
  }
  void fail(std::string_view cause) {
    stop(Error(ErrorCode::type_error,
               fmt::format("the full-text query is invalid at byte {}: {}", at_, cause))
             .with("offset", at_)
             .with("reason", "InvalidFullTextQuery")
             .with("remedy", "put a backslash before a special character to search for it"));
  }

  void parse_clauses(LuceneQuery& group, std::size_t depth) {
    if (depth > kLuceneDepthMax) return stop(long_query("nested groups", kLuceneDepthMax));
    for (skip_spaces(); !at_end() && !is_one_of(")"); skip_spaces()) {
      if (++clauses_ > kQueryWordsMax) return stop(long_query("clauses", kQueryWordsMax));
      LuceneQuery clause{.field = group.field};
      // AND has no precedence. It makes both of its neighbours required.
      if (!group.clauses.empty() && !take_or() && take_and()) {
        clause.role = Role::required;
        if (group.clauses.back().role == Role::optional) group.clauses.back().role = Role::required;
      }
      skip_spaces();
      if (!at_bare_sign() && take("+")) {
        clause.role = Role::required;
      } else if (!at_bare_sign() && (take("-!") || take_word("NOT"))) {
        clause.role = Role::prohibited;
      }
      parse_operand(clause, depth);
      if ((clause.kind == Form::term || (clause.kind == Form::wildcard && clause.text == "*")) &&
          take(":")) {
        clause.field =
            clause.kind == Form::term ? std::make_shared<const std::string>(clause.text) : nullptr;
        clause.text.clear();
        clause.wildcards.clear();
        parse_operand(clause, depth);
      }
      parse_suffixes(clause);
      group.clauses.push_back(std::move(clause));
    }
  }

  void parse_operand(LuceneQuery& out, std::size_t depth) {
    out.kind = Form::term;
    if (take("(")) {
      out.kind = Form::group;
      parse_clauses(out, depth + 1);
      if (!take(")")) fail("expected `)`");
    } else if (take("\"")) {
      out.kind = Form::phrase;
      out.text = parse_quoted();
    } else if (take("/")) {
      out.kind = Form::pattern;
      const std::size_t begin = at_;
      while (!at_end() && !is_one_of("/"))
        at_ = std::min(at_ + (is_one_of("\\") ? 2 : 1), text_.size());
      out.text = text_.substr(begin, at_ - begin);
      if (!take("/")) fail("expected the `/` that ends the regular expression");
    } else if (take("[{")) {
      parse_range(out);
    } else if (at_bare_sign()) {
      read_character(out.text);
    } else if (ends_term() || is_one_of("+-") || take_and() || take_or() || take_word("NOT")) {
      fail("expected a term, a phrase or a group");
    } else {
      for (; !ends_term(); read_character(out.text)) {
        if (is_one_of("*?")) out.wildcards.push_back(out.text.size());
      }
      if (!out.wildcards.empty()) out.kind = Form::wildcard;
    }
  }

  void read_character(std::string& out) {
    if (is_one_of("\\")) {
      ++at_;
      if (at_end()) return fail("a backslash needs a character after it");
      const std::string_view digits = text_.substr(at_ + 1, 4);
      std::uint32_t code = 0;
      const char* const end =
          std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr;
      if (is_one_of("u") && end - digits.data() == 4) {
        if (code >= 0xD800 && code < 0xE000) return fail("write this character without `\\u`");
        at_ += 5;
        return base::append_utf8(out, code);
      }
    }
    out += text_[at_++];
  }

  std::string parse_quoted() {
    std::string out;
    while (!at_end() && !is_one_of("\"")) read_character(out);
    if (!take("\"")) fail("expected the closing quote");
    return out;
  }

  std::optional<LuceneQuery::Bound> parse_bound() {
    if (take("\"")) return LuceneQuery::Bound{parse_quoted()};
    const std::size_t begin = at_;
    LuceneQuery::Bound out;
    while (!at_end() && !is_space() && !is_one_of("]}")) read_character(out.text);
    if (out.text.empty()) fail("expected a bound of the range");
    if (text_.substr(begin, at_ - begin) == "*") return std::nullopt;
    return out;
  }

  void parse_range(LuceneQuery& out) {
    out.kind = Form::range;
    const bool includes_low = text_[at_ - 1] == '[';
    out.low = parse_bound();
    if (!take_word("TO")) fail("expected `TO`");
    out.high = parse_bound();
    if (!take("]}")) fail("expected `]` or `}`");
    if (out.low) out.low->is_inclusive = includes_low;
    if (out.high) out.high->is_inclusive = text_[at_ - 1] == ']';
  }

  std::optional<double> parse_number() {
    if (!is_one_of("0123456789")) return std::nullopt;
    double number = 0;
    const auto read = std::from_chars(text_.data() + at_, text_.data() + text_.size(), number,
                                      std::chars_format::fixed);
    at_ = static_cast<std::size_t>(read.ptr - text_.data());
    if (read.ec == std::errc() && number <= 1e9) return number;
    fail("the number is too large");
    return std::nullopt;
  }

  void parse_distance(LuceneQuery& out) {
    constexpr double kFuzzyEditsMax = 2;
    const std::optional<double> number = parse_number();
    if (out.kind == Form::group || out.kind == Form::range)
      fail("`~` must follow a term or a phrase");
    if (out.kind == Form::phrase) out.distance = static_cast<std::uint32_t>(number.value_or(0));
    if (out.kind != Form::term) return;
    if (out.text.size() > kWordBytesMax) stop(long_query("bytes in a fuzzy term", kWordBytesMax));
    out.kind = Form::fuzzy;
    double edits = number.value_or(kFuzzyEditsMax);
    if (edits > 0 && edits < 1) {  // a similarity
      const auto length = std::ranges::count_if(out.text, base::starts_character);
      edits = (1 - edits) * static_cast<double>(length);
    }
    out.distance = static_cast<std::uint32_t>(std::min(edits, kFuzzyEditsMax));
  }

  void parse_suffixes(LuceneQuery& out) {
    const bool has_distance = take("~");
    if (has_distance) parse_distance(out);
    if (!take("^")) return;
    const std::optional<double> boost = parse_number();
    if (!boost) return fail("expected a number after `^`");
    out.boost = *boost;
    if (!has_distance && take("~")) parse_distance(out);
  }

  const std::string_view text_;
  std::size_t at_ = 0;
  std::size_t clauses_ = 0;
  std::optional<Error> error_;
};

}  // namespace

Result<LuceneQuery> parse_lucene(std::string_view text) {
  if (text.size() > kQueryBytesMax) return long_query("bytes", kQueryBytesMax);
  return LuceneParser(text).parse();
}

}  // namespace braid::search
