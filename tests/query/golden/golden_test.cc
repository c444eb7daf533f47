// SPDX-License-Identifier: Apache-2.0
// Runs every script of this folder in every mode (README.md).
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include <gtest/gtest.h>

#include "base/env/env.h"
#include "base/value/value_text.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "formats/json/json.h"
#include "query/golden/script.h"
#include "support/handle_of.h"

namespace braid::golden {
namespace {

namespace fs = std::filesystem;

enum class Mode { memory, disk, reopened, tiny, plain, flushed };
constexpr Mode kModes[] = {Mode::memory, Mode::disk,  Mode::reopened,
                           Mode::tiny,   Mode::plain, Mode::flushed};

std::string name_of(Mode mode) {
  switch (mode) {
    case Mode::memory: return "memory";
    case Mode::disk: return "disk";
    case Mode::reopened: return "reopened";
    case Mode::tiny: return "tiny";
    case Mode::plain: return "plain";
    case Mode::flushed: return "flushed";
  }
  return {};
}

engine::CoreOptions options_of(Mode mode) {
  engine::CoreOptions options;
  if (mode == Mode::tiny) {
    options.query.batch_rows = 2;
    options.inline_budget.rows_max = 0;
    options.load.piece_rows = 3;
  }
  if (mode == Mode::plain) {
    options.query.switches = {false, false, false, false};
  }
  if (mode == Mode::flushed) options.query.rows_per_lookup = 1e9;
  return options;
}

std::string cell_text(const Value& value) {
  const auto* text = value.as<std::string>();
  const bool is_plain = text != nullptr && !text->empty() && *text != "null" &&
                        std::all_of(text->begin(), text->end(),
                                    [](unsigned char c) {
                                      return std::isalnum(c) != 0 || c == '-' || c == '_' ||
                                             c == ' ' || c == ':' || c == '.' || c >= 0x80;
                                    }) &&
                        text->front() != ' ' && text->back() != ' ' &&
                        std::isdigit(static_cast<unsigned char>(text->front())) == 0;
  if (is_plain) return *text;
  std::string out;
  columnar::append_json(out, value);
  return out;
}

class Player {
 public:
  Player(Mode mode, fs::path folder) : mode_(mode), folder_(std::move(folder)) {}

  void play(const std::vector<Statement>& script) {
    for (const Statement& statement : script) {
      SCOPED_TRACE("line " + std::to_string(statement.line) + ", " + name_of(mode_));
      play(statement);
      if (testing::Test::HasFatalFailure()) return;
      if (mode_ == Mode::reopened) {
        ASSERT_NO_FATAL_FAILURE(reopen());
      }
    }
    check_way_taken(script);
  }
  /// What its queries did.
  runtime::Counters counted() const {
    return core_ == nullptr ? runtime::Counters() : core_->queried();
  }

 private:
  void play(const Statement& statement) {
    if (statement.verb == "schema") return begin(statement);
    ASSERT_NE(core_, nullptr) << "a script begins with its schema";
    if (statement.verb == "query") return query(statement);
    const Result<Receipt> receipt =
        statement.verb == "cypher" ? cypher(statement) : change(statement);
    if (!matches_error(receipt, statement)) return;
    if (!receipt) return;
    for (const auto& [name, number] : statement.affects) {
      EXPECT_EQ(number_of(*receipt, name), number) << name;
    }
    if (mode_ == Mode::flushed && receipt->commit) {
      ASSERT_TRUE(handle_of(*core_).optimize().ok());
    }
  }

  Result<Receipt> cypher(const Statement& statement) {
    BRAID_ASSIGN(const Parameters parameters, json::parse_parameters(statement.parameters));
    MutateOptions options;
    options.language = Language::kCypher;
    if (!statement.words.empty()) options.branch = statement.words[0];
    BRAID_ASSIGN(const StatementResult result,
                 handle_of(*core_).execute(statement.text, parameters, options));
    expect_rows(result.returned, statement);
    return result.receipt;
  }

