// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/naive.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "query/runtime/naive_value.h"

namespace braid::query_test {
namespace {

using ir::Expression;
using ir::Operator;

/// A match: the row of each variable; nullptr where an optional block had none.
using Match = std::map<std::size_t, const Row*>;

class Naive {
 public:
  Naive(const ir::ReadQuery& query, const std::vector<Value>& parameters, const SmallGraph& graph)
      : query_(query), parameters_(parameters), graph_(graph) {}

  NaiveAnswer run();

 private:
  struct Group {
    std::vector<Value> keys;
    std::vector<Match> matches;
  };
  struct Results {
    const std::vector<Value>* keys = nullptr;
    const std::vector<Value>* aggregates = nullptr;
    const std::vector<Value>* outputs = nullptr;
  };
  struct Line {
    std::vector<Value> cells;
    std::vector<Value> order;
    std::vector<std::string> ids;
  };

  const std::vector<Row>& rows_of(std::size_t variable) const {
    return graph_.at(query_.variables[variable].table);
  }
  std::vector<Match> matches_of(const ir::Pattern& pattern, const Match& outer);
  void bind_nodes(const ir::Pattern& pattern, std::size_t next, Match& match,
                  std::vector<Match>& out);
  void bind_steps(const ir::Pattern& pattern, std::size_t next, Match& match,
                  std::vector<Match>& out);
  bool connects(const Row& edge, const ir::Step& step, const Match& match) const;
  std::optional<std::uint32_t> distance(const ir::Step& step, const Row* from, const Row* to) const;
  bool holds(const ir::Pattern& pattern, const Match& match);

  Value value(const Expression& expression, const Match& match, const Results& results);
  Value leaf(const Expression& expression, const Match& match, const Results& results);
  Value object(std::size_t variable, const Row& row) const;
  Value aggregate(const ir::Aggregate& aggregate, const std::vector<Match>& matches);
  std::vector<Group> groups_of(const std::vector<Match>& matches);
  Line line_of(const Match& match, const Results& results);

