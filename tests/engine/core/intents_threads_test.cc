// SPDX-License-Identifier: Apache-2.0
// Clients that share their keys, on a disk that fails now and then, while recovery ends what these
// failures leave: each key is one commit, and everybody who hears of it hears the same.
#include <map>
#include <set>
#include <thread>

#include "base/env/real.h"
#include "support/graph_fixture.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

constexpr int kClients = 4;
constexpr int kLoads = 12;
constexpr std::uint64_t kKeys = 5;

std::string key_of(std::uint64_t number) { return fmt::format("k{}", number); }

/// Too many rows for a record, and an edge to the item that all of them share.
std::string rows_with(const std::string& key) {
  std::string text;
  for (int i = 0; i < 5; ++i) text += item(fmt::format("{}-{}", key, i), i);
  return text + link(key + "-0", "shared");
}

class SharedKeys {
 public:
  explicit SharedKeys(std::uint64_t seed) : seed_(seed), files_({.seed = seed}) {
    engine::CoreOptions options = manual_options();
    options.inline_budget.rows_max = 3;
    if (seed % 2 == 0) options.confirm_bytes_min = 1;
    auto made = engine::GraphCore::init(env_, "/g", kSchema, {}, options);
    EXPECT_GOOD(made);
    core_ = *std::move(made);
    EXPECT_GOOD(handle_of(*core_).load(rows_of(item("shared", 0)), keyed("shared")));
  }

  void run() {
    files_.fail_randomly(10 + seed_ % 50);
    std::vector<std::thread> clients;
    for (int client = 0; client < kClients; ++client) {
      clients.emplace_back([this, client] { send(client); });
    }
    for (std::thread& client : clients) client.join();
    files_.clear_faults();
  }

  void check() {
    for (std::uint64_t key = 0; key < kKeys; ++key) {
      const auto answer = load(key_of(key));
      EXPECT_GOOD(answer);
    }
    EXPECT_GOOD(core_->intents().end_all());
    EXPECT_TRUE((*core_->root())->intents->empty());
    std::multiset<std::string> keys;
    const auto commits = handle_of(*core_).log("main", 0);
    ASSERT_GOOD(commits);
    for (const CommitInfo& commit : *commits) keys.insert(commit.key);
    for (std::uint64_t key = 0; key < kKeys; ++key) {
      EXPECT_EQ(keys.count(key_of(key)), 1U) << key;
      EXPECT_EQ(count_of(*core_, key_of(key) + "-4"), 4);
    }
    EXPECT_GOOD(handle_of(*core_).cleanup({}));
    EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
  }

 private:
  void send(int client) {
    env::Xoshiro256 chance(seed_ * kClients + static_cast<std::uint64_t>(client));
    for (int i = 0; i < kLoads; ++i) {
      if (chance.one_in(4)) {  // those which are being staged are prepared again
        const LoadOptions merge = keyed(fmt::format("{}-{}", client, i), LoadMode::kMerge);
        static_cast<void>(handle_of(*core_).load(rows_of(item("shared", i)), merge).ok());
      }
      const auto answer = load(key_of(chance.below(kKeys)));
      if (answer) continue;
      // The others would blame the client.
      const ErrorKind kind = answer.error().kind();
      const bool is_due = kind == ErrorKind::kUnavailable || kind == ErrorKind::kExhausted ||
                          answer.error().code() == ErrorCode::io_error ||
                          answer.error().code() == ErrorCode::read_set_changed;
      EXPECT_TRUE(is_due) << text_of(answer);
    }
  }

  Result<Receipt> load(const std::string& key) {
    auto answer = handle_of(*core_).load(rows_of(rows_with(key)), keyed(key));
    if (!answer) return answer;
    const env::Lock lock(mutex_);
    const auto [known, is_first] = commits_.try_emplace(key, answer->commit);
    EXPECT_EQ(known->second, answer->commit) << key;
    return answer;
  }

  const std::uint64_t seed_;
  env::SimFileSystem files_;
  env::Env env_{files_, env::real_env().clock, env::real_env().random, env::real_env().workers};
  std::shared_ptr<engine::GraphCore> core_;
  env::Mutex mutex_;
  std::map<std::string, std::optional<CommitId>> commits_ BRAID_GUARDED_BY(mutex_);
};

TEST(IntentsThreads, OfClientsThatShareTheirKeysAreOneCommitEach) {  // C8, C13, G12
  constexpr std::uint64_t kSeeds = 40;
  for (std::uint64_t seed = 1; seed <= kSeeds && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    SharedKeys keys(seed);
    keys.run();
    keys.check();
  }
}

}  // namespace
}  // namespace braid::graph_test
