// SPDX-License-Identifier: Apache-2.0
#include "txn/property/random_change.h"

#include <algorithm>
#include <iterator>

namespace braid::model {
namespace {

using Op = Condition::Operator;

bool is_number(Kind kind) { return kind == Kind::i64 || kind == Kind::u32; }

bool is_in(const Members& members, std::size_t member) {
  return std::find(members.begin(), members.end(), member) != members.end();
}

void add_properties(env::Xoshiro256& chance, Type& type, std::uint64_t count) {
  static const std::string kNames[] = {"size", "since", "name", "mood"};
  for (std::uint64_t i = 0; i < count; ++i) {
    Property property;
    property.name = kNames[i];
    property.kind = static_cast<Kind>(chance.below(5));
    property.is_nullable = chance.one_in(2);
    if (is_number(property.kind) && chance.one_in(3)) property.range = {{1, 15}};
    type.properties.push_back(std::move(property));
  }
}

void add_unique(env::Xoshiro256& chance, Type& type) {
  Members unique;
  if (type.is_edge && chance.one_in(2)) unique.push_back(chance.one_in(2) ? kFrom : kTo);
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const Kind kind = type.properties[i].kind;
    if (kind != Kind::boolean && kind != Kind::word && chance.one_in(2)) unique.push_back(i);
  }
  if (!unique.empty() && unique != type.key) type.uniques.push_back(std::move(unique));
}

Type random_node(env::Xoshiro256& chance) {
  Type type;
  add_properties(chance, type, 1 + chance.below(4));
  const std::size_t members = chance.below(3);  // 0: rows have ids of their own
  for (std::size_t i = 0; i < std::min(members, type.properties.size()); ++i) {
    type.key.push_back(i);
    type.properties[i].is_nullable = false;
  }
  // A few words make too few rows.
  if (type.key.size() == 1 && !is_number(type.properties[0].kind)) {
    type.properties[0].kind = Kind::text;
  }
  if (chance.one_in(3)) add_unique(chance, type);
  return type;
}

Type random_edge(env::Xoshiro256& chance, std::size_t nodes) {
  Type type;
  type.is_edge = true;
  type.from = chance.below(nodes);
  type.to = chance.one_in(2) ? type.from : chance.below(nodes);
  add_properties(chance, type, chance.below(4));
  if (chance.one_in(2)) {
    if (!chance.one_in(4)) type.key = {kFrom, kTo};
    if (!type.properties.empty() && (type.key.empty() || chance.one_in(2))) {
      type.key.push_back(0);
      type.properties[0].is_nullable = false;
    }
  }
  if (chance.one_in(4)) add_unique(chance, type);
  if (chance.one_in(3)) type.edges_max = 1 + chance.below(4);
  if (chance.one_in(10)) type.edges_min = 1;
  return type;
}

}  // namespace

Schema random_schema(env::Xoshiro256& chance) {
  static const std::string kNodes[] = {"Tree", "Bird", "Rock"};
  static const std::string kEdges[] = {"Sees", "Eats", "Near"};
  Schema schema;
  const std::uint64_t nodes = 1 + chance.below(3);
  for (std::uint64_t i = 0; i < nodes; ++i) {
    schema.push_back(random_node(chance));
    schema.back().name = kNodes[i];
  }
  const std::uint64_t edges = 1 + chance.below(3);
  for (std::uint64_t i = 0; i < edges; ++i) {
    schema.push_back(random_edge(chance, nodes));
    schema.back().name = kEdges[i];
  }
  return schema;
}

Cell RandomChange::cell(const Property& property) {
  static const std::string kStrange[] = {"", "\xC3\xA9\"", "\\", "a b", "A", "\xF0\x9F\x8C\xB2"};
  if (chance_.one_in(property.is_nullable ? 5 : 200)) return {};
  switch (property.kind) {
    case Kind::boolean: return chance_.one_in(2);
    case Kind::word: return chance_.one_in(200) ? "nowhere" : kWords[chance_.below(kWords.size())];
    case Kind::text: {
      if (chance_.one_in(25)) return kStrange[chance_.below(std::size(kStrange))];
      const char letter = static_cast<char>('a' + chance_.below(5));
      return letter + std::to_string(chance_.below(12));
    }
    case Kind::i64:
      if (chance_.one_in(25)) return -static_cast<std::int64_t>(chance_.below(4));
      break;
    case Kind::u32: break;
  }
  const std::uint64_t bound = property.range && !chance_.one_in(40) ? 15 : 40;
  return static_cast<std::int64_t>(1 + chance_.below(bound));
}

