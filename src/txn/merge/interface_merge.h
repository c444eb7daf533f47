// SPDX-License-Identifier: Apache-2.0
// Merges the declarations of interfaces. They constrain no rows here, because merged types declare
// all of their properties themselves.
// Threads: one.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "storage/schema/ast.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

/// By name.
using Interfaces = std::map<std::string, schema::InterfaceDeclaration>;
Interfaces interfaces_of(const schema::Schema& schema);

/// Whether the merged type has every property of the interface.
bool satisfies(const TypeSlot& type, const schema::InterfaceDeclaration& interface);

/// `bases`: one for each version of the base. `types` are merged already. Where both sides changed
/// an interface differently, the version that its node types fit needs no conflict of its own.
Interfaces merge_interfaces(const std::vector<Interfaces>& bases, const Interfaces& ours,
                            const Interfaces& theirs, const std::vector<TypeSlot>& types,
                            Conflicts& conflicts);

}  // namespace braid::merge
