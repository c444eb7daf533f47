// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/executor.h"

#include <algorithm>
#include <utility>

namespace braid::sparql {
namespace {

bool is_subtracted(std::span<const Variable> columns, std::span<const Id> ids, const Row& row) {
  bool overlaps = false;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (ids[i] == 0 || row[columns[i]] == 0) continue;
    if (ids[i] != row[columns[i]]) return false;
    overlaps = true;
  }
  return overlaps;
}

Result<std::vector<Bindings>> call_service(const Runtime& runtime, Id endpoint,
                                           const std::string& query) {
  if (!runtime.context().service)
    return Error(ErrorCode::denied, "SERVICE is disabled because no remote host is allowed");
  if (endpoint == 0 || !runtime.term(endpoint).is_iri())
    return Error(ErrorCode::type_error,
                 "the variable of SERVICE must be bound to an IRI before the clause");
  return runtime.context().service(runtime.term(endpoint).value, query);
}

}  // namespace

Status Executor::solve(Callback<const Row&> visit) {
  Row row = runtime_.initial_row();
  if (runtime_.ok()) run(plan_.root, row, [&] { return runtime_.ok() && visit(row); });
  return runtime_.status();
}

bool Executor::run(std::span<const Step> steps, Row& row, Next next) {
  if (steps.empty()) return next();
  if (steps.size() == 1) return run_step(steps[0], row, next);
  return run_step(steps[0], row, [&] { return run(steps.subspan(1), row, next); });
}

bool Executor::run_step(const Step& step, Row& row, Next next) {
  using enum Step::Kind;
  switch (step.kind) {
    case kMatch: return run_match(step, row, next);
    case kPath: return run_path(step, row, next);
    case kFilter:
      for (const Expression* filter : step.expressions) {
        if (!evaluate(*filter, row).truth().value_or(false)) return runtime_.ok();
      }
      return runtime_.ok() && next();
    case kBind: {
      if (!step.follows_bind) functions_.blank_scope = runtime_.new_blank_scope();
      const Id id = evaluate_id(*step.expressions[0], row);
      return bind_columns({&step.nodes[0].index, 1}, {&id, 1}, row, next);
    }
    case kUnion:
      return std::ranges::all_of(step.inputs, [&](const Pipeline& input) {
        return runtime_.step() && run(input, row, next);
      });
    case kOptional: return run_optional(step, row, next);
    case kGraph:
      return runtime_.each_graph(runtime_.id_of(step.nodes[0], row), [&](Id graph) {
        return bind_nodes(step.nodes, {graph, graph}, row, next);
      });
    case kHashJoin:
    case kMinus: return run_hash_join(step, row, next);
    case kValues: return run_values(*step.pattern, row, next);
    case kService: return run_service(*step.pattern, row, next);
    case kGroup: return run_group(step, row, next);
    case kSort: return run_sort(step, row, next);
    case kDistinct: return run_distinct(step, row, next);
    case kSlice: return run_slice(step, row, next);
  }
  return false;
}

bool Executor::bind_nodes(const Quad& nodes, const rdf::IdQuad& ids, Row& row, Next next) {
  std::array<Variable, 4> bound{};
  std::size_t count = 0;
  bool fits = true;
  for (std::size_t i = 0; i < nodes.size() && fits; ++i) {
    if (!nodes[i].is_variable()) continue;
    Id& cell = row[nodes[i].index];
    if (cell == 0) {
      cell = ids[i];
      bound[count++] = nodes[i].index;
    }
    fits = cell == ids[i];
  }
  const bool more = !fits || next();
  while (count != 0) row[bound[--count]] = 0;
  return more;
}

bool Executor::bind_columns(std::span<const Variable> columns, std::span<const Id> ids, Row& row,
                            Next next) {
  const std::size_t mark = trail_.size();
  bool fits = true;
  for (std::size_t i = 0; i < columns.size() && fits; ++i) {
    Id& cell = row[columns[i]];
    if (cell == 0) {
      cell = ids[i];
      trail_.push_back(columns[i]);
    }
    fits = ids[i] == 0 || cell == ids[i];
  }
  const bool more = runtime_.step() && (!fits || next());
  for (; trail_.size() > mark; trail_.pop_back()) row[trail_.back()] = 0;
  return more;
}

