// SPDX-License-Identifier: Apache-2.0
#include "formats/input/text_rows.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/env/real.h"
#include "base/env/seeded_random.h"
#include "support/load_fixture.h"

namespace braid::load {
namespace {

constexpr RowLimit kManyRows{1'000'000, 0};

/// Each row and its place, or the error: as one reader sees the whole text.
std::string as_one_reader(std::string_view text) {
  JsonlReader reader(test_schema(), source_of(text), {.file = "f"});
  std::string out;
  LoadRow row;
  for (;;) {
    const auto more = reader.next(row);
    if (!more) return to_string(more.error());
    if (!*more) return out;
    out += fmt::format("{}:{} {} {} {} {} {}\n", row.line, row.byte, row.type().name,
                       row.type().is_keyed() ? "" : row.id.value_or(""), row.from, row.to,
                       row.assigned.size());
  }
}

std::string in_segments(const std::vector<std::string>& segments, const env::Crew& crew,
                        std::size_t window) {
  const auto blocks = read_all_blocks(test_schema(), segments, kManyRows, crew, window);
  if (!blocks) return to_string(blocks.error());
  std::string out;
  for (const RowBlock& block : *blocks) {
    for (std::size_t i = 0; i < block.rows.size(); ++i) {
      table::RowWrite row;
      block.rows.read(i, row);
      const RowPlace place = block.place_of(i);
      out += fmt::format("{}:{} {} {} {} {} {}\n", place.line, place.byte, row.type->name,
                         row.id.value_or(""), row.src, row.dst, row.assigned.size());
    }
  }
  return out;
}

/// Cut behind some of its lines.
std::vector<std::string> cut(std::string_view text, env::SeededRandom& random) {
  std::vector<std::string> out;
  while (!text.empty()) {
    std::size_t size = 0;
    do {
      const std::size_t end = text.find('\n', size);
      size = end == std::string_view::npos ? text.size() : end + 1;
    } while (size < text.size() && random.u64() % 3 != 0);
    out.emplace_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  return out;
}

std::string random_text(env::SeededRandom& random) {
  const std::vector<std::string> pieces = {
      "{\"type\":\"Person\",\"data\":{\"name\":\"p\"}}\n",
      "{\"type\":\"Loose\"}\r\n",
      "\n",
      "  \r\n",
      "{\"edge\":\"Knows\",\"from\":\"p\",\"to\":\"q\",\"data\":{\"id\":\"k\"}}\n",
      "{\"type\":\"Thing\",\n \"data\":\n  {\"text\":\"{\",\n\"i32s\":[1,\n2]}\n}\n",
      "{\"type\":\"Thing\"} {\"type\":\"Loose\"}\n",
  };
  const std::vector<std::string> faults = {"{\"type\":\"Nobody\"}\n",
                                           "}\n",
                                           "{\"type\":\"Person\",\n",
                                           "\xFF\n",
                                           "\xEF\xBB\xBF\n",
                                           "[1]\n",
                                           "{\"type\":\"Strict\",\"data\":{\"must\":\n3}}\n"};
  std::string text = random.u64() % 4 == 0 ? "\xEF\xBB\xBF" : "";
  const std::uint64_t count = random.u64() % 20;
  for (std::uint64_t i = 0; i < count; ++i) {
    text += pieces[random.u64() % pieces.size()];
    if (random.u64() % 25 == 0) text += faults[random.u64() % faults.size()];
  }
  if (random.u64() % 3 == 0 && text.ends_with('\n')) text.pop_back();
  return text;
}

// J7
TEST(TextRows, AreThoseOfOneReaderWhateverTheSegmentsAndTheThreads) {
  env::SeededRandom random(7);
  const env::Crew crew(env::thread_workers(), 3);
  int refused = 0;
  for (int i = 0; i < 600; ++i) {
    const std::string text = random_text(random);
    const std::string expected = as_one_reader(text);
    const std::vector<std::string> segments = cut(text, random);
    for (const std::size_t window : {1U, 2U, 5U, 100U}) {
      ASSERT_EQ(in_segments(segments, env::Crew(), window), expected) << text;
    }
    if (i % 10 == 0) {
      ASSERT_EQ(in_segments(segments, crew, 4), expected) << text;
    }
    if (expected.find(" Thing ") == std::string::npos) ++refused;
  }
  EXPECT_GT(refused, 50);
}

// J7
TEST(TextRows, OfManySegmentsTheFirstFaultIsTold) {
  std::vector<std::string> segments(200, "{\"type\":\"Person\",\"data\":{\"name\":\"p\"}}\n");
  segments[170] = "{\"type\":\"Person\",\"data\":{\"name\":1}}\n";
  segments[30] = "{\"type\":\"Person\",\"data\":{\"name\":22}}\n";
  const auto rows =
      read_all_blocks(test_schema(), segments, kManyRows, env::Crew(env::thread_workers(), 3), 64);

  ASSERT_FALSE(rows.ok());
  EXPECT_EQ(*rows.error().detail("line"), "31");
  EXPECT_EQ(*rows.error().detail("value"), "22");
}

TEST(TextRows, MoreThanTheLimitAreRefusedAtTheFirstTooMany) {
  const std::vector<std::string> segments(5, "{\"type\":\"Loose\"}\n{\"type\":\"Loose\"}\n");
  for (const std::size_t window : {1U, 3U, 10U}) {
    EXPECT_TRUE(read_all_blocks(test_schema(), segments, {15, 5}, env::Crew(), window).ok());
    const auto rows = read_all_blocks(test_schema(), segments, {12, 5}, env::Crew(), window);

    ASSERT_FALSE(rows.ok());
    EXPECT_EQ(rows.error().code(), ErrorCode::resource_limit);
    EXPECT_EQ(*rows.error().detail("line"), "8");
    EXPECT_EQ(*rows.error().detail("limit"), "12");
  }
}

TEST(TextRows, OfARecordThatIsTooLargeNoMoreIsReadThanItMayHave) {
  for (const std::size_t threads : {1U, 3U}) {
    std::size_t given = 0;
    const SegmentSource endless = [&given]() -> Result<std::optional<std::string>> {
      return std::optional(++given == 1 ? "{\"type\":\"" + std::string(91, 'a')
                                        : std::string(100, 'a'));
    };
    TextReader reader(test_schema(), {"f", endless, 1'000}, kManyRows,
                      env::Crew(env::thread_workers(), threads), 64);
    const auto rows = reader.next();
    ASSERT_FALSE(rows.ok());
    EXPECT_EQ(rows.error().code(), ErrorCode::resource_limit);
    EXPECT_NE(rows.error().detail("remedy"), nullptr);
    EXPECT_LT(given, 30U);
  }
}

// What comes is read beside the parsing of what has come, and is told after it.
TEST(TextRows, RowsBeforeAnErrorOfTheSourceAreGiven) {
  const std::string good = "{\"type\":\"Loose\"}\n";
  for (const std::size_t count : {0U, 1U, 2U, 3U, 7U}) {
    for (const bool has_fault : {false, true}) {
      std::size_t at = 0;
      const auto next = [&]() -> Result<std::optional<std::string>> {
        if (at++ == count) return Error(ErrorCode::io_error, "the disk is gone");
        return std::optional(has_fault && at == 1 ? "\n{\"type\":1}\n" : good);
      };
      TextReader reader(test_schema(), {"f", next}, kManyRows, env::Crew(), 2);
      std::size_t rows = 0;
      for (;;) {
        const auto blocks = reader.next();
        if (!blocks) {
          const bool is_of_rows = has_fault && count > 0;
          EXPECT_EQ(blocks.error().code(),
                    is_of_rows ? ErrorCode::type_error : ErrorCode::io_error);
          break;
        }
        ASSERT_FALSE(blocks->empty());
        for (const RowBlock& block : *blocks) rows += block.rows.size();
      }
      if (!has_fault) {
        EXPECT_EQ(rows, count);
      }
    }
  }
}

// A commit of a few rows is a load, too: starting a thread, or asking the system how many there may
// be, would cost more than all else.
TEST(TextRows, SmallTextAsksNothingOfTheCrew) {
  class Counting final : public env::Workers {
   public:
    std::unique_ptr<env::Job> start(std::string_view name, env::Step step) override {
      ++started;
      return env::thread_workers().start(name, std::move(step));
    }
    std::size_t parallelism() const override {
      ++asked;
      return 2;
    }
    std::size_t started = 0;
    mutable std::size_t asked = 0;
  };
  const std::string row = "{\"type\":\"Loose\"}\n";
  Counting workers;
  EXPECT_TRUE(read_all_blocks(test_schema(), {row}, kManyRows, env::Crew(workers, 0), 4).ok());
  EXPECT_EQ(workers.started, 0U);
  EXPECT_EQ(workers.asked, 0U);
  const std::vector<std::string> many(20, row);
  EXPECT_TRUE(read_all_blocks(test_schema(), many, kManyRows, env::Crew(workers, 0), 4).ok());
  EXPECT_GT(workers.started, 0U);
  EXPECT_GT(workers.asked, 0U);
}

// J7: also where a source has no line ends to cut at.
TEST(TextRows, SegmentsMayEndWithinALine) {
  std::string text;
  for (int i = 0; i < 40; ++i) {
    text += fmt::format("{{\"type\":\"Person\",\"data\":{{\"name\":\"p{}\"}}}}{}", i,
                        i % 7 == 0 ? "\n" : " ");
  }
  for (const std::string& whole : {text, text + "{\"type\":\"Person\",\"data\":{\"name\":1}}"}) {
    for (const std::size_t size : {1U, 7U, 40U, 100U, 5'000U}) {
      std::vector<std::string> segments;
      for (std::size_t at = 0; at < whole.size(); at += size) {
        segments.push_back(whole.substr(at, size));
      }
      for (const std::size_t window : {1U, 4U}) {
        EXPECT_EQ(in_segments(segments, env::Crew(), window), as_one_reader(whole)) << size;
      }
    }
  }
}

// Only the very first bytes of a text may be a byte order mark, and segments are not texts.
TEST(TextRows, ByteOrderMarkWithinTheTextIsAnError) {
  const std::string row = "{\"type\":\"Loose\"}\n";
  EXPECT_TRUE(read_all_blocks(test_schema(), {"\xEF\xBB\xBF" + row, row}, kManyRows, {}, 4).ok());
  const auto rows = read_all_blocks(test_schema(), {row, "\xEF\xBB\xBF" + row}, kManyRows, {}, 4);
  ASSERT_FALSE(rows.ok());
  EXPECT_EQ(*rows.error().detail("line"), "2");
}

TEST(TextRows, OfNoTextThereAreNone) {
  const auto rows = read_all_blocks(test_schema(), {}, kManyRows, env::Crew(), 4);
  ASSERT_TRUE(rows.ok());
  EXPECT_TRUE(rows->empty());
}

}  // namespace
}  // namespace braid::load
