// SPDX-License-Identifier: Apache-2.0
// Saves what is intact in a damaged graph. The functions fill in the report, and write a new graph
// only if RepairOptions::into is given. They never change the damaged one.
// Threads: one.
#pragma once

#include <string>
#include <vector>

#include "engine/admin/transfer/graph_source.h"

namespace braid::engine::transfer {

/// Keeps all records of a graph that still opens. The state store stands in for a damaged image of
/// the archive, and Blob values whose chunks are lost become empty. False if the graph has neither
/// damage, or if a record or a data file is damaged.
Result<bool> salvage_from_state(const std::string& location, const RepairOptions& options,
                                RepairReport& report);

/// Keeps the history up to the last record for which the log and all data files are intact. False
/// if there is no such record.
Result<bool> salvage_history(const std::string& location, const RepairOptions& options,
                             RepairReport& report);

/// Keeps the current rows of one branch, for the types whose data is intact.
Status salvage_rows(const std::string& location, const RepairOptions& options,
                    RepairReport& report);

/// The first record that verification found to be inconsistent or lost; kNoLimit if there is none.
Position first_bad_record(const std::vector<Error>& findings);

/// Creates RepairOptions::into from the records up to `point`, without the blobs whose chunks the
/// source lacks, and adds these to `lost`. Requires: Moment::has_rows at that point.
Result<CopyReport> fill_without_lost_blobs(Source& source, const HistoryPoint& point,
                                           const LooseFiles& loose, const RepairOptions& options,
                                           std::vector<std::string>& lost);
/// The same with the source's intact loose files and `loose`.
Status salvage_up_to(GraphSource& source, const HistoryPoint& point, LooseFiles loose,
                     const RepairOptions& options, RepairReport& report);

/// `precondition_failed` {reason, position} for a new graph that would lack this erasure.
Error undoes_erasure(Position erasure);
/// Adds to `lost` that the erased data is back, if the record is an erasure.
void note_lost_erasure(const log::Record& record, std::vector<std::string>& lost);

/// For a graph that loses records. A damaged record does not tell what it held, so this warns
/// whether or not the graph had protected branches.
void note_lost_protections(std::vector<std::string>& lost);

/// The record that would follow `before`, which then moves over it.
log::Record chain_record(log::LogTail& before, const log::RecordDraft& draft);

}  // namespace braid::engine::transfer
