// SPDX-License-Identifier: Apache-2.0
// The form in which .gq returns values: numbers of their declared type, and nodes, edges and paths
// as objects. Internal to the layer.
// Layer: gq. Threads: pure functions.
#pragma once

#include <functional>

#include "query/lang/gq/ir/query.h"
#include "query/plan/relation.h"
#include "storage/schema/schema.h"

namespace braid::gq {

using ValueConversion = std::function<Value(Value)>;

/// Restores the type that a value lost as a datum. Empty if the type needs no conversion.
ValueConversion conversion_to(const columnar::PropertyType& type);

struct ObjectForm {
  /// A list of everything that the object shows.
  algebra::Expression fields;
  /// Makes the object from that list.
  ValueConversion convert;
};
/// For the value of `variable` in `slot`. May add slots to the statement.
ObjectForm object_form(const ir::Variable& variable, algebra::Slot slot,
                       const schema::Schema& schema, algebra::Statement& statement);

}  // namespace braid::gq
