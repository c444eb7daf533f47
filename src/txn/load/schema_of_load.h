// SPDX-License-Identifier: Apache-2.0
// Lets a load add to the schema and widen it in its own commit (write::LoadSchema).
//
// The load is built on an image in which the migration has happened: a table whose rows it writes
// is replaced by temporary files. The commit has the load's files, and files with the other rows.
// Threads: the caller of the load.
#pragma once

#include <memory>

#include "txn/load/load_schema.h"

namespace braid::merge {

/// A write::OpenLoadSchema. Errors: those of the text; `denied`; `bad_request` unless it only adds
/// and widens; `read_set_changed` if the branch no longer has LoadOptions::base_schema.
Result<std::unique_ptr<write::LoadSchema>> open_load_schema(
    const write::Writer& writer, const LoadOptions& options,
    const std::shared_ptr<const manifest::Root>& root, const manifest::Branch& branch);

}  // namespace braid::merge
