// SPDX-License-Identifier: Apache-2.0
// Converts the rows of tables for a schemaless graph.
#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <set>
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
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/row_ids.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/schemaless.h"

namespace braid::tabular {
namespace {

/// The Python package uses this name to find out whether the rows name their own types.
constexpr std::string_view kUnnamedInput = "<unnamed>";

struct SchemalessTable {
  std::string file;
  TableHeader header;
  /// From --type: a label of every node.
  std::string given_name;
  /// The label or edge type of rows that have none.
  std::string default_name;
  /// The column with each row's id.
  std::size_t id = kNoColumn;
  /// In an export: the column with all properties.
  std::size_t document = kNoColumn;
  /// The columns that hold properties, sorted by name.
  std::vector<std::size_t> properties;
  /// For each column: the type of its text cells, unless the sample had none.
  std::vector<std::optional<columnar::PropertyType>> types;
  /// The columns that the user has made booleans in the plan, so that "yes" is true.
  std::set<std::size_t> declared_booleans;
  /// The members of JSON objects that the plan has as numbers.
  std::set<std::size_t> planned_numbers;
};

/// In pandas, integers become floats when one of them is missing.
Value in_planned_type(const Value& number, const std::optional<columnar::PropertyType>& type) {
  constexpr double kExactMax = 9e15;
  if (!type) return number;
  const double real =
      number.is<double>() ? *number.as<double>() : static_cast<double>(*number.as<std::int64_t>());
  if (std::abs(real) > kExactMax || std::trunc(real) != real) return number;
  if (type->kind == columnar::ScalarKind::i64) return static_cast<std::int64_t>(real);
  return type->kind == columnar::ScalarKind::f64 ? Value(real) : number;
}

class SchemalessRows {
 public:
  SchemalessRows(const schema::Schema& schema, const SchemalessTable& table, const Columns& columns,
                 load::Warnings& warnings)
      : schema_(schema),
        table_(table),
        header_(table.header),
        columns_(columns),
        warnings_(warnings) {}

  Status run(Chunk& chunk, const MappedRows& out) {
    for (;;) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) return Unit{};
      if (header_.skips(row_)) continue;
      const std::optional<Error> fault = row_.fault ? row_.fault : convert();
      if (!(fault ? out.bad(row_, *fault) : out.good(row_, out_))) return Unit{};
    }
  }

 private:
  using Problem = std::optional<load::ValueProblem>;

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
  std::string id_at(std::size_t column, std::string_view space) {
    if (column == kNoColumn) return {};
    const Cell& cell = row_.cells[column];
    const std::string id(table_.document == kNoColumn ? cell_id(cell, buffer_)
                                                      : cell_text(cell, buffer_));
    const bool is_whole = space.starts_with('~') && id.starts_with(std::string(space) + ':');
    return id.empty() || space.empty() || is_whole ? id : std::string(space) + ':' + id;
  }

