// SPDX-License-Identifier: Apache-2.0
// A link on the way to a graph is turned to another directory while a writer is open: the writer
// goes on in the graph that it opened, or fails; the other directory is not its to touch.
// Nor is it where the machine fails to tell a link from a directory.
#include <fstream>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <map>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <thread>

#include <gmock/gmock.h>

#include "base/env/real.h"
#include "process_support.h"

namespace braid::graph_test {
namespace {

namespace fs = std::filesystem;

class TurnedLink : public testing::Test {
 protected:
  /// `way` leads to `mine`; `other` has a graph under the same name, or an empty directory.
  void SetUp() override {
    for (const char* name : {"mine", "other", "out"}) fs::create_directory(scratch_.path(name));
    fs::create_directory_symlink(scratch_.path("mine"), scratch_.path("way"));
    for (const std::string& path : {graph(), scratch_.path("other/g")}) {
      auto made = Graph::init(path, kSchema);
      ASSERT_GOOD(made);
      ASSERT_GOOD(made->load(rows_of(item("a", 1)), keyed("k1")));
      ASSERT_GOOD(made->close());
    }
  }
  /// The path that writers are given.
  std::string graph() const { return scratch_.path("way/g"); }
  std::string mine() const { return scratch_.path("mine/g"); }
  void turn_link() const {
    fs::create_directory_symlink(scratch_.path("other"), scratch_.path("way.new"));
    fs::rename(scratch_.path("way.new"), scratch_.path("way"));
  }
  /// Every file of the other directory, byte by byte.
  std::map<std::string, std::string> other_files() const {
    std::map<std::string, std::string> out;
    for (const auto& entry : fs::recursive_directory_iterator(scratch_.path("other"))) {
      out[entry.path().string()] = entry.is_directory() ? "" : contents_of(entry.path().string());
    }
    return out;
  }
  /// What is in the graph that was opened.
  void expect_in_mine(const std::vector<std::string>& slugs) const {
    OpenOptions options;
    options.read_only = true;
    const auto opened = Graph::open(mine(), options);
    ASSERT_GOOD(opened);
    EXPECT_EQ(findings_of(opened->verify()), "");
    for (const std::string& slug : slugs) EXPECT_EQ(count_of(*opened, slug), 1) << slug;
  }

  ScratchDirectory scratch_;
};

TEST_F(TurnedLink, AnOpenWriterMakesItsNewFilesWhereItBegan) {
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  turn_link();
  const auto before = other_files();

  std::vector<std::string> written = {"a"};
  for (const char* slug : {"b", "c", "d"}) {
    LoadOptions options = keyed(slug);
    options.actor = std::string("new person ") + slug;
    const auto receipt = writer->load(rows_of(large_item(slug)), options);
    if (receipt) written.emplace_back(slug);
  }
  const bool closed = writer->close().ok();
  writer = Error(ErrorCode::cancelled, "let go");

  EXPECT_TRUE(other_files() == before);
  expect_in_mine(written);
  EXPECT_TRUE(closed);
  EXPECT_EQ(written.size(), 4U);
}

TEST_F(TurnedLink, ALoadInTheMiddleCommitsWhereItBegan) {
  Process writer({binary(), "load", graph(), "--data", "-", "--key", "k2", "--as", "somebody new"},
                 scratch_.path("out"));
  const std::string number = std::to_string(writer.number());
  ASSERT_TRUE(wait_until([&] {
    return contents_of(mine() + "/LOCK").find(number) != std::string::npos;
  })) << writer.err();
  turn_link();
  const auto before = other_files();

  const int status = writer.finish(item("b", 1));

  EXPECT_EQ(status, 0) << writer.err();
  EXPECT_TRUE(other_files() == before);
  expect_in_mine({"a", "b"});
}

TEST_F(TurnedLink, TheNextOpenGoesWhereTheLinkLeads) {
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  turn_link();

  // Another directory, another lock.
  OpenOptions options;
  options.lock_wait_ms = 0;
  auto next = Graph::open(graph(), options);
  ASSERT_GOOD(next);
  ASSERT_GOOD(next->load(rows_of(item("n", 1)), keyed("k2")));
  ASSERT_GOOD(next->close());
  ASSERT_GOOD(writer->load(rows_of(item("b", 1)), keyed("k2")));
  ASSERT_GOOD(writer->close());
  EXPECT_EQ(count_of(*Graph::open(scratch_.path("other/g"), options), "b"), std::nullopt);
  expect_in_mine({"a", "b"});
}

#ifdef SYS_readlink
constexpr unsigned kReadLinkCall = SYS_readlink;
#else  // as on ARM64
constexpr unsigned kReadLinkCall = SYS_readlinkat;
#endif

/// Runs `work` on a thread on which the system call fails with the error.
void with_failing_call(unsigned call, int error_number, const std::function<void()>& work) {
  std::thread([&] {
    std::vector<sock_filter> filter{
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, call, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | static_cast<unsigned>(error_number)),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
    ASSERT_EQ(::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 0);
    ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), 0);
    work();
  }).join();
}

