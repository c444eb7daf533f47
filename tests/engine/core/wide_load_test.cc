// SPDX-License-Identifier: Apache-2.0
// Loads with more keys than a footprint lists, while others write to the same tables: they are
// staged once if the others mean other rows, and come to what they would after them in any case.
#include <atomic>
#include <map>
#include <set>
#include <thread>

#include "base/env/real.h"
#include "engine/statements/query_run.h"
#include "support/deadline.h"
#include "support/interleaving.h"
#include "txn/commit/own_rows.h"
#include "txn/write/intent_recovery.h"

namespace braid::graph_test {
namespace {

using env::Failpoint;

constexpr const char* kPath = "/g";
constexpr const char* kKeyedSchema = R"(
node Item { slug: String @key  count: I64 }
edge Link: Item -> Item { @key(@src, @dst) }
)";

/// Of a graph, or of a load.
struct Rows {
  std::map<std::string, std::int64_t> items;
  std::set<std::pair<std::string, std::string>> links = {};

  std::string text() const {
    std::string out;
    for (const auto& [slug, count] : items) out += item(slug, count);
    for (const auto& [from, to] : links) out += link(from, to);
    return out;
  }
  /// False, and nothing changes, if it must be refused.
  bool load(const Rows& rows, LoadMode mode) {
    Rows next = *this;
    bool is_new = true;
    for (const auto& [slug, count] : rows.items) {
      is_new = next.items.insert_or_assign(slug, count).second && is_new;
    }
    for (const auto& ends : rows.links) {
      if (!next.items.contains(ends.first) || !next.items.contains(ends.second)) return false;
      is_new = next.links.insert(ends).second && is_new;
    }
    if (!is_new && mode == LoadMode::kAppend) return false;
    *this = std::move(next);
    return true;
  }
  void remove(const std::string& slug) {
    items.erase(slug);
    std::erase_if(links,
                  [&](const auto& ends) { return ends.first == slug || ends.second == slug; });
  }
};

/// More items than a record has.
Rows forty(const std::string& suffix) {
  Rows rows;
  for (int i = 0; i < 40; ++i) rows.items[std::to_string(i) + suffix] = 1;
  return rows;
}

/// A load of more than two rows is built in pieces, and has tables for its keys.
constexpr write::LoadSizes kAllAreWide{.piece_rows = 2, .keys_max = 1};

/// A graph, and plain maps to which the same is done, one thing after the other.
class Pair {
 public:
  explicit Pair(const Rows& first, write::LoadSizes sizes = kAllAreWide)
      : sizes_(sizes),
        core_(*engine::GraphCore::init(machine_.env, kPath, kKeyedSchema, {}, options())) {
    merge(first);
  }

  void merge(const Rows& rows) {
    const auto receipt = handle_of(*core_).load(rows_of(rows.text()), keyed("", LoadMode::kMerge));
    EXPECT_EQ(receipt.ok(), model_.load(rows, LoadMode::kMerge)) << text_of(receipt);
  }
  void overwrite_links(const Rows& rows) {
    EXPECT_GOOD(handle_of(*core_).load(rows_of(rows.text()), keyed("", LoadMode::kOverwrite)));
    model_.links = rows.links;
  }
  void merge_on_another_branch(const Rows& rows) {
    LoadOptions options = keyed("", LoadMode::kMerge);
    options.branch = "other";
    options.from = "main";
    EXPECT_GOOD(handle_of(*core_).load(rows_of(rows.text()), options));
  }
  /// Once recovery has taken a load over.
  void after_takeover(const std::function<void()>& others) {
    core_->failpoints().arm(Failpoint::recovery_after_takeover, [this, others]() -> Status {
      core_->failpoints().disarm(Failpoint::recovery_after_takeover);
      others();
      return Unit{};
    });
  }
  void kill_and_reopen() {
    machine_.files.halt_after(0);
    core_.reset();
    machine_.files.crash(1, env::CrashMode::kLoseUnsynced);
    core_ = *engine::GraphCore::open(machine_.env, kPath, options());
  }
  void fail_next_sync() { machine_.files.fail({env::FileOperation::sync}); }
  /// Recovers while one call of this kind fails, after so many; others write meanwhile. Whether it
  /// came to that call.
  bool recover_with_fault(env::FileOperation failing, std::uint64_t calls_before) {
    std::uint64_t calls = 0;
    machine_.files.set_hook(
        [&](env::FileOperation operation, std::string_view) { calls += operation == failing; });
    machine_.files.fail({failing, "", calls_before});
    after_takeover([&] { merge({{{"meanwhile", 1}}}); });
    static_cast<void>(core_->intents().end_all().ok());
    machine_.files.clear_faults();
    machine_.files.set_hook(nullptr);
    return calls > calls_before;
  }
  void remove(const std::string& slug) {
    EXPECT_GOOD(handle_of(*core_).mutate("query q($s: String) { delete Item where slug = $s }",
                                         {{"s", slug}}, {}));
    model_.remove(slug);
  }

