// SPDX-License-Identifier: Apache-2.0
// What the readers of history show of a deleted branch to a caller who may not read `secret`.
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "braid/braid.h"
#include "braid/caller.h"
#include "braid/kv_requests.h"

namespace braid::history_access_test {
namespace {

using Names = std::vector<std::string>;

template <class Options = MutateOptions>
Options on_branch(const char* branch) {
  Options options;
  options.branch = branch;
  return options;
}

template <class T>
bool is_denied(const Result<T>& result) {
  return !result && result.error().code() == ErrorCode::denied;
}

class HistoryAccess : public testing::Test {
 protected:
  void SetUp() override {
    insert("main", "open");
    ASSERT_TRUE(graph_.create_branch("secret"));
    ASSERT_TRUE(graph_.create_branch("draft"));
  }

  static std::string insertion(const std::string& name) {
    return "query q() { insert P { name: \"" + name + "\" } }";
  }
  std::string insert(const char* branch, const std::string& name) {
    return graph_.mutate(insertion(name), {}, on_branch(branch))->commit->to_string();
  }
  void merge_draft_and_delete(const char* target) {
    auto options = on_branch<MergeOptions>(target);
    options.delete_source = true;
    ASSERT_TRUE(graph_.merge("draft", options));
  }

  Graph outsider() const {
    Caller caller{"ada"};
    caller.authorise = [](const ActionRequest& asked) -> Status {
      const bool reads = asked.action == Action::kRead || asked.action == Action::kExport;
      if (!reads || (asked.branch != "secret" && !asked.branch.empty())) return Unit{};
      return Error(ErrorCode::denied, "no");
    };
    return *graph_.as(std::make_shared<const Caller>(caller));
  }

  static Names changed_on_draft(const Graph& graph) {
    Names names;
    EXPECT_TRUE(
        read_changes(graph, {.branch = "draft"}, [&](const CommitDetail& commit) -> Result<bool> {
          for (const RowChange& row : commit.rows) names.push_back(row.id);
          return true;
        }));
    return names;
  }

  Graph graph_ = *Graph::in_memory("node P { name: String @key }");
};

TEST_F(HistoryAccess, MergedOnlyIntoAnUnreadableBranchThenNoReaderShowsIt) {
  const std::string commit = insert("draft", "hidden");
  EXPECT_EQ(changed_on_draft(outsider()), Names{"hidden"});
  merge_draft_and_delete("secret");
  EXPECT_EQ(changed_on_draft(outsider()), Names{});
  EXPECT_EQ(changed_on_draft(graph_), Names{"hidden"});
  EXPECT_TRUE(is_denied(outsider().show(commit)));
  EXPECT_TRUE(is_denied(outsider().diff("main", commit)));
  EXPECT_TRUE(is_denied(outsider().history({.revision = commit})));
  EXPECT_TRUE(is_denied(outsider().read(ReadAt{"main", {}, {}, commit})));
}

TEST_F(HistoryAccess, ItsNameIsUsedAgainThenOnlyTheNewBranchIsShown) {
  insert("draft", "hidden");
  merge_draft_and_delete("secret");
  ASSERT_TRUE(graph_.create_branch("draft"));
  insert("draft", "new");
  EXPECT_EQ(changed_on_draft(outsider()), Names{"new"});
}

TEST_F(HistoryAccess, MergedIntoAReadableBranchThenThoseCommitsAreShown) {
  insert("draft", "early");
  ASSERT_TRUE(graph_.merge("draft"));
  insert("draft", "late");
  merge_draft_and_delete("secret");
  EXPECT_EQ(changed_on_draft(outsider()), Names{"early"});
  ASSERT_TRUE(graph_.merge("secret"));
  EXPECT_EQ(changed_on_draft(outsider()), (Names{"early", "late"}));
}

TEST_F(HistoryAccess, AConsumerOfTheDeletedBranchThenItGetsNoRowsUntilTheyAreReadable) {
  Graph limited = outsider();
  const outbox::Stream stream{.branch = "draft"};
  ASSERT_TRUE(outbox::rewind(limited, "c", {.skip = true, .stream = stream}));
  insert("draft", "hidden");
  merge_draft_and_delete("secret");
  const outbox::ClaimOptions claim{.stream = stream, .with_changes = true};
  EXPECT_TRUE(is_denied(outbox::claim(limited, "c", claim)));
  ASSERT_TRUE(graph_.merge("secret"));
  const auto batch = outbox::claim(limited, "c", claim);
  ASSERT_TRUE(batch);
  EXPECT_EQ(batch->events.at(0).changes->rows.at(0).id, "hidden");
}

TEST_F(HistoryAccess, ADomainCommitAlsoChangedAnUnreadableBranchThenTheLogOmitsThatPart) {
  ASSERT_TRUE(graph_.commit({{kv::put("k", "1")}, insertion("a")}, on_branch("main")));
  ASSERT_TRUE(graph_.commit({{kv::put("k", "2")}, insertion("b")}, on_branch("secret")));
  const auto commits = outsider().domain_log("kv");
  ASSERT_TRUE(commits);
  ASSERT_EQ(commits->size(), 2U);
  EXPECT_EQ(commits->front().branch, "");
  EXPECT_TRUE(commits->front().changes.empty());
  EXPECT_TRUE(commits->front().parents.empty());
  EXPECT_EQ(commits->back().branch, "main");
  EXPECT_EQ(commits->back().changes.size(), 1U);
}

TEST_F(HistoryAccess, AFeedCursorNamesAnUnreadableBranchThenItIsDenied) {
  const std::string commit = insert("secret", "hidden");
  EXPECT_TRUE(is_denied(outsider().feed({.cursor = "secret~1"})));
  EXPECT_EQ(outsider().feed({.cursor = commit}).error().code(), ErrorCode::feed_gap);
  EXPECT_TRUE(outsider().feed({.cursor = "draft"}));
}

}  // namespace
}  // namespace braid::history_access_test
