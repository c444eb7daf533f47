// SPDX-License-Identifier: Apache-2.0
// Finds the server of a graph, and sends it authenticated requests.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_handle.h"
#include "base/env/http.h"
#include "braid/value.h"
#include "clients/cli/command.h"
#include "engine/local/frames.h"

namespace braid::cli::remote {

struct Endpoint {
  /// Such as "https://db.example.com:7070".
  std::string origin;
  /// Empty if the URL has none.
  std::string graph_name = {};
  /// The directory that has the socket; null for a URL. A socket's path has at most 107 bytes.
  std::shared_ptr<const env::FileHandle> directory = {};
  /// The server refuses the request unless the credentials are this actor's.
  std::string expected_actor = {};
  /// Whether it is a program's socket, which takes only commands.
  bool is_holder = false;

  /// Requires: is_server_url() for the graph of `arguments`.
  static Result<Endpoint> of_url(const Arguments& arguments);
  /// Nothing unless a server answers on the graph's socket.
  static std::optional<Endpoint> of_directory(const std::string& path);
  /// Nothing unless the command needs the write lock, and a program that has it answers.
  static std::optional<Endpoint> of_holder(const Arguments& arguments);

  /// Without a name, asks the server for that of its only graph.
  Status resolve_name();
  bool signs() const;
  /// `request.url` is the path. `body_digest` is needed if signs().
  Result<std::unique_ptr<env::HttpStream>> open(env::HttpRequest request,
                                                std::string_view body_digest) const;
  /// POST, or GET if the body is empty.
  Result<Value::Object> exchange_json(const std::string& path, const std::string& body,
                                      env::HttpHeaders headers = {}) const;
};

/// The error in a response that is not the expected one.
Error refusal_in(env::HttpStream& response);

}  // namespace braid::cli::remote
