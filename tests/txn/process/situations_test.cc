// SPDX-License-Identifier: Apache-2.0
// Situations in which programs on other databases hung or crashed, by the numbers of the design's
// list; more of them are in tests/situations.
#include <gmock/gmock.h>

#include "process_support.h"
#include "support/tiers.h"

namespace braid::graph_test {
namespace {

using testing::HasSubstr;

constexpr std::uint64_t kBlockBytes = 4'096;

/// Overwrites a part of the file with zeros.
void blank(const std::string& path, std::uint64_t offset, std::size_t size) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(static_cast<std::streamoff>(offset));
  file << std::string(size, '\0');
}

// 22: a damaged segment of the log was told by a time-out of the client, after a minute.
TEST(Situation22, ADamagedLogIsNamedByEveryCommandWithItsPlaceAndARemedy) {
  const ScratchDirectory scratch;
  const std::string path = scratch.path("g");
  auto graph = Graph::init(path, kSchema);
  ASSERT_GOOD(graph);
  for (int i = 0; i < 5; ++i) {
    ASSERT_GOOD(graph->load(rows_of(item(fmt::format("n{}", i), i)), keyed(std::to_string(i))));
  }
  ASSERT_GOOD(graph->close());
  const std::string segment =
      std::filesystem::canonical(path).string() + "/log/00000000000000000001.seg";
  const std::string whole = contents_of(segment);
  for (const std::uint64_t offset : {std::uint64_t{0}, 3 * kBlockBytes}) {
    std::ofstream(segment, std::ios::binary) << whole;
    blank(segment, offset, 64);
    for (const Words& words :
         {Words{"log", path}, Words{"export", path}, Words{"verify", path},
          Words{"branch", "create", path, "b"}, Words{"load", path, "--data", "-"}}) {
      SCOPED_TRACE(fmt::format("{} with damage at {}", words[0], offset));
      Words all = {binary()};
      all.insert(all.end(), words.begin(), words.end());
      const Ran ran = run(all, scratch.path(), item("more", 1));
      const std::string& told = words[0] == "verify" ? ran.out : ran.err;
      EXPECT_EQ(ran.status, 6);
      EXPECT_THAT(told, HasSubstr("error[corrupt]: "));
      EXPECT_THAT(told, HasSubstr("  file: " + segment + "\n"));
      EXPECT_THAT(told, HasSubstr(fmt::format("  offset: {}\n", offset)));
      EXPECT_THAT(told, HasSubstr("hint: "));
    }
  }
  std::ofstream(segment, std::ios::binary) << whole;
  EXPECT_EQ(count_of(*Graph::open(path), "n4"), 4);
}

/// Two kinds of readers, in turn, beside a new graph's first commits, folds and cleanups.
void read_beside_writer() {
  constexpr int kWriters = 4;
  const ScratchDirectory scratch;
  const std::string path = scratch.path("g");
  const std::string notes = scratch.path("notes");
  std::filesystem::create_directory(scratch.path("reader"));
  ASSERT_GOOD(Graph::init(path, kSchema));
  Process writer(
      {from_environment("BRAID_COMMIT_LOOP"), path, notes, "r", std::to_string(kWriters)},
      scratch.path());
  const auto acknowledged = [&] {
    const std::string text = contents_of(notes);
    return std::count(text.begin(), text.end(), '!');
  };
  const Words count = {
      binary(),   "query", path, "-e", "query q() { match { $i: Item } return { count($i) as n } }",
      "--format", "csv"};
  const Words verify = {binary(), "verify", path};
  for (int i = 0; i < 3; ++i) {
    const auto before = acknowledged();
    ASSERT_TRUE(wait_until([&] { return acknowledged() > before + 20; })) << writer.err();
    const auto durable = acknowledged() - kWriters;  // all but the last group

    const Ran counted = run(count, scratch.path("reader"));
    ASSERT_EQ(counted.status, 0) << counted.err;
    ASSERT_EQ(counted.out.rfind("n\r\n", 0), 0U) << counted.out;
    EXPECT_GE(std::stoll(counted.out.substr(3)), durable);
    const Ran verified = run(verify, scratch.path("reader"));
    EXPECT_EQ(verified.status, 0) << verified.out << verified.err;
  }
  writer.kill();
  EXPECT_EQ(writer.err(), "");
}

// 26: a process that read beside an active writer crashed, or was told of a key that is there
// twice.
TEST(Situation26, ReadersBesideAnActiveWriterSeeWhatIsDurable) {
  // A graph that grows all the time would soon take long to verify.
  for (int graph = 0; graph < test_support::sized(1, 3) && !testing::Test::HasFailure(); ++graph)
    read_beside_writer();
}

}  // namespace
}  // namespace braid::graph_test
