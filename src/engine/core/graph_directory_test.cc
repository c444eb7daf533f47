// SPDX-License-Identifier: Apache-2.0
#include "storage/directory/graph_directory.h"

#include <atomic>
#include <filesystem>
#include <thread>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "support/deadline.h"
#include "support/graph_fixture.h"

namespace braid::engine {
namespace {

using graph_test::code_of;
using graph_test::count_of;
using graph_test::findings_of;
using graph_test::item;
using graph_test::keyed;
using graph_test::kSchema;
using graph_test::rows_of;
using graph_test::ScratchDirectory;
using graph_test::SimMachine;
using graph_test::small_options;
using graph_test::text_of;

constexpr const char* kPath = "/graph";
constexpr const char* kStampText =
    "braid graph\nformat: 1\ngraph: 01ARZ3NDEKTSV4RRFFQ69G5FAV\nstate: ready\n";

TEST(FormatStampText, PrintsWhatTheFormatPrescribes) {
  backend::FormatStamp stamp;
  stamp.graph = GraphId{*Ulid::parse("01ARZ3NDEKTSV4RRFFQ69G5FAV")};
  stamp.format = 1;
  stamp.ready = true;
  EXPECT_EQ(print(stamp), kStampText);
  const auto parsed = backend::parse_format_stamp(kStampText);
  ASSERT_GOOD(parsed);
  EXPECT_EQ(*parsed, stamp);

  stamp.ready = false;
  EXPECT_EQ(print(stamp),
            "braid graph\nformat: 1\ngraph: 01ARZ3NDEKTSV4RRFFQ69G5FAV\nstate: initialising\n");
  EXPECT_EQ(*backend::parse_format_stamp(print(stamp)), stamp);
}

TEST(FormatStampText, ASecondDigitKeepsTheSize) {
  backend::FormatStamp stamp = *backend::parse_format_stamp(kStampText);
  stamp.format = 10;
  EXPECT_EQ(print(stamp),
            "braid graph\nformat: 10\ngraph:01ARZ3NDEKTSV4RRFFQ69G5FAV\nstate: ready\n");
  EXPECT_EQ(print(stamp).size(), std::string_view(kStampText).size());
  EXPECT_EQ(*backend::parse_format_stamp(print(stamp)), stamp);
}

TEST(FormatStampText, AnotherFormatIsToldApartFromDamage) {
  for (const char* number : {"0", "17", "4294967295", "4294967296", "99999999999999999999999"}) {
    // A later format may have other lines behind its number.
    const auto other =
        backend::parse_format_stamp(std::string("braid graph\nformat: ") + number + "\nnews: 1\n");
    ASSERT_EQ(code_of(other), ErrorCode::format_mismatch) << number;
    EXPECT_EQ(*other.error().detail("found"), number);
    EXPECT_EQ(*other.error().detail("supported"), "16");
  }
}

TEST(FormatStampText, AnythingElseIsCorrupt) {
  const std::string good = kStampText;
  std::vector<std::string> texts = {"",
                                    "\n",
                                    "braid graph\n",
                                    "braid graph\nformat: \n",
                                    "braid graph\nformat: -1\n",
                                    "braid graph\nformat: 01\n",
                                    "braid graph\nformat: 99999999999x\n",
                                    good + "x",
                                    good + "\n",
                                    good.substr(0, good.size() - 1),
                                    "x" + good,
                                    std::string(5'000, 'x')};
  for (std::size_t size = 0; size < good.size(); ++size) texts.push_back(good.substr(0, size));
  for (const std::string& text : texts) {
    EXPECT_EQ(code_of(backend::parse_format_stamp(text)), ErrorCode::corrupt) << text;
  }
}

TEST(FormatStampText, EveryFlippedBitIsNoticedOrIsAnotherGraph) {
  const std::string good = kStampText;
  const backend::FormatStamp stamp = *backend::parse_format_stamp(good);
  for (std::size_t bit = 0; bit < good.size() * 8; ++bit) {
    std::string text = good;
    text[bit / 8] = static_cast<char>(text[bit / 8] ^ (1 << (bit % 8)));
    const auto parsed = backend::parse_format_stamp(text);
    if (parsed) {
      // "1" and "3" differ in one bit. A higher number only keeps older programs out.
      EXPECT_TRUE(parsed->graph != stamp.graph || parsed->format > stamp.format) << text;
      EXPECT_EQ(parsed->ready, stamp.ready) << text;
    } else {
      EXPECT_TRUE(parsed.error().code() == ErrorCode::corrupt ||
                  parsed.error().code() == ErrorCode::format_mismatch);
    }
  }
}

/// How an init ends early.
enum class End { kKilled, kPowerCut, kPowerCutLosesAll, kPowerCutKeepsAll };

void come_back(SimMachine& machine, End end, std::uint64_t seed) {
  switch (end) {
    case End::kKilled: machine.files.kill(); break;
    case End::kPowerCut: machine.files.crash(seed); break;
    case End::kPowerCutLosesAll: machine.files.crash(seed, env::CrashMode::kLoseUnsynced); break;
    case End::kPowerCutKeepsAll: machine.files.crash(seed, env::CrashMode::kKeepUnsynced); break;
  }
}

/// Until there is a finished graph, open says so and init makes one; then init leaves it alone.
/// What a handle committed afterwards survives.
void expect_completed_or_started_over(SimMachine& machine) {
  const auto early = GraphCore::open(machine.env, kPath, small_options());
  std::optional<GraphId> there;
  if (early) {
    there = (*early)->graph();
    const auto commits = handle_of(**early).log("main", 0);
    ASSERT_GOOD(commits);
    ASSERT_TRUE(commits->empty());
    ASSERT_GOOD((*early)->close());
  } else {
    ASSERT_EQ(early.error().code(), ErrorCode::not_found) << text_of(early);
    EXPECT_NE(early.error().message().find("init"), std::string::npos) << "names no remedy";
  }
  auto again = GraphCore::init(machine.env, kPath, kSchema, {}, small_options());
  if (there) {
    ASSERT_EQ(code_of(again), ErrorCode::already_exists) << text_of(again);
    again = GraphCore::open(machine.env, kPath, small_options());
  }
  ASSERT_GOOD(again);
  EXPECT_EQ((*again)->graph(), there.value_or((*again)->graph()));
  ASSERT_GOOD(handle_of(**again).load(rows_of(item("a", 1)), keyed("k")));
  again = Error(ErrorCode::internal, "");
  machine.files.crash(1, env::CrashMode::kLoseUnsynced);

  const auto last = GraphCore::open(machine.env, kPath, small_options());
  ASSERT_GOOD(last);
  EXPECT_EQ(count_of(**last, "a"), 1);
  EXPECT_EQ(findings_of(handle_of(**last).verify()), "");
}

// D1
TEST(InterruptedInit, AtEveryCallThenItCompletesOrStartsOver) {
  for (const End end :
       {End::kKilled, End::kPowerCut, End::kPowerCutLosesAll, End::kPowerCutKeepsAll}) {
    bool ended_by_itself = false;
    std::uint64_t calls = 0;
    for (; !ended_by_itself; ++calls) {
      SCOPED_TRACE(fmt::format("end {}, after {} calls", static_cast<int>(end), calls));
      SimMachine machine(calls + 1);
      machine.files.halt_after(calls);
      ended_by_itself = GraphCore::init(machine.env, kPath, kSchema, {}, small_options()).ok() &&
                        !machine.files.is_halted();
      come_back(machine, end, calls);
      ASSERT_NO_FATAL_FAILURE(expect_completed_or_started_over(machine));
      ASSERT_LT(calls, 2'000U);
    }
    EXPECT_GT(calls, 30U);
  }
}

// D1
TEST(InterruptedInit, ByAnErrorAtEveryCallThenItCompletesOrStartsOver) {
  for (const ErrorCode code : {ErrorCode::io_error, ErrorCode::no_space}) {
    bool was_hit = true;
    for (std::uint64_t calls = 0; was_hit; ++calls) {
      SCOPED_TRACE(fmt::format("{} after {} calls", name_of(code), calls));
      SimMachine machine(calls + 1);
      env::FileFault fault;
      fault.after_calls = calls;
      fault.code = code;
      machine.files.fail(fault);
      {
        const auto made = GraphCore::init(machine.env, kPath, kSchema, {}, small_options());
        was_hit = machine.files.counters().total() > calls;
        if (made) machine.files.halt_after(0);
      }
      machine.files.clear_faults();
      machine.files.kill();
      ASSERT_NO_FATAL_FAILURE(expect_completed_or_started_over(machine));
      ASSERT_LT(calls, 2'000U);
    }
  }
}

class Directory : public testing::Test {
 protected:
  Result<std::shared_ptr<GraphCore>> init(const InitOptions& options = {}) {
    return GraphCore::init(machine_.env, kPath, kSchema, options, small_options());
  }
  Result<std::shared_ptr<GraphCore>> open() {
    return GraphCore::open(machine_.env, kPath, small_options());
  }
  void write(const std::string& path, std::string_view text) {
    auto file = machine_.files.open(path, env::OpenMode::kCreateNew);
    ASSERT_GOOD(file);
    ASSERT_GOOD((*file)->write_at(0, text));
  }
  void make() {
    auto core = init();
    ASSERT_GOOD(core);
    ASSERT_GOOD(handle_of(**core).load(rows_of(item("a", 1)), keyed("k")));
    ASSERT_GOOD((*core)->close());
  }

  SimMachine machine_;
};

TEST_F(Directory, FinishedGraphThenInitLeavesItAlone) {  // D1
  make();
  const auto refused = init();
  ASSERT_EQ(code_of(refused), ErrorCode::already_exists);
  InitOptions options;
  options.if_not_exists = true;
  const auto kept = init(options);
  ASSERT_GOOD(kept);
  EXPECT_EQ(count_of(**kept, "a"), 1);
}

TEST_F(Directory, GraphOfAnotherSchemaIsNotTheOneThatWasAskedFor) {
  make();
  InitOptions options;
  options.if_not_exists = true;
  const auto refused = GraphCore::init(machine_.env, kPath, std::string(kSchema) + " node New { }",
                                       options, small_options());
  ASSERT_EQ(code_of(refused), ErrorCode::already_exists);
  EXPECT_EQ(*refused.error().detail("only_given"), "node New {");
  EXPECT_GOOD(open());
}

TEST_F(Directory, PlaceThatCannotBeOneIsNamed) {
  const auto refused = GraphCore::init(machine_.env, "/no/where/graph", kSchema, {}, {});
  ASSERT_EQ(code_of(refused), ErrorCode::not_found);
  EXPECT_EQ(*refused.error().detail("path"), "/no/where");
  write(kPath, "a file");
  EXPECT_EQ(code_of(init()), ErrorCode::already_exists);
}

TEST_F(Directory, OtherThingsInItThenInitTouchesNone) {
  ASSERT_GOOD(machine_.files.create_directory(kPath));
  write("/graph/thesis.txt", "years of work");
  for (const bool if_not_exists : {false, true}) {
    InitOptions options;
    options.if_not_exists = if_not_exists;
    const auto refused = init(options);
    ASSERT_EQ(code_of(refused), ErrorCode::already_exists);
    EXPECT_EQ(*refused.error().detail("entry"), "thesis.txt");
  }
  EXPECT_EQ(*machine_.files.list(kPath), std::vector<std::string>{"thesis.txt"});
}

TEST_F(Directory, LostFormatThenInitDoesNotStartOver) {
  make();
  ASSERT_GOOD(machine_.files.remove("/graph/FORMAT"));
  const auto before = *machine_.files.list("/graph/log");

  EXPECT_EQ(code_of(open()), ErrorCode::not_found);
  EXPECT_EQ(code_of(init()), ErrorCode::already_exists);

  EXPECT_EQ(*machine_.files.list("/graph/log"), before);
}

TEST_F(Directory, DamagedFormatThenCorruptAndNothingIsRemoved) {
  make();
  ASSERT_GOOD(machine_.files.flip_bit("/graph/FORMAT", 0, 3));
  const auto before = *machine_.files.list("/graph/log");

  EXPECT_EQ(code_of(open()), ErrorCode::corrupt);
  EXPECT_EQ(code_of(init()), ErrorCode::corrupt);
  EXPECT_EQ(*machine_.files.list("/graph/log"), before);
}

// D1: only the fragments tell that this was a graph, and they cannot be looked for.
TEST_F(Directory, DamagedFormatAndLogOnAFailingDiskThenInitRemovesNothing) {
  make();
  ASSERT_GOOD(handle_of(**open()).optimize({}));
  std::string stamp = *env::read_file(machine_.files, "/graph/FORMAT", 4'096);
  stamp.replace(stamp.find("ready"), 5, "initialising");
  ASSERT_GOOD(env::replace_file(machine_.files, "/graph/FORMAT", stamp));
  const auto before = *machine_.files.list("/graph/log");
  ASSERT_GOOD(machine_.files.flip_bit("/graph/log/" + before.front(), 8, 0));

  env::FileFault fault;
  fault.operation = env::FileOperation::stat;
  for (bool was_hit = true; was_hit; ++fault.after_calls) {
    machine_.files.reset_counters();
    machine_.files.fail(fault);
    EXPECT_FALSE(init()) << fault.after_calls;
    was_hit = machine_.files.counters().of(env::FileOperation::stat) > fault.after_calls;
    machine_.files.clear_faults();
    ASSERT_EQ(*machine_.files.list("/graph/log"), before) << fault.after_calls;
  }
}

TEST_F(Directory, WhatIsNoStampInPlaceOfFormatThenCorrupt) {
  make();
  ASSERT_GOOD(machine_.files.remove("/graph/FORMAT"));
  write("/graph/FORMAT", std::string(4'097, 'x'));
  EXPECT_EQ(code_of(open()), ErrorCode::corrupt);
  EXPECT_EQ(code_of(init()), ErrorCode::corrupt);

  ASSERT_GOOD(machine_.files.remove("/graph/FORMAT"));
  ASSERT_GOOD(machine_.files.create_directory("/graph/FORMAT"));
  EXPECT_EQ(code_of(open()), ErrorCode::corrupt);
  EXPECT_EQ(code_of(init()), ErrorCode::corrupt);
}

TEST_F(Directory, InsideAGraphThenInitIsRefused) {
  make();
  for (const std::string path : {"/graph/new", "/graph/log/new", "/graph/log"}) {
    for (const bool if_not_exists : {false, true}) {
      InitOptions options;
      options.if_not_exists = if_not_exists;
      const auto refused = GraphCore::init(machine_.env, path, kSchema, options, small_options());
      ASSERT_EQ(code_of(refused), ErrorCode::bad_request) << path;
      EXPECT_EQ(*refused.error().detail("inside"), kPath);
    }
  }
  EXPECT_GOOD(open());
}

TEST_F(Directory, NamedByALinkOrADotThenItIsWhereThatLeads) {
  const ScratchDirectory scratch;
  env::Env env{env::posix_file_system(), machine_.clock, machine_.random, machine_.workers};
  const auto init_at = [&](const std::string& name) {
    return code_of(GraphCore::init(env, scratch.path(name), kSchema, {}, small_options()));
  };
  EXPECT_EQ(init_at("graph"), std::nullopt);
  std::filesystem::create_directory(scratch.path("graph/empty"));
  std::filesystem::create_directory_symlink(scratch.path("graph/empty"), scratch.path("link"));
  EXPECT_EQ(init_at("link"), ErrorCode::bad_request);
  EXPECT_EQ(init_at("graph/."), ErrorCode::already_exists);
}

TEST_F(Directory, AFolderIsALinkThenItIsReadAndReportedButNotWritten) {  // D3
  namespace fs = std::filesystem;
  env::Env env{env::posix_file_system(), machine_.clock, machine_.random, machine_.workers};
  CoreOptions to_read = small_options();
  to_read.open.read_only = true;
  for (const std::string name : {"log", "objects", "names", "state"}) {
    SCOPED_TRACE(name);
    const ScratchDirectory scratch;
    const std::string graph = scratch.path("graph");
    const std::string folder = env::join(graph, name);
    ASSERT_GOOD(GraphCore::init(env, graph, kSchema, {}, small_options()));
    fs::create_directory(folder);  // if nothing has needed it yet
    fs::rename(folder, scratch.path("elsewhere"));
    fs::create_directory_symlink(scratch.path("elsewhere"), folder);

    EXPECT_EQ(code_of(GraphCore::open(env, graph, small_options())), ErrorCode::bad_request);
    const auto reader = GraphCore::open(env, graph, to_read);
    ASSERT_GOOD(reader);
    EXPECT_NE(findings_of(handle_of(**reader).verify()).find("graph/" + name), std::string::npos);

    fs::remove(folder);
    fs::rename(scratch.path("elsewhere"), folder);
    EXPECT_GOOD(GraphCore::open(env, graph, small_options()));
  }
}

TEST_F(Directory, TheRootOfAFreshVolumeThenItTakesAGraph) {
  ASSERT_GOOD(machine_.files.create_directory(kPath));
  ASSERT_GOOD(machine_.files.create_directory("/graph/lost+found"));

  const auto made = init();

  ASSERT_GOOD(made);
  EXPECT_EQ(findings_of(handle_of(**made).verify()), "");
  EXPECT_GOOD(machine_.files.stat("/graph/lost+found"));
}

TEST_F(Directory, LostLogThenCorruptAndNeverAnEmptyGraph) {
  make();
  const std::vector<std::string> names = *machine_.files.list("/graph/log");
  for (const std::string& name : names) {
    ASSERT_GOOD(machine_.files.remove("/graph/log/" + name));
  }
  EXPECT_EQ(code_of(open()), ErrorCode::corrupt);
  ASSERT_GOOD(machine_.files.remove_directory("/graph/log"));
  EXPECT_EQ(code_of(open()), ErrorCode::corrupt);
}

TEST_F(Directory, NoGraphThenNotFound) {
  EXPECT_EQ(code_of(open()), ErrorCode::not_found);
  ASSERT_GOOD(machine_.files.create_directory(kPath));
  EXPECT_EQ(code_of(open()), ErrorCode::not_found);
}

TEST_F(Directory, BadSchemaThenNothingIsMade) {
  const auto made = GraphCore::init(machine_.env, kPath, "node {", {}, small_options());
  EXPECT_EQ(code_of(made), ErrorCode::parse_error);
  EXPECT_EQ(code_of(machine_.files.stat(kPath)), ErrorCode::not_found);
}

TEST_F(Directory, HeldByAWriterThenLockedWithItsName) {  // D2
  make();
  const auto first = open();
  ASSERT_GOOD(first);
  const auto second = open();
  ASSERT_EQ(code_of(second), ErrorCode::locked);
  EXPECT_EQ(*second.error().detail("holder"), "test");

  ASSERT_GOOD((*first)->close());
  EXPECT_GOOD(open());
}

// D2: two writers would each write over what the other was told is durable.
TEST_F(Directory, HeldByAWriterThenLockedAlsoWithoutItsFile) {
  const ScratchDirectory scratch;
  env::Env env{env::posix_file_system(), machine_.clock, machine_.random, machine_.workers};
  const std::string path = scratch.path("g");
  auto first = GraphCore::init(env, path, kSchema, {}, small_options());
  ASSERT_GOOD(first);
  std::filesystem::remove(path + "/LOCK");

  EXPECT_EQ(code_of(GraphCore::open(env, path, small_options())), ErrorCode::locked);

  ASSERT_GOOD(handle_of(**first).load(rows_of(item("a", 1)), keyed("a")));
  ASSERT_GOOD((*first)->close());
  EXPECT_GOOD(GraphCore::open(env, path, small_options()));
}

/// A lock reads it at the start, and after each attempt that failed.
struct CountingClock final : env::Clock {
  std::int64_t now_ms() const override { return env::real_env().clock.now_ms(); }
  std::int64_t steady_ns() const override {
    ++readings;
    return env::real_env().clock.steady_ns();
  }
  mutable std::atomic<int> readings = 0;
};

// Or a process that writes again and again keeps all others out.
TEST(GraphLock, WhoHasWaitedHasItBeforeWhoLetsGoAndComesBack) {
  const ScratchDirectory scratch;
  const backend::GraphDirectory directory(env::real_env(), scratch.path("g"));
  std::filesystem::create_directories(directory.log_path());
  auto held = directory.lock({.process_name = "first"});
  ASSERT_GOOD(held);
  std::atomic<int> turns = 0;
  int turn_of_waiter = -1;
  CountingClock clock;
  env::Env counted{env::real_env().files, clock, env::real_env().random, env::real_env().workers};
  const backend::GraphDirectory waiting(counted, scratch.path("g"));
  std::thread waiter([&] {
    const auto lock = waiting.lock({.wait_ms = 600'000, .process_name = "waiter"});
    ASSERT_GOOD(lock);
    turn_of_waiter = turns++;
  });
  // Probing the lock would not tell that the waiter is next in line: two attempts can both fail.
  spin_while([&] { return clock.readings < 2; });

  held->reset();
  const auto again = directory.lock({.wait_ms = 600'000, .process_name = "first"});
  ASSERT_GOOD(again);
  const int turn_of_first = turns++;

  waiter.join();
  EXPECT_EQ(turn_of_waiter, 0);
  EXPECT_EQ(turn_of_first, 1);
}

TEST(GraphLock, WhoWaitsInVainIsToldTheHolder) {
  const ScratchDirectory scratch;
  const backend::GraphDirectory directory(env::real_env(), scratch.path("g"));
  std::filesystem::create_directories(directory.log_path());
  const auto held = directory.lock({.process_name = "first"});
  ASSERT_GOOD(held);
  for (const bool others_wait : {false, true}) {
    const auto next = others_wait ? env::real_env().files.try_share(directory.log_path(),
                                                                    env::Sharing::kExclusive)
                                  : Result<std::unique_ptr<env::FileLock>>(nullptr);
    ASSERT_GOOD(next);
    for (const std::uint32_t wait_ms : {0U, 1U}) {
      const auto refused = directory.lock({.wait_ms = wait_ms, .process_name = "second"});
      ASSERT_EQ(code_of(refused), ErrorCode::locked);
      EXPECT_EQ(*refused.error().detail("holder"), "first") << others_wait << wait_ms;
    }
  }
}

TEST_F(Directory, FailedOpeningsThenTheLockIsFree) {
  make();
  for (std::uint64_t calls = 0; calls < 12; ++calls) {
    env::FileFault fault;
    fault.after_calls = calls;
    machine_.files.fail(fault);
    static_cast<void>(open().ok());
    machine_.files.clear_faults();
    EXPECT_GOOD(open());
  }
}

}  // namespace
}  // namespace braid::engine
