// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/splitter.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"

namespace braid::tabular::csv {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool is_padding(char c, Dialect dialect) {
  return base::is_blank(c) && c != dialect.delimiter && !dialect.splits_at_blanks;
}
bool ends_field(char c, Dialect dialect) {
  return c == dialect.delimiter || base::is_line_end(c) || (c == '\t' && dialect.splits_at_blanks);
}

/// The offset of the next `wanted`, CR or LF, or the size of the text. Tests eight bytes at a time.
inline std::size_t find_in_line(std::string_view text, std::size_t at, char wanted) {
  constexpr std::uint64_t kOnes = 0x0101'0101'0101'0101;
  for (; std::endian::native == std::endian::little && at + 8 <= text.size(); at += 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data() + at, sizeof word);
    const auto equal = [word](char c) {
      const std::uint64_t difference = word ^ (kOnes * static_cast<unsigned char>(c));
      return (difference - kOnes) & ~difference;
    };
    const std::uint64_t found = (equal(wanted) | equal('\n') | equal('\r')) & (kOnes << 7U);
    if (found != 0) return at + static_cast<std::size_t>(std::countr_zero(found)) / 8;
  }
  while (at < text.size() && !ends_field(text[at], {wanted})) ++at;
  return at;
}

struct QuotedField {
  std::size_t close = kNowhere;
  /// After the closing quote and its padding.
  std::size_t end = 0;
  std::uint64_t lines = 0;
  bool has_escapes = false;
  bool has_backslashes = false;
  bool is_valid = false;
};

/// Requires: a character other than a backslash is somewhere before `quote`.
bool is_escaped_quote(std::string_view text, std::size_t quote) {
  return (quote - text.find_last_not_of('\\', quote - 1)) % 2 == 0;
}

inline QuotedField scan_to_close(std::string_view text, std::size_t open, Dialect dialect) {
  QuotedField field{.has_backslashes = dialect.quoting == Quoting::kBackslash};
  std::size_t at = open + 1;
  while (field.close == kNowhere) {
    at = find_in_line(text, at, '"');
    if (at == text.size()) return {.end = at};
    if (text[at] != '"') {
      if (base::ends_line(text, at)) ++field.lines;
    } else if (field.has_backslashes && is_escaped_quote(text, at)) {
      field.has_escapes = true;
    } else if (at + 1 < text.size() && text[at + 1] == '"') {
      field.has_escapes = true;
      ++at;
    } else {
      field.close = at;
    }
    ++at;
  }
  while (at < text.size() && is_padding(text[at], dialect)) ++at;
  field.end = at;
  field.is_valid = at == text.size() || ends_field(text[at], dialect);
  return field;
}

/// Unless the text is whole, an `end` at its end means that more text is needed.
QuotedField scan_quoted(std::string_view text, std::size_t open, Dialect dialect, bool is_whole) {
  const QuotedField field = scan_to_close(text, open, dialect);
  if (field.is_valid || dialect.quoting == Quoting::kBackslash ||
      (field.end == text.size() && !is_whole))
    return field;
  const std::size_t next = find_in_line(text, open + 1, '"');
  if (next == text.size() || text[next] != '"' || !is_escaped_quote(text, next)) return field;
  dialect.quoting = Quoting::kBackslash;
  // Within one line, so that a guess joins no rows.
  const QuotedField escaped = scan_to_close(text, open, dialect);
  const bool needs_more = escaped.end == text.size() && !is_whole;
  return needs_more || (escaped.is_valid && escaped.lines == 0) ? escaped : field;
}

bool begins_field(std::string_view text, std::size_t at, Dialect dialect) {
  while (at > 0 && is_padding(text[at - 1], dialect)) --at;
  return at == 0 || ends_field(text[at - 1], dialect);
}

/// Whether the quotes belong to the text, as in `"Weird Al" Yankovic`.
bool begins_with_quotation(std::string_view field) {
  return !field.ends_with('"') && field.find("\\\"") == kNowhere &&
         std::count(field.begin(), field.end(), '"') % 2 == 0;
}

std::string_view line_end_at(std::string_view text, std::size_t at) {
  return text.substr(at, base::ends_line(text, at) ? 1 : 2);
}

bool has_other_line_ends(std::string_view text, const SplitRow& row) {
  std::size_t outer = row.offset + row.text.size();
  if (outer == text.size()) {  // the last row may lack its end
    if (row.offset == 0) return false;
    outer = row.offset - (text.substr(0, row.offset).ends_with("\r\n") ? 2 : 1);
  }
  return line_end_at(text, base::find_line_end(text, row.offset)) != line_end_at(text, outer);
}

}  // namespace

std::optional<std::size_t> find_row_end(std::string_view text, std::size_t from, Dialect dialect,
                                        bool is_whole, bool* has_odd_quotes) {
  std::size_t end = find_in_line(text, std::min(from, text.size()), '\n');
  for (std::size_t at = 0; dialect.quoting != Quoting::kNone && (is_whole || end < text.size());) {
    const std::size_t quote = text.substr(0, end).find('"', at);
    if (quote == kNowhere) break;
    at = quote + 1;
    if (!begins_field(text, quote, dialect)) continue;
    const QuotedField field = scan_quoted(text, quote, dialect, is_whole);
    if (field.end == text.size() && !is_whole) return std::nullopt;
    if (has_odd_quotes != nullptr && (!field.is_valid || field.lines > 0 || field.has_backslashes))
      *has_odd_quotes = true;
    if (field.is_valid) at = field.end;
    if (at > end) end = find_in_line(text, at, '\n');
  }
  if (end + 1 < text.size()) return end + (base::ends_line(text, end) ? 1 : 2);
  if (is_whole) return text.size();
  return std::nullopt;
}

