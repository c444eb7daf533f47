// SPDX-License-Identifier: Apache-2.0
#include "base/util/similar_name.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace braid::base {
namespace {

std::string similar(std::string_view wanted, const std::vector<std::string>& names) {
  const auto name_of = [](const std::string& name) { return std::string_view(name); };
  return std::string(similar_name(wanted, names, name_of).value_or("none"));
}

TEST(SimilarName, DistanceCountsChangedAddedMissingAndSwappedLetters) {
  EXPECT_EQ(misspelling_distance("", ""), 0U);
  EXPECT_EQ(misspelling_distance("name", "NAME"), 0U);
  EXPECT_EQ(misspelling_distance("nmae", "name"), 1U);
  EXPECT_EQ(misspelling_distance("nam", "name"), 1U);
  EXPECT_EQ(misspelling_distance("naame", "name"), 1U);
  EXPECT_EQ(misspelling_distance("game", "name"), 1U);
  EXPECT_EQ(misspelling_distance("", "name"), 4U);
  EXPECT_EQ(misspelling_distance("kitten", "sitting"), 3U);
}

TEST(SimilarName, IsTheNearestOneIfItIsNear) {
  EXPECT_EQ(similar("Pakcage", {"Person", "Package", "Package2"}), "Package");
  EXPECT_EQ(similar("dependson", {"Suggests", "DependsOn"}), "DependsOn");
  EXPECT_EQ(similar("nmae", {"age", "slug"}), "none");
  EXPECT_EQ(similar("x", {"y"}), "none");
  EXPECT_EQ(similar("", {"a"}), "none");
  EXPECT_EQ(similar("anything", {}), "none");
  EXPECT_EQ(similar(std::string(1'000, 'a'), {std::string(1'000, 'a')}), "none");
}

}  // namespace
}  // namespace braid::base
