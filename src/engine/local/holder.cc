// SPDX-License-Identifier: Apache-2.0
#include "engine/local/holder.h"

#include <utility>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/http_status.h"
#include "engine/api/request.h"
#include "engine/core/guarded.h"
#include "formats/json/json.h"

namespace braid::local {
namespace {

constexpr std::string_view kHolderSocket = "holder.sock";
constexpr std::string_view kHolderProtocol = "braid-1\n";

Error holder_is_gone() {
  return {ErrorCode::unavailable, "the process that held the graph has closed it or has exited"};
}

Parts with_pairs(Parts parts, const api::Headers& pairs) {
  for (const auto& [name, value] : pairs) parts.insert(parts.end(), {name, value});
  return parts;
}

api::Headers pairs_in(const Frame& frame, std::size_t first) {
  api::Headers pairs;
  for (std::size_t i = first; i + 1 < frame.parts.size(); i += 2)
    pairs.emplace_back(frame.parts[i], frame.parts[i + 1]);
  return pairs;
}

Result<Frame> expect_frame(const ReadBytes& read, FrameKind kind) {
  BRAID_ASSIGN(Frame frame, read_frame(read));
  if (frame.kind != kind) return malformed_frames("a frame is out of order");
  return frame;
}

/// The contents of the data frames, up to the last frame.
ReadBytes body_in(ReadBytes frames) {
  return [read = std::move(frames), frame = Frame{FrameKind::kData}, at = std::size_t{0}](
             char* out, std::size_t size) mutable -> Result<std::size_t> {
    while (frame.kind == FrameKind::kData && at == frame.part(0).size()) {
      BRAID_ASSIGN(frame, read_frame(read));
      at = 0;
    }
    if (frame.kind == FrameKind::kEnd) return std::size_t{0};
    if (frame.kind != FrameKind::kData) return malformed_frames("a frame is out of order");
    const std::size_t count = frame.part(0).copy(out, size, at);
    at += count;
    return count;
  };
}

Result<RouteResponse> run_for_guest(const Graph& graph, const std::string& location,
                                    const ReadBytes& read, RouteRequest request,
                                    const Cancellation& cancellation) {
  Options options;
  options.statement.actor = "local";
  options.statement.cancellation = cancellation;
  BRAID_ASSIGN(const Frame settings, expect_frame(read, FrameKind::kOption));
  for (const auto& [name, value] : pairs_in(settings, 0)) BRAID_TRY(options.set(name, value));
  BRAID_ASSIGN(const Frame head, expect_frame(read, FrameKind::kHead));
  BRAID_ASSIGN(const Value fields, json::parse(head.part(1)));
  if (!fields.is<Value::Object>()) return malformed_frames("the fields are not a JSON object");
  request.path = head.part(0);
  request.fields = *fields.as<Value::Object>();
  request.body = {head.part(2), body_in(read)};
  request.guest_headers = pairs_in(head, 3);
  return call_route(graph, location, std::move(request), options);
}

}  // namespace

Status answer_guest(const Graph& graph, const std::string& location, const ReadBytes& read,
                    const ExportSink& write, const Cancellation& cancellation) {
  bool has_begun = false;
  RouteRequest request;
  const auto flush = [&](RouteResponse& response) -> Status {
    // A cancelled script may have committed in part. Without an answer, the guest uses its key.
    if (cancellation.is_cancelled() && (has_begun || response.status >= 400))
      return holder_is_gone();
    std::string out;
    if (!std::exchange(has_begun, true)) {
      append_frame(out, FrameKind::kHead,
                   with_pairs({std::to_string(response.status)}, response.headers));
    }
    const std::string body = std::exchange(response.body, {});
    for (std::size_t at = 0; at < body.size() || !out.empty(); at += kPieceBytes) {
      append_frame(out, FrameKind::kData, {body.substr(at, kPieceBytes)});
      BRAID_TRY(write(std::exchange(out, {})));
    }
    return Unit{};
  };
  request.flush = flush;
  Result<RouteResponse> response = engine::guarded(
      [&] { return run_for_guest(graph, location, read, std::move(request), cancellation); });
  if (!response) {
    response = RouteResponse{.status = base::status_of(response.error()),
                             .body = error_json(response.error()),
                             .headers = {{"Content-Type", std::string(api::kJsonMedia)}}};
  }
  if (!has_begun) BRAID_TRY(flush(*response));
  std::string end;
  append_frame(end, FrameKind::kEnd);
  return write(end);
}

std::unique_ptr<env::LocalListener> listen_for_guests(const Graph& graph,
                                                      const std::string& directory) {
  const Result<std::string> location = env::posix_file_system().canonical(directory);
  if (!location) return nullptr;
  const auto begin = [graph, path = *location]() -> env::LocalListener::Session {
    const Cancellation cancellation;
    const auto serve = [&graph, &path, cancellation](const env::LocalSocket& socket) {
      const env::LocalSocket::Poll poll = [&]() -> Status {
        if (cancellation.is_cancelled()) return holder_is_gone();
        return Unit{};
      };
      const auto read = [&](char* out, std::size_t size) { return socket.read(out, size, poll); };
      const auto write = [&](std::string_view bytes) {
        socket.stop_reading();  // the guest may still be sending a body that is not needed
        return socket.write(bytes, poll);
      };
      static_cast<void>(
          engine::guarded([&] { return answer_guest(graph, path, read, write, cancellation); }));
    };
    return {serve, [cancellation] { cancellation.cancel(); }};
  };
  return env::LocalListener::start(*location, kHolderSocket, kHolderProtocol, begin);
}

std::unique_ptr<Guest> Guest::connect(const std::string& directory) {
  auto socket = env::LocalSocket::connect(directory, kHolderSocket, kHolderProtocol);
  return socket ? std::make_unique<Guest>(std::move(socket)) : nullptr;
}

Status Guest::send(GuestRequest request) {
  if (!socket_) return holder_is_gone();
  std::string out;
  append_frame(out, FrameKind::kOption, request.options);
  append_frame(out, FrameKind::kHead,
               with_pairs({request.path, request.fields, request.body.name}, request.headers));
  for (bool has_ended = false; !has_ended; out.clear()) {
    BRAID_TRY(request.poll());
    Parts data = {std::string(request.body.read ? kPieceBytes : 0, '\0')};
    if (request.body.read) {
      BRAID_ASSIGN(const std::size_t count, request.body.read(data[0].data(), kPieceBytes));
      data[0].resize(count);
    }
    has_ended = data[0].empty();
    append_frame(out, has_ended ? FrameKind::kEnd : FrameKind::kData, has_ended ? Parts() : data);
    if (!socket_->write(out, request.poll)) break;  // the holder may have answered early
  }
  const ReadBytes receive = [this, poll = std::move(request.poll)](
                                char* into, std::size_t size) -> Result<std::size_t> {
    BRAID_ASSIGN(const std::size_t count, socket_->read(into, size, poll));
    if (count == 0) return holder_is_gone();
    return count;
  };
  BRAID_ASSIGN(const Frame frame, expect_frame(receive, FrameKind::kHead));
  head_.status = base::parse_number<int>(frame.part(0)).value_or(500);
  headers_ = pairs_in(frame, 1);
  for (const auto& [name, value] : headers_) head_.headers[base::lower_case(name)] = value;
  body_ = body_in(receive);
  return Unit{};
}

Result<RouteResponse> Guest::exchange(GuestRequest request) {
  auto answer = [&]() -> Result<RouteResponse> {
    const auto received = std::exchange(request.received, {});
    BRAID_TRY(send(std::move(request)));
    RouteResponse response = begun_response(head_.status, headers_);
    std::string piece(kPieceBytes, '\0');
    for (std::size_t count = 1; count > 0; response.body.append(piece, 0, count)) {
      BRAID_ASSIGN(count, read(piece.data(), piece.size()));
      if (received) received(std::string_view(piece).substr(0, count));
    }
    return response;
  }();
  socket_.reset();
  return answer;
}

}  // namespace braid::local