std::string RandomChange::node(std::size_t type) {
  if (chance_.one_in(80)) return "nobody";
  std::vector<std::string> made;
  for (const auto& [made_type, id] : made_) {
    if (made_type == type) made.push_back(id);
  }
  const Table& stored = graph_[type];
  if (!made.empty() && (stored.empty() || chance_.one_in(2)))
    return made[chance_.below(made.size())];
  if (stored.empty()) return "nobody";
  return std::next(stored.begin(), static_cast<std::ptrdiff_t>(chance_.below(stored.size())))
      ->first;
}

NewRow RandomChange::row(std::size_t index, bool has_all) {
  const Type& type = schema_[index];
  NewRow row;
  row.type = index;
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const Property& property = type.properties[i];
    const bool is_needed = is_in(type.key, i) || (has_all && !property.is_nullable);
    if (!is_needed && chance_.one_in(4)) continue;
    row.cells[i] = cell(property);
  }
  if (type.is_edge) {
    row.from = node(type.from);
    row.to = node(type.to);
  }
  const Table& stored = graph_[index];
  if (!stored.empty() && chance_.one_in(3)) {  // one that is there
    const std::size_t at = chance_.below(stored.size());
    const auto& [id, there] = *std::next(stored.begin(), static_cast<std::ptrdiff_t>(at));
    for (const std::size_t member : type.key) {
      if (member < there.cells.size()) row.cells[member] = there.cells[member];
    }
    if (!chance_.one_in(30)) std::tie(row.from, row.to) = std::tie(there.from, there.to);
    if (type.key.empty() || chance_.one_in(10)) row.id = id;
  } else if (type.key.empty() && chance_.one_in(2)) {
    row.id = "x" + std::to_string(chance_.below(60));
  }
  return row;
}

void RandomChange::note_made(const NewRow& row) {
  const Type& type = schema_[row.type];
  if (type.is_edge) return;
  Row made{"", "", std::vector<Cell>(type.properties.size())};
  for (const auto& [index, cell] : row.cells) made.cells[index] = cell;
  const auto id = type.key.empty() ? row.id : key_of(type, made);
  if (id) made_.emplace_back(row.type, *id);
}

void RandomChange::add_needed_edges(const NewRow& node_row, std::vector<NewRow>& rows) {
  if (made_.empty() || made_.back().first != node_row.type) return;
  const std::string id = made_.back().second;
  for (std::size_t i = 0; i < schema_.size(); ++i) {
    if (!schema_[i].is_edge || schema_[i].from != node_row.type) continue;
    if (schema_[i].edges_min == 0 || graph_[node_row.type].contains(id)) continue;
    NewRow edge = row(i, true);
    edge.from = id;
    rows.push_back(std::move(edge));
  }
}

std::vector<NewRow> RandomChange::rows(std::size_t count, bool has_all) {
  std::vector<NewRow> rows;
  made_.clear();
  while (rows.size() < count) {
    // Without a type of its own luck, a graph has more edges than nodes to join.
    std::size_t type = chance_.below(schema_.size());
    if (schema_[type].is_edge && graph_[schema_[type].from].empty() && made_.empty()) type = 0;
    rows.push_back(row(type, has_all));
    note_made(rows.back());
    if (!schema_[type].is_edge) add_needed_edges(NewRow(rows.back()), rows);
  }
  return rows;
}

