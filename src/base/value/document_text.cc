// SPDX-License-Identifier: Apache-2.0
#include "base/value/document_text.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <utility>

#include "base/temporal/iso.h"
#include "base/temporal/text.h"
#include "base/value/base64.h"
#include "base/value/point.h"
#include "base/value/value_text.h"

namespace braid::columnar {
namespace {

constexpr std::string_view kObjectKey = "$object";
constexpr std::string_view kFloatKey = "$float";
constexpr std::string_view kBlobKey = "$base64";
constexpr std::string_view kPointKey = "$point";
/// The index of a temporal type's key is its Value::Tag.
constexpr std::array<std::string_view, 9> kReservedKeys = {
    kObjectKey,  "$date",     "$localtime", "$time", "$localdatetime",
    "$datetime", "$duration", kFloatKey,    kBlobKey};

bool has_reserved_form(const Value::Object& object) {
  if (object.names.size() != 1) return false;
  if (object.names.front() == kPointKey) {
    // Exports from before points existed do not wrap ordinary objects with this key.
    const auto* text = object.values.front().as<std::string>();
    return text != nullptr && text->starts_with(kPointPrefix);
  }
  return std::ranges::count(kReservedKeys, object.names.front()) > 0;
}

/// Empty unless the value is a scalar that JSON lacks.
std::string_view reserved_key_of(const Value& value) {
  if (const auto* real = value.as<double>()) return std::isfinite(*real) ? "" : kFloatKey;
  if (value.is<Blob>()) return kBlobKey;
  Value::Tag tag = value.tag();
  if (tag == Value::Tag::kPoint) return kPointKey;
  if (value.is<Date>()) tag = Value::Tag::kDate;
  if (value.is<DateTime>()) tag = Value::Tag::kZonedDateTime;
  if (tag == Value::Tag::kNone || tag > Value::Tag::kDuration) return {};
  return kReservedKeys[static_cast<std::size_t>(tag)];
}

const Value::List* children_of(const Value& value) {
  const auto* object = value.as<Value::Object>();
  return object != nullptr ? &object->values : value.as<Value::List>();
}

void append_document(std::string& out, const Value& value, bool is_extended) {
  const auto* object = value.as<Value::Object>();
  std::string_view wrapper;
  if (is_extended)
    wrapper = object != nullptr && has_reserved_form(*object) ? kObjectKey : reserved_key_of(value);
  if (!wrapper.empty()) out.append("{\"").append(wrapper).append("\":");
  const auto append_child = is_extended ? append_extended_json : append_plain_json;
  if (object != nullptr) {
    append_json_object(out, object->names, object->values, append_child);
  } else if (const auto* list = value.as<Value::List>()) {
    append_json_array(out, *list, append_child);
  } else {
    const std::size_t begin = out.size();
    append_json(out, value);
    if (value.is<double>() && out.find_first_of(".e\"", begin) == std::string::npos) out += ".0";
  }
  if (!wrapper.empty()) out += '}';
}

Result<Value> unwrap_scalar(std::string_view key, const std::string& text) {
  if (key == kPointKey) return canonical_temporal(Value::Tag::kPoint, text);
  if (key == kBlobKey) {
    auto bytes = parse_base64(text);
    if (!bytes) return Error(ErrorCode::type_error, "expected base 64 with padding");
    return Value(Blob{*std::move(bytes)});
  }
  if (key == kFloatKey) {
    if (text == "NaN") return Value(std::numeric_limits<double>::quiet_NaN());
    if (text == "Infinity") return Value(std::numeric_limits<double>::infinity());
    if (text == "-Infinity") return Value(-std::numeric_limits<double>::infinity());
    return Error(ErrorCode::type_error, R"(expected "NaN", "Infinity" or "-Infinity")");
  }
  const auto tag =
      static_cast<Value::Tag>(std::ranges::find(kReservedKeys, key) - kReservedKeys.begin());
  return canonical_temporal(tag, text);
}

Result<Value> unwrap_children(const Value& container) {
  Value::List children;
  for (const Value& child : *children_of(container)) {
    BRAID_ASSIGN(children.emplace_back(), from_extended_json(child));
  }
  const auto* object = container.as<Value::Object>();
  if (object == nullptr) return Value(std::move(children));
  return Value(Value::Object{object->names, std::move(children)});
}

}  // namespace

const Value* find_non_json(const Value& document) {
  const Value::List* children = children_of(document);
  if (children == nullptr) return reserved_key_of(document).empty() ? nullptr : &document;
  for (const Value& child : *children) {
    if (const Value* found = find_non_json(child)) return found;
  }
  return nullptr;
}

void append_plain_json(std::string& out, const Value& document) {
  append_document(out, document, false);
}

void append_extended_json(std::string& out, const Value& document) {
  append_document(out, document, true);
}

Result<Value> from_extended_json(const Value& document) {
  if (children_of(document) == nullptr) return document;
  const auto* object = document.as<Value::Object>();
  if (object == nullptr || !has_reserved_form(*object)) return unwrap_children(document);
  const std::string& key = object->names.front();
  const Value& content = object->values.front();
  if (key == kObjectKey) {
    if (content.is<Value::Object>()) return unwrap_children(content);
    return Error(ErrorCode::type_error, key + ": expected an object");
  }
  const auto* text = content.as<std::string>();
  if (text == nullptr) return Error(ErrorCode::type_error, key + ": expected a string");
  Result<Value> value = unwrap_scalar(key, *text);
  if (!value) return value.error().prefixed(key);
  return value;
}

Result<Value> canonical_temporal(Value::Tag tag, std::string_view text) {
  if (tag == Value::Tag::kPoint) {
    BRAID_ASSIGN(const PointValue point, parse_point(text));
    return make_point(point);
  }
  if (tag != Value::Tag::kDate && tag != Value::Tag::kZonedDateTime) {
    Result<std::string> canonical = temporal::canonical_text(static_cast<std::uint8_t>(tag), text);
    if (!canonical) return Error(ErrorCode::type_error, canonical.error().message());
    return Value::tagged(tag, *std::move(canonical));
  }
  const auto moment =
      temporal::parse_moment(static_cast<temporal::Kind>(tag), text, temporal::StatedOffset::trust);
  if (!moment) return Error(ErrorCode::type_error, moment.error().message());
  if (tag == Value::Tag::kZonedDateTime) {
    if (const auto ms = temporal::exact_epoch_ms(*moment)) return Value(DateTime{*ms});
  } else if (std::in_range<std::int32_t>(moment->days)) {
    return Value(Date{static_cast<std::int32_t>(moment->days)});
  }
  return Value::tagged(tag, temporal::to_text(*moment));
}

}  // namespace braid::columnar
