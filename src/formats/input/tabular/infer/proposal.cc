// SPDX-License-Identifier: Apache-2.0
// Names the types and properties of a survey, and writes them as `.pg` text.
#include <algorithm>
#include <new>

#include <fmt/format.h>

#include "base/value/value_text.h"
#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/catalog.h"

namespace braid::tabular {
namespace {

class ProposalWriter {
 public:
  explicit ProposalWriter(Survey& survey) : survey_(survey), out_(survey.proposal.schema) {}

  void run() {
    std::array<std::set<std::string>, 2> taken;
    for (const TypeSurvey& type : survey_.types) {
      std::string name = type.valid_name();
      if (name.empty()) name = "Type" + std::to_string(names_.size() + 1);
      names_.push_back(unused_name(name, taken[type.is_edge ? 1 : 0]));
      const bool is_same = type.is_edge
                               ? schema::folded_name(name) == schema::folded_name(type.source_name)
                               : name == type.source_name;
      if (type.has_records && !is_same) require_schemaless(type.source_name, type.file);
    }
    for (const bool is_edge : {false, true}) {
      for (std::size_t i = 0; i < names_.size(); ++i) {
        if (survey_.types[i].is_edge == is_edge) write_type(survey_.types[i], names_[i]);
      }
    }
  }

 private:
  static std::string unused_name(const std::string& wanted, std::set<std::string>& taken) {
    std::string name = wanted;
    for (int number = 2; !taken.insert(name).second; ++number)
      name = wanted + '_' + std::to_string(number);
    return name;
  }

  /// A load finds a type or property by its description if it cannot by its name.
  static std::string description(std::string_view text) {
    std::string out = " @description(";
    columnar::append_json_string(out, text);
    return out + ')';
  }

  /// Records cannot be renamed as they are loaded.
  void require_schemaless(const std::string& name, const std::string& file) {
    if (std::exchange(survey_.is_schemaless, true)) return;
    survey_.proposal.warnings.push_back({"schemaless",
                                         "the graph is schemaless, because the records use \"" +
                                             excerpt_of(name) +
                                             "\", which is not a valid name in a schema",
                                         file});
  }

  void write_type(const TypeSurvey& type, const std::string& name) {
    out_ += fmt::format("{}{} {}", out_.empty() ? "" : "\n", type.is_edge ? "edge" : "node", name);
    std::string_view separator = ": ";
    for (const auto& [from, to] : type.pairs)
      out_ += fmt::format("{}{} -> {}", std::exchange(separator, ", "), names_[from], names_[to]);
    if (name != type.valid_name()) out_ += description(type.source_name);
    const std::string body = properties_of(type);
    out_ += body.empty() && type.is_edge ? "\n" : " {\n" + body + "}\n";
  }

  std::string properties_of(const TypeSurvey& type) {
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
    for (std::size_t i = 0; i < type.columns.size(); ++i) {
      const ColumnSurvey& column = type.columns[i];
      if (!column.is_property) continue;
      std::string name = property_name_of(column.field.name);
      std::string annotations = &column == type.key ? " @key" : "";
      if (!unchanged.contains(column.field.name)) {
        if (type.has_records) require_schemaless(column.field.name, column.file);
        name = unused_name(name.empty() ? "column_" + std::to_string(i + 1) : name, taken);
        if (match_key(name) != column.field.key || keys.count(column.field.key) > 1)
          annotations += description(column.field.name);
      }
      columnar::PropertyType held = column.profile.type();
      held.nullable = &column != type.key && (type.rows == 0 || type.has_created_nodes ||
                                              column.profile.value_count() < type.rows);
      body += fmt::format("  {}: {}{}\n", name, columnar::to_string(held), annotations);
      report(column);
    }
    if (type.labelled_rows == 0) return body;
    const bool is_single = type.labels_max == 1 && type.labelled_rows == type.rows;
    const bool is_taken = keys.contains("label") || keys.contains("labels");
    return body +
           fmt::format(
               "  {}: {}{}\n",
               unused_name(std::string(is_taken ? "node_" : "") + (is_single ? "label" : "labels"),
                           taken),
               is_single ? "String" : "[String]?", is_taken ? description(":LABEL") : "");
  }

  void report(const ColumnSurvey& column) {
    SchemaProposal& proposal = survey_.proposal;
    for (LoadWarning& warning : column.profile.warnings()) {
      warning.file = column.file;
      warning.column = column.field.column;
      (warning.kind == "mixed_values" || warning.kind == "doubtful_number"
           ? proposal.warnings
           : proposal.input_warnings)
          .push_back(std::move(warning));
    }
    if (!column.profile.may_be_dates() || !columnar::is_integer(column.profile.type().kind) ||
        std::exchange(has_reported_dates_, true))
      return;
    proposal.warnings.push_back(
        {"time_unit",
         "the integers look like dates written as YYYYMMDD; --time-unit digits "
         "makes all such columns dates or times",
         column.file, 0, column.field.column});
  }

  Survey& survey_;
  std::string& out_;
  std::vector<std::string> names_;
  bool has_reported_dates_ = false;
};

Result<SchemaProposal> propose_schema(std::vector<LoadSource> sources,
                                      const InferOptions& options) {
  Survey survey;
  BRAID_TRY(survey_sources(std::move(sources), options, survey));
  if (!survey.is_schemaless) {
    BRAID_TRY(connect_types(survey));
    BRAID_TRY(write_proposal(survey));
  }
  if (survey.is_schemaless) survey.proposal.schema = "schemaless\n";
  return std::move(survey.proposal);
}

}  // namespace

Status write_proposal(Survey& survey) {
  if (survey.types.empty())
    return Error(ErrorCode::bad_request, "cannot infer a schema: the files have no rows");
  ProposalWriter(survey).run();
  const auto checked = schema::make_catalog(survey.proposal.schema);
  if (checked || survey.is_schemaless) return Unit{};
  return Error(checked.error().code(), "cannot infer a valid schema: " + checked.error().message())
      .with("remedy", "use --type, --rename or --skip-column, or a schemaless graph");
}

}  // namespace braid::tabular

namespace braid {

Result<SchemaProposal> infer_schema(std::vector<LoadSource> sources, const InferOptions& options) {
  try {
    return tabular::propose_schema(std::move(sources), options);
  } catch (const std::bad_alloc&) {
    return Error(ErrorCode::resource_limit, "there is no more memory").with("resource", "memory");
  }
}

}  // namespace braid
