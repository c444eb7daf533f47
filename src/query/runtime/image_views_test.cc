// SPDX-License-Identifier: Apache-2.0
// Views that are carried from image to image: against a model, and by the work that they take.
#include <random>

#include <gtest/gtest.h>

#include "query/runtime/views.h"
#include "storage/table/row_filter.h"
#include "support/pinned_world.h"
#include "support/sim_time.h"

namespace braid::exec {
namespace {

using table::kKnows;
using table::kMain;
using table::kPerson;
using table::RowNumber;

class CountingWorld final : public table::PinnedWorld {
 public:
  using Encoded = std::shared_ptr<const std::string>;
  Result<Encoded> changes_at(Position position) const override {
    ++rows_decoded;
    return PinnedWorld::changes_at(position);
  }
  Result<Encoded> find_changes(Position position) const override {
    ++records_read;
    const auto found = PinnedWorld::changes_at(position);
    return found ? *found : nullptr;
  }
  Position durable_up_to() const override { return std::min(last(), durable_max); }

  Position durable_max = table::kNoLimit;
  mutable std::size_t rows_decoded = 0;
  mutable std::size_t records_read = 0;
};

int age_in(const table::FragmentRows& rows, RowNumber row) {
  const table::RowBlock& block = rows.block_of(row);
  return *block.source->read({block.batch, row - block.first})->row.values[table::kAgeAt].as<int>();
}

/// Hides the persons of age 0.
class AgeFilter final : public table::RowFilter {
 public:
  std::string scope(TableId /*table*/, const std::vector<std::string>* /*labels*/) const override {
    return "age";
  }
  bool has_rules(TableId table) const override { return table == kPerson; }
  Result<std::vector<bool>> test(const table::Image& /*image*/, TableId table,
                                 std::span<const Row> rows) const override {
    std::vector<bool> out;
    for (const Row& row : rows)
      out.push_back(table != kPerson || *row.image->values[table::kAgeAt].as<int>() != 0);
    rows_tested += rows.size();
    return out;
  }
  Result<table::RowBits> test_fragments(const table::Image& /*image*/, TableId table,
                                        const std::shared_ptr<const table::FragmentRows>& rows,
                                        const table::MayGoOn& /*may_go_on*/) const override {
    table::RowBits out(rows->end());
    for (RowNumber row = 0; table == kPerson && row < rows->end(); ++row) {
      if (rows->is_live(row) && age_in(*rows, row) == 0) out.clear(row);
    }
    rows_tested += rows->end();
    return out;
  }

  mutable std::size_t rows_tested = 0;
};

class CarriedViews : public testing::TestWithParam<unsigned> {
 protected:
  using Edges = std::map<std::string, std::pair<std::string, std::string>>;
  struct Branch {
    std::vector<table::LineageStep> lineage;
    std::map<std::string, int> ages = {};
    Edges edges = {};
  };

  void fill(int persons, int edges) {
    for (int i = 0; i < persons; ++i) set_age(main_, "p" + std::to_string(i), i % 5);
    for (int i = 0; i < edges; ++i) link(main_, "e" + std::to_string(i));
  }
  void flush(Branch& branch) {
    for (const TableId table : {kPerson, kKnows}) world_.fold(now(branch).lineage, {}, table);
  }
  Branch& now(Branch& branch) {
    branch.lineage.front().up_to = world_.last();
    return branch;
  }
  Branch fork(Branch parent) {
    parent.lineage.insert(parent.lineage.begin(), {BranchIncarnation{++branches_}, world_.skip()});
    return parent;
  }
  template <class Map>
  std::string any_of(const Map& rows) {
    return std::next(rows.begin(), static_cast<std::ptrdiff_t>(random_() % rows.size()))->first;
  }
  void set_age(Branch& branch, const std::string& id, int age) {
    world_.set_age(id, branch.ages[id] = age, branch.lineage.front().branch);
  }
  void write_edge(Branch& branch, const std::string& id, table::ChangeKind kind,
                  Position previous) {
    const auto& [source, target] = branch.edges.at(id);
    world_.commit_row(kKnows, {kind, previous, {id, source, target, {Value()}}},
                      branch.lineage.front().branch);
  }
  /// Moves the edge if it exists, as a merge can.
  void link(Branch& branch, const std::string& id) {
    branch.edges[id] = {any_of(branch.ages), any_of(branch.ages)};
    write_edge(branch, id, table::ChangeKind::insert, {});
  }
  void unlink(Branch& branch, const std::string& id) {
    write_edge(branch, id, table::ChangeKind::remove, world_.last());
    branch.edges.erase(id);
  }
  void remove(Branch& branch, const std::string& id, bool is_bulk) {
    for (const auto& [edge, ends] : Edges(branch.edges)) {
      if (ends.first == id || ends.second == id) unlink(branch, edge);
    }
    branch.ages.erase(id);
    if (is_bulk) {
      world_.pin_replacing({{id, std::nullopt}}, image_of(now(branch)));
    } else {
      world_.remove(id, branch.lineage.front().branch);
    }
  }
  void change(Branch& branch) {
    const std::string id = "p" + std::to_string(random_() % 100);
    const auto age = static_cast<int>(random_() % 5);
    const auto choice = random_() % 32;
    if (choice < 8) {
      for (int i = 0; i < (choice == 0 ? 40 : 1); ++i) set_age(branch, id, age);
    } else if (choice < 22) {
      link(branch, "e" + std::to_string(random_() % 400));
    } else if (choice < 26) {
      unlink(branch, any_of(branch.edges));
    } else if (choice < 29) {
      remove(branch, any_of(branch.ages), choice == 28);
    } else if (choice < 30) {
      world_.pin_replacing({{id, branch.ages[id] = age}}, image_of(now(branch)));
    } else {
      world_.fold(now(branch).lineage, {}, choice == 30 ? kPerson : kKnows);
    }
  }

