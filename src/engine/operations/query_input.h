// SPDX-License-Identifier: Apache-2.0
// The fields that supply the text of a query or mutation and its parameters.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "engine/operations/arguments.h"
#include "engine/operations/call.h"
#include "engine/statements/language.h"
#include "engine/statements/script.h"

namespace braid::ops {

inline constexpr Field kQueryName{.name = "name",
                                  .help = "The query to run, if the text contains several",
                                  .is_positional = true};
inline constexpr Field kQueryText{.name = "query",
                                  .placeholder = "TEXT",
                                  .help = "The query text",
                                  .check = nullptr,
                                  .excludes = "query_file"};
inline constexpr Field kQueryFile{.name = "query_file",
                                  .type = FieldType::kFile,
                                  .placeholder = "FILE",
                                  .help = "Read the query from FILE; - for standard input",
                                  .is_local = true};
inline constexpr Field kParameters{.name = "params",
                                   .type = FieldType::kJson,
                                   .placeholder = "JSON",
                                   .help = "The query parameters, as a JSON object",
                                   .excludes = "params_file"};
inline constexpr Field kParametersFile{
    .name = "params_file",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help = "Read the parameters from FILE; - for standard input",
    .is_local = true};
inline constexpr Field kLanguage{
    .name = "lang",
    .placeholder = "LANGUAGE",
    .help = "gq, cypher, sql, graphql or sparql (default: by file suffix, or detected)",
    .choices = engine::kLanguageNames};
inline constexpr Field kQueryInputFields[] = {kQueryText, kQueryFile, kLanguage, kParameters,
                                              kParametersFile};

struct QueryInput {
  std::string text;
  Parameters parameters;
  /// Set by split_query(). It refers to the text and the name.
  std::optional<engine::Script> script = {};
  std::string name = {};
};

/// From --lang, or else from the suffix of --file.
std::optional<Language> stated_language(const Arguments& arguments);
/// Cypher for a schemaless graph.
Language default_language(std::string_view schema);
/// The size limit of a text that may be in the stated language.
std::size_t query_bytes_max(const Arguments& arguments);

/// A Operation::check that requires -e or --file.
base::MarkedText require_query(const Arguments& arguments);

Parameters parameters_of(const Value::Object& members);
/// From --params or --params-file.
Result<Parameters> read_parameters(Call& call);
/// Reads the parameters and the text. The positions of later errors refer to the text.
Result<QueryInput> read_query(Call& call);

/// Chooses the language and finds the statements. If there are several, checks the syntax of all.
Status split_query(Call& call, const Graph& graph, QueryInput& input);

/// Adds hints about options to the error of a statement.
Error statement_error(const Error& error, const Call& call, const QueryInput& input);

}  // namespace braid::ops
