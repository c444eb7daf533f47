// SPDX-License-Identifier: Apache-2.0
#include "capi/arrow_stream.h"

#include <algorithm>
#include <bit>
#include <cerrno>
#include <utility>

#include "columnar/arrow/property_column.h"
#include "columnar/document_text.h"
#include "columnar/value_text.h"

namespace braid::capi {
namespace {

namespace arrow = columnar::arrow;
using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

/// Finds the narrowest type that holds all values of a column exactly.
class TypeInference {
 public:
  TypeInference(const Table& table, std::size_t column) {
    if (!table.declared.empty()) declared_ = table.declared[column];
    if (declared_) return;
    for (const Table::Chunk& chunk : table.chunks) {
      const Table::Part& part = chunk.parts[column];
      if (part.array) add_kind(part.type.kind);
      has_scalars_ = has_scalars_ || part.array;
      for (const Value& value : part.values) add_cell(value);
    }
    if (kinds_ == bit(ScalarKind::i64)) return;
    for (const Table::Chunk& chunk : table.chunks) {
      const Table::Part& part = chunk.parts[column];
      if (!part.array || part.type.kind != ScalarKind::i64) continue;
      for (const std::int64_t number : part.array->values<std::int64_t>()) add_integer(number);
    }
  }

  PropertyType type() const {
    if (declared_) return *declared_;
    PropertyType out;
    out.kind = has_lists_ && has_scalars_ ? ScalarKind::json : kind();
    if (has_lists_ && out.kind != ScalarKind::json) out.shape = Shape::list;
    return out;
  }
  bool has_temporal_text() const { return (kinds_ & kTemporalText) != 0; }

 private:
  static constexpr unsigned kTemporalText = 1;  // no ScalarKind is 0
  static constexpr unsigned bit(ScalarKind kind) { return 1U << static_cast<unsigned>(kind); }

  ScalarKind kind() const {
    using enum ScalarKind;
    if (kinds_ == 0) return string;
    if (has_temporal_text())
      return (kinds_ & ~(kTemporalText | bit(date) | bit(date_time))) == 0 ? string : json;
    if (std::has_single_bit(kinds_)) return static_cast<ScalarKind>(std::countr_zero(kinds_));
    if (kinds_ == (bit(i64) | bit(u64)) && min_ >= 0) return u64;
    constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
    return kinds_ == (bit(i64) | bit(f64)) && min_ >= -kExactMax && max_ <= kExactMax ? f64 : json;
  }
  void add_kind(ScalarKind each) { kinds_ |= bit(each); }
  void add_integer(std::int64_t number) {
    min_ = std::min(min_, number);
    max_ = std::max(max_, number);
  }
  void add_scalar(const Value& value) {
    using enum ScalarKind;
    // In the order of Value::Variant.
    constexpr ScalarKind kKinds[] = {json,   boolean, i32,  i64,       u32,  u64,  f32, f64,
                                     string, blob,    date, date_time, json, json, json};
    static_assert(std::size(kKinds) == std::variant_size_v<Value::Variant>);
    if (value.is_null()) return;
    if (const auto* number = value.as<std::int64_t>()) add_integer(*number);
    const bool is_temporal = value.is<std::string>() && value.tag() != Value::Tag::kNone;
    kinds_ |= is_temporal ? kTemporalText : bit(kKinds[value.variant().index()]);
  }
  void add_cell(const Value& value) {
    if (const auto* list = value.as<Value::List>()) {
      has_lists_ = true;
      for (const Value& element : *list) add_scalar(element);
    } else if (value.is<Value::Vector>()) {
      has_lists_ = true;
      add_kind(ScalarKind::f32);
    } else if (!value.is_null()) {
      has_scalars_ = true;
      add_scalar(value);
    }
  }

