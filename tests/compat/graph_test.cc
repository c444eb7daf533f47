// SPDX-License-Identifier: Apache-2.0
// The graph in tests/compat/v1/graph was written by format 1 and must open, read, verify and go on
// for ever. What is expected of it (expected.json) comes from make.py beside it, not from Braid.
#include <cmath>
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "base/env/real.h"
#include "base/util/hash.h"
#include "base/value/value_text.h"
#include "engine/statements/query_run.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using Json = nlohmann::json;
using testing::UnorderedElementsAreArray;

constexpr std::size_t kLongText = 10'000;

std::string bytes_of(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return std::move(text).str();
}

/// As expected.json writes values: texts that are long by their digest.
Json json_of(const Value& value) {
  std::string text;
  columnar::append_json(text, value, {.blob_prefix = true});
  Json out = Json::parse(text);
  if (out.is_string() && out.get_ref<const std::string&>().size() > kLongText) {
    return "sha256:" + base::hex_of(base::sha256(out.get_ref<const std::string&>()));
  }
  return out;
}

/// The members that are not null.
Json json_of(const Value::Object& object) {
  Json out = Json::object();
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    if (!object.values[i].is_null()) out[object.names[i]] = json_of(object.values[i]);
  }
  return out;
}

Json json_of(const RowChange& row) {
  Json out = {{row.is_edge ? "edge" : "type", row.type}, {"id", row.id}};
  if (row.is_edge) {
    out["from"] = row.from;
    out["to"] = row.to;
  }
  out["data"] = json_of(row.after);
  return out;
}

/// Unpacks the graph of a corpus; the corpus' folder.
std::string unpack(const std::string& corpus, const ScratchDirectory& into) {
  const char* const source = std::getenv("BRAID_SOURCE_DIR");
  EXPECT_NE(source, nullptr) << "BRAID_SOURCE_DIR names the source tree; ctest sets it";
  const std::string folder =
      fmt::format("{}/tests/compat/v1/{}", source == nullptr ? "." : source, corpus);
  const std::string command =
      fmt::format("tar -xzf '{}/graph.tar.gz' -C '{}'", folder, into.path());
  EXPECT_EQ(std::system(command.c_str()), 0) << command;
  return folder;
}

/// A graph that an earlier program made.
class Corpus : public testing::Test {
 protected:
  /// `now_ms`: shortly after it was made, when its keys are valid.
  Corpus(std::string name, const std::string& graph, std::int64_t now_ms)
      : name_(std::move(name)), path_(scratch_.path(graph)), clock_(now_ms) {}
  void SetUp() override {
    expected_ = Json::parse(bytes_of(unpack(name_, scratch_) + "/expected.json"));
  }

  const std::string& path() const { return path_; }
  std::shared_ptr<engine::GraphCore> open(bool read_only) {
    engine::CoreOptions options;
    options.open.read_only = read_only;
    auto core = engine::GraphCore::open(env_, path_, options);
    EXPECT_GOOD(core);
    return core ? *core : nullptr;
  }
  virtual void expect_everything(engine::GraphCore& core) = 0;
  /// By a handle that only reads, and by one that writes.
  void expect_everything() {
    for (const bool read_only : {true, false}) {
      const auto core = open(read_only);
      ASSERT_NE(core, nullptr);
      expect_everything(*core);
      ASSERT_GOOD(core->close());
    }
  }
  void lose_state() { std::filesystem::remove_all(path_ + "/state"); }

  Json expected_;

 private:
  const ScratchDirectory scratch_;
  const std::string name_;
  const std::string path_;
  env::ManualClock clock_;
  env::Env env_{env::posix_file_system(), clock_, env::system_random(), env::thread_workers()};
};

class GraphCompat : public Corpus {
 protected:
  GraphCompat() : Corpus("graph", "brain.braid", 1'796'083'200'000) {}  // 2026-12-01