bool Executor::run_match(const Step& step, Row& row, Next next) {
  const Quad& nodes = step.nodes;
  const rdf::IdQuad pattern{runtime_.id_of(nodes[0], row), runtime_.id_of(nodes[1], row),
                            runtime_.id_of(nodes[2], row), runtime_.graph_of(nodes[3], row)};
  return runtime_.match(
      pattern, [&](const rdf::IdQuad& quad) { return bind_nodes(nodes, quad, row, next); });
}

bool Executor::run_optional(const Step& step, Row& row, Next next) {
  bool has_match = false;
  const auto matched = [&] {
    has_match = true;
    return next();
  };
  return run(step.inputs[0], row, matched) && (has_match || next());
}

const Executor::HashTable& Executor::hash_table(const Step& step, const Row& row) {
  constexpr std::size_t kTablesMax = 256;
  std::vector<Id> key;
  append_columns(step.fixed, row, key);
  auto& tables = tables_[&step];
  if (tables.size() > kTablesMax) tables.clear();
  const auto [entry, is_new] = tables.try_emplace(key, runtime_, step.keys.size());
  HashTable& table = entry->second;
  if (!is_new) return table;
  Row inner(row.size());
  for (const Variable one : step.fixed) inner[one] = row[one];
  run(step.inputs[0], inner, [&] {
    key.clear();
    append_columns(step.keys, inner, key);
    table.following.push_back(table.keys.insert(key).first);
    append_columns(step.columns, inner, table.cells);
    return runtime_.check(
        table.memory.resize((table.cells.capacity() * sizeof(Id)) +
                            (2 * table.following.capacity() * sizeof(std::size_t))));
  });
  // Replaces each row's key number by its link. Going backwards keeps the order of the input.
  table.first.assign(table.keys.size(), TupleSet::kAbsent);
  for (std::size_t i = table.following.size(); i-- > 0;)
    table.following[i] = std::exchange(table.first[table.following[i]], i);
  return table;
}

bool Executor::run_hash_join(const Step& step, Row& row, Next next) {
  const bool is_minus = step.kind == Step::Kind::kMinus;
  const std::size_t width = step.columns.size();
  if (is_minus && width == 0) return next();
  const HashTable& table = hash_table(step, row);
  probe_.clear();
  append_columns(step.keys, row, probe_);
  const std::size_t key = table.keys.find(probe_);
  for (std::size_t at = key == TupleSet::kAbsent ? key : table.first[key];
       at != TupleSet::kAbsent && runtime_.step(); at = table.following[at]) {
    const auto ids = std::span(table.cells).subspan(at * width, width);
    if (is_minus && is_subtracted(step.columns, ids, row)) return true;
    if (!is_minus && !bind_columns(step.columns, ids, row, next)) return false;
  }
  return runtime_.ok() && (!is_minus || next());
}

bool Executor::run_values(const Pattern& pattern, Row& row, Next next) {
  std::vector<Id> ids;
  for (const std::vector<Node>& nodes : pattern.rows) {
    ids.clear();
    for (const Node node : nodes) ids.push_back(runtime_.id_of(node, row));
    if (!bind_columns(pattern.columns, ids, row, next)) return false;
  }
  return true;
}

bool Executor::run_service(const Pattern& pattern, Row& row, Next next) {
  const auto solutions =
      call_service(runtime_, runtime_.id_of(pattern.nodes[0], row), pattern.service_query);
  if (!runtime_.check(runtime_.budget().poll())) return false;
  if (!solutions) return pattern.is_silent ? next() : runtime_.check(solutions.error());
  const std::vector<Variable> columns(pattern.possible.begin(), pattern.possible.end());
  const std::uint64_t scope = runtime_.new_blank_scope();
  for (const Bindings& solution : *solutions) {
    std::vector<Id> ids(columns.size());
    for (const auto& [name, term] : solution) {
      for (std::size_t i = 0; i < columns.size(); ++i) {
        if (runtime_.operation().variables[columns[i]] == name)
          ids[i] = runtime_.intern_in_scope(term, scope);
      }
    }
    if (!bind_columns(columns, ids, row, next)) return false;
  }
  return true;
}

}  // namespace braid::sparql
