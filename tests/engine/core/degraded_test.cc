// SPDX-License-Identifier: Apache-2.0
// While something is wrong with the disk a graph does what it still can and says what it cannot;
// once the cause is gone the same handle does everything again.
#include "engine/statements/query_run.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using env::FileOperation;

constexpr int kStaged = 40;  // rows: more than a record of manual_options() takes

class Degraded : public testing::Test {
 protected:
  /// The items old0, old1, … are in a fragment that this handle has not read yet.
  void SetUp() override {
    const std::string schema = std::string(kSchema) + "node Other { slug: String @key count: I64 }";
    core_ = *engine::GraphCore::init(machine_.env, "/g", schema, {}, manual_options());
    ASSERT_GOOD(load("Item", "old", kStaged));
    core_.reset();
    core_ = *engine::GraphCore::open(machine_.env, "/g", manual_options());
  }
  void TearDown() override { EXPECT_EQ(findings_of(handle_of(*core_).verify()), ""); }

  Result<Receipt> load(std::string_view type, const std::string& key, int rows) {
    std::string text;
    for (int i = 0; i < rows; ++i) {
      text +=
          fmt::format(R"({{"type":"{0}","data":{{"slug":"{1}{2}","count":{2}}}}})", type, key, i) +
          "\n";
    }
    return handle_of(*core_).load(rows_of(text), keyed(key));
  }
  std::string fragment() {
    std::string path = "/g/objects/fragments";
    while (machine_.files.stat(path)->is_directory) {
      path = env::join(path, machine_.files.list(path)->front());
    }
    return path;
  }
  /// Changes the first of these bytes in the fragment. Gives what puts a good copy in its place.
  std::function<Status()> damage(std::string_view bytes) {
    const std::string path = fragment();
    const std::string whole = *env::read_file(machine_.files, path, 1 << 20);
    std::string damaged = whole;
    damaged.at(whole.find(bytes)) = 'x';
    EXPECT_TRUE(env::replace_file(machine_.files, path, damaged).ok());
    return [this, path, whole] { return env::replace_file(machine_.files, path, whole); };
  }
  Result<Receipt> update() {
    return handle_of(*core_).load(rows_of(item("old3", 99)), keyed("update", LoadMode::kMerge));
  }
  void expect_only_items_refused(ErrorCode code) {
    const auto refused = update();
    ASSERT_EQ(code_of(refused), code) << text_of(refused);
    EXPECT_NE(text_of(refused).find("objects/fragments"), std::string::npos);
    EXPECT_EQ(code_of(handle_of(*core_).load(rows_of(link("old1", "old2")), {})), code);
    ASSERT_GOOD(load("Other", "inline", 1));
    ASSERT_GOOD(load("Other", "staged", kStaged));
  }
  void expect_items_back() {
    EXPECT_EQ(count_of(*core_, "old3"), 3);
    ASSERT_GOOD(update());
    EXPECT_EQ(count_of(*core_, "old3"), 99);
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(Degraded, FileSystemThatTurnsReadOnly) {
  ASSERT_GOOD(load("Item", "before", 1));
  for (const FileOperation operation :
       {FileOperation::write, FileOperation::sync, FileOperation::rename, FileOperation::remove}) {
    machine_.files.fail(
        {.operation = operation, .times = UINT64_MAX, .code = ErrorCode::read_only});
  }

  for (const auto& refused : {load("Item", "inline", 1), load("Item", "staged", kStaged)}) {
    EXPECT_NE(text_of(refused).find("read_only"), std::string::npos) << text_of(refused);
  }
  EXPECT_EQ(count_of(*core_, "old3"), 3);
  EXPECT_EQ(count_of(*core_, "before0"), 0);

  machine_.files.clear_faults();
  ASSERT_GOOD(load("Item", "inline", 1));
  ASSERT_GOOD(load("Item", "staged", kStaged));
  EXPECT_EQ(handle_of(*core_).log("main", 0)->front().version, Version{4});
}

TEST_F(Degraded, FragmentThatCannotBeRead) {
  machine_.files.fail({.path_part = fragment(), .times = UINT64_MAX});
  expect_only_items_refused(ErrorCode::io_error);

  machine_.files.clear_faults();
  expect_items_back();
}

TEST_F(Degraded, FragmentThatIsLost) {
  const std::string path = fragment();
  ASSERT_GOOD(machine_.files.rename(path, "/backup"));
  expect_only_items_refused(ErrorCode::corrupt);

  ASSERT_GOOD(machine_.files.rename("/backup", path));
  expect_items_back();
}

TEST_F(Degraded, FragmentWithADamagedId) {
  const auto restore = damage("old3");
  expect_only_items_refused(ErrorCode::corrupt);

  ASSERT_GOOD(restore());
  expect_items_back();
}

/// The count of old39, as a fragment has it, and that of old4 behind it.
constexpr std::string_view kCounts("\x27\0\0\0\0\0\0\0\x04", 9);

TEST_F(Degraded, FragmentWithADamagedValueThatAQueryScans) {
  const auto sum = [&] {
    return engine::query_snapshot(**core_->snapshot("main"),
                                  "query q() { match { $i: Item } return { sum($i.count) } }", {});
  };
  const auto restore = damage(kCounts);
  ASSERT_EQ(code_of(sum()), ErrorCode::corrupt);

  ASSERT_GOOD(restore());
  const auto answer = sum();
  ASSERT_GOOD(answer);
  EXPECT_EQ(answer->rows.at(0).at(0), Value(std::int64_t{39 * 40 / 2}));
}

TEST_F(Degraded, FragmentWithADamagedValueThatAMutationScans) {
  const auto remove = [&] {
    return handle_of(*core_).mutate("query q() { delete Item where count > 37 }", {}, {});
  };
  const auto restore = damage(kCounts);
  ASSERT_EQ(code_of(remove()), ErrorCode::corrupt);

  ASSERT_GOOD(restore());
  const auto removed = remove();
  ASSERT_GOOD(removed);
  EXPECT_EQ(removed->nodes_deleted, 2U);
}

TEST_F(Degraded, FragmentWhoseDamageOnlyVerifyHasMet) {
  const auto restore = damage(kCounts);
  ASSERT_GOOD(load("Item", "old3x", 1));  // reads the ids
  ASSERT_NE(findings_of(handle_of(*core_).verify()), "");

  ASSERT_GOOD(restore());
  expect_items_back();
}

TEST(StateThatLags, RefusesALoadBeforeItsInputIsReadAndLetsBranchesGo) {
  SimMachine machine;  // on which nothing is applied unasked
  engine::CoreOptions options = manual_options();
  options.open.state_lag_records_max = 1'024;
  const auto core = *engine::GraphCore::init(machine.env, "/g", kSchema, {}, options);
  ASSERT_GOOD(handle_of(*core).create_branch("b", {}));
  for (int i = 0; i < 1'024; ++i)
    ASSERT_GOOD(handle_of(*core).load(rows_of(item(std::to_string(i), i)), {}));

  EXPECT_EQ(code_of(handle_of(*core).load(rows_of("no JSON"), {})), ErrorCode::busy);
  ASSERT_GOOD(handle_of(*core).delete_branch("b", {}));
  ASSERT_GOOD(core->drain_state());
  ASSERT_GOOD(handle_of(*core).load(rows_of(item("later", 1)), {}));
}

}  // namespace
}  // namespace braid::graph_test
