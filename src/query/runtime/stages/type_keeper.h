// SPDX-License-Identifier: Apache-2.0
// Decides the type in which a statement stores a value. A loaded column converts every value
// (plan/loaded_columns.h). In another property, a parameter in JSON or from a data frame takes the
// type of a model (base/value/restored_type.h). That is the value that it replaces, or else the
// declared type, or else the type of all stored values (stored_types.h).
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/restored_type.h"
#include "query/plan/given_values.h"
#include "query/plan/stated_types.h"
#include "query/runtime/context.h"
#include "query/runtime/stages/stored_types.h"

namespace braid::runtime {

class TypeKeeper {
 public:
  using Origin = algebra::ValueOrigin;

  /// The keeper of the statement.
  static TypeKeeper& of(Context& context);
  explicit TypeKeeper(Context& context);

  /// False if the next two functions would change nothing.
  bool applies_to(const Origin& origin) const { return !columns_.empty() || notation_of(origin); }
  /// What to store in the property. `type_error` if the value is refused.
  Result<Datum> keep(const Origin& origin, Element element, std::string_view name, Datum value);
  /// The same for a property in the pattern of a MERGE, which has not matched. It also fails if the
  /// value would have to become one that the pattern does not find.
  Result<Datum> keep_in_pattern(const Origin& origin, Element created, std::string_view name,
                                const Datum& value);
  /// The same for a value that moves from one row to another. It stays as it is if it comes from a
  /// loaded column.
  Result<Datum> keep_moved(Element from, Element to, std::string_view name, Datum value);
  /// What a new node with these labels would store in a loaded column, unless that refuses it.
  Datum in_column(const Origin& origin, const std::vector<std::string>& labels,
                  std::string_view name, const Datum& value);

  /// GraphWriter::set_property() with what keep() returns.
  Status set_property(const Origin& origin, Element element, GraphWriter::PropertyName& name,
                      Datum value);
  /// GraphWriter::set_labels(). The columns of the added labels convert the values that the
  /// statement has assigned, except those of a MERGE's pattern.
  Status set_labels(Element node, const std::vector<std::string>& labels, bool are_present);
  /// Leaves only the properties, if the entries are those of a whole node or edge in JSON.
  void remove_element_members(const Origin& origin, Datum::Map& entries) const;

 private:
  using Column = algebra::LoadedColumns::Column;

  std::optional<columnar::Notation> notation_of(const Origin& origin) const;
  bool is_edge(Element element) { return context_.graph.table_of(element).edge_type() != nullptr; }
  /// Null if the property is no loaded column of this row.
  Result<const Column*> column_of(Element element, std::string_view name);
  Result<Datum> convert(const Origin& origin, Element element, std::string_view name,
                        const Datum& value);
  Result<Datum> keep_in_column(const Origin& origin, const Column& column, Element element,
                               const Datum& value);
  /// Fails if a MERGE may have missed its row, because that holds the text before its conversion.
  Status refuse_stored_text(const Column& column, const Datum& given, const Datum& sought);
  /// For a property that is no loaded column.
  Result<Datum> restore(const Origin& origin, Element element, std::string_view name, Datum value);
  /// Records whether set_labels() must leave the assigned value as it is.
  Status set_fixed(Element element, std::string_view name, bool is_fixed);

  Context& context_;
  algebra::LoadedColumns columns_;
  StoredTypes stored_types_;
  std::set<std::pair<Element, std::string_view>> fixed_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
