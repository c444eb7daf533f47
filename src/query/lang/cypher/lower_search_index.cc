// SPDX-License-Identifier: Apache-2.0
// The SEARCH subclause, and db.create.set*VectorProperty (docs/user/queries/search.md).
#include <algorithm>
#include <utility>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/map_functions.h"
#include "query/lang/cypher/own_writes.h"
#include "query/plan/ranking.h"

namespace braid::cypher {
namespace {

/// kNode, kEdge, or 0 if it is not a single node or relationship of the pattern.
TypeSet searched_type(const Clause& match) {
  const std::string& name = match.search->variable;
  for (const PathSyntax& path : match.paths) {
    if (std::ranges::count(path.nodes, name, &ElementSyntax::variable) > 0) return kNode;
    for (const EdgeSyntax& edge : path.edges) {
      if (edge.variable == name && edge.traversal == algebra::Traversal::edge) return kEdge;
    }
  }
  return 0;
}

}  // namespace

void Lowerer::lower_search_subclause(const Clause& match, Scope& scope, Relation& out) {
  const SearchSyntax& search = *match.search;
  const TypeSet type = searched_type(match);
  if (type == 0) {
    fail("UndefinedVariable",
         "SEARCH needs a node or a single relationship of its pattern, but got " +
             cited(search.variable),
         search.span);
    return;
  }
  // A filter may reject any number of rows, so the vector search goes on until the limit stops it.
  const Term continues{.value = datum::Datum::boolean(true)};
  Clause call;
  call.span = search.span;
  call.name = std::string(search.is_vector ? "db.index.vector." : "db.index.fulltext.") +
              (type == kNode ? "queryNodes" : "queryRelationships");
  call.terms = search.is_vector ? Terms{search.index, search.limit, search.query, &continues}
                                : Terms{search.index, search.query, search.options};
  call.has_parentheses = true;
  algebra::Limit page{lower_row_count(search.skip, "SKIP", scope),
                      lower_row_count(search.limit, "LIMIT", scope)};
  Relation rows;
  const ResultColumns results = call_built_in(call, scope, rows);
  if (error_) return;
  const Variable& found = results[0].variable;
  const Variable& score = results[1].variable;
  Scope inner{&scope};
  inner.variables[search.variable] = found;
  lower_where(search.where, inner, rows);
  emit(rows, std::move(page));
  if (search.is_vector)
    emit(rows, algebra::best_first(algebra::slot_value(score.slot), false, found.slot));
  emit_apply(false, std::move(rows), out);
  if (const Variable* const bound = find_variable(search.variable, scope, search.span)) {
    emit(out, algebra::Filter{{algebra::compare(datum::Comparison::equal, read(*bound).value,
                                                algebra::slot_value(found.slot))}});
  } else {
    scope.variables[search.variable] = found;
  }
  if (search.score.empty()) return;
  require_new(search.score, scope, search.span);
  scope.variables[search.score] = score;
}

ResultColumns Lowerer::call_set_vector(const Clause& clause, const Scope& scope, Relation& out) {
  if (!check_arity(clause.name, clause.terms.size(), 3, 3, clause.span)) return {};
  const TypeSet type = clause.name == "db.create.setRelationshipVectorProperty" ? kEdge : kNode;
  Typed owner = lower_as(*clause.terms[0], type, cited(clause.name), scope);
  const Term& key = *clause.terms[1];
  Expression name = lower_as(key, kString, "a property name", scope).value;
  Expression vector = algebra::call(functions::find("to vector")->scalar,
                                    {lower_as(*clause.terms[2], kList, "a vector", scope).value});
  vector.span = clause.terms[2]->span;
  ResultColumns results;
  if (clause.name == "db.create.setVectorProperty") {
    const Slot node = statement_.add_slot("node");
    emit(out, algebra::Project{
                  {algebra::Binding{node, std::exchange(owner.value, algebra::slot_value(node))}}});
    results.push_back({"node", {node, owner.type}});
  }
  using Change = algebra::Update::Item;
  Change item{
      .kind = Change::Kind::set_property, .target = std::move(owner.value), .span = clause.span};
  if (key.value.is(datum::Type::string)) {
    check(check_property(schema_, owner.type, key.value.text(), key.span));
    item.names.emplace_back(key.value.text());
    item.value = std::move(vector);
  } else {
    item.kind = Change::Kind::merge_properties;
    item.value = single_entry_map(std::move(name), std::move(vector));
  }
  algebra::Update update;
  update.items.push_back(std::move(item));
  let_accumulate(update.items, statement_);
  emit(out, std::move(update));
  return results;
}

}  // namespace braid::cypher
