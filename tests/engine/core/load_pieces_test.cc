// SPDX-License-Identifier: Apache-2.0
// Loads of more rows than may stand in memory: what they come to is what they would come to at
// once.
#include <set>

#include "base/env/file_system.h"
#include "base/env/real.h"
#include "engine/admin/export.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kRichSchema = R"(
node Item { slug: String @key
  count: I64
  note: String? }
node Loose { note: String? }
edge Link: Item -> Item
edge Rates: Item -> Item { stars: I32?
  @key(@src, @dst) }
)";

/// In memory at once, or a few rows at a time by way of a private file.
engine::CoreOptions options_of(std::size_t piece_rows) {
  engine::CoreOptions options = small_options();
  options.inline_budget.rows_max = 3;
  if (piece_rows == 0) return options;
  options.load.rows_bytes = 1;
  options.load.piece_rows = piece_rows;
  return options;
}

struct Loader {
  explicit Loader(std::size_t piece_rows, std::string schema = kRichSchema)
      : options(options_of(piece_rows)) {
    auto made = engine::GraphCore::init(machine.env, "/g", schema, {}, options);
    EXPECT_GOOD(made);
    core = *std::move(made);
  }

  Result<Receipt> load(const std::string& text, LoadMode mode, const std::string& key,
                       std::uint32_t threads = 1) {
    LoadOptions asked = keyed(key, mode);
    asked.threads = threads;
    return handle_of(*core).load(rows_of(text), asked);
  }
  std::string exported() {
    std::string out;
    const auto snapshot = *core->snapshot("main");
    EXPECT_GOOD(engine::export_jsonl(*snapshot, {}, [&](std::string_view bytes) -> Status {
      out.append(bytes);
      return Unit{};
    }));
    return out;
  }
  void reopen() {
    ASSERT_GOOD(core->close());
    core.reset();
    auto opened = engine::GraphCore::open(machine.env, "/g", options);
    ASSERT_GOOD(opened);
    core = *std::move(opened);
  }
  std::string content_hash() { return handle_of(*core).log("main", 1)->front().content_hash; }
  /// Files below objects/ that no commit needs.
  std::vector<std::string> runs() {
    std::vector<std::string> out;
    const auto shards = machine.files.list("/g/objects/runs");
    if (!shards) return out;
    for (const std::string& shard : *shards) {
      const auto names = machine.files.list("/g/objects/runs/" + shard);
      if (names) out.insert(out.end(), names->begin(), names->end());
    }
    return out;
  }

  SimMachine machine;
  engine::CoreOptions options;
  std::shared_ptr<engine::GraphCore> core;
};

/// What was told of a load: the counts, or the error with its place.
std::string told(const Result<Receipt>& receipt) {
  if (!receipt) {
    const std::string* line = receipt.error().detail("line");
    const std::string* field = receipt.error().detail("field");
    return fmt::format("{} line {} field {}", name_of(receipt.error().code()),
                       line == nullptr ? "-" : *line, field == nullptr ? "-" : *field);
  }
  return fmt::format("nodes {} + {}, edges {} + {}", receipt->nodes_inserted,
                     receipt->nodes_updated, receipt->edges_inserted, receipt->edges_updated);
}

std::string slug_of(std::uint64_t number) { return fmt::format("i{:03}", number); }

std::string rates(const std::string& from, const std::string& to, int stars) {
  return fmt::format(R"({{"edge":"Rates","from":"{}","to":"{}","data":{{"stars":{}}}}})"
                     "\n",
                     from, to, stars);
}

/// Edges before and after the nodes that they join; now and then a row too many, or one of none.
std::string random_rows(env::SeededRandom& random, bool faulty) {
  std::vector<std::string> rows;
  std::set<std::string> seen;
  const std::uint64_t count = 20 + random.u64() % 60;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string a = slug_of(random.u64() % 40);
    const std::string b = slug_of(random.u64() % 40);
    const auto number = static_cast<std::int64_t>(random.u64() % 5);
    const bool again = faulty && random.u64() % 30 == 0;
    switch (random.u64() % 4) {
      case 0:
        if (seen.insert(a).second || again) rows.push_back(item(a, number));
        break;
      case 1: rows.push_back(link(a, b)); break;
      case 2:
        if (seen.insert(a + ">" + b).second || again) {
          rows.push_back(rates(a, b, static_cast<int>(number)));
        }
        break;
      default: rows.push_back("{\"type\":\"Loose\",\"data\":{\"note\":\"n\"}}\n");
    }
  }
  std::string text;
  for (const std::string& row : rows) text += row;
  return text;
}

