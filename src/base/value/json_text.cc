// SPDX-License-Identifier: Apache-2.0
#include "base/value/json_text.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>

#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/util/escapes.h"
#include "base/util/utf8.h"

namespace braid::columnar {
namespace {

static_assert(std::endian::native == std::endian::little);

/// The first quote, backslash or control character from `from` on, or the end. Eight bytes at a
/// time: https://graphics.stanford.edu/~seander/bithacks.html#HasLessInWord. Borrows reach only
/// bytes above a true match, so the lowest mark is exact.
std::size_t plain_run_end(std::string_view text, std::size_t from) {
  constexpr std::uint64_t kOnes = 0x0101010101010101;
  constexpr std::uint64_t kTops = 0x8080808080808080;
  const auto zero_byte = [](std::uint64_t word) { return (word - kOnes) & ~word & kTops; };
  std::size_t at = from;
  for (; at + 8 <= text.size(); at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data() + at, sizeof word);
    const std::uint64_t control = (word - kOnes * 0x20) & ~word & kTops;
    const std::uint64_t marks =
        control | zero_byte(word ^ kOnes * '"') | zero_byte(word ^ kOnes * '\\');
    if (marks != 0) return at + static_cast<std::size_t>(std::countr_zero(marks)) / 8;
  }
  for (; at < text.size(); ++at) {
    const auto c = static_cast<unsigned char>(text[at]);
    if (c < 0x20 || c == '"' || c == '\\') break;
  }
  return at;
}

bool is_high_surrogate(std::uint32_t unit) { return unit >= 0xD800 && unit <= 0xDBFF; }
bool is_low_surrogate(std::uint32_t unit) { return unit >= 0xDC00 && unit <= 0xDFFF; }

}  // namespace

bool is_tiny(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::size_t e = std::min(text.find_first_of("eE"), text.size());
  const std::string_view digits = text.substr(0, e);
  std::string_view exponent_text = e < text.size() ? text.substr(e + 1) : "0";
  if (exponent_text.starts_with('+')) exponent_text.remove_prefix(1);
  std::int64_t exponent = 0;
  const auto read =
      std::from_chars(exponent_text.data(), exponent_text.data() + exponent_text.size(), exponent);
  if (read.ec != std::errc()) return exponent_text.starts_with('-');
  const std::size_t first_at = digits.find_first_of("123456789");
  if (first_at == std::string_view::npos) return true;
  const auto first = static_cast<std::int64_t>(first_at);
  const auto point = static_cast<std::int64_t>(std::min(digits.find('.'), digits.size()));
  // The number is 0.d… × 10^(place + exponent), d not zero.
  const std::int64_t place = first < point ? point - first : point - first + 1;
  return exponent <= -place;
}

bool JsonFrame::open(bool object) {
  if (depth_ == kJsonDepthMax) return false;
  is_object_[++depth_] = object;
  return true;
}

bool JsonFrame::close(bool object) {
  if (depth_ == 0 || is_object_[depth_] != object) return false;
  --depth_;
  return true;
}

bool JsonFrame::skip_string(std::string_view text) {
  for (;;) {
    position_ = plain_run_end(text, position_);
    if (position_ == text.size()) return false;
    if (text[position_] == '"') break;
    if (text[position_] != '\\') return false;
    // The escaped character may be yet to come: then the backslash is looked at again.
    if (position_ + 1 == text.size()) return false;
    position_ += 2;
  }
  ++position_;
  in_string_ = false;
  return true;
}

JsonFrame::Outcome JsonFrame::scan(std::string_view text) {
  while (position_ < text.size()) {
    if (in_string_ && !skip_string(text)) {
      const bool ends = position_ >= text.size() || text[position_] == '\\';
      return ends ? Outcome::unfinished : Outcome::malformed;
    }
    if (position_ == text.size()) break;
    const char c = text[position_];
    if (c == '"') {
      in_string_ = true;
    } else if (c == '{' || c == '[') {
      if (!open(c == '{')) return Outcome::too_deep;
    } else if (c == '}' || c == ']') {
      if (!close(c == '}')) return Outcome::malformed;
      if (depth_ == 0) {
        ++position_;
        return Outcome::complete;
      }
    }
    ++position_;
  }
  return Outcome::unfinished;
}

bool JsonCursor::fail(std::size_t at, std::string_view what) {
  // J2: every reader below stops at the first byte that its rule does not allow.
  fault_ = {at, std::string(at < text_.size() ? what : "the text ends within a value")};
  return false;
}

void JsonCursor::skip_space() {
  while (here() == ' ' || here() == '\n' || here() == '\r' || here() == '\t') ++position_;
}

// The grammar of RFC 8259 and nothing more (J1).
bool JsonCursor::value(JsonToken& token) {
  skip_space();
  token = {};
  token.begin = position_;
  switch (here()) {
    case '"': return read_string(token);
    case '{':
    case '[':
      token.kind = here() == '{' ? JsonToken::Kind::object : JsonToken::Kind::array;
      token.end = ++position_;
      return true;
    case 't': return read_word("true", JsonToken::Kind::boolean, token);
    case 'f': return read_word("false", JsonToken::Kind::boolean, token);
    case 'n': return read_word("null", JsonToken::Kind::null, token);
    default: break;
  }
  if (here() == '-' || base::is_digit(here())) return read_number(token);
  return fail(position_, "expected a value");
}

