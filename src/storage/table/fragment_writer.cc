// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <span>
#include <utility>

#include "base/budget/budget.h"
#include "base/columns/arrow/property_column.h"
#include "base/columns/packed/coded_lists.h"
#include "base/columns/packed/shredded_documents.h"
#include "base/util/assert.h"
#include "base/value/base64.h"
#include "base/value/point.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment.h"
#include "storage/table/fragment_columns.h"
#include "storage/table/fragment_references.h"
#include "storage/table/fragment_sums.h"
#include "storage/table/label_counts.h"
#include "storage/table/row_view.h"
#include "storage/table/statistics_builder.h"

namespace braid::table {
namespace {

namespace arrow = columnar::arrow;

// Bounds the footer to about 15 MiB. Later values of the fragment are stored in their column.
constexpr std::size_t kFragmentChunksMax = 131'072;
constexpr std::size_t kUnmeasuredBytesMax = 4'096;
constexpr std::size_t kValueFileBytesMax = std::size_t{4} << 20U;

arrow::Field required_field(std::string_view name, arrow::TypeId type) {
  return {.name = std::string(name), .type = type, .nullable = false};
}

Status append_text(arrow::ArrayBuilder& builder, std::string_view text) {
  return static_cast<arrow::BytesBuilder&>(builder).append(text);
}

void append_number(arrow::ArrayBuilder& builder, std::uint64_t number) {
  BRAID_ASSERT(builder.type().id() == arrow::TypeId::u64);
  static_cast<arrow::FixedBuilder<std::uint64_t>&>(builder).append(number);
}

bool is_nullable_vector(const schema::Property& property) {
  return property.type.shape == columnar::Shape::vector && property.type.nullable;
}

/// The bytes of the texts in a builder; nothing if it holds other values.
std::optional<std::size_t> text_bytes_in(const arrow::ArrayBuilder& builder) {
  const arrow::TypeId type = builder.type().id();
  if (type != arrow::TypeId::utf8 && type != arrow::TypeId::binary) return std::nullopt;
  return static_cast<const arrow::BytesBuilder&>(builder).value_bytes();
}

}  // namespace

Status append_property(arrow::ArrayBuilder& builder, const columnar::PropertyType& type,
                       const Value& value) {
  const auto* const vector = value.as<Value::Vector>();
  if (vector == nullptr || builder.type().id() != arrow::TypeId::list) {
    return arrow::append_value(builder, type, value);
  }
  BRAID_ASSERT(vector->size() == type.vector_size);
  auto& list = static_cast<arrow::ListBuilder&>(builder);
  static_cast<arrow::FixedBuilder<float>&>(list.element()).append(std::span(*vector));
  return list.close();
}

arrow::DataType compact_vector_type() {
  return arrow::DataType::list({.name = "item", .type = arrow::TypeId::f32, .nullable = false});
}

arrow::Schema fragment_schema(const schema::RecordType& type, bool is_edge,
                              const FragmentOptions& options) {
  arrow::Schema schema;
  schema.fields.push_back(required_field("id", arrow::TypeId::utf8));
  if (is_edge) {
    schema.fields.push_back(required_field("src", arrow::TypeId::utf8));
    schema.fields.push_back(required_field("dst", arrow::TypeId::utf8));
  }
  for (const schema::Property& property : type.properties) {
    schema.fields.push_back(arrow::field_of(property.name, property.id, property.type));
    if (options.with_compact_vectors && is_nullable_vector(property)) {
      schema.fields.back().type = compact_vector_type();
    }
    // A row that goes has no values.
    if (options.with_removed) schema.fields.back().nullable = true;
  }
  if (options.with_previous) {
    schema.fields.push_back(required_field(kPreviousField, arrow::TypeId::u64));
  }
  if (options.with_stamps) {
    schema.fields.push_back(required_field(kStampField, arrow::TypeId::u64));
  }
  if (options.with_removed) {
    schema.fields.push_back(required_field(kRemovedField, arrow::TypeId::u64));
  }
  schema.metadata.emplace_back(arrow::kTableKey, std::to_string(type.id.value));
  return schema;
}

FragmentWriter::FragmentWriter(Token, arrow::Sink& sink, const schema::RecordType& type,
                               bool is_edge, const FragmentOptions& options)
    : sink_(sink),
      type_(type),
      is_edge_(is_edge),
      options_(options),
      schema_(std::make_shared<const arrow::Schema>(fragment_schema(type, is_edge, options))) {
  for (const arrow::Field& field : schema_->fields) {
    builders_.push_back(arrow::make_builder(field.type));
  }
  if (options.with_statistics) statistics_ = std::make_unique<StatisticsBuilder>(type, is_edge);
  if (options.file_bytes != 0) raw_bytes_max_ = options.file_bytes;
  if (options.store_values && options.batch_rows <= columnar::packed::kColumnRowsMax) {
    references_ = std::make_unique<ReferenceWriter>(
        options.store_values, std::min(kValueFileBytesMax, options.batch_bytes / 4));
  }
}

FragmentWriter::~FragmentWriter() = default;

Result<std::unique_ptr<FragmentWriter>> FragmentWriter::begin(arrow::Sink& sink,
                                                              const schema::RecordType& type,
                                                              bool is_edge,
                                                              const FragmentOptions& options) {
  BRAID_ASSERT(options.batch_rows > 0);
  auto writer = std::make_unique<FragmentWriter>(Token{}, sink, type, is_edge, options);
  BRAID_ASSIGN(writer->writer_, arrow::IpcWriter::begin(writer->sink_, writer->schema_));
  return writer;
}

Status FragmentWriter::append(const FragmentRow& row) {
  BRAID_ASSERT(row.row.values.size() == type_.properties.size());
  BRAID_ASSERT(options_.with_previous || row.previous == Position{});
  BRAID_ASSERT(options_.with_stamps == row.stamp.has_value());
  BRAID_ASSERT(!row.removed || (options_.with_removed && row.previous != Position{}));
  BRAID_TRY(begin_row(row.row.id, row.row.src, row.row.dst));
  for (std::size_t i = 0; i < row.row.values.size(); ++i)
    BRAID_TRY(append_value(i, row.row.values[i]));
  return end_row(row.previous, row.stamp.value_or(Position{}), row.removed);
}

Status FragmentWriter::insert(const RowView& row) {
  BRAID_ASSERT(!options_.with_stamps);
  BRAID_TRY(begin_row(row.id, row.src, row.dst));
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const CellView& cell = row.cells[i];
    arrow::ArrayBuilder& builder = *builders_[leading_columns(is_edge_) + i];
    if (cell.is_null) {
      builder.append_null();
    } else if (cell.kind == CellView::Kind::kInt64) {
      static_cast<arrow::FixedBuilder<std::int64_t>&>(builder).append(cell.integer);
    } else if (cell.kind == CellView::Kind::kInt32) {
      static_cast<arrow::FixedBuilder<std::int32_t>&>(builder).append(
          static_cast<std::int32_t>(cell.integer));
    } else if (cell.kind == CellView::Kind::kValue) {
      BRAID_TRY(append_value(i, cell.value));
    } else {
      BRAID_TRY(append_bytes(i, cell.bytes, cell.kind == CellView::Kind::kDocument));
    }
  }
  return end_row({}, {}, false);
}

