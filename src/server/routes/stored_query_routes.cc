// SPDX-License-Identifier: Apache-2.0
// Stored queries, and the if-graph-commit variants of the routes that run a mutation.
#include <algorithm>
#include <iterator>
#include <utility>

#include "engine/api/query_routes.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"
#include "server/routes/routes.h"

namespace braid::routes {
namespace {

Status write_conditionally(Call& call, const api::StatementText& statement) {
  BRAID_ASSIGN(const WriteOptions options, call.write_options());
  Status done = api::reply_with_write(call, statement);
  if (done || done.error().code() != ErrorCode::stale_version || options.if_version != Version{} ||
      statement.language != Language::kGq)
    return done;
  return Error(ErrorCode::precondition_failed, "the branch is no longer empty")
      .with("expected", CommitId{}.to_string());
}

Status handle_conditional_mutate(Call& call) {
  BRAID_ASSIGN(const api::StatementText statement, api::sent_statement(call));
  return write_conditionally(call, statement);
}

/// A caller without the permission does not learn which queries exist.
Status unavailable_query(const Call& call) {
  return Error(ErrorCode::not_found, "no stored query with this name is available to you")
      .with("query", call.text("name"));
}

Status handle_invoke(server::Call& call, bool is_conditional) {
  const std::string name = call.text("name");
  const Status allowed = call.authorise({Action::kInvokeQuery});
  if (!allowed && allowed.error().code() != ErrorCode::denied) return allowed.error();
  const auto queries = call.served().queries.get();
  const auto found = queries->find(name);
  if (!allowed || found == queries->end()) return unavailable_query(call);
  const cluster::StoredQuery& stored = found->second;
  if (call.field("expect_mutation") != nullptr &&
      call.flag("expect_mutation") != stored.is_mutation) {
    return api::bad_field("expect_mutation", stored.is_mutation
                                                 ? "is false, but the stored query writes"
                                                 : "is true, but the stored query only reads");
  }
  const bool is_gq = stored.language == Language::kGq;
  api::StatementText statement{stored.text, is_gq ? name : "", stored.language,
                               api::requested_parameters(call), name};
  BRAID_ASSIGN(statement.parameters, stored.bind(std::move(statement.parameters)));
  if (!stored.is_mutation) {
    if (is_conditional || call.header("omnigraph-if-graph-commit") != nullptr)
      return api::bad_field("name", "is a read, which takes no commit precondition");
    return api::reply_with_rows(call, statement);
  }
  for (const char* field : {"snapshot", "explain", "profile", "max_rows"}) {
    const Value* const given = call.field(field);
    if (given != nullptr && *given != Value(false))
      return api::bad_field(field, "does not apply to a stored mutation");
  }
  BRAID_TRY(call.admit_write());
  return is_conditional ? write_conditionally(call, statement)
                        : api::reply_with_write(call, statement);
}

Status handle_queries(server::Call& call) {
  BRAID_TRY(call.authorise({Action::kRead, call.branch()}));
  Value::List queries;
  const auto stored = call.served().queries.get();
  for (const auto& entry : *stored) queries.emplace_back(entry.second.description);
  return call.reply(json::object({{"queries", std::move(queries)}}));
}

shape::Fields read_or_write_shape() {
  shape::Fields out;
  for (shape::Field& field : shape::join(api::read_shape(), api::write_shape())) {
    field.is_required = field.name == "query_name";
    if (std::ranges::count(out, field.name, &shape::Field::name) == 0)
      out.push_back(std::move(field));
  }
  return out;
}

Route conditional_variant(Route route, api::Handler handler) {
  route.name += "_if_graph_commit";
  route.path += "/if-graph-commit";
  route.summary += " if the head is the commit in Omnigraph-If-Graph-Commit";
  route.admission = Route::Admission::kWrite;
  route.response = api::write_shape();
  route.response_types.clear();
  route.handle = std::move(handler);
  return route;
}

}  // namespace

void add_stored_query_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::flag, shape::integer, shape::join, shape::list,
      shape::object, shape::required, shape::text;
  using enum Action;
  const auto mutate = std::ranges::find(routes, "mutate", &Route::name);
  Routes added{conditional_variant(*mutate, handle_conditional_mutate)};
  const Fields parameter{required(text("name", "The name of the parameter")),
                         required(text("kind", "The type of the parameter")),
                         required(flag("nullable", "Whether the parameter may be null or absent")),
                         text("item_kind", "The type of a list's elements"),
                         integer("vector_dim", "The dimension of a vector")};
  const Fields entry{required(text("name", "The name of the query")),
                     required(text("tool_name", "The same as name")),
                     required(flag("mutation", "Whether the query writes")),
                     text("description", "What the query does, as its author wrote"),
                     text("instruction", "How to use the query, as its author wrote"),
                     required(list(object("params", parameter, "The parameters of the query")))};
  added.push_back({.name = "queries",
                   .method = "GET",
                   .path = "/graphs/{graph}/queries",
                   .summary = "List the stored queries and their parameters",
                   .actions = {kRead},
                   .request = {branch()},
                   .response = {required(list(object("queries", entry, "The stored queries")))},
                   .handle = handle_queries});
  ops::Access access = ops::row_named("mutate")->access;
  access.actions.insert(access.actions.begin(), kInvokeQuery);
  added.push_back(
      {.name = "queries_invoke",
       .method = "POST",
       .path = "/graphs/{graph}/queries/{name}",
       .summary = "Run a stored query",
       .actions = access.actions,
       .commit_owners = access.commit_owners,
       .body = Route::Body::kJson,
       .request = join({api::parameters_field(), api::all_field(),
                        flag("expect_mutation", "Fail unless the query is, or is not, a mutation")},
                       api::read_option_fields()),
       .response = read_or_write_shape(),
       .response_types = api::row_media_types(),
       .handle = [](server::Call& call) { return handle_invoke(call, false); },
       .refuse = [](Call& call, const Error& /*denial*/) { return unavailable_query(call); }});
  added.push_back(conditional_variant(
      added.back(), [](server::Call& call) { return handle_invoke(call, true); }));
  routes.insert(std::next(mutate), added.begin(), added.end());
}

}  // namespace braid::routes
