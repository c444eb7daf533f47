// SPDX-License-Identifier: Apache-2.0
// Each check of the simulated universes finds the fault that it is there for: planted in the disk
// or between the clients and the graph.
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "engine/core/snapshot_core.h"
#include "support/handle_of.h"
#include "support/lying_file_system.h"
#include "txn/sim/universe.h"

namespace braid::sim {
namespace {

using Kind = Change::Kind;

/// Whether one of the first universes that begin with this plan has a finding of the check.
testing::AssertionResult is_found(Check check, Plan plan) {
  constexpr std::uint64_t kUniverses = 500;
  auto missed = testing::AssertionFailure();
  for (plan.seed = 1; plan.seed <= kUniverses; ++plan.seed) {
    Tally tally;
    const End end = Universe(plan, tally).run();
    if (end.findings.contains(check)) return testing::AssertionSuccess();
    for (const auto& [other, finding] : end.findings) {
      missed << "\n" << plan.seed << ", " << name_of(other) << ": " << finding;
    }
  }
  return missed;
}

Result<Receipt> mutate(engine::GraphCore& core, const Request& request, const std::string& key,
                       const std::string& text) {
  MutateOptions options;
  options.branch = request.branch;
  options.key = key;
  return handle_of(core).mutate(text, {}, options);
}

TEST(PlantedFault, DiskThatDoesNotSyncLosesWhatWasAcknowledged) {
  const auto lies = [](env::SimFileSystem& files) -> std::unique_ptr<env::FileSystem> {
    return std::make_unique<env::LyingFileSystem>(files, env::LyingFileSystem::Lie::kSync);
  };
  EXPECT_TRUE(is_found(Check::durable, {.seed = 1, .gate = nullptr, .wrap = lies}));
}

/// Says that all went well when nobody knows.
class Reassures final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    auto answer = Gate::send(core, request);
    if (answer || answer.error().code() != ErrorCode::io_error) return answer;
    return Receipt{};
  }
};
TEST(PlantedFault, AcknowledgedWithoutHavingHappenedIsMissed) {
  Reassures gate;
  EXPECT_TRUE(is_found(Check::durable, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// A client that asks again with another key.
class ForgetsKeys final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    Request sent = request;
    if (request.attempts > 1) sent.key += fmt::format("-{}", request.attempts);
    return Gate::send(core, sent);
  }
};
TEST(PlantedFault, RetryWithAnotherKeyIsAppliedTwice) {
  ForgetsKeys gate;
  EXPECT_TRUE(is_found(Check::receipts, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Works out what the accounts should have, and writes that, whatever others did meanwhile.
class LosesUpdates final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.change.kind != Kind::transfer) return Gate::send(core, request);
    if (!texts_.contains(request.key)) {
      BRAID_ASSIGN(const auto snapshot, core.snapshot(request.branch));
      BRAID_ASSIGN(const World seen, read(*snapshot));
      Change change = request.change;
      change.kind = Kind::settle;
      change.m = seen.accounts.at(change.a) - request.change.m;
      change.n = seen.accounts.at(change.b) + request.change.m;
      texts_[request.key] = change.text();
    }
    return mutate(core, request, request.key, texts_[request.key]);
  }

 private:
  std::map<std::string, std::string> texts_;
};
TEST(PlantedFault, LostUpdateFitsNoOrder) {
  LosesUpdates gate;
  EXPECT_TRUE(is_found(Check::serializable, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// A reader that is shown what it was shown before.
class ShowsThePast final : public Gate {
 public:
  Result<World> read(const engine::SnapshotCore& snapshot) override {
    BRAID_ASSIGN(World world, Gate::read(snapshot));
    std::swap(world, past_);
    return world.seats.empty() ? past_ : world;
  }

 private:
  World past_;
};
TEST(PlantedFault, StaleReadFitsNoOrder) {
  ShowsThePast gate;
  EXPECT_TRUE(is_found(Check::serializable, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// A process that only reads, and every other time what it read first.
class FollowsBackwards final : public Gate {
 public:
  Result<Shown> follow(engine::GraphCore& reader) override {
    auto shown = Gate::follow(reader);
    if (shown && (++looks_ % 2 == 0)) return first_;
    if (shown && looks_ == 1) first_ = *shown;
    return shown;
  }

 private:
  Shown first_;
  int looks_ = 0;
};
TEST(PlantedFault, FollowerThatGoesBackFitsNoOrder) {
  FollowsBackwards gate;
  EXPECT_TRUE(is_found(Check::serializable, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Does not demand the version that was read.
class DropsVersions final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    Request sent = request;
    sent.if_version.reset();
    return Gate::send(core, sent);
  }
};
TEST(PlantedFault, ChangeAfterAnotherVersionThanItDemandsFitsNoOrder) {
  DropsVersions gate;
  EXPECT_TRUE(is_found(Check::serializable, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Asks for the condition before the key.
class RefusesRetries final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.receipt && request.if_commit) return Error(ErrorCode::precondition_failed, "moved");
    return Gate::send(core, request);
  }
};
TEST(PlantedFault, RefusalAfterAReceiptIsAnotherAnswer) {
  RefusesRetries gate;
  EXPECT_TRUE(is_found(Check::receipts, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Sends no fence.
class DropsFences final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    Request sent = request;
    sent.owner = 0;
    return Gate::send(core, sent);
  }
};
TEST(PlantedFault, ChangeOfAFormerOwnerHasPassedTheFence) {
  DropsFences gate;
  EXPECT_TRUE(is_found(Check::fence, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Takes every owner for a former one.
class ShutsOwnersOut final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.owner > 0) return Error(ErrorCode::stale_fence, "not yours");
    return Gate::send(core, request);
  }
};
TEST(PlantedFault, LatestOwnerIsShutOutByNobody) {
  ShutsOwnersOut gate;
  EXPECT_TRUE(is_found(Check::fence, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Takes any clock for right.
class TrustsTheClock final : public Gate {
 public:
  engine::CoreOptions options(engine::CoreOptions usual) override {
    usual.log.accept_clock = true;
    return usual;
  }
};
TEST(PlantedFault, CommitUnderAWrongClockHasItsDate) {
  TrustsTheClock gate;
  EXPECT_TRUE(is_found(Check::clock, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// When everything is over, a bit of the first record flips: the schema is in it.
class DamagesTheLog final : public Gate {
 public:
  std::unique_ptr<env::FileSystem> use(env::SimFileSystem& files) {
    files_ = &files;
    return nullptr;
  }
  Result<std::vector<CommitInfo>> history(engine::GraphCore& core,
                                          const std::string& branch) override {
    auto commits = Gate::history(core, branch);
    BRAID_ASSIGN(const auto names, files_->list("/graph/log"));
    for (const std::string& name : names) {
      const std::string path = "/graph/log/" + name;
      const auto bytes = env::read_file(*files_, path, std::uint64_t{1} << 20);
      const std::size_t at = bytes ? bytes->find("node Account") : std::string::npos;
      if (at != std::string::npos) BRAID_TRY(files_->flip_bit(path, at, 0));
    }
    return commits;
  }

 private:
  env::SimFileSystem* files_ = nullptr;
};
TEST(PlantedFault, DamagedRecordBreaksTheChain) {
  DamagesTheLog gate;
  const auto wrap = [&](env::SimFileSystem& files) { return gate.use(files); };
  EXPECT_TRUE(is_found(Check::chain, {.seed = 1, .gate = &gate, .wrap = wrap}));
}

/// The newest commit has the content hash of the one before it.
class ForgetsToHash final : public Gate {
 public:
  Result<std::vector<CommitInfo>> history(engine::GraphCore& core,
                                          const std::string& branch) override {
    BRAID_ASSIGN(auto commits, Gate::history(core, branch));
    if (commits.size() > 1) commits[0].content_hash = commits[1].content_hash;
    return commits;
  }
};
TEST(PlantedFault, HashThatStaysWhenRowsChangeIsNoContentHash) {
  ForgetsToHash gate;
  EXPECT_TRUE(is_found(Check::content_hash, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Another ring is added to the one there is, instead of taking its place.
class MergesRings final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.change.kind != Kind::ring) return Gate::send(core, request);
    LoadOptions options;
    options.branch = request.branch;
    options.key = request.key;
    options.mode = LoadMode::kMerge;
    return handle_of(core).load({LoadSource::from_text("rows", request.change.text())}, options);
  }
};
TEST(PlantedFault, RingThatIsMergedIsNoRing) {
  MergesRings gate;
  EXPECT_TRUE(is_found(Check::ring, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Takes in one commit and gives in the next.
class TransfersInHalves final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.change.kind != Kind::transfer) return Gate::send(core, request);
    const auto half = [&](const std::string& key, const char* sign, const std::string& slug) {
      return mutate(core, request, key,
                    fmt::format("query q() {{ update Account set {{ balance: balance {} {} }} "
                                "where slug = \"{}\" }}",
                                sign, request.change.m, slug));
    };
    BRAID_TRY(half(request.key + "-half", "-", request.change.a));
    return half(request.key, "+", request.change.b);
  }
};
TEST(PlantedFault, TransferInHalvesIsSeenInTheSum) {
  TransfersInHalves gate;
  EXPECT_TRUE(is_found(Check::sum, {.seed = 1, .gate = &gate, .wrap = {}}));
}

/// Is busy when nobody else is there.
class RefusesForNothing final : public Gate {
 public:
  Result<Receipt> send(engine::GraphCore& core, const Request& request) override {
    if (request.change.kind == Kind::put) return Error(ErrorCode::busy, "not now");
    return Gate::send(core, request);
  }
};
TEST(PlantedFault, RefusalWithoutACauseIsNoAnswer) {
  RefusesForNothing gate;
  EXPECT_TRUE(is_found(Check::answers, {.seed = 1, .gate = &gate, .wrap = {}}));
}

}  // namespace
}  // namespace braid::sim
