// SPDX-License-Identifier: Apache-2.0
// braid studio.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/env/child_process.h"
#include "base/env/mutex.h"
#include "base/env/terminal.h"
#include "braid/storage.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/remote/command_routes.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/relay.h"
#include "clients/cli/studio/bundle.h"
#include "clients/cli/studio/page_routes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/embedding_environment.h"
#include "formats/json/json.h"
#include "server/identity/crypto.h"
#include "server/omnigraph/adapter.h"
#include "server/pipeline/server.h"
#include "storage/directory/lock_wait.h"

namespace braid::cli::studio_group {
namespace {

constexpr Field kPort{.name = "port",
                      .placeholder = "PORT",
                      .help = "The port on 127.0.0.1; 0 picks a free port",
                      .default_value = "0"};
constexpr Field kNoOpen = ops::flag_field("no_open", "Print the link without opening a browser");

std::string random_token() {
  std::string bytes(32, '\0');
  env::real_env().random.fill(bytes.data(), bytes.size());
  return identity::to_base64url(bytes);
}

bool has_token(const net::RequestHead& request, const std::string& token) {
  const std::string* const given = net::find_header(request.headers, "authorization");
  return given != nullptr && identity::equal_in_constant_time(*given, "Bearer " + token);
}

/// A link remains in the browser's history and command line. Its token therefore does not give
/// access to the API: the page exchanges it, once, for the session's token.
class Session final : public identity::Authenticator {
 public:
  Session(Context& context, std::string actor) : context_(context), actor_(std::move(actor)) {}

  Result<identity::Identity> authenticate(const net::RequestHead& request) override {
    if (has_token(request, token_)) return identity::Identity{.actor = actor_};
    return Error(ErrorCode::unauthenticated, "the request does not belong to a studio session")
        .with("remedy", "open the last link that braid studio printed");
  }
  Result<identity::Identity> reauthenticate(const net::RequestHead& request) override {
    return authenticate(request);
  }

  /// Prints and returns the first link.
  Result<std::string> start(const std::string& url) {
    const env::Lock lock(mutex_);
    url_ = url;
    return replace_link("The studio is running; press Ctrl-C to stop it. This link works once:");
  }

  Status redeem_link(server::Call& call) {
    {
      const env::Lock lock(mutex_);
      if (!has_token(call.exchange().head(), link_token_)) {
        return Error(ErrorCode::unauthenticated, "this link has been used or is invalid")
            .with("remedy", "open the last link that braid studio printed");
      }
      // Signing in must succeed even if standard output is closed.
      static_cast<void>(replace_link("A browser has signed in. For another tab, use:").ok());
    }
    return call.reply(json::object({{"token", token_}}));
  }

 private:
  Result<std::string> replace_link(const std::string& message) BRAID_REQUIRES(mutex_) {
    link_token_ = random_token();
    std::string link = url_ + "/#link=" + link_token_;
    BRAID_TRY(context_.reply(json::object({{"url", link}}), message + "\n  " + link + "\n"));
    BRAID_TRY(context_.console().flush());
    return link;
  }

  Context& context_;
  const std::string actor_;
  const std::string token_ = random_token();
  env::Mutex mutex_;
  std::string url_ BRAID_GUARDED_BY(mutex_);
  std::string link_token_ BRAID_GUARDED_BY(mutex_) = random_token();
};

/// The writer of a studio that found its graph in another program. When that has closed the graph,
/// the studio's next write makes the studio the holder, and its own guest.
class Successor {
 public:
  Successor(std::string path, OpenOptions open) : path_(std::move(path)), open_(std::move(open)) {}

  Result<std::unique_ptr<local::Guest>> find_holder() {
    constexpr std::uint32_t kLockSliceMs = 2'000;  // also how long erasing waits for readers
    OpenOptions open = open_;
    for (std::uint32_t left_ms = open_.lock_wait_ms;;) {
      const env::Lock lock(mutex_);
      if (auto guest = local::Guest::connect(path_)) return guest;
      open.lock_wait_ms = std::min(left_ms, kLockSliceMs);
      left_ms -= open.lock_wait_ms;
      const Result<Graph> graph = Graph::open(path_, open);
      if (!graph && graph.error().code() == ErrorCode::locked && left_ms > 0) continue;
      if (!graph) return graph.error();
      auto listener = local::listen_for_guests(*graph, path_);
      if (!listener) return Error(ErrorCode::io_error, "the graph's socket cannot be created");
      graph_ = *graph;
      listener_ = std::move(listener);
    }
  }

  Status close() {
    const env::Lock lock(mutex_);
    listener_.reset();
    return graph_ ? graph_->close() : Unit{};
  }

