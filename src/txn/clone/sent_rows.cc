// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/sent_rows.h"

#include <span>
#include <utility>
#include <vector>

#include "base/env/crew.h"
#include "base/util/utf8.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/large_values.h"
#include "storage/table/row_cursor.h"
#include "storage/table/schemaless_row.h"

namespace braid::clones {
namespace {

constexpr std::size_t kRowFrameBytes = std::size_t{128} << 10U;

bool is_row_id(std::string_view id) {
  return !id.empty() && id.size() <= table::kRowIdBytesMax && base::utf8_end(id) == id.size();
}

Error malformed_ids() { return damaged_stream("the ids of its rows are malformed"); }

/// Consecutive rows of a table, which one thread encodes. It leaves the first row with a large
/// value, and all that follow, to the sending thread, so that only one such row is in memory.
struct RowSlice {
  std::vector<table::RowPointer> rows = {};
  std::size_t encoded = 0;
  std::vector<RowFrame> frames = {};
  Status status = Unit{};
};

Status list_rows(table::RowCursor& cursor, std::span<RowSlice> slices) {
  constexpr std::size_t kSliceRows = 4'096;
  for (RowSlice& slice : slices) {
    slice = {};
    while (cursor.valid() && slice.rows.size() < kSliceRows) {
      slice.rows.push_back(cursor.pointer());
      BRAID_TRY(cursor.next());
    }
  }
  return Unit{};
}

Status encode_slice(const table::Image& image, schema::TypeRef type, RowSlice& slice) {
  constexpr std::size_t kSliceFramesMax = 8;
  for (; slice.encoded < slice.rows.size(); ++slice.encoded) {
    if (slice.frames.empty() || slice.frames.back().is_full()) {
      if (slice.frames.size() == kSliceFramesMax) break;
      slice.frames.emplace_back();
    }
    BRAID_ASSIGN(const table::StoredRow stored,
                 image.read(type->id, slice.rows[slice.encoded], table::Reading::kReferences));
    if (table::has_references(stored.row)) break;
    slice.frames.back().add(type, stored.row.id, &stored.row);
  }
  return Unit{};
}

}  // namespace

void RowFrame::add(schema::TypeRef type, std::string_view id, const table::RowImage* row) {
  rows_.bytes(id);
  rows_.u8(row != nullptr ? 1 : 0);
  if (row != nullptr && type.is_edge) {
    rows_.bytes(row->src);
    rows_.bytes(row->dst);
  }
  for (std::size_t i = 0; row != nullptr && i < row->values.size(); ++i) {
    const Value& value = row->values[i];
    rows_.u8(value.is_null() ? 0 : 1);
    if (!value.is_null()) columnar::encode_value(rows_, type->properties[i].type, value);
  }
  ++count_;
}

bool RowFrame::is_full() const { return rows_.size() >= kRowFrameBytes; }

Status RowFrame::send(StreamWriter& out, std::size_t position) {
  if (count_ == 0) return Unit{};
  base::ByteWriter frame;
  frame.varint(position);
  frame.varint(std::exchange(count_, 0));
  frame.raw(std::exchange(rows_, {}).view());
  return out.add(Part::kRows, frame.view());
}

Status RowSender::add(std::string_view id, const table::RowImage* row) {
  frame_.add(type_, id, row);
  return frame_.is_full() ? flush() : Status(Unit{});
}

Status RowSender::add_table(const history::Store& store, const table::Image& image,
                            bool has_values) {
  constexpr std::size_t kSlices = 8;
  if (store.rows != nullptr || !has_values) {
    return image.scan(type_->id, [&](const table::StoredRow& stored) -> Status {
      BRAID_TRY(store.step_row());
      return add(stored.row.id, has_values ? &stored.row : nullptr);
    });
  }
  BRAID_ASSIGN(const table::TableParts parts, table::TableParts::of(image, type_->id));
  table::RowCursor cursor(image, parts);
  BRAID_TRY(cursor.seek(""));
  std::vector<RowSlice> slices(kSlices);
  std::vector<RowSlice> following(kSlices);
  for (Status listed = list_rows(cursor, slices);; std::swap(slices, following)) {
    if (!listed || slices.front().rows.empty()) return listed;
    const env::Crew crew = slices[1].rows.empty() ? env::Crew() : env::Crew(store.env.workers, 0);
    crew.run(kSlices + 1, [&](std::size_t task) {
      if (task == 0) listed = list_rows(cursor, following);
      if (task > 0) slices[task - 1].status = encode_slice(image, type_, slices[task - 1]);
    });
    for (RowSlice& slice : slices) {
      BRAID_TRY(std::move(slice.status));
      BRAID_TRY(store.poll());
      for (RowFrame& frame : slice.frames) BRAID_TRY(frame.send(out_, position_));
      for (const table::RowPointer& pointer : std::span(slice.rows).subspan(slice.encoded)) {
        BRAID_TRY(store.step_row());
        BRAID_ASSIGN(const table::StoredRow stored, image.read(type_->id, pointer));
        BRAID_TRY(add(stored.row.id, &stored.row));
      }
      BRAID_TRY(flush());
    }
  }
}

std::size_t SentRows::ranges_max(const Stream::Write& write, std::size_t position) {
  const auto found = write.tables.find(position);
  return found == write.tables.end() ? 1 : found->second.size() - 1;
}

SentRows::SentRows(const history::Store& store, const Stream& stream, const Stream::Write& write,
                   std::size_t position, schema::TypeRef type, Range range)
    : stream_(stream), type_(type), memory_(store) {
  const auto found = write.tables.find(position);
  if (found == write.tables.end()) return;
  const std::size_t sections = ranges_max(write, position);
  offset_ = found->second[range.index * sections / range.count];
  end_ = found->second[(range.index + 1) * sections / range.count];
}

Status SentRows::check_end() const {
  return end_id_.empty() || id_ < end_id_ ? Status(Unit{}) : malformed_ids();
}

Status SentRows::end_before(std::string id) {
  end_id_ = std::move(id);
  return check_end();
}

Status SentRows::read_values(table::RowImage& row) {
  row.values.reserve(type_->properties.size());
  for (const schema::Property& property : type_->properties) {
    const std::size_t column = row.values.size();
    Value& value = row.values.emplace_back();
    if (in_.u8() != 0) {
      BRAID_ASSIGN(value, columnar::decode_value(in_, property.type));
      BRAID_TRY(table::check_assigned(*type_.record, column, value));
    } else if (!property.type.nullable) {
      return Error(ErrorCode::type_error, "it lacks " + property.name);
    }
    if (type_->is_schemaless) BRAID_TRY(table::check_schemaless_column(column, value));
  }
  if (table::has_references(row)) in_.fail();
  return Unit{};
}

Status SentRows::next() {
  if (rows_left_ == 0) {
    if (in_.remaining() > 0) return damaged_stream("bytes follow the rows of a frame");
    if (offset_ == end_) {
      id_.clear();
      return Unit{};
    }
    BRAID_ASSIGN(frame_, stream_.payload_at(offset_));
    memory_.release(memory_.bytes());
    BRAID_TRY(memory_.grow(3 * frame_.size()));  // its row is decoded, and copied for a check
    in_ = base::ByteReader(frame_);
    in_.varint();
    rows_left_ = in_.varint();
  }
  --rows_left_;
  const std::string_view id = in_.bytes();
  if (!is_row_id(id) || id <= id_) return malformed_ids();
  id_ = id;
  BRAID_TRY(check_end());
  row_.reset();
  if (in_.u8() != 0) {
    table::RowImage& row = row_.emplace();
    row.id = id_;
    if (type_.is_edge) {
      row.src = in_.bytes();
      row.dst = in_.bytes();
      if (!is_row_id(row.src) || !is_row_id(row.dst)) in_.fail();
    }
    if (const Status read = read_values(row); !read)
      return damaged_stream("a row does not fit its type")
          .with("type", type_->name)
          .with("cause", read.error().message());
  }
  return in_.failed() ? damaged_stream("a row is malformed") : Status(Unit{});
}

}  // namespace braid::clones
