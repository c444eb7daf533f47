// SPDX-License-Identifier: Apache-2.0
// A route commits only through the owners that it declares, whatever its handler calls.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "braid/clone.h"
#include "braid/erase.h"
#include "braid/fence.h"
#include "braid/graph.h"
#include "braid/kv_requests.h"
#include "braid/review.h"
#include "server/pipeline/permissions.h"
#include "txn/write/gateway.h"

namespace braid::server {
namespace {

using write::Method;

#define BRAID_NAMED_METHOD(method, ...) {Method::method, #method},
constexpr std::pair<Method, const char*> kMethods[] = {BRAID_CHANGING_METHODS(BRAID_NAMED_METHOD)};
#undef BRAID_NAMED_METHOD

template <class T>
bool is_denied(const Result<T>& result) {
  return !result && result.error().code() == ErrorCode::denied;
}

/// A method that is added to the gateway does not compile until it is here.
bool denies(Graph graph, Method method) {
  switch (method) {
    case Method::load:
      return is_denied(
          graph.load({LoadSource::from_text("in", R"({"type":"P","data":{"name":"a"}})")}));
    case Method::mutate: return is_denied(graph.mutate(R"(query q() { insert P { name: "b" } })"));
    case Method::apply: return is_denied(graph.apply({AddNode{{"P"}, {{"name", "c"}}}}));
    case Method::replace: return is_denied(graph.replace({}, Version{1}));
    case Method::commit: return is_denied(graph.commit({.operations = {kv::put("k", "v")}}));
    case Method::merge: return is_denied(graph.merge("side"));
    case Method::resolve_conflicts: return is_denied(graph.resolve_conflicts({}));
    case Method::abort_merge: return is_denied(graph.abort_merge());
    case Method::revert: return is_denied(graph.revert("HEAD"));
    case Method::cherry_pick: return is_denied(graph.cherry_pick("HEAD~1"));
    case Method::apply_schema:
      return is_denied(graph.apply_schema("node P { name: String @key\n n: I64? }"));
    case Method::create_tag: return is_denied(graph.create_tag("t"));
    case Method::delete_tag: return is_denied(graph.delete_tag("t"));
    case Method::create_branch: return is_denied(graph.create_branch("x"));
    case Method::delete_branch: return is_denied(graph.delete_branch("x"));
    case Method::optimize: return is_denied(graph.optimize());
    case Method::cleanup: return is_denied(graph.cleanup());
    case Method::erase: return is_denied(erase(graph, {.actor_name = "bob"}));
    case Method::clear_fence: return is_denied(clear_fence(graph, {.branch = "main"}));
    case Method::review: return is_denied(review::open(graph, {.source = "side", .title = "t"}));
    case Method::join: return is_denied(review::join(graph, {"side"}, {}));
    case Method::receive: return is_denied(pull(graph, origin_at(graph)));
  }
  return false;
}

class CommitOwners : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(graph_.mutate(R"(query q() { insert P { name: "first" } })"));
    ASSERT_TRUE(graph_.create_branch("side"));
#define BRAID_ENUMERATOR(action, name) Action::action,
    route_.actions = {BRAID_ACTIONS(BRAID_ENUMERATOR)};
#undef BRAID_ENUMERATOR
    permissions_.route = &route_;
    permissions_.who.proof = identity::Identity::Proof::kLocal;
  }

  /// For a caller with all rights, on a route with all actions.
  Graph handle_with(std::vector<std::string> owners) {
    route_.commit_owners = std::move(owners);
    const auto caller = std::make_shared<Caller>();
    caller->authorise = [this](const ActionRequest& asked) {
      return permissions_.authorise(asked);
    };
    return *graph_.as(caller);
  }

  Position log_end() const { return graph_.audit_head()->position; }

 private:
  Graph graph_ = *Graph::in_memory("node P { name: String @key }");
  std::unique_ptr<cluster::Cluster> cluster_ = cluster::Cluster::borrowing({"", "g", "", graph_});
  Route route_;
  Permissions permissions_{*cluster_};
};

TEST_F(CommitOwners, ARouteWithoutOwnersCannotCommit) {
  const Position before = log_end();
  for (const auto& [method, name] : kMethods) EXPECT_TRUE(denies(handle_with({}), method)) << name;
  EXPECT_EQ(log_end(), before);
}

TEST_F(CommitOwners, NoOtherOwnerAllowsAMethod) {
  const Position before = log_end();
  for (const auto& [method, name] : kMethods) {
    std::vector<std::string> others;
    for (const auto& [other, other_name] : kMethods) {
      if (other != method) others.emplace_back(other_name);
    }
    EXPECT_TRUE(denies(handle_with(others), method)) << name;
  }
  EXPECT_EQ(log_end(), before);
}

TEST_F(CommitOwners, ItsOwnNameAllowsAMethod) {
  const Position before = log_end();
  for (const auto& [method, name] : kMethods)
    EXPECT_FALSE(denies(handle_with({name}), method)) << name;
  EXPECT_GT(log_end(), before);
}

}  // namespace
}  // namespace braid::server
