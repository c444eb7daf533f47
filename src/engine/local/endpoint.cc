// SPDX-License-Identifier: Apache-2.0
#include "engine/local/endpoint.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/env.h"
#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "base/util/hash.h"
#include "base/value/fields.h"
#include "engine/local/holder.h"
#include "formats/json/json.h"

namespace braid::local {
namespace {

constexpr std::string_view kServerSocketName = "server.sock";
constexpr std::uint32_t kProbeMs = 10'000;
/// A deployment or a tool call can take minutes.
constexpr std::uint32_t kJsonExchangeMs = 600'000;

Result<Value::Object> read_json_body(env::HttpStream& response) {
  std::string body;
  std::string piece(kPieceBytes, '\0');
  for (std::size_t count = 1; count > 0 && body.size() < kFrameBytesMax;) {
    BRAID_ASSIGN(count, response.read(piece.data(), piece.size()));
    body.append(piece, 0, count);
  }
  return json::parse_object(body);
}

Result<std::unique_ptr<env::HttpStream>> ask_holder(const std::string& directory,
                                                    const env::HttpRequest& request) {
  auto guest = Guest::connect(directory);
  if (!guest) return Error(ErrorCode::unavailable, "the graph's holder has closed it; try again");
  constexpr std::string_view kGraphPath = "/graphs/-/";
  BRAID_TRY(guest->send({.path = request.url.substr(kGraphPath.size()),
                         .headers = {request.headers.begin(), request.headers.end()},
                         .body = {"", request.read_body},
                         .poll = request.poll}));
  return std::unique_ptr<env::HttpStream>(std::move(guest));
}

}  // namespace

Credentials Credentials::of_token(std::string token, std::string ca_file) {
  if (token.empty()) token = env::environment_variable("BRAID_TOKEN").value_or("");
  if (ca_file.empty()) ca_file = env::environment_variable("BRAID_CA_FILE").value_or("");
  const auto headers = [bearer = std::string(base::trim(token))](const env::HttpRequest&,
                                                                 std::string_view) {
    return bearer.empty() ? env::HttpHeaders()
                          : env::HttpHeaders{{"authorization", "Bearer " + bearer}};
  };
  return {.headers = headers, .ca_file = std::move(ca_file)};
}

Result<Endpoint> Endpoint::of_url(const std::string& url, Credentials credentials) {
  constexpr std::string_view kPrefix = "/graphs/";
  const std::size_t host = url.find("//") + 2;
  Endpoint endpoint{url.substr(0, url.find('/', host))};
  std::string path = url.substr(endpoint.origin.size());
  if (path.ends_with('/')) path.pop_back();
  if (path.starts_with(kPrefix)) endpoint.graph_name = path.substr(kPrefix.size());
  if (endpoint.origin.size() == host || url.find_first_of("@?# ") != std::string::npos ||
      path.empty() != endpoint.graph_name.empty() ||
      endpoint.graph_name.find('/') != std::string::npos) {
    return Error(ErrorCode::bad_request, "the URL does not name a graph")
        .with("remedy", "write http(s)://HOST[:PORT]/graphs/NAME, and put a token in BRAID_TOKEN");
  }
  endpoint.credentials = std::move(credentials);
  return endpoint;
}

std::optional<Endpoint> Endpoint::of_directory(const std::string& path) {
  const auto found = env::real_env().files.stat(env::join(path, kServerSocketName));
  if (!found || !found->is_special) return std::nullopt;
  Result<env::FileHandle> opened = env::FileHandle::open(path);
  if (!opened) return std::nullopt;
  Endpoint endpoint{"http://localhost", "-",
                    std::make_shared<const env::FileHandle>(*std::move(opened))};
  const auto answer = endpoint.open({.url = "/healthz", .timeout_ms = kProbeMs}, {});
  if (!answer || !read_json_body(**answer)) return std::nullopt;
  return endpoint;
}

std::optional<Endpoint> Endpoint::of_holder(const std::string& path) {
  if (!Guest::connect(path)) return std::nullopt;
  Result<env::FileHandle> opened = env::FileHandle::open(path);
  if (!opened) return std::nullopt;
  return Endpoint{"", "-", std::make_shared<const env::FileHandle>(*std::move(opened)), true};
}

Status Endpoint::resolve_name() {
  if (!graph_name.empty()) return Unit{};
  BRAID_ASSIGN(const Value::Object listing, exchange_json("/graphs", ""));
  Parts names;
  for (const Value::Object& graph : json::objects_in(listing, "graphs"))
    names.push_back(json::text_in(graph, "graph_id"));
  if (names.size() != 1) {
    return Error(ErrorCode::bad_request, fmt::format("the server has {} graphs", names.size()))
        .with("graphs", fmt::format("{}", fmt::join(names, ", ")))
        .with("remedy", fmt::format("name one, as in {}/graphs/NAME", origin));
  }
  graph_name = names.front();
  return Unit{};
}

Result<std::unique_ptr<env::HttpStream>> Endpoint::open(env::HttpRequest request,
                                                        std::string_view body_digest) const {
  static env::HttpClient shared_client;  // the shell and a worker reuse its connection
  if (is_holder) return ask_holder(directory->path(), request);
  if (directory != nullptr) {
    request.socket_path = env::join(directory->path(), kServerSocketName);
  } else {
    if (!credentials.expected_actor.empty())
      request.headers["omnigraph-if-actor"] = credentials.expected_actor;
    request.headers["host"] = origin.substr(origin.find("//") + 2);
    if (credentials.headers) {
      BRAID_ASSIGN(env::HttpHeaders proof, credentials.headers(request, body_digest));
      request.headers.merge(proof);
    }
    request.ca_file = credentials.ca_file;
  }
  request.url.insert(0, origin);
  auto response = (client != nullptr ? *client : shared_client).open(std::move(request));
  if (response || directory != nullptr || response.error().code() == ErrorCode::cancelled)
    return response;
  const bool is_untrusted =
      response.error().code() == ErrorCode::bad_request && origin.starts_with("https");
  return response.error()
      .with("server", origin)
      .with("remedy", is_untrusted
                          ? "set BRAID_CA_FILE to the PEM file of the certificate authority"
                          : "check the URL, and that the server is running");
}

Result<Value::Object> Endpoint::exchange_json(const std::string& path, const std::string& body,
                                              env::HttpHeaders headers) const {
  env::HttpRequest request{.method = body.empty() ? "GET" : "POST", .url = path, .body = body};
  request.headers = std::move(headers);
  request.timeout_ms = kJsonExchangeMs;
  if (!body.empty()) request.headers["content-type"] = "application/json";
  BRAID_ASSIGN(const auto response, open(std::move(request), base::as_view(base::sha256(body))));
  if (response->head().status / 100 != 2) return refusal_in(*response);
  return read_json_body(*response);
}

Error refusal_in(env::HttpStream& response) {
  const Result<Value::Object> body = read_json_body(response);
  if (!body || json::text_in(*body, "code").empty()) {
    return Error(ErrorCode::unavailable, "the response is not that of a Braid server")
        .with("http_status", std::to_string(response.head().status));
  }
  Frame error{.parts = {json::text_in(*body, "code"), json::text_in(*body, "error")}};
  if (const auto* const details = columnar::find_field_as<Value::Object>(*body, "details")) {
    for (const std::string& name : details->names)
      error.parts.insert(error.parts.end(), {name, json::text_in(*details, name)});
  }
  return error_in(error, 0);
}

}  // namespace braid::local
