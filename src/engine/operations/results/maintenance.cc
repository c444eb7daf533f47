// SPDX-License-Identifier: Apache-2.0
// The results of the operations that back up, check, repair, clean and administer a graph.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace maintenance_shapes {
namespace {

using enum Form;

constexpr Member kCopied[] = {
    with(kTransferred),
    {"source_changed", kFlag, "If true, the source has later changes that the copy lacks."}};

constexpr Member kBackupNumber{"backup", kInteger, "The backup has this number."};
constexpr Member kPartial{"partial", kFlag, "If true, the backup omits damaged data."};

constexpr Member kBackedUp[] = {
    kBackupNumber,
    with(kTransferred),
    {"files_reused", kInteger,
     "This many files were not copied, because the previous backup has them."},
    {"awaits_recovery", kFlag,
     "If true, this partial backup may lack the last commits, whose writer stalled or crashed."},
    kPartial,
    {"omitted", kTexts, "These texts describe what a partial backup omits."}};

constexpr Member kBackupRow[] = {
    kBackupNumber,
    {"taken", kTime, "It was made at this time."},
    {"commit", nullable(kText), "Its history ends with this commit; it is null if there is none."},
    {"position", kInteger, "Its history ends at this position in the log."},
    {"size_bytes", kInteger,
     "It takes this many bytes, including those that it shares with other backups."},
    kPartial};

constexpr Member kRestorable[] = {
    {"from", kTime, "The range begins at this time."},
    {"to", kTime, "The range ends at this time."},
    {"first_commit", nullable(kText), "The range begins with this commit, if any."},
    {"last_commit", nullable(kText), "The range ends with this commit, if any."}};

constexpr Member kIntactOrNot{"status", kText, "The status is ok or damaged."};
constexpr Member kDamage{"findings", kObjects, "This damage was found.", kFinding};

constexpr Member kBackupsChecked[] = {kIntactOrNot,
                                      {"backups", kInteger, "This many backups were checked."},
                                      {"objects", kInteger, "This many stored objects were read."},
                                      {"bytes", kInteger, "This many bytes were read."},
                                      kDamage};

constexpr Member kBytesRemoved{"bytes_removed", kInteger, "This many bytes were freed."};

constexpr Member kBackupsPruned[] = {
    {"backups_removed", kInteger, "This many backups were deleted."},
    {"objects_removed", kInteger, "This many stored objects were deleted."},
    kBytesRemoved};

constexpr Member kSalvagePoint[] = {kLastCommit, kLastPosition, kLastTime};

constexpr Member kRepaired[] = {
    {"status", kText,
     "The graph was rebuilt in place, salvaged into a new graph, or is damaged and was not "
     "changed."},
    {"records_lost", kInteger, "A salvage loses at least this many log records."},
    maybe_with(kSalvagePoint),
    {"lost", kTexts, "These texts describe what a salvaged graph lacks."},
    {"commits_lost", kTexts,
     "These are the ids of the first 1,000 lost commits whose records can still be read."},
    kDamage};

constexpr Member kVerified[] = {
    kIntactOrNot,
    {"records", kInteger, "This many log records were checked."},
    {"commits", kInteger, "This many commits were checked."},
    {"rows", kInteger, "This many rows were checked."},
    kDamage,
    {"findings_truncated", kFlag, "If true, there is more damage than is listed."},
    {"warnings", maybe(kObjects), "These problems do not count as damage.", kFinding}};

constexpr Member kOptimized[] = {
    {"tables_folded", kInteger, "This many tables were flushed or compacted."},
    {"fragments_before", kInteger, "Those tables had this many fragments before."},
    {"fragments_after", kInteger, "Those tables have this many fragments afterwards."},
    {"checkpoint", maybe(kInteger),
     "If a checkpoint was requested, it has this position in the log."}};

constexpr Member kHolder[] = {
    {"kind", kText,
     "The holder is a tag, branch, merge_base, merged_commit, job, bulk_write, reader, consumer or "
     "projection."},
    {"name", kText, "The holder has this name or id."},
    {"domain", maybe(kText), "A consumer reads this domain, which is empty for the graph."},
    {"from_sequence", maybe(kInteger),
     "A consumer has not acknowledged the events from this one on."},
    {"branch", maybe(nullable(kText)), "The oldest commit that it keeps was made on this branch."},
    {"commit", maybe(nullable(kText)),
     "This is the oldest commit that it keeps; it is null if it keeps all history."},
    {"from_version", maybe(kInteger), "This is the oldest version that it keeps."},
    {"to_version", maybe(nullable(kInteger)),
     "This is the newest version that it keeps; it is null if it keeps all later ones."}};

constexpr Member kCleanupCounts[] = {
    {"tables_cleaned", kInteger, "The older history of this many tables has expired."},
    {"entries_erased", kInteger, "This many entries of the state store were deleted."},
    {"files_removed", kInteger, "This many files were deleted."},
    kBytesRemoved,
    {"records_truncated", kInteger, "This many log records were reduced to their audit data."},
    {"lacked_space", kFlag,
     "The member is present and true if expired data remains for lack of disk space."},
    {"kept_for_reader", kInteger,
     "A running reader at this position still needs some expired data."}};

constexpr Member kCleaned[] = {
    kWasDryRun,
    maybe_with(kCleanupCounts),
    {"held_by", maybe(kObjects), "These holders keep data that would otherwise expire.", kHolder}};

constexpr Member kErasedCounts[] = {
    {"nodes", kInteger, "The erasure covers this many nodes."},
    {"edges", kInteger, "The erasure covers this many edges."},
    {"names", kInteger, "The erasure covers this many names of actors."}};

constexpr Member kErased[] = {
    {"position", nullable(kInteger),
     "The erasure has this position in the log; it is null in a dry run and if nothing matched."},
    with(kErasedCounts),
    {"series", kInteger, "The erasure covers this many time series of the nodes."},
    {"jobs", kIntegers, "The jobs with these numbers held a key or a value of the rows."},
    {"unmatched", kObjects, "These of the given rows matched nothing, and were skipped.", kRowName},
    {"records_rewritten", kInteger, "This many log records were rewritten without the data."},
    {"data_files_rewritten", kInteger, "This many data files were rewritten without the data."},
    {"bucket_keeps_versions", nullable(kFlag),
     "If true, the bucket keeps earlier object versions with the data; it is null if the bucket "
     "does not tell."},
    {"not_reached", kText, "This text lists the places that an erasure does not reach."},
    {"namesakes", maybe(kObjects), "These remaining rows may be other versions of the erased ones.",
     kRowName},
    {"derived_ids", maybe(kObjects),
     "The ids of these remaining rows can confirm a guess of an erased value.", kRowName}};

constexpr Member kErasure[] = {
    {"position", kInteger, "The erasure has this position in the log."},
    {"time", kTime, "It was made at this time."},
    {"actor", kText, "This actor made it."},
    {"purpose", kText, "The actor gave this reason, which may be empty."},
    with(kErasedCounts)};

constexpr Member kFenceRow[] = {
    {"branch", nullable(kText),
     "The fence is on this branch; it is null for the fence of a scope."},
    {"domain", nullable(kText),
     "The scope belongs to this domain; it is null for the fence of a branch."},
    {"scope", nullable(kText), "The fence is on this scope; it is null for the fence of a branch."},
    {"fence", kText, "The fence has this value, as EPOCH:TOKEN."}};

constexpr Member kFenceCleared[] = {with(kFenceRow), kNewCommit, kPosition, kKeyUsed, kReplayed};

constexpr Member kFenceLogRow[] = {
    {"cleared", kTime, "The fence was cleared at this time."},
    {"actor", kText, "This actor cleared it."},
    {"purpose", nullable(kText), "The actor gave this reason, if any."},
    with(kFenceRow),
    kPosition};

constexpr Member kAllowed[] = {
    {"actor", nullable(kText), "The caller is this actor; it is null if no policy applies."},
    {"graph_wide", kTexts, "The caller may take these actions, which concern no branch."},
    {"actions", kTexts, "The caller may take these actions on the given branches."}};

constexpr Member kRecovery[] = {
    {"operation", kText, "The bulk write has this id."},
    {"outcome", kText, "It is under_way, published or rolled_back."},
    {"state", kText,
     "This is its phase while it is under way, and otherwise what recovery found, such as "
     "partial."},
    {"reason", nullable(kText),
     "This error code tells why it was rolled back or is damaged, if one applies."},
    {"commit", nullable(kText), "If it was published, it made this commit."},
    {"branch", nullable(kText), "It writes to this branch."},
    {"surface", kText, "This type of request, such as load, began it."},
    {"actor", nullable(kText), "This actor began it; it is null if the name is unknown or erased."},
    {"key", nullable(kText), "It has this idempotency key, if any."},
    {"authored", kTime, "It began at this time."},
    {"recovered", nullable(kTime),
     "It was published or began to be rolled back at this time, if at all."},
    {"file", nullable(kText), "This file is missing or damaged, if any."}};

constexpr Member kRunning[] = {
    {"id", kText, "The request has this id, by which it can be cancelled."},
    {"actor", kText, "This actor sent it."},
    {"tenant", kText, "The actor belongs to this tenant."},
    {"graph", kText, "It runs on this graph."},
    {"route", kText, "It uses the route with this name."},
    {"age_ms", kInteger, "It began this many milliseconds ago."},
    {"memory_bytes", kInteger, "It holds this many bytes of memory."},
    {"statement", nullable(kText),
     "It runs this statement; it is null if there is none or the caller may not see it."}};

constexpr Member kCancelled[] = {
    {"cancelled", kText, "The request with this id was told to stop."}};

constexpr Member kLimits[] = {
    {"lock_wait_ms", kInteger, "A writer waits this many milliseconds for the graph's lock."},
    {"queue_batches_max", kInteger, "At most this many batches of writes wait in the queue."},
    {"state_lag_records_max", kInteger, "The state store may lag the log by this many records."},
    {"inline_rows_max", kInteger, "A commit with more rows than this writes data files."},
    {"inline_bytes_max", kInteger, "A commit with more bytes than this writes data files."},
    {"load_memory_bytes_max", kInteger, "A load may use this many bytes of memory by default."},
    {"query_memory_bytes_max", kInteger, "A query may use this many bytes of memory by default."},
    {"query_text_bytes_max", kInteger, "The text of a query may have this many bytes."},
    {"expression_depth_max", kInteger, "An expression may nest this deeply."},
    {"value_bytes_max", kInteger, "A value may have this many bytes."},
    {"json_depth_max", kInteger, "A JSON value may nest this deeply."},
    {"key_valid_ms", kInteger, "An idempotency key is remembered for this many milliseconds."}};

constexpr Member kDiagnosis[] = {
    {"graph", kText, "The graph has this location or name."},
    {"program", kText, "Braid has this version."},
    {"commit", nullable(kText), "The branch main is at this commit; it is null if there is none."},
    {"version", kInteger, "The branch main has this version."},
    {"branches", kInteger, "The graph has this many branches."},
    {"log_bytes", nullable(kInteger), "The log takes this many bytes."},
    {"state_bytes", nullable(kInteger), "The state store takes this many bytes."},
    {"objects_bytes", nullable(kInteger), "The data files take this many bytes."},
    {"names_bytes", nullable(kInteger), "The names of actors take this many bytes."},
    {"checkpoints_bytes", nullable(kInteger), "The checkpoints take this many bytes."},
    {"archive_bytes", nullable(kInteger), "The archived log takes this many bytes."},
    {"commit_time_ahead_ms", kInteger,
     "The times of commits are this many milliseconds ahead of this machine's clock."},
    {"clone", maybe(kObject), "If the graph is a clone, this describes its origin.", kCloneStatus},
    {"limits", kObject, "These limits are in effect.", kLimits}};

constexpr Declaration kDeclared[] = {
    {"repair", kOne,
     "Returns a report of the damage and the losses, and then fails if the graph is still damaged.",
     kRepaired},
    {"copy", kOne, "Returns an object that describes the copy.", kCopied},
    {"backup", kOne,
     "Returns an object that describes the backup, and then fails if it is partial.", kBackedUp},
    {"restore", kOne,
     "Returns an object that describes the new graph, and then fails if damage was skipped.",
     kRestored},
    {"backups list", kRows, "Returns one row for each backup, oldest first.", kBackupRow},
    {"backups ranges", kRows, "Returns one row for each range of history that can be restored.",
     kRestorable},
    {"backups check", kOne, "Returns a report, and then fails if it has findings.",
     kBackupsChecked},
    {"backups prune", kOne, "Returns an object that counts what was deleted.", kBackupsPruned},
    {"verify", kOne, "Returns a report, and then fails if it has findings.", kVerified},
    {"optimize", kOne, "Returns an object that counts the work.", kOptimized},
    {"cleanup", kOne,
     "Returns an object that counts what was deleted, and lists what holds data back. A dry run "
     "has no counts.",
     kCleaned},
    {"erase", kOne, "Returns a report of what was erased, or in a dry run of what would be.",
     kErased},
    {"erasures", kRows, "Returns one row for each erasure.", kErasure},
    {"fence list", kRows, "Returns one row for each fence.", kFenceRow},
    {"fence clear", kOne, "Returns the fence as it was, with the receipt of the write.",
     kFenceCleared},
    {"fence log", kRows, "Returns one row for each fence that was cleared.", kFenceLogRow},
    {"access", kOne, "Returns an object with the allowed actions.", kAllowed},
    {"recovery list", kRows, "Returns one row for each interrupted bulk write.", kRecovery},
    {"activity list", kRows, "Returns one row for each running request.", kRunning},
    {"activity cancel", kOne, "Returns an object that names the request.", kCancelled},
    {"doctor", kOne,
     "Returns an object with the sizes and limits. A size is null if shared storage does not "
     "report it.",
     kDiagnosis}};

}  // namespace
}  // namespace maintenance_shapes

std::span<const Declaration> maintenance_results() { return maintenance_shapes::kDeclared; }

}  // namespace braid::ops::returns
