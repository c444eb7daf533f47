// SPDX-License-Identifier: Apache-2.0
// Tells a JSON object that only wraps an array of rows from one that is a row itself.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "formats/input/tabular/graph/node_link_text.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// False if the input is known to be a sequence of rows, however many it has.
bool may_wrap_rows(const Input& input);

/// The path of the array, with a note. Empty if the object is a row.
/// Errors: `bad_request` if the object wraps several arrays.
Result<std::string> find_wrapped_rows(const graph::ObjectMembers& object, const Input& input,
                                      load::Warnings& warnings);

/// Such as "--json-rows 'a' or --json-rows 'b'".
std::string json_rows_hint(std::vector<std::string> paths);

}  // namespace braid::tabular
