// SPDX-License-Identifier: Apache-2.0
// /graphql, which follows the GraphQL over HTTP specification.
#include <array>
#include <utility>

#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/query_input.h"
#include "formats/json/json.h"
#include "query/lang/graphql/syntax.h"

namespace braid::api {
namespace {

constexpr std::string_view kGraphqlMedia = "application/graphql-response+json";
constexpr std::size_t kGraphqlBodyBytesMax = std::size_t{8} << 20U;

class GraphqlCall {
 public:
  GraphqlCall(Call& call, bool is_get)
      : call_(call),
        is_get_(is_get),
        media_(preferred_media(call.header("accept"), std::array{kJsonMedia, kGraphqlMedia})) {}

  Status run() {
    if (const Status allowed = call_.authorise({Action::kRead, call_.branch()}); !allowed)
      return fail(allowed.error());
    const std::string* const type = call_.header("content-type");
    if (!is_get_ && (type == nullptr || bare_media_type(*type) != kJsonMedia))
      return fail(bad_field("Content-Type", "must be application/json"), 415);
    if (const Status read = read_request(); !read)
      return fail(read.error(), http_status_of(read.error().code()));
    const Result<bool> is_write = writes();
    if (!is_write) return fail(is_write.error());
    if (*is_write && is_get_) {
      headers_.emplace_back("Allow", "POST");
      return fail(Error(ErrorCode::bad_request, "send mutations and @transaction with POST"), 405);
    }
    Result<Value::Object> body = *is_write ? mutate() : query();
    return body ? send(200, *std::move(body)) : fail(body.error());
  }

  Status refuse(const Error& denial) { return fail(denial); }

 private:
  Result<Value> read_body() {
    BRAID_ASSIGN(const std::string body, call_.read_body(kGraphqlBodyBytesMax));
    if (body.size() <= kGraphqlBodyBytesMax) return json::parse(body, call_.holder());
    return graphql::over_limit("body_bytes", kGraphqlBodyBytesMax);
  }

  Result<Value> read_url() const {
    Value::Object out = call_.fields();
    for (const char* name : {"variables", "extensions"}) {
      BRAID_ASSIGN(Value parsed, json::parse_parameter_object(call_.text(name), call_.holder()));
      json::set(out, name, std::move(parsed));
    }
    return Value(std::move(out));
  }

  Status read_request() {
    BRAID_ASSIGN(const Value sent, is_get_ ? read_url() : read_body());
    const auto* const members = sent.as<Value::Object>();
    if (members == nullptr || json::find(*members, "query") == nullptr)
      return bad_field("query", "is missing; send one JSON object with this member");
    for (const char* name : {"query", "operationName"}) {
      const Value* const given = json::find(*members, name);
      if (given != nullptr && !given->is<std::string>()) return bad_field(name, "must be a string");
    }
    for (const char* name : {"variables", "extensions"}) {
      const Value* const given = json::find(*members, name);
      if (given != nullptr && !given->is<Value::Object>())
        return bad_field(name, "must be an object");
    }
    for (const char* name : {"branch", "snapshot"}) {
      if (!is_get_ && json::find(*members, name) != nullptr)
        return bad_field(name, "belongs in the URL");
    }
    text_ = json::member<std::string>(*members, "query");
    call_.show_statement(text_);
    name_ = json::member<std::string>(*members, "operationName");
    variables_ = ops::parameters_of(json::member<Value::Object>(*members, "variables"));
    return Unit{};
  }

  Result<bool> writes() const {
    BRAID_ASSIGN(const graphql::Document document, graphql::parse(text_));
    BRAID_ASSIGN(const auto* const operation, document.operation(name_));
    return operation->writes();
  }

  static Value::Object with_data(QueryResult result) {
    Value::Object body;
    json::set(body, "data", Value::Object{std::move(result.columns), std::move(result.rows[0])});
    return body;
  }

  Result<Value::Object> query() {
    BRAID_ASSIGN(const Snapshot snapshot, call_.snapshot());
    headers_ = snapshot_headers(snapshot);
    BRAID_ASSIGN(QueryResult result,
                 snapshot.query(text_, variables_,
                                QueryOptions{.name = name_, .language = Language::kGraphql}));
    return with_data(std::move(result));
  }

