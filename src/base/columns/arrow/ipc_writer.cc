// SPDX-License-Identifier: Apache-2.0
#include "base/columns/arrow/ipc_writer.h"

#include <array>
#include <limits>
#include <string>
#include <utility>

#include <wire_generated.h>

#include "base/columns/arrow/body_writer.h"
#include "base/columns/arrow/ipc_frame.h"
#include "base/columns/arrow/schema_codec.h"

namespace braid::columnar::arrow {
namespace {

using flatbuffers::FlatBufferBuilder;

constexpr std::array<char, kAlignment> kZeros{};

std::string_view view_of(FlatBufferBuilder& built) {
  return {reinterpret_cast<const char*>(built.GetBufferPointer()), built.GetSize()};
}

std::string prefix_of(std::uint32_t metadata_size) {
  std::string prefix(kPrefixSize, '\0');
  std::memcpy(prefix.data(), &kContinuation, sizeof(kContinuation));
  std::memcpy(prefix.data() + sizeof(kContinuation), &metadata_size, sizeof(metadata_size));
  return prefix;
}

template <class Header>
void finish_message(FlatBufferBuilder& out, wire::MessageHeader kind,
                    flatbuffers::Offset<Header> header, std::uint64_t body_size) {
  out.Finish(wire::CreateMessage(out, wire::MetadataVersion::V5, kind, header.Union(),
                                 static_cast<std::int64_t>(body_size)));
}

}  // namespace

/// The buffers of a message and where they will be.
struct IpcWriter::Body {
  std::vector<wire::FieldNode> nodes;
  std::vector<wire::Buffer> places;
  std::vector<Buffer> buffers;
  std::uint64_t size = 0;

  flatbuffers::Offset<wire::RecordBatch> encode(FlatBufferBuilder& out, std::size_t length) const {
    const auto stored_nodes = out.CreateVectorOfStructs(nodes);
    const auto stored_places = out.CreateVectorOfStructs(places);
    return wire::CreateRecordBatch(out, static_cast<std::int64_t>(length), stored_nodes,
                                   stored_places);
  }
};

Result<std::unique_ptr<IpcWriter>> IpcWriter::begin(Sink& sink, SchemaPointer schema,
                                                    Container container) {
  std::unique_ptr<IpcWriter> writer =
      std::make_unique<IpcWriter>(IpcWriter(sink, std::move(schema), container));
  BRAID_TRY(writer->put_schema());
  return Result<std::unique_ptr<IpcWriter>>(std::move(writer));
}

Status IpcWriter::put(std::string_view bytes) {
  if (bytes.empty()) return Unit{};
  BRAID_TRY(sink_.append(bytes));
  position_ += bytes.size();
  return Unit{};
}

Status IpcWriter::put_padding(std::size_t size) { return put({kZeros.data(), size}); }

Result<IpcWriter::Block> IpcWriter::put_message(std::string_view metadata, const Body& body) {
  const std::uint64_t offset = position_;
  if (metadata.size() > kMetadataSizeMax) {
    return Error(ErrorCode::resource_limit, "the metadata of an Arrow message is too large");
  }
  const std::uint64_t end = offset + kPrefixSize + metadata.size();
  const auto padding = static_cast<std::size_t>(padded(end) - end);
  const auto metadata_size = static_cast<std::uint32_t>(metadata.size() + padding);
  BRAID_TRY(put(prefix_of(metadata_size)));
  BRAID_TRY(put(metadata));
  BRAID_TRY(put_padding(padding));
  BRAID_ASSERT(position_ % kAlignment == 0);  // A8
  for (const Buffer& buffer : body.buffers) {
    BRAID_TRY(put(buffer.bytes()));
    BRAID_TRY(put_padding(padded(buffer.size()) - buffer.size()));
  }
  return Block{offset, static_cast<std::uint32_t>(kPrefixSize + metadata_size), body.size};
}

Status IpcWriter::put_schema() {
  if (container_ == Container::file) BRAID_TRY(put(kFileMagicPadded));
  FlatBufferBuilder message;
  finish_message(message, wire::MessageHeader::Schema, encode_schema(message, *schema_), 0);
  BRAID_TRY(put_message(view_of(message), {}));
  return Unit{};
}

Result<IpcWriter::Body> IpcWriter::body_of(const RecordBatch& batch) {
  FlatArrays flat;  // (A9) of slices only what they show
  for (const ArrayPointer& array : batch.columns()) BRAID_TRY(flatten(*array, flat));
  Body body;
  for (const FlatArrays::Node& node : flat.nodes) {
    body.nodes.emplace_back(static_cast<std::int64_t>(node.length),
                            static_cast<std::int64_t>(node.null_count));
  }
  for (Buffer& buffer : flat.buffers) {
    body.places.emplace_back(static_cast<std::int64_t>(body.size),
                             static_cast<std::int64_t>(buffer.size()));
    body.size += padded(buffer.size());
    body.buffers.push_back(std::move(buffer));
  }
  return body;
}

Status IpcWriter::append(const RecordBatch& batch) {
  if (batch.shared_schema() != schema_ && !(batch.schema() == *schema_)) {
    return Error(ErrorCode::type_error, "a batch of another schema than the file's");
  }
  BRAID_ASSIGN(const Body body, body_of(batch));
  FlatBufferBuilder message;
  finish_message(message, wire::MessageHeader::RecordBatch, body.encode(message, batch.length()),
                 body.size);
  BRAID_ASSIGN(const Block block, put_message(view_of(message), body));
  batches_.push_back(block);
  return Unit{};
}

Status IpcWriter::finish(const Metadata& metadata) {
  BRAID_TRY(put(prefix_of(0)));
  if (container_ == Container::stream) return Unit{};
  return put_footer(metadata);
}

Status IpcWriter::put_footer(const Metadata& metadata) {
  FlatBufferBuilder out;
  std::vector<wire::Block> blocks;
  for (const Block& block : batches_) {
    blocks.emplace_back(static_cast<std::int64_t>(block.offset),
                        static_cast<std::int32_t>(block.metadata_size),
                        static_cast<std::int64_t>(block.body_size));
  }
  const auto schema = encode_schema(out, *schema_);
  const auto dictionaries = out.CreateVectorOfStructs(std::vector<wire::Block>());
  const auto batches = out.CreateVectorOfStructs(blocks);
  const auto stored_metadata = encode_metadata(out, metadata);
  out.Finish(wire::CreateFooter(out, wire::MetadataVersion::V5, schema, dictionaries, batches,
                                stored_metadata));
  const std::string_view footer = view_of(out);
  if (footer.size() > kMetadataSizeMax) {
    return Error(ErrorCode::resource_limit, "the footer of an Arrow file is too large");
  }
  const auto size = static_cast<std::uint32_t>(footer.size());
  BRAID_TRY(put(footer));
  BRAID_TRY(put({reinterpret_cast<const char*>(&size), sizeof(size)}));
  return put(kFileMagic);
}

}  // namespace braid::columnar::arrow
