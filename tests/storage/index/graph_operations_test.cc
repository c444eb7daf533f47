// SPDX-License-Identifier: Apache-2.0
// Graph::apply and Graph::replace.
#include <array>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/value/value_text.h"
#include "braid/schemaless.h"
#include "support/graph_fixture.h"
#include "txn/write/operation_list.h"
#include "txn/write/operation_rows.h"

namespace braid::graph_test {
namespace {

using Lines = std::multiset<std::string>;
using Operations = std::vector<GraphOperation>;
/// Nodes, then edges: inserted, updated, deleted.
using Counts = std::array<std::uint64_t, 6>;

constexpr const char* kSocial = R"(
  node Person { name: String @key  age: I64?  mail: String? @unique }
  node Post { text: String }
  edge Knows: Person -> Person { since: I32? }
  edge Likes: Person -> Post, Person -> Person
)";

AddNode person(const char* name, const Value& age = {}) {
  return {{"Person"}, {{"name", name}, {"age", age}}};
}
AddEdge knows(const char* from, const char* to) { return {"Knows", {from}, {to}}; }

Counts counts_in(const Result<Receipt>& receipt) {
  EXPECT_GOOD(receipt);
  if (!receipt) return {};
  return {receipt->nodes_inserted, receipt->nodes_updated, receipt->nodes_deleted,
          receipt->edges_inserted, receipt->edges_updated, receipt->edges_deleted};
}

std::string detail_in(const Result<Receipt>& receipt, std::string_view name) {
  const std::string* const detail = receipt ? nullptr : receipt.error().detail(name);
  return detail == nullptr ? "" : *detail;
}

class GraphOperations : public testing::Test {
 protected:
  void init(std::string_view schema, const Operations& operations) {
    core_ = *engine::GraphCore::in_memory(machine_.env, schema, manual_options());
    ASSERT_GOOD(handle_of(*core_).apply(operations, {}));
  }
  /// Each row as its type, its id or endpoints, and its values.
  Lines rows() {
    const auto snapshot = *core_->snapshot("main");
    Lines lines;
    for (const schema::RecordType* type : write::all_tables(snapshot->image().schema())) {
      EXPECT_GOOD(snapshot->image().scan(type->id, [&](const table::StoredRow& stored) -> Status {
        const table::RowImage& row = stored.row;
        std::string line = type->name + " " + (row.src.empty() ? row.id : row.src + ">" + row.dst);
        columnar::append_json(line, row.values);
        std::erase(line, '"');
        lines.insert(line);
        return Unit{};
      }));
    }
    EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
    return lines;
  }
  /// Commits `other` after `operation` has been prepared, and refuses it if they conflict.
  std::optional<ErrorCode> race(const GraphOperation& operation, const GraphOperation& other) {
    const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
      table::MutationBuilder builder(image, {(*core_->writer())->hash_salt()});
      BRAID_TRY(write::apply_in_order(Operations{operation, person("witness")},
                                      std::array<Ulid, 2>{}, image, builder));
      BRAID_TRY(handle_of(*core_).apply({other}, {}));
      return std::move(builder).finish();
    };
    write::WriteRequest request;
    request.plan = [&](const auto&) { return write::WriteRequest::Plan{build}; };
    return code_of(core_->write(request, {}));
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(GraphOperations, InOneCallThenEachSeesTheEarlierOnes) {
  init(kSocial,
       {person("ada", 36), person("bob"), person("cy"), AddNode{{"Post"}, {{"text", "hi"}}, "p"},
        knows("ada", "bob"), knows("bob", "ada"), knows("ada", "cy"),
        AddEdge{"Likes", {"ada"}, {"p"}}, AddEdge{"Likes", {"bob"}, {"ada"}}, RemoveNode{{"cy"}},
        RemoveEdge{"Knows", {"bob"}, {"ada"}}, AddNode{{"Person"}, {{"mail", "a@x"}}, "ada"}});

  EXPECT_EQ(rows(), (Lines{"Person ada[ada,36,a@x]", "Person bob[bob,null,null]", "Post p[hi]",
                           "Knows ada>bob[null]", "Likes ada>p[]", "Likes bob>ada[]"}));
  EXPECT_EQ(handle_of(*core_).log("main", 0)->size(), 1U);
}

TEST_F(GraphOperations, WithoutASchemaThenLabelsAndPropertiesAreMerged) {
  init(kSchemaless,
       {AddNode{{"B", "A", "B"}, {{"x", 1}, {"y", 2}}, "a"}, AddNode{.id = "b"},
        AddEdge{"R", {"a"}, {"b"}}, AddEdge{"R", {"a"}, {"b"}},
        AddEdge{"S", {"a"}, {"b"}, {{"w", 1}}, "s"}, AddEdge{"T", {"b"}, {"a"}, {}, "t"}});

  const auto receipt = handle_of(*core_).apply(
      {AddNode{{"C"}, {{"x", Value()}, {"w", "text"}}, "a"}, RemoveEdge{"R", {"a"}, {"b"}},
       RemoveEdge{.id = "t"}, AddEdge{"S", {"a"}, {"b"}, {{"v", true}}, "s"}},
      {});

  EXPECT_EQ(counts_in(receipt), (Counts{0, 1, 0, 0, 1, 3}));
  EXPECT_EQ(rows(),
            (Lines{"Node a[[A,B,C],{w:text,y:2}]", "Node b[[],{}]", "Edge a>b[S,{v:true,w:1}]"}));
  EXPECT_EQ(code_of(handle_of(*core_).apply({AddNode{{""}}}, {})), ErrorCode::type_error);
  EXPECT_EQ(code_of(handle_of(*core_).apply({AddEdge{"T", {"a"}, {"b"}, {}, "s"}}, {})),
            ErrorCode::key_conflict);
}

TEST_F(GraphOperations, ClearThenOnlyLaterOperationsRemain) {
  Operations many = {person("ada", 1)};
  many.insert(many.end(), 50, knows("ada", "ada"));
  init(kSocial, many);

  const auto receipt = handle_of(*core_).apply(
      {person("bob"), knows("bob", "ada"), ClearGraph{}, person("ada")}, {});

  EXPECT_EQ(counts_in(receipt), (Counts{0, 1, 0, 0, 0, 50}));
  EXPECT_EQ(rows(), Lines{"Person ada[ada,null,null]"});
}

TEST_F(GraphOperations, WithABadOperationThenItIsNamedAndNothingIsCommitted) {
  init(kSocial, {person("ada"), AddNode{{"Post"}, {{"text", "hi"}}, "ada"}});
  using enum ErrorCode;
  const std::vector<std::pair<GraphOperation, ErrorCode>> cases = {
      {AddNode{}, type_error},
      {AddNode{{"Persn"}}, type_error},
      {AddNode{{"Post"}, {{"txt", "x"}}}, type_error},
      {AddNode{{"Post"}}, constraint_violation},
      {AddNode{{"Post"}, {{"text", "x"}}, "\xFF"}, bad_request},
      {AddNode{{"Person"}, {{"name", "x"}}, "y"}, constraint_violation},
      {person("x", "old"), type_error},
      {person("x", 1.5), type_error},
      {knows("ada", "nobody"), constraint_violation},
      {AddEdge{"Hates", {"ada"}, {"ada"}}, type_error},
      {AddEdge{"Knows", {"ada"}, {"ada", "Post"}}, type_error},
      {AddEdge{"Likes", {"ada"}, {"ada"}}, bad_request},
      {RemoveNode{{"ada"}}, bad_request},
      {RemoveEdge{"Knows", {"ada"}}, bad_request}};
  for (const auto& [operation, code] : cases) {
    const auto refused = handle_of(*core_).apply({person("bob"), operation}, {});
    EXPECT_EQ(code_of(refused), code) << text_of(refused);
    EXPECT_EQ(detail_in(refused, "operation"), "1") << text_of(refused);
  }
  EXPECT_EQ(rows(), (Lines{"Person ada[ada,null,null]", "Post ada[hi]"}));
}

TEST_F(GraphOperations, WhenAnotherCommitChangesWhatWasReadThenTheyConflict) {
  const AddNode post{{"Post"}, {{"text", "x"}}, "ada"};
  const std::vector<std::pair<GraphOperation, GraphOperation>> conflicting = {
      {ClearGraph{}, post},
      {RemoveNode{{"cy"}}, person("cy")},
      {RemoveNode{{"ada"}}, knows("bob", "ada")},
      {RemoveEdge{"Knows", {"ada"}, {"bob"}}, knows("ada", "bob")},
      {knows("ada", "bob"), RemoveNode{{"bob"}}},
      {AddEdge{"Likes", {"bob"}, {"ada"}}, post}};
  for (const auto& [operation, other] : conflicting) {
    init(kSocial, {person("ada"), person("bob")});
    EXPECT_EQ(race(operation, other), ErrorCode::read_set_changed) << operation.index();
  }
  EXPECT_EQ(race(person("ada", 1), person("bob", 2)), std::nullopt);
}

TEST_F(GraphOperations, ReplaceThenOnlyTheDifferenceIsStored) {
  init(kSocial,
       {person("ada", 1), person("bob", 2), person("cy"), knows("ada", "bob"), knows("ada", "bob"),
        knows("ada", "cy"), AddEdge{"Knows", {"bob"}, {"ada"}, {}, "e"}});
  const GraphContent content{
      {person("ada", 1), AddNode{{"Person"}, {{"name", "bob"}}}, person("di")},
      {knows("ada", "bob"), knows("di", "ada"),
       AddEdge{"Knows", {"bob"}, {"ada"}, {{"since", 7}}, "e"}}};

  EXPECT_EQ(counts_in(handle_of(*core_).replace(content, Version{1}, {})),
            (Counts{1, 1, 1, 1, 1, 2}));

  EXPECT_EQ(rows(),
            (Lines{"Person ada[ada,1,null]", "Person bob[bob,null,null]", "Person di[di,null,null]",
                   "Knows ada>bob[null]", "Knows di>ada[null]", "Knows bob>ada[7]"}));
  EXPECT_EQ(counts_in(handle_of(*core_).replace(content, Version{2}, {})), Counts{});
}

TEST_F(GraphOperations, ReplaceWithBadContentOrVersionThenIsRefused) {
  init(kSocial, {person("ada"), person("bob"), knows("ada", "bob")});

  const auto dangling =
      handle_of(*core_).replace({{person("ada")}, {knows("ada", "bob")}}, Version{1}, {});
  const auto twice = handle_of(*core_).replace({{person("ada"), person("ada")}}, Version{1}, {});

  EXPECT_EQ(code_of(dangling), ErrorCode::constraint_violation);
  EXPECT_EQ(detail_in(dangling, "edge"), "0");
  EXPECT_EQ(code_of(twice), ErrorCode::key_conflict);
  EXPECT_EQ(detail_in(twice, "node"), "1");
  EXPECT_EQ(code_of(handle_of(*core_).replace({}, Version{0}, {})), ErrorCode::stale_version);
}

TEST(GraphOperationRequests, SentAgainThenReplayAndHonourKeyAndFence) {
  Graph graph = *Graph::in_memory(kSchemaless);
  const AddNode node{{"A"}, {{"x", 1}}};
  WriteOptions options;
  options.key = "first";
  options.fence = Fence{1, 5};
  ASSERT_GOOD(graph.apply({node}, options));

  EXPECT_TRUE(graph.apply({node}, options)->replayed);
  EXPECT_EQ(code_of(graph.apply({AddNode{{"A"}, {{"x", 1.0}}}}, options)),
            ErrorCode::idempotency_conflict);
  EXPECT_EQ(code_of(graph.replace({{node}}, Version{1}, options)), ErrorCode::idempotency_conflict);
  EXPECT_EQ(code_of(graph.apply({node})), ErrorCode::stale_fence);
  options.key = "second";
  EXPECT_EQ(counts_in(graph.replace({{node, node}}, Version{1}, options)),
            (Counts{1, 0, 0, 0, 0, 0}));
  EXPECT_TRUE(graph.replace({{node, node}}, Version{1}, options)->replayed);
}

}  // namespace
}  // namespace braid::graph_test
