// SPDX-License-Identifier: Apache-2.0
// Describes the procedures gds.ALGORITHM.MODE, from a row for each algorithm and one for each mode.

#include <fmt/format.h>

#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

struct GdsMode {
  std::string_view name;
  /// The second sentence of the description.
  std::string_view text;
  /// The keys that it requires, and then any others, as a sentence.
  std::string_view keys = {};
};

constexpr GdsMode kGdsStatsMode = {
    "stats", "It returns one row that summarizes the result, and stores nothing."};

constexpr GdsMode kGdsValueModes[] = {
    {"stream", "It returns a row for each node."},
    kGdsStatsMode,
    {"mutate", "It adds the result to the projection as a node property.",
     " This mode requires `mutateProperty`."},
    {"write", "It stores the result in a property of the graph's nodes.",
     " This mode requires `writeProperty`."},
};

constexpr GdsMode kGdsPairModes[] = {
    {"stream", "It returns a row for each pair."},
    kGdsStatsMode,
    {"mutate", "It adds a relationship for each pair to the projection.",
     " This mode requires `mutateRelationshipType` and `mutateProperty`."},
    {"write", "It creates a relationship for each pair in the graph.",
     " This mode requires `writeRelationshipType` and `writeProperty`."},
};

constexpr GdsMode kGdsPathModes[] = {
    {"stream", "It returns a row for each path."},
    {"mutate", "It adds a relationship with the `totalCost` of each path to the projection.",
     " This mode requires `mutateRelationshipType`."},
    {"write", "It creates a relationship with the `totalCost` of each path in the graph.",
     " This mode requires `writeRelationshipType`, and takes `writeNodeIds` and `writeCosts`."},
};

struct GdsAlgorithmEntry {
  std::string_view name;
  std::span<const GdsMode> modes;
  /// The first sentence of the description.
  std::string_view text;
  /// Those besides `nodeLabels` and `relationshipTypes`.
  std::string_view keys;
};

constexpr GdsAlgorithmEntry kGdsAlgorithmEntries[] = {
    {"pageRank", kGdsValueModes,
     "Scores the nodes of a projection by PageRank, in the form whose scores do not sum to 1.",
     "`relationshipWeightProperty`, `dampingFactor`, `maxIterations`, `tolerance`, `sourceNodes`, "
     "`scaler`"},
    {"degree", kGdsValueModes,
     "Scores the nodes of a projection by the number, or the total weight, of their relationships.",
     "`relationshipWeightProperty`, `orientation`"},
    {"betweenness", kGdsValueModes,
     "Scores the nodes of a projection by the shortest paths that pass through them.",
     "`relationshipWeightProperty`, `samplingSize`, `samplingSeed`"},
    {"wcc", kGdsValueModes, "Finds the weakly connected components of a projection.",
     "`relationshipWeightProperty`, `threshold`, `seedProperty`, `minComponentSize`, "
     "`consecutiveIds`"},
    {"scc", kGdsValueModes, "Finds the strongly connected components of a projection.",
     "`minComponentSize`, `consecutiveIds`"},
    {"louvain", kGdsValueModes, "Finds communities in a projection by the Louvain method.",
     "`relationshipWeightProperty`, `maxLevels`, `maxIterations`, `tolerance`, "
     "`includeIntermediateCommunities`, `seedProperty`, `minCommunitySize`, `consecutiveIds`"},
    {"leiden", kGdsValueModes, "Finds connected communities in a projection by the Leiden method.",
     "`relationshipWeightProperty`, `maxLevels`, `tolerance`, `gamma`, `theta`, `randomSeed`, "
     "`includeIntermediateCommunities`, `seedProperty`, `minCommunitySize`, `consecutiveIds`"},
    {"labelPropagation", kGdsValueModes,
     "Finds communities in a projection by letting each node repeatedly join the one that is "
     "strongest among its neighbors.",
     "`relationshipWeightProperty`, `nodeWeightProperty`, `maxIterations`, `seedProperty`, "
     "`minCommunitySize`, `consecutiveIds`"},
    {"triangleCount", kGdsValueModes,
     "Counts the triangles that contain each node of a projection.", "`maxDegree`"},
    {"localClusteringCoefficient", kGdsValueModes,
     "Computes for each node of a projection the share of the pairs of its neighbors that are "
     "linked.",
     "`triangleCountProperty`"},
    {"kcore", kGdsValueModes,
     "Computes for each node of a projection the largest k whose k-core contains it.", ""},
    {"knn", kGdsPairModes,
     "Pairs each node of a projection with those whose properties are most similar to its own.",
     "`nodeProperties` (required), `topK`, `similarityCutoff`, `randomSeed`"},
    {"nodeSimilarity", kGdsPairModes,
     "Pairs each node of a projection with those whose neighbors are most similar to its own.",
     "`relationshipWeightProperty`, `similarityMetric`, `similarityCutoff`, `topK`, `topN`, "
     "`bottomK`, `bottomN`, `degreeCutoff`, `upperDegreeCutoff`, `useComponents`"},
    {"shortestPath.dijkstra", kGdsPathModes,
     "Finds a shortest path in a projection from a source to each of the targets.",
     "`sourceNode` (required), `targetNode` or `targetNodes` (one is required), "
     "`relationshipWeightProperty`"},
    {"allShortestPaths.dijkstra", kGdsPathModes,
     "Finds a shortest path in a projection from a source to each node that it reaches.",
     "`sourceNode` (required), `relationshipWeightProperty`"},
};

}  // namespace

std::vector<RoutineHelp> gds_algorithm_help() {
  std::vector<RoutineHelp> all;
  for (const GdsAlgorithmEntry& algorithm : kGdsAlgorithmEntries) {
    for (const GdsMode& mode : algorithm.modes) {
      RoutineHelp help{fmt::format("gds.{}.{}", algorithm.name, mode.name),
                       fmt::format("{} {}", algorithm.text, mode.text)};
      help.arguments.push_back({.name = "graphName", .description = "The name of a projection."});
      help.arguments.push_back(
          {.name = "configuration",
           .description =
               fmt::format("The keys are {}{}`nodeLabels` and `relationshipTypes`.{}",
                           algorithm.keys, algorithm.keys.empty() ? "" : ", ", mode.keys)});
      all.push_back(std::move(help));
    }
  }
  return all;
}

}  // namespace braid::cypher
