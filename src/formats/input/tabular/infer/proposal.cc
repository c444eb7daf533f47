// SPDX-License-Identifier: Apache-2.0
// Names the types and properties of a survey, and writes them as `.pg` text.
#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/catalog.h"

namespace braid::tabular::infer {
namespace {

std::string unused_name(const std::string& wanted, std::set<std::string>& taken) {
  std::string name = wanted;
  for (int number = 2; !taken.insert(name).second; ++number)
    name = wanted + '_' + std::to_string(number);
  return name;
}

/// Records cannot be renamed as they are loaded.
void refuse_record_name(Survey& survey, const std::string& name, const std::string& file) {
  survey.require_schemaless(
      "the records use \"" + excerpt_of(name) + "\", which is not a valid name in a schema", file);
}

/// The foreign keys of different tables share an edge type if they have the same name.
void name_references(Survey& survey) {
  std::set<std::string> of_tables;
  for (const TypeSurvey& type : survey.types) {
    if (type.is_edge) of_tables.insert(match_key(type.name));
  }
  std::map<std::string, std::string> spellings;
  for (TypeSurvey& type : survey.types) {
    std::set<std::string> taken = of_tables;
    for (Reference& reference : type.references) {
      const HeaderField& field = reference.column->field;
      std::string column = field.is_unnamed || !reference.further.empty() ? "" : field.name;
      // A list whose single values suffice as evidence has the name of such a foreign key.
      const TypeSurvey& target = survey.types[reference.type];
      if (reference.is_list && reference.column->values.share_in(target.id_values()) < 0.9)
        column = singular_name(column);
      const std::string wanted = edge_name_of(column, target.name);
      std::string name = wanted;
      for (int number = 2; !taken.insert(match_key(name)).second ||
                           schema::find_clause(type.plan, "reference", name) != nullptr;
           ++number)
        name = wanted + std::to_string(number);
      reference.name = spellings.try_emplace(match_key(name), name).first->second;
    }
  }
}

class ProposalWriter {
 public:
  explicit ProposalWriter(Survey& survey) : survey_(survey), out_(survey.proposal.schema) {}

  void run() {
    std::map<std::string, std::vector<std::string>> references;
    for (const bool is_edge : {false, true}) {
      for (TypeSurvey& type : survey_.types) {
        if (type.is_edge != is_edge) continue;
        write_type(type, type.name);
        for (const Reference& each : type.references)
          references[each.name].push_back(type.name + " -> " + survey_.types[each.type].name);
      }
    }
    for (const auto& [name, pairs] : references)
      out_ += fmt::format("\nedge {}: {}\n", name, join_words(pairs, ", "));
  }

 private:
  /// A load finds a type or property by its description if it cannot by its name.
  static std::string description(std::string_view text) {
    std::string out = " @description(";
    columnar::append_json_string(out, text);
    return out + ')';
  }

  void write_type(TypeSurvey& type, const std::string& name) {
    out_ += fmt::format("{}{} {}", out_.empty() ? "" : "\n", type.is_edge ? "edge" : "node", name);
    std::string_view separator = ": ";
    for (const auto& [from, to] : type.pairs)
      out_ += fmt::format("{}{} -> {}", std::exchange(separator, ", "), survey_.types[from].name,
                          survey_.types[to].name);
    if (name != type.valid_name()) out_ += description(type.source_name);
    const std::string body = properties_of(type);
    out_ += body.empty() && type.is_edge ? "\n" : " {\n" + body + "}\n";
  }

