// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/catalog.h"

#include "formats/json/json.h"

namespace braid::cluster {
namespace {

using json::member;

Value encode_graph(const GraphConfig& graph) {
  Value::List queries;
  for (const SourceFile& file : graph.queries) queries.push_back(encode_file(file));
  return json::object({{"schema", encode_file(graph.schema)},
                       {"queries", queries},
                       {"policy", encode_file(graph.policy)},
                       {"embedding_url", graph.embedding.url},
                       {"embedding_model", graph.embedding.model},
                       {"embedding_key_variable", graph.embedding.key_variable},
                       {"declared", graph.is_declared}});
}

GraphConfig decode_graph(const Value::Object& stored) {
  GraphConfig graph{.schema = decode_file(member<Value::Object>(stored, "schema")),
                    .policy = decode_file(member<Value::Object>(stored, "policy")),
                    .embedding = {member<std::string>(stored, "embedding_url"),
                                  member<std::string>(stored, "embedding_model"),
                                  member<std::string>(stored, "embedding_key_variable")},
                    .is_declared = member<bool>(stored, "declared")};
  for (const auto& file : json::objects_in(stored, "queries"))
    graph.queries.push_back(decode_file(file));
  return graph;
}

Result<Value::Object> json_property(const Value::Object& row, std::string_view name) {
  if (auto parsed = json::parse_object(member<std::string>(row, name))) return parsed;
  return Error(ErrorCode::corrupt,
               "a property of the cluster catalog is not a JSON object; revert the commit that "
               "changed it")
      .with("property", std::string(name));
}

/// Requires: the statement returns one node in each row.
Result<std::vector<Value::Object>> select_nodes(const Graph& catalog, std::string_view cypher,
                                                const Parameters& parameters = {}) {
  BRAID_ASSIGN(const Snapshot snapshot, catalog.read());
  BRAID_ASSIGN(
      const auto result,
      snapshot.query(cypher, parameters, QueryOptions{.name = {}, .language = Language::kCypher}));
  std::vector<Value::Object> nodes;
  nodes.reserve(result.rows.size());
  for (const auto& row : result.rows) nodes.push_back(*row.front().as<Value::Object>());
  return nodes;
}

Result<std::vector<RequestRow>> select_requests(const Graph& catalog, std::string_view cypher,
                                                const Parameters& parameters) {
  BRAID_ASSIGN(const auto nodes, select_nodes(catalog, cypher, parameters));
  std::vector<RequestRow> rows;
  for (const auto& node : nodes) {
    BRAID_ASSIGN(auto result, json_property(node, "result"));
    rows.push_back({member<std::string>(node, "key"), member<std::string>(node, "tenant"),
                    member<std::string>(node, "kind"), member<std::string>(node, "digest"),
                    member<std::int64_t>(node, "revision"), std::move(result)});
  }
  return rows;
}

}  // namespace

std::string_view catalog_schema() {
  return R"(
node Graph { incarnation: String @key  tenant: String  name: String
             config: String  pending: String? }
node DeletedGraph { incarnation: String @key  tenant: String  name: String }
node Tenant { name: String @key  config: String }
node Request { key: String @key  tenant: String  kind: String  digest: String
               revision: I64  result: String }
)";
}

std::string config_text(const GraphConfig& graph) { return json::to_text(encode_graph(graph)); }

std::string config_text(const TenantConfig& tenant) {
  return json::to_text(
      json::object({{"policy", encode_file(tenant.policy)},
                    {"endpoints", Value::List(tenant.endpoints.begin(), tenant.endpoints.end())}}));
}

