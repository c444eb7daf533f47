// SPDX-License-Identifier: Apache-2.0
// Spells the references in help and messages as arguments and tools.
// Layer: routes. Threads: pure functions.
#pragma once

#include "braid/value.h"
#include "engine/operations/operation.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {

/// Of one tool.
struct Vocabulary {
  /// May be null.
  const ops::Operation* row = nullptr;
  shape::Fields fields;
  /// Only the tools of kProposeTools exist.
  bool only_proposes = false;
};

/// A file becomes a string.
shape::Fields reworded_fields(const Vocabulary& words);
/// Changes the strings that have own_marker(). `member` is the name of the value in its object.
Value reworded(const Value& value, const Vocabulary& words, std::string_view member = {});

}  // namespace braid::routes::mcp
