// SPDX-License-Identifier: Apache-2.0
// A SPARQL update over several graphs. It is evaluated once, with the stores of the other graphs
// mounted in that of its own. The changed quads of each graph are then staged as rows.
#include <algorithm>
#include <utility>

#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/multi_graph/draft.h"
#include "engine/statements/rdf/rdf_access.h"
#include "engine/statements/rdf/sparql_context.h"
#include "engine/statements/statement_write.h"

namespace braid::engine {
namespace {

struct SpannedGraph {
  Draft* draft = nullptr;
  bool is_named = false;
  rdf::QuadStore* store = nullptr;
  rdf::QuadStore::Changes changes = {};
};

/// Opens the stores of the first `count` graphs, and calls `work` with that of the first.
Status with_stores(std::vector<SpannedGraph>& graphs, std::size_t count, const RdfWork& work) {
  SpannedGraph& graph = graphs[count - 1];
  const auto opened = [&](rdf::QuadStore& store, datum::Budget& budget) -> Status {
    graph.store = &store;
    BRAID_TRY(count == 1 ? work(store, budget) : with_stores(graphs, count - 1, work));
    graph.changes = store.take_changes();
    return Unit{};
  };
  Draft& draft = *graph.draft;
  return draft.stage(plan_rdf_write(draft.core(), draft.options(), nullptr, opened), nullptr);
}

}  // namespace

Status run_spanning_update(const multi_graph::Statement& statement, Draft& own,
                           std::deque<Draft>& drafts, std::span<const multi_graph::Statement> all) {
  BRAID_ASSIGN(const sparql::Request update, sparql::parse(statement.text, kSparqlBase));
  if (update.form != sparql::Form::kUpdate || update.is_explain)
    return Error(ErrorCode::bad_request, "a SPARQL statement of a transaction must be an update");
  BRAID_ASSIGN(sparql::Bindings bindings, sparql_bindings(statement.parameters));
  std::vector<std::string_view> others;
  for (const multi_graph::Statement& other : all) {
    if (&other != &statement && other.parameters == statement.parameters)
      others.emplace_back(other.text);
  }
  BRAID_TRY(check_update_parameters(update, statement.parameters, others));
  std::vector<SpannedGraph> graphs{{&own}};
  for (const std::string& name : spanned_graphs(update, bindings, statement.dataset)) {
    const auto found = std::ranges::find(drafts, name, &Draft::name);
    if (found == drafts.end()) return not_a_participant(name);
    if (&*found == &own) {
      graphs.front().is_named = true;
    } else {
      graphs.push_back({&*found, true});
    }
  }
  // The update could copy from a graph that the caller may only change to one that it may read.
  for (const SpannedGraph& graph : graphs) {
    if (graphs.size() > 1) BRAID_TRY(graph.draft->snapshot().check(Action::kRead));
  }
  SparqlInputs inputs(std::move(bindings), statement.dataset);
  BRAID_TRY(with_stores(graphs, graphs.size(), [&](rdf::QuadStore& store, datum::Budget& budget) {
    for (const SpannedGraph& graph : graphs) {
      if (graph.is_named)
        store.mount(rdf::Term::iri(std::string(multi_graph::kIriPrefix) + graph.draft->name()),
                    *graph.store);
    }
    return sparql::update(update, inputs.context(store, budget, own.core().env().random));
  }));
  for (const auto& [graph, exists] : graphs.front().changes.graphs) {
    if (exists && graph.value.starts_with(multi_graph::kIriPrefix)) {
      return Error(ErrorCode::bad_request,
                   "the IRI of another Braid graph must be written out, not computed")
          .with("iri", graph.value);
    }
  }
  for (const SpannedGraph& graph : graphs) {
    Draft& draft = *graph.draft;
    const auto vectors =
        make_vector_table(draft.core(), request_for_write(draft.core(), draft.options()).limits);
    const auto change = [&](rdf::QuadStore& store, datum::Budget&) {
      return store.add_changes(graph.changes);
    };
    const Status staged =
        draft.stage(plan_rdf_write(draft.core(), draft.options(), vectors, change), vectors);
    if (!staged) return staged.error().with("graph", draft.name());
  }
  return Unit{};
}

}  // namespace braid::engine

namespace braid::multi_graph {

std::vector<std::string> graphs_named_in(const Statement& update) {
  const auto parsed = sparql::parse(update.text, engine::kSparqlBase);
  const auto bindings = engine::sparql_bindings(update.parameters);
  if (!parsed || !bindings) return {};
  return engine::spanned_graphs(*parsed, *bindings, update.dataset);
}

}  // namespace braid::multi_graph