  std::string properties_of(TypeSurvey& type) {
    std::set<std::string> taken = {"_rowid",
                                   "_rowaddr",
                                   "_rowoffset",
                                   "_row_created_at_version",
                                   "_row_last_updated_at_version",
                                   "_distance",
                                   "_score"};
    if (type.is_edge) taken.insert({"from", "to"});
    if (type.is_edge && !type.has_records) taken.insert({"id", "src", "dst"});
    std::set<std::string> unchanged;
    std::multiset<std::string> keys;
    for (const ColumnSurvey& column : type.columns) {
      const std::string& name = column.field.name;
      keys.insert(column.field.key);
      if (property_name_of(name) == name && taken.insert(name).second) unchanged.insert(name);
    }
    std::string body;
    std::vector<const ColumnSurvey*> members;
    if (type.has_composite_key && type.identity) members = *type.identity;
    std::vector<std::string> key(members.size());
    for (std::size_t i = 0; i < type.columns.size(); ++i) {
      ColumnSurvey& column = type.columns[i];
      if (!column.is_property) continue;
      std::string name = property_name_of(column.field.name);
      std::string annotations = &column == type.key ? " @key" : "";
      if (!unchanged.contains(column.field.name)) {
        if (type.has_records) refuse_record_name(survey_, column.field.name, column.file);
        name = unused_name(name.empty() ? "column_" + std::to_string(i + 1) : name, taken);
        if (match_key(name) != column.field.key || keys.count(column.field.key) > 1 ||
            has_sign(column.field.name))
          annotations += description(column.field.name);
      }
      column.property = name;
      columnar::PropertyType held = column.profile.type();
      const auto member = std::ranges::find(members, &column);
      if (member != members.end()) key[static_cast<std::size_t>(member - members.begin())] = name;
      held.nullable = &column != type.key && member == members.end();
      body += fmt::format("  {}: {}{}\n", name, columnar::to_string(held), annotations);
      report(column);
    }
    if (!key.empty()) body += "  @key(" + join_words(key, ", ") + ")\n";
    if (type.labelled_rows == 0) return body;
    const bool is_single = type.labels_max == 1 && type.labelled_rows == type.rows;
    const bool is_taken = keys.contains("label") || keys.contains("labels");
    const std::string name =
        unused_name(std::string(is_taken ? "node_" : "") + (is_single ? "label" : "labels"), taken);
    if (!survey_.is_schemaless) {
      survey_.warn("label_property",
                   fmt::format("the labels other than {} are stored in the property {}; "
                               "<schemaless> keeps them as labels"_refs,
                               type.name, name),
                   type.file);
    }
    return body + fmt::format("  {}: {}{}\n", name, is_single ? "String?" : "[String]?",
                              is_taken ? description(":LABEL") : "");
  }

  void report(const ColumnSurvey& column) {
    for (load::Warning& warning : column.profile.warnings()) {
      warning.file = column.file;
      warning.column = column.field.column;
      (is_one_of(warning.kind.row().code, {"mixed_values", "doubtful_number", "date_serial"})
           ? survey_.warnings
           : survey_.input_warnings)
          .push_back(std::move(warning));
    }
    if (!column.profile.may_be_dates() || !columnar::is_integer(column.profile.type().kind) ||
        std::exchange(has_reported_dates_, true))
      return;
    survey_.warnings.push_back({"time_unit",
                                "the integers look like dates written as YYYYMMDD; <time_unit "
                                "digits> makes all such columns dates or times"_refs,
                                column.file, 0, column.field.column});
  }

  Survey& survey_;
  std::string& out_;
  bool has_reported_dates_ = false;
};

}  // namespace

void name_types(Survey& survey) {
  std::array<std::set<std::string>, 2> taken;
  std::size_t number = 0;
  for (TypeSurvey& type : survey.types) {
    ++number;
    std::string name = type.valid_name();
    if (survey.is_schemaless && (name.empty() || !type.is_named_by_file)) name = type.source_name;
    if (name.empty()) name = "Type" + std::to_string(number);
    type.name = unused_name(name, taken[type.is_edge ? 1 : 0]);
    const bool is_same = type.is_edge ? base::lower_case(name) == base::lower_case(type.source_name)
                                      : name == type.source_name;
    if (type.has_records && !is_same) refuse_record_name(survey, type.source_name, type.file);
  }
  name_references(survey);
}

Status write_schema(Survey& survey) {
  if (survey.types.empty() && !survey.is_schemaless)
    return Error(ErrorCode::bad_request, "cannot infer a schema: the files have no rows");
  ProposalWriter(survey).run();
  if (survey.is_schemaless) survey.proposal.schema = "schemaless\n";
  const auto checked = schema::make_catalog(survey.proposal.schema);
  if (checked) survey.catalog = *checked;
  if (checked) return Unit{};
  return Error(checked.error().code(), "cannot infer a valid schema: " + checked.error().message())
      .with("remedy", "use <type>, <rename> or <skip_column>, or a schemaless graph"_refs);
}

}  // namespace braid::tabular::infer
