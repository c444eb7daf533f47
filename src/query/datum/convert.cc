// SPDX-License-Identifier: Apache-2.0
#include "query/datum/convert.h"

#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/temporal/iso.h"
#include "base/util/utf8.h"
#include "query/datum/budget.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"

namespace braid::datum {
namespace {

Status check_utf8(std::string_view text) {
  if (base::utf8_end(text) == text.size()) return Unit{};
  return Error(ErrorCode::bad_request, "a string is not valid UTF-8; pass binary data as a Blob");
}

Result<Datum> import_text(const std::string& text, Type type) {
  if (text.size() > kDatumBytesMax) {
    return Error(ErrorCode::resource_limit, "a string is larger than 1 GiB; split it")
        .with("resource", "query_value_bytes")
        .with("limit", kDatumBytesMax);
  }
  if (type == Type::string) BRAID_TRY(check_utf8(text));
  return Datum::string(text, type);
}

Result<Datum> import_temporal(const Value& value) {
  const auto* text = value.as<std::string>();
  if (text == nullptr)
    return Error(ErrorCode::bad_request, "a value with a temporal tag must hold ISO 8601 text");
  auto parsed = value.tag() == Value::Tag::kDuration
                    ? from_temporal(temporal::parse_duration(*text))
                    : from_temporal(parse_moment(static_cast<temporal::Kind>(value.tag()), *text,
                                                 temporal::StatedOffset::trust));
  if (!parsed) return Error(ErrorCode::bad_request, parsed.error().message());
  return parsed;
}

Result<Datum> import_value(const Value& value, F32As how, std::uint32_t depth);

Result<Datum> import_object(const Value::Object& object, F32As how, std::uint32_t depth) {
  if (object.names.size() != object.values.size()) {
    return Error(ErrorCode::bad_request, "an Object must have as many names as values");
  }
  Datum::Map entries;
  entries.reserve(object.names.size());
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    BRAID_TRY(check_utf8(object.names[i]));
    BRAID_ASSIGN(Datum member, import_value(object.values[i], how, depth + 1));
    entries.emplace_back(object.names[i], std::move(member));
  }
  return Datum::map(std::move(entries));
}

Result<Datum> import_value(const Value& value, F32As how, std::uint32_t depth) {
  if (depth > kDatumDepthMax) {
    return Error(ErrorCode::resource_limit, "lists and maps are nested too deeply; flatten them")
        .with("resource", "query_value_depth")
        .with("limit", kDatumDepthMax);
  }
  if (value.tag() != Value::Tag::kNone && value.tag() <= Value::Tag::kDuration)
    return import_temporal(value);
  if (value.tag() == Value::Tag::kPoint) {
    if (const std::optional<PointValue> point = as_point(value)) return from_point(*point);
    return Error(ErrorCode::bad_request, "a point is malformed; create it with make_point()");
  }
  if (value.is_null()) return Datum();
  if (const auto* held = value.as<std::int64_t>()) return Datum::integer(*held);
  if (const auto* held = value.as<std::string>()) return import_text(*held, Type::string);
  if (const auto* held = value.as<double>()) return Datum::real(*held);
  if (const auto* held = value.as<bool>()) return Datum::boolean(*held);
  if (const auto* held = value.as<std::int32_t>()) return Datum::integer(*held);
  if (const auto* held = value.as<std::uint32_t>()) return Datum::integer(*held);
  if (const auto* held = value.as<std::uint64_t>()) return Datum::natural(*held);
  if (const auto* held = value.as<float>()) return Datum::real(widen(*held, how));
  if (const auto* held = value.as<Blob>()) return import_text(held->bytes, Type::bytes);
  if (const auto* held = value.as<Date>()) return Datum::packed(Type::date, held->days);
  if (const auto* held = value.as<DateTime>()) return Datum::packed(Type::date_time, held->ms);
  if (const auto* held = value.as<Value::Object>()) return import_object(*held, how, depth);
  if (const auto* vector = value.as<Value::Vector>())
    return import_value(columnar::float_list(columnar::FloatSpan(std::span(*vector))), how, depth);
  if (columnar::floats_of(value) && depth < kDatumDepthMax) return Datum::floats(value);
  Datum::List elements;
  if (const auto* list = value.as<Value::List>()) {
    elements.reserve(list->size());
    for (const Value& element : *list) {
      BRAID_ASSIGN(elements.emplace_back(), import_value(element, how, depth + 1));
    }
  }
  return Datum::list(std::move(elements));
}

Value export_temporal(const Datum& value) {
  if (value.is(Type::date) && std::in_range<std::int32_t>(value.bits()))
    return Date{static_cast<std::int32_t>(value.bits())};
  if (value.is(Type::date_time) && value.is_packed()) return DateTime{value.bits()};
  const int tag = static_cast<int>(value.type()) - static_cast<int>(Type::date) + 1;
  return Value::tagged(static_cast<Value::Tag>(tag), temporal_text(value));
}

Result<Value> export_elements(std::span<const Datum> elements, std::size_t first, std::size_t step,
                              const ElementReader& read_element) {
  Value::List list;
  list.reserve(elements.size() / step);
  for (std::size_t i = first; i < elements.size(); i += step) {
    BRAID_ASSIGN(Value element, to_value(elements[i], read_element));
    list.push_back(std::move(element));
  }
  return columnar::list_value(std::move(list));
}

}  // namespace

double widen(float value, F32As how) {
  double wide = value;
  if (how == F32As::exact || !std::isfinite(value)) return wide;
  std::array<char, 32> text{};
  const char* end = std::to_chars(text.data(), text.data() + text.size(), value).ptr;
  std::from_chars(text.data(), end, wide);
  return wide;
}

Result<Datum> from_value(const Value& value, F32As how) { return import_value(value, how, 0); }

Result<Value> to_value(const Datum& value, const ElementReader& read_element) {
  switch (value.type()) {
    case Type::null: return Value();
    case Type::boolean: return Value(value.is_true());
    case Type::integer: return Value(value.bits());
    case Type::natural: return Value(static_cast<std::uint64_t>(value.bits()));
    case Type::real: return Value(value.as_real());
    case Type::string: return Value(std::string(value.text()));
    case Type::bytes: return Value(Blob{std::string(value.text())});
    case Type::list:
      if (const auto floats = value.as_floats()) return columnar::float_list(*floats);
      return export_elements(value.elements(), 0, 1, read_element);
    case Type::node:
    case Type::edge: return read_element(value);
    case Type::map: {
      Value::Object object;
      for (const auto& [key, member] : value.entries()) {
        object.names.push_back(key);
        BRAID_ASSIGN(object.values.emplace_back(), to_value(member, read_element));
      }
      return Value(std::move(object));
    }
    case Type::path: {
      Value::Object path{{"nodes", "edges"}, Value::List(2)};
      BRAID_ASSIGN(path.values[0], export_elements(value.elements(), 0, 2, read_element));
      BRAID_ASSIGN(path.values[1], export_elements(value.elements(), 1, 2, read_element));
      return Value::tagged(Value::Tag::kPath, std::move(path));
    }
    case Type::point: return make_point(point_of(value));
    default: return export_temporal(value);
  }
}

}  // namespace braid::datum
