// SPDX-License-Identifier: Apache-2.0
// Random histories and lookups against maps of rows. BRAID_INDEX_SEEDS sets the number of seeds.
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/value/document.h"
#include "braid/schemaless.h"
#include "lookup_fixture.h"

namespace braid::graph_test {
namespace {

enum class Flavour { string_key, integer_key, schemaless };

// The type, then the value. The numbers of the model are exact as doubles.
using Rank = std::tuple<int, double, std::string>;
constexpr int kNullType = 3;

Rank rank_of(const Value& value) {
  if (const auto* text = value.as<std::string>()) return {0, 0, *text};
  if (const auto* flag = value.as<bool>()) return {1, *flag ? 1 : 0, ""};
  if (const auto* i32 = value.as<std::int32_t>()) return {2, *i32, ""};
  if (const auto* i64 = value.as<std::int64_t>()) return {2, static_cast<double>(*i64), ""};
  if (const auto* f32 = value.as<float>()) return {2, static_cast<double>(*f32), ""};
  if (const auto* f64 = value.as<double>()) return {2, *f64, ""};
  return {kNullType, 0, ""};
}

struct ModelBranch {
  std::map<std::string, AddNode> rows;
  int schema_changes = 0;
};

class IndexedHistory {
 public:
  IndexedHistory(Flavour flavour, std::uint64_t seed)
      : flavour_(flavour), random_(seed), machine_(seed) {
    options_.inline_budget.rows_max = 8;
    options_.maintenance.fold.fragment_rows_max = 40;
    options_.maintenance.fold.small_rows = 4;
    core_ = *engine::GraphCore::init(machine_.env, "/g", schema_text(0), {}, options_);
  }

  void run() {
    for (int step = 0; step < 120 && !testing::Test::HasFailure(); ++step) {
      SCOPED_TRACE(step);
      auto& [name, branch] = *std::next(branches_.begin(), below(branches_.size()));
      ASSERT_GOOD(change(name, branch));
      ReadAt at;
      at.branch = name;
      check(at, branch);
      if (past_.empty()) continue;
      const auto& [commit, then] = *std::next(past_.begin(), below(past_.size()));
      at.commit = commit;
      check(at, then);
    }
    EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
    EXPECT_GT(rows_compared_, 1000U);
  }

 private:
  int below(std::size_t end) { return static_cast<int>(random_() % end); }
  bool is_typed() const { return flavour_ != Flavour::schemaless; }

  // The first change widens two properties. Each change adds or drops two indexes.
  std::string schema_text(int changes) const {
    if (!is_typed()) return std::string(kSchemaless);
    return fmt::format(
        "node N {{ k: {0} @key n: I{1}? f: F{1}? @index s: String? {2} u: I64? @unique {2} "
        "@index(n, s) }}",
        flavour_ == Flavour::string_key ? "String" : "I64", changes > 0 ? 64 : 32,
        changes % 2 == 1 ? "@index" : "");
  }

  std::string any_text() {
    std::string text(below(4) == 0 ? static_cast<std::size_t>(248 + below(12)) : 0, 'a');
    for (int i = below(3); i > 0; --i) text += "ab\0"[below(3)];
    return text;
  }

  Value value_for(char property, int row) {
    if (property == 'k')
      return flavour_ == Flavour::string_key ? Value(std::to_string(row)) : Value(row);
    if (below(6) == 0) return {};
    if (property == 'u') return row + 100 * below(2);
    if (!is_typed()) property = "nfsb"[below(4)];
    if (property == 'n') return below(7) - 3;
    if (property == 'f') return (below(13) - 6) / 2.0;
    return property == 's' ? Value(any_text()) : Value(below(2) == 0);
  }

  Status write_rows(const std::string& name, ModelBranch& branch) {
    std::vector<GraphOperation> operations;
    for (int i = below(5) == 0 ? 50 : 1 + below(6); i > 0; --i) {
      const int row = below(80);
      AddNode node{{is_typed() || below(2) == 0 ? "N" : "NN"}, {}, std::to_string(row)};
      operations.emplace_back(RemoveNode{{node.id}});
      branch.rows.erase(node.id);
      if (below(4) == 0) continue;
      for (const char property : {'k', 'n', 'f', 's', 'u'})
        node.properties[std::string(1, property)] = value_for(property, row);
      operations.emplace_back(branch.rows[node.id] = node);
    }
    WriteOptions options;
    options.branch = name;
    BRAID_ASSIGN(const Receipt receipt, handle_of(*core_).apply(operations, options));
    if (receipt.commit) past_.emplace_back(*receipt.commit, branch);
    return Unit{};
  }

  Status change(const std::string& name, ModelBranch& branch) {
    const int choice = below(50);
    if (choice < 3) {
      OptimizeOptions options;
      options.compact_all = choice == 0;
      BRAID_TRY(handle_of(*core_).optimize(options));
    } else if (choice < 5) {
      const std::string fork = fmt::format("fork{}", branches_.size());
      BRAID_TRY(handle_of(*core_).create_branch(fork, {.from = name}));
      branches_[fork] = branch;
    } else if (choice < 9 && is_typed()) {
      SchemaOptions options;
      options.branch = name;
      BRAID_TRY(handle_of(*core_).apply_schema(schema_text(++branch.schema_changes), options));
    } else if (choice == 9) {
      BRAID_TRY(handle_of(*core_).cleanup({1, {}}));
      past_.clear();
    } else if (choice == 10) {
      core_.reset();
      BRAID_ASSIGN(core_, engine::GraphCore::open(machine_.env, "/g", options_));
    } else if (choice < 16) {
      BRAID_TRY(core_->drain_state());
    }
    return write_rows(name, branch);
  }

