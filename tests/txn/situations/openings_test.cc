// SPDX-License-Identifier: Apache-2.0
// Situations in which other databases began empty over files that they could not read, could not be
// opened any more, or believed a damaged number and grew.
#include <bit>
#include <list>

#include "base/env/file_system.h"
#include "engine/admin/export.h"
#include "situation_fixture.h"
#include "storage/directory/graph_directory.h"
#include "storage/log/file_log.h"

namespace braid::graph_test {
namespace {

engine::CoreOptions options_of(bool read_only) {
  engine::CoreOptions options = manual_options();
  options.inline_budget.rows_max = 3;
  options.open.read_only = read_only;
  return options;
}

Result<std::shared_ptr<engine::GraphCore>> open(SimMachine& machine, bool read_only = false) {
  return engine::GraphCore::open(machine.env, kPath, options_of(read_only));
}

/// A closed graph with a file of every kind; returns what it exports.
std::string make_graph(SimMachine& machine) {
  auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, options_of(false));
  std::string links;
  for (int i = 0; i < 4; ++i) {
    links += fmt::format(R"({{"edge":"Link","from":"i0{0}","to":"i0{1}",)"
                         R"("data":{{"id":"01ARZ3NDEKTSV4RRFFQ69G5FA{0}"}}}})"
                         "\n",
                         i, i + 1);
  }
  EXPECT_GOOD(handle_of(*core).load(rows_of(items(0, 20) + links), keyed("files")));
  EXPECT_GOOD(handle_of(*core).load(rows_of(items(20, 22)), keyed("record")));
  EXPECT_GOOD(handle_of(*core).load(rows_of(item("i07", 1)), keyed("again", LoadMode::kMerge)));
  EXPECT_GOOD(handle_of(*core).mutate("query q() { delete Item where slug = \"i15\" }", {}, {}));
  EXPECT_GOOD(handle_of(*core).optimize({}));  // the deleted row is marked in its file
  EXPECT_GOOD(handle_of(*core).load(rows_of(items(22, 24)), keyed("last")));
  EXPECT_GOOD(core->close());
  return items(0, 15) + items(16, 24) + links;
}

Result<std::string> shown_by(engine::GraphCore& core) {
  std::string text;
  BRAID_ASSIGN(const auto snapshot, core.snapshot("main"));
  BRAID_TRY(engine::export_jsonl(*snapshot, {}, [&](std::string_view piece) -> Status {
    text += piece;
    return Unit{};
  }));
  return text;
}

/// Path and size of every file below.
std::map<std::string, std::uint64_t> files_below(env::FileSystem& files, const std::string& path) {
  std::map<std::string, std::uint64_t> out;
  const std::vector<std::string> names = *files.list(path);
  for (const std::string& name : names) {
    const std::string below = env::join(path, name);
    const env::FileInfo info = *files.stat(below);
    if (info.is_directory) {
      out.merge(files_below(files, below));
    } else {
      out[below] = info.size_bytes;
    }
  }
  return out;
}

// 16: data that was there and could not be read was taken for none, and the server began empty.
TEST(Situation16, WhatCannotBeReadIsNeverAnEmptyGraph) {
  SimMachine machine;
  const std::string rows = make_graph(machine);
  const auto before = files_below(machine.files, kPath);
  for (const ErrorCode code : {ErrorCode::io_error, ErrorCode::permission}) {
    for (const char* const part : {"/g/FORMAT", "/g/log", "/g/objects", "/g/"}) {
      SCOPED_TRACE(fmt::format("{} {}", name_of(code), part));
      machine.files.fail({.path_part = part, .times = UINT64_MAX, .code = code});
      for (const bool read_only : {true, false}) {
        const auto core = open(machine, read_only);
        const auto shown = core ? shown_by(**core) : Result<std::string>(core.error());
        EXPECT_EQ(code_of(shown), code);
      }
      const auto made = engine::GraphCore::init(machine.env, kPath, kSchema, {}, options_of(false));
      EXPECT_NE(code_of(made), std::nullopt);
      machine.files.clear_faults();

      for (const auto& [path, size] : before) {
        EXPECT_TRUE(machine.files.stat(path).ok()) << path;
      }
      const auto core = open(machine);
      ASSERT_GOOD(core);
      EXPECT_EQ(*shown_by(**core), rows);
    }
  }
}

// 16: not even where the stamp says that there is nothing yet to lose (D1).
TEST(Situation16, AnInitRemovesNoLogThatItCannotRead) {
  SimMachine machine;
  const std::string rows = make_graph(machine);
  const backend::GraphDirectory directory(machine.env, kPath);
  backend::FormatStamp stamp = *directory.read_format();
  stamp.ready = false;
  ASSERT_GOOD(directory.write_format(stamp));
  for (const ErrorCode code : {ErrorCode::io_error, ErrorCode::permission}) {
    machine.files.fail({.operation = env::FileOperation::open,
                        .path_part = "/g/log/",
                        .times = UINT64_MAX,
                        .code = code});
    EXPECT_EQ(code_of(engine::GraphCore::init(machine.env, kPath, kSchema, {}, options_of(false))),
              code);
    machine.files.clear_faults();
  }

  stamp.ready = true;
  ASSERT_GOOD(directory.write_format(stamp));
  const auto core = open(machine);
  ASSERT_GOOD(core);
  EXPECT_EQ(*shown_by(**core), rows);
}

// 18: a whole log could not be replayed: a crash at the same byte, and 399 starts.
TEST(Situation18, ARecordThatCannotBeReplayedIsNamedAtEveryOpening) {
  SimMachine machine;
  const std::string rows = make_graph(machine);
  Position bad;
  {
    const auto log = log::FileLog::open(machine.env, "/g/log", std::nullopt, options_of(false).log);
    ASSERT_GOOD(log);
    // Each checksum of it is right; but it was committed before, and cannot be again.
    const auto last = log::read_one(**log, (*log)->tail().last);
    ASSERT_GOOD(last);
    bad = last->position.next();
    const std::vector<log::RecordDraft> group = {{last->type, last->sections}};
    ASSERT_EQ((*log)->append(bad, group, (*log)->clock_ms()).outcome, log::AppendOutcome::kDone);
    ASSERT_GOOD((*log)->verify());
    ASSERT_GOOD((*log)->close());
  }
  for (int start = 0; start < 6; ++start) {
    const auto core = open(machine, start % 2 == 0);
    ASSERT_EQ(code_of(core), ErrorCode::corrupt);
    ASSERT_NE(core.error().detail("position"), nullptr) << text_of(core);
    EXPECT_EQ(*core.error().detail("position"), std::to_string(bad.value));
    EXPECT_NE(text_of(core).find("its receipt names another position"), std::string::npos)
        << text_of(core);
  }
  const auto log = log::FileLog::open_read_only(machine.env, "/g/log", std::nullopt);
  ASSERT_GOOD(log);
  EXPECT_EQ((*log)->tail().last, bad);

  engine::CoreOptions before = options_of(true);
  before.open.up_to = Position{bad.value - 1};
  const auto saved = engine::GraphCore::open(machine.env, kPath, before);
  ASSERT_GOOD(saved);
  EXPECT_EQ(*shown_by(**saved), rows);
}

TEST(Situation18, APartOfTheLogIsThereAndOnlyRead) {
  SimMachine machine;
  make_graph(machine);
  engine::CoreOptions options = options_of(true);
  options.open.up_to = Position{1};
  EXPECT_EQ(*shown_by(**engine::GraphCore::open(machine.env, kPath, options)), "");
  options.open.up_to = Position{1'000};
  EXPECT_EQ(code_of(engine::GraphCore::open(machine.env, kPath, options)), ErrorCode::not_found);
  options.open.read_only = false;
  EXPECT_EQ(code_of(engine::GraphCore::open(machine.env, kPath, options)), ErrorCode::bad_request);
}

/// Where files have what the rest is found by: their beginnings and ends, and those of the blocks
/// of a log.
std::vector<std::uint64_t> places_in(const std::string& path, std::uint64_t size) {
  constexpr std::uint64_t kBlock = 4'096;
  constexpr std::uint64_t kHead = 128;
  constexpr std::uint64_t kTail = 256;
  const bool is_log = path.find("/log/") != std::string::npos;
  std::vector<std::uint64_t> places;
  for (std::uint64_t at = 0; at + 8 <= size; at += 8) {
    const bool is_head = is_log ? at % kBlock < kHead : at < kHead;
    if (is_head || (!is_log && at + kTail >= size)) places.push_back(at);
  }
  return places;
}

// 24: a float was written over eight bytes of a list of pages, and the file grew to 892 GiB.
TEST(Situation24, AFloatInPlaceOfAnyNumberIsFoundBeforeItIsUsed) {
  const auto number = std::bit_cast<std::array<char, 8>>(3.141592653589793);
  SimMachine pristine;
  const std::string rows = make_graph(pristine);
  const auto files = files_below(pristine.files, kPath);
  std::uint64_t size_before = 0;
  for (const auto& [path, size] : files) size_before += size;
  int refusals = 0;
  for (const auto& [path, size] : files) {
    for (const std::uint64_t at : places_in(path, size)) {
      SCOPED_TRACE(fmt::format("{} at {}", path, at));
      const auto disk = pristine.files.copy();
      env::Env env{*disk, pristine.clock, pristine.random, pristine.workers};
      ASSERT_GOOD((*disk->open(path, env::OpenMode::kReadWrite))
                      ->write_at(at, {number.data(), number.size()}));
      const auto core = engine::GraphCore::open(env, kPath, options_of(false));
      const auto shown = core ? shown_by(**core) : Result<std::string>(core.error());
      if (shown) {
        ASSERT_EQ(*shown, rows);
      } else {
        ASSERT_EQ(shown.error().kind(), ErrorKind::kCorrupt) << text_of(shown);
        refusals += 1;
      }
      if (core) {
        static_cast<void>(handle_of(**core).load(rows_of(items(30, 50)), keyed("more")).ok());
        static_cast<void>(handle_of(**core).optimize({.compact_all = true}).ok());
        static_cast<void>((*core)->close().ok());
      }
      std::uint64_t size_after = 0;
      for (const auto& [name, now] : files_below(*disk, kPath)) size_after += now;
      ASSERT_LT(size_after, size_before + (1U << 20U));
    }
  }
  EXPECT_GT(refusals, 100);
}

// 27: a pool opened handles that only read, and closed them; the next writer heard of a checkpoint
// in progress, for ever.
TEST(Situation27, AfterAnyUseOfAPoolOfReadersAWriterOpensAtOnce) {
  const ScratchDirectory scratch;
  const std::string path = scratch.path("g");
  OpenOptions writing;
  writing.lock_wait_ms = 0;
  OpenOptions reading = writing;
  reading.read_only = true;
  CleanupOptions last_only;
  last_only.keep_commits = 1;
  ASSERT_GOOD(Graph::init(path, kSchema));
  env::Xoshiro256 chance(27);
  std::list<Graph> pool;
  for (int round = 0; round < 12; ++round) {
    for (int step = 0; step < 8; ++step) {
      if (pool.size() < 4 && !chance.one_in(3)) {
        auto reader = Graph::open(path, reading);
        ASSERT_GOOD(reader);
        EXPECT_EQ(count_of(*reader, "a"), round == 0 ? std::nullopt : std::optional(round - 1));
        pool.push_back(*std::move(reader));
      } else if (!pool.empty()) {
        if (chance.one_in(2)) ASSERT_GOOD(pool.front().close());
        pool.pop_front();
      }
    }
    auto writer = Graph::open(path, writing);
    ASSERT_GOOD(writer);
    ASSERT_GOOD(writer->load(rows_of(item("a", round)),
                             keyed(fmt::format("k{}", round), LoadMode::kMerge)));
    EXPECT_GOOD(writer->cleanup(last_only));
    pool.clear();
    EXPECT_GOOD(writer->cleanup(last_only));
    ASSERT_GOOD(writer->close());
  }
}

}  // namespace
}  // namespace braid::graph_test
