// SPDX-License-Identifier: Apache-2.0
// Somebody puts another file in the place of one of the log's, before each single call that the
// writer makes: while it appends, begins a segment, or recovers (L19, L20).
#include <tuple>

#include "file_log_fixture.h"

namespace braid::log {
namespace {

constexpr std::uint64_t kSegmentBytes = 64 << 10;
constexpr std::size_t kFillsASegment = 40'000;
/// Small ones; and with the first of them the spare is due.
constexpr std::size_t kLeavesRoomForTwo = 34'000;
constexpr const char* kTheirs = "/theirs";

/// What the writer is about, with a third record.
struct Work {
  const char* name;
  std::size_t body_bytes;
  bool has_failed_sync;
};
const Work kWorks[] = {{"Appending", 500, false},
                       {"BeginningASegment", kFillsASegment, false},
                       {"Recovering", 500, true},
                       {"RecoveringTheFirstGroupOfASegment", kFillsASegment, true}};

/// What is put in whose place.
struct Intruder {
  enum class Bytes : std::uint8_t { kAsOneRecordAgo, kEqual, kZeros };
  const char* name;
  /// Empty: the last segment.
  std::string_view victim;
  Bytes bytes;
  /// 0: as many as the victim has bytes.
  std::uint64_t zeros_count = 0;
};
using Bytes = Intruder::Bytes;
const Intruder kIntruders[] = {
    {"AnOlderSegment", "", Bytes::kAsOneRecordAgo},
    {"AnEqualSegment", "", Bytes::kEqual},
    {"ALargerReserve", kReserveName, Bytes::kZeros, 8 * kSegmentBytes},
    {"AnEqualReserve", kReserveName, Bytes::kZeros},
    {"ASmallerSpare", kSpareName, Bytes::kZeros, kBlockBytes},
    {"AnEqualSpare", kSpareName, Bytes::kZeros},
};

/// A log of two records, with its reserve and its spare, in the middle of the work.
class Scene {
 public:
  Scene(const Work& work, const Intruder& intruder) : work_(work), intruder_(intruder) {
    EXPECT_EQ(append_one(kLeavesRoomForTwo), AppendOutcome::kDone);
    older_ = bytes_of(last_segment());
    EXPECT_EQ(append_one(500), AppendOutcome::kDone);
    machine.workers.run_due();
    EXPECT_GOOD(machine.files.stat(env::join(kDirectory, kSpareName)));
    if (!work.has_failed_sync) return;
    // That of the group: after those of the new segment's header and the old one's end.
    const std::uint64_t syncs_before = work.body_bytes == kFillsASegment ? 2 : 0;
    machine.files.fail({.operation = FileOperation::sync, .after_calls = syncs_before});
    EXPECT_EQ(append_one(work.body_bytes), AppendOutcome::kUnknown);
    EXPECT_EQ(log_->stats().segments_started, syncs_before == 0 ? 1U : 2U);
  }

  ~Scene() { machine.files.set_hook(nullptr); }  // the log ends after what the hook uses

  /// Before that call from now; the machine stops after so many more, if it is to.
  void intrude_at(int call, std::optional<std::uint64_t> stop_after = {}) {
    machine.files.set_hook([=, this](FileOperation operation, std::string_view path) mutable {
      if (call-- != 0) return;
      is_at_a_rename = operation == FileOperation::rename && path.ends_with(intruder_.victim);
      intrude();
      if (stop_after) machine.files.halt_after(*stop_after);
    });
  }

  /// As the owner of a log does: it recovers, and sends again what is not there.
  bool finish_work() {
    for (int attempt = 0; attempt < 4; ++attempt) {
      if (!log_->recover()) continue;
      if (log_->tail().last == Position{3}) return true;
      if (append_one(work_.body_bytes) == AppendOutcome::kDone) return true;
    }
    return false;
  }
  Status close() { return log_->close(); }

  /// How many records there are after a power cut.
  Result<std::size_t> cut_power(std::uint64_t seed) {
    machine.files.set_hook(nullptr);
    theirs_.reset();
    machine.files.crash(seed);
    log_.reset();
    BRAID_ASSIGN(const auto again, FileLog::open(machine.env, kDirectory, test_graph()));
    BRAID_TRY(again->verify());
    BRAID_ASSIGN(const auto records, read_all(*again));
    return records.size();
  }

  bool has_intruded() const { return theirs_ != nullptr; }
  bool is_theirs_untouched() const {
    const auto now = env::read_exactly(*theirs_, kTheirs, 0, *theirs_->size());
    return now && *now == their_bytes_;
  }

  SimMachine machine;
  /// Between the writer's last look at the victim's name and its use of it.
  bool is_at_a_rename = false;

