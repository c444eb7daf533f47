// SPDX-License-Identifier: Apache-2.0
// The SPARQL 1.1 Protocol.
#include <iterator>

#include "base/util/http_status.h"
#include "braid/rdf.h"
#include "engine/api/header_values.h"
#include "engine/api/multi_graph_routes.h"
#include "engine/api/route_groups.h"
#include "engine/api/sparql_messages.h"
#include "query/lang/sparql/rdf/formats.h"

namespace braid::api {
namespace {

constexpr const char* kFormMedia = "application/x-www-form-urlencoded";
constexpr const char* kSparqlQueryMedia = "application/sparql-query";
constexpr const char* kSparqlUpdateMedia = "application/sparql-update";

/// The parameters of an operation, from the URL and the body.
struct ProtocolRequest {
  Call& call;
  UrlParameters body = {};

  std::vector<std::string> values(std::string_view name) const {
    const Value* const field = call.field(name);
    std::vector<std::string> found = field != nullptr && field->is<std::string>()
                                         ? std::vector{call.text(name)}
                                         : call.texts(name);
    for (const auto& [key, value] : body) {
      if (key == name) found.push_back(value);
    }
    return found;
  }
  Status refuse(std::initializer_list<std::string_view> names, std::string_view problem) const {
    for (const std::string_view name : names) {
      if (!values(name).empty()) return bad_field(name, problem);
    }
    return Unit{};
  }
};

Status answer_sparql_query(const ProtocolRequest& request, std::string_view text) {
  Call& call = request.call;
  BRAID_TRY(request.refuse({"using-graph-uri", "using-named-graph-uri"}, "is only for updates"));
  call.show_statement(text);  // not that of an update, which may have the data of other graphs
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  const auto format = negotiate_media(call, rdf::kResultMedia);
  const auto syntax = negotiate_media(call, rdf::kSyntaxMedia);
  SparqlQueryOptions options;
  options.dataset = {request.values("default-graph-uri"), request.values("named-graph-uri")};
  if (format) options.format = *rdf::find_format<SparqlFormat>(rdf::kResultMedia, *format);
  if (syntax) options.syntax = *rdf::syntax_of_media(*syntax);
  std::optional<BodyStream> body;
  options.begin = [&](bool is_graph) -> Status {
    const auto& media = is_graph ? syntax : format;
    if (!media) return media.error();
    body.emplace(negotiated_body(call, *media, snapshot));
    return Unit{};
  };
  BRAID_TRY(query_sparql(snapshot, text, {}, options,
                         [&](std::string_view bytes) { return body->write(bytes); }));
  return body->end(Unit{});
}

Status answer_sparql_update(const ProtocolRequest& request, std::string_view text) {
  Call& call = request.call;
  BRAID_TRY(
      request.refuse({"default-graph-uri", "named-graph-uri", "snapshot"}, "is only for queries"));
  BRAID_TRY(call.admit_write());
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  const SparqlDataset dataset{request.values("using-graph-uri"),
                              request.values("using-named-graph-uri")};
  const Result<Receipt> receipt = update_sparql(call.graph(), text, dataset, {write});
  if (receipt) return reply_with_receipt(call, *receipt, write);
  // Asking afterwards spares an ordinary update a second parse.
  const multi_graph::Statement update{
      call.text("graph"), std::string(text), {}, Language::kSparql, {}, dataset};
  if (receipt.error().kind() == ErrorKind::kDenied || multi_graph::graphs_named_in(update).empty())
    return receipt.error();
  return answer_spanning_update(call, update);
}

Status handle_sparql_get(Call& call) { return answer_sparql_query({call}, call.text("query")); }

Status handle_sparql_post(Call& call) {
  BRAID_ASSIGN(const std::string media, utf8_request_media(call));
  if (media != kFormMedia && media != kSparqlQueryMedia && media != kSparqlUpdateMedia) {
    return base::http_error(415, ErrorCode::bad_request,
                            "Content-Type must be application/sparql-query, "
                            "application/sparql-update or application/x-www-form-urlencoded");
  }
  BRAID_ASSIGN(std::string body, read_sparql_body(call));
  ProtocolRequest request{call};
  if (media == kFormMedia) {
    BRAID_ASSIGN(request.body, parse_query_string(body));
  } else {
    request.body.emplace_back(media == kSparqlQueryMedia ? "query" : "update", std::move(body));
  }
  for (const auto& [name, value] : request.body) {
    if (name == "branch" || name == "snapshot") return bad_field(name, "must be in the URL");
  }
  const std::vector<std::string> queries = request.values("query");
  const std::vector<std::string> updates = request.values("update");
  if (queries.size() + updates.size() != 1) {
    return Error(ErrorCode::bad_request, "the request must have exactly one query or one update");
  }
  return queries.empty() ? answer_sparql_update(request, updates.front())
                         : answer_sparql_query(request, queries.front());
}

}  // namespace

void add_sparql_routes(Routes& routes) {
  using shape::join, shape::list, shape::required, shape::text;
  shape::Fields fields = {shape::branch(), shape::snapshot(),
                          list(text("default-graph-uri", "Takes the place of FROM")),
                          list(text("named-graph-uri", "Takes the place of FROM NAMED"))};
  for (const char* name : {"format", "output", "results"}) {
    fields.push_back(list(text(name, "Ignored; some clients send it together with Accept")));
  }
  std::vector<std::string> media(std::begin(rdf::kResultMedia), std::end(rdf::kResultMedia));
  for (const std::string_view type : rdf::kSyntaxMedia) media.emplace_back(type);
  routes.push_back({.name = "sparql_get",
                    .method = "GET",
                    .path = "/graphs/{graph}/sparql",
                    .summary = "Run a SPARQL query",
                    .actions = {Action::kRead},
                    .request = join({required(text("query", "The query"))}, fields),
                    .response_types = media,
                    .handle = handle_sparql_get});
  routes.push_back(
      {.name = "sparql_post",
       .method = "POST",
       .path = "/graphs/{graph}/sparql",
       .summary = "Run a SPARQL query or update",
       .actions = {Action::kRead, Action::kChange},
       .commit_owners = {"mutate", "apply"},
       .body = Route::Body::kBytes,
       .request = join(fields, {list(text("using-graph-uri", "Stands for USING")),
                                list(text("using-named-graph-uri", "Stands for USING NAMED"))}),
       .response = join(receipt_shape(), spanning_update_shape()),
       .request_types = {kSparqlQueryMedia, kSparqlUpdateMedia, kFormMedia},
       .response_types = media,
       .handle = handle_sparql_post});
}

}  // namespace braid::api
