// SPDX-License-Identifier: Apache-2.0
#include "server/http/proxy.h"

#include <algorithm>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <utility>

#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "server/http/connection.h"
#include "server/http/response_parser.h"

namespace braid::net {
namespace {

constexpr std::int64_t kConnectMs = 3'000;
constexpr std::int64_t kIdleConnectionMs = 30'000;
constexpr std::size_t kIdleConnectionsMax = 256;
constexpr std::size_t kRelayPieceBytes = std::size_t{64} << 10U;
/// A shorter response is passed on only when it is whole, so that its loss can be reported.
constexpr std::size_t kHeldResponseBytes = std::size_t{1} << 20U;

bool is_hop_header(std::string_view name) {
  return name == "connection" || name == "keep-alive" || name == "transfer-encoding" ||
         name == "te" || name == "trailer" || name == "upgrade" || name == "expect";
}

std::string relayed_head(const ProxyRequest& request) {
  const RequestHead& head = request.client.head();
  std::string text = fmt::format("{} {} HTTP/1.1\r\n", head.method, head.target);
  for (const Headers* const headers : {&head.headers, &request.added_headers}) {
    for (const auto& [name, value] : *headers) {
      if (is_hop_header(name) || name == "content-length") continue;
      text.append(name).append(": ").append(value).append("\r\n");
    }
  }
  if (find_header(head.headers, "host") == nullptr) text += "host: localhost\r\n";  // HTTP/1.0
  return text + fmt::format("content-length: {}\r\n\r\n", request.body.size());
}

/// One request and its response. Both flow at once, because a server may answer while it reads.
class Relay {
 public:
  Relay(const ProxyRequest& request, Transport& server) : request_(request), server_(server) {}

  Result<int> run() {
    // Detects a broken network. It also limits how long the server may leave a body unread.
    const int silence_ms = request_.body.size() <= kRelayPieceBytes ? 10'000 : 120'000;
    ::setsockopt(server_.descriptor(), IPPROTO_TCP, TCP_USER_TIMEOUT, &silence_ms,
                 sizeof silence_ms);
    output_ = relayed_head(request_);
    BRAID_TRY(read_piece());
    const auto parser = ResponseParser::create(response_);
    while (!response_.is_complete) {
      BRAID_ASSIGN(const bool has_sent, send_piece());
      const Transport::Io io = server_.receive(input_, unsent_.empty());
      if (io == Transport::Io::kClosed)
        return Error(ErrorCode::unavailable, "the connection was closed");
      if (io == Transport::Io::kWouldBlock && !has_sent) BRAID_TRY(request_.keep_waiting());
      BRAID_TRY(parser->parse(input_));
      if (response_.has_head) BRAID_TRY(pass_response());
    }
    return response_.status;
  }

  bool is_reusable() const { return response_.keeps_alive && unsent_.empty() && input_.empty(); }

 private:
  Status read_piece() {
    const std::size_t start = output_.size();
    output_.resize(start + std::min(kRelayPieceBytes, request_.body.size()));
    BRAID_ASSIGN(const std::size_t count,
                 request_.body.read(body_offset_, output_.data() + start, output_.size() - start));
    output_.resize(start + count);
    unsent_ = output_;
    return Unit{};
  }

  Result<bool> send_piece() {
    if (unsent_.empty()) return false;
    const Transport::Io io = server_.send(unsent_);
    if (io == Transport::Io::kClosed) {
      unsent_ = {};  // an early response may still be readable
    } else if (unsent_.empty()) {
      output_.clear();
      BRAID_TRY(read_piece());
    }
    return io == Transport::Io::kProgress;
  }

  Status pass_response() {
    Exchange& client = request_.client;
    if (!has_begun_) {
      std::erase_if(response_.headers, [](const auto& header) {
        const std::string name = base::lower_case(header.first);
        return is_hop_header(name) || name == "date";
      });
      if (response_.is_complete)
        return client.send(response_.status, response_.headers, response_.body);
      if (!response_.is_chunked && response_.body.size() < kHeldResponseBytes) return Unit{};
      has_begun_ = true;
      BRAID_TRY(client.begin(response_.status, response_.headers));
    }
    BRAID_TRY(client.write(std::exchange(response_.body, {})));
    return response_.is_complete ? client.finish() : Unit{};
  }

