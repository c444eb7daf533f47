// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/plan.h"

namespace braid::sparql {

double estimate_matches(Runtime& runtime, const Pattern& pattern, const Variables& bound) {
  rdf::IdQuad key{};
  std::array<bool, 3> is_known{};
  for (std::size_t i = 0; i < 3; ++i) {
    const Node node = pattern.nodes[i];
    key[i] = runtime.id_of(node, runtime.initial_row());
    is_known[i] = key[i] != 0 || (node.is_variable() && bound.contains(node.index));
  }
  const bool is_path = pattern.kind == Pattern::Kind::kPath;
  if (is_known[0] && is_known[2]) return is_path ? 2 : 0.5;
  if (is_path) return is_known[0] || is_known[2] ? 50 : 1e12;
  const rdf::StoredQuads& stored = runtime.context().store.stored();
  if (stored.has_index()) return stored.group_size(key, is_known);
  if (is_known[0]) return is_known[1] ? 2 : 10;
  if (stored.is_local(key) || (is_known[1] && is_known[2] && key[2] == 0)) return 20;
  return is_known[2] ? kScanEstimate : kScanEstimate * 100;
}

}  // namespace braid::sparql
