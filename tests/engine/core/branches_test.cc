// SPDX-License-Identifier: Apache-2.0
// Branches of a whole graph: what each shows, what the others never see, what stays of them.
#include <set>

#include "support/mutation_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

class BranchesTest : public testing::Test {
 protected:
  Graph graph() { return handle_of(*core_); }
  void SetUp() override {
    core_ = *engine::GraphCore::init(machine_.env, kPath, kSchema, {}, manual_options());
  }
  void reopen() {
    if (core_ != nullptr) ASSERT_GOOD(core_->close());
    core_.reset();
    auto opened = engine::GraphCore::open(machine_.env, kPath, manual_options());
    ASSERT_GOOD(opened);
    core_ = *std::move(opened);
  }
  CommitId put(const std::string& slug, std::int64_t count, const std::string& branch = "main") {
    machine_.clock.advance_ms(10);
    const auto receipt = put_item(*core_, slug, count, on_branch(branch));
    EXPECT_GOOD(receipt);
    return receipt && receipt->commit ? *receipt->commit : CommitId{};
  }
  std::string names() {
    std::string out;
    const auto branches = graph().branches();
    EXPECT_GOOD(branches);
    for (const BranchInfo& branch : *branches) out += branch.name + " ";
    return out;
  }
  std::string at(const CommitId& commit) {
    ReadAt at;
    at.commit = commit;
    return export_of(*core_, at);
  }
  std::string at(std::int64_t time_ms, const std::string& branch = "main") {
    ReadAt at;
    at.branch = branch;
    at.time_ms = time_ms;
    return export_of(*core_, at);
  }
  /// Loads an item `b` to `dev`, which begins as `main`, and does something else once the load has
  /// begun to read.
  Result<Receipt> load_during(const std::string& key, const std::function<void()>& work) {
    std::vector<LoadSource> sources = rows_of(item("b", 1));
    LoadSource& source = sources.front();
    source.read = [work, is_done = false, read = source.read](char* out, std::size_t size) mutable {
      if (!std::exchange(is_done, true)) work();
      return read(out, size);
    };
    LoadOptions options = keyed(key);
    options.branch = "dev";
    options.from = "main";
    return graph().load(std::move(sources), options);
  }
  /// More rows than a record carries.
  static std::string many(const std::string& prefix) {
    std::string text;
    for (int i = 0; i < 40; ++i) text += item(fmt::format("{}{:02}", prefix, i), i);
    return text;
  }
  void load(const std::string& text, const std::string& branch) {
    LoadOptions options;
    options.branch = branch;
    options.mode = LoadMode::kMerge;
    ASSERT_GOOD(graph().load(rows_of(text), options));
  }
  std::size_t entries() {
    EXPECT_GOOD(core_->drain_state());
    std::size_t count = 0;
    const auto root = *core_->root();
    for (const char* family : {"r", "o", "n", "u", "p", "f"}) {
      EXPECT_GOOD(root->state->scan(family, family, [&](std::string_view, std::string_view) {
        ++count;
        return true;
      }));
    }
    return count;
  }
  std::size_t fragments() {
    std::size_t count = 0;
    const std::string root = std::string(kPath) + "/objects/fragments";
    const auto shards = machine_.files.list(root);
    for (const std::string& shard : shards ? *shards : std::vector<std::string>()) {
      count += machine_.files.list(root + "/" + shard)->size();
    }
    return count;
  }

  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(BranchesTest, NeitherSeesWhatTheOtherWrites) {
  load(item("a", 1) + item("b", 1) + link("a", "b"), "main");
  const CommitId base = *graph().branches()->front().commit;
  const auto made = graph().create_branch("dev", {});
  ASSERT_GOOD(made);
  EXPECT_EQ(made->commit, base);
  put("a", 2, "dev");
  ASSERT_GOOD(remove_item(*core_, "b", on_branch("dev")));
  put("a", 3);
  put("c", 1);

  for (const bool reopened : {false, true}) {
    if (reopened) reopen();
    EXPECT_EQ(export_of(*core_, "dev"), item("a", 2));
    EXPECT_EQ(core_->snapshot("main").ok() ? count_of(*core_, "a") : std::nullopt, 3);
    EXPECT_EQ(count_of(*core_, "b"), 1);
    EXPECT_EQ(graph().log("dev", 0)->size(), 3U);
    EXPECT_EQ(findings_of(graph().verify()), "");
  }
}

TEST_F(BranchesTest, BeginAtAnyCommitOfAnyHistory) {
  const CommitId first = put("a", 1);
  put("a", 2);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  const CommitId third = put("a", 3, "dev");
  put("a", 4, "dev");

  ASSERT_GOOD(graph().create_branch("old", forked_from(first.to_string())));
  ASSERT_GOOD(graph().create_branch("older", forked_from("old")));
  ASSERT_GOOD(graph().create_branch("fix", forked_from(third.to_string())));
  EXPECT_EQ(export_of(*core_, "old"), item("a", 1));
  EXPECT_EQ(export_of(*core_, "older"), item("a", 1));
  EXPECT_EQ(export_of(*core_, "fix"), item("a", 3));
  put("b", 1, "older");
  EXPECT_EQ(export_of(*core_, "older"), item("a", 1) + item("b", 1));
  EXPECT_EQ(export_of(*core_, "old"), item("a", 1));
  EXPECT_EQ(findings_of(graph().verify()), "");
}

TEST_F(BranchesTest, OfAnEmptyGraphAreEmptyAndTheirOwn) {
  const auto made = graph().create_branch("dev", {});
  ASSERT_GOOD(made);
  EXPECT_EQ(made->commit, std::nullopt);
  put("a", 1);
  EXPECT_EQ(export_of(*core_, "dev"), "");
  put("a", 2, "dev");
  EXPECT_EQ(export_of(*core_, "dev"), item("a", 2));
  reopen();
  EXPECT_EQ(export_of(*core_, "dev"), item("a", 2));
  EXPECT_EQ(findings_of(graph().verify()), "");
}

TEST_F(BranchesTest, ThatCannotBeAreRefusedWithTheirReason) {
  const CommitId first = put("a", 1);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  const auto create = [&](const std::string& name, const std::string& from = "main") {
    return code_of(graph().create_branch(name, forked_from(from)));
  };
  EXPECT_EQ(create("dev"), ErrorCode::already_exists);
  EXPECT_EQ(create("main"), ErrorCode::already_exists);
  EXPECT_EQ(create("x", "nowhere"), ErrorCode::not_found);
  EXPECT_EQ(create("x", CommitId{}.to_string()), ErrorCode::not_found);
  for (const std::string& name :
       {std::string(), std::string("-x"), std::string("a\nb"), std::string("a\0b", 3),
        std::string("\x7F"), std::string("\xC2\x85"), std::string("\xFF"), std::string(256, 'a')}) {
    EXPECT_EQ(create(name), ErrorCode::bad_request) << name;
  }
  EXPECT_EQ(create(std::string(255, 'a')), std::nullopt);
  EXPECT_EQ(create("fix/größe 1"), std::nullopt);
  EXPECT_EQ(create(first.to_string()), ErrorCode::bad_request);

  EXPECT_EQ(code_of(graph().delete_branch("main", {})), ErrorCode::bad_request);
  EXPECT_EQ(code_of(graph().delete_branch("nowhere", {})), ErrorCode::not_found);
  EXPECT_EQ(code_of(put_item(*core_, "a", 1, on_branch("nowhere"))), ErrorCode::not_found);
}

// C11
TEST_F(BranchesTest, RecreatedUnderItsNameIsAnother) {
  put("a", 1);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  put("a", 2, "dev");
  const Steps recreate = [&](table::MutationBuilder& builder, const table::Image& image) -> Status {
    BRAID_TRY(graph().delete_branch("dev", {}));
    BRAID_TRY(graph().create_branch("dev", {}));
    return builder.insert(item_row(image, "b", 1));
  };
  const auto refused = core_->write(
      request_of(*core_, "q", recreate, write::WhenTouched::kPreparedAgain), on_branch("dev"));

  EXPECT_EQ(code_of(refused), ErrorCode::not_found);
  EXPECT_EQ(export_of(*core_, "dev"), item("a", 1));
}

TEST_F(BranchesTest, ThatALoadMakesBeginWhereItSays) {
  const CommitId first = put("a", 1);
  put("a", 2);
  LoadOptions options = keyed("k");
  options.branch = "dev";
  EXPECT_EQ(code_of(graph().load(rows_of(item("b", 1)), options)), ErrorCode::not_found);
  options.from = first.to_string();

  for (const bool replayed : {false, true}) {
    const auto receipt = graph().load(rows_of(item("b", 1)), options);
    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->replayed, replayed);
    EXPECT_EQ(export_of(*core_, "dev"), item("a", 1) + item("b", 1));
  }
  EXPECT_EQ(export_of(*core_), item("a", 2));
  // One that is there is used as it is.
  options.key = "l";
  ASSERT_GOOD(graph().load(rows_of(many("c")), options));
  EXPECT_EQ(export_of(*core_, "dev"), item("a", 1) + item("b", 1) + many("c"));