 private:
  AppendOutcome append_one(std::size_t body_bytes) {
    log_->show(log_->tail().last);
    return append(*log_, make_group(machine.random, 1, body_bytes, "g")).outcome;
  }
  std::string bytes_of(const std::string& path) {
    return *env::read_file(machine.files, path, kSegmentBytes);
  }
  std::string zeros_for(const std::string& path) {
    const auto victim = machine.files.stat(path);
    const std::uint64_t as_many = victim ? victim->size_bytes : kSegmentBytes;
    return std::string(intruder_.zeros_count > 0 ? intruder_.zeros_count : as_many, '\0');
  }
  std::string last_segment() {
    const auto names = *machine.files.list(kDirectory);
    const auto is_segment = [](const std::string& name) {
      return name.starts_with('0') && name.ends_with(".seg");
    };
    return env::join(kDirectory, *std::find_if(names.rbegin(), names.rend(), is_segment));
  }
  void intrude() {
    const std::string path =
        intruder_.victim.empty() ? last_segment() : env::join(kDirectory, intruder_.victim);
    their_bytes_ = intruder_.bytes == Bytes::kZeros   ? zeros_for(path)
                   : intruder_.bytes == Bytes::kEqual ? bytes_of(path)
                                                      : older_;
    EXPECT_GOOD(env::replace_file(machine.files, path, their_bytes_));
    theirs_ = *machine.files.open(path, env::OpenMode::kRead);
  }

  const Work work_;
  const Intruder intruder_;
  std::unique_ptr<FileLog> log_ =
      *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(kSegmentBytes));
  std::string older_;
  std::string their_bytes_;
  std::unique_ptr<env::File> theirs_;
};

class Meddling : public testing::TestWithParam<std::tuple<Work, Intruder>> {
 protected:
  const Work& work_ = std::get<Work>(GetParam());
  const Intruder& intruder_ = std::get<Intruder>(GetParam());
};

TEST_P(Meddling, AtAnyCallLosesNothing) {  // L19, L20
  for (int call = 0;; ++call) {
    SCOPED_TRACE(call);
    Scene scene(work_, intruder_);
    scene.intrude_at(call);

    ASSERT_TRUE(scene.finish_work());
    ASSERT_TRUE(scene.has_intruded() || call > 0);
    if (!scene.has_intruded()) return;
    ASSERT_GOOD(scene.close());

    ASSERT_TRUE(!intruder_.victim.empty() || scene.is_theirs_untouched());
    const Result<std::size_t> count = scene.cut_power(1);
    ASSERT_GOOD(count);
    ASSERT_EQ(*count, 3U);
  }
}

TEST_P(Meddling, NorDoesACrashAtAnyCallAfterThat) {  // L19, L20
  if (intruder_.bytes == Bytes::kAsOneRecordAgo)
    GTEST_SKIP() << "until it is put back, that is the log";
  for (int call = 0;; ++call) {
    for (std::uint64_t more = 0;; ++more) {
      Scene scene(work_, intruder_);
      scene.intrude_at(call, more);

      const bool is_acknowledged = scene.finish_work();
      if (!scene.has_intruded()) return;
      if (scene.is_at_a_rename && !intruder_.victim.empty()) break;  // docs/formats/log.md
      const bool was_stopped = scene.machine.files.is_halted();

      const Result<std::size_t> count = scene.cut_power(more);
      ASSERT_EQ(text_of(count), "success") << call << " and " << more;
      ASSERT_GE(*count, is_acknowledged ? 3U : 2U) << call << " and " << more;
      if (!was_stopped) break;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(All, Meddling,
                         testing::Combine(testing::ValuesIn(kWorks), testing::ValuesIn(kIntruders)),
                         [](const auto& of) {
                           return std::string(std::get<Intruder>(of.param).name) + "While" +
                                  std::get<Work>(of.param).name;
                         });

// As a copy of a closed graph that was interrupted leaves them.
TEST_F(FileLogTest, SpareAndReserveThatEndWithinABlockAreNotUsed) {  // L20
  for (const bool is_clean : {true, false}) {
    SimMachine machine;
    auto log = *FileLog::create(machine.env, kDirectory, test_graph(), segments_of(kSegmentBytes));
    expect_done(append(*log, make_group(machine.random, 1, kFillsASegment, "g")));
    ASSERT_TRUE(!is_clean || log->close());
    machine.files.crash(1);
    log.reset();
    for (const std::string_view name : {kSpareName, kReserveName}) {
      const std::string odd(kSegmentBytes + 100, '\0');
      ASSERT_GOOD(env::replace_file(machine.files, env::join(kDirectory, name), odd));
    }

    log = *FileLog::open(machine.env, kDirectory, test_graph(), segments_of(kSegmentBytes));
    expect_done(append(*log, make_group(machine.random, 1, kFillsASegment, "g")));
    ASSERT_GOOD(log->close());

    const auto again = FileLog::open(machine.env, kDirectory, test_graph());
    ASSERT_EQ(text_of(again), "success");
    EXPECT_EQ((*again)->tail().last, Position{2});
  }
}

}  // namespace
}  // namespace braid::log
