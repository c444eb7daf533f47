// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/values.h"

#include <limits>
#include <optional>
#include <utility>

#include <duckdb/common/operator/cast_operators.hpp>
#include <duckdb/common/type_visitor.hpp>
#include <duckdb/common/vector_operations/unary_executor.hpp>
#include <duckdb/function/cast/cast_function_set.hpp>
#include <duckdb/function/cast_rules.hpp>

#include "base/temporal/iso.h"
#include "base/value/document.h"
#include "base/value/json_reader.h"
#include "base/value/value_text.h"

namespace braid::sql {
namespace {

using columnar::ScalarKind;
using temporal::kMicrosecondNs;
using TypeId = db::LogicalTypeId;

constexpr std::int64_t kInfinity = std::numeric_limits<std::int64_t>::max();
// The range of TIMESTAMP: 290309-12-22 BC to 294247-01-10.
constexpr std::int64_t kTimestampMsMin = -9'223'372'022'400'000;
constexpr std::int64_t kTimestampMsMax = kInfinity / 1000;

bool is_infinite(std::int64_t time) { return time == kInfinity || time == -kInfinity; }

/// If the instant is in the range of TIMESTAMP. Nanoseconds are cut.
std::optional<db::timestamp_t> timestamp_at(const temporal::Moment& moment) {
  const temporal::Wide micros = temporal::floor_div(moment.epoch_ns(), kMicrosecondNs);
  if (micros < kTimestampMsMin * 1000 || micros >= kInfinity) return std::nullopt;
  return db::timestamp_t(static_cast<std::int64_t>(micros));
}

std::optional<db::Value> duration_value(const temporal::Duration& duration) {
  const temporal::Wide micros = duration.time_ns() / kMicrosecondNs;
  if (duration.nanos % kMicrosecondNs != 0 || !temporal::fits_64_bits(micros) ||
      !std::in_range<std::int32_t>(duration.months) || !std::in_range<std::int32_t>(duration.days))
    return std::nullopt;
  return db::Value::INTERVAL(static_cast<std::int32_t>(duration.months),
                             static_cast<std::int32_t>(duration.days),
                             static_cast<std::int64_t>(micros));
}

std::optional<db::Value> moment_value(const temporal::Moment& moment) {
  const bool has_nanos = moment.nanos % kMicrosecondNs != 0;
  const db::dtime_t micros(moment.nanos / kMicrosecondNs);
  switch (moment.kind) {
    case temporal::Kind::date:
      if (!std::in_range<std::int32_t>(moment.days)) return std::nullopt;
      return db::Value::DATE(db::date_t(static_cast<std::int32_t>(moment.days)));
    case temporal::Kind::local_time:
      return has_nanos ? db::Value::TIME_NS(db::dtime_ns_t(moment.nanos)) : db::Value::TIME(micros);
    case temporal::Kind::time:
      if (has_nanos || std::abs(moment.zone.offset) > db::dtime_tz_t::MAX_OFFSET)
        return std::nullopt;
      return db::Value::TIMETZ(db::dtime_tz_t(micros, moment.zone.offset));
    case temporal::Kind::local_date_time:
    case temporal::Kind::date_time: break;
  }
  if (!has_nanos) {
    const auto timestamp = timestamp_at(moment);
    return timestamp ? std::optional(db::Value::TIMESTAMP(*timestamp)) : std::nullopt;
  }
  if (moment.epoch_ns() <= -kInfinity || moment.epoch_ns() >= kInfinity) return std::nullopt;
  return db::Value::TIMESTAMPNS(db::timestamp_ns_t(static_cast<std::int64_t>(moment.epoch_ns())));
}

db::Value temporal_value(Value::Tag tag, const std::string& text) {
  if (tag == Value::Tag::kPoint) return db::Value(text);
  std::optional<db::Value> value;
  if (tag == Value::Tag::kDuration) {
    if (const auto duration = temporal::parse_duration(text)) value = duration_value(*duration);
  } else if (tag < Value::Tag::kDuration) {
    const auto moment = temporal::parse_moment(static_cast<temporal::Kind>(tag), text,
                                               temporal::StatedOffset::trust);
    if (moment) value = moment_value(*moment);
  }
  if (value) return *std::move(value);
  throw db::ConversionException("no SQL type has the range and precision for " + text +
                                "; round it, or pass it as a string");
}

/// DuckDB's notations, and the ISO 8601 text that Braid prints.
std::optional<db::timestamp_t> parse_timestamp(std::string_view text) {
  db::timestamp_t parsed(0);
  if (db::Timestamp::TryConvertTimestamp(text.data(), text.size(), parsed, true) ==
      db::TimestampCastResult::SUCCESS)
    return parsed;
  if (text.find('T') == std::string_view::npos) return std::nullopt;
  const auto moment =
      temporal::parse_moment(temporal::Kind::date_time, text, temporal::StatedOffset::trust);
  return moment ? timestamp_at(*moment) : std::nullopt;
}

template <std::int64_t kUnitMicros>
bool cast_text(db::Vector& texts, db::Vector& times, db::idx_t count, db::CastParameters& how) {
  bool is_complete = true;
  db::UnaryExecutor::ExecuteWithNulls<db::string_t, db::timestamp_t>(
      texts, times, count, [&](db::string_t text, db::ValidityMask& valid, db::idx_t row) {
        const auto time = parse_timestamp({text.GetData(), text.GetSize()});
        if (time && (kUnitMicros == 1 || is_infinite(time->value))) return *time;
        if (time) return db::timestamp_t(db::Timestamp::GetEpochRounded(*time, kUnitMicros));
        db::timestamp_t unused(0);
        db::TryCastErrorMessage::Operation(text, unused, how);  // throws, or notes the cause
        valid.SetInvalid(row);
        is_complete = false;
        return unused;
      });
  return is_complete;
}

/// DuckDB rounds towards 1970, which can move an earlier time into the next millisecond.
bool cast_nanoseconds(db::Vector& nanos, db::Vector& micros, db::idx_t count,
                      db::CastParameters& /*how*/) {
  db::UnaryExecutor::Execute<std::int64_t, std::int64_t>(
      nanos, micros, count, [](std::int64_t time) {
        return is_infinite(time) ? time : temporal::floor_div(time, kMicrosecondNs);
      });
  return true;
}

/// Null unless the type is a list or an array.
const db::LogicalType* element_type(const db::LogicalType& type) {
  if (type.id() == TypeId::LIST) return &db::ListType::GetChildType(type);
  return type.id() == TypeId::ARRAY ? &db::ArrayType::GetChildType(type) : nullptr;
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
  return {is_infinite(units) ? units : temporal::floor_div(units, units_per_ms)};
}

Value parse_json(const std::string& text) {
  Result<Value> parsed = columnar::read_json(text, {columnar::kDocumentDepthMax + 2});
  if (parsed) return *std::move(parsed);
  throw db::ConversionException(
      "a JSON value is nested too deeply, or has NaN or an infinity; cast it to VARCHAR");
}

ScalarKind result_kind(const db::LogicalType& type) {
  if (type.IsJSONType()) return ScalarKind::json;
  switch (type.id()) {
    case TypeId::BOOLEAN: return ScalarKind::boolean;
    case TypeId::TINYINT:
    case TypeId::UTINYINT:
    case TypeId::SMALLINT:
    case TypeId::USMALLINT:
    case TypeId::INTEGER: return ScalarKind::i32;
    case TypeId::UINTEGER: return ScalarKind::u32;
    case TypeId::BIGINT:
    case TypeId::HUGEINT:  // the type of a sum of integers
    case TypeId::UHUGEINT: return ScalarKind::i64;
    case TypeId::UBIGINT: return ScalarKind::u64;
    case TypeId::FLOAT: return ScalarKind::f32;
    case TypeId::DOUBLE:
    case TypeId::DECIMAL: return ScalarKind::f64;
    case TypeId::BLOB: return ScalarKind::blob;
    case TypeId::DATE: return ScalarKind::date;
    case TypeId::TIMESTAMP_SEC:
    case TypeId::TIMESTAMP_MS:
    case TypeId::TIMESTAMP:
    case TypeId::TIMESTAMP_TZ:
    case TypeId::TIMESTAMP_NS: return ScalarKind::date_time;
    case TypeId::LIST:
    case TypeId::ARRAY:
    case TypeId::STRUCT:
    case TypeId::MAP: return ScalarKind::json;
    default: return ScalarKind::string;
  }
}

/// The text of a union or a variant does not say which type it holds.
void check_text_casts_back(const db::Value& value, const std::string& text) {
  const db::LogicalType& type = value.type();
  if (!db::TypeVisitor::Contains(type, TypeId::VARIANT)) {
    if (!db::TypeVisitor::Contains(type, TypeId::UNION)) return;
    db::Value read(text);
    if (read.DefaultTryCastAs(type) && db::Value::NotDistinctFrom(read, value)) return;
  }
  throw db::NotImplementedException("a user table cannot keep this value of the type " +
                                    type.ToString() + "; use JSON or a STRUCT");
}

}  // namespace

bool fits_timestamp(DateTime time) {
  return (time.ms >= kTimestampMsMin && time.ms <= kTimestampMsMax) || is_infinite(time.ms);
}

db::timestamp_t to_timestamp(DateTime time) {
  if (fits_timestamp(time)) return db::timestamp_t(is_infinite(time.ms) ? time.ms : time.ms * 1000);
  throw db::Exception(
      db::ExceptionType::CONVERSION,
      "the DateTime " + columnar::to_text(time) +
          " is outside the range of TIMESTAMP; add ORDER BY, or read it with Cypher",
      {{kFarTime, "true"}});
}

db::Value to_duckdb(const Value& scalar) {
  if (const auto* const v = scalar.as<bool>()) return db::Value::BOOLEAN(*v);
  if (const auto* const v = scalar.as<std::int32_t>()) return db::Value::INTEGER(*v);
  if (const auto* const v = scalar.as<std::uint32_t>()) return db::Value::UINTEGER(*v);
  if (const auto* const v = scalar.as<std::int64_t>()) return db::Value::BIGINT(*v);
  if (const auto* const v = scalar.as<std::uint64_t>()) return db::Value::UBIGINT(*v);
  if (const auto* const v = scalar.as<float>()) return db::Value::FLOAT(*v);
  if (const auto* const v = scalar.as<double>()) return db::Value::DOUBLE(*v);
  if (const auto* const v = scalar.as<std::string>())
    return scalar.tag() == Value::Tag::kNone ? db::Value(*v) : temporal_value(scalar.tag(), *v);
  if (const auto* const v = scalar.as<Blob>()) return db::Value::BLOB_RAW(v->bytes);
  if (const auto* const v = scalar.as<Date>()) return db::Value::DATE(db::date_t(v->days));
  if (const auto* const v = scalar.as<DateTime>())
    return fits_timestamp(*v) ? db::Value::TIMESTAMP(to_timestamp(*v))
                              : db::Value::TIMESTAMPMS(db::timestamp_ms_t(v->ms));
  if (scalar.is_null()) return db::Value(db::LogicalType::SQLNULL);
  throw db::ConversionException("a list or map does not fit its column");
}

db::Value to_cell(const Value& value, const db::LogicalType& column) {
  if (value.is<DateTime>() && column.id() == TypeId::TIMESTAMP)
    return db::Value::TIMESTAMP(to_timestamp(*value.as<DateTime>()));
  const db::LogicalType* const element = element_type(column);
  if (element == nullptr || value.is_null()) return to_duckdb(value);
  const auto& numbers = value_as<Value::Vector>(value);
  db::vector<db::Value> elements(numbers.begin(), numbers.end());
  for (const Value& each : value_as<Value::List>(value))
    elements.push_back(to_cell(each, *element));
  return db::Value::LIST(*element, std::move(elements));
}

Value to_stored(const db::Value& value) {
  Value stored = convert_exactly(value, to_stored);
  if (stored.is<std::string>() && value.type().IsNested())
    check_text_casts_back(value, *stored.as<std::string>());
  return stored;
}

Value to_result(const db::Value& value) {
  if (value.IsNull()) return {};
  if (value.type().IsJSONType()) return parse_json(db::StringValue::Get(value));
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

Message describe_result(const db::LogicalType& type) {
  const db::LogicalType* const element = element_type(type);
  const ScalarKind kind = result_kind(element == nullptr ? type : *element);
  const bool is_list = element != nullptr && kind != ScalarKind::json;
  const auto shape = is_list ? columnar::Shape::list : columnar::Shape::scalar;
  return make_fields(
      {{"kind", static_cast<std::uint64_t>(kind)}, {"shape", static_cast<std::uint64_t>(shape)}});
}

void register_timestamp_casts(db::ClientContext& context) {
  db::CastFunctionSet& casts = db::CastFunctionSet::Get(context);
  const auto add = [&](TypeId from, TypeId to, db::cast_function_t cast) {
    casts.RegisterCastFunction(from, to, db::BoundCastInfo(cast),
                               db::CastRules::ImplicitCast(from, to));
  };
  add(TypeId::VARCHAR, TypeId::TIMESTAMP, cast_text<1>);
  add(TypeId::VARCHAR, TypeId::TIMESTAMP_MS, cast_text<1000>);
  add(TypeId::VARCHAR, TypeId::TIMESTAMP_SEC, cast_text<1'000'000>);
  add(TypeId::TIMESTAMP_NS, TypeId::TIMESTAMP, cast_nanoseconds);
}

}  // namespace braid::sql