  // The request was answered: a retry does not make the branch again.
  ASSERT_GOOD(graph().delete_branch("dev", {}));
  EXPECT_TRUE(graph().load(rows_of(many("c")), options)->replayed);
  EXPECT_EQ(names(), "main ");
  options.from = "main";
  EXPECT_EQ(code_of(graph().load(rows_of(many("c")), options)), ErrorCode::idempotency_conflict);
  EXPECT_EQ(findings_of(graph().verify()), "");
}

TEST_F(BranchesTest, ThatALoadMakesGoWithItsFailure) {
  put("a", 1);
  LoadOptions options;
  options.branch = "dev";
  options.from = "main";
  const auto load = [&](const std::string& text) {
    return code_of(graph().load(rows_of(text), options));
  };
  EXPECT_EQ(load(item("b", 1) + item("a", 1)), ErrorCode::key_conflict);
  EXPECT_EQ(load(many("c") + item("a", 1)), ErrorCode::key_conflict);
  EXPECT_EQ(load(link("a", "nobody")), ErrorCode::constraint_violation);
  EXPECT_EQ(load("{"), ErrorCode::parse_error);
  options.from = "nowhere";
  EXPECT_EQ(load(item("b", 1)), ErrorCode::not_found);

  EXPECT_EQ(names(), "main ");
  EXPECT_EQ(fragments(), 0U);
  EXPECT_EQ(findings_of(graph().verify()), "");
}

