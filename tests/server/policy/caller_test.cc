// SPDX-License-Identifier: Apache-2.0
// Handles from Graph::as(), and the decision cache behind them.
#include "braid/caller.h"

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "braid/braid.h"
#include "server/policy/policy.h"

namespace braid {
namespace {

template <class T>
std::string outcome(const Result<T>& result) {
  if (result) return "ok";
  if (result.error().code() == ErrorCode::cancelled) return "cancelled";
  if (result.error().code() == ErrorCode::deadline_exceeded) return "late";
  return result.error().code() == ErrorCode::denied ? "denied" : to_string(result.error());
}

template <class Options = MutateOptions>
Options on(const char* branch) {
  Options options;
  options.branch = branch;
  if constexpr (requires { options.language; }) options.language = Language::kCypher;
  return options;
}

Status discard(std::string_view /*piece*/) { return Unit{}; }

class Callers : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(graph.mutate("CREATE (:P {name: 'open'})", {}, on("main")));
    ASSERT_TRUE(graph.create_branch("secret"));
    ASSERT_TRUE(graph.mutate("CREATE (:P {name: 'hidden'})", {}, on("secret")));
    hidden = graph.read("secret")->commit();
    ASSERT_TRUE(graph.create_tag("v1", {.from = "secret"}));
    ASSERT_TRUE(kv::Store(graph, "mine").put("k", "1"));
    ASSERT_TRUE(kv::Store(graph, "secret").put("k", "2"));
  }

  Graph handle(const std::function<bool(const ActionRequest&)>& allows,
               Caller caller = {"ada"}) const {
    caller.authorise = [allows](const ActionRequest& request) -> Status {
      if (allows(request)) return Unit{};
      return Error(ErrorCode::denied, "no");
    };
    return *graph.as(std::make_shared<const Caller>(caller));
  }
  Graph only(const std::set<Action>& actions, const Caller& caller = {"ada"}) const {
    return handle([actions](const ActionRequest& asked) { return actions.contains(asked.action); },
                  caller);
  }
  Graph outsider() const {
    return handle([](const ActionRequest& asked) {
      return (asked.action != Action::kRead && asked.action != Action::kExport) ||
             asked.branch != "secret";
    });
  }

  Graph graph = *Graph::in_memory("node P { name: String @key }");
  CommitId hidden;
};

struct Call {
  const char* text;
  std::set<Action> actions;
  std::function<std::string(Graph&)> run;
};
#define BRAID_CALL(call, ...)                                     \
  Call {                                                          \
    #call, {__VA_ARGS__}, [&](Graph& g) { return outcome(call); } \
  }