  table::Image image_of(const Branch& branch, bool is_restricted = false) {
    return world_.pinned_image(branch.lineage).restricted(is_restricted ? filter_ : nullptr);
  }
  index::Topology::Pointer topology_of(const Branch& branch, bool is_restricted = false) {
    world_.rows_decoded = world_.records_read = filter_->rows_tested = 0;
    return *ImageViews(views_).topology(image_of(branch, is_restricted), knows_, table::go_on);
  }

  static Edges edges_in(const index::Topology& topology, state::Direction direction) {
    const table::NumberedRows& nodes = *topology.tables().sources;
    Edges out;
    std::vector<RowNumber> all;
    std::vector<RowNumber> some;
    for (RowNumber node = 0; node < nodes.end(); ++node) {
      const auto range = *topology.read(direction, node, table::kNoRow, all);
      EXPECT_TRUE(std::ranges::is_sorted(range.nodes));
      EXPECT_TRUE(topology.visible() != nullptr ||
                  *topology.degree(direction, node) == range.nodes.size());
      for (std::size_t i = 0; i < range.nodes.size(); ++i) {
        const auto between =
            std::ssize(topology.read(direction, node, range.nodes[i], some)->edges);
        EXPECT_EQ(between, std::ranges::count(range.nodes, range.nodes[i]));
        EXPECT_TRUE(between == 1 || topology.may_have_parallel());
        EXPECT_TRUE(node != range.nodes[i] || topology.may_have_loop(node));
        EXPECT_TRUE(nodes.is_live(node) && nodes.is_live(range.nodes[i]) &&
                    topology.tables().edges->is_live(range.edges[i]));
        Edges::mapped_type ends(nodes.id(node), nodes.id(range.nodes[i]));
        if (direction == state::Direction::kIn) std::swap(ends.first, ends.second);
        EXPECT_TRUE(out.emplace(topology.tables().edges->id(range.edges[i]), ends).second);
      }
    }
    return out;
  }

  void expect_model(Branch model, bool is_restricted) {
    std::erase_if(model.ages, [&](const auto& row) { return is_restricted && row.second == 0; });
    std::erase_if(model.edges, [&](const auto& edge) {
      return !model.ages.contains(edge.second.first) || !model.ages.contains(edge.second.second);
    });
    const table::Image image = image_of(model, is_restricted);
    ImageViews views(views_);
    const auto nodes = *views.rows(image, kPerson, table::go_on);
    const auto uncached = *table::NumberedRows::of(image, kPerson, nodes->base());
    std::map<std::string, int> ages;
    for (RowNumber row = 0; row < nodes->end(); ++row) {
      if (!nodes->is_live(row)) continue;
      const table::RowImage* const delta = nodes->delta(row);
      ages.emplace(nodes->id(row), delta != nullptr ? *delta->values[table::kAgeAt].as<int>()
                                                    : age_in(*nodes->base(), row));
      EXPECT_EQ(nodes->find(nodes->id(row)), row);
      EXPECT_EQ(uncached->find(nodes->id(row)), row);
    }
    EXPECT_EQ(ages, model.ages);
    EXPECT_EQ(nodes->count(), model.ages.size());
    const auto topology = *views.topology(image, knows_, table::go_on);
    EXPECT_EQ(views.cached_rows(kKnows)->count(), model.edges.size());
    EXPECT_EQ(edges_in(*topology, state::Direction::kOut), model.edges);
    EXPECT_EQ(edges_in(*topology, state::Direction::kIn), model.edges);
  }

