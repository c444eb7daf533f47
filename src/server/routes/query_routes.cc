// SPDX-License-Identifier: Apache-2.0
// /query, /mutate and stored queries.
#include <algorithm>
#include <optional>
#include <utility>

#include "engine/statements/branch_statement.h"
#include "formats/json/json.h"
#include "query/lang/gq/syntax_parser.h"
#include "server/routes/omnigraph.h"
#include "server/routes/query_response.h"
#include "server/routes/response.h"
#include "server/routes/route_groups.h"
#include "server/routes/typed_json.h"

namespace braid::api {
namespace {

Result<StatementText> sent_statement(const Call& call) {
  const Value* const settings = call.field("settings");
  if (settings != nullptr && !settings->as<Value::Object>()->names.empty()) {
    return Error(ErrorCode::unsupported, "session settings are not supported; remove \"settings\"")
        .with("field", "settings");
  }
  StatementText out{*call.field("query")->as<std::string>(), call.text("name"),
                    requested_language(call), requested_parameters(call)};
  BRAID_ASSIGN(out.parameters, typed_parameters(call, std::move(out.parameters)));
  const bool is_lenient = call.is_omnigraph() && out.language == Language::kGq;
  out.shown_name =
      is_lenient ? omnigraph::drop_undeclared(out.text, out.name, out.parameters) : out.name;
  return out;
}

/// The statement, if it is a `branch merge` from one of OmniGraph's clients.
std::optional<gq::syntax::BranchStatement> whole_row_merge(const Call& call,
                                                           std::string_view text) {
  if (!call.is_omnigraph()) return std::nullopt;
  const auto document = gq::syntax::parse(text);
  const auto statement = document ? document->branch : std::nullopt;
  return statement && statement->kind == gq::syntax::BranchStatement::Kind::merge ? statement
                                                                                  : std::nullopt;
}

Status reply_with_write(Call& call, const StatementText& statement, CommitHeader header) {
  BRAID_ASSIGN(MutateOptions options, requested_mutation(call, header));
  options.name = statement.name;
  options.language = statement.language;
  const bool is_branch = engine::is_branch_statement(statement.text, statement.language);
  StatementResult result;
  if (statement.language == Language::kGq && !is_branch) {
    Result<Receipt> done = call.graph().mutate(statement.text, statement.parameters, options);
    if (!done && header == CommitHeader::kRequired && options.if_version == Version{} &&
        done.error().code() == ErrorCode::stale_version) {
      return Error(ErrorCode::precondition_failed, "the branch is no longer empty")
          .with("expected", CommitId{}.to_string());
    }
    if (!done) return with_entity_kind(call, done.error());
    result.receipt = *std::move(done);
  } else if (const auto merge = is_branch ? whole_row_merge(call, statement.text) : std::nullopt) {
    options.branch = merge->other.value_or(options.branch);
    BRAID_ASSIGN(const MergeResult merged,
                 call.graph().merge(merge->name, {static_cast<const WriteOptions&>(options),
                                                  MergeStrategy::kWholeRows}));
    if (!merged.receipt) return reply_with_conflicts(call, merged);
    result = {*merged.receipt, {{"kind", "source", "target", "merge"}, {}}};
    result.returned.rows.push_back({"merged", merge->name, options.branch, merge_outcome(merged)});
  } else {
    BRAID_ASSIGN(result, call.graph().execute(statement.text, statement.parameters, options));
  }
  const Receipt& receipt = result.receipt;
  Value::Object body = json::object(
      {{"branch", options.branch},
       {"query_name", statement.shown_name},
       {"affected_nodes", receipt.nodes_inserted + receipt.nodes_updated + receipt.nodes_deleted},
       {"affected_edges", receipt.edges_inserted + receipt.edges_updated + receipt.edges_deleted}});
  add_receipt(body, call, receipt, options);
  engine::TypedResult rows = engine::with_types(std::move(result.returned), call.graph(),
                                                {statement.text, options.name, options.language},
                                                statement.parameters, options.branch);
  if (!rows.warnings.empty()) json::set(body, "warnings", text_list(rows.warnings));
  QueryResult& returned = rows.result;
  if (call.flag(kTypedValues)) {
    return call.exchange().send(200, {{"Content-Type", std::string(kJsonMedia)}},
                                with_typed_rows(body, rows));
  }
  if (is_branch && !receipt.key.empty() && returned.rows.size() == 1) {
    json::set(body, "outcome", Value::Object{returned.columns, returned.rows.front()});
  } else if (!returned.columns.empty()) {
    add_rows(body, std::move(returned));
  }
  return call.reply(std::move(body));
}

Status handle_query(Call& call) {
  BRAID_ASSIGN(const StatementText statement, sent_statement(call));
  return reply_with_rows(call, statement);
}

Status handle_mutate(Call& call, CommitHeader header) {
  BRAID_ASSIGN(const StatementText statement, sent_statement(call));
  return reply_with_write(call, statement, header);
}

Status handle_invoke(Call& call, CommitHeader header) {
  const std::string name = call.text("name");
  const Status allowed = call.authorise({Action::kInvokeQuery});
  if (!allowed && allowed.error().code() != ErrorCode::denied) return allowed.error();
  const auto found = call.served().queries.find(name);
  if (!allowed || found == call.served().queries.end()) {
    return Error(ErrorCode::not_found, "no stored query with this name is available to you")
        .with("query", name);
  }
  const cluster::StoredQuery& stored = found->second;
  if (call.field("expect_mutation") != nullptr &&
      call.flag("expect_mutation") != stored.is_mutation) {
    return bad_field("expect_mutation", stored.is_mutation
                                            ? "is false, but the stored query writes"
                                            : "is true, but the stored query only reads");
  }
  const bool is_gq = stored.language == Language::kGq;
  StatementText statement{stored.text, is_gq ? name : "", stored.language,
                          requested_parameters(call), name};
  if (is_gq && call.is_omnigraph())
    omnigraph::drop_undeclared(stored.text, name, statement.parameters);
  BRAID_ASSIGN(statement.parameters, stored.bind(std::move(statement.parameters)));
  if (!stored.is_mutation) {
    if (header == CommitHeader::kRequired || call.header("omnigraph-if-graph-commit") != nullptr)
      return bad_field("name", "is a read, which takes no commit precondition");
    return reply_with_rows(call, statement);
  }
  for (const char* field : {"snapshot", "explain", "profile", "max_rows"}) {
    const Value* const given = call.field(field);
    if (given != nullptr && *given != Value(false))
      return bad_field(field, "does not apply to a stored mutation");
  }
  BRAID_TRY(call.admit_write());
  return reply_with_write(call, statement, header);
}

Status handle_queries(Call& call) {
  BRAID_TRY(call.authorise({Action::kRead, call.text("branch", "main")}));
  Value::List queries;
  for (const auto& entry : call.served().queries) queries.emplace_back(entry.second.description);
  return call.reply(json::object({{"queries", std::move(queries)}}));
}

shape::Fields write_shape() {
  using shape::integer, shape::join, shape::list, shape::object, shape::required, shape::text;
  return join(
      {required(text("branch")), required(text("query_name")), required(integer("affected_nodes")),
       required(integer("affected_edges")), object("outcome", {}, "Of a branch statement"),
       integer("row_count"), list(text("columns")), column_types_field(),
       list(text("warnings", "Probable mistakes in the statement; absent if there are none")),
       list(object("rows", {}, "What a Cypher statement returns; absent in a replay"))},
      receipt_shape());
}

shape::Fields read_or_write_shape() {
  shape::Fields out;
  for (shape::Field& field : shape::join(read_shape(), write_shape())) {
    field.is_required = field.name == "query_name";
    if (std::ranges::count(out, field.name, &shape::Field::name) == 0)
      out.push_back(std::move(field));
  }
  return out;
}

/// Adds the route and its if-graph-commit variant.
void add_with_conditional(server::Routes& routes, Route route,
                          Status (*handler)(Call&, CommitHeader)) {
  route.handle = [handler](Call& call) { return handler(call, CommitHeader::kRefused); };
  routes.push_back(route);
  route.name += "_if_graph_commit";
  route.path += "/if-graph-commit";
  route.summary += " if the head is the commit in Omnigraph-If-Graph-Commit";
  route.admission = Route::Admission::kWrite;
  route.response = write_shape();
  route.response_types.clear();
  route.handle = [handler](Call& call) { return handler(call, CommitHeader::kRequired); };
  routes.push_back(std::move(route));
}

}  // namespace

void add_query_routes(server::Routes& routes) {
  using shape::Field, shape::Fields, shape::branch, shape::flag, shape::integer, shape::join,
      shape::list, shape::object, shape::required, shape::text;
  using enum Action;
  const Field params = object("params", {}, "The values of the parameters, by name without $");
  const Field all = flag("all", "Allow a .gq update or delete without `where`");
  const Fields statement{required(text("query", "The text of the statement")),
                         text("name", "The query to run, if a .gq text has several"),
                         params,
                         language_field(),
                         typed_values_field(),
                         object("settings", {}, "Must be empty")};
  routes.push_back({.name = "query",
                    .method = "POST",
                    .path = "/graphs/{graph}/query",
                    .summary = "Run a read query",
                    .actions = {kRead, kDomainRead},
                    .body = Route::Body::kJson,
                    .request = join(statement, read_option_fields()),
                    .response = read_shape(),
                    .response_types = row_media_types(),
                    .handle = handle_query});
  add_with_conditional(routes,
                       {.name = "mutate",
                        .method = "POST",
                        .path = "/graphs/{graph}/mutate",
                        .summary = "Run a mutation as one commit",
                        .admission = Route::Admission::kWrite,
                        .actions = {kChange, kRead, kDomainRead, kDomainChange, kBranchCreate,
                                    kBranchDelete, kBranchMerge, kSchemaApply},
                        .commit_owners = {"mutate", "create_branch", "delete_branch", "merge",
                                          "apply_schema", "commit"},
                        .body = Route::Body::kJson,
                        .request = join(statement, join({branch(), all}, limit_fields())),
                        .response = write_shape()},
                       handle_mutate);
  const Fields parameter{required(text("name")), required(text("kind")), required(flag("nullable")),
                         text("item_kind"), integer("vector_dim")};
  const Fields entry{required(text("name")),     required(text("tool_name")),
                     required(flag("mutation")), text("description"),
                     text("instruction"),        required(list(object("params", parameter)))};
  routes.push_back({.name = "queries",
                    .method = "GET",
                    .path = "/graphs/{graph}/queries",
                    .summary = "List the stored queries and their parameters",
                    .actions = {kRead},
                    .request = {branch()},
                    .response = {required(list(object("queries", entry)))},
                    .handle = handle_queries});
  add_with_conditional(
      routes,
      {.name = "queries_invoke",
       .method = "POST",
       .path = "/graphs/{graph}/queries/{name}",
       .summary = "Run a stored query",
       .actions = {kInvokeQuery, kRead, kChange, kDomainRead},
       .commit_owners = {"mutate"},
       .body = Route::Body::kJson,
       .request = join({params, all,
                        flag("expect_mutation", "Fail unless the query is, or is not, a mutation")},
                       read_option_fields()),
       .response = read_or_write_shape(),
       .response_types = row_media_types()},
      handle_invoke);
}

}  // namespace braid::api
