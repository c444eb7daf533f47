// SPDX-License-Identifier: Apache-2.0
// apoc.periodic.iterate, as one statement with IN TRANSACTIONS. Each row of that statement is a
// list of input rows, because APOC's action sees a whole batch, and may aggregate over it.
#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/statements/import/in_transactions.h"
#include "engine/statements/language.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/statement_write.h"
#include "query/lang/cypher/parser.h"

namespace braid::engine {
namespace {

/// The clauses of a statement that was given as an argument.
struct InnerStatement {
  std::string text;
  std::vector<cypher::Token> tokens;

  /// An action gets FINISH in place of its RETURN.
  static Result<InnerStatement> of(std::string_view text, bool is_action) {
    BRAID_ASSIGN(auto tokens, cypher::tokenize(text));
    cypher::SyntaxTree tree;
    BRAID_TRY(cypher::Parser(text, tokens, tree).parse_statement());
    if (tree.root == nullptr || tree.mode != algebra::Statement::Mode::run ||
        (is_action && tree.root->branches.size() > 1))
      return Error(ErrorCode::unsupported, "it must be a plain query, and an action has no UNION");
    using Kind = cypher::Clause::Kind;
    const cypher::Clause& last = tree.root->branches.back().back();
    const bool is_cut = is_action && (last.kind == Kind::returning || last.kind == Kind::finish);
    std::erase_if(tokens, [&](const cypher::Token& token) {
      return token.kind == cypher::Token::Kind::end || token.is(";") ||
             token.span.byte < tree.span.byte || (is_cut && token.span.byte >= last.span.byte);
    });
    return InnerStatement{std::string(text), std::move(tokens)};
  }

  bool has_parameter(std::string_view name) const {
    return std::ranges::adjacent_find(tokens, [name](const auto& sign, const auto& next) {
             return sign.is("$") && next.text == name;
           }) != tokens.end();
  }

  /// With these expressions in place of parameters.
  std::string clauses(const std::map<std::string, std::string>& replaced = {}) const {
    std::string out;
    for (std::size_t i = 0; i < tokens.size(); ++i) {
      const SourceSpan& span = tokens[i].span;
      if (i > 0 && tokens[i - 1].span.byte + tokens[i - 1].span.length != span.byte) out += ' ';
      if (tokens[i].is("$") && i + 1 < tokens.size() && replaced.contains(tokens[i + 1].text)) {
        out += " " + replaced.at(tokens[++i].text);
      } else {
        out.append(text, span.byte, span.length);
      }
    }
    return out;
  }
};

Value counts_as_map(const std::map<std::string, std::int64_t>& counts) {
  Value::Object out;
  for (const auto& [name, count] : counts) columnar::append_field(out, name, count);
  return out;
}

/// `batches` has the size, the error and the first rows of each.
std::vector<Value> iteration_summary(const QueryResult& batches, std::int64_t seconds) {
  const auto count = std::int64_t{std::ssize(batches.rows)};
  std::int64_t rows = 0;
  std::int64_t failed_rows = 0;
  std::int64_t failed = 0;
  std::map<std::string, std::int64_t> errors;
  Value::Object samples;
  for (const std::vector<Value>& batch : batches.rows) {
    const std::int64_t size = *batch[0].as<std::int64_t>();
    rows += size;
    if (batch[1].is_null()) continue;
    failed_rows += size;
    ++failed;
    ++errors[*batch[1].as<std::string>()];
    if (batch[2].is_null()) continue;
    columnar::append_field(samples, std::to_string(&batch - batches.rows.data()), batch[2]);
  }
  const auto totals = [&errors](std::int64_t all, std::int64_t lost) {
    return Value(columnar::make_fields({{"committed", all - lost},
                                        {"errors", counts_as_map(errors)},
                                        {"failed", lost},
                                        {"total", all}}));
  };
  const StatementCounts& made = batches.counts;
  const Value updates = columnar::make_fields({{"labelsAdded", made.labels_added},
                                               {"labelsRemoved", made.labels_removed},
                                               {"nodesCreated", made.nodes_created},
                                               {"nodesDeleted", made.nodes_deleted},
                                               {"propertiesSet", made.properties_set},
                                               {"relationshipsCreated", made.edges_created},
                                               {"relationshipsDeleted", made.edges_deleted}});
  return {count,
          rows,
          seconds,
          rows - failed_rows,
          failed_rows,
          failed,
          std::int64_t{0},
          counts_as_map(errors),
          totals(count, failed),
          totals(rows, failed_rows),
          false,
          std::move(samples),
          updates};
}

struct Iteration {
  InnerStatement input;
  InnerStatement action;
  Parameters parameters = {};
  std::int64_t batch_rows = 10'000;
  std::int64_t failed_rows_shown = -1;
  std::string mode = {};

  Status configure(const datum::Datum& config, runtime::GraphView& graph) {
    using datum::Type;
    // Batches run one after the other, and one that loses a conflict always runs again.
    BRAID_TRY(
        apoc::check_options(config, {"batchMode", "batchSize", "concurrency", "failedParams",
                                     "iterateList", "parallel", "params", "planner", "retries"}));
    BRAID_ASSIGN(const auto size, apoc::option(config, "batchSize", Type::integer));
    if (!size.is_null()) batch_rows = std::min<std::int64_t>(size.bits(), INT32_MAX);
    if (batch_rows < 1) return apoc::invalid_argument("batchSize must be at least 1");
    BRAID_ASSIGN(const auto shown, apoc::option(config, "failedParams", Type::integer));
    if (!shown.is_null()) failed_rows_shown = shown.bits();
    BRAID_ASSIGN(const bool takes_lists, apoc::flag(config, "iterateList", true));
    BRAID_ASSIGN(const auto named, apoc::option(config, "batchMode", Type::string));
    mode = named.is_null() ? (takes_lists ? "batch" : "single") : base::lower_case(named.text());
    if (mode != "batch" && mode != "single" && mode != "batch_single")
      return apoc::invalid_argument("batchMode must be BATCH, SINGLE or BATCH_SINGLE");
    BRAID_ASSIGN(const auto given, apoc::option(config, "params", Type::map));
    if (given.is_null()) return Unit{};
    for (const auto& [name, value] : given.entries()) {
      BRAID_ASSIGN(parameters[name], graph.to_value(value));
    }
    return Unit{};
  }

