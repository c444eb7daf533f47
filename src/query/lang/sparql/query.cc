// SPDX-License-Identifier: Apache-2.0
// The four query forms.
#include "query/lang/sparql/executor.h"
#include "query/lang/sparql/sparql.h"

namespace braid::sparql {
namespace {

/// The triples of each resource, and of the blank nodes that they lead to.
Status describe(Runtime& runtime, Callback<const rdf::IdQuad&> emit) {
  TupleSet resources(runtime, 1);
  const auto collect = [&](const Row& row) {
    for (const Node node : runtime.operation().described) {
      if (const Id id = runtime.id_of(node, row)) resources.add(id);
    }
    return runtime.step(runtime.operation().described.size());
  };
  collect(runtime.initial_row());
  BRAID_TRY(Executor(runtime).solve(collect));
  for (std::size_t i = 0; i < resources.size() && runtime.ok(); ++i) {
    runtime.match({resources[i][0], 0, 0, rdf::kDefaultGraphId}, [&](const rdf::IdQuad& quad) {
      if (runtime.term(quad[2]).is_blank()) resources.add(quad[2]);
      return emit(quad);
    });
  }
  return runtime.status();
}

}  // namespace

Status select(const Request& request, const Context& context, const SolutionSink& sink) {
  Runtime runtime(request.syntax->operations[0], context);
  const std::vector<Variable>& columns = runtime.operation().query.projection;
  std::vector<const rdf::Term*> terms(columns.size());
  return Executor(runtime).solve([&](const Row& row) {
    for (std::size_t i = 0; i < columns.size(); ++i)
      terms[i] = row[columns[i]] == 0 ? nullptr : &runtime.term(row[columns[i]]);
    return runtime.check(sink(terms));
  });
}

Result<bool> ask(const Request& request, const Context& context) {
  Runtime runtime(request.syntax->operations[0], context);
  bool has_solution = false;
  BRAID_TRY(Executor(runtime).solve([&](const Row&) {
    has_solution = true;
    return false;
  }));
  return has_solution;
}

Status construct(const Request& request, const Context& context, const rdf::StatementSink& sink) {
  Runtime runtime(request.syntax->operations[0], context);
  const auto emit = [&](const rdf::IdQuad& quad) {
    return runtime.check(
        sink({runtime.term(quad[0]), runtime.term(quad[1]), runtime.term(quad[2])}));
  };
  if (request.form == Form::kDescribe) return describe(runtime, emit);
  TupleSet seen(runtime, 3);
  const auto emit_once = [&](const rdf::IdQuad& quad) {
    return !seen.insert({quad.data(), 3}).second || emit(quad);
  };
  return Executor(runtime).solve([&](const Row& row) {
    return runtime.instantiate(runtime.operation().inserted, row, emit_once);
  });
}

}  // namespace braid::sparql
