// SPDX-License-Identifier: Apache-2.0
// Merges the definitions of three schemas, attribute by attribute (docs/user/versions/merging.md).
// Threads: one.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "braid/result.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

/// Whether a side has stored new values in a type, or in one of its property slots, since the base.
using HasNewValues = std::function<Result<bool>(Side side, const TypeSlot& type,
                                                std::optional<std::size_t> property)>;

/// Sets `merged` in every slot that the result has, and reports conflicts.
///
/// `relaxed` lists the slots of types whose constraints must admit all rows of one side, because
/// that side won a conflict that its rows could not otherwise win.
Status merge_definitions(std::vector<TypeSlot>& types, const HasNewValues& has_new_values,
                         const std::map<std::size_t, Side>& relaxed, Conflicts& conflicts);

}  // namespace braid::merge
