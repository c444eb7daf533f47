// SPDX-License-Identifier: Apache-2.0
// A graph whose `main` is protected, with the request 1 from the branch `draft`.
#pragma once

#include <functional>
#include <string>
#include <thread>
#include <utility>

#include "braid/review.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {

/// "ok", the reason of a refusal, or the whole error.
template <class T>
std::string reason_of(const Result<T>& result) {
  if (result) return "ok";
  const std::string* const reason = result.error().detail("reason");
  const bool is_refusal = reason != nullptr && code_of(result) == ErrorCode::precondition_failed;
  return is_refusal ? *reason : text_of(result);
}

class Requests : public testing::Test {
 protected:
  using Verdict = review::Verdict;

  void SetUp() override {
    ASSERT_GOOD(put("main", "a", 1));
    ASSERT_GOOD(review::protect(graph_, rules_));
    ASSERT_EQ(propose("draft", "b", 2), 1U);
  }
  void TearDown() override { EXPECT_EQ(findings_of(graph_.verify()), ""); }

  static MergeOptions by(std::string actor, std::string branch = "main") {
    MergeOptions options;
    options.actor = std::move(actor);
    options.branch = std::move(branch);
    return options;
  }
  Result<Receipt> put(const std::string& branch, const std::string& slug, std::int64_t count) {
    LoadOptions options = keyed("", LoadMode::kMerge);
    options.branch = branch;
    return graph_.load(rows_of(item(slug, count)), options);
  }
  std::uint64_t open(const std::string& branch) {
    return review::open(graph_, {branch, "main", "Title"}, by("author"))->number;
  }
  std::uint64_t propose(const std::string& branch, const std::string& slug, std::int64_t count) {
    EXPECT_GOOD(graph_.create_branch(branch));
    EXPECT_GOOD(put(branch, slug, count));
    return open(branch);
  }
  CommitId head(std::uint64_t number = 1) const {
    return review::get(graph_, number)->commit.value_or(CommitId{});
  }
  std::string judge(Verdict verdict, std::string actor = "reviewer", std::uint64_t number = 1) {
    return reason_of(
        review::give_verdict(graph_, number, verdict, head(number), {}, by(std::move(actor))));
  }
  std::string land(std::uint64_t number = 1) {
    return reason_of(review::merge(graph_, number, head(number)));
  }
  std::string approve_and_land(std::uint64_t number = 1) {
    EXPECT_EQ(judge(Verdict::kApprove, "reviewer", number), "ok");
    return land(number);
  }

  OpenOptions with_pause() {
    OpenOptions options;
    const auto pause = [this](const std::vector<Value>&) -> Result<Procedure::Rows> {
      if (during_checks_) std::thread(std::exchange(during_checks_, nullptr)).join();
      return Procedure::Rows{};
    };
    options.procedures.push_back({"test.pause", {}, {{"x"}}, pause});
    return options;
  }

  /// Runs once on another thread, after a merge has planned and before it commits.
  std::function<void()> during_checks_;
  review::ProtectionChange rules_{
      .checks = {
          {"budget", "MATCH (i:Item) WITH sum(i.count) AS total WHERE total > 10 RETURN total"},
          {"pause", "CALL test.pause() YIELD x RETURN x"}}};
  ScratchDirectory scratch_;
  Graph graph_ = *Graph::init(scratch_.path("g"), kSchema, {}, with_pause());
};

}  // namespace braid::graph_test
