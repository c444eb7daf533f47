// SPDX-License-Identifier: Apache-2.0
// Leases, fencing and unknown outcomes of the shared log.
#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include <gtest/gtest.h>

#include "shared_log_fixture.h"
#include "storage/remote/remote_files.h"
#include "storage/remote/store/object_log.h"

namespace braid::log {
namespace {

/// The network between the handles and the store. A fault applies to the next write.
class UnreliableLogStore final : public store::LogStore {
 public:
  enum class Fault : std::uint8_t { kNone, kReplyLost, kDelayed, kSentTwice };

  explicit UnreliableLogStore(std::shared_ptr<LogStore> real) : real_(std::move(real)) {}

  Result<bool> put_if_absent(store::Slot slot, std::string_view bytes) override {
    const Fault now = std::exchange(fault, Fault::kNone);
    if (const auto event = std::exchange(before_write, nullptr)) event();
    if (now == Fault::kDelayed) delayed_.push_back({slot, std::string(bytes)});
    if (now == Fault::kReplyLost || now == Fault::kSentTwice)
      BRAID_TRY(real_->put_if_absent(slot, bytes));
    if (now == Fault::kDelayed || now == Fault::kReplyLost)
      return Error(ErrorCode::unavailable, "timeout");
    return real_->put_if_absent(slot, bytes);
  }
  void deliver() {
    for (const auto& entry : std::exchange(delayed_, {}))
      EXPECT_GOOD(real_->put_if_absent(entry.slot, entry.bytes));
  }
  Result<std::optional<std::string>> get(store::Slot slot) override {
    if (const auto event = std::exchange(before_read, nullptr)) event();
    return real_->get(slot);
  }
  Result<bool> contains(store::Slot slot) override { return real_->contains(slot); }
  Result<std::optional<store::Slot>> last_up_to(store::Slot slot) override {
    return real_->last_up_to(slot);
  }
  Result<std::vector<store::SlotEntry>> read(store::Slot first, store::Slot last) override {
    return real_->read(first, last);
  }
  Status remove_before(store::Slot end, const std::vector<store::Slot>& kept) override {
    return real_->remove_before(end, kept);
  }

  Fault fault = Fault::kNone;
  /// What happens while the next write is on its way.
  std::function<void()> before_write;
  std::function<void()> before_read;

 private:
  const std::shared_ptr<LogStore> real_;
  std::vector<store::SlotEntry> delayed_;
};

class SharedLogTest : public testing::Test {
 protected:
  using Fault = UnreliableLogStore::Fault;

  SharedLogTest() {
    place_.stores.log = network_;
    log_ = place_.create();
  }
  AppendOutcome write(CommitLog& log, const std::string& body, Fault fault = Fault::kNone) {
    network_->fault = fault;
    const AppendOutcome outcome = append(log, {make_draft(machine_.random, body)}).outcome;
    network_->fault = Fault::kNone;
    return outcome;
  }
  std::vector<std::string> stored() {
    const auto follower = place_.follow();
    EXPECT_GOOD(follower->verify());
    const auto records = read_all(*follower);
    std::vector<std::string> bodies;
    for (const Record& record : *records) bodies.push_back(body_of(record));
    return bodies;
  }

  void lose(store::Slot slot) {
    EXPECT_GOOD(place_.stores.objects->remove(store::key_of_slot(slot)));
  }
  void expect_no_takeover() {
    const shared::EntryHeader head = **shared::read_head(*network_);
    const auto held = shared::take_lease(machine_.env, place_.stores, head, head.lease, 0);
    ASSERT_FALSE(held);
    EXPECT_EQ(held.error().code(), ErrorCode::corrupt);
  }
  /// Leaves only the record "kept" in the log.
  void take_over_and_truncate(int takeovers) {
    for (int i = 1; i < takeovers; ++i) place_.usurp();
    const auto last = place_.usurp();
    EXPECT_EQ(write(*last, "truncated"), AppendOutcome::kDone);
    EXPECT_EQ(write(*last, "kept"), AppendOutcome::kDone);
    EXPECT_GOOD(last->truncate_below(last->tail().last));
  }

