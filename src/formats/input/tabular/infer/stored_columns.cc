// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/stored_columns.h"

#include "formats/input/tabular/mapping/type_lookup.h"

namespace braid::tabular::infer {

StoredColumns::StoredColumns(const InputPlan& stored, const schema::NamedDeclaration* followed,
                             const TypeSurvey& type)
    : graph_(stored.graph) {
  if (graph_ == nullptr) return;
  if (graph_->is_schemaless()) {
    clauses_ = PlanIndex(followed);
    return;
  }
  const NamedTypes named = find_types(*graph_, type.source_name);
  const bool is_edge = type.is_edge || named.node == nullptr;
  record_ = named.node;
  if (is_edge) record_ = named.edge;
  if (record_ == nullptr) return;
  clauses_ = PlanIndex(schema::find_plan(stored.declarations, is_edge, record_->name));
  properties_ = PropertyIndex(record_);
}

void StoredColumns::compare(ColumnSurvey& column) const {
  if (graph_ == nullptr) return;
  if (graph_->is_schemaless()) {
    const schema::LoadClause* const clause = clauses_.find("column", column.field.name);
    column.is_new = clause == nullptr || clause->arguments[1] == "any";
    return;
  }
  const auto index = properties_.find(column.field.name);
  const schema::Guess guess = index ? clauses_.guess_of(*record_, *index) : schema::Guess::kNone;
  column.is_new = !index || guess == schema::Guess::kEmpty;
  if (guess == schema::Guess::kType) column.guessed = &record_->properties[*index];
}

}  // namespace braid::tabular::infer
