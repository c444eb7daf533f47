// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/random_query.h"

#include <algorithm>
#include <functional>
#include <optional>

#include "query/lang/gq/ir/typing.h"
#include "support/ir/verify.h"

namespace braid::query_test {
namespace {

using columnar::ScalarKind;
using columnar::Shape;
using ir::Expression;
using ir::Operator;
using ir::Pattern;

/// Kinds that compare with each other.
enum class Family { number, text, truth, date, time };

std::optional<Family> family_of(const ir::ExpressionType& type) {
  if (type.kind != ir::ExpressionType::Kind::value || type.value.shape == Shape::list) return {};
  switch (type.value.kind) {
    case ScalarKind::string: return Family::text;
    case ScalarKind::boolean: return Family::truth;
    case ScalarKind::date: return Family::date;
    case ScalarKind::date_time: return Family::time;
    case ScalarKind::json:
    case ScalarKind::blob: return {};
    default: return Family::number;
  }
}

class Generator {
 public:
  explicit Generator(Chance& chance) : chance_(chance) {}

  RandomQuery run() && {
    out_.query.name = "random";
    out_.query.match = pattern({}, 2, 1);
    for (std::size_t i = 0; i < out_.query.variables.size(); ++i) {
      if (is_bound_at_top(out_.query.match, i)) bound_.push_back(i);
    }
    is_safe_ = false;
    one_in(3) ? group() : project();
    one_in(3) ? finish_with_order() : (void)0;
    if (one_in(4)) out_.query.limit = ir::literal(std::int64_t(pick(chance_, 5)));
    if (one_in(6)) out_.query.offset = ir::literal(std::int64_t(pick(chance_, 3)));
    return std::move(out_);
  }

 private:
  bool one_in(std::size_t of) { return pick(chance_, of) == 0; }
  template <class List>
  const auto& one_of(const List& values) {
    return values[pick(chance_, values.size())];
  }

  static bool is_bound_at_top(const Pattern& pattern, std::size_t variable) {
    const auto has = [variable](const ir::Step& step) { return step.edge == variable; };
    return std::count(pattern.nodes.begin(), pattern.nodes.end(), variable) > 0 ||
           std::any_of(pattern.steps.begin(), pattern.steps.end(), has) ||
           std::any_of(pattern.optional.begin(), pattern.optional.end(),
                       [variable](const Pattern& p) { return is_bound_at_top(p, variable); });
  }

  std::size_t new_variable(ir::Variable::Kind kind, TableId table) {
    const std::size_t index = out_.query.variables.size();
    out_.query.variables.push_back({"v" + std::to_string(index), kind, table});
    return index;
  }

  /// Nodes of the table among these, or a new one.
  std::size_t node_of(TableId table, std::vector<std::size_t>& nodes, Pattern& pattern) {
    for (const std::size_t node : nodes) {
      if (out_.query.variables[node].table == table && !one_in(3)) return node;
    }
    const std::size_t node = new_variable(ir::Variable::Kind::node, table);
    nodes.push_back(node);
    pattern.nodes.push_back(node);
    return node;
  }

  Pattern pattern(std::vector<std::size_t> outer, std::size_t steps_max, std::size_t blocks) {
    Pattern out;
    std::vector<std::size_t> nodes = outer;
    std::vector<std::size_t> all = outer;
    const auto& edge_types = schema()->edge_types();
    const std::size_t steps = pick(chance_, steps_max + 1);
    for (std::size_t i = 0; i < steps; ++i) {
      const schema::EdgeType& type = one_of(edge_types);
      ir::Step step;
      step.table = type.id;
      step.from = node_of(schema()->from_type(type).id, nodes, out);
      step.to = node_of(schema()->to_type(type).id, nodes, out);
      const bool is_within = type.from == type.to;
      step.undirected = is_within && one_in(4);
      if (one_in(3)) {
        step.edge = new_variable(ir::Variable::Kind::edge, type.id);
        all.push_back(*step.edge);
      } else if (is_within && one_in(3)) {
        step.hops_min = 1 + static_cast<std::uint32_t>(pick(chance_, 2));
        step.hops_max = step.hops_min + static_cast<std::uint32_t>(pick(chance_, 4));
      }
      out.steps.push_back(step);
    }
    if (out.nodes.empty() && (outer.empty() || out.steps.empty())) {
      node_of(one_of(schema()->node_types()).id, nodes, out);
    }
    all.insert(all.end(), nodes.begin(), nodes.end());
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    const std::vector<std::size_t> before = std::exchange(bound_, all);
    if (blocks > 0 && one_in(4)) out.optional.push_back(inner_pattern(nodes));
    if (blocks > 0 && one_in(4)) out.absent.push_back(inner_pattern(nodes));
    if (!out.optional.empty()) {
      for (std::size_t i = 0; i < out_.query.variables.size(); ++i) {
        if (is_bound_at_top(out.optional[0], i)) bound_.push_back(i);
      }
    }
    blocks_ = blocks;
    for (std::size_t i = pick(chance_, 3); i > 0; --i) out.filters.push_back(truth(2));
    bound_ = before;
    return out;
  }
  Pattern inner_pattern(const std::vector<std::size_t>& nodes) {
    Pattern inner = pattern(nodes, 1, 0);
    return inner;
  }

