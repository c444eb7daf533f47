// SPDX-License-Identifier: Apache-2.0
// A Bolt message as a request of the server's pipeline, which authenticates, authorises, admits,
// limits, logs and counts it as it does an HTTP request. A statement is one request, from its RUN
// to its last record.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <optional>
#include <string>

#include "server/bolt/service.h"
#include "server/bolt/settings.h"
#include "server/pipeline/route_call.h"

namespace braid::bolt {

/// Their actions and commit owners come from the operations `query` and `mutate`.
struct Routes {
  api::Route logon, route, system, query, mutate, begin, commit, end;
};
const Routes& routes();

/// Has the credentials and the cancellation, but no body and no response.
class HeadOnly final : public net::Exchange {
 public:
  HeadOnly(const net::RequestHead& head, Cancellation cancellation)
      : head_(head), cancellation_(std::move(cancellation)) {}

  const net::RequestHead& head() const override { return head_; }
  const Cancellation& cancellation() const override { return cancellation_; }
  Result<std::size_t> read(char* /*out*/, std::size_t /*size*/) override { return not_http(); }
  Status send(int /*status*/, const net::Headers& /*headers*/, std::string_view /*body*/) override {
    return not_http();
  }
  Status begin(int /*status*/, const net::Headers& /*headers*/) override { return not_http(); }
  Status write(std::string_view /*bytes*/) override { return not_http(); }
  Status finish() override { return not_http(); }
  bool pause(std::uint32_t /*milliseconds*/) override { return false; }

 private:
  static Error not_http() { return {ErrorCode::internal, "a Bolt request has no HTTP exchange"}; }

  const net::RequestHead& head_;
  const Cancellation cancellation_;
};

/// A base class, so that it is constructed before the RouteCall that refers to it.
struct RequestOrigin {
  HeadOnly origin;
};

class Request final : private RequestOrigin, public server::RouteCall {
 public:
  /// `head` outlives it.
  Request(Service& service, const net::RequestHead& head, Cancellation cancellation);
  Request(const Request&) = delete;
  Request& operator=(const Request&) = delete;
  /// Logs a request without an outcome as one that its client has abandoned.
  ~Request() override;

  /// Verifies the credentials, which may have been revoked since the last request.
  using RouteCall::identify_for;
  /// Identifies and admits it. Completes the database of `settings` with the default graph.
  Status open(const api::Route& route, Settings& settings);
  /// Fails unless this server is the graph's writer.
  Status check_writer() const;
  Result<Snapshot> snapshot_of(const Database& database);
  /// For a request that waits for its client.
  Status become_stream() {
    leave_queue();
    return move_to(server::Lane::kStream);
  }
  using RouteCall::allow_restarts, RouteCall::await_turn, RouteCall::end_restarts,
      RouteCall::should_restart;
  using RouteCall::check_still_allowed;

  /// Logs and counts it. Returns the outcome as the client may see it.
  Status end(const Status& outcome);

 private:
  void adapt_caller(Caller& caller) const override;

  Service& service_;
  /// Of the client's `tx_timeout`.
  std::optional<std::int64_t> deadline_ms_;
  bool has_ended_ = false;
};

/// Fails if the identity has no right on any graph.
Status check_has_rights(const Service& service, const identity::Identity& who);
/// Gives an error about a missing graph, branch or commit the status code of a missing database.
Error as_missing_database(const Error& error);

}  // namespace braid::bolt
