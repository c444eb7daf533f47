// SPDX-License-Identifier: Apache-2.0
#include "clients/ros2/bridge.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/env/http.h"
#include "base/env/terminal.h"
#include "base/util/hash.h"
#include "base/util/utf8.h"
#include "clients/ros2/discovery.h"
#include "formats/json/json.h"
#include "server/http/process.h"
#include "server/identity/authenticator.h"

namespace braid::ros2 {
namespace {

constexpr int kPollMs = 100;
constexpr std::int64_t kRetryMsMax = 5'000;

enum class Outcome : std::uint8_t { kDelivered, kRetry, kRefused, kFatal };

struct Attempt {
  Outcome outcome = Outcome::kFatal;
  /// The server's result or error.
  Value::Object response = {};
  std::int64_t retry_after_ms = 0;
};

Attempt failed_attempt(Outcome outcome, const Error& error) {
  return {outcome,
          json::object({{"code", std::string(name_of(error.code()))}, {"error", error.message()}})};
}

Outcome outcome_of(int status, std::string_view code) {
  switch (status) {
    case 200: return Outcome::kDelivered;
    case 408:
    case 429:
    case 502:
    case 503:
    case 504:
    case 507: return Outcome::kRetry;
    case 409:
      if (code == "stale_fence") return Outcome::kFatal;
      return code == "read_set_changed" ? Outcome::kRetry : Outcome::kRefused;
    case 400:
    case 410:
    case 412:
    case 413:
    case 422: return Outcome::kRefused;
    default: return Outcome::kFatal;  // the next message would fail in the same way
  }
}

Status print_event(const Value::Object& event) {
  return env::write_standard(env::StandardStream::output, json::to_text(event) + "\n");
}

/// Includes the message, so that it can be sent again.
Status print_failure(const char* event, const Message& message, const Value& key,
                     const Value& response) {
  const auto* const text = message.data.as<std::string>();
  const bool is_binary = text != nullptr && base::utf8_end(*text) != text->size();
  return print_event(json::object({{"event", event},
                                   {"key", key},
                                   {"data", is_binary ? Value(Blob{*text}) : message.data},
                                   {"response", response}}));
}

bool is_path_segment(std::string_view name) {
  return !name.empty() && name.find_first_of("/?#% ") == std::string_view::npos;
}

struct Destination {
  std::string origin;
  std::string path;

  static Result<Destination> of(std::string url, const std::string& query) {
    constexpr std::string_view kGraphs = "/graphs/";
    if (url.ends_with('/')) url.pop_back();
    const std::size_t slash = url.find('/', url.find("//") + 2);
    const std::string graph = slash == std::string::npos ? "" : url.substr(slash);
    if ((!url.starts_with("http://") && !url.starts_with("https://")) ||
        !graph.starts_with(kGraphs) || !is_path_segment(graph.substr(kGraphs.size())))
      return Error(ErrorCode::bad_request,
                   "the URL must have the form http[s]://HOST[:PORT]/graphs/NAME");
    if (!is_path_segment(query))
      return Error(ErrorCode::bad_request, "--query must be the name of a stored query");
    return Destination{url.substr(0, slash), graph + "/queries/" + query};
  }

  /// Each attempt needs a new signature, because the server accepts a nonce only once.
  Result<env::HttpRequest> sign(const Request& request) const {
    env::HttpRequest http{.method = "POST", .url = origin + path, .body = request.body};
    http.headers = {{"host", origin.substr(origin.find("//") + 2)},
                    {"content-type", "application/json"},
                    {"idempotency-key", request.key}};
    const net::RequestHead head{http.method, path, {http.headers.begin(), http.headers.end()}};
    BRAID_ASSIGN(const net::Headers credentials,
                 identity::client_credentials(env::real_env(), head,
                                              base::as_view(base::sha256(request.body))));
    http.headers.insert(credentials.begin(), credentials.end());
    http.ca_file = env::environment_variable("BRAID_CA_FILE").value_or("");
    http.poll = []() -> Status {
      if (net::wait_for_stop_signal(0)) return Error(ErrorCode::cancelled, "stopped by a signal");
      return Unit{};
    };
    return http;
  }
};

class Bridge {
 public:
  Bridge(BridgeOptions options, Destination destination)
      : options_(std::move(options)), destination_(std::move(destination)) {}

  Status forward_until_stopped(Subscription& subscription) {
    while (!net::wait_for_stop_signal(0)) {
      if (subscription.saw_incompatible_publisher()) {
        BRAID_TRY(print_event(
            json::object({{"event", "incompatible_publisher"},
                          {"remedy", "add --best-effort, or remove --transient-local"}})));
      }
      BRAID_ASSIGN(const auto message, subscription.take(kPollMs));
      if (message) BRAID_TRY(forward(*message));
    }
    return Unit{};
  }

