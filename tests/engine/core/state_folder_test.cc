// SPDX-License-Identifier: Apache-2.0
// The state is derived: lost, damaged, too new or foreign, it is made again from the log or refused
// by type, and no answer is ever wrong because of it.
#include <fstream>
#include <sys/stat.h>

#include "support/flip.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;

constexpr int kCommits = 20;
constexpr int kItemsPerCommit = 10;

/// What the graph must answer.
using Expected = std::map<std::string, std::int64_t>;

/// Where the last block that is not empty begins.
std::uintmax_t last_block_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(file), {});
  return bytes.find_last_not_of('\0') / 4096 * 4096;
}

class StateFolder : public testing::Test {
 protected:
  /// A closed graph of some commits, some of which change what earlier ones made.
  void make(const std::string& path, int commits, int generation) {
    auto graph = Graph::init(path, kSchema);
    ASSERT_GOOD(graph);
    add_commits(*graph, 0, commits, generation);
    ASSERT_GOOD(graph->close());
  }
  static void add_commits(Graph& graph, int first, int count, int generation) {
    for (int number = first; number < first + count; ++number) {
      std::string text;
      for (const auto& [slug, value] : items_of(number, generation)) text += item(slug, value);
      ASSERT_GOOD(graph.load(rows_of(text),
                             keyed(fmt::format("k{}-{}", generation, number), LoadMode::kMerge)));
    }
  }
  static Expected items_of(int number, int generation) {
    Expected items;
    for (int i = 0; i < kItemsPerCommit; ++i) {
      items[fmt::format("s{}", number * kItemsPerCommit / 2 + i)] =
          generation * 1'000'000 + number * 1'000 + i;
    }
    return items;
  }
  static Expected expected_of(int commits, int generation) {
    Expected all;
    for (int number = 0; number < commits; ++number) {
      for (const auto& [slug, value] : items_of(number, generation)) all[slug] = value;
    }
    return all;
  }

  static void copy(const std::string& from, const std::string& to) {
    fs::remove_all(to);
    fs::copy(from, to, fs::copy_options::recursive);
  }
  static void replace_state(const std::string& graph, const std::string& by) {
    copy(by + "/state", graph + "/state");
  }

  /// True if everything was answered rightly; false if something was refused as corrupt. Anything
  /// else fails the test.
  static bool answers_rightly(const std::string& path, bool read_only, const Expected& expected) {
    OpenOptions options;
    options.read_only = read_only;
    auto graph = Graph::open(path, options);
    EXPECT_GOOD(graph);
    if (!graph) return false;
    bool is_right = true;
    const auto snapshot = graph->read();
    EXPECT_GOOD(snapshot);
    for (const auto& [slug, value] : expected) {
      const auto result = snapshot->query(kCountOf, {{"slug", slug}});
      if (result) {
        EXPECT_EQ(count_in(result), value) << slug;
      } else {
        EXPECT_EQ(result.error().code(), ErrorCode::corrupt) << text_of(result);
        is_right = false;
      }
    }
    const auto absent = snapshot->query(kCountOf, {{"slug", "nobody"}});
    if (absent) {
      EXPECT_TRUE(absent->rows.empty());
    } else {
      EXPECT_EQ(absent.error().code(), ErrorCode::corrupt);
      is_right = false;
    }
    const auto report = graph->verify();
    EXPECT_GOOD(report);
    if (!report->findings.empty()) {
      EXPECT_EQ(report->findings.front().code(), ErrorCode::corrupt) << findings_of(report);
      is_right = false;
    } else {
      EXPECT_EQ(report->rows, expected.size());
    }
    return is_right;
  }
  /// A reader and then a writer answer rightly, and the writer goes on.
  static void expect_sound(const std::string& path, const Expected& expected) {
    EXPECT_TRUE(answers_rightly(path, true, expected)) << "read only";
    EXPECT_TRUE(answers_rightly(path, false, expected)) << "for writing";
    auto graph = Graph::open(path);
    ASSERT_GOOD(graph);
    const auto receipt = graph->load(rows_of(item("more", 5)), keyed("more"));
    ASSERT_GOOD(receipt);
    EXPECT_EQ(count_of(*graph, "more"), 5);
    EXPECT_EQ(findings_of(graph->verify()), "");
    ASSERT_GOOD(graph->close());
  }

  ScratchDirectory scratch_;
};

TEST_F(StateFolder, DeletedThenMadeAgainFromTheLog) {  // R1
  const std::string path = scratch_.path("g");
  make(path, kCommits, 1);
  fs::remove_all(path + "/state");

  expect_sound(path, expected_of(kCommits, 1));

  EXPECT_TRUE(fs::exists(path + "/state"));
}