  std::mt19937 random_{1};  // NOLINT(bugprone-random-generator-seed): the tests are repeatable
  CountingWorld world_;
  const schema::EdgeType& knows_ = *world_.schema().edge_type(kKnows);
  const std::shared_ptr<AgeFilter> filter_ = std::make_shared<AgeFilter>();
  env::ManualClock clock_;
  env::ManualWorkers workers_{clock_};
  Views views_{&workers_};
  Branch main_{{{kMain, {}}}};
  std::uint64_t branches_ = 1;
};

// T20 I5
TEST_P(CarriedViews, EqualTheModelOnBranchesAtPastCommitsAndUnderRowRules) {
  random_.seed(GetParam() +
               10 * static_cast<unsigned>(GTEST_FLAG_GET(shuffle)
                                              ? testing::UnitTest::GetInstance()->random_seed()
                                              : 0));
  fill(80, 200);
  if (GetParam() != 0) flush(main_);
  std::vector<Branch> heads{now(main_)};
  std::vector<Branch> commits = heads;
  for (int step = 0; step < 90 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    if (step % 20 == 19) heads.push_back(fork(commits[random_() % commits.size()]));
    Branch& head = heads[random_() % heads.size()];
    change(head);
    commits.push_back(now(head));
    if (random_() % 2 == 0) continue;
    expect_model(random_() % 4 == 0 ? commits[random_() % commits.size()] : head,
                 random_() % 2 == 0);
  }
}
INSTANTIATE_TEST_SUITE_P(Seeds, CarriedViews, testing::Values(0U, 1U, 2U));

TEST_F(CarriedViews, AfterACommitOnlyItsRowIsDecodedAndTested) {
  fill(50, 100);
  const auto before = topology_of(now(main_), true);
  link(main_, "new");
  const auto after = topology_of(now(main_), true);
  EXPECT_EQ(world_.rows_decoded, 1U);
  EXPECT_LE(world_.records_read, 2U);
  EXPECT_EQ(filter_->rows_tested, 1U);
  EXPECT_EQ(after->tables().sources, before->tables().sources);
  EXPECT_EQ(after->edits(state::Direction::kOut)
                .differences(before->edits(state::Direction::kOut))
                .size(),
            1U);
  EXPECT_TRUE(topology_of(main_)->has_lists());
}

TEST_F(CarriedViews, BranchesShareTheRowsOfTheirParent) {
  fill(50, 100);
  now(main_);
  for (int i = 0; i < 10; ++i) {
    Branch branch = fork(main_);
    link(branch, "new");
    topology_of(now(branch));
    EXPECT_EQ(world_.rows_decoded, i == 0 ? 151U : 1U);
  }
  topology_of(now(main_));
  EXPECT_EQ(world_.rows_decoded, 0U);
}

TEST_F(CarriedViews, RowsThatABranchReplacesAreCountedUntilItIsForgotten) {
  const auto id_of = [](int i) { return std::to_string(i) + std::string(1000, 'p'); };
  for (int i = 0; i < 100; ++i) set_age(main_, id_of(i), 1);
  topology_of(now(main_));
  const env::CachePool& pool = env::CachePool::of_process();
  const std::uint64_t before = pool.bytes();
  Branch branch = fork(main_);
  for (int version = 1; version <= 3; ++version) {
    for (int i = 0; i < 100; ++i) set_age(branch, id_of(i), version);
    topology_of(now(branch));
    EXPECT_GT(pool.bytes(), before + (static_cast<std::uint64_t>(version) * 100 * 1000));
  }
  views_.forget(branch.lineage.front().branch);
  EXPECT_LT(pool.bytes(), before + 20'000);
}

TEST_F(CarriedViews, TheListThatABranchBuildsForANodeIsCounted) {
  fill(1, 1000);
  flush(main_);
  Branch branch = fork(now(main_));
  link(branch, "new");
  const auto topology = topology_of(now(branch));
  const std::uint64_t before = env::CachePool::of_process().bytes();
  std::vector<RowNumber> buffer;
  EXPECT_EQ(topology->read(state::Direction::kOut, 0, table::kNoRow, buffer)->edges.size(), 1001U);
  EXPECT_GE(env::CachePool::of_process().bytes(), before + (2 * sizeof(RowNumber) * 1001));
}

TEST_F(CarriedViews, ASmallLoadOrFlushKeepsTheAdjacencyArrays) {
  fill(200, 400);
  flush(main_);
  const auto arrays = topology_of(now(main_))->base();
  for (int i = 0; i < 5; ++i) {
    Branch branch = fork(main_);
    world_.pin_ages({{"a", branch.ages["a"] = 1}}, branch.lineage.front().branch);
    EXPECT_EQ(topology_of(now(branch))->base(), arrays);
    link(branch, "added");
    unlink(branch, "e7");
    set_age(branch, any_of(main_.ages), 9);
    flush(branch);
    EXPECT_EQ(topology_of(now(branch))->base(), arrays);
    expect_model(branch, false);
  }
}

TEST_F(CarriedViews, RecordsThatAreNotDurableAreNotCached) {
  fill(5, 5);
  topology_of(now(main_));
  world_.durable_max = world_.last();
  link(main_, "pending");
  topology_of(now(main_));
  topology_of(main_);
  EXPECT_EQ(world_.rows_decoded, 1U);
}

TEST_F(CarriedViews, LookupsOfSeveralCommitsAddUp) {
  fill(5, 5);
  const auto commit_and_ask = [this] {
    link(main_, "moved");
    return ImageViews(views_).are_many({kKnows, 1, 3}, image_of(now(main_)), filter_);
  };
  for (int i = 0; i < 3; ++i) EXPECT_FALSE(commit_and_ask());
  workers_.run_until_idle();
  EXPECT_TRUE(commit_and_ask());
}

}  // namespace
}  // namespace braid::exec
