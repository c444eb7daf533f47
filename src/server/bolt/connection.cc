// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/connection.h"

#include <algorithm>
#include <exception>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/http_status.h"
#include "braid/schemaless.h"
#include "server/bolt/channel.h"
#include "server/bolt/handshake.h"
#include "server/bolt/inbox.h"
#include "server/bolt/session.h"
#include "server/http/request_parser.h"

namespace braid::bolt {
namespace {

/// Browsers let any page open a WebSocket to any address. Where a client needs no credentials,
/// only the Origin keeps such a page out.
Status check_page_origin(const net::Headers& headers, const server::PipelineOptions& options) {
  if (options.authenticator != nullptr) return Unit{};
  for (const auto& [name, value] : headers) {
    if (name != "origin") continue;
    const auto origin = net::Origin::parse(base::lower_case(value));
    const auto is_its_host = [&origin](const std::string& allowed) {
      const std::string host = base::lower_case(allowed);
      return host == origin->host || host == origin->host_and_port;
    };
    if (origin && std::ranges::any_of(options.allowed_hosts, is_its_host)) continue;
    return Error(ErrorCode::denied,
                 "a web page can connect only if the server has --identities, or if --allow-host "
                 "names the page's host");
  }
  return Unit{};
}

class BoltConnection final : public net::ServedConnection {
 public:
  BoltConnection(Service& service, net::Transport transport, net::RequestHead origin)
      : service_(service),
        channel_(std::move(transport), service.pipeline.options().limits.transaction_idle_ms_max),
        origin_(std::move(origin)),
        inbox_(service),
        logon_deadline_ms_(net::steady_ms() + service.client_timeout_ms) {}

  bool serve(bool may_wait) override {
    try {
      if (phase_ != Phase::kDraining && serve_input(may_wait)) return true;
      return drain();
    } catch (const std::exception&) {  // out of memory: give up this connection only
      channel_.take_back();
      session_.reset();
      return false;
    }
  }

  std::int64_t deadline_ms() const override {
    if (channel_.is_cancelled()) return 0;
    if (!session_ || !session_->is_logged_on()) return logon_deadline_ms_;
    return std::min(inbox_.deadline_ms(), session_->deadline_ms());
  }
  int descriptor() const override { return channel_.descriptor(); }
  bool is_idle() const override { return !session_ || session_->is_idle(); }
  void retire() override { is_retired_ = true; }
  bool is_retired() const override { return is_retired_; }
  void cancel() override { channel_.cancel(); }
  void tend() override { channel_.tend(); }

 private:
  enum class Phase : std::uint8_t { kFirstByte, kUpgrade, kHandshake, kMessages, kDraining };

  /// False if the connection must end.
  bool serve_input(bool may_wait) {
    for (bool waits = false;; waits = may_wait) {
      if (!consume()) return false;
      if (session_) session_->rest();
      if (!channel_.flush() || (is_retired_ && is_idle())) return false;
      const std::int64_t now_ms = net::steady_ms();
      if (session_) session_->expire_if_due();
      if (now_ms >= deadline_ms()) return false;
      const Channel::Io io = channel_.receive(waits);
      if (io == Channel::Io::kClosed) return false;
      if (io == Channel::Io::kProgress) continue;
      channel_.shrink();
      return true;
    }
  }

  bool consume() {
    if (phase_ == Phase::kFirstByte && !channel_.unread().empty()) {
      const char first = channel_.unread().front();
      phase_ = first >= 'A' && first <= 'Z' ? Phase::kUpgrade : Phase::kHandshake;
    }
    if (phase_ == Phase::kUpgrade) {
      if (const Status upgraded = upgrade(); !upgraded) return refuse_upgrade(upgraded.error());
    }
    if (phase_ == Phase::kHandshake) {
      const Handshake::State state = handshake_.read(channel_.unread(), channel_.output());
      if (state != Handshake::State::kAgreed) return state != Handshake::State::kRefused;
      session_.emplace(service_, channel_, origin_, handshake_.version());
      phase_ = Phase::kMessages;
    }
    return phase_ != Phase::kMessages || consume_messages();
  }