 private:
  const std::string path_;
  const OpenOptions open_;
  env::Mutex mutex_;
  std::optional<Graph> graph_ BRAID_GUARDED_BY(mutex_);
  std::unique_ptr<env::LocalListener> listener_ BRAID_GUARDED_BY(mutex_);
};

/// Empty if there is no desktop.
std::string browser_program() {
  const auto variable = [](const char* name) {
    return env::environment_variable(name).value_or("");
  };
  if (!variable("BROWSER").empty()) return variable("BROWSER");
  return variable("DISPLAY").empty() && variable("WAYLAND_DISPLAY").empty() ? "" : "xdg-open";
}

server::Routes session_routes(Session& session) {
  server::Routes routes = served_routes();
  studio::add_page_routes(routes);
  routes.push_back(
      {.name = "studio_session",
       .method = "POST",
       .path = "/studio/session",
       .summary = "Exchange the token of a link for the session's token",
       .admission = server::Route::Admission::kPublic,
       .response = {{"token"}},
       .handle = [&session](server::Call& call) { return session.redeem_link(call); }});
  return routes;
}

/// Other servers would not accept the studio's session, nor the studio their clients.
Result<bool> has_server(Context& context, const std::string& graph) {
  if (!is_storage_url(graph))
    return ops::is_server_url(graph) || remote::Endpoint::of_directory(graph);
  BRAID_ASSIGN(const Graph opened, context.open_for_reading());
  const auto look = [&] { return writer_lease(opened); };
  const auto is_held = [](const Result<std::optional<WriterLease>>& found) {
    const WriterLease lease = found ? found->value_or(WriterLease{}) : WriterLease{};
    return lease.state == WriterLease::State::kHeld && !lease.address.empty();
  };
  BRAID_ASSIGN(const auto first, look());
  // The lease of a server that was killed expires meanwhile.
  const std::int64_t wait_ms = first ? first->lease_ms + (first->lease_ms / 4) : 0;
  return is_held(backend::poll_for(env::real_env().clock, wait_ms, look, is_held));
}

Status run_studio(Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string graph = ops::graph_of(arguments);
  if (studio::bundled_files().empty()) {
    return Error(ErrorCode::unsupported, "this build of Braid does not include the studio")
        .with("remedy", "run `npm ci --prefix studio` in the source directory, and build again");
  }
  BRAID_ASSIGN(const bool is_served, has_server(context, graph));
  if (is_served) {
    return Error(ErrorCode::bad_request, "this graph has a server, which provides the studio")
        .with("remedy", "open the server's address in a browser");
  }
  BRAID_TRY(ops::embedding_from_environment());
  const std::string actor = arguments.text(ops::kActor);
  Session session(context, actor.empty() ? env::user_name() : actor);
  server::ServerOptions settings;
  settings.listen = "127.0.0.1:" + arguments.text(kPort);
  settings.logged_requests = server::EventLog::Requests::kNone;
  settings.cluster.graphs = {graph};
  settings.cluster.open = context.open_options();
  settings.cluster.open.background_projections = true;
  settings.cluster.open.process_name = "braid studio";
  settings.pipeline.adapt = omnigraph::adapt;
  settings.pipeline.authenticator = &session;
  settings.pipeline.allowed_hosts = {"localhost"};
  std::optional<env::ChildProcess> launcher;
  const auto announce = [&](const std::string& url) -> Status {
    BRAID_ASSIGN(const std::string link, session.start(url));
    const std::string browser = browser_program();
    if (arguments.has(kNoOpen) || browser.empty()) return Unit{};
    // setsid lets the browser outlive this process.
    auto started = env::ChildProcess::start(
        {.words = {"setsid", "--fork", browser, link}, .sends_output_to_stderr = true});
    if (started) {
      launcher.emplace(std::move(*started));
    } else {
      context.note("next_step", "the browser could not be started; open the link yourself");
    }
    return Unit{};
  };
  if (!local::Guest::connect(graph)) {
    const Status served = server::serve(settings, session_routes(session), announce);
    if (served) return Unit{};
    if (served.error().code() != ErrorCode::locked || !local::Guest::connect(graph))
      return served.error();
  }
  Successor successor(graph, settings.cluster.open);
  settings.cluster.open.read_only = true;
  const auto find_holder = [&] { return successor.find_holder(); };
  BRAID_TRY(server::serve(std::move(settings),
                          remote::relayed_routes(session_routes(session), find_holder), announce));
  return successor.close();
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "studio",
       .summary = "Open a graph in the browser",
       .examples = {"braid studio shop.braid", "braid studio shop.braid --port 8080 --no-open"},
       .fields = ops::fields(ops::kGraph, kPort, kNoOpen, ops::kActor, ops::kLockFields),
       .run = in_terminal<run_studio>});
}

}  // namespace braid::cli::studio_group
