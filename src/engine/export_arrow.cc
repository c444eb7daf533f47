// SPDX-License-Identifier: Apache-2.0
#include "engine/export_arrow.h"

#include <algorithm>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "columnar/arrow/property_column.h"
#include "columnar/document_text.h"
#include "table/fragment_columns.h"
#include "table/schemaless_row.h"

namespace braid::engine {
namespace {

bool is_json_property(const schema::Property& property) {
  return property.type.kind == columnar::ScalarKind::json;
}

class ConvertedFile {
 public:
  /// `names`: in a schemaless graph, the label or edge type to export.
  ConvertedFile(const table::Image& image, const schema::RecordType& type,
                std::span<const std::string> names)
      : image_(image.uncached()),
        type_(type),
        edge_(image.schema().edge_type(type.id)),
        names_(names) {
    columnar::arrow::Schema columns = table::fragment_schema(type, edge_ != nullptr, {});
    if (type.property_index("id")) columns.fields.front().name = "@id";
    const std::size_t first = columns.fields.size() - type.properties.size();
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      if (is_json_property(type.properties[i]))
        columns.fields[first + i].type = columnar::arrow::TypeId::utf8;
    }
    if (edge_ != nullptr && edge_->table_count > 1) {
      for (const char* name : {"@from_type", "@to_type"})
        columns.fields.push_back(
            {.name = name, .type = columnar::arrow::TypeId::utf8, .nullable = false});
    }
    for (const auto& field : columns.fields)
      builders_.push_back(columnar::arrow::make_builder(field.type));
    columns_ = std::make_shared<const columnar::arrow::Schema>(std::move(columns));
  }

  Status write(columnar::arrow::Sink& sink) && {
    BRAID_ASSIGN(writer_, columnar::arrow::IpcWriter::begin(sink, columns_));
    if (edge_ == nullptr) {
      BRAID_TRY(append_table(type_.id));
    } else {
      for (const schema::EdgeType& table : image_.schema().tables_of(*edge_))
        BRAID_TRY(append_table(table.id));
    }
    if (rows_ > 0) BRAID_TRY(end_batch());
    return writer_->finish();
  }

 private:
  static constexpr std::size_t kBatchRowsMax = 65'536;
  static constexpr std::size_t kBatchBytesMax = std::size_t{64} << 20;

  Status append_table(TableId id) {
    const schema::EdgeType* const edge = image_.schema().edge_type(id);
    return image_.scan(id, [&](const table::StoredRow& stored) -> Status {
      if (type_.is_schemaless && !table::has_label_or_type(stored.row, names_)) return Unit{};
      return append_row(stored.row, edge);
    });
  }

  Status append_row(const table::RowImage& row, const schema::EdgeType* edge) {
    std::size_t column = 0;
    const auto append = [&](const Value& value, const columnar::PropertyType& type = {}) {
      return columnar::arrow::append_value(*builders_[column++], type, value);
    };
    BRAID_TRY(append(row.id));
    if (edge != nullptr) {
      BRAID_TRY(append(row.src));
      BRAID_TRY(append(row.dst));
    }
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      if (row.values[i].is_null() || !is_json_property(type_.properties[i])) {
        BRAID_TRY(append(row.values[i], type_.properties[i].type));
        continue;
      }
      std::string text;
      (type_.is_schemaless ? columnar::append_extended_json : columnar::append_plain_json)(
          text, row.values[i]);
      BRAID_TRY(append(std::move(text)));
    }
    if (edge != nullptr && edge->table_count > 1) {
      BRAID_TRY(append(image_.schema().from_type(*edge).name));
      BRAID_TRY(append(image_.schema().to_type(*edge).name));
    }
    std::size_t bytes = 0;
    for (const auto& builder : builders_) bytes += builder->memory_bytes();
    ++rows_;
    return rows_ < kBatchRowsMax && bytes < kBatchBytesMax ? Status(Unit{}) : end_batch();
  }

  Status end_batch() {
    std::vector<columnar::arrow::ArrayPointer> arrays;
    arrays.reserve(builders_.size());
    for (const auto& builder : builders_) arrays.push_back(builder->finish());
    BRAID_ASSIGN(const auto batch, columnar::arrow::RecordBatch::make(
                                       columns_, std::exchange(rows_, 0), std::move(arrays)));
    return writer_->append(batch);
  }

  table::Image image_;
  const schema::RecordType& type_;
  const schema::EdgeType* edge_;
  std::span<const std::string> names_;
  columnar::arrow::SchemaPointer columns_;
  std::vector<std::unique_ptr<columnar::arrow::ArrayBuilder>> builders_;
  std::unique_ptr<columnar::arrow::IpcWriter> writer_;
  std::size_t rows_ = 0;
};

Result<bool> has_row_named(const table::Image& image, TableId id,
                           std::span<const std::string> names) {
  bool is_found = false;
  const Status scanned = image.uncached().scan(id, [&](const table::StoredRow& stored) -> Status {
    is_found = table::has_label_or_type(stored.row, names);
    if (is_found) return Error(ErrorCode::cancelled, "a row exists");
    return Unit{};
  });
  if (!is_found) BRAID_TRY(scanned);
  return is_found;
}

}  // namespace

bool needs_converted_export(const schema::Schema& schema, const schema::RecordType& type) {
  const schema::EdgeType* const edge = schema.edge_type(type.id);
  return (edge != nullptr && edge->table_count > 1) || type.property_index("id").has_value() ||
         std::ranges::any_of(type.properties, is_json_property);
}

Status export_converted(const table::Image& image, const schema::RecordType& type,
                        columnar::arrow::Sink& sink) {
  return ConvertedFile(image, type, {}).write(sink);
}

Status export_schemaless(const table::Image& image, std::string_view name,
                         columnar::arrow::Sink& sink) {
  const std::vector<std::string> names{std::string(name)};
  const schema::RecordType& nodes = image.schema().node_types().front();
  const schema::RecordType& edges = image.schema().edge_types().front();
  BRAID_ASSIGN(const bool is_edge_type, has_row_named(image, edges.id, names));
  if (!is_edge_type) return ConvertedFile(image, nodes, names).write(sink);
  BRAID_ASSIGN(const bool is_label, has_row_named(image, nodes.id, names));
  if (!is_label) return ConvertedFile(image, edges, names).write(sink);
  return Error(ErrorCode::bad_request, "a label and an edge type have this name")
      .with("type", names.front())
      .with("remedy", "export it as JSON Lines");
}

}  // namespace braid::engine
