// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/sent_rows.h"

#include <tuple>
#include <utility>

#include "base/util/utf8.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"

namespace braid::clones {
namespace {

constexpr std::size_t kRowFrameBytes = std::size_t{128} << 10U;

bool is_row_id(std::string_view id) {
  return !id.empty() && id.size() <= table::kRowIdBytesMax && base::utf8_end(id) == id.size();
}

}  // namespace

Status RowSender::add(std::string_view id, const table::RowImage* row) {
  rows_.bytes(id);
  rows_.u8(row != nullptr ? 1 : 0);
  if (row != nullptr && type_.is_edge) {
    rows_.bytes(row->src);
    rows_.bytes(row->dst);
  }
  for (std::size_t i = 0; row != nullptr && i < row->values.size(); ++i) {
    const Value& value = row->values[i];
    rows_.u8(value.is_null() ? 0 : 1);
    if (!value.is_null()) columnar::encode_value(rows_, type_->properties[i].type, value);
  }
  ++count_;
  return rows_.size() < kRowFrameBytes ? Status(Unit{}) : flush();
}

Status RowSender::flush() {
  if (count_ == 0) return Unit{};
  base::ByteWriter frame;
  frame.varint(position_);
  frame.varint(std::exchange(count_, 0));
  frame.raw(std::exchange(rows_, {}).view());
  return out_.add(Part::kRows, frame.view());
}

SentRows::SentRows(const history::Store& store, const Stream& stream, const Stream::Write& write,
                   std::size_t position, schema::TypeRef type)
    : stream_(stream), type_(type), memory_(store) {
  if (const auto found = write.tables.find(position); found != write.tables.end())
    std::tie(offset_, end_) = found->second;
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
  if (!is_row_id(id) || id <= id_) return damaged_stream("the ids of its rows are malformed");
  id_ = id;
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
