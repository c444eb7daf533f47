// SPDX-License-Identifier: Apache-2.0
// The rules of a vector index that computes its vectors, and the Embed that it adds to a table.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <memory>
#include <string>

#include "storage/schema/types.h"

namespace braid::schema {

/// Why the declaration is invalid in any schema; empty if it is valid or computes nothing.
std::string problem_of_embed(const NamedDeclaration& index);
/// Why it cannot be added to this table; empty if it can.
std::string problem_of_embed(const NamedDeclaration& index, const NodeType& type);

/// Adds nothing if the table computes the property already.
void attach_embed(const std::shared_ptr<const NamedDeclaration>& index, NodeType& type);
/// Call it after such an index has left `type.named`.
void detach_embed(NodeType& type);

}  // namespace braid::schema
