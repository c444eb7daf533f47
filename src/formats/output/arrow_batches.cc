// SPDX-License-Identifier: Apache-2.0
#include "formats/output/arrow_batches.h"

#include <utility>

#include "base/columns/arrow/property_column.h"
#include "storage/table/fragment_columns.h"

namespace braid::output {

ArrowBatches::ArrowBatches(const ExportTable& rows,
                           const std::vector<columnar::arrow::Field>& extra)
    : rows_(rows), columns_(rows.columns()) {
  auto fields = table::fragment_schema(rows.type(), rows.is_edge(), {});
  if (rows.is_spread()) {
    fields = {};
    is_stored_form_ = false;
  }
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const columnar::PropertyType& type = columns_[i].type;
    if (i == fields.fields.size())
      fields.fields.push_back(
          {.name = {}, .type = columnar::arrow::data_type_of(type), .nullable = type.nullable});
    auto& field = fields.fields[i];
    const bool is_json = columns_[i].type.kind == columnar::ScalarKind::json;
    if (field.name != columns_[i].name || is_json) is_stored_form_ = false;
    field.name = columns_[i].name;
    if (is_json) field.type = columnar::arrow::TypeId::utf8;
    builders_.push_back(columnar::arrow::make_builder(field.type));
  }
  fields.fields.insert(fields.fields.end(), extra.begin(), extra.end());
  schema_ = std::make_shared<const columnar::arrow::Schema>(std::move(fields));
}

Status ArrowBatches::append(std::span<const Value> row) {
  for (std::size_t i = 0; i < row.size(); ++i) {
    if (columns_[i].type.kind == columnar::ScalarKind::json && !row[i].is_null()) {
      BRAID_TRY(columnar::arrow::append_value(*builders_[i], {}, rows_.json_text(row[i])));
    } else {
      BRAID_TRY(columnar::arrow::append_value(*builders_[i], columns_[i].type, row[i]));
    }
  }
  ++size_;
  return Unit{};
}

bool ArrowBatches::is_full(std::size_t rows_max) const {
  constexpr std::size_t kBatchBytesMax = std::size_t{64} << 20U;
  std::size_t bytes = 0;
  for (const auto& builder : builders_) bytes += builder->memory_bytes();
  return size_ >= rows_max || bytes >= kBatchBytesMax;
}

Result<columnar::arrow::RecordBatch> ArrowBatches::take(
    const std::vector<columnar::arrow::ArrayPointer>& extra) {
  std::vector<columnar::arrow::ArrayPointer> arrays;
  arrays.reserve(builders_.size() + extra.size());
  for (const auto& builder : builders_) arrays.push_back(builder->finish());
  arrays.insert(arrays.end(), extra.begin(), extra.end());
  return columnar::arrow::RecordBatch::make(schema_, std::exchange(size_, 0), std::move(arrays));
}

}  // namespace braid::output
