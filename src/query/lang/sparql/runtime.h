// SPDX-License-Identifier: Apache-2.0
// The state of one running operation: its terms, its dataset and its first error.
// Functions that return bool return false to stop, either because enough solutions were found or
// because status() has an error.
// Layer: sparql. Threads: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "query/lang/sparql/sparql.h"
#include "query/lang/sparql/syntax.h"
#include "query/lang/sparql/value.h"

namespace braid::sparql {

/// The number of a term in the store; 0 if unbound.
using Id = std::uint32_t;
/// A term for each variable.
using Row = std::vector<Id>;

/// A reference to a callable, which must outlive it.
template <class... Parameters>
class Callback {
 public:
  template <class Callable>
  Callback(const Callable& callable)  // NOLINT(google-explicit-constructor)
      : callable_(&callable), call_([](const void* target, Parameters... values) -> bool {
          return (*static_cast<const Callable*>(target))(values...);
        }) {}
  bool operator()(Parameters... values) const { return call_(callable_, values...); }

 private:
  const void* callable_;
  bool (*call_)(const void*, Parameters...);
};

class Runtime {
 public:
  Runtime(const Operation& operation, const Context& context);

  const Operation& operation() const { return operation_; }
  const Context& context() const { return context_; }
  datum::Budget& budget() const { return context_.budget; }
  /// The parameters.
  const Row& initial_row() const { return initial_row_; }

  const Status& status() const { return status_; }
  bool ok() const { return status_.ok(); }
  bool check(const Status& outcome) {
    if (!outcome && ok()) status_ = outcome;
    return ok();
  }
  bool step(std::uint64_t steps = 1) { return check(budget().step(steps)); }
  /// For one pass over the text of a value.
  bool step_over(const Value& read) {
    constexpr std::size_t kBytesPerStep = 64;
    const std::size_t bytes = read.source == nullptr ? 0 : read.source->value.size();
    return bytes < kBytesPerStep ? ok() : step(bytes / kBytesPerStep);
  }

  Id id_of(Node node, const Row& row) const {
    if (node.is_none()) return 0;
    return node.is_variable() ? row[node.index] : constants_[node.index];
  }
  /// As id_of(), but no node is the default graph.
  Id graph_of(Node node, const Row& row) const {
    return node.is_none() ? rdf::kDefaultGraphId : id_of(node, row);
  }
  const rdf::Term& term(Id id) const { return context_.store.stored().term(id); }
  Value value(Id id) const { return id == 0 ? Value() : Value::view(term(id)); }
  Id intern(const rdf::Term& added);
  Id intern(const Value& added) { return added.is_error() ? 0 : intern(added.term()); }
  /// Blank nodes are equal only if their scope and their label are.
  std::uint64_t new_blank_scope() { return ++blank_scopes_; }
  rdf::Term scoped_blank(std::uint64_t scope, std::string_view label);
  /// Interns a term of a template or a document, in which blank node labels are local.
  Id intern_in_scope(const rdf::Term& added, std::uint64_t scope) {
    return added.is_blank() ? intern(scoped_blank(scope, added.value)) : intern(added);
  }
  /// Calls `visit` with each quad of the template that is complete and is valid RDF.
  bool instantiate(const std::vector<Quad>& quads, const Row& row,
                   Callback<const rdf::IdQuad&> visit);

  /// Graph 0 is any named graph of the dataset, and rdf::kDefaultGraphId is its default graph.
  template <class Visit>
  bool match(rdf::IdQuad pattern, const Visit& visit) {
    if (pattern[3] != rdf::kDefaultGraphId)
      return scan(pattern,
                  [&](const rdf::IdQuad& quad) { return !is_named(quad[3]) || visit(quad); });
    for (std::size_t i = 0; i < default_graphs_.size(); ++i) {
      pattern[3] = default_graphs_[i];
      if (!scan(pattern, [&](const rdf::IdQuad& quad) {
            return (i != 0 && is_in_earlier_graph(quad)) || visit(quad);
          }))
        return false;
    }
    return true;
  }
  /// Visits the named graph if it exists, or all for 0.
  bool each_graph(Id graph, Callback<Id> visit);

 private:
  template <class Visit>
  bool scan(const rdf::IdQuad& pattern, const Visit& visit) {
    bool more = true;
    const auto each = [&](const rdf::IdQuad& quad) { return more = step() && visit(quad); };
    return step() && check(context_.store.match(pattern, each)) && more;
  }
  bool is_named(Id graph) const {
    return named_graphs_ ? std::ranges::binary_search(*named_graphs_, graph)
                         : graph != rdf::kDefaultGraphId;
  }
  bool is_in_earlier_graph(const rdf::IdQuad& quad);
  std::vector<Id> graph_ids(const std::vector<std::string>& names);

  const Operation& operation_;
  const Context& context_;
  Status status_ = Unit{};
  std::vector<Id> constants_;
  Row initial_row_;
  /// Both are sorted. Without a list of named graphs, the dataset has all of the store's.
  std::vector<Id> default_graphs_;
  std::optional<std::vector<Id>> named_graphs_;
  std::string blank_prefix_;
  std::uint64_t blank_scopes_ = 0;
};

}  // namespace braid::sparql
