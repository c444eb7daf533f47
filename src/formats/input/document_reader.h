// SPDX-License-Identifier: Apache-2.0
// Reads any JSON value as a canonical document (base/value/document.h).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>

#include "base/value/json_text.h"
#include "braid/value.h"
#include "formats/input/value_reader.h"

namespace braid::load {

/// Reads the rest of the value that begins with `token`, which the cursor has just read.
/// `context` gets a warning if a number loses digits.
std::optional<ValueProblem> read_document(JsonCursor& cursor, const JsonToken& token, Value& out,
                                          const ValueContext* context = nullptr);

/// The same for the properties of a schemaless row: an object whose values are extended JSON
/// (base/value/document_text.h). Requires: `token` begins an object.
std::optional<ValueProblem> read_properties(JsonCursor& cursor, const JsonToken& token, Value& out,
                                            const ValueContext* context = nullptr);

}  // namespace braid::load
