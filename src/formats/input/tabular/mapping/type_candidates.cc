// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/type_candidates.h"

#include <cmath>

#include "base/util/ascii.h"
#include "base/value/float_list.h"
#include "base/value/json_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular::candidate {
namespace {

using columnar::ScalarKind;

constexpr ScalarKind kKinds[] = {ScalarKind::boolean, ScalarKind::i64,   ScalarKind::u64,
                                 ScalarKind::f64,     ScalarKind::date,  ScalarKind::date_time,
                                 ScalarKind::blob,    ScalarKind::string};

Set of_integer(std::string_view text) {
  constexpr std::size_t kExactDigitsMax = 15;
  return kSigned | (text.front() == '-' ? 0 : kUnsigned) |
         (text.size() <= kExactDigitsMax ? kFloat : 0);
}

/// A date has a year of four digits, and is more than a number.
Set of_time(std::string_view text) {
  if (text.size() < 8 || text.size() > 64) return 0;
  std::size_t run = 0;
  std::size_t runs = 0;
  bool has_year = false;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    if (i < text.size() && base::is_digit(text[i])) {
      if (run++ == 0) ++runs;
      continue;
    }
    has_year = has_year || run == 4;
    run = 0;
  }
  if (!has_year || runs < 2 || text.find_first_of("-/. ") == std::string_view::npos ||
      plain_number(text, '.'))
    return 0;
  return text.find(':') == std::string_view::npos ? kDate | kDateTime : kDateTime;
}

/// In a format that has types, only ISO 8601 makes a string a date.
Set of_string(std::string_view text) {
  const bool is_iso = text.size() >= 10 && text[4] == '-' && text[7] == '-';
  return kString | (is_iso ? of_time(text) : 0);
}

Set of_token(const columnar::JsonCursor& cursor, const columnar::JsonToken& token) {
  using Kind = columnar::JsonToken::Kind;
  if (token.kind == Kind::boolean) return kBool;
  if (token.kind == Kind::string) return of_string(cursor.plain_string(token));
  if (token.kind != Kind::number) return 0;
  return token.fractional ? kFloat : of_integer(cursor.raw(token));
}

Set of_value(const Value& value) {
  if (value.is<bool>()) return kBool;
  if (value.is<float>() || value.is<double>()) return kFloat;
  if (value.is<Date>()) return kDate | kDateTime;
  if (value.is<DateTime>()) return kDateTime;
  if (value.is<Blob>()) return kBlob;
  if (value.is<Value::Vector>() || columnar::floats_of(value)) return lists_of(kFloat) | kDocument;
  if (value.is<Value::Object>()) return kDocument;
  if (const auto* text = value.as<std::string>()) return of_string(*text);
  const auto* list = value.as<Value::List>();
  if (list == nullptr) return value.is_null() ? 0 : kSigned | kUnsigned | kFloat;
  Set elements = kScalars | kString;
  for (const Value& element : *list) elements &= of_value(element);
  return lists_of(elements) | kDocument;
}

}  // namespace

columnar::PropertyType type_at(unsigned index) {
  columnar::PropertyType type;
  if (index < 2 * kListShift) {
    type.kind = kKinds[index % kListShift];
    if (index >= kListShift) type.shape = columnar::Shape::list;
  } else if ((1U << index) != kString) {
    type.kind = ScalarKind::json;
  }
  return type;
}

Set lists_of(Set elements) {
  return ((elements & kScalars) << kListShift) | ((elements & kString) != 0 ? kStringList : 0);
}

Set of_json(std::string_view text) {
  columnar::JsonCursor cursor(text);
  columnar::JsonToken token;
  if (!cursor.value_or_non_finite(token)) return 0;
  if (token.kind == columnar::JsonToken::Kind::object) return kDocument;
  if (token.kind != columnar::JsonToken::Kind::array) return of_token(cursor, token);
  Set elements = kScalars | kString;
  for (bool first = true; elements != 0; first = false) {
    const auto step = cursor.element(first);
    if (step == columnar::JsonCursor::Step::end) break;
    if (step == columnar::JsonCursor::Step::fault || !cursor.value_or_non_finite(token)) return 0;
    elements &= of_token(cursor, token);
  }
  return lists_of(elements) | kDocument;
}

Set of_text(std::string_view text) {
  if (is_plain_integer(text)) return of_integer(text);
  if (text.starts_with('{') || (text.starts_with('[') && text.ends_with(']'))) return of_json(text);
  if (base::is_one_of(text, {"true", "false"})) return kBool;
  if (!looks_like_number(text)) return of_time(text);
  return kFloat | (text.find('.') == std::string_view::npos ? kSigned : 0);
}

Set of_exact_number(const Value& value) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  if (const auto* const real = value.as<double>())
    return kFloat | (std::isfinite(*real) ? kJson : 0);
  const auto* const integer = value.as<std::int64_t>();
  if (integer == nullptr) return 0;
  const bool is_exact = *integer > -kExactMax && *integer < kExactMax;
  return kSigned | kJson | (*integer >= 0 ? kUnsigned : 0) | (is_exact ? kFloat : 0);
}

Set of_exact_floats(const Value& value) {
  if (columnar::floats_of(value)) return lists_of(kFloat) | kDocument | kJson;
  const auto* const list = value.as<Value::List>();
  if (!value.is<Value::Vector>() && (list == nullptr || !has_only(ScalarKind::f64, *list)))
    return 0;
  return lists_of(kFloat) | (has_non_finite(value) ? 0 : kDocument | kJson);
}

Set of_header(const HeaderField& field) {
  Set set = kString;
  if (is_one_of(field.declared, {"int", "long", "short", "byte"})) set |= kSigned | kFloat;
  if (is_one_of(field.declared, {"float", "double"})) set |= kFloat;
  if (field.declared == "boolean") set |= kBool;
  if (field.declared == "date") set |= kDate;
  if (field.declared.ends_with("datetime")) set |= kDateTime;
  if (!field.is_list) return set;
  // Only a document holds a list with a null.
  const bool may_be_document = field.is_requested && field.declared != "point";
  return lists_of(set) | kString | (may_be_document ? kDocument : 0);
}

Set of_cell(const Cell& cell) {
  if (cell.kind == Cell::Kind::kValue) return of_value(cell.value) | kJson;
  if (cell.kind == Cell::Kind::kString) return of_string(cell.text) | kJson;
  if (cell.kind == Cell::Kind::kJson) return of_json(cell.text) | kJson;
  return of_text(base::trim_blanks(cell.text)) | kString;
}

}  // namespace braid::tabular::candidate