  /// An expression over the variables that are bound, of the family.
  Expression value(Family family, std::size_t depth) {
    if (depth > 0 && one_in(3)) {
      if (auto made = computed(family, depth - 1)) return *std::move(made);
    }
    std::vector<Expression> all;
    for (const std::size_t variable : bound_) {
      const schema::RecordType& type =
          *table::type_of(*schema(), out_.query.variables[variable].table);
      for (std::size_t p = 0; p < type.properties.size(); ++p) {
        Expression property = ir::property(out_.query.variables, variable, p, *schema());
        if (family_of(property.type) == family) all.push_back(std::move(property));
      }
      if (family == Family::text) {
        all.push_back(ir::variable(out_.query.variables, variable, Operator::row_id));
        all.push_back(ir::variable(out_.query.variables, variable, Operator::type_name));
      }
    }
    if (!all.empty() && !one_in(3)) return one_of(all);
    Value constant = some_constant(family);
    if (!one_in(3)) return ir::literal(std::move(constant));
    columnar::PropertyType type = ir::literal(constant).type.value;
    type.nullable = true;
    const std::string name = "p" + std::to_string(out_.parameters.size());
    out_.query.parameters.push_back({name, type});
    out_.parameters.push_back(one_in(6) ? Value() : std::move(constant));
    return ir::parameter(out_.query.parameters, out_.parameters.size() - 1);
  }

  Value some_constant(Family family) {
    columnar::PropertyType type;
    switch (family) {
      case Family::number: {
        const std::vector<ScalarKind> kinds{ScalarKind::i64, ScalarKind::f64, ScalarKind::u64};
        type.kind = one_of(kinds);
        break;
      }
      case Family::text: type.kind = ScalarKind::string; break;
      case Family::truth: type.kind = ScalarKind::boolean; break;
      case Family::date: type.kind = ScalarKind::date; break;
      case Family::time: type.kind = ScalarKind::date_time; break;
    }
    return random_value(chance_, type);
  }

  std::optional<Expression> made(Operator op, std::vector<Expression> operands) {
    auto expression = ir::make(op, std::move(operands));
    if (!expression) return std::nullopt;
    return *std::move(expression);
  }

  /// An operator that gives the family; of numbers in filters only such as never fail.
  std::optional<Expression> computed(Family family, std::size_t depth) {
    if (one_in(6) && !(is_safe_ && family == Family::number)) {
      return made(Operator::coalesce, {value(family, depth), value(family, depth)});
    }
    if (family == Family::truth) return truth(depth);
    if (family == Family::date) return made(Operator::to_date, {value(Family::time, depth)});
    if (family == Family::time) return made(Operator::to_date_time, {value(Family::date, depth)});
    if (family == Family::text) {
      const std::vector<Operator> ops{Operator::lower, Operator::upper, Operator::substring};
      const Operator op = one_of(ops);
      if (op != Operator::substring) return made(op, {value(family, depth)});
      std::vector<Expression> operands{value(family, depth),
                                       ir::literal(std::int64_t(pick(chance_, 3)))};
      if (one_in(2)) operands.push_back(ir::literal(std::int64_t(pick(chance_, 3))));
      return made(op, std::move(operands));
    }
    if (one_in(3)) return made(Operator::length, {value(Family::text, depth)});
    if (one_in(6)) return made(Operator::length, {some_list()});
    if (one_in(3)) {
      const std::vector<Operator> ops{Operator::year, Operator::month, Operator::day};
      return made(one_of(ops), {value(one_in(2) ? Family::date : Family::time, depth)});
    }
    if (is_safe_) return std::nullopt;
    const std::vector<Operator> two{Operator::add, Operator::subtract, Operator::multiply,
                                    Operator::divide, Operator::modulo};
    const std::vector<Operator> one{Operator::minus, Operator::absolute, Operator::round,
                                    Operator::floor, Operator::ceil};
    if (one_in(3)) return made(one_of(one), {value(family, depth)});
    return made(one_of(two), {value(family, depth), value(family, depth)});
  }

