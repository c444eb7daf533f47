// SPDX-License-Identifier: Apache-2.0
// The parts of a merge's result that its commit does not show. They are stored for a retry, in the
// section `returned` of the record (docs/formats/records.md).
// Layer: merge. Threads: any.
#pragma once

#include <string>

#include "braid/merge.h"
#include "storage/log/log.h"
#include "txn/history/store.h"

namespace braid::merge {

/// The body of the section, or nothing if there are no such parts. Conflicts that do not fit in it
/// are only counted. The record of a merge `names_source` by itself.
std::string stored_result(const history::Store& store, const MergeResult& result,
                          bool names_source);

/// Sets those parts of `result` from a record.
Status read_stored_result(const history::Store& store, const log::Record& record,
                          MergeResult& result);

}  // namespace braid::merge
