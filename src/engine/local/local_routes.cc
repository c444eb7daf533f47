// SPDX-License-Identifier: Apache-2.0
#include "engine/local/local_routes.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/util/http_status.h"
#include "base/value/base64.h"
#include "engine/api/command_routes.h"
#include "engine/api/errors.h"
#include "engine/api/fields.h"
#include "engine/api/header_values.h"
#include "engine/api/query_response.h"
#include "engine/api/request.h"
#include "engine/api/route_groups.h"
#include "engine/api/typed_json.h"
#include "engine/local/framed_call.h"
#include "engine/local/frames.h"
#include "engine/local/origins.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/vectors.h"
#include "formats/json/json.h"

namespace braid::local {
namespace {

constexpr const char* kLocalGraph = "graph";
constexpr std::string_view kGraphPrefix = "/graphs/{graph}/";

const api::Routes& library_routes() {
  static const api::Routes kRoutes = [] {
    api::Routes routes = api::graph_routes();
    for (const ops::Operation& row : ops::all_operations()) {
      if (row.run != nullptr && row.not_in.libraries.empty())
        routes.push_back(row.is_served() ? framed_route(row, nullptr) : api::command_route(row));
    }
    // Only a request with inputs runs it, because the fields of a route cannot name a new graph.
    routes.emplace_back(api::command_route(*ops::row_named("init"))).handle = [](api::Call&) {
      return Status(Error(ErrorCode::unsupported, "use the library's function to create a graph"));
    };
    for (api::Route& route : routes) api::declare_placeholders(route);
    return routes;
  }();
  return kRoutes;
}

/// A library can pass a body only to a load.
bool needs_transport(const api::Route& route) {
  return route.body == api::Route::Body::kBytes && route.operation != "load";
}

/// The others reach this process's files, or need the lock.
bool is_served(const api::Route& route) {
  return !route.name.starts_with("command_") || !route.request_types.empty();
}

Error no_transport(const std::string& path) {
  return Error(ErrorCode::unsupported, "this request needs a body, which only a server can receive")
      .with("route", path)
      .with("remedy",
            "run a mutation with the option lang, or call commands/load or "
            "commands/blob/put-property");
}

/// For a route with one placeholder after the graph's. Adds its value to the fields.
bool matches(const api::Route& route, std::string_view path, Value::Object& fields) {
  const std::string_view pattern = std::string_view(route.path).substr(kGraphPrefix.size());
  const std::size_t open = pattern.find('{');
  if (open == std::string_view::npos) return false;
  const std::size_t close = pattern.find('}');
  const std::string_view suffix = pattern.substr(close + 1);
  if (path.size() <= open + suffix.size() || !path.starts_with(pattern.substr(0, open)) ||
      !path.ends_with(suffix))
    return false;
  const std::string_view segment = path.substr(open, path.size() - open - suffix.size());
  const auto text = api::percent_decode(segment, false);
  if (!text || segment.find('/') != std::string_view::npos) return false;
  const api::Field& field =
      *api::find_field(route.request, pattern.substr(open + 1, close - open - 1));
  const auto number = base::parse_number<std::int64_t>(*text);
  json::set(fields, field.name,
            number && field.type == api::Field::Type::kInteger ? Value(*number) : Value(*text));
  return true;
}

Result<const api::Route*> find_route(RouteRequest& request) {
  const std::string_view given = request.path;
  const std::size_t space = given.find(' ');
  const bool has_method = space < given.find('/');
  const std::string_view path = has_method ? given.substr(space + 1) : given;
  const std::vector<std::string_view> methods = has_method
                                                    ? std::vector{given.substr(0, space)}
                                                    : std::vector<std::string_view>{"POST", "GET"};
  bool is_refused = false;
  for (const bool is_literal : {true, false}) {
    for (const std::string_view method : methods) {
      for (const api::Route& route : library_routes()) {
        const bool fits =
            route.method == method &&
            (is_literal ? std::string_view(route.path).substr(kGraphPrefix.size()) == path
                        : matches(route, path, request.fields));
        if (fits && (request.guest_headers || !needs_transport(route))) return &route;
        is_refused = is_refused || fits;
      }
    }
  }
  if (is_refused) return no_transport(request.path);
  return Error(ErrorCode::not_found, "there is no such route").with("route", request.path);
}

class LibraryCall final : public api::Call {
 public:
  LibraryCall(const api::Route& route, Graph graph, const std::string& location,
              RouteRequest request, const Options& options)
      : route_(route),
        graph_(std::move(graph)),
        location_(location),
        request_(std::move(request)),
        all_options_(options),
        options_(options.statement),
        cancellation_(options_.cancellation.value_or(Cancellation())) {
    set_staging(request_.staging);
    replace_graph = request_.replace_graph;
  }

