// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/schemaless_rows.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/value_codec.h"
#include "formats/input/document_reader.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/frame_columns.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/units.h"
#include "formats/input/tabular/mapping/version_numbers.h"
#include "storage/schema/schemaless.h"

namespace braid::tabular {
namespace {

/// Gives a whole number the type of its column, and leaves any other value as it is. JSON has one
/// kind of number, and in pandas, integers become floats when one of them is missing.
Value in_planned_type(const Value& number, const std::optional<columnar::PropertyType>& type) {
  constexpr double kExactMax = 9e15;
  if (!type || !(number.is<double>() || number.is<std::int64_t>())) return number;
  const double real =
      number.is<double>() ? *number.as<double>() : static_cast<double>(*number.as<std::int64_t>());
  if (std::abs(real) > kExactMax || std::trunc(real) != real || (real == 0 && std::signbit(real)))
    return number;
  if (type->kind == columnar::ScalarKind::i64) return static_cast<std::int64_t>(real);
  return type->kind == columnar::ScalarKind::f64 ? Value(real) : number;
}

/// Applies in_planned_type() to a number, or in a column of lists to the elements of a list.
void convert_numbers(const std::optional<columnar::PropertyType>& type, Value& value) {
  if (!type || !columnar::is_numeric(type->kind)) return;
  if (type->shape == columnar::Shape::scalar) {
    value = in_planned_type(value, type);
  } else if (const auto* const given = value.as<Value::List>()) {
    Value::List list = *given;
    for (Value& each : list) each = in_planned_type(each, type);
    value = std::move(list);
  }
}

class SchemalessRows {
 public:
  SchemalessRows(const schema::Schema& schema, const SchemalessTable& table, const Columns& columns,
                 load::Warnings& warnings)
      : schema_(schema),
        table_(table),
        header_(table.header),
        columns_(columns),
        warnings_(warnings),
        units_(table.units),
        versions_(columns.size()),
        id_space_(header_.space_of(table.id)),
        from_space_(header_.endpoint_space(true)),
        to_space_(header_.endpoint_space(false)) {}

  Status run(Chunk& chunk, const MappedRows& out) {
    for (bool is_first = true;; is_first = false) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) return check_versions();
      if (header_.skips(row_)) continue;
      const std::optional<Error> fault = row_.fault ? row_.fault : convert();
      if (is_first && !fault && take_columns(chunk, out)) return Unit{};
      if (!(fault ? out.bad(row_, *fault) : out.good(row_, out_))) return Unit{};
    }
  }

 private:
  using Problem = std::optional<load::ValueProblem>;

  Status check_versions() const {
    for (const std::size_t column : table_.properties)
      BRAID_TRY(refuse_versions(versions_[column], header_.fields[column], false));
    return Unit{};
  }

  Error fault_at(std::size_t column, const load::ValueProblem& problem) const {
    return cell_error(table_.file, row_, header_.fields[column].column, row_.cells[column],
                      problem);
  }

  static Problem take(Result<Value> value, const std::string& expected, Value& out) {
    if (!value) return cell_problem(value.error().message(), expected);
    out = *std::move(value);
    return std::nullopt;
  }

  /// All nodes share one table, so an ID space becomes a prefix.
  void read_id(std::size_t column, std::string_view space, std::string& out) {
    out.clear();
    if (column == kNoColumn) return;
    const Cell& cell = row_.cells[column];
    const std::string_view id =
        table_.document == kNoColumn ? cell_id(cell, buffer_) : cell_text(cell, buffer_);
    const bool is_whole =
        space.starts_with('~') && id.starts_with(space) && id.substr(space.size()).starts_with(':');
    if (!id.empty() && !space.empty() && !is_whole) out.append(space).push_back(':');
    out.append(id);
  }

