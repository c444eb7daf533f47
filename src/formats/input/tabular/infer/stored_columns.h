// SPDX-License-Identifier: Apache-2.0
// Compares the columns of a table with what the graph knows about their type.
// Layer: input.
// Threads: one at a time.
#pragma once

#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/plan_index.h"

namespace braid::tabular::infer {

class StoredColumns {
 public:
  /// `followed` is the declaration that the table follows, and may be null.
  StoredColumns(const InputPlan& stored, const schema::NamedDeclaration* followed,
                const TypeSurvey& type);

  /// Sets ColumnSurvey::is_new and ColumnSurvey::guessed.
  void compare(ColumnSurvey& column) const;

 private:
  const schema::Schema* graph_;
  const schema::RecordType* record_ = nullptr;
  PlanIndex clauses_;
  PropertyIndex properties_{nullptr};
};

}  // namespace braid::tabular::infer
