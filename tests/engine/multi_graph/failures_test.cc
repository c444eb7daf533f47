// SPDX-License-Identifier: Apache-2.0
// Multi-graph transactions whose steps fail while the process keeps running.
#include <gtest/gtest.h>

#include "braid/multi_graph.h"
#include "braid/schemaless.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"

namespace braid::multi_graph {
namespace {

/// The appends from number `first` to `last` fail. There are six, and the third is the decision.
void commit_with_failures(env::Failpoint point, int first, int last) {
  SCOPED_TRACE(testing::Message() << env::name_of(point) << ' ' << first << ' ' << last);
  int appends = 0;
  const std::vector<Participant> graphs{{"a", *Graph::in_memory(kSchemaless)},
                                        {"b", *Graph::in_memory(kSchemaless)}};
  const std::vector<Statement> statements{{"a", "CREATE ()"},
                                          {.graph = "b", .operations = {AddNode{}}}};
  for (const Participant& one : graphs) {
    engine::Handles::core(one.graph)->failpoints().arm(point, [&]() -> Status {
      ++appends;
      if (appends < first || appends > last) return Unit{};
      return Error(ErrorCode::io_error, "injected");
    });
  }
  const auto tried = commit(graphs, statements, {.key = "k"});
  ASSERT_GE(appends, first);
  last = 0;

  const auto retried = commit(graphs, statements, {.key = "k"});
  ASSERT_TRUE(retried.ok()) << to_string(retried.error());
  if (tried || tried.error().code() != ErrorCode::outcome_unknown) {
    EXPECT_EQ(retried->replayed, tried.ok());
  }
  QueryOptions cypher;
  cypher.language = Language::kCypher;
  for (const Participant& one : graphs) {
    EXPECT_EQ(one.graph.read()->query("MATCH (n) RETURN 1", {}, cypher)->rows.size(), 1U);
    EXPECT_FALSE(unfinished(one.graph)->has_value());
  }
}

TEST(MultiGraph, AnyStepFailsThenRetryCommitsOnce) {
  using enum env::Failpoint;
  for (const auto point : {commit_before_append, commit_after_append, commit_after_publish}) {
    for (int first = 1; first <= 6; ++first) {
      commit_with_failures(point, first, first);
      commit_with_failures(point, first, 1'000);
    }
  }
}

}  // namespace
}  // namespace braid::multi_graph
