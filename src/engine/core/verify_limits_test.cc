// SPDX-License-Identifier: Apache-2.0
// Verify stays within its memory, and shares its work among branches without missing a fault.
#include <random>
#include <set>

#include "braid/caller.h"
#include "storage/index/packed_adjacency.h"
#include "support/graph_fixture.h"
#include "txn/commit/committed_rows.h"
#include "txn/maintenance/verify/verify.h"
#include "txn/maintenance/verify/verify_heads.h"

namespace braid::engine {
namespace {

using graph_test::code_of;
using graph_test::findings_of;
using graph_test::item;
using graph_test::link;
using graph_test::rows_of;

class VerifyLimits : public testing::Test {
 protected:
  static constexpr int kItems = 1'100;
  static constexpr std::uint64_t kSmallBytes = 128 << 10;

  std::shared_ptr<verify::Scratch> scratch_of(std::uint64_t bytes) {
    return std::make_shared<verify::Scratch>(
        std::make_shared<base::Budget>(machine_.clock, base::Budget::Limits{bytes}));
  }
  void load(const std::string& rows, const std::string& branch = "main") {
    LoadOptions options;
    options.mode = LoadMode::kMerge;
    options.branch = branch;
    ASSERT_GOOD(handle_of(*core_).load(rows_of(rows), options));
  }
  void load_items() {
    std::string rows;
    for (int i = 0; i < kItems; ++i)
      rows += item(std::to_string(i), i) + link("0", std::to_string(i));
    load(rows);
  }
  std::uint64_t steps_of_verify() {
    const auto scratch = scratch_of(UINT64_MAX);
    const auto root = *core_->root();
    EXPECT_EQ(findings_of(
                  verify::verify_graph({core_->log(), *root, core_->fragments(), {}, scratch}, {})),
              "");
    return scratch->steps();
  }
  Result<VerifyReport> verify_as(Caller caller) {
    return handle_of(*core_).as(std::make_shared<const Caller>(std::move(caller)))->verify();
  }
  Result<VerifyReport> verify_in_little_memory() {
    return verify_as({.memory = std::make_shared<MemoryPool>(kSmallBytes)});
  }

