// SPDX-License-Identifier: Apache-2.0
// braid mcp
#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "base/env/terminal.h"
#include "base/util/hash.h"
#include "braid/storage.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/command_routes.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/relay.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/embedding_environment.h"
#include "formats/json/json.h"
#include "server/cluster/directory.h"
#include "server/cluster/watched_policy.h"
#include "server/policy/binding.h"
#include "server/routes/mcp/local_session.h"
#include "server/routes/mcp/protocol.h"
#include "server/routes/mcp/stateless.h"
#include "server/routes/mcp/tool_table.h"

namespace braid::cli::mcp_group {
namespace {

constexpr Field kPolicy{.name = "policy",
                        .placeholder = "FILE",
                        .help = "Allow the actor only what this policy allows"};
constexpr Field kReadOnly = ops::flag_field("read_only", "Offer only the tools that read");
constexpr Field kWrite{.name = "write",
                       .type = FieldType::kFlag,
                       .help = "Also offer the tools that write (the default)",
                       .excludes = "read_only"};
constexpr Field kTools{
    .name = "tools",
    .placeholder = "SET",
    .help = "Offer all tools, or with propose only those that propose changes for review",
    .default_value = "all",
    .choices = routes::mcp::kToolSets};
constexpr std::size_t kReadBytes = std::size_t{64} << 10U;

/// Only a server knows its stored queries, so any tool that is not built in may write.
bool may_write(const Value& message) {
  if (const auto* const batch = message.as<Value::List>())
    return std::ranges::any_of(*batch, may_write);
  const auto* const members = message.as<Value::Object>();
  if (members == nullptr || json::text_in(*members, "method") != "tools/call") return false;
  const auto* const tool = routes::mcp::find_tool(
      json::text_in(json::member<Value::Object>(*members, "params"), "name"));
  return tool == nullptr || tool->writes();
}

/// Takes each message to where the graph is. It holds no lock between messages, so other agents and
/// commands can use the directory, and a server can start or stop meanwhile.
class Relay {
 public:
  explicit Relay(Context& context) : context_(context), path_(ops::graph_of(context.arguments())) {}

  /// Reports a wrong graph, policy or query before the first message.
  Status prepare();
  /// A line for each message, or nothing if this one needs no answer.
  std::string answer(const std::string& line);

 private:
  /// Reports the names in the policy that match nothing.
  Status bind_policy(const Graph& graph);
  /// Takes an edit of the policy file. Fails while the file is invalid.
  Status follow_policy();
  Result<std::string> ask_url(const std::string& line, const net::Headers& mirrored);
  Result<std::string> ask_directory(const std::string& line, bool writes);
  Result<std::string> run_here(const Graph& graph, const std::string& line,
                               bool is_relayed = false) const {
    const auto find_holder = [this]() -> Result<std::unique_ptr<local::Guest>> {
      if (auto guest = local::Guest::connect(path_)) return guest;
      return Error(ErrorCode::unavailable, "the graph's holder has closed it; try again");
    };
    return session_.answer({std::string(identity::kDefaultTenant),
                            name_,
                            printable_location(path_),
                            graph,
                            {},
                            {},
                            cursor_secret_},
                           is_relayed ? remote::relayed_routes(routes_, find_holder) : routes_,
                           line);
  }

