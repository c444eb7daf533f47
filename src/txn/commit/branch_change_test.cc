// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/branch_change.h"

#include <thread>

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "support/commit_fixture.h"
#include "support/deadline.h"
#include "support/forwarding_log.h"

namespace braid::commit {
namespace {

/// As a client asks for it; an empty key: one that nobody has used.
BranchRequest to_create(Bench& bench, const std::string& name, std::string key = "") {
  BranchRequest request;
  request.change.branch = manifest::fork_of(bench.main_branch());
  request.change.branch.name = name;
  if (key.empty()) key = env::make_ulid(bench.clock, bench.random).to_string();
  request.batch = batch_with_key(std::move(key));
  request.batch.scope.name = name;
  request.batch.scope.branch = {};
  request.batch.request_digest = base::sha256("create " + name);
  request.batch.operations = {{0, "branch create", Domain::lifecycle}};
  request.batch.outbox.clear();
  return request;
}

BranchRequest to_delete(Bench& bench, const std::string& name, std::string key = "") {
  BranchRequest request = to_create(bench, name, std::move(key));
  request.change = {BranchChange::Kind::deleted, *bench.roots.get()->branch(name)};
  request.batch.request_digest = base::sha256("delete " + name);
  return request;
}

TEST(BranchChange, IsEncodedByteByByte) {
  BranchChange change;
  change.branch.incarnation = BranchIncarnation{7};
  change.branch.name = "dev";
  change.branch.forks = {{BranchIncarnation{1}, Position{6}}};

  const std::string bytes = encode(change);
  EXPECT_EQ(base::hex(bytes),
            "01"                // created
            "01"                // the record's encoding version
            "0700000000000000"  // incarnation
            "03646576"          // name
            "01"                // forked once
            "0100000000000000"
            "0600000000000000"
            "00" +  // no head
                std::string(128, '0'));
  EXPECT_EQ(*decode_branch_change(bytes), change);
  for (const std::string& other : {bytes.substr(1), bytes + '\0', "\x03" + bytes.substr(1)}) {
    const auto decoded = decode_branch_change(other);
    ASSERT_FALSE(decoded.ok());
    EXPECT_EQ(decoded.error().code(), ErrorCode::corrupt);
  }
  EXPECT_FALSE(decode_branch_change("").ok());
}

// C11
TEST(BranchChange, HasThePositionOfItsRecordAsIncarnation) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  const auto made = bench.sequencer->change_branch(to_create(bench, "dev"));
  ASSERT_TRUE(made.ok());
  const auto first = bench.roots.get();
  EXPECT_EQ(first->branch("dev")->incarnation.value, made->position.value);
  EXPECT_EQ(made->recorded.change.branch, *first->branch("dev"));
  EXPECT_EQ(first->branch("dev")->head, bench.main_branch().head);

  EXPECT_EQ(code_of(bench.sequencer->change_branch(to_create(bench, "dev"))), "already_exists");
  const BranchRequest old = to_delete(bench, "dev");
  const BranchRequest late = to_delete(bench, "dev");
  const BranchRequest later = to_delete(bench, "dev");
  ASSERT_TRUE(bench.sequencer->change_branch(old).ok());
  EXPECT_EQ(code_of(bench.sequencer->change_branch(late)), "not_found");
  const auto again = bench.sequencer->change_branch(to_create(bench, "dev"));
  ASSERT_TRUE(again.ok());
  EXPECT_EQ(again->position.value, made->position.value + 2);
  EXPECT_EQ(code_of(bench.sequencer->change_branch(later)), "not_found");
}

// C8
TEST(BranchChange, SentAgainWithItsKeyGetsTheStoredAnswer) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}, "load").ok());
  const BranchRequest create = to_create(bench, "dev", "create");
  const auto made = bench.sequencer->change_branch(create);
  ASSERT_TRUE(made.ok());
  EXPECT_FALSE(made->replayed);
  const BranchRequest remove = to_delete(bench, "dev", "delete");
  const auto gone = bench.sequencer->change_branch(remove);
  ASSERT_TRUE(gone.ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  const Position last = bench.log().tail().last;

  for (const auto& [request, first] : {std::pair(&create, &made), std::pair(&remove, &gone)}) {
    const auto again = bench.sequencer->change_branch(*request);
    ASSERT_TRUE(again.ok()) << to_string(again.error());
    EXPECT_TRUE(again->replayed);
    EXPECT_EQ(again->position, (*first)->position);
    EXPECT_EQ(again->recorded.change, (*first)->recorded.change);
    EXPECT_EQ(again->recorded.batch, (*first)->recorded.batch);
  }
  EXPECT_NE(bench.roots.get()->branch("dev"), nullptr);  // the new one
  // One key, one request, whatever it is for.
  EXPECT_EQ(code_of(bench.sequencer->change_branch(to_create(bench, "fix", "create"))),
            "idempotency_conflict");
  EXPECT_EQ(code_of(bench.sequencer->change_branch(to_create(bench, "fix", "load"))),
            "idempotency_conflict");
  EXPECT_EQ(code_of(bench.load({aged("a", 1)}, "create")), "idempotency_conflict");
  EXPECT_EQ(bench.log().tail().last, last);
}

