// SPDX-License-Identifier: Apache-2.0
// All mutable state of one running statement. The plan and the snapshot are immutable, so threads
// that each have a context can share them.
// Layer: runtime. Threads: one.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "braid/warning.h"
#include "query/plan/analysis.h"
#include "query/plan/loaded_columns.h"
#include "query/runtime/eval/evaluator.h"
#include "query/runtime/graph/graph_writer.h"
#include "query/runtime/graph/use_recorder.h"
#include "query/runtime/side_effects.h"

namespace braid::runtime {

class JoinTable;
class ProcedureCursor;
class Searcher;
class TypeKeeper;
struct Context;

class TextEmbedder;

struct Request {
  const env::Clock& clock;
  DateTime now = {};
  Options options = {};
  datum::Budget::Limits limits = {};
  /// Of the result; 0: no limit.
  std::uint64_t rows_max = 0;
  /// One for each of Statement::parameters.
  std::vector<Datum> parameters = {};
  std::uint64_t random_seed = 0;
  /// Set if and only if the statement writes: the id of the first row that it creates.
  std::optional<Ulid> first_id = {};
  bool wants_profile = false;
  bool is_search_exact = false;
  /// QueryOptions::partial_search.
  bool is_search_partial = false;
  /// Null if no embedding endpoint is configured.
  std::shared_ptr<TextEmbedder> embedder = {};
  /// Null: the statement runs on the calling thread alone.
  env::Workers* workers = nullptr;
  /// Of its spill files at any time. 0: it does not spill.
  std::uint64_t temporary_bytes_max = 0;
  /// Serves the calls of plan/external_calls.h. Empty: they fail.
  std::function<std::unique_ptr<ProcedureCursor>(const algebra::ProcedureCall&, Context&)>
      open_external = {};
  /// Caller::has_bolt_results.
  bool has_bolt_results = false;
  /// Set if the graph has several branches: see GraphWriter::derive_ids().
  std::optional<IdBasis> id_basis = {};
  /// If set, it has the indexes and constraints to list: a transaction has edited them.
  std::shared_ptr<const schema::Catalog> declared = {};
  /// Set for a query that is planned like a write, in a transaction without writes. Returns the
  /// transaction's snapshot, and adds every table to its read set.
  std::function<Source()> use_snapshot = {};
  /// Of a transaction without writes. A read that no read set covers sets it, which forbids them.
  std::shared_ptr<std::atomic<bool>> has_unrecorded_read = {};
  /// Null: nothing would publish side effects, so procedures refuse to stage any.
  std::shared_ptr<EffectsHolder> effects = {};
  /// table::content_hash_salt(), if the statement writes.
  std::uint64_t hash_salt = 0;
  /// CallContext::has_read_clock.
  std::atomic<bool>* has_read_clock = nullptr;
  /// Null: loaded columns convert no value.
  algebra::OpenColumn open_column = nullptr;

  algebra::Recording recording() const {
    if (!first_id) return algebra::Recording::none;
    return id_basis ? algebra::Recording::all : algebra::Recording::findings;
  }
};

/// What one operator has returned.
struct Measured {
  std::uint64_t rows = 0;
  std::uint64_t batches = 0;
  std::uint64_t extra_threads = 0;
  std::uint64_t spilled_bytes = 0;
};

/// The state of spill/.
struct Spilling {
  std::span<const algebra::Operator> plan;
  /// Whether the statement has run out of memory, so that new pipelines use external stages.
  bool is_on = false;
  /// Those of the plan that share the memory; 0 until they are counted.
  std::size_t operators = 0;
  std::uint64_t file_bytes = 0;
};

struct Context {
  Context(Source snapshot, Request given, const algebra::Statement& plan)
      : source(std::move(snapshot)),
        request(std::move(given)),
        root(*this),
        own_budget(std::in_place, request.clock, request.limits),
        budget(*own_budget),
        calls{budget, request.now, request.random_seed, request.has_read_clock},
        graph({source, request.options, budget, plan.f32_as}),
        evaluator(*this),
        may_skip_errors(plan.may_skip_errors),
        takes_integer_ids(plan.has_integer_ids || request.has_bolt_results),
        has_integer_ids(plan.has_integer_ids),
        has_effects(plan.effect != algebra::Effect::none) {
    spilling.plan = plan.relation;
    if (request.effects) request.effects->staged = request.effects->earlier;
    graph.context().is_profiled_with_rules = request.wants_profile && source.image.is_restricted();
    if (!request.first_id) return;
    graph.context().reads.emplace();
    graph.context().declared = request.declared.get();
    writer.emplace(graph, *request.first_id);
    if (request.id_basis) writer->derive_ids(*request.id_basis);
    const bool is_in_transaction =
        source.image.branch().value >= table::kPrivateFork || !algebra::writes(plan.relation);
    recorder.emplace(graph, request.hash_salt, request.id_basis && is_in_transaction);
  }

