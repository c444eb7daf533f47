// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/query_input.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "braid/schemaless.h"
#include "engine/statements/parameter_notation.h"
#include "formats/json/json.h"
#include "query/lang/cypher/errors.h"
#include "query/lang/gq/lexer.h"

namespace braid::ops {
namespace {

constexpr std::size_t kParametersBytesMax = std::size_t{64} << 20U;

Result<std::string> read_query_text(Call& call) {
  const Arguments& arguments = call.arguments();
  if (!arguments.has(kQueryText)) {
    return call.read_source(arguments.text(kQueryFile), query_bytes_max(arguments));
  }
  std::string text = arguments.text(kQueryText);
  call.set_source(arguments.statement.value_or(Source{kQueryText.spelled(), text}));
  return text;
}

Error with_language_hint(const Error& error, const Call& call, Language language) {
  if (language != Language::kGq || error.code() != ErrorCode::parse_error) return error;
  const auto cypher = engine::Script::of({call.source()->text, {}, Language::kCypher}, {});
  if (!cypher || !cypher->writes(0)) return error;
  return base::without_detail(error, "remedy")
      .with("remedy", call.arguments().statement ? "this is Cypher; first enter .lang cypher"
                                                 : "this is Cypher; use <lang cypher>"_refs);
}

Error with_parameter_hint(const Error& error, const Arguments& arguments) {
  const std::string* const parameter = error.detail("parameter");
  if (parameter == nullptr || arguments.has(kParameters) || arguments.has(kParametersFile)) {
    return error;
  }
  if (arguments.parameters.contains(*parameter)) return error;
  const std::string json = fmt::format("{{{}: …}}", json::to_text(*parameter));
  return error.with("remedy", arguments.statement ? fmt::format("first enter .params {}", json)
                                                  : fmt::format("add <params '{}'>"_refs, json));
}

}  // namespace

base::MarkedText require_query(const Arguments& arguments) {
  if (arguments.has(kQueryText) || arguments.has(kQueryFile)) return {};
  return "a query is missing: specify <query TEXT> or <query_file FILE>"_refs;
}

Parameters parameters_of(const Value::Object& members) {
  Parameters given;
  for (std::size_t i = 0; i < members.names.size(); ++i)
    given.emplace(members.names[i], members.values[i]);
  return given;
}

Result<Parameters> read_parameters(Call& call) {
  const Arguments& arguments = call.arguments();
  const Value* const typed = arguments.value(kParameters);
  if (typed != nullptr && typed->is<Value::Object>())
    return parameters_of(*typed->as<Value::Object>());
  std::string text = arguments.text(kParameters);
  if (arguments.has(kParameters)) {
    call.set_source({kParameters.spelled(), text});
  } else if (arguments.has(kParametersFile)) {
    BRAID_ASSIGN(text, call.read_source(arguments.text(kParametersFile), kParametersBytesMax));
  } else {
    return arguments.parameters;
  }
  return json::parse_parameters(text, call.host().holder());
}

Result<QueryInput> read_query(Call& call) {
  BRAID_ASSIGN(Parameters parameters, read_parameters(call));
  BRAID_ASSIGN(std::string text, read_query_text(call));
  call.host().show_statement(text);
  return QueryInput{std::move(text), std::move(parameters)};
}

std::optional<Language> stated_language(const Arguments& arguments) {
  if (arguments.has(kLanguage)) return engine::language_named(arguments.text(kLanguage));
  std::string path = arguments.text(kQueryFile);
  for (char& c : path) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  if (path.ends_with(".rq") || path.ends_with(".ru")) return Language::kSparql;
  const std::size_t dot = path.rfind('.');
  return dot == std::string::npos ? std::nullopt : engine::language_named(path.substr(dot + 1));
}

Language default_language(std::string_view schema) {
  return schema.starts_with(kSchemaless) ? Language::kCypher : Language::kGq;
}

std::size_t query_bytes_max(const Arguments& arguments) {
  return stated_language(arguments) == Language::kGq ? gq::kTextBytesMax : cypher::kTextBytesMax;
}

Status split_query(Call& call, const Graph& graph, QueryInput& input) {
  const Arguments& arguments = call.arguments();
  input.name = arguments.text(kQueryName);
  engine::SentText sent{input.text, input.name, stated_language(arguments)};
  // On a reader of shared storage, a snapshot costs a request. Most texts show their language.
  if (!sent.language && engine::detect_language(sent.text, Language::kGq) !=
                            engine::detect_language(sent.text, Language::kCypher)) {
    // The statement reports a failure.
    if (const auto snapshot = graph.read()) sent.usual = default_language(snapshot->schema());
  }
  BRAID_ASSIGN(input.script, engine::Script::of(sent, input.parameters));
  const Language language = input.script->language();
  engine::note_plain_json(input.parameters, language);
  const bool has_no_name = engine::has_scripts(language) ||
                           (language == Language::kGq && engine::is_bare_gq(input.text));
  // The name of a domain operation's mutation is left to the engine.
  if (!has_no_name || !arguments.has(kQueryName) ||
      !arguments.operation().find(kQueryName.name)->is_positional)
    return Unit{};
  return Error(ErrorCode::not_found, fmt::format("the text has no query {}", input.name))
      .with("query", input.name)
      .with("remedy", "a single statement has no name; omit NAME");
}

Error statement_error(const Error& error, const Call& call, const QueryInput& input) {
  return with_parameter_hint(with_language_hint(error, call, input.script->language()),
                             call.arguments());
}

}  // namespace braid::ops