Status FragmentWriter::begin_row(std::string_view id, std::string_view src, std::string_view dst) {
  BRAID_ASSERT(summary_.rows == 0 || summary_.last_id < id);  // T8
  if (summary_.rows == 0) summary_.first_id = id;
  if (summary_.last_id.size() != id.size()) summary_.last_id.resize(id.size());
  id.copy(summary_.last_id.data(), id.size());
  const std::size_t row_bytes = id.size() + src.size() + dst.size() + 8 * builders_.size();
  unmeasured_bytes_ += row_bytes;
  raw_bytes_ += row_bytes;
  if (is_edge_) {
    BRAID_TRY(append_text(*builders_[kSourceColumn], src));
    BRAID_TRY(append_text(*builders_[kTargetColumn], dst));
  }
  return append_text(*builders_[kIdColumn], id);
}

Status FragmentWriter::append_bytes(std::size_t property, std::string_view bytes,
                                    bool is_document) {
  const std::size_t column = leading_columns(is_edge_) + property;
  unmeasured_bytes_ += bytes.size();
  std::string shortened;
  if (references_ != nullptr && bytes.size() + 1 >= columnar::kLargeValueBytes) {
    if (!type_.is_schemaless) {
      BRAID_ASSIGN(const Value value,
                   is_document ? columnar::decode_document(bytes) : Value(std::string(bytes)));
      return append_value(property, value);
    }
    if (is_document) {
      BRAID_ASSIGN(shortened, references_->document(column, bytes));
      bytes = shortened;
    }
  }
  raw_bytes_ += bytes.size();
  return append_text(*builders_[column], bytes);
}

