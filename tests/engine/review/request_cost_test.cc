// SPDX-License-Identifier: Apache-2.0
// What a request reads does not depend on the other requests, or on the commits of its target.
#include "braid/review.h"
#include "storage/state/memory_state.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

struct RequestReads {
  /// Of keys and ranges.
  std::uint64_t state = 0;
  std::uint64_t scanned_entries = 0;
  /// Nearly all are of log records.
  std::uint64_t files = 0;
};

/// A graph in which each task adds a note and its edge to one topic.
class Tasks {
 public:
  explicit Tasks(const std::string& schema) {
    engine::CoreOptions options = manual_options();
    options.log = {};
    core_ = *engine::GraphCore::init(machine_.env, "/g", schema, {}, options);
    run("main", "CREATE (:Topic {name: 'shared'})");
  }

  Graph graph() { return handle_of(*core_); }

  void write(const std::string& name) {
    EXPECT_GOOD(graph().create_branch(name));
    run(name, fmt::format("MATCH (t:Topic) CREATE (:Note {{name: '{}'}})-[:About]->(t)", name));
  }
  std::uint64_t open(const std::string& name, const std::string& target = "main") {
    Graph own = graph();
    return review::open(own, {name, target, "Title"})->number;
  }
  void land(std::uint64_t number) {
    const auto request = review::get(graph(), number);
    ASSERT_GOOD(request);
    ASSERT_GOOD(review::changes(graph(), *request));
    const auto found = review::check(graph(), number);
    ASSERT_GOOD(found);
    EXPECT_TRUE(found->blockers.empty());
    MergeOptions options;
    options.delete_source = true;
    Graph own = graph();
    ASSERT_GOOD(review::merge(own, number, request->commit.value_or(CommitId{}), options));
  }

  /// Of a request whose branch is older than `others` merged requests and as many waiting ones.
  RequestReads reads_after(int others) {
    write("old");
    for (int i = 0; i < others; ++i) {
      write(fmt::format("merged{}", i));
      land(open(fmt::format("merged{}", i)));
      write(fmt::format("waiting{}", i));
      open(fmt::format("waiting{}", i));
      EXPECT_GOOD(core_->drain_state());
    }
    const auto& state = dynamic_cast<const state::MemoryState&>(*(*core_->root())->state);
    const std::uint64_t earlier = state.reads();
    const std::uint64_t scanned = state.scanned();
    machine_.files.reset_counters();
    land(open("old"));
    return {state.reads() - earlier, state.scanned() - scanned,
            machine_.files.counters().of(env::FileOperation::read)};
  }

 private:
  void run(const std::string& branch, const std::string& text) {
    MutateOptions options;
    options.branch = branch;
    options.language = Language::kCypher;
    EXPECT_GOOD(graph().execute(text, {}, options));
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

class RequestCost : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(
    EachKindOfGraph, RequestCost,
    testing::Values("schemaless",
                    "node Topic { name: String }\nnode Note { name: String @unique }\n"
                    "edge About: Note -> Topic"));

// The check and the merge each read the footprint of each of the 120 further merges. Any other
// read for each request would add 120 more. The slack is for the caches.
TEST_P(RequestCost, ManyOthersAreMergedOrWaitingThenARequestReadsOnlyTheMergedFootprints) {
  constexpr std::uint64_t kSlack = 10;
  constexpr std::uint64_t kFootprints = 240;
  const RequestReads few = Tasks(GetParam()).reads_after(10);

  const RequestReads many = Tasks(GetParam()).reads_after(130);

  EXPECT_LE(many.state, few.state + kFootprints + kSlack);
  EXPECT_LE(many.scanned_entries, few.scanned_entries + kFootprints + (4 * kSlack));
  EXPECT_LE(many.files, few.files + kSlack);
}

TEST(RequestsOfABranch, ItIsASourceAndATargetThenDeletingItClosesBoth) {
  Tasks tasks("schemaless");
  for (const char* const name : {"a", "b", "c"}) tasks.write(name);
  const std::uint64_t other = tasks.open("a");
  const std::uint64_t to_it = tasks.open("b", "c");
  const std::uint64_t from_it = tasks.open("c");

  ASSERT_GOOD(tasks.graph().delete_branch("c"));

  EXPECT_FALSE(review::get(tasks.graph(), other)->ended);
  EXPECT_TRUE(review::get(tasks.graph(), to_it)->ended);
  EXPECT_TRUE(review::get(tasks.graph(), from_it)->ended);
}

}  // namespace
}  // namespace braid::graph_test
