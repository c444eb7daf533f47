// SPDX-License-Identifier: Apache-2.0
// Describes history.*, and braid.branch.diff.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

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
    {"braid.branch.diff",
     "Lists what a branch has changed since its common ancestor with another: first the schema, "
     "and then each node and relationship before and after.",
     {{"source", "The branch, tag or commit whose changes are listed."},
      {"target", "The branch that they would be merged into. `HEAD` is the statement's branch.",
       "'HEAD'"}}},
};

}  // namespace

HelpEntries version_procedure_entries() { return kVersionProcedureEntries; }

}  // namespace braid::cypher
