// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/ipc_batch.h"

#include <utility>

#include <fmt/format.h>
#include <wire_generated.h>

#include "base/columns/arrow/compression.h"
#include "formats/input/tabular/arrow/batch_source.h"

namespace braid::tabular::arrow {
namespace wire = columnar::arrow::wire;
namespace {

/// The product of an index and a width cannot overflow.
constexpr std::int64_t kArrayLengthMax = UINT32_MAX;

Error invalid_batch() { return invalid_file("Arrow", "a record batch does not match the schema"); }

class BatchWalker {
 public:
  BatchWalker(const EncodedBatch& encoded, const Dictionaries& dictionaries,
              std::uint64_t memory_bytes, Batch& batch)
      : encoded_(encoded),
        dictionaries_(dictionaries),
        memory_bytes_(memory_bytes),
        batch_(batch) {}

  Result<ArrayView> column(const Field& field, bool is_needed) {
    is_needed_ = is_needed;
    return array_of(field);
  }

  bool is_at_end() const {
    wire::Buffer unused;
    return !copy_element(encoded_.header->buffers(), buffer_index_, unused);
  }

 private:
  Result<ArrayView> array_of(const Field& field) {
    wire::FieldNode node;
    if (!copy_element(encoded_.header->nodes(), node_index_++, node)) return invalid_batch();
    if (node.length() < 0 || node.length() > kArrayLengthMax) return invalid_batch();
    ArrayView array = {.length = static_cast<std::uint64_t>(node.length())};
    const Kind kind = field.kind;
    if (kind != Kind::kNull && kind != Kind::kRunEnds && kind != Kind::kUnsupported) {
      BRAID_ASSIGN(array.validity, next_buffer());
      if (node.null_count() > 0 && array.validity.empty() && is_needed_) return invalid_batch();
      if (node.null_count() == 0) array.validity = {};
      if (kind != Kind::kStruct && (kind != Kind::kList || field.layout != Layout::kFixed)) {
        BRAID_ASSIGN(array.items, next_buffer());
      }
    }
    BRAID_ASSIGN(const std::uint64_t count, data_buffer_count(field));
    for (std::uint64_t i = 0; i < count; ++i) {
      BRAID_ASSIGN(array.data.emplace_back(), next_buffer());
    }
    if (kind == Kind::kDictionary) {
      const auto found = dictionaries_.find(field.dictionary_id);
      if (found != dictionaries_.end()) array.dictionary = found->second;
      return array;
    }
    for (const Field& child : field.children) {
      BRAID_ASSIGN(array.children.emplace_back(), array_of(child));
    }
    return array;
  }

  Result<std::uint64_t> data_buffer_count(const Field& field) {
    if (field.layout == Layout::kFixed) return field.buffer_count;
    if (field.kind == Kind::kList || field.kind == Kind::kMap)
      return field.layout == Layout::kViews ? 1U : 0U;
    if (field.layout == Layout::kOffsets) return 1U;
    std::uint64_t count = 0;
    if (!copy_element(encoded_.header->variadic_buffer_counts(), view_index_++, count))
      return invalid_batch();
    return count;
  }

  Result<std::string_view> next_buffer() {
    wire::Buffer place;
    if (!copy_element(encoded_.header->buffers(), buffer_index_++, place)) return invalid_batch();
    const auto offset = static_cast<std::uint64_t>(place.offset());
    const auto size = static_cast<std::uint64_t>(place.length());
    if (size == 0 || !is_needed_) return std::string_view();
    if (offset > encoded_.body.size() || size > encoded_.body.size() - offset)
      return invalid_batch();
    columnar::arrow::Buffer buffer = encoded_.body.part(offset, size);
    if (encoded_.header->compression() != nullptr) {
      BRAID_ASSIGN(buffer, decompressed(buffer));
      batch_.owners.push_back(buffer.owner());
    }
    batch_.size_bytes += buffer.size();
    return buffer.bytes();
  }

  Result<columnar::arrow::Buffer> decompressed(const columnar::arrow::Buffer& stored) {
    using columnar::arrow::Compression;
    // Polars also compresses empty buffers.
    if (stored.bytes().starts_with(std::string_view("\0\0\0\0\0\0\0\0", 8)))
      return columnar::arrow::Buffer();
    batch_.allocated_bytes += columnar::arrow::decompressed_size(stored);
    if (batch_.allocated_bytes > memory_bytes_) {
      return Error(
          ErrorCode::resource_limit,
          fmt::format(
              "a compressed Arrow batch needs more than the {} MiB available for reading; raise "
              "<memory>, or write the file with smaller batches or without compression"_refs,
              memory_bytes_ >> 20U));
    }
    const bool is_zstd = encoded_.header->compression()->codec() == wire::CompressionType::ZSTD;
    auto buffer = columnar::arrow::decompress(is_zstd ? Compression::zstd : Compression::lz4_frame,
                                              stored, SIZE_MAX);
    if (!buffer) return invalid_file("Arrow", "a compressed buffer is damaged");
    return buffer;
  }

  const EncodedBatch& encoded_;
  const Dictionaries& dictionaries_;
  std::uint64_t memory_bytes_;
  Batch& batch_;
  bool is_needed_ = true;
  std::size_t node_index_ = 0;
  std::size_t buffer_index_ = 0;
  std::size_t view_index_ = 0;
};

}  // namespace

Result<std::shared_ptr<const Batch>> read_batch(const EncodedBatch& encoded,
                                                std::span<const Field> fields,
                                                const std::vector<bool>& is_needed,
                                                const Dictionaries& dictionaries,
                                                std::uint64_t memory_bytes) {
  if (encoded.header == nullptr) return invalid_batch();
  auto batch = std::make_shared<Batch>();
  batch->owners.push_back(encoded.body.owner());
  batch->row_count = static_cast<std::uint64_t>(encoded.header->length());
  if (fields.empty() && batch->row_count > 0)
    return invalid_file("Arrow", "it has rows but no columns");
  BatchWalker walker(encoded, dictionaries, memory_bytes, *batch);
  for (std::size_t i = 0; i < fields.size(); ++i) {
    BRAID_ASSIGN(ArrayView array, walker.column(fields[i], is_needed[i]));
    if (array.length != batch->row_count) return invalid_batch();
    batch->arrays.push_back(std::move(array));
  }
  if (!walker.is_at_end()) return invalid_batch();
  return batch;
}

}  // namespace braid::tabular::arrow
