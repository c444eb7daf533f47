// SPDX-License-Identifier: Apache-2.0
// What `init` and the shell, which run in the client, ask of the graph at a URL.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/context.h"

namespace braid::cli::remote {

Result<std::string> read_schema(const Context& context, const std::string& branch);
Result<QueryResult> run_cypher(const Context& context, const std::string& branch,
                               std::string_view text, const Parameters& parameters);

/// Returns what `init` prints.
Result<Value::Object> create_graph(const Context& context, const std::string& schema,
                                   bool if_not_exists);
/// Creates the graph with the rows of `staging`. Returns the receipt.
Result<Value::Object> create_loaded_graph(Context& context, const std::string& schema,
                                          const Graph& staging);

}  // namespace braid::cli::remote
