// SPDX-License-Identifier: Apache-2.0
// Runs Cypher statements on in-memory graphs through the public API. It reads one JSON request per
// line and writes one JSON reply per line; driver.py is the client.
#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "braid/graph.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"

namespace braid {
namespace {

using Json = nlohmann::json;

Value decode(const Json& json) {
  if (json.is_null()) return {};
  if (json.is_boolean()) return json.get<bool>();
  if (json.is_number_integer()) return json.get<std::int64_t>();
  if (json.is_number()) return json.get<double>();
  if (json.is_string()) return json.get<std::string>();
  Value::Object object;
  for (const auto& item : json.items()) {
    object.names.push_back(item.key());
    object.values.push_back(decode(item.value()));
  }
  return json.is_array() ? Value(std::move(object.values)) : Value(std::move(object));
}

/// What JSON cannot express is an object whose only key names the type.
Json encode(const Value& value) {
  if (value.is_null()) return nullptr;
  if (const auto* flag = value.as<bool>()) return *flag;
  if (const auto* integer = value.as<std::int64_t>()) return *integer;
  if (const auto* integer = value.as<std::int32_t>()) return *integer;
  if (const auto* integer = value.as<std::uint64_t>()) return *integer;
  if (const auto* text = value.as<std::string>()) return *text;
  if (const auto* real = value.as<double>()) return {{"float", fmt::format("{}", *real)}};
  if (const auto* date = value.as<Date>()) return {{"date", date->days}};
  if (const auto* instant = value.as<DateTime>()) return {{"datetime", instant->ms}};
  if (const auto* list = value.as<Value::List>()) {
    Json out = Json::array();
    for (const Value& element : *list) out.push_back(encode(element));
    return out;
  }
  const auto* object = value.as<Value::Object>();
  if (object == nullptr) return {{"unexpected", value.variant().index()}};
  Json fields = Json::object();
  for (std::size_t index = 0; index < object->names.size(); ++index) {
    fields[object->names[index]] = encode(object->values[index]);
  }
  switch (value.tag()) {
    case Value::Tag::kNode: return {{"node", fields}};
    case Value::Tag::kEdge: return {{"edge", fields}};
    case Value::Tag::kPath: return {{"path", fields}};
    default: return {{"map", fields}};
  }
}

Json error_reply(const Error& error) {
  Json out{{"code", std::string(name_of(error.code()))}, {"message", error.message()}};
  for (const auto& [name, value] : error.details()) out.emplace(name, value);
  return {{"error", out}};
}

std::vector<Procedure::Field> fields_of(const Json& fields) {
  using enum Procedure::Type;
  const std::map<std::string, Procedure::Type> types = {
      {"ANY", kAny},       {"BOOLEAN", kBool},  {"INTEGER", kInteger}, {"FLOAT", kFloat},
      {"NUMBER", kNumber}, {"STRING", kString}, {"LIST", kList},       {"MAP", kMap}};
  std::vector<Procedure::Field> out;
  for (const Json& field : fields) {
    out.push_back({field[0].get<std::string>(), types.at(field[1].get<std::string>())});
  }
  return out;
}

/// A procedure that returns the rest of each table row that starts with its arguments.
Procedure procedure_of(const Json& json) {
  auto run = [table = decode(json["rows"])](const std::vector<Value>& arguments) {
    Procedure::Rows rows;
    for (const Value& row : *table.as<Value::List>()) {
      const Value::List& cells = *row.as<Value::List>();
      const auto [argument, cell] = std::ranges::mismatch(arguments, cells);
      if (argument == arguments.end()) rows.emplace_back(cell, cells.end());
    }
    return Result<Procedure::Rows>(std::move(rows));
  };
  return {json["name"].get<std::string>(), fields_of(json["arguments"]), fields_of(json["results"]),
          std::move(run)};
}

/// `off` has a bit for each of optimizer::kSwitches. `eager` makes a small graph take the paths
/// that are meant for large ones.
runtime::Options executor_of(const Json& settings) {
  runtime::Options options;
  unsigned off = settings.value("off", 0U);
  for (const auto one : optimizer::kSwitches) {
    options.switches.*one = (off & 1U) == 0;
    off >>= 1U;
  }
  options.threads = settings.value("threads", options.threads);
  options.batch_rows = settings.value("batch_rows", options.batch_rows);
  if (settings.value("eager", false)) {
    options.morsel_work = 1;
    options.rows_per_lookup = 1e9;
  }
  return options;
}

Json open_graph(const Json& request, std::optional<Graph>& graph) {
  OpenOptions options;
  for (const Json& procedure : request["procedures"])
    options.procedures.push_back(procedure_of(procedure));
  const auto opened = engine::GraphCore::in_memory(
      env::real_env(), request["schema"].get<std::string>(),
      {.open = options, .query = executor_of(request.value("executor", Json::object()))});
  if (!opened) return error_reply(opened.error());
  graph.emplace(engine::Handles::graph(*opened));
  return Json::object();
}

Json execute(const Json& request, Graph& graph) {
  Parameters parameters;
  for (const auto& item : request["parameters"].items())
    parameters[item.key()] = decode(item.value());
  const auto text = request["query"].get<std::string>();
  MutateOptions options;
  options.language =
      request.value("language", "cypher") == "gq" ? Language::kGq : Language::kCypher;
  const Result<StatementResult> result = graph.execute(text, parameters, options);
  if (!result) return error_reply(result.error());
  Json rows = Json::array();
  for (const std::vector<Value>& row : result->returned.rows) rows.push_back(encode(row));
  return {{"columns", result->returned.columns}, {"rows", rows}};
}

Json reply_to(const Json& request, std::optional<Graph>& graph) {
  if (request.contains("schema")) return open_graph(request, graph);
  if (!request.contains("optimize")) return execute(request, graph.value());
  const auto optimized = graph.value().optimize();
  return optimized ? Json::object() : error_reply(optimized.error());
}

}  // namespace
}  // namespace braid

int main() {
  std::optional<braid::Graph> graph;
  for (std::string line; std::getline(std::cin, line);) {
    std::cout << braid::reply_to(nlohmann::json::parse(line), graph) << '\n' << std::flush;
  }
}