// C8
TEST(BranchChange, SentTwiceInOneGroupIsOneRecord) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  RecentWrites recent(bench.roots.get()->position);
  const SequencerParts parts = bench.parts();
  PreparedChange load = bench.prepare({aged("b", 1)}, "key");
  BranchRequest first = to_create(bench, "dev", "key");
  BranchRequest second = first;
  BranchRequest other = to_create(bench, "fix", "key");

  GroupDecision group(parts, bench.options(), recent, bench.roots.get(), nullptr);
  const auto made = group.decide(first);
  ASSERT_TRUE(made.ok() && *made);
  const auto again = group.decide(second);
  ASSERT_TRUE(again.ok() && *again);
  EXPECT_TRUE((*again)->outcome.replayed);
  EXPECT_TRUE((*again)->needs_append);
  EXPECT_EQ((*again)->outcome.receipt.position, (*made)->outcome.receipt.position);
  EXPECT_EQ(code_of(group.decide(other)), "idempotency_conflict");
  EXPECT_EQ(code_of(group.decide(load)), "idempotency_conflict");
  EXPECT_EQ(group.drafts().size(), 1U);
  // Also while that group is in flight.
  group.seal();
  const std::shared_ptr<const GroupDecision> in_flight(std::shared_ptr<const void>(), &group);
  GroupDecision next(parts, bench.options(), recent, group.pending_root(), in_flight);
  const auto late = next.decide(second);
  ASSERT_TRUE(late.ok() && *late);
  EXPECT_TRUE((*late)->outcome.replayed);
  EXPECT_TRUE(next.empty());
}

TEST(BranchChange, GoesIfUnmovedOnlyWhileNobodyHasWrittenToIt) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  BranchRequest unmoved = to_delete(bench, "dev");
  unmoved.if_unmoved = true;
  BranchRequest moved = unmoved;
  moved.change.branch.head.reset();

  EXPECT_EQ(code_of(bench.sequencer->change_branch(moved)), "precondition_failed");
  EXPECT_NE(bench.roots.get()->branch("dev"), nullptr);
  EXPECT_TRUE(bench.sequencer->change_branch(unmoved).ok());
}

// C4
TEST(BranchChange, ReplayGivesWhatCommittingGave) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "fix")).ok());
  ASSERT_TRUE(bench.load({aged("a", 2)}).ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_delete(bench, "dev")).ok());
  ASSERT_TRUE(bench.applier->drain().ok());

  const auto rebuilt = std::make_shared<state::MemoryState>(test_graph());
  const auto followed = bench.replay(rebuilt);
  ASSERT_TRUE(followed.ok()) << to_string(followed.error());
  EXPECT_EQ(followed->root->branches, bench.roots.get()->branches);
  EXPECT_EQ(followed->root->branches.size(), 2U);
  const log::LogTail tail = bench.log().tail();
  ASSERT_TRUE(rebuilt->apply(followed->writes, {tail.last, tail.hash}).ok());
  EXPECT_EQ(entries_of(*rebuilt), entries_of(bench.state()));
}

// C4
TEST(BranchChange, ThatMovedInAGroupThatRecoveryFoundIsInTheState) {
  Bench bench;
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  const BranchIncarnation dev = bench.roots.get()->branch("dev")->incarnation;
  PreparedChange change = bench.prepare({aged("a", 1)}, "k");
  change.batch.scope.name = "dev";
  change.batch.scope.branch = change.token.branch = dev;
  bench.failpoints.arm(env::Failpoint::commit_after_append,
                       [] { return Status(Error(ErrorCode::io_error, "once")); });
  const auto committed = bench.commit(std::move(change));
  bench.failpoints.disarm(env::Failpoint::commit_after_append);
  ASSERT_TRUE(committed.ok()) << to_string(committed.error());
  ASSERT_TRUE(bench.applier->drain().ok());

  const auto stored = bench.state().get(state::branch_key(dev));
  ASSERT_TRUE(stored.ok() && stored->has_value());
  EXPECT_EQ(manifest::decode_branch(**stored)->branch, *bench.roots.get()->branch("dev"));
  EXPECT_EQ(bench.roots.get()->branch("dev")->head->position, committed->receipt.position);
}