  /// The bytes of every file.
  std::map<std::string, std::string> files() const {
    std::map<std::string, std::string> out;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(path())) {
      out[entry.path().string()] = entry.is_directory() ? "" : bytes_of(entry.path());
    }
    return out;
  }

  Result<Receipt> load(engine::GraphCore& core, const Json& fact) {
    LoadOptions options =
        keyed(fact["key"], fact["mode"] == "merge" ? LoadMode::kMerge : LoadMode::kAppend);
    options.actor = fact["actor"];
    options.purpose = fact["purpose"];
    return handle_of(core).load(rows_of(fact["load"]), options);
  }

  using Corpus::expect_everything;
  void expect_everything(engine::GraphCore& core) override;
  void expect_history(engine::GraphCore& core);
  void expect_rows(engine::GraphCore& core);
  void expect_node(const engine::SnapshotCore& snapshot, const Json& row);
};

void GraphCompat::expect_everything(engine::GraphCore& core) {
  EXPECT_EQ(Json(core.graph().to_string()), expected_["graph"]);
  const auto report = handle_of(core).verify();
  ASSERT_GOOD(report);
  EXPECT_EQ(findings_of(report), "");
  EXPECT_EQ(Json(report->records), expected_["records"]);
  EXPECT_EQ(report->commits, expected_["commits"].size());
  EXPECT_EQ(report->rows, expected_["rows"].size());
  expect_history(core);
  expect_rows(core);
  const auto snapshot = core.snapshot("main");
  ASSERT_GOOD(snapshot);
  for (const Json& row : expected_["rows"]) {
    if (row.contains("type")) expect_node(**snapshot, row);
  }
}

/// log: who, why, in which order, how many rows of which type.
void GraphCompat::expect_history(engine::GraphCore& core) {
  const auto commits = handle_of(core).log("main", 0);
  ASSERT_GOOD(commits);
  ASSERT_EQ(commits->size(), expected_["commits"].size());
  EXPECT_EQ(Json(commits->front().record_hash), expected_["chain_hash"]);
  for (std::size_t i = 0; i < commits->size(); ++i) {
    const Json& fact = expected_["commits"][commits->size() - 1 - i];
    const CommitInfo& info = (*commits)[i];
    SCOPED_TRACE(fact["key"].get<std::string>());
    EXPECT_EQ(Json(info.version.value), fact["version"]);
    EXPECT_EQ(info.actor, std::optional<std::string>(fact["actor"]));
    EXPECT_EQ(Json(info.principal), fact["principal"]);
    EXPECT_EQ(Json(info.key), fact["key"]);
    EXPECT_EQ(Json(info.purpose), fact["purpose"]);
    EXPECT_EQ(info.surface, "load");
    EXPECT_EQ(info.branch, "main");
    const bool is_first = i + 1 == commits->size();
    EXPECT_EQ(info.parents,
              is_first ? std::vector<CommitId>{} : std::vector<CommitId>{(*commits)[i + 1].id});
    Json changes = Json::object();
    for (const TypeChange& change : info.changes) {
      EXPECT_EQ(change.deleted, 0U);
      changes[change.type] = {{"inserted", change.inserted}, {"updated", change.updated}};
    }
    EXPECT_EQ(changes, fact["changes"]);
  }
}

/// show: the rows of all commits, one upon the other, are the rows that must be there.
void GraphCompat::expect_rows(engine::GraphCore& core) {
  const auto commits = handle_of(core).log("main", 0);
  ASSERT_GOOD(commits);
  std::map<std::pair<std::string, std::string>, Json> rows;
  for (auto info = commits->rbegin(); info != commits->rend(); ++info) {
    const auto detail = handle_of(core).show(info->id.to_string());
    ASSERT_GOOD(detail);
    for (const RowChange& row : detail->rows) {
      EXPECT_EQ(row.kind == RowChange::Kind::kUpdated, rows.contains({row.type, row.id}));
      rows[{row.type, row.id}] = json_of(row);
    }
  }
  std::vector<Json> found;
  for (auto& [key, row] : rows) {
    // Ids that Braid gave are no part of the expectation.
    if (key.first == "Knows" || key.first == "Visited") row["id"] = nullptr;
    found.push_back(row);
  }
  EXPECT_THAT(found, UnorderedElementsAreArray(expected_["rows"].get<std::vector<Json>>()));
}

