// SPDX-License-Identifier: Apache-2.0
#include "formats/input/text_rows.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <limits>
#include <memory>
#include <utility>

#include <simdjson.h>

#include "base/util/assert.h"
#include "formats/input/row_elements.h"

namespace braid::load {
namespace {

constexpr std::size_t kBlockBytesMax = std::size_t{1} << 20;
constexpr std::size_t kBlockElementsMax = std::size_t{1} << 16;

// What is read of the rest of a text before it is told.
constexpr std::size_t kRestBytes = std::size_t{4} << 20;

/// The bytes of segments, one behind the other: those that are there, then those of the source.
class SegmentBytes {
 public:
  SegmentBytes(std::deque<std::string> segments, SegmentSource more)
      : segments_(std::move(segments)), more_(std::move(more)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    if (used_ == present_.size()) {
      BRAID_ASSIGN(auto next, next_segment());
      if (!next) return std::size_t{0};
      present_ = *std::move(next);
      used_ = 0;
    }
    const std::size_t part = std::string_view(present_).substr(used_).copy(out, size);
    used_ += part;
    return part;
  }

 private:
  Result<std::optional<std::string>> next_segment() {
    if (segments_.empty()) return more_();
    std::optional<std::string> next = std::move(segments_.front());
    segments_.pop_front();
    return next;
  }

