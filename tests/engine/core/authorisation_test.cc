// SPDX-License-Identifier: Apache-2.0
// Whoever opens a graph may decide who changes what through that handle.
#include <stdexcept>
#include <tuple>

#include "braid/fence.h"
#include "braid/kv.h"
#include "braid/review.h"
#include "engine/admin/erase/eraser.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using write::Method;
using Question = std::tuple<std::string, Permission, std::string>;

constexpr std::array kMethods = {
#define BRAID_METHOD(method, ...) Method::method,
    BRAID_CHANGING_METHODS(BRAID_METHOD)
#undef BRAID_METHOD
};

template <class Options>
Options by_ada(Options options = {}) {
  options.actor = "ada";
  return options;
}

class Authorisation : public testing::Test {
 protected:
  engine::CoreOptions options() {
    engine::CoreOptions out = manual_options();
    out.open.authorise = [this](const Access& access) {
      asked_.emplace_back(access.actor, access.permission, access.branch);
      return policy_(access);
    };
    return out;
  }
  void deny_all() {
    policy_ = [](const Access&) { return false; };
  }
  Result<Receipt> load(const std::string& slug, const LoadOptions& how) {
    return handle_of(*core_).load(rows_of(item(slug, 1)), by_ada(how));
  }
  void expect_no_trace() {
    EXPECT_EQ(core_->log().tail().last, Position{1});
    EXPECT_EQ(core_->names().find(commit::principal_of(core_->graph(), "ada")), std::nullopt);
  }
  /// For a method that is allowed to look for a pending merge, and finds none.
  static std::optional<ErrorCode> unless_not_found(std::optional<ErrorCode> code) {
    return code == ErrorCode::not_found ? std::nullopt : code;
  }
  /// A method that is added to the table does not compile until it is here.
  std::optional<ErrorCode> call(Method method) {
    Graph graph = handle_of(*core_);
    switch (method) {
      case Method::load: return code_of(load("a", {}));
      case Method::mutate:
        return code_of(handle_of(*core_).mutate(
            R"(query q() { insert Item { slug: "b", count: 1 } })", {}, by_ada<MutateOptions>()));
      case Method::apply: return code_of(handle_of(*core_).apply({}, by_ada<WriteOptions>()));
      case Method::replace: {
        const auto code =
            code_of(handle_of(*core_).replace({}, Version{99}, by_ada<WriteOptions>()));
        return code == ErrorCode::stale_version ? std::nullopt : code;
      }
      case Method::commit:
        return code_of(
            handle_of(*core_).commit({.operations = {kv::put("k", "v")}}, by_ada<MutateOptions>()));
      case Method::merge: return code_of(handle_of(*core_).merge("main", by_ada<MergeOptions>()));
      case Method::resolve_conflicts:
        return unless_not_found(
            code_of(handle_of(*core_).resolve_conflicts({}, by_ada<WriteOptions>())));
      case Method::abort_merge:
        return unless_not_found(code_of(handle_of(*core_).abort_merge(by_ada<WriteOptions>())));
      case Method::revert: return code_of(handle_of(*core_).revert("HEAD", by_ada<MergeOptions>()));
      case Method::cherry_pick:
        return code_of(handle_of(*core_).cherry_pick("HEAD~1", by_ada<MergeOptions>()));
      case Method::apply_schema:
        return code_of(handle_of(*core_).apply_schema(
            std::string(kSchema) + "node Extra { name: String }", by_ada<SchemaOptions>()));
      case Method::create_tag:
        return code_of(handle_of(*core_).create_tag("t", by_ada<BranchOptions>()));
      case Method::delete_tag:
        return code_of(handle_of(*core_).delete_tag("t", by_ada<BranchOptions>()));
      case Method::create_branch:
        return code_of(handle_of(*core_).create_branch("x", by_ada<BranchOptions>()));
      case Method::delete_branch:
        return code_of(handle_of(*core_).delete_branch("x", by_ada<BranchOptions>()));
      case Method::optimize: return code_of(handle_of(*core_).optimize(by_ada<OptimizeOptions>()));
      case Method::cleanup: return code_of(handle_of(*core_).cleanup(by_ada<CleanupOptions>()));
      case Method::erase:
        return unless_not_found(
            code_of(engine::Eraser::erase_from(*core_, {.actor_name = "bob", .actor = "ada"})));
      case Method::clear_fence:
        return unless_not_found(code_of(clear_fence(graph, {"main"}, by_ada<WriteOptions>())));
      case Method::review: return code_of(review::protect(graph, {}, by_ada<WriteOptions>()));
      case Method::join:
        return unless_not_found(code_of(review::join(graph, {"gone"}, by_ada<WriteOptions>())));
      case Method::receive: return code_of(core_->enter(method, by_ada<WriteOptions>()));
    }
    return ErrorCode::internal;
  }

