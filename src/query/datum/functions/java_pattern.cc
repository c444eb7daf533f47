// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/java_pattern.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/regex/regex.h"
#include "base/temporal/calendar.h"
#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "query/datum/functions/character_class.h"

namespace braid::functions {
namespace {

constexpr std::u32string_view kLineEnds = U"\n\n\r\r\x85\x85\x2028\x2029";
constexpr std::u32string_view kVerticalSpace = U"\n\r\x85\x85\x2028\x2029";
constexpr std::u32string_view kHorizontalSpace =
    U"\t\t  \xA0\xA0\x1680\x1680\x180E\x180E\x2000\x200A\x202F\x202F\x205F\x205F\x3000\x3000";
constexpr std::string_view kLineEndTexts[] = {"\n", "\r", "\xC2\x85", "\xE2\x80\xA8",
                                              "\xE2\x80\xA9"};

/// Abseil's string_view is not the standard one on Debian 13.
re2::StringPiece piece_of(std::string_view text) { return {text.data(), text.size()}; }

/// Whether a line ends otherwise than in `\n` or `\r\n`.
bool has_rare_line_end(std::string_view text) {
  static const RE2 kRareLineEnd(R"(\r(?:[^\n]|\z)|[\x{85}\x{2028}\x{2029}])");
  return RE2::PartialMatch(piece_of(text), kRareLineEnd);
}

/// Reads a pattern once. Its first failure is kept and ends the input.
class PatternTranslator {
 public:
  /// Without `has_nested_classes`, a `[` inside a class is a character.
  PatternTranslator(std::string_view source, bool has_nested_classes)
      : rest_(source), has_nested_classes_(has_nested_classes) {
    while (!rest_.empty()) read_part();
    if (!groups_.empty()) fail("a group is not closed");
    anchors.has_last_line_start = ((behind_ | alternatives_) & kLineStart) != 0;
  }

  std::string translated;
  JavaPattern::Anchors anchors;
  std::string failure;
  bool has_open_class = false;

 private:
  // The anchors that may lie behind the current position. An end stays there, and the start of a
  // line only until a character has been matched.
  static constexpr unsigned kTextEnd = 1;
  static constexpr unsigned kLineEnd = 2;
  static constexpr unsigned kLineStart = 4;
  static constexpr std::size_t kClassDepthMax = 32;
  static constexpr std::size_t kTranslatedBytesMax = std::size_t{4} << 20U;

  struct Flags {
    bool ignores_case = false;
    bool is_multiline = false;
    bool is_dot_all = false;
    bool has_unix_lines = false;
  };
  struct Group {
    Flags flags;
    unsigned behind;
    unsigned alternatives;
  };

  void fail(std::string reason) {
    if (failure.empty()) failure = std::move(reason);
    rest_ = {};
    is_quoted_ = false;
  }
  bool is_at(std::string_view characters) const {
    return !rest_.empty() && characters.find(rest_[0]) != std::string_view::npos;
  }
  bool accept(std::string_view text) { return base::take_prefix(rest_, text); }
  char32_t take() {
    const base::CodePoint point = base::decode_utf8(rest_);
    if (point.size == 0) fail("it ends too early");
    rest_.remove_prefix(point.size);
    return point.value;
  }
  /// Passes over `\Q` and `\E`. True if the next character is between them.
  bool skip_quotes() {
    while (accept(is_quoted_ ? "\\E" : "\\Q")) is_quoted_ = !is_quoted_;
    return is_quoted_;
  }

  void read_part() {
    if (translated.size() > kTranslatedBytesMax) return fail("it is too large");
    const bool is_quoted = skip_quotes();
    if (rest_.empty()) return;
    if (is_quoted) return add_character(take());
    if (read_quantifier() || read_anchor()) return;
    if (accept("(")) return open_group();
    if (accept(")")) return close_group();
    if (accept("|")) {
      alternatives_ |= std::exchange(behind_, groups_.empty() ? 0 : groups_.back().behind);
      translated += '|';
    } else if (accept("[")) {
      add_atom(read_class(1).text());
    } else if (accept(".")) {
      const std::u32string_view ends = flags_.has_unix_lines ? kLineEnds.substr(0, 2) : kLineEnds;
      add_atom(CharacterClass::of(flags_.is_dot_all ? U"" : ends).negated().text());
    } else if (accept("\\R")) {
      add_atom(fmt::format("(?:\\r\\n|{})", CharacterClass::of(kVerticalSpace).text()));
    } else if (const std::optional<CharacterClass> escaped = read_class_escape()) {
      add_atom(escaped->text());
    } else {
      add_character(read_character());
    }
  }

