// SPDX-License-Identifier: Apache-2.0
// Grouping, ordering, DISTINCT, OFFSET and LIMIT.
#include <algorithm>
#include <deque>
#include <utility>

#include "query/lang/sparql/executor.h"

namespace braid::sparql {
namespace {

struct Accumulator {
  using Kind = Aggregate::Kind;
  /// For a sum or a concatenation, an error once any input was one.
  Value value = Value::integer(0);
  std::string text;
  std::uint64_t count = 0;

  /// Returns the number of bytes by which the state grew.
  std::size_t add(const Aggregate& aggregate, const Value& input) {
    const std::size_t before = text.capacity() + value.owned_bytes();
    if (aggregate.kind == Kind::kSum || aggregate.kind == Kind::kAvg) {
      value = arithmetic('+', value, input);
    } else if (aggregate.kind == Kind::kGroupConcat) {
      if (input.type <= Type::kBlank) value = {};
      if (count != 0) text += aggregate.separator;
      if (!value.is_error()) text += input.text();
    } else if (input.is_error()) {
      return 0;
    } else if (count == 0 ||
               (aggregate.kind == Kind::kMin && std::is_lt(sort_order(input, value))) ||
               (aggregate.kind == Kind::kMax && std::is_gt(sort_order(input, value)))) {
      value = input;
    }
    ++count;
    return std::max(text.capacity() + value.owned_bytes(), before) - before;
  }

  Value finish(Aggregate::Kind kind) {
    if (kind == Kind::kCount) return Value::integer(count);
    if (kind == Kind::kGroupConcat)
      return value.is_error() ? value : Value::string(std::move(text));
    if (kind == Kind::kAvg && count != 0) return arithmetic('/', value, Value::integer(count));
    return count != 0 || kind == Kind::kSum || kind == Kind::kAvg ? value : Value();
  }
};

struct SortedRow {
  std::vector<Value> keys;
  std::vector<Id> ids;
  std::uint64_t arrival = 0;

