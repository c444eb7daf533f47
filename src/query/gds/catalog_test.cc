// SPDX-License-Identifier: Apache-2.0
#include "query/gds/catalog.h"

#include <gtest/gtest.h>

namespace braid::gds {
namespace {

/// Adds an empty projection, and returns its size.
std::uint64_t publish(Catalog& catalog, const std::string& actor, const std::string& name,
                      std::int64_t used_ns) {
  const auto made = std::make_shared<const Projection>(Projection{name, held(NodeSet())});
  *made->used_ns = used_ns;
  const Catalog::Edit edit{{{actor}, name}, [made](const Projection::Pointer&) {
                             return Result<Projection::Pointer>(made);
                           }};
  EXPECT_TRUE(catalog.apply({&edit, 1}, /*is_trial=*/false).ok());
  return made->bytes();
}

std::string names_in(const Catalog& catalog) {
  std::string names;
  for (const auto& [key, projection] : catalog.entries()) names += key.second;
  return names;
}

TEST(ProjectionCatalog, UnusedForADayThenAProjectionEnds) {
  Catalog catalog;
  publish(catalog, "ann", "a", 0);
  publish(catalog, "ann", "b", 1);

  Catalog::drop_expired(Catalog::kLifeNs);

  EXPECT_EQ(names_in(catalog), "b");
}

TEST(ProjectionCatalog, ActorAboveItsShareThenItsOldestGivesWayInAnyGraph) {
  Catalog catalog;
  const std::uint64_t size = publish(catalog, "ann", "a", 3);
  publish(catalog, "ann", "b", 4);
  Catalog other_graph;
  publish(other_graph, "ann", "c", 2);
  publish(other_graph, "cat", "d", 1);

  EXPECT_TRUE(Catalog::make_room({"bob", size, size, 4 * size, 5}));

  EXPECT_EQ(names_in(catalog) + names_in(other_graph), "abd");
}

TEST(ProjectionCatalog, DemandAboveItsShareThenOnlyIdleProjectionsGiveWay) {
  Catalog catalog;
  const std::uint64_t size = publish(catalog, "ann", "a", 0);
  publish(catalog, "ann", "b", 1);

  EXPECT_FALSE(Catalog::make_room({"bob", 2 * size, 2 * size, 2 * size, Catalog::kIdleNs}));
  EXPECT_EQ(names_in(catalog), "ab");
  EXPECT_TRUE(Catalog::make_room({"bob", 2 * size, 2 * size, 2 * size, Catalog::kIdleNs + 1}));
  EXPECT_EQ(names_in(catalog), "");
}

}  // namespace
}  // namespace braid::gds
