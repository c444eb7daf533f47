// SPDX-License-Identifier: Apache-2.0
// gds.graph.relationships.toUndirected, which adds an undirected copy of a projected edge type.
#include <cmath>

#include <fmt/format.h>

#include "query/gds/call.h"
#include "query/gds/native_spec.h"
#include "query/gds/selection.h"

namespace braid::gds {
namespace {

/// Reads one aggregation for all properties, or a map of them. Without one, a property keeps that
/// of its projection. Prepares the values for theirs.
Result<ParallelEdges> read_parallel_edges(Config& config, EdgeSet& set, datum::Budget& budget) {
  const Datum given = config.take("aggregation");
  const bool is_map = given.is(Type::map);
  const auto usual = is_map ? std::nullopt : read_aggregation(config);
  Config by_property(is_map ? given : Datum(), "the aggregation of the edges' properties");
  ParallelEdges out{usual ? usual != Aggregation::none : set.parallel.are_combined};
  for (auto& [name, values] : set.properties) {
    BRAID_TRY(budget.poll());
    auto how = read_aggregation(by_property, name);
    if (!how) how = usual;
    for (double& value : values) {
      if (how == Aggregation::count) value = std::isnan(value) ? 0 : 1;
      if (how == Aggregation::sum && std::isnan(value)) value = 0;
    }
    const auto& earlier = set.parallel.aggregations;
    if (!how) how = earlier.contains(name) ? earlier.at(name) : Aggregation::none;
    out.aggregations[name] = *how;
    out.are_combined = out.are_combined || how != Aggregation::none;
  }
  BRAID_TRY(by_property.finish());
  if (is_map) config.note("aggregation", by_property.effective());
  BRAID_TRY(config.finish());
  return out;
}

Status copy_as_undirected(const Call& call) {
  const Stopwatch watch(call.session);
  BRAID_ASSIGN(const Projection::Pointer projection, call.projection());
  Config config = call.config();
  const std::string type = config.required_text("relationshipType");
  const std::string new_type = config.required_text("mutateRelationshipType");
  if (new_type == kWildcard) config.refuse("mutateRelationshipType", "a name");
  const auto found = projection->edges.find(type == kWildcard ? kAll : std::string_view(type));
  if (found == projection->edges.end()) {
    config.take("aggregation");
    BRAID_TRY(config.finish());
    return unknown_part("relationship type", type, projection->edges);
  }
  if (found->second->is_undirected) config.refuse("relationshipType", "a directed type");
  BRAID_TRY(call.routine.memory.grow(found->second->bytes()));
  EdgeSet copy = *found->second;
  copy.is_undirected = true;
  BRAID_ASSIGN(const ParallelEdges parallel,
               read_parallel_edges(config, copy, call.routine.budget));
  BRAID_TRY(check_aggregations(new_type, parallel));
  BRAID_ASSIGN(const auto added, finish_edges(std::move(copy), parallel, call.routine.budget));
  BRAID_TRY(call.session.edit(*projection, [added, new_type](Projection& changed) -> Status {
    if (changed.edges.try_emplace(new_type, added).second) return Unit{};
    return Error(
               ErrorCode::bad_request,
               fmt::format("the relationship type `{}` already exists in the projection", new_type))
        .with("remedy", "choose another name, or drop it with gds.graph.relationships.drop");
  }));
  return call.emit(make_fields({{"inputRelationships", found->second->count()},
                                {"relationshipsWritten", added->count()},
                                {"preProcessingMillis", std::int64_t{0}},
                                {"computeMillis", watch.elapsed_ms()},
                                {"postProcessingMillis", std::int64_t{0}},
                                {"mutateMillis", std::int64_t{0}},
                                {"configuration", config.effective()}}));
}

}  // namespace

void add_to_undirected(Registry& registry) {
  Fields results;
  for (const char* const name : {"inputRelationships", "relationshipsWritten", "mutateMillis",
                                 "postProcessingMillis", "preProcessingMillis", "computeMillis"})
    results.push_back({name, Type::integer});
  results.push_back(kConfiguration);
  registry.add({.name = "gds.graph.relationships.toUndirected",
                .arguments = {kGraphName, kConfiguration},
                .required_arguments = 2,
                .results = results,
                .effect = Effect::changes},
               copy_as_undirected);
}

}  // namespace braid::gds
