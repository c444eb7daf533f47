// SPDX-License-Identifier: Apache-2.0
#include "txn/property/model.h"

#include <algorithm>

namespace braid::model {
namespace {

using Op = Condition::Operator;

const Refusal kTypeError{ErrorCode::type_error, ""};
const Refusal kKeyConflict{ErrorCode::key_conflict, ""};

Refusal violation(std::string constraint) {
  return {ErrorCode::constraint_violation, std::move(constraint)};
}

// A member of a key or unique tuple as an identity has it.
std::string member_text(const Row& row, std::size_t member) {
  if (member == kFrom) return row.from;
  if (member == kTo) return row.to;
  const Cell& cell = row.cells[member];
  const auto* text = std::get_if<std::string>(&cell);
  return text != nullptr ? *text : text_of(cell);
}

bool has_null(const Row& row, const Members& members) {
  return std::any_of(members.begin(), members.end(), [&](std::size_t member) {
    return member < row.cells.size() && is_null(row.cells[member]);
  });
}

bool may_hold(const Property& property, const Cell& cell) {
  if (is_null(cell)) return property.is_nullable;
  if (property.kind == Kind::u32) return std::get<std::int64_t>(cell) >= 0;
  if (property.kind != Kind::word) return true;
  return std::find(kWords.begin(), kWords.end(), std::get<std::string>(cell)) != kWords.end();
}

void check_row(const Type& type, const Row& row, std::set<Refusal>& refusals) {
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const Property& property = type.properties[i];
    if (is_null(row.cells[i])) {
      if (!property.is_nullable) refusals.insert(violation("required"));
    } else if (property.range) {
      const std::int64_t number = std::get<std::int64_t>(row.cells[i]);
      const auto [low, high] = *property.range;
      if (number < low || number > high) refusals.insert(violation("range"));
    }
  }
}

void check_table(const Schema& schema, const Graph& graph, std::size_t index,
                 std::set<Refusal>& refusals) {
  const Type& type = schema[index];
  for (const auto& [id, row] : graph[index]) check_row(type, row, refusals);
  for (const Members& unique : type.uniques) {
    std::set<std::vector<std::string>> taken;
    for (const auto& [id, row] : graph[index]) {
      if (has_null(row, unique)) continue;
      std::vector<std::string> tuple;
      for (const std::size_t member : unique) tuple.push_back(member_text(row, member));
      if (!taken.insert(tuple).second) refusals.insert(violation("unique"));
    }
  }
  if (!type.is_edge) return;
  std::map<std::string, std::uint64_t> edges;
  for (const auto& [id, row] : graph[index]) {
    edges[row.from] += 1;
    if (graph[type.from].contains(row.from) && graph[type.to].contains(row.to)) continue;
    refusals.insert(violation("endpoint"));
  }
  for (const auto& [id, node] : graph[type.from]) {
    const std::uint64_t count = edges[id];
    if (count < type.edges_min || (type.edges_max && count > *type.edges_max)) {
      refusals.insert(violation("cardinality"));
    }
  }
}

void check(const Schema& schema, Outcome& outcome) {
  for (std::size_t i = 0; i < schema.size(); ++i) {
    check_table(schema, outcome.after, i, outcome.refusals);
  }
}

Row made_of(const Type& type, const NewRow& given) {
  Row row{given.from, given.to, std::vector<Cell>(type.properties.size())};
  for (const auto& [index, cell] : given.cells) row.cells[index] = cell;
  return row;
}

// The id that the row gets, or why it gets none.
std::variant<std::string, Refusal> id_for(const Type& type, const NewRow& given, const Row& row,
                                          std::size_t ordinal) {
  if (type.key.empty()) {
    if (!given.id) return kDrawn + std::to_string(ordinal);
    if (given.id->empty()) return violation("key");
    return *given.id;
  }
  const auto key = key_of(type, row);
  if (!key) return violation("required");
  if (key->empty() || (given.id && *given.id != *key)) return violation("key");
  return *key;
}

bool may_hold(const Type& type, const NewRow& row) {
  return std::all_of(row.cells.begin(), row.cells.end(), [&](const auto& cell) {
    return may_hold(type.properties[cell.first], cell.second);
  });
}

// What can be said of the text alone.
bool can_be_read(const Schema& schema, const std::vector<NewRow>& rows) {
  return std::all_of(rows.begin(), rows.end(), [&](const NewRow& row) {
    const Type& type = schema[row.type];
    if (!may_hold(type, row)) return false;
    const auto key = key_of(type, made_of(type, row));
    return !key || !row.id || *row.id == *key;
  });
}

std::optional<bool> negation(std::optional<bool> value) {
  if (value) return !*value;
  return value;
}

std::optional<bool> holds(const Condition& condition, const std::string& id, const Row& row) {
  const auto part = [&](std::size_t i) { return holds(condition.parts[i], id, row); };
  const auto either = [](std::optional<bool> left, std::optional<bool> right) {
    if (left == true || right == true) return std::optional(true);
    return left && right ? std::optional(false) : std::nullopt;
  };
  switch (condition.op) {
    case Op::has_id: return id == std::get<std::string>(condition.constant);
    case Op::leaves: return row.from == std::get<std::string>(condition.constant);
    case Op::reaches: return row.to == std::get<std::string>(condition.constant);
    case Op::either: return either(part(0), part(1));
    case Op::both: return negation(either(negation(part(0)), negation(part(1))));
    case Op::negated: return negation(part(0));
    default: break;
  }
  const Cell& cell = row.cells[condition.property];
  if (condition.op == Op::is_null) return is_null(cell);
  if (is_null(cell) || is_null(condition.constant)) return std::nullopt;
  if (condition.op == Op::equal) return cell == condition.constant;
  if (condition.op == Op::differs) return cell != condition.constant;
  return (cell < condition.constant) == (condition.op == Op::less);
}

Cell value_of(const Expression& expression, const Row& row) {
  if (!expression.property) return expression.constant;
  const Cell& cell = row.cells[*expression.property];
  if (is_null(expression.constant) || is_null(cell)) return cell;
  return std::get<std::int64_t>(cell) + std::get<std::int64_t>(expression.constant);
}

class Mutation {
 public:
  Mutation(const Schema& schema, Graph& graph) : schema_(schema), graph_(graph) {}

