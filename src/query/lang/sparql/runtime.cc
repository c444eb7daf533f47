// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/runtime.h"

#include <set>

#include <fmt/format.h>

namespace braid::sparql {

Runtime::Runtime(const Operation& operation, const Context& context)
    : operation_(operation), context_(context), initial_row_(operation.variables.size()) {
  check(budget().poll());
  for (const rdf::Term& constant : operation.constants)
    constants_.push_back(step() ? intern(constant) : 0);
  for (const auto& [name, given] : context.parameters) {
    for (std::size_t i = 0; i < initial_row_.size(); ++i) {
      if (!name.empty() && operation.variables[i] == name) initial_row_[i] = intern(given);
    }
  }
  const bool has_own = !operation.default_graphs.empty() || !operation.named_graphs.empty();
  const bool has_given = !context.default_graphs.empty() || !context.named_graphs.empty();
  if (has_given && operation.kind == Operation::Kind::kModify &&
      (has_own || !operation.with.is_none()))
    check(Error(ErrorCode::bad_request,
                "an update with USING or WITH cannot also be given a dataset; remove one"));
  if (has_given || has_own) {
    default_graphs_ = graph_ids(has_given ? context.default_graphs : operation.default_graphs);
    named_graphs_ = graph_ids(has_given ? context.named_graphs : operation.named_graphs);
  } else {
    default_graphs_.push_back(graph_of(operation.with, initial_row_));
  }
}

std::vector<Id> Runtime::graph_ids(const std::vector<std::string>& names) {
  std::set<Id> ids;
  for (const std::string& name : names) ids.insert(intern(rdf::Term::iri(name)));
  return {ids.begin(), ids.end()};
}

Id Runtime::intern(const rdf::Term& added) {
  const Id id = context_.store.stored().intern(added);
  check(context_.store.stored().account());
  return id;
}

rdf::Term Runtime::scoped_blank(std::uint64_t scope, std::string_view label) {
  if (blank_prefix_.empty())
    blank_prefix_ =
        fmt::format("b{:016x}{:08x}", context_.random.u64(), context_.random.u64() >> 32U);
  std::string name = fmt::format("{}_{}_", blank_prefix_, scope);
  for (const char c : label) name += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return rdf::Term::blank(std::move(name));
}

bool Runtime::instantiate(const std::vector<Quad>& quads, const Row& row,
                          Callback<const rdf::IdQuad&> visit) {
  const std::uint64_t scope = new_blank_scope();
  const auto resolve = [&](Node node) {
    const Id id = id_of(node, row);
    return node.is_constant() && term(id).is_blank() ? intern_in_scope(term(id), scope) : id;
  };
  return std::ranges::all_of(quads, [&](const Quad& quad) {
    const rdf::IdQuad ids{resolve(quad[0]), resolve(quad[1]), resolve(quad[2]),
                          graph_of(quad[3], row)};
    const bool is_valid = std::ranges::count(ids, 0U) == 0 && !term(ids[0]).is_literal() &&
                          term(ids[1]).is_iri() &&
                          (quad[3].is_none() || !term(ids[3]).is_literal());
    return step() && (!is_valid || visit(ids));
  });
}

bool Runtime::is_in_earlier_graph(const rdf::IdQuad& quad) {
  return !scan({quad[0], quad[1], quad[2], 0}, [&](const rdf::IdQuad& other) {
    return other[3] >= quad[3] || !std::ranges::binary_search(default_graphs_, other[3]);
  });
}

bool Runtime::each_graph(Id graph, Callback<Id> visit) {
  if (graph != 0) {
    if (named_graphs_ || term(graph).is_literal())
      return !named_graphs_ || !is_named(graph) || visit(graph);
    const auto exists = context_.store.has_graph(graph);
    return exists ? !*exists || visit(graph) : check(exists.error());
  }
  if (!named_graphs_) {
    auto graphs = context_.store.named_graphs();
    if (!graphs) return check(graphs.error());
    std::ranges::sort(*graphs);
    named_graphs_ = *std::move(graphs);
  }
  return std::ranges::all_of(*named_graphs_, [&](Id one) { return step() && visit(one); });
}

}  // namespace braid::sparql