std::string all_items() {
  std::string text;
  for (std::uint64_t i = 0; i < 40; ++i) text += item(slug_of(i), 0);
  return text;
}

// G10
TEST(LoadPieces, ComeToWhatAllRowsAtOnceComeTo) {
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    env::SeededRandom random(seed);
    Loader whole(0);
    Loader pieces(1 + random.u64() % 9);
    const bool has_nodes = seed % 3 != 0;
    if (has_nodes) {
      ASSERT_GOOD(whole.load(all_items(), LoadMode::kAppend, "first"));
      ASSERT_GOOD(pieces.load(all_items(), LoadMode::kAppend, "first"));
    }
    for (int turn = 0; turn < 4; ++turn) {
      const std::string text = random_rows(random, false);
      const LoadMode mode = turn % 2 == 0 && !has_nodes ? LoadMode::kAppend : LoadMode::kMerge;
      const std::string key = fmt::format("k{}", turn);
      const std::string expected = told(whole.load(text, mode, key));
      ASSERT_EQ(told(pieces.load(text, mode, key)), expected) << seed << "\n" << text;
      outcomes.insert(expected.substr(0, 5));
      EXPECT_EQ(pieces.runs(), std::vector<std::string>{});
    }
    // Ids of links are drawn: everything else is the same.
    EXPECT_EQ(handle_of(*pieces.core).log("main", 10)->size(),
              handle_of(*whole.core).log("main", 10)->size());
    EXPECT_EQ(findings_of(handle_of(*pieces.core).verify()), "");
  }
  EXPECT_GE(outcomes.size(), 2U);  // some were refused, some not
}

// G10
TEST(LoadPieces, GiveTheContentHashOfAllRowsAtOnceWhateverTheThreads) {
  std::string text;
  for (std::uint64_t i = 0; i < 30; ++i) text += rates(slug_of(i), slug_of((i * 7) % 30), 3);
  for (std::uint64_t i = 0; i < 30; ++i) text += item(slug_of(i), static_cast<std::int64_t>(i));
  Loader whole(0);
  ASSERT_GOOD(whole.load(text, LoadMode::kAppend, "k"));
  for (const std::size_t piece_rows : {1U, 2U, 7U, 100U}) {
    Loader pieces(piece_rows);
    ASSERT_GOOD(pieces.load(text, LoadMode::kAppend, "k"));
    EXPECT_EQ(pieces.content_hash(), whole.content_hash());
    EXPECT_EQ(pieces.exported(), whole.exported());
    EXPECT_EQ(findings_of(handle_of(*pieces.core).verify()), "");
  }
}

// G10
TEST(LoadPieces, TellTheSecondRowOfAnIdWhereverThePiecesAreCut) {
  std::string text;
  for (std::uint64_t i = 0; i < 10; ++i) text += item(slug_of(i), 1);  // lines 1 to 10
  text += item(slug_of(2), 5);
  text += item(slug_of(1), 5);
  for (std::uint64_t i = 0; i < 5; ++i) text += rates(slug_of(i), slug_of(0), 1);
  for (const std::size_t piece_rows : {0U, 1U, 3U, 5U, 100U}) {
    Loader loader(piece_rows);
    for (const LoadMode mode : {LoadMode::kAppend, LoadMode::kMerge}) {
      EXPECT_EQ(told(loader.load(text, mode, "k")), "key_conflict line 11 field -") << piece_rows;
    }
    EXPECT_EQ(count_of(*loader.core, slug_of(1)), std::nullopt);
    EXPECT_EQ(handle_of(*loader.core).log("main", 5)->size(), 0U);
  }
}

TEST(LoadPieces, TellTheSecondEdgeOfAKeyInAnotherPiece) {
  std::string text = all_items();  // lines 1 to 40
  for (std::uint64_t i = 0; i < 10; ++i) text += rates(slug_of(i), slug_of(0), 1);
  text += rates(slug_of(4), slug_of(0), 2);  // line 51
  for (const std::size_t piece_rows : {0U, 1U, 4U, 100U}) {
    Loader loader(piece_rows);
    EXPECT_EQ(told(loader.load(text, LoadMode::kMerge, "k")), "key_conflict line 51 field -");
  }
}

