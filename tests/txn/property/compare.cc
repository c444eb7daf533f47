// SPDX-License-Identifier: Apache-2.0
#include "txn/property/compare.h"

#include <fmt/format.h>

#include "engine/admin/export.h"
#include "engine/statements/query_run.h"

namespace braid::model {
namespace {

Cell cell_of(const Value& value) {
  if (const auto* i64 = value.as<std::int64_t>()) return *i64;
  if (const auto* u32 = value.as<std::uint32_t>()) return std::int64_t{*u32};
  if (const auto* truth = value.as<bool>()) return *truth;
  if (const auto* text = value.as<std::string>()) return *text;
  return value.is_null() ? Cell() : Cell("a value of an unexpected type");
}

std::string in_query(const Type& edge) {
  std::string name = edge.name;
  name[0] = static_cast<char>(name[0] - 'A' + 'a');
  return name;
}

std::string ends_of(const Schema& schema, const Type& edge) {
  return fmt::format("$a: {} $b: {}", schema[edge.from].name, schema[edge.to].name);
}

std::string compare_rows(const Table& shown, const Table& expected) {
  for (const auto& [id, row] : expected) {
    const auto found = shown.find(id);
    if (found == shown.end()) return id + " is missing";
    if (found->second != row) return id + " is another";
  }
  for (const auto& [id, row] : shown) {
    if (!expected.contains(id)) return id + " should not be there";
  }
  return "";
}

std::string compare_export(const engine::SnapshotCore& snapshot, const Schema& schema,
                           const Graph& graph) {
  std::string text;
  const Status done = engine::export_jsonl(snapshot, {}, [&](std::string_view piece) -> Status {
    text += piece;
    return Unit{};
  });
  if (!done) return "export: " + to_string(done.error());
  const std::string expected = export_text(schema, graph);
  return text == expected ? "" : fmt::format("export:\n{}expected:\n{}", text, expected);
}

/// Whom each node reaches by one or more edges of a type, some of them by where the way begins.
std::string compare_ways(const engine::SnapshotCore& snapshot, const Schema& schema,
                         const Graph& graph, env::Xoshiro256& chance) {
  std::vector<std::size_t> edges;
  for (std::size_t i = 0; i < schema.size(); ++i) {
    if (schema[i].is_edge) edges.push_back(i);
  }
  const std::size_t index = edges[chance.below(edges.size())];
  const Type& type = schema[index];
  const bool is_within = type.from == type.to;
  const std::size_t hops = is_within ? 1 + chance.below(3) : 1;
  const bool both_ways = is_within && chance.one_in(3);
  Pairs expected = reached(graph, index, hops, both_ways);
  std::string only;
  if (!graph[type.from].empty() && chance.one_in(3)) {
    const auto at = static_cast<std::ptrdiff_t>(chance.below(graph[type.from].size()));
    const std::string id = std::next(graph[type.from].begin(), at)->first;
    only = " $a.@id = " + quoted(id);
    std::erase_if(expected, [&](const auto& pair) { return pair.first != id; });
  }
  const std::string name = both_ways ? "<" + in_query(type) + ">" : in_query(type);
  const std::string text = fmt::format(
      "query ways() {{ match {{ {} $a {}{{1,{}}} $b{} }} return {{ $a.@id, $b.@id }} }}",
      ends_of(schema, type), name, hops, only);
  const auto answer = engine::query_snapshot(snapshot, text, {});
  if (!answer) return fmt::format("{}: {}", text, to_string(answer.error()));
  Pairs shown;
  for (const auto& row : answer->rows) {
    shown.emplace(*row[0].as<std::string>(), *row[1].as<std::string>());
  }
  if (shown == expected && answer->rows.size() == expected.size()) return "";
  return fmt::format("{}: {} rows, expected {}", text, answer->rows.size(), expected.size());
}

}  // namespace

Result<Table> rows_in(const engine::SnapshotCore& snapshot, const Schema& schema,
                      std::size_t index) {
  const Type& type = schema[index];
  const std::size_t ids = type.is_edge ? 3 : 1;
  std::string columns = type.is_edge ? "$r.@id, $r.@src, $r.@dst" : "$r.@id";
  for (const Property& property : type.properties) columns += ", $r." + property.name;
  const std::string match = type.is_edge
                                ? ends_of(schema, type) + " $a $r: " + in_query(type) + " $b"
                                : "$r: " + type.name;
  BRAID_ASSIGN(
      const QueryResult answer,
      engine::query_snapshot(
          snapshot, fmt::format("query all() {{ match {{ {} }} return {{ {} }} }}", match, columns),
          {}));
  Table table;
  for (const std::vector<Value>& values : answer.rows) {
    Row row;
    if (type.is_edge) {
      row.from = *values[1].as<std::string>();
      row.to = *values[2].as<std::string>();
    }
    for (std::size_t i = ids; i < values.size(); ++i) row.cells.push_back(cell_of(values[i]));
    const std::string& id = *values[0].as<std::string>();
    if (!table.emplace(id, std::move(row)).second) {
      return Error(ErrorCode::internal, type.name + " " + id + " is there twice");
    }
  }
  return table;
}

std::string difference(const engine::SnapshotCore& snapshot, const Schema& schema,
                       const Graph& graph, env::Xoshiro256& chance) {
  for (std::size_t i = 0; i < schema.size(); ++i) {
    const auto rows = rows_in(snapshot, schema, i);
    if (!rows) return schema[i].name + ": " + to_string(rows.error());
    const std::string differs = compare_rows(*rows, graph[i]);
    if (!differs.empty()) return schema[i].name + " " + differs;
  }
  const std::string differs = chance.one_in(2) ? compare_export(snapshot, schema, graph) : "";
  return differs.empty() ? compare_ways(snapshot, schema, graph, chance) : differs;
}

}  // namespace braid::model