// L11: what would prove it in the log is the marker of the clean stop behind it.
TEST_F(StateFolder, ProvesTheLastCommitWhereTheLogsEndIsDamaged) {
  const std::string whole = scratch_.path("whole");
  make(whole, kCommits, 1);
  const std::string segment = "/log/00000000000000000001.seg";
  const std::uintmax_t marker = last_block_of(whole + segment);
  for (const std::size_t offset : {0U, 9U, 40U, 90U, 140U}) {
    const std::string path = scratch_.path("damaged" + std::to_string(offset));
    copy(whole, path);
    flip(path + segment, marker + offset);

    EXPECT_TRUE(answers_rightly(path, true, expected_of(kCommits, 1))) << offset;
    expect_sound(path, expected_of(kCommits, 1));
  }
}

/// A way to lose the end of a log. `older`: as the log was some commits before.
struct Loss {
  const char* name;
  void (*apply)(const std::string& log, const std::string& older);
};

constexpr const char* kSegment = "/00000000000000000001.seg";

constexpr Loss kLosses[] = {
    {"an older copy",
     [](const std::string& log, const std::string& older) {
       fs::remove_all(log);
       fs::copy(older, log, fs::copy_options::recursive);
     }},
    {"zeros at the end",
     [](const std::string& log, const std::string& older) {
       const std::uintmax_t size = fs::file_size(log + kSegment);
       fs::resize_file(log + kSegment, last_block_of(older + kSegment));
       fs::resize_file(log + kSegment, size);
     }},
};

TEST_F(StateFolder, AheadOfTheLogThenTheLossIsSaidUntilTheStateIsRemoved) {  // R3
  const std::string older = scratch_.path("older");
  const std::string whole = scratch_.path("whole");
  make(whole, kCommits, 1);
  copy(whole, older);
  auto graph = Graph::open(whole);
  ASSERT_GOOD(graph);
  add_commits(*graph, kCommits, 5, 1);
  ASSERT_GOOD(graph->close());

  for (const Loss& loss : kLosses) {
    SCOPED_TRACE(loss.name);
    const std::string path = scratch_.path("g");
    copy(whole, path);
    loss.apply(path + "/log", older + "/log");
    const std::uintmax_t end = last_block_of(path + "/log" + kSegment);
    for (const bool read_only : {true, false, true}) {
      OpenOptions options;
      options.read_only = read_only;
      const auto opened = Graph::open(path, options);
      ASSERT_EQ(code_of(opened), ErrorCode::corrupt);
      EXPECT_NE(opened.error().detail("remedy"), nullptr);
      EXPECT_EQ(last_block_of(path + "/log" + kSegment), end);  // nothing was written to it
    }
    const std::string mended = scratch_.path("mended");
    copy(path, mended);
    copy(whole + "/log", mended + "/log");
    expect_sound(mended, expected_of(kCommits + 5, 1));

    fs::remove_all(path + "/state");
    EXPECT_EQ(code_of(Graph::open(path)), ErrorCode::corrupt);
    fs::remove(path + "/LOG_END");
    // What proved the last commit to readers may be lost, too: a writer makes it durable again.
    ASSERT_GOOD(Graph::open(path));
    expect_sound(path, expected_of(kCommits, 1));
  }
}

TEST_F(StateFolder, ReadByASnapshotOfAClosedGraphThenLocked) {
  const std::string path = scratch_.path("g");
  make(path, kCommits, 1);
  auto graph = Graph::open(path);
  ASSERT_GOOD(graph);
  std::optional<Snapshot> snapshot = *graph->read();
  ASSERT_GOOD(graph->close());
  OpenOptions hasty;
  hasty.lock_wait_ms = 0;
  const auto refused = Graph::open(path, hasty);
  ASSERT_EQ(code_of(refused), ErrorCode::locked);
  EXPECT_EQ(*refused.error().detail("holder"), "a snapshot or a call that outlives close()");
  snapshot.reset();
  graph = Graph::open(path);
  EXPECT_GOOD(graph);
}

TEST_F(StateFolder, OfAnotherContinuationThenMadeAgain) {  // R1
  // The log reaches as far as the state, but with other records.
  const std::string one = scratch_.path("one");
  const std::string two = scratch_.path("two");
  make(one, kCommits, 1);
  copy(one, two);
  for (const auto& [path, count] : {std::pair(one, 5), std::pair(two, 9)}) {
    auto graph = Graph::open(path);
    ASSERT_GOOD(graph);
    add_commits(*graph, kCommits, count, path == one ? 1 : 2);
    ASSERT_GOOD(graph->close());
  }
  replace_state(two, one);

  Expected expected = expected_of(kCommits, 1);
  for (int number = kCommits; number < kCommits + 9; ++number) {
    for (const auto& [slug, value] : items_of(number, 2)) expected[slug] = value;
  }
  expect_sound(two, expected);
}