TEST(LoadPieces, UnchangedRowsAreFoundTwiceToo) {
  Loader loader(2);
  ASSERT_GOOD(loader.load(all_items(), LoadMode::kAppend, "first"));
  const std::string text = all_items() + item(slug_of(7), 0);
  EXPECT_EQ(told(loader.load(text, LoadMode::kMerge, "k")), "key_conflict line 41 field -");
}

TEST(LoadPieces, EdgeWithoutItsNodeIsRefusedWithItsPlaceAndNothingStays) {
  std::string text = all_items();
  for (std::uint64_t i = 0; i < 20; ++i) text += link(slug_of(i), slug_of(i + 1));
  text += link(slug_of(3), "nowhere");  // line 61
  for (const std::size_t piece_rows : {0U, 1U, 6U}) {
    Loader loader(piece_rows);
    EXPECT_EQ(told(loader.load(text, LoadMode::kAppend, "k")),
              "constraint_violation line 61 field to");
    EXPECT_EQ(loader.runs(), std::vector<std::string>{});
    const auto shards = loader.machine.files.list("/g/objects/fragments");
    if (!shards) continue;
    for (const std::string& shard : *shards) {
      EXPECT_EQ(loader.machine.files.list("/g/objects/fragments/" + shard)->size(), 0U);
    }
  }
}

TEST(LoadPieces, FaultInTheTextIsToldBeforeThatOfARow) {
  const std::string text = item("a", 1) + item("a", 2) + item("b", 1) + "{\"type\":\"Item\"\n";
  for (const std::size_t piece_rows : {0U, 1U}) {
    Loader loader(piece_rows);
    const std::string answer = told(loader.load(text, LoadMode::kAppend, "k"));
    EXPECT_EQ(answer.substr(0, 18), "parse_error line 4") << answer;
  }
}

TEST(LoadPieces, NothingNewMakesNoCommitAndAChosenKeyIsKept) {
  Loader loader(3);
  ASSERT_GOOD(loader.load(all_items(), LoadMode::kAppend, "first"));
  const auto nothing = loader.load(all_items(), LoadMode::kMerge, "again");
  ASSERT_GOOD(nothing);
  EXPECT_FALSE(nothing->commit.has_value());
  const auto replayed = loader.load(all_items(), LoadMode::kMerge, "again");
  ASSERT_GOOD(replayed);
  EXPECT_TRUE(replayed->replayed);
}

TEST(LoadPieces, RetryIsAnsweredAndAnotherRequestRefused) {
  Loader loader(3);
  const auto receipt = loader.load(all_items(), LoadMode::kAppend, "k");
  ASSERT_GOOD(receipt);
  const auto again = loader.load(all_items(), LoadMode::kAppend, "k");
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
  EXPECT_EQ(again->commit, receipt->commit);
  EXPECT_EQ(code_of(loader.load(all_items() + item("x", 1), LoadMode::kAppend, "k")),
            ErrorCode::idempotency_conflict);
}

TEST(LoadPieces, CardinalityCountsStoredEdges) {
  Loader loader(2, R"(node Item { slug: String @key
  count: I64
  note: String? @unique }
edge Link: Item -> Item @card(0..2))");
  std::string text = all_items() + link(slug_of(1), slug_of(2)) + link(slug_of(1), slug_of(3));
  ASSERT_GOOD(loader.load(text, LoadMode::kAppend, "k"));
  EXPECT_EQ(code_of(loader.load(link(slug_of(1), slug_of(4)) + all_items(), LoadMode::kMerge, "m")),
            ErrorCode::constraint_violation);
  EXPECT_EQ(findings_of(handle_of(*loader.core).verify()), "");
}

TEST(LoadPieces, OverwriteRemovesTheOtherRows) {
  Loader loader(2);
  ASSERT_GOOD(loader.load(item("a", 1) + item("b", 2), LoadMode::kAppend, "k"));
  ASSERT_GOOD(loader.load(item("a", 3) + item("c", 4), LoadMode::kOverwrite, "o"));
  EXPECT_EQ(loader.exported(), item("a", 3) + item("c", 4));
}