  // Each row is written over the one before, whose labels and names it mostly repeats.
  std::optional<Error> convert() {
    out_.is_edge = header_.is_edge_row(row_);
    out_.node_type = out_.is_edge ? nullptr : &schema_.node_types().front();
    out_.edge_type = out_.is_edge ? &schema_.edge_types().front() : nullptr;
    out_.line = row_.line;
    out_.byte = row_.byte;
    read_id(header_.from, from_space_, out_.from);
    read_id(header_.to, to_space_, out_.to);
    if (!out_.id && table_.id != kNoColumn) out_.id.emplace();
    if (out_.id) read_id(table_.id, id_space_, *out_.id);
    if (out_.id && out_.id->empty()) out_.id.reset();
    header_.names_of(row_, out_.is_edge, names_);
    if (!table_.given_name.empty()) names_.push_back(table_.given_name);
    if (names_.empty() && !table_.default_name.empty()) names_.push_back(table_.default_name);
    if (out_.is_edge && (out_.from.empty() || out_.to.empty()))
      return fault_at(out_.from.empty() ? header_.from : header_.to, null_endpoint_problem());
    if (out_.is_edge && names_.empty())
      return missing_type_error().with("file", table_.file).with("line", row_.line);
    out_.assigned.resize(2);
    out_.assigned[0].first = schema::kLabelsProperty;
    out_.assigned[1].first = schema::kPropertiesProperty;
    set_names(out_.assigned[0].second);
    Value& data = out_.assigned[1].second;
    return table_.document == kNoColumn ? read_columns(data) : read_exported(data = Value());
  }

  /// Passes on all rows at once if read_columns() would change none of their cells.
  bool take_columns(Chunk& chunk, const MappedRows& out) {
    if (table_.document != kNoColumn || !has_short_names()) return false;
    std::optional<FrameColumns> frame = FrameColumns::of(chunk, header_, out_, out);
    if (!frame) return false;
    table::ColumnRows& rows = frame->rows;
    if (rows.fields.size() != table_.properties.size() ||
        (table_.id != kNoColumn && !take_ids(frame->cells[table_.id], id_space_, rows.ids)))
      return false;
    if (rows.is_edge && (!take_ids(frame->cells[header_.from], from_space_, rows.sources) ||
                         !take_ids(frame->cells[header_.to], to_space_, rows.targets)))
      return false;
    for (std::size_t i = 0; i < rows.fields.size(); ++i) {
      table::CellColumn& cells = frame->cells[table_.properties[i]];
      if (!keeps_cells(table_.properties[i], cells)) return false;
      cells.widen_integers();
      rows.fields[i].cells = std::move(cells);
    }
    out.columns(rows, row_.line);
    return true;
  }

  /// As read_id().
  static bool take_ids(const table::CellColumn& cells, const std::string& space,
                       table::CellColumn& out) {
    for (std::size_t i = 0; cells.kind() == table::CellKind::kText && i < cells.size(); ++i) {
      if (space.starts_with('~') && cells.text(i).starts_with(space)) return false;
    }
    std::optional<table::CellColumn> ids = cells.as_ids(space.empty() ? "" : space + ':');
    if (!ids) return false;
    out = *std::move(ids);
    return true;
  }

  /// Requires: the row has a label or an edge type.
  PropertyName name_of(std::size_t column) const {
    return {out_.is_edge, names_.front(), header_.fields[column].name};
  }

  bool keeps_cells(std::size_t column, const table::CellColumn& cells) const {
    using columnar::ScalarKind;
    if (!header_.fields[column].declared.empty() || columns_[column].restore) return false;
    if (!names_.empty() && units_.is_percentage(name_of(column))) return false;
    const std::optional<columnar::PropertyType>& planned = table_.types[column];
    switch (cells.kind()) {
      case table::CellKind::kText:
        return columns_[column].type && is_short(cells.text_bytes()) &&
               !table_.converted.contains(column);
      case table::CellKind::kInt64: return !planned || planned->kind != ScalarKind::f64;
      case table::CellKind::kFloat: return !planned || planned->kind != ScalarKind::i64;
      default: return true;
    }
  }

  void set_names(Value& out) {
    const auto is_text = [](const Value& value, const std::string& text) {
      return value.is<std::string>() && *value.as<std::string>() == text;
    };
    if (out_.is_edge) {
      if (!is_text(out, names_.front())) out = names_.front();
      return;
    }
    std::sort(names_.begin(), names_.end());
    names_.erase(std::unique(names_.begin(), names_.end()), names_.end());
    if (!out.is<Value::List>() || !std::ranges::equal(*out.as<Value::List>(), names_, is_text))
      out = Value::List(names_.begin(), names_.end());
  }