  /// Whether it did as it should; what is wrong has been said.
  template <class T>
  static bool matches_error(const Result<T>& result, const Statement& statement) {
    if (result) {
      EXPECT_EQ(statement.error, "") << "it succeeded";
      return statement.error.empty();
    }
    std::string found(braid::name_of(result.error().code()));
    for (const char* detail : {"code", "reason", "constraint"}) {
      if (const std::string* value = result.error().detail(detail)) {
        found += " " + *value;
        break;
      }
    }
    EXPECT_EQ(found, statement.error) << to_string(result.error());
    return found == statement.error;
  }

  void begin(const Statement& statement) {
    schema_ = statement.text;
    fs::remove_all(folder_);
    auto core = mode_ == Mode::memory
                    ? engine::GraphCore::in_memory(env::real_env(), schema_, options_of(mode_))
                    : engine::GraphCore::init(env::real_env(), folder_.string(), schema_, {},
                                              options_of(mode_));
    if (!matches_error(core, statement) || !core) return;
    core_ = *core;
  }

  void reopen() {
    const runtime::Counters counted = core_->queried();
    ASSERT_TRUE(core_->close().ok());
    core_ = nullptr;
    auto core = engine::GraphCore::open(env::real_env(), folder_.string(), options_of(mode_));
    ASSERT_TRUE(core.ok()) << to_string(core.error());
    core_ = *core;
    core_->count(counted);
    ++opened_;
  }

  Result<Receipt> change(const Statement& statement) {
    const auto word = [&](std::size_t i, const char* otherwise) {
      return i < statement.words.size() ? statement.words[i] : std::string(otherwise);
    };
    if (statement.verb == "optimize") {
      BRAID_TRY(handle_of(*core_).optimize({.compact_all = true}));
      return Receipt{};
    }
    if (statement.verb == "branch") {
      BranchOptions options;
      options.from = word(2, "main");
      BRAID_TRY(handle_of(*core_).create_branch(word(0, ""), options));
      return Receipt{};
    }
    if (statement.verb == "merge") {
      BRAID_ASSIGN(const auto merged, handle_of(*core_).merge(word(0, "")));
      return merged.receipt.value_or(Receipt{});
    }
    if (statement.verb == "drop") {
      BRAID_TRY(handle_of(*core_).delete_branch(word(1, ""), {}));
      return Receipt{};
    }
    if (statement.verb == "load") {
      LoadOptions options;
      options.branch = word(0, "main");
      const std::string mode = word(1, "append");
      if (mode == "merge") options.mode = LoadMode::kMerge;
      if (mode == "overwrite") options.mode = LoadMode::kOverwrite;
      std::vector<LoadSource> sources;
      sources.push_back(LoadSource::from_text("script", statement.text));
      return handle_of(*core_).load(std::move(sources), options);
    }
    BRAID_ASSIGN(const Parameters parameters, json::parse_parameters(statement.parameters));
    MutateOptions options;
    options.branch = word(0, "main");
    options.all = word(1, "") == "all";
    const bool is_whole = statement.text.starts_with("query");
    return handle_of(*core_).mutate(
        is_whole ? statement.text : "query m() {" + statement.text + "}", parameters, options);
  }

  void query(const Statement& statement) {
    const std::string branch = statement.words.empty() ? "main" : statement.words[0];
    const auto snapshot = core_->snapshot(branch);
    ASSERT_TRUE(snapshot.ok()) << to_string(snapshot.error());
    const auto parameters = json::parse_parameters(statement.parameters);
    ASSERT_TRUE(parameters.ok()) << to_string(parameters.error());
    const bool is_whole = statement.text.starts_with("query");
    const std::string text = is_whole ? statement.text : "query q() {" + statement.text + "}";
    const auto result = engine::query_snapshot(**snapshot, text, *parameters, QueryOptions{});
    if (matches_error(result, statement) && result) expect_rows(*result, statement);
  }

