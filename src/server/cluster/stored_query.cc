// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/stored_query.h"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "engine/statements/compiled_query.h"
#include "formats/json/json.h"
#include "query/lang/gq/lint.h"
#include "query/lang/gq/syntax_parser.h"
#include "server/cluster/declaration.h"
#include "storage/schema/catalog.h"

namespace braid::cluster {
namespace {

constexpr std::size_t kStoredQueriesMax = 1'024;
constexpr std::size_t kQueryFileBytesMax = std::size_t{256} << 10U;

Value describe_parameter(const StoredQuery::Parameter& parameter) {
  const columnar::PropertyType& type = parameter.type;
  auto out = json::object(
      {{"name", parameter.name}, {"kind", gq::kind_name(type.kind)}, {"nullable", type.nullable}});
  if (type.shape == columnar::Shape::list) {
    json::set(out, "kind", "list");
    json::set(out, "item_kind", gq::kind_name(type.kind));
  } else if (type.shape == columnar::Shape::vector) {
    json::set(out, "kind", "vector");
    json::set(out, "vector_dim", type.vector_size);
  }
  return out;
}

Status add_query(StoredQuery query, const gq::syntax::Query& header, StoredQueries& queries) {
  Value::List parameters;
  for (const auto& parameter : header.parameters) {
    query.parameters.push_back({parameter.name.text, parameter.type});
    parameters.push_back(describe_parameter(query.parameters.back()));
  }
  query.description = json::object(
      {{"name", query.name}, {"tool_name", query.name}, {"mutation", query.is_mutation}});
  if (!header.description.empty()) json::set(query.description, "description", header.description);
  if (!header.instruction.empty()) json::set(query.description, "instruction", header.instruction);
  json::set(query.description, "params", std::move(parameters));
  if (queries.size() == kStoredQueriesMax) {
    return Error(ErrorCode::resource_limit, "the graph has too many stored queries")
        .with("limit", kStoredQueriesMax);
  }
  const std::string name = query.name;
  if (queries.try_emplace(name, std::move(query)).second) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format("the stored query {} is defined twice; rename one", name))
      .at(header.name.span);
}

Status add_gq_queries(const SourceFile& file, const schema::Schema& schema,
                      StoredQueries& queries) {
  BRAID_ASSIGN(const auto document, gq::syntax::parse(file.text));
  if (document.branch)
    return Error(ErrorCode::bad_request, "a branch statement cannot be a stored query");
  if (!file.query.empty()) BRAID_TRY(gq::compile(file.text, file.query, schema));
  for (const auto& query : document.queries) {
    if (!file.query.empty() && query.name.text != file.query) continue;
    if (query.name.text.empty()) {
      return Error(ErrorCode::bad_request,
                   "a stored query needs a name; write it as query NAME(...) { ... }");
    }
    BRAID_TRY(gq::compile(query, schema));
    const bool is_mutation = !std::holds_alternative<gq::syntax::Read>(query.body);
    BRAID_TRY(add_query({query.name.text, file.text, Language::kGq, is_mutation}, query, queries));
  }
  return Unit{};
}

bool declares_parameter(const gq::syntax::Query& header, std::string_view name) {
  return std::any_of(header.parameters.begin(), header.parameters.end(),
                     [&](const auto& each) { return each.name.text == name; });
}

Status read_annotation(std::string_view comment, gq::syntax::Query& header) {
  const std::string_view word = comment.substr(0, comment.find_first_of(" \t"));
  const std::string_view rest = base::trim(comment.substr(word.size()));
  if (word == "@description" || word == "@instruction") {
    std::string& text = word == "@description" ? header.description : header.instruction;
    if (!text.empty()) text += ' ';
    text += rest;
  } else if (word == "@param") {
    // The declaration has the syntax of a .gq parameter.
    const auto parsed = gq::syntax::parse(fmt::format("query q({}\n) {{ delete T }}", rest));
    if (!parsed) return parsed.error().with("remedy", "write it as // @param $name: String");
    for (const auto& parameter : parsed->queries.front().parameters) {
      if (declares_parameter(header, parameter.name.text)) {
        return Error(ErrorCode::bad_request,
                     fmt::format("the parameter ${} is declared twice", parameter.name.text));
      }
      header.parameters.push_back(parameter);
    }
  }
  return Unit{};
}

Result<gq::syntax::Query> read_cypher_header(std::string_view text) {
  gq::syntax::Query header;
  for (std::uint32_t number = 1; !text.empty(); ++number) {
    std::size_t size = 1;
    while (size < text.size() && !base::ends_line(text, size - 1)) ++size;
    const std::string_view line = base::trim(text.substr(0, size));
    text.remove_prefix(size);
    if (line.empty()) continue;
    if (!line.starts_with("//")) break;
    const Status read = read_annotation(base::trim(line.substr(2)), header);
    if (!read) return read.error().at({.line = number});
  }
  return header;
}

Status add_cypher_query(const SourceFile& file,
                        const std::shared_ptr<const schema::Catalog>& catalog,
                        StoredQueries& queries) {
  const std::string base_name = file.path.substr(file.path.rfind('/') + 1);
  const std::string name =
      file.query.empty() ? base_name.substr(0, base_name.rfind('.')) : file.query;
  BRAID_TRY(check_name("query", name));
  BRAID_ASSIGN(const auto header, read_cypher_header(file.text));
  engine::QueryText text;
  text.text = file.text;
  text.language = Language::kCypher;
  BRAID_ASSIGN(const auto compiled, engine::CompiledQuery::compile(text, catalog, {}));
  for (const std::string& used : compiled->statement().parameters) {
    if (declares_parameter(header, used)) continue;
    return Error(ErrorCode::type_error,
                 fmt::format("the parameter ${0} has no type; start the file with a line such as "
                             "// @param ${0}: String",
                             used));
  }
  return add_query({name, file.text, Language::kCypher, compiled->writes()}, header, queries);
}

}  // namespace

Result<Parameters> StoredQuery::bind(Parameters given) const {
  if (language == Language::kGq) return given;
  std::vector<ir::Parameter> declared;
  declared.reserve(parameters.size());
  for (const Parameter& parameter : parameters)
    declared.push_back({parameter.name, parameter.type});
  BRAID_ASSIGN(auto values, gq::bind(declared, given));
  for (std::size_t i = 0; i < values.size(); ++i) given[parameters[i].name] = std::move(values[i]);
  return given;
}

Result<StoredQueries> compile_queries(const std::vector<SourceFile>& files,
                                      std::string_view schema) {
  StoredQueries queries;
  if (files.empty()) return queries;
  BRAID_ASSIGN(auto parsed, schema::make_catalog(schema));
  const auto catalog = std::make_shared<const schema::Catalog>(std::move(parsed));
  for (const SourceFile& file : files) {
    if (file.text.size() > kQueryFileBytesMax) {
      return file.locate(Error(ErrorCode::resource_limit,
                               "a file of stored queries may have at most 256 KiB; split it"));
    }
    const Status added = base::lower_case(file.path).ends_with(".cypher")
                             ? add_cypher_query(file, catalog, queries)
                             : add_gq_queries(file, catalog->schema(), queries);
    if (!added) return file.locate(added.error());
  }
  return queries;
}

}  // namespace braid::cluster