  void note_more_text() {
    anchors.has_inner_end |= (behind_ & kTextEnd) != 0;
    anchors.has_inner_line_end |= (behind_ & kLineEnd) != 0;
  }
  void add_atom(const std::string& text) {
    note_more_text();
    before_last_ = behind_;
    behind_ &= ~kLineStart;
    is_at_start_ = false;
    translated += text;
  }
  void add_character(char32_t character) {
    CharacterClass one;
    one.add_range(character, character, flags_.ignores_case);
    add_atom(one.text());
  }

  bool read_anchor() {
    const bool is_caret = rest_.starts_with('^');
    const bool is_line = flags_.is_multiline && (is_caret || rest_.starts_with('$'));
    const unsigned before = behind_;
    anchors.has_line_anchor |= is_line;
    anchors.has_match_end |= rest_.starts_with("\\G");
    if (accept("^") || accept("\\A") || accept("\\G")) {
      translated += is_line ? "(?m:^)" : "\\A";
      if (is_line) behind_ |= kLineStart;
      anchors.has_inner_line_start |= is_line && !is_at_start_;
    } else if (accept("$") || accept("\\Z")) {
      translated += is_line ? "(?m:$)" : "\\z";
      behind_ |= is_line ? kLineEnd : kTextEnd;
      anchors.has_end |= !is_line;
    } else if (const std::string_view escape = rest_.substr(0, 2);
               accept("\\z") || accept("\\b") || accept("\\B")) {
      translated += escape;
      if (rest_.starts_with("{g}")) fail("grapheme boundaries are not supported");
    } else {
      return false;
    }
    before_last_ = before;
    return true;
  }

  /// As in RE2, a brace that begins no count is a character.
  bool read_quantifier() {
    if (!is_at("*+?{")) return false;
    const std::size_t end = rest_.find_first_not_of("0123456789,", 1);
    const std::string_view counts = rest_.substr(1, end - 1);
    const bool is_counted = rest_[0] == '{' && end != std::string_view::npos && rest_[end] == '}' &&
                            !counts.empty() && counts[0] != ',' &&
                            std::ranges::count(counts, ',') <= 1;
    if (!is_counted && rest_[0] == '{') return false;
    bool is_optional = rest_[0] != '+';
    translated += static_cast<char>(take());
    if (is_counted) {
      is_optional = read_count() == 0;
      if (accept(",")) translated += ',';
      if (!rest_.starts_with('}')) read_count();
      translated += static_cast<char>(take());
    }
    if (accept("?")) translated += '?';
    if (rest_.starts_with('+')) fail("possessive quantifiers are not supported");
    note_more_text();  // an anchor in a repeated group
    if (is_optional) behind_ |= before_last_;
    return true;
  }
  std::uint32_t read_count() {
    constexpr std::uint32_t kCountMax = 1000;
    const std::uint32_t count = read_number(10, 1, rest_.size());
    if (count > kCountMax) fail("a count is above 1000");
    translated += std::to_string(count);
    return count;
  }
  std::uint32_t read_number(int base, std::size_t least, std::size_t most) {
    std::uint32_t number = 0;
    const std::string_view digits = rest_.substr(0, most);
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
    const auto size = static_cast<std::size_t>(end - digits.data());
    rest_.remove_prefix(size);
    if (error != std::errc() || size < least) fail("a number is malformed");
    return number;
  }

