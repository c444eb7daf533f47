// SPDX-License-Identifier: Apache-2.0
// Finds the node that a series belongs to.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>

#include "storage/schema/schema.h"

namespace braid::series {

struct Owner {
  TableId table;
  std::string_view id;
};

/// Splits a node's elementId(). nullopt if it names no node type.
std::optional<Owner> owner_of(const schema::Schema& schema, std::string_view node);

}  // namespace braid::series
