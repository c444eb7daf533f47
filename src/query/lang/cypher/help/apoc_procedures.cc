// SPDX-License-Identifier: Apache-2.0
// Describes the procedures apoc.*.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kEditedNodesNote = {"nodes", "A node, an element id, or a list of these."};
constexpr HelpNote kEditedEdgesNote = {"rels",
                                       "A relationship, an element id, or a list of these."};
constexpr HelpNote kCreatedPropertiesNote = {"onCreateProps",
                                             "The properties to set if it is created."};
constexpr HelpNote kMatchedPropertiesNote = {"onMatchProps",
                                             "The properties to set if it is found."};
constexpr HelpNote kPathStartNote = {"startNode", "A node, an element id, or a list of these."};
constexpr HelpNote kPathOptionsNote = {
    "config",
    "The keys are `minLevel`, `maxLevel`, `limit`, `relationshipFilter`, `labelFilter`, "
    "`sequence`, `beginSequenceAtStart`, `uniqueness`, `bfs`, `filterStartNode`, `optional`, "
    "`endNodes`, `terminatorNodes`, `allowlistNodes` (or `whitelistNodes`) and `denylistNodes` (or "
    "`blacklistNodes`)."};
constexpr HelpNote kNeighborTypesNote = {"relTypes",
                                         "Types with optional directions, such as `KNOWS>|<OWNS`. "
                                         "An empty or null filter finds no nodes."};
constexpr HelpNote kNeighborDistanceNote = {"distance", "The number of relationships.", "1"};
constexpr HelpNote kSurveyOptionsNote = {
    "config",
    "The keys are `includeLabels` (or `labels`), `excludeLabels` (or `excludes`), `includeRels` "
    "(or `rels`) and `excludeRels`. `sample` and `maxRels` have no effect, because every row is "
    "counted."};
constexpr HelpNote kInnerParametersNote = {
    "params", "Each entry is a parameter and a variable of the statement."};
constexpr HelpNote kScriptParametersNote = {"params",
                                            "Each entry is a parameter of the statements."};
constexpr HelpNote kScriptOptionsNote = {
    "config",
    "Unless the key `statistics` is false, each statement ends with a row of its counters, which "
    "has the number -1."};