  std::optional<Error> read_exported(Value& data) {
    const std::string_view text =
        base::trim_blanks(cell_text(row_.cells[table_.document], buffer_));
    columnar::JsonCursor cursor(text);
    columnar::JsonToken token;
    if (text.starts_with('{') && cursor.value(token)) {
      if (const Problem problem = load::read_properties(cursor, token, data))
        return fault_at(table_.document, *problem);
      if (cursor.position() == text.size()) return std::nullopt;
    }
    return fault_at(table_.document, cell_problem("expected a JSON object", "an object"));
  }

  /// The fast path of read_property(), for values that are valid in a document as they are.
  bool read_plain(std::size_t column, Value& out) const {
    const Cell& cell = row_.cells[column];
    if (!header_.fields[column].declared.empty() || columns_[column].restore) return false;
    if (cell.kind == Cell::Kind::kString && columns_[column].type && is_short(cell.text) &&
        !table_.converted.contains(column)) {
      if (auto* const text = const_cast<std::string*>(out.as<std::string>());
          text != nullptr && out.tag() == Value::Tag::kNone) {
        text->assign(cell.text);
      } else {
        out = std::string(cell.text);
      }
    } else if (cell.kind == Cell::Kind::kValue &&
               (cell.value.is<std::int64_t>() || cell.value.is<double>())) {
      out = in_planned_type(cell.value, table_.types[column]);
    } else {
      return false;
    }
    return true;
  }

  /// Whether what read_property() has made of the cell needs no check. Text cells are UTF-8.
  bool is_plain(const Cell& cell, const Value& value) const {
    if (value.tag() != Value::Tag::kNone) return false;
    if (const auto* const text = value.as<std::string>())
      return cell.kind == Cell::Kind::kText && is_short(*text);
    return value.is_null() || value.is<std::int64_t>() || value.is<double>() || value.is<bool>() ||
           value.is<Date>() || value.is<DateTime>();
  }

  /// A row of such names and values is within the size limit of a document.
  bool is_short(std::string_view text) const { return is_short(text.size()); }
  bool is_short(std::size_t bytes) const {
    return (bytes + sizeof(std::uint64_t)) * columns_.size() < columnar::kValueBytesMax / 2;
  }
  bool has_short_names() const {
    return std::ranges::all_of(header_.fields,
                               [&](const HeaderField& field) { return is_short(field.name); });
  }

  std::optional<Error> read_columns(Value& data) {
    if (!data.is<Value::Object>()) data = Value::Object();
    auto& object = *const_cast<Value::Object*>(data.as<Value::Object>());
    object.names.resize(table_.properties.size());
    object.values.resize(table_.properties.size());
    std::size_t count = 0;
    std::size_t plain_count = 0;
    for (const std::size_t column : table_.properties) {
      const Cell& cell = row_.cells[column];
      const HeaderField& field = header_.fields[column];
      if (cell.kind == Cell::Kind::kAbsent || !field.holds_property(out_.is_edge) ||
          (header_.is_apoc && header_.lacks(cell)))
        continue;
      if (object.names[count] != field.name) object.names[count] = field.name;
      Value& value = object.values[count++];
      const bool is_read = read_plain(column, value);
      if (const Problem problem = is_read ? Problem() : read_property(column, value = Value()))
        return fault_at(column, *problem);
      if (is_read || (!columns_[column].is_partition && is_plain(cell, value))) ++plain_count;
      if (value.is<double>() && field.declared.empty() && !columns_[column].restore)
        versions_[column].add(cell, field, columns_[column], row_.line);
      if (value.is<std::string>() || !units_.applies_to(cell, columns_[column]) || names_.empty())
        continue;
      const bool is_guess = field.declared.empty() && table_.planned.contains(column);
      if (const Problem problem =
              units_.check(column, name_of(column), field, columns_[column], cell, value, is_guess))
        return fault_at(column, *problem);
    }
    object.names.resize(count);
    object.values.resize(count);
    const bool are_plain = plain_count == table_.properties.size();
    if (are_plain && has_valid_names_) return std::nullopt;
    const Status valid = columnar::check_document(data);
    if (are_plain && valid) has_valid_names_ = has_short_names();
    if (valid) return std::nullopt;
    return valid.error().with("file", table_.file).with("line", row_.line);
  }

