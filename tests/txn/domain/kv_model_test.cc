// SPDX-License-Identifier: Apache-2.0
// Random transactions, cleanups and restarts, compared with a std::map.
#include <random>

#include "txn/domain/kv_fixture.h"

namespace braid::graph_test {
namespace {

using KvModel = std::map<std::string, Entries>;  // by namespace

class KeyValueModel : public testing::TestWithParam<std::uint64_t> {
 protected:
  std::uint64_t below(std::uint64_t count) { return random_() % count; }

  /// Appends a random operation and applies it to `model`. False if it must be refused.
  bool add_operation(Transaction& transaction, KvModel& model) {
    const std::string name_space = below(2) == 0 ? "x" : "xy";
    const std::string key = std::string(1 + below(2), "ab"[below(2)]);
    const std::string value = std::to_string(below(3));
    Entries& entries = model[name_space];
    const std::uint64_t kind = below(5);
    if (kind == 0) {
      transaction.operations.push_back(kv::remove(key, name_space));
      entries.erase(key);
      return true;
    }
    bool holds = true;
    if (kind == 1) {
      const std::string expected = std::to_string(below(3));
      const bool expects_absent = below(2) == 0;
      holds = expects_absent ? !entries.contains(key)
                             : entries.contains(key) && entries[key] == expected;
      kv::Swap swap{.value = value};
      if (!expects_absent) swap.expected = expected;
      transaction.operations.push_back(kv::cas(key, swap, name_space));
    } else {
      transaction.operations.push_back(kv::put(key, value, name_space));
    }
    entries[key] = value;
    return holds;
  }

  void commit_one(int step) {
    Transaction transaction;
    KvModel after = model_;
    bool holds = true;
    for (std::uint64_t left = 1 + below(3); left > 0; --left)
      holds = add_operation(transaction, after) && holds;
    const std::string prefix = fmt::format("s{}-", step);
    if (below(3) == 0) transaction.mutation = insert_items(prefix, below(8) == 0 ? 31 : 1);
    const auto receipt = handle_of(*core_).commit(transaction, {});
    ASSERT_EQ(code_of(receipt),
              holds ? std::nullopt : std::optional(ErrorCode::precondition_failed));
    EXPECT_EQ(count_of(*core_, prefix + "0").has_value(), holds && transaction.mutation);
    if (holds) model_ = after;
  }

  static void expect_equal(const Snapshot& snapshot, KvModel model) {
    for (const char* const name_space : {"x", "xy"}) {
      EXPECT_EQ(entries_of(snapshot, name_space), model[name_space]);
      const Entries& entries = model[name_space];
      EXPECT_EQ(*kv::get(snapshot, "aa", name_space),
                entries.contains("aa") ? std::optional(entries.at("aa")) : std::nullopt);
    }
  }

  std::mt19937_64 random_{GetParam()};
  SimMachine machine_{GetParam()};
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
  KvModel model_;
};
INSTANTIATE_TEST_SUITE_P(Seeds, KeyValueModel, testing::Range<std::uint64_t>(1, 7));

TEST_P(KeyValueModel, EverySnapshotEqualsTheModelOfItsTime) {
  std::vector<std::pair<Snapshot, KvModel>> held;
  for (int step = 0; step < 200 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    commit_one(step);
    const std::uint64_t event = below(40);
    if (event < 4) held.emplace_back(snapshot_of(*core_), model_);
    if (event == 4) held.clear();
    if (event == 5 || event == 6) {
      ASSERT_GOOD(handle_of(*core_).cleanup({}));
    }
    if (event == 7 || event == 8) {
      ASSERT_GOOD(core_->drain_state());
    }
    if (event == 9) {
      EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
    }
    if (event == 10) {
      held.clear();
      core_.reset();
      core_ = *engine::GraphCore::open(machine_.env, "/g", manual_options());
    }
    expect_equal(snapshot_of(*core_), model_);
    for (const auto& [snapshot, model] : held) expect_equal(snapshot, model);
  }
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
