// SPDX-License-Identifier: Apache-2.0
// The results of branch, tag, revert, cherry-pick and request.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace branch_shapes {
namespace {

using enum Form;

constexpr Member kHead[] = {
    {"commit", nullable(kText), "The name refers to this commit; it is null for an empty graph."},
    {"version", kInteger, "That commit has this version."},
    {"committed", nullable(kTime), "That commit was made at this time."}};

constexpr Member kHeadReceipt[] = {with(kHead), kPosition, kKeyUsed, kKeyValidUntil, kReplayed};
constexpr Member kBranchName{"branch", kText, "The branch has this name."};
constexpr Member kTagName{"tag", kText, "The tag has this name."};
constexpr Member kBranchCreated[] = {kBranchName, with(kHeadReceipt)};
constexpr Member kBranchRow[] = {kBranchName, with(kHead)};
constexpr Member kTagCreated[] = {kTagName, with(kHeadReceipt)};
constexpr Member kTagRow[] = {kTagName,
                              {"commit", kText, "The tag refers to this commit."},
                              {"version", kInteger, "That commit has this version."},
                              {"committed", kTime, "That commit was made at this time."}};
constexpr Member kNameDeleted[] = {{"deleted", kText, "This name was deleted."},
                                   with(kHeadReceipt)};

constexpr Member kMergeBase[] = {
    {"base", nullable(kText),
     "This commit is the newest common ancestor; it is null if there is none."},
    {"source", nullable(kText), "The source is at this commit; it is null for an empty graph."},
    {"target", nullable(kText), "The target is at this commit; it is null for an empty graph."}};

constexpr Member kBuiltOn[] = {
    {"actors", kTexts, "These actors made the later commits."},
    {"commits", kTexts, "These are the ids of the newest 100 of those commits."},
    {"commit_count", kInteger, "This many later commits build on the undone work."},
    {"relied", kTexts, "These of the commits read something that the revert changes."},
    {"branches", kTexts, "These other branches still contain an undone commit."}};

constexpr Member kUndone[] = {
    {"complete", maybe(kFlag),
     "It is true for every revert, because one that cannot be exact fails."},
    {"built_on", maybe(kObject), "This describes the work that builds on what a revert undoes.",
     kBuiltOn},
    {"changed_rows", maybe(kObjects), "A dry run lists the first 100 rows that would change.",
     kRowDiff}};

constexpr Member kBranchMerged[] = {{"branch", kText, "This branch is the target of the merge."},
                                    with(kMergeResult)};
constexpr Member kReverted[] = {with(kMergeResult), with(kOpenedRequest), with(kUndone)};

constexpr Member kCloned[] = {with(kCloneStatus), kTypeChanges};
constexpr Member kTransferred[] = {
    {"outcome", kText,
     "The outcome is already_up_to_date, fast_forward, merged, proposed or conflicts."},
    {"request", maybe(kInteger), "The clone's merge request has this number."},
    {"sent", kInteger, "The origin has replayed this many commits of the clone."},
    kUnmerged,
    with(kMergedCommits),
    with(kMergeReport),
    maybe_with(kReceipt)};

constexpr Member kUnresolved{"unresolved", kInteger, "This many conflicts have no resolution yet."};

constexpr Member kPending[] = {
    {"merging", kText, "The pending merge has this source."},
    kUnresolved,
    {"operation", maybe(kText),
     "The operation is revert, cherry-pick or refresh; the member is absent for a merge."},
    {"actor", maybe(kText), "A pending revert undoes the commits of this actor."},
    with(kMergedCommits),
    with(kMergeReport),
    with(kUndone)};

constexpr Member kResolved[] = {
    {"resolved", kText, "The conflict with this id was resolved."}, kUnresolved, kOmitted};

constexpr Member kAborted[] = {{"branch", kText, "The merge into this branch was discarded."},
                               {"aborted", kFlag, "The member is always true."}};

constexpr Member kDiscarded[] = {with(kReceipt)};

constexpr Member kJoined[] = {
    maybe_with(kReceipt),
    kWasDryRun,
    {"joined", kObject, "These rows of the branch take the ids of their matches in the target.",
     kRowPairs}};

constexpr Member kNamedCheck[] = {
    {"name", kText, "The check has this name."},
    {"query", kText, "This query must return no rows on the merged result."}};

constexpr Member kProtection[] = {
    {"branch", kText, "This branch is protected."},
    {"approvals", kInteger, "A merge request needs this many approvals."},
    {"checks", kObjects, "A merge request must pass these checks.", kNamedCheck},
    {"independent", kFlag,
     "If true, the approval of an actor who wrote to the source does not count."},
    {"merge_if", kObjects, "A queue merges each request that passes one of these conditions.",
     kNamedCheck}};

constexpr Member kProtected[] = {with(kProtection), with(kReviewReceipt)};

constexpr Member kUnprotected[] = {
    kBranchName,
    {"was_protected", kFlag, "If false, the branch had no protection to remove."},
    with(kReviewReceipt)};

constexpr Member kRequestNumber{"request", kInteger, "The merge request has this number."};

constexpr Member kRequestWritten[] = {
    kRequestNumber,
    {"comment", maybe(kInteger),
     "If the write concerns a comment or a verdict, that has this number."},
    with(kReviewReceipt)};

constexpr Member kRequestSummary[] = {
    kRequestNumber,
    {"state", kText, "It is open, merged or closed."},
    {"title", kText, "It has this title."},
    {"author", kText, "This actor opened it."},
    {"source", kText, "It proposes the changes of this branch."},
    {"target", kText, "It merges into this branch."},
    {"approvals", kInteger, "This many approvals count."},
    {"approvals_required", kInteger, "It needs this many approvals."},
    {"rejections", kInteger, "This many rejections count."},
    {"opened", kTime, "It was opened at this time."},
    {"commit", nullable(kText),
     "The source is at this commit, which a verdict or a merge must name."}};

constexpr Member kQueueFacts[] = {
    {"queue", nullable(kText),
     "In the merge queue it is waiting, referred to a person, or sent_back."},
    {"queue_reason", nullable(kText), "The queue has referred it or sent it back for this reason."},
    {"allowed_by", nullable(kText),
     "The queue has merged it under this condition, or for its approvals."}};

constexpr Member kRequestRow[] = {
    with(kRequestSummary),
    {"size", nullable(kInteger), "It changes this many rows."},
    {"conflicts", nullable(kInteger), "Its merge has this many conflicts."},
    {"checks", nullable(kText),
     "Its checks are \"passed\", \"failed\" or \"not run\"; it is null if there are none."},
    {"ready", nullable(kFlag), "If true, nothing blocks its merge."},
    with(kQueueFacts),
    {"blockers", nullable(kText), "The merge is blocked for these reasons, which spaces separate."},
    {"needs_you", nullable(kFlag),
     "If true, it waits for an approval, a merge or a resolution that the caller may give."}};

constexpr Member kReview[] = {{"actor", kText, "This actor gave the verdict."},
                              {"time", kTime, "The verdict was given at this time."},
                              {"verdict", kText, "The verdict is approve or reject."},
                              {"commit", kText, "The verdict concerns this commit of the source."},
                              {"counts", kFlag, "If false, the verdict has lapsed."}};

constexpr Member kComment[] = {
    {"id", kInteger, "The comment has this number."},
    {"actor", kText, "This actor wrote it."},
    {"time", kTime, "It was written at this time."},
    {"commit", nullable(kText), "The source was then at this commit."},
    {"kind", kText, "Its kind is comment, approve, reject or withdraw."},
    {"text", kText, "It has this text."},
    {"row", nullable(kObject), "It is about this row, if any.", kRowName},
    {"deleted", kFlag, "If true, its text was deleted."}};

constexpr Member kDropped[] = {
    kNodeType,
    kEdgeType,
    {"property", nullable(kText), "This property is dropped; it is null for a whole type."},
    {"rows", kInteger, "This many rows lose data."}};

constexpr Member kPropertyChange[] = {
    kNodeType,
    kEdgeType,
    {"property", kText, "The entry counts the changes to this property."},
    {"added", kInteger, "This many rows gain a value."},
    {"changed", kInteger, "This many rows get another value."},
    {"cleared", kInteger, "This many rows lose their value."}};

constexpr Member kRequestShown[] = {
    with(kRequestSummary),
    {"base", nullable(kText), "Its changes are counted from this merge base."},
    {"merge_commit", nullable(kText), "This commit merged it, if any."},
    {"ended", nullable(kTime), "It was merged or closed at this time, if at all."},
    {"ended_by", nullable(kText), "This actor merged or closed it, if any."},
    {"description", kText, "It has this description."},
    {"checks", kTexts, "The checks have these names."},
    {"reviews", kObjects, "These are the verdicts of its reviewers.", kReview},
    {"comments", kObjects, "These are its comments and the texts of its verdicts.", kComment},
    with(kQueueFacts),
    {"doubts", kTexts, "A refresh has found these reasons to doubt the version that it proposes."},
    {"changes_available", kFlag,
     "If false, its commits can no longer be read, and the following lists are empty."},
    kTypeChanges,
    kSchemaChanges,
    {"dropped", kObjects, "The changes to the schema remove this data.", kDropped},
    {"properties", kObjects, "Each entry counts the changed values of one property.",
     kPropertyChange},
    {"commits", kObjects, "The merge brings in these commits.", kCommitInfo},
    {"has_more_commits", kFlag, "If true, earlier commits are not listed."}};

constexpr Member kBlocker[] = {
    {"reason", kText, "This word names the obstacle, such as approvals, conflicts or checks."},
    {"message", kText, "This text describes the obstacle."},
    {"remedy", kText, "This text says how to remove it."}};

constexpr Member kCheckResult[] = {
    {"name", kText, "The check has this name."},
    {"passed", kFlag, "If true, its query ran and returned no rows."},
    {"columns", kTexts, "Its query returns these columns."},
    {"rows", kObjects, "These are the first rows that its query returned."},
    {"has_more_rows", kFlag, "If true, further rows are not listed."},
    {"warnings", kTexts, "Its query caused these warnings."},
    {"error", nullable(kObject), "Its query failed with this error, if any.", kFinding}};

constexpr Member kReadiness[] = {
    {"ready", kFlag, "If true, nothing blocks the merge."},
    {"commit", nullable(kText), "This commit of the source was checked."},
    {"base", nullable(kText), "This commit is the merge base."},
    {"blockers", kObjects, "These obstacles block the merge.", kBlocker},
    {"checks", kObjects, "These are the results of the target's checks.", kCheckResult},
    {"conflict_count", kInteger,
     "The merge has this many conflicts, of which the first 1,000 are listed."},
    with(kMergeReport)};

constexpr std::string_view kMergeHelp =
    "Returns the report of the merge, with a receipt unless it is a dry run or has unresolved "
    "conflicts. Such conflicts then fail the operation.";
constexpr std::string_view kRequestMergeHelp =
    "Returns the report of the merge, with a receipt unless it has unresolved conflicts. Such "
    "conflicts then fail the operation.";
constexpr std::string_view kReplayHelp =
    "Returns a report like that of a merge, with a receipt unless it is a dry run or has "
    "unresolved conflicts. Such conflicts then fail the operation.";
constexpr std::string_view kRequestHelp =
    "Returns the receipt of the write, with the number of the merge request.";

constexpr Declaration kDeclared[] = {
    {"branch create", kOne, "Returns the new branch, with the receipt of the write.",
     kBranchCreated},
    {"branch list", kRows, "Returns one row for each branch.", kBranchRow},
    {"branch delete", kOne, "Returns the branch as it was, with the receipt of the write.",
     kNameDeleted},
    {"tag create", kOne, "Returns the new tag, with the receipt of the write.", kTagCreated},
    {"tag list", kRows, "Returns one row for each tag.", kTagRow},
    {"tag delete", kOne, "Returns the tag as it was, with the receipt of the write.", kNameDeleted},
    {"branch merge", kOne, kMergeHelp, kBranchMerged},
    {"branch merge-base", kOne,
     "Returns an object with the merge base and the two commits that were compared.", kMergeBase},
    {"branch conflicts", kOne, "Returns the report of the pending merge, with its conflicts.",
     kPending},
    {"branch resolve", kOne, "Returns an object that counts the remaining conflicts.", kResolved},
    {"branch abort", kOne, "Returns an object that names the branch.", kAborted},
    {"revert", kOne, kReplayHelp, kReverted},
    {"cherry-pick", kOne, kReplayHelp, kMergeResult},
    {"branch discard", kOne, "Returns the receipt of the commit.", kDiscarded},
    {"branch join", kOne,
     "Returns the joined pairs of rows, with the receipt of the commit unless it is a dry run.",
     kJoined},
    {"clone", kOne, "Returns an object that describes the new clone.", kCloned},
    {"pull", kOne, "Returns the outcome, with the changes and the receipt of the clone's commit.",
     kTransferred},
    {"push", kOne, "Returns the outcome, with the changes and the receipt of the origin's commit.",
     kTransferred},
    {"branch protect", kOne, "Returns the new protection, with the receipt of the write.",
     kProtected},
    {"branch unprotect", kOne, "Returns the receipt of the write.", kUnprotected},
    {"branch protections", kRows, "Returns one row for each protected branch.", kProtection},
    {"request open", kOne, kRequestHelp, kRequestWritten},
    {"request list", kRows,
     "Returns one row for each merge request, newest first. The last four columns are null unless "
     "it is open and can be checked.",
     kRequestRow},
    {"request show", kOne, "Returns an object for the merge request.", kRequestShown},
    {"request check", kOne,
     "Returns an object that says whether the request can be merged, with a preview of the merge.",
     kReadiness},
    {"request comment", kOne, kRequestHelp, kRequestWritten},
    {"request delete-comment", kOne, kRequestHelp, kRequestWritten},
    {"request approve", kOne, kRequestHelp, kRequestWritten},
    {"request reject", kOne, kRequestHelp, kRequestWritten},
    {"request withdraw", kOne, kRequestHelp, kRequestWritten},
    {"request close", kOne, kRequestHelp, kRequestWritten},
    {"request update", kOne, kRequestMergeHelp, kMergeResult},
    {"request merge", kOne, kRequestMergeHelp, kMergeResult}};

}  // namespace
}  // namespace branch_shapes

std::span<const Declaration> branch_results() { return branch_shapes::kDeclared; }

}  // namespace braid::ops::returns