  /// Loads the rows. Once their files are written, and its process has died if it `dies`, the
  /// others come. Whether those first files were published.
  bool load_beside(const Rows& rows, LoadMode mode, bool dies,
                   const std::function<void()>& others) {
    std::optional<Position> armed;
    const Failpoint point =
        dies ? Failpoint::staging_after_confirm : Failpoint::staging_after_files;
    core_->failpoints().arm(point, [&]() -> Status {
      core_->failpoints().disarm(point);
      armed = (*core_->root())->intents->all().at(0).armed;
      operation_ = (*core_->root())->intents->all().at(0).operation.to_string();
      if (!dies) others();
      if (dies) machine_.files.halt_after(0);
      return Unit{};
    });
    auto receipt = handle_of(*core_).load(rows_of(rows.text()), keyed("wide", mode));
    core_->failpoints().disarm(point);
    if (armed && dies) {
      kill_and_reopen();
      others();
      EXPECT_GOOD(core_->intents().end_all());
      receipt = handle_of(*core_).load(rows_of(rows.text()), keyed("wide", mode));
    }
    EXPECT_EQ(receipt.ok(), model_.load(rows, mode)) << text_of(receipt);
    EXPECT_EQ(shown().text(), model_.text());
    EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
    return armed && has_files_of_first();
  }

 private:
  engine::CoreOptions options() const {
    engine::CoreOptions options = manual_options();
    options.load = sizes_;
    options.confirm_bytes_min = 1;
    return options;
  }
  bool has_files_of_first() {
    const auto pinned = (*core_->root())->layers->all();
    return std::any_of(pinned.begin(), pinned.end(), [&](const table::PinnedFragment& fragment) {
      return fragment.pin->object.starts_with(operation_);
    });
  }
  Rows shown() {
    const auto snapshot = *core_->snapshot("main");
    const auto ask = [&](const std::string& text) {
      return engine::query_snapshot(*snapshot, "query q() { match { " + text + " }", {})->rows;
    };
    Rows rows;
    for (const auto& row : ask("$i: Item } return { $i.slug, $i.count }")) {
      EXPECT_TRUE(rows.items.emplace(*row[0].as<std::string>(), *row[1].as<std::int64_t>()).second);
    }
    for (const auto& row : ask("$a: Item $b: Item $a link $b } return { $a.slug, $b.slug }")) {
      EXPECT_TRUE(rows.links.emplace(*row[0].as<std::string>(), *row[1].as<std::string>()).second);
    }
    return rows;
  }

