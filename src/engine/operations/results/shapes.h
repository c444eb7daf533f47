// SPDX-License-Identifier: Apache-2.0
// The receipts and other members that the results of several groups share.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include "engine/operations/returns.h"

namespace braid::ops::returns {

inline constexpr Member kPosition{"position", kInteger, "The write has this position in the log."};
inline constexpr Member kKeyUsed{"key", kText,
                                 "A retry with this idempotency key gets the same result."};
inline constexpr Member kReplayed{
    "replayed", kFlag,
    "If true, the key was used before: this is its first result, and nothing was written."};
inline constexpr Member kKeyValidUntil{
    "key_valid_until", maybe(kTime),
    "The key is remembered until this time; the member is absent if the key is not stored."};
inline constexpr Member kWasDryRun{
    "dry_run", maybe(kFlag), "The member is present and true in a dry run, which writes nothing."};
inline constexpr Member kOmitted{
    "omitted_vectors", maybe(kTexts),
    "The vectors of these members or properties were left out, as requested."};

inline constexpr Member kRowCounts[] = {
    {"nodes_inserted", kInteger, "This many nodes were inserted."},
    {"nodes_updated", kInteger, "This many nodes were updated."},
    {"edges_inserted", kInteger, "This many edges were inserted."},
    {"edges_updated", kInteger, "This many edges were updated."},
    {"nodes_deleted", kInteger, "This many nodes were deleted."},
    {"edges_deleted", kInteger,
     "This many edges were deleted, including those of the deleted nodes."}};

inline constexpr Member kNewCommit{
    "commit", nullable(kText),
    "The write made the commit with this id; it is null if nothing was committed."};
inline constexpr Member kNewVersion{"version", kInteger,
                                    "The branch has this version after the write."};
inline constexpr Member kNewSequence{"sequence", kInteger,
                                     "The commit's event has this number in the outbox."};

inline constexpr Member kReceipt[] = {kNewCommit,       kNewVersion, kPosition,      kNewSequence,
                                      with(kRowCounts), kKeyUsed,    kKeyValidUntil, kReplayed};

/// Of a write to a domain.
inline constexpr Member kDomainReceipt[] = {
    kNewCommit,
    kPosition,
    kKeyUsed,
    kKeyValidUntil,
    kReplayed,
    {"scope_version", kInteger,
     "The scope, such as a namespace or a tenant, has this version after the write."}};

inline constexpr Member kReturnedRows[] = {
    {"columns", maybe(kTexts),
     "The statement returned these columns; the member is absent if it returns no rows."},
    {"rows", maybe(kObjects),
     "The statement returned these rows, each with a member for each column."},
    {"rows_unavailable", maybe(kFlag),
     "The member is present and true if this is a replay whose rows are not stored."}};

inline constexpr Member kGraphEffect[] = {
    {"version", kInteger,
     "If the commit also changes the graph, the branch has this version afterwards."},
    kNewSequence,
    with(kRowCounts)};

/// Of a write to a domain that may have a mutation.
inline constexpr Member kMutationReceipt[] = {
    with(kDomainReceipt),
    maybe_with(kGraphEffect),
    with(kReturnedRows),
    {"warnings", maybe(kTexts), "The mutation caused these warnings."}};

inline constexpr Member kReviewReceipt[] = {kPosition, kKeyUsed, kReplayed};

// A result has one of these two.
inline constexpr Member kNodeType{"type", maybe(kText),
                                  "For nodes, this is the type, or the labels joined by colons."};
inline constexpr Member kEdgeType{"edge", maybe(kText), "For edges, this is the edge type."};

inline constexpr Member kRowName[] = {kNodeType, kEdgeType, {"id", kText, "The row has this id."}};

inline constexpr Member kTypeChange[] = {kNodeType,
                                         kEdgeType,
                                         {"inserted", kInteger, "This many rows were inserted."},
                                         {"updated", kInteger, "This many rows were updated."},
                                         {"deleted", kInteger, "This many rows were deleted."}};
inline constexpr Member kTypeChanges{
    "changes", kObjects, "Each entry counts the changed rows of one type.", kTypeChange};

inline constexpr Member kSchemaChange[] = {
    {"change", kText, "The change is add, drop, rename, relax, tighten or alter."},
    kNodeType,
    kEdgeType,
    {"property", nullable(kText),
     "The change concerns this property; it is null for a whole type."},
    {"before", nullable(kText),
     "This was the declaration or name before; it is null if there was none."},
    {"after", nullable(kText),
     "This is the declaration or name afterwards; it is null if there is none."}};
inline constexpr Member kSchemaChanges{"schema", kObjects,
                                       "Each entry is one change to the schema.", kSchemaChange};

inline constexpr Member kCommitInfo[] = {
    {"commit", kText, "The commit has this id."},
    {"parents", kTexts,
     "These are the ids of its parents; a merge has two, and the target's comes first."},
    {"version", kInteger, "The branch has this version after the commit."},
    {"position", kInteger, "The commit has this position in the log."},
    kNewSequence,
    {"branch", nullable(kText),
     "The commit was made on this branch; it is null if only a domain changed."},
    {"surface", kText, "This type of request, such as load or merge, made the commit."},
    {"actor", nullable(kText),
     "This actor made the commit; it is null if the name is unknown or erased."},
    {"principal", kText, "This pseudonym stands for the actor in the log."},
    {"purpose", nullable(kText), "The actor gave this reason for the commit, if any."},
    {"key", nullable(kText), "The write had this idempotency key, if any."},
    {"authored", kTime, "The request was made at this time."},
    {"committed", kTime, "The commit was logged at this time."},
    {"content_hash", nullable(kText),
     "The rows of the branch have this hash after the commit, if one is recorded."},
    {"record_hash", kText, "This hash links the commit into the audit chain."},
    kTypeChanges,
    {"sources", kTexts, "A load has read the sources with these names or locations."},
    {"author", nullable(kText),
     "A clone has named this author for a commit that the actor pushed; nobody has verified the "
     "name."}};

inline constexpr Member kEndsAndLabels[] = {
    {"from", maybe(kText), "The edge starts at the node with this id."},
    {"to", maybe(kText), "The edge ends at the node with this id."},
    {"from_type", maybe(kText),
     "If the edge type joins several pairs of node types, the edge starts at this one."},
    {"to_type", maybe(kText),
     "If the edge type joins several pairs of node types, the edge ends at this one."},
    {"labels", maybe(kTexts),
     "A schemaless node has these labels; the member may be absent if type gives the only one."}};

inline constexpr Member kExportedRow[] = {
    kNodeType,
    kEdgeType,
    {"id", maybe(kText), "A schemaless row has this id; a typed row has its key or id in data."},
    with(kEndsAndLabels),
    {"data", kObject, "The row has these properties."}};

inline constexpr Member kChangedRow[] = {
    {"change", kText, "The row was inserted, updated or deleted."},
    with(kRowName),
    with(kEndsAndLabels),
    {"before_labels", maybe(kTexts), "If its labels changed, the node had these before."}};

inline constexpr Member kRowChange[] = {
    with(kChangedRow),
    {"data", nullable(kObject),
     "The row has these properties after the commit; it is null for a deleted row."},
    {"before", maybe(nullable(kObject)),
     "The changed properties, or the deleted row, had these values; it is null if they are not "
     "known."}};

inline constexpr Member kRowDiff[] = {
    with(kChangedRow),
    {"before_from", maybe(kText), "If an endpoint changed, the edge started at this node before."},
    {"before_to", maybe(kText), "If an endpoint changed, the edge ended at this node before."},
    {"before", nullable(kObject),
     "The row had these properties before; it is null for an inserted row."},
    {"after", nullable(kObject),
     "The row has these properties afterwards; it is null for a deleted row."},
    {"changed", kTexts, "These properties of an updated row differ."},
    kOmitted};

inline constexpr Member kConflict[] = {
    {"conflict", kText, "This id names the conflict when it is resolved."},
    {"kind", kText,
     "The kind is divergent_insert, divergent_update, delete_vs_update, orphan_edge, "
     "unique_violation, cardinality_violation, value_constraint_violation, schema_conflict or "
     "stale."},
    kNodeType,
    kEdgeType,
    {"id", nullable(kText), "The row has this id; it is null for a schema conflict."},
    {"property", nullable(kText),
     "The conflict concerns this property; it is null for a whole row or type."},
    {"base", maybe(kAny), "The merge base has this value, row or declaration."},
    {"ours", maybe(kAny), "The target has this value, row or declaration."},
    {"theirs", maybe(kAny), "The source has this value, row or declaration."},
    {"message", kText, "This text explains the conflict, and may be empty."},
    {"resolution", kAny,
     "The resolution is \"ours\", \"theirs\", \"both\", an object with the chosen value, or null "
     "if there is "
     "none yet."},
    {"subject", maybe(kText), "This text describes the rows by their values."},
    {"ours_deletes", maybe(kText), "Choosing ours deletes the rows that this text describes."},
    {"theirs_deletes", maybe(kText), "Choosing theirs deletes the rows that this text describes."},
    {"can_keep_both", maybe(kFlag),
     "The member is present and true if the resolution \"both\" applies."},
    {"ours_takes_back", maybe(kTexts), "Choosing ours takes back these changes of theirs."},
    {"theirs_takes_back", maybe(kTexts), "Choosing theirs takes back these changes of ours."},
    {"suggested_rule", maybe(kText),
     "This statement declares a merge rule that seems to fit the property."},
    {"can_join", maybe(kFlag),
     "The member is present and true if joining the rows keeps the work of both sides."}};

inline constexpr Member kCombinedExample[] = {
    {"id", kText, "The row has this id."},
    {"base", maybe(kAny), "The merge base has this value."},
    {"ours", maybe(kAny), "The target has this value."},
    {"theirs", maybe(kAny), "The source has this value."},
    {"result", maybe(kAny), "The merge gives this value."}};

inline constexpr Member kCombinedProperty[] = {
    kNodeType,
    kEdgeType,
    {"property", kText, "Both sides changed this property."},
    {"rule", kText, "The merge rule is greatest, least, union or sum."},
    {"rows", kInteger, "Both sides changed it in this many rows."},
    {"examples", kObjects, "These are the first five of those rows.", kCombinedExample}};

inline constexpr Member kRowPair[] = {
    with(kRowName),
    {"target_id", kText, "The matching row of the target has this id."},
    {"subject", kText, "This text describes the rows by their values."}};

inline constexpr Member kRowPairs[] = {
    {"count", kInteger, "This many pairs were found."},
    {"complete", kFlag, "If false, the search stopped at a limit."},
    {"pairs", kObjects, "These are the first 100 pairs.", kRowPair},
    {"suggested_keys", maybe(kTexts),
     "These statements declare the keys by which a merge would join them."}};

inline constexpr Member kMergeReport[] = {
    kTypeChanges,
    kSchemaChanges,
    {"conflicts", kObjects, "These are the conflicts, both resolved and unresolved.", kConflict},
    {"combined", maybe(kObjects), "Merge rules combined the values of these properties.",
     kCombinedProperty},
    {"duplicates", maybe(kObject),
     "In a preview, these new rows of both sides seem to be the same entities.", kRowPairs},
    {"unlisted_conflicts", maybe(kInteger),
     "The strategy resolved this many more conflicts than are listed."},
    {"warnings", maybe(kTexts), "The merge caused these warnings."},
    kOmitted};

inline constexpr Member kMergeOutcome{
    "outcome", kText, "The outcome is already_up_to_date, fast_forward, merged or conflicts."};
inline constexpr Member kMergedCommits[] = {
    {"base", nullable(kText),
     "Both sides were compared with this commit; it is null if there is none."},
    {"source", nullable(kText), "The source was at this commit; it is null if there is none."},
    {"source_deleted", kFlag, "If true, the source branch was deleted after the merge."}};

inline constexpr Member kMergeResult[] = {kMergeOutcome, kWasDryRun, with(kMergedCommits),
                                          with(kMergeReport), maybe_with(kReceipt)};

inline constexpr Member kUnmerged{
    "unmerged", kInteger, "As far as the clone knows, its target lacks this many of its commits."};
inline constexpr Member kCloneStatus[] = {
    {"origin", kText, "The origin has this location."},
    {"branch", kText, "The clone copies this branch of the origin, which is its target."},
    {"name", nullable(kText),
     "The clone's branches in the origin begin with this name; it is null for a replica."},
    {"replica", kFlag, "If true, only a pull changes the clone."},
    {"pinned", kFlag, "If true, the replica stays at its commit."},
    {"base", nullable(kText), "This is the newest commit of the origin that the clone has."},
    {"pulled", kTime, "The clone last downloaded changes at this time."},
    kUnmerged};

inline constexpr Member kOpenedRequest[] = {
    {"request", maybe(kInteger),
     "If a merge request was opened for the change, it has this number."},
    {"branch", maybe(kText), "That merge request has this source branch."}};

inline constexpr Member kSpan[] = {
    {"line", kInteger, "The text begins in this line, counted from 1."},
    {"column", kInteger, "The text begins in this column, counted from 1."},
    {"byte", kInteger, "The text begins at this byte offset."},
    {"length", kInteger, "The text is this many bytes long."}};

/// An error as a value.
inline constexpr Member kFinding[] = {
    {"code", kText, "The error has this code, such as corrupt."},
    {"kind", kText, "The code belongs to this class of errors."},
    {"message", kText, "This text describes the error."},
    {"details", kObject,
     "These named texts give details, such as the file; a repeated name has a list."},
    {"span", nullable(kObject), "The error concerns this part of a text, if any.", kSpan}};

inline constexpr Member kPlanStep[] = {
    {"file", kText, "The step reads this file or table."},
    {"role", kText,
     "The step yields nodes, edges, nodes_and_edges, or the edges of a foreign_key."},
    {"types", kTexts, "Its rows have these types."},
    {"rows", kInteger, "It has this many rows."},
    {"summary", kText, "This line describes the step."}};

inline constexpr Member kGraphId{"graph", kText, "The graph has this id."};
inline constexpr Member kLastCommit{
    "commit", nullable(kText), "The history ends with this commit; it is null if there is none."};
inline constexpr Member kLastPosition{"position", kInteger,
                                      "The history ends at this position in the log."};
inline constexpr Member kLastTime{"time", kTime, "The history ends at this time."};

inline constexpr Member kTransferCounts[] = {
    kLastPosition,
    kLastTime,
    {"records_copied", kInteger, "This many log records were copied."},
    {"files_copied", kInteger, "This many files were copied."},
    {"bytes_copied", kInteger, "This many bytes were copied."}};

inline constexpr Member kTransferred[] = {kGraphId, kLastCommit, with(kTransferCounts)};

inline constexpr Member kRestored[] = {
    with(kTransferred),
    {"lost", maybe(kTexts), "If damage is skipped, these texts describe what the new graph lacks."},
    {"findings", maybe(kObjects), "If damage is skipped, this is the damage that was found.",
     kFinding}};

inline constexpr Member kItemId{"id", kText, "The item has this id."};
inline constexpr Member kItemState{"state", kText,
                                   "The item is submitted, ready, leased, running, succeeded, "
                                   "failed, cancelled or a dead_letter."};
inline constexpr Member kItemAttempt{"attempt", kInteger, "The item has used this many attempts."};
inline constexpr Member kItemReason{"reason", nullable(kText),
                                    "This is the recorded error or reason, if any."};
inline constexpr Member kChangedItems{"changed_work_item_ids", kTexts,
                                      "The write changed the items with these ids."};

inline constexpr Member kWorkItem[] = {
    kItemId,
    {"queue", kText, "The item is in this queue."},
    kItemState,
    {"priority", kInteger, "Items with a lower priority number are claimed first."},
    kItemAttempt,
    {"payload", kText, "This text refers to the work."},
    kItemReason,
    {"expired", kFlag, "If true, the item is leased or running, but its lease has run out."}};

inline constexpr Member kItemLease[] = {
    {"epoch", kInteger, "The item's latest lease has this epoch, which is its fencing token."},
    {"lease_until", nullable(kTime), "The lease ends at this time; it is null if there is none."},
    {"not_before", nullable(kTime),
     "The item cannot be claimed before this time; it is null if it is not delayed."}};

inline constexpr Member kItemProgress[] = {kItemId, kItemState, kItemAttempt, with(kItemLease)};
inline constexpr Member kWorkReceipt[] = {with(kMutationReceipt), with(kItemProgress),
                                          kChangedItems};

inline constexpr Member kJobNumber{"job", kInteger, "The job has this number."};
inline constexpr Member kJobState{
    "state", kText, "The job is submitted, running, publishing, succeeded, failed or cancelled."};
inline constexpr Member kJobLease{"lease_until", nullable(kTime),
                                  "The lease ends at this time; it is null if there is none."};
inline constexpr Member kJobProgress[] = {
    kJobNumber,
    kJobState,
    {"pinned", kText, "The job reads the graph at this commit."},
    {"token", kInteger, "The latest claim has this token; it is 0 before the first."},
    kJobLease,
    {"written", kInteger, "The job wrote its result to this many nodes."},
    {"skipped", kInteger, "This many results were skipped, because their nodes are gone."}};
inline constexpr Member kJobReceipt[] = {with(kMutationReceipt), with(kJobProgress)};

inline constexpr Member kMessage[] = {
    {"id", kInteger, "The message has this id."},
    {"epoch", kInteger, "Its latest delivery has this epoch, which an acknowledgement must give."},
    {"attempts", kInteger, "It has been delivered this many times."},
    {"published", kTime, "It was published at this time."},
    {"topic", nullable(kText),
     "It was published to this topic; it is null if it went directly to the queue."},
    {"reason", nullable(kText), "Its last delivery failed for this reason, if any."},
    {"body", kAny,
     "The body is a string, or an object with the member base64 if it is not UTF-8."}};

inline constexpr Member kProjectionStatus[] = {
    {"projection", kText, "The projection has this name."},
    {"state", kText, "It is current, behind, failed, disabled or unused."},
    {"cursor", nullable(kInteger),
     "Its files cover the outbox events up to this one; it is null if it counts none."},
    {"commits_pending", kInteger, "It has yet to process this many commits."},
    {"rows_pending", kInteger, "It has yet to process this many rows."},
    {"bytes", kInteger, "Its files take this many bytes."}};

}  // namespace braid::ops::returns
