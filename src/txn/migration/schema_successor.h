// SPDX-License-Identifier: Apache-2.0
// Gives a new schema the ids under which it can follow the schema of a branch.
//
// A property whose stored values cannot be read as its new type gets a new id (T19), and a
// Migration writes the converted values under it.
// Threads: any.
#pragma once

#include <memory>
#include <string_view>

#include "txn/history/branches.h"

namespace braid::merge {

/// Whether the branch is schemaless and the text is a typed schema.
bool is_conversion_to(const history::CommitView& target, std::string_view text);

/// The branch's own catalog if the text changes nothing. Errors: those of the text; `unsupported`
/// if stored rows would lose their ids, or have values that are not widened.
Result<std::shared_ptr<const schema::Catalog>> next_catalog(const history::Store& store,
                                                            const history::CommitView& target,
                                                            std::string_view text);

}  // namespace braid::merge
