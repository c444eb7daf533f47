// SPDX-License-Identifier: Apache-2.0
// Reads new work items from fields and from JSON Lines.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "braid/work_types.h"
#include "formats/json/json.h"

namespace braid::ops::work_group {

/// Sets the field with this JSON name. A number may be given as text. `bad_request` {field}.
Status set_item_field(work::NewItem& item, std::string_view name, const Value& value);

/// Calls `visit` with the validated item of each line that is not blank. An error in the text has
/// the detail `line`.
Status read_items(std::string_view text, const work::NewItem& defaults, const json::Hold& hold,
                  const std::function<Status(work::NewItem&)>& visit);

}  // namespace braid::ops::work_group
