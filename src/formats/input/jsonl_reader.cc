// SPDX-License-Identifier: Apache-2.0
#include "formats/input/jsonl_reader.h"

#include <algorithm>
#include <cstring>

#include <simdjson.h>

#include "base/util/assert.h"
#include "base/util/line_ends.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "formats/input/row_elements.h"

namespace braid::load {
namespace {

constexpr std::string_view kSpace = " \t\r\n";
constexpr std::size_t kShownMax = 80;
constexpr std::size_t kUnclosedLineBytesMax = std::size_t{64} << 10U;

/// The beginning of `text`, up to the end of its line.
std::string shown(std::string_view text) {
  const std::size_t end = base::find_line_end(text);
  return base::excerpt(text.substr(0, std::max<std::size_t>(end, 1)), kShownMax);
}

/// Where the next record begins within the one at the front of the text, or the text ends on a
/// later line: the fault is that record's, whose end is missing.
RecordFault of_unclosed(std::string_view text, const RecordFault& fault) {
  if (fault.at < text.size() && text[fault.at] != '{') return fault;
  const std::string_view before = text.substr(0, fault.at);
  const std::size_t last = before.find_last_not_of(kSpace);
  if (base::find_line_end(before, last) == std::string_view::npos) return fault;
  return {ErrorCode::parse_error, "the record is not closed: '}' is missing", 0, 0, "", "'}'"};
}

/// Where the next record begins, if the first line of `text` is a record that lacks its end.
std::optional<std::size_t> after_unclosed_line(std::string_view text) {
  const std::size_t end = base::find_line_end(text);
  const std::size_t next = text.find_first_not_of(kSpace, end);
  if (next == std::string_view::npos || text[next] != '{') return std::nullopt;
  const char last = text[text.find_last_not_of(kSpace, end)];
  if (last == '[' || last == ',' || last == ':') return std::nullopt;
  if (columnar::JsonFrame().scan(text.substr(0, next)) != columnar::JsonFrame::Outcome::unfinished)
    return std::nullopt;
  return next;
}

}  // namespace

ByteSource source_of(std::string_view text) {
  return [text](char* out, std::size_t size) mutable -> Result<std::size_t> {
    const std::size_t part = std::min(size, text.size());
    text.copy(out, part);
    text.remove_prefix(part);
    return part;
  };
}

JsonlReader::JsonlReader(const schema::Schema& schema, ByteSource source, JsonlOptions options)
    : parser_(schema, options.names_keyed, options.values),
      source_(std::move(source)),
      options_(std::move(options)) {
  BRAID_ASSERT(options_.buffer_bytes > 0);
  place_.byte = options_.first_byte;
  place_.line = options_.first_line;
}

JsonlReader::JsonlReader(const schema::Schema& schema, std::string_view text, JsonlOptions options)
    : JsonlReader(schema, ByteSource(), std::move(options)) {
  whole_ = text;
  end_ = text.size();
  ended_ = true;
}

Result<bool> JsonlReader::next(LoadRow& row) {
  if (failed_) return *failed_;
  Result<bool> found = read(row);
  if (!found) failed_ = found.error();  // J5: nothing after a fault is given
  return found;
}

std::optional<std::string> JsonlReader::skip_bad_record() {
  if (!failed_ || has_source_failed_ || failed_->code() == ErrorCode::resource_limit)
    return std::nullopt;
  // The brackets of two malformed lines can match each other.
  const bool spans_records = array_ == InArray::none && failed_->code() == ErrorCode::parse_error &&
                             record_.find("\n{") != std::string_view::npos;
  const std::optional<std::size_t> size =
      record_.empty() || spans_records ? malformed_size() : record_.size();
  if (!size) return std::nullopt;
  std::string skipped(window().substr(0, *size));
  consume(*size);
  failed_.reset();
  has_skipped_ = true;
  return skipped;
}

std::optional<std::size_t> JsonlReader::malformed_size() {
  if (array_ != InArray::none || window().empty()) return std::nullopt;
  for (std::size_t from = 0;;) {
    const std::string_view rest = window();
    const std::size_t end = std::min(base::find_line_end(rest, from), rest.size());
    const std::size_t next = rest.find_first_not_of(kSpace, end);
    if (next == std::string_view::npos) {
      if (ended_) return end;
      if (rest.size() > options_.record_bytes_max || !fill()) return std::nullopt;
      from = end;
      continue;
    }
    const bool is_indented = next - rest.find_last_of("\r\n", next) > place_.column;
    if (!is_indented && rest[next] != '}' && rest[next] != ']') return end;
    from = next;
  }
}

Result<bool> JsonlReader::read(LoadRow& row) {
  record_ = {};
  BRAID_ASSIGN(const bool found, skip_to_record());
  if (!found) return false;
  row.line = place_.line;
  // Many records may share one long line, whose end must not be searched for each of them.
  constexpr std::uint32_t kIndentMax = 64;
  if (array_ != InArray::none) {
    array_ = InArray::record;
  } else if (place_.column <= kIndentMax && read_line(row)) {
    return true;
  }
  BRAID_ASSIGN(const std::string_view text, frame_record(row));
  record_ = text;
  if (!simdjson::validate_utf8(text.data(), text.size())) {
    const std::size_t at = base::utf8_end(text);
    const auto fault = parser_.parse(text.substr(0, at), row);
    BRAID_ASSERT(fault.has_value());  // a record that is cut is none
    if (fault->at < at) return fault_error(text, *fault);
    return fault_error(
        text, {ErrorCode::parse_error, "the text is not UTF-8", at, 1, fault->field, "UTF-8"});
  }
  if (const auto fault = parser_.parse(text, row)) return fault_error(text, *fault);
  row.byte = place_.byte;
  consume(text.size());
  return true;
}

// Most records are a line each: what parses as one needs no frame. What does not is left to the
// long way, which reads the same record, or says what is wrong with it.
bool JsonlReader::read_line(LoadRow& row) {
  const std::size_t newline = base::find_line_end(window());
  const bool is_last = newline == std::string_view::npos;
  if (is_last && !ended_) return false;
  const std::string_view line = window().substr(0, newline);
  if (line.size() > options_.record_bytes_max || line.size() > options_.elements_max) return false;
  if (!options_.is_utf8 && !simdjson::validate_utf8(line.data(), line.size())) return false;
  if (parser_.parse(line, row)) return false;
  record_ = line.substr(0, parser_.end());
  row.byte = place_.byte;
  const std::string_view rest = line.substr(parser_.end());
  if (is_last && rest.empty()) {  // nobody asks for the column of what does not come
    place_.byte += line.size();
    begin_ = end_;
    return true;
  }
  if (is_last || !rest.empty()) {
    consume(parser_.end());
    return true;
  }
  const std::size_t size = newline + (base::ends_line(window(), newline) ? 1 : 2);
  place_ = {place_.byte + size, place_.line + 1, 1, window()[size - 1] == '\r'};
  begin_ += size;
  return true;
}

std::string_view JsonlReader::window() const {
  const std::string_view text = whole_.empty() ? std::string_view(buffer_) : whole_;
  return text.substr(begin_, end_ - begin_);
}

Result<bool> JsonlReader::fill() {
  if (ended_) return false;
  if (begin_ > 0) {
    std::memmove(buffer_.data(), buffer_.data() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  if (buffer_.size() - end_ < options_.buffer_bytes) {
    // Twice as much, but hardly more than the largest record.
    const std::size_t grown = std::min(buffer_.size() * 2, options_.record_bytes_max);
    buffer_.resize(std::max(grown, end_ + options_.buffer_bytes));
  }
  const Result<std::size_t> got = source_(buffer_.data() + end_, options_.buffer_bytes);
  has_source_failed_ = !got;
  if (!got) return got.error();
  const std::size_t size = *got;
  BRAID_ASSERT(size <= options_.buffer_bytes);
  end_ += size;
  ended_ = size == 0;
  return !ended_;
}

Result<bool> JsonlReader::skip_to_record() {
  if (place_.byte == 0) {
    while (window().size() < base::kByteOrderMark.size()) {
      BRAID_ASSIGN(const bool more, fill());
      if (!more) break;
    }
    if (window().starts_with(base::kByteOrderMark)) {
      begin_ += base::kByteOrderMark.size();
      place_.byte += base::kByteOrderMark.size();
    }
  }
  for (;;) {
    const std::size_t at = window().find_first_not_of(kSpace);
    consume(std::min(at, window().size()));
    if (at != std::string_view::npos) {
      if (take_array_punctuation()) continue;
      break;
    }
    BRAID_ASSIGN(const bool more, fill());
    if (more) continue;
    if (array_ == InArray::none) return false;
    return fault_error(
        {}, {ErrorCode::parse_error, "the array is not closed: ']' is missing", 0, 0, "", "']'"});
  }
  if (window().front() == '{' && array_ != InArray::record) return true;
  // What stands there is shown as far as its line goes, however the source has cut it (J4).
  while (window().size() < 8 * kShownMax) {
    BRAID_ASSIGN(const bool more, fill());
    if (!more) break;
  }
  if (array_ == InArray::record) {
    return fault_error(window(), {ErrorCode::parse_error, "expected ',' or ']'", 0, 1, "", "JSON"});
  }
  return fault_error(window(),
                     {ErrorCode::parse_error, "a record begins with '{'", 0, 1, "", "a record"});
}

bool JsonlReader::take_array_punctuation() {
  const char next = window().front();
  if (next == '[' && array_ == InArray::none) {
    array_ = InArray::bracket;
  } else if (next == ',' && array_ == InArray::record) {
    array_ = InArray::comma;
  } else if (next == ']' && (array_ == InArray::bracket || array_ == InArray::record)) {
    array_ = InArray::none;
  } else {
    return false;
  }
  consume(1);
  return true;
}

Result<std::string_view> JsonlReader::frame_record(LoadRow& row) {
  // Otherwise each unclosed record would be scanned to the end of the file.
  if (has_skipped_ && array_ == InArray::none) {
    if (const auto next = after_unclosed_line(window().substr(0, kUnclosedLineBytesMax)))
      return unframed(columnar::JsonFrame::Outcome::malformed, *next, row);
  }
  columnar::JsonFrame frame;
  for (;;) {
    const columnar::JsonFrame::Outcome outcome = frame.scan(window());
    const std::string_view seen =
        window().substr(0, std::min(frame.position(), options_.record_bytes_max));
    const bool is_final = outcome != columnar::JsonFrame::Outcome::unfinished || ended_ ||
                          seen.size() < frame.position();
    if (is_final && has_more_elements(seen, options_.elements_max)) {
      return too_many_elements(options_.elements_max)
          .with("file", options_.file)
          .with("line", std::uint64_t{place_.line})
          .with("byte", place_.byte);
    }
    // The limit binds wherever the source has cut the text (J4).
    if (frame.position() > options_.record_bytes_max) {
      return unframed(columnar::JsonFrame::Outcome::unfinished, options_.record_bytes_max, row);
    }
    if (outcome == columnar::JsonFrame::Outcome::complete)
      return window().substr(0, frame.position());
    if (outcome != columnar::JsonFrame::Outcome::unfinished) {
      return unframed(outcome, frame.position(), row);
    }
    if (ended_) return unframed(outcome, window().size(), row);
    BRAID_TRY(fill());
  }
}

/// Why the record at the front of the window has no end: at `at`, unless it is broken before.
Error JsonlReader::unframed(columnar::JsonFrame::Outcome outcome, std::size_t at, LoadRow& row) {
  // Enough to show what stands there, however the source has cut it (J4).
  while (window().size() < at + 8 * kShownMax) {
    const Result<bool> more = fill();
    if (!more) return more.error();
    if (!*more) break;
  }
  const bool ends = outcome == columnar::JsonFrame::Outcome::unfinished;
  const std::string_view whole = window().substr(0, ends ? at : at + 1);
  const std::string_view text = whole.substr(0, base::utf8_end(whole));
  const auto fault = parser_.parse(text, row);
  BRAID_ASSERT(fault.has_value());  // a record that is cut is none
  if (outcome == columnar::JsonFrame::Outcome::too_deep) {
    return fault_error(window(), {ErrorCode::parse_error, "the value is nested too deeply", at, 1,
                                  fault->field, "depth of 512 at most"});
  }
  if (fault->at < text.size()) {
    const bool is_syntax = fault->code == ErrorCode::parse_error;
    return fault_error(window(), is_syntax ? of_unclosed(window(), *fault) : *fault);
  }
  if (text.size() < whole.size()) {
    return fault_error(window(), {ErrorCode::parse_error, "the text is not UTF-8", text.size(), 1,
                                  fault->field, "UTF-8"});
  }
  if (window().size() > options_.record_bytes_max) {
    const bool may_be_more = options_.record_bytes_max < kRecordBytesMax;
    return fault_error(window(),
                       {ErrorCode::resource_limit, "the record is too large", 0, 1, fault->field,
                        std::to_string(options_.record_bytes_max) + " bytes at most",
                        may_be_more ? "allow the load more memory" : ""});
  }
  const RecordFault end = {ErrorCode::parse_error, "the text ends within a record", at, 0,
                           fault->field,           "the rest of the record"};
  return fault_error(window(), of_unclosed(window(), end));
}

Error JsonlReader::fault_error(std::string_view text, const RecordFault& fault) const {
  const Place place = place_after(text.substr(0, fault.at));
  SourceSpan span;
  span.line = place.line;
  span.column = place.column;
  span.byte = place.byte;
  span.length = fault.length == 0 && fault.at < text.size() ? 1 : fault.length;
  // Of a syntax error the rest of the line is shown, of others the value.
  std::string_view value = text.substr(fault.at);
  if (fault.length > 1) value = value.substr(0, fault.length);
  Error error(fault.code, fault.message);
  if (!options_.file.empty()) error = error.with("file", options_.file);
  error = error.with("line", place.line).with("byte", place.byte);
  if (!fault.field.empty()) error = error.with("field", base::excerpt(fault.field));
  if (fault.at < text.size()) error = error.with("value", shown(value));
  error = error.with("expected", fault.expected);
  if (!fault.remedy.empty()) error = error.with("remedy", fault.remedy);
  return error.at(span);
}

JsonlReader::Place JsonlReader::place_after(std::string_view text) const {
  Place place = place_;
  if (text.empty()) return place;
  place.byte += text.size();
  place.follows_cr = text.ends_with('\r');
  if (place_.follows_cr && text.starts_with('\n')) text.remove_prefix(1);  // J4
  const std::size_t lines = base::count_line_ends(text);
  place.line += static_cast<std::uint32_t>(lines);
  if (lines > 0) {
    place.column = 1;
    text.remove_prefix(text.find_last_of("\r\n") + 1);
  }
  const auto points = std::count_if(text.begin(), text.end(), base::starts_character);
  place.column += static_cast<std::uint32_t>(points);
  return place;
}

void JsonlReader::consume(std::size_t size) {
  place_ = place_after(window().substr(0, size));
  begin_ += size;
}

}  // namespace braid::load