Result<CatalogContents> read_catalog(const Graph& catalog) {
  BRAID_ASSIGN(const Snapshot snapshot, catalog.read());
  CatalogContents contents{static_cast<std::int64_t>(snapshot.version().value)};
  BRAID_ASSIGN(const auto graphs, select_nodes(catalog, "MATCH (n:Graph) RETURN n"));
  for (const auto& node : graphs) {
    BRAID_ASSIGN(const auto stored, json_property(node, "config"));
    GraphRow row{member<std::string>(node, "incarnation"), decode_graph(stored)};
    if (!Ulid::parse(row.incarnation))
      return Error(ErrorCode::corrupt, "the cluster catalog has an invalid incarnation");
    if (json::find(node, "pending") != nullptr) {
      BRAID_ASSIGN(const auto pending, json_property(node, "pending"));
      row.pending =
          PendingConfig{decode_graph(member<Value::Object>(pending, "config")),
                        member<std::string>(pending, "request"),
                        member<std::string>(pending, "actor"), member<bool>(pending, "allow_drop")};
    }
    contents.graphs[{member<std::string>(node, "tenant"), member<std::string>(node, "name")}] =
        std::move(row);
  }
  BRAID_ASSIGN(const auto tenants, select_nodes(catalog, "MATCH (n:Tenant) RETURN n"));
  for (const auto& node : tenants) {
    BRAID_ASSIGN(const auto stored, json_property(node, "config"));
    TenantConfig& tenant = contents.tenants[member<std::string>(node, "name")];
    tenant.policy = decode_file(member<Value::Object>(stored, "policy"));
    for (const Value& endpoint : member<Value::List>(stored, "endpoints")) {
      if (endpoint.is<std::string>()) tenant.endpoints.push_back(*endpoint.as<std::string>());
    }
  }
  return contents;
}

Result<std::optional<RequestRow>> read_request(const Graph& catalog, const std::string& key) {
  BRAID_ASSIGN(auto rows,
               select_requests(catalog, "MATCH (n:Request {key: $key}) RETURN n", {{"key", key}}));
  return rows.empty() ? std::optional<RequestRow>() : std::move(rows.front());
}

Result<std::vector<RequestRow>> read_deployments(const Graph& catalog, const std::string& tenant) {
  return select_requests(catalog,
                         "MATCH (n:Request {tenant: $tenant, kind: 'deploy'}) RETURN n ORDER BY "
                         "n.revision DESC LIMIT 100",
                         {{"tenant", tenant}});
}

Result<bool> is_deleted(const Graph& catalog, const std::string& incarnation) {
  BRAID_ASSIGN(const auto nodes,
               select_nodes(catalog, "MATCH (n:DeletedGraph {incarnation: $key}) RETURN n",
                            {{"key", incarnation}}));
  return !nodes.empty();
}

void CatalogChange::put(const GraphName& name, const GraphRow& row) {
  Value pending;
  if (row.pending) {
    pending = json::to_text(json::object({{"config", encode_graph(row.pending->config)},
                                          {"request", row.pending->request},
                                          {"actor", row.pending->actor},
                                          {"allow_drop", row.pending->allow_drop}}));
  }
  operations.emplace_back(AddNode{{"Graph"},
                                  {{"incarnation", row.incarnation},
                                   {"tenant", name.first},
                                   {"name", name.second},
                                   {"config", config_text(row.config)},
                                   {"pending", pending}}});
}

void CatalogChange::put(const std::string& tenant, const TenantConfig& settings) {
  operations.emplace_back(
      AddNode{{"Tenant"}, {{"name", tenant}, {"config", config_text(settings)}}});
}

void CatalogChange::put(const RequestRow& request) {
  operations.emplace_back(AddNode{{"Request"},
                                  {{"key", request.key},
                                   {"tenant", request.tenant},
                                   {"kind", request.kind},
                                   {"digest", request.digest},
                                   {"revision", request.revision},
                                   {"result", json::to_text(request.result)}}});
}

void CatalogChange::remove(const GraphName& name, const GraphRow& row) {
  operations.emplace_back(RemoveNode{{row.incarnation, "Graph"}});
  operations.emplace_back(
      AddNode{{"DeletedGraph"},
              {{"incarnation", row.incarnation}, {"tenant", name.first}, {"name", name.second}}});
}

}  // namespace braid::cluster