  SimMachine machine_;
  SharedLogPlace place_{"", machine_.clock, machine_.workers};
  std::shared_ptr<UnreliableLogStore> network_ =
      std::make_shared<UnreliableLogStore>(place_.stores.log);
  std::unique_ptr<shared::SharedLog> log_;
};

TEST_F(SharedLogTest, RenewedLeaseIsKeptAndSilentOneIsTaken) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(place_.try_take(), nullptr);
    machine_.clock.advance_ms(SharedLogPlace::kPeriodMs);
    EXPECT_GOOD(log_->check_lease());
  }
  const auto successor = place_.take_over();
  ASSERT_NE(successor, nullptr);
  EXPECT_EQ(log_->check_lease().error().code(), ErrorCode::fenced);
  EXPECT_EQ(log_->describe_lease()->state, WriterLease::State::kHeld);
  EXPECT_EQ(successor->describe_lease()->placement_epoch, 2U);
}

TEST_F(SharedLogTest, DeposedWriterIsFencedWithoutAClockEvenAfterTruncation) {
  const auto successor = place_.usurp();
  ASSERT_EQ(write(*successor, "a"), AppendOutcome::kDone);
  ASSERT_EQ(write(*successor, "b"), AppendOutcome::kDone);
  ASSERT_GOOD(successor->truncate_below({2}));
  EXPECT_EQ(write(*log_, "late"), AppendOutcome::kLost);
  EXPECT_GOOD(log_->close());
  EXPECT_EQ(write(*successor, "c"), AppendOutcome::kDone);
  EXPECT_EQ(stored(), (std::vector<std::string>{"b", "c"}));
}

TEST_F(SharedLogTest, WriteOnItsWayDuringManyTakeoversIsNotAcknowledged) {
  network_->before_write = [this] { take_over_and_truncate(50); };  // no clock moves
  EXPECT_NE(write(*log_, "late"), AppendOutcome::kDone);
  EXPECT_EQ(log_->check_lease().error().code(), ErrorCode::fenced);
  EXPECT_EQ(stored(), (std::vector<std::string>{"kept"}));
}

TEST_F(SharedLogTest, LateWriteIntoATruncatedSlotIsNotAcknowledged) {
  network_->before_write = [this] {
    machine_.clock.advance_ms(SharedLogPlace::kPeriodMs);
    take_over_and_truncate(20);
    lose({1, 1});  // an older version keeps only 16 markers
  };
  EXPECT_EQ(write(*log_, "late"), AppendOutcome::kUnknown);
  EXPECT_FALSE(log_->recover());
  EXPECT_EQ(stored(), (std::vector<std::string>{"kept"}));
}

TEST_F(SharedLogTest, TruncatedOutcomeBehindAKeptMarkerStaysUnknown) {
  log_ = place_.usurp();
  ASSERT_EQ(write(*log_, "arrived", Fault::kReplyLost), AppendOutcome::kUnknown);
  take_over_and_truncate(1);
  EXPECT_FALSE(log_->recover());
}

TEST_F(SharedLogTest, OnlyAWriteAfterAPauseReadsItsPredecessor) {
  ASSERT_EQ(write(*log_, "a"), AppendOutcome::kDone);
  bool has_read = false;
  network_->before_read = [&] { has_read = true; };
  machine_.clock.advance_ms(9);
  ASSERT_EQ(write(*log_, "b"), AppendOutcome::kDone);
  EXPECT_FALSE(has_read);
  machine_.clock.advance_ms(10);
  ASSERT_EQ(write(*log_, "c"), AppendOutcome::kDone);
  EXPECT_TRUE(has_read);
}