  RouteResponse run() {
    if (const Status outcome = handle(); !outcome)
      static_cast<void>(reply_error(outcome.error(), {}).ok());
    return std::move(response_);
  }

  const Value::Object& fields() const override { return request_.fields; }
  const std::string* header(std::string_view name) const override {
    if (request_.wants_references && name == api::kMarkerHeader) return &api::own_marker();
    if (!request_.guest_headers) return nullptr;
    for (const auto& [given, value] : *request_.guest_headers) {
      if (given == name) return &value;
    }
    return nullptr;
  }
  const std::string* option(std::string_view name) const override {
    const auto found = stated_.find(name);
    return found == stated_.end() ? nullptr : &found->second;
  }
  Result<std::size_t> read(char* out, std::size_t size) override {
    return request_.body.read ? request_.body.read(out, size) : std::size_t{0};
  }
  api::Presets presets() const override {
    return {.passes_values = request_.passes_values,
            .trusts_caller = has_frames(*this) || !request_.inputs.empty()};
  }
  Result<WriteOptions> write_options() const override {
    WriteOptions write = static_cast<const WriteOptions&>(options_);
    write.branch = branch();
    return write;
  }
  const Cancellation& cancellation() const override { return cancellation_; }

  void show_progress(std::string_view line) override {
    if (request_.show_progress) request_.show_progress(line);
  }

  Result<Origin> connect_origin(const std::string& location, const std::string& actor,
                                const OpenOptions& open) override {
    return local::connect_origin(
        location, actor, Credentials::of_token(all_options_.token, all_options_.ca_file), open);
  }

  Graph& graph() override { return graph_; }
  const std::string& graph_name() const override { return name_; }
  const std::string& location() const override { return location_; }
  const std::string& actor() const override { return options_.actor; }
  bool is_local() const override { return true; }
  Status authorise(const ActionRequest& request) override {
    return api::check_declared(route_, request);
  }
  bool is_allowed(const ActionRequest& /*request*/) override { return true; }
  /// The caller is trusted, so a checksum suffices to catch the cursor of another query.
  std::string seal_cursor(std::string_view query, std::string_view cursor) const override {
    std::string sum;
    columnar::append_base64(sum, base::as_view(base::sha256(fmt::format("{}\n{}", query, cursor))));
    std::ranges::replace(sum, '+', '-');
    std::ranges::replace(sum, '/', '_');
    return fmt::format("{}.{}", cursor, sum.substr(0, sum.find('=')));
  }
  Result<std::string> open_cursor(std::string_view query, std::string_view sealed) const override {
    const std::string_view cursor = sealed.substr(0, sealed.rfind('.'));
    if (seal_cursor(query, cursor) == sealed) return std::string(cursor);
    return Error(ErrorCode::bad_request,
                 "the cursor was altered, or belongs to another query or to a server; start again "
                 "without it");
  }

  Status reply(Value result, int status, api::Headers headers) override {
    // GraphQL has its own format for errors.
    if (reported_ && status >= 400 && header("content-type") == nullptr)
      return status == 405 ? no_transport(request_.path) : *reported_;
    BRAID_TRY(begin(status, headers));
    const bool is_line = response_.media_type.empty();
    if (is_line) {
      response_.media_type = api::kJsonMedia;
      response_.headers.emplace_back("Content-Type", api::kJsonMedia);
    }
    if (!request_.passes_values) {
      const bool is_typed = route_.has_extended_json && flag(api::kTypedValues);
      response_.body = (is_typed ? api::extended_json(result) : json::to_exact_text(result)) +
                       (is_line ? "\n" : "");
    }
    response_.value = std::move(result);
    return Unit{};
  }
  Status reply_error(const Error& error, const Value::Object& members) override {
    reported_.reset();
    Value::Object object = api::error_object(for_caller(error));
    for (std::size_t i = 0; i < members.names.size(); ++i)
      json::set(object, members.names[i], members.values[i]);
    return reply(std::move(object), base::status_of(error), {});
  }
  Status reply_rows(const api::Read& query) override {
    if (!request_.passes_values) return Call::reply_rows(query);
    if (!flag(api::kTypedValues)) return api::reply_rows_as_value(query);
    response_ = {200};
    BRAID_ASSIGN(response_.rows, api::run_read(query));
    if (api::omits_vectors(*this)) ops::VectorOmitter().omit(response_.rows->result);
    return Unit{};
  }
  Status send(int status, const api::Headers& headers, std::string_view bytes) override {
    BRAID_TRY(begin(status, headers));
    return write(bytes);
  }
  /// Replaces an unfinished response, so that a late error is not lost.
  Status begin(int status, const api::Headers& headers) override {
    response_ = begun_response(status, headers);
    return Unit{};
  }
  Status write(std::string_view bytes) override {
    response_.body += bytes;
    const bool streams = has_frames(*this) || response_.media_type == api::kCloneMedia;
    return streams ? request_.flush(response_) : Unit{};
  }
  bool pause(std::uint32_t /*milliseconds*/) override { return false; }
  Error report(const Error& error) override { return reported_.emplace(error); }