  Expression truth(std::size_t depth) {
    const std::vector<Family> families{Family::number, Family::number, Family::text,
                                       Family::truth,  Family::date,   Family::time};
    std::optional<Expression> out;
    while (!out) {
      const Family family = one_of(families);
      switch (pick(chance_, depth > 0 ? 10 : 5)) {
        case 0:
        case 1: {
          const std::vector<Operator> ops{
              Operator::equal,      Operator::equal,   Operator::not_equal,    Operator::less,
              Operator::less_equal, Operator::greater, Operator::greater_equal};
          out = made(one_of(ops), {value(family, depth), value(family, depth)});
          break;
        }
        case 2: out = made(Operator::is_null, {value(family, depth)}); break;
        case 3: {
          const Operator op = one_in(2) ? Operator::contains_text : Operator::starts_with;
          out = made(op, {value(Family::text, depth), value(Family::text, depth)});
          break;
        }
        case 4: out = element(depth); break;
        case 5: out = made(Operator::negation, {truth(depth - 1)}); break;
        case 6:
        case 7: {
          const Operator op = one_in(2) ? Operator::all_of : Operator::any_of;
          out = made(op, {truth(depth - 1), truth(depth - 1), truth(depth - 1)});
          break;
        }
        case 8: out = same_node(); break;
        default: out = some_exists();
      }
    }
    return *std::move(out);
  }

  /// A list of the rows, or an empty one instead of null.
  Expression some_list() {
    std::vector<Expression> lists = bound_lists();
    if (lists.empty()) return ir::literal(Value::List());
    return *ir::make(Operator::coalesce, {one_of(lists), ir::literal(Value::List())});
  }
  std::vector<Expression> bound_lists() {
    std::vector<Expression> lists;
    for (const std::size_t variable : bound_) {
      const schema::RecordType& type =
          *table::type_of(*schema(), out_.query.variables[variable].table);
      for (std::size_t p = 0; p < type.properties.size(); ++p) {
        if (type.properties[p].type.shape != Shape::list) continue;
        lists.push_back(ir::property(out_.query.variables, variable, p, *schema()));
      }
    }
    return lists;
  }

  std::optional<Expression> element(std::size_t depth) {
    const std::vector<Expression> lists = bound_lists();
    if (!lists.empty() && one_in(2)) {
      const Expression list = one_of(lists);
      const bool is_text = list.type.value.kind == ScalarKind::string;
      return made(Operator::contains_element,
                  {list, value(is_text ? Family::text : Family::number, depth)});
    }
    const Family family = one_in(2) ? Family::number : Family::text;
    if (one_in(3) && (family == Family::text || !is_safe_)) {
      auto list = made(Operator::list, {value(family, depth), value(family, depth)});
      if (!list) return std::nullopt;
      return made(Operator::contains_element, {*std::move(list), value(family, depth)});
    }
    Value::List elements;
    const ScalarKind kind = one_in(2) ? ScalarKind::i64 : ScalarKind::f64;
    columnar::PropertyType type;
    type.kind = family == Family::text ? ScalarKind::string : kind;
    for (std::size_t i = pick(chance_, 4); i > 0; --i) {
      elements.push_back(random_value(chance_, type));
    }
    Expression list = ir::literal(elements);
    if (one_in(4)) {  // without elements it has no type, and is not null either
      auto either = made(Operator::coalesce, {ir::literal(Value()), std::move(list)});
      if (!either) return std::nullopt;
      list = *std::move(either);
    }
    return made(Operator::contains_element, {std::move(list), value(family, depth)});
  }

