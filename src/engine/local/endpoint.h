// SPDX-License-Identifier: Apache-2.0
// Finds the server of a graph, and sends it authenticated requests.
// Layer: local.
// Threads: one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_handle.h"
#include "base/env/http.h"
#include "braid/value.h"
#include "engine/local/frames.h"

namespace braid::local {

/// How the requests to a URL prove their sender.
struct Credentials {
  /// Returns the headers to add. The URL of the request is still its path. It may be empty.
  std::function<Result<env::HttpHeaders>(const env::HttpRequest&, std::string_view body_digest)>
      headers = {};
  /// Whether `headers` needs the SHA-256 of the body.
  bool signs = false;
  std::string ca_file = {};
  /// The server refuses the request unless the credentials are this actor's.
  std::string expected_actor = {};

  /// An empty argument stands for BRAID_TOKEN or BRAID_CA_FILE.
  static Credentials of_token(std::string token, std::string ca_file);
};

struct Endpoint {
  /// Such as "https://db.example.com:7070".
  std::string origin;
  /// Empty if the URL has none.
  std::string graph_name = {};
  /// The directory that has the socket; null for a URL. A socket's path has at most 107 bytes.
  std::shared_ptr<const env::FileHandle> directory = {};
  /// Whether it is a program's socket, which takes only the routes of a graph.
  bool is_holder = false;
  Credentials credentials = {};
  /// If it is null, the connections of the process are used.
  std::shared_ptr<env::HttpClient> client = {};

  /// Requires: ops::is_server_url().
  static Result<Endpoint> of_url(const std::string& url, Credentials credentials);
  /// Nothing unless a server answers on the graph's socket.
  static std::optional<Endpoint> of_directory(const std::string& path);
  /// Nothing unless a program that has the write lock answers.
  static std::optional<Endpoint> of_holder(const std::string& path);

  /// Without a name, asks the server for that of its only graph.
  Status resolve_name();
  bool signs() const { return directory == nullptr && credentials.signs; }
  /// `request.url` is the path. `body_digest` is needed if signs().
  Result<std::unique_ptr<env::HttpStream>> open(env::HttpRequest request,
                                                std::string_view body_digest) const;
  /// POST, or GET if the body is empty.
  Result<Value::Object> exchange_json(const std::string& path, const std::string& body,
                                      env::HttpHeaders headers = {}) const;
};

/// The error in a response that is not the expected one.
Error refusal_in(env::HttpStream& response);

}  // namespace braid::local
