// SPDX-License-Identifier: Apache-2.0
// braid query, braid mutate
#include <algorithm>

#include "cli/context.h"
#include "cli/groups.h"
#include "cli/options.h"
#include "cli/query_input.h"
#include "cli/words.h"

namespace braid::cli::query_group {
namespace {

constexpr std::string_view kQueryFormats[] = {"table", "kv", "csv", "jsonl", "json", "arrow"};
constexpr Option kQueryFormat = [] {
  Option option = kFormat.with_help("Output format: table, kv, csv, jsonl, json or arrow");
  option.choices = kQueryFormats;
  return option;
}();
constexpr Option kLimitRows{.name = "--limit-rows",
                            .value = "N",
                            .help = "Fail if the result has more than N rows",
                            .check = check_positive_number};
constexpr Option kTimeout{.name = "--timeout",
                          .value = "SECONDS",
                          .help = "Cancel the query after this time",
                          .check = check_seconds};
constexpr Option kMemory{.name = "--memory",
                         .value = "SIZE",
                         .help = "Memory limit (default: half of the system's memory)",
                         .check = check_memory_size};
constexpr Option kExplain{.name = "--explain", .help = "Print the plan without running the query"};
constexpr Option kProfile{.name = "--profile",
                          .help = "Run the query, then print the plan with each operator's output",
                          .excludes = "--explain"};

std::uint64_t memory_limit(const Arguments& arguments) {
  return memory_of(arguments.text(kMemory)).value_or(default_query_memory_bytes());
}

QueryOptions query_options(const Arguments& arguments) {
  QueryOptions query;
  query.name = arguments.text(kQueryName);
  query.memory_bytes_max = memory_limit(arguments);
  query.rows_max = arguments.number(kLimitRows).value_or(0);
  // The library takes 0 as no limit, so --timeout 0 becomes the smallest limit.
  if (const auto limit_ms = milliseconds_of(arguments, kTimeout)) {
    query.time_ms_max = std::max<std::uint64_t>(*limit_ms, 1);
  }
  if (arguments.has(kExplain)) query.mode = QueryOptions::Mode::kExplain;
  if (arguments.has(kProfile)) query.mode = QueryOptions::Mode::kProfile;
  return query;
}

Result<int> run_query(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const QueryInput input, read_query(context));
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, arguments));
  const QueryOptions query = query_options(arguments);
  if (arguments.text(kQueryFormat) == "arrow") {
    const Status written =
        snapshot.query_arrow(input.text, input.parameters, query, context.output_sink());
    if (!written) return with_parameter_hint(written.error(), arguments);
    return 0;
  }
  const Result<QueryResult> rows = snapshot.query(input.text, input.parameters, query);
  if (!rows) return with_parameter_hint(rows.error(), arguments);
  BRAID_TRY(context.print_rows(*rows));
  return 0;
}

Result<int> run_mutate(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const QueryInput input, read_query(context));
  MutateOptions mutate{write_options_of(arguments)};
  mutate.name = arguments.text(kQueryName);
  mutate.all = arguments.has(kYes);
  mutate.memory_bytes_max = memory_limit(arguments);
  return context.write_graph([&](Graph& graph) -> Status {
    Result<Receipt> receipt = graph.mutate(input.text, input.parameters, mutate);
    if (!receipt && receipt.error().code() == ErrorCode::confirmation_required) {
      BRAID_TRY(context.confirm(receipt.error().message()));
      mutate.all = true;
      receipt = graph.mutate(input.text, input.parameters, mutate);
    }
    if (!receipt) return with_parameter_hint(receipt.error(), arguments);
    return context.print_receipt(*receipt, "no row matched, or all already had these values");
  });
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "query",
       .summary = "Run a query",
       .examples = {R"(braid query shop.braid --file people.gq person --params '{"slug":"ann"}')",
                    "braid query shop.braid -e 'query q() { match { $p: Person { slug: \"ann\" } } "
                    "return { $p } }'"},
       .options = options(kGraph, kQueryName, kQueryInputOptions, kReadOptions, kQueryFormat,
                          kJsonSafeIntegers, kLimitRows, kTimeout, kMemory, kExplain, kProfile),
       .check = require_query,
       .run = run_query});
  commands.push_back(
      {.name = "mutate",
       .summary = "Insert, update or delete rows in one commit",
       .examples = {"braid mutate shop.braid -e 'query q() { update Person set { age: 31 } "
                    "where slug = \"ann\" }'"},
       .options = options(kGraph, kQueryName, kQueryInputOptions,
                          kYes.with_help("Allow an update or delete of all rows of a type"),
                          kMemory, kBranchWriteOptions, kWriteOptions),
       .check = require_query,
       .run = run_mutate});
}

}  // namespace braid::cli::query_group