TEST_F(SharedLogTest, NothingIsAppendedAfterALostEntry) {
  ASSERT_EQ(write(*log_, "a"), AppendOutcome::kDone);
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  lose({2, 0});
  machine_.clock.advance_ms(SharedLogPlace::kPeriodMs / 2);
  EXPECT_EQ(write(*log_, "after"), AppendOutcome::kRefused);
  EXPECT_GOOD(log_->close());
  EXPECT_EQ(stored(), (std::vector<std::string>{"a"}));
}

TEST_F(SharedLogTest, CloseLeavesNoMarkerAfterALostEntry) {
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  lose({1, 1});
  EXPECT_GOOD(log_->close());
  ASSERT_EQ(write(*place_.take_over(), "next"), AppendOutcome::kDone);
  EXPECT_EQ(stored(), (std::vector<std::string>{"next"}));
}

TEST_F(SharedLogTest, LateWriteAfterALostEntryIsWithdrawn) {
  ASSERT_EQ(write(*log_, "a"), AppendOutcome::kDone);
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  network_->before_write = [this] {
    machine_.clock.advance_ms(SharedLogPlace::kPeriodMs);
    lose({2, 0});
  };
  EXPECT_EQ(write(*log_, "after"), AppendOutcome::kUnknown);
  EXPECT_EQ(log_->recover().error().code(), ErrorCode::corrupt);
  EXPECT_EQ(stored(), (std::vector<std::string>{"a"}));
}

TEST_F(SharedLogTest, WriteOnItsWayWhenALossIsNoticedIsWithdrawn) {
  ASSERT_EQ(write(*log_, "a"), AppendOutcome::kDone);
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  network_->before_write = [this] {
    lose({2, 0});
    EXPECT_FALSE(log_->seal());  // looks at the end of the log, as a renewal does
  };
  EXPECT_EQ(write(*log_, "after"), AppendOutcome::kUnknown);
  EXPECT_EQ(stored(), (std::vector<std::string>{"a"}));
}

TEST_F(SharedLogTest, WriteOnItsWayWhenAnEarlierGapIsNoticedIsNotAcknowledged) {
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  machine_.clock.advance_ms(SharedLogPlace::kPeriodMs);
  ASSERT_EQ(write(*log_, "a"), AppendOutcome::kDone);  // renews first
  network_->before_write = [this] {
    lose({1, 1});
    machine_.clock.advance_ms(SharedLogPlace::kPeriodMs);
    EXPECT_FALSE(log_->check_lease());
  };
  EXPECT_EQ(write(*log_, "after"), AppendOutcome::kUnknown);
  expect_no_takeover();
}

TEST_F(SharedLogTest, WriteThatArrivesAfterALossWasNoticedIsNotContinued) {
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  ASSERT_EQ(write(*log_, "after", Fault::kDelayed), AppendOutcome::kUnknown);
  lose({1, 1});
  EXPECT_FALSE(log_->recover());
  network_->deliver();
  expect_no_takeover();
}

TEST_F(SharedLogTest, LossIsNoticedAlthoughAWriteOvertakesTheCheck) {
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  network_->before_read = [this] {
    EXPECT_EQ(write(*log_, "after"), AppendOutcome::kDone);
    lose({1, 1});
  };
  EXPECT_FALSE(log_->check_head());
  EXPECT_EQ(write(*log_, "next"), AppendOutcome::kRefused);
  expect_no_takeover();
}