  const ir::ReadQuery& query_;
  const std::vector<Value>& parameters_;
  const SmallGraph& graph_;
  Calculator calculator_;
};

std::vector<Match> Naive::matches_of(const ir::Pattern& pattern, const Match& outer) {
  Match match = outer;
  std::vector<Match> required;
  bind_nodes(pattern, 0, match, required);
  std::vector<Match> all = std::move(required);
  for (const ir::Pattern& optional : pattern.optional) {
    std::vector<Match> wider;
    for (const Match& one : all) {
      std::vector<Match> found = matches_of(optional, one);
      if (found.empty()) {
        Match alone = one;
        const std::function<void(const ir::Pattern&)> leave = [&](const ir::Pattern& block) {
          for (const std::size_t node : block.nodes) alone.try_emplace(node, nullptr);
          for (const ir::Step& step : block.steps) {
            if (step.edge) alone.try_emplace(*step.edge, nullptr);
          }
          for (const ir::Pattern& inner : block.optional) leave(inner);
        };
        leave(optional);
        found.push_back(alone);
      }
      wider.insert(wider.end(), found.begin(), found.end());
    }
    all = std::move(wider);
  }
  std::erase_if(all, [&](const Match& one) { return !holds(pattern, one); });
  return all;
}

void Naive::bind_nodes(const ir::Pattern& pattern, std::size_t next, Match& match,
                       std::vector<Match>& out) {
  if (next == pattern.nodes.size()) return bind_steps(pattern, 0, match, out);
  const std::size_t node = pattern.nodes[next];
  for (const Row& row : rows_of(node)) {
    match[node] = &row;
    bind_nodes(pattern, next + 1, match, out);
  }
  match.erase(node);
}

bool Naive::connects(const Row& edge, const ir::Step& step, const Match& match) const {
  const Row* from = match.at(step.from);
  const Row* to = match.at(step.to);
  if (from == nullptr || to == nullptr) return false;
  return (edge.src == from->id && edge.dst == to->id) ||
         (step.undirected && edge.dst == from->id && edge.src == to->id);
}

/// Over edges of the step's type; of a node to itself 1 if there is such an edge, else none.
std::optional<std::uint32_t> Naive::distance(const ir::Step& step, const Row* from,
                                             const Row* to) const {
  if (from == nullptr || to == nullptr) return std::nullopt;
  const std::vector<Row>& edges = graph_.at(step.table);
  std::map<std::string, std::uint32_t> reached{{from->id, 0}};
  for (std::uint32_t hop = 1; hop <= step.hops_max; ++hop) {
    std::map<std::string, std::uint32_t> next;
    for (const Row& edge : edges) {
      for (const bool turned : {false, true}) {
        if (turned && !step.undirected) continue;
        const std::string& a = turned ? edge.dst : edge.src;
        const std::string& b = turned ? edge.src : edge.dst;
        const auto at = reached.find(a);
        if (at == reached.end() || at->second != hop - 1) continue;
        if (b == to->id && (hop == 1 || from->id != to->id)) return hop;
        next.emplace(b, hop);
      }
    }
    // Between different types there is no second hop; within one, ids are of one type.
    reached.merge(next);
  }
  return std::nullopt;
}

void Naive::bind_steps(const ir::Pattern& pattern, std::size_t next, Match& match,
                       std::vector<Match>& out) {
  if (next == pattern.steps.size()) {
    out.push_back(match);
    return;
  }
  const ir::Step& step = pattern.steps[next];
  if (!step.edge) {
    const auto hops = distance(step, match.at(step.from), match.at(step.to));
    if (hops && *hops >= step.hops_min) bind_steps(pattern, next + 1, match, out);
    return;
  }
  for (const Row& edge : graph_.at(step.table)) {
    if (!connects(edge, step, match)) continue;
    match[*step.edge] = &edge;
    bind_steps(pattern, next + 1, match, out);
  }
  match.erase(*step.edge);
}

bool Naive::holds(const ir::Pattern& pattern, const Match& match) {
  for (const ir::Pattern& absent : pattern.absent) {
    if (!matches_of(absent, match).empty()) return false;
  }
  for (const Expression& filter : pattern.filters) {
    const Value truth = value(filter, match, {});
    if (truth.is_null() || !*truth.as<bool>()) return false;
  }
  return true;
}

Value Naive::object(std::size_t variable, const Row& row) const {
  const TableId table = query_.variables[variable].table;
  const bool is_edge = schema()->edge_type(table) != nullptr;
  Value::Object out{{"@id"}, {row.id}};
  if (is_edge) out = {{"@id", "@src", "@dst"}, {row.id, row.src, row.dst}};
  const schema::RecordType& type = *table::type_of(*schema(), table);
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    out.names.push_back(type.properties[i].name);
    out.values.push_back(row.values[i]);
  }
  return out;
}

Value Naive::leaf(const Expression& expression, const Match& match, const Results& results) {
  switch (expression.op) {
    case Operator::literal: return expression.literal;
    case Operator::parameter: return parameters_[expression.index];
    case Operator::group_key: return (*results.keys)[expression.index];
    case Operator::aggregate: return (*results.aggregates)[expression.index];
    case Operator::output: return (*results.outputs)[expression.index];
    case Operator::exists: return !matches_of(*expression.pattern, match).empty();
    default: break;
  }
  const Row* row = match.at(expression.index);
  if (row == nullptr) return {};
  switch (expression.op) {
    case Operator::variable: return object(expression.index, *row);
    case Operator::property: return row->values[expression.property];
    case Operator::row_id: return row->id;
    case Operator::source_id: return row->src;
    case Operator::target_id: return row->dst;
    default: return table::type_of(*schema(), query_.variables[expression.index].table)->name;
  }
}

Value Naive::value(const Expression& expression, const Match& match, const Results& results) {
  const bool is_or = expression.op == Operator::any_of;
  if (is_or || expression.op == Operator::all_of) {
    bool is_unknown = false;
    for (const Expression& operand : expression.operands) {
      const Value truth = value(operand, match, results);
      if (truth.is_null()) {
        is_unknown = true;
      } else if (*truth.as<bool>() == is_or) {
        return is_or;
      }
    }
    return is_unknown ? Value() : Value(!is_or);
  }
  if (expression.op == Operator::coalesce) {
    for (const Expression& operand : expression.operands) {
      Value first = value(operand, match, results);
      if (!first.is_null()) return calculator_.as(first, expression.type.value.kind);
    }
    return {};
  }
  if (expression.operands.empty()) return leaf(expression, match, results);
  std::vector<Value> operands;
  for (const Expression& operand : expression.operands) {
    operands.push_back(value(operand, match, results));
  }
  using Kind = ir::ExpressionType::Kind;
  const Kind first = expression.operands[0].type.kind;
  if ((first == Kind::node || first == Kind::edge) && expression.op != Operator::is_null) {
    // Of nodes, equal means the same one: their tables and ids.
    const auto table = [&](std::size_t i) {
      return query_.variables[expression.operands[i].index].table;
    };
    if (operands[0].is_null() || operands[1].is_null()) return {};
    const bool same = table(0) == table(1) && operands[0].as<Value::Object>()->values[0] ==
                                                  operands[1].as<Value::Object>()->values[0];
    return same == (expression.op == Operator::equal);
  }
  return calculator_.apply(expression.op, operands, expression.type);
}

Value Naive::aggregate(const ir::Aggregate& aggregate, const std::vector<Match>& matches) {
  using Function = ir::AggregateFunction;
  std::vector<Value> values;
  for (const Match& match : matches) {
    Value one = value(aggregate.argument, match, {});
    const auto is_it = [&one](const Value& other) { return is_same(one, other); };
    const bool is_known = aggregate.distinct && std::any_of(values.begin(), values.end(), is_it);
    if (!one.is_null() && !is_known) values.push_back(std::move(one));
  }
  std::sort(values.begin(), values.end(),
            [](const Value& a, const Value& b) { return order(a, b) < 0; });
  if (aggregate.function == Function::count) return static_cast<std::int64_t>(values.size());
  if (aggregate.function == Function::collect) return values;
  if (values.empty()) return {};
  if (aggregate.function == Function::minimum) return values.front();
  if (aggregate.function == Function::maximum) return values.back();
  const columnar::ScalarKind kind = aggregate.type.value.kind;
  if (columnar::is_integer(kind)) return calculator_.total(values, kind);
  long double sum = 0;
  for (const Value& one : values) {
    std::visit(
        [&sum](const auto& held) {
          if constexpr (std::is_arithmetic_v<std::decay_t<decltype(held)>>) {
            sum += static_cast<long double>(held);
          }
        },
        one.variant());
  }
  if (aggregate.function == Function::average) sum /= static_cast<long double>(values.size());
  return static_cast<double>(sum);
}

std::vector<Naive::Group> Naive::groups_of(const std::vector<Match>& matches) {
  std::vector<Group> groups;
  if (query_.keys.empty()) groups.push_back({});
  for (const Match& match : matches) {
    std::vector<Value> keys;
    for (const Expression& key : query_.keys) keys.push_back(value(key, match, {}));
    const auto found = std::find_if(groups.begin(), groups.end(), [&keys](const Group& group) {
      return std::equal(keys.begin(), keys.end(), group.keys.begin(), group.keys.end(), is_same);
    });
    if (found != groups.end()) {
      found->matches.push_back(match);
    } else {
      groups.push_back({keys, {match}});
    }
  }
  return groups;
}

Naive::Line Naive::line_of(const Match& match, const Results& results) {
  Line line;
  for (const ir::Column& column : query_.columns) {
    line.cells.push_back(value(column.value, match, results));
  }
  Results with_outputs = results;
  with_outputs.outputs = &line.cells;
  for (const ir::Order& by : query_.order) {
    line.order.push_back(value(by.value, match, with_outputs));
  }
  for (std::size_t i = 0; !query_.grouped && !query_.distinct && i < query_.variables.size(); ++i) {
    const auto bound = match.find(i);
    const bool has_row = bound != match.end() && bound->second != nullptr;
    line.ids.push_back(has_row ? bound->second->id : std::string());
  }
  return line;
}

NaiveAnswer Naive::run() {
  const std::vector<Match> matches = matches_of(query_.match, {});
  std::vector<Line> lines;
  if (query_.grouped) {
    for (const Group& group : groups_of(matches)) {
      std::vector<Value> aggregates;
      for (const ir::Aggregate& one : query_.aggregates) {
        aggregates.push_back(aggregate(one, group.matches));
      }
      lines.push_back(line_of({}, {&group.keys, &aggregates, nullptr}));
    }
  } else {
    for (const Match& match : matches) lines.push_back(line_of(match, {}));
  }
  if (query_.distinct) {
    std::vector<Line> unique;
    for (Line& line : lines) {
      const auto is_it = [&line](const Line& other) {
        return std::equal(line.cells.begin(), line.cells.end(), other.cells.begin(), is_same);
      };
      if (std::none_of(unique.begin(), unique.end(), is_it)) unique.push_back(std::move(line));
    }
    lines = std::move(unique);
  }
  if (!query_.order.empty()) {
    std::stable_sort(lines.begin(), lines.end(), [this](const Line& a, const Line& b) {
      for (std::size_t i = 0; i < query_.order.size(); ++i) {
        const int found = order(a.order[i], b.order[i]);
        if (found != 0) return query_.order[i].descending ? found > 0 : found < 0;
      }
      return a.ids < b.ids;
    });
  }
  NaiveAnswer answer;
  for (Line& line : lines) answer.rows.push_back(std::move(line.cells));
  const auto count = [this](const std::optional<Expression>& expression) {
    std::optional<std::uint64_t> out;
    if (!expression) return out;
    const Value number = value(*expression, {}, {});
    if (!number.is_null()) out = static_cast<std::uint64_t>(*number.as<std::int64_t>());
    return out;
  };
  answer.offset = count(query_.offset).value_or(0);
  answer.limit = count(query_.limit);
  answer.is_error = calculator_.is_beyond();
  return answer;
}

}  // namespace

NaiveAnswer evaluate(const ir::ReadQuery& query, const std::vector<Value>& parameters,
                     const SmallGraph& graph) {
  return Naive(query, parameters, graph).run();
}

}  // namespace braid::query_test
