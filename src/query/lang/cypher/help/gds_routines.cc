// SPDX-License-Identifier: Apache-2.0
// Describes the functions gds.*, and the procedures that are not modes of an algorithm.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kGdsPlainNote = {
    "configuration",
    "It accepts only the tuning keys of GDS, such as `concurrency`, which have no effect."};
constexpr HelpNote kGdsLabelsNote = {"nodeLabels", "A label or a list of labels of the projection.",
                                     "'*'"};
constexpr HelpNote kGdsTypesNote = {
    "relationshipTypes", "A relationship type or a list of types of the projection.", "'*'"};
constexpr HelpNote kGdsLabelListNote = {
    "configuration",
    "With the key `listNodeLabels` set to true, the column `nodeLabels` is filled."};

constexpr HelpEntry kGdsFunctionEntries[] = {
    {"gds.version()",
     "Returns the version of Neo4j's Graph Data Science library (GDS) that Braid reports to "
     "clients."},
    {"gds.isLicensed()", "Returns false, because Braid needs no license key."},
    {"gds.graph.exists",
     "Tests whether the caller has a projection of this name on the statement's branch."},
    {"gds.graph.project",
     "Aggregates the rows of a query into a named projection in memory, with one relationship for "
     "each row. It returns the name and the counts of the projection.",
     {{"targetNode", "If it is null, the row adds only the source node."},
      {"dataConfig",
       "The keys are `sourceNodeLabels`, `targetNodeLabels`, `sourceNodeProperties`, "
       "`targetNodeProperties`, `relationshipType` and `relationshipProperties`."},
      {"configuration",
       "The keys are `undirectedRelationshipTypes` and `inverseIndexedRelationshipTypes`, of which "
       "the second has no effect."}}},
    {"gds.util.asNode",
     "Returns the node that a `nodeId` of a GDS procedure stands for, as it is in the graph, or "
     "null if it was deleted."},
    {"gds.util.asNodes",
     "Returns the nodes that a list of `nodeId` values stands for, and leaves out deleted ones."},
    {"gds.util.nodeProperty",
     "Reads a property of a node from a projection instead of the graph. It is null if the "
     "projection lacks the node.",
     {{"nodeLabel", "The result is null unless the node has this label in the projection.",
       "'*'"}}},
    {"gds.util.NaN()", "Returns the float NaN."},
    {"gds.util.infinity()", "Returns the float for positive infinity."},
    {"gds.util.isFinite(number)",
     "Tests whether a number is neither infinite nor NaN. It is false for null."},
    {"gds.util.isInfinite(number)", "Tests whether a number is infinite, NaN or null."},
    {"gds.similarity.cosine(left, right)",
     "Computes the cosine of the angle between two vectors, from -1 to 1. A null coordinate counts "
     "as 0, and a zero vector gives 0."},
    {"gds.similarity.pearson(left, right)",
     "Computes the Pearson correlation of two equally long lists of numbers, from -1 to 1. A null "
     "counts as 0."},
    {"gds.similarity.euclideanDistance(left, right)",
     "Computes the straight distance between two vectors. A null coordinate counts as 0."},
    {"gds.similarity.euclidean(left, right)",
     "Scores two vectors from 0 to 1 as `1 / (1 + distance)`. A null coordinate counts as 0."},
    {"gds.similarity.jaccard(left, right)",
     "Divides the size of the intersection of two lists of numbers by the size of their union. It "
     "skips nulls."},
    {"gds.similarity.overlap(left, right)",
     "Divides the size of the intersection of two lists of numbers by the size of the shorter "
     "list. It skips nulls."},
};

