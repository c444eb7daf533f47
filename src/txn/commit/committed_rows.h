// SPDX-License-Identifier: Apache-2.0
// The rows that a commit wrote, from its record and from the fragments that it pins.
// Threads: pure functions.
#pragma once

#include <memory>

#include "storage/table/layers.h"
#include "txn/commit/record.h"

namespace braid::commit {

/// The rows that are in a commit's record. `corrupt` unless they are a change set of this schema.
Result<table::ChangeSet> inline_rows_of(const log::Record& record, const schema::Schema& schema);

/// `corrupt` if the schema has no such table; else the errors of FragmentSource::fragment().
Result<std::shared_ptr<const table::Fragment>> open_pinned(
    const table::Pin& pin, const std::shared_ptr<const schema::Schema>& schema,
    const table::FragmentSource& fragments);

}  // namespace braid::commit
