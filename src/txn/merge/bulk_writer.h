// SPDX-License-Identifier: Apache-2.0
// Produces the files of a planned bulk merge: adopts some, and streams the other rows into new
// ones. Threads: one, which starts helpers.
#pragma once

#include <vector>

#include "txn/merge/bulk_merge.h"
#include "txn/merge/row_files.h"
#include "txn/merge/temporary_fragments.h"
#include "txn/write/writer.h"

namespace braid::merge {

/// The files are durable and named by `operation`, a bulk write that has begun.
Result<WrittenMerge> write_merge(BulkMerge& merge, const write::Writer& writer,
                                 const Ulid& operation);

/// The rows that write_merge() would give, without a write to the graph. Adopted files keep their
/// pins, and the others are in `files`. Only the pins and moved edges of the result are valid.
Result<WrittenMerge> preview_merge(BulkMerge& merge, TemporaryFragments& files);

/// The totals that write_merge() would give.
Result<std::vector<TypeChange>> count_merge(BulkMerge& merge);

}  // namespace braid::merge
