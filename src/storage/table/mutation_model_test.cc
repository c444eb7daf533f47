// SPDX-License-Identifier: Apache-2.0
// Random schemas and mutations, beside a model that knows nothing of images, change sets or
// footprints: maps of rows, and the rules of the schema as loops over them.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/env/seeded_random.h"
#include "storage/table/mutation_builder.h"
#include "support/table_fixture.h"

namespace braid::table {
namespace {

using Rows = std::map<std::string, RowImage, std::less<>>;
using Tables = std::map<TableId, Rows>;

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : random_(seed) {}
  std::size_t below(std::size_t count) { return random_.u64() % count; }
  bool percent(std::size_t chance) { return below(100) < chance; }

 private:
  env::SeededRandom random_;
};

std::string random_schema(Dice& dice) {
  std::string text;
  const std::size_t nodes = 1 + dice.below(3);
  for (std::size_t i = 0; i < nodes; ++i) {
    text += fmt::format("node N{} {{ k: String{} a: I32? {} {} }}\n", i,
                        dice.percent(60) ? " @key" : "", dice.percent(60) ? "u: I32? @unique" : "",
                        dice.percent(30) ? "r: I32" : "");
  }
  constexpr const char* kCards[] = {"", "", "@card(0..1)", "@card(0..2)", "@card(1..)"};
  constexpr const char* kRules[] = {"", "", "@key(@src, @dst)", "@unique(@src, w)"};
  for (std::size_t i = 0; i < 1 + dice.below(3); ++i) {
    text += fmt::format("edge E{}: N{} -> N{} {} {{ w: I32? {} }}\n", i, dice.below(nodes),
                        dice.below(nodes), kCards[dice.below(5)], kRules[dice.below(4)]);
  }
  return text;
}

/// The rows of a graph, and what a mutation may do to them.
class Model {
 public:
  Model(const schema::Schema& schema, Tables tables)
      : schema_(&schema), before_(tables), now(std::move(tables)) {}

  bool insert(const RowWrite& write) {
    RowImage row{"", write.src, write.dst, {}};
    row.values.resize(write.type->properties.size());
    for (const auto& [index, value] : write.assigned) row.values[index] = value;
    row.id = write.id.value_or(write.fresh_id);
    if (write.type->is_keyed()) {
      const std::string key = key_of(write, row);
      if (write.id && *write.id != key) return false;
      row.id = key;
    }
    Rows& rows = now[write.type->id];
    const auto there = rows.find(row.id);
    const auto was = before_[write.type->id].find(row.id);
    if (there != rows.end()) {
      if (!write.type->is_keyed() || !same_ends(there->second, row)) return false;
      for (const auto& [index, value] : write.assigned) there->second.values[index] = value;
      return true;
    }
    if (was != before_[write.type->id].end() && !same_ends(was->second, row)) return false;
    rows.emplace(row.id, row);
    return true;
  }

  bool update(const schema::RecordType& type, const std::string& id, const Assigned& assigned) {
    const auto row = now[type.id].find(id);
    if (row == now[type.id].end()) return false;
    for (const auto& [index, value] : assigned) {
      const bool is_key = type.is_keyed() && type.properties[index].name == "k";
      if (is_key && row->second.values[index] != value) return false;
      row->second.values[index] = value;
    }
    return true;
  }

  void remove(const schema::RecordType& type, const std::string& id) {
    if (now[type.id].erase(id) == 0 || schema_->edge_type(type.id) != nullptr) return;
    for (const schema::EdgeType& edges : schema_->edge_types()) {
      std::erase_if(now[edges.id], [&](const auto& edge) {
        return (schema_->from_type(edges).id == type.id && edge.second.src == id) ||
               (schema_->to_type(edges).id == type.id && edge.second.dst == id);
      });
    }
  }

  bool is_valid() {
    for (const schema::NodeType& type : schema_->node_types()) {
      if (!rows_are_valid(type)) return false;
    }
    for (const schema::EdgeType& type : schema_->edge_types()) {
      if (!rows_are_valid(type)) return false;
      const Rows& from = now[schema_->from_type(type).id];
      const Rows& to = now[schema_->to_type(type).id];
      std::map<std::string, std::size_t> degrees;
      for (const auto& [id, edge] : now[type.id]) {
        if (!from.contains(edge.src) || !to.contains(edge.dst)) return false;
        degrees[edge.src] += 1;
      }
      for (const auto& [id, node] : from) {
        const std::size_t degree = degrees[id];
        const auto& allowed = type.cardinality;
        if (degree < allowed.min || (allowed.max && degree > *allowed.max)) return false;
      }
    }
    return true;
  }