  static void expect_rows(const QueryResult& result, const Statement& statement) {
    std::vector<std::string> rows;
    for (const auto& row : result.rows) {
      std::string line;
      for (const Value& value : row) line += (line.empty() ? "" : " | ") + cell_text(value);
      rows.push_back(std::move(line));
    }
    std::vector<std::string> expected = statement.rows;
    if (statement.in_any_order) {
      std::sort(rows.begin(), rows.end());
      std::sort(expected.begin(), expected.end());
    }
    EXPECT_EQ(rows, expected);
  }

  static std::uint64_t number_of(const Receipt& receipt, const std::string& name) {
    if (name == "nodes_inserted") return receipt.nodes_inserted;
    if (name == "nodes_updated") return receipt.nodes_updated;
    if (name == "nodes_deleted") return receipt.nodes_deleted;
    if (name == "edges_inserted") return receipt.edges_inserted;
    if (name == "edges_updated") return receipt.edges_updated;
    if (name == "edges_deleted") return receipt.edges_deleted;
    if (name == "commits") return receipt.commit ? 1 : 0;
    ADD_FAILURE() << "a receipt has no " << name;
    return 0;
  }

  void check_way_taken(const std::vector<Statement>& script) const {
    if (core_ == nullptr) return;
    if (mode_ == Mode::memory) {
      EXPECT_FALSE(fs::exists(folder_));
    } else {
      EXPECT_TRUE(fs::exists(folder_ / "log"));
    }
    if (mode_ == Mode::reopened) {
      EXPECT_EQ(opened_, script.size());
    }
    if (mode_ == Mode::tiny || mode_ == Mode::flushed) {
      EXPECT_FALSE(fs::is_empty(folder_ / "objects"));
    }
    // MERGE looks keys up in every mode.
    if (mode_ == Mode::plain && std::ranges::count(script, "cypher", &Statement::verb) == 0) {
      EXPECT_EQ(counted().keys_looked_up, 0U);
    }
  }

  const Mode mode_;
  const fs::path folder_;
  std::string schema_;
  std::shared_ptr<engine::GraphCore> core_;
  std::size_t opened_ = 0;
};

fs::path scripts() {
  const char* const root = std::getenv("BRAID_SOURCE_DIR");
  return fs::path(root == nullptr ? "." : root) / "tests/query/golden";
}

class Golden : public testing::TestWithParam<fs::path> {};

TEST_P(Golden, AnswersTheSameInEveryMode) {
  std::ifstream file(GetParam());
  std::stringstream text;
  text << file.rdbuf();
  auto script = read_script(text.str());
  ASSERT_TRUE(script.ok()) << to_string(script.error());
  const fs::path folder =
      fs::temp_directory_path() / ("braid-golden-" + GetParam().stem().string());
  std::map<Mode, runtime::Counters> counted;
  for (const Mode mode : kModes) {
    Player player(mode, folder);
    player.play(*script);
    counted[mode] = player.counted();
    if (HasFailure()) break;
  }
  if (!HasFailure()) {
    EXPECT_GT(counted[Mode::tiny].batches, counted[Mode::memory].batches);
  }
  if (!HasFailure() && script->front().words == std::vector<std::string>{"or", "none"}) {
    SCOPED_TRACE("schemaless");
    script->front().text = "schemaless";
    for (const Mode mode : kModes) Player(mode, folder).play(*script);
  }
  fs::remove_all(folder);
}

std::vector<fs::path> all_scripts() {
  std::vector<fs::path> found;
  for (const auto& entry : fs::recursive_directory_iterator(scripts())) {
    if (entry.path().extension() == ".test") found.push_back(entry.path());
  }
  std::sort(found.begin(), found.end());
  return found;
}

INSTANTIATE_TEST_SUITE_P(Scripts, Golden, testing::ValuesIn(all_scripts()), [](const auto& param) {
  std::string name = param.param.stem().string();
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
});

}  // namespace
}  // namespace braid::golden
