// SPDX-License-Identifier: Apache-2.0
// A stream of JSON records as typed rows: JSON Lines, or values of several lines one after the
// other, or arrays of records. Files of any size in bounded memory; a byte order mark, CRLF or CR,
// blank lines and a missing final newline are accepted.
//
// Every error has the details file, line, byte, field, value and expected (field and value where
// there is one) and a span. Lines count from 1, bytes from 0 with the byte order mark.
//
// Invariants
//   J4  Rows and errors do not depend on how the source cuts its text.
//   J5  The rows before an error are those of the text before the faulty record.
// Layer: load.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/value/json_text.h"
#include "braid/result.h"
#include "formats/input/load_row.h"
#include "formats/input/record_parser.h"
#include "storage/schema/schema.h"

namespace braid::load {

/// Writes the next bytes to `out`, at most `size` of them, and returns how many; 0 at the end.
using ByteSource = std::function<Result<std::size_t>(char* out, std::size_t size)>;

/// Requires: `text` outlives the source.
ByteSource source_of(std::string_view text);

/// The largest record as text. A value may have 64 MiB, in base 64 a third more.
inline constexpr std::size_t kRecordBytesMax = std::size_t{256} << 20;

struct JsonlOptions {
  /// For errors.
  std::string file;
  /// Where the text begins in its file; a byte order mark may stand only at byte 0.
  std::uint64_t first_byte = 0;
  std::uint32_t first_line = 1;
  /// How much is read at a time.
  std::size_t buffer_bytes = std::size_t{1} << 20;
  std::size_t record_bytes_max = kRecordBytesMax;
  /// The source is known to be UTF-8.
  bool is_utf8 = false;
  /// Whether rows of keyed types get the text of their key as identity: whoever builds rows makes
  /// it again.
  bool names_keyed = true;
  ValueOptions values = {};
  /// Of the lists and objects of one record.
  std::uint64_t elements_max = UINT64_MAX;
};

class JsonlReader {
 public:
  /// `schema` outlives the reader and its rows; its identities are assigned.
  JsonlReader(const schema::Schema& schema, ByteSource source, JsonlOptions options = {});
  /// The same of a text that is all there, without a copy of it. `text` outlives the reader.
  JsonlReader(const schema::Schema& schema, std::string_view text, JsonlOptions options = {});

  /// Fills `row` with the next record, or returns false at the end of the text.
  /// Errors, after which the reader gives nothing but that error: parse_error for what is no JSON
  /// or names a member twice, type_error for what does not fit the schema, unsupported for a Blob
  /// that lies elsewhere, resource_limit for a record or value that is too large, and those of the
  /// source.
  Result<bool> next(LoadRow& row);
  /// After the last row: how many lines the text has, and the first.
  std::uint32_t line() const { return place_.line; }
  /// The text of the row that next() has just returned.
  std::string_view text() const { return record_; }
  /// After an error, moves past the faulty record and returns its text. Returns nothing if the
  /// error concerns more than one record.
  std::optional<std::string> skip_bad_record();
  const Warnings& warnings() const { return parser_.warnings(); }

 private:
  /// A place in the whole text.
  struct Place {
    std::uint64_t byte = 0;
    std::uint32_t line = 1;
    /// In code points, from 1.
    std::uint32_t column = 1;
    /// The byte before is a CR, which has been counted as a line end: an LF here belongs to it.
    bool follows_cr = false;
  };

  /// The last thing that was read of an open array of records.
  enum class InArray : std::uint8_t { none, bracket, record, comma };

  Result<bool> read(LoadRow& row);
  /// False if the record at the front of the window is not one of a single line, or is faulty.
  bool read_line(LoadRow& row);
  /// False at the end of the text.
  Result<bool> fill();
  Result<bool> skip_to_record();
  /// Consumes the first byte of the window if it is a bracket or comma that may come next.
  bool take_array_punctuation();
  /// The text of the record at the front of the window, all of it.
  Result<std::string_view> frame_record(LoadRow& row);
  /// The size of a malformed record: its first line, and the lines that evidently continue it.
  std::optional<std::size_t> malformed_size();
  Error unframed(columnar::JsonFrame::Outcome outcome, std::size_t at, LoadRow& row);
  Error fault_error(std::string_view text, const RecordFault& fault) const;
  std::string_view window() const;
  /// The place behind `text`, which begins at place_.
  Place place_after(std::string_view text) const;
  void consume(std::size_t size);

  RecordParser parser_;
  ByteSource source_;
  JsonlOptions options_;
  /// Instead of buffer_, if the text came whole.
  std::string_view whole_;
  std::string buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  bool ended_ = false;
  /// Of begin_.
  Place place_;
  InArray array_ = InArray::none;
  std::optional<Error> failed_;
  /// The current record; empty if its end was not found.
  std::string_view record_;
  bool has_source_failed_ = false;
  bool has_skipped_ = false;
};

}  // namespace braid::load