 private:
  Status handle_with_inputs() {
    for (const ops::Operation& row : ops::all_operations()) {
      if (row.name == route_.operation) return run_framed(row, *this, request_.inputs);
    }
    return malformed_frames("the route is not that of a command");
  }

  Status handle() {
    if (!request_.inputs.empty()) return handle_with_inputs();
    if (!has_frames(*this)) {
      BRAID_TRY(api::check_fields(route_, fields()));
    } else if (std::ranges::count(route_.request_types, kFramesType) == 0) {
      return malformed_frames("the route is not that of a command");
    }
    if (text("graph") != name_) BRAID_TRY(other_graph(text("graph")));
    return route_.handle(*this);
  }

  const api::Route& route_;
  Graph graph_;
  const std::string name_ = kLocalGraph;
  const std::string& location_;
  RouteRequest request_;
  const Options& all_options_;
  const MutateOptions& options_;
  Cancellation cancellation_;
  std::map<std::string_view, std::string> stated_ = ops::fields_of(options_);
  std::optional<Error> reported_;
  RouteResponse response_;
};

}  // namespace

RouteResponse begun_response(int status, api::Headers headers) {
  RouteResponse response{.status = status, .headers = std::move(headers)};
  for (const auto& [name, value] : response.headers) {
    if (name == "Content-Type") response.media_type = value;
    if (name == "Braid-Notice") response.notices.push_back(value);
  }
  return response;
}

bool is_guest_route(const api::Route& route) {
  return std::ranges::count(library_routes(), route.name, &api::Route::name) > 0;
}

std::string guest_path(const api::Route& route) {
  return route.method + ' ' + route.path.substr(kGraphPrefix.size());
}

Result<RouteResponse> call_route(const Graph& graph, const std::string& location,
                                 RouteRequest request, const Options& options) {
  BRAID_ASSIGN(const api::Route* const route, find_route(request));
  if (request.guest_headers && !is_served(*route)) {
    return Error(ErrorCode::unsupported,
                 "another process has the graph, and cannot run this for you")
        .with("route", request.path)
        .with("reason", "held");
  }
  if (request.staging && route->operation != "load")
    return Error(ErrorCode::unsupported, "this call cannot be part of a transaction")
        .with("route", request.path);
  const auto set_default = [&](const char* name, const std::string& value) {
    if (api::find_field(route->request, name) == nullptr) return false;
    if (json::find(request.fields, name) == nullptr) json::set(request.fields, name, value);
    return true;
  };
  set_default("graph", kLocalGraph);
  if (options.statement.branch != "main") set_default("branch", options.statement.branch);
  if (!options.at.empty() && !set_default("snapshot", options.at) && !set_default("at", options.at))
    return Error(ErrorCode::bad_request, "the option \"snapshot\" does not apply to this call");
  auto caller = std::make_shared<Caller>();
  caller->cancellation = options.statement.cancellation;
  caller->may_import = !request.guest_headers;
  if (const auto& headers = request.guest_headers) {
    caller->time_ms_max = options.statement.time_ms_max;
    const auto said =
        std::ranges::find(*headers, api::kMcpHeader, &api::Headers::value_type::first);
    caller->is_mcp = said != headers->end();
  }
  // An operation that no server runs declares no actions.
  if (!route->actions.empty())
    caller->authorise = [route](const ActionRequest& action) {
      return api::check_declared(*route, action);
    };
  BRAID_ASSIGN(Graph handle, graph.as(std::move(caller)));
  return LibraryCall(*route, std::move(handle), location, std::move(request), options).run();
}

std::string error_json(const Error& error) { return json::to_text(api::error_object(error)); }

}  // namespace braid::local
