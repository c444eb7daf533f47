// SPDX-License-Identifier: Apache-2.0
// What only the real machine has: processes, links, rights, threads' own buffers.
#include "base/env/real.h"

#include <array>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <limits>
#include <set>
#include <string>
#include <string_view>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include <gtest/gtest.h>

#include "base/env/env.h"
#include "base/env/memory_file_system.h"
#include "support/deadline.h"

namespace braid::env {
namespace {

class PosixFileSystem : public testing::Test {
 protected:
  PosixFileSystem() {
    std::string pattern = (std::filesystem::temp_directory_path() / "braid_env_XXXXXX").string();
    root_ = mkdtemp(pattern.data());
  }
  ~PosixFileSystem() override { std::filesystem::remove_all(root_); }
  std::string path(std::string_view name) const { return join(root_, name); }

  FileSystem& files_ = posix_file_system();
  std::string root_;
};

template <class T>
ErrorCode code_of(const Result<T>& result) {
  EXPECT_FALSE(result.ok());
  return result ? ErrorCode::internal : result.error().code();
}

/// Runs `body` in a child process; its exit status.
template <class Body>
int status_of_child(Body body) {
  const pid_t child = fork();
  if (child == 0) _exit(body());
  int status = 0;
  EXPECT_EQ(waitpid(child, &status, 0), child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

TEST_F(PosixFileSystem, LockThroughASymbolicLinkIsTheSameLock) {  // E5
  const auto lock = files_.try_lock(path("LOCK"), "pid 7");
  ASSERT_TRUE(lock);
  std::filesystem::create_directory_symlink(root_, path("link"));

  const auto second = files_.try_lock(path("link/LOCK"), "pid 8");

  EXPECT_EQ(code_of(second), ErrorCode::locked);
  EXPECT_EQ(*second.error().detail("holder"), "pid 7");
}

TEST_F(PosixFileSystem, HeldDirectoryIsReachedWhereverItIsAndWhateverHasItsName) {
  ASSERT_TRUE(files_.create_directory(path("held")));
  const auto held = files_.hold(path("held"));
  ASSERT_TRUE(held.ok());
  EXPECT_TRUE((*held)->check_place());

  std::filesystem::rename(path("held"), path("moved"));
  EXPECT_EQ(code_of((*held)->check_place()), ErrorCode::fenced);
  std::filesystem::create_directory(path("held"));
  EXPECT_EQ(code_of((*held)->check_place()), ErrorCode::fenced);

  ASSERT_TRUE((*held)->create_directory(path("held/a")));
  ASSERT_TRUE(replace_file(**held, path("held/a/b"), "text"));
  std::ofstream((*held)->system_path(path("held/c"))) << "text";
  ASSERT_TRUE((*held)->rename(path("held/c"), path("held/a/d")));
  EXPECT_TRUE((*held)->try_lock(path("held/LOCK"), "me").ok());
  EXPECT_EQ(*(*held)->list(path("held")), (std::vector<std::string>{"LOCK", "a"}));
  EXPECT_EQ(*(*held)->canonical(path("held/a")), path("moved/a"));
  EXPECT_TRUE(refuse_link(**held, path("held/a")));
  EXPECT_TRUE(std::filesystem::is_empty(path("held")));
  EXPECT_EQ(*read_file(files_, path("moved/a/d"), 9), "text");

  std::filesystem::remove(path("held"));
  std::filesystem::rename(path("moved"), path("held"));
  EXPECT_TRUE((*held)->check_place());
}

TEST_F(PosixFileSystem, DirectoryHeldTwiceHasOneSystemPathWhateverItsName) {
  ASSERT_TRUE(files_.create_directory(path("held")));
  const auto first = files_.hold(path("held"));
  std::filesystem::rename(path("held"), path("moved"));
  const auto second = files_.hold(path("moved"));
  ASSERT_TRUE(files_.create_directory(path("held")));
  const auto other = files_.hold(path("held"));
  ASSERT_TRUE(first.ok() && second.ok() && other.ok());
  EXPECT_EQ((*first)->system_path(path("held/x")), (*second)->system_path(path("moved/x")));
  EXPECT_NE((*first)->system_path(path("held/x")), (*other)->system_path(path("held/x")));
}

TEST_F(PosixFileSystem, HeldDirectoryIsReachedWhenTheFirstThreadHasEnded) {
  ASSERT_TRUE(files_.create_directory(path("held")));
  const auto held = files_.hold(path("held"));
  ASSERT_TRUE(held.ok());
  const int status = status_of_child([&] {
    std::thread([&] {
      spin_while([&] {
        const auto open = files_.list("/proc/self/fd");
        return open && !open->empty();
      });
      _exit((*held)->open(path("held/a"), OpenMode::kCreateNew).ok() ? 0 : 1);
    }).detach();
    return static_cast<int>(syscall(SYS_exit, 0));  // ends this thread alone
  });
  EXPECT_EQ(status, 0);
}

TEST_F(PosixFileSystem, WhatIsNotBelowAHeldDirectoryIsReachedByItsPath) {
  ASSERT_TRUE(files_.create_directory(path("held")));
  const auto held = files_.hold(path("held"));
  ASSERT_TRUE(held.ok());
  EXPECT_EQ((*held)->system_path(path("held2/x")), path("held2/x"));
  EXPECT_EQ((*held)->system_path("held/x"), "held/x");
  std::ofstream(path("held2")) << "text";
  EXPECT_EQ(*read_file(**held, path("held2"), 9), "text");
  EXPECT_EQ(code_of((*held)->open(path("held/none"), OpenMode::kRead)), ErrorCode::not_found);
  EXPECT_EQ(*(*held)->open(path("held/none"), OpenMode::kRead).error().detail("file"),
            path("held/none"));
  EXPECT_EQ(code_of(files_.hold(path("none"))), ErrorCode::not_found);
}

// Its text would go into whatever file somebody else has chosen.
TEST_F(PosixFileSystem, LockThatIsALinkItselfIsNotFollowed) {
  std::ofstream(path("victim")) << "precious";
  std::filesystem::create_symlink(path("victim"), path("LOCK"));

  EXPECT_EQ(code_of(files_.try_lock(path("LOCK"), "pid 7")), ErrorCode::bad_request);
  EXPECT_EQ(std::filesystem::file_size(path("victim")), 8U);
}

TEST_F(PosixFileSystem, LinkThenToldFromADirectory) {
  ASSERT_TRUE(files_.create_directory(path("here")));
  std::filesystem::create_directory_symlink(path("here"), path("link"));

  EXPECT_TRUE(refuse_link(files_, path("here")));
  EXPECT_TRUE(refuse_link(files_, path("nothing")));
  EXPECT_EQ(code_of(refuse_link(files_, path("link"))), ErrorCode::bad_request);
}

TEST_F(PosixFileSystem, LinkIsToldByItsLastNameWhereverItLeads) {
  std::ofstream(path("file")) << "bytes";
  std::filesystem::create_symlink(path("file"), path("to file"));
  std::filesystem::create_symlink(root_, path("to root"));
  std::filesystem::create_symlink(path("nothing"), path("to nothing"));
  std::filesystem::create_symlink(path("to itself"), path("to itself"));
  const auto held = files_.hold(root_);
  ASSERT_TRUE(held.ok());

  for (FileSystem* const files : {&files_, held->get()}) {
    for (const char* name : {"to file", "to root", "to nothing", "to itself"}) {
      EXPECT_TRUE(*files->is_link(path(name))) << name;
    }
    for (const char* name : {"file", "nothing", "to root/file"}) {
      EXPECT_FALSE(*files->is_link(path(name))) << name;
    }
    EXPECT_FALSE(*files->is_link(root_));
  }
}

TEST_F(PosixFileSystem, PipeOrDeviceThenRefusedAtOnce) {
  ASSERT_EQ(::mkfifo(path("pipe").c_str(), 0600), 0);

  EXPECT_EQ(code_of(files_.open(path("pipe"), OpenMode::kRead)), ErrorCode::bad_request);
  EXPECT_EQ(code_of(files_.open("/dev/zero", OpenMode::kRead)), ErrorCode::bad_request);
}

TEST_F(PosixFileSystem, WhatIsNoFileBelowAHeldDirectoryIsDamage) {
  ASSERT_TRUE(files_.create_directory(path("held")));
  ASSERT_TRUE(files_.create_directory(path("held/a")));
  ASSERT_EQ(mkfifo(path("held/b").c_str(), 0600), 0);
  const auto held = files_.hold(path("held"));
  ASSERT_TRUE(held.ok());
  for (const std::string& name : {path("held/a"), path("held/b")}) {
    for (const OpenMode mode : {OpenMode::kRead, OpenMode::kReadWrite}) {
      EXPECT_EQ(code_of((*held)->open(name, mode)), ErrorCode::corrupt) << name;
    }
    EXPECT_EQ(code_of((*held)->map(name)), ErrorCode::corrupt) << name;
    EXPECT_EQ(code_of(files_.open(name, OpenMode::kRead)), ErrorCode::bad_request) << name;
  }
}

TEST_F(PosixFileSystem, LockKeepsOtherProcessesOut) {  // E5
  auto lock = files_.try_lock(path("LOCK"), "parent");
  ASSERT_TRUE(lock);
  // As another program would: without the list that this process keeps.
  const auto other_program = [&] {
    return status_of_child([&] {
      const int file = ::open(path("LOCK").c_str(), O_RDWR);
      return file >= 0 && flock(file, LOCK_EX | LOCK_NB) == 0 ? 0 : 1;
    });
  };
  EXPECT_EQ(other_program(), 1);

  {
    const auto released = std::move(lock);
  }

  EXPECT_EQ(other_program(), 0);
  EXPECT_TRUE(std::filesystem::exists(path("LOCK")));
}

TEST_F(PosixFileSystem, LockDiesWithItsProcess) {  // E5
  EXPECT_EQ(status_of_child([&] {
              const auto lock = files_.try_lock(path("LOCK"), "child");
              return lock ? 0 : 1;  // and _exit runs no destructor
            }),
            0);

  EXPECT_TRUE(files_.try_lock(path("LOCK"), "parent"));
}

TEST_F(PosixFileSystem, MissingRightIsPermission) {
  ASSERT_TRUE(files_.open(path("a"), OpenMode::kCreateNew));
  std::filesystem::permissions(path("a"), std::filesystem::perms::none);

  const int status = status_of_child([&] {
    constexpr uid_t kNobody = 65534;
    if (geteuid() == 0 && seteuid(kNobody) != 0) return 2;  // root may do anything
    const auto file = files_.open(path("a"), OpenMode::kRead);
    if (file || file.error().code() != ErrorCode::permission) return 1;
    return *file.error().detail("errno") == std::to_string(EACCES) ? 0 : 1;
  });

  EXPECT_EQ(status, 0);
}

TEST_F(PosixFileSystem, PathWithAZeroByteIsABadRequest) {
  const std::string path_with_zero = path("a") + std::string("\0b", 2);

  EXPECT_EQ(code_of(files_.open(path_with_zero, OpenMode::kCreateNew)), ErrorCode::bad_request);
  EXPECT_EQ(code_of(files_.rename(path("a"), path_with_zero)), ErrorCode::bad_request);
  EXPECT_FALSE(std::filesystem::exists(path("a")));
}

TEST_F(PosixFileSystem, TooLongANameIsABadRequest) {
  EXPECT_EQ(code_of(files_.open(path(std::string(300, 'a')), OpenMode::kCreateNew)),
            ErrorCode::bad_request);
}

TEST_F(PosixFileSystem, CanonicalPathHasNoLinks) {
  std::filesystem::create_directory_symlink(root_, path("link"));

  EXPECT_EQ(*files_.canonical(path("link")), *files_.canonical(root_));
}

TEST(SystemClock, StandsInTheseDecadesAndNeverRunsBackwards) {
  const std::int64_t before_ns = system_clock().steady_ns();

  EXPECT_GT(system_clock().now_ms(), 1'577'836'800'000);  // 2020-01-01
  EXPECT_LT(system_clock().now_ms(), 4'102'444'800'000);  // 2100-01-01
  EXPECT_LE(before_ns, system_clock().steady_ns());
}

TEST(SystemRandom, NeverGivesTheSameBytesTwice) {
  std::set<std::array<char, 16>> seen;
  for (int i = 0; i < 1'000; ++i) {  // many times the buffer
    std::array<char, 16> bytes{};
    system_random().fill(bytes.data(), bytes.size());
    EXPECT_TRUE(seen.insert(bytes).second);
  }
}

TEST(SystemRandom, FillsAllOfALargeRequestAndNothingAroundIt) {
  for (const std::size_t size : {std::size_t{0}, std::size_t{1}, std::size_t{255}, std::size_t{256},
                                 std::size_t{257}, std::size_t{100'000}}) {
    std::string bytes(size + 2, '\0');
    // Each byte stays zero in all 20 draws with chance 256^-20.
    std::string ever(size + 2, '\0');
    for (int i = 0; i < 20; ++i) {
      system_random().fill(bytes.data() + 1, size);
      for (std::size_t at = 0; at < bytes.size(); ++at) {
        ever[at] = static_cast<char>(ever[at] | bytes[at]);
      }
    }
    EXPECT_EQ(ever.front(), '\0');
    EXPECT_EQ(ever.back(), '\0');
    EXPECT_EQ(ever.substr(1, size).find('\0'), std::string::npos);
  }
}

TEST(SystemRandom, ForkedChildDrawsOtherBytes) {  // E6
  system_random().u64();                          // the buffer holds more, for both
  std::array<int, 2> ends{};
  ASSERT_EQ(pipe(ends.data()), 0);

  const int status = status_of_child([&] {
    const std::uint64_t drawn = system_random().u64();
    return write(ends[1], &drawn, sizeof(drawn)) == sizeof(drawn) ? 0 : 1;
  });
  const std::uint64_t parents = system_random().u64();

  std::uint64_t childs = 0;
  ASSERT_EQ(status, 0);
  ASSERT_EQ(read(ends[0], &childs, sizeof(childs)), static_cast<ssize_t>(sizeof(childs)));
  EXPECT_NE(parents, childs);
  close(ends[0]);
  close(ends[1]);
}

TEST(SystemRandom, ThreadsDrawDifferentBytes) {
  std::array<std::uint64_t, 4> drawn{};
  {
    std::array<std::thread, 4> threads;
    for (std::size_t i = 0; i < threads.size(); ++i) {
      threads[i] = std::thread([&drawn, i] { drawn[i] = system_random().u64(); });
    }
    for (std::thread& thread : threads) thread.join();
  }
  EXPECT_EQ(std::set<std::uint64_t>(drawn.begin(), drawn.end()).size(), drawn.size());
}

TEST(MemoryBytes, AreAtMostTheMachines) {
  std::ifstream meminfo("/proc/meminfo");
  std::string name;
  std::uint64_t total_kib = 0;
  ASSERT_TRUE(meminfo >> name >> total_kib);
  ASSERT_EQ(name, "MemTotal:");
  EXPECT_LE(memory_bytes(), total_kib * 1024);
  EXPECT_GE(memory_bytes(), std::uint64_t{16} << 20);
}

TEST(MemoryBytes, AreNoMoreThanAnyGroupAroundTheProcessMayHave) {
  MemoryFileSystem files;
  const auto write = [&files](const std::string& path, std::string_view text) {
    for (std::size_t end = path.find('/', 1); end != std::string::npos;) {
      static_cast<void>(files.create_directory(path.substr(0, end)).ok());  // may be there
      end = path.find('/', end + 1);
    }
    auto file = files.open(path, OpenMode::kCreateNew);
    ASSERT_TRUE(file.ok()) << path;
    ASSERT_TRUE((*file)->write_at(0, text));
  };
  constexpr std::uint64_t kNoLimit = std::numeric_limits<std::uint64_t>::max();
  EXPECT_EQ(group_memory_bytes(files), kNoLimit);
  write("/proc/self/cgroup", "4:memory:/other\n0::/system.slice/braid.service\n");
  write("/sys/fs/cgroup/system.slice/braid.service/memory.max", "max\n");
  EXPECT_EQ(group_memory_bytes(files), kNoLimit);
  write("/sys/fs/cgroup/system.slice/memory.max", "2147483648\n");
  EXPECT_EQ(group_memory_bytes(files), std::uint64_t{2} << 30);
  write("/sys/fs/cgroup/memory.max", "1073741824\n");  // as a container sees its own
  EXPECT_EQ(group_memory_bytes(files), std::uint64_t{1} << 30);
}

TEST(Processors, FollowTheLeastQuotaOfTheControlGroupsRoundedUp) {
  struct Case {
    std::string groups;
    std::vector<std::pair<std::string, std::string>> files;
    std::uint64_t expected;
  };
  const std::string mounts =
      "7 1 0:3 / /set rw - cgroup none rw,cpuset\n9 1 0:5 / /v1 rw - cgroup none rw,cpu,cpuacct\n"
      "8 1 0:4 / /v2 rw - cgroup2 none rw\n";
  const std::vector<Case> cases = {
      {"0::/a\n", {{"/v2/a/cpu.max", "max 100000\n"}}, UINT64_MAX},
      {"0::/a\n", {{"/v2/a/cpu.max", "1000 100000\n"}}, 1},
      {"0::/a\n", {{"/v2/a/cpu.max", "200000 100000\n"}}, 2},
      {"0::/a/b\n",
       {{"/v2/a/b/cpu.max", "80000 10000\n"}, {"/v2/a/cpu.max", "250000 100000\n"}},
       3},
      {"0::/a\n", {{"/v2/a/cpu.max", "5 0\n"}, {"/v2/cpu.max", "5"}}, UINT64_MAX},
      {"3:cpuset:/x\n2:cpu,cpuacct:/a/b\n",
       {{"/v1/a/b/cpu.cfs_quota_us", "-1\n"},
        {"/v1/a/b/cpu.cfs_period_us", "100000\n"},
        {"/v1/a/cpu.cfs_quota_us", "200000\n"},
        {"/v1/a/cpu.cfs_period_us", "50000\n"},
        {"/v1/x/cpu.cfs_quota_us", "1000\n"},
        {"/v1/x/cpu.cfs_period_us", "1000\n"}},
       4}};
  for (Case each : cases) {
    MemoryFileSystem files;
    each.files.emplace_back("/proc/self/cgroup", each.groups);
    each.files.emplace_back("/proc/self/mountinfo", mounts);
    for (const auto& [path, text] : each.files) {
      for (std::size_t end = 0; (end = path.find('/', end + 1)) != std::string::npos;)
        ASSERT_TRUE(ensure_directory(files, path.substr(0, end)));
      ASSERT_TRUE(replace_file(files, path, text));
    }
    EXPECT_EQ(group_processors(files), each.expected) << each.files.front().second;
  }
}

TEST(MemoryBytes, FollowBothVersionsOfControlGroupsWhereverTheyAreMounted) {
  struct Case {
    std::string groups;
    std::string mounts;
    std::vector<std::pair<std::string, std::string>> files;
    std::uint64_t expected;
  };
  const std::string v1 =
      "9 1 0:5 / /cpu rw - cgroup none rw,cpu\n8 1 0:4 / /m rw - cgroup none rw,memory\n";
  const std::string none = "9223372036854771712\n";
  const std::vector<Case> cases = {
      {"4:memory:/a\n", v1, {{"/m/a/memory.limit_in_bytes", none}}, UINT64_MAX},
      {"5:cpu:/x\n4:blkio,memory:/a/b:c\n0::/\n",
       v1,
       {{"/m/a/b:c/memory.limit_in_bytes", "900\n"},
        {"/m/a/memory.limit_in_bytes", "700\n"},
        {"/m/x/memory.limit_in_bytes", "1\n"}},
       700},
      {"4:memory:/pod/c/job\n",
       "8 1 0:4 /pod/c /m rw shared:1 - cgroup none rw,memory\n",
       {{"/m/job/memory.limit_in_bytes", none},
        {"/m/job/memory.stat", "cache 0\nhierarchical_memory_limit 600\n"}},
       600},
      {"4:memory:/docker/c\n", "", {{"/sys/fs/cgroup/memory/memory.limit_in_bytes", "500\n"}}, 500},
      {"0::/a/b/c\n",
       std::string(20'000, 'x') + "\n8 1 0:4 /a /my\\040groups rw - cgroup2 none rw\n",
       {{"/my groups/b/c/memory.max", "max\n"}, {"/my groups/b/memory.max", "400\n"}},
       400},
      {"0::/a/b\n",
       "",
       {{"/sys/fs/cgroup/a/b/memory.max", "900\n"},
        {"/sys/fs/cgroup/a/b/memory.high", "max\n"},
        {"/sys/fs/cgroup/a/memory.high", "300\n"}},
       300},
      {"0::\n:\n4:memory\n0::x", " - cgroup2 \n", {}, UINT64_MAX}};
  for (Case each : cases) {
    MemoryFileSystem files;
    each.files.emplace_back("/proc/self/cgroup", each.groups);
    each.files.emplace_back("/proc/self/mountinfo", each.mounts);
    for (const auto& [path, text] : each.files) {
      for (std::size_t end = 0; (end = path.find('/', end + 1)) != std::string::npos;)
        ASSERT_TRUE(ensure_directory(files, path.substr(0, end)));
      ASSERT_TRUE(replace_file(files, path, text));
    }
    EXPECT_EQ(group_memory_bytes(files), each.expected) << each.groups;
  }
}

TEST(RealEnv, HoldsThePartsOfTheMachine) {
  EXPECT_EQ(&real_env().files, &posix_file_system());
  EXPECT_EQ(&real_env().clock, &system_clock());
  EXPECT_EQ(&real_env().random, &system_random());
  EXPECT_EQ(&real_env().workers, &thread_workers());
}

}  // namespace
}  // namespace braid::env
