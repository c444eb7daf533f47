// SPDX-License-Identifier: Apache-2.0
// The counts by label that replace the rows of an archived schemaless commit.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "storage/log/record.h"

namespace braid::history {

std::string encode_totals(const std::vector<TypeChange>& totals);
/// Nullopt unless the record's `changes` section was reduced to totals.
std::optional<std::vector<TypeChange>> stored_totals(const log::Record& record);

}  // namespace braid::history
