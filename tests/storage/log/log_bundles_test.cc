// SPDX-License-Identifier: Apache-2.0
// The requests with which a follower reads a log that has an object for each entry.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "shared_log_fixture.h"
#include "storage/remote/shared_checkpoints.h"
#include "storage/remote/store/object_log.h"

namespace braid::log {
namespace {

/// Counts the entries that are read from their own slots, and the searches for the last one.
class CountingLogStore final : public store::LogStore {
 public:
  explicit CountingLogStore(std::shared_ptr<LogStore> real) : real_(std::move(real)) {}

  Result<bool> put_if_absent(store::Slot slot, std::string_view bytes) override {
    return real_->put_if_absent(slot, bytes);
  }
  Result<std::optional<std::string>> get(store::Slot slot) override { return real_->get(slot); }
  Result<bool> contains(store::Slot slot) override { return real_->contains(slot); }
  Result<std::optional<store::Slot>> last_up_to(store::Slot slot) override {
    ++searches;
    return real_->last_up_to(slot);
  }
  Result<std::vector<store::SlotEntry>> read(store::Slot first, store::Slot last) override {
    return real_->read(first, last);
  }
  Result<std::vector<store::SlotEntry>> read_records(store::Slot first, store::Slot last) override {
    auto found = real_->read_records(first, last);
    if (found) entries += found->size();
    return found;
  }
  bool reads_singly() const override { return is_single; }
  Status remove_before(store::Slot end, const std::vector<store::Slot>& kept) override {
    return real_->remove_before(end, kept);
  }

  bool is_single = true;
  std::size_t entries = 0;
  std::size_t searches = 0;

 private:
  const std::shared_ptr<LogStore> real_;
};

class LogBundlesTest : public testing::Test {
 protected:
  LogBundlesTest() {
    place_.stores.log = counter_;
    use(place_.create());
  }

  void use(std::unique_ptr<shared::SharedLog> log) {
    log_ = std::move(log);
    log_->note_bundles(bundles());
  }
  std::vector<store::ObjectInfo> bundles() const {
    return *shared::list_checkpoints(*place_.stores.objects);
  }
  void write(int count, const std::string& text = "record ") {
    for (int i = 0; i < count; ++i) {
      bodies_.push_back(text + std::to_string(bodies_.size()));
      ASSERT_EQ(append(*log_, {make_draft(machine_.random, bodies_.back())}).outcome,
                AppendOutcome::kDone);
    }
  }
  /// Returns how many entries a new follower takes from their own slots.
  std::size_t check_follower(std::size_t first = 1) {
    const auto follower = place_.follow();
    counter_->entries = 0;
    std::vector<std::string> read(bodies_.begin(), bodies_.begin() + static_cast<int>(first - 1));
    EXPECT_GOOD(follower->read(Position{first}, follower->tail().last, [&](const Record& record) {
      read.push_back(body_of(record));
      return Status(Unit{});
    }));
    EXPECT_TRUE(read == bodies_);
    return counter_->entries;
  }

  SimMachine machine_;
  SharedLogPlace place_{"", machine_.clock, machine_.workers};
  std::shared_ptr<CountingLogStore> counter_ =
      std::make_shared<CountingLogStore>(place_.stores.log);
  std::unique_ptr<shared::SharedLog> log_;
  std::vector<std::string> bodies_;
};

TEST_F(LogBundlesTest, NewFollowerReadsOnlyTheLastEntriesSingly) {
  write(100);
  EXPECT_LE(check_follower(), 33U);
  write(200);
  EXPECT_LE(check_follower(), 33U);
  EXPECT_TRUE(*place_.stores.objects->size("checkpoints/1-256.log1"));
}

TEST_F(LogBundlesTest, WritersThatAreKilledAfterOneCommitBundleToo) {
  for (int i = 0; i < 70; ++i) {
    use(place_.usurp());
    // As the replay of an opening graph does.
    EXPECT_GOOD(
        log_->read(Position{1}, log_->tail().last, [](const Record&) { return Status(Unit{}); }));
    write(1);
  }
  EXPECT_LE(check_follower(), 7U);
}

TEST_F(LogBundlesTest, DamagedBundleAndLargeEntryAreReadFromTheLog) {
  write(40);
  write(1, std::string(100'000, 'x'));
  write(60);
  EXPECT_EQ(check_follower(), 1U + 5U);
  const std::string key = bundles().front().key;
  std::string bytes = **place_.stores.objects->get(key);
  bytes[bytes.size() / 2] ^= 1;
  ASSERT_GOOD(place_.stores.objects->put(key, bytes));
  EXPECT_GT(check_follower(), 1U + 5U);
}

TEST_F(LogBundlesTest, BundleOfLostEntriesIsNotUsed) {
  write(40, "lost ");
  const std::string key = bundles().front().key;
  const std::string stale = **place_.stores.objects->get(key);
  for (std::uint64_t position = 11; position <= 40; ++position)
    ASSERT_GOOD(place_.stores.objects->remove(store::key_of_slot({position, 0})));
  bodies_.resize(10);
  use(place_.usurp());
  write(40, "kept ");
  ASSERT_GOOD(place_.stores.objects->put(key, stale));
  check_follower();
}

TEST_F(LogBundlesTest, EntriesAfterATruncationAreBundledAgain) {
  write(100);
  ASSERT_GOOD(log_->truncate_below(Position{34}));
  ASSERT_GOOD(shared::remove_checkpoints_before(*place_.stores.objects, Position{34}));
  EXPECT_LE(check_follower(34), 2U);
}

TEST_F(LogBundlesTest, BusyFollowerGetsNewEntriesWithItsSearchForTheEnd) {
  for (const bool is_single : {true, false}) {
    counter_->is_single = is_single;
    const auto follower = place_.follow();
    write(1);
    ASSERT_GOOD(follower->refresh());
    for (const int count : {1, 0, 2, 9, 40}) {
      write(count);
      counter_->entries = counter_->searches = 0;
      EXPECT_EQ(follower->refresh()->last.value, bodies_.size());
      EXPECT_EQ(body_of(*read_one(*follower, follower->tail().last)), bodies_.back());
      if (count < 40) {
        EXPECT_EQ(counter_->entries + counter_->searches, is_single ? 1U : 0U);
      }
    }
  }
}

TEST_F(LogBundlesTest, BusyFollowerDoesNotTakeATruncatedSlotForTheEnd) {
  for (const bool is_single : {true, false}) {
    counter_->is_single = is_single;
    const auto follower = place_.follow();
    for (const int count : {1, 2, 5, 30}) {
      write(count);
      if (count > 1) {
        ASSERT_GOOD(log_->truncate_below(log_->tail().last));
      }
      EXPECT_EQ(follower->refresh()->last.value, bodies_.size());
      EXPECT_EQ(follower->first(), log_->first());
    }
  }
}

}  // namespace
}  // namespace braid::log
