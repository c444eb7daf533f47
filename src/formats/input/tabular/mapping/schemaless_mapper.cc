// SPDX-License-Identifier: Apache-2.0
// Finds the roles and types of the columns of tables for a schemaless graph.
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/schemaless_rows.h"
#include "formats/input/tabular/mapping/units.h"
#include "formats/input/tabular/row_ids.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {
namespace {

class SchemalessMapper final : public InputMapper {
 public:
  SchemalessMapper(const schema::Schema& schema, IdPrefixTest has_ids, KnownValues known)
      : schema_(schema), has_ids_(std::move(has_ids)), known_(std::move(known)) {}

  Status begin(Input& input) override {
    options_ = input.options;
    file_ = input.name;
    plan_ = input.plan;
    clauses_ = PlanIndex(plan_);
    table_ = {};
    return Unit{};
  }

  Result<bool> prepare(Chunk& first, load::Warnings& warnings) override {
    table_ = {};
    BRAID_ASSIGN(table_, describe(first, warnings));
    BRAID_TRY(find_inferred_spaces());
    use_inferred_spaces(table_);
    stored_.reset();
    if (!first.is_json() && first.rewind()) BRAID_TRY(sample(first, warnings));
    use_planned_types(first.columns(), warnings);
    if (may_be_stored_as_text(first)) BRAID_TRY(sample_stored(first));
    choose_conversions(table_);
    return true;
  }

  Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) override {
    if (!chunk.is_json()) return map_schemaless_rows(schema_, table_, chunk, out, warnings);
    BRAID_ASSIGN(SchemalessTable table, describe(chunk, warnings));
    use_inferred_spaces(table);
    choose_conversions(table);
    if (!table_.header.fields.empty() && !options_.foreign_key &&
        table.header.has_endpoints() != table_.header.has_endpoints())
      return missing_endpoints_error();
    return map_schemaless_rows(schema_, table, chunk, out, warnings);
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
  std::string_view planned_word(const HeaderField& field) const {
    const schema::LoadClause* const clause = clauses_.find("column", field.name);
    return clause == nullptr ? std::string_view() : std::string_view(clause->arguments[1]);
  }

  static columnar::PropertyType type_declared_by(const HeaderField& field) {
    ColumnProfile profile;
    profile.declare(field, {});
    return profile.type();
  }

  /// Whether the table has points, or dates in JSON. Releases before format 15 stored them as text.
  bool may_be_stored_as_text(const Chunk& first) const {
    const auto is_date = [](const schema::LoadClause& each) {
      return each.word == "column" && each.arguments[1].starts_with("date");
    };
    return std::ranges::count(table_.header.fields, "point", &HeaderField::declared) > 0 ||
           (first.is_json() && plan_ != nullptr && std::ranges::any_of(plan_->clauses, is_date));
  }

  Status sample_stored(Chunk& first) {
    if (stored_) return Unit{};
    stored_.emplace();
    if (!known_.sample || !first.rewind()) return Unit{};
    Row row;
    BRAID_ASSIGN(const bool has_row, first.next(row));
    const TableHeader& header = table_.header;
    const bool is_valid = has_row && !row.fault;
    const bool is_edge = is_valid ? header.is_edge_row(row) : header.has_endpoints();
    std::vector<std::string> names;
    std::string buffer;
    if (is_valid) header.names_of(row, is_edge, names);
    const std::string id(is_valid && table_.id != kNoColumn ? cell_id(row.cells[table_.id], buffer)
                                                            : "");
    first.rewind();
    BRAID_ASSIGN(stored_,
                 known_.sample(is_edge, names.empty() ? label_of(table_) : names.front(), id));
    return Unit{};
  }

  /// Null if the sample has no value of the property.
  Value stored_value(const HeaderField& field) const {
    if (!stored_ || !stored_->contains(field.name)) return {};
    return stored_->at(field.name);
  }

  static bool is_text(const Value& value) {
    const auto* const list = value.as<Value::List>();
    if (list != nullptr && !list->empty()) return is_text(list->front());
    return value.is<std::string>() && value.tag() == Value::Tag::kNone;
  }

  static const std::string& label_of(const SchemalessTable& table) {
    return table.given_name.empty() ? table.default_name : table.given_name;
  }

  void choose_conversions(SchemalessTable& table) const {
    table.units = known_.units;
    for (const std::size_t i : table.properties) {
      HeaderField& field = table.header.fields[i];
      const std::string_view word = planned_word(field);
      if (field.declared == "point" && !field.is_requested) {
        if (word.starts_with("string") || is_text(stored_value(field))) continue;
        field.is_requested = true;
        table.types[i] = type_declared_by(field);
      }
      if (!field.declared.empty() || is_one_of(word, {"", "any", "string", "boolean"}) ||
          (table.header.is_json && word.starts_with("date") && is_text(stored_value(field))))
        continue;
      table.types[i] = type_declared_by(parse_header_field("x:" + std::string(word)));
      table.converted.insert(i);
      if (!word.ends_with("[]")) table.planned.insert(i);
    }
  }

  /// A column without a planned type keeps that of its stored values where it can be read in two
  /// ways. Returns whether it does.
  Result<bool> follow_stored_type(Chunk& first, std::size_t column, const ColumnProfile& profile) {
    const HeaderField& field = table_.header.fields[column];
    const bool is_string = profile.type() == columnar::PropertyType();
    bool has_numbers =
        is_string && known_.units != nullptr &&
        !known_.units->settle({table_.header.has_endpoints(), label_of(table_), field.name})
             .empty();
    if (!has_numbers && (is_string ? profile.has_doubtful_number()
                                   : profile.is_written() || profile.has_missing_marks() ||
                                         first.columns()[column].has_sheet_text)) {
      BRAID_TRY(sample_stored(first));
      const Value stored = stored_value(field);
      if (!is_string && stored.is<std::string>() && is_text(stored)) {
        table_.types[column] = columnar::PropertyType();
        return true;
      }
      has_numbers = is_string && (stored.is<double>() || stored.is<std::int64_t>());
    }
    if (!has_numbers) return false;
    table_.types[column]->kind = columnar::ScalarKind::f64;
    table_.planned.insert(column);
    table_.converted.insert(column);
    return true;
  }

  /// Text is read as the type of the plan where it can be. Other values keep their types.
  void use_planned_types(const Columns& columns, load::Warnings& warnings) {
    for (const std::size_t i : table_.properties) {
      const HeaderField& field = table_.header.fields[i];
      const schema::LoadClause* const clause = clauses_.find("column", field.name);
      if (clause == nullptr || clause->arguments[1] == "any" || !field.declared.empty()) continue;
      const HeaderField stated = parse_header_field("x:" + clause->arguments[1]);
      const columnar::PropertyType wanted = type_declared_by(stated);
      auto own = columns[i].type ? columns[i].type : table_.types[i];
      const bool fits =
          !own || own->kind == wanted.kind ||
          (columnar::is_numeric(own->kind) && columnar::is_numeric(wanted.kind)) ||
          (!columns[i].type && (wanted.kind == columnar::ScalarKind::string || stated.is_list));
      // Text in a column of numbers or times is converted or refused.
      if (!fits && (own->kind != columnar::ScalarKind::string || stated.declared == "boolean")) {
        own->nullable = false;
        warnings.add(
            {.kind = "planned_type",
             .message = fmt::format("the plan has this column as {}, but it holds {}; values "
                                    "that do not fit keep their own type",
                                    columnar::to_string(wanted), columnar::to_string(*own)),
             .column = field.column});
      }
      table_.types[i] = wanted;
      if (clause->arguments[1] == "boolean" && clauses_.find("guessed", field.name) == nullptr)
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
    spaces_ = {table_.header.has_endpoints() ? "" : label_of(table_), options_.from_type,
               options_.to_type};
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
    if (table.id == kNoColumn && clauses_.find("column", "id") == nullptr)
      table.id = header.find("id");
    if (!options_.type.empty() || header.has_row_types() || header.fields.empty()) return Unit{};
    if (is_placeholder_name(file_)) return missing_type_error();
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
                            repeated_column_hint(i, field.name));
      }
      table.properties.push_back(i);
      if (!field.declared.empty()) table.types[i] = type_declared_by(field);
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
      if (clauses_.find("column", header.fields[i].name) != nullptr) continue;
      BRAID_ASSIGN(const bool follows, follow_stored_type(chunk, i, profiles[i]));
      if (follows) continue;
      if (profiles[i].is_written()) table_.converted.insert(i);
      for (load::Warning& warning : profiles[i].warnings()) {
        warning.column = header.fields[i].column;
        warnings.add(std::move(warning));
      }
    }
    return Unit{};
  }

  const schema::Schema& schema_;
  IdPrefixTest has_ids_;
  KnownValues known_;
  /// KnownValues::sample, once a column of this table has needed it.
  std::optional<std::map<std::string, Value>> stored_;
  /// Those of the nodes, the sources and the targets; empty if the graph has none for their label.
  std::array<std::string, 3> spaces_;
  InputOptions options_;
  std::string file_;
  const schema::NamedDeclaration* plan_ = nullptr;
  PlanIndex clauses_;
  /// Of the first chunk.
  SchemalessTable table_;
};

}  // namespace

std::unique_ptr<InputMapper> make_schemaless_mapper(const schema::Schema& schema,
                                                    IdPrefixTest has_ids, KnownValues known) {
  return std::make_unique<SchemalessMapper>(schema, std::move(has_ids), std::move(known));
}

}  // namespace braid::tabular