TEST_F(Callers, EachListedActionIsNecessaryAndTogetherTheySuffice) {
  using enum Action;
  const Call calls[] = {
      BRAID_CALL(g.execute("MATCH (p) RETURN p", {}, on("main")), kRead),
      BRAID_CALL(g.execute("CREATE (:P {name: 'a'})", {}, on("main")), kChange),
      BRAID_CALL(g.execute("CREATE (p:P {name: 'b'}) RETURN p", {}, on("main")), kChange, kRead),
      BRAID_CALL(g.execute("CALL series.range('s')", {}, on("main")), kRead, kDomainRead),
      BRAID_CALL(g.mutate("CREATE (:P {name: 'c'})", {}, on("main")), kChange),
      BRAID_CALL(g.load({LoadSource::from_text("in", R"({"type":"P","data":{"name":"d"}})")}),
                 kChange),
      BRAID_CALL(g.apply({AddNode{{"P"}, {{"name", "e"}}}}), kChange),
      BRAID_CALL(g.plan_undo({"HEAD"}), kRead),
      BRAID_CALL(review::open_undo(g, {"HEAD"}), kBranchCreate, kChange, kRead),
      BRAID_CALL(g.revert("HEAD"), kChange, kRead),
      BRAID_CALL(g.mutate("branch create other"), kBranchCreate, kRead),
      BRAID_CALL(g.execute("branch list"), kRead),
      BRAID_CALL(g.merge("secret"), kBranchMerge, kRead),
      BRAID_CALL(
          g.apply_schema("node P { name: String @key\n n: I64? }", on<SchemaOptions>("other")),
          kSchemaApply),
      BRAID_CALL(g.merge("other"), kBranchMerge, kRead, kSchemaApply),
      BRAID_CALL(g.delete_branch("other"), kBranchDelete),
      BRAID_CALL(g.create_tag("v2"), kTagManage, kRead),
      BRAID_CALL(domain_snapshot(g)->export_jsonl({}, discard), kExport),
      BRAID_CALL(export_stream(*domain_snapshot(g), ExportFormat::kGraphml, {}, discard), kExport),
      BRAID_CALL(domain_snapshot(g)->stream("branch list"), kRead),
      BRAID_CALL(kv::Store(g).put("k", "v"), kDomainChange),
      BRAID_CALL(kv::Store(g).get("k"), kDomainRead),
      BRAID_CALL(blob::put(g, LoadSource::from_text("in", "bytes")), kDomainChange),
      BRAID_CALL(broker::stats(*domain_snapshot(g)), kDomainRead),
      BRAID_CALL(work::stats(g), kDomainRead),
      BRAID_CALL(outbox::claim(g, "c"), kDomainChange, kRead),
      BRAID_CALL(outbox::status(g, "c"), kDomainRead, kRead),
      BRAID_CALL(job::submit(g, {.external = "x", .write = {"n"}}), kDomainChange, kRead, kChange),
      BRAID_CALL(job::stream(g, {1}, {.type = "P"}, discard), kDomainRead, kRead),
      BRAID_CALL(domain_snapshot(g)->read({"job", "status", "1"}), kDomainRead, kRead),
      BRAID_CALL(CrossModalTransaction::begin(g), kChange),
      BRAID_CALL(g.optimize(), kMaintain),
      BRAID_CALL(g.cleanup({}), kReclaim),
      BRAID_CALL(g.verify(), kAdmin, kRead)};
  for (const Call& call : calls) {
    const Position before = graph.audit_head()->position;
    for (const Action missing : call.actions) {
      Graph lacking =
          handle([missing](const ActionRequest& asked) { return asked.action != missing; });
      EXPECT_EQ(call.run(lacking), "denied") << call.text << " without " << name_of(missing);
    }
    EXPECT_EQ(graph.audit_head()->position, before) << call.text;
    Graph permitted = only(call.actions);
    EXPECT_EQ(call.run(permitted), "ok") << call.text;
  }
}

TEST_F(Callers, NoRevisionReachesAnUnreadableBranch) {
  Graph limited = outsider();
  const std::string id = hidden.to_string();
  for (const std::string& name :
       std::vector<std::string>{"secret", "secret~0", "v1", id, id.substr(0, 24)}) {
    auto forking = on<LoadOptions>("copy");
    forking.from = name;
    const Call calls[] = {
        BRAID_CALL(g.read(ReadAt{"main", {}, {}, name})),
        BRAID_CALL(g.read(ReadAt{"main", hidden, {}})),
        BRAID_CALL(g.read(ReadAt{"secret", {}, 1})),
        BRAID_CALL(g.show(name)),
        BRAID_CALL(g.diff("main", name)),
        BRAID_CALL(g.resolve(name)),
        BRAID_CALL(g.history({.revision = name})),
        BRAID_CALL(g.row_history({"P", "hidden"}, {.revision = name})),
        BRAID_CALL(g.merge(name)),
        BRAID_CALL(g.plan_merge(name)),
        BRAID_CALL(g.cherry_pick(name)),
        BRAID_CALL(g.plan_cherry_pick(name)),
        BRAID_CALL(g.undo({name, Undo::Kind::kVersion})),
        BRAID_CALL(g.undo({name, Undo::Kind::kActor, "ada"})),
        BRAID_CALL(g.plan_undo({name, Undo::Kind::kVersion})),
        BRAID_CALL(review::open_undo(g, {name, Undo::Kind::kVersion})),
        BRAID_CALL(g.create_branch("copy", {.from = name})),
        BRAID_CALL(g.create_tag("copy", {.from = name})),
        BRAID_CALL(g.load({}, forking)),
        BRAID_CALL(g.prove(name)),
        BRAID_CALL(job::submit(g, {.external = "x", .at = name})),
        BRAID_CALL(g.feed({.branch = "secret"})),
        BRAID_CALL(outbox::claim(g, "c")),
        BRAID_CALL(read_changes(g, {}, [](const CommitDetail&) -> Result<bool> { return true; }))};
    for (const Call& call : calls)
      EXPECT_EQ(call.run(limited), "denied") << call.text << ' ' << name;
  }
  ASSERT_TRUE(graph.merge("secret"));
  EXPECT_EQ(outcome(limited.show(id)), "ok");
}

