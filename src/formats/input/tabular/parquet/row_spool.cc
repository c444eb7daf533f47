// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/parquet/row_spool.h"
#ifdef BRAID_DUCKDB

#include <algorithm>
#include <cmath>
#include <string>

#include "base/util/assert.h"
#include "base/value/convert.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"

// Each value begins with a varint: 0 for null, and otherwise 1 more than the number of bytes or
// list elements that follow. The bytes of a scalar are those that DuckDB holds.
namespace braid::tabular::parquet {
namespace {

using columnar::ScalarKind;
using env::duckdb::api;

constexpr std::size_t kSpoolBlockBytes = 1U << 20U;

bool is_list_type(const columnar::PropertyType& type) {
  return type.shape == columnar::Shape::list || type.shape == columnar::Shape::vector;
}

duckdb_type type_id_of(ScalarKind kind) {
  switch (kind) {
    case ScalarKind::blob: return DUCKDB_TYPE_BLOB;
    case ScalarKind::boolean: return DUCKDB_TYPE_BOOLEAN;
    case ScalarKind::i32: return DUCKDB_TYPE_INTEGER;
    case ScalarKind::u32: return DUCKDB_TYPE_UINTEGER;
    case ScalarKind::i64: return DUCKDB_TYPE_BIGINT;
    case ScalarKind::u64: return DUCKDB_TYPE_UBIGINT;
    case ScalarKind::f32: return DUCKDB_TYPE_FLOAT;
    case ScalarKind::f64: return DUCKDB_TYPE_DOUBLE;
    case ScalarKind::date: return DUCKDB_TYPE_DATE;
    case ScalarKind::date_time: return DUCKDB_TYPE_TIMESTAMP_TZ;
    default: return DUCKDB_TYPE_VARCHAR;
  }
}

bool contains_negative_zero(const Value& value) {
  const auto matches = [](auto number) { return number == 0 && std::signbit(number); };
  if (const auto* number = value.as<double>()) return matches(*number);
  if (const auto* number = value.as<float>()) return matches(*number);
  if (const auto* numbers = value.as<Value::Vector>())
    return std::ranges::any_of(*numbers, matches);
  const auto* list = value.as<Value::List>();
  return list != nullptr && std::ranges::any_of(*list, contains_negative_zero);
}

// The put_ functions return false if the value does not fit.
bool put_bytes(base::ByteWriter& out, std::string_view bytes) {
  out.varint(bytes.size() + 1);
  out.raw(bytes);
  return true;
}

template <class T>
bool put_fixed(base::ByteWriter& out, const T* value) {
  return value != nullptr && put_bytes(out, {reinterpret_cast<const char*>(value), sizeof(T)});
}

template <class T>
bool put_number(base::ByteWriter& out, const Value& value, ScalarKind kind) {
  return put_fixed(out, value.as<T>()) ||
         put_fixed(out, columnar::convert_exactly(value, kind).as<T>());
}

bool put_scalar(base::ByteWriter& out, const ParquetColumn& column, const Value& value) {
  if (value.is_null()) {
    out.varint(0);
    return true;
  }
  const ScalarKind kind = column.type.kind;
  switch (kind) {
    case ScalarKind::boolean: return put_fixed(out, value.as<bool>());
    case ScalarKind::i32: return put_number<std::int32_t>(out, value, kind);
    case ScalarKind::u32: return put_number<std::uint32_t>(out, value, kind);
    case ScalarKind::i64: return put_number<std::int64_t>(out, value, kind);
    case ScalarKind::u64: return put_number<std::uint64_t>(out, value, kind);
    case ScalarKind::f32: return put_number<float>(out, value, kind);
    case ScalarKind::f64: return put_number<double>(out, value, kind);
    case ScalarKind::date: {
      const auto* date = value.as<Date>();  // DuckDB reserves two days for infinity
      return date != nullptr && date->days != INT32_MAX && date->days != -INT32_MAX &&
             put_fixed(out, &date->days);
    }
    case ScalarKind::date_time: {
      const auto* instant = value.as<DateTime>();
      std::int64_t microseconds = 0;
      return instant != nullptr && !__builtin_mul_overflow(instant->ms, 1000, &microseconds) &&
             put_fixed(out, &microseconds);
    }
    case ScalarKind::blob: return value.is<Blob>() && put_bytes(out, value.as<Blob>()->bytes);
    case ScalarKind::string:
      if (const auto* text = value.as<std::string>()) return put_bytes(out, *text);
      break;
    case ScalarKind::json: break;
  }
  std::string json;
  if (column.is_extended_json) {
    columnar::append_extended_json(json, value);
  } else {
    columnar::append_plain_json(json, value);
  }
  return put_bytes(out, json);
}

bool put_value(base::ByteWriter& out, const ParquetColumn& column, const Value& value) {
  if (value.is_null() || !is_list_type(column.type)) return put_scalar(out, column, value);
  const auto put_all = [&](const auto* elements) {
    if (elements == nullptr) return false;
    out.varint(elements->size() + 1);
    return std::ranges::all_of(*elements,
                               [&](const Value& each) { return put_scalar(out, column, each); });
  };
  return put_all(value.as<Value::List>()) || put_all(value.as<Value::Vector>());
}

/// Returns false if DuckDB cannot allocate a list.
bool fill_slot(base::ByteReader& in, ScalarKind kind, bool is_list, duckdb_vector vector,
               idx_t index) {
  const std::uint64_t prefix = in.varint();
  if (prefix == 0) {
    api().vector_ensure_validity_writable(vector);
    api().validity_set_row_invalid(api().vector_get_validity(vector), index);
    return true;
  }
  const std::uint64_t size = prefix - 1;
  void* const data = api().vector_get_data(vector);
  if (is_list) {
    const idx_t begin = api().list_vector_get_size(vector);
    if (api().list_vector_reserve(vector, begin + size) != DuckDBSuccess) return false;
    api().list_vector_set_size(vector, begin + size);
    static_cast<duckdb_list_entry*>(data)[index] = {.offset = begin, .length = size};
    duckdb_vector elements = api().list_vector_get_child(vector);
    for (idx_t i = 0; i < size; ++i) fill_slot(in, kind, false, elements, begin + i);
    return true;
  }
  const std::string_view bytes = in.raw(size);
  if (kind == ScalarKind::string || kind == ScalarKind::json || kind == ScalarKind::blob) {
    api().vector_assign_string_element_len(vector, index, bytes.data(), bytes.size());
  } else {
    std::ranges::copy(bytes, static_cast<char*>(data) + (index * size));
  }
  return true;
}

}  // namespace

env::duckdb::LogicalType logical_type_of(const columnar::PropertyType& type) {
  env::duckdb::LogicalType scalar(api().create_logical_type(type_id_of(type.kind)));
  if (!is_list_type(type)) return scalar;
  return env::duckdb::LogicalType(api().create_list_type(scalar.get()));
}

Status RowSpool::add(std::span<const Value> row) {
  BRAID_ASSERT(row.size() == columns_.size());
  for (std::size_t i = 0; i < row.size(); ++i) {
    has_negative_zero_ = has_negative_zero_ || contains_negative_zero(row[i]);
    if (put_value(buffer_, columns_[i], row[i])) continue;
    std::string message = "the Parquet column `" + columns_[i].name + "` of type " +
                          to_string(columns_[i].type) + " cannot hold ";
    columnar::append_json(message, row[i]);
    return Error(ErrorCode::type_error, message + "; use another format")
        .with("field", columns_[i].name);
  }
  ++open_block_.row_count;
  if (open_block_.row_count < api().vector_size() && buffer_.size() < kSpoolBlockBytes)
    return Unit{};
  return flush();
}

Status RowSpool::flush() {
  if (open_block_.row_count == 0) return Unit{};
  BRAID_TRY(file_.append(buffer_.view()));
  open_block_.size_bytes = buffer_.size();
  row_bytes_ = std::max(row_bytes_, open_block_.size_bytes / open_block_.row_count);
  blocks_.push_back(open_block_);
  open_block_ = {.offset = file_.size()};
  buffer_ = {};
  return Unit{};
}

Status RowSpool::read(duckdb_data_chunk chunk) {
  if (next_block_ == blocks_.size()) return Unit{};
  const Block& block = blocks_[next_block_++];
  BRAID_ASSIGN(const std::string bytes, file_.read_at(block.offset, block.size_bytes));
  base::ByteReader in(bytes);
  for (idx_t row = 0; row < block.row_count; ++row) {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const columnar::PropertyType& type = columns_[i].type;
      if (!fill_slot(in, type.kind, is_list_type(type), api().data_chunk_get_vector(chunk, i), row))
        return Error(ErrorCode::resource_limit, "a list does not fit in memory");
    }
  }
  api().data_chunk_set_size(chunk, block.row_count);
  return in.finish("temporary file");
}

}  // namespace braid::tabular::parquet
#endif
