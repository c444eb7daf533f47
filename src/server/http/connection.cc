// SPDX-License-Identifier: Apache-2.0
#include "server/http/connection.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <exception>
#include <utility>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/util/http_status.h"

namespace braid::net {
namespace {

/// The lowest average rate of a body: 4 kB/s.
constexpr std::size_t kBytesPerMsMin = 4;
constexpr std::int64_t kStallMs = 250;
constexpr std::int64_t kDrainMs = 30'000;
/// Larger pieces of a response are sent without a copy.
constexpr std::size_t kCopyBytesMax = std::size_t{64} << 10U;

Error disconnected() { return {ErrorCode::cancelled, "the connection was closed"}; }
Error too_slow() {
  return base::http_error(408, ErrorCode::deadline_exceeded,
                          "the client transfers data too slowly");
}

const char* date_header() {
  thread_local std::time_t formatted = 0;
  thread_local std::array<char, 64> text = {};
  const std::time_t now = std::time(nullptr);
  std::tm parts = {};
  if (now != formatted && ::gmtime_r(&now, &parts) != nullptr &&
      std::strftime(text.data(), text.size(), "Date: %a, %d %b %Y %T GMT\r\n", &parts) > 0) {
    formatted = now;
  }
  return text.data();
}

}  // namespace

std::int64_t steady_ms() { return env::system_clock().steady_ns() / 1'000'000; }

Connection::Connection(Transport transport, RequestHead origin, const HttpOptions& options)
    : transport_(std::move(transport)),
      head_(std::move(origin)),
      options_(options),
      deadline_ms_(steady_ms() + options.idle_timeout_ms) {}

bool Connection::serve(bool may_wait) {
  if (is_draining_) return drain();
  bool waits = false;
  while (true) {
    const Result<bool> has_head = parse_head();
    if (has_head && !*has_head) {
      const Transport::Io io = receive(std::exchange(waits, false));
      if (io == Transport::Io::kClosed || is_retired_) return false;
      if (io == Transport::Io::kProgress) continue;
      std::string().swap(output_);
      input_.shrink_to_fit();
      unread_ = input_;
      return request_.parser || steady_ms() < deadline_ms_;
    }
    try {
      if (has_head) {
        options_.handle(*this);
      } else {
        request_.read_error = has_head.error();
        options_.refuse(*this, has_head.error());
      }
    } catch (const std::exception&) {  // out of memory: give up this connection only
      return false;
    }
    if (request_.response == Response::kFailed) return false;
    // A cancellation is final, so it would also end the next request.
    if (request_.response != Response::kFinished || !request_.keeps_alive ||
        cancellation_.is_cancelled())
      return drain();
    request_ = Request();
    deadline_ms_ = steady_ms() + options_.idle_timeout_ms;
    waits = may_wait;
  }
}

Result<bool> Connection::parse_head() {
  if (!request_.parser) {
    if (unread_.empty()) return false;
    request_.parser = RequestParser::create(head_);
    head_.began_ns = env::system_clock().steady_ns();
    deadline_ms_ = head_.began_ns / 1'000'000 + options_.client_timeout_ms;
  }
  BRAID_ASSIGN(const bool is_complete, request_.parser->read_head(unread_));
  if (!is_complete && steady_ms() >= deadline_ms_) return too_slow();
  return is_complete;
}

bool Connection::drain() {
  if (!std::exchange(is_draining_, true)) {
    transport_.end_output();
    deadline_ms_ = steady_ms() + kDrainMs;
  }
  while (steady_ms() < deadline_ms_ && (!cancellation_.is_cancelled() || is_interrupted_)) {
    unread_ = {};
    const Transport::Io io = receive(false);
    if (io != Transport::Io::kProgress) return io == Transport::Io::kWouldBlock;
  }
  return false;
}

Transport::Io Connection::receive(bool may_wait) {
  input_.erase(0, input_.size() - unread_.size());
  const Transport::Io io = transport_.receive(input_, may_wait);
  unread_ = input_;
  return io;
}

Status Connection::account_wait(std::int64_t since_ms, std::size_t bytes) {
  if (bytes == 0 && cancellation_.is_cancelled()) return disconnected();
  if (!head_.socket_path.empty()) return Unit{};  // a local command may be part of a slow pipeline
  const std::int64_t waited_ms = steady_ms() - since_ms;
  request_.waited_ms += waited_ms;
  request_.lag_ms = std::max<std::int64_t>(
      0, request_.lag_ms + waited_ms - static_cast<std::int64_t>(bytes / kBytesPerMsMin));
  if (request_.lag_ms > options_.client_timeout_ms ||
      (request_.waited_ms > kStallMs && request_.on_stall &&
       !std::exchange(request_.on_stall, nullptr)())) {
    return too_slow();
  }
  return Unit{};
}

Result<std::size_t> Connection::read(char* out, std::size_t size) {
  if (request_.read_error) return *request_.read_error;
  auto count = read_body({out, size});
  if (!count) request_.read_error = count.error();
  return count;
}

Result<std::size_t> Connection::read_body(std::span<char> out) {
  RequestParser& parser = *request_.parser;
  if (parser.is_complete() || out.empty()) return std::size_t{0};
  if (!std::exchange(request_.has_read, true) && request_.response == Response::kNone) {
    const std::string* const expect = find_header(head_.headers, "expect");
    if (expect != nullptr && base::lower_case(*expect) == "100-continue" && !parser.is_http_1_0()) {
      BRAID_TRY(transmit("HTTP/1.1 100 Continue\r\n\r\n"));
    }
  }
  while (true) {
    BRAID_ASSIGN(const std::size_t count, parser.read_body(unread_, out));
    if (count > 0 || parser.is_complete()) return count;
    const std::int64_t since_ms = steady_ms();
    const std::size_t before = unread_.size();
    if (receive(true) == Transport::Io::kClosed) return disconnected();
    BRAID_TRY(account_wait(since_ms, unread_.size() - before));
  }
}

Status Connection::transmit(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::int64_t since_ms = steady_ms();
    const std::size_t before = bytes.size();
    Status sent = transport_.send(bytes) == Transport::Io::kClosed
                      ? Status(disconnected())
                      : account_wait(since_ms, before - bytes.size());
    if (!sent && !bytes.empty()) {
      request_.response = Response::kFailed;
      cancel();
      return sent;
    }
  }
  return Unit{};
}

