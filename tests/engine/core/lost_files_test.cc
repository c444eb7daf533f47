// SPDX-License-Identifier: Apache-2.0
// Published files that are missing or cut short: the list of recoveries names them, and who wrote
// them. Files that others, or other things, have taken the place of: nobody believes them.
#include <sys/stat.h>

#include "base/env/file_system.h"
#include "engine/statements/query_run.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

class LostFiles : public testing::Test {
 protected:
  void SetUp() override {
    engine::CoreOptions options = manual_options();
    options.inline_budget.rows_max = 3;
    auto made = engine::GraphCore::init(machine_.env, kPath, kSchema, {}, options);
    ASSERT_GOOD(made);
    core_ = *std::move(made);
  }
  /// Sorted.
  std::vector<std::string> fragments() {
    std::vector<std::string> out;
    const std::string root = env::join(kPath, "objects/fragments");
    const std::vector<std::string> shards = *machine_.files.list(root);
    for (const std::string& shard : shards) {
      const std::vector<std::string> names = *machine_.files.list(env::join(root, shard));
      for (const std::string& name : names) out.push_back(env::join(env::join(root, shard), name));
    }
    std::sort(out.begin(), out.end());
    return out;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(LostFiles, OfAStagedWriteAreListedAsItsViolations) {
  const std::string rows = item("a", 1) + item("b", 1) + item("c", 1) + link("a", "b");
  const auto receipt = handle_of(*core_).load(rows_of(rows), keyed("k"));
  ASSERT_GOOD(receipt);
  EXPECT_EQ(handle_of(*core_).recoveries()->size(), 0U);
  const std::vector<std::string> lost = fragments();
  ASSERT_EQ(lost.size(), 2U);
  ASSERT_GOOD(machine_.files.remove(lost[0]));
  ASSERT_GOOD((*machine_.files.open(lost[1], env::OpenMode::kReadWrite))->truncate(100));

  const auto all = handle_of(*core_).recoveries();
  ASSERT_GOOD(all);
  ASSERT_EQ(all->size(), 2U);
  for (std::size_t i = 0; i < 2; ++i) {
    const RecoveryInfo& info = (*all)[i];
    EXPECT_EQ(info.file, lost[i]);
    EXPECT_EQ(info.state, "violation");
    EXPECT_EQ(info.reason, "corrupt");
    EXPECT_EQ(info.outcome, RecoveryInfo::Outcome::kPublished);
    EXPECT_EQ(info.commit, receipt->commit);
    EXPECT_EQ(info.key, "k");
    EXPECT_NE(lost[i].find(info.operation.to_string()), std::string::npos);
  }
}

TEST_F(LostFiles, OfAFoldHaveNoAuthor) {
  ASSERT_GOOD(handle_of(*core_).load(rows_of(item("a", 1)), keyed("k")));
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  const std::vector<std::string> lost = fragments();
  ASSERT_EQ(lost.size(), 1U);
  ASSERT_GOOD(machine_.files.remove(lost[0]));

  const auto all = handle_of(*core_).recoveries();
  ASSERT_GOOD(all);
  ASSERT_EQ(all->size(), 1U);
  EXPECT_EQ(all->front().file, lost[0]);
  EXPECT_EQ(all->front().state, "violation");
  EXPECT_EQ(all->front().surface, "optimize");
  EXPECT_EQ(all->front().commit, std::nullopt);
}

// Two graphs with as many rows of the same size, each without another one of them.
class ExchangedFiles : public testing::Test {
 protected:
  static constexpr int kItems = 40;

  std::shared_ptr<engine::GraphCore> open(const std::string& path) {
    auto opened = engine::GraphCore::open(machine_.env, path, manual_options());
    EXPECT_GOOD(opened);
    return opened ? *std::move(opened) : nullptr;
  }
  /// `mark`: begins the slugs.
  void make(const std::string& path, const std::string& mark, const std::string& deleted) {
    ASSERT_GOOD(engine::GraphCore::init(machine_.env, path, kSchema, {}, manual_options()));
    const auto core = open(path);
    std::string rows;
    for (int i = 0; i < kItems; ++i) rows += item(fmt::format("{}{}", mark, 10 + i), i);
    ASSERT_GOOD(handle_of(*core).load(rows_of(rows), keyed("k")));
    ASSERT_GOOD(handle_of(*core).mutate(
        "query q() { delete Item where slug = \"" + deleted + "\" }", {}, {}));
    ASSERT_GOOD(handle_of(*core).optimize({}));
    ASSERT_GOOD(core->close());
  }
  /// The only one below the directory.
  std::string file_in(const std::string& directory) {
    const std::string shard = env::join(directory, machine_.files.list(directory)->front());
    return env::join(shard, machine_.files.list(shard)->front());
  }
  void expect_whole(const std::string& path, const std::string& mark, const std::string& deleted) {
    const auto core = open(path);
    for (int i = 0; i < kItems; ++i) {
      const std::string slug = fmt::format("{}{}", mark, 10 + i);
      EXPECT_EQ(count_of(*core, slug), slug == deleted ? std::nullopt : std::optional(i)) << slug;
    }
    EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
  }

  SimMachine machine_;
};

TEST_F(ExchangedFiles, DeletionVectorIsNotBelievedAndNothingIsRemovedForIt) {  // T10, G7
  make("/a", "a", "a17");
  make("/b", "b", "b18");
  const std::string mine = file_in("/a/objects/deletes");
  const std::string right = *env::read_file(machine_.files, mine, 1 << 20);
  const std::string wrong = *env::read_file(machine_.files, file_in("/b/objects/deletes"), 1 << 20);
  ASSERT_EQ(right.size(), wrong.size());
  ASSERT_NE(right, wrong);
  ASSERT_GOOD(env::replace_file(machine_.files, mine, wrong));
  {
    const auto core = open("/a");
    const auto answer =
        engine::query_snapshot(**core->snapshot("main"), kCountOf, {{"slug", "a18"}});
    ASSERT_EQ(code_of(answer), ErrorCode::corrupt);
    EXPECT_EQ(*answer.error().detail("file"), mine);
    EXPECT_EQ(code_of(handle_of(*core).optimize({.compact_all = true})), ErrorCode::corrupt);
    CleanupOptions options;
    options.keep_commits = 1;
    EXPECT_EQ(code_of(handle_of(*core).cleanup(options)), ErrorCode::corrupt);
  }
  ASSERT_GOOD(env::replace_file(machine_.files, mine, right));
  expect_whole("/a", "a", "a17");
}

namespace fs = std::filesystem;

TEST(ReplacedFiles, ByDirectoriesAndPipesAreDamageOrMadeAgain) {
  const ScratchDirectory scratch;
  const std::string pristine = scratch.path("pristine");
  const std::string path = scratch.path("g");
  {
    auto made = Graph::init(pristine, kSchema);
    ASSERT_GOOD(made);
    std::string rows;
    for (int i = 0; i < 5'000; ++i) rows += item(fmt::format("s{}", i), i);
    ASSERT_GOOD(made->load(rows_of(rows + link("s1", "s2")), keyed("k")));
    ASSERT_GOOD(made->close());
  }
  // The writer makes this file in the background, and may have closed before that.
  ASSERT_GOOD(env::replace_file(env::real_env().files, pristine + "/log/reserve.seg", ""));
  int damaged = 0;
  for (const auto& entry : fs::recursive_directory_iterator(pristine)) {
    const std::string name = fs::relative(entry.path(), pristine);
    if (entry.is_directory() || name == "LOCK" || name.starts_with("state")) continue;
    for (const bool is_pipe : {false, true}) {
      SCOPED_TRACE(name + (is_pipe ? ": a pipe" : ": a directory"));
      fs::remove_all(path);
      fs::copy(pristine, path, fs::copy_options::recursive);
      const std::string file = path + "/" + name;
      fs::remove(file);
      if (is_pipe) {
        ASSERT_EQ(mkfifo(file.c_str(), 0600), 0);
      } else {
        fs::create_directory(file);
      }
      for (const bool read_only : {true, false}) {
        OpenOptions options;
        options.read_only = read_only;
        const auto graph = Graph::open(path, options);
        const auto snapshot = graph ? graph->read() : Result<Snapshot>(graph.error());
        const auto answer = snapshot ? snapshot->query(kCountOf, {{"slug", "s1"}})
                                     : Result<QueryResult>(snapshot.error());
        if (answer) {
          EXPECT_EQ(count_in(answer), 1);
        } else {
          damaged += 1;
          EXPECT_EQ(answer.error().code(), ErrorCode::corrupt) << text_of(answer);
        }
      }
    }
  }
  EXPECT_GE(damaged, 8);  // the stamp and the log, at least
}

}  // namespace
}  // namespace braid::graph_test