bool JsonCursor::value_or_non_finite(JsonToken& token) {
  if (value(token)) return true;
  for (const std::string_view word : {"NaN", "Infinity", "-Infinity"}) {
    if (!text_.substr(token.begin).starts_with(word)) continue;
    token.kind = JsonToken::Kind::number;
    token.fractional = true;
    token.end = position_ = token.begin + word.size();
    return true;
  }
  return false;
}

JsonCursor::Step JsonCursor::separator(bool first, char close, std::string_view expected) {
  skip_space();
  if (here() == close) {
    ++position_;
    return Step::end;
  }
  if (first) return Step::more;
  if (here() != ',') {
    fail(position_, expected);
    return Step::fault;
  }
  ++position_;
  return Step::more;
}

JsonCursor::Step JsonCursor::member(bool first, JsonToken& name) {
  const Step step = separator(first, '}', "expected ',' or '}'");
  if (step != Step::more) return step;
  skip_space();
  name = {};
  name.begin = position_;
  if (here() != '"') {
    fail(position_, first ? "expected a member name or '}'" : "expected a member name");
    return Step::fault;
  }
  if (!read_string(name)) return Step::fault;
  skip_space();
  if (here() != ':') {
    fail(position_, "expected ':'");
    return Step::fault;
  }
  ++position_;
  return Step::more;
}

JsonCursor::Step JsonCursor::element(bool first) {
  return separator(first, ']', "expected ',' or ']'");
}

bool JsonCursor::read_word(std::string_view word, JsonToken::Kind kind, JsonToken& token) {
  for (const char c : word) {
    if (here() != c) return fail(position_, "expected a value");
    ++position_;
  }
  token.kind = kind;
  token.end = position_;
  return true;
}

bool JsonCursor::read_string(JsonToken& token) {
  token.kind = JsonToken::Kind::string;
  ++position_;
  for (;;) {
    position_ = plain_run_end(text_, position_);
    if (here() == '"' && position_ < text_.size()) break;
    if (here() == '\n' || here() == '\r') {
      return fail(position_, "the string is not closed in its line: '\"' is missing");
    }
    if (here() != '\\') return fail(position_, "control characters in strings are written \\u00XX");
    token.escaped = true;
    if (!read_escape()) return false;
  }
  token.end = ++position_;
  return true;
}

bool JsonCursor::read_escape() {
  const std::size_t backslash = position_++;
  if (position_ == text_.size()) return fail(position_, "");
  if (here() != 'u') {
    if (std::string_view("\"\\/bfnrt").find(here()) == std::string_view::npos) {
      return fail(backslash, "no such escape");
    }
    ++position_;
    return true;
  }
  ++position_;
  std::uint32_t unit = 0;
  if (!read_hex4(backslash, unit)) return false;
  if (is_low_surrogate(unit)) return fail(backslash, "half of a surrogate pair");
  if (!is_high_surrogate(unit)) return true;
  // Its partner follows, or the pair is broken at the first half.
  const std::size_t second = position_;
  for (const char c : {'\\', 'u'}) {
    if (position_ == text_.size()) return fail(position_, "");
    if (here() != c) return fail(backslash, "half of a surrogate pair");
    ++position_;
  }
  if (!read_hex4(second, unit)) return false;
  if (!is_low_surrogate(unit)) return fail(backslash, "half of a surrogate pair");
  return true;
}

bool JsonCursor::read_hex4(std::size_t at, std::uint32_t& unit) {
  for (std::size_t i = 0; i < 4; ++i) {
    if (position_ == text_.size()) return fail(position_, "");
    if (base::hex_digit(here()) < 0) return fail(at, "\\u takes four hexadecimal digits");
    ++position_;
  }
  unit = base::parse_number<std::uint32_t>(text_.substr(position_ - 4, 4), 16).value_or(0);
  return true;
}

bool JsonCursor::read_digits() {
  if (!base::is_digit(here())) return fail(position_, "expected a digit");
  while (base::is_digit(here())) ++position_;
  return true;
}

bool JsonCursor::read_number(JsonToken& token) {
  token.kind = JsonToken::Kind::number;
  if (here() == '-') ++position_;
  if (here() == '0') {
    ++position_;
  } else if (!read_digits()) {
    return false;
  }
  if (here() == '.') {
    token.fractional = true;
    ++position_;
    if (!read_digits()) return false;
  }
  if (here() == 'e' || here() == 'E') {
    token.fractional = true;
    ++position_;
    if (here() == '+' || here() == '-') ++position_;
    if (!read_digits()) return false;
  }
  token.end = position_;
  return true;
}

std::string JsonCursor::string(const JsonToken& token) const {
  std::string out;
  string(token, out);
  return out;
}

void JsonCursor::string(const JsonToken& token, std::string& out) const {
  BRAID_ASSERT(token.kind == JsonToken::Kind::string);
  const std::string_view text = plain_string(token);
  if (!token.escaped) {
    out.assign(text);
    return;
  }
  out.clear();
  out.reserve(text.size());
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t run = std::min(text.find('\\', at), text.size());
    out += text.substr(at, run - at);
    at = run;
    if (at == text.size()) return;
    const base::CodePoint escape = base::decode_escape(text.substr(at));
    base::append_utf8(out, escape.value);
    at += std::max<std::size_t>(escape.size, 1);
  }
}

}  // namespace braid::columnar
