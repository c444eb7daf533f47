// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/cells.h"

#include <cmath>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "base/value/float_list.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "formats/input/document_reader.h"

namespace braid::tabular {

std::string_view cell_text(const Cell& cell, std::string& buffer) {
  if (cell.kind <= Cell::Kind::kNull) return {};
  if (cell.kind != Cell::Kind::kValue) return cell.text;
  if (const auto* text = cell.value.as<std::string>()) return *text;
  buffer.clear();
  columnar::append_json(buffer, cell.value);
  const std::string_view json = buffer;
  return json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

std::string_view cell_id(const Cell& cell, std::string& buffer) {
  const std::string_view text = cell_text(cell, buffer);
  if (cell.kind != Cell::Kind::kText && cell.kind != Cell::Kind::kJson) return text;
  std::string_view number = base::trim_blanks(text);
  if (number.ends_with(".0")) number.remove_suffix(2);
  return is_plain_integer(number) ? number : text;
}

bool is_blank(const Cell& cell) {
  if (cell.kind == Cell::Kind::kString) return cell.text.empty();
  if (cell.kind == Cell::Kind::kJson) return cell.text == "NaN";
  if (cell.kind != Cell::Kind::kValue) return cell.kind <= Cell::Kind::kNull;
  if (const auto* const number = cell.value.as<double>()) return std::isnan(*number);
  if (const auto* const number = cell.value.as<float>()) return std::isnan(*number);
  const auto* const text = cell.value.as<std::string>();
  return cell.value.is_null() || (text != nullptr && text->empty());
}

bool is_blank(const Row& row) {
  return !row.fault &&
         std::ranges::all_of(row.cells, [](const Cell& cell) { return is_blank(cell); });
}

Status read_extended_cell(Cell& cell) {
  if (cell.kind == Cell::Kind::kJson && cell.text.empty()) cell.kind = Cell::Kind::kAbsent;
  if (!cell.text.starts_with('"') && cell.text.find("\"$") == std::string_view::npos) return Unit{};
  columnar::JsonCursor cursor(cell.text);
  columnar::JsonToken token;
  Value document;
  if (!cursor.value(token) || load::read_document(cursor, token, document) ||
      cursor.position() != cell.text.size())
    return Error(ErrorCode::parse_error, "the value is not valid JSON");
  BRAID_ASSIGN(cell.value, columnar::from_extended_json(document));
  cell.kind = Cell::Kind::kValue;
  cell.text = {};
  return Unit{};
}

bool has_non_finite(const Value& value) {
  if (columnar::floats_of(value)) return false;
  if (const auto* const number = value.as<double>()) return !std::isfinite(*number);
  if (const auto* const number = value.as<float>()) return !std::isfinite(*number);
  if (const auto* const vector = value.as<Value::Vector>())
    return !std::ranges::all_of(*vector, [](float each) { return std::isfinite(each); });
  const auto* const object = value.as<Value::Object>();
  const Value::List* const items = object != nullptr ? &object->values : value.as<Value::List>();
  return items != nullptr && std::ranges::any_of(*items, has_non_finite);
}

std::optional<Value> packed_vector(const Value& value, const columnar::PropertyType& type,
                                   bool may_round) {
  const auto floats = columnar::floats_of(value);
  if (!floats || type.shape != columnar::Shape::vector ||
      (!may_round && floats->layout() != columnar::FloatSpan::Layout::kSingles))
    return std::nullopt;
  return columnar::stored_as(value, type);
}

bool has_only(columnar::ScalarKind kind, const Value::List& list) {
  return std::ranges::all_of(
      list, [kind](const Value& each) { return !each.is_null() && columnar::holds(kind, each); });
}

std::string excerpt_of(std::string_view text) { return base::excerpt(text); }

load::ValueProblem cell_problem(std::string message, std::string expected, std::string remedy) {
  load::ValueProblem out;
  out.message = std::move(message);
  out.expected = std::move(expected);
  out.remedy = std::move(remedy);
  return out;
}

Error cell_error(const std::string& file, const Row& row, std::string_view column, const Cell& cell,
                 const load::ValueProblem& problem) {
  std::string field = excerpt_of(column);
  if (problem.element) field += '[' + std::to_string(*problem.element) + ']';
  std::string buffer;
  Error error(problem.code, problem.message,
              {{"file", file},
               {"line", std::to_string(row.line)},
               {"field", std::move(field)},
               {"value", excerpt_of(cell_text(cell, buffer))},
               {"expected", problem.expected}});
  return problem.remedy.empty() ? error : error.with("remedy", problem.remedy);
}

Error column_error(ErrorCode code, std::string message, std::string_view column,
                   std::string remedy) {
  return {code, std::move(message), {{"field", excerpt_of(column)}, {"remedy", std::move(remedy)}}};
}

load::ValueProblem null_endpoint_problem() {
  return cell_problem(
      "the edge lacks an endpoint", "a node's id",
      "fill in the value; if the column is a foreign key, <foreign_key> skips such rows"_refs);
}

Error missing_endpoints_error() {
  return Error(ErrorCode::bad_request, "cannot tell which columns hold the endpoints of the edges")
      .with("remedy", "name them with <from_column> and <to_column>"_refs);
}

Error missing_type_error() {
  return Error(ErrorCode::type_error, "neither the rows nor the file name give a node or edge type")
      .with("remedy", "name the type with <type>"_refs);
}

Error naming_file(const Error& error, const std::string& file) {
  return error.detail("file") == nullptr ? error.with("file", file) : error;
}

}  // namespace braid::tabular