bool Splitter::next(SplitRow& row, std::vector<Cell>& cells) {
  while (at_ < text_.size()) {
    read_row(row, cells);
    if (row.filled > 0 && row.text != "\x1A") return true;  // DOS ends a file with Ctrl-Z
  }
  return false;
}

inline bool Splitter::skip_delimiter() {
  if (dialect_.splits_at_blanks) {
    while (at_ < text_.size() && base::is_blank(text_[at_])) ++at_;
    return at_ < text_.size() && !base::is_line_end(text_[at_]);
  }
  if (at_ == text_.size() || text_[at_] != dialect_.delimiter) return false;
  ++at_;
  return true;
}

void Splitter::read_row(SplitRow& row, std::vector<Cell>& cells) {
  row = {.text = {}, .offset = at_, .lines = lines_};
  unescaped_.clear();
  if (dialect_.splits_at_blanks) skip_delimiter();
  for (;;) {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_padding(text_[at_], dialect_)) ++at_;
    ++row.fields;
    const bool has_quote =
        at_ < text_.size() && text_[at_] == '"' && dialect_.quoting != Quoting::kNone;
    std::string_view field;
    Cell::Kind kind = Cell::Kind::kQuoted;
    // A second variable, so that `field` stays in registers.
    if (std::string_view quoted; has_quote && read_quoted(row, quoted)) {
      field = {quoted.data(), quoted.size()};
    } else {
      field = read_unquoted();
      kind = field.empty() ? Cell::Kind::kNull : Cell::Kind::kText;
      if (has_quote && row.misquoted == 0 && !begins_with_quotation(field))
        row.misquoted = row.fields;
    }
    if (kind != Cell::Kind::kNull) row.filled = row.fields;
    if (row.fields <= kColumnsMax) {
      Cell& cell = row.fields > cells.size() ? cells.emplace_back() : cells[row.fields - 1];
      cell.kind = kind;
      cell.text = {field.data(), field.size()};
      cell.is_trimmed = kind != Cell::Kind::kQuoted && field.size() != at_ - begin;
      if (cell.is_trimmed && keeps_spaces_)
        cell = {.kind = Cell::Kind::kText, .text = text_.substr(begin, at_ - begin)};
    }
    if (!skip_delimiter()) break;
  }
  if (cells.size() > row.fields) cells.resize(row.fields);
  row.text = text_.substr(row.offset, at_ - row.offset);
  if (row.spans_lines) row.has_other_line_ends = has_other_line_ends(text_, row);
  if (at_ < text_.size()) at_ += base::ends_line(text_, at_) ? 1U : 2U;
  ++lines_;
}

bool Splitter::read_quoted(SplitRow& row, std::string_view& field) {
  const QuotedField quoted = scan_quoted(text_, at_, dialect_, true);
  if (quoted.close == kNowhere) row.is_unclosed = true;
  if (!quoted.is_valid) return false;
  field = text_.substr(at_ + 1, quoted.close - at_ - 1);
  const bool has_backslashes = quoted.has_backslashes && field.find('\\') != kNowhere;
  if (quoted.has_escapes || has_backslashes) field = unescape(field, has_backslashes);
  if (has_backslashes) row.has_backslash_escapes = true;
  if (quoted.lines > 0) row.spans_lines = true;
  lines_ += quoted.lines;
  at_ = quoted.end;
  return true;
}

inline std::string_view Splitter::read_unquoted() {
  const std::size_t begin = at_;
  if (dialect_.splits_at_blanks) {
    while (at_ < text_.size() && !ends_field(text_[at_], dialect_)) ++at_;
  } else {
    at_ = find_in_line(text_, at_, dialect_.delimiter);
  }
  std::size_t end = at_;
  while (end > begin && is_padding(text_[end - 1], dialect_)) --end;
  return {text_.data() + begin, end - begin};
}

std::string_view Splitter::unescape(std::string_view field, bool has_backslashes) {
  // Earlier cells of the row point into the buffer, so it must never move.
  if (unescaped_.capacity() < text_.size()) unescaped_.reserve(text_.size());
  const std::size_t begin = unescaped_.size();
  const auto find_escape = [&] {
    return has_backslashes ? field.find_first_of("\"\\") : field.find('"');
  };
  for (std::size_t at = find_escape(); at != kNowhere && at + 1 < field.size();
       at = find_escape()) {
    const char next = field[at + 1];
    unescaped_ += field.substr(0, next == '"' || next == '\\' ? at : at + 1);
    unescaped_ += next;
    field.remove_prefix(at + 2);
  }
  unescaped_ += field;
  return std::string_view(unescaped_).substr(begin);
}

}  // namespace braid::tabular::csv