std::vector<NewRow> RandomChange::copy() {
  const std::size_t only = chance_.one_in(2) ? chance_.below(schema_.size()) : schema_.size();
  std::vector<NewRow> rows;
  for (std::size_t i = 0; i < schema_.size(); ++i) {
    if (only != schema_.size() && only != i) continue;
    for (const auto& [id, there] : graph_[i]) {
      NewRow row{i, std::nullopt, there.from, there.to, {}};
      if (schema_[i].key.empty()) row.id = id;
      for (std::size_t at = 0; at < there.cells.size(); ++at) row.cells[at] = there.cells[at];
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

Condition RandomChange::leaf(std::size_t index) {
  const Type& type = schema_[index];
  Condition condition;
  if (type.properties.empty() || (type.is_edge && chance_.one_in(3))) {
    condition.op = chance_.one_in(2) ? Op::leaves : Op::reaches;
    condition.constant = node(condition.op == Op::leaves ? type.from : type.to);
    return condition;
  }
  condition.property = chance_.below(type.properties.size());
  const Property& property = type.properties[condition.property];
  condition.constant = cell(property);
  const bool is_ordered = is_number(property.kind) || property.kind == Kind::text;
  static constexpr Op kComparisons[] = {Op::equal, Op::differs, Op::less, Op::at_least};
  condition.op = kComparisons[chance_.below(is_ordered ? 4 : 2)];
  const bool is_no_word = property.kind == Kind::word && condition.constant == Cell("nowhere");
  if (is_null(condition.constant) || is_no_word) condition.op = Op::is_null;
  return condition;
}

Condition RandomChange::meant_by_key(std::size_t index) {
  const Type& type = schema_[index];
  const Table& stored = graph_[index];
  const std::size_t at = chance_.below(stored.size());
  const auto& [id, there] = *std::next(stored.begin(), static_cast<std::ptrdiff_t>(at));
  std::optional<Condition> all;
  const auto add = [&](Op op, std::size_t property, const Cell& constant) {
    Condition condition{op, property, constant, {}};
    all = all ? Condition{Op::both, 0, {}, {*all, condition}} : condition;
  };
  if (type.key.empty() || chance_.one_in(4)) {
    add(Op::has_id, 0, id);
    return *all;
  }
  for (const std::size_t member : type.key) {
    if (member == kFrom) add(Op::leaves, 0, there.from);
    if (member == kTo) add(Op::reaches, 0, there.to);
    if (member < there.cells.size()) add(Op::equal, member, there.cells[member]);
  }
  return *all;
}

Condition RandomChange::condition(std::size_t index, std::size_t depth) {
  if (!graph_[index].empty() && chance_.one_in(depth == 0 ? 2 : 6)) return meant_by_key(index);
  if (depth == 2 || chance_.one_in(2)) return leaf(index);
  static constexpr Op kJoined[] = {Op::both, Op::either, Op::negated};
  Condition joined;
  joined.op = kJoined[chance_.below(3)];
  joined.parts = {condition(index, depth + 1)};
  if (joined.op != Op::negated) joined.parts.push_back(condition(index, depth + 1));
  return joined;
}

Expression RandomChange::expression(std::size_t index, std::size_t property) {
  const std::vector<Property>& properties = schema_[index].properties;
  const Kind kind = properties[property].kind;
  const std::size_t other = chance_.below(properties.size());
  const bool can_add = is_number(kind) && is_number(properties[other].kind);
  if (can_add && chance_.one_in(2)) {
    return {other, static_cast<std::int64_t>(chance_.below(8)) - 2};
  }
  const bool can_copy = kind == properties[other].kind && kind != Kind::word;
  if (can_copy && chance_.one_in(2)) return {other, {}};
  return {std::nullopt, cell(properties[property])};
}

Statement RandomChange::insertion(NewRow row) {
  Statement statement;
  statement.row = std::move(row);
  return statement;
}

Statement RandomChange::update() {
  Statement statement;
  statement.kind = Statement::Kind::update;
  const std::size_t index = chance_.below(schema_.size());
  statement.row.type = index;
  for (std::size_t i = 0; i < schema_[index].properties.size(); ++i) {
    if (is_in(schema_[index].key, i) || chance_.one_in(3)) continue;
    statement.assigned[i] = expression(index, i);
  }
  if (statement.assigned.empty()) return insertion(row(index, true));
  if (!chance_.one_in(12)) statement.where = condition(index, 0);
  return statement;
}

Statement RandomChange::removal() {
  Statement statement;
  statement.kind = Statement::Kind::remove;
  statement.row.type = chance_.below(schema_.size());
  if (!chance_.one_in(20)) statement.where = condition(statement.row.type, 0);
  return statement;
}

std::vector<Statement> RandomChange::statements() {
  std::vector<Statement> statements;
  made_.clear();
  const std::uint64_t count = 1 + chance_.below(3);
  const bool removes = chance_.one_in(3);
  for (std::uint64_t i = 0; i < count; ++i) {
    if (removes) {
      statements.push_back(removal());
    } else if (chance_.one_in(2)) {
      statements.push_back(update());
    } else {
      for (NewRow& row : rows(1 + chance_.below(2), true)) {
        statements.push_back(insertion(std::move(row)));
      }
    }
  }
  if (chance_.one_in(60)) statements.push_back(removes ? update() : removal());
  return statements;
}

}  // namespace braid::model