  Problem read_as(std::size_t column, columnar::PropertyType type, Value& out) {
    type.nullable = true;
    return read_cell(row_.cells[column], columns_[column], type, row_.line, warnings_, out);
  }

  /// For a text that would be stored beside the numbers or times of its column.
  load::ValueProblem misplaced_text(std::size_t column) {
    const HeaderField& field = header_.fields[column];
    columnar::PropertyType type = *table_.types[column];
    const bool is_number = columnar::is_numeric(type.kind);
    if (is_number) type.kind = columnar::ScalarKind::f64;
    Value unused;
    const Problem cause = read_as(column, type, unused);
    std::string remedy = cause
                             ? cause->remedy
                             : "to convert it, pass " + retype_hint(field.column, field.name,
                                                                    is_number ? "double" : "date");
    if (remedy.empty()) remedy = "correct the value";
    return cell_problem(
        fmt::format("the column holds {}; {}", is_number ? "numbers" : "dates or times",
                    cause ? cause->message : "this value would change if it were converted"),
        is_number ? "a number" : "a date or a time",
        remedy + "; to store text, pass " + retype_hint(field.column, field.name, "string"));
  }

  Problem read_string(std::size_t column, Value& out) {
    Cell& cell = row_.cells[column];
    const bool may_be_list = !cell.text.empty() && std::string_view("])}").find(cell.text.back()) !=
                                                       std::string_view::npos;
    if (!table_.converted.contains(column) ||
        (table_.types[column]->shape == columnar::Shape::list && !may_be_list))
      return read_as(column, {}, out);
    cell.kind = Cell::Kind::kQuoted;
    Problem problem = read_text(column, out);
    cell.kind = Cell::Kind::kString;
    return problem;
  }

  Problem read_property(std::size_t column, Value& out) {
    const Cell& cell = row_.cells[column];
    if (cell.kind == Cell::Kind::kNull) return std::nullopt;
    if (!header_.fields[column].declared.empty()) return read_declared(column, out);
    if (const auto& restore = columns_[column].restore) {
      Problem problem = take(columnar::canonical_document(restore(cell.value)), "a value", out);
      if (problem || cell.kind != Cell::Kind::kString || !out.is<std::string>() ||
          out.tag() != Value::Tag::kNone || !table_.converted.contains(column))
        return problem;
    }
    if (cell.kind == Cell::Kind::kValue)
      return take(columnar::canonical_document(cell.value), "a value", out);
    if (cell.kind == Cell::Kind::kString) return read_string(column, out);
    if (cell.kind != Cell::Kind::kJson) return read_text(column, out);
    if (const auto& usual = table_.types[column];
        usual && usual->shape == columnar::Shape::list &&
        usual->kind == columnar::ScalarKind::date && table_.converted.contains(column) &&
        !read_as(column, *usual, out) && keeps_cell(cell, {}, columns_[column], *usual, out))
      return std::nullopt;
    const bool is_float = is_one_of(cell.text, {"NaN", "Infinity", "-Infinity"});
    columnar::PropertyType type;
    type.kind = is_float ? columnar::ScalarKind::f64 : columnar::ScalarKind::json;
    Problem problem = read_as(column, type, out);
    if (!problem && table_.converted.contains(column)) convert_numbers(table_.types[column], out);
    const auto& declared = columns_[column].type;
    if (problem || !out.is<double>() || !declared || declared->kind != columnar::ScalarKind::string)
      return problem;
    // A wide decimal. As an F64, it gets a warning if it loses digits.
    type.kind = columnar::ScalarKind::f64;
    return read_as(column, type, out);
  }

  Problem read_declared(std::size_t column, Value& out) {
    constexpr std::pair<std::string_view, Value::Tag> kTags[] = {
        {"time", Value::Tag::kTime},
        {"localtime", Value::Tag::kLocalTime},
        {"datetime", Value::Tag::kZonedDateTime},
        {"localdatetime", Value::Tag::kLocalDateTime},
        {"duration", Value::Tag::kDuration}};
    const HeaderField& field = header_.fields[column];
    for (const auto& [name, tag] : kTags) {
      if (field.is_list || field.declared != name) continue;
      const std::string_view text = cell_text(row_.cells[column], buffer_);
      if (text.empty()) return std::nullopt;
      Problem problem = take(columnar::canonical_temporal(tag, text), field.declared, out);
      if (!problem || tag != Value::Tag::kZonedDateTime) return problem;
    }
    return read_as(column, table_.types[column].value_or(columnar::PropertyType()), out);
  }

