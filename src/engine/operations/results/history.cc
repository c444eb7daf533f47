// SPDX-License-Identifier: Apache-2.0
// The results of log, show, audit, blame, diff, feed and projection.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace history_shapes {
namespace {

using enum Form;

constexpr Member kLogged[] = {
    with(kCommitInfo),
    {"row", maybe(kObject), "In the log of one node or edge, the commit made this change to it.",
     kRowDiff}};

constexpr Member kCommitChanges[] = {
    with(kCommitInfo),
    {"rows", kObjects, "The commit changed these rows.", kRowChange},
    {"schema", maybe(kObjects), "If the commit changed the schema, these are the changes.",
     kSchemaChange}};

constexpr Member kDomainOperation[] = {
    {"domain", kText, "The operation belongs to this domain, such as kv."},
    {"operation", kText, "The operation has this name, such as put."},
    {"scope", kText, "It changed this scope, such as a namespace."},
    {"scope_version", kInteger, "The scope has this version afterwards."},
    {"effect", kObject, "This is what it changed, in members that depend on the domain."}};

constexpr Member kOutboxRow[] = {
    {"domain", nullable(kText),
     "The event belongs to this domain; it is null for an event of the graph."},
    {"sequence", kInteger,
     "The event has this number; the graph and each domain count separately."},
    {"version_scope", kText, "The version scope is graph or non_graph."},
    {"version", kInteger, "The branch has this version; it is 0 for an event of a domain."},
    {"kind", kText, "The event is of this kind, such as kv.put."}};

constexpr Member kShown[] = {
    with(kCommitChanges),
    {"operations", maybe(kObjects), "If the commit changed domains, these are its operations.",
     kDomainOperation},
    {"outbox", maybe(kObjects), "If the commit changed domains, it wrote these events.",
     kOutboxRow},
    kOmitted};

constexpr Member kAuditHead[] = {
    {"position", kInteger, "The hash covers the log up to this position."},
    {"head", kText, "This is the hash, in hexadecimal."}};

constexpr Member kFinder[] = {
    {"actor", nullable(kText),
     "This actor made the write; it is null if the name is unknown or erased."},
    {"purpose", nullable(kText), "The actor gave this reason for the write, if any."},
    {"commit", nullable(kText), "The write made this commit; it is null if it changed nothing."}};

constexpr Member kBlamed[] = {
    {"property", kText, "The row describes this property, or @from, @to, @type or @label."},
    {"value", maybe(kAny), "The property has this value."},
    {"commit", nullable(kText),
     "This commit set the value, or first found it if the setter is reverted. It is null if that "
     "write changed nothing."},
    {"actor", nullable(kText),
     "This actor made the commit; it is null if the name is unknown or erased."},
    {"time", kTime, "The commit was made at this time."},
    {"purpose", nullable(kText), "The actor gave this reason for the commit, if any."},
    {"merged_by", nullable(kText),
     "If a merge brought the value into the branch, this actor made the merge."},
    {"merge_commit", nullable(kText), "That merge has this commit id."},
    {"complete", kFlag,
     "If false, earlier history has expired, so an older commit may have set the value."},
    {"finders", kObjects,
     "These writes set or found the value, one for each actor and purpose that is not reverted.",
     kFinder}};

constexpr Member kDiffed[] = {
    {"from", nullable(kText),
     "The comparison starts at this commit; it is null for an empty graph."},
    {"to", nullable(kText), "The comparison ends at this commit; it is null for an empty graph."},
    kSchemaChanges,
    kTypeChanges,
    {"rows", maybe(kObjects), "These rows differ; the member is absent if they are only counted.",
     kRowDiff},
    kOmitted};

constexpr Member kFeedRecord[] = {
    {"cursor", maybe(kText), "A later call continues after this cursor."},
    {"commit", maybe(kObject), "The record describes this commit.", kCommitInfo},
    {"schema", maybe(kAny),
     "For a commit this lists the changes to the schema, and for a baseline it is the schema's "
     "text."},
    {"rows", maybe(kObjects), "The commit changed these rows.", kRowDiff},
    {"baseline", maybe(kText),
     "In the first record of a baseline, this is the cursor that the rows belong to."},
    maybe_with(kExportedRow)};

constexpr Member kProjectionInfo[] = {
    {"projection", kText, "The projection has this name."},
    {"optional", kFlag, "If true, it is stored only after it has been enabled."},
    {"active", kFlag, "If true, it is kept up to date."},
    {"description", kText, "This text says what it holds."}};

constexpr Member kAuditedWrite[] = {
    kPosition,
    {"time", kTime, "The write was logged at this time."},
    {"actor", kText,
     "This actor made the write; it is a pseudonym if the name is unknown or erased."},
    {"surface", kText, "This type of request, such as load or merge, made the write."},
    {"branch", kText, "The write concerns this branch; it is empty if there is none."},
    {"commit", nullable(kText),
     "The write made the commit with this id; it is null if it made none."},
    {"key", kText, "The write had this idempotency key, which may be empty."},
    {"purpose", kText, "The actor gave this reason, which may be empty."}};

constexpr Member kLineage[] = {
    with(kAuditedWrite),
    {"change", kText, "The write inserted, updated or deleted the row."},
    {"merged_by", nullable(kText),
     "If a merge brought the write into the branch, it has this commit id."}};

constexpr Member kClosurePair[] = {{"from_type", kText, "The path starts at a node of this type."},
                                   {"from", kText, "The path starts at the node with this id."},
                                   {"to_type", kText, "The path ends at a node of this type."},
                                   {"to", kText, "The path ends at the node with this id."}};

constexpr std::string_view kStatusAfterwards =
    "Returns one row for each selected projection, with its status afterwards.";

constexpr Declaration kDeclared[] = {
    {"log", kRows,
     "Returns one row for each commit, newest first. The table format shows only a summary.",
     kLogged},
    {"show", kOneOrProof,
     "Returns an object for the commit and its changes, or instead a proof if one is requested.",
     kShown},
    {"audit", kOneOrProof,
     "Returns an object with the audit head, or instead a proof if an earlier position is given.",
     kAuditHead},
    {"blame", kRows, "Returns one row for each property of the node or edge.", kBlamed},
    {"diff", kOne, "Returns an object with the changes from the first revision to the second.",
     kDiffed},
    {"feed", kRecords,
     "Returns one record for each commit. A baseline comes first: a record with the schema, the "
     "rows as an export has them, and a record with the cursor.",
     kFeedRecord},
    {"projection list", kRows, "Returns one row for each projection.", kProjectionInfo},
    {"projection status", kRows,
     "Returns one row for each selected projection, and then fails if one has failed.",
     kProjectionStatus},
    {"projection advance", kRows, kStatusAfterwards, kProjectionStatus},
    {"projection rebuild", kRows, kStatusAfterwards, kProjectionStatus},
    {"projection enable", kRows, kStatusAfterwards, kProjectionStatus},
    {"projection disable", kRows, kStatusAfterwards, kProjectionStatus},
    {"projection changes", kRecords, "Returns one record for each commit, oldest first.",
     kCommitChanges},
    {"projection audit", kRows, "Returns one row for each matching write.", kAuditedWrite},
    {"projection lineage", kRows, "Returns one row for each write that changed the node or edge.",
     kLineage},
    {"projection closure", kRows, "Returns one row for each pair of nodes that a path connects.",
     kClosurePair}};

}  // namespace
}  // namespace history_shapes

std::span<const Declaration> history_results() { return history_shapes::kDeclared; }

}  // namespace braid::ops::returns
