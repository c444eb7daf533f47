// SPDX-License-Identifier: Apache-2.0
// Describes history.*, and the procedures braid.* that are not derived from an operation.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kMergedSourceNote = {"source", "The branch, tag or commit to merge."};
constexpr HelpNote kMergeTargetNote = {"target",
                                       "The branch to merge into. Null stands for the statement's "
                                       "branch, and the options may take its place."};
constexpr HelpNote kMergeOptionsNote = {"options",
                                        "The keys are `strategy` (`'fail'`, `'ours'`, `'theirs'` "
                                        "or `'manual'`), `deleteSource` and `ifSource`."};
constexpr HelpNote kRequestNumberNote = {"number", "The number of the merge request."};
constexpr HelpNote kReviewedCommitNote = {"sourceCommit",
                                          "The whole id of the source's commit that was reviewed."};
constexpr HelpNote kVerdictTextNote = {"text", "A comment that explains the verdict."};
constexpr HelpNote kTracedElementNote = {"element", "A node or a relationship."};

constexpr HelpEntry kVersionProcedureEntries[] = {
    {"history.log",
     "Lists the commits that lead to a revision, newest first.",
     {{"revision", "A branch, tag or commit.", "'HEAD'"},
      {"options",
       "The keys are `allParents`, which includes the commits of merged branches, and `since`, a "
       "revision whose history is left out."}}},
    {"history.diff",
     "Compares two revisions, and returns a row for each change of the schema and then for each "
     "changed property.",
     {{"from", "A branch, tag or commit. Null stands for the empty graph."},
      {"to", "A branch, tag or commit.", "'HEAD'"},
      {"options",
       "The keys are `types`, `kinds` (any of `'inserted'`, `'updated'`, `'deleted'` and "
       "`'schema'`) and `mergeBase`, which compares from the common ancestor of both."}}},
    {"history.changes",
     "Lists the changes of the properties of a node or relationship, newest first, each with its "
     "commit and actor.",
     {kTracedElementNote}},
    {"history.blame",
     "Returns each property of a node or relationship with the commit and the actor that last "
     "changed it.",
     {kTracedElementNote}},
    {"braid.branch.list", "Lists the branches with their newest commits and their versions."},
    {"braid.branch.create",
     "Creates a branch that begins at an existing revision.",
     {{"name", "The name of the new branch."},
      {"from", "A branch, tag or commit. `HEAD` is the statement's branch.", "'HEAD'"}}},
    {"braid.branch.delete", "Deletes a branch."},
    {"braid.branch.diff",
     "Lists what a branch has changed since its common ancestor with another: first the schema, "
     "and then each node and relationship before and after.",
     {{"source", "The branch, tag or commit whose changes are listed."},
      {"target", "The branch that they would be merged into. `HEAD` is the statement's branch.",
       "'HEAD'"}}},
    {"braid.branch.merge",
     "Merges a revision into a branch, and reports the outcome and the changes. A conflict is an "
     "error unless the option `strategy` handles it.",
     {kMergedSourceNote, kMergeTargetNote, kMergeOptionsNote}},
    {"braid.branch.previewMerge",
     "Reports the changes and the conflicts that `braid.branch.merge` would have with these "
     "arguments, and commits nothing.",
     {kMergedSourceNote, kMergeTargetNote, kMergeOptionsNote}},
    {"braid.branch.protections",
     "Lists the protected branches with the approvals and the checks that a merge into each "
     "requires."},
    {"braid.request.open",
     "Opens a merge request, and returns its number.",
     {{"source", "The branch with the proposed changes."},
      {"target", "The branch to merge into. The options may take its place.", "'main'"},
      {"options", "The keys are `title`, which is required, and `description`."}}},
    {"braid.request.list",
     "Lists merge requests, newest first, with their reviews and whether each is ready to merge.",
     {{"state", "`'open'`, `'merged'`, `'closed'` or `'all'`.", "'open'"}}},
    {"braid.request.show",
     "Describes one merge request, with its reviews, its commits and the totals of its changes.",
     {kRequestNumberNote}},
    {"braid.request.check",
     "Runs the checks of a merge request on the result of its merge, and lists what blocks it. It "
     "commits nothing.",
     {kRequestNumberNote}},
    {"braid.request.comments",
     "Lists the comments and the verdicts on a merge request.",
     {kRequestNumberNote}},
    {"braid.request.comment",
     "Adds a comment to a merge request, and returns the number of the comment.",
     {kRequestNumberNote,
      {"row",
       "The node or relationship that the comment is about. The keys are `type`, `id` and `edge`, "
       "which is true for a relationship.",
       "null"}}},
    {"braid.request.deleteComment",
     "Deletes the text of one of the caller's own comments on a merge request.",
     {kRequestNumberNote, {"comment", "The number of the comment."}}},
    {"braid.request.approve",
     "Approves a merge request at the commit that the caller has reviewed.",
     {kRequestNumberNote,
      kReviewedCommitNote,
      kVerdictTextNote,
      {"base",
       "The whole id of the merge base that was reviewed. Null stands for the present one."}}},
    {"braid.request.reject",
     "Blocks a merge request at the commit that the caller has reviewed.",
     {kRequestNumberNote, kReviewedCommitNote, kVerdictTextNote}},
    {"braid.request.withdraw",
     "Withdraws the caller's approval or rejection of a merge request.",
     {kRequestNumberNote, kReviewedCommitNote, kVerdictTextNote}},
    {"braid.request.merge",
     "Runs the checks of a merge request that has its approvals, and merges it.",
     {kRequestNumberNote,
      kReviewedCommitNote,
      {"options",
       "With the key `deleteSource` set to true, the source branch is deleted after the merge."}}},
    {"braid.request.close", "Closes a merge request without merging it.", {kRequestNumberNote}},
};

}  // namespace

HelpEntries version_procedure_entries() { return kVersionProcedureEntries; }

}  // namespace braid::cypher
