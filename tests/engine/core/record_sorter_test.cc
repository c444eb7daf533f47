// SPDX-License-Identifier: Apache-2.0
#include "base/env/record_sorter.h"

#include <algorithm>
#include <random>
#include <tuple>

#include <gtest/gtest.h>

namespace braid::env {
namespace {

using Records = std::vector<std::tuple<std::string, std::uint64_t, std::string>>;

Status go_on() { return Unit{}; }

RecordSorter::Visitor appender(Records& found) {
  return [&found](const RecordSorter::Record& record) -> Status {
    found.emplace_back(record.key, record.order, record.payload);
    return Unit{};
  };
}

/// Adds the keys from 99999 down to 90000, with 23 bytes for each record.
Status sort_numbers(RecordSorter& sorter) {
  RecordSorter::Writer writer(sorter);
  for (int key = 99'999; key >= 90'000; --key)
    BRAID_TRY(writer.add({std::to_string(key), 0, "12345678"}));
  BRAID_TRY(writer.flush());
  return sorter.finish(go_on);
}

TEST(RecordSorter, RangesOfSpilledAndMergedRunsHaveAllRecordsInOrder) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    std::mt19937_64 random(seed);
    const auto below = [&](std::uint64_t end) { return random() % end; };
    RecordSorter sorter({below(3) * 9'000, 100 + below(2'000), 1 + below(9), seed % 3 != 0});
    RecordSorter::Writer writers[] = {RecordSorter::Writer(sorter), RecordSorter::Writer(sorter)};
    Records expected;
    for (std::uint64_t i = 0; i < 500; ++i) {
      const auto& [key, order, payload] = expected.emplace_back(
          std::to_string(below(seed * seed)), i, std::string(i == 77 ? 40'000 : below(9), 'p'));
      ASSERT_TRUE(writers[below(2)].add({key, order, payload}).ok());
    }
    for (RecordSorter::Writer& writer : writers) ASSERT_TRUE(writer.flush().ok());
    ASSERT_TRUE(sorter.finish(go_on).ok());

    Records found;
    for (const RecordSorter::Range& range : sorter.split({}, 1 + below(30)))
      ASSERT_TRUE(sorter.scan(range, appender(found)).ok());

    std::ranges::sort(expected);
    ASSERT_TRUE(found == expected) << seed;
  }
}

TEST(RecordSorter, SeveralPassesThenAtMostTwoFilesAreInUse) {
  std::vector<std::weak_ptr<SpillFile>> files;
  const auto in_use = [&] {
    return std::ranges::count_if(files, [](const auto& file) { return !file.expired(); });
  };
  RecordSorter sorter({.buffer_bytes = 1'000, .page_records = 14}, [&] {
    EXPECT_LE(in_use(), 1);
    auto file = std::make_shared<SpillFile>();
    files.push_back(file);
    return file;
  });

  ASSERT_TRUE(sort_numbers(sorter).ok());

  EXPECT_GT(files.size(), 3U);
  EXPECT_LE(in_use(), 2);
}

TEST(RecordSorter, AnyByteOfAPageIsDamagedThenTheScanFails) {
  struct DamagedFile final : SpillFile {
    Result<std::string> read(std::uint64_t offset, std::size_t size_bytes) const override {
      BRAID_ASSIGN(std::string bytes, SpillFile::read(offset, size_bytes));
      if (position - offset < bytes.size()) bytes[position - offset] ^= 1;
      return bytes;
    }
    std::uint64_t position = 0;
  };
  const auto file = std::make_shared<DamagedFile>();
  RecordSorter sorter({.buffer_bytes = 1'000'000, .has_ranges = false},
                      [file] { return std::shared_ptr<SpillFile>(file); });
  ASSERT_TRUE(sort_numbers(sorter).ok());

  for (; file->position < 40; ++file->position) {
    Records found;
    const Status scanned = sorter.scan({}, appender(found));

    ASSERT_FALSE(scanned.ok());
    EXPECT_EQ(scanned.error().code(), ErrorCode::corrupt);
    EXPECT_TRUE(found.empty());
  }
}

}  // namespace
}  // namespace braid::env