  std::optional<Refusal> apply(const Statement& statement, std::size_t ordinal) {
    if (statement.kind == Statement::Kind::insert) return insert(statement.row, ordinal);
    const std::size_t index = statement.row.type;
    std::vector<std::string> meant;
    for (const auto& [id, row] : graph_[index]) {
      if (!statement.where || holds(*statement.where, id, row) == true) meant.push_back(id);
    }
    if (statement.kind == Statement::Kind::update) return update(statement, meant);
    for (const std::string& id : meant) remove(index, id);
    return std::nullopt;
  }

 private:
  std::optional<Refusal> insert(const NewRow& given, std::size_t ordinal) {
    const Type& type = schema_[given.type];
    Row row = made_of(type, given);
    const auto id = id_for(type, given, row, ordinal);
    if (const auto* refusal = std::get_if<Refusal>(&id)) return *refusal;
    const auto [stored, is_new] = graph_[given.type].try_emplace(std::get<std::string>(id), row);
    if (is_new) return std::nullopt;
    Row& there = stored->second;
    if (type.key.empty() || there.from != row.from || there.to != row.to) return kKeyConflict;
    for (const auto& [property, cell] : given.cells) there.cells[property] = cell;
    return std::nullopt;
  }

  std::optional<Refusal> update(const Statement& statement, const std::vector<std::string>& meant) {
    const std::vector<Property>& properties = schema_[statement.row.type].properties;
    for (const std::string& id : meant) {
      Row& row = graph_[statement.row.type][id];
      const Row before = row;
      for (const auto& [index, expression] : statement.assigned) {
        row.cells[index] = value_of(expression, before);
        // Whether it may be null is asked in the end.
        const bool fits =
            is_null(row.cells[index]) || may_hold(properties[index], row.cells[index]);
        if (!fits) return kTypeError;
      }
    }
    return std::nullopt;
  }

  void remove(std::size_t index, const std::string& id) {
    graph_[index].erase(id);
    for (std::size_t i = 0; i < schema_.size(); ++i) {
      const Type& type = schema_[i];
      if (!type.is_edge || schema_[index].is_edge) continue;
      std::erase_if(graph_[i], [&](const auto& edge) {
        return (type.from == index && edge.second.from == id) ||
               (type.to == index && edge.second.to == id);
      });
    }
  }

  const Schema& schema_;
  Graph& graph_;
};

// What is found out before any statement runs.
std::optional<Refusal> refused_as_written(const Schema& schema,
                                          const std::vector<Statement>& statements, bool all) {
  using StatementKind = Statement::Kind;
  bool is_confirmed = true;
  for (const Statement& statement : statements) {
    const bool removes = statement.kind == StatementKind::remove;
    if (removes != (statements.front().kind == StatementKind::remove)) {
      return Refusal{ErrorCode::mixed_mutation, ""};
    }
  }
  for (const Statement& statement : statements) {
    const Type& type = schema[statement.row.type];
    if (statement.kind != StatementKind::insert) {
      is_confirmed = is_confirmed && (all || statement.where);
      for (const auto& [index, expression] : statement.assigned) {
        const bool is_constant = !expression.property;
        if (is_constant && !may_hold(type.properties[index], expression.constant))
          return kTypeError;
      }
      continue;
    }
    if (!may_hold(type, statement.row)) return kTypeError;
    for (std::size_t i = 0; i < type.properties.size(); ++i) {
      if (!type.properties[i].is_nullable && !statement.row.cells.contains(i)) return kTypeError;
    }
  }
  if (is_confirmed) return std::nullopt;
  return Refusal{ErrorCode::confirmation_required, ""};
}

}  // namespace

