// SPDX-License-Identifier: Apache-2.0
// The socket on which a program that holds a graph runs its endpoints for other processes, its
// guests (docs/formats/holder-socket.md).
// Layer: local. Threads: any; a Guest, one at a time.
#pragma once

#include <memory>
#include <string>

#include "base/env/http.h"
#include "base/env/local_socket.h"
#include "engine/local/frames.h"
#include "engine/local/local_routes.h"

namespace braid::local {

/// Requires: `graph` holds the directory's write lock until the result has been destroyed. That
/// cancels the guests' calls and waits for them. Null if the directory cannot have the socket.
std::unique_ptr<env::LocalListener> listen_for_guests(const Graph& graph,
                                                      const std::string& directory);
/// Answers the one request of a guest. Sends no outcome for a call that was cancelled.
Status answer_guest(const Graph& graph, const std::string& location, const ReadBytes& read,
                    const ExportSink& write, const Cancellation& cancellation);

struct GuestRequest {
  /// As RouteRequest::path.
  std::string path;
  /// JSON.
  std::string fields = "{}";
  /// Names and values in turn, for Options::set().
  Parts options = {};
  /// Their names are in lower case.
  api::Headers headers = {};
  LoadSource body = {};
  /// Called many times a second. An error abandons the request and is returned.
  env::LocalSocket::Poll poll = [] { return Status(Unit{}); };
  /// Sees each piece of the response's body as Guest::exchange() receives it.
  std::function<void(std::string_view)> received = {};
};

/// One request and its response. After `unavailable`, the request may or may not have run.
class Guest final : public env::HttpStream {
 public:
  /// Null unless a holder answers.
  static std::unique_ptr<Guest> connect(const std::string& directory);
  explicit Guest(std::unique_ptr<env::LocalSocket> socket) : socket_(std::move(socket)) {}

  /// Returns when the response has begun.
  Status send(GuestRequest request);
  /// send(), and the whole response. It ends the connection, which cancels an abandoned request.
  Result<RouteResponse> exchange(GuestRequest request);

  const env::HttpResponse& head() const override { return head_; }
  bool has_buffered_bytes() const override { return false; }
  Result<std::size_t> read(char* out, std::size_t size) override { return body_(out, size); }

 private:
  std::unique_ptr<env::LocalSocket> socket_;
  env::HttpResponse head_;
  api::Headers headers_;
  ReadBytes body_;
};

}  // namespace braid::local
