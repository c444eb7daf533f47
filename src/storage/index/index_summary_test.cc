// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_summary.h"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "storage/index/index_file.h"

namespace braid::index {
namespace {

/// Three groups: one key 1,500 times, every even number below 3,000, and a single entry.
class Summaries : public testing::Test {
 protected:
  Summaries() {
    IndexFileWriter writer(identity_);
    const auto append = [&](const std::string& key) {
      writer.append(key, static_cast<std::uint32_t>(keys_.size()));
      keys_.push_back(key);
    };
    for (int i = 0; i < 1500; ++i) append("label");
    writer.end_group();
    for (int i = 0; i < 3000; i += 2) append(numbered(i));
    writer.end_group();
    append("rare");
    writer.end_group();
    bytes_ = std::move(writer).finish();
  }

  static std::string numbered(int number) { return fmt::format("n{:04}", number); }
  static bool may_have(const IndexFile& file, const std::string& key) {
    return file.may_have(key, key + '\0', IndexSummary::hash_of(key));
  }
  std::uint64_t entries_below(const std::string& key) const {
    return static_cast<std::uint64_t>(std::ranges::lower_bound(keys_, key) - keys_.begin());
  }

  const IndexIdentity identity_{{}, 4000, 5};
  std::vector<std::string> keys_;
  std::string bytes_;
};

TEST_F(Summaries, AnyKeyFromAnyStartThenItsRankCountsTheKeysBelow) {
  const IndexFile file = *IndexFile::open(bytes_, nullptr, identity_);
  std::vector<std::string> wanted = {"", "label", "labels", "n", "o", "rare", "z"};
  for (int i = 0; i < 3001; ++i) wanted.push_back(numbered(i));

  for (const std::string& key : wanted) {
    const std::uint64_t rank = entries_below(key);
    for (const std::uint64_t from : {std::uint64_t{0}, rank / 2, rank})
      ASSERT_EQ(*file.rank(key, from), rank) << key << " from " << from;
  }
}

TEST_F(Summaries, KeysAreAskedForThenAllPresentOnesAndFewOthersPass) {
  const IndexFile file = *IndexFile::open(bytes_, nullptr, identity_);
  int absent_passed = 0;

  for (int i = 1; i < 3000; i += 2) absent_passed += may_have(file, numbered(i)) ? 1 : 0;

  EXPECT_TRUE(std::ranges::all_of(keys_, [&](const auto& key) { return may_have(file, key); }));
  EXPECT_LT(absent_passed, 60);  // ten bits for each key let about 1% pass
  EXPECT_FALSE(file.may_have("m", "n", std::nullopt));
  EXPECT_TRUE(file.may_have("n0100", "n0101", std::nullopt));
}

// I6
TEST_F(Summaries, AnyByteIsChangedThenNoKeyIsHiddenAndTheCheckFails) {
  const std::size_t offsets = bytes_.size() - (8 * (((keys_.size() + 31) / 32) + 1));
  const std::uint64_t begin = base::ByteReader(bytes_.substr(bytes_.size() - 8)).u64();
  ASSERT_LT(begin, offsets);

  for (std::size_t at = begin; at < offsets; at += at + 200 < offsets ? 13 : 1) {
    std::string changed = bytes_;
    changed[at] = static_cast<char>(~changed[at]);
    const IndexFile file = *IndexFile::open(changed, nullptr, identity_);
    ASSERT_FALSE(file.check().ok()) << at;
    for (std::size_t i = 1499; i < keys_.size(); i += 5)
      ASSERT_TRUE(may_have(file, keys_[i])) << at;
    ASSERT_EQ(*file.rank(numbered(1001)), entries_below(numbered(1001))) << at;
  }
}

}  // namespace
}  // namespace braid::index