TEST_F(BranchesTest, ThatALoadMakesStaysAlsoIfTheLoadChangesNothing) {
  put("a", 1);
  LoadOptions options;
  options.branch = "dev";
  options.from = "main";
  options.mode = LoadMode::kMerge;
  EXPECT_EQ(graph().load(rows_of(item("a", 1)), options)->commit, std::nullopt);
  EXPECT_EQ(names(), "dev main ");
}

TEST_F(BranchesTest, ThatALoadMakesIsMadeAlsoIfItGoesMeanwhile) {
  put("a", 1);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  put("c", 1, "dev");
  const auto receipt = load_during("k", [&] { EXPECT_GOOD(graph().delete_branch("dev", {})); });
  EXPECT_GOOD(receipt);
  EXPECT_EQ(export_of(*core_, "dev"), item("a", 1) + item("b", 1));
}

// C8
TEST_F(BranchesTest, LoadIsAnsweredAgainAlsoWhenItsBranchesAreGone) {
  put("a", 1);
  ASSERT_GOOD(graph().create_branch("fix", {}));
  LoadOptions options = keyed("k");
  options.branch = "dev";
  options.from = "fix";
  const auto receipt = graph().load(rows_of(item("b", 1)), options);
  ASSERT_GOOD(receipt);
  ASSERT_GOOD(graph().delete_branch("dev", {}));
  ASSERT_GOOD(graph().delete_branch("fix", {}));

  const auto again = graph().load(rows_of(item("b", 1)), options);
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(again->position, receipt->position);
  EXPECT_EQ(names(), "main ");
}

// C8: whoever heard nothing of a change on a branch that others merged and deleted since.
TEST_F(BranchesTest, KeysOfOneThatIsGoneAreAnsweredStill) {
  ASSERT_GOOD(graph().create_branch("dev", {}));
  LoadOptions options = keyed("load");
  options.branch = "dev";
  WriteOptions write;
  write.branch = "dev";
  write.key = "write";
  ASSERT_GOOD(graph().load(rows_of(item("a", 1)), options));
  ASSERT_GOOD(put_item(*core_, "b", 1, write));
  ASSERT_GOOD(graph().delete_branch("dev", {}));

  const auto loaded = graph().load(rows_of(item("a", 1)), options);
  const auto written = put_item(*core_, "b", 1, write);
  ASSERT_GOOD(loaded);
  ASSERT_GOOD(written);
  EXPECT_TRUE(loaded->replayed && written->replayed);
  EXPECT_EQ(code_of(put_item(*core_, "c", 1, write)), ErrorCode::idempotency_conflict);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  const auto other = put_item(*core_, "b", 1, write);
  ASSERT_EQ(code_of(other), ErrorCode::idempotency_conflict);
  EXPECT_EQ(*other.error().detail("differs"), "branch");
  ASSERT_GOOD(graph().delete_branch("dev", {}));
  write.key = options.key = "new";
  EXPECT_EQ(code_of(graph().load(rows_of(item("a", 1)), options)), ErrorCode::not_found);
  EXPECT_EQ(code_of(put_item(*core_, "b", 1, write)), ErrorCode::not_found);
}

