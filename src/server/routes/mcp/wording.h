// SPDX-License-Identifier: Apache-2.0
// Help and errors are written for the command line. This makes them name arguments and tools, and
// leaves out advice that no tool can follow.
// Layer: routes. Threads: pure functions.
#pragma once

#include "braid/value.h"
#include "engine/api/shape.h"
#include "engine/operations/operation.h"

namespace braid::api::mcp {

/// Of one tool.
struct Vocabulary {
  /// May be null.
  const ops::Operation* row = nullptr;
  shape::Fields fields;
};

/// A file becomes a string, but that of a released tool keeps its other forms.
shape::Fields reworded_fields(const Vocabulary& words, bool is_released);
/// Changes the messages and remedies of an error, and of its warnings and bad rows.
void reword_report(Value::Object& report, const Vocabulary& words);

}  // namespace braid::api::mcp
