// SPDX-License-Identifier: Apache-2.0
// Names of branches and tags that read as revisions: new ones, and those of an older graph.
#include <set>

#include "engine/core/handles.h"
#include "storage/manifest/hidden_branch.h"
#include "support/graph_fixture.h"
#include "txn/write/gateway.h"

namespace braid::graph_test {
namespace {

class RevisionNames : public testing::Test {
 protected:
  void SetUp() override {
    core_ = *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
    first_ = put("main", "first");
    second_ = put("main", "second");
    ASSERT_GOOD(handle_of(*core_).create_branch("draft", {}));
    other_ = put("draft", "other");
  }

  std::string put(const std::string& branch, const std::string& slug) {
    LoadOptions options;
    options.branch = branch;
    return handle_of(*core_).load(rows_of(item(slug, 1)), options)->commit->to_string();
  }

  /// Stores a branch or tag at the head of `draft`, without the check of its name.
  void store_unchecked(const std::string& stored_name) {
    const auto gateway = core_->enter(write::Method::create_branch, {});
    ASSERT_GOOD(gateway);
    commit::BranchRequest request;
    request.change.branch = manifest::fork_of(*(*core_->root())->branch("draft"));
    request.change.branch.name = stored_name;
    request.batch = *gateway->make_batch(write::Method::create_branch, request.change.branch, {});
    ASSERT_GOOD((*gateway)->change_branch(std::move(request)));
  }

  void reopen() {
    core_.reset();
    auto opened = engine::GraphCore::open(machine_.env, "/g", manual_options());
    ASSERT_GOOD(opened);
    core_ = *std::move(opened);
  }

  Graph graph() const { return engine::Handles::graph(core_); }
  std::string resolved(const std::string& text) const {
    const auto commit = graph().resolve(text);
    return commit && *commit ? (*commit)->to_string() : text_of(commit);
  }

  /// The codes of everything that takes a revision.
  std::set<std::optional<ErrorCode>> codes_for(const std::string& text) const {
    Graph all = graph();
    LoadOptions forking;
    forking.branch = "new";
    forking.from = text;
    return {code_of(all.resolve(text)),
            code_of(all.read(ReadAt{"main", {}, {}, text})),
            code_of(all.show(text)),
            code_of(all.diff("main", text)),
            code_of(all.history({.revision = text})),
            code_of(all.feed({.cursor = text})),
            code_of(all.merge_base("main", text)),
            code_of(all.plan_merge(text)),
            code_of(all.merge(text)),
            code_of(all.revert(text)),
            code_of(all.cherry_pick(text)),
            code_of(all.create_branch("new", {.from = text})),
            code_of(all.create_tag("new", {.from = text})),
            code_of(all.load(rows_of(item("new", 1)), forking))};
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::string first_;
  std::string second_;
  std::string other_;
};

TEST_F(RevisionNames, ANewNameReadsAsARevisionThenItIsRefused) {
  for (const std::string& name :
       std::vector<std::string>{first_.substr(0, 14), first_.substr(0, 4), first_ + "~1", "01zzzz",
                                "02AB", "HEAD", "HEAD~1", "main~", "main^2", "absent~3^"}) {
    LoadOptions forking;
    forking.branch = name;
    forking.from = "main";
    EXPECT_EQ(code_of(handle_of(*core_).create_branch(name, {})), ErrorCode::bad_request) << name;
    EXPECT_EQ(code_of(handle_of(*core_).create_tag(name, {})), ErrorCode::bad_request) << name;
    EXPECT_EQ(code_of(handle_of(*core_).load(rows_of(item("new", 1)), forking)),
              ErrorCode::bad_request)
        << name;
  }
  EXPECT_EQ(handle_of(*core_).branches()->size(), 2U);
}

TEST_F(RevisionNames, AnOrdinaryNameThenItIsAccepted) {
  for (const char* const name : {"cafe", "deadbeef", "2026", "1234", "0042", "01", "01-draft",
                                 "head", "HEADS", "a~b", "2026-12", "v2026-12-17", "2026-13-45"}) {
    EXPECT_GOOD(handle_of(*core_).create_branch(name, {}));
    EXPECT_EQ(resolved(name), second_);
    EXPECT_EQ(resolved(std::string(name) + "~1"), first_);
  }
}

TEST_F(RevisionNames, AnOldNameReadsAsAnotherCommitThenEachUseReportsIt) {
  const std::string prefix = first_.substr(0, 20);
  const std::string tag = second_.substr(0, 20);
  for (const std::string& name : {prefix, std::string("HEAD"), std::string("main~1")})
    store_unchecked(name);
  store_unchecked(manifest::tag_branch_name(tag));
  reopen();
  for (const std::string& text : {prefix, tag, tag + "~1", prefix + "~0", std::string("HEAD"),
                                  std::string("HEAD^"), std::string("main~1")})
    EXPECT_EQ(codes_for(text), std::set<std::optional<ErrorCode>>{ErrorCode::bad_request}) << text;
  const auto ambiguous = graph().resolve(prefix);
  const std::string* const candidates = ambiguous.error().detail("candidates");
  ASSERT_NE(candidates, nullptr);
  EXPECT_NE(candidates->find(first_), std::string::npos);
  EXPECT_NE(candidates->find(other_), std::string::npos);
  EXPECT_EQ(resolved(first_), first_);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(RevisionNames, AnOldNameHasOneMeaningThenItResolves) {
  for (const char* const name : {"01ZZZZ", "absent~1", "main~9", "draft~0", "2026-12-17"}) {
    store_unchecked(name);
    EXPECT_EQ(resolved(name), other_);
  }
}

TEST_F(RevisionNames, AnOldBranchThenItCanBeWrittenRenamedAndDeleted) {
  store_unchecked("main~1");
  store_unchecked(manifest::tag_branch_name("main^"));
  const std::string head = put("main~1", "later");
  ASSERT_GOOD(handle_of(*core_).create_branch("renamed", {.from = head}));
  EXPECT_GOOD(handle_of(*core_).delete_branch("main~1", {}));
  EXPECT_GOOD(handle_of(*core_).delete_tag("main^", {}));
  EXPECT_EQ(resolved("renamed"), head);
  EXPECT_EQ(resolved("main~1"), first_);
  EXPECT_EQ(resolved("main^"), first_);
}

TEST_F(RevisionNames, ANewNameReadsAsATimeThenOnlyATagIsRefused) {
  for (const char* const name : {"2026-12-17", "2026-12-17T06:00:00Z", "2026-12-17 06:00"}) {
    EXPECT_EQ(code_of(handle_of(*core_).create_tag(name, {})), ErrorCode::bad_request) << name;
    EXPECT_GOOD(handle_of(*core_).create_branch(name, {}));
  }
}

}  // namespace
}  // namespace braid::graph_test