TEST(LoadPieces, OfThreadsThatWorkBesideOneAnotherAreTheSame) {
  std::string text = all_items();
  for (std::uint64_t i = 0; i < 400; ++i) text += rates(slug_of(i % 40), slug_of(i / 40), 1);
  for (const std::uint32_t threads : {1U, 4U}) {
    ScratchDirectory scratch;
    env::Env env{env::real_env().files, env::real_env().clock, env::real_env().random,
                 env::thread_workers()};
    engine::CoreOptions options = options_of(16);
    auto core = engine::GraphCore::init(env, scratch.path("g"), kRichSchema, {}, options);
    ASSERT_GOOD(core);
    LoadOptions asked = keyed("k");
    asked.threads = threads;
    const auto receipt = handle_of(**core).load(rows_of(text), asked);
    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->nodes_inserted, 40U);
    EXPECT_EQ(receipt->edges_inserted, 400U);
    EXPECT_EQ(findings_of(handle_of(**core).verify()), "");
    ASSERT_GOOD((*core)->close());
  }
}

TEST(LoadPieces, FullDiskLeavesTheGraphAsItWas) {
  std::string text = all_items();
  for (std::uint64_t i = 0; i < 40; ++i) text += link(slug_of(i), slug_of(39 - i));
  int refused = 0;
  for (std::uint64_t calls = 0; calls < 60; ++calls) {
    Loader loader(7);
    ASSERT_GOOD(loader.load(item("before", 1), LoadMode::kAppend, "first"));
    loader.machine.files.fail({.path_part = "objects",
                               .after_calls = calls,
                               .times = UINT64_MAX,
                               .code = ErrorCode::no_space});
    const auto receipt = loader.load(text, LoadMode::kAppend, "k");
    loader.machine.files.clear_faults();
    if (!receipt) {
      ++refused;
      EXPECT_EQ(receipt.error().code(), ErrorCode::no_space) << text_of(receipt);
      EXPECT_EQ(handle_of(*loader.core).log("main", 5)->size(), 1U);
      ASSERT_GOOD(loader.load(text, LoadMode::kAppend, "k"));
    }
    EXPECT_EQ(count_of(*loader.core, slug_of(39)), 0);
    EXPECT_EQ(findings_of(handle_of(*loader.core).verify()), "");
    loader.reopen();
    EXPECT_EQ(loader.runs(), std::vector<std::string>{});
  }
  EXPECT_GT(refused, 15);
}

TEST(LoadPieces, PrivateFilesOfALoadThatDiedAreSwept) {
  Loader loader(5);
  const std::string path = "/g/objects/runs/5a";
  ASSERT_GOOD(loader.load(item("before", 1), LoadMode::kAppend, "first"));
  ASSERT_GOOD(loader.machine.files.create_directory(path));
  ASSERT_GOOD(
      env::replace_file(loader.machine.files, path + "/01ARZ3NDEKTSV4RRFFQ69G5FAV-0.run", "left"));
  loader.reopen();
  EXPECT_EQ(loader.runs(), std::vector<std::string>{});
}

// G9
TEST(LoadPieces, RowsBeyondTheirShareOfMemoryWaitInAPrivateFile) {
  for (const bool has_room : {true, false}) {
    Loader loader(has_room ? 0 : 5);
    int writes = 0;
    loader.machine.files.set_hook([&](env::FileOperation operation, std::string_view path) {
      const bool is_run = path.find("/runs/") != std::string_view::npos && path.ends_with(".run");
      if (is_run && operation == env::FileOperation::write) ++writes;
    });
    ASSERT_GOOD(loader.load(all_items(), LoadMode::kAppend, "k"));
    EXPECT_EQ(writes > 0, !has_room);
    EXPECT_EQ(loader.runs(), std::vector<std::string>{});
  }
}

TEST(LoadPieces, LessMemoryThanALoadNeedsIsRefused) {
  Loader loader(2);
  LoadOptions asked = keyed("k");
  asked.memory_bytes = kLoadMemoryBytesMin - 1;
  EXPECT_EQ(code_of(handle_of(*loader.core).load(rows_of(all_items()), asked)),
            ErrorCode::bad_request);
}

}  // namespace
}  // namespace braid::graph_test
