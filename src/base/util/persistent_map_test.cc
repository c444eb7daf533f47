// SPDX-License-Identifier: Apache-2.0
#include "base/util/persistent_map.h"

#include <map>
#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/util/hash.h"

namespace braid::base {
namespace {

struct HashOfText {
  std::uint64_t operator()(const std::string& text) const { return xxh3_128(text).low; }
};
/// Many keys have one hash, and the rest differ in their last bits only.
struct PoorHash {
  std::uint64_t operator()(const std::string& text) const { return xxh3_128(text).low << 58; }
};
using Map = PersistentMap<std::string, int, HashOfText>;
using Model = std::map<std::string, int>;

Model contents_of(const auto& map) {
  Model contents;
  map.for_each([&](const std::string& key, int value) {
    EXPECT_TRUE(contents.emplace(key, value).second) << key;
  });
  return contents;
}

TEST(PersistentMap, PutReplacesAndEraseOfNothingIsNothing) {
  Map map;
  map.put("a", 1);
  map.put("a", 2);
  map.erase("b");
  EXPECT_EQ(map.size(), 1U);
  ASSERT_NE(map.find("a"), nullptr);
  EXPECT_EQ(*map.find("a"), 2);
  EXPECT_EQ(map.find("b"), nullptr);
}

// Whatever happens to a map, its copies and what it was copied from stay as they were.
template <class Hash>
void change_and_copy_at_random() {
  std::mt19937 random(3);
  std::vector<std::pair<PersistentMap<std::string, int, Hash>, Model>> all(8);
  for (int i = 0; i < 20'000; ++i) {
    auto& [map, model] = all[random() % all.size()];
    const std::string key = std::to_string(random() % 300);
    if (const auto dice = random() % 40; dice == 0) {
      all[random() % all.size()] = std::pair(map, model);
    } else if (dice < (i < 15'000 ? 8U : 40U)) {
      map.erase(key);
      model.erase(key);
    } else {
      map.put(key, i);
      model[key] = i;
    }
    if (i % 50 != 0) continue;
    for (const auto& [copy, wanted] : all) {
      ASSERT_EQ(contents_of(copy), wanted) << i;
      ASSERT_EQ(copy.size(), wanted.size());
      for (const auto& [its_key, value] : wanted) ASSERT_EQ(*copy.find(its_key), value);
    }
  }
}

TEST(PersistentMap, CopiesAgreeWithTheirModelsForEver) { change_and_copy_at_random<HashOfText>(); }

TEST(PersistentMap, SoDoThoseWhoseHashesCollide) { change_and_copy_at_random<PoorHash>(); }

/// Counts its copies.
struct Counted {
  static inline int copies = 0;
  Counted() = default;
  Counted(const Counted& /*other*/) { ++copies; }
  Counted(Counted&&) = default;
  Counted& operator=(const Counted&) = default;
  Counted& operator=(Counted&&) = default;
  ~Counted() = default;
};

// A change shares the other values, also where the keys came in order.
TEST(PersistentMap, ChangeOfManyCopiesNoValue) {
  PersistentMap<std::string, Counted, HashOfText> map;
  for (int i = 10'000; i < 20'000; ++i) map.put(std::to_string(i), {});
  const auto copy = map;
  Counted::copies = 0;
  for (int i = 10'000; i < 20'000; i += 100) map.put(std::to_string(i), {});
  EXPECT_EQ(Counted::copies, 0);
  EXPECT_EQ(copy.size(), map.size());
}

}  // namespace
}  // namespace braid::base