TEST_F(StateFolder, BehindTheLogThenCompleted) {
  const std::string path = scratch_.path("g");
  const std::string older = scratch_.path("older");
  make(path, kCommits, 1);
  copy(path, older);
  auto graph = Graph::open(path);
  ASSERT_GOOD(graph);
  add_commits(*graph, kCommits, 5, 1);
  ASSERT_GOOD(graph->close());
  replace_state(path, older);

  expect_sound(path, expected_of(kCommits + 5, 1));
}

TEST_F(StateFolder, OfAnotherGraphThenMadeAgain) {  // R1
  const std::string path = scratch_.path("g");
  const std::string other = scratch_.path("other");
  make(path, kCommits, 1);
  make(other, kCommits, 2);
  replace_state(path, other);

  expect_sound(path, expected_of(kCommits, 1));
}

TEST_F(StateFolder, EmptyOrFullOfOtherThingsThenMadeAgain) {  // R1
  const std::string path = scratch_.path("g");
  make(path, kCommits, 1);
  fs::remove_all(path + "/state");
  fs::create_directory(path + "/state");
  expect_sound(path, expected_of(kCommits, 1));
}

/// Damages one file in place.
struct Damage {
  const char* name;
  void (*apply)(const std::string& file);
};

constexpr Damage kDamages[] = {
    {"deleted", [](const std::string& file) { fs::remove(file); }},
    {"emptied", [](const std::string& file) { fs::resize_file(file, 0); }},
    {"cut in half",
     [](const std::string& file) { fs::resize_file(file, fs::file_size(file) / 2); }},
    {"cut by a byte",
     [](const std::string& file) { fs::resize_file(file, fs::file_size(file) - 1); }},
    {"first bit flipped", [](const std::string& file) { flip(file, 0); }},
    {"middle bit flipped", [](const std::string& file) { flip(file, fs::file_size(file) / 2); }},
    {"last bit flipped", [](const std::string& file) { flip(file, fs::file_size(file) - 1); }},
};

TEST_F(StateFolder, AnyFileDamagedThenMadeAgainOrRefusedAndNeverWrong) {  // R1
  const std::string pristine = scratch_.path("pristine");
  const std::string path = scratch_.path("g");
  make(pristine, kCommits, 1);
  const Expected expected = expected_of(kCommits, 1);
  std::vector<std::string> names;
  for (const auto& entry : fs::directory_iterator(pristine + "/state")) {
    names.push_back(entry.path().filename());
  }
  ASSERT_GE(names.size(), 3U);

  int sound = 0;
  for (const std::string& name : names) {
    for (const Damage& damage : kDamages) {
      SCOPED_TRACE(name + " " + damage.name);
      copy(pristine, path);
      const std::string file = path + "/state/" + name;
      if (fs::file_size(file) == 0 && std::string_view(damage.name) != "deleted") continue;
      damage.apply(file);
      // When a reader and a writer meet the damage, then each answers rightly or refuses.
      answers_rightly(path, true, expected);
      if (answers_rightly(path, false, expected)) {
        sound += 1;
      } else {
        fs::remove_all(path + "/state");  // the remedy that the finding names
      }
      expect_sound(path, expected);
    }
  }
  EXPECT_GT(sound, 0);
}

/// Puts something else in a file's place.
constexpr Damage kOtherThings[] = {
    {"a directory", [](const std::string& file) { fs::create_directories(file + "/more"); }},
    {"a file", [](const std::string& file) { std::ofstream(file) << "nothing"; }},
    {"a pipe", [](const std::string& file) { ASSERT_EQ(mkfifo(file.c_str(), 0600), 0); }},
    {"a link to nowhere", [](const std::string& file) { fs::create_symlink("nowhere", file); }},
    {"a link to itself", [](const std::string& file) { fs::create_symlink(file, file); }},
};

TEST_F(StateFolder, OtherThingsInTheirPlacesThenMadeAgain) {  // S15
  const std::string pristine = scratch_.path("pristine");
  const std::string path = scratch_.path("g");
  make(pristine, 2, 1);
  std::vector<std::string> places = {""};  // the folder itself
  for (const auto& entry : fs::directory_iterator(pristine + "/state")) {
    places.push_back("/" + entry.path().filename().string());
  }
  for (const std::string& place : places) {
    for (const Damage& other : kOtherThings) {
      SCOPED_TRACE(other.name + (" in place of state" + place));
      copy(pristine, path);
      fs::remove_all(path + "/state" + place);
      other.apply(path + "/state" + place);
      expect_sound(path, expected_of(2, 1));
    }
  }
}

