// SPDX-License-Identifier: Apache-2.0
// The options that supply the text of a query or mutation and its parameters.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "clients/cli/command.h"
#include "clients/cli/context.h"

namespace braid::cli {

inline constexpr Option kQueryName{.name = "NAME",
                                   .help = "The query to run, if the text contains several"};
inline constexpr Option kQueryText{.name = "-e",
                                   .value = "TEXT",
                                   .help = "The query text",
                                   .check = nullptr,
                                   .excludes = "--file"};
inline constexpr Option kQueryFile{.name = "--file",
                                   .value = "FILE",
                                   .help = "Read the query from FILE; - for standard input",
                                   .is_input = true};
inline constexpr Option kParameters{.name = "--params",
                                    .value = "JSON",
                                    .help = "The query parameters, as a JSON object",
                                    .excludes = "--params-file"};
inline constexpr Option kParametersFile{
    .name = "--params-file",
    .value = "FILE",
    .help = "Read the parameters from FILE; - for standard input",
    .is_input = true};
/// By the values of Language.
inline constexpr std::string_view kLanguageNames[] = {"gq", "cypher", "sql", "graphql", "sparql"};
inline constexpr Option kLanguage{
    .name = "--lang",
    .value = "LANGUAGE",
    .help = "gq, cypher, sql, graphql or sparql (default: by file suffix or kind of graph)",
    .choices = kLanguageNames};
inline constexpr Option kQueryInputOptions[] = {kQueryText, kQueryFile, kLanguage, kParameters,
                                                kParametersFile};

struct QueryInput {
  std::string text;
  Parameters parameters;
  // Set by split_query().
  Language language = Language::kGq;
  /// At least one. A .gq text is one statement.
  std::vector<SourceSpan> statements = {};

  std::string_view statement(std::size_t i) const {
    return std::string_view(text).substr(statements[i].byte, statements[i].length);
  }
};

std::optional<Language> language_named(std::string_view name);
/// From --lang, or else from the suffix of --file.
std::optional<Language> stated_language(const Arguments& arguments);
/// Cypher for a schemaless graph.
Language default_language(std::string_view schema);
/// The size limit of a text that may be in the stated language.
std::size_t query_bytes_max(const Arguments& arguments);

/// A Command::check that requires -e or --file.
std::string require_query(const Arguments& arguments);

/// From --params or --params-file.
Result<Parameters> read_parameters(Context& context);
/// Reads the parameters and the text. The positions of later errors refer to the text.
Result<QueryInput> read_query(Context& context);

/// Chooses the language and finds the statements. If there are several, checks the syntax of all.
Status split_query(Context& context, const Graph& graph, QueryInput& input);

/// The error of statement `i` with its position in the whole text, and with hints about options.
Error statement_error(const Error& error, const Context& context, const QueryInput& input,
                      std::size_t i);

}  // namespace braid::cli
