// SPDX-License-Identifier: Apache-2.0
// A graph of a few rows, as plain lists for an evaluator that knows no tables, and as an image: the
// same rows spread over fragments, delta rows, changes and removals, as chance will have it.
#pragma once

#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "storage/schema/catalog.h"
#include "storage/state/memory_state.h"
#include "storage/table/image.h"
#include "support/fragment_fixture.h"

namespace braid::query_test {

/// Every kind of value, keyed and unkeyed nodes, edges within a type and between two.
inline constexpr std::string_view kSchema = R"(
node Item { key: String @key
  small: I32?
  big: I64?
  natural: U64?
  ratio: F64?
  narrow: F32?
  flag: Bool?
  day: Date?
  time: DateTime?
  kind: enum(a, b, c)?
  text: String?
  tags: [String]?
  marks: [I64]? }
node Other { number: I64 @key
  name: String? }
node Loose { text: String?
  small: I32? }
edge Link: Item -> Item { weight: I32?
  note: String? }
edge Owns: Other -> Item { day: Date? }
edge Near: Loose -> Loose
)";

std::shared_ptr<const schema::Schema> schema();

struct Row {
  std::string id;
  std::string src;
  std::string dst;
  std::vector<Value> values;
};

/// Rows by table.
using SmallGraph = std::map<TableId, std::vector<Row>>;

using Chance = std::mt19937_64;
/// 0 … size - 1.
std::size_t pick(Chance& chance, std::size_t size);
/// One of few values of the type, null where it may be: so few that equal ones are common.
Value random_value(Chance& chance, const columnar::PropertyType& type);
SmallGraph random_graph(Chance& chance, std::size_t nodes_max, std::size_t edges_max);

/// Where images come from; they need it for as long as they are used.
class SmallWorld : public table::ChangeSource {
 public:
  SmallWorld(const SmallGraph& graph, Chance& chance);
  table::Image image() const;
  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override;

 private:
  void write(TableId table, const std::vector<table::RowChange>& rows);
  void pin(TableId table, const std::vector<const Row*>& rows);

  table::MemoryFragments fragments_;
  std::shared_ptr<const table::Layers> layers_ = table::Layers::none();
  std::shared_ptr<state::MemoryState> state_ = std::make_shared<state::MemoryState>(GraphId{});
  std::map<Position, std::shared_ptr<const std::string>> changes_;
  Position last_;
};

}  // namespace braid::query_test
