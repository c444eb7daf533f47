// SPDX-License-Identifier: Apache-2.0
// Merges the named constraints and indexes of three schemas, by name.
// Threads: one.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "txn/merge/conflicts.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

/// The constraints that the rows of a winning side break. That side's declaration, or its lack of
/// one, replaces each.
using RelaxedNames = std::map<std::string, Side>;

/// `types` are merged already. A declaration follows their renames, and is dropped with the type or
/// property that it needs.
schema::NamedList merge_named(std::span<const schema::Schema* const> bases,
                              const schema::Schema& ours, const schema::Schema& theirs,
                              const std::vector<TypeSlot>& types, const RelaxedNames& relaxed,
                              Conflicts& conflicts);

}  // namespace braid::merge
