// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/parquet/spark_schema.h"

#include <map>
#include <string>

#include "base/util/utf8.h"
#include "base/value/document.h"
#include "formats/input/document_reader.h"

namespace braid::tabular::parquet {
namespace {

/// Null if there is none.
const Value& spark_member(const Value& type, std::string_view name) {
  static const Value kMissing;
  const auto* const object = type.as<Value::Object>();
  const Value* const member = object != nullptr ? columnar::find_member(*object, name) : nullptr;
  return member != nullptr ? *member : kMissing;
}

void apply_spark_type(const Value& type, arrow::Field& field);

void apply_spark_struct(const Value& type, std::span<arrow::Field> fields) {
  const auto* const members = spark_member(type, "fields").as<Value::List>();
  if (members == nullptr) return;
  std::map<std::string_view, const Value*> types;
  for (const Value& member : *members) {
    if (const auto* const name = spark_member(member, "name").as<std::string>())
      types.emplace(*name, &spark_member(member, "type"));
  }
  for (arrow::Field& field : fields) {
    if (const auto found = types.find(field.name); found != types.end())
      apply_spark_type(*found->second, field);
  }
}

void apply_spark_type(const Value& type, arrow::Field& field) {
  if (field.kind == arrow::Kind::kTimestamp) {
    if (field.zone.empty() && (type == Value("timestamp") || type == Value("timestamp_ltz")))
      field.zone = "UTC";
  } else if (field.kind == arrow::Kind::kStruct) {
    apply_spark_struct(type, field.children);
  } else if (field.kind == arrow::Kind::kList) {
    apply_spark_type(spark_member(type, "elementType"), field.children[0]);
  } else if (field.kind == arrow::Kind::kMap) {
    apply_spark_type(spark_member(type, "valueType"), field.children[0].children[1]);
  }
}

}  // namespace

void apply_spark_schema(std::string_view json, std::span<arrow::Field> fields) {
  if (base::utf8_end(json) != json.size()) return;
  columnar::JsonCursor cursor(json);
  columnar::JsonToken token;
  Value schema;
  if (cursor.value(token) && !load::read_document(cursor, token, schema))
    apply_spark_struct(schema, fields);
}

}  // namespace braid::tabular::parquet
