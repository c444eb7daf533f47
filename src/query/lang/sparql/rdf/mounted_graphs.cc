// SPDX-License-Identifier: Apache-2.0
// The members of QuadStore for an update that spans several stores.

#include "query/lang/sparql/rdf/quad_store.h"

namespace braid::rdf {

IdQuad QuadStore::quad_in(QuadStore& other, const IdQuad& quad, std::uint32_t graph) const {
  IdQuad out{0, 0, 0, graph};
  for (std::size_t i = 0; i < 3; ++i) {
    if (quad[i] != 0) out[i] = other.stored_.intern(stored_.term(quad[i]));
  }
  return out;
}

Result<bool> QuadStore::match_mounted(const IdQuad& pattern,
                                      const std::function<bool(const IdQuad&)>& visit) {
  bool goes_on = true;
  for (const auto& mounted : mounts_) {
    if (!goes_on || (pattern[3] != 0 && pattern[3] != mounted.first)) continue;
    QuadStore& other = *mounted.second;
    BRAID_TRY(other.match(quad_in(other, pattern, kDefaultGraphId), [&](const IdQuad& quad) {
      return goes_on = visit(other.quad_in(*this, quad, mounted.first));
    }));
    BRAID_TRY(stored_.account());
  }
  return goes_on && !is_mounted(pattern[3]);
}

QuadStore::Changes QuadStore::take_changes() {
  Changes changes;
  const auto take = [&](const IdQuad& quad, bool is_present) {
    const Statement terms = stored_.statement_of(quad);
    changes.quads.push_back({terms.subject, terms.predicate, terms.object,
                             terms.graph == nullptr ? std::nullopt : std::optional(*terms.graph),
                             is_present});
  };
  for (const IdQuad& quad : removed_) take(quad, false);
  for (const IdQuad& quad : added_in(0)) take(quad, true);
  for (const auto& [graph, exists] : graphs_)
    changes.graphs.emplace_back(stored_.term(graph), exists);
  removed_.clear();
  added_ = {Added()};
  graphs_.clear();
  return changes;
}

Status QuadStore::add_changes(const Changes& changes) {
  for (const auto& [graph, exists] : changes.graphs) graphs_[stored_.intern(graph)] = exists;
  for (const Changes::Quad& quad : changes.quads) {
    const Statement terms{quad.subject, quad.predicate, quad.object,
                          quad.graph ? &*quad.graph : nullptr};
    BRAID_TRY(set_present(stored_.numbered(terms), quad.is_present));
  }
  return Unit{};
}

}  // namespace braid::rdf
