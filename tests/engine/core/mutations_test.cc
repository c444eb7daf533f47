// SPDX-License-Identifier: Apache-2.0
// Mutations of a whole graph: keys, preconditions, what happens when others write in between, and
// those that no record can hold.
#include "support/mutation_fixture.h"

namespace braid::graph_test {
namespace {

class MutationsTest : public testing::Test {
 protected:
  void SetUp() override {
    auto made = engine::GraphCore::init(machine_.env, "/g", kSchema, {}, manual_options());
    ASSERT_GOOD(made);
    core_ = *std::move(made);
  }
  void load(std::string text) { ASSERT_GOOD(handle_of(*core_).load(rows_of(std::move(text)), {})); }
  std::size_t commits() { return handle_of(*core_).log("main", 0)->size(); }
  std::uint64_t records() { return core_->log().tail().last.value; }
  static WriteOptions with_key(std::string key) {
    WriteOptions options;
    options.key = std::move(key);
    return options;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(MutationsTest, KeyThatWasUsedIsAnsweredWithItsReceipt) {
  const auto first = put_item(*core_, "a", 1, with_key("k"));
  ASSERT_GOOD(first);
  ASSERT_GOOD(put_item(*core_, "a", 2));
  auto again = put_item(*core_, "a", 1, with_key("k"));
  ASSERT_GOOD(again);

  EXPECT_TRUE(again->replayed);
  again->replayed = false;
  EXPECT_EQ(*again, *first);
  EXPECT_EQ(count_of(*core_, "a"), 2);
  EXPECT_EQ(code_of(put_item(*core_, "a", 3, with_key("k"))), ErrorCode::idempotency_conflict);
}

TEST_F(MutationsTest, WithoutEffectIsNoCommitAndWithAKeyAReceipt) {
  load(item("a", 1));
  const std::uint64_t before = records();

  const auto nothing = remove_item(*core_, "never");
  ASSERT_GOOD(nothing);
  EXPECT_EQ(nothing->commit, std::nullopt);
  EXPECT_EQ(records(), before);

  const auto keyed_nothing = remove_item(*core_, "never", with_key("k"));
  ASSERT_GOOD(keyed_nothing);
  EXPECT_EQ(keyed_nothing->commit, std::nullopt);
  EXPECT_EQ(records(), before + 1);
  ASSERT_GOOD(put_item(*core_, "never", 1));
  EXPECT_TRUE(remove_item(*core_, "never", with_key("k"))->replayed);
  EXPECT_EQ(count_of(*core_, "never"), 1);
}

TEST_F(MutationsTest, PreconditionIsTerminalAlsoWithoutEffect) {
  const auto first = put_item(*core_, "a", 1);
  ASSERT_GOOD(first);
  WriteOptions options;
  options.if_commit = first->commit;
  ASSERT_GOOD(set_count(*core_, "a", 2, options));

  EXPECT_EQ(code_of(put_item(*core_, "a", 3, options)), ErrorCode::precondition_failed);
  EXPECT_EQ(code_of(remove_item(*core_, "never", options)), ErrorCode::precondition_failed);
  EXPECT_EQ(count_of(*core_, "a"), 2);
}

/// `steps`, after which, the first time, `meanwhile` happens.
Steps then_once(Steps steps, std::function<void()> meanwhile) {
  const auto done = std::make_shared<bool>(false);
  return [=](table::MutationBuilder& builder, const table::Image& image) {
    Status status = steps(builder, image);
    if (!std::exchange(*done, true)) meanwhile();
    return status;
  };
}

TEST_F(MutationsTest, UpsertIsPreparedAgainWhenOthersGotInBetween) {
  const auto steps =
      then_once([](table::MutationBuilder& builder,
                   const table::Image& image) { return builder.insert(item_row(image, "a", 1)); },
                [&] { ASSERT_GOOD(put_item(*core_, "a", 7)); });

  const auto receipt =
      core_->write(request_of(*core_, "q", steps, write::WhenTouched::kPreparedAgain), {});
  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->nodes_updated, 1U);
  EXPECT_EQ(count_of(*core_, "a"), 1);
}

TEST_F(MutationsTest, UpdateOfARowThatOthersChangedIsRefused) {
  load(item("a", 1) + item("b", 1));
  const Steps set = [](table::MutationBuilder& builder, const table::Image& image) {
    return builder.update(table_named(image, "Item"), "a", {{1, std::int64_t{2}}});
  };
  const auto refused = core_->write(
      request_of(*core_, "q", then_once(set, [&] { ASSERT_GOOD(put_item(*core_, "a", 7)); }),
                 write::WhenTouched::kRefused),
      {});
  EXPECT_EQ(code_of(refused), ErrorCode::read_set_changed);
  EXPECT_EQ(count_of(*core_, "a"), 7);

  // Of another row, or of another branch, it is none of its business.
  ASSERT_GOOD(handle_of(*core_).create_branch("dev", {}));
  const auto go_on = [&] {
    ASSERT_GOOD(put_item(*core_, "b", 8));
    ASSERT_GOOD(put_item(*core_, "a", 9, on_branch("dev")));
  };
  EXPECT_GOOD(core_->write(
      request_of(*core_, "q", then_once(set, go_on), write::WhenTouched::kRefused), {}));
  EXPECT_EQ(count_of(*core_, "a"), 2);
}

TEST_F(MutationsTest, RemovedNodeThatGotAnEdgeMeanwhileIsRefused) {
  load(item("a", 1) + item("b", 1) + item("c", 1));
  const Steps remove = [](table::MutationBuilder& builder, const table::Image& image) {
    return builder.remove(table_named(image, "Item"), "a");
  };
  for (const std::string& edge : {link("a", "b"), link("b", "a")}) {
    const auto refused =
        core_->write(request_of(*core_, "q", then_once(remove, [&] { load(edge); }),
                                write::WhenTouched::kRefused),
                     {});
    EXPECT_EQ(code_of(refused), ErrorCode::read_set_changed);
  }
  // An edge between others does not matter.
  const auto removed =
      core_->write(request_of(*core_, "q", then_once(remove, [&] { load(link("b", "c")); }),
                              write::WhenTouched::kRefused),
                   {});
  ASSERT_GOOD(removed);
  EXPECT_EQ(removed->edges_deleted, 2U);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(MutationsTest, MoreRowsThanARecordHoldsGoIntoFragmentsRemovedOnesToo) {
  std::string text;
  for (int i = 0; i < 100; ++i) text += item(fmt::format("i{:02}", i), i);
  for (int i = 0; i < 99; ++i) text += link(fmt::format("i{:02}", i), fmt::format("i{:02}", i + 1));
  load(text);
  const Steps thin_out = [](table::MutationBuilder& builder, const table::Image& image) -> Status {
    for (int i = 1; i < 100; i += 2) {
      BRAID_TRY(builder.remove(table_named(image, "Item"), fmt::format("i{:02}", i)));
    }
    return Unit{};
  };
  const auto receipt =
      core_->write(request_of(*core_, "q", thin_out, write::WhenTouched::kRefused), {});

  ASSERT_GOOD(receipt);
  EXPECT_EQ(receipt->nodes_deleted, 50U);
  EXPECT_EQ(receipt->edges_deleted, 99U);
  std::string expected;
  for (int i = 0; i < 100; i += 2) expected += item(fmt::format("i{:02}", i), i);
  EXPECT_EQ(export_of(*core_), expected);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
  const auto present = *core_->root();
  EXPECT_EQ(present->layers->tables().size(), 2U);  // both tables have fragments
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  EXPECT_EQ(export_of(*core_), expected);
}

constexpr const char* kPut =
    "query put($slug: String, $count: I64) { insert Item { slug: $slug, count: $count } }";

TEST_F(MutationsTest, InWordsAreCommittedLikeAnyOther) {
  const Parameters a = {{"slug", "a"}, {"count", std::int64_t{1}}};
  MutateOptions options;
  options.key = "k";
  const auto put = handle_of(*core_).mutate(kPut, a, options);
  ASSERT_GOOD(put);
  EXPECT_EQ(put->nodes_inserted, 1U);
  EXPECT_TRUE(handle_of(*core_).mutate(kPut, a, options)->replayed);
  EXPECT_EQ(
      code_of(handle_of(*core_).mutate(kPut, {{"slug", "a"}, {"count", std::int64_t{2}}}, options)),
      ErrorCode::idempotency_conflict);

  load(item("b", 2) + link("a", "b"));
  const auto set = handle_of(*core_).mutate(
      "query q() { update Item set { count: count + 10 } where count >= 2 }", {}, {});
  ASSERT_GOOD(set);
  EXPECT_EQ(set->nodes_updated, 1U);
  EXPECT_EQ(count_of(*core_, "b"), 12);
  const auto removed =
      handle_of(*core_).mutate("query q() { delete Item where slug = \"b\" }", {}, {});
  ASSERT_GOOD(removed);
  EXPECT_EQ(removed->nodes_deleted, 1U);
  EXPECT_EQ(removed->edges_deleted, 1U);
  EXPECT_EQ(export_of(*core_), item("a", 1));
}

TEST_F(MutationsTest, InsertedListWithoutElementsIsNotNull) {
  const auto core = engine::GraphCore::in_memory(
      machine_.env, "node Item { slug: String @key tags: [String] marks: [I64]? }",
      manual_options());
  ASSERT_GOOD(core);
  ASSERT_GOOD(handle_of(**core).mutate(
      "query q() { insert Item { slug: \"a\", tags: [], marks: coalesce(null, []) } }", {}, {}));
  EXPECT_EQ(export_of(**core),
            "{\"type\":\"Item\",\"data\":{\"slug\":\"a\",\"tags\":[],\"marks\":[]}}\n");
}

TEST_F(MutationsTest, NullInAListIsRefusedWhereItStands) {
  const auto core = engine::GraphCore::in_memory(
      machine_.env, "node Item { slug: String @key tags: [String]? marks: [I64]? }",
      manual_options());
  ASSERT_GOOD(core);
  for (const char* list :
       {"marks: [null]", "marks: [1, null]", "tags: [null]", "tags: [\"x\", null]"}) {
    const auto refused = handle_of(**core).mutate(
        fmt::format("query q() {{ insert Item {{ slug: \"b\", {} }} }}", list), {}, {});
    EXPECT_EQ(code_of(refused), ErrorCode::type_error);
    ASSERT_TRUE(!refused && refused.error().span()) << list;
    EXPECT_EQ(*refused.error().detail("actual"), "a list with null") << list;
  }
}

TEST_F(MutationsTest, OfAllRowsWantToBeConfirmed) {
  load(item("a", 1) + item("b", 2));
  MutateOptions all;
  all.all = true;
  for (const char* text :
       {"query q() { update Item set { count: 7 } }", "query q() { delete Item }"}) {
    EXPECT_EQ(code_of(handle_of(*core_).mutate(text, {}, {})), ErrorCode::confirmation_required);
    EXPECT_GOOD(handle_of(*core_).mutate(text, {}, all));
  }
  EXPECT_EQ(export_of(*core_), "");
  EXPECT_EQ(
      code_of(handle_of(*core_).mutate("query q() { match { $i: Item } return { $i } }", {}, {})),
      ErrorCode::bad_request);
}

TEST_F(MutationsTest, OfAllRowsAreTheSameRequestConfirmedOrNot) {
  load(item("a", 1));
  MutateOptions options;
  options.key = "k";
  options.all = true;
  ASSERT_GOOD(handle_of(*core_).mutate("query q() { delete Item }", {}, options));
  load(item("b", 2));

  for (const bool all : {false, true}) {
    options.all = all;
    const auto again = handle_of(*core_).mutate("query q() { delete Item }", {}, options);
    ASSERT_GOOD(again);
    EXPECT_TRUE(again->replayed);
  }
  EXPECT_EQ(count_of(*core_, "b"), 2);
}

TEST_F(MutationsTest, RefusedOnesLeaveNothing) {
  load(item("a", 1));
  const std::uint64_t before = records();
  const Steps steps = [](table::MutationBuilder& builder, const table::Image& image) -> Status {
    BRAID_TRY(builder.insert(item_row(image, "b", 1)));
    return builder.update(table_named(image, "Item"), "a", {{1, Value()}});
  };
  EXPECT_EQ(
      code_of(core_->write(request_of(*core_, "q", steps, write::WhenTouched::kPreparedAgain), {})),
      ErrorCode::constraint_violation);
  EXPECT_EQ(records(), before);
  EXPECT_EQ(export_of(*core_), item("a", 1));
}

}  // namespace
}  // namespace braid::graph_test