  Context& context_;
  std::string path_;
  std::string name_;
  std::string cursor_secret_;
  remote::Endpoint url_;
  routes::mcp::LocalSession session_;
  cluster::WatchedPolicy policy_;
  cluster::StoredQueries queries_;
  server::Routes routes_;
  /// Whether the agent is under the policy of a server, which must not end with that server.
  bool needs_server_ = false;
  /// Whether the current message may have reached a server.
  bool is_sent_ = false;
};

Status Relay::prepare() {
  const Arguments& arguments = context_.arguments();
  session_ = {arguments.text(ops::kActor), arguments.has(kReadOnly)};
  if (arguments.has(kTools)) session_.tools = arguments.text(kTools);
  if (ops::is_server_url(path_)) {
    BRAID_ASSIGN(url_, remote::endpoint_of_url(arguments));
    return Unit{};
  }
  BRAID_TRY(ops::embedding_from_environment());
  BRAID_ASSIGN(const Graph graph, context_.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  if (!is_storage_url(path_)) {
    BRAID_ASSIGN(path_, context_.console().files().canonical(path_));
  }
  name_ = cluster::default_graph_name(path_);
  auto files = cluster::SourceFiles::on_disk();
  for (const std::string& path : arguments.texts(kStoredQueries)) {
    BRAID_ASSIGN(const auto found, files.read_queries(path));
    session_.queries.insert(session_.queries.end(), found.begin(), found.end());
    session_.schema = snapshot.schema();
  }
  BRAID_ASSIGN(queries_, cluster::compile_queries(session_.queries, session_.schema));
  if (arguments.has(kPolicy)) {
    BRAID_TRY(policy_.open(arguments.text(kPolicy)));
    const auto rules = policy_.for_graph(name_, cluster::short_graph_name(name_));
    BRAID_TRY(policy::check_rules_ever_fit(*rules, name_, graph));
    BRAID_TRY(bind_policy(graph));
  }
  cursor_secret_ =
      cluster::cursor_secret_of(path_, !session_.is_read_only && !is_storage_url(path_));
  routes_ = served_routes();
  return Unit{};
}

Status Relay::bind_policy(const Graph& graph) {
  const auto rules = policy_.for_graph(name_, cluster::short_graph_name(name_));
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  BRAID_ASSIGN(const auto unfit, policy::unfit_rules(*rules, name_, snapshot.schema()));
  for (const Error& error : unfit) context_.note("idle_rule", error.message());
  // The session's identity has no groups and no attributes. Other actors may use the same file.
  const identity::KnownNames known{.has_any_actor = true};
  for (const policy::Warnings& found :
       {policy::warnings_of(*rules),
        policy::unmatched_graphs(*rules, cluster::names_of_graph(name_)),
        policy::unmatched_identities(*rules, known),
        policy::row_rule_warnings(*rules, name_, snapshot)}) {
    for (const std::string& warning : found) context_.note("idle_rule", warning);
  }
  return Unit{};
}

Status Relay::follow_policy() {
  const bool is_new = policy_.refresh(false);
  const auto rules = policy_.get();
  if (rules == nullptr) return Unit{};
  BRAID_TRY(rules->validity());
  BRAID_ASSIGN(session_.policy, policy_.source());
  if (!is_new) return Unit{};
  BRAID_ASSIGN(const Graph graph, context_.open_for_reading());
  return bind_policy(graph);
}

Result<std::string> Relay::ask_url(const std::string& line, const net::Headers& mirrored) {
  constexpr std::uint32_t kAnswerMs = 600'000;
  env::HttpRequest request{
      .method = "POST",
      .url = session_.is_read_only ? "/mcp?read_only=true" : "/mcp?read_only=false",
      .headers = {{"content-type", "application/json"}},
      .body = line,
      .timeout_ms = kAnswerMs};
  request.headers.insert(mirrored.begin(), mirrored.end());
  if (!url_.graph_name.empty()) request.url += "&graph=" + url_.graph_name;
  if (!session_.tools.empty()) request.url += "&tools=" + session_.tools;
  const std::size_t bytes_max = request.response_bytes_max;
  is_sent_ = true;
  BRAID_ASSIGN(const auto response,
               url_.open(std::move(request), base::as_view(base::sha256(line))));
  const int status = response->head().status;
  // The errors of a stateless request have these statuses, and the client needs their codes.
  const bool is_refused = !mirrored.empty() && (status == 400 || status == 404);
  if (status / 100 == 4) is_sent_ = false;  // the server has refused it
  if (status / 100 != 2 && !is_refused) return remote::refusal_in(*response);
  std::string body;
  std::string piece(kReadBytes, '\0');
  while (body.size() <= bytes_max) {
    BRAID_ASSIGN(const std::size_t size, response->read(piece.data(), piece.size()));
    if (size == 0 && is_refused && !body.starts_with(R"({"jsonrpc")"))
      return Error(ErrorCode::unavailable, "the server does not accept this revision of MCP");
    if (size == 0) return body;
    body.append(piece, 0, size);
  }
  return Error(ErrorCode::resource_limit, "the server's answer is too large");
}

Result<std::string> Relay::ask_directory(const std::string& line, bool writes) {
  BRAID_TRY(follow_policy());
  auto holder = remote::Endpoint::of_directory(path_);
  if (!holder && needs_server_) {
    return Error(ErrorCode::unavailable,
                 "the server whose policy applies to this agent has stopped")
        .with("remedy", "start the server again, or start `braid mcp` with --policy");
  }
  // A holder applies no policy and has no stored queries. With those, a write waits for the lock.
  const bool is_relayed = !holder && writes && session_.policy.path.empty() &&
                          routes::mcp::calls_writing_tool(*json::parse(line), {}) &&
                          local::Guest::connect(path_);
  if (!holder && (!writes || is_relayed)) {
    BRAID_ASSIGN(const Graph graph, context_.open_for_reading());
    return run_here(graph, line, is_relayed);
  }
  if (!holder) {
    std::string text;
    const auto written = context_.write_graph([&](Graph& graph) -> Status {
      BRAID_ASSIGN(text, run_here(graph, line));
      return Unit{};
    });
    if (written) return text;
    if (written.error().code() == ErrorCode::locked) holder = remote::Endpoint::of_directory(path_);
    if (!holder) return written.error();
  }
  is_sent_ = true;
  BRAID_ASSIGN(const auto response, holder->exchange_json("/graphs/-/mcp-session",
                                                          json::to_text(session_.request(line))));
  needs_server_ = session_.policy.path.empty() && json::member<bool>(response, "has_policy");
  return json::member<std::string>(response, "answer");
}

std::string Relay::answer(const std::string& line) {
  if (line.find_first_not_of(" \t\r") == std::string::npos) return "";
  const auto message = json::parse(line);
  if (!message) return json::to_text(routes::mcp::error_response({}, message.error()));
  Value id;
  if (const auto* members = message->as<Value::Object>()) {
    if (const Value* given = json::find(*members, "id")) id = *given;
    if (id.is_null() && json::find(*members, "method") != nullptr) return "";
  }
  is_sent_ = false;
  Result<std::string> text = routes::mcp::message_too_large();
  if (line.size() <= routes::mcp::kMessageBytesMax) {
    text = ops::is_server_url(path_)
               ? ask_url(line, routes::mcp::mirrored_headers(*message))
               : ask_directory(line, !session_.is_read_only &&
                                         routes::mcp::calls_writing_tool(*message, queries_));
  }
  if (!text && is_sent_ && !session_.is_read_only && may_write(*message)) {
    text = Error(ErrorCode::outcome_unknown,
                 "the server did not answer; the write may have been committed")
               .with("cause", to_string(text.error()))
               .with("remedy", "repeat the call with its idempotency_key, or check the data first");
  }
  if (!text)
    return json::to_text(
        routes::mcp::error_response(id, Error(ErrorCode::unavailable, to_string(text.error()))));
  return routes::mcp::lines_of(*std::move(text));
}

Status run_mcp(Context& context) {
  // A line up to this size is still parsed, so that its refusal has the request's id.
  constexpr std::size_t kLineBytesMax = 16 * routes::mcp::kMessageBytesMax;
  constexpr std::ptrdiff_t kLinesAheadMax = 64;
  Relay relay(context);
  BRAID_TRY(relay.prepare());
  std::deque<std::string> lines(1);  // the last one is incomplete
  std::string piece(kReadBytes, '\0');
  std::size_t size = 1;
  const auto read_more = [&]() -> Status {
    BRAID_ASSIGN(size, context.console().read(piece.data(), piece.size()));
    for (const char byte : size > 0 ? std::string_view(piece.data(), size) : "\n") {
      if (byte == '\n') lines.emplace_back();
      if (byte != '\n' && lines.back().size() <= kLineBytesMax) lines.back() += byte;
    }
    return Unit{};
  };
  const auto is_cancelled = [&] {
    const auto end = lines.begin() + std::min(std::ssize(lines) - 1, kLinesAheadMax);
    return std::any_of(lines.begin() + 1, end, [&](const std::string& later) {
      return routes::mcp::is_cancelled_by(lines.front(), later);
    });
  };
  for (; size > 0 || lines.size() > 1; lines.pop_front()) {
    while (lines.size() == 1) BRAID_TRY(read_more());
    if (is_cancelled()) continue;
    const std::string answer =
        lines.front().size() <= kLineBytesMax
            ? relay.answer(lines.front())
            : json::to_text(routes::mcp::error_response({}, routes::mcp::message_too_large()));
    if (size > 0 && std::ssize(lines) < kLinesAheadMax && env::is_input_waiting(0))
      BRAID_TRY(read_more());
    if (answer.empty() || is_cancelled()) continue;
    BRAID_TRY(context.reply_bytes(answer + '\n'));
    BRAID_TRY(context.console().flush());
  }
  return Unit{};
}

base::MarkedText check_mcp(const Arguments& arguments) {
  const bool has_files = arguments.has(kPolicy) || arguments.has(kStoredQueries);
  return has_files && ops::is_server_url(ops::graph_of(arguments))
             ? "with a URL, the server's policy and stored queries apply; omit --policy and "
               "--queries"
             : "";
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "mcp",
       .summary = "Serve a graph to an agent over standard input and output",
       .examples = {"braid mcp shop.braid --as assistant", "braid mcp shop.braid --read-only",
                    "braid mcp shop.braid --as assistant --tools propose"},
       .fields = ops::fields(ops::kGraph, ops::kActor, kPolicy, kStoredQueries, kTools, kReadOnly,
                             kWrite, ops::kLockFields),
       .check = check_mcp,
       .run = in_terminal<run_mcp>,
       .has_json = false});
}

}  // namespace braid::cli::mcp_group
