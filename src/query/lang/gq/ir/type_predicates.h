// SPDX-License-Identifier: Apache-2.0
// What typing asks of types, as do those who lower to typed expressions or run them; and how errors
// of typing are made.
// Layer: ir.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "braid/error.h"
#include "query/lang/gq/ir/expression.h"
#include "storage/schema/schema.h"

namespace braid::ir {

ExpressionType value_type(columnar::ScalarKind kind,
                          columnar::Shape shape = columnar::Shape::scalar);
/// Of a property or parameter: the type of its values, never nullable.
ExpressionType type_of_values(const columnar::PropertyType& type);
/// Requires: no object in it.
ExpressionType type_of_literal(const Value& value);

bool is_shape(const ExpressionType& type, columnar::Shape shape);
/// One value: no list, no Vector.
bool is_single(const ExpressionType& type);
bool is_kind(const ExpressionType& type, columnar::ScalarKind kind);
bool is_number(const ExpressionType& type);
bool is_integer(const ExpressionType& type);
bool is_float(const ExpressionType& type);
bool is_bool(const ExpressionType& type);
/// Text or a value of an enumeration.
bool is_text(const ExpressionType& type);
/// A Date or DateTime.
bool is_time(const ExpressionType& type);
bool is_text_or_time(const ExpressionType& type);
bool is_blob(const ExpressionType& type);
bool is_json(const ExpressionType& type);

/// A list without elements to tell its kind: of type null, yet not null.
bool is_untyped_list(const Expression& expression);

/// The node or edge type with this id, or nullptr.
const schema::RecordType* record_type(const schema::Schema& schema, TableId table);

/// As messages call it: "I64", "a node", "null".
std::string describe(const ExpressionType& type);
std::string describe(const Expression& expression);

/// A type_error with the detail `reason`.
Error fault(std::string_view reason, std::string message);

}  // namespace braid::ir