  std::deque<std::string> segments_;
  SegmentSource more_;
  std::string present_;
  std::size_t used_ = 0;
};

JsonlOptions options_for(const Text& text, RowPlace first, std::size_t buffer_bytes) {
  JsonlOptions options;
  options.file = text.file;
  options.record_bytes_max = text.record_bytes_max;
  options.elements_max = text.elements_max;
  options.values = text.values;
  options.first_byte = first.byte;
  options.first_line = static_cast<std::uint32_t>(first.line);
  options.buffer_bytes = std::clamp<std::size_t>(buffer_bytes, 256, std::size_t{1} << 20);
  return options;
}

/// Reads up to the end, a fault that is not skipped, or `bytes_max` of packed rows.
Result<std::vector<RowBlock>> read_blocks(JsonlReader& reader, const Text& text, RowLimit limit,
                                          std::size_t bytes_max, bool skips_faults) {
  BlockBuilder blocks;
  constexpr std::size_t kUsualValues = 8;
  LoadRow row;
  row.assigned.reserve(kUsualValues);
  for (std::uint64_t count = limit.before; blocks.size_bytes() < bytes_max;) {
    const Result<bool> more = reader.next(row);
    if (!more) {
      std::optional<std::string> skipped = skips_faults ? reader.skip_bad_record() : std::nullopt;
      if (!skipped) return more.error();
      BRAID_TRY(text.bad_record(more.error(), *std::move(skipped)));
      continue;
    }
    if (!*more) break;
    if (count++ == limit.max) return too_many_rows(text.file, row.line, limit);
    blocks.add(row, text.keeps_text ? std::optional(reader.text()) : std::nullopt);
  }
  return std::move(blocks).take();
}

std::uint64_t row_count(const std::vector<RowBlock>& blocks) {
  std::uint64_t count = 0;
  for (const RowBlock& block : blocks) count += block.rows.size();
  return count;
}

}  // namespace

Error too_many_rows(const std::string& file, std::uint64_t line, const RowLimit& limit) {
  return Error(ErrorCode::resource_limit, "the load has more rows than one commit may here")
      .with("file", file)
      .with("line", line)
      .with("resource", "load_rows")
      .with("limit", limit.max)
      .with("actual", limit.max + 1);
}

bool BlockBuilder::is_full(const LoadRow& next) const {
  const RowBlock& block = blocks_.back();
  return block.rows.columns() != nullptr || block.elements >= kBlockElementsMax ||
         (columns_ ? columns_->size_bytes() : block.rows.size_bytes()) >= kBlockBytesMax ||
         next.byte - block.first.byte > std::numeric_limits<std::uint32_t>::max();
}

// The first row that does not fit turns the block into packed rows.
bool BlockBuilder::add_to_columns(const LoadRow& row) {
  if (!columns_) return false;
  if (&row.type() == columns_->type && !row.unknown_endpoints.any() &&
      columns_->add(row.id, row.from, row.to, row.assigned))
    return true;
  if (columns_->count > 0)
    blocks_.back().rows = table::PackedBlock::of_rows(table::ColumnBlock(*columns_));
  columns_.reset();
  return false;
}

void BlockBuilder::add(const table::ColumnRows& rows, std::uint64_t first_line) {
  end_block();
  RowBlock& block = blocks_.emplace_back();
  block.rows = table::PackedBlock(table::ColumnBlock(rows));
  block.first = {first_line, 0};
  block.places.resize(rows.count);
  for (std::uint32_t i = 0; i < rows.count; ++i) block.places[i].line = i;
  if (rows.type->is_schemaless)
    block.elements = rows.count * (count_elements(rows.labels) + rows.fields.size());
}

void BlockBuilder::add(LoadRow& row, std::optional<std::string_view> text) {
  if (row.type().is_keyed()) row.id.reset();  // the key determines it
  if (blocks_.empty() || is_full(row)) {
    end_block();
    blocks_.emplace_back().first = {row.line, row.byte};
    if (in_columns_)
      columns_ = table::ColumnRows::like(row.type(), row.is_edge, row.id.has_value(), row.assigned);
  }
  RowBlock& block = blocks_.back();
  if (!add_to_columns(row)) {
    const std::size_t before = block.rows.size_bytes();
    block.rows.add(row.type(), row.is_edge, row.id, row.from, row.to, row.assigned,
                   row.unknown_endpoints);
    size_bytes_ += block.rows.size_bytes() - before;
  }
  for (const auto& assigned : row.assigned) block.elements += count_elements(assigned.second);
  block.places.push_back({static_cast<std::uint32_t>(row.line - block.first.line),
                          static_cast<std::uint32_t>(row.byte - block.first.byte)});
  if (!row.stamp.empty()) block.stamps.append(row.stamp).push_back('\n');
  if (!text) return;
  base::ByteWriter writer(std::move(block.texts));
  writer.bytes(*text);
  block.texts = std::move(writer).take();
  size_bytes_ += text->size();
}

std::vector<RowBlock> BlockBuilder::take() && {
  end_block();
  return std::move(blocks_);
}

void BlockBuilder::end_block() {
  if (blocks_.empty()) return;
  if (columns_) blocks_.back().rows = table::PackedBlock(table::ColumnBlock(*columns_));
  columns_.reset();
  blocks_.back().rows.shrink();
  blocks_.back().places.shrink_to_fit();
}

TextReader::TextReader(const schema::Schema& schema, Text text, RowLimit limit,
                       const env::Crew& crew, std::size_t thread_segments)
    : schema_(schema),
      text_(std::move(text)),
      limit_(limit),
      crew_(crew),
      thread_segments_(thread_segments),
      window_segments_(thread_segments) {
  BRAID_ASSERT(thread_segments > 0);
}

Status TextReader::fill(std::vector<std::string>& window) {
  window.clear();
  for (std::uint64_t bytes = 0; window.size() < window_segments_ && bytes < text_.window_bytes;) {
    BRAID_ASSIGN(auto segment, text_.segments());
    if (!segment) {
      ended_ = true;
      break;
    }
    const bool follows_a_cut = !window.empty() && window.back().back() != '\n';
    bytes += segment->size();
    window.push_back(*std::move(segment));
    // Nothing of these is read beside anything else, and they are large.
    if (follows_a_cut) break;
  }
  return Unit{};
}

Result<std::vector<RowBlock>> TextReader::next() {
  if (!std::exchange(begun_, true)) ahead_status_ = fill(ahead_);
  while (!rest_) {
    window_ = std::exchange(ahead_, {});
    if (window_.empty()) {
      BRAID_TRY(ahead_status_);
      return std::vector<RowBlock>();
    }
    BRAID_ASSIGN(auto blocks, next_of_window());
    if (row_count(blocks) > 0) return blocks;  // else blank lines, or the rest begins
  }
  return next_of_rest();
}

Result<std::vector<RowBlock>> TextReader::next_of_window() {
  struct Read {
    std::uint64_t lines = 0;
    Warnings warnings;
    Result<std::vector<RowBlock>> blocks = std::vector<RowBlock>();
  };
  std::vector<Read> read(window_.size());
  std::vector<std::uint64_t> bytes;
  bytes.reserve(window_.size() + 1);
  bytes.push_back(place_.byte);
  for (const std::string& segment : window_) bytes.push_back(bytes.back() + segment.size());
  const bool reads_ahead = !ended_ && ahead_status_.ok();
  if (reads_ahead) window_segments_ = thread_segments_ * crew_.threads();
  crew_.run(window_.size() + (reads_ahead ? 1 : 0), [&](std::size_t task) {
    if (reads_ahead && task == 0) {
      ahead_status_ = fill(ahead_);
      return;
    }
    // As if the text began there: how many lines are before it is not known yet.
    const std::size_t at = reads_ahead ? task - 1 : task;
    const std::string& segment = window_[at];
    const RowPlace first{1, bytes[at]};
    JsonlOptions options = options_for(text_, first, segment.size() + 1);
    options.is_utf8 = simdjson::validate_utf8(segment.data(), segment.size());
    options.names_keyed = false;
    JsonlReader reader(schema_, std::string_view(segment), options);
    read[at].blocks = read_blocks(reader, text_, limit_, SIZE_MAX, false);
    read[at].warnings = reader.warnings();
    read[at].lines = reader.line() - 1;
  });
  std::vector<RowBlock> out;
  for (std::size_t i = 0; i < window_.size(); ++i) {
    // J7: whole records have been read up to here, so one begins here. If this segment is made of
    // whole records as well, what was read of it holds; else what is wrong is found again, or not.
    auto& blocks = read[i].blocks;
    const bool is_last = i + 1 == window_.size() && ended_ && ahead_.empty();
    const bool is_cut = !is_last && window_[i].back() != '\n';
    if (!blocks || is_cut || row_count(*blocks) > limit_.max - limit_.before) {
      begin_rest(i, place_);
      return out;
    }
    limit_.before += row_count(*blocks);
    for (RowBlock& block : *blocks) {
      block.first.line += place_.line - 1;
      out.push_back(std::move(block));
    }
    warnings_.merge(read[i].warnings, place_.line - 1);
    place_ = {place_.line + read[i].lines, bytes[i + 1]};
  }
  return out;
}

void TextReader::begin_rest(std::size_t segment, RowPlace first) {
  std::size_t size = 0;
  std::deque<std::string> segments;
  std::move(ahead_.begin(), ahead_.end(), std::back_inserter(window_));
  ahead_.clear();
  for (std::size_t i = segment; i < window_.size(); ++i) {
    size += window_[i].size();
    segments.push_back(std::move(window_[i]));
  }
  window_.clear();
  SegmentSource more = [status = std::exchange(ahead_status_, Unit{}),
                        source =
                            std::move(text_.segments)]() -> Result<std::optional<std::string>> {
    BRAID_TRY(status);
    return source();
  };
  const auto bytes = std::make_shared<SegmentBytes>(std::move(segments), std::move(more));
  rest_.emplace(
      schema_, [bytes](char* out, std::size_t room) { return bytes->read(out, room); },
      options_for(text_, first, size + 1));
}

Result<std::vector<RowBlock>> TextReader::next_of_rest() {
  BRAID_ASSIGN(auto blocks,
               read_blocks(*rest_, text_, limit_, kRestBytes, text_.bad_record != nullptr));
  limit_.before += row_count(blocks);
  warnings_.merge(rest_->warnings());
  return blocks;
}

}  // namespace braid::load
