// SPDX-License-Identifier: Apache-2.0
// The SPARQL 1.1 Graph Store HTTP Protocol, with indirect graph identification.
#include <algorithm>
#include <iterator>

#include "base/env/env.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/http_status.h"
#include "braid/rdf.h"
#include "engine/api/route_groups.h"
#include "engine/api/sparql_messages.h"
#include "query/lang/sparql/rdf/formats.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::api {
namespace {

constexpr const char* kMultipartMedia = "multipart/form-data";
constexpr std::string_view kDatasetMedia[] = {"application/n-quads", "application/trig"};

/// Empty for the default graph, and absent for the whole dataset.
Result<std::optional<std::string>> selected_rdf_graph(const Call& call) {
  std::optional<std::string> graph;
  if (call.flag("default")) graph.emplace();
  if (call.field("graph-uri") == nullptr) return graph;
  if (graph) return bad_field("graph", "cannot be combined with \"default\"");
  graph = call.text("graph-uri");
  if (!rdf::is_valid_iri(*graph)) return bad_field("graph", "must be an absolute IRI");
  return graph;
}

Error no_rdf_graph_selected() {
  return Error(ErrorCode::bad_request, "select a graph with ?graph=IRI or ?default");
}

Result<std::vector<RdfSource>> uploaded_rdf(Call& call) {
  const Error unknown = base::http_error(415, ErrorCode::bad_request,
                                         "Content-Type must be text/turtle, application/n-triples, "
                                         "application/n-quads or application/trig");
  BRAID_ASSIGN(const std::string media, utf8_request_media(call));
  std::vector<RdfSource> sources;
  if (const auto syntax = rdf::syntax_of_media(media)) {
    const auto read = [&call](char* out, std::size_t size) { return call.read(out, size); };
    sources.push_back({{"request", read}, *syntax});
    return sources;
  }
  if (media != kMultipartMedia) return unknown;
  BRAID_ASSIGN(const std::string body, read_sparql_body(call));
  BRAID_ASSIGN(const auto parts, split_multipart(*call.header("content-type"), body));
  for (const FormPart& part : parts) {
    auto syntax = rdf::syntax_of_media(part.content_type);
    if (!syntax) syntax = rdf::syntax_of_path(part.file_name);
    if (!syntax) return unknown;
    const std::string name = "part " + std::to_string(sources.size() + 1);
    sources.push_back({LoadSource::from_text(name, std::string(part.content)), *syntax});
  }
  return sources;
}

/// A retry with the same idempotency key gets the same name.
std::string new_rdf_graph_name(const WriteOptions& write) {
  const env::Env& machine = env::real_env();
  base::ByteWriter seed;
  seed.bytes(write.actor);
  seed.bytes(write.key.empty() ? env::make_ulid(machine.clock, machine.random).to_string()
                               : write.key);
  return "urn:braid:graph:" + base::hex_of(base::sha256(seed.view())).substr(0, 32);
}

Status handle_rdf_get(Call& call) {
  BRAID_ASSIGN(const auto graph, selected_rdf_graph(call));
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  BRAID_ASSIGN(const std::string_view media, graph ? negotiate_media(call, rdf::kSyntaxMedia)
                                                   : negotiate_media(call, kDatasetMedia));
  BodyStream body = negotiated_body(call, media, snapshot);
  const RdfExportOptions options{*rdf::syntax_of_media(media), graph, call.flag("lossy")};
  return body.end(export_rdf(snapshot, options, body.sink()));
}

Status store_uploaded_rdf(Call& call, bool replaces) {
  BRAID_ASSIGN(const auto graph, selected_rdf_graph(call));
  if (replaces && !graph) return no_rdf_graph_selected();
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  BRAID_ASSIGN(std::vector<RdfSource> sources, uploaded_rdf(call));
  const bool has_quads = std::ranges::any_of(sources, rdf::has_named_graphs, &RdfSource::syntax);
  const bool is_new = !graph && !has_quads;
  const RdfLoadOptions options{
      {write}, is_new ? new_rdf_graph_name(write) : graph.value_or(""), replaces};
  for (RdfSource& source : sources) {
    source.base = call.text("base", options.graph);
    // A request for one graph must not change another, so it may use no graph name.
    if (graph && rdf::has_named_graphs(source.syntax)) source.syntax = RdfSyntax::kTurtle;
  }
  BRAID_ASSIGN(const RdfLoadResult result, load_rdf(call.graph(), std::move(sources), options));
  if (is_new)
    return reply_with_receipt(call, result.receipt, write, 201, {{"Location", options.graph}});
  return reply_with_receipt(call, result.receipt, write, result.created_graph ? 201 : 200);
}

Status handle_rdf_delete(Call& call) {
  BRAID_ASSIGN(const auto graph, selected_rdf_graph(call));
  if (!graph) return no_rdf_graph_selected();
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  // A valid IRI has no angle bracket and no backslash.
  const std::string text = graph->empty() ? "DROP DEFAULT" : "DROP GRAPH <" + *graph + ">";
  BRAID_ASSIGN(const Receipt receipt, update_sparql(call.graph(), text, {}, {write}));
  return reply_with_receipt(call, receipt, write);
}

}  // namespace

void add_graph_store_routes(Routes& routes) {
  shape::Field name = shape::text("graph-uri", "The IRI of a named graph; also spelled `graph`");
  name.query_alias = "graph";
  const shape::Fields fields = {name, shape::flag("default", "Selects the default graph"),
                                shape::branch()};
  const std::vector<std::string> media(std::begin(rdf::kSyntaxMedia), std::end(rdf::kSyntaxMedia));
  const shape::Field lossy = shape::flag("lossy", "Leave out what RDF cannot hold");
  routes.push_back({.name = "rdf_get",
                    .method = "GET",
                    .path = "/graphs/{graph}/rdf",
                    .summary = "Stream an RDF graph or the whole dataset",
                    .admission = Route::Admission::kStream,
                    .request = shape::join(fields, {shape::snapshot(), lossy}),
                    .response_types = media,
                    .operation = "export",
                    .handle = handle_rdf_get});
  Route write{.name = "rdf_delete",
              .method = "DELETE",
              .path = "/graphs/{graph}/rdf",
              .summary = "Delete an RDF graph",
              .admission = Route::Admission::kWrite,
              .actions = {Action::kChange, Action::kRead},
              .commit_owners = {"mutate"},
              .request = fields,
              .response = receipt_shape(),
              .handle = handle_rdf_delete};
  routes.push_back(write);
  write.commit_owners = {"load"};
  write.body = Route::Body::kBytes;
  write.request.push_back(shape::text("base", "Resolves relative IRIs (default: the graph's IRI)"));
  write.request_types = media;
  write.request_types.emplace_back(kMultipartMedia);
  for (const bool replaces : {true, false}) {
    write.name = replaces ? "rdf_put" : "rdf_post";
    write.method = replaces ? "PUT" : "POST";
    write.summary = replaces ? "Replace an RDF graph" : "Add triples or quads";
    write.handle = [replaces](Call& call) { return store_uploaded_rdf(call, replaces); };
    routes.push_back(write);
  }
}

}  // namespace braid::api
