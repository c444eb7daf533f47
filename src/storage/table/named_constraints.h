// SPDX-License-Identifier: Apache-2.0
// Evaluates named constraints on rows, and accesses the members that they refer to.
// Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "braid/result.h"
#include "storage/table/validators.h"

namespace braid::table {

/// Null for a field that the row lacks. A label is true or null. Requires: it is no endpoint.
const Value& value_of_member(const std::vector<Value>& values, const schema::Member& member);
/// The inverse. Null does not remove the type of an edge.
void assign_member(std::vector<Value>& values, const schema::Member& member, const Value& value);
/// Sets a member of a document. A patch keeps a null, which removes the stored member.
void assign_field(Value& column, const std::string& name, Value value, bool keeps_null = false);
/// Separated by commas, and without labels.
std::string member_names(const schema::RecordType& type, std::span<const schema::Member> members);

/// A copy of `values` that keeps only what unique_tuple() reads.
std::vector<Value> unique_values(const schema::RecordType& type, const std::vector<Value>& values);

/// What an error calls the row's type: the declaration's label if the table is schemaless.
const std::string& constrained_name(const schema::RecordType& type,
                                    const schema::NamedDeclaration* declaration);
/// Adds the declaration's name to a row_violation(), and corrects its type.
Error with_declaration(const Error& violation, const schema::RecordType& type,
                       const schema::NamedDeclaration* declaration);

/// `constraint_violation` {constraint, name, field} for a named key, required or type constraint.
Status validate_named(const RowRef& row);

}  // namespace braid::table