  std::optional<PropertyType> declared_;
  unsigned kinds_ = 0;
  bool has_lists_ = false;
  bool has_scalars_ = false;
  std::int64_t min_ = 0;
  std::int64_t max_ = 0;
};

PropertyType scalar_type(ScalarKind kind) {
  PropertyType type;
  type.kind = kind == ScalarKind::json ? ScalarKind::string : kind;
  return type;
}

arrow::DataType arrow_type(const PropertyType& type) {
  if (type.shape == Shape::vector) return arrow::data_type_of(type);
  const arrow::DataType scalar = arrow::data_type_of(scalar_type(type.kind));
  const bool is_list = type.shape == Shape::list && type.kind != ScalarKind::json;
  return is_list ? arrow::DataType::list({"item", scalar}) : scalar;
}

Status append_scalar(arrow::ArrayBuilder& builder, ScalarKind kind, const Value& value) {
  const PropertyType type = scalar_type(kind);
  const auto* const integer = value.as<std::int64_t>();
  if (value.is_null()) return arrow::append_value(builder, type, value);
  if (kind == ScalarKind::json) {
    std::string text;
    columnar::append_plain_json(text, value);
    return arrow::append_value(builder, type, std::move(text));
  }
  if (kind == ScalarKind::string) return arrow::append_value(builder, type, text_of(value));
  if (integer != nullptr && kind == ScalarKind::f64)
    return arrow::append_value(builder, type, static_cast<double>(*integer));
  if (integer != nullptr && kind == ScalarKind::u64)
    return arrow::append_value(builder, type, static_cast<std::uint64_t>(*integer));
  return arrow::append_value(builder, type, value);
}

template <class List>
Status append_list(arrow::ArrayBuilder& builder, ScalarKind kind, const List& list) {
  auto& lists = static_cast<arrow::ListBuilder&>(builder);
  for (const auto& element : list) BRAID_TRY(append_scalar(lists.element(), kind, element));
  return lists.close();
}

Status append_cell(arrow::ArrayBuilder& builder, const PropertyType& type, const Value& value) {
  if (value.is_null() || type.shape == Shape::vector)
    return arrow::append_value(builder, type, value);
  if (builder.type().id() != arrow::TypeId::list) return append_scalar(builder, type.kind, value);
  if (const auto* list = value.as<Value::List>()) return append_list(builder, type.kind, *list);
  return append_list(builder, type.kind, *value.as<Value::Vector>());
}

Result<arrow::ArrayPointer> array_of(const Table::Part& part, const PropertyType& type) {
  if (part.array && part.type.kind == type.kind) return part.array;
  const auto builder = arrow::make_builder(arrow_type(type));
  for (const Value& value : part.values) BRAID_TRY(append_cell(*builder, type, value));
  for (std::size_t row = 0; part.array && row < part.array->length(); ++row)
    BRAID_TRY(append_cell(*builder, type, part[row]));
  return builder->finish();
}

struct TableStream {
  Status next(ArrowArray& out) {
    out = {};
    if (position == table->chunks.size()) return Unit{};
    const Table::Chunk& chunk = table->chunks[position];
    std::vector<arrow::ArrayPointer> arrays(columns.size());
    for (std::size_t i = 0; i < columns.size(); ++i) {
      BRAID_ASSIGN(arrays[i], array_of(chunk.parts[columns[i]], types[i]));
    }
    BRAID_ASSIGN(const auto batch, arrow::RecordBatch::make(schema, chunk.rows, std::move(arrays)));
    arrow::export_batch(batch, out);
    ++position;
    return Unit{};
  }

  std::shared_ptr<const Table> table;
  std::vector<std::size_t> columns;
  std::vector<PropertyType> types;
  std::shared_ptr<arrow::Schema> schema = std::make_shared<arrow::Schema>();
  std::size_t position = 0;
  std::string error;
};

TableStream& state_of(ArrowArrayStream* stream) {
  return *static_cast<TableStream*>(stream->private_data);
}

int stream_schema(ArrowArrayStream* stream, ArrowSchema* out) try {
  arrow::export_schema(*state_of(stream).schema, *out);
  return 0;
} catch (const std::exception&) {
  return ENOMEM;
}

int stream_next(ArrowArrayStream* stream, ArrowArray* out) try {
  const Status done = state_of(stream).next(*out);
  if (done) return 0;
  state_of(stream).error = done.error().message();
  return EINVAL;
} catch (const std::exception&) {
  return ENOMEM;
}

const char* stream_error(ArrowArrayStream* stream) { return state_of(stream).error.c_str(); }

void release_stream(ArrowArrayStream* stream) {
  const std::unique_ptr<TableStream> owned(&state_of(stream));
  stream->release = nullptr;
}

}  // namespace

bool is_arrow_scalar(const Table& table, std::size_t column) {
  const TypeInference inference(table, column);
  const PropertyType type = inference.type();
  return type.kind != ScalarKind::json && type.shape != Shape::list &&
         type.shape != Shape::vector && !inference.has_temporal_text();
}

std::string text_of(const Value& value) {
  if (const auto* text = value.as<std::string>()) return *text;
  if (const auto* date = value.as<Date>()) return columnar::to_text(*date);
  if (const auto* instant = value.as<DateTime>()) return columnar::to_text(*instant);
  std::string json;
  columnar::append_plain_json(json, value);
  return json;
}

void export_stream(std::shared_ptr<const Table> table, std::vector<std::size_t> columns,
                   ArrowArrayStream& out) {
  auto state = std::make_unique<TableStream>();
  for (const std::size_t column : columns) {
    state->types.push_back(TypeInference(*table, column).type());
    state->schema->fields.push_back({table->columns[column], arrow_type(state->types.back())});
  }
  state->table = std::move(table);
  state->columns = std::move(columns);
  out = {stream_schema, stream_next, stream_error, release_stream, state.release()};
}

}  // namespace braid::capi
