// SPDX-License-Identifier: Apache-2.0
// Follows the rows to erase across conversions to a typed graph. A schemaless row is named by its
// id alone, but after a conversion, rows of different types may have that id.
// Threads: one, while nothing is committed.
#pragma once

#include <span>

#include "engine/admin/erase/written_key.h"
#include "txn/history/store.h"

namespace braid::engine {

/// Adds the typed rows that a named row was converted to, and removes a schemaless row that only
/// shares its id. `bad_request` for a label that the converted row no longer has, and if
/// neither the history nor the labels show which row was converted.
Status follow_conversions(const history::Store& store, const manifest::Root& root,
                          std::span<NamedRow> names);

}  // namespace braid::engine
