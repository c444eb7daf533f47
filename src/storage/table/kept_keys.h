// SPDX-License-Identifier: Apache-2.0
// The keys of a schemaless row's index that an update leaves as they were. The commit writes no
// entries for them, and the earlier entries go on standing for the row (docs/formats/indexes.md).
//
// For example, an update of `age` in {age: 30, name: "Ann"} keeps the keys of the labels and of
// `name`, and writes one entry. An update that changes the labels keeps no key, so that a lookup
// can skip the fragments without its label.
// Layer: table. Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

#include "storage/table/change_set.h"

namespace braid::table {

/// Sets RowChange::kept of an update of a schemaless row, which must not change afterwards.
/// `before` is the row that it replaces.
void note_kept_keys(const RowImage& before, RowChange& change);
/// The same for a caller that knows what has changed.
void note_kept_keys(bool keeps_labels, const std::function<bool(std::string_view)>& keeps_property,
                    RowChange& change);

bool has_kept_keys(const RowChange& change);
bool has_kept_keys(const ChangeSet& changes);
bool keeps_label_keys(const RowChange& change);
/// `position` is that of the property in the row.
bool keeps_property_key(const RowChange& change, std::size_t position);

void forget_kept_keys(ChangeSet& changes);
/// Forgets them unless they save enough to be worth a newer format.
void forget_few_kept_keys(ChangeSet& changes);

}  // namespace braid::table