  std::optional<Error> convert() {
    out_.is_edge = header_.is_edge_row(row_);
    out_.node_type = out_.is_edge ? nullptr : &schema_.node_types().front();
    out_.edge_type = out_.is_edge ? &schema_.edge_types().front() : nullptr;
    out_.line = row_.line;
    out_.byte = row_.byte;
    out_.from = id_at(header_.from, header_.endpoint_space(true));
    out_.to = id_at(header_.to, header_.endpoint_space(false));
    if (out_.id.emplace(id_at(table_.id, header_.space_of(table_.id))).empty()) out_.id.reset();
    out_.assigned.clear();
    header_.names_of(row_, out_.is_edge, names_);
    if (!table_.given_name.empty()) names_.push_back(table_.given_name);
    if (names_.empty() && !table_.default_name.empty()) names_.push_back(table_.default_name);
    if (out_.is_edge) {
      if (out_.from.empty() || out_.to.empty()) {
        return fault_at(out_.from.empty() ? header_.from : header_.to, null_endpoint_problem());
      }
      if (names_.empty())
        return missing_type_error().with("file", table_.file).with("line", row_.line);
      out_.assigned.emplace_back(schema::kTypeProperty, std::move(names_.front()));
    } else {
      std::sort(names_.begin(), names_.end());
      out_.assigned.emplace_back(
          schema::kLabelsProperty,
          Value::List(names_.begin(), std::unique(names_.begin(), names_.end())));
    }
    Value& data = out_.assigned.emplace_back(schema::kPropertiesProperty, Value()).second;
    return table_.document == kNoColumn ? read_columns(data) : read_exported(data);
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
  bool add_plain(std::size_t column, Value::List& values) const {
    const Cell& cell = row_.cells[column];
    if (!header_.fields[column].declared.empty() || columns_[column].restore) return false;
    if (cell.kind == Cell::Kind::kString && columns_[column].type && is_short(cell.text)) {
      values.emplace_back(std::string(cell.text));
    } else if (cell.kind == Cell::Kind::kValue &&
               (cell.value.is<std::int64_t>() || cell.value.is<double>())) {
      values.push_back(in_planned_type(cell.value, table_.types[column]));
    } else {
      return false;
    }
    return true;
  }

  /// A row of such names and values is within the size limit of a document.
  bool is_short(std::string_view text) const {
    return (text.size() + sizeof(std::uint64_t)) * columns_.size() < columnar::kValueBytesMax / 2;
  }
  bool has_short_names() const {
    return std::ranges::all_of(header_.fields,
                               [&](const HeaderField& field) { return is_short(field.name); });
  }

  std::optional<Error> read_columns(Value& data) {
    Value::Object object;
    object.names.reserve(table_.properties.size());
    object.values.reserve(table_.properties.size());
    std::size_t plain_count = 0;
    for (const std::size_t column : table_.properties) {
      const Cell& cell = row_.cells[column];
      const HeaderField& field = header_.fields[column];
      if (cell.kind == Cell::Kind::kAbsent || !field.holds_property(out_.is_edge) ||
          (header_.is_apoc && header_.lacks(cell)))
        continue;
      object.names.push_back(field.name);
      if (add_plain(column, object.values)) {
        ++plain_count;
        continue;
      }
      if (const Problem problem = read_property(column, object.values.emplace_back()))
        return fault_at(column, *problem);
    }
    data = std::move(object);
    const bool is_plain = plain_count == table_.properties.size();
    if (is_plain && has_valid_names_) return std::nullopt;
    const Status valid = columnar::check_document(data);
    if (is_plain && valid) has_valid_names_ = has_short_names();
    if (valid) return std::nullopt;
    return valid.error().with("file", table_.file).with("line", row_.line);
  }

  Problem read_as(std::size_t column, columnar::PropertyType type, Value& out) {
    type.nullable = true;
    return read_cell(row_.cells[column], columns_[column], type, row_.line, warnings_, out);
  }

  void warn_of_string(std::size_t column) {
    const std::string& name = header_.fields[column].column;
    if (warnings_.has("planned_type", name)) return;
    warnings_.add({.kind = "planned_type",
                   .message = fmt::format(
                       "the plan has this column as numbers, but \"{}\" is a string and stays one",
                       excerpt_of(row_.cells[column].text)),
                   .line = row_.line,
                   .column = name});
  }

  Problem read_property(std::size_t column, Value& out) {
    const Cell& cell = row_.cells[column];
    if (cell.kind == Cell::Kind::kNull) return std::nullopt;
    if (!header_.fields[column].declared.empty()) return read_declared(column, out);
    if (const auto& restore = columns_[column].restore)
      return take(columnar::canonical_document(restore(cell.value)), "a value", out);
    if (cell.kind == Cell::Kind::kValue)
      return take(columnar::canonical_document(cell.value), "a value", out);
    if (cell.kind == Cell::Kind::kString) {
      if (table_.planned_numbers.contains(column)) warn_of_string(column);
      return read_as(column, {}, out);
    }
    if (cell.kind != Cell::Kind::kJson) return read_text(column, out);
    const bool is_float = is_one_of(cell.text, {"NaN", "Infinity", "-Infinity"});
    columnar::PropertyType type;
    type.kind = is_float ? columnar::ScalarKind::f64 : columnar::ScalarKind::json;
    Problem problem = read_as(column, type, out);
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
    if (usual && usual->shape == columnar::Shape::scalar && usual->kind != ScalarKind::u64) {
      const bool is_number = looks_like_number(base::trim_blanks(cell.text));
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
    const bool is_consistent =
        usual && (*usual == own || cell.text.starts_with('[') ||
                  (columnar::is_numeric(usual->kind) && columnar::is_numeric(own.kind)));
    if (!is_consistent && !columns_[column].is_partition &&
        (usual || own != columnar::PropertyType()) &&
        !warnings_.has("mixed_values", field.column)) {
      warnings_.add({.kind = "mixed_values",
                     .message = fmt::format(
                         "\"{0}\" was stored as {1}, a type that the first rows lack; set the "
                         "column's type as in <rename '{2}={2}:string'>"_refs,
                         excerpt_of(cell.text), columnar::to_string(own), excerpt_of(field.column)),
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
  Row row_;
  load::LoadRow out_;
  std::vector<std::string> names_;
  std::string buffer_;
  bool has_valid_names_ = false;
};

class SchemalessMapper final : public InputMapper {
 public:
  SchemalessMapper(const schema::Schema& schema, IdPrefixTest has_ids)
      : schema_(schema), has_ids_(std::move(has_ids)) {}

  Status begin(Input& input) override {
    options_ = input.options;
    file_ = input.name;
    plan_ = input.plan;
    table_ = {};
    return Unit{};
  }

  Result<bool> prepare(Chunk& first, load::Warnings& warnings) override {
    table_ = {};
    BRAID_ASSIGN(table_, describe(first, warnings));
    BRAID_TRY(find_inferred_spaces());
    use_inferred_spaces(table_);
    if (!first.is_json() && first.rewind()) BRAID_TRY(sample(first, warnings));
    use_planned_types(first.columns(), warnings);
    return true;
  }

  Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) override {
    if (!chunk.is_json())
      return SchemalessRows(schema_, table_, chunk.columns(), warnings).run(chunk, out);
    BRAID_ASSIGN(SchemalessTable table, describe(chunk, warnings));
    use_inferred_spaces(table);
    for (const std::size_t i : table.properties) {
      const auto* const clause = schema::find_clause(plan_, "column", table.header.fields[i].name);
      if (clause != nullptr && is_one_of(clause->arguments[1], {"long", "double"}))
        table.planned_numbers.insert(i);
    }
    if (!table_.header.fields.empty() && !options_.foreign_key &&
        table.header.has_endpoints() != table_.header.has_endpoints())
      return missing_endpoints_error();
    return SchemalessRows(schema_, table, chunk.columns(), warnings).run(chunk, out);
  }

  bool has_implied_label() const override {
    return !table_.header.has_row_types() && !table_.header.has_endpoints() &&
           table_.id != kNoColumn;
  }

  std::vector<table::EmptiedType> stated_types() override {
    const TableHeader& header = table_.header;
    const bool is_edge = header.has_endpoints() || has_edge_options(options_);
    const bool has_columns = !header.fields.empty();
    std::string label = options_.type.empty() ? table_.default_name : options_.type;
    std::string edge_type = label;
    if (label.empty() && !has_columns && !is_generic_file_name(file_) &&
        !is_placeholder_name(file_)) {
      label = default_name(header);
      edge_type = join_words(file_words(file_));
    }
    std::vector<table::EmptiedType> stated;
    if (!label.empty() && (!is_edge || header.is_mixed))
      stated.push_back({&schema_.node_types().front(), label});
    if (!edge_type.empty() && (is_edge || !has_columns))
      stated.push_back({&schema_.edge_types().front(), edge_type});
    return stated;
  }

  std::vector<std::string> unchecked_columns() const override {
    const TableHeader& header = table_.header;
    std::vector<std::string> names;
    if (table_.id != kNoColumn || header.has_endpoints() || header.has_row_types()) return names;
    for (const std::size_t column : table_.properties) names.push_back(header.fields[column].name);
    return names;
  }

 private:
  /// Text is read as the type of the plan where it can be. Other values keep their types.
  void use_planned_types(const Columns& columns, load::Warnings& warnings) {
    for (const std::size_t i : table_.properties) {
      const HeaderField& field = table_.header.fields[i];
      const schema::LoadClause* const clause = schema::find_clause(plan_, "column", field.name);
      if (clause == nullptr || clause->arguments[1] == "any" || !field.declared.empty()) continue;
      const HeaderField stated = parse_header_field("x:" + clause->arguments[1]);
      ColumnProfile profile;
      profile.declare(stated, {});
      const columnar::PropertyType wanted = profile.type();
      const auto own = columns[i].type ? columns[i].type : table_.types[i];
      const bool fits =
          !own || own->kind == wanted.kind ||
          (columnar::is_numeric(own->kind) && columnar::is_numeric(wanted.kind)) ||
          (!columns[i].type && (wanted.kind == columnar::ScalarKind::string || stated.is_list));
      if (!fits) {
        warnings.add(
            {.kind = "planned_type",
             .message = fmt::format("the plan has this column as {}, but it holds {}; values "
                                    "that do not fit keep their own type",
                                    columnar::to_string(wanted), columnar::to_string(*own)),
             .column = field.column});
      }
      table_.types[i] = wanted;
      if (clause->arguments[1] == "boolean" &&
          schema::find_clause(plan_, "guessed", field.name) == nullptr)
        table_.declared_booleans.insert(i);
      if (columns[i].type || table_.header.is_json) continue;
      // Only a declared column keeps the zones of its times, and is split at the list delimiter.
      if (fits && own && (stated.is_list || stated.declared == "datetime")) {
        table_.header.fields[i].declared = stated.declared;
        table_.header.fields[i].is_list = stated.is_list;
      }
    }
  }

  Status find_inferred_spaces() {
    const std::string& label = table_.given_name.empty() ? table_.default_name : table_.given_name;
    spaces_ = {table_.header.has_endpoints() ? "" : label, options_.from_type, options_.to_type};
    for (std::string& space : spaces_) {
      bool is_used = false;
      if (has_ids_ && !space.empty()) {
        BRAID_ASSIGN(is_used, has_ids_(inferred_space(space) + ':'));
      }
      space = is_used ? inferred_space(space) : "";
    }
    return Unit{};
  }

  void use_inferred_spaces(SchemalessTable& table) const {
    TableHeader& header = table.header;
    const std::array columns = {table.id, header.from, header.to};
    for (std::size_t i = 0; i < columns.size() && table.document == kNoColumn; ++i) {
      if (columns[i] == kNoColumn || header.fields[columns[i]].column == kRowIdColumn) continue;
      std::string& space = i == 2 && header.shared_to_space ? *header.shared_to_space
                                                            : header.fields[columns[i]].space;
      if (space.empty()) space = spaces_[i];
    }
  }

  Status find_roles(SchemalessTable& table) const {
    TableHeader& header = table.header;
    if (header.is_schemaless_export()) {
      header.find_type_columns();
      table.document = header.fields.size() - 1;
    } else {
      table.given_name = options_.type;
    }
    const bool is_edge = !options_.from_column.empty() || !options_.to_column.empty() ||
                         header.from != kNoColumn || header.to != kNoColumn;
    BRAID_TRY(header.check_options(options_, is_edge));
    if (options_.create_nodes && !is_edge && !header.find_endpoints() && header.is_headerless &&
        header.fields.size() > 1) {
      header.assign(0, ColumnRole::kFrom);
      header.assign(1, ColumnRole::kTo);
    }
    const bool is_node = header.id != kNoColumn || (plan_ != nullptr && !plan_->is_edge);
    if ((is_edge || !is_node) && !header.find_endpoints() && is_edge)
      return missing_endpoints_error();
    table.id = header.identity != kNoColumn ? header.identity : header.id;
    if (table.id == kNoColumn && schema::find_clause(plan_, "column", "id") == nullptr)
      table.id = header.find("id");
    if (!options_.type.empty() || header.has_row_types() || header.fields.empty()) return Unit{};
    if (file_ == kUnnamedInput) return missing_type_error();
    if (is_generic_file_name(file_) && header.find("type") != kNoColumn &&
        header.find_type_columns())
      return Unit{};
    table.default_name = default_name(header);
    if (table.default_name.empty()) return missing_type_error();
    return Unit{};
  }

  std::string default_name(const TableHeader& header) const {
    if (is_graph_table(file_)) return header.has_endpoints() ? "Edge" : "Node";
    const std::vector<std::string> words = file_words(file_);
    if (header.has_endpoints()) {
      const bool names_endpoints =
          words.size() > 2 && match_key(words.front()) == match_key(header.space_of(header.from));
      return join_words(names_endpoints ? std::span(words).subspan(1, words.size() - 2)
                                        : std::span(words));
    }
    if (is_generic_file_name(file_)) return std::string(header.space_of(header.id));
    const std::string name = node_type_name_of(join_words(words));
    return name.empty() ? file_stem(file_) : name;
  }

  Result<SchemalessTable> describe(Chunk& chunk, load::Warnings& warnings) const {
    SchemalessTable table;
    table.file = file_;
    BRAID_ASSIGN(table.header, TableHeader::of(chunk, options_, warnings));
    if (is_without_foreign_key(table.header, options_)) return table;
    BRAID_TRY(find_roles(table));
    const std::vector<HeaderField>& fields = table.header.fields;
    table.types.resize(fields.size());
    std::set<std::pair<std::string, bool>> seen;
    for (std::size_t i = 0; i < fields.size() && table.document == kNoColumn; ++i) {
      const HeaderField& field = fields[i];
      if (!field.holds_property(false) && !field.holds_property(true)) continue;
      if (table.header.is_headerless && field.is_unnamed) {
        return column_error(ErrorCode::bad_request, "the file has no header to name the properties",
                            field.column, "name the columns with <columns>, or pass <header>"_refs);
      }
      for (const bool is_edge : {false, true}) {
        if (!field.holds_property(is_edge) || seen.emplace(field.name, is_edge).second) continue;
        return column_error(ErrorCode::type_error, "two columns have the same name", field.column,
                            "use <skip_column> or <rename> with the number of one of them"_refs);
      }
      table.properties.push_back(i);
      if (field.declared.empty()) continue;
      ColumnProfile profile;
      profile.declare(field, {});
      table.types[i] = profile.type();
    }
    std::sort(table.properties.begin(), table.properties.end(),
              [&](std::size_t left, std::size_t right) {
                return fields[left].name < fields[right].name;
              });
    return table;
  }

  Status sample(Chunk& chunk, load::Warnings& warnings) {
    const TableHeader& header = table_.header;
    const Columns& columns = chunk.columns();
    std::vector<ColumnProfile> profiles(columns.size());
    for (Row row;;) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row));
      if (!has_row) break;
      for (const std::size_t i : table_.properties) {
        if (row.fault || header.lacks(row.cells[i]) || table_.types[i] || columns[i].type) continue;
        profiles[i].add(row.cells[i], header.fields[i], columns[i], row.line);
      }
    }
    chunk.rewind();
    for (const std::size_t i : table_.properties) {
      if (profiles[i].is_blank()) continue;
      table_.types[i] = profiles[i].type();
      if (schema::find_clause(plan_, "column", header.fields[i].name) != nullptr) continue;
      for (LoadWarning& warning : profiles[i].warnings()) {
        warning.column = header.fields[i].column;
        warnings.add(std::move(warning));
      }
    }
    return Unit{};
  }

  const schema::Schema& schema_;
  IdPrefixTest has_ids_;
  /// Those of the nodes, the sources and the targets; empty if the graph has none for their label.
  std::array<std::string, 3> spaces_;
  InputOptions options_;
  std::string file_;
  const schema::NamedDeclaration* plan_ = nullptr;
  /// Of the first chunk.
  SchemalessTable table_;
};

}  // namespace

std::unique_ptr<InputMapper> make_schemaless_mapper(const schema::Schema& schema,
                                                    IdPrefixTest has_ids) {
  return std::make_unique<SchemalessMapper>(schema, std::move(has_ids));
}

}  // namespace braid::tabular
