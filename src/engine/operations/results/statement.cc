// SPDX-License-Identifier: Apache-2.0
// The results of load, source, query, mutate, search, count, embed, export, schema, lint and
// transaction.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace statement_shapes {
namespace {

using enum Form;

constexpr Member kRejectedRow[] = {
    {"text", kText, "The input had this text for the row."},
    {"error", kObject, "The row was rejected with this error.", kFinding}};

constexpr Member kRefreshed[] = {
    {"outcome", kText,
     "The outcome of a refresh is already_up_to_date, fast_forward, merged or conflicts."},
    with(kOpenedRequest),
    {"changed_rows", maybe(kObjects),
     "A dry run lists the first 100 rows that the sources have changed.", kRowDiff},
    {"source_deleted", kFlag, "A refresh reports this as a merge does, and it is always false."},
    with(kMergeReport)};

constexpr Member kInitialised[] = {
    {"graph", kText, "The new graph has this location."},
    maybe_with(kReceipt),
    {"schema", maybe(kText), "This schema was inferred from the files."},
    {"plan", maybe(kObjects), "The load of the files took these steps.", kPlanStep}};

constexpr Member kLoaded[] = {
    maybe_with(kReceipt),
    kWasDryRun,
    {"plan", maybe(kObjects), "If the load used inference, it took these steps.", kPlanStep},
    {"rejected_rows", maybe(kObjects),
     "Over HTTP, these bad rows were skipped if rejects were requested.", kRejectedRow},
    maybe_with(kRefreshed)};

constexpr Member kSourceRow[] = {
    {"name", kText, "The source has this name."},
    {"files", nullable(kText), "It has these locations; a frame has none."},
    {"type", nullable(kText), "Its rows have these types or labels."},
    {"key", nullable(kText), "These columns identify its rows, if it has one type."},
    {"rows", kInteger, "Its last version has this many rows."},
    {"options", nullable(kText), "Each refresh of it applies these options."},
    {"read_at", nullable(kTime), "It was last read at this time."},
    {"read_by", nullable(kText), "This actor has read it."},
    {"changes", nullable(kText), "That has added, changed and removed so many of its rows."},
    {"refusal", nullable(kText), "That was refused for this reason."}};

constexpr Member kStoredOption[] = {
    {"name", kText, "This is a field of the operation load."},
    {"value", kText, "It has this value; a flag has an empty one."}};
constexpr Member kStoredInput[] = {
    {"path", kText, "The client reads this file, directory or pattern."},
    {"options", kObjects, "It is read with these options.", kStoredOption}};
constexpr Member kStoredInputs[] = {
    {"inputs", kObjects, "A refresh of the sources loads these inputs.", kStoredInput},
    {"note", maybe(kText), "This message names the sources that have no location."}};

constexpr Member kMutated[] = {maybe_with(kReceipt), with(kReturnedRows), kOmitted};

constexpr Member kFound[] = {
    {"node", kObject, "This is the node, or an object with only the requested properties."},
    {"score", maybe(kNumber), "A text or hybrid search gives this score; higher is better."},
    {"distance", maybe(kNumber), "A vector search gives this distance; lower is nearer."}};

constexpr Member kCounted[] = {{"kind", kText, "The kind is node or edge."},
                               {"type", kText, "The rows have this type or label."},
                               {"count", kInteger, "There are this many rows."}};

constexpr Member kEmbedded[] = {
    {"nodes_updated", kInteger, "This many nodes got new vectors."},
    {"commits", kInteger, "The vectors were written in this many commits."},
    {"commit", nullable(kText),
     "The last commit has this id; it is null if nothing was committed."}};

constexpr Member kSchemaText[] = {{"schema", kText, "This is the text of the schema."}};

constexpr Member kInferred[] = {
    with(kSchemaText),
    {"plan", kObjects, "A load of the files would take these steps.", kPlanStep}};

constexpr Member kViolation[] = {
    {"constraint", kText, "The row violates this kind of constraint."},
    {"type", kText, "The row has this type."},
    {"id", kText, "The row has this id."},
    {"property", nullable(kText), "The violation concerns this property, if any."},
    {"message", kText, "This text describes the violation."}};

constexpr Member kSchemaPlan[] = {
    kSchemaChanges,
    {"dropped_data", kTexts, "These types and properties hold data that the new schema drops."},
    {"violation_count", kInteger, "The existing rows violate the new schema this many times."},
    {"violations", kObjects, "These are the first of those violations.", kViolation}};

constexpr Member kSchemaApplied[] = {
    with(kReceipt),
    kSchemaChanges,
    {"warnings", maybe(kTexts), "The change caused these warnings."}};

constexpr Member kLintFinding[] = {
    {"severity", kText, "The finding is an error or a warning."},
    {"code", kText, "This code identifies the rule or the error."},
    {"message", kText, "This text describes the finding."},
    {"type", nullable(kText), "The finding concerns this type, if any."},
    {"property", nullable(kText), "The finding concerns this property, if any."},
    {"span", kObject, "The finding concerns this part of the file.", kSpan}};

constexpr Member kLintedColumn[] = {
    {"name", kText, "The column has this name."},
    {"kind", kText, "Its values are of this kind, such as string."}};

constexpr Member kLintedOperation[] = {
    {"result", kObjects, "The query returns these columns.", kLintedColumn},
    {"reads", kTexts, "The query reads these types."},
    {"writes", kTexts, "The query writes these types."}};

constexpr Member kLintedQuery[] = {
    {"name", kText, "The query has this name."},
    {"kind", kText, "The query is a read or a mutation."},
    {"operation", kObject, "This describes what the query does.", kLintedOperation}};

constexpr Member kLinted[] = {
    {"status", kText, "The status is ok, warning or error."},
    {"findings", kObjects, "These are the errors and warnings.", kLintFinding},
    {"queries", maybe(kObjects), "If a .gq file was checked, these are its queries.",
     kLintedQuery}};

constexpr Member kUnfinished[] = {
    {"transaction", kText, "The transaction has this id."},
    {"state", kText,
     "It is preparing, committing or compensating on the coordinator, and prepared on another "
     "graph."},
    {"applied", kFlag, "If true, this graph shows the transaction's changes."},
    {"branch", kText, "The transaction writes to this branch."},
    {"prepared", kTime, "It was prepared at this time."},
    {"graphs", kTexts, "These graphs take part, and the first is the coordinator."},
    {"graph_ids", kTexts, "Those graphs have these ids."}};

constexpr Member kSettled[] = {
    {"transaction", nullable(kText), "The transaction has this id."},
    {"state", nullable(kText), "The transaction ended in this state."},
    {"applied", nullable(kFlag), "If true, this graph keeps the transaction's changes."}};

constexpr Declaration kDeclared[] = {
    {"init", kOne,
     "Returns an object with graph, commit and version. After inference, it has the whole receipt "
     "of "
     "the load, the schema and the plan.",
     kInitialised},
    {"load", kOne,
     "Returns the receipt of the commit. A refresh adds the report of a merge, and has no receipt "
     "if it ends in conflicts.",
     kLoaded},
    {"source list", kRows, "Returns one row for each source.", kSourceRow},
    {"source set", kOne, "Returns the receipt of the commit.", kReceipt},
    {"source drop", kOne, "Returns the receipt of the commit.", kReceipt},
    {"source inputs", kOne, "Returns the inputs of the sources.", kStoredInputs},
    {"query", kRows,
     "Returns the rows of each statement, with the columns that the statement names."},
    {"mutate", kOne,
     "Returns an object for each statement: the receipt if the statement writes, and its rows if "
     "it returns any.",
     kMutated},
    {"search", kRows, "Returns one row for each node that was found, best first.", kFound},
    {"count", kRows, "Returns one row for each node type or label, and for each edge type.",
     kCounted},
    {"embed", kOne, "Returns an object that counts the work.", kEmbedded},
    {"export", kRecords,
     "Returns one JSON record for each node and edge, or the bytes of the chosen format. It "
     "returns nothing if it writes files.",
     kExportedRow},
    {"schema show", kOne,
     "Returns an object with the schema, in .pg format unless GraphQL is requested.", kSchemaText},
    {"schema infer", kOne, "Returns an object with the proposed schema and the plan of a load.",
     kInferred},
    {"schema propose", kOne, "Returns an object with the proposed schema in .pg format.",
     kSchemaText},
    {"schema plan", kOne,
     "Returns an object with the changes, and then fails if rows violate the new schema.",
     kSchemaPlan},
    {"schema apply", kOne, "Returns the receipt of the commit, with the changes to the schema.",
     kSchemaApplied},
    {"lint", kOne, "Returns an object with the findings, and then fails if one is an error.",
     kLinted},
    {"transaction list", kRows,
     "Returns one row for the graph's unfinished transaction, if it has one.", kUnfinished},
    {"transaction settle", kOne,
     "Returns an object for the settled transaction, whose members are null if there was none.",
     kSettled}};

}  // namespace
}  // namespace statement_shapes

std::span<const Declaration> statement_results() { return statement_shapes::kDeclared; }

}  // namespace braid::ops::returns