TEST_F(StateFolder, AFileWithANumberBeyondReasonThenMadeAgain) {  // S15
  const std::string pristine = scratch_.path("pristine");
  const std::string path = scratch_.path("g");
  make(pristine, 2, 1);
  for (const char* const name :
       {"18446744073709551615.log", "4611686018427387904.log", "4611686018427387904.sst",
        "4611686018427387904.ldb", "4611686018427387904.blob", "MANIFEST-4611686018427387904",
        "OPTIONS-4611686018427387904", "METADB-4611686018427387904"}) {
    SCOPED_TRACE(name);
    copy(pristine, path);
    std::ofstream(path + "/state/" + name).close();

    expect_sound(path, expected_of(2, 1));

    EXPECT_FALSE(fs::exists(path + "/state/" + name));
  }
}

TEST_F(StateFolder, NamesThatMeanNothingToRocksDbThenKept) {
  const std::string path = scratch_.path("g");
  make(path, 2, 1);
  const std::vector<std::string> names = {"notes.log", "._000004.log", ".log", "4.log.txt"};
  for (const std::string& name : names) std::ofstream(path + "/state/" + name) << "nothing";

  expect_sound(path, expected_of(2, 1));

  for (const std::string& name : names) EXPECT_TRUE(fs::exists(path + "/state/" + name)) << name;
}

// S15. A record of RocksDB's own log, with its sum: it deletes the range of all idempotency keys.
TEST_F(StateFolder, AWriteAheadFileThenNotReplayed) {
  using std::string_view_literals::operator""sv;
  const std::string path = scratch_.path("g");
  make(path, 2, 1);
  std::ofstream(path + "/state/000999.log", std::ios::binary)
      << "\xf6\x37\x57\x29\x11\0\x01\x40\x42\x0f\0\0\0\0\0\x01\0\0\0\x0f\x01i\x01j"sv;

  auto graph = Graph::open(path);
  ASSERT_GOOD(graph);
  add_commits(*graph, 0, 2, 1);

  const auto report = graph->verify();
  EXPECT_EQ(findings_of(report), "");
  EXPECT_EQ(report->records, 3U);
}

TEST_F(StateFolder, OtherThingsInPlaceOfItsNeighboursThenNamedWithARemedy) {
  const std::string path = scratch_.path("g");
  for (const std::string place : {"/names", "/objects", "/checkpoints"}) {
    SCOPED_TRACE(place);
    fs::remove_all(path);
    make(path, 2, 1);
    fs::remove_all(path + place);
    std::ofstream(path + place) << "nothing";
    auto graph = Graph::open(path);
    ASSERT_GOOD(graph);
    const auto write_everywhere = [&]() -> Status {
      BRAID_TRY(graph->load(rows_of(item("more", 5)), keyed("more")));
      BRAID_TRY(graph->optimize({.checkpoint = true}));
      return Unit{};
    };

    const Status refused = write_everywhere();

    ASSERT_EQ(code_of(refused), ErrorCode::corrupt) << text_of(refused);
    EXPECT_TRUE(refused.error().detail("path")->ends_with(place));
    fs::remove(path + place);
    EXPECT_GOOD(write_everywhere());
  }
}

// A damaged FORMAT may say that init was interrupted; init then starts over what an init left,
// which has no state.
TEST_F(StateFolder, AStampThatLostItsReadinessThenInitRemovesNothing) {  // D1
  const std::string path = scratch_.path("g");
  ASSERT_NO_FATAL_FAILURE(make(path, 2, 1));
  std::ifstream format(path + "/FORMAT");
  const std::string stamp(std::istreambuf_iterator<char>(format), {});
  const std::string segment = path + "/log/00000000000000000001.seg";
  const auto stamp_with = [&](const std::string& state) {
    std::string text = stamp;
    text.replace(text.find("ready"), 5, state);
    std::ofstream(path + "/FORMAT") << text;
  };
  for (const bool log_is_damaged : {false, true}) {
    SCOPED_TRACE(log_is_damaged);
    stamp_with("initialising");
    if (log_is_damaged) flip(segment, 8);
    EXPECT_EQ(code_of(Graph::init(path, kSchema)), ErrorCode::already_exists);
    if (log_is_damaged) flip(segment, 8);
  }
  stamp_with("ready");
  expect_sound(path, expected_of(2, 1));
}

}  // namespace
}  // namespace braid::graph_test
