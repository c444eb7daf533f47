// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/compile.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "query/lang/gq/mutation_lowerer.h"
#include "query/lang/gq/read_lowerer.h"
#include "query/lang/gq/syntax_parser.h"

namespace braid::gq {
namespace {

Result<const syntax::Query*> query_named(const syntax::Document& document, std::string_view name) {
  const std::vector<syntax::Query>& queries = document.queries;
  if (document.branch) {
    return Error(
        ErrorCode::bad_request,
        "a branch statement cannot be prepared or combined with other changes; run it by itself");
  }
  if (queries.empty()) return Error(ErrorCode::bad_request, "the text has no query");
  if (name.empty() && queries.size() == 1) return &queries.front();
  std::string names;
  for (const syntax::Query& query : queries) {
    if (query.name.text == name) return &query;
    if (!names.empty()) names += ", ";
    names += query.name.text;
  }
  if (!name.empty()) {
    const Error error = Error(ErrorCode::not_found, fmt::format("the text has no query {}", name))
                            .with("query", std::string(name))
                            .with("queries", names);
    return base::suggesting(error, name, queries, [](const syntax::Query& query) {
      return std::string_view(query.name.text);
    });
  }
  return Error(ErrorCode::bad_request, "the text has several queries; name the one to run")
      .with("queries", names);
}

}  // namespace

Result<Compiled> compile(const syntax::Query& query, const schema::Schema& schema) {
  if (schema.is_schemaless()) {
    return unsupported(".gq queries on a schemaless graph", query.name.span)
        .with("remedy", "use Cypher: <lang cypher>, or Language::kCypher in the C++ API"_refs);
  }
  const bool is_mutation = !std::holds_alternative<syntax::Read>(query.body);
  BRAID_ASSIGN(const ParameterTable parameters,
               ParameterTable::make(query.parameters, is_mutation));
  Compiled out;  // Q6: each part is made by ir/typing.h
  if (const auto* read = std::get_if<syntax::Read>(&query.body)) {
    BRAID_ASSIGN(ir::ReadQuery lowered, ReadLowerer(parameters, schema).run(*read));
    lowered.name = query.name.text;
    out.query = std::move(lowered);
    out.mode = read->mode;
    return out;
  }
  const auto& statements = std::get<std::vector<syntax::Statement>>(query.body);
  BRAID_ASSIGN(ir::Mutation lowered, lower_mutation(statements, parameters, schema));
  lowered.name = query.name.text;
  out.query = std::move(lowered);
  return out;
}

Result<Compiled> compile(std::string_view text, std::string_view name,
                         const schema::Schema& schema) {
  BRAID_ASSIGN(const syntax::Document document, syntax::parse(text));
  BRAID_ASSIGN(const syntax::Query* query, query_named(document, name));
  return compile(*query, schema);
}

}  // namespace braid::gq