  std::string body(const std::vector<std::string>& columns) const {
    std::map<std::string, std::string> replaced{{"_batch", "` batch`"}, {"_count", "` count`"}};
    bool is_single = mode == "single";
    std::vector<std::string> items;
    for (const std::string& name : columns) {
      const std::string value = "_batch." + base::in_backticks(name);
      items.push_back(value + " AS " + base::in_backticks(name));
      if (!action.has_parameter(name) || (mode != "single" && parameters.contains(name))) continue;
      replaced[name] = value;
      is_single = true;
    }
    const std::string clauses = action.clauses(replaced) + " FINISH";
    const std::string named = fmt::format("WITH {} {}", fmt::join(items, ", "), clauses);
    if (is_single) return "UNWIND ` batch` AS _batch CALL (*) { " + named + " }";
    const bool unwinds =
        clauses.find(" ` batch` ") != std::string::npos && action.tokens[0].is("UNWIND");
    return mode == "batch_single" || unwinds ? clauses : "UNWIND ` batch` AS _batch " + named;
  }

  std::string statement(const std::vector<std::string>& columns) const {
    std::vector<std::string> entries(columns.size());
    std::ranges::transform(columns, entries.begin(), [](const std::string& name) {
      return fmt::format("{0}: {0}", base::in_backticks(name));
    });
    return fmt::format(
        "CALL () {{ {0} }} WITH collect({{{1}}}) AS rows "
        "UNWIND range(0, size(rows) - 1, {2}) AS ` count` "
        "WITH ` count`, rows[` count`..` count` + {2}] AS ` batch` "
        "WITH *, size(` batch`) AS total, {3} AS shown "
        "CALL (` batch`, ` count`) {{ {4} }} "
        "IN TRANSACTIONS OF 1 ROW ON ERROR CONTINUE REPORT STATUS AS status "
        "RETURN total, status.errorMessage, CASE WHEN NOT status.committed THEN shown END",
        input.clauses(), fmt::join(entries, ", "), batch_rows,
        failed_rows_shown < 0 ? "null" : fmt::format("` batch`[..{}]", failed_rows_shown),
        body(columns));
  }

  Result<StatementResult> run(const Graph& graph, const MutateOptions& options) const {
    BRAID_ASSIGN(GraphCore* const core,
                 Permit(graph).core({need::change(options.branch, "mutate")}));
    const std::int64_t began_ns = core->env().clock.steady_ns();
    const bool is_bolt = options.caller != nullptr && options.caller->has_bolt_results;
    const std::string prefix = is_bolt ? "CYPHER id=integer " : "";
    BRAID_ASSIGN(const auto catalog, head_catalog(*core, options.branch));
    const std::string query = prefix + input.clauses();
    BRAID_ASSIGN(const auto compiled,
                 queries_of(*core).compile({query, {}, Language::kCypher}, catalog));
    if (compiled->writes() || compiled->columns().empty())
      return apoc::invalid_argument("the first statement must return rows, and must not write");
    const std::string text = prefix + statement(compiled->columns());
    BRAID_ASSIGN(StatementResult done, execute_in_transactions(*core, {text, {}, Language::kCypher},
                                                               parameters, options));
    const std::int64_t seconds = (core->env().clock.steady_ns() - began_ns) / 1'000'000'000;
    done.returned.rows = runtime::Rows(1, iteration_summary(done.returned, seconds));
    return done;
  }
};

Result<BoundCommand> bind_iteration(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  Iteration iteration;
  for (const bool is_action : {false, true}) {
    const datum::Datum& text = call[is_action ? 1 : 0];
    auto parsed = InnerStatement::of(text.is_null() ? "" : text.text(), is_action);
    if (!parsed)
      return base::without_span(parsed.error())
          .with("argument", is_action ? "cypherAction" : "cypherIterate");
    (is_action ? iteration.action : iteration.input) = *std::move(parsed);
  }
  BRAID_TRY(iteration.configure(call[2], call.graph));
  return BoundCommand{.run = std::bind_front(&Iteration::run, std::move(iteration)),
                      .commits_batches = true};
}

}  // namespace

std::vector<CommandProcedure> periodic_commands() {
  using datum::Type;
  algebra::ProcedureSignature iterate{
      "apoc.periodic.iterate",
      {{"cypherIterate", Type::string}, {"cypherAction", Type::string}, {"config", Type::map}},
      3,
      {}};
  for (const char* const name : {"batches", "total", "timeTaken", "committedOperations",
                                 "failedOperations", "failedBatches", "retries"})
    iterate.results.push_back({name, Type::integer});
  for (const std::string name : {"errorMessages", "batch", "operations", "wasTerminated",
                                 "failedParams", "updateStatistics"})
    iterate.results.push_back({name, name == "wasTerminated" ? Type::boolean : Type::map});
  return {CommandProcedure(std::move(iterate), bind_iteration)};
}

}  // namespace braid::engine
