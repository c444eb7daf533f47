// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/bolt/source_declarations.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "clients/cli/bolt/bolt_client.h"
#include "formats/json/json.h"
#include "query/lang/cypher/declaration_text.h"
#include "storage/schema/bindings.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/parser.h"
#include "storage/schema/search_annotations.h"
#include "storage/schema/text_analyzers.h"

namespace braid::cli {
namespace {

using schema::NamedDeclaration;

Error missing_feature(std::string_view what, std::string_view name) {
  return {ErrorCode::unsupported, fmt::format("Braid does not have the {} \"{}\"", what, name)};
}

/// Only the last word of the statement has it.
Result<schema::MergeRule> shown_merge_rule(const Value::Object& row) {
  const std::string statement = json::text_in(row, "createStatement");
  const std::string keyword = statement.substr(statement.rfind(' ') + 1);
  for (std::size_t i = 0; i < cypher::kMergeRuleKeywords.size(); ++i) {
    if (cypher::kMergeRuleKeywords[i] == keyword) return static_cast<schema::MergeRule>(i);
  }
  return missing_feature("merge rule", keyword);
}

Result<NamedDeclaration> shown_declaration(const Value::Object& row) {
  NamedDeclaration declaration;
  declaration.name = json::text_in(row, "name");
  declaration.is_edge = json::text_in(row, "entityType") == "RELATIONSHIP";
  declaration.labels = texts_in(row, "labelsOrTypes");
  declaration.properties = texts_in(row, "properties");
  declaration.analyzer = schema::kDefaultAnalyzer;
  // The names of Neo4j 4.4 and of Cypher 25.
  std::string type = json::text_in(row, "type");
  if (type == "BTREE") type = "RANGE";
  if (type == "NODE_PROPERTY_UNIQUENESS") type = "UNIQUENESS";
  if (type == "RELATIONSHIP_PROPERTY_UNIQUENESS") type = "RELATIONSHIP_UNIQUENESS";
  for (int kind = 0; kind <= static_cast<int>(NamedDeclaration::Kind::vector); ++kind) {
    declaration.kind = static_cast<NamedDeclaration::Kind>(kind);
    if (cypher::shown_type(declaration) != type) continue;
    if (declaration.kind == NamedDeclaration::Kind::merge) {
      BRAID_ASSIGN(declaration.rule, shown_merge_rule(row));
    }
    return declaration;
  }
  return missing_feature("type", type);
}

/// Returns the names of the settings that have no counterpart.
Result<std::vector<std::string>> take_index_settings(const Value::Object& row,
                                                     NamedDeclaration& index) {
  std::vector<std::string> others;
  const auto* settings = columnar::find_field_as<Value::Object>(row, "options");
  if (settings != nullptr)
    settings = columnar::find_field_as<Value::Object>(*settings, "indexConfig");
  for (std::size_t i = 0; settings != nullptr && i < settings->names.size(); ++i) {
    const std::string& name = settings->names[i];
    const std::string text = base::lower_case(json::text_in(*settings, name));
    const auto* const number = settings->values[i].as<std::int64_t>();
    if (name == "fulltext.analyzer") {
      if (!schema::language_of_analyzer(text)) return missing_feature("analyzer", text);
      index.analyzer = schema::stored_analyzer(text);
    } else if (name == "vector.similarity_function") {
      if (text != "cosine" && text != "euclidean") return missing_feature("similarity", text);
      index.metric = text == "cosine" ? schema::Metric::cosine : schema::Metric::l2;
    } else if (name == "vector.dimensions" && number != nullptr &&
               std::in_range<std::uint32_t>(*number)) {
      index.dimensions = static_cast<std::uint32_t>(*number);
    } else if (name == "embed.source") {
      index.embed_source = json::text_in(*settings, name);
    } else if (name == "embed.model") {
      index.embed_model = json::text_in(*settings, name);
    } else if (name == "embed.given") {
      index.is_given = settings->values[i] == Value(true);
    } else if (settings->values[i] != Value(false)) {
      others.push_back(name);
    }
  }
  return others;
}

Status declare_shown(const Value::Object& row, Graph& graph, const WriteOptions& write,
                     std::vector<Omission>& omissions) {
  BRAID_ASSIGN(NamedDeclaration declaration, shown_declaration(row));
  BRAID_ASSIGN(const std::vector<std::string> ignored, take_index_settings(row, declaration));
  std::string statement = cypher::create_statement(declaration);
  if (declaration.kind == NamedDeclaration::Kind::type) {
    const std::string types = json::text_in(row, "propertyType");
    if (types.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ <|>") != std::string::npos)
      return missing_feature("property type", types);
    statement += types;  // it ends with the declaration's list of types, which is empty
  }
  MutateOptions options{write};
  options.language = Language::kCypher;
  BRAID_ASSIGN(const StatementResult result, graph.execute(statement, {}, options));
  if (!result.receipt.commit)
    return Error(ErrorCode::already_exists, "another index has the same definition");
  if (!ignored.empty()) {
    omissions.push_back({"setting", declaration.name,
                         fmt::format("Braid does not use {}", fmt::join(ignored, ", "))});
  }
  return Unit{};
}

Result<std::uint64_t> declare_all_shown(const std::string& kind,
                                        std::span<const Value::Object> rows, Graph& graph,
                                        const WriteOptions& write,
                                        std::vector<Omission>& omissions) {
  std::uint64_t count = 0;
  for (const Value::Object& row : rows) {
    if (!json::text_in(row, "owningConstraint").empty() ||
        json::text_in(row, "uniqueness") == "UNIQUE")
      continue;
    const Status declared = declare_shown(row, graph, write, omissions);
    if (declared) {
      ++count;
      continue;
    }
    const Error& error = declared.error();
    if (error.kind() != ErrorKind::kInvalid && error.code() != ErrorCode::already_exists)
      return error;
    omissions.push_back({kind, json::text_in(row, "name"), error.message()});
  }
  return count;
}

}  // namespace

Result<std::uint64_t> copy_constraints(std::span<const Value::Object> rows, Graph& graph,
                                       const WriteOptions& write,
                                       std::vector<Omission>& omissions) {
  return declare_all_shown("constraint", rows, graph, write, omissions);
}

Result<std::uint64_t> copy_indexes(std::span<const Value::Object> rows, Graph& graph,
                                   const WriteOptions& write, std::vector<Omission>& omissions) {
  return declare_all_shown("index", rows, graph, write, omissions);
}

void remove_planned_keys(std::string_view schema, std::vector<Value::Object>& constraints) {
  const Result<schema::Document> document = schema::parse(schema);
  if (!document || !document->is_schemaless) return;
  for (const NamedDeclaration& plan : document->named) {
    if (!plan.is_plan() || plan.is_edge) continue;
    const std::string name = schema::key_constraint_name(plan.labels.front());
    if (std::ranges::count(document->named, name, &NamedDeclaration::name) > 0) continue;
    std::erase_if(constraints,
                  [&](const Value::Object& row) { return json::text_in(row, "name") == name; });
  }
}

Status copy_load_plans(std::string_view schema, Graph& graph, const WriteOptions& write) {
  BRAID_ASSIGN(const schema::Document document, schema::parse(schema));
  std::string plans;
  for (const NamedDeclaration& declaration : document.named) {
    if (declaration.is_plan()) plans += '\n' + schema::print(declaration);
  }
  if (plans.empty() || !document.is_schemaless) return Unit{};
  BRAID_ASSIGN(const Snapshot head, graph.read(write.branch));
  BRAID_TRY(graph.apply_schema(head.schema() + plans + '\n', SchemaOptions{write}));
  return Unit{};
}

}  // namespace braid::cli
