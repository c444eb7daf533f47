// SPDX-License-Identifier: Apache-2.0
#include "engine/local/origins.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "base/util/hash.h"
#include "base/util/references.h"
#include "braid/storage.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/api/request.h"
#include "engine/operations/common_fields.h"

namespace braid::local {
namespace {

Result<std::string> digest_of_request(const OriginRequest& request) {
  base::Sha256 hash;
  std::string piece(kPieceBytes, '\0');
  for (std::uint64_t offset = 0, count = 1; count > 0; offset += count) {
    BRAID_ASSIGN(count, request.read(offset, piece.data(), piece.size()));
    hash.update({piece.data(), count});
  }
  return std::string(base::as_view(hash.finish()));
}

Status ask_endpoint(const Endpoint& endpoint, const std::string& actor,
                    const OriginRequest& request, const ExportSink& sink) {
  BRAID_ASSIGN(const std::string digest,
               endpoint.signs() ? digest_of_request(request) : std::string());
  env::HttpRequest http{.method = "POST",
                        .url = "/graphs/" + endpoint.graph_name +
                               (request.writes ? "/clones/exchange" : "/clones/fetch"),
                        .headers = {{"content-type", std::string(api::kCloneMedia)}},
                        .timeout_ms = 0,
                        .poll = request.poll};
  if (endpoint.directory != nullptr) http.headers["braid-actor"] = actor;
  std::uint64_t offset = 0;
  Status read = Unit{};
  http.read_body = [&](char* out, std::size_t size) -> std::size_t {
    const Result<std::size_t> count = request.read(offset, out, size);
    if (!count) read = count.error();  // the origin refuses the short stream
    offset += count ? *count : 0;
    return count ? *count : 0;
  };
  auto response = endpoint.open(std::move(http), digest);
  BRAID_TRY(read);
  if (!response) return response.error();
  if ((*response)->head().status != 200) return refusal_in(**response);
  std::string piece(kPieceBytes, '\0');
  for (std::size_t count = 1; count > 0;) {
    BRAID_ASSIGN(count, (*response)->read(piece.data(), piece.size()));
    BRAID_TRY(sink({piece.data(), count}));
  }
  return Unit{};
}

/// An origin in a directory or on shared storage. Another program may take it or let it go between
/// two requests.
class StoredOrigin {
 public:
  StoredOrigin(std::string location, std::string actor, OpenOptions open)
      : location_(std::move(location)), actor_(std::move(actor)), open_(std::move(open)) {}

  Status ask(const OriginRequest& request, const ExportSink& sink) {
    constexpr std::uint32_t kHolderCheckMs = 200;
    for (std::uint32_t left_ms = open_.lock_wait_ms; !writer_;) {
      std::optional<Endpoint> other;
      if (!ops::has_url_scheme(location_)) other = Endpoint::of_directory(location_);
      if (!ops::has_url_scheme(location_) && !other) other = Endpoint::of_holder(location_);
      if (other) return ask_endpoint(*other, actor_, request, sink);
      if (!request.writes) return ask_reader(request, sink);
      OpenOptions open = open_;
      if (!ops::has_url_scheme(location_)) open.lock_wait_ms = std::min(left_ms, kHolderCheckMs);
      left_ms -= open.lock_wait_ms;
      Result<Graph> graph = Graph::open(location_, open);
      if (graph) writer_ = *graph;
      if (!writer_ && (graph.error().code() != ErrorCode::locked || left_ms == 0))
        return unopened(graph.error());
    }
    return origin_at(*writer_)(request, sink);
  }

 private:
  Error unopened(const Error& error) const {
    if (error.code() != ErrorCode::not_found) return error;
    return Error(ErrorCode::not_found, "there is no graph at the place of the origin")
        .with("origin", printable_location(location_))
        .with("remedy", "if the origin of a clone has moved, run \"<@pull <origin PLACE>>\""_refs);
  }

  Status ask_reader(const OriginRequest& request, const ExportSink& sink) {
    if (!reader_) {
      OpenOptions open = open_;
      open.read_only = true;
      Result<Graph> opened = Graph::open(location_, open);
      if (!opened) return unopened(opened.error());
      reader_ = *std::move(opened);
    }
    const Graph graph = reader_.value();  // NOLINT(bugprone-unchecked-optional-access): set above
    BRAID_TRY(engine::transfer::show_last_commits(graph));
    return origin_at(graph)(request, sink);
  }

  std::string location_;
  std::string actor_;
  OpenOptions open_;
  std::optional<Graph> reader_;
  std::optional<Graph> writer_;
};

}  // namespace

Result<Origin> connect_origin(const std::string& location, const std::string& actor,
                              Credentials credentials, const OpenOptions& open) {
  if (!ops::is_server_url(location))
    return Origin(
        std::bind_front(&StoredOrigin::ask, std::make_shared<StoredOrigin>(location, actor, open)));
  BRAID_ASSIGN(Endpoint server, Endpoint::of_url(location, std::move(credentials)));
  server.client = std::make_shared<env::HttpClient>();  // a forked process must not share it
  BRAID_TRY(server.resolve_name());
  return Origin(std::bind_front(ask_endpoint, std::move(server), actor));
}

}  // namespace braid::local
