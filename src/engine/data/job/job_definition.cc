// SPDX-License-Identifier: Apache-2.0
#include "engine/data/job/job_definition.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "query/algorithms/catalog.h"
#include "storage/table/schemaless_row.h"

namespace braid::engine {
namespace {

Result<const algorithms::Algorithm*> job_algorithm(const job::Definition& definition) {
  const std::string wanted = base::lower_case(definition.algorithm);
  std::string known;
  for (const algorithms::Algorithm& algorithm : algorithms::kAlgorithms) {
    const std::string full = base::lower_case(algorithm.procedure);
    const std::string name = full.substr(algorithms::kProcedurePrefix.size());
    if (wanted == name || wanted == full) return &algorithm;
    known += (known.empty() ? "" : ", ") + name;
  }
  return Error(ErrorCode::bad_request,
               fmt::format("unknown algorithm \"{}\"", definition.algorithm))
      .with("remedy", "use one of: " + known);
}

Status check_job_names(const std::vector<std::string>& names) {
  std::set<std::string_view> seen;
  for (const std::string& name : names) {
    if (name.empty() || base::utf8_end(name) != name.size())
      return Error(ErrorCode::bad_request, "a name in the job is empty or is not UTF-8");
    if (!seen.insert(name).second)
      return Error(ErrorCode::bad_request, fmt::format("\"{}\" is given twice", name));
  }
  return Unit{};
}

template <class Types>
Status check_job_types(const std::vector<std::string>& names, const Types& declared,
                       std::string_view kind) {
  using Type = std::ranges::range_value_t<Types>;
  const auto name_of_type = [](const Type& type) { return std::string_view(type.name); };
  for (const std::string& name : names) {
    if (std::ranges::count(declared, name, &Type::name) > 0) continue;
    const Error error(ErrorCode::type_error,
                      fmt::format("the schema has no {} type \"{}\"", kind, name));
    return base::suggesting(error.with("type", name), name, declared, name_of_type);
  }
  return Unit{};
}

/// `algorithm` is null for an external job.
Status check_job_property(const schema::NodeType& type, const std::string& name,
                          const algorithms::Algorithm* algorithm) {
  if (type.is_schemaless) return Unit{};
  const char* const suitable = algorithm == nullptr || algorithm->is_float ? "F64?" : "I64?";
  const auto refusal = [&](std::string_view problem) {
    return Error(ErrorCode::type_error,
                 fmt::format("the job cannot write {}.{}: {}", type.name, name, problem))
        .with("type", type.name)
        .with("field", name);
  };
  const auto index = type.property_index(name);
  if (!index) {
    return refusal("the property does not exist")
        .with("remedy",
              fmt::format("add it with \"<@schema apply>\", for example as \"{}: {}\""_refs, name,
                          suitable));
  }
  if (type.is_key_member(*index)) return refusal("the property is part of the key");
  if (algorithm == nullptr) return Unit{};
  const columnar::PropertyType& held = type.properties[*index].type;
  const bool holds_result =
      held.kind == columnar::ScalarKind::json ||
      (held.shape == columnar::Shape::scalar && columnar::is_numeric(held.kind) &&
       (!algorithm->is_float || !columnar::is_integer(held.kind)));
  if (holds_result && (held.nullable || !algorithm->takes_source)) return Unit{};
  return refusal("its type is " + columnar::to_string(held))
      .with("remedy", fmt::format("use a property of type {}", suitable));
}

bool job_reads_row(const job::Definition& definition, const schema::NodeType& type,
                   const table::RowImage& row) {
  return !type.is_schemaless || definition.types.empty() ||
         table::has_label_or_type(row, definition.types);
}

/// The elementId() of the node whose id, or `Type:id`, is in the option `source`.
Result<Value> job_source(const job::Definition& definition, const table::Image& image) {
  const auto* const source = columnar::find_field_as<std::string>(definition.options, "source");
  if (source == nullptr) {
    return Error(ErrorCode::bad_request, "the algorithm needs the id of a source node, as a string")
        .with("remedy", R"(give it in the options: {"source": "ID"})");
  }
  std::vector<std::string> found;
  for (const schema::NodeType* const type : job_node_types(definition, image.schema())) {
    const std::string prefix = type->is_schemaless ? "" : type->name + ":";
    const std::string id = source->substr(source->starts_with(prefix) ? prefix.size() : 0);
    BRAID_ASSIGN(const auto stored, image.row(type->id, id));
    if (stored && job_reads_row(definition, *type, stored->row)) found.push_back(prefix + id);
  }
  if (found.size() == 1) return Value(found.front());
  if (found.empty())
    return Error(ErrorCode::not_found, "the source is not among the job's nodes")
        .with("id", *source);
  return Error(ErrorCode::bad_request, "nodes of several types have the id of the source")
      .with("remedy", fmt::format("add its type, as in \"{}\"", found.front()));
}

Result<Value::Object> procedure_options(const job::Definition& definition,
                                        const algorithms::Algorithm& algorithm) {
  Value::Object options;
  const auto add = [&](const std::string& name, Value value) {
    columnar::append_field(options, name, std::move(value));
  };
  for (std::size_t i = 0; i < definition.options.names.size(); ++i) {
    const std::string& name = definition.options.names[i];
    if (name == "labels" || name == "types") {
      return Error(ErrorCode::bad_request,
                   fmt::format("a job does not take the option \"{}\"", name))
          .with("remedy", "select its nodes and edges with <type> and <edge>"_refs);
    }
    if (name == "sources") {
      return Error(ErrorCode::unsupported, "a job does not take the option \"sources\"")
          .with("remedy", "call algo.pageRank in a statement, and store its scores with SET");
    }
    if (name != "source" || !algorithm.takes_source) add(name, definition.options.values[i]);
  }
  if (!definition.types.empty())
    add("labels", Value::List(definition.types.begin(), definition.types.end()));
  if (!definition.edges.empty())
    add("types", Value::List(definition.edges.begin(), definition.edges.end()));
  return options;
}

Result<std::vector<job::NodeResult>> call_job_procedure(const job::Definition& definition,
                                                        const Snapshot& input, const Value& source,
                                                        QueryOptions options) {
  BRAID_ASSIGN(const auto* const algorithm, job_algorithm(definition));
  Parameters parameters;
  BRAID_ASSIGN(parameters["options"], procedure_options(definition, *algorithm));
  if (algorithm->takes_source) parameters["source"] = source;
  const std::string text = fmt::format(
      "CALL {0}({1}$options) YIELD node, {2} RETURN id(node), {3}, {2}", algorithm->procedure,
      algorithm->takes_source ? "$source, " : "", algorithm->result,
      Handles::core(input)->image().schema().is_schemaless() ? "''"
                                                             : "split(elementId(node), ':')[0]");
  options.language = Language::kCypher;
  options.idle_ms_max = 0;
  auto cursor = input.stream(text, parameters, options);
  if (!cursor) return base::without_span(cursor.error());
  std::vector<job::NodeResult> results;
  for (;;) {
    const auto rows = cursor->next();
    if (!rows) return base::without_span(rows.error());
    if (rows->empty()) return results;
    for (const std::vector<Value>& row : *rows)
      results.push_back({{*row[0].as<std::string>(), *row[1].as<std::string>()}, {row[2]}});
  }
}

/// Adds null for the nodes without a result, which may have a value from an earlier job.
Status add_unreached_nodes(const job::Definition& definition, const table::Image& image,
                           std::vector<job::NodeResult>& results) {
  std::set<std::pair<std::string, std::string>> reached;
  for (const job::NodeResult& result : results) reached.emplace(result.node.type, result.node.id);
  for (const schema::NodeType* const type : job_node_types(definition, image.schema())) {
    const std::string name = type->is_schemaless ? "" : type->name;
    BRAID_TRY(image.scan(type->id, [&](const table::StoredRow& stored) -> Status {
      if (job_reads_row(definition, *type, stored.row) && !reached.contains({name, stored.row.id}))
        results.push_back({{stored.row.id, name}, {Value()}});
      return Unit{};
    }));
  }
  return Unit{};
}

}  // namespace

std::vector<const schema::NodeType*> job_node_types(const job::Definition& definition,
                                                    const schema::Schema& schema) {
  std::vector<const schema::NodeType*> types;
  for (const schema::NodeType& type : schema.node_types()) {
    if (type.is_schemaless || definition.types.empty() ||
        std::ranges::count(definition.types, type.name) > 0)
      types.push_back(&type);
  }
  return types;
}

Result<std::vector<const schema::NodeType*>> job_result_types(const job::Definition& definition,
                                                              const schema::Schema& schema) {
  const algorithms::Algorithm* algorithm = nullptr;
  if (!definition.algorithm.empty()) {
    BRAID_ASSIGN(algorithm, job_algorithm(definition));
  }
  std::vector<const schema::NodeType*> types;
  Status fits = Error(ErrorCode::type_error, "the branch has none of the job's node types");
  for (const schema::NodeType* const type : job_node_types(definition, schema)) {
    fits = Unit{};
    for (const std::string& name : definition.write) {
      if (fits) fits = check_job_property(*type, name, algorithm);
    }
    if (fits) types.push_back(type);
    if (!fits && algorithm != nullptr) return fits.error();
  }
  if (types.empty()) return fits.error();
  return types;
}

// A search without a source checks the names, and does not copy the graph.
Status check_job_selection(const job::Definition& definition, const Snapshot& input) {
  Value::Object options;
  if (!definition.types.empty())
    columnar::append_field(options, "labels",
                           Value::List(definition.types.begin(), definition.types.end()));
  if (!definition.edges.empty())
    columnar::append_field(options, "types",
                           Value::List(definition.edges.begin(), definition.edges.end()));
  const auto* const weight = columnar::find_field_as<std::string>(definition.options, "weight");
  if (weight != nullptr && !definition.algorithm.empty()) {
    columnar::append_field(options, "weight", *weight);
    columnar::append_field(options, "defaultWeight", 1.0);
  }
  if (options.names.empty()) return Unit{};
  Parameters parameters;
  parameters["options"] = std::move(options);
  QueryOptions cypher;
  cypher.language = Language::kCypher;
  const auto checked =
      input.query("CALL algo.shortestPath(null, null, $options)", parameters, cypher);
  return checked ? Status(Unit{}) : base::without_span(checked.error());
}

Status check_job_definition(const job::Definition& definition,
                            const std::shared_ptr<const SnapshotCore>& pinned,
                            const schema::Schema& target) {
  const SnapshotCore& input = *pinned;
  if (definition.algorithm.empty() == definition.external.empty())
    return Error(ErrorCode::bad_request, "a job needs either an algorithm or an external name");
  BRAID_TRY(check_job_names({definition.algorithm + definition.external}));
  for (const auto* const names : {&definition.types, &definition.edges, &definition.write})
    BRAID_TRY(check_job_names(*names));
  if (const schema::Schema& schema = input.image().schema(); !schema.is_schemaless()) {
    BRAID_TRY(check_job_types(definition.types, schema.node_types(), "node"));
    BRAID_TRY(check_job_types(definition.edges, schema.edge_types(), "edge"));
  } else {
    BRAID_TRY(check_job_selection(definition, Snapshot(pinned)));
  }
  BRAID_TRY(job_result_types(definition, target));
  if (definition.algorithm.empty()) return Unit{};
  if (definition.write.size() != 1) {
    return Error(ErrorCode::bad_request, "an algorithm writes exactly one property")
        .with("remedy", "name it with <write>"_refs);
  }
  BRAID_ASSIGN(const auto* const algorithm, job_algorithm(definition));
  if (algorithm->takes_source) BRAID_TRY(job_source(definition, input.image()));
  // The procedure checks its own options, on a branch with the same schema and no rows.
  manifest::Branch empty;
  empty.catalog = input.branch().catalog;
  BRAID_ASSIGN(auto root, input.core()->root());
  const Snapshot no_rows(
      std::make_shared<const SnapshotCore>(input.core(), std::move(root), std::move(empty)));
  job::Definition checked = definition;
  if (input.image().schema().is_schemaless()) checked.types = checked.edges = {};
  BRAID_TRY(call_job_procedure(checked, no_rows, Value(), {}));
  return Unit{};
}

Result<std::vector<job::NodeResult>> compute_job(const job::Definition& definition,
                                                 const Snapshot& input, QueryOptions options) {
  BRAID_ASSIGN(const auto* const algorithm, job_algorithm(definition));
  if (!algorithm->takes_source)
    return call_job_procedure(definition, input, Value(), std::move(options));
  const table::Image& image = Handles::core(input)->image();
  BRAID_ASSIGN(const Value source, job_source(definition, image));
  BRAID_ASSIGN(auto results, call_job_procedure(definition, input, source, std::move(options)));
  BRAID_TRY(add_unreached_nodes(definition, image, results));
  return results;
}

}  // namespace braid::engine
