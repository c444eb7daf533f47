// SPDX-License-Identifier: Apache-2.0
// A copy of a graph that is made of hard links shares the files which the log writes in place.
#include <map>

#include "process_support.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;

class HardLinks : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_GOOD(Graph::init(graph(), kSchema));
    ASSERT_GOOD(write(graph(), item("a", 1)));
  }
  std::string graph() const { return scratch_.path("g"); }
  std::string copy() const { return scratch_.path("copy"); }

  static void link_all(const std::string& from, const std::string& to) {
    fs::copy(from, to, fs::copy_options::recursive | fs::copy_options::create_hard_links);
  }
  static Status write(const std::string& path, const std::string& rows) {
    BRAID_ASSIGN(Graph opened, Graph::open(path));
    BRAID_TRY(opened.load(rows_of(rows)));
    return opened.close();
  }
  static std::map<std::string, std::string> log_of(const std::string& path) {
    std::map<std::string, std::string> files;
    for (const auto& entry : fs::directory_iterator(path + "/log")) {
      files[entry.path().string()] = contents_of(entry.path().string());
    }
    return files;
  }
  static void expect_refused(const std::string& path) {
    const auto before = log_of(path);
    const Status written = write(path, item("refused", 1));
    ASSERT_FALSE(written.ok());
    EXPECT_EQ(written.error().code(), ErrorCode::read_only);
    EXPECT_NE(written.error().detail("links"), nullptr);
    EXPECT_TRUE(log_of(path) == before);
  }
  static void expect_whole(const std::string& path, const std::string& slug) {
    OpenOptions options;
    options.read_only = true;
    const auto opened = Graph::open(path, options);
    ASSERT_GOOD(opened);
    EXPECT_EQ(findings_of(opened->verify()), "");
    EXPECT_EQ(count_of(*opened, slug), 1);
  }

  ScratchDirectory scratch_;
};

// L17
TEST_F(HardLinks, NeitherGraphNorCopyIsWrittenAndBothAreRead) {
  link_all(graph(), copy());
  expect_refused(copy());
  expect_refused(graph());
  expect_whole(graph(), "a");
  expect_whole(copy(), "a");
}

TEST_F(HardLinks, RemedyGivesTwoGraphsOfTheirOwn) {
  link_all(graph(), copy());
  expect_refused(copy());
  const std::string own = scratch_.path("own");
  fs::copy(copy(), own, fs::copy_options::recursive);
  fs::remove_all(copy());

  ASSERT_GOOD(write(graph(), item("b", 1)));
  ASSERT_GOOD(write(own, item("c", 1)));
  expect_whole(graph(), "b");
  expect_whole(own, "c");
}

// L17. They hold zeros only, so a tool that links equal files finds them.
TEST_F(HardLinks, SpareAndReserveOfAnotherGraphAreLeftToIt) {
  const std::string others = scratch_.path("zeros");
  fs::create_hard_link(graph() + "/log/reserve.seg", others);
  fs::remove(graph() + "/log/spare.seg");
  fs::create_hard_link(others, graph() + "/log/spare.seg");

  for (const char* slug : {"b", "c"}) {
    ASSERT_GOOD(write(graph(), large_item(slug)));
  }

  EXPECT_EQ(fs::hard_link_count(others), 1U);
  EXPECT_EQ(contents_of(others).find_first_not_of('\0'), std::string::npos);
  expect_whole(graph(), "c");
}

// L17. `cp -a` would give the same link to a copy.
TEST_F(HardLinks, NoFileOfTheLogIsWrittenThroughASymbolicLinkEither) {
  fs::copy_file(graph() + "/log/reserve.seg", graph() + "/log/spare.seg",
                fs::copy_options::overwrite_existing);
  const std::pair<std::string, std::optional<ErrorCode>> cases[] = {
      {"00000000000000000001.seg", ErrorCode::bad_request},
      {"spare.seg", std::nullopt},
      {"reserve.seg", std::nullopt}};
  for (const auto& [name, answer] : cases) {
    SCOPED_TRACE(name);
    fs::remove_all(copy());
    fs::copy(graph(), copy(), fs::copy_options::recursive);
    const std::string linked = copy() + "/log/" + name;
    fs::remove(linked);
    fs::create_symlink(graph() + "/log/" + name, linked);
    const auto before = log_of(graph());

    for (const char* slug : {"b", "c"}) EXPECT_EQ(code_of(write(copy(), large_item(slug))), answer);

    EXPECT_TRUE(log_of(graph()) == before);
    EXPECT_EQ(fs::is_symlink(linked), answer.has_value());
    expect_whole(copy(), answer ? "a" : "c");
  }
}

// What such a link becomes when the other graph uses its spare up, or is removed.
TEST_F(HardLinks, SpareOrReserveThatLeadsNowhereKeepsNoWriterOut) {
  for (const std::string name : {"spare.seg", "reserve.seg"}) {
    for (const std::string& target : {scratch_.path("gone"), name, graph() + "/LOCK/below"}) {
      SCOPED_TRACE(name + " -> " + target);
      fs::remove_all(copy());
      fs::copy(graph(), copy(), fs::copy_options::recursive);
      const std::string linked = copy() + "/log/" + name;
      fs::remove(linked);
      fs::create_symlink(target, linked);

      ASSERT_GOOD(write(copy(), large_item("b")));

      EXPECT_FALSE(fs::is_symlink(linked));
      EXPECT_FALSE(fs::exists(scratch_.path("gone")));
      expect_whole(copy(), "b");
    }
  }
}

TEST_F(HardLinks, SpareThatIsLinkedBesideAWriterIsNotUsed) {
  const std::string spare = graph() + "/log/spare.seg";
  fs::copy_file(graph() + "/log/reserve.seg", spare, fs::copy_options::overwrite_existing);
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  const std::string others = scratch_.path("zeros");
  fs::create_hard_link(spare, others);

  for (const char* slug : {"b", "c"}) {
    ASSERT_GOOD(writer->load(rows_of(large_item(slug))));
  }
  ASSERT_GOOD(writer->close());

  EXPECT_EQ(fs::hard_link_count(others), 1U);
  EXPECT_EQ(contents_of(others).find_first_not_of('\0'), std::string::npos);
  expect_whole(graph(), "c");
}

TEST_F(HardLinks, SpareThatBecomesASymbolicLinkBesideAWriterIsNotUsed) {  // L20
  const std::string spare = graph() + "/log/spare.seg";
  fs::copy_file(graph() + "/log/reserve.seg", spare, fs::copy_options::overwrite_existing);
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  const std::string others = scratch_.path("zeros");
  fs::rename(spare, others);
  fs::create_symlink(others, spare);

  for (const char* slug : {"b", "c"}) ASSERT_GOOD(writer->load(rows_of(large_item(slug))));
  ASSERT_GOOD(writer->close());

  EXPECT_EQ(contents_of(others).find_first_not_of('\0'), std::string::npos);
  expect_whole(graph(), "c");
}

}  // namespace
}  // namespace braid::graph_test