  const write::LoadSizes sizes_;
  SimMachine machine_;
  std::shared_ptr<engine::GraphCore> core_;
  Rows model_;
  std::string operation_;
};

/// Whether the process of the load dies once it has confirmed its files.
class WideLoad : public testing::TestWithParam<bool> {
 protected:
  /// Of two new items and links from and to old ones; with `more`, also that.
  static bool is_staged_once(LoadMode mode, const std::function<void(Pair&)>& others,
                             const Rows& more = {}) {
    Pair pair({{{"from", 1}, {"to", 1}, {"apart", 1}}});
    Rows rows{{{"a", 1}, {"c", 1}}, {{"from", "a"}, {"c", "to"}}};
    rows.items.insert(more.items.begin(), more.items.end());
    return pair.load_beside(rows, mode, GetParam(), [&] { others(pair); });
  }
};
INSTANTIATE_TEST_SUITE_P(AliveOrKilled, WideLoad, testing::Bool());

// C21
TEST_P(WideLoad, IsStagedOnceBesideChangesOfOtherRows) {
  for (const LoadMode mode : {LoadMode::kAppend, LoadMode::kMerge}) {
    EXPECT_TRUE(is_staged_once(mode, [](Pair& pair) {
      pair.merge({{{"b", 1}}});  // between two of its own
      pair.merge({{{"b", 2}}});
      pair.merge({{{"to", 2}}});
      pair.merge({{{"x", 1}, {"y", 1}}, {{"from", "x"}, {"y", "to"}}});  // by files, too
      pair.remove("apart");
      pair.remove("x");
      pair.merge_on_another_branch({{{"a", 2}}});
      pair.overwrite_links({{}, {{"to", "from"}}});
    }));
  }
}

// C21
TEST_P(WideLoad, IsBuiltAgainWhereOthersWroteOneOfItsRows) {
  for (const LoadMode mode : {LoadMode::kAppend, LoadMode::kMerge}) {
    EXPECT_FALSE(is_staged_once(mode, [](Pair& pair) { pair.merge({{{"c", 2}}}); }));
    EXPECT_FALSE(
        is_staged_once(mode, [](Pair& pair) { pair.merge({{{"b", 2}, {"c", 2}, {"d", 2}}}); }));
  }
}

// C21
TEST_P(WideLoad, IsRefusedWhereAnEndOfItsEdgesWent) {
  for (const char* const end : {"from", "to"}) {
    EXPECT_FALSE(is_staged_once(LoadMode::kAppend, [&](Pair& pair) { pair.remove(end); }));
  }
}

// C21: the row that was as the load wants it is in none of its files.
TEST_P(WideLoad, IsBuiltAgainWhereARowChangedThatItLeftAlone) {
  const Rows same{{{"apart", 1}}};
  const auto change = [](Pair& pair) { pair.merge({{{"apart", 2}}}); };
  EXPECT_FALSE(is_staged_once(LoadMode::kMerge, change, same));
  EXPECT_FALSE(is_staged_once(LoadMode::kMerge, [](Pair& pair) { pair.remove("apart"); }, same));
  EXPECT_TRUE(is_staged_once(LoadMode::kMerge, [](Pair& pair) { pair.merge({{{"b", 1}}}); }, same));
}

// C21
TEST_P(WideLoad, IsBuiltAgainWhereAnOverwriteRemovedAnEdgeThatItLeftAlone) {
  Pair pair({{{"a", 1}, {"b", 1}}, {{"a", "b"}}});
  EXPECT_FALSE(pair.load_beside({{{"c", 1}, {"d", 1}}, {{"a", "b"}}}, LoadMode::kMerge, GetParam(),
                                [&] { pair.overwrite_links({{}, {{"b", "a"}}}); }));
}

TEST_P(WideLoad, IsStagedOnceBehindMoreRecordsThanItLooksAtWhileOthersWait) {
  EXPECT_TRUE(is_staged_once(LoadMode::kAppend, [](Pair& pair) {
    for (int i = 0; i < 300; ++i) pair.merge({{{"b", i}}});
  }));
}

TEST(KilledWideLoad, IsFinishedAlthoughARowThatCameAfterItChangesBetweenTwoLooks) {
  Pair pair({{{"same", 1}}});
  EXPECT_TRUE(pair.load_beside({{{"a", 1}, {"c", 1}, {"same", 1}}}, LoadMode::kMerge, true, [&] {
    pair.merge({{{"b", 1}}});
    pair.after_takeover([&] { pair.merge({{{"b", 2}}}); });
  }));
}

TEST(KilledLoad, IsFinishedWhicheverReadOfItsRecoveryFailsOnce) {
  for (const write::LoadSizes sizes : {kAllAreWide, write::LoadSizes{}}) {
    for (const auto failing : {env::FileOperation::read, env::FileOperation::map}) {
      std::uint64_t calls = 0;
      for (bool has_failed = true; has_failed; ++calls) {
        Pair pair({{{"first", 1}}}, sizes);
        const auto recover = [&] {
          pair.merge(forty("-other"));
          pair.kill_and_reopen();  // nothing of it is in memory
          has_failed = pair.recover_with_fault(failing, calls);
        };
        EXPECT_TRUE(pair.load_beside(forty(""), LoadMode::kAppend, true, recover)) << calls;
      }
      EXPECT_GT(calls, 2U);
    }
  }
}

// A recovery of the log makes the committer forget what was written before it.
TEST(KilledLoad, AfterItsTakeoverIsRolledBackForAWriteOfItsRowsAndNoOther) {
  for (const write::LoadSizes sizes : {kAllAreWide, write::LoadSizes{}}) {
    for (const bool forgets : {false, true}) {
      for (const std::string slug : {"7", "apart"}) {
        Pair pair({{{"first", 1}}}, sizes);
        const auto write = [&] {
          if (forgets) pair.fail_next_sync();
          pair.merge({{{slug, 2}}});
        };
        const auto later = [&] { pair.after_takeover(write); };
        EXPECT_EQ(pair.load_beside(forty(""), LoadMode::kMerge, true, later), slug == "apart");
      }
    }
  }
}

TEST(KilledWideLoad, IsRolledBackWhereLookingWouldCostMoreThanWritingItAgain) {
  Rows many;
  for (std::uint64_t i = 0; i < commit::kLookStepsMin; ++i) many.items[fmt::format("b{}", i)] = 1;
  Pair pair({{{"z", 1}}}, {.piece_rows = 2'000, .keys_max = 1});
  Rows rows{{{"c", 1}}};
  for (int i = 0; i < 2'000; ++i) rows.items[fmt::format("a{}", i)] = 1;
  EXPECT_FALSE(pair.load_beside(rows, LoadMode::kAppend, true, [&] { pair.merge(many); }));
}

// C21: it is built at once, with all of its keys; but they are too many for its record.
TEST(KilledWideLoad, WhoseKeysAreLongIsFinishedUnlessOneOfItsRowsWasWritten) {
  const auto slug = [](std::size_t i) { return fmt::format("{:01000}", i); };
  Rows rows;
  for (std::size_t i = 0; i <= commit::kConfirmedKeysBytesMax / 1'000; ++i)
    rows.items[slug(2 * i)] = 1;
  for (const std::size_t other : {7U, 8U}) {
    Pair pair({{{"first", 1}}}, {});
    const auto write = [&] { pair.merge({{{slug(other), 2}}}); };
    EXPECT_EQ(pair.load_beside(rows, LoadMode::kMerge, true, write), other == 7);
  }
}

// C21. BRAID_HISTORIES: a tenth of so many; 300 otherwise.
TEST_P(WideLoad, BesideRandomChangesComesToWhatItWouldAfterThem) {
  const std::uint64_t histories = histories_wanted(3'000) / 10;
  std::uint64_t staged_once = 0;
  for (std::uint64_t seed = 1; seed <= histories && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    env::Xoshiro256 chance(seed);
    const auto slug = [&] { return std::to_string(chance.below(16)); };
    const Rows first{{{"0", 0}, {"1", 0}, {"2", 0}, {"3", 0}}, {{"0", "1"}, {"1", "2"}}};
    const auto draw = [&](std::uint64_t items) {
      Rows rows;
      while (rows.items.size() < items) rows.items[slug()] = chance.one_in(2) ? 0 : 1;
      for (std::uint64_t links = chance.below(items + 1); links > 0; --links) {
        const std::string end = chance.one_in(2) ? rows.items.begin()->first : "1";
        rows.links.emplace(std::to_string(chance.below(3)), end);
      }
      return rows;
    };
    Pair pair(first);
    const LoadMode mode = chance.one_in(3) ? LoadMode::kAppend : LoadMode::kMerge;
    staged_once += pair.load_beside(draw(3), mode, GetParam(), [&] {
      for (std::uint64_t changes = 1 + chance.below(3); changes > 0; --changes) {
        chance.one_in(3) ? pair.remove(slug()) : pair.merge(draw(1 + chance.below(3)));
      }
    });
  }
  EXPECT_GT(staged_once, histories / 10);
  EXPECT_LT(staged_once, histories * 9 / 10);
}

/// How a change of the items ends between whose reading and commit a wide load is committed.
std::string update_before(const std::vector<std::string>& slugs, const Rows& load,
                          const char* branch = "main") {
  SimMachine machine;
  engine::CoreOptions options = manual_options();
  options.load = kAllAreWide;
  const auto core = *engine::GraphCore::init(machine.env, kPath, kKeyedSchema, {}, options);
  Rows first{{{"a", 0}, {"c", 0}}};
  for (const std::string& slug : slugs) first.items[slug] = 0;
  EXPECT_GOOD(handle_of(*core).load(rows_of(first.text()), {}));
  EXPECT_GOOD(handle_of(*core).create_branch("other", {}));
  const Steps steps = [&](table::MutationBuilder& builder, const table::Image& image) -> Status {
    for (const std::string& slug : slugs) {
      BRAID_TRY(builder.update(table_named(image, "Item"), slug, {{1, std::int64_t{7}}}));
    }
    LoadOptions merge = keyed("wide", LoadMode::kMerge);
    merge.branch = branch;
    BRAID_TRY(handle_of(*core).load(rows_of(load.text()), merge));
    return handle_of(*core).optimize({}) ? Status(Unit{})
                                         : Error(ErrorCode::internal, "not folded");
  };
  const auto receipt = core->write(request_of(*core, "", steps, write::WhenTouched::kRefused), {});
  return receipt ? "committed" : std::string(name_of(receipt.error().code()));
}

// C2
TEST(PreparedBeforeAWideLoad, IsTouchedByItsRowsAndNoOthers) {
  const Rows load{{{"a", 1}, {"c", 1}, {"d", 1}}};
  EXPECT_EQ(update_before({"c"}, load), "read_set_changed");
  EXPECT_EQ(update_before({"b"}, load), "committed");
  EXPECT_EQ(update_before({"c"}, load, "other"), "committed");
}

// All others wait while its keys are looked for in files: with more than 256, nobody looks.
TEST(PreparedBeforeAWideLoad, WithManyKeysIsTouchedByItsTables) {
  const Rows load{{{"a", 1}, {"c", 1}, {"d", 1}}};
  std::vector<std::string> slugs;
  while (slugs.size() < 256) slugs.push_back(fmt::format("b{}", slugs.size()));
  EXPECT_EQ(update_before(slugs, load), "committed");
  slugs.emplace_back("one more");
  EXPECT_EQ(update_before(slugs, load), "read_set_changed");
}

// The real sizes: with the least memory, 28,000 keys are too many. BRAID_LOAD_ROWS: how many rows.
TEST(WideLoadOnThreads, IsStagedOnceBesideAConstantTrickleThatIsNeverRefused) {
  const char* const wanted = std::getenv("BRAID_LOAD_ROWS");
  const std::int64_t rows = wanted == nullptr ? 40'000 : std::atoll(wanted);
  const ScratchDirectory scratch;
  engine::CoreOptions usual;
  usual.memory_state = true;  // ThreadSanitizer sees only half of what Debian's RocksDB locks
  const auto core =
      *engine::GraphCore::init(env::real_env(), scratch.path("g"), kSchema, {}, usual);
  ASSERT_GOOD(handle_of(*core).load(rows_of(item("old", 0)), {}));
  std::string text;
  for (std::int64_t i = 0; i < rows; ++i) text += item(fmt::format("{}-load", i), i);

  std::atomic<bool> is_over{false};
  std::atomic<std::int64_t> turns{0};
  std::thread trickle([&] {
    for (; !is_over; ++turns) {
      const Parameters given = {{"s", fmt::format("{}-trickle", turns.load())}, {"n", turns + 1}};
      EXPECT_GOOD(handle_of(*core).mutate(
          "query q($s: String, $n: I64) { insert Item { slug: $s, count: $n } "
          "update Item set { count: $n } where slug = \"old\" }",
          given, {}));
    }
  });
  int stagings = 0;
  core->failpoints().arm(Failpoint::staging_after_files, [&]() -> Status {
    ++stagings;
    const std::int64_t before = turns;
    spin_while([&] { return stagings == 1 && turns < before + 2; });
    return Unit{};
  });
  LoadOptions options;
  if (wanted == nullptr) options.memory_bytes = kLoadMemoryBytesMin;
  const auto receipt = handle_of(*core).load(rows_of(std::move(text)), options);
  is_over = true;
  trickle.join();

  ASSERT_GOOD(receipt);
  EXPECT_EQ(stagings, 1);
  EXPECT_EQ(count_of(*core, "old"), turns);
  EXPECT_EQ(handle_of(*core).verify()->rows, static_cast<std::uint64_t>(1 + rows + turns));
}

}  // namespace
}  // namespace braid::graph_test
