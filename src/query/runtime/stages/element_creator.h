// SPDX-License-Identifier: Apache-2.0
// Creates one element of a CREATE or MERGE pattern for the rows of a batch. It evaluates the
// properties by column, and looks up the labels and property names once.
// Layer: runtime. Threads: one.
#pragma once

#include <utility>
#include <vector>

#include "query/runtime/context.h"
#include "query/runtime/stages/type_keeper.h"
#include "storage/table/declared_keys.h"

namespace braid::runtime {

class ElementCreator {
 public:
  ElementCreator(Context& context, const algebra::Create::Element& element, bool rejects_nulls);

  const algebra::Create::Element& element() const { return element_; }
  Status evaluate(const Batch& rows);
  /// For a row of the last evaluate(). A node ignores the ends.
  Result<Element> create(std::size_t row, Element source, Element target) {
    return located(write(row, source, target), element_.span);
  }
  /// Whether successor() may find any. The pattern is that of a MERGE, and has only this node.
  bool may_have_successor();
  /// The node that has absorbed one with the key in this row, if the rest of the pattern fits it.
  /// Otherwise kNoElement. Requires: may_have_successor().
  Result<Element> successor(std::size_t row);
  /// Follows the last element of a pattern.
  void end_pattern();
  /// Frees the values of the last evaluate().
  void clear() { values_.clear(); }

 private:
  Result<Element> write(std::size_t row, Element source, Element target);
  Result<Element> add_row(GraphWriter::NewRows& kind, Element source, Element target);
  /// Returns the properties of the pattern, as they are stored. Requires: may_have_successor().
  Datum::Map given_values(std::size_t row) const;
  Result<bool> fits(Element node, const Datum::Map& given, const table::DeclaredKey& key);
  Status assign(Element created, GraphWriter::PropertyName& name, Datum value);

  Context& context_;
  const algebra::Create::Element& element_;
  const bool rejects_nulls_;
  /// Null for CREATE, and if ids are not derived.
  DerivedIds* const derived_ids_;
  GraphWriter::NewRows kind_;
  /// Of a map literal, sorted by name, with the position in `values_`. If it is empty, `values_`
  /// has at most one column, which holds maps.
  std::vector<std::pair<GraphWriter::PropertyName, std::size_t>> names_;
  std::vector<ColumnPointer> values_;
  ColumnPointer dynamic_labels_;
  TypeKeeper& types_;
  /// The declared keys that the pattern gives, with their tables.
  std::vector<std::pair<TableId, table::DeclaredKey>> keys_;
};

}  // namespace braid::runtime
