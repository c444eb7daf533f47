// SPDX-License-Identifier: Apache-2.0
// A full disk under a graph that stays open: refused by type, reads go on, and writes resume by
// themselves when there is room. Needs a tmpfs of its own, so root; skipped where mount refuses.
#include <set>
#include <sys/mount.h>

#include "process_support.h"
#include "support/tiers.h"

namespace braid::graph_test {
namespace {

/// A small file system of its own; unmounted by the destructor.
class SmallDisk {
 public:
  explicit SmallDisk(const std::string& path, const char* size = "size=24m") : path_(path) {
    std::filesystem::create_directory(path_);
    is_mounted_ = ::mount("tmpfs", path_.c_str(), "tmpfs", 0, size) == 0;
    error_ = is_mounted_ ? 0 : errno;
  }
  ~SmallDisk() {
    if (!is_mounted_) return;
    EXPECT_EQ(::umount2(path_.c_str(), MNT_DETACH), 0);
  }
  SmallDisk(const SmallDisk&) = delete;
  SmallDisk& operator=(const SmallDisk&) = delete;

  bool is_mounted() const { return is_mounted_; }
  std::string why_not() const { return std::generic_category().message(error_); }
  std::string path(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_;
  bool is_mounted_ = false;
  int error_ = 0;
};

/// Takes all room that is left.
void fill(const std::string& path) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  ASSERT_GE(file, 0);
  const std::string page(4096, 'x');
  while (::write(file, page.data(), page.size()) > 0) {
  }
  ::close(file);
}

class FullDisk : public testing::Test {
 protected:
  void SetUp() override {
    disk_.emplace(scratch_.path("disk"));
    if (!disk_->is_mounted()) GTEST_SKIP() << "no tmpfs for the test: " << disk_->why_not();
    auto made = Graph::init(disk_->path("g"), kSchema);
    ASSERT_GOOD(made);
    graph_.emplace(*std::move(made));
  }
  void TearDown() override { graph_.reset(); }

