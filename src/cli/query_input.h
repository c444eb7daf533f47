// SPDX-License-Identifier: Apache-2.0
// The options that supply the text of a query or mutation and its parameters.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>

#include "braid/graph.h"
#include "cli/command.h"
#include "cli/context.h"

namespace braid::cli {

inline constexpr Option kQueryName{.name = "NAME",
                                   .help = "The query to run, if the text contains several"};
inline constexpr Option kQueryText{.name = "-e",
                                   .value = "TEXT",
                                   .help = "The query text (.gq)",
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
inline constexpr Option kQueryInputOptions[] = {kQueryText, kQueryFile, kParameters,
                                                kParametersFile};

struct QueryInput {
  std::string text;
  Parameters parameters;
};

/// A Command::check that requires -e or --file.
std::string require_query(const Arguments& arguments);

/// Reads the parameters and the text. The positions of later errors refer to the text.
Result<QueryInput> read_query(Context& context);

/// If `error` is about a parameter and none were supplied, adds a hint on how to supply it.
Error with_parameter_hint(const Error& error, const Arguments& arguments);

}  // namespace braid::cli
