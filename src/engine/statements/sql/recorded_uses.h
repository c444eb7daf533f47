// SPDX-License-Identifier: Apache-2.0
// What a SQL write to a graph table adds to its footprint (docs/formats/footprints.md).
// Threads: one.
#pragma once

#include "engine/statements/sql/scan.h"

namespace braid::engine::sql {

/// What an UPDATE does with each of its rows. `header` is the worker's description of the write.
table::RowUse use_of_update(const Table& target, const Message& header);

/// The pattern of a scan of a graph table. It has no parts for a user table.
table::PatternReads pattern_of_scan(const ScanRequest& scan, const Message& header,
                                    std::uint64_t salt);

}  // namespace braid::engine::sql
