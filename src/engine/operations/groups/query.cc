// SPDX-License-Identifier: Apache-2.0
// Operations: query, mutate.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "braid/query_warnings.h"
#include "braid/rdf.h"
#include "braid/statement.h"
#include "engine/admin/result_files.h"
#include "engine/core/access/permit.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/query_input.h"
#include "engine/operations/text/text.h"
#include "engine/operations/vector_fields.h"
#include "engine/operations/vectors.h"
#include "engine/operations/words.h"
#include "engine/statements/result_types.h"
#include "query/lang/sparql/rdf/formats.h"

namespace braid::ops::query_group {
namespace {

constexpr std::string_view kQueryFormats[] = {
    "table",   "kv",          "csv",        "csv-excel",  "jsonl",      "json",   "arrow",
    "parquet", "sparql-json", "sparql-xml", "sparql-csv", "sparql-tsv", "turtle", "ntriples"};
constexpr Field kQueryFormat = [] {
  Field field = kFormat.with_help(
      "Output format: table, kv, csv, csv-excel, jsonl, json, arrow or parquet; for SPARQL also "
      "sparql-json, sparql-xml, sparql-csv, sparql-tsv, turtle or ntriples");
  field.choices = kQueryFormats;
  return field;
}();
constexpr Field kLimitRows =
    positive_field("limit_rows", "N", "Fail if the result has more than N rows");
constexpr Field kTimeout = seconds_field("timeout", "Cancel the query after this time");
constexpr Field kMemory = size_field("memory", "Memory limit (default: half of the memory budget)");
constexpr Field kTempSpace{
    .name = "temp_space",
    .placeholder = "SIZE",
    .help = "Limit on temporary files beyond <memory>; 0 disables them (default: 32G)"_refs,
    .check = [](std::string_view value) {
      return value == "0" ? std::string() : check_memory_size(value);
    }};
constexpr Field kQueryThreads =
    positive_field("threads", "N", "The number of threads to use (default: one for each core)");
constexpr Field kSqlActor =
    kActor.with_help("Read the SQL user tables of this actor (default: the system user)");
constexpr Field kExplain = flag_field("explain", "Print the plan without running the query");
constexpr Field kProfile{.name = "profile",
                         .type = FieldType::kFlag,
                         .help = "Run the query, then print the plan with each operator's output",
                         .excludes = "explain"};

std::uint64_t memory_limit(const Arguments& arguments) {
  return memory_of(arguments.text(kMemory)).value_or(default_query_memory_bytes());
}

QueryOptions query_options(const Arguments& arguments, Language language) {
  QueryOptions query;
  query.language = language;
  query.cancellation = arguments.cancellation;
  query.idle_ms_max = 0;  // the output may go to a pager
  query.name = arguments.text(kQueryName);
  query.memory_bytes_max = memory_limit(arguments);
  if (arguments.has(kTempSpace))
    query.temporary_bytes_max = memory_of(arguments.text(kTempSpace)).value_or(0);
  query.rows_max = arguments.number(kLimitRows).value_or(0);
  // The library takes 0 as no limit, so --timeout 0 becomes the smallest limit.
  if (const auto limit_ms = milliseconds_of(arguments, kTimeout)) {
    query.time_ms_max = std::max<std::uint64_t>(*limit_ms, 1);
  }
  if (arguments.has(kExplain)) query.mode = QueryOptions::Mode::kExplain;
  if (arguments.has(kProfile)) query.mode = QueryOptions::Mode::kProfile;
  query.threads = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(arguments.number(kQueryThreads).value_or(0), UINT32_MAX));
  query.exact_search = arguments.has(kExact);
  query.partial_search = arguments.has(kPartial);
  return query;
}

/// Only the interactive shell replies with it.
Status reply_row_count(Call& call, std::size_t rows) {
  if (!call.arguments().statement || !call.can_ask()) return Unit{};
  BRAID_TRY(call.flush());
  call.notify({.text = fmt::format("({} {})\n", rows, rows == 1 ? "row" : "rows")});
  return Unit{};
}

Status stream_rows(Call& call, QueryCursor& cursor) {
  QueryResult batch{cursor.columns(), {}};
  for (std::size_t rows = 0;; rows += batch.rows.size()) {
    BRAID_ASSIGN(batch.rows, cursor.next());
    BRAID_TRY(call.reply_rows(batch, rows > 0));
    if (batch.rows.empty()) return reply_row_count(call, rows);
    BRAID_TRY(call.flush());
  }
}

/// After the statement has succeeded: with --json, the standard error of a failure is one object.
void reply_query_warnings(const Call& call, const std::vector<Warning>& warnings,
                          const QueryInput& input, std::size_t i) {
  for (const Warning& warning : warnings) {
    const std::string place = input.script->size() > 1 ? fmt::format("statement {}, ", i + 1) : "";
    call.warn(Warning::received(place + warning));
  }
}

/// Requires: the script has one statement.
Status reply_result_file(Call& call, const Snapshot& snapshot, const QueryInput& input,
                         const QueryOptions& query) {
  BRAID_ASSIGN(engine::TypedResult rows,
               engine::query_with_types(
                   snapshot, {input.script->statement(0).text, query.name, query.language},
                   input.parameters, query));
  if (omits_vectors(call.arguments())) VectorOmitter().omit(rows.result);
  const std::vector<Warning> warnings = rows.result.warnings;
  BRAID_TRY(call.arguments().text(kQueryFormat) == "arrow"
                ? engine::write_arrow_result(rows, call.output_sink())
                : engine::write_parquet_result(std::move(rows), call.output_sink()));
  reply_query_warnings(call, warnings, input, 0);
  return Unit{};
}

Status reply_query_result(Call& call, const Snapshot& snapshot, const QueryInput& input,
                          std::size_t i) {
  const Arguments& arguments = call.arguments();
  const QueryOptions query = query_options(arguments, input.script->language());
  const std::string_view text = input.script->statement(i).text;
  const auto results =
      rdf::find_format<SparqlFormat>(rdf::kResultNames, arguments.text(kQueryFormat));
  const auto syntax = rdf::find_format<RdfSyntax>(rdf::kSyntaxNames, arguments.text(kQueryFormat));
  if (results || syntax) {
    if (input.script->language() != Language::kSparql)
      return Error(ErrorCode::bad_request, "this <format> requires <lang sparql>"_refs);
    if (omits_vectors(arguments))
      return Error(ErrorCode::bad_request, "this <format> cannot omit vectors; use json"_refs);
    SparqlQueryOptions standard{query};
    standard.format = results.value_or(standard.format);
    standard.syntax = syntax.value_or(standard.syntax);
    standard.begin = [&](bool is_graph) -> Status {
      if (is_graph == syntax.has_value()) return Unit{};
      return Error(ErrorCode::bad_request,
                   is_graph ? "the result is a graph; use <format turtle> or <= ntriples>"_refs
                            : "the result is not a graph; use a format such as sparql-json");
    };
    return query_sparql(snapshot, text, input.parameters, standard, call.output_sink());
  }
  if (arguments.text(kQueryFormat) == "arrow" || arguments.text(kQueryFormat) == "parquet")
    return reply_result_file(call, snapshot, input, query);
  // A result beyond --limit-rows replies with nothing.
  if (is_streamable(format_of(arguments)) && query.rows_max == 0) {
    BRAID_ASSIGN(QueryCursor cursor, snapshot.stream(text, input.parameters, query));
    BRAID_TRY(stream_rows(call, cursor));
    reply_query_warnings(call, cursor.warnings(), input, i);
    return Unit{};
  }
  BRAID_ASSIGN(const QueryResult rows, snapshot.query(text, input.parameters, query));
  BRAID_TRY(call.reply_rows(rows));
  reply_query_warnings(call, rows.warnings, input, i);
  return reply_row_count(call, rows.rows.size());
}

Status separate_results(Call& call, std::size_t i) {
  if (i == 0 || wants_json(call.arguments())) return Unit{};
  return call.reply_bytes(is_csv(format_of(call.arguments())) ? "\r\n" : "\n");
}

Status read_statement(Call& call, const Snapshot& snapshot, const QueryInput& input,
                      std::size_t i) {
  BRAID_TRY(separate_results(call, i));
  BRAID_TRY(reply_query_result(call, snapshot, input, i));
  const auto warnings = query_warnings(snapshot, input.script->statement(i).text, input.parameters,
                                       input.script->language());
  if (!warnings.empty()) BRAID_TRY(call.flush());
  reply_query_warnings(call, warnings, input, i);
  return Unit{};
}

Graph as_actor(const Graph& graph, const Arguments& arguments, Language language) {
  return language == Language::kSql ? engine::with_actor(graph, arguments.text(kActor)) : graph;
}

Status run_query(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string format = arguments.text(kQueryFormat);
  const bool is_binary = format == "arrow" || format == "parquet";
  if (is_binary) BRAID_TRY(call.check_binary_output(format));
  BRAID_ASSIGN(QueryInput input, read_query(call));
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_TRY(split_query(call, graph, input));
  BRAID_ASSIGN(const Snapshot snapshot,
               read_snapshot(as_actor(graph, arguments, input.script->language()), arguments));
  if (input.script->size() > 1 && is_binary) {
    return Error(ErrorCode::bad_request,
                 "an Arrow or Parquet file holds one result; run each statement separately");
  }
  const Status done =
      input.script->each([&](std::size_t i) { return read_statement(call, snapshot, input, i); });
  return done ? done : statement_error(done.error(), call, input);
}

Status run_script(Call& call, Graph graph, const QueryInput& input) {
  const engine::Script& script = *input.script;
  const QueryOptions query = query_options(call.arguments(), script.language());
  MutateOptions options{write_options_of(call.arguments())};
  options.all = call.arguments().has(kYes);
  options.given_vectors = call.arguments().has(kGivenVectors);
  options.memory_bytes_max = query.memory_bytes_max;
  options.language = query.language;
  options.time_ms_max = query.time_ms_max;
  options.cancellation = query.cancellation;
  engine::Script::Steps steps;
  steps.read = [&](std::size_t i) -> Status {
    BRAID_ASSIGN(const Snapshot snapshot, graph.read(options.branch));
    return read_statement(call, snapshot, input, i);
  };
  steps.done = [&](std::size_t i, const StatementResult& result) -> Status {
    BRAID_TRY(separate_results(call, i));
    const auto warnings = engine::write_warnings(graph, script.statement(i).text, input.parameters,
                                                 options, engine::wrote(result.receipt));
    reply_query_warnings(call, warnings, input, i);
    reply_query_warnings(call, result.returned.warnings, input, i);
    if (!result.returned.columns.empty() || result.returned.rows_unavailable)
      return call.reply_returned(result);
    return call.reply_receipt(result.receipt, "no row matched, or all already had these values");
  };
  auto done = script.execute(graph, input.parameters, options, steps);
  // Only languages without scripts ask, so nothing runs twice.
  if (!done && done.error().code() == ErrorCode::confirmation_required && script.size() == 1) {
    BRAID_TRY(call.confirm(done.error().message()));
    options.all = true;
    done = script.execute(graph, input.parameters, options, steps);
  }
  if (!done) return statement_error(done.error(), call, input);
  return Unit{};
}

Status run_mutate(Call& call) {
  BRAID_ASSIGN(QueryInput input, read_query(call));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_TRY(split_query(call, graph, input));
    return run_script(call, as_actor(graph, call.arguments(), input.script->language()), input);
  });
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "query",
       .summary = "Run a query",
       .examples = {R"(braid query shop.braid --file people.gq person --params '{"slug":"ann"}')",
                    "braid query shop.braid -e 'query q() { match { $p: Person { slug: \"ann\" } } "
                    "return { $p } }'",
                    "braid query shop.braid -e 'MATCH (p:Person) RETURN p.slug'"},
       .fields = fields(kGraph, kQueryName, kQueryInputFields, kReadFields, kQueryFormat,
                        kJsonSafeIntegers, kLimitRows, kTimeout, kMemory, kTempSpace, kQueryThreads,
                        kExplain, kProfile, kExact, kPartial, kSqlActor),
       .access = {{kRead, kDomainRead}},
       .check = require_query,
       .run = run_query,
       .not_in = {.cypher = "it runs the statement"}});
  table.push_back(
      {.name = "mutate",
       .summary = "Insert, update or delete rows in one commit",
       .examples = {"braid mutate shop.braid -e 'query q() { update Person set { age: 31 } "
                    "where slug = \"ann\" }'",
                    "braid mutate shop.braid --file changes.cypher"},
       .fields =
           fields(kGraph, kQueryName, kQueryInputFields,
                  kYes.with_help("Allow an update or delete of all rows of a type"), kGivenVectors,
                  kRowFields, kTimeout, kMemory, kBranchWriteFields, kWriteFields),
       .access = {{kChange, kRead, kDomainRead, kDomainChange, kBranchCreate, kBranchDelete,
                   kBranchMerge, kSchemaApply, kBranchReview},
                  {"mutate", "create_branch", "delete_branch", "merge", "commit", "apply_schema",
                   "review"}},
       .check = require_query,
       .run = run_mutate,
       .not_in = {.cypher = "it runs the statement"}});
}

}  // namespace braid::ops::query_group
