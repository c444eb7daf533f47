// SPDX-License-Identifier: Apache-2.0
// The cursor over ancestors, where main has a, c and the merge m, and side has a, b and d.
#include <map>

#include "support/graph_fixture.h"
#include "txn/history/ancestry.h"

namespace braid::graph_test {
namespace {

class Ancestors : public testing::Test {
 protected:
  void SetUp() override {
    core_ = *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
    put("main", "a");
    ASSERT_GOOD(handle_of(*core_).create_branch("side", {}));
    put("side", "b");
    put("main", "c");
    put("side", "d");
    ASSERT_GOOD(handle_of(*core_).merge("side"));
    commits_["m"] = (*core_->root())->branch("main")->head;
  }

  void put(const std::string& branch, const std::string& name) {
    LoadOptions options;
    options.branch = branch;
    ASSERT_GOOD(handle_of(*core_).load(rows_of(item(name, 1)), options));
    commits_[name] = (*core_->root())->branch(branch)->head;
  }

  std::string names(history::AncestorWalk& walk, Position lowest = {}) const {
    std::string out;
    while (const auto at = *walk.next(lowest)) {
      for (const auto& [name, commit] : commits_) {
        if (commit && commit->id == at->links.meta.id) out += name;
      }
    }
    return out;
  }

  std::string listed(const char* start, bool has_all_parents, const char* excluded = "") {
    history::AncestorWalk walk(core_->store(), has_all_parents);
    walk.start_at(commits_[start]);
    walk.exclude(commits_[excluded]);
    return names(walk);
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  std::map<std::string, history::Revision> commits_;
};

TEST_F(Ancestors, EachIsListedOnceNewestFirst) {
  EXPECT_EQ(listed("m", true), "mdcba");
  EXPECT_EQ(listed("m", false), "mca");
  EXPECT_EQ(listed("", true), "");
}

TEST_F(Ancestors, AnExclusionFollowsAllParents) {
  EXPECT_EQ(listed("m", true, "c"), "mdb");
  EXPECT_EQ(listed("m", false, "b"), "mc");
  EXPECT_EQ(listed("d", false, "m"), "");
}

TEST_F(Ancestors, AWalkContinuesBelowAnEarlierBound) {
  history::AncestorWalk walk(core_->store());
  walk.start_at(commits_["c"]);
  walk.start_at(commits_["d"]);
  EXPECT_EQ(names(walk, commits_["c"].value_or(manifest::CommitRef{}).position), "dc");
  EXPECT_EQ(names(walk), "ba");
}

}  // namespace
}  // namespace braid::graph_test
