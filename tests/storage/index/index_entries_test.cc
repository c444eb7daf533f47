// SPDX-License-Identifier: Apache-2.0
// Index files of both forms, and the groups that fill them, against a sorted vector.
#include "storage/index/index_entries.h"

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "storage/index/index_file.h"
#include "storage/index/key_group.h"
#include "storage/table/sort_key.h"
#include "support/expect_good.h"

namespace braid::index {
namespace {

using Entry = std::pair<std::string, std::uint32_t>;
using Entries = std::vector<Entry>;

constexpr IndexIdentity kIdentity{{}, std::uint64_t{1} << 32U, 1};

/// Keys share prefixes of any length. The rows of one key are consecutive, near or far apart.
Entries random_entries(unsigned seed, std::size_t count) {
  std::mt19937 random(seed);
  const auto below = [&](std::size_t end) { return static_cast<std::uint32_t>(random() % end); };
  std::set<Entry> entries;
  std::string key;
  while (entries.size() < count) {
    std::uint32_t row = below(2) == 0 ? below(100) : below(4'000'000'000);
    const std::uint32_t rows = 1 + (below(12) == 0 ? below(300) : below(3));
    for (std::uint32_t i = 0; i < rows && entries.size() < count; ++i) {
      entries.emplace(key, row);
      row += 1 + (below(8) == 0 ? below(260) : 0);
    }
    key.resize(below(key.size() + 1));
    for (std::uint32_t left = below(24); left > 0; --left) key += "\0a\xff"[below(3)];
  }
  return {entries.begin(), entries.end()};
}

std::string file_of(const Entries& entries, IndexForm form) {
  IndexFileWriter writer(kIdentity, form);
  for (const auto& [key, row] : entries) writer.append(key, row);
  return std::move(writer).finish();
}

Result<Entries> entries_in(std::string_view bytes) {
  BRAID_ASSIGN(const IndexFile file, IndexFile::open(bytes, nullptr, kIdentity));
  BRAID_TRY(file.check());
  Entries entries;
  IndexBlock block;
  for (std::uint64_t number = 0; entries.size() < file.entries(); ++number) {
    BRAID_TRY(file.read(number, block));
    for (std::size_t i = 0; i < block.size(); ++i)
      entries.emplace_back(block.key(i), block.ordinal(i));
  }
  return entries;
}

void expect_entries(std::string_view bytes, const Entries& entries) {
  const auto found = entries_in(bytes);
  ASSERT_GOOD(found);
  ASSERT_EQ(*found, entries);
  const IndexFile file = *IndexFile::open(bytes, nullptr, kIdentity);
  std::set<std::string> sought = {"", std::string(300, '\xff')};
  for (const auto& [key, row] : entries) {
    if (sought.insert(key).second) sought.insert({key + '\0', key + 'b', key.substr(0, row % 9)});
  }
  for (const std::string& key : sought) {
    const auto rank = static_cast<std::uint64_t>(
        std::ranges::lower_bound(entries, key, {}, &Entry::first) - entries.begin());
    for (const std::uint64_t from : {std::uint64_t{0}, rank / 2, rank})
      ASSERT_EQ(*file.rank(key, from), rank) << base::hex(key) << " from " << from;
    if (rank == entries.size() || entries[rank].first != key) continue;
    ASSERT_TRUE(file.may_have(key, key + '\0', IndexSummary::hash_of(key))) << base::hex(key);
  }
}

class IndexFileForm : public testing::TestWithParam<IndexForm> {};

TEST_P(IndexFileForm, OfRandomEntriesThenReadsAndSeeksAgreeWithASortedVector) {
  unsigned seed = 0;
  for (const std::size_t count : {0U, 1U, 32U, 127U, 128U, 129U, 256U, 1000U, 6000U}) {
    SCOPED_TRACE(count);
    const Entries entries = random_entries(++seed, count);
    expect_entries(file_of(entries, GetParam()), entries);
  }
}

TEST_P(IndexFileForm, WithARunThatEndsNearTheEndOfABlockThenTheNextKeyIsFound) {
  for (const std::uint32_t rows : {2U, 3U, 127U, 128U, 129U, 130U, 256U, 257U}) {
    SCOPED_TRACE(rows);
    Entries entries;
    for (const char* const key : {"", "k", "kk"}) {
      for (std::uint32_t row = 0; row < rows; ++row) entries.emplace_back(key, row);
    }
    expect_entries(file_of(entries, GetParam()), entries);
  }
}

TEST_P(IndexFileForm, WithEveryShortGapAndTheLongestThenTheRowsAreKept) {
  Entries entries = {{"a", 0}};
  for (std::uint32_t gap = 0; gap < 260; ++gap)
    entries.emplace_back("a", entries.back().second + 1 + gap);
  entries.insert(entries.end(), {{"b", 0}, {"b", UINT32_MAX}, {"c", 0}, {"d", UINT32_MAX}});
  expect_entries(file_of(entries, GetParam()), entries);
}

TEST_P(IndexFileForm, WrittenWithRepeatKeyThenHasTheSameEntries) {
  const Entries entries = random_entries(20, 3000);
  IndexFileWriter writer(kIdentity, GetParam());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (i > 0 && entries[i].first == entries[i - 1].first) {
      writer.repeat_key(entries[i].second);
    } else {
      writer.append(entries[i].first, entries[i].second);
    }
  }
  expect_entries(std::move(writer).finish(), entries);
}

TEST_P(IndexFileForm, AfterATruncationOrAFlippedBitThenIsCorrupt) {
  const std::string good = file_of(random_entries(21, 140), GetParam());
  ASSERT_GOOD(entries_in(good));
  for (std::size_t at = 0; at < good.size(); ++at) {
    std::string flipped = good;
    flipped[at] = static_cast<char>(static_cast<std::uint8_t>(good[at]) ^ (1U << (at % 8)));
    for (const std::string& bytes : {good.substr(0, at), flipped}) {
      const auto found = entries_in(bytes);
      ASSERT_FALSE(found.ok()) << at;
      EXPECT_EQ(found.error().code(), ErrorCode::corrupt) << at;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Forms, IndexFileForm,
                         testing::Values(IndexForm::kPlain, IndexForm::kCompact));

TEST(CompactEntries, OfConsecutiveRowsThenTakeLessThanHalfAByteEach) {
  Entries entries;
  for (std::uint32_t row = 0; row < 10'000; ++row) entries.emplace_back("key", row);
  EXPECT_LT(file_of(entries, IndexForm::kCompact).size(), entries.size() / 2);
}

TEST(CompactEntries, WhenMalformedThenTheReaderDoesNotReachTheEnd) {
  const auto is_block_of = [](int entries, std::string_view block) {
    EntryReader reader(IndexForm::kCompact, block);
    for (int i = 0; i < entries; ++i) reader.next();
    return reader.is_at_end();
  };
  // The key "xy" in row 5, a run of two more rows, and the key "xz" in row 6.
  const std::string block = "\x02xy\x0a\xff\x02\x11z\x01";
  ASSERT_TRUE(is_block_of(4, block));

  EXPECT_FALSE(is_block_of(5, block)) << "an entry is missing";
  EXPECT_FALSE(is_block_of(2, block.substr(0, 6))) << "the run goes on behind the last entry";
  EXPECT_FALSE(is_block_of(2, "\x02xy\x0a\x31z\x01")) << "more bytes are dropped than the key has";
  EXPECT_FALSE(is_block_of(1, "\x11z\x01")) << "the first key drops a byte";
  for (std::size_t size = 0; size < block.size(); ++size)
    EXPECT_FALSE(is_block_of(4, block.substr(0, size))) << size;
}

struct GroupShape {
  std::uint32_t rows = 0;
  /// The values are drawn from so many.
  std::uint64_t values = 0;
  std::uint32_t integer_percent = 0;
  bool is_shuffled = false;
};

void expect_sorted_group(const GroupShape& shape, unsigned seed) {
  std::mt19937_64 random(seed);
  std::vector<std::uint32_t> rows;
  for (std::uint32_t row = 0; row < shape.rows; ++row) rows.push_back(row);
  if (shape.is_shuffled) std::ranges::shuffle(rows, random);
  KeyGroup group;
  Entries expected;
  for (const std::uint32_t row : rows) {
    const auto number = static_cast<std::int64_t>((random() % shape.values) - (shape.values / 2));
    std::string tail;
    if (random() % 100 < shape.integer_percent) {
      table::append_sort_key(tail, Value(number));
      group.add_integer(number, row);
    } else {
      table::append_text_key(tail, std::to_string(number));
      group.add(tail, row);
      if (shape.is_shuffled && row % 10 == 0) group.add(tail, row);
    }
    expected.emplace_back("head" + tail, row);
  }
  std::ranges::sort(expected);
  IndexFileWriter writer(kIdentity, IndexForm::kCompact);
  std::move(group).write("head", writer);
  const auto found = entries_in(std::move(writer).finish());
  ASSERT_GOOD(found);
  EXPECT_EQ(*found, expected);
}

TEST(KeyGroupOrder, OfIntegersAndTextsInAnyOrderThenIsThatOfKeysAndRows) {
  unsigned seed = 0;
  for (const std::uint32_t rows : {1U, 100U, 1000U}) {
    for (const std::uint64_t values : {std::uint64_t{5}, std::uint64_t{5000}, UINT64_MAX}) {
      for (const std::uint32_t percent : {0U, 50U, 100U}) {
        SCOPED_TRACE(testing::Message() << rows << " rows, " << values << " values, " << percent);
        expect_sorted_group({rows, values, percent, false}, ++seed);
        expect_sorted_group({rows, values, percent, true}, ++seed);
      }
    }
  }
}

}  // namespace
}  // namespace braid::index