/// query: the node by its key, from the state.
void GraphCompat::expect_node(const engine::SnapshotCore& snapshot, const Json& row) {
  const std::string type = row["type"];
  SCOPED_TRACE(row["id"].get<std::string>());
  Json data = row["data"];
  Parameters key;
  std::string query;
  if (type == "Person") {
    key = {{"slug", row["id"].get<std::string>()}};
    query =
        "query q($slug: String) { match { $n: Person { slug: $slug } } "
        "return { $n, $n.embedding as embedding } }";
  } else if (type == "Place") {
    key = {{"country", data["country"].get<std::string>()},
           {"number", data["number"].get<std::int64_t>()}};
    query =
        "query q($country: String, $number: I64) "
        "{ match { $n: Place { country: $country, number: $number } } return { $n } }";
  } else {
    key = {{"id", row["id"].get<std::string>()}};
    query = "query q($id: String) { match { $n: Note { id: $id } } return { $n } }";
  }
  const auto result = engine::query_snapshot(snapshot, query, key);
  ASSERT_GOOD(result);
  ASSERT_EQ(result->rows.size(), 1U);
  ASSERT_TRUE(result->rows[0][0].is<Value::Object>());
  // A whole node comes without its Blobs and Vectors.
  Json found = json_of(*result->rows[0][0].as<Value::Object>());
  if (type == "Person" && !result->rows[0][1].is_null()) {
    found["embedding"] = json_of(result->rows[0][1]);
  }
  data["@id"] = row["id"];
  for (const char* blob : {"photo", "attachment"}) data.erase(blob);
  EXPECT_EQ(found, data);
}

TEST_F(GraphCompat, FormatOneIsReadWithoutAChangedByte) {  // G2
  const auto before = files();

  auto core = open(true);
  ASSERT_NE(core, nullptr);
  expect_everything(*core);
  ASSERT_GOOD(core->close());
  core.reset();

  EXPECT_TRUE(files() == before);
  std::size_t segments = 0;
  for (const auto& [name, bytes] : before) {
    if (name.find("/log/0") != std::string::npos) ++segments;
  }
  EXPECT_EQ(Json(segments), expected_["segments"]);
}

TEST_F(GraphCompat, FormatOneIsOpenedForWriting) {
  auto core = open(false);
  ASSERT_NE(core, nullptr);
  expect_everything(*core);
  ASSERT_GOOD(core->close());
  core.reset();

  core = open(true);
  ASSERT_NE(core, nullptr);
  expect_everything(*core);
}

TEST_F(GraphCompat, FormatOneIsReadWithItsStateLost) {
  lose_state();
  expect_everything();
}

TEST_F(GraphCompat, AKeyOfFormatOneIsAnsweredWithItsReceipt) {
  const auto core = open(false);
  ASSERT_NE(core, nullptr);
  const auto commits = handle_of(*core).log("main", 0);
  ASSERT_GOOD(commits);
  std::size_t asked = 0;
  for (const Json& fact : expected_["commits"]) {
    if (!fact.contains("load")) continue;  // too long to be kept
    SCOPED_TRACE(fact["key"].get<std::string>());
    const auto receipt = load(*core, fact);
    ASSERT_GOOD(receipt);
    EXPECT_TRUE(receipt->replayed);
    EXPECT_EQ(Json(receipt->version.value), fact["version"]);
    const CommitInfo& info = (*commits)[commits->size() - fact["version"].get<std::size_t>()];
    EXPECT_EQ(receipt->commit, std::optional(info.id));
    EXPECT_EQ(receipt->position, info.position);
    EXPECT_EQ(receipt->key_valid_until_ms, info.committed_ms + std::int64_t{7} * 24 * 3'600'000);
    std::map<std::string, std::uint64_t> counts;
    for (const auto& [type, change] : fact["changes"].items()) {
      const bool is_edge = type == "Knows" || type == "Visited" || type == "Mentions";
      counts[is_edge ? "edges+" : "nodes+"] += change["inserted"].get<std::uint64_t>();
      counts[is_edge ? "edges~" : "nodes~"] += change["updated"].get<std::uint64_t>();
    }
    EXPECT_EQ(receipt->nodes_inserted, counts["nodes+"]);
    EXPECT_EQ(receipt->nodes_updated, counts["nodes~"]);
    EXPECT_EQ(receipt->edges_inserted, counts["edges+"]);
    EXPECT_EQ(receipt->edges_updated, counts["edges~"]);
    ++asked;

    Json other = fact;
    other["load"] = fact["load"].get<std::string>() + "\n";
    EXPECT_EQ(code_of(load(*core, other)), ErrorCode::idempotency_conflict);
  }
  EXPECT_EQ(asked, 3U);

  const auto nothing = load(*core, expected_["nothing"]);
  ASSERT_GOOD(nothing);
  EXPECT_TRUE(nothing->replayed);
  EXPECT_EQ(nothing->commit, std::nullopt);
  EXPECT_EQ(Json(nothing->version.value), expected_["nothing"]["version"]);
  expect_everything(*core);
}