  std::optional<Expression> same_node() {
    std::vector<std::size_t> nodes;
    for (const std::size_t variable : bound_) {
      if (out_.query.variables[variable].kind == ir::Variable::Kind::node)
        nodes.push_back(variable);
    }
    if (nodes.empty()) return std::nullopt;
    return made(one_in(2) ? Operator::equal : Operator::not_equal,
                {ir::variable(out_.query.variables, one_of(nodes)),
                 ir::variable(out_.query.variables, one_of(nodes))});
  }

  std::optional<Expression> some_exists() {
    if (blocks_ == 0) return std::nullopt;
    std::vector<std::size_t> nodes;
    for (const std::size_t variable : bound_) {
      if (out_.query.variables[variable].kind == ir::Variable::Kind::node)
        nodes.push_back(variable);
    }
    const std::vector<std::size_t> before = bound_;
    const std::size_t blocks = std::exchange(blocks_, 0);
    Expression out = *ir::exists(pattern(nodes, 1, 0));
    bound_ = before;
    blocks_ = blocks;
    return out;
  }

  void add_column(Expression value) {
    out_.query.columns.push_back(
        {"c" + std::to_string(out_.query.columns.size()), std::move(value)});
  }
  Expression any_value() {
    const std::vector<Family> families{Family::number, Family::text, Family::truth, Family::date,
                                       Family::time};
    return value(one_of(families), 2);
  }
  void project() {
    for (std::size_t i = 1 + pick(chance_, 3); i > 0; --i) {
      add_column(one_in(4) ? ir::variable(out_.query.variables, one_of(bound_)) : any_value());
    }
    out_.query.distinct = one_in(4);
  }
  void group() {
    ir::ReadQuery& query = out_.query;
    query.grouped = true;
    for (std::size_t i = pick(chance_, 3); i > 0; --i) {
      query.keys.push_back(any_value());
      add_column(ir::result(Operator::group_key, query.keys.size() - 1, query.keys.back().type));
    }
    const std::vector<ir::AggregateFunction> functions{
        ir::AggregateFunction::count,   ir::AggregateFunction::sum,
        ir::AggregateFunction::average, ir::AggregateFunction::minimum,
        ir::AggregateFunction::maximum, ir::AggregateFunction::collect};
    while (query.aggregates.empty() || one_in(2)) {
      // Results are compared exactly: sums of integers only, averages of small integers only.
      Expression argument = one_in(3) ? ir::variable(query.variables, one_of(bound_)) : any_value();
      const ir::AggregateFunction function = one_of(functions);
      const ScalarKind kind = argument.type.value.kind;
      if (function == ir::AggregateFunction::sum && !columnar::is_integer(kind)) continue;
      if (function == ir::AggregateFunction::average && kind != ScalarKind::i32) continue;
      auto made = ir::aggregate(function, one_in(3), std::move(argument));
      if (!made) continue;
      query.aggregates.push_back(*std::move(made));
      add_column(ir::result(Operator::aggregate, query.aggregates.size() - 1,
                            query.aggregates.back().type));
    }
  }

  void finish_with_order() {
    ir::ReadQuery& query = out_.query;
    const auto can_order = [](const ir::ExpressionType& type) {
      return family_of(type).has_value();
    };
    // Groups and distinct rows by all of their columns, which leaves nothing open.
    const bool by_columns = query.grouped || query.distinct;
    if (by_columns && !std::all_of(query.columns.begin(), query.columns.end(),
                                   [&](const auto& c) { return can_order(c.value.type); })) {
      return;
    }
    if (!by_columns) {
      query.order.push_back({any_value(), one_in(2)});
      return;
    }
    for (std::size_t i = 0; i < query.columns.size(); ++i) {
      query.order.push_back(
          {ir::result(Operator::output, i, query.columns[i].value.type), one_in(2)});
    }
  }

  Chance& chance_;
  RandomQuery out_;
  /// Variables that expressions may use here.
  std::vector<std::size_t> bound_;
  /// Whether a block may stand here.
  std::size_t blocks_ = 0;
  /// No operator that can fail.
  bool is_safe_ = true;
};

}  // namespace

RandomQuery random_query(Chance& chance) {
  for (;;) {
    // What was begun and given up may have left a variable that nothing binds.
    RandomQuery random = Generator(chance).run();
    if (ir::verify(random.query, *schema())) return random;
  }
}

}  // namespace braid::query_test
