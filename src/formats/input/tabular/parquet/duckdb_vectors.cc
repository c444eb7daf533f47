// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/parquet/duckdb_vectors.h"
#ifdef BRAID_DUCKDB

#include <string>

#include "base/env/duckdb_database.h"

namespace braid::tabular::parquet {
namespace {

using arrow::Field;
using arrow::Kind;
using env::duckdb::api;
using env::duckdb::LogicalType;
using env::duckdb::take_string;

Field vector_field(Kind kind, std::uint32_t width, std::int64_t unit_ns = arrow::kMicrosecondNs) {
  return {.kind = kind, .width = width, .layout = arrow::Layout::kDuckDb, .unit_ns = unit_ns};
}

Field field_of_id(duckdb_type id) {
  switch (id) {
    case DUCKDB_TYPE_SQLNULL: return vector_field(Kind::kNull, 0);
    case DUCKDB_TYPE_BOOLEAN: return vector_field(Kind::kBool, 1);
    case DUCKDB_TYPE_TINYINT: return vector_field(Kind::kSigned, 1);
    case DUCKDB_TYPE_SMALLINT: return vector_field(Kind::kSigned, 2);
    case DUCKDB_TYPE_INTEGER: return vector_field(Kind::kSigned, 4);
    case DUCKDB_TYPE_BIGINT: return vector_field(Kind::kSigned, 8);
    case DUCKDB_TYPE_UTINYINT: return vector_field(Kind::kUnsigned, 1);
    case DUCKDB_TYPE_USMALLINT: return vector_field(Kind::kUnsigned, 2);
    case DUCKDB_TYPE_UINTEGER: return vector_field(Kind::kUnsigned, 4);
    case DUCKDB_TYPE_UBIGINT: return vector_field(Kind::kUnsigned, 8);
    case DUCKDB_TYPE_FLOAT: return vector_field(Kind::kFloat, 4);
    case DUCKDB_TYPE_DOUBLE: return vector_field(Kind::kFloat, 8);
    case DUCKDB_TYPE_HUGEINT:
    case DUCKDB_TYPE_DECIMAL: return vector_field(Kind::kDecimal, 16);
    case DUCKDB_TYPE_DATE: return vector_field(Kind::kDate, 4, arrow::kDayNs);
    case DUCKDB_TYPE_TIME: return vector_field(Kind::kTime, 8);
    case DUCKDB_TYPE_TIME_NS: return vector_field(Kind::kTime, 8, 1);
    case DUCKDB_TYPE_TIME_TZ: return vector_field(Kind::kUtcTime, 8);
    case DUCKDB_TYPE_TIMESTAMP:
    case DUCKDB_TYPE_TIMESTAMP_TZ: return vector_field(Kind::kTimestamp, 8);
    case DUCKDB_TYPE_TIMESTAMP_NS: return vector_field(Kind::kTimestamp, 8, 1);
    case DUCKDB_TYPE_INTERVAL: return vector_field(Kind::kInterval, 16);
    case DUCKDB_TYPE_UUID: return vector_field(Kind::kIntegerUuid, 16);
    case DUCKDB_TYPE_VARCHAR: return vector_field(Kind::kString, sizeof(duckdb_string_t));
    case DUCKDB_TYPE_BLOB: return vector_field(Kind::kBinary, sizeof(duckdb_string_t));
    case DUCKDB_TYPE_LIST: return vector_field(Kind::kList, sizeof(duckdb_list_entry));
    case DUCKDB_TYPE_MAP: return vector_field(Kind::kMap, sizeof(duckdb_list_entry));
    case DUCKDB_TYPE_STRUCT: return vector_field(Kind::kStruct, 0);
    default: return {.type_name = "DuckDB type " + std::to_string(id)};
  }
}

std::uint64_t string_bytes(const void* data, const std::uint64_t* validity, std::uint64_t length) {
  std::uint64_t total = 0;
  for (std::uint64_t i = 0; i < length; ++i) {
    if (validity == nullptr || ((validity[i / 64] >> (i % 64)) & 1U) != 0)
      total += static_cast<const duckdb_string_t*>(data)[i].value.inlined.length;
  }
  return total;
}

}  // namespace

Field field_of(const LogicalType& type) {
  const duckdb_type id = api().get_type_id(type.get());
  Field field = field_of_id(id);
  if (id == DUCKDB_TYPE_TIMESTAMP_TZ) field.zone = "UTC";
  if (id == DUCKDB_TYPE_DECIMAL) {
    field.width = field_of_id(api().decimal_internal_type(type.get())).width;
    field.precision = api().decimal_width(type.get());
    field.scale = api().decimal_scale(type.get());
  } else if (id == DUCKDB_TYPE_VARCHAR) {
    if (take_string(api().logical_type_get_alias(type.get())) == "JSON") field.kind = Kind::kJson;
  } else if (id == DUCKDB_TYPE_LIST || id == DUCKDB_TYPE_MAP) {
    field.children.push_back(field_of(LogicalType(api().list_type_child_type(type.get()))));
  } else if (id == DUCKDB_TYPE_STRUCT) {
    for (idx_t i = 0; i < api().struct_type_child_count(type.get()); ++i) {
      field.children.push_back(field_of(LogicalType(api().struct_type_child_type(type.get(), i))));
      field.children.back().name = take_string(api().struct_type_child_name(type.get(), i));
    }
  }
  return field;
}

arrow::ArrayView view_of(const Field& field, duckdb_vector vector, std::uint64_t length,
                         std::uint64_t& size_bytes) {
  arrow::ArrayView array = {.length = length};
  const std::uint64_t* const validity = api().vector_get_validity(vector);
  if (validity != nullptr)
    array.validity = {reinterpret_cast<const char*>(validity), (length + 7) / 8};
  const void* const data = api().vector_get_data(vector);
  array.items = {static_cast<const char*>(data), length * field.width};
  size_bytes += array.items.size();
  if (field.kind == Kind::kString || field.kind == Kind::kJson || field.kind == Kind::kBinary)
    size_bytes += string_bytes(data, validity, length);
  const bool is_struct = field.kind == Kind::kStruct;
  for (std::size_t i = 0; i < field.children.size(); ++i) {
    duckdb_vector child =
        is_struct ? api().struct_vector_get_child(vector, i) : api().list_vector_get_child(vector);
    const std::uint64_t count = is_struct ? length : api().list_vector_get_size(vector);
    array.children.push_back(view_of(field.children[i], child, count, size_bytes));
  }
  return array;
}

}  // namespace braid::tabular::parquet
#endif
