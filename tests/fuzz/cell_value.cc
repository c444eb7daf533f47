// SPDX-License-Identifier: Apache-2.0
// Any text in a cell is refused or becomes a value that fits the property. So does that value when
// it is converted to another type. A time that the strict parser accepts keeps its meaning.
// Amounts, the literals of Python and points are read here too.
#include "formats/input/tabular/cell_value.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "base/util/utf8.h"
#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"

namespace braid::fuzz {
namespace {

using braid::columnar::PropertyType;
using braid::columnar::ScalarKind;
using braid::columnar::Shape;
using braid::tabular::Cell;

std::vector<PropertyType> all_types() {
  std::vector<PropertyType> types = {{ScalarKind::f32, Shape::vector, 2, {}},
                                     {ScalarKind::string, Shape::enumeration, 0, {"a", "b"}}};
  for (int number = 1; number <= static_cast<int>(ScalarKind::json); ++number) {
    const auto kind = static_cast<ScalarKind>(number);
    types.push_back({kind, Shape::scalar, 0, {}});
    if (kind != ScalarKind::json && kind != ScalarKind::blob)
      types.push_back({kind, Shape::list, 0, {}});
  }
  return types;
}

/// Null if the cell is refused.
braid::Value converted(const Cell& cell, const braid::tabular::Column& column,
                       const PropertyType& type) {
  braid::load::Warnings warnings;
  braid::Value value;
  if (braid::tabular::read_cell(cell, column, type, 1, warnings, value)) return {};
  if (!braid::columnar::check_value(type, value)) std::abort();
  return value;
}

void check_schemaless_types(std::string_view text, const braid::tabular::Column& column) {
  using braid::tabular::point_type;
  using braid::tabular::with_null_elements;
  for (const PropertyType& type : {point_type("", false), point_type("WGS-84", true),
                                   with_null_elements({ScalarKind::i64, Shape::list, 0, {}}),
                                   with_null_elements({ScalarKind::string, Shape::list, 0, {}})}) {
    braid::load::Warnings warnings;
    braid::Value value;
    if (!braid::tabular::read_cell({Cell::Kind::kText, text}, column, type, 1, warnings, value) &&
        !braid::columnar::check_document(value))
      std::abort();
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (braid::base::utf8_end(text) != size) return 0;
  braid::tabular::Column column;
  column.values.decimal_mark = ".,"[size % 3];
  column.values.time_unit = static_cast<braid::TimeUnit>(size % 7);
  column.values.unit = size % 5 == 0 ? "%" : "";
  check_schemaless_types(text, column);
  const std::vector<PropertyType> types = all_types();
  for (const PropertyType& type : types) {
    converted({Cell::Kind::kJson, text}, column, type);
    const Cell typed{Cell::Kind::kValue, {}, converted({Cell::Kind::kText, text}, column, type)};
    if (typed.value.is_null()) continue;
    for (const PropertyType& other : types) converted(typed, column, other);
  }
  const auto strict = braid::columnar::parse_date_time(text);
  const PropertyType time{ScalarKind::date_time, Shape::scalar, 0, {}};
  if (strict && converted({Cell::Kind::kText, text}, column, time) != braid::Value(*strict))
    std::abort();
  return 0;
}

}  // namespace braid::fuzz