constexpr HelpEntry kApocProcedureEntries[] = {
    {"apoc.help(text = '' :: STRING) :: (type :: STRING, name :: STRING, text :: STRING, signature "
     ":: STRING, roles :: LIST<STRING>, writes :: BOOLEAN, core :: BOOLEAN, isDeprecated :: "
     "BOOLEAN)",
     "Lists the procedures and functions under `apoc.` whose names contain a text, in any letter "
     "case."},
    {"apoc.util.validate",
     "Fails the statement with a message if the condition is true. A null condition is an error "
     "too.",
     {{"params", "They replace `%s` and `%d` in the message, in order."}}},
    // Writes
    {"apoc.create.node", "Creates a node whose labels and properties are given as values."},
    {"apoc.create.nodes",
     "Creates a node with the given labels for each map of properties in a list."},
    {"apoc.create.relationship",
     "Creates a relationship between two nodes, whose type and properties are given as values."},
    {"apoc.create.addLabels", "Adds labels to nodes, and returns each node.", {kEditedNodesNote}},
    {"apoc.create.removeLabels",
     "Takes labels away from nodes, and returns each node.",
     {kEditedNodesNote}},
    {"apoc.create.setLabels",
     "Replaces all labels of nodes by the given ones, and returns each node.",
     {kEditedNodesNote}},
    {"apoc.create.setProperty",
     "Sets one property, whose name is given as a value, on nodes.",
     {kEditedNodesNote}},
    {"apoc.create.setProperties",
     "Sets properties on nodes from a list of names and an equally long list of values.",
     {kEditedNodesNote}},
    {"apoc.create.removeProperties",
     "Removes the named properties from nodes.",
     {kEditedNodesNote}},
    {"apoc.create.setRelProperty",
     "Sets one property, whose name is given as a value, on relationships.",
     {kEditedEdgesNote}},
    {"apoc.create.setRelProperties",
     "Sets properties on relationships from a list of names and an equally long list of values.",
     {kEditedEdgesNote}},
    {"apoc.create.removeRelProperties",
     "Removes the named properties from relationships.",
     {kEditedEdgesNote}},
    {"apoc.merge.node apoc.merge.node.eager(labels :: LIST<STRING>, identProps :: MAP, "
     "onCreateProps = {} :: MAP, onMatchProps = {} :: MAP) :: (node :: NODE)",
     "Finds or creates a node as `MERGE` does, with labels and properties that are given as "
     "values.",
     {{"identProps", "The properties that identify the node; there must be at least one."},
      kCreatedPropertiesNote,
      kMatchedPropertiesNote}},
    {"apoc.merge.relationship apoc.merge.relationship.eager(startNode :: NODE, relType :: STRING, "
     "identProps :: MAP, onCreateProps :: MAP, endNode :: NODE, onMatchProps = {} :: MAP) :: (rel "
     ":: RELATIONSHIP)",
     "Finds or creates a relationship between two nodes as `MERGE` does, with a type and "
     "properties that are given as values.",
     {{"identProps",
       "The properties that identify the relationship, together with its type and ends."},
      kCreatedPropertiesNote,
      kMatchedPropertiesNote}},
    {"apoc.refactor.mergeNodes",
     "Moves the labels, properties and relationships of a list of nodes to the first one, and "
     "deletes the others.",
     {{"config",
       "The keys are `properties` (`'overwrite'`, `'discard'`, `'combine'` or a map of these), "
       "`mergeRels`, `produceSelfRel`, `preserveExistingSelfRels` and `singleElementAsArray`."}}},
    // Statements in strings
    {"apoc.cypher.run",
     "Runs a read-only statement that is given as a string, and returns each of its rows as a map.",
     {kInnerParametersNote}},
    {"apoc.cypher.doIt apoc.cypher.runWrite",
     "Runs a statement that is given as a string and may write, and returns each of its rows as a "
     "map. Its changes are part of the calling statement's commit.",
     {kInnerParametersNote}},
    {"apoc.cypher.runMany",
     "Runs statements, separated by semicolons, that may write, and returns their rows as maps. "
     "All changes are part of the calling statement's commit.",
     {kScriptParametersNote, kScriptOptionsNote}},
    {"apoc.cypher.runManyReadOnly",
     "Runs read-only statements, separated by semicolons, and returns their rows as maps.",
     {kScriptParametersNote, kScriptOptionsNote}},
    {"apoc.periodic.iterate",
     "Runs an action on the rows of a query in batches, and commits each batch on its own. A batch "
     "that fails is counted in the result, and the others go on.",
     {{"cypherIterate", "A read-only query, whose rows are held in memory."},
      {"cypherAction", "A statement in which the columns of the query are variables."},
      {"config",
       "The keys are `batchSize`, `params`, `batchMode`, `iterateList` and `failedParams`. "
       "`parallel`, `concurrency`, `planner` and `retries` have no effect."}}},
    // Paths
    {"apoc.path.expand",
     "Returns the paths from the start nodes that pass a relationship filter and a label filter, "
     "and use no relationship twice.",
     {kPathStartNote,
      {"relFilter", "Types with optional directions, such as `KNOWS>|<OWNS`."},
      {"labelFilter",
       "Labels joined by `|`. `+A` allows a label, `-A` denies it, `>A` returns only paths that "
       "end at it, and `/A` also stops there."},
      {"minDepth", "The least number of relationships in a path, or -1 for no bound."},
      {"maxDepth", "The greatest number of relationships in a path, or -1 for no bound."}}},
    {"apoc.path.expandConfig",
     "Returns the paths from the start nodes that pass the filters of a map of options.",
     {kPathStartNote, kPathOptionsNote}},
    {"apoc.path.spanningTree",
     "Returns one path to each node that the start nodes reach under the filters of a map of "
     "options.",
     {kPathStartNote, kPathOptionsNote}},
    {"apoc.path.subgraphNodes",
     "Returns, once each, the nodes that the start nodes reach under the filters of a map of "
     "options.",
     {kPathStartNote, kPathOptionsNote}},
    {"apoc.path.subgraphAll",
     "Returns one row with the nodes that `apoc.path.subgraphNodes` finds, and all relationships "
     "among them, of any type.",
     {kPathStartNote, kPathOptionsNote}},
    {"apoc.neighbors.tohop",
     "Returns each other node that is at most `distance` relationships away from a node.",
     {kNeighborTypesNote, kNeighborDistanceNote}},
    {"apoc.neighbors.athop",
     "Returns each node whose shortest path from a node has exactly `distance` relationships.",
     {kNeighborTypesNote, kNeighborDistanceNote}},
    // Schema
    {"apoc.meta.data",
     "Returns a row for each property of each label and relationship type, with its most frequent "
     "type, and rows for the relationship types that leave each label.",
     {kSurveyOptionsNote}},
    {"apoc.meta.schema",
     "Describes the labels and relationship types in one map, with their counts, properties and "
     "connections.",
     {kSurveyOptionsNote}},
    {"apoc.meta.stats", "Counts the nodes and relationships, in total and by label and type."},
    {"apoc.meta.graph apoc.meta.graphSample apoc.meta.subGraph",
     "Summarizes the graph as one node for each label, and one relationship for each type between "
     "two labels, with their counts.",
     {kSurveyOptionsNote}},
    {"apoc.meta.nodeTypeProperties",
     "Lists the properties of the nodes with each combination of labels, with their types and how "
     "many of the nodes have them.",
     {kSurveyOptionsNote}},
    {"apoc.meta.relTypeProperties",
     "Lists the properties of the relationships of each type and pair of end labels, with their "
     "types and how many of the relationships have them.",
     {kSurveyOptionsNote}},
    {"apoc.schema.nodes",
     "Lists the indexes and constraints on nodes, including those that the annotations of a typed "
     "schema imply.",
     {{"config", "The keys are `labels` and `excludeLabels`."}}},
    {"apoc.schema.relationships",
     "Lists the indexes and constraints on relationships, including those that the annotations of "
     "a typed schema imply.",
     {{"config", "The keys are `relationships` and `excludeRelationships`."}}},
    {"apoc.schema.properties.distinct",
     "Returns the distinct values of a property among the nodes of a label, as one sorted list."},
    {"apoc.schema.assert",
     "Creates the listed indexes and uniqueness constraints in one commit, and by default drops "
     "the other named ones. It reports each as `CREATED`, `KEPT` or `DROPPED`.",
     {{"indexes", "A map from labels to lists of properties. A nested list is a composite index."},
      {"constraints", "A map from labels to lists of properties. A nested list is a node key."},
      {"dropExisting",
       "Whether to drop every other named index and constraint that has one label or type.",
       "true"}}},
};

}  // namespace

HelpEntries apoc_procedure_entries() { return kApocProcedureEntries; }

}  // namespace braid::cypher