  /// For another thread of a statement that only reads; see GraphView::share_numbering().
  Context(Context& parent, datum::Budget& thread_budget)
      : source(parent.source),
        request(parent.request),
        root(parent),
        budget(thread_budget),
        calls{budget, request.now, 0, request.has_read_clock},
        graph({source, request.options, budget, parent.graph.context().f32_as}),
        evaluator(*this),
        may_skip_errors(parent.may_skip_errors),
        join_tables(parent.join_tables) {
    graph.share_numbering(parent.graph);
    graph.context().is_profiled_with_rules = parent.graph.context().is_profiled_with_rules;
  }

  const optimizer::Switches& switches() const { return request.options.switches; }
  std::size_t batch_rows() const { return request.options.batch_rows; }
  Counters& counters() { return graph.context().counters; }

  const Source source;
  const Request request;
  /// That of the thread that runs the statement. Only it has the next two.
  Context& root;
  std::optional<datum::Budget> own_budget;
  /// Values pass between threads, so their budgets and contexts last as long as the statement.
  std::vector<std::unique_ptr<datum::Budget>> thread_budgets;
  datum::Budget& budget;
  Spilling spilling;
  datum::CallContext calls;
  GraphView graph;
  std::optional<GraphWriter> writer;
  std::optional<UseRecorder> recorder;
  std::shared_ptr<Searcher> searcher;
  /// Null until TypeKeeper::of() is called.
  std::shared_ptr<TypeKeeper> types;
  /// Those made for a DynamicMatch. They outlive all state that is kept by address.
  std::vector<std::unique_ptr<const algebra::Relation>> dynamic_plans;
  Evaluator evaluator;
  /// algebra::Statement::may_skip_errors.
  bool may_skip_errors = false;
  /// Whether a procedure takes a number for the integer id of a node or edge.
  bool takes_integer_ids = false;
  /// algebra::Statement::has_integer_ids.
  bool has_integer_ids = false;
  /// Whether algebra::Statement::effect is set.
  bool has_effects = false;
  /// What the procedures `gds.*` share during this run.
  std::shared_ptr<void> gds_state;
  /// The statements that `apoc.cypher.*` has compiled during this run.
  std::shared_ptr<void> inner_statements;
  /// The number of inner statements (inner_run.h) that are running.
  std::size_t inner_depth = 0;
  /// Whether a tentative filter has kept rows because of an error. Only the root's is used.
  std::atomic<bool> has_deferred_error{false};
  std::map<const algebra::Operator*, Measured> measured;
  /// QueryResult::warnings. Only the root has any.
  std::vector<Warning> warnings;
  /// The rows that all operators have returned, and an allowance for each batch.
  std::uint64_t work = 0;
  std::map<const algebra::Operator*, std::shared_ptr<const JoinTable>> join_tables;
  std::vector<std::unique_ptr<Context>> thread_contexts;
};

}  // namespace braid::runtime