// C10: the retry is first decided on the root before the recovery, at another position.
TEST(BranchChange, ThatIsDecidedAgainKeepsNothingOfTheFirstTime) {
  Bench bench;
  ForgetfulLog log(bench.log());
  Sequencer sequencer(with_log(bench.parts(), log), bench.options());
  const BranchRequest request = to_create(bench, "dev", "k");
  PreparedChange ahead = bench.prepare({aged("a", 1)});
  ASSERT_EQ(code_of(sequencer.change_branch(request)), "outcome_unknown");

  std::thread client;
  log.on_recover = [&] {
    client = std::thread([&] {
      const auto retried = sequencer.change_branch(request);
      ASSERT_EQ(code_of(retried), "ok");
      EXPECT_TRUE(retried->replayed);
      EXPECT_EQ(retried->position, Position{2});
    });
    spin_while([&] { return sequencer.waiting() < 2; });
  };
  EXPECT_EQ(code_of(sequencer.commit(std::move(ahead))), "ok");
  client.join();
  sequencer.close();
}

TEST(BranchChange, WhoFollowsTheLogPaysForNoOtherBranches) {
  Bench bench;
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  const auto before = bench.roots.get();
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  const auto followed = follow(bench.log(), *before, bench.fragments);
  ASSERT_TRUE(followed.ok()) << to_string(followed.error());
  EXPECT_EQ(followed->root->branches, bench.roots.get()->branches);
  EXPECT_FALSE(followed->writes.empty());
  for (const state::StateWrite& write : followed->writes) {
    EXPECT_FALSE(write.key.starts_with(state::branch_prefix()));
  }
}

TEST(BranchChange, ThatDoesNotFollowIsCorruptAndMovesNothing) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  const Heads heads = heads_of(*bench.roots.get());
  const Position next = heads.branches.find("main")->head->position.next();
  BranchRequest made = to_create(bench, "dev");
  made.change.branch.incarnation = BranchIncarnation{next.value};
  BranchRequest of_main = made;
  of_main.change = {BranchChange::Kind::deleted, *heads.branches.find("main")};
  BranchRequest twice = made;
  twice.change.branch.name = "main";
  BranchRequest elsewhere = made;
  elsewhere.change.branch.incarnation = BranchIncarnation{next.value + 1};
  BranchRequest never = made;
  never.change.kind = BranchChange::Kind::deleted;

  for (const BranchRequest& request : {of_main, twice, elsewhere, never}) {
    Heads moved = heads;
    std::vector<state::StateWrite> writes;
    EXPECT_EQ(code_of(advance_branches(moved, request, next, writes)), "corrupt");
    EXPECT_EQ(moved.branches, heads.branches);
    EXPECT_TRUE(writes.empty());
  }
  Heads moved = heads;
  std::vector<state::StateWrite> writes;
  EXPECT_TRUE(advance_branches(moved, made, next, writes).ok());
  EXPECT_EQ(moved.branches.size(), 2U);
}

// C12
TEST(BranchChange, FloorsStayBelowWhatBranchesWereForkedFrom) {
  Bench bench;
  ASSERT_TRUE(bench.load({aged("a", 1)}).ok());
  ASSERT_TRUE(bench.sequencer->change_branch(to_create(bench, "dev")).ok());
  const Heads heads = heads_of(*bench.roots.get());
  const Position fork = heads.branches.find("dev")->forks.front().position;
  const auto floor_at = [&](std::uint64_t position, BranchIncarnation branch) {
    return code_of(
        check_layers_change(heads, {{}, {{table::kPerson, branch, Position{position}}}}));
  };
  EXPECT_EQ(floor_at(fork.value, BranchIncarnation{1}), "ok");
  EXPECT_EQ(floor_at(fork.value + 1, BranchIncarnation{1}), "read_set_changed");
  EXPECT_EQ(floor_at(1, BranchIncarnation{99}), "read_set_changed");
}

}  // namespace
}  // namespace braid::commit