  Status upgrade() {
    if (!upgrade_parser_) upgrade_parser_ = net::RequestParser::create(upgrade_head_);
    BRAID_ASSIGN(const bool has_head, upgrade_parser_->read_head(channel_.unread()));
    if (!has_head) return Unit{};
    BRAID_ASSIGN(const std::string acceptance, net::websocket_acceptance(upgrade_head_));
    BRAID_TRY(check_page_origin(upgrade_head_.headers, service_.pipeline.options()));
    upgrade_parser_.reset();
    upgrade_head_ = {};
    channel_.output() += acceptance;
    channel_.begin_websocket();
    phase_ = Phase::kHandshake;
    return Unit{};
  }

  bool refuse_upgrade(const Error& error) {
    const int status = base::status_of(error);
    const std::string body = "This port serves Bolt: " + error.message() + ".\n";
    channel_.output() += fmt::format(
        "HTTP/1.1 {} {}\r\nContent-Type: text/plain\r\nX-Content-Type-Options: nosniff\r\n"
        "Content-Length: {}\r\nConnection: close\r\n\r\n{}",
        status, net::reason_phrase(status), body.size(), body);
    service_.pipeline.record(
        {.route = &routes().logon, .status = status, .peer = origin_.peer, .error = &error});
    return false;
  }

  bool consume_messages() {
    const auto check_large = [this] { return session_->check_large_message(); };
    while (!channel_.is_cancelled() && inbox_.fill(channel_.unread(), check_large)) {
      const bool was_logged_on = session_->is_logged_on();
      if (!session_->handle(inbox_)) return false;
      inbox_.clear();
      if (was_logged_on && !session_->is_logged_on())
        logon_deadline_ms_ = net::steady_ms() + service_.client_timeout_ms;
      if (!channel_.is_flush_due()) continue;
      session_->rest();
      if (!channel_.flush()) return false;
    }
    return !channel_.is_cancelled() && (session_->is_logged_on() || !inbox_.is_refused());
  }

  /// Closing with unread input would reset the connection, and the client could lose the reply.
  bool drain() {
    if (std::exchange(phase_, Phase::kDraining) != Phase::kDraining) {
      session_.reset();
      inbox_.clear();
      std::ignore = channel_.flush();
      channel_.end_output();
      logon_deadline_ms_ = net::steady_ms() + service_.client_timeout_ms;
    }
    while (net::steady_ms() < deadline_ms() && !channel_.is_flush_due()) {
      channel_.unread() = {};
      const Channel::Io io = channel_.receive(false);
      if (io != Channel::Io::kProgress) return io == Channel::Io::kWouldBlock;
    }
    return false;
  }

  Service& service_;
  Channel channel_;
  const net::RequestHead origin_;
  Phase phase_ = Phase::kFirstByte;
  net::RequestHead upgrade_head_;
  std::unique_ptr<net::RequestParser> upgrade_parser_;
  Handshake handshake_;
  Inbox inbox_;
  std::optional<Session> session_;
  /// A connection that is not logged on ends then.
  std::int64_t logon_deadline_ms_;
  std::atomic<bool> is_retired_ = false;
};

}  // namespace

Result<net::Protocol> open_protocol(server::Pipeline& pipeline,
                                    const std::string& advertised_address,
                                    std::uint32_t client_timeout_ms) {
  BRAID_ASSIGN(Graph empty, Graph::in_memory(kSchemaless));
  const auto service =
      std::make_shared<Service>(pipeline, advertised_address, client_timeout_ms, std::move(empty));
  return net::Protocol([service](net::Transport transport, net::RequestHead origin) {
    return std::make_unique<BoltConnection>(*service, std::move(transport), std::move(origin));
  });
}

}  // namespace braid::bolt
