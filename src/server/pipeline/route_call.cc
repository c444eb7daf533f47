// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/route_call.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/budget/request_memory.h"
#include "base/util/assert.h"
#include "base/util/http_status.h"
#include "braid/review.h"
#include "engine/api/errors.h"
#include "engine/api/query_response.h"
#include "engine/api/typed_json.h"
#include "engine/core/signed_write.h"
#include "formats/json/json.h"
#include "server/cluster/shared_graph.h"
#include "server/pipeline/error_response.h"
#include "server/pipeline/header_checks.h"
#include "server/pipeline/resource_metadata.h"
#include "server/pipeline/reviewers.h"
#include "server/pipeline/shown_transactions.h"
#include "server/policy/names.h"

namespace braid::server {
namespace {

/// A JSON body is parsed in memory, so it cannot be as large as a streamed load.
constexpr std::uint64_t kLargeJsonBytesMax = std::uint64_t{32} << 20U;

/// A body or a response up to this size is not worth counting, nor an upload worth streaming.
constexpr std::size_t kSmallBytes = std::size_t{64} << 10U;
/// Of the MCP message of a caller without rights: enough to connect, and to learn just that.
constexpr std::uint64_t kRightlessBytesMax = std::uint64_t{16} << 10U;

std::uint64_t body_limit(const Route& route, bool is_raw, const Limits& limits) {
  if (route.body == Route::Body::kLargeJson && !is_raw) {
    return std::min(limits.load_bytes_max, std::max(kLargeJsonBytesMax, limits.request_bytes_max));
  }
  const bool is_load =
      is_raw && route.body != Route::Body::kJson && route.admission != Route::Admission::kAdapter;
  return is_load ? limits.load_bytes_max : limits.request_bytes_max;
}

/// A load balancer addresses each machine by its own name.
bool is_probe(const Route& route) { return route.name == "health" || route.name == "readiness"; }

Lane lane_of(const Route& route) {
  if (route.admission == Route::Admission::kRead) return Lane::kRead;
  return route.admission == Route::Admission::kWrite ? Lane::kWrite : Lane::kStream;
}

/// The if-graph-commit routes need the header Omnigraph-If-Graph-Commit, and the others refuse it.
Status apply_commit_header(const std::string* expected, bool is_required, WriteOptions& write) {
  const auto refuse = [](std::string_view problem) {
    return api::bad_field("Omnigraph-If-Graph-Commit", problem);
  };
  if (!is_required) {
    if (expected == nullptr) return Unit{};
    return refuse("applies only to the if-graph-commit routes; use Braid-If-Commit");
  }
  const auto id = Ulid::parse(expected == nullptr ? "" : *expected);
  if (!id) return refuse("must be sent as a header that holds a commit id");
  if (write.if_commit && write.if_commit->ulid != *id)
    return refuse("differs from Braid-If-Commit; send only one");
  if (id->is_zero()) {  // the head of a branch without commits
    write.if_version = Version{};
  } else {
    write.if_commit = CommitId{*id};
  }
  return Unit{};
}

/// Adds to a policy's denial what the route and the URL say about the request's object.
Error with_known_object(const Error& denial, const Match& match, std::string_view default_branch) {
  const Route& route = *match.route;
  if (denial.detail("graph") == nullptr) return denial;
  const Action action = route.actions.front();
  const std::string_view group = route.operation.substr(0, route.operation.find(' '));
  if ((action == Action::kDomainRead || action == Action::kDomainChange) &&
      std::ranges::count(policy::kDomainNames, group) > 0)
    return denial.with("domain", std::string(group));
  if (action != Action::kChange || route.body != Route::Body::kBytes) return denial;
  const std::string* const branch = net::find_header(match.query, "branch");
  return denial.with("branch", branch == nullptr ? std::string(default_branch) : *branch);
}

}  // namespace

RouteCall::RouteCall(Pipeline& pipeline, net::Exchange& transport)
    : pipeline_(pipeline),
      transport_(transport),
      started_ns_(now_ns()),
      began_ns_(transport.head().began_ns == 0
                    ? started_ns_
                    : std::max(transport.head().began_ns, pipeline.started_ns())),
      permissions_(std::make_shared<Permissions>(pipeline.cluster())),
      place_(std::make_shared<base::MemoryQueue::Place>(pipeline.memory_queue(), started_ns_)),
      memory_(base::request_share(pipeline.memory(), place_)),
      budget_(*pipeline.options().clock, {.memory_bytes = UINT64_MAX, .pool = memory_}),
      ticket_(pipeline.admission(), transport),
      exchange_(transport, *this) {}

Status RouteCall::run_http() {
  const net::RequestHead& head = transport_.head();
  const PipelineOptions& options = pipeline_.options();
  Result<Match> routed = pipeline_.router().match(head.method, head.target);
  if (head.socket_path.empty()) {
    const bool allows_any_host =
        (routed && is_probe(*routed->route)) ||
        (options.authenticator != nullptr && options.allowed_hosts.empty());
    BRAID_TRY(check_host_and_origin(head.headers, options.allowed_hosts, allows_any_host));
  }
  BRAID_ASSIGN(const Match match, std::move(routed));
  permissions_->route = match.route;
  if (match.route->admission == Route::Admission::kPublic) return run_handler();
  BRAID_TRY(identify());
  BRAID_TRY(check_api_version(head.headers));
  BRAID_TRY(check_asserted_actor(head.headers, identity().actor));
  BRAID_TRY(find_graph(net::find_header(match.placeholders, "graph")));
  BRAID_TRY(pipeline_.forwarder().check_recipient(head, permissions_->graph.get()));
  BRAID_TRY(check_signed());
  // Without a body there is nothing to spare, and the handler's denial names the branch or scope.
  if (Status allowed = head.content_length == 0U ? Unit{} : check_rights(); !allowed) {
    if (allowed.error().code() != ErrorCode::denied) return allowed;
    if (match.route->refuse == nullptr)
      return with_known_object(allowed.error(), match, default_branch());
    for (const auto& [name, value] : match.placeholders) json::set(fields_, name, value);
    return match.route->refuse(*this, allowed.error());
  }
  BRAID_TRY(admit());
  BRAID_TRY(check_nonce());
  if (const auto& digest = identity().body_digest) BRAID_TRY(exchange_.verify_body(*digest));
  const bool may_need_writer = permissions_->graph
                                   ? !served().is_writer && !match.route->commit_owners.empty()
                                   : match.route->admission == Route::Admission::kAdapter;
  return may_need_writer ? run_or_forward(match) : run_here(match);
}

Status RouteCall::run_or_forward(const Match& match) {
  exchange_.record_body();
  for (;;) {
    Status outcome = run_here(match);
    cluster::SharedGraph* const target = std::exchange(needs_writer_of_, nullptr);
    if (target == nullptr) return outcome;
    exchange_.set_muted(false);
    error_.reset();
    // A promotion waits for the users of the read-only handle.
    graph_.reset();
    permissions_->graph.reset();
    forwarded_graph_ = target->status().name;
    BRAID_ASSIGN(const env::Spool* const body, exchange_.rewind_body());
    BRAID_TRY(ticket_.enter(Lane::kWrite, identity()));
    BRAID_ASSIGN(const auto status, pipeline_.forwarder().forward(*target, transport_, *body));
    if (status) {
      exchange_.set_status(*status);
      return Unit{};
    }
    BRAID_TRY(find_graph(net::find_header(match.placeholders, "graph")));
    BRAID_TRY(check_nonce());  // only the writer knows the stored nonces
  }
}

Status RouteCall::require_writer() {
  place_->set_mode(base::MemoryQueue::Place::Mode::kNeverWaits);
  if (!permissions_->graph || served().is_writer) {
    may_have_written_ = true;
    return Unit{};
  }
  needs_writer_of_ = served().shared;
  exchange_.set_muted(!is_inner_);
  return not_the_writer();
}

Status RouteCall::admit_write() {
  BRAID_TRY(require_writer());
  return ticket_.enter(Lane::kWrite, identity());
}

Status RouteCall::run_here(const Match& match) {
  if (match.route->admission == Route::Admission::kWrite) BRAID_TRY(require_writer());
  BRAID_TRY(read_fields(match));
  BRAID_TRY(check_time());
  BRAID_TRY(enter_lane());  // a slow body has moved the request out of its lane
  return run_handler();
}

Status RouteCall::run_inner(const Route* route, const identity::Identity& who,
                            Value::Object given) {
  is_inner_ = is_identified_ = true;
  permissions_->route = route;
  permissions_->who = who;
  fields_ = std::move(given);
  if (route == nullptr) return Error(ErrorCode::not_found, "no route has this name");
  const std::string name = text("graph");
  const Status found =
      find_graph(route->path.find("{graph}") == std::string::npos ? nullptr : &name);
  if (Status valid = check_fields(*route, fields_); !valid) {
    if (found && route->refuse == nullptr) BRAID_TRY(check_rights());
    return valid;
  }
  BRAID_TRY(found);
  BRAID_TRY(check_signed());
  BRAID_TRY(admit());
  if (route->admission == Route::Admission::kWrite) BRAID_TRY(require_writer());
  BRAID_TRY(check_nonce());
  return run_handler();
}

Status RouteCall::identify_for(const Route& route) {
  permissions_->route = &route;
  return identify();
}

Status RouteCall::admit_to(const std::string* graph_name) {
  BRAID_TRY(find_graph(graph_name));
  BRAID_TRY(check_rights());
  BRAID_TRY(admit());
  return permissions_->graph ? open_graph() : Unit{};
}

Status RouteCall::open_graph() {
  BRAID_ASSIGN(graph_, handle_under(permissions_));
  const std::string& home = identity().branch;
  const std::vector<Action>& actions = permissions_->route->actions;
  if (home.empty() || !served().is_writer ||
      (!actions.empty() && actions.front() == Action::kBranchCreate))
    return Unit{};
  Graph owners = served().graph;
  if (!owners.read(home) && !permissions_->may_start_home()) return Unit{};
  // After any other failure, only a request that needs the branch fails.
  const Status made = review::make_home_branch(owners, home, identity().actor);
  return !made && made.error().code() == ErrorCode::bad_request ? made : Unit{};
}

Status RouteCall::identify() {
  identity::Identity& who = permissions_->who;
  if (!transport_.head().socket_path.empty()) {
    const std::string* const actor = header("braid-actor");
    who.proof = identity::Identity::Proof::kLocal;
    who.actor = actor == nullptr || actor->empty() ? "local" : *actor;
  } else if (identity::Authenticator* const authenticator = pipeline_.options().authenticator) {
    auto proven = authenticator->authenticate(transport_.head());
    if (!proven) return with_resource_metadata(proven.error(), *authenticator, transport_.head());
    who = *std::move(proven);
  }
  is_identified_ = true;
  return Unit{};
}

Status RouteCall::find_graph(const std::string* name) {
  const auto& actions = permissions_->route->actions;
  const bool needs_graph = name != nullptr && (actions.empty() || !is_server_action(actions[0]));
  const std::string& socket = transport_.head().socket_path;
  if (socket.empty()) {
    if (!needs_graph) return Unit{};
    BRAID_ASSIGN(permissions_->graph, cluster().find(identity().tenant, *name));
    return Unit{};
  }
  if (!needs_graph && socket == socket_path_of(cluster().catalog_path())) return Unit{};
  permissions_->is_confined = true;
  if (!needs_graph) return outside_socket_graph();
  for (auto& candidate : cluster().graphs()) {
    if (socket_path_of(candidate->path) != socket) continue;
    permissions_->who.tenant = candidate->tenant;
    permissions_->graph = std::move(candidate);
    return Unit{};
  }
  return Error(ErrorCode::unavailable, "the graph of this socket is not being served");
}

Status RouteCall::check_signed() const {
  if (!permissions_->route->needs_signature || permissions_->is_local() ||
      identity().proof == identity::Identity::Proof::kSignature)
    return Unit{};
  return Error(ErrorCode::unauthenticated, "this route accepts only signed requests");
}

Status RouteCall::check_rights() {
  const std::vector<Action>& actions = permissions_->route->actions;
  if (actions.empty() || permissions_->is_local()) return Unit{};
  return permissions_->check_any(permissions_->graph.get(), actions);
}

Status RouteCall::admit() {
  const Route& route = *permissions_->route;
  const Limits& limits = pipeline_.options().limits;
  if (!permissions_->is_local()) {
    const bool needs_rights =
        route.admission == Route::Admission::kAdapter && !is_inner_ &&
        transport_.head().content_length.value_or(UINT64_MAX) > kRightlessBytesMax;
    const Status allowed = needs_rights ? permissions_->check_any_graph() : Unit{};
    BRAID_TRY(allowed ? exchange_.limit_body(body_limit(route, has_raw_body(), limits))
                      : exchange_.limit_body(kRightlessBytesMax, allowed.error()));
    if (route.admission != Route::Admission::kStream) time_ms_max_ = limits.time_ms_max;
    is_uploading_ = time_ms_max_ != 0 && !is_inner_ &&
                    route.admission == Route::Admission::kWrite &&
                    (route.body == Route::Body::kLargeJson || route.body == Route::Body::kBytes);
  }
  ticket_.set_label({&route, identity().tenant, identity().actor,
                     permissions_->graph ? served().name : std::string(), began_ns_, memory_});
  if (route.admission == Route::Admission::kRead)
    place_->set_mode(base::MemoryQueue::Place::Mode::kWaits);
  return enter_lane();
}

Status RouteCall::enter_lane() {
  // A slow client counts as a stream, so that it cannot use up the capacity for reads and writes.
  transport_.on_stall([this] { return ticket_.enter(Lane::kStream, identity()).ok(); });
  return ticket_.enter(lane_of(*permissions_->route), identity());
}

bool RouteCall::has_raw_body() {
  const Route& route = *permissions_->route;
  const std::string* const type = header("content-type");
  return route.body == Route::Body::kBytes ||
         (type != nullptr &&
          std::count(route.request_types.begin(), route.request_types.end(), *type) > 0);
}

Status RouteCall::read_fields(const Match& match) {
  if (has_raw_body()) {
    BRAID_ASSIGN(fields_, parse_fields(match, ""));
    if (!has_json_body(*match.route)) BRAID_TRY(check_fields(*match.route, fields_));
    if (!is_uploading_) return Unit{};
    BRAID_ASSIGN(std::string start, read_body(kSmallBytes));  // usually all of it
    exchange_.unread(std::move(start));
    return Unit{};
  }
  BRAID_ASSIGN(const std::string body, read_body());
  if (match.route->body == Route::Body::kNone && !body.empty() && body != "{}") {
    return Error(ErrorCode::bad_request, "this route takes no body; put its fields in the URL");
  }
  if (!body.empty()) {
    const std::string* const coding = header("content-encoding");
    if (!is_json() || (coding != nullptr && *coding != "identity")) {
      return base::http_error(415, ErrorCode::bad_request,
                              "send uncompressed JSON with Content-Type: application/json");
    }
  }
  BRAID_ASSIGN(fields_, parse_fields(match, body, holder()));
  return check_fields(*match.route, fields_);
}

std::shared_ptr<Caller> RouteCall::new_caller(const std::shared_ptr<Permissions>& permissions) {
  auto caller = std::make_shared<Caller>();
  caller->cancellation = transport_.cancellation();
  caller->memory = memory_;
  caller->time_ms_max = is_uploading_ ? 0 : time_ms_max_;
  if (pipeline_.options().limits.times_whole_request) caller->began_ns = began_ns_;
  if (!permissions_->is_local()) caller->actor = identity().actor;
  caller->describe_server = [own = permissions ? permissions : permissions_,
                             is_single = pipeline_.options().has_single_component] {
    ServerDescription description = own->describe_server();
    description.has_single_component = is_single;
    return description;
  };
  // Waiting writers must not use up the capacity that the transaction in their way needs. A handle
  // can outlive its request, or be used by a background thread.
  static thread_local const char kThread = 0;
  caller->on_wait = [this, request = std::weak_ptr(lifetime_), thread = &kThread] {
    if (thread == &kThread && !request.expired())
      std::ignore = ticket_.enter(Lane::kDelayed, identity());
  };
  adapt_caller(*caller);
  return caller;
}

Result<Graph> RouteCall::handle_under(const std::shared_ptr<Permissions>& permissions) {
  const auto& target = permissions->graph;
  permissions->rules = cluster().policy_of(*target);
  auto caller = new_caller(permissions);
  caller->authorise = [permissions](const ActionRequest& request) {
    return permissions->authorise(request);
  };
  caller->check_schema = [permissions](const SchemaTransition& transition) {
    return permissions->check_schema(transition);
  };
  caller->checks_only_types = true;
  caller->is_mcp = header(api::kMcpHeader) != nullptr;
  if (!is_inner_) offer_transactions(*caller, permissions, pipeline_);
  watch_reviewers(*caller, permissions, pipeline_.options().authenticator);
  if (permissions == permissions_) caller->nonce = identity().nonce;
  caller->may_import = true;  // only `serve --import-dir` opens a served graph with one
  if (!permissions->is_local() && permissions->rules)
    caller->rows = permissions->rules->rows(identity(), target->name);
  return target->graph.as(std::move(caller));
}

Result<Graph> RouteCall::other_graph(std::string_view name) {
  if (permissions_->is_confined) return outside_socket_graph();
  const auto permissions = std::make_shared<Permissions>(cluster());
  permissions->route = permissions_->route;
  permissions->who = identity();
  BRAID_ASSIGN(permissions->graph, cluster().find(identity().tenant, name));
  return handle_under(permissions);
}

Status RouteCall::run_handler() {
  const Route& route = *permissions_->route;
  if (const auto& target = permissions_->graph) {
    if (permissions_->is_confined) json::set(fields_, "graph", target->name);
    BRAID_TRY(open_graph());
  }
  if (const auto& statement = json::member<std::string>(fields_, "query"); !statement.empty())
    show_statement(statement);
  BRAID_TRY(run_route(route, fields_));
  if (exchange_.status() == 0) return Error(ErrorCode::internal, "the route sent no response");
  return exchange_.finish();
}

void RouteCall::conclude(const Status& outcome) {
  const Status in_time = std::exchange(watchdog_, nullptr) ? check_time() : Unit{};
  place_->set_mode(base::MemoryQueue::Place::Mode::kNeverWaits);
  leave_queue();
  exchange_.set_muted(false);
  store_nonce();
  if (!outcome) {
    // A handler may have rewrapped the failure of its exchange.
    Error error = exchange_.failure().value_or(outcome.error());
    if (!in_time && error.code() == ErrorCode::cancelled) error = in_time.error();
    error_ = error = api::with_effects_of(outcome.error(), error);
    if (exchange_.status() == 0 || is_inner_) static_cast<void>(reply_error(error, {}));
  }
  transport_.on_stall({});
  constexpr int kClientClosed = 499;  // as in nginx
  pipeline_.record({.route = permissions_->route,
                    .status = exchange_.status() == 0 ? kClientClosed : exchange_.status(),
                    .duration_ns = now_ns() - started_ns_,
                    .peer = transport_.head().peer,
                    .who = is_identified_ ? &identity() : nullptr,
                    .graph = permissions_->graph ? served().name : forwarded_graph_,
                    .error = error_ ? &*error_ : nullptr});
}

Status RouteCall::send_value(Value body, int status, const net::Headers& headers,
                             std::string_view end) {
  const Route* const route = permissions_->route;
  const bool is_typed = route != nullptr && route->has_extended_json && flag(api::kTypedValues);
  std::string bytes = is_typed ? api::extended_json(body) : json::to_exact_text(body);
  if (!is_inner_) body = Value();  // the client may be slow
  BRAID_TRY(send(status, headers, bytes.append(end)));
  value_ = std::move(body);
  return Unit{};
}

Status RouteCall::send(int status, const net::Headers& headers, std::string_view body) {
  if (body.size() > kSmallBytes) {
    // An error, and the report of what is committed, are counted but never refused.
    if (status >= 400 || may_have_written_) {
      place_->set_mode(base::MemoryQueue::Place::Mode::kNeverWaits);
      static_cast<void>(held_.grow(body.size()).ok());
    } else {
      BRAID_TRY(hold(body.size()));
    }
  }
  leave_queue();
  return exchange_.send(status, headers, body);
}

Status RouteCall::reply(Value body, int status, net::Headers headers) {
  static const net::Headers kJson = {{"Content-Type", "application/json"}};
  if (headers.empty()) return send_value(std::move(body), status, kJson, "\n");
  const bool is_line = net::find_header(headers, "Content-Type") == nullptr;
  if (is_line) headers.insert(headers.begin(), kJson.front());
  return send_value(std::move(body), status, headers, is_line ? "\n" : "");
}

ErrorResponse RouteCall::response_to(const Error& error) const {
  return error_response(error, base::status_of(error));
}

Status RouteCall::reply_error(const Error& error, const Value::Object& members) {
  ErrorResponse response = response_to(for_caller(report(error)));
  for (std::size_t i = 0; i < members.names.size(); ++i) {
    json::set(response.body, members.names[i], members.values[i]);
  }
  return send_value(std::move(response.body), response.status, response.headers, "\n");
}

Status RouteCall::reply_rows(const api::Read& query) {
  return is_inner_ ? api::reply_rows_as_value(query) : Call::reply_rows(query);
}

std::string RouteCall::without_location(std::string text) const {
  if (!transport_.head().socket_path.empty()) return text;
  const Result<std::string> canonical = env::real_env().files.canonical(location());
  for (const std::string& path : {canonical ? *canonical : location(), location()}) {
    if (path.find('/') != std::string::npos)
      text = base::replace_all(std::move(text), path, graph_name());
  }
  return text;
}

Error RouteCall::report(const Error& given) {
  const bool is_cancelled = ticket_.is_cancelled() && (given.code() == ErrorCode::cancelled ||
                                                       given.code() == ErrorCode::unavailable);
  Error error = is_cancelled ? Error(ErrorCode::cancelled, "an operator has cancelled the request",
                                     given.details())
                             : given;
  error_ = error;
  if (permissions_->is_local()) return error;
  if (is_deposed(error) && permissions_->graph && served().shared != nullptr) {
    served().shared->poll_soon();
    // To a client, `fenced` would mean that its own fence or lease is outdated.
    error = {ErrorCode::unavailable, not_the_writer().message(), error.details()};
  }
  return api::with_effects_of(
      given, without_server_paths(error, permissions_->graph ? served().path : ""));
}

Status RouteCall::check_authorised() {
  const Route::Admission kind = permissions_->route->admission;
  if (kind == Route::Admission::kPublic || kind == Route::Admission::kAdapter ||
      permissions_->was_asked()) {
    return Unit{};
  }
  return Error(ErrorCode::internal, "the route answered without checking a permission");
}

Status RouteCall::check_still_allowed() {
  // The response to a write reports what is already committed.
  if (is_inner_ || permissions_->route->admission == Route::Admission::kWrite) return Unit{};
  if (!is_identified_ || permissions_->is_local()) return Unit{};
  const identity::Identity& who = identity();
  if (identity::Authenticator* const authenticator = pipeline_.options().authenticator) {
    BRAID_ASSIGN(const identity::Identity now, authenticator->reauthenticate(transport_.head()));
    if (now.actor != who.actor || now.tenant != who.tenant || now.groups != who.groups ||
        now.attributes != who.attributes || now.branch != who.branch) {
      return Error(ErrorCode::unauthenticated, "the identity has changed; send the request again");
    }
  }
  if (!permissions_->graph) return Unit{};
  BRAID_ASSIGN(const auto current, cluster().find(who.tenant, served().name));
  const auto& before = permissions_->rules;
  const auto after = cluster().policy_of(*current);
  const bool is_same = before && after ? before->version() == after->version()
                                       : before == after && !cluster().has_policies();
  if (is_same && current->path == served().path) return Unit{};
  return Error(ErrorCode::unavailable, "the policy has changed; send the request again");
}

Status RouteCall::check_nonce() {
  if (!identity().nonce || !permissions_->graph) return Unit{};
  BRAID_ASSIGN(
      const Graph handle,
      served().graph.as(std::make_shared<const Caller>(Caller{.nonce = identity().nonce})));
  return engine::check_nonce(handle);
}

void RouteCall::store_nonce() {
  if (!identity().nonce || !graph_ || !permissions_->take_allowed_write()) return;
  // If the log cannot be written, the client must still learn the outcome of its request.
  static_cast<void>(engine::store_nonce(*graph_).ok());
}

Graph& RouteCall::graph() {
  BRAID_ASSERT(graph_.has_value());
  if (!has_used_graph_) has_used_graph_ = true;  // later calls may come from several threads
  return *graph_;
}

const cluster::ServedGraph& RouteCall::served() const {
  BRAID_ASSERT(permissions_->graph != nullptr);
  return *permissions_->graph;
}

std::string_view RouteCall::policy_version() const {
  return permissions_->rules ? std::string_view(permissions_->rules->version()) : "";
}

Result<WriteOptions> RouteCall::write_options() const {
  BRAID_ASSIGN(WriteOptions write, parse_write_headers(transport_.head().headers));
  write.branch = branch();
  write.actor = identity().actor;
  const bool is_conditional = permissions_->route->path.ends_with("/if-graph-commit");
  BRAID_TRY(apply_commit_header(header("omnigraph-if-graph-commit"), is_conditional, write));
  return write;
}

InnerResponse RouteCall::dispatch(InnerRequest request) {
  if (needs_writer_of_ != nullptr) return {503, ""};  // the writer runs the whole batch
  InnerResponse response = pipeline_.dispatch(identity(), std::move(request),
                                              transport_.cancellation(), &transport_.head());
  // Forwarding would repeat the earlier writes of a batch.
  if (response.needs_writer_of != nullptr && !may_have_written_ && !is_inner_) {
    needs_writer_of_ = response.needs_writer_of;
    exchange_.set_muted(true);
  }
  may_have_written_ = may_have_written_ || response.may_have_written;
  return response;
}

}  // namespace braid::server
