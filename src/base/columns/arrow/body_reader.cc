// SPDX-License-Identifier: Apache-2.0
#include "base/columns/arrow/body_reader.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <wire_generated.h>

#include "base/columns/arrow/schema_codec.h"

namespace braid::columnar::arrow {
namespace {

/// The buffer where a T may be read from: where it is, or a copy.
Buffer aligned(Buffer buffer, std::size_t alignment) {
  if (buffer.is_aligned(alignment)) return buffer;
  return Buffer::copy_of(buffer.bytes());
}

class BodyReader {
 public:
  /// `batch` is part of `message`, which is at `offset` of its file. Both outlive the reader.
  BodyReader(const MessageView& message, const wire::RecordBatch& batch, std::uint64_t offset)
      : batch_(&batch), body_(message.body), message_offset_(offset) {}

  /// The next array. Nothing below `length` rows is accepted, nor more.
  Result<ArrayPointer> read(const Field& field, std::size_t length);
  /// Steps over an array without looking at its buffers.
  Status skip(const DataType& type);
  /// `corrupt` unless all nodes and buffers were read or skipped.
  Status finish() const;

 private:
  struct Node {
    std::size_t length = 0;
    std::size_t null_count = 0;
  };

  Error damaged(std::string_view what) const { return damaged_ipc(what, message_offset_); }
  Result<Node> next_node();
  Result<Buffer> next_buffer();
  Status skip_buffer();
  Result<ArrayPointer> read_any(const Field& field);
  Status read_buffers(ArrayParts& parts);