TEST_F(Callers, ListsAndSuggestionsOmitUnreadableNames) {
  EXPECT_EQ(outsider().branches()->size(), 1U);
  EXPECT_TRUE(outsider().tags()->empty());
  EXPECT_NE(outcome(graph.read("secrat")).find("secret"), std::string::npos);
  EXPECT_EQ(outcome(outsider().read("secrat")).find("secret"), std::string::npos);
  const Snapshot keys =
      *domain_snapshot(handle([](const ActionRequest& asked) { return asked.scope == "mine"; }));
  EXPECT_EQ(*kv::namespaces(keys), std::vector<std::string>{"mine"});
  EXPECT_EQ(keys.schema(), "");
}

TEST_F(Callers, AnUndoNamesOnlyReadableBranches) {
  using Names = std::vector<std::string>;
  ASSERT_TRUE(graph.create_branch("public"));
  EXPECT_EQ(graph.plan_undo({"HEAD"})->undo->built_on.branches, (Names{"public", "secret"}));
  EXPECT_EQ(outsider().plan_undo({"HEAD"})->undo->built_on.branches, Names{"public"});
  EXPECT_EQ(outsider().revert("HEAD")->undo->built_on.branches, Names{"public"});
}

TEST_F(Callers, APendingRevertNeedsChangeInsteadOfBranchMerge) {
  ASSERT_TRUE(graph.apply_schema("node P { name: String @key\n n: I64? }"));
  for (const char* const text : {"MATCH (p) SET p.n = 1", "MATCH (p) SET p.n = 2"})
    ASSERT_TRUE(graph.mutate(text, {}, on("main")));
  Graph writer = only({Action::kChange, Action::kRead});
  const auto started = writer.revert("HEAD~1", {{}, MergeStrategy::kManual});
  ASSERT_EQ(started->conflicts.size(), 1U);
  const ConflictResolution answer{started->conflicts.front().id};
  Graph merger = only({Action::kBranchMerge, Action::kRead});
  EXPECT_EQ(outcome(merger.resolve_conflicts({answer})), "denied");
  EXPECT_EQ(outcome(merger.abort_merge()), "denied");
  EXPECT_EQ(outcome(writer.resolve_conflicts({answer})), "ok");
  EXPECT_EQ(outcome(writer.abort_merge()), "ok");
}

TEST_F(Callers, TheHandleKeepsItsActorAndRestrictions) {
  Graph limited = outsider();
  MutateOptions options = on("main");
  options.actor = "root";
  options.caller = std::make_shared<const Caller>();
  ASSERT_TRUE(limited.mutate("CREATE (:P {name: 'a'})", {}, options));
  EXPECT_EQ(graph.log()->front().actor, "ada");
  options.branch = "secret";
  EXPECT_EQ(outcome(limited.execute("MATCH (p) RETURN p", {}, options)), "denied");
  EXPECT_EQ(outcome(limited.commit({.operations = {{"merge", "set", "1"}}})), "denied");
  EXPECT_EQ(outcome(limited.as(nullptr)), "denied");
  EXPECT_EQ(outcome(limited.close()), "denied");
}