  Status report_queued(Subscription& subscription) const {
    std::int32_t count = 0;
    for (; count < options_.subscription.queue_size; ++count) {
      BRAID_ASSIGN(const auto message, subscription.take(0));
      if (!message) break;
      const auto request = make_request(options_.request, options_.subscription.topic, *message);
      BRAID_TRY(
          print_failure("undelivered", *message, request ? Value(request->key) : Value(), {}));
    }
    if (count == 0) return Unit{};
    return Error(ErrorCode::cancelled, "stopped with undelivered messages; see standard output");
  }

 private:
  Attempt send(const Request& request) {
    const auto http = destination_.sign(request);
    if (!http) return failed_attempt(Outcome::kFatal, http.error());
    const auto response = client_.send(*http);
    if (!response) {
      const bool is_temporary = response.error().kind() == ErrorKind::kUnavailable;
      return failed_attempt(is_temporary ? Outcome::kRetry : Outcome::kFatal, response.error());
    }
    const auto body = json::parse(response->body);
    const bool is_json = body && body->is<Value::Object>();
    Attempt attempt;
    attempt.response =
        is_json
            ? *body->as<Value::Object>()
            : json::object(
                  {{"error", fmt::format("HTTP status {} without a JSON body", response->status)}});
    attempt.outcome =
        outcome_of(response->status, json::member<std::string>(attempt.response, "code"));
    if (!is_json && attempt.outcome == Outcome::kDelivered) attempt.outcome = Outcome::kFatal;
    attempt.retry_after_ms = std::clamp<std::int64_t>(response->retry_after_seconds, 0, 60) * 1'000;
    return attempt;
  }

  /// The outcome is kRetry only after a stop signal.
  Result<Attempt> send_with_retries(const Request& request) {
    for (std::int64_t delay_ms = kPollMs;; delay_ms = std::min(2 * delay_ms, kRetryMsMax)) {
      Attempt attempt = send(request);
      if (attempt.outcome != Outcome::kRetry) return attempt;
      BRAID_TRY(print_event(json::object(
          {{"event", "retrying"}, {"key", request.key}, {"response", attempt.response}})));
      if (net::wait_for_stop_signal(static_cast<int>(std::max(delay_ms, attempt.retry_after_ms))))
        return attempt;
    }
  }

  Status forward(const Message& message) {
    const auto request = make_request(options_.request, options_.subscription.topic, message);
    const Value key = request ? Value(request->key) : Value();
    BRAID_ASSIGN(const Attempt attempt,
                 request ? send_with_retries(*request)
                         : Result<Attempt>(failed_attempt(Outcome::kRefused, request.error())));
    if (attempt.outcome == Outcome::kDelivered)
      return print_event(
          json::object({{"event", "delivered"}, {"key", key}, {"response", attempt.response}}));
    const bool is_refused = attempt.outcome == Outcome::kRefused;
    BRAID_TRY(
        print_failure(is_refused ? "refused" : "undelivered", message, key, attempt.response));
    if (is_refused && !options_.stops_on_refusal) return Unit{};
    return Error(ErrorCode::cancelled, "a message was not delivered: " +
                                           json::member<std::string>(attempt.response, "error"));
  }

  BridgeOptions options_;
  Destination destination_;
  env::HttpClient client_;
};

}  // namespace

Status run_bridge(const BridgeOptions& options) {
  BRAID_ASSIGN(Destination destination, Destination::of(options.graph_url, options.request.query));
  if (options.request.has_json_parameters && options.subscription.type != kStringType)
    return Error(ErrorCode::bad_request, "--json-params needs the type std_msgs/msg/String");
  if (!identity::signs_requests())
    return Error(ErrorCode::unauthenticated,
                 "set BRAID_SIGNING_KEY to a key file from \"braid identity add-key\"");
  BRAID_TRY(destination.sign({}));  // reports a bad key file before any message is taken
  BRAID_ASSIGN(const DdsConfiguration dds,
               dds_configuration(DiscoveryVariables::from_environment(), env::real_env()));
  if (!dds.warning.empty())
    BRAID_TRY(env::write_standard(env::StandardStream::error,
                                  "braid-ros2: warning: " + dds.warning + "\n"));
  net::catch_stop_signals();
  BRAID_ASSIGN(const auto subscription, Subscription::open(options.subscription, dds.text));
  BRAID_TRY(
      print_event(json::object({{"event", "subscribed"}, {"topic", options.subscription.topic}})));
  Bridge bridge(options, std::move(destination));
  const Status forwarded = bridge.forward_until_stopped(*subscription);
  const Status reported = bridge.report_queued(*subscription);
  return reported.ok() || !forwarded.ok() ? forwarded : reported;
}

}  // namespace braid::ros2