  Result<Value::Object> mutate() {
    if (call_.field("snapshot") != nullptr) return bad_field("snapshot", "applies only to queries");
    BRAID_TRY(call_.admit_write());
    BRAID_ASSIGN(MutateOptions options, requested_mutation(call_));
    options.name = name_;
    options.language = Language::kGraphql;
    BRAID_ASSIGN(StatementResult result, call_.graph().execute(text_, variables_, options));
    QueryResult& returned = result.returned;
    const bool is_unavailable = returned.rows_unavailable;
    const Value::List warnings(returned.warnings.begin(), returned.warnings.end());
    if (returned.rows.empty()) {  // a replay without its response, whose fields are null
      const Result<Snapshot> head = call_.snapshot();
      if (const auto prepared =
              head ? head->prepare(text_, Language::kGraphql, name_) : head.error())
        returned.columns = prepared->columns();
      returned.rows.emplace_back(returned.columns.size());
    }
    Value::Object body = with_data(std::move(returned));
    if (!result.receipt.key.empty()) {
      Value::Object extensions;
      add_receipt(extensions, result.receipt, options);
      if (is_unavailable) json::set(extensions, "rows_unavailable", true);
      if (!warnings.empty()) json::set(extensions, "warnings", warnings);
      json::set(body, "extensions", std::move(extensions));
    }
    return body;
  }

  int status_of(const Error& error) const {
    const int usual = http_status_of(error.code());
    if (usual >= 500 || error.kind() == ErrorKind::kDenied ||
        error.kind() == ErrorKind::kUnavailable)
      return usual;
    return media_ == kJsonMedia || error.detail("root_field") != nullptr ? 200 : usual;
  }

  Status fail(const Error& cause, int status = 0) {
    const Error error = call_.report(cause);
    Value::Object item = json::object({{"message", error.message()}});
    if (const auto& span = error.span(); span && status == 0)
      json::set(item, "locations",
                Value::List(1, json::object({{"line", span->line}, {"column", span->column}})));
    const std::string* const field = error.detail("root_field");
    if (field != nullptr) json::set(item, "path", Value::List(1, *field));
    Value::Object extensions;
    for (const auto& [name, value] : error.details()) json::set(extensions, name, value);
    json::set(extensions, "code", std::string(name_of(error.code())));
    json::set(item, "extensions", std::move(extensions));
    Value::Object body = json::object({{"errors", Value::List(1, std::move(item))}});
    if (field != nullptr) json::set(body, "data", Value());
    return send(status != 0 ? status : status_of(error), std::move(body));
  }

  Status send(int status, Value::Object body) {
    headers_.emplace_back("Content-Type", std::string(media_) + "; charset=utf-8");
    return call_.reply(std::move(body), status, headers_);
  }

  Call& call_;
  bool is_get_;
  std::string_view media_;
  Headers headers_;
  std::string text_;
  std::string name_;
  Parameters variables_;
};

}  // namespace

void add_graphql_routes(Routes& routes) {
  const Route route{
      .name = "graphql",
      .method = "POST",
      .path = "/graphs/{graph}/graphql",
      .summary = "Run a GraphQL query or mutation",
      .actions = {Action::kRead, Action::kChange, Action::kDomainRead, Action::kDomainChange},
      .commit_owners = {"mutate"},
      .body = Route::Body::kBytes,
      .request = {shape::branch(), shape::snapshot()},
      .response = {shape::nullable(shape::object("data", {}, "The result of the operation")),
                   shape::list(shape::object("errors", {}, "Present if the operation failed")),
                   shape::object("extensions", {}, "The receipt of a commit")},
      .request_types = {std::string(kJsonMedia)},
      .response_types = {std::string(kGraphqlMedia)},
      .handle = [](Call& call) { return GraphqlCall(call, false).run(); },
      .refuse = [](Call& call, const Error& why) { return GraphqlCall(call, false).refuse(why); }};
  routes.push_back(route);
  routes.push_back({.name = "graphql_get",
                    .method = "GET",
                    .path = route.path,
                    .summary = "Run a GraphQL query",
                    .actions = {Action::kRead, Action::kDomainRead},
                    .request = shape::join(
                        {shape::required(shape::text("query", "The document")),
                         shape::text("operationName", "The operation to run, if there are several"),
                         shape::text("variables", "A JSON object"),
                         shape::text("extensions", "A JSON object; ignored")},
                        route.request),
                    .response = route.response,
                    .response_types = route.response_types,
                    .handle = [](Call& call) { return GraphqlCall(call, true).run(); },
                    .refuse = route.refuse});
}

}  // namespace braid::api