/// Puts a link to `target` in the place of a graph's objects. Returns a file behind it that looks
/// like a fragment which nothing needs.
std::string link_objects(const std::string& graph, const std::string& target) {
  fs::create_directories(target + "/fragments/aa");
  const std::string theirs = target + "/fragments/aa/" + std::string(64, 'a') + ".arrow";
  std::ofstream(theirs) << "theirs";
  fs::remove_all(graph + "/objects");
  fs::create_directory_symlink(target, graph + "/objects");
  return theirs;
}

TEST_F(TurnedLink, ALinkThatCannotBeToldThenCleanupDeletesNothingBehindIt) {
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  const std::string theirs = link_objects(mine(), scratch_.path("other"));

  const std::map<int, ErrorCode> faults{{EIO, ErrorCode::io_error},
                                        {ENOMEM, ErrorCode::resource_limit},
                                        {EPERM, ErrorCode::permission},
                                        {EACCES, ErrorCode::permission}};
  for (const auto& fault : faults) {
    with_failing_call(kReadLinkCall, fault.first, [&] {
      const auto cleaned = writer->cleanup({});
      ASSERT_FALSE(cleaned);
      EXPECT_EQ(cleaned.error().code(), fault.second);
    });
    EXPECT_EQ(contents_of(theirs), "theirs");
  }
}

TEST_F(TurnedLink, ALinkWhoseTargetIsTooLongToNameThenCleanupDeletesNothingBehindIt) {
  auto writer = Graph::open(graph());
  ASSERT_GOOD(writer);
  std::string far;  // more than half of PATH_MAX
  for (int i = 0; i < 12; ++i) far += "/" + std::string(200, 'd');
  fs::create_directories(scratch_.path("out") + far);
  fs::create_directory_symlink(scratch_.path("out") + far, scratch_.path("half"));
  const std::string theirs = link_objects(mine(), scratch_.path("half") + far);

  const auto cleaned = writer->cleanup({});
  EXPECT_EQ(contents_of(theirs), "theirs");
  ASSERT_FALSE(cleaned);
  EXPECT_EQ(cleaned.error().code(), ErrorCode::bad_request);
  EXPECT_THAT(cleaned.error().message(), testing::HasSubstr("is a symbolic link"));
}

TEST_F(TurnedLink, ASandboxThatForbidsEveryLookAtALinkDoesNotHideIt) {
  with_failing_call(kReadLinkCall, EPERM, [&] {
    with_failing_call(SYS_statx, EPERM, [&] {
      const Status own = env::refuse_link(env::real_env().files, scratch_.path("way"));
      ASSERT_FALSE(own);
      EXPECT_EQ(own.error().code(), ErrorCode::permission);
    });
  });
}

}  // namespace
}  // namespace braid::graph_test