  std::size_t size_bytes() const {
    std::size_t bytes = (2 * sizeof(SortedRow)) + (ids.capacity() * sizeof(Id));
    for (const Value& key : keys) bytes += sizeof(key) + key.owned_bytes();
    return bytes;
  }
};

/// A merge sort that polls the budget between runs.
template <class Less>
bool sort_rows(Runtime& runtime, std::span<SortedRow> rows, const Less& less) {
  constexpr std::size_t kRunRows = 16'384;
  const std::size_t half = rows.size() / 2;
  if (rows.size() <= kRunRows) {
    std::sort(rows.begin(), rows.end(), less);
  } else if (sort_rows(runtime, rows.first(half), less) &&
             sort_rows(runtime, rows.subspan(half), less)) {
    std::vector<SortedRow> left(half);
    std::ranges::move(rows.first(half), left.begin());
    for (std::size_t i = 0, right = half, to = 0; i < half; ++to)
      rows[to] =
          std::move(right < rows.size() && less(rows[right], left[i]) ? rows[right++] : left[i++]);
  }
  return runtime.step(rows.size());
}

}  // namespace

bool Executor::run_group(const Step& step, Row& row, Next next) {
  const Query& query = *step.query;
  const std::size_t width = query.aggregates.size();
  std::vector<Variable> visible(query.where.possible.begin(), query.where.possible.end());
  std::erase_if(visible, [&](Variable one) { return runtime_.operation().variables[one].empty(); });
  TupleSet groups(runtime_, query.keys.size());
  TupleSet solutions(runtime_, visible.size());
  TupleSet seen(runtime_, 3);
  datum::Reservation memory(runtime_.budget());
  std::deque<Accumulator> states;
  std::vector<Id> ids;
  const auto find_group = [&] {
    ids.clear();
    for (const Assignment& key : query.keys) ids.push_back(evaluate_id(key.expression, row));
    const auto [group, is_new] = groups.insert(ids);
    if (is_new && runtime_.check(memory.grow(width * sizeof(Accumulator))))
      states.resize(states.size() + width);
    return group;
  };
  const auto identify = [&](const Aggregate& aggregate) {
    if (aggregate.argument) return evaluate_id(*aggregate.argument, row);
    if (!aggregate.is_distinct) return Id{1};
    ids.clear();
    append_columns(visible, row, ids);
    return static_cast<Id>(solutions.insert(ids).first + 1);
  };
  if (query.keys.empty()) find_group();
  run(step.inputs[0], row, [&] {
    const std::size_t group = query.keys.empty() ? 0 : find_group();
    for (Id i = 0; i < width && runtime_.ok(); ++i) {
      const Aggregate& aggregate = query.aggregates[i];
      const bool is_count = aggregate.kind == Aggregate::Kind::kCount;
      const Id id = is_count || aggregate.is_distinct ? identify(aggregate) : 0;
      if (aggregate.is_distinct && !seen.insert(std::array{static_cast<Id>(group), i, id}).second)
        continue;
      Accumulator& state = states[(group * width) + i];
      if (is_count) {
        if (id != 0) ++state.count;
      } else if (aggregate.argument) {
        const Value input =
            aggregate.is_distinct ? runtime_.value(id) : evaluate(*aggregate.argument, row);
        runtime_.step_over(input);
        if (const std::size_t bytes = state.add(aggregate, input))
          runtime_.check(memory.grow(bytes));
      }
    }
    return runtime_.ok();
  });
  std::vector<Variable> columns;
  columns.reserve(query.keys.size() + width);
  for (const Assignment& key : query.keys) columns.push_back(key.target);
  for (const Aggregate& aggregate : query.aggregates) columns.push_back(aggregate.target);
  for (std::size_t group = 0; group < groups.size() && runtime_.ok(); ++group) {
    ids.assign(groups[group].begin(), groups[group].end());
    for (std::size_t i = 0; i < width; ++i)
      ids.push_back(runtime_.intern(states[(group * width) + i].finish(query.aggregates[i].kind)));
    if (!bind_columns(columns, ids, row, next)) return false;
  }
  return runtime_.ok();
}

bool Executor::run_sort(const Step& step, Row& row, Next next) {
  const Query& query = *step.query;
  const auto less = [&](const SortedRow& left, const SortedRow& right) {
    for (std::size_t i = 0; i < left.keys.size(); ++i) {
      if (!runtime_.step_over(left.keys[i])) return false;  // all rows are equal after a failure
      const auto order = sort_order(left.keys[i], right.keys[i]);
      if (std::is_neq(order)) return std::is_lt(order) != query.order[i].is_descending;
    }
    return left.arrival < right.arrival;
  };
  // With a limit, the rows are a heap of the best so far. run_slice() handles a limit of 0.
  const bool is_limited = !query.is_distinct && query.limit < UINT64_MAX - query.offset;
  std::vector<SortedRow> rows;
  datum::Reservation memory(runtime_.budget());
  std::uint64_t bytes = 0;
  SortedRow current;
  run(step.inputs[0], row, [&] {
    current.keys.clear();
    for (const OrderKey& key : query.order) {
      const Value& value = current.keys.emplace_back(evaluate(key.expression, row));
      if (value.owned) runtime_.check(runtime_.budget().check_room(current.size_bytes()));
    }
    ++current.arrival;
    if (is_limited && rows.size() == query.offset + query.limit) {
      if (!less(current, rows.front())) return runtime_.ok();
      std::pop_heap(rows.begin(), rows.end(), less);
      bytes -= rows.back().size_bytes();
      rows.pop_back();
    }
    current.ids.clear();
    append_columns(query.projection, row, current.ids);
    bytes += rows.emplace_back(current).size_bytes();
    if (is_limited) std::push_heap(rows.begin(), rows.end(), less);
    return runtime_.check(memory.resize(bytes));
  });
  return runtime_.ok() && sort_rows(runtime_, rows, less) &&
         std::ranges::all_of(rows, [&](const SortedRow& sorted) {
           return bind_columns(query.projection, sorted.ids, row, next);
         });
}

bool Executor::run_distinct(const Step& step, Row& row, Next next) {
  TupleSet seen(runtime_, step.query->projection.size());
  return run(step.inputs[0], row, [&] {
    probe_.clear();
    append_columns(step.query->projection, row, probe_);
    return !seen.insert(probe_).second || next();
  });
}

bool Executor::run_slice(const Step& step, Row& row, Next next) {
  const Query& query = *step.query;
  if (query.limit == 0) return true;
  std::uint64_t count = 0;
  bool more = true;
  run(step.inputs[0], row, [&] {
    if (++count <= query.offset) return true;
    more = next();
    return more && count - query.offset < query.limit;
  });
  return more && runtime_.ok();
}

}  // namespace braid::sparql