  /// Rows of about 100 KB, so that the log fills soon what little room there is.
  Result<Receipt> commit(int number) {
    std::string text;
    for (int i = 0; i < 100; ++i) {
      text += fmt::format(R"({{"type":"Item","data":{{"slug":"n{}-{}","count":{},"note":"{}"}}}})"
                          "\n",
                          number, i, number, std::string(1'000, 'n'));
    }
    return graph_->load(rows_of(std::move(text)), keyed(fmt::format("k{}", number)));
  }
  /// Commits until the disk says no; returns the number that it refused.
  int commit_until_full() {
    for (int number = next_;; ++number) {
      const auto receipt = commit(number);
      if (receipt) {
        committed_.insert(number);
        continue;
      }
      EXPECT_EQ(receipt.error().code(), ErrorCode::no_space) << text_of(receipt);
      EXPECT_LT(number, 1'000);
      next_ = number + 1;
      return number;
    }
  }
  void expect_reads() const {
    for (const int number : committed_) {
      EXPECT_EQ(count_of(*graph_, fmt::format("n{}-7", number)), number);
    }
    const auto commits = graph_->log();
    ASSERT_GOOD(commits);
    EXPECT_EQ(commits->size(), committed_.size());
  }

  ScratchDirectory scratch_;
  std::optional<SmallDisk> disk_;
  std::optional<Graph> graph_;
  std::set<int> committed_;
  int next_ = 0;
};

TEST_F(FullDisk, CommitsAreRefusedReadsGoOnAndWritesResumeByThemselves) {
  ASSERT_GOOD(commit(next_));
  committed_.insert(next_++);
  for (int round = 0; round < 3; ++round) {
    SCOPED_TRACE(round);
    // When another owner of the disk takes all the room,
    fill(disk_->path("ballast"));
    int refused = commit_until_full();
    // (What the log had begun to write for later is given back, and may do for another one.)
    while (commit(refused)) {
      committed_.insert(refused);
      refused = commit_until_full();
    }
    // then commits are refused, again and again, and everything committed can be read,
    EXPECT_EQ(code_of(commit(refused)), ErrorCode::no_space);
    expect_reads();
    EXPECT_EQ(count_of(*graph_, fmt::format("n{}-7", refused)), std::nullopt);
    // and when there is room again, the same handle takes the refused commit.
    std::filesystem::remove(disk_->path("ballast"));
    const auto receipt = commit(refused);
    ASSERT_GOOD(receipt);
    EXPECT_FALSE(receipt->replayed);
    committed_.insert(refused);
    expect_reads();
  }
  EXPECT_EQ(findings_of(graph_->verify()), "");
  ASSERT_GOOD(graph_->close());
}

TEST_F(FullDisk, CleanupMakesRoomAtTheFirstCall) {
  // The same rows again and again, so that most of what is there is history.
  std::string text;
  for (int i = 0; i < 5'000; ++i) text += item(fmt::format("n{}", i), i);
  for (int i = 0; i < 20; ++i) {
    text.replace(text.find("\"count\":") + 8, 1, std::to_string(i % 10));
    ASSERT_GOOD(graph_->load(rows_of(text), keyed(fmt::format("h{}", i), LoadMode::kOverwrite)));
  }
  ASSERT_GOOD(graph_->optimize({.compact_all = true}));
  ASSERT_GOOD(graph_->load(rows_of(item("more", 1)), keyed("last")));
  for (const bool reopens : {false, true}) {
    fill(disk_->path("ballast"));
    committed_.clear();
    commit_until_full();
    if (reopens) {
      static_cast<void>(graph_->close().ok());
      graph_.reset();
      auto again = Graph::open(disk_->path("g"));
      ASSERT_GOOD(again);
      graph_.emplace(*std::move(again));
    }
    CleanupOptions options;
    options.keep_commits = 1;
    const auto cleaned = graph_->cleanup(options);
    ASSERT_GOOD(cleaned);
    EXPECT_GT(cleaned->files_removed, 0U);
    std::filesystem::remove(disk_->path("ballast"));
    EXPECT_EQ(findings_of(graph_->verify()), "");
    // A changed row makes the files of this version history for the next round.
    text.replace(text.find("\"count\":") + 8, 1, reopens ? "1" : "2");
    ASSERT_GOOD(graph_->load(rows_of(text), keyed(reopens ? "2" : "1", LoadMode::kMerge)));
    ASSERT_GOOD(graph_->optimize({.compact_all = true}));
  }
}

TEST_F(FullDisk, CleanupMakesRoomWhereTheStateFindsNone) {
  std::string others;
  for (int i = 0; i < 5'000; ++i) others += item(fmt::format("n{}", i), i);
  for (const int count : {1, 7}) {
    ASSERT_GOOD(graph_->load(rows_of(item("it", count) + others),
                             keyed(std::to_string(count), LoadMode::kOverwrite)));
  }
  ASSERT_GOOD(graph_->optimize({.compact_all = true}));
  ASSERT_GOOD(graph_->close());
  graph_.reset();
  fill(disk_->path("ballast"));  // nothing that the graph could give back is left from before

  auto again = Graph::open(disk_->path("g"));
  ASSERT_GOOD(again);
  EXPECT_EQ(code_of(again->optimize({.checkpoint = true})), ErrorCode::no_space);
  CleanupOptions options;
  options.keep_commits = 1;
  const auto cleaned = again->cleanup(options);
  ASSERT_GOOD(cleaned);
  EXPECT_GT(cleaned->files_removed, 0U);
  EXPECT_EQ(count_of(*again, "it"), 7);
  ASSERT_GOOD(again->close());

  auto after = Graph::open(disk_->path("g"));
  ASSERT_GOOD(after);
  EXPECT_EQ(count_of(*after, "it"), 7);
  EXPECT_EQ(findings_of(after->verify()), "");
}

TEST_F(FullDisk, GraphOpensToWriteWhereAStateThatIsMadeAgainFindsNoRoom) {
  struct Case {
    std::uint64_t room_bytes;
    int loads;
  };
  // At once, or only after what RocksDB holds in memory: two write buffers.
  for (const Case& of : {Case{0, 1}, Case{1U << 20, 100}}) {
    if (of.loads > 1 && test_support::is_first_tier()) continue;
    SCOPED_TRACE(of.loads);
    const SmallDisk disk(scratch_.path(fmt::format("disk{}", of.loads)), "size=64m");
    auto made = Graph::init(disk.path("g"), kSchema);
    ASSERT_GOOD(made);
    for (int load = 0; load < of.loads; ++load) {
      std::string rows;
      for (int i = 0; i < 4'000; ++i) rows += item(fmt::format("n{}", load * 4'000 + i), i);
      ASSERT_GOOD(made->load(rows_of(std::move(rows)), keyed(fmt::format("k{}", load))));
    }
    ASSERT_GOOD(made->close());
    std::filesystem::remove_all(disk.path("g/state"));
    fill(disk.path("ballast"));
    const auto size_bytes = std::filesystem::file_size(disk.path("ballast"));
    std::filesystem::resize_file(disk.path("ballast"), size_bytes - of.room_bytes);

    auto again = Graph::open(disk.path("g"));
    ASSERT_GOOD(again);
    EXPECT_EQ(count_of(*again, "n7"), 7);
    ASSERT_GOOD(again->cleanup({}));
    ASSERT_GOOD(again->close());

    std::filesystem::remove(disk.path("ballast"));
    auto after = Graph::open(disk.path("g"));
    ASSERT_GOOD(after);
    EXPECT_EQ(findings_of(after->verify()), "");
  }
}

TEST_F(FullDisk, AGraphOnAFullDiskOpensForReadingAndAfterwardsForWriting) {
  ASSERT_GOOD(commit(next_));
  committed_.insert(next_++);
  fill(disk_->path("ballast"));
  commit_until_full();
  // The state may find no room for what it has in memory: it is made again from the log.
  EXPECT_EQ(code_of(graph_->close()).value_or(ErrorCode::no_space), ErrorCode::no_space);
  graph_.reset();

  OpenOptions options;
  options.read_only = true;
  auto reader = Graph::open(disk_->path("g"), options);
  ASSERT_GOOD(reader);
  graph_.emplace(*std::move(reader));
  expect_reads();
  graph_.reset();

  std::filesystem::remove(disk_->path("ballast"));
  auto writer = Graph::open(disk_->path("g"));
  ASSERT_GOOD(writer);
  graph_.emplace(*std::move(writer));
  expect_reads();
  EXPECT_EQ(findings_of(graph_->verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