std::optional<std::string> key_of(const Type& type, const Row& row) {
  if (type.key.empty() || has_null(row, type.key)) return std::nullopt;
  if (type.key.size() == 1) return member_text(row, type.key[0]);
  std::string text;
  for (const std::size_t member : type.key) {
    text += (text.empty() ? "[" : ",") + quoted(member_text(row, member));
  }
  return text + "]";
}

Outcome mutate(const Schema& schema, const Graph& before, const std::vector<Statement>& statements,
               bool all) {
  Outcome outcome{before, {}};
  if (const auto refusal = refused_as_written(schema, statements, all)) {
    outcome.refusals.insert(*refusal);
    return outcome;
  }
  Mutation mutation(schema, outcome.after);
  for (std::size_t i = 0; i < statements.size(); ++i) {
    const auto refusal = mutation.apply(statements[i], i);
    if (!refusal) continue;
    outcome.refusals.insert(*refusal);
    return outcome;
  }
  check(schema, outcome);
  return outcome;
}

Outcome load(const Schema& schema, const Graph& before, const std::vector<NewRow>& rows,
             LoadMode mode) {
  Outcome outcome{before, {}};
  if (!can_be_read(schema, rows)) {
    outcome.refusals.insert(kTypeError);
    return outcome;
  }
  if (mode == LoadMode::kOverwrite) {
    for (const NewRow& row : rows) outcome.after[row.type].clear();
  }
  std::set<std::pair<std::size_t, std::string>> seen;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Type& type = schema[rows[i].type];
    Row row = made_of(type, rows[i]);
    const auto made_id = id_for(type, rows[i], row, i);
    if (const auto* refusal = std::get_if<Refusal>(&made_id)) {
      outcome.refusals.insert(*refusal);
      continue;
    }
    const std::string& id = std::get<std::string>(made_id);
    const Table& stored = before[rows[i].type];
    const auto there = stored.find(id);
    if (!seen.emplace(rows[i].type, id).second) outcome.refusals.insert(kKeyConflict);
    if (there != stored.end()) {
      const bool has_other_ends = there->second.from != row.from || there->second.to != row.to;
      if (mode == LoadMode::kAppend || has_other_ends) outcome.refusals.insert(kKeyConflict);
      if (mode == LoadMode::kMerge) {
        row.cells = there->second.cells;
        for (const auto& [property, cell] : rows[i].cells) row.cells[property] = cell;
      }
    }
    // One of several faults may be told: also of a row that another took the place of.
    check_row(type, row, outcome.refusals);
    outcome.after[rows[i].type][id] = row;
  }
  check(schema, outcome);
  return outcome;
}

std::vector<Counts> difference(const Graph& before, const Graph& after) {
  std::vector<Counts> counts(before.size());
  for (std::size_t i = 0; i < before.size(); ++i) {
    for (const auto& [id, row] : after[i]) {
      const auto old = before[i].find(id);
      if (old == before[i].end()) {
        counts[i].inserted += 1;
      } else if (old->second != row) {
        counts[i].updated += 1;
      }
    }
    for (const auto& [id, row] : before[i]) counts[i].deleted += after[i].contains(id) ? 0 : 1;
  }
  return counts;
}

Pairs reached(const Graph& graph, std::size_t edge_type, std::size_t hops_max, bool both_ways) {
  std::map<std::string, std::set<std::string>> next;
  for (const auto& [id, edge] : graph[edge_type]) {
    next[edge.from].insert(edge.to);
    if (both_ways) next[edge.to].insert(edge.from);
  }
  Pairs pairs;
  for (const auto& [start, neighbours] : next) {
    if (neighbours.contains(start)) pairs.emplace(start, start);  // over an edge to itself only
    std::set<std::string> seen = {start};
    std::set<std::string> front = {start};
    for (std::size_t hop = 0; hop < hops_max; ++hop) {
      std::set<std::string> found;
      for (const std::string& node : front) {
        for (const std::string& neighbour : next[node]) {
          if (!seen.insert(neighbour).second) continue;
          found.insert(neighbour);
          pairs.emplace(start, neighbour);
        }
      }
      front = std::move(found);
    }
  }
  return pairs;
}

}  // namespace braid::model