  void open_group() {
    const Flags outer = flags_;
    bool captures = true;
    if (accept("?=") || accept("?!") || accept("?<=") || accept("?<!") || accept("?>"))
      return fail("lookaround and atomic groups are not supported");
    if (accept("?<") || accept("?P<")) {
      const std::size_t end = rest_.find_first_of("()[\\>");
      if (end == 0 || end == std::string_view::npos || rest_[end] != '>')
        return fail("the name of a group is malformed");
      rest_.remove_prefix(end + 1);
    } else if (accept("?")) {
      captures = false;
      read_flags();
      if (accept(")")) {
        if (is_at("*+?")) fail("a quantifier has nothing to repeat");
        before_last_ = behind_;
        translated += "(?:)";
        return;
      }
      if (!accept(":"))
        return fail("only the flags d, i, m, s and u are supported; for U, write \\p{L} and so on");
    }
    groups_.push_back({outer, behind_, std::exchange(alternatives_, 0)});
    is_at_start_ = false;
    translated += captures ? "(" : "(?:";
  }
  void read_flags() {
    constexpr std::pair<std::string_view, bool Flags::*> kFlags[] = {{"i", &Flags::ignores_case},
                                                                     {"m", &Flags::is_multiline},
                                                                     {"s", &Flags::is_dot_all},
                                                                     {"d", &Flags::has_unix_lines}};
    for (bool is_on = true, has_more = true; has_more;) {
      has_more = is_on && accept("-");
      if (has_more) is_on = false;
      if (accept("u")) has_more = true;  // no effect: `i` alone covers all letters
      for (const auto& [letter, flag] : kFlags) {
        if (!accept(letter)) continue;
        flags_.*flag = is_on;
        has_more = true;
      }
    }
  }
  void close_group() {
    if (groups_.empty()) return fail("a `)` closes no group");
    behind_ |= std::exchange(alternatives_, groups_.back().alternatives);
    before_last_ = groups_.back().behind;
    flags_ = groups_.back().flags;
    groups_.pop_back();
    translated += ')';
  }

  std::optional<CharacterClass> read_class_escape() {
    constexpr std::string_view kLetters = "dswhvpDSWHVP";
    constexpr std::u32string_view kBounds[] = {U"09", U"\t\r  ", U"09AZ__az", kHorizontalSpace,
                                               kVerticalSpace};
    const std::size_t at =
        rest_.size() > 1 && rest_[0] == '\\' ? kLetters.find(rest_[1]) : std::string_view::npos;
    if (at == std::string_view::npos) return std::nullopt;
    rest_.remove_prefix(2);
    const std::size_t kind = at % (kLetters.size() / 2);
    const CharacterClass out =
        kind < std::size(kBounds)
            ? CharacterClass::of(kBounds[kind])
            : CharacterClass::named(read_property_name(), flags_.ignores_case);
    return at == kind ? out : out.negated();
  }
  std::string_view read_property_name() {
    const bool has_braces = accept("{");
    const std::string_view name = rest_.substr(0, has_braces ? rest_.find('}') : 1);
    rest_.remove_prefix(name.size());
    if (name.empty() || (has_braces ? !accept("}") : name[0] < 'A' || name[0] > 'Z'))
      fail("the name after \\p is malformed");
    return name;
  }

  /// A character or its escape.
  char32_t read_character() {
    if (is_quoted_ || !accept("\\")) return take();
    constexpr std::u32string_view kControlLetters = U"tnrfae";
    constexpr std::u32string_view kControls = U"\t\n\r\f\a\x1B";
    const char32_t letter = take();
    if (const auto at = kControlLetters.find(letter); at != std::u32string_view::npos)
      return kControls[at];
    if (letter == 'c') return take() ^ 0x40U;
    if (letter == 'x' || letter == 'u') return read_hexadecimal(letter == 'u');
    if (letter == '0') {
      if (!is_at("01234567")) return 0;
      return read_number(8, 1, rest_[0] <= '3' ? 3 : 2);
    }
    if (letter == 'k' || (letter >= '1' && letter <= '9')) {
      fail("backreferences are not supported");
    } else if ((letter | 0x20U) >= 'a' && (letter | 0x20U) <= 'z') {
      fail(fmt::format("the escape \\{} is not supported here", static_cast<char>(letter)));
    }
    return letter;
  }
  char32_t read_hexadecimal(bool is_utf16) {
    if (!is_utf16 && !accept("{")) return read_number(16, 2, 2);
    if (!is_utf16) {
      const std::uint32_t point = read_number(16, 1, rest_.size());
      if (!accept("}") || point > 0x10FFFF) fail("a code point is malformed");
      return failure.empty() ? point : 0;
    }
    const std::uint32_t high = read_number(16, 4, 4);
    if (high >> 10U != 0xD800U >> 10U || !accept("\\u")) return high;
    const std::uint32_t low = read_number(16, 4, 4);
    if (low >> 10U != 0xDC00U >> 10U) fail("a surrogate has no partner");
    return 0x10000U + ((high & 0x3FFU) << 10U) + (low & 0x3FFU);
  }

