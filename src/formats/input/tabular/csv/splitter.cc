// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/splitter.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "base/util/line_ends.h"

namespace braid::tabular::csv {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool is_padding(char c, char delimiter) { return (c == ' ' || c == '\t') && c != delimiter; }
bool ends_field(char c, char delimiter) { return c == delimiter || base::is_line_end(c); }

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
  while (at < text.size() && !ends_field(text[at], wanted)) ++at;
  return at;
}

struct QuotedField {
  std::size_t close = kNowhere;
  /// After the closing quote and its padding.
  std::size_t end = 0;
  std::uint64_t lines = 0;
  bool has_escapes = false;
  bool is_valid = false;
};

QuotedField scan_quoted(std::string_view text, std::size_t open, char delimiter) {
  QuotedField field;
  std::size_t at = open + 1;
  while (field.close == kNowhere) {
    at = find_in_line(text, at, '"');
    if (at == text.size()) return {.end = at};
    if (text[at] != '"') {
      if (base::ends_line(text, at)) ++field.lines;
    } else if (at + 1 < text.size() && text[at + 1] == '"') {
      field.has_escapes = true;
      ++at;
    } else {
      field.close = at;
    }
    ++at;
  }
  while (at < text.size() && is_padding(text[at], delimiter)) ++at;
  field.end = at;
  field.is_valid = at == text.size() || ends_field(text[at], delimiter);
  return field;
}

bool begins_field(std::string_view text, std::size_t at, char delimiter) {
  while (at > 0 && is_padding(text[at - 1], delimiter)) --at;
  return at == 0 || ends_field(text[at - 1], delimiter);
}

/// Whether the quotes belong to the text, as in `"Weird Al" Yankovic`.
bool begins_with_quotation(std::string_view field) {
  return !field.ends_with('"') && field.find("\\\"") == kNowhere &&
         std::count(field.begin(), field.end(), '"') % 2 == 0;
}

}  // namespace

std::optional<std::size_t> find_row_end(std::string_view text, std::size_t from, char delimiter,
                                        bool is_whole) {
  std::size_t end = find_in_line(text, std::min(from, text.size()), '\n');
  for (std::size_t at = 0; end < text.size();) {
    const std::size_t quote = text.substr(0, end).find('"', at);
    if (quote == kNowhere) break;
    at = quote + 1;
    if (!begins_field(text, quote, delimiter)) continue;
    const QuotedField field = scan_quoted(text, quote, delimiter);
    if (field.end == text.size() && !is_whole) return std::nullopt;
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

void Splitter::read_row(SplitRow& row, std::vector<Cell>& cells) {
  row = {.text = {}, .offset = at_, .lines = lines_};
  unescaped_.clear();
  for (;; ++at_) {
    const std::size_t begin = at_;
    while (at_ < text_.size() && is_padding(text_[at_], delimiter_)) ++at_;
    ++row.fields;
    const bool has_quote = at_ < text_.size() && text_[at_] == '"';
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
    if (at_ == text_.size() || text_[at_] != delimiter_) break;
  }
  if (cells.size() > row.fields) cells.resize(row.fields);
  row.text = text_.substr(row.offset, at_ - row.offset);
  if (at_ < text_.size()) at_ += base::ends_line(text_, at_) ? 1U : 2U;
  ++lines_;
}

bool Splitter::read_quoted(SplitRow& row, std::string_view& field) {
  const QuotedField quoted = scan_quoted(text_, at_, delimiter_);
  if (quoted.close == kNowhere) row.is_unclosed = true;
  if (!quoted.is_valid) return false;
  field = text_.substr(at_ + 1, quoted.close - at_ - 1);
  if (quoted.has_escapes) field = unescape(field);
  lines_ += quoted.lines;
  at_ = quoted.end;
  return true;
}

inline std::string_view Splitter::read_unquoted() {
  const std::size_t begin = at_;
  at_ = find_in_line(text_, at_, delimiter_);
  std::size_t end = at_;
  while (end > begin && is_padding(text_[end - 1], delimiter_)) --end;
  return {text_.data() + begin, end - begin};
}

std::string_view Splitter::unescape(std::string_view field) {
  // Earlier cells of the row point into the buffer, so it must never move.
  if (unescaped_.capacity() < text_.size()) unescaped_.reserve(text_.size());
  const std::size_t begin = unescaped_.size();
  for (std::size_t quote = field.find('"'); quote != kNowhere; quote = field.find('"')) {
    unescaped_ += field.substr(0, quote + 1);
    field.remove_prefix(quote + 2);
  }
  unescaped_ += field;
  return std::string_view(unescaped_).substr(begin);
}

}  // namespace braid::tabular::csv