  graph_test::SimMachine machine_;
  std::shared_ptr<GraphCore> core_ = *GraphCore::init(
      machine_.env, "/g",
      "node Item { slug: String @key count: I64 @unique }\nedge Link: Item -> Item", {},
      graph_test::manual_options());
};

TEST_F(VerifyLimits, MapThatSpillsThenAnswersAsAStandardMap) {
  const auto scratch = scratch_of(kSmallBytes);
  verify::ScratchMap map(scratch);
  std::map<std::string, std::string> model;
  for (std::size_t i = 0; i < 5'000; ++i) {
    const std::string key =
        std::to_string(i * i % 3'001) + std::string(i % 50 == 0 ? 3'000 : 90, 'x');
    map.put(key, model[key] = std::to_string(i));
    const std::string target = std::to_string(i * 37 % 3'001);
    const auto expected = model.lower_bound(target);
    const auto& found = map.seek(target);
    ASSERT_EQ(found.valid() ? found.value() : "",
              expected != model.end() ? expected->second : std::string());
  }

  verify::ScratchMap::Cursor at(map, {});
  for (const auto& [key, value] : model) {
    ASSERT_TRUE(at.valid() && at.key() == key && at.value() == value);
    at.next();
  }
  EXPECT_FALSE(at.valid());
  EXPECT_GOOD(scratch->status());
}

TEST_F(VerifyLimits, GraphLargerThanTheCallersMemoryThenVerified) {
  load_items();

  const auto report = verify_in_little_memory();

  ASSERT_EQ(findings_of(report), "");
  EXPECT_EQ(report->rows, 2U * kItems);
}

TEST_F(VerifyLimits, StateAndImageLackWhatAnArchivedCommitMakesThenFound) {
  const state::StateWrite entry{state::commit_key({}), "1"};
  const auto root = *core_->root();
  std::vector<std::string> keys;
  verify::VerifiedState state({}, *root,
                              [&](const Error& found) { keys.push_back(*found.detail("key")); });

  state.require({entry});
  state.compare();

  EXPECT_EQ(keys, std::vector{base::hex(entry.key)});
}

TEST_F(VerifyLimits, NoTemporarySpaceThenAnErrorAndNoFinding) {
  load_items();
  for (const std::uint64_t bytes : {0U, 10'000U, 30'000U}) {
    const std::uint64_t before = env::spill_space().bytes_max.exchange(bytes);
    EXPECT_EQ(code_of(verify_in_little_memory()), ErrorCode::resource_limit);
    env::spill_space().bytes_max = before;
  }
}

TEST_F(VerifyLimits, CancelledMeanwhileThenAnErrorAndNoFinding) {
  load_items();
  const Cancellation cancellation;
  machine_.files.set_hook([&](env::FileOperation, std::string_view path) {
    if (path.ends_with(".arrow")) cancellation.cancel();
  });

  EXPECT_EQ(code_of(verify_as({.cancellation = cancellation})), ErrorCode::cancelled);
  machine_.files.set_hook(nullptr);
}

TEST_F(VerifyLimits, BranchesThenEachCostsWhatItChanged) {
  constexpr int kBranches = 10;
  load_items();
  const std::uint64_t steps_max = steps_of_verify() + (std::uint64_t{kBranches} * kItems);
  for (int i = 0; i < kBranches; ++i) {
    const std::string name = fmt::format("b{}", i);
    load(item("new", kItems + i));
    ASSERT_GOOD(handle_of(*core_).create_branch(name, {}));
    load(item("2", -1) + link("2", "3"), name);
  }
  EXPECT_LT(steps_of_verify(), steps_max);

  ASSERT_GOOD(handle_of(*core_).optimize({}));
  EXPECT_LT(steps_of_verify(), steps_max);

  CleanupOptions options;
  options.keep_commits = 1;
  ASSERT_GOOD(handle_of(*core_).cleanup(options));
  EXPECT_LT(steps_of_verify(), steps_max);
}

TEST_F(VerifyLimits, IntactAdjacencyOfOtherEdgesThenDoesNotMatch) {
  load(item("a", 1) + item("b", 2));
  std::string forward;
  std::string backward;
  for (int i = 0; i < 300; ++i) {
    forward += link("a", "b");
    backward += link("b", "a");
  }
  load(forward);
  load(backward);
  const auto root = *core_->root();
  const auto open = [&](std::size_t file) {
    return *commit::open_pinned(*root->layers->all().at(file).pin,
                                root->catalogs->at(manifest::kFirstCatalog)->schema(),
                                core_->fragments());
  };

  const auto file = *index::PackedAdjacency::build(*open(0), {});

  EXPECT_TRUE(*index::PackedAdjacency(open(0), {}, file).matches_rows());
  EXPECT_FALSE(*index::PackedAdjacency(open(1), {}, file).matches_rows());
}

/// Random writes and forks that ignore the constraints, with a full copy of each branch.
class UncheckedHistory {
 public:
  UncheckedHistory(const manifest::Root& root, verify::RowVersions& rows, unsigned seed)
      : heads_(commit::heads_of(root)), rows_(rows), random_(seed) {
    branches_.push_back({*root.branch(manifest::kMainBranch), {}});
    for (Position at{2}; at.value < 30; at = at.next()) {
      Model& model = branches_[random_() % branches_.size()];
      if (random_() % 4 != 0) {
        write(model, at);
        continue;
      }
      Model fork = model;
      fork.branch.forks = verify::lineage_of(model.branch, {at.value - 1});
      fork.branch.incarnation = {at.value};
      fork.branch.name = std::to_string(at.value);
      if (random_() % 4 != 0) heads_.branches.put(fork.branch);  // else it is deleted
      branches_.push_back(std::move(fork));
    }
  }

  const commit::Heads& heads() const { return heads_; }
  /// The missing nodes, "twice" for a duplicate value, and the number of row versions.
  std::set<std::string> expected() const {
    std::set<std::string> facts;
    std::set<Position> stamps;
    for (const Model& model : branches_) {
      if (heads_.branches.find(model.branch.name) == nullptr) continue;
      std::set<std::int64_t> counts;
      for (const auto& [id, stamped] : model.rows) {
        const auto& [stamp, row] = stamped;
        stamps.insert(stamp);
        for (const std::string& end : {row.src, row.dst}) {
          if (!end.empty() && !model.rows.contains(end)) facts.insert(end);
        }
        if (row.src.empty() && !counts.insert(*row.values[1].as<std::int64_t>()).second)
          facts.insert("twice");
      }
    }
    facts.insert(std::to_string(stamps.size()));
    return facts;
  }

 private:
  struct Model {
    manifest::Branch branch;
    std::map<std::string, std::pair<Position, table::RowImage>> rows;
  };

  void write(Model& model, Position at) {
    const auto node = [this] { return fmt::format("n{}", random_() % 3); };
    const bool is_edge = random_() % 5 == 0;
    const auto schema = heads_.catalogs->at(manifest::kFirstCatalog)->schema();
    const schema::RecordType* type = &schema->node_types()[0];
    table::RowImage row{node(), {}, {}, {std::string(), static_cast<std::int64_t>(random_() % 6)}};
    if (is_edge) {
      type = &schema->edge_types()[0];
      row = {"e" + node(), node(), node(), {}};
    }
    verify::RowVersion version{
        model.branch.incarnation, at, {}, rows_.number_of({nullptr, {schema, type}, is_edge})};
    model.rows.erase(row.id);
    if (random_() % 5 != 0) {
      version.stamp = at;
      rows_.copy(row, version);
      model.rows[row.id] = {at, row};
    }
    rows_.put(verify::RowVersions::key_of(type->id, row.id), version);
  }

  commit::Heads heads_;
  verify::RowVersions& rows_;
  std::mt19937 random_;
  std::vector<Model> branches_;
};

TEST_F(VerifyLimits, HeadsCheckedTogetherThenTheFaultsOfEachAreFound) {
  const auto scratch = scratch_of(UINT64_MAX);
  for (unsigned seed = 0; seed < 300; ++seed) {
    verify::RowVersions rows(core_->fragments(), scratch);
    const UncheckedHistory history(**core_->root(), rows, seed);
    std::set<std::string> facts;

    const auto totals =
        verify::verify_heads(history.heads(), rows, 0, scratch, [&](const Error& found) {
          facts.insert(found.detail("holder") != nullptr ? "twice" : *found.detail("value"));
        });

    ASSERT_GOOD(totals);
    facts.insert(std::to_string(totals->rows));
    ASSERT_EQ(facts, history.expected()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace braid::engine