constexpr HelpEntry kGdsProcedureEntries[] = {
    {"gds.list(text = '' :: STRING) :: (name :: STRING, description :: STRING, signature :: "
     "STRING, type :: STRING)",
     "Lists the procedures and functions under `gds.` whose names contain a text, in any letter "
     "case."},
    {"gds.graph.project",
     "Copies the nodes and relationships with some labels and types into a named projection in "
     "memory, on which the GDS algorithms run. The projection belongs to the caller and the "
     "branch, and does not follow later commits.",
     {{"nodeProjection",
       "A label, a list of labels, `'*'` for all, or a map from names to maps with the keys "
       "`label` and `properties`."},
      {"relationshipProjection",
       "A type, a list of types, `'*'` for all, or a map from names to maps with the keys `type`, "
       "`orientation`, `aggregation` and `properties`."},
      {"configuration",
       "The keys are `nodeProperties`, `relationshipProperties` and `validateRelationships`."}}},
    {"gds.graph.project.cypher",
     "Builds a named projection in memory from the rows of two read-only queries.",
     {{"nodeQuery", "It returns `id`, and optionally `labels` and properties."},
      {"relationshipQuery",
       "It returns `source` and `target`, and optionally `type` and properties."},
      {"configuration", "The keys are `parameters` and `validateRelationships`."}}},
    {"gds.graph.list",
     "Describes the caller's projections on the statement's branch, with their sizes and the "
     "commit that each was made from. An administrator also sees those of other actors.",
     {{"graphName",
       "Null lists any name. `'*'` adds the caller's projections on other branches and commits."}}},
    {"gds.graph.exists",
     "Reports whether the caller has a projection of this name on the statement's branch."},
    {"gds.graph.drop",
     "Removes projections from memory, and describes each for the last time. The graph itself does "
     "not change.",
     {{"graphName", "A name or a list of names."},
      {"failIfMissing", "Whether an unknown name is an error.", "true"},
      {"dbName", "The `database` that `gds.graph.list` shows, for another branch or commit."},
      {"username", "The actor of the projection. Only an administrator can name another one."}}},
    {"gds.graph.nodeProperty.stream",
     "Returns the value of one property for each node of a projection.",
     {kGdsLabelsNote, kGdsLabelListNote}},
    {"gds.graph.nodeProperties.stream",
     "Returns a row for each node of a projection and each of the named properties.",
     {kGdsLabelsNote, kGdsLabelListNote}},
    {"gds.graph.nodeProperties.write",
     "Stores node properties of a projection on the nodes of the graph.",
     {{"nodeProperties", "A name, a map from projected names to stored names, or a list of these."},
      kGdsLabelsNote,
      kGdsPlainNote}},
    {"gds.graph.nodeProperties.drop",
     "Removes node properties from a projection. The graph itself does not change.",
     {{"configuration",
       "With the key `failIfMissing` set to false, an unknown property is not an error."}}},
    {"gds.graph.relationships.stream",
     "Returns the ends and the type of each relationship of a projection. An undirected one has a "
     "row for each direction.",
     {kGdsTypesNote, kGdsPlainNote}},
    {"gds.graph.relationshipProperty.stream",
     "Returns the value of one property for each relationship of a projection.",
     {kGdsTypesNote, kGdsPlainNote}},
    {"gds.graph.relationshipProperties.stream",
     "Returns a row for each relationship of a projection and each of the named properties.",
     {kGdsTypesNote, kGdsPlainNote}},
    {"gds.graph.relationship.write",
     "Creates a relationship in the graph for each one of a projected type, with at most one "
     "property. An undirected one is created in both directions.",
     {kGdsPlainNote}},
    {"gds.graph.relationshipProperties.write",
     "Creates a relationship in the graph for each one of a projected type, with the named "
     "properties. An undirected one is created in both directions.",
     {kGdsPlainNote}},
    {"gds.graph.relationships.drop",
     "Removes the relationships of one type from a projection. The graph itself does not change."},
    {"gds.graph.relationships.toUndirected",
     "Adds an undirected copy of a directed relationship type to a projection, under a new name.",
     {{"configuration",
       "The keys are `relationshipType` and `mutateRelationshipType`, which are required, and "
       "`aggregation`."}}},
    {"gds.allShortestPaths.stream",
     "Returns the shortest distance between pairs of nodes of a projection. With a weight every "
     "pair has a row, and without one only different nodes that a path joins have one.",
     {{"configuration",
       "The keys are `nodeLabels`, `relationshipTypes` and `relationshipWeightProperty`."}}},
    {"gds.triangles",
     "Returns the three nodes of each triangle of a projection once. It ignores the direction of "
     "relationships.",
     {{"configuration", "The keys are `nodeLabels`, `relationshipTypes` and `maxDegree`."}}},
    {"gds.version",
     "Returns the version of Neo4j's Graph Data Science library (GDS) that Braid reports to "
     "clients."},
    {"gds.debug.sysInfo",
     "Returns the GDS version and edition that Braid reports to clients, as keys and values."},
    {"gds.debug.arrow",
     "Tells GDS clients that no Arrow Flight server is running for projections."},
    {"gds.license.state",
     "Tells GDS clients that there is no license key, which Braid does not need."},
    {"gds.listProgress",
     "Returns no rows, and fails with `not_found` for a job id, because Braid does not track the "
     "progress of algorithms. `SHOW TRANSACTIONS` lists the running statements."},
    {"gds.pipeline.list",
     "Returns no rows, because Braid has no machine learning pipelines. It exists for GDS "
     "clients."},
    {"gds.model.list",
     "Returns no rows, because Braid has no trained models. It exists for GDS clients."},
};

}  // namespace

HelpEntries gds_function_entries() { return kGdsFunctionEntries; }
HelpEntries gds_procedure_entries() { return kGdsProcedureEntries; }

}  // namespace braid::cypher
