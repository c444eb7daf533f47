// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/arrow_stream.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "base/value/document_text.h"
#include "base/value/float_list.h"
#include "base/value/value_text.h"

namespace braid::capi {
namespace {

namespace arrow = columnar::arrow;
using columnar::PropertyType;

engine::ColumnTypeChoice choose_type(const Table& table, std::size_t column) {
  engine::ColumnTypeChoice choice(table.declared, column);
  for (const Table::Chunk& chunk : table.chunks) {
    const Table::Part& part = chunk.parts[column];
    if (part.array) choice.add(*part.array, part.type.kind);
    choice.add(part.element);
    for (const Value& value : part.values) choice.add(value);
  }
  return choice;
}

bool has_zoned_time(const Value& value) {
  if (columnar::floats_of(value)) return false;
  const auto* const object = value.as<Value::Object>();
  const Value::List* const items = object != nullptr ? &object->values : value.as<Value::List>();
  if (items == nullptr) return value.tag() == Value::Tag::kTime;
  return std::ranges::any_of(*items, has_zoned_time);
}

bool part_has_zoned_time(const Table::Part& part) {
  return std::ranges::any_of(part.values, has_zoned_time) ||
         std::ranges::any_of(part.members, part_has_zoned_time);
}

/// The JSON of each node or edge, without a Value for it.
Status append_elements(const Table::Part& part, std::size_t rows, arrow::BytesBuilder& out) {
  constexpr std::size_t kLabels = Table::Part::kLabelsMember;
  const Value::Object& common = *part.element.as<Value::Object>();
  std::vector<std::string> heads;
  for (const std::string& name : common.names) {
    columnar::append_json_string(heads.emplace_back(heads.empty() ? "{" : ","), name);
    heads.back() += ':';
  }
  columnar::append_plain_json(heads[kLabels], common.values[kLabels]);
  std::string json;
  for (std::size_t row = 0; row < rows; ++row) {
    if (part.is_null(row)) {
      out.append_null();
      continue;
    }
    json.clear();
    for (std::size_t i = 0; i < heads.size(); ++i) {
      const Table::Part& member = part.members[i];
      if (i == kLabels) json += heads[i];
      if (member.is_null(row)) continue;
      json += heads[i];
      if (member.array && member.type.kind == columnar::ScalarKind::string) {
        columnar::append_json_string(json, member.array->bytes(row));
      } else {
        columnar::append_plain_json(json, member[row]);
      }
    }
    BRAID_TRY(out.append(json += '}'));
  }
  return Unit{};
}

Result<arrow::ArrayPointer> array_of(const Table::Part& part, std::size_t rows,
                                     const PropertyType& type) {
  if (part.array && part.type.kind == type.kind) return part.array;
  const auto builder = arrow::make_builder(engine::arrow_type_of_column(type));
  if (!part.members.empty() && builder->type().id() == arrow::TypeId::utf8) {
    BRAID_TRY(append_elements(part, rows, static_cast<arrow::BytesBuilder&>(*builder)));
    return builder->finish();
  }
  for (const Value& value : part.values) BRAID_TRY(engine::append_cell(*builder, type, value));
  for (std::size_t row = part.values.size(); row < rows; ++row)
    BRAID_TRY(engine::append_cell(*builder, type, part[row]));
  return builder->finish();
}

struct TableStream {
  Status next(ArrowArray& out) {
    out = {};
    if (position == table->chunks.size()) return Unit{};
    const Table::Chunk& chunk = table->chunks[position];
    std::vector<arrow::ArrayPointer> arrays(columns.size());
    for (std::size_t i = 0; i < columns.size(); ++i) {
      BRAID_ASSIGN(arrays[i], array_of(chunk.parts[columns[i]], chunk.rows, types[i]));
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

std::string plain_type_name(const Table& table, std::size_t column) {
  const engine::ColumnTypeChoice choice = choose_type(table, column);
  PropertyType type = choice.type();
  type.nullable = false;
  if (!choice.has_temporal_text() && type.kind != columnar::ScalarKind::json)
    return columnar::to_string(type);
  const bool has_time = std::ranges::any_of(table.chunks, [&](const Table::Chunk& chunk) {
    return part_has_zoned_time(chunk.parts[column]);
  });
  return has_time ? "Time" : "Json";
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
    state->types.push_back(choose_type(*table, column).type());
    state->schema->fields.push_back(
        {table->columns[column], engine::arrow_type_of_column(state->types.back())});
  }
  state->table = std::move(table);
  state->columns = std::move(columns);
  out = {stream_schema, stream_next, stream_error, release_stream, state.release()};
}

}  // namespace braid::capi
