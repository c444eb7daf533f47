// SPDX-License-Identifier: Apache-2.0
// Finds where each object of a JSON text begins and ends. The chunks parse them.
// Layer: input.
// Threads: as TableSource.
#pragma once

#include <memory>
#include <string_view>

#include "formats/input/tabular/json/json_chunk.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

inline constexpr std::string_view kJsonSpace = " \t\r\n";

/// The objects of JSON Lines or of an array. `is_wrapped`: they are two levels deep, as in
/// {"nodes": [...], "rels": [...]}.
std::unique_ptr<TableSource> table_of_objects(Input input, JsonShape shape,
                                              bool is_wrapped = false);

/// Flat objects: those of the array that InputOptions::json_rows names, if it is set.
Result<std::unique_ptr<TableSource>> flat_json_table(Input input);

}  // namespace braid::tabular
