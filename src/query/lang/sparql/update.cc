// SPDX-License-Identifier: Apache-2.0
// Update operations. Each reads all that it needs before it changes the store.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/util/references.h"
#include "query/lang/sparql/executor.h"
#include "query/lang/sparql/sparql.h"

namespace braid::sparql {
namespace {

/// Whether the pattern does more than to match triples and to bind values by arithmetic.
bool has_condition(const Pattern& pattern) {
  if (pattern.kind == Pattern::Kind::kBind)
    return pattern.expressions.front().kind != Expression::Kind::kCall;
  return pattern.query != nullptr || !pattern.expressions.empty() ||
         std::ranges::any_of(pattern.children, has_condition);
}

class Updater {
 public:
  Updater(const Operation& operation, const Context& context)
      : operation_(operation),
        store_(context.store),
        runtime_(operation, context),
        inserted_(runtime_, 4),
        source_(runtime_.graph_of(operation.source, runtime_.initial_row())),
        target_(runtime_.graph_of(operation.target, runtime_.initial_row())) {}

  Status run() {
    BRAID_TRY(runtime_.status());
    if (operation_.kind == Kind::kModify) return modify();
    if (operation_.kind == Kind::kLoad) return load();
    if (operation_.scope != Operation::Scope::kOne) return clear_many();
    const Id graph = operation_.kind >= Kind::kAdd ? source_ : target_;
    BRAID_ASSIGN(const bool exists, store_.has_graph(graph));
    if (exists == (operation_.kind == Kind::kCreate)) {
      if (operation_.is_silent) return Unit{};
      return Error(
          exists ? ErrorCode::already_exists : ErrorCode::not_found,
          fmt::format("the graph <{}> {}; add SILENT to ignore this", runtime_.term(graph).value,
                      exists ? "already exists" : "does not exist"));
    }
    if (operation_.kind == Kind::kCreate) return store_.create_graph(graph);
    return operation_.kind >= Kind::kAdd ? transfer() : clear(graph);
  }

 private:
  using Kind = Operation::Kind;

  static rdf::IdQuad quad_of(std::span<const Id> ids) { return {ids[0], ids[1], ids[2], ids[3]}; }

  bool collect(TupleSet& quads, const rdf::IdQuad& quad) {
    quads.insert(quad);
    return runtime_.step();
  }

  Status insert_collected() {
    BRAID_TRY(runtime_.status());
    for (std::size_t i = 0; i < inserted_.size(); ++i)
      BRAID_TRY(store_.insert(quad_of(inserted_[i])));
    return Unit{};
  }

  Status modify() {
    TupleSet deleted(runtime_, 4);
    const auto remove = [&](const rdf::IdQuad& quad) { return collect(deleted, quad); };
    const auto add = [&](const rdf::IdQuad& quad) { return collect(inserted_, quad); };
    Executor executor(runtime_);
    BRAID_TRY(executor.solve([&](const Row& row) {
      return runtime_.instantiate(operation_.deleted, row, remove) &&
             runtime_.instantiate(operation_.inserted, row, add);
    }));
    BRAID_TRY(executor.check_comparisons());
    if (executor.has_mixed_comparison()) {
      Executor late(runtime_, /*filters_last=*/true);
      BRAID_TRY(late.solve([](const Row&) { return true; }));
      BRAID_TRY(late.check_comparisons());
    }
    for (std::size_t i = 0; i < deleted.size(); ++i) BRAID_TRY(store_.erase(quad_of(deleted[i])));
    note_computed(deleted);
    return insert_collected();
  }

  /// A literal counts as computed if a variable gives it, and it replaces another.
  void note_computed(const TupleSet& deleted) {
    const auto has_variable = [](const Quad& quad) { return quad[2].is_variable(); };
    if (std::ranges::none_of(operation_.inserted, has_variable)) return;
    std::set<std::pair<Id, Id>> replaced;
    for (std::size_t i = 0; i < deleted.size(); ++i) replaced.emplace(deleted[i][0], deleted[i][1]);
    const bool is_tested = has_condition(operation_.query.where);
    for (std::size_t i = 0; i < inserted_.size(); ++i) {
      const rdf::IdQuad quad = quad_of(inserted_[i]);
      if (replaced.contains({quad[0], quad[1]}) && runtime_.term(quad[2]).is_literal())
        store_.note_computed(quad, is_tested);
    }
  }

  Status load() {
    const auto id = [&](const rdf::Term& term) { return runtime_.intern_in_scope(term, 0); };
    const auto add = [&](const rdf::Statement& quad) {
      const bool keeps_graph = quad.graph != nullptr && operation_.target.is_none();
      collect(inserted_, {id(quad.subject), id(quad.predicate), id(quad.object),
                          keeps_graph ? id(*quad.graph) : target_});
      return runtime_.status();
    };
    Status read =
        Error(ErrorCode::denied,
              "LOAD is disabled because no remote host is allowed; use `<@load>` for files"_refs);
    if (runtime_.context().load) read = runtime_.context().load(runtime_.term(source_).value, add);
    BRAID_TRY(runtime_.budget().poll());
    if (!read) return operation_.is_silent ? runtime_.status() : read;
    BRAID_TRY(store_.create_graph(target_));
    return insert_collected();
  }

  Status clear(Id graph) {
    return operation_.kind == Kind::kDrop ? store_.drop_graph(graph) : store_.clear_graph(graph);
  }

  Status clear_many() {
    BRAID_ASSIGN(auto graphs, store_.named_graphs());
    std::erase_if(graphs, [&](Id graph) { return store_.is_mounted(graph); });
    if (operation_.scope == Operation::Scope::kAll) graphs.push_back(rdf::kDefaultGraphId);
    for (const Id graph : graphs) BRAID_TRY(clear(graph));
    return Unit{};
  }

  Status transfer() {
    if (source_ == target_) return Unit{};
    if (operation_.kind == Kind::kMove) BRAID_TRY(store_.check_move(source_, target_));
    BRAID_TRY(store_.match({0, 0, 0, source_}, [&](const rdf::IdQuad& quad) {
      return collect(inserted_, {quad[0], quad[1], quad[2], target_});
    }));
    if (operation_.kind != Kind::kAdd) BRAID_TRY(store_.clear_graph(target_));
    if (operation_.kind == Kind::kMove) BRAID_TRY(store_.drop_graph(source_));
    BRAID_TRY(store_.create_graph(target_));
    return insert_collected();
  }

  const Operation& operation_;
  rdf::QuadStore& store_;
  Runtime runtime_;
  TupleSet inserted_;
  Id source_;
  Id target_;
};

}  // namespace

Status update(const Request& request, const Context& context) {
  for (const Operation& operation : request.syntax->operations)
    BRAID_TRY(Updater(operation, context).run());
  return Unit{};
}

}  // namespace braid::sparql