  Problem read_text(std::size_t column, Value& out) {
    using columnar::ScalarKind;
    const Cell& cell = row_.cells[column];
    const HeaderField& field = header_.fields[column];
    const std::optional<columnar::PropertyType>& usual = table_.types[column];
    const std::string_view text = base::trim_blanks(cell.text);
    const bool is_amount = usual && usual->shape == columnar::Shape::scalar &&
                           columnar::is_numeric(usual->kind) &&
                           evident_amount(text, columns_[column].has_money);
    if (usual && usual->kind == ScalarKind::date_time && table_.planned.contains(column) &&
        !take(columnar::canonical_temporal(Value::Tag::kZonedDateTime, text), "a time", out))
      return std::nullopt;
    if (usual && usual->shape == columnar::Shape::scalar && usual->kind != ScalarKind::u64) {
      const bool is_number = is_amount || looks_like_number(text);
      const bool fits =
          usual->kind == ScalarKind::string || columnar::is_numeric(usual->kind) == is_number;
      if (fits && !read_as(column, *usual, out) &&
          (keeps_cell(cell, field, columns_[column], *usual, out) ||
           table_.declared_booleans.contains(column)))
        return std::nullopt;
    }
    ColumnProfile profile;
    profile.add(cell, field, columns_[column], row_.line);
    if (profile.is_blank()) return read_as(column, usual.value_or(profile.type()), out);
    const columnar::PropertyType own = profile.type();
    // Other text may stand beside numbers, but a number that cannot be read must not become text.
    const bool is_misplaced = table_.planned.contains(column) &&
                              (!columnar::is_numeric(usual->kind) || looks_like_number(text));
    if (own == columnar::PropertyType() && (is_amount || is_misplaced))
      return misplaced_text(column);
    // An instant has no order with the dates of its column.
    if (table_.planned.contains(column) && usual->kind == ScalarKind::date &&
        own.kind == ScalarKind::date_time) {
      return cell_problem("the column holds dates; this value has a time of day", "a date",
                          "pass <truncate_times> to store its date, or load the column into a new "
                          "property"_refs);
    }
    const bool is_consistent =
        usual && (*usual == own || cell.text.starts_with('[') ||
                  (columnar::is_numeric(usual->kind) && columnar::is_numeric(own.kind)));
    if (!is_consistent && !columns_[column].is_partition &&
        (usual || own != columnar::PropertyType()) &&
        !warnings_.has("mixed_values", field.column)) {
      warnings_.add({.kind = "mixed_values",
                     .message = fmt::format(
                         "\"{0}\" was stored as {1}, a type that the first rows lack; set the "
                         "column's type as in {2}",
                         excerpt_of(cell.text), columnar::to_string(own),
                         retype_hint(field.column, field.name, "string")),
                     .line = row_.line,
                     .column = field.column});
    }
    if (Problem problem = read_as(column, own, out)) return problem;
    return take(columnar::canonical_document(out), "a value", out);
  }

  const schema::Schema& schema_;
  const SchemalessTable& table_;
  const TableHeader& header_;
  const Columns& columns_;
  load::Warnings& warnings_;
  UnitCheck units_;
  /// By column, for the cells that have become floats.
  std::vector<VersionNumbers> versions_;
  const std::string id_space_;
  const std::string from_space_;
  const std::string to_space_;
  Row row_;
  load::LoadRow out_;
  std::vector<std::string> names_;
  std::string buffer_;
  bool has_valid_names_ = false;
};

}  // namespace

Status map_schemaless_rows(const schema::Schema& schema, const SchemalessTable& table, Chunk& chunk,
                           const MappedRows& out, load::Warnings& warnings) {
  return SchemalessRows(schema, table, chunk.columns(), warnings).run(chunk, out);
}

}  // namespace braid::tabular
