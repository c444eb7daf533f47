// SPDX-License-Identifier: Apache-2.0
// The extension point, with a second domain that exists only here.
#include <array>

#include <gmock/gmock.h>

#include "base/env/real.h"
#include "base/value/fields.h"
#include "txn/commit/past_writes.h"
#include "txn/domain/kv_fixture.h"
#include "txn/domain/registry.h"
#include "txn/maintenance/verify/verify_domains.h"

namespace braid::graph_test {
namespace {

/// Each scope is a counter; `next` increments it and returns the new count.
class CounterDomain final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return "counter"; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }
  Status validate(const DomainRequest& /*request*/) const override { return Unit{}; }
  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    BRAID_ASSIGN(const auto count, context.view.get(request.scope, "count"));
    const auto next =
        columnar::make_fields({{"count", std::to_string(std::stoi(count.value_or("0")) + 1)}});
    return commit::Decision{next, next};
  }
  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    writes.put(scope, "count", *columnar::find_field_as<std::string>(effect, "count"));
    return Unit{};
  }
  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    BRAID_ASSIGN(const auto count, view.get(request.scope, "count"));
    return QueryResult{{"count"}, {{count.value_or("0")}}};
  }
};

class Domains : public testing::Test {
 protected:
  Result<std::shared_ptr<engine::GraphCore>> open(bool has_counter, bool read_only) {
    engine::CoreOptions options;
    if (has_counter) options.domains = commit::DomainSet(handlers_);
    options.open.read_only = read_only;
    return engine::GraphCore::open(env::real_env(), scratch_.path("g"), options);
  }
  void SetUp() override { ASSERT_GOOD(Graph::init(scratch_.path("g"), kSchema)); }

  const DomainRequest next_{"counter", "next", "default"};
  const CounterDomain counter_;
  const std::array<const commit::DomainHandler*, 2> handlers_{domain::kv_handler(), &counter_};
  const ScratchDirectory scratch_;
};

TEST_F(Domains, ARegisteredDomainCommitsWithOthersAndGetsEverythingElse) {
  const Transaction all{{next_, kv::put("count", "kv"), next_}, insert_items("i", 1)};
  const auto receipt = handle_of(**open(true, false)).commit(all, with_key("k"));
  ASSERT_GOOD(receipt);
  std::filesystem::remove_all(scratch_.path("g/state"));
  const auto core = *open(true, false);

  EXPECT_EQ(code_of(handle_of(*core).commit({{next_, kv::cas("count", {"no", "x"})}}, {})),
            ErrorCode::precondition_failed);
  const auto retried = handle_of(*core).commit(all, with_key("k"));
  EXPECT_TRUE(retried->replayed);
  EXPECT_EQ(retried->results.at(2),
            (DomainResult{"counter", "next", "default", 1, {{"count"}, {"2"}}}));
  EXPECT_EQ(snapshot_of(*core).read(next_)->rows.at(0).at(0), Value("2"));
  EXPECT_EQ(entries_of(*core), (Entries{{"count", "kv"}}));
  const CommitDetail shown = *handle_of(*core).show(receipt->commit->to_string());
  std::vector<std::string> events;
  for (const OutboxRow& row : shown.outbox)
    events.push_back(fmt::format("{} {}", row.kind, row.sequence.value));
  EXPECT_THAT(events, testing::ElementsAre("engine.projection.rebuild 1", "counter.next 1",
                                           "kv.put 1", "counter.next 2"));
  EXPECT_EQ(shown.operations.size(), 3U);
  EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
}

TEST_F(Domains, AnUnknownDomainIsAnErrorFromTheLogAndFromTheState) {  // C23
  auto follower = *open(false, true);
  ASSERT_GOOD(handle_of(**open(true, false)).commit({{next_}}, {}));

  EXPECT_EQ(code_of(follower->snapshot("main")), ErrorCode::format_mismatch);
  follower.reset();
  for (const bool has_state : {true, false}) {
    if (!has_state) std::filesystem::remove_all(scratch_.path("g/state"));
    for (const bool read_only : {true, false}) {
      const auto refused = open(false, read_only);
      ASSERT_EQ(code_of(refused), ErrorCode::format_mismatch);
      EXPECT_EQ(*refused.error().detail("domain"), "counter");
    }
  }
  EXPECT_EQ(snapshot_of(**open(true, true)).read(next_)->rows.at(0).at(0), Value("1"));
}

TEST_F(Domains, TheRowsOfATransactionAreFoundByAConflictCheckThatReadsTheLog) {
  const auto core = *open(false, false);
  ASSERT_GOOD(handle_of(*core).mutate(insert_items("first", 1), {}, {}));
  const auto before = *core->root();
  commit::PreparedChange change;
  change.token = {before->position, BranchIncarnation{1}, {}, before->counters.catalog};
  change.built.footprint.tables = {
      before->catalogs->schema_at(manifest::kFirstCatalog).node_types().front().id};
  const auto touched = [&] {
    return *commit::touched_since(change, core->log(), **core->root(), core->fragments());
  };

  ASSERT_GOOD(handle_of(*core).commit({{kv::put("a", "1")}}, {}));
  EXPECT_EQ(touched(), "");
  ASSERT_GOOD(handle_of(*core).commit({{kv::put("a", "2")}, insert_items("i", 1)}, {}));
  EXPECT_NE(touched(), "");
}

TEST(VerifiedDomains, ATransactionThatDoesNotContinueTheEarlierOnesIsCorrupt) {
  struct Second {
    std::uint64_t previous = 2;
    std::uint64_t sequence = 2;
    std::uint64_t scope_version = 2;
    std::uint64_t epoch = 5;
  };
  const auto record = [](const Second& with) {
    commit::CommitRecord made;
    made.batch.placement_epoch = with.epoch;
    made.transaction.emplace().sections = {{"kv",
                                            Position{with.previous},
                                            Sequence{with.sequence},
                                            {{"put", "s", with.scope_version, Value::Object{}}}}};
    made.transaction->events.emplace_back().domain = "kv";
    return made;
  };
  const auto code_after_first = [&](const Second& second) {
    verify::VerifiedDomains verified;
    EXPECT_GOOD(verified.add(record({0, 1, 1, 5}), Position{2}));
    return code_of(verified.add(record(second), Position{3}));
  };

  EXPECT_EQ(code_after_first({}), std::nullopt);
  EXPECT_EQ(code_after_first({.previous = 0}), ErrorCode::corrupt);
  EXPECT_EQ(code_after_first({.sequence = 3}), ErrorCode::corrupt);
  EXPECT_EQ(code_after_first({.scope_version = 1}), ErrorCode::corrupt);
  EXPECT_EQ(code_after_first({.epoch = 4}), ErrorCode::corrupt);
}

}  // namespace
}  // namespace braid::graph_test
