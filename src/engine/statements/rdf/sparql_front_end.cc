// SPDX-License-Identifier: Apache-2.0
// Runs SPARQL queries on snapshots, and turns updates into transactions.
#include <array>

#include "base/env/seeded_random.h"
#include "braid/rdf.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/front_end.h"
#include "engine/statements/rdf/misspelt_terms.h"
#include "engine/statements/rdf/rdf_access.h"
#include "engine/statements/rdf/sparql_context.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/statement_write.h"
#include "formats/output/buffered_sink.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/writer.h"

namespace braid::engine {
namespace {

using sparql::Form;

using SparqlWork = std::function<Status(const sparql::Request&, const sparql::Context&)>;

Status run_sparql_query(const SnapshotCore& snapshot, std::string_view text,
                        const Parameters& parameters, const SparqlQueryOptions& options,
                        const SparqlWork& work) {
  BRAID_ASSIGN(sparql::Request request, sparql::parse(text, kSparqlBase));
  if (request.form == Form::kUpdate) {
    return Error(ErrorCode::bad_request, "this request changes the graph; run it as an update")
        .with("method", "mutate");
  }
  if (options.mode == QueryOptions::Mode::kProfile)
    return Error(ErrorCode::unsupported, "SPARQL queries can be explained but not profiled");
  if (options.mode == QueryOptions::Mode::kExplain) request.is_explain = true;
  BRAID_ASSIGN(sparql::Bindings bindings, sparql_bindings(parameters));
  SparqlInputs inputs(std::move(bindings), options.dataset);
  return read_rdf(snapshot, options, [&](rdf::QuadStore& store, datum::Budget& budget) -> Status {
    BRAID_TRY(store.stored().prefer_index());
    return work(request, inputs.context(store, budget, snapshot.core()->env().random));
  });
}

std::vector<std::string> sparql_columns(const sparql::Request& request) {
  if (request.is_explain) return {"plan"};
  if (request.form == Form::kSelect) return request.columns;
  if (request.form == Form::kAsk) return {"boolean"};
  return {"subject", "predicate", "object"};
}

/// The result of any query as rows of sparql_columns().
Status each_sparql_row(const sparql::Request& request, const sparql::Context& context,
                       std::uint64_t rows_max, const sparql::SolutionSink& sink) {
  const auto single = [&](const Value& value) {
    const rdf::Term term = rdf::literal_of(value);
    return sink(std::array{&term});
  };
  if (request.is_explain) {
    BRAID_ASSIGN(const std::string plan, sparql::explain(request, context));
    for (std::size_t at = 0; at < plan.size();) {
      const std::string line = plan.substr(at, plan.find('\n', at) - at);
      BRAID_TRY(single(line));
      at += line.size() + 1;
    }
    return Unit{};
  }
  if (request.form == Form::kAsk) {
    BRAID_ASSIGN(const bool answer, sparql::ask(request, context));
    return single(answer);
  }
  std::uint64_t count = 0;
  const auto counted = [&](std::span<const rdf::Term* const> row) -> Status {
    if (rows_max == 0 || ++count <= rows_max) return sink(row);
    return Error(ErrorCode::resource_limit, "the result has more rows than the limit allows")
        .with("resource", "rows")
        .with("limit", rows_max);
  };
  if (request.form == Form::kSelect) return sparql::select(request, context, counted);
  return sparql::construct(request, context, [&](const rdf::Statement& triple) {
    return counted(std::array{&triple.subject, &triple.predicate, &triple.object});
  });
}

Status write_sparql_result(const sparql::Request& request, const sparql::Context& context,
                           const SparqlQueryOptions& options, const ExportSink& sink) {
  const Form form = request.is_explain ? Form::kSelect : request.form;
  const bool is_graph = form == Form::kConstruct || form == Form::kDescribe;
  if (options.begin) BRAID_TRY(options.begin(is_graph));
  if (form == Form::kAsk) {
    BRAID_ASSIGN(const bool answer, sparql::ask(request, context));
    return sink(rdf::boolean_result(options.format, answer));
  }
  rdf::DocumentWriter triples(options.syntax);
  rdf::SolutionWriter solutions(options.format, sparql_columns(request));
  output::BufferedSink out(sink);
  BRAID_TRY(out.append(is_graph ? triples.begin() : solutions.begin()));
  const auto add = [&](std::span<const rdf::Term* const> row) -> Status {
    if (is_graph) return out.append(triples.add({*row[0], *row[1], *row[2]}));
    BRAID_ASSIGN(const std::string line, solutions.add(row));
    return out.append(line);
  };
  BRAID_TRY(each_sparql_row(request, context, options.rows_max, add));
  BRAID_TRY(out.append(is_graph ? triples.end() : solutions.end()));
  return out.flush();
}

Value plain_term_value(const rdf::Term* term) {
  if (term == nullptr) return {};
  if (term->is_literal()) return rdf::value_of(*term);
  return term->is_blank() ? "_:" + term->value : term->value;
}

Result<QueryResult> plain_sparql_rows(const SnapshotCore& snapshot, std::string_view text,
                                      const Parameters& parameters, const QueryOptions& options) {
  QueryResult result;
  const auto collect = [&](const sparql::Request& request, const sparql::Context& context) {
    result.columns = sparql_columns(request);
    datum::Reservation memory(context.budget);
    return each_sparql_row(request, context, options.rows_max,
                           [&](std::span<const rdf::Term* const> row) {
                             std::vector<Value>& values = result.rows.emplace_back();
                             values.reserve(row.size());
                             std::uint64_t bytes = (row.size() + 1) * sizeof(Value);
                             for (const rdf::Term* const term : row) {
                               values.push_back(plain_term_value(term));
                               if (term != nullptr) bytes += term->value.size();
                             }
                             return memory.grow(bytes);
                           });
  };
  BRAID_TRY(run_sparql_query(snapshot, text, parameters, {options}, collect));
  return result;
}

base::Digest sparql_digest(std::string_view text, const Result<sparql::Bindings>& bindings,
                           const SparqlDataset& dataset) {
  base::ByteWriter writer;
  writer.bytes(text);
  for (const auto* graphs : {&dataset.default_graphs, &dataset.named_graphs}) {
    writer.varint(graphs->size());
    for (const std::string& graph : *graphs) writer.bytes(graph);
  }
  if (!bindings) return {};  // such a request is never committed
  for (const auto& [name, term] : *bindings) {
    writer.bytes(name);
    writer.bytes(rdf::term_text(term));
  }
  return base::sha256({"sparql\n", writer.view()});
}

/// The text, `parameters` and `options` outlive the result.
write::WriteRequest sparql_write_request(GraphCore& core, const QueryText& query,
                                         const Parameters& parameters, const SparqlDataset& dataset,
                                         const MutateOptions& options) {
  const Result<sparql::Bindings> bindings = sparql_bindings(parameters);
  write::WriteRequest request;
  const std::string_view text = query.text;
  request.digest = sparql_digest(query.digested.value_or(text), bindings, dataset);
  if (core.embedder() != nullptr)
    request.vectors = make_vector_table(core, request_for_write(core, options).limits);
  request.plan = [&core, &options, &parameters, text, bindings, dataset, vectors = request.vectors,
                  inputs = std::shared_ptr<SparqlInputs>()](
                     const std::shared_ptr<const schema::Catalog>&) mutable
      -> Result<write::WriteRequest::Plan> {
    if (!bindings) return bindings.error();
    BRAID_ASSIGN(const sparql::Request update, sparql::parse(text, kSparqlBase));
    if (update.form != Form::kUpdate || update.is_explain) {
      return Error(ErrorCode::bad_request, "this query changes nothing; run it as a query")
          .with("method", "query");
    }
    BRAID_TRY(check_update_parameters(update, parameters));
    if (const auto others = spanned_graphs(update, *bindings, dataset); !others.empty())
      return not_a_participant(others.front());
    if (inputs == nullptr) inputs = std::make_shared<SparqlInputs>(*bindings, dataset);
    // Every run draws the same blank nodes and random numbers (T6).
    const std::uint64_t seed = core.env().random.u64();
    auto plan =
        plan_rdf_write(core, options, vectors,
                       [update, inputs, seed](rdf::QuadStore& store, datum::Budget& budget) {
                         env::SeededRandom random(seed);
                         return sparql::update(update, inputs->context(store, budget, random));
                       });
    refuse_misspelt_terms(core, update, options, plan);
    return plan;
  };
  return request;
}

Result<StatementResult> commit_sparql_update(GraphCore& core, const QueryText& query,
                                             const Parameters& parameters,
                                             const MutateOptions& options) {
  BRAID_TRY(Permit(core, options.caller).check(need::change(options.branch, "mutate")));
  BRAID_ASSIGN(Receipt receipt,
               core.write(sparql_write_request(core, query, parameters, {}, options), options));
  return StatementResult{std::move(receipt), {}};
}

}  // namespace

FrontEnd sparql_front_end() {
  FrontEnd made;
  made.writes = [](const QueryText& query) -> Result<bool> {
    BRAID_ASSIGN(const sparql::Request request, sparql::parse(query.text, kSparqlBase));
    return request.form == Form::kUpdate;
  };
  made.describe = [](const SnapshotCore&, const QueryText& query) -> Result<Description> {
    BRAID_ASSIGN(const sparql::Request request, sparql::parse(query.text, kSparqlBase));
    Description described;
    described.writes = request.form == Form::kUpdate;
    if (!described.writes) described.columns = sparql_columns(request);
    return described;
  };
  made.read = [](const SnapshotCore& snapshot, const QueryText& query, const Parameters& parameters,
                 const QueryOptions& options) -> Result<std::unique_ptr<RowStream>> {
    BRAID_ASSIGN(QueryResult rows, plain_sparql_rows(snapshot, query.text, parameters, options));
    return stream_of(std::move(rows));
  };
  made.write = commit_sparql_update;
  made.stage = [](OpenTransaction& open, const QueryText& query,
                  const Parameters& parameters) -> Result<QueryResult> {
    BRAID_TRY(open.run(
        sparql_write_request(*open.snapshot()->core(), query, parameters, {}, open.options())));
    return QueryResult{};
  };
  return made;
}
}  // namespace braid::engine

namespace braid {

Status query_sparql(const Snapshot& snapshot, std::string_view text, const Parameters& parameters,
                    const SparqlQueryOptions& options, const ExportSink& sink) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kRead));
    return engine::run_sparql_query(
        *core, text, parameters, options,
        [&](const sparql::Request& request, const sparql::Context& context) {
          return engine::write_sparql_result(request, context, options, sink);
        });
  });
}

Result<Receipt> update_sparql(Graph& graph, std::string_view text, const SparqlDataset& dataset,
                              const MutateOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::change(options.branch, "mutate")}, [&](engine::GraphCore& core) {
    const auto callers = permit.options(options);
    std::string storage;
    const engine::QueryText query = engine::identified({text, {}, Language::kSparql}, storage);
    return core.write(engine::sparql_write_request(core, query, {}, dataset, *callers), *callers);
  });
}

}  // namespace braid
