// SPDX-License-Identifier: Apache-2.0
// Presence against a std::set, and its refusal of malformed input.
#include "base/columns/packed/presence.h"

#include <initializer_list>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace braid::columnar::packed {
namespace {

std::string written(const std::set<std::uint16_t>& rows) {
  base::ByteWriter out;
  Presence::write(std::vector(rows.begin(), rows.end()), out);
  return std::move(out).take();
}

bool is_accepted(std::string_view bytes, std::size_t rows) {
  base::ByteReader in(bytes);
  const Presence presence(in, rows);
  return !in.failed() && presence.count() > 0;
}

std::string stored(std::uint64_t first, std::uint64_t span, std::uint64_t count,
                   std::initializer_list<std::uint64_t> words = {}) {
  base::ByteWriter out;
  for (const std::uint64_t number : {first, span, count}) out.varint(number);
  for (const std::uint64_t word : words) out.u64(word);
  return std::move(out).take();
}

void expect_same_rows(const std::set<std::uint16_t>& rows, std::size_t batch_rows) {
  const std::string bytes = written(rows);
  base::ByteReader in(bytes);
  const Presence presence(in, batch_rows);
  ASSERT_TRUE(in.finish("presence").ok());
  const std::size_t first = *rows.begin();
  const std::size_t end = std::size_t{*rows.rbegin()} + 1;
  EXPECT_EQ(presence.count(), rows.size());
  EXPECT_EQ(presence.first(), first);
  EXPECT_EQ(presence.end(), end);
  EXPECT_EQ(presence.is_range(), end - first == rows.size());

  std::vector<std::size_t> positions(batch_rows + 70, Presence::kAbsent);
  std::vector<std::pair<std::size_t, std::size_t>> expected;
  for (const std::size_t row : rows) {
    positions[row] = expected.size();
    expected.emplace_back(row, positions[row]);
  }
  for (std::size_t row = 0; row < positions.size(); ++row) {
    ASSERT_EQ(presence.position_of(row), positions[row]) << row;
    ASSERT_EQ(presence.contains(row), positions[row] != Presence::kAbsent) << row;
  }
  std::vector<std::pair<std::size_t, std::size_t>> visited;
  presence.for_each([&](std::size_t row, std::size_t at) { visited.emplace_back(row, at); });
  EXPECT_EQ(visited, expected);
}

TEST(PresentRows, OfRandomSetsThenAgreeWithTheSet) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const std::size_t first = random() % 130;
    const std::size_t end = first + 1 + (random() % 300);
    const std::size_t percent = seed % 4 == 0 ? 100 : random() % 100;
    std::set<std::uint16_t> rows = {static_cast<std::uint16_t>(first)};
    for (std::size_t row = first; row < end; ++row) {
      if (random() % 100 < percent) rows.insert(static_cast<std::uint16_t>(row));
    }
    expect_same_rows(rows, end);
  }
}

TEST(PresentRows, AtTheEndsOfWordsAndOfABatchThenAgreeWithTheSet) {
  expect_same_rows({0}, 1);
  expect_same_rows({0, 63}, 64);
  expect_same_rows({0, 64}, 65);
  expect_same_rows({5, 68, 69, 132}, 133);
  expect_same_rows({65'535}, 65'536);
  expect_same_rows({0, 65'535}, 65'536);
}

TEST(PresentRows, WhenMalformedThenTheReaderFails) {
  ASSERT_TRUE(is_accepted(stored(7, 3, 3), 10));
  ASSERT_TRUE(is_accepted(stored(7, 3, 2, {0b101}), 10));

  EXPECT_FALSE(is_accepted(stored(10, 1, 1), 10)) << "the first row is outside";
  EXPECT_FALSE(is_accepted(stored(8, 3, 3), 10)) << "the last row is outside";
  EXPECT_FALSE(is_accepted(stored(7, UINT64_MAX, UINT64_MAX), 10)) << "the end overflows";
  EXPECT_FALSE(is_accepted(stored(7, 0, 0), 10)) << "no rows";
  EXPECT_FALSE(is_accepted(stored(7, 0, 1), 10)) << "a row in an empty span";
  EXPECT_FALSE(is_accepted(stored(7, 3, 4, {0b1111}), 10)) << "more rows than the span has";
  EXPECT_FALSE(is_accepted(stored(7, 3, 1, {0b101}), 10)) << "more bits than rows";
  EXPECT_FALSE(is_accepted(stored(7, 3, 2, {0b1100}), 10)) << "a bit behind the span";
  EXPECT_FALSE(is_accepted(stored(7, 3, 2, {0b011}), 10)) << "no bit at the end of the span";
}

TEST(PresentRows, WhenTruncatedThenTheReaderFails) {
  const std::string bytes = written({200, 201, 300, 400});
  ASSERT_TRUE(is_accepted(bytes, 401));
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(is_accepted(bytes.substr(0, size), 401)) << size;
}

}  // namespace
}  // namespace braid::columnar::packed