Status FragmentWriter::append_value(std::size_t property, const Value& value) {
  const columnar::PropertyType& type = type_.properties[property].type;
  const std::size_t column = leading_columns(is_edge_) + property;
  const auto* const object = type_.is_schemaless ? value.as<Value::Object>() : nullptr;
  if (object != nullptr ? std::ranges::none_of(object->values, columnar::may_be_large)
                        : type_.is_schemaless || !columnar::may_be_large(value))
    return append_inline(property, value);
  if (references_ == nullptr) {
    Value loaded = value;
    BRAID_TRY(load_values(loaded));
    return append_inline(property, loaded);
  }
  unmeasured_bytes_ = kUnmeasuredBytesMax;
  if (object != nullptr) {
    BRAID_ASSIGN(const std::string document, references_->document(column, *object));
    raw_bytes_ += document.size();
    return append_text(*builders_[column], document);
  }
  const Blob* const blob = columnar::is_reference(value) ? nullptr : value.as<Blob>();
  if (!may_have_references(type) || (blob != nullptr && blob->bytes.size() > kInlineBlobBytesMax))
    return append_inline(property, value);
  BRAID_ASSIGN(const auto digest, references_->take(column, batch_rows_, value));
  if (!digest) return append_inline(property, value);
  raw_bytes_ += sizeof(base::Digest);
  // The statistics count the nulls and the distinct values of texts.
  const bool is_text =
      type.kind == columnar::ScalarKind::string && type.shape != columnar::Shape::list;
  if (is_text) return append_text(*builders_[column], *digest);
  builders_[column]->append_null();
  return Unit{};
}

Status FragmentWriter::append_inline(std::size_t property, const Value& value) {
  const columnar::PropertyType& type = type_.properties[property].type;
  const std::size_t column = leading_columns(is_edge_) + property;
  unmeasured_bytes_ = kUnmeasuredBytesMax;
  const Blob* const blob = value.as<Blob>();
  if (blob == nullptr || blob->bytes.size() <= kInlineBlobBytesMax || !options_.store_blob ||
      type.kind != columnar::ScalarKind::blob || chunk_count_ >= kFragmentChunksMax) {
    arrow::ArrayBuilder& builder = *builders_[column];
    const std::optional<std::size_t> before = text_bytes_in(builder);
    BRAID_TRY(append_property(builder, type, value));
    raw_bytes_ += before ? text_bytes_in(builder).value_or(*before) - *before
                         : base::memory_of(value) - sizeof(Value);
    return Unit{};
  }
  BRAID_ASSIGN(BlobManifest manifest, options_.store_blob(blob->bytes));
  chunk_count_ += manifest.chunks.size();
  chunked_.emplace(FragmentCell{batches_, batch_rows_, column}, std::move(manifest));
  return append_property(*builders_[column], type, Blob{});
}

Status FragmentWriter::end_row(Position previous, Position stamp, bool removed) {
  std::size_t column = leading_columns(is_edge_) + type_.properties.size();
  if (options_.with_previous) append_number(*builders_[column++], previous.value);
  if (options_.with_stamps) append_number(*builders_[column++], stamp.value);
  if (options_.with_removed) append_number(*builders_[column], removed ? 1 : 0);
  ++summary_.rows;
  if (++batch_rows_ >= options_.batch_rows || raw_bytes_ >= raw_bytes_max_) return write_batch();
  if (unmeasured_bytes_ < kUnmeasuredBytesMax) return Unit{};
  unmeasured_bytes_ = 0;
  // A reader may copy the values that a batch refers to.
  const std::uint64_t referred = references_ == nullptr ? 0 : references_->referred_bytes();
  if (std::max<std::uint64_t>(memory_bytes(), referred) < options_.batch_bytes) return Unit{};
  return write_batch();
}

std::size_t FragmentWriter::memory_bytes() const {
  std::size_t sum = references_ == nullptr ? 0 : references_->memory_bytes();
  for (const auto& builder : builders_) sum += builder->memory_bytes();
  return sum;
}

Result<std::string> FragmentWriter::packed_column(std::size_t index,
                                                  const arrow::ArrayPointer& array) const {
  const std::size_t leading = leading_columns(is_edge_);
  if (type_.is_schemaless && index == leading + schema::kPropertiesProperty)
    return columnar::packed::encode_documents(array);
  if (type_.is_schemaless && !is_edge_ && index == leading + schema::kLabelsProperty)
    return columnar::packed::encode_lists(array);
  return columnar::packed::encode_column(array, index < leading);
}