  std::function<bool(const Access&)> policy_ = [](const Access&) { return true; };
  std::vector<Question> asked_;
  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_ =
      *engine::GraphCore::init(machine_.env, "/g", kSchema, {}, options());
};

TEST_F(Authorisation, EachMethodAsksOnceForItsPermission) {
  for (const Method method : kMethods) EXPECT_EQ(call(method), std::nullopt);

  EXPECT_EQ(
      asked_,
      (std::vector<Question>{
          {"ada", Permission::kChangeRows, "main"},   {"ada", Permission::kChangeRows, "main"},
          {"ada", Permission::kChangeRows, "main"},   {"ada", Permission::kChangeRows, "main"},
          {"ada", Permission::kChangeDomain, ""},     {"ada", Permission::kChangeRows, "main"},
          {"ada", Permission::kChangeRows, "main"},   {"ada", Permission::kChangeRows, "main"},
          {"ada", Permission::kChangeRows, "main"},   {"ada", Permission::kChangeRows, "main"},
          {"ada", Permission::kChangeSchema, "main"}, {"ada", Permission::kChangeTags, "t"},
          {"ada", Permission::kChangeTags, "t"},      {"ada", Permission::kCreateBranch, "x"},
          {"ada", Permission::kDeleteBranch, "x"},    {"ada", Permission::kOptimize, ""},
          {"ada", Permission::kCleanup, ""},          {"ada", Permission::kErase, ""},
          {"ada", Permission::kClearFence, "main"},   {"ada", Permission::kChangeDomain, ""},
          {"ada", Permission::kChangeRows, "main"},   {"ada", Permission::kChangeRows, "main"}}));
}

// G14
TEST_F(Authorisation, WhoIsDeniedLeavesNoRecordAndNoName) {
  deny_all();

  for (const Method method : kMethods) EXPECT_EQ(call(method), ErrorCode::denied);

  expect_no_trace();
}

// G14
TEST_F(Authorisation, ComesBeforeKeyBranchAndConditions) {
  ASSERT_GOOD(load("a", keyed("k")));
  LoadOptions nowhere;
  nowhere.branch = "maim";
  LoadOptions stale;
  stale.if_version = Version{7};
  deny_all();

  for (const LoadOptions& how : {keyed("k"), keyed("k", LoadMode::kMerge), nowhere, stale}) {
    const auto refused = load("a", how);
    ASSERT_EQ(code_of(refused), ErrorCode::denied);
    EXPECT_EQ(*refused.error().detail("actor"), "ada");
    EXPECT_EQ(*refused.error().detail("method"), "load");
    EXPECT_EQ(*refused.error().detail("branch"), how.branch);
  }
}

// G14
TEST_F(Authorisation, LoadThatMayMakeItsBranchNeedsLeaveForThatFirst) {
  policy_ = [](const Access& access) { return access.permission != Permission::kCreateBranch; };
  LoadOptions how = by_ada(keyed("k"));

  for (const auto& [branch, from] : {std::pair{"new", "main"}, {"new", "maim"}, {"main", "main"}}) {
    how.branch = branch;
    how.from = from;
    EXPECT_EQ(code_of(handle_of(*core_).load(rows_of("no JSON"), how)), ErrorCode::denied);
  }

  expect_no_trace();
  ASSERT_GOOD(load("a", keyed("k")));
}

TEST(AuthorisationOfAHandle, IsThatOfItsOptions) {
  OpenOptions options;
  options.authorise = [](const Access& access) { return access.actor == "ada"; };
  Graph graph = *Graph::in_memory(kSchema, options);

  EXPECT_EQ(code_of(graph.load(rows_of(item("a", 1)))), ErrorCode::denied);
  ASSERT_GOOD(graph.load(rows_of(item("a", 1)), by_ada<LoadOptions>()));
}

TEST_F(Authorisation, PolicyMayReadTheGraph) {
  policy_ = [this](const Access&) { return !count_of(*core_, "frozen").has_value(); };

  ASSERT_GOOD(load("frozen", {}));
  EXPECT_EQ(code_of(load("a", {})), ErrorCode::denied);
}

TEST_F(Authorisation, PolicyThatThrowsAllowsNothing) {
  policy_ = [](const Access&) -> bool { throw std::runtime_error("no directory of users"); };

  for (const Method method : kMethods) EXPECT_EQ(call(method), ErrorCode::cancelled);

  EXPECT_EQ(core_->log().tail().last, Position{1});
}

}  // namespace
}  // namespace braid::graph_test