  index::Lookup any_lookup(const ModelBranch& branch) {
    if (!is_typed() && below(6) == 0) return {.table = {}, .by_label = true, .equal = {Value("N")}};
    const char property = "knfsu"[below(5)];
    index::Lookup lookup = by(std::string(1, property));
    if (is_typed() && property == 's' && (branch.schema_changes % 2 == 0 || below(3) == 0)) {
      lookup.properties.insert(lookup.properties.begin(), "n");
      lookup.equal.push_back(value_for('n', 0));
    }
    const auto any_value = [&] {
      const int row = below(80);
      return value_for(below(5) == 0 ? "fs"[below(2)] : property, row);
    };
    const int kind = below(7);
    if (kind == 0) lookup.equal.push_back(any_value());
    if (kind == 1 || kind == 2) lookup.low = any_value();
    if (kind == 2 || kind == 3) lookup.high = any_value();
    if (kind == 4) lookup.prefix = property == 'k' ? std::to_string(below(9)) : any_text();
    lookup.descending = below(2) == 0;
    lookup.nulls_first = below(2) == 0;
    return lookup;
  }

  bool matches(const index::Lookup& lookup, const AddNode& row) const {
    if (lookup.by_label) return row.labels[0] == "N";
    for (std::size_t i = 0; i < lookup.equal.size(); ++i) {
      if (rank_of(row.properties.at(lookup.properties[i])) != rank_of(lookup.equal[i]))
        return false;
    }
    const Rank rank = rank_of(row.properties.at(lookup.properties.back()));
    const int type = std::get<0>(rank);
    if (type == kNullType) return is_typed() && !lookup.low && !lookup.high && !lookup.prefix;
    const Rank low = lookup.low ? rank_of(*lookup.low) : rank;
    const Rank high = lookup.high ? rank_of(*lookup.high) : rank;
    return std::get<0>(low) == type && std::get<0>(high) == type && low <= rank && rank <= high &&
           (!lookup.prefix || (type == 0 && std::get<2>(rank).starts_with(*lookup.prefix)));
  }

  void check_order(const index::Lookup& lookup, const std::vector<table::RowImage>& rows,
                   const ModelBranch& branch) const {
    const std::string& property = lookup.properties.back();
    std::vector<Rank> ranks;
    for (const table::RowImage& row : rows) {
      Rank rank = rank_of(
          is_typed() ? row.values[std::string_view("knfsu").find(property)]
                     : *columnar::find_member(*row.values[1].as<Value::Object>(), property));
      EXPECT_TRUE(rank == rank_of(branch.rows.at(row.id).properties.at(property))) << row.id;
      if (std::get<0>(rank) == kNullType && lookup.nulls_first != lookup.descending)
        std::get<0>(rank) = -1;
      ranks.push_back(rank);
    }
    if (lookup.descending) std::reverse(ranks.begin(), ranks.end());
    EXPECT_TRUE(std::is_sorted(ranks.begin(), ranks.end())) << property;
  }

  void check(const ReadAt& at, const ModelBranch& branch) {
    const auto snapshot = core_->snapshot(at);
    ASSERT_GOOD(snapshot);
    for (int i = 0; i < 4; ++i) {
      const index::Lookup lookup = any_lookup(branch);
      std::multiset<std::string> expected;
      for (const auto& [id, row] : branch.rows) {
        if (matches(lookup, row)) expected.insert(id);
      }
      const auto found = look_up((*snapshot)->image(), core_->fragments().indexes(), lookup);
      ASSERT_GOOD(found);
      ASSERT_EQ(std::multiset(found->ids.begin(), found->ids.end()), expected);
      if (!lookup.by_label) check_order(lookup, found->rows, branch);
      rows_compared_ += expected.size();
    }
  }

  const Flavour flavour_;
  std::mt19937_64 random_;
  SimMachine machine_;
  engine::CoreOptions options_ = manual_options();
  std::shared_ptr<engine::GraphCore> core_;
  std::map<std::string, ModelBranch> branches_ = {{"main", {}}};
  std::vector<std::pair<CommitId, ModelBranch>> past_;
  std::size_t rows_compared_ = 0;
};

void run_histories(Flavour flavour) {
  const char* const wanted = std::getenv("BRAID_INDEX_SEEDS");
  const std::uint64_t seeds = wanted == nullptr ? 2 : std::strtoull(wanted, nullptr, 10);
  for (std::uint64_t seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    IndexedHistory(flavour, 3 * seed + static_cast<std::uint64_t>(flavour)).run();
  }
}

// I8
TEST(LookupModel, WithAStringKeyThenLookupsMatch) { run_histories(Flavour::string_key); }
TEST(LookupModel, WithAnIntegerKeyThenLookupsMatch) { run_histories(Flavour::integer_key); }
TEST(LookupModel, WithoutASchemaThenLookupsMatch) { run_histories(Flavour::schemaless); }

}  // namespace
}  // namespace braid::graph_test