TEST_F(GraphCompat, FormatOneIsContinued) {
  {
    const auto core = open(false);
    ASSERT_NE(core, nullptr);
    const std::string more =
        R"({"type":"Person","data":{"slug":"eve","title":"Eve"}})"
        "\n"
        R"({"edge":"Knows","from":"eve","to":"ann","data":{"since":"2027-01-01"}})";
    const auto receipt = handle_of(*core).load(rows_of(more), keyed("more"));
    ASSERT_GOOD(receipt);
    EXPECT_EQ(receipt->version.value, expected_["commits"].size() + 1);
    ASSERT_GOOD(core->close());
  }

  const auto core = open(true);
  ASSERT_NE(core, nullptr);
  const auto report = handle_of(*core).verify();
  ASSERT_GOOD(report);
  EXPECT_EQ(findings_of(report), "");
  EXPECT_EQ(report->records, expected_["records"].get<std::uint64_t>() + 1);
  EXPECT_EQ(report->rows, expected_["rows"].size() + 2);
}

TEST_F(GraphCompat, ANegativeZeroKeepsItsSign) {  // JSON comparison does not see it
  const auto core = open(true);
  ASSERT_NE(core, nullptr);
  const auto snapshot = core->snapshot("main");
  ASSERT_GOOD(snapshot);

  const auto result = engine::query_snapshot(
      **snapshot, "query q() { match { $p: Person { slug: \"bob\" } } return { $p.score } }", {});

  ASSERT_GOOD(result);
  ASSERT_EQ(result->rows.size(), 1U);
  const double* score = result->rows[0][0].as<double>();
  ASSERT_NE(score, nullptr);
  EXPECT_EQ(*score, 0);
  EXPECT_TRUE(std::signbit(*score));
}

