// SPDX-License-Identifier: Apache-2.0
// Describes the procedures algo.*.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kAlgoSourceNote = {"source", "A node, or its `elementId()`."};
constexpr HelpNote kAlgoPlainNote = {"options", "The keys are `labels` and `types`."};
constexpr HelpNote kAlgoWeightedNote = {
    "options", "The keys are `labels`, `types`, `direction`, `weight` and `defaultWeight`."};

constexpr HelpEntry kAlgoProcedureEntries[] = {
    {"algo.pageRank",
     "Scores each node by PageRank, the share of its time that a random walk spends there. The "
     "scores sum to 1.",
     {{"options",
       "The keys are `labels`, `types`, `direction`, `weight`, `defaultWeight`, `damping`, "
       "`tolerance`, `maxIterations` and `sources`."}}},
    {"algo.degree",
     "Returns the number, or the total weight, of each node's relationships. It counts the "
     "outgoing and the undirected ones unless `direction` is given.",
     {kAlgoWeightedNote}},
    {"algo.betweenness",
     "Scores each node by the shortest paths between other nodes that pass through it.",
     {{"options",
       "The keys are `labels`, `types`, `direction`, `weight`, `defaultWeight`, `normalized`, "
       "`samples` and `seed`."}}},
    {"algo.wcc",
     "Numbers the weakly connected components, in which paths of any direction join the nodes, and "
     "returns that of each node.",
     {kAlgoPlainNote}},
    {"algo.scc",
     "Numbers the strongly connected components, in which directed paths lead from every node to "
     "every other, and returns that of each node.",
     {{"options", "The keys are `labels`, `types` and `direction`."}}},
    {"algo.louvain",
     "Assigns each node to a community by the Louvain method, which raises the modularity. It "
     "ignores the direction of relationships.",
     {{"options",
       "The keys are `labels`, `types`, `weight`, `defaultWeight`, `resolution` and `seed`."}}},
    {"algo.leiden",
     "Assigns each node to a connected community by the Leiden method, and lists its group at each "
     "level from the finest to the coarsest. It ignores the direction of relationships.",
     {{"options",
       "The keys are `labels`, `types`, `weight`, `defaultWeight`, `resolution`, `seed` and "
       "`maxLevels`."}}},
    {"algo.labelPropagation",
     "Finds communities by letting each node repeatedly join the one that is strongest among its "
     "neighbors.",
     {{"options",
       "The keys are `labels`, `types`, `direction`, `weight`, `defaultWeight`, `maxIterations` "
       "and `synchronous`."}}},
    {"algo.triangleCount",
     "Counts the triangles that contain each node. It ignores the direction of relationships.",
     {kAlgoPlainNote}},
    {"algo.clustering",
     "Returns each node's local clustering coefficient, the share of the pairs of its neighbors "
     "that are linked.",
     {{"options", "The keys are `labels`, `types` and `directed`."}}},
    {"algo.kCore",
     "Returns each node's core number, the largest k for which it is in a subgraph whose nodes all "
     "have at least k neighbors.",
     {kAlgoPlainNote}},
    {"algo.distances",
     "Returns the shortest distance from a source to each node that it reaches.",
     {kAlgoSourceNote, kAlgoWeightedNote}},
    {"algo.shortestPaths",
     "Returns one shortest path, and its distance, from a source to each node that it reaches.",
     {kAlgoSourceNote, kAlgoWeightedNote}},
    {"algo.shortestPath",
     "Returns one shortest path between two nodes with its distance, or no row if there is no "
     "path.",
     {kAlgoSourceNote, {"target", "A node, or its `elementId()`."}, kAlgoWeightedNote}},
    {"algo.knn",
     "Finds for each node the others whose number or vector in a property is most similar to its "
     "own. It is exact for up to 10,000 nodes, and approximate for more.",
     {{"options",
       "The keys are `property`, which is required, `labels`, `metric`, `topK` and `cutoff`."}}},
    {"algo.nodeSimilarity",
     "Finds for each node the others whose neighbors are most similar to its own, by the Jaccard "
     "index unless `metric` is given.",
     {{"options",
       "The keys are `labels`, `types`, `direction`, `weight`, `defaultWeight`, `metric`, `topK` "
       "and `cutoff`."}}},
};

}  // namespace

HelpEntries algo_procedure_entries() { return kAlgoProcedureEntries; }

}  // namespace braid::cypher