TEST_F(Callers, EachStepOfATransactionIsAuthorised) {
  Graph writer = only({Action::kChange});
  auto open = CrossModalTransaction::begin(writer, on("main"));
  EXPECT_EQ(outcome(open->execute("MATCH (p) RETURN p")), "denied");
  EXPECT_EQ(outcome(open->get_key("k")), "denied");
  EXPECT_EQ(outcome(open->stage(kv::put("k", "v"))), "denied");
  EXPECT_EQ(outcome(open->execute("CREATE (:P {name: 'a'})")), "ok");
  EXPECT_EQ(outcome(open->commit()), "ok");
}

TEST_F(Callers, LimitsStopWorkInProgress) {
  const Cancellation stop;
  Graph stopped = only({Action::kExport, Action::kChange}, {.cancellation = stop});
  const Snapshot snapshot = *stopped.read();
  const auto endless = [&](char* out, std::size_t) -> Result<std::size_t> {
    stop.cancel();
    *out = '\n';
    return std::size_t{1};
  };
  EXPECT_EQ(outcome(stopped.load({LoadSource{"in", endless}})), "cancelled");
  EXPECT_EQ(outcome(snapshot.export_jsonl({}, discard)), "cancelled");
  const char* const slow =
      "UNWIND range(1, 99999) AS a UNWIND range(1, 99999) AS b RETURN sum(a % b)";
  EXPECT_EQ(outcome(only({Action::kRead}, {.time_ms_max = 1}).execute(slow, {}, on("main"))),
            "late");
}

TEST_F(Callers, TheCallerMayRefuseANewSchema) {
  const std::string wider = "node P { name: String @key\n n: I64? }";
  ASSERT_TRUE(graph.apply_schema(wider, on<SchemaOptions>("secret")));
  Caller caller{"ada"};
  caller.check_schema = [](const SchemaTransition& transition) -> Status {
    if (transition.changes.at(0).property != "n") return Unit{};
    return Error(ErrorCode::denied, "no");
  };
  Graph guarded = *graph.as(std::make_shared<const Caller>(caller));
  EXPECT_EQ(outcome(guarded.apply_schema(wider)), "denied");
  EXPECT_EQ(outcome(guarded.merge("secret")), "denied");
  EXPECT_EQ(outcome(guarded.apply_schema("node P { name: String @key\n m: I64? }")), "ok");
}

TEST(StoredPolicy, ABlankValueKeepsItsMeaning) {
  const char* const text =
      "version: 1\ngroups:\nrules: [{id: a, allow: {actors: '*', actions: [read]}}]";
  EXPECT_FALSE(policy::Policy::parse(text, "p.yaml"));
  const auto stored = policy::Policy::parse(text, "p.yaml", "default", policy::Origin::kStored);
  ASSERT_EQ(outcome(stored), "ok");
  EXPECT_EQ(outcome((*stored)->check({}, "shop", {Action::kRead})), "ok");
}

TEST(PolicyCache, ConcurrentCallersGetTheirOwnDecisions) {
  const auto parsed =
      policy::Policy::parse(R"(permit(principal in Group::"default/g", action, resource)
      when { principal.hasTag("b") && principal.getTag("b") == context.branch };)",
                            "p.cedar");
  ASSERT_EQ(outcome(parsed), "ok");
  const auto ask = [&] {
    for (unsigned i = 0; i < 64; ++i) {
      identity::Identity who;
      if ((i & 1U) != 0) who.tenant = "other";
      if ((i & 2U) == 0) who.groups.emplace_back("g");
      if ((i & 4U) == 0) who.attributes = {{"b"}, {"main"}};
      EXPECT_EQ(
          outcome((*parsed)->check(who, "shop", {Action::kRead, (i & 8U) == 0 ? "main" : "x"})),
          i % 16 == 0 ? "ok" : "denied");
    }
  };
  const std::jthread first(ask);
  const std::jthread second(ask);
}

}  // namespace
}  // namespace braid