// Fragments of format 2 say that rows are gone (tests/compat/v1/removing/make.py).
TEST(RemovingFragmentCompat, IsReadAndFolded) {
  const ScratchDirectory scratch;
  unpack("removing", scratch);
  env::Env env{env::posix_file_system(), env::system_clock(), env::system_random(),
               env::thread_workers()};
  engine::CoreOptions options;
  options.log.accept_clock = true;  // the corpus grows old
  std::string expected;
  for (int n = 1; n < 12'000; n += 2) {
    expected += fmt::format("{{\"type\":\"Item\",\"data\":{{\"name\":\"i{:06}\",\"count\":{}}}}}\n",
                            n, n * 10);
  }
  for (const bool folds : {false, true}) {
    auto core = engine::GraphCore::open(env, scratch.path("items.braid"), options);
    ASSERT_GOOD(core);
    if (folds) {
      ASSERT_GOOD(handle_of(**core).optimize({}));
    }
    EXPECT_TRUE(export_of(**core) == expected);
    const auto report = handle_of(**core).verify();
    ASSERT_GOOD(report);
    EXPECT_EQ(findings_of(report), "");
    EXPECT_EQ(report->rows, 6'000U);
    ASSERT_GOOD((*core)->close());
  }
}

// tests/compat/v1/fenced/make.py
class FencedCompat : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(StateFormats, FencedCompat, testing::Values("fenced", "summed"));

TEST_P(FencedCompat, HasItsFenceFromStateFromCheckpointAndFromLog) {
  for (const std::vector<std::string>& lost :
       {std::vector<std::string>{},
        {"g/state"},
        std::vector<std::string>{"g/state", "g/checkpoints"}}) {
    const ScratchDirectory scratch;
    unpack(GetParam(), scratch);
    for (const std::string& folder : lost) std::filesystem::remove_all(scratch.path(folder));
    auto graph = Graph::open(scratch.path("g"), {.accept_clock = true});
    ASSERT_GOOD(graph);
    EXPECT_EQ(count_of(*graph, "a"), 1);
    LoadOptions options;
    options.fence = Fence{2, 9};
    EXPECT_EQ(code_of(graph->load(rows_of(item("b", 2)), options)), ErrorCode::stale_fence);
    options.fence = Fence{2, 10};
    EXPECT_GOOD(graph->load(rows_of(item("b", 2)), options));
    EXPECT_EQ(findings_of(graph->verify()), "");
  }
}

// tests/compat/trailing/README.md
TEST(TrailingBranchRecordsCompat, OpenForReadingAndWritingWithAllCommitsAndFences) {
  const ScratchDirectory scratch;
  unpack("../trailing", scratch);
  for (const bool read_only : {true, false, true}) {
    auto graph = Graph::open(scratch.path("g"), {.read_only = read_only, .accept_clock = true});
    ASSERT_GOOD(graph);
    EXPECT_EQ(graph->log("main")->size(), 4U);
    EXPECT_EQ(graph->log("dev")->size(), 4U);
    EXPECT_EQ(graph->read("dev")->version().value, 8U);
    EXPECT_EQ(count_of(*graph, "i6"), 6);
    EXPECT_EQ(findings_of(graph->verify()), "");
    if (read_only) continue;
    LoadOptions options;
    options.fence = Fence{1, 5};
    EXPECT_EQ(code_of(graph->load(rows_of(item("b", 2)), options)), ErrorCode::stale_fence);
  }
}

/// Branches, mutations, folds and a cleanup (tests/compat/v1/branches/make.py).
class BranchesCompat : public Corpus {
 protected:
  BranchesCompat() : Corpus("branches", "branches.braid", 1'797'552'000'000) {}  // 2026-12-18

  using Corpus::expect_everything;
  void expect_everything(engine::GraphCore& core) override {
    const auto branches = handle_of(core).branches();
    ASSERT_GOOD(branches);
    EXPECT_EQ(branches->size(), expected_.size());
    for (const auto& [branch, fact] : expected_.items()) {
      const std::string text = export_of(core, branch);
      EXPECT_EQ(Json(std::count(text.begin(), text.end(), '\n')), fact["lines"]) << branch;
      EXPECT_EQ(Json(base::hex_of(base::sha256(text))), fact["sha256"]) << branch;
    }
    EXPECT_EQ(findings_of(handle_of(core).verify()), "");
  }
};

TEST_F(BranchesCompat, AreReadWithTheirStateAndWithout) {
  expect_everything();
  lose_state();
  expect_everything();
}

TEST_F(BranchesCompat, AreContinuedAndAnsweredByTheirKeys) {
  const auto core = open(false);
  ASSERT_NE(core, nullptr);
  BranchOptions options;
  options.actor = "compat";
  options.key = "make-dev";
  const auto made = handle_of(*core).create_branch("dev", options);
  ASSERT_GOOD(made);
  EXPECT_TRUE(made->replayed);
  options.key = "end-dev";
  const auto gone = handle_of(*core).delete_branch("dev", options);
  ASSERT_GOOD(gone);
  EXPECT_TRUE(gone->replayed);
  EXPECT_GT(gone->version, made->version);
  expect_everything(*core);

  LoadOptions on_fix;
  on_fix.branch = "fix";
  const std::string row = R"({"type":"Item","data":{"name":"new","count":1,"tag":"t1"}})";
  EXPECT_GOOD(handle_of(*core).load(rows_of(row), on_fix));
  const std::string taken = R"({"type":"Item","data":{"name":"newer","count":1,"tag":"t10"}})";
  EXPECT_EQ(code_of(handle_of(*core).load(rows_of(taken), on_fix)),
            ErrorCode::constraint_violation);
  EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