TEST_F(SharedLogTest, LostSlotThatTheNextWriterPassesOverIsNoGap) {
  ASSERT_GOOD(log_->close());
  log_ = place_.take_over();
  ASSERT_EQ(write(*log_, "lost"), AppendOutcome::kDone);
  ASSERT_EQ(write(*log_, "lost too"), AppendOutcome::kDone);
  for (const store::Slot slot : {store::Slot{1, 2}, {1, 3}, {2, 0}}) lose(slot);
  EXPECT_FALSE(log_->check_head());
  const auto next = place_.take_over();  // with the same epoch
  ASSERT_EQ(
      append(*next, {make_draft(machine_.random, "a"), make_draft(machine_.random, "b")}).outcome,
      AppendOutcome::kDone);
  ASSERT_EQ(write(*next, "c"), AppendOutcome::kDone);
  ASSERT_NE(place_.take_over(), nullptr);
  EXPECT_EQ(stored(), (std::vector<std::string>{"a", "b", "c"}));
}

TEST_F(SharedLogTest, TruncatedOutcomeStaysUnknown) {
  ASSERT_EQ(write(*log_, "arrived", Fault::kReplyLost), AppendOutcome::kUnknown);
  ASSERT_GOOD(place_.usurp()->truncate_below({2}));
  EXPECT_FALSE(log_->recover());
  EXPECT_FALSE(log_->recover());
}

TEST_F(SharedLogTest, FollowerFindsTheEndAcrossATruncation) {
  const auto follower = place_.follow();
  for (const char* const body : {"a", "b", "c"})
    ASSERT_EQ(write(*log_, body), AppendOutcome::kDone);
  ASSERT_GOOD(log_->truncate_below({3}));
  EXPECT_EQ(follower->refresh()->last, Position{3});
  EXPECT_EQ(read_one(*follower, {2}).error().code(), ErrorCode::history_reclaimed);
}

TEST_F(SharedLogTest, LogHoldsExactlyWhatWritersWereTold) {
  std::vector<std::string> expected;
  std::set<AppendOutcome> outcomes;
  for (int step = 0; step < 200; ++step) {
    const auto one_in = [this](std::uint64_t count) { return machine_.random.u64() % count == 0; };
    std::unique_ptr<shared::SharedLog> successor = one_in(8) ? place_.usurp() : nullptr;
    const std::string body = std::to_string(step);
    const Position before = log_->tail().last;
    const AppendOutcome outcome = write(*log_, body, static_cast<Fault>(machine_.random.u64() % 4));
    outcomes.insert(outcome);
    if (one_in(3)) network_->deliver();
    if (one_in(8)) successor = place_.usurp();
    if (outcome == AppendOutcome::kUnknown) {
      EXPECT_FALSE(log_->await_shown());
      network_->fault = static_cast<Fault>(machine_.random.u64() % 4);
      std::ignore = log_->recover();
      ASSERT_GOOD(log_->recover());
    }
    if (outcome == AppendOutcome::kDone ||
        (outcome == AppendOutcome::kUnknown && log_->tail().last > before))
      expected.push_back(body);
    network_->deliver();
    if (successor != nullptr) log_ = std::move(successor);
  }
  EXPECT_EQ(outcomes.size(), 3U);
  EXPECT_EQ(stored(), expected);
}

TEST_F(SharedLogTest, DeposedWriterCannotDeleteItsSuccessorsChunk) {
  const std::string chunk = "objects/blobs/ab/ab" + std::string(62, '0');
  shared::RemoteFiles deposed(*place_.stores.objects, machine_.clock, 0, true);
  shared::RemoteFiles successor(*place_.stores.objects, machine_.clock, 1, true);
  ASSERT_GOOD(deposed.put(chunk, "data"));
  EXPECT_EQ(*successor.size(chunk), 4U);
  EXPECT_FALSE(successor.is_reusable(chunk));
  ASSERT_GOOD(successor.put(chunk, "data"));
  ASSERT_GOOD(deposed.remove(chunk));
  EXPECT_EQ(*successor.list("objects/blobs/"), (shared::FileSizes{{chunk, 4}}));
  ASSERT_GOOD(deposed.put(chunk, "data"));
  ASSERT_GOOD(successor.remove(chunk));
  EXPECT_TRUE(successor.list("objects/blobs/")->empty());
}

}  // namespace
}  // namespace braid::log
