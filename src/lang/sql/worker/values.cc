// SPDX-License-Identifier: Apache-2.0
#include "lang/sql/worker/values.h"

#include <optional>

namespace braid::sql {
namespace {

using TypeId = db::LogicalTypeId;

db::Value list_of(db::vector<db::Value> elements) {
  db::LogicalType type = db::LogicalType::SQLNULL;
  for (const db::Value& each : elements)
    type = db::LogicalType::ForceMaxLogicalType(type, each.type());
  return db::Value::LIST(type, std::move(elements));
}

Value convert_all(const db::vector<db::Value>& elements, Value (*convert)(const db::Value&)) {
  Value::List list;
  for (const db::Value& each : elements) list.push_back(convert(each));
  return list;
}

Value convert_exactly(const db::Value& value, Value (*convert_element)(const db::Value&)) {
  if (value.IsNull()) return {};
  switch (value.type().id()) {
    case TypeId::BOOLEAN: return value.GetValue<bool>();
    case TypeId::TINYINT:
    case TypeId::UTINYINT:
    case TypeId::SMALLINT:
    case TypeId::USMALLINT:
    case TypeId::INTEGER: return value.GetValue<std::int32_t>();
    case TypeId::UINTEGER: return value.GetValue<std::uint32_t>();
    case TypeId::BIGINT: return value.GetValue<std::int64_t>();
    case TypeId::UBIGINT: return value.GetValue<std::uint64_t>();
    case TypeId::FLOAT: return value.GetValue<float>();
    case TypeId::DOUBLE: return value.GetValue<double>();
    case TypeId::VARCHAR: return db::StringValue::Get(value);
    case TypeId::BLOB: return Blob{db::StringValue::Get(value)};
    case TypeId::DATE: return Date{value.GetValueUnsafe<std::int32_t>()};
    case TypeId::TIMESTAMP_MS: return DateTime{value.GetValueUnsafe<std::int64_t>()};
    case TypeId::LIST: return convert_all(db::ListValue::GetChildren(value), convert_element);
    case TypeId::ARRAY: return convert_all(db::ArrayValue::GetChildren(value), convert_element);
    default: return value.ToString();
  }
}

DateTime whole_milliseconds(const db::Value& time, std::int64_t units_per_ms) {
  const auto units = time.GetValueUnsafe<std::int64_t>();
  return {units / units_per_ms - (units % units_per_ms < 0 ? 1 : 0)};
}

}  // namespace

db::Value to_duckdb(const Value& value) {
  if (const auto* const v = value.as<bool>()) return db::Value::BOOLEAN(*v);
  if (const auto* const v = value.as<std::int32_t>()) return db::Value::INTEGER(*v);
  if (const auto* const v = value.as<std::uint32_t>()) return db::Value::UINTEGER(*v);
  if (const auto* const v = value.as<std::int64_t>()) return db::Value::BIGINT(*v);
  if (const auto* const v = value.as<std::uint64_t>()) return db::Value::UBIGINT(*v);
  if (const auto* const v = value.as<float>()) return db::Value::FLOAT(*v);
  if (const auto* const v = value.as<double>()) return db::Value::DOUBLE(*v);
  if (const auto* const v = value.as<std::string>()) return {*v};
  if (const auto* const v = value.as<Blob>()) return db::Value::BLOB_RAW(v->bytes);
  if (const auto* const v = value.as<Date>()) return db::Value::DATE(db::date_t(v->days));
  if (const auto* const v = value.as<DateTime>())
    return db::Value::TIMESTAMPMS(db::timestamp_ms_t(v->ms));
  if (const auto* const v = value.as<Value::Vector>()) return list_of({v->begin(), v->end()});
  if (const auto* const v = value.as<Value::List>()) {
    db::vector<db::Value> elements;
    for (const Value& each : *v) elements.push_back(to_duckdb(each));
    return list_of(std::move(elements));
  }
  if (const auto* const v = value.as<Value::Object>()) {
    if (v->names.empty()) return db::Value("{}").DefaultCastAs(db::LogicalType::JSON());
    db::child_list_t<db::Value> members;
    for (std::size_t i = 0; i < v->names.size(); ++i)
      members.emplace_back(v->names[i], to_duckdb(v->values[i]));
    return db::Value::STRUCT(std::move(members));
  }
  return db::Value(db::LogicalType::SQLNULL);
}

Value to_stored(const db::Value& value) { return convert_exactly(value, to_stored); }

Value to_result(const db::Value& value) {
  if (value.IsNull()) return {};
  Value::Object object;
  switch (value.type().id()) {
    case TypeId::HUGEINT:
    case TypeId::UHUGEINT:
      for (const TypeId type : {TypeId::BIGINT, TypeId::UBIGINT}) {
        if (db::Value narrow = value; narrow.DefaultTryCastAs(type)) return to_stored(narrow);
      }
      return value.GetValue<double>();
    case TypeId::DECIMAL: return value.GetValue<double>();
    case TypeId::TIMESTAMP_SEC: return to_result(value.DefaultCastAs(TypeId::TIMESTAMP));
    case TypeId::TIMESTAMP:
    case TypeId::TIMESTAMP_TZ: return whole_milliseconds(value, 1000);
    case TypeId::TIMESTAMP_NS: return whole_milliseconds(value, 1'000'000);
    case TypeId::STRUCT:
      if (db::StructType::IsUnnamed(value.type()))
        return convert_all(db::StructValue::GetChildren(value), to_result);
      for (const db::Value& member : db::StructValue::GetChildren(value))
        set_field(object, db::StructType::GetChildName(value.type(), object.names.size()),
                  to_result(member));
      return object;
    case TypeId::MAP:
      for (const db::Value& entry : db::MapValue::GetChildren(value)) {
        const auto& pair = db::StructValue::GetChildren(entry);
        set_field(object, pair[0].ToString(), to_result(pair[1]));
      }
      return object;
    default: return convert_exactly(value, to_result);
  }
}

}  // namespace braid::sql
