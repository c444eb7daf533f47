// SPDX-License-Identifier: Apache-2.0
// All mutable state of one running statement. The plan and the snapshot are immutable, so threads
// that each have a context can share them.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "runtime/eval/evaluator.h"
#include "runtime/graph/graph_writer.h"

namespace braid::runtime {

class Searcher;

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
  /// Turns the text of a vector search into a vector. An empty model means the default one.
  std::function<Result<std::vector<float>>(std::string_view text, std::string_view model,
                                           std::size_t dimensions)>
      embed = {};
};

/// What one operator has returned.
struct Measured {
  std::uint64_t rows = 0;
  std::uint64_t batches = 0;
};

struct Context {
  Context(Source snapshot, Request given, const algebra::Statement& plan)
      : source(std::move(snapshot)),
        request(std::move(given)),
        budget(request.clock, request.limits),
        calls{budget, request.now, request.random_seed},
        graph({source, request.options, budget, plan.f32_as}),
        evaluator(*this),
        may_skip_errors(plan.may_skip_errors) {
    if (!request.first_id) return;
    graph.context().reads.emplace();
    writer.emplace(graph, *request.first_id);
  }

  std::size_t batch_rows() const { return request.options.batch_rows; }
  Counters& counters() { return graph.context().counters; }

  const Source source;
  const Request request;
  datum::Budget budget;
  datum::CallContext calls;
  GraphView graph;
  std::optional<GraphWriter> writer;
  std::shared_ptr<Searcher> searcher;
  Evaluator evaluator;
  /// algebra::Statement::may_skip_errors.
  bool may_skip_errors = false;
  /// Whether a tentative filter has kept rows because of an error.
  bool has_deferred_error = false;
  std::map<const algebra::Operator*, Measured> measured;
};

}  // namespace braid::runtime