// The columns lie between the schema and the footer of an Arrow file without record batches.
Status FragmentWriter::write_packed(std::span<const arrow::ArrayPointer> columns) {
  base::ByteWriter directory(std::move(directory_));
  if (directory.size() == 0) {
    const std::size_t begin = arrow::padded(writer_->size_bytes());
    BRAID_TRY(sink_.append(std::string(begin - writer_->size_bytes(), '\0')));
    directory.varint(begin);
  }
  directory.varint(std::exchange(batch_rows_, 0));
  for (std::size_t i = 0; i < columns.size(); ++i) {
    arrow::ArrayPointer column = columns[i];
    if (const std::size_t property = i - leading_columns(is_edge_);
        references_ != nullptr && property < type_.properties.size()) {
      BRAID_ASSIGN(column, references_->end_column(
                               ((batches_ - 1) * columns.size()) + i, i, std::move(column),
                               type_.is_schemaless ? nullptr : &type_.properties[property].type));
    }
    BRAID_ASSIGN(const std::string bytes, packed_column(i, column));
    BRAID_TRY(sink_.append(bytes));
    directory.varint(bytes.size());
    packed_bytes_ += bytes.size();
  }
  directory_ = std::move(directory).take();
  return Unit{};
}

Status FragmentWriter::write_batch() {
  std::vector<arrow::ArrayPointer> columns;
  for (const auto& builder : builders_) columns.push_back(builder->finish());
  if (statistics_ != nullptr) statistics_->add(columns);
  if (batches_++ == 0) {
    is_packed_ =
        (batch_rows_ >= options_.packed_rows_min || raw_bytes_ >= options_.packed_bytes_min ||
         (references_ != nullptr && references_->has_any())) &&
        options_.batch_rows <= columnar::packed::kColumnRowsMax;
    if (!is_packed_) references_ = nullptr;
    if (is_packed_ && type_.is_schemaless) labels_ = std::make_unique<LabelCounts>();
  }
  if (labels_ != nullptr)
    labels_->add(*columns[leading_columns(is_edge_) + schema::kLabelsProperty]);
  if (is_packed_) {
    BRAID_TRY(write_packed(columns));
    plan_batch();
    return Unit{};
  }
  for (const arrow::ArrayPointer& column : columns) {
    const std::uint32_t sum = sum_of(*column);
    sums_.push_back(sum);
  }
  BRAID_ASSIGN(
      const arrow::RecordBatch batch,
      arrow::RecordBatch::make(schema_, std::exchange(batch_rows_, 0), std::move(columns)));
  BRAID_TRY(writer_->append(batch));
  plan_batch();
  return Unit{};
}

void FragmentWriter::plan_batch() {
  earlier_raw_bytes_ += std::exchange(raw_bytes_, 0);
  const std::uint64_t wanted = options_.file_bytes;
  if (wanted == 0) return;
  const std::uint64_t written = writer_->size_bytes() + packed_bytes_;
  is_full_ = written >= wanted - wanted / 6;
  // The next rows may not compress as the earlier ones did, so the estimate has a limit.
  raw_bytes_max_ = 2 * wanted;
  if (is_full_) return;
  const double ratio = static_cast<double>(earlier_raw_bytes_) / static_cast<double>(written);
  raw_bytes_max_ = std::min(
      raw_bytes_max_, static_cast<std::uint64_t>(static_cast<double>(wanted - written) * ratio));
}

Result<FragmentSummary> FragmentWriter::finish() {
  BRAID_ASSERT(summary_.rows > 0);
  if (batch_rows_ > 0) BRAID_TRY(write_batch());
  arrow::Metadata footer = {
      {std::string(kFragmentFormatKey),
       std::string(options_.with_removed ? kRemovingFragmentFormat : kFragmentFormat)},
      {std::string(kFragmentRowsKey), std::to_string(summary_.rows)}};
  if (is_packed_) {
    footer.front().second += kPackedFormatSuffix;
    footer.emplace_back(kFragmentColumnsKey, encode_checked(directory_));
  } else {
    footer.emplace_back(kFragmentSumsKey, encode_sums(sums_));
  }
  if (labels_ != nullptr) {
    footer.front().second += kShreddedFormatSuffix;
    if (const auto counts = labels_->encode()) {
      footer.emplace_back(kFragmentLabelsKey, encode_checked(*counts));
      summary_.label_bits = labels_->bits();
    }
  }
  if (statistics_ != nullptr) {
    footer.emplace_back(kFragmentStatisticsKey,
                        encode_checked(encode_statistics(std::move(*statistics_).finish(), type_)));
  }
  if (references_ != nullptr) {
    BRAID_ASSIGN(const auto listed, std::move(*references_).finish(chunked_));
    if (listed) {
      footer.front().second += kReferringFormatSuffix;
      footer.emplace_back(kFragmentReferencesKey, encode_checked(*listed));
    }
  }
  if (!chunked_.empty()) {
    footer.front().second += kChunkedFormatSuffix;
    std::string list;
    columnar::append_base64(list, encode_chunked_cells(chunked_));
    footer.emplace_back(kFragmentBlobsKey, std::move(list));
  }
  BRAID_TRY(writer_->finish(footer));
  return summary_;
}

}  // namespace braid::table