  const wire::RecordBatch* batch_;
  const Buffer& body_;
  std::uint64_t message_offset_;
  std::size_t node_ = 0;
  std::size_t buffer_ = 0;
};

Result<BodyReader::Node> BodyReader::next_node() {
  if (batch_->nodes() == nullptr || node_ >= batch_->nodes()->size()) {
    return damaged("a batch has fewer arrays than its schema");
  }
  const auto node = element_of<wire::FieldNode>(*batch_->nodes(), node_++);
  if (node.length() < 0 || node.length() > kRowsMax || node.null_count() < 0 ||
      node.null_count() > node.length()) {
    return damaged("an array of impossible length or with impossible nulls");
  }
  return Node{static_cast<std::size_t>(node.length()), static_cast<std::size_t>(node.null_count())};
}

Status BodyReader::skip_buffer() {
  if (batch_->buffers() == nullptr || buffer_ >= batch_->buffers()->size()) {
    return damaged("a batch has fewer buffers than its schema");
  }
  ++buffer_;
  return Unit{};
}

Result<Buffer> BodyReader::next_buffer() {
  BRAID_TRY(skip_buffer());
  const auto place = element_of<wire::Buffer>(*batch_->buffers(), buffer_ - 1);
  const std::string_view body = body_.bytes();
  if (place.offset() < 0 ||  // A11
      place.length() < 0 || static_cast<std::uint64_t>(place.offset()) > body.size() ||
      static_cast<std::uint64_t>(place.length()) >
          body.size() - static_cast<std::uint64_t>(place.offset())) {
    return damaged("a buffer outside of its body").with("buffer", std::uint64_t{buffer_ - 1});
  }
  if (place.length() == 0) return Buffer();
  return body_.part(static_cast<std::size_t>(place.offset()),
                    static_cast<std::size_t>(place.length()));
}

Status BodyReader::read_buffers(ArrayParts& parts) {
  const TypeId id = parts.type.id();
  if (has_offsets(id)) {
    BRAID_ASSIGN(parts.offsets, next_buffer());
    parts.offsets = aligned(std::move(parts.offsets), sizeof(std::int32_t));
  }
  if (id == TypeId::list || id == TypeId::fixed_size_list) {
    BRAID_ASSIGN(parts.child, read_any(parts.type.element()));
    return Unit{};
  }
  BRAID_ASSIGN(parts.values, next_buffer());
  parts.values = aligned(std::move(parts.values), std::max<std::size_t>(1, width_of(id)));
  return Unit{};
}

Result<ArrayPointer> BodyReader::read_any(const Field& field) {
  BRAID_ASSIGN(const Node node, next_node());
  ArrayParts parts{.type = field.type, .length = node.length, .null_count = node.null_count};
  if (node.null_count > 0) {
    BRAID_ASSIGN(parts.validity, next_buffer());
  } else {
    BRAID_TRY(skip_buffer());
  }
  BRAID_TRY(read_buffers(parts));
  Result<ArrayPointer> made = Array::make(std::move(parts));
  if (made) return made;
  return made.error().with("field", field.name).with("offset", message_offset_);
}

Result<ArrayPointer> BodyReader::read(const Field& field, std::size_t length) {
  BRAID_ASSIGN(ArrayPointer array, read_any(field));
  if (array->length() != length) {
    return damaged("a column has not as many rows as its batch").with("field", field.name);
  }
  if (!field.nullable && array->null_count() > 0) {
    return damaged("a null in a column that has none").with("field", field.name);
  }
  return array;
}

Status BodyReader::skip(const DataType& type) {
  BRAID_TRY(next_node());
  BRAID_TRY(skip_buffer());
  if (has_offsets(type.id())) BRAID_TRY(skip_buffer());
  if (type.id() == TypeId::list || type.id() == TypeId::fixed_size_list) {
    return skip(type.element().type);
  }
  return skip_buffer();
}

Status BodyReader::finish() const {
  const std::size_t nodes = batch_->nodes() == nullptr ? 0 : batch_->nodes()->size();
  const std::size_t buffers = batch_->buffers() == nullptr ? 0 : batch_->buffers()->size();
  if (node_ != nodes || buffer_ != buffers) {
    return damaged("a batch has more arrays or buffers than its schema");
  }
  return Unit{};
}

}  // namespace

Result<RecordBatch> read_batch(const MessageView& message, const SchemaPointer& schema,
                               std::span<const std::size_t> columns) {
  const std::uint64_t offset = message.body_offset - message.metadata.size() - kPrefixSize;
  const wire::RecordBatch* const batch = message.message->header_as_RecordBatch();
  if (batch == nullptr) return damaged_ipc("no batch where one should be", offset);
  if (batch->length() < 0 || batch->length() > kRowsMax) {
    return damaged_ipc("a batch of impossible length", offset);
  }
  if (batch->variadic_buffer_counts() != nullptr && batch->variadic_buffer_counts()->size() > 0) {
    return Error(ErrorCode::unsupported, "an Arrow file with views of strings");
  }
  if (batch->compression() != nullptr) {
    return Error(ErrorCode::unsupported, "an Arrow file with compressed buffers");
  }
  const auto length = static_cast<std::size_t>(batch->length());
  BodyReader reader(message, *batch, offset);
  std::vector<bool> wanted(schema->fields.size(), false);
  for (const std::size_t column : columns) {
    BRAID_ASSERT(column < wanted.size());
    wanted[column] = true;
  }
  std::vector<ArrayPointer> arrays(schema->fields.size());
  for (std::size_t i = 0; i < arrays.size(); ++i) {
    const Field& field = schema->fields[i];
    if (!wanted[i]) {
      BRAID_TRY(reader.skip(field.type));
      continue;
    }
    BRAID_ASSIGN(arrays[i], reader.read(field, length));
  }
  BRAID_TRY(reader.finish());
  bool takes_all = columns.size() == arrays.size();
  for (std::size_t i = 0; takes_all && i < columns.size(); ++i) takes_all = columns[i] == i;
  if (takes_all) {
    return RecordBatch::make(schema, length, std::move(arrays));
  }
  auto part = std::make_shared<Schema>();
  part->metadata = schema->metadata;
  std::vector<ArrayPointer> chosen;
  for (const std::size_t column : columns) {
    part->fields.push_back(schema->fields[column]);
    chosen.push_back(arrays[column]);
  }
  return RecordBatch::make(std::move(part), length, std::move(chosen));
}

}  // namespace braid::columnar::arrow
