// SPDX-License-Identifier: Apache-2.0
// A row that joins another gives up its UUID, and the new references to it follow. A merge does
// this, and an undo repeats it.
// Layer: merge. Threads: pure functions.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "storage/schema/schema.h"
#include "storage/table/change_set.h"

namespace braid::merge {

/// For each UUID that is given up, the one that stays.
using LostIdentifiers = std::map<std::string, std::string, std::less<>>;

bool is_uuid(const Value& value);

/// The properties in which the rows have different UUIDs, and which are called `uuid` or `id`, or
/// have an index or a unique constraint of their own.
std::vector<std::string> differing_identifiers(const schema::Schema& schema,
                                               const schema::RecordType& type,
                                               const table::RowImage& one,
                                               const table::RowImage& other);

/// Replaces them in the values and list items that `base`, which may be null, lacks. Returns
/// whether it has replaced any.
bool follow_identifiers(const LostIdentifiers& lost, const schema::RecordType& type,
                        const table::RowImage* base, table::RowImage& row);

}  // namespace braid::merge
