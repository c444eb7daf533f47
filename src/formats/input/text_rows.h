// SPDX-License-Identifier: Apache-2.0
// The rows of a text, packed, read by several threads at once and told as they come: no more than a
// few segments of the text stand in memory.
//
// The text comes in segments that end where a line does. Each is read as if a record began with it;
// whether one does is known once all before it have been read: the first segment in which something
// is wrong is read again, from there on one row after another, to the end of the text. So values
// may spread over lines and segments.
//
// Invariants
//   J7  Rows, their places and the error are those of one JsonlReader over the whole text, whatever
//       the segments and the threads.
// Layer: load.
// Threads: a reader belongs to its caller; blocks are values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/crew.h"
#include "braid/result.h"
#include "formats/input/jsonl_reader.h"
#include "storage/schema/schema.h"
#include "storage/table/row_source.h"

namespace braid::load {

/// The next segment of a text; nothing at its end, as often as it is asked. None is empty.
/// From one on that ends within a line and is not the last, nothing is read beside anything else.
/// Asked by one thread at a time, which need not be the reader's.
using SegmentSource = std::function<Result<std::optional<std::string>>()>;

/// Where a row begins: lines count from 1, bytes from 0.
struct RowPlace {
  std::uint64_t line = 1;
  std::uint64_t byte = 0;
};

/// The rows of one segment, more or less.
struct RowBlock {
  table::PackedBlock rows;
  RowPlace place_of(std::size_t row) const {
    return {first.line + places[row].line, first.byte + places[row].byte};
  }

  /// Of each row, from `first` on.
  struct Offset {
    std::uint32_t line = 0;
    std::uint32_t byte = 0;
  };
  RowPlace first;
  std::vector<Offset> places;
  /// If the text of the rows is kept, each one after its length (base::ByteWriter::bytes).
  std::string texts;
  /// Of all lists and objects in the rows.
  std::size_t elements = 0;
  /// The stamps of the rows that have one, each with a line feed.
  std::string stamps = {};
};

/// Packs rows into blocks of about 1 MiB.
class BlockBuilder {
 public:
  BlockBuilder() = default;
  /// With `in_columns`, a block whose rows all have the same fields holds them as columns.
  explicit BlockBuilder(bool in_columns) : in_columns_(in_columns) {}

  /// Requires: lines ascend; all rows have a text, or none has.
  void add(LoadRow& row, std::optional<std::string_view> text);
  /// Adds a block whose rows are numbered from `first_line`, as those of a frame are.
  void add(const table::ColumnRows& rows, std::uint64_t first_line);
  /// Of the texts and the packed rows.
  std::size_t size_bytes() const { return size_bytes_; }
  std::vector<RowBlock> take() &&;

 private:
  bool is_full(const LoadRow& next) const;
  bool add_to_columns(const LoadRow& row);
  void end_block();

  bool in_columns_ = false;
  /// The rows of the last block, while they are collected as columns.
  std::optional<table::ColumnRows> columns_;
  std::vector<RowBlock> blocks_;
  std::size_t size_bytes_ = 0;
};

/// How many rows a load may have, and how many of them there have been.
struct RowLimit {
  std::uint64_t max = 0;
  std::uint64_t before = 0;
};

/// `resource_limit` for the row that exceeds the limit.
Error too_many_rows(const std::string& file, std::uint64_t line, const RowLimit& limit);

struct Text {
  /// For errors.
  std::string file;
  SegmentSource segments;
  std::size_t record_bytes_max = kRecordBytesMax;
  ValueOptions values = {};
  /// Fills RowBlock::texts.
  bool keeps_text = false;
  /// Receives each faulty record, in order, on the reader's thread. Reading continues unless it
  /// returns an error. Without it, the first fault ends the text.
  std::function<Status(Error error, std::string text)> bad_record = {};
  std::uint64_t elements_max = UINT64_MAX;
  /// About this much text is parsed at a time.
  std::uint64_t window_bytes = UINT64_MAX;
};

class TextReader {
 public:
  /// `schema` outlives the reader and its blocks. For each thread of the crew, `thread_segments`
  /// are read beside one another. A text of no more than so many in all asks nothing of the crew
  /// but their reading; one of one segment, nothing. Requires: thread_segments > 0.
  TextReader(const schema::Schema& schema, Text text, RowLimit limit, const env::Crew& crew,
             std::size_t thread_segments);

  /// The next blocks in the order of the text, without ids that are to be drawn; none at its end.
  /// Errors, the last thing that a reader gives: those of JsonlReader and of the source;
  /// `resource_limit` {file, line} for too many rows.
  Result<std::vector<RowBlock>> next();
  /// Those of the rows so far, without the file.
  const Warnings& warnings() const { return warnings_; }

 private:
  Status fill(std::vector<std::string>& window);
  Result<std::vector<RowBlock>> next_of_window();
  Result<std::vector<RowBlock>> next_of_rest();
  void begin_rest(std::size_t segment, RowPlace first);

  const schema::Schema& schema_;
  Text text_;
  Warnings warnings_;
  RowLimit limit_;
  const env::Crew crew_;
  const std::size_t thread_segments_;
  /// Once the crew has been asked how many it is.
  std::size_t window_segments_;
  std::vector<std::string> window_;
  /// The window after it, read beside the parsing of this one, up to where that failed: which is
  /// told after its rows.
  std::vector<std::string> ahead_;
  Status ahead_status_ = Unit{};
  bool begun_ = false;
  bool ended_ = false;
  /// Of the window's first byte.
  RowPlace place_;
  /// Reads in order, from the first segment that could not be read on its own.
  std::optional<JsonlReader> rest_;
};

}  // namespace braid::load