Status Connection::prepare_head(int status, const Headers& headers,
                                std::optional<std::uint64_t> length) {
  if (request_.response != Response::kNone) {
    return Error(ErrorCode::internal, "the response has already begun");
  }
  const RequestParser& parser = *request_.parser;
  output_.assign("HTTP/1.1 ").append(std::to_string(status)).append(" ");
  output_.append(reason_phrase(status)).append("\r\n").append(date_header());
  for (const auto& [name, value] : headers) {
    if (value.find('\r') != std::string::npos || value.find('\n') != std::string::npos) {
      return Error(ErrorCode::bad_request, "the response header " + name + " has a line break");
    }
    constexpr std::string_view kLength = "content-length";
    if (name.size() == kLength.size() && base::lower_case(name) == kLength) {
      if (!length || head_.method == "HEAD") length = base::parse_number<std::uint64_t>(value);
    } else {
      output_.append(name).append(": ").append(value).append("\r\n");
    }
  }
  const bool has_content = status != 204 && status != 304;
  request_.response = Response::kBegun;
  request_.bytes_due = length;
  request_.has_response_body = has_content && head_.method != "HEAD";
  request_.is_chunked = has_content && !length && !parser.is_http_1_0();
  request_.keeps_alive = !request_.read_error && parser.is_complete() &&
                         parser.wants_keep_alive() && !is_retired_ &&
                         !cancellation_.is_cancelled() && (length || request_.is_chunked);
  if (has_content && length) {
    output_.append("Content-Length: ").append(std::to_string(*length)).append("\r\n");
  }
  if (request_.is_chunked) output_ += "Transfer-Encoding: chunked\r\n";
  if (!request_.keeps_alive) output_ += "Connection: close\r\n";
  if (request_.keeps_alive && parser.is_http_1_0()) output_ += "Connection: keep-alive\r\n";
  output_ += "\r\n";
  return Unit{};
}

Status Connection::send(int status, const Headers& headers, std::string_view body) {
  if (!request_.read_error && !request_.parser->is_complete()) {
    // If the ignored body has already arrived, the connection can stay open.
    std::string ignored(unread_.size(), '\0');
    const auto skipped = request_.parser->read_body(unread_, ignored);
    if (!skipped) request_.read_error = skipped.error();
  }
  BRAID_TRY(prepare_head(status, headers, body.size()));
  if (!request_.has_response_body) body = {};
  if (body.size() <= kCopyBytesMax) output_ += std::exchange(body, {});
  BRAID_TRY(transmit(output_));
  BRAID_TRY(transmit(body));
  request_.response = Response::kFinished;
  return Unit{};
}

Status Connection::begin(int status, const Headers& headers) {
  BRAID_TRY(prepare_head(status, headers, std::nullopt));
  return transmit(output_);
}

Status Connection::write(std::string_view bytes) {
  if (request_.response != Response::kBegun) return disconnected();
  if (bytes.empty() || !request_.has_response_body) return Unit{};
  if (auto& due = request_.bytes_due) {
    if (bytes.size() > *due) return Error(ErrorCode::internal, "the response is too long");
    *due -= bytes.size();
  }
  if (!request_.is_chunked) return transmit(bytes);
  output_.assign(fmt::format("{:x}\r\n", bytes.size()));
  if (bytes.size() <= kCopyBytesMax) return transmit(output_.append(bytes).append("\r\n"));
  BRAID_TRY(transmit(output_));
  BRAID_TRY(transmit(bytes));
  return transmit("\r\n");
}

Status Connection::finish() {
  if (request_.response == Response::kFinished) return Unit{};
  if (request_.response != Response::kBegun) return disconnected();
  if (request_.has_response_body) {
    if (request_.bytes_due > 0U) return Error(ErrorCode::internal, "the response is too short");
    if (request_.is_chunked) BRAID_TRY(transmit("0\r\n\r\n"));
  }
  request_.response = Response::kFinished;
  return Unit{};
}

bool Connection::pause(std::uint32_t milliseconds) {
  return head_.method != "HEAD" && wait(milliseconds);
}

bool Connection::wait(std::uint32_t milliseconds) {
  const env::Lock lock(mutex_);
  const auto is_over = [this] { return is_retired_ || cancellation_.is_cancelled(); };
  if (!is_over()) interrupted_.wait_for(mutex_, std::int64_t{milliseconds} * 1'000'000);
  return !is_over();
}

void Connection::retire() {
  const env::Lock lock(mutex_);
  is_retired_ = true;
  interrupted_.notify_all();
}

void Connection::cancel() {
  cancellation_.cancel();
  const env::Lock lock(mutex_);
  interrupted_.notify_all();
}

}  // namespace braid::net