  void unite(CharacterClass& all, CharacterClass more) {
    if (!all.add(std::move(more)))
      fail("this combination of \\p with a negation or `&&` is not supported; use alternatives");
  }

  /// After the `[`.
  CharacterClass read_class(std::size_t depth) {
    if (depth > kClassDepthMax) fail("its classes are nested too deeply");
    const bool is_negated = accept("^");
    CharacterClass out = read_union(depth, /*is_first=*/true);
    if (rest_.starts_with("&&")) {
      CharacterClass excluded;
      unite(excluded, out.negated());
      while (accept("&&")) unite(excluded, read_union(depth, /*is_first=*/false).negated());
      out = excluded.negated();
    }
    if (!accept("]")) {
      has_open_class = has_open_class || failure.empty();
      fail("a class is not closed");
    }
    return is_negated ? out.negated() : out;
  }
  CharacterClass read_union(std::size_t depth, bool is_first) {
    const bool is_nested_first = !is_first && rest_.starts_with('[');
    std::vector<CharacterClass> members;
    for (bool is_quoted = skip_quotes(); !rest_.empty(); is_quoted = skip_quotes()) {
      const bool is_end = rest_.starts_with(']') && !(is_first && members.empty());
      if (!is_quoted && (is_end || rest_.starts_with("&&"))) break;
      if (!is_quoted && !is_first && rest_.starts_with('&')) fail("write `&` after `&&` as \\&");
      members.push_back(is_quoted ? read_range() : read_member(depth));
    }
    if (members.empty() && !rest_.empty()) fail("`&&` needs characters on both sides");
    if (members.size() == 1) return members[0];
    // Java applies a further `&&` to only a part of such an operand.
    if (is_nested_first && rest_.starts_with("&&")) fail("put each operand of `&&` in brackets");
    CharacterClass out;
    for (CharacterClass& member : members) unite(out, std::move(member));
    return out;
  }
  CharacterClass read_member(std::size_t depth) {
    if (rest_.starts_with("[:")) {
      const std::size_t end = rest_.find_first_not_of("^abcdefghijklmnopqrstuvwxyz", 2);
      if (end != std::string_view::npos && end > 2 && rest_.substr(end).starts_with(":]"))
        return read_posix_class(end + 2);
    }
    if (has_nested_classes_ && accept("[")) return read_class(depth + 1);
    std::optional<CharacterClass> escaped = read_class_escape();
    return escaped ? *std::move(escaped) : read_range();
  }
  CharacterClass read_posix_class(std::size_t size) {
    std::string_view name = rest_.substr(2, size - 4);
    rest_.remove_prefix(size);
    const bool is_negated = name.starts_with('^');
    if (is_negated) name.remove_prefix(1);
    const auto out = CharacterClass::posix(name, flags_.ignores_case);
    if (out) return is_negated ? out->negated() : *out;
    fail(fmt::format("there is no class [:{}:]", temporal::excerpt(name)));
    return {};
  }
  CharacterClass read_range() {
    const char32_t first = read_character();
    char32_t last = first;
    const bool ends_here = skip_quotes() || rest_.starts_with("-]") ||
                           (has_nested_classes_ && rest_.starts_with("-["));
    if (!ends_here && accept("-")) {
      skip_quotes();
      last = read_character();
    }
    if (last < first) fail("a range ends before it begins");
    CharacterClass out;
    out.add_range(first, last, flags_.ignores_case);
    return out;
  }