  RowCounts counts() const {
    RowCounts out;
    for (const auto& [table, rows] : now) {
      const bool is_edge = schema_->edge_type(table) != nullptr;
      const auto found = before_.find(table);
      const Rows none;
      const Rows& old = found == before_.end() ? none : found->second;
      for (const auto& [id, row] : rows) {
        const auto was = old.find(id);
        if (was == old.end()) (is_edge ? out.edges_inserted : out.nodes_inserted) += 1;
        if (was != old.end() && was->second != row) {
          (is_edge ? out.edges_updated : out.nodes_updated) += 1;
        }
      }
      for (const auto& [id, row] : old) {
        if (!rows.contains(id)) (is_edge ? out.edges_deleted : out.nodes_deleted) += 1;
      }
    }
    return out;
  }

 private:
  static bool same_ends(const RowImage& a, const RowImage& b) {
    return a.src == b.src && a.dst == b.dst;
  }
  static std::string key_of(const RowWrite& write, const RowImage& row) {
    if (write.is_edge) return fmt::format(R"(["{}","{}"])", row.src, row.dst);
    return *row.values[0].as<std::string>();
  }
  bool rows_are_valid(const schema::RecordType& type) {
    for (const auto& [id, row] : now[type.id]) {
      for (std::size_t i = 0; i < row.values.size(); ++i) {
        if (row.values[i].is_null() && !type.properties[i].type.nullable) return false;
      }
      for (const auto& [other_id, other] : now[type.id]) {
        if (other_id <= id) continue;
        for (std::size_t i = 0; i < row.values.size(); ++i) {
          const std::string& name = type.properties[i].name;
          const bool counts = name == "u" || (name == "w" && !type.uniques.empty());
          const bool same = !row.values[i].is_null() && row.values[i] == other.values[i];
          if (counts && same && row.src == other.src) return false;
        }
      }
    }
    return true;
  }

  const schema::Schema* schema_;
  Tables before_;

 public:
  Tables now;
};

class RandomMutations {
 public:
  explicit RandomMutations(std::uint64_t seed)
      : dice_(seed),
        text_(random_schema(dice_)),
        catalog_(std::make_shared<const schema::Catalog>(*schema::make_catalog(text_))),
        world_(std::shared_ptr<const schema::Schema>(catalog_, &catalog_->schema())) {
    for (const auto& type : schema().node_types()) types_.push_back(&type);
    for (const auto& type : schema().edge_types()) types_.push_back(&type);
  }

  /// One mutation; how it ended is counted.
  void run() {
    const Image image = world_.image();
    MutationBuilder builder(image, {7});
    Model model(schema(), tables_);
    steps_ = text_;
    bool expected = true;
    for (std::size_t i = 0; i < 1 + dice_.below(6) && expected; ++i) {
      const auto [done, allowed] = step(builder, model);
      ASSERT_EQ(done, allowed) << steps_;
      expected = allowed;
      if (allowed) expect_pending(builder, image, model);
    }
    if (!expected) return;
    const auto built = std::move(builder).finish();
    expected = model.is_valid();
    ASSERT_EQ(built.ok(), expected) << steps_ << (built ? "" : to_string(built.error()));
    if (!expected) return;
    EXPECT_EQ(built->counts, model.counts()) << steps_;
    if (!built->changes.empty()) world_.commit(built->changes);
    changed += built->changes.empty() ? 0 : 1;
    deleted += built->counts.nodes_deleted + built->counts.edges_deleted;
    hash_ += built->changes.hash_delta();
    std::erase_if(model.now, [](const auto& table) { return table.second.empty(); });
    tables_ = std::move(model.now);
    expect_rows();
  }

  std::size_t changed = 0;
  std::size_t deleted = 0;

 private:
  const schema::Schema& schema() const { return catalog_->schema(); }

  std::string some_id(TableId table, const Model& model) {
    const auto rows = model.now.find(table);
    if (rows == model.now.end() || rows->second.empty() || dice_.percent(10)) {
      return std::string(1, static_cast<char>('a' + dice_.below(5)));
    }
    return std::next(rows->second.begin(), static_cast<long>(dice_.below(rows->second.size())))
        ->first;
  }