// C8
TEST_F(BranchesTest, KeyThatIsUsedWhileALoadIsReadLeavesNoNewBranch) {
  put("a", 1);
  const auto load = [&](const std::string& key) { EXPECT_GOOD(load_during(key, [] {})); };
  const auto other = load_during("k1", [&] { EXPECT_GOOD(put_item(*core_, "c", 1, keyed("k1"))); });
  EXPECT_EQ(code_of(other), ErrorCode::idempotency_conflict);
  EXPECT_EQ(names(), "main ");

  const auto gone = load_during("k2", [&] {
    load("k2");
    EXPECT_GOOD(graph().delete_branch("dev", {}));
  });
  ASSERT_GOOD(gone);
  EXPECT_TRUE(gone->replayed);
  EXPECT_EQ(names(), "main ");

  const auto same = load_during("k3", [&] { load("k3"); });
  ASSERT_GOOD(same);
  EXPECT_TRUE(same->replayed);
  EXPECT_EQ(names(), "dev main ");
}

// C8
TEST_F(BranchesTest, SentAgainWithTheirKeysGetTheFirstReceipts) {
  const CommitId first = put("a", 1);
  BranchOptions create = forked_from(first.to_string());
  create.key = "create";
  BranchOptions remove;
  remove.key = "delete";
  const auto made = graph().create_branch("dev", create);
  ASSERT_GOOD(made);
  EXPECT_EQ(made->commit, first);
  EXPECT_EQ(made->key, "create");
  EXPECT_FALSE(made->replayed);
  put("a", 2, "dev");
  const auto gone = graph().delete_branch("dev", remove);
  ASSERT_GOOD(gone);
  EXPECT_EQ(gone->version, Version{2});
  ASSERT_GOOD(graph().create_branch("dev", {}));
  machine_.clock.advance_ms(1'000);

  for (const bool reopened : {false, true}) {
    if (reopened) reopen();
    const Position last = core_->log().tail().last;
    auto made_again = graph().create_branch("dev", create);
    auto gone_again = graph().delete_branch("dev", remove);
    ASSERT_GOOD(made_again);
    ASSERT_GOOD(gone_again);
    EXPECT_TRUE(std::exchange(made_again->replayed, false));
    EXPECT_TRUE(std::exchange(gone_again->replayed, false));
    EXPECT_EQ(*made_again, *made);
    EXPECT_EQ(*gone_again, *gone);
    EXPECT_EQ(code_of(graph().create_branch("fix", create)), ErrorCode::idempotency_conflict);
    EXPECT_EQ(code_of(graph().create_branch("dev", remove)), ErrorCode::idempotency_conflict);
    EXPECT_EQ(code_of(graph().load(rows_of(item("b", 1)), keyed("create"))), std::nullopt)
        << "another actor's key is another";
    EXPECT_EQ(core_->log().tail().last.value, last.value + (reopened ? 0 : 1));
    EXPECT_EQ(names(), "dev main ");
    EXPECT_EQ(findings_of(graph().verify()), "");
  }
}

// T15
TEST_F(BranchesTest, FoldOfAForkThatIsNotWhatItShowsIsFound) {
  load(many("m"), "main");
  ASSERT_GOOD(graph().create_branch("dev", {}));
  put("m00", 100, "dev");
  const auto root = *core_->root();
  const manifest::Branch& dev = *root->branch("dev");
  const TableId items = root->catalogs->schema_at(manifest::kFirstCatalog).node_type("Item")->id;
  const auto loaded =
      root->layers->at(items, root->branch("main")->incarnation, root->position)->pinned;
  // It has every row, but one of them as it was.
  const auto fold = std::make_shared<table::Fold>(
      table::Fold{items, dev.incarnation, dev.head->position, {loaded.begin(), loaded.end()}});
  commit::LayersRequest request;
  request.change.folds = {fold};
  ASSERT_GOOD((*core_->enter(write::Method::optimize, {}))->publish_layers(request));

  const auto report = graph().verify();
  ASSERT_GOOD(report);
  ASSERT_EQ(report->findings.size(), 1U);
  EXPECT_EQ(*report->findings[0].detail("id"), "m00");
}

TEST_F(BranchesTest, DeletedUnderALoadTakesNothingOfItAndLeavesNoFile) {
  put("a", 1);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  LoadSource source = LoadSource::from_text("rows", many("x"));
  source.read = [this, read = source.read, deleted = false](char* out, std::size_t size) mutable {
    if (!std::exchange(deleted, true)) EXPECT_GOOD(graph().delete_branch("dev", {}));
    return read(out, size);
  };
  std::vector<LoadSource> sources;
  sources.push_back(std::move(source));
  LoadOptions options;
  options.branch = "dev";

  EXPECT_EQ(code_of(graph().load(std::move(sources), options)), ErrorCode::not_found);
  EXPECT_EQ(fragments(), 0U);
  EXPECT_EQ(names(), "main ");
  EXPECT_EQ(findings_of(graph().verify()), "");
}

// C12 G8
TEST_F(BranchesTest, DeletedAreReclaimedButForWhatOthersWereForkedFrom) {
  load(many("m"), "main");
  ASSERT_GOOD(graph().cleanup({}));
  const std::size_t entries_before = entries();
  const std::size_t fragments_before = fragments();
  ASSERT_GOOD(graph().create_branch("dev", {}));
  load(many("d"), "dev");
  put("d00", 100, "dev");
  ASSERT_GOOD(graph().create_branch("fork", forked_from("dev")));
  const std::size_t fragments_at_fork = fragments();
  load(many("e"), "dev");
  put("d00", 200, "dev");
  put("f", 1, "fork");
  const std::string main = export_of(*core_);
  const std::string fork = export_of(*core_, "fork");
  const std::string dev = export_of(*core_, "dev");

  {
    const auto reader = core_->snapshot("dev");
    ASSERT_GOOD(graph().delete_branch("dev", {}));
    ASSERT_GOOD(graph().cleanup({}));
    EXPECT_EQ(export_of(**reader), dev);  // whoever reads it goes on
  }
  EXPECT_EQ(names(), "fork main ");
  ASSERT_GOOD(graph().cleanup({}));
  EXPECT_EQ(fragments(), fragments_at_fork);
  for (const bool reopened : {false, true}) {
    if (reopened) reopen();
    EXPECT_EQ(export_of(*core_, "fork"), fork);
    EXPECT_EQ(export_of(*core_), main);
    EXPECT_EQ(findings_of(graph().verify()), "");
  }

  ASSERT_GOOD(graph().delete_branch("fork", {}));
  ASSERT_GOOD(graph().cleanup({}));
  EXPECT_EQ(fragments(), fragments_before);
  EXPECT_EQ(entries(), entries_before);
  reopen();
  EXPECT_EQ(export_of(*core_), main);
  EXPECT_EQ(findings_of(graph().verify()), "");
}

/// Counts are unique: what the state has of them comes from the rows of fragments.
class UniqueBranchesTest : public BranchesTest {
 protected:
  void SetUp() override {
    const char* const schema = "node Item { slug: String @key count: I64 @unique note: String? }";
    auto made = engine::GraphCore::init(machine_.env, kPath, schema, {}, manual_options());
    ASSERT_GOOD(made);
    core_ = *std::move(made);
  }
};

// A fork's fold stands for fragments that are gone: of what it has from its parent, the fork's own
// part of the state has nothing.
TEST_F(UniqueBranchesTest, AreWholeAfterACleanup) {
  put("a", 1'000);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  load(many("d"), "dev");
  put("b", 2'000, "dev");
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  ASSERT_GOOD(graph().cleanup(keep_one));

  EXPECT_EQ(findings_of(graph().verify()), "");
  LoadOptions on_dev;
  on_dev.branch = "dev";
  EXPECT_EQ(code_of(graph().load(rows_of(item("c", 1'000)), on_dev)),
            ErrorCode::constraint_violation);
}

// The second fold of the same commit names other fragments than the first, without a new floor.
TEST_F(UniqueBranchesTest, AreWholeWhenAFoldTookThePlaceOfAnother) {
  load(many("m"), "main");
  put("m00", 1'000);
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  put("m01", 1'001);
  ASSERT_GOOD(graph().optimize({}));
  CleanupOptions keep_two;
  keep_two.keep_commits = 2;
  ASSERT_GOOD(graph().cleanup(keep_two));
  ASSERT_EQ(fragments(), 2U);
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  ASSERT_GOOD(graph().cleanup({}));
  ASSERT_EQ(fragments(), 2U);

  EXPECT_EQ(findings_of(graph().verify()), "");
}

// The fork's fold names a fragment of its parent, which goes later than the fork does.
TEST_F(UniqueBranchesTest, AreWholeWhenAForkAndThenItsParentsFragmentsAreGone) {
  for (int i = 0; i < 10; ++i) put(fmt::format("m{:02}", i), i);
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_EQ(fragments(), 1U);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  std::string others;
  for (int i = 0; i < 40; ++i) others += item(fmt::format("d{:02}", i), 100 + i);
  load(others, "dev");
  put("d00", 2'000, "dev");
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_GOOD(graph().delete_branch("dev", {}));
  put("m00", 1'000);
  ASSERT_GOOD(graph().optimize({.compact_all = true}));
  put("m01", 1'001);
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  ASSERT_GOOD(graph().cleanup(keep_one));

  ASSERT_EQ(fragments(), 2U);  // cleanup has flushed the last row
  EXPECT_EQ(findings_of(graph().verify()), "");
  reopen();
  EXPECT_EQ(count_of(*core_, "m00"), 1'000);
}

TEST_F(BranchesTest, AreReadAsTheyWereAtACommitOrATime) {
  const std::int64_t before = machine_.clock.now_ms();
  const CommitId first = put("a", 1);
  const std::int64_t then = machine_.clock.now_ms();
  put("a", 2);
  ASSERT_GOOD(graph().create_branch("dev", {}));
  for (int i = 0; i < 60; ++i) put("b", i, "dev");
  const std::int64_t later = machine_.clock.now_ms();
  put("a", 3);
  const CommitId last = put("a", 4, "dev");

  EXPECT_EQ(at(first), item("a", 1));
  EXPECT_EQ(at(last), item("a", 4) + item("b", 59));
  EXPECT_EQ(at(before), "");
  EXPECT_EQ(at(then), item("a", 1));
  EXPECT_EQ(at(then, "dev"), item("a", 1));
  EXPECT_EQ(at(later - 1), item("a", 2));
  EXPECT_EQ(at(later, "dev"), item("a", 2) + item("b", 59));
  EXPECT_EQ(at(later - 10, "dev"), item("a", 2) + item("b", 58));
  EXPECT_EQ(at(machine_.clock.now_ms()), item("a", 3));
  EXPECT_EQ(at(machine_.clock.now_ms() + 86'400'000), "bad_request");
  ReadAt at_first{.commit = first, .time_ms = std::nullopt};
  EXPECT_EQ((*core_->snapshot(at_first))->branch().head->id, first);
  EXPECT_EQ(at(CommitId{}), "not_found");
  at_first.time_ms = then;
  EXPECT_EQ(export_of(*core_, at_first), "bad_request");
}

// G7
TEST_F(BranchesTest, SnapshotOfADeletedOneKeepsWhatItHasFromItsParent) {
  const CommitId first = put("a", 1);
  put("a", 2);
  ASSERT_GOOD(graph().optimize({}));
  ASSERT_GOOD(graph().create_branch("dev", forked_from(first.to_string())));
  put("a", 3);
  ASSERT_GOOD(core_->drain_state());  // nothing of it in memory
  const auto reader = core_->snapshot("dev");
  ASSERT_GOOD(reader);
  ASSERT_GOOD(graph().delete_branch("dev", {}));
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  ASSERT_GOOD(graph().cleanup(keep_one));

  EXPECT_EQ(export_of(**reader), item("a", 1));
}

// G7
TEST_F(BranchesTest, PastIsReclaimedOnlyWhileNobodyReadsIt) {
  const CommitId first = put("a", 1);
  for (int i = 2; i < 6; ++i) put("a", i);
  ASSERT_GOOD(graph().optimize({}));
  ReadAt at_first;
  at_first.commit = first;
  CleanupOptions keep_one;
  keep_one.keep_commits = 1;
  {
    const auto reader = core_->snapshot(at_first);
    ASSERT_GOOD(reader);
    ASSERT_GOOD(graph().cleanup(keep_one));
    EXPECT_EQ(export_of(**reader), item("a", 1));
  }
  ASSERT_GOOD(graph().cleanup(keep_one));
  EXPECT_EQ(at(first), "history_reclaimed");
  EXPECT_EQ(code_of(graph().create_branch("x", forked_from(first.to_string()))),
            ErrorCode::history_reclaimed);
  EXPECT_EQ(export_of(*core_), item("a", 5));
}

}  // namespace
}  // namespace braid::graph_test
