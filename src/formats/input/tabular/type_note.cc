// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/type_note.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/value/base64.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "formats/input/document_reader.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/python_literal.h"

namespace braid::tabular {
namespace {

/// Files that users keep have these names.
constexpr std::pair<std::string_view, Value::Tag> kNotedTags[] = {
    {"date", Value::Tag::kDate},
    {"localtime", Value::Tag::kLocalTime},
    {"time", Value::Tag::kTime},
    {"localdatetime", Value::Tag::kLocalDateTime},
    {"datetime", Value::Tag::kZonedDateTime},
    {"duration", Value::Tag::kDuration},
    {"point", Value::Tag::kPoint}};
/// The zone follows.
constexpr std::string_view kZonedNote = "datetime ";

std::string scalar_note_of(const Value& value) {
  if (value.tag() == Value::Tag::kZonedDateTime) {
    const std::string_view text = *value.as<std::string>();
    const std::string_view zone = text.ends_with(']')
                                      ? base::trim(text.substr(text.find('[')), "[]")
                                      : text.substr(text.find_last_of("+-Z"));
    if (zone != "Z") return std::string(kZonedNote).append(zone);
  }
  for (const auto& [name, tag] : kNotedTags) {
    if (value.tag() == tag) return std::string(name);
  }
  if (value.is<std::string>()) return "string";
  if (value.is<bool>()) return "boolean";
  if (value.is<double>()) return "float";
  if (value.is<Date>()) return "date";
  if (value.is<DateTime>()) return "datetime";
  return value.is<Blob>() ? "bytes" : "integer";
}

// These return null if the text does not fit the note.

Value noted_or_null(Result<Value> value) { return value ? *std::move(value) : Value(); }

Value noted_document(std::string_view text) {
  columnar::JsonCursor cursor(text);
  columnar::JsonToken token;
  Value document;
  if (!cursor.value(token) || load::read_document(cursor, token, document) ||
      cursor.position() != text.size())
    return {};
  return noted_or_null(columnar::from_extended_json(document));
}

Value noted_integer(std::string_view text) {
  if (const auto number = base::parse_number<std::int64_t>(text)) return *number;
  if (const auto number = base::parse_number<std::uint64_t>(text)) return *number;
  const auto real = base::parse_number<double>(text);
  if (!real || std::trunc(*real) != *real || std::abs(*real) > 0x1p53) return {};
  return static_cast<std::int64_t>(*real);
}

/// The export has converted the time to UTC. An empty zone gives a local time.
Value noted_instant(std::string_view text, std::string_view zone_name) {
  const auto instant =
      temporal::parse_moment(temporal::Kind::date_time, text, temporal::StatedOffset::trust);
  if (!instant) return {};
  if (zone_name.empty()) {
    return Value::tagged(
        Value::Tag::kLocalDateTime,
        temporal::to_text(temporal::project(*instant, temporal::Kind::local_date_time)));
  }
  const auto zone = temporal::parse_zone(zone_name);
  if (!zone) return {};
  const auto shown = temporal::at_instant(instant->epoch_ns(), *zone);
  if (!shown) return {};
  return noted_or_null(
      columnar::canonical_temporal(Value::Tag::kZonedDateTime, temporal::to_text(*shown)));
}

Value noted_scalar(std::string_view text, const Value& note_value) {
  constexpr std::string_view kBlobPrefix = "base64:";
  if (!note_value.is<std::string>()) return {};
  const std::string_view note = *note_value.as<std::string>();
  if (note == "string") return std::string(text);
  if (note == kJsonNote) return noted_document(text);
  if (note == "integer") return noted_integer(text);
  if (note == "boolean" && base::is_one_of(text, {"true", "false"}))
    return base::same_name(text, "true");
  if (note == "float") {
    const auto number = base::parse_number<double>(text);
    return number ? Value(*number) : Value();
  }
  if (note == "bytes" && text.starts_with(kBlobPrefix)) {
    auto bytes = columnar::parse_base64(text.substr(kBlobPrefix.size()));
    return bytes ? Value(Blob{*std::move(bytes)}) : Value();
  }
  // pandas separates the date from the time with a space.
  std::string iso(text);
  if (note != "point") std::ranges::replace(iso, ' ', 'T');
  if (note == "localdatetime") return noted_instant(iso, {});
  if (note.starts_with(kZonedNote)) return noted_instant(iso, note.substr(kZonedNote.size()));
  for (const auto& [name, tag] : kNotedTags) {
    if (note == name) return noted_or_null(columnar::canonical_temporal(tag, iso));
  }
  return {};
}

Value noted_value(std::string_view text, const Value& note) {
  const auto* const notes = note.as<Value::List>();
  if (notes == nullptr) return noted_scalar(text, note);
  Value::List list;
  bool fits = true;
  const bool is_list = visit_python_list(text, [&](const PythonElement& element) {
    const std::size_t index = notes->size() == 1 ? 0 : list.size();
    fits = fits && index < notes->size() &&
           !list.emplace_back(noted_scalar(element.text, (*notes)[index])).is_null() &&
           element.kind != PythonElement::Kind::kNone;
  });
  if (!is_list || !fits || (notes->size() > 1 && notes->size() != list.size())) return {};
  return list;
}

/// Reads a cell by itself. No warning can be passed on from here, so a doubt is a problem.
std::optional<load::ValueProblem> read_unnoted_text(const Cell& cell, const Column& column,
                                                    Value& out) {
  columnar::PropertyType type = {.kind = columnar::ScalarKind::json, .enum_values = {}};
  if (cell.kind != Cell::Kind::kJson) {
    if (is_surely_text(cell.text)) {
      out = std::string(cell.text);
      return std::nullopt;
    }
    // Strings such as "1,5" in other columns are no cause to doubt a float of the export.
    if (const auto number = base::parse_number<double>(cell.text);
        number && column.may_group_with_point && columnar::float_text(*number) == cell.text &&
        cell.text.find('.') != std::string_view::npos) {
      out = *number;
      return std::nullopt;
    }
    ColumnProfile profile;
    profile.add(cell, {}, column, 0);
    type = profile.type();
    if (profile.is_blank()) type.kind = columnar::ScalarKind::f64;
  }
  type.nullable = true;
  load::Warnings doubts;
  if (auto problem = read_cell(cell, column, type, 0, doubts, out)) return problem;
  for (const load::Warning& doubt : doubts.all()) {
    if (doubt.kind == "decimal_mark" || doubt.kind == "date_order")
      return cell_problem("the value is ambiguous", columnar::to_string(type),
                          base::with_marker(doubt.message, base::kMarker));
  }
  // A schemaless graph keeps the zone and all digits.
  if (out.is<DateTime>()) {
    if (Value zoned = noted_scalar(cell.text, "datetime"); !zoned.is_null()) out = std::move(zoned);
  }
  return std::nullopt;
}

}  // namespace

Value type_note_of(const Value& stored) {
  const auto* const list = stored.as<Value::List>();
  if (list == nullptr) return scalar_note_of(stored);
  Value::List notes;
  for (const Value& element : *list) notes.emplace_back(scalar_note_of(element));
  if (!notes.empty() && std::ranges::count(notes, notes.front()) == std::ssize(notes))
    notes.resize(1);
  return notes;
}

bool is_evident_in_csv(std::string_view field, const Value& stored) {
  if (stored.is<std::string>()) return stored.tag() == Value::Tag::kNone && is_surely_text(field);
  if (stored.is<std::int64_t>()) return is_plain_integer(field);
  // pandas reads dates and lists as strings.
  if (!stored.is<double>() && !stored.is<bool>()) return false;
  Value read;
  return !read_noted_cell({.kind = Cell::Kind::kQuoted, .text = field}, {}, nullptr, read) &&
         read == stored;
}

std::optional<load::ValueProblem> read_noted_cell(const Cell& cell, const Column& column,
                                                  const Value* note, Value& out) {
  out = Value();
  if (column.restore) {
    out = column.restore(cell.value);
  } else if (cell.kind == Cell::Kind::kValue) {
    out = cell.value;
  }
  if (note != nullptr) {
    std::string text(cell.text);
    if (const auto* const own = out.as<std::string>()) {
      text = *own;
    } else if (!out.is_null()) {
      text.clear();
      columnar::append_json(text, out, {.blob_prefix = true});
      if (text.starts_with('"')) text = text.substr(1, text.size() - 2);
    }
    if (Value noted = noted_value(text, *note); !noted.is_null()) out = std::move(noted);
  }
  if (out.is_null() && cell.kind == Cell::Kind::kString) out = std::string(cell.text);
  if (out.is_null()) {
    if (auto problem = read_unnoted_text(cell, column, out)) return problem;
  }
  Result<Value> document = columnar::canonical_document(out);
  if (!document) return cell_problem(document.error().message(), "a value");
  out = *std::move(document);
  return std::nullopt;
}

}  // namespace braid::tabular
