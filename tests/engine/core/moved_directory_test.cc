// SPDX-License-Identifier: Apache-2.0
// The directory of an open graph is moved away, removed, or another takes its name: nothing of the
// graph is written anywhere else, and no change is acknowledged that its name does not lead to.
#include <fstream>

#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;

/// Names and bytes of all files below.
std::map<std::string, std::string> files_below(const std::string& directory) {
  std::map<std::string, std::string> out;
  for (const auto& entry : fs::recursive_directory_iterator(directory)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream file(entry.path(), std::ios::binary);
    out[entry.path().lexically_relative(directory)] =
        std::string(std::istreambuf_iterator<char>(file), {});
  }
  return out;
}

/// What becomes of the name of a graph that was moved away.
struct Fate {
  const char* name;
  void (*apply)(const std::string& other, const std::string& path);
};

constexpr Fate kFates[] = {
    {"nothing is there", [](const std::string&, const std::string&) {}},
    {"another graph",
     [](const std::string& other, const std::string& path) { fs::rename(other, path); }},
    {"a link to another graph",
     [](const std::string& other, const std::string& path) {
       fs::create_directory_symlink(other, path);
     }},
};

class MovedDirectory : public testing::Test {
 protected:
  void SetUp() override {
    for (const std::string& path : {path_, other_}) {
      auto graph = Graph::init(path, kSchema);
      ASSERT_GOOD(graph);
      ASSERT_GOOD(graph->load(rows_of(item("first", 1))));
      ASSERT_GOOD(graph->close());
    }
  }
  void move_away(const Fate& fate) const {
    fs::rename(path_, moved_);
    fate.apply(other_, path_);
  }
  /// The other graph has what it had, and the one that was moved the first commit and these.
  void expect_apart(const std::map<std::string, std::string>& other, const Fate& fate,
                    std::uint64_t version) const {
    if (fs::exists(path_)) {
      EXPECT_TRUE(files_below(path_) == other) << fate.name;
    }
    const auto graph = Graph::open(moved_);
    ASSERT_GOOD(graph);
    EXPECT_EQ(findings_of(graph->verify()), "");
    EXPECT_EQ(graph->read()->version().value, version);
  }

  ScratchDirectory scratch_;
  const std::string path_ = scratch_.path("graph");
  const std::string moved_ = scratch_.path("moved");
  const std::string other_ = scratch_.path("other");
};

/// More rows than stand in a record.
std::string many_items() {
  std::string text;
  for (int i = 0; i < 5'000; ++i) text += item(fmt::format("n{}", i), i);
  return text;
}

TEST_F(MovedDirectory, BetweenTwoChangesThenTheSecondIsRefused) {
  for (const Fate& fate : kFates) {
    for (const std::string& rows : {item("second", 2), many_items()}) {
      SCOPED_TRACE(fmt::format("{}, {} bytes", fate.name, rows.size()));
      const auto other = files_below(other_);
      auto graph = Graph::open(path_);
      ASSERT_GOOD(graph);
      move_away(fate);

      EXPECT_EQ(code_of(graph->load(rows_of(rows))), ErrorCode::fenced);
      EXPECT_EQ(code_of(graph->create_branch("dev")), ErrorCode::fenced);
      EXPECT_EQ(count_of(*graph, "first"), 1);
      ASSERT_GOOD(graph->close());

      expect_apart(other, fate, 1);
      if (fs::is_symlink(path_)) fs::remove(path_);
      if (fs::exists(path_)) fs::rename(path_, other_);
      fs::rename(moved_, path_);
    }
  }
}

TEST_F(MovedDirectory, WhileALoadReadsItsRowsThenItIsRefused) {
  for (const Fate& fate : kFates) {
    const auto other = files_below(other_);
    auto graph = Graph::open(path_);
    ASSERT_GOOD(graph);
    std::vector<LoadSource> sources = rows_of(many_items());
    sources[0].read = [&, read = sources[0].read](char* out, std::size_t size) {
      if (!fs::exists(moved_)) move_away(fate);
      return read(out, size);
    };

    EXPECT_EQ(code_of(graph->load(std::move(sources))), ErrorCode::fenced) << fate.name;
    ASSERT_GOOD(graph->close());

    expect_apart(other, fate, 1);
    if (fs::is_symlink(path_)) fs::remove(path_);
    if (fs::exists(path_)) fs::rename(path_, other_);
    fs::rename(moved_, path_);
  }
}

// Also files that are made in between: of the state, and of a load that was refused.
TEST_F(MovedDirectory, BroughtBackThenItGoesOn) {
  auto graph = Graph::open(path_);
  ASSERT_GOOD(graph);
  for (int i = 0; i < 3; ++i) {
    move_away(kFates[1]);
    EXPECT_EQ(code_of(graph->load(rows_of(many_items()))), ErrorCode::fenced);
    fs::rename(path_, other_);
    fs::rename(moved_, path_);
    ASSERT_GOOD(graph->load(rows_of(item(fmt::format("s{}", i), i))));
  }
  ASSERT_GOOD(graph->load(rows_of(many_items())));
  EXPECT_EQ(findings_of(graph->verify()), "");
  ASSERT_GOOD(graph->close());
  EXPECT_EQ(Graph::open(path_)->read()->version().value, 5U);
}

TEST_F(MovedDirectory, RemovedThenNothingIsAcknowledged) {
  auto graph = Graph::open(path_);
  ASSERT_GOOD(graph);
  fs::remove_all(path_);
  EXPECT_EQ(code_of(graph->load(rows_of(item("second", 2)))), ErrorCode::fenced);
}

// Who only reads stays with what he has opened.
TEST_F(MovedDirectory, UnderAReaderThenItGoesOnReading) {
  {
    auto graph = Graph::open(path_);
    ASSERT_GOOD(graph);
    ASSERT_GOOD(graph->load(rows_of(many_items())));
    ASSERT_GOOD(graph->close());
  }
  OpenOptions reading;
  reading.read_only = true;
  const auto graph = Graph::open(path_, reading);
  ASSERT_GOOD(graph);
  move_away(kFates[1]);
  EXPECT_EQ(count_of(*graph, "n4321"), 4321);
  EXPECT_EQ(findings_of(graph->verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