  const ProxyRequest& request_;
  Transport& server_;
  std::uint64_t body_offset_ = 0;
  std::string output_;
  std::string_view unsent_;
  std::string input_;
  ParsedResponse response_;
  bool has_begun_ = false;
};

}  // namespace

std::optional<Origin> Origin::parse(std::string_view url) {
  Origin origin;
  origin.is_tls = url.starts_with("https://");
  if (!origin.is_tls && !url.starts_with("http://")) return std::nullopt;
  url.remove_prefix(url.find("//") + 2);
  if (url.ends_with('/')) url.remove_suffix(1);
  origin.host_and_port = url;
  if (url.ends_with(']') || url.find(':') == std::string_view::npos)
    origin.host_and_port += origin.is_tls ? ":443" : ":80";
  const std::size_t colon = origin.host_and_port.rfind(':');
  origin.host = origin.host_and_port.substr(0, colon);
  const bool has_brackets = origin.host.starts_with('[') && origin.host.ends_with(']');
  if (has_brackets) origin.host = origin.host.substr(1, origin.host.size() - 2);
  if (origin.host.empty() ||
      origin.host.find_first_of(has_brackets ? "/@?#[] " : "/@?#[] :") != std::string::npos ||
      base::parse_number<std::uint16_t>(origin.host_and_port.substr(colon + 1)).value_or(0) == 0) {
    return std::nullopt;
  }
  return origin;
}

std::optional<Transport> Proxy::take_idle(const std::string& url) {
  const std::int64_t oldest_ms = steady_ms() - kIdleConnectionMs;
  const env::Lock lock(mutex_);
  std::erase_if(idle_, [&](const IdleConnection& one) { return one.since_ms < oldest_ms; });
  for (auto at = idle_.end(); at != idle_.begin();) {
    if ((--at)->url != url) continue;
    Transport transport = std::move(at->transport);
    idle_.erase(at);
    return transport;
  }
  return std::nullopt;
}

Result<Transport> Proxy::connect(const ProxyRequest& request) {
  while (auto idle = take_idle(request.url)) {
    std::string unexpected;
    if (idle->receive(unexpected, false) == Transport::Io::kWouldBlock) return *std::move(idle);
  }
  const auto origin = Origin::parse(request.url);
  if (!origin) return Error(ErrorCode::unavailable, "the address is not an HTTP origin");
  TlsContext tls;
  if (origin->is_tls) {
    const env::Lock lock(mutex_);
    if (!tls_) {
      BRAID_ASSIGN(tls_, load_client_tls(env::environment_variable("BRAID_CA_FILE").value_or("")));
    }
    tls = tls_;
  }
  BRAID_ASSIGN(const Address address, Address::resolve(origin->host_and_port));
  const std::int64_t deadline_ms = steady_ms() + kConnectMs;
  const auto keep_waiting = [&]() -> Status {
    if (steady_ms() < deadline_ms) return request.keep_waiting();
    return Error(ErrorCode::unavailable, "the connection timed out");
  };
  BRAID_ASSIGN(Descriptor socket, connect_tcp(address, keep_waiting));
  Transport transport(std::move(socket), tls);
  if (tls) BRAID_TRY(transport.connect_tls(origin->host, keep_waiting));
  return transport;
}

Status Proxy::reload_authorities() {
  const std::string file = env::environment_variable("BRAID_CA_FILE").value_or("");
  const env::Lock lock(mutex_);
  if (!tls_ && file.empty()) return Unit{};
  BRAID_ASSIGN(tls_, load_client_tls(file));
  idle_.clear();  // the previous authorities vouched for these
  return Unit{};
}

Result<int> Proxy::relay(const ProxyRequest& request) {
  BRAID_ASSIGN(Transport server, connect(request));
  Relay transfer(request, server);
  const Result<int> status = transfer.run();
  if (!status) return Error(ErrorCode::outcome_unknown, status.error().message());
  const env::Lock lock(mutex_);
  if (transfer.is_reusable() && idle_.size() < kIdleConnectionsMax)
    idle_.push_back({request.url, steady_ms(), std::move(server)});
  return *status;
}

}  // namespace braid::net
