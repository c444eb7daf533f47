// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/syntax.h"

#include <algorithm>

namespace braid::sparql {

Variables variables_of(const Expression& expression) {
  if (expression.pattern) return expression.pattern->mentioned;
  Variables found;
  if (expression.node.is_variable()) found.insert(expression.node.index);
  for (const Expression& argument : expression.arguments) found.merge(variables_of(argument));
  return found;
}

void analyse(Pattern& pattern) {
  using enum Pattern::Kind;
  for (const Pattern& child : pattern.children) {
    add_all(pattern.certain, child.certain);
    add_all(pattern.possible, child.possible);
    add_all(pattern.mentioned, child.mentioned);
  }
  for (const Node& node : pattern.nodes) {
    if (!node.is_variable()) continue;
    pattern.certain.insert(node.index);
    pattern.possible.insert(node.index);
    if (pattern.kind == kGraph) break;
  }
  for (std::size_t i = 0; i < pattern.columns.size(); ++i) {
    pattern.possible.insert(pattern.columns[i]);
    if (std::ranges::none_of(pattern.rows, [i](const auto& row) { return row[i].is_none(); }))
      pattern.certain.insert(pattern.columns[i]);
  }
  if (const Query* query = pattern.query.get()) {
    pattern.possible.insert(query->projection.begin(), query->projection.end());
    Variables kept = query->is_grouped() ? Variables() : pattern.possible;
    for (const Assignment& key : query->keys) kept.insert(key.target);
    for (const Variable variable : query->projection) {
      if (kept.contains(variable) && query->where.certain.contains(variable))
        pattern.certain.insert(variable);
    }
  }
  for (const Expression& expression : pattern.expressions)
    pattern.mentioned.merge(variables_of(expression));
  add_all(pattern.mentioned, pattern.possible);
  if (pattern.kind == kUnion) {
    for (const Pattern& child : pattern.children)
      std::erase_if(pattern.certain, [&](Variable one) { return !child.certain.contains(one); });
  }
  if (pattern.kind == kMinus) pattern.possible.clear();
  if (pattern.kind == kMinus || pattern.kind == kOptional || pattern.kind == kBind ||
      pattern.kind == kService)
    pattern.certain.clear();
}

}  // namespace braid::sparql