  std::string_view rest_;
  const bool has_nested_classes_;
  bool is_quoted_ = false;
  bool is_at_start_ = true;
  Flags flags_;
  std::vector<Group> groups_;
  unsigned behind_ = 0;
  /// `behind_` before the last atom or group.
  unsigned before_last_ = 0;
  /// `behind_` at the end of the earlier alternatives of the current group.
  unsigned alternatives_ = 0;
};

}  // namespace

Result<JavaPattern> JavaPattern::compile(std::string_view source) {
  constexpr std::size_t kPatternBytesMax = 65'536;
  if (source.size() > kPatternBytesMax) {
    return Error(ErrorCode::resource_limit,
                 "a regular expression is longer than 64 KiB; split it, or use IN")
        .with("resource", "query_pattern_bytes")
        .with("limit", kPatternBytesMax);
  }
  const PatternTranslator nested(source, /*has_nested_classes=*/true);
  // Java rejects `[^[]`, which has only one possible meaning.
  const PatternTranslator read =
      nested.has_open_class ? PatternTranslator(source, /*has_nested_classes=*/false) : nested;
  std::string failure = read.failure;
  JavaPattern out;
  if (failure.empty()) {
    BRAID_TRY(regex::compile_cost_us(read.translated));
    out.source_ = source;
    out.anchors_ = read.anchors;
    out.program_ = std::make_shared<const regex::Regex>(read.translated);
    if (read.anchors.has_inner_end || read.anchors.has_inner_line_start ||
        read.anchors.has_inner_line_end) {
      std::string unanchored = read.translated;
      RE2::GlobalReplace(&unanchored, R"(\\z|\(\?m:[$^]\))", "(?:)");
      out.unanchored_ = std::make_shared<const regex::Regex>(unanchored);
    }
    if (out.program_->program().ok()) return out;
    failure = temporal::excerpt(out.program_->program().error());
  }
  return temporal::invalid(fmt::format("the regular expression {} cannot be used: {}",
                                       temporal::excerpt(source), failure));
}

Result<bool> JavaPattern::matches(std::string_view text, const regex::Poll& poll) const {
  BRAID_ASSIGN(const bool is_match, program_->matches_whole(text, poll));
  const bool splits_line_end =
      anchors_.has_inner_line_end && text.find("\r\n") != std::string_view::npos;
  bool is_doubtful = splits_line_end;
  if (is_match) {
    is_doubtful |= anchors_.has_last_line_start && (text.empty() || text.ends_with('\n'));
  } else if (unanchored_ != nullptr) {
    const auto is_last = [text](std::string_view end) { return text.ends_with(end); };
    is_doubtful |= anchors_.has_inner_end && std::ranges::any_of(kLineEndTexts, is_last);
    is_doubtful |=
        (anchors_.has_inner_line_start || anchors_.has_inner_line_end) && has_rare_line_end(text);
    if (is_doubtful) {
      BRAID_ASSIGN(is_doubtful, unanchored_->matches_whole(text, poll));
    }
  }
  if (!is_doubtful) return is_match;
  return untestable_anchor();
}

Status JavaPattern::check_searchable(std::string_view text) const {
  const auto is_last = [text](std::string_view end) { return text.ends_with(end); };
  const bool is_doubtful =
      (anchors_.has_end && std::ranges::any_of(kLineEndTexts, is_last)) ||
      (anchors_.has_last_line_start && (text.empty() || text.ends_with('\n'))) ||
      (anchors_.has_line_anchor &&
       (text.find('\r') != std::string_view::npos || has_rare_line_end(text)));
  if (is_doubtful) return untestable_anchor();
  if (anchors_.has_match_end) return temporal::invalid("a search cannot use \\G; use \\A");
  // The memory of a search grows with the square of this number.
  constexpr int kGroupsMax = 100;
  const int groups = program_->program().NumberOfCapturingGroups();
  BRAID_TRY(temporal::check_range("the number of groups", groups, 0, kGroupsMax));
  // The worst case takes seconds for so many steps.
  constexpr std::int64_t kStepsMax = 2'000'000'000;
  return temporal::check_range(
      "the size in bytes of a text to search with this pattern", std::ssize(text), 0,
      kStepsMax / (1 + groups / 4) / (1 + program_->program().ProgramSize()));
}

Result<std::vector<std::string_view>> JavaPattern::find(std::string_view text, std::size_t from,
                                                        const regex::Poll& poll) const {
  const int count = 1 + program_->program().NumberOfCapturingGroups();
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(count));
  std::vector<std::string_view> out;
  BRAID_ASSIGN(const bool is_found, program_->find(text, from, groups, poll));
  if (is_found) {
    for (const re2::StringPiece group : groups) out.emplace_back(group.data(), group.size());
  }
  return out;
}

Error JavaPattern::untestable_anchor() const {
  return temporal::invalid(fmt::format(
      "an anchor of the regular expression {} cannot be tested at the line ends of this "
      "text; match them with \\R, and the ends of the text with \\A and \\z",
      temporal::excerpt(source_)));
}

}  // namespace braid::functions