  Assigned some_values(const schema::RecordType& type, bool for_insert) {
    Assigned out;
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      const std::string& name = type.properties[i].name;
      if (name == "k") {
        if (!for_insert && !dice_.percent(5)) continue;
        out.emplace_back(i, std::string(1, static_cast<char>('a' + dice_.below(5))));
      } else if (name == "r" ? for_insert && !dice_.percent(5) : dice_.percent(50)) {
        const bool is_null = name != "r" && dice_.percent(20);
        out.emplace_back(i, is_null ? Value() : Value(static_cast<std::int32_t>(dice_.below(6))));
      }
    }
    return out;
  }

  /// Whether the builder did it, and whether the model says that it may.
  std::pair<bool, bool> step(MutationBuilder& builder, Model& model) {
    const schema::RecordType& type = *types_[dice_.below(types_.size())];
    const schema::EdgeType* edge = schema().edge_type(type.id);
    const std::size_t kind = dice_.below(10);
    if (kind < 6) {
      RowWrite write;
      write.type = &type;
      write.is_edge = edge != nullptr;
      write.fresh_id = fmt::format("fresh{}", ++fresh_);
      write.assigned = some_values(type, true);
      if (edge != nullptr) {
        write.src = some_id(schema().from_type(*edge).id, model);
        write.dst = some_id(schema().to_type(*edge).id, model);
      }
      if (dice_.percent(15)) write.id = some_id(type.id, model);
      steps_ += fmt::format("insert {} {} {}->{}\n", type.name, write.id.value_or("-"), write.src,
                            write.dst);
      return {builder.insert(write).ok(), model.insert(write)};
    }
    const std::string id = some_id(type.id, model);
    steps_ += fmt::format("{} {} {}\n", kind < 8 ? "update" : "remove", type.name, id);
    if (kind < 8) {
      const Assigned assigned = some_values(type, false);
      return {builder.update(type.id, id, assigned).ok(), model.update(type, id, assigned)};
    }
    model.remove(type, id);
    return {builder.remove(type.id, id).ok(), true};
  }

  /// T17
  void expect_pending(const MutationBuilder& builder, const Image& image, const Model& model) {
    for (const schema::RecordType* type : types_) {
      Rows seen = rows_of(image, type->id);
      for (const auto& [id, row] : builder.pending(type->id)) {
        seen.erase(id);
        if (row) seen.emplace(id, *row);
      }
      const auto expected = model.now.find(type->id);
      ASSERT_EQ(seen, expected == model.now.end() ? Rows() : expected->second) << steps_;
    }
  }

  static Rows rows_of(const Image& image, TableId table) {
    Rows out;
    EXPECT_TRUE(image
                    .scan(table,
                          [&](const StoredRow& row) -> Status {
                            out.emplace(row.row.id, row.row);
                            return Unit{};
                          })
                    .ok());
    return out;
  }

  void expect_rows() {
    RowHash hash(7);
    for (const schema::RecordType* type : types_) {
      const Rows stored = rows_of(world_.image(), type->id);
      ASSERT_EQ(stored, tables_.contains(type->id) ? tables_.at(type->id) : Rows()) << steps_;
      for (const auto& [id, row] : stored) {
        hash.replace(*type, schema().edge_type(type->id) != nullptr, nullptr, &row);
      }
    }
    ChangeSet all;
    all.hash_parts = hash.parts();
    EXPECT_EQ(hash_, all.hash_delta()) << steps_;
  }

  Dice dice_;
  std::string text_;
  std::shared_ptr<const schema::Catalog> catalog_;
  World world_;
  std::vector<const schema::RecordType*> types_;
  Tables tables_;
  base::Hash128 hash_;
  std::size_t fresh_ = 0;
  std::string steps_;
};

// T7 T17 T18
TEST(MutationModel, AgreesOverRandomSchemasAndStatements) {
  std::size_t changed = 0;
  std::size_t deleted = 0;
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    RandomMutations mutations(seed);
    for (int i = 0; i < 25; ++i) {
      mutations.run();
      ASSERT_FALSE(testing::Test::HasFailure()) << "seed " << seed;
    }
    changed += mutations.changed;
    deleted += mutations.deleted;
  }
  // Enough came through for this to have said something.
  EXPECT_GT(changed, 5'000U);
  EXPECT_GT(deleted, 2'000U);
}

}  // namespace
}  // namespace braid::table
