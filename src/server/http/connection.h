// SPDX-License-Identifier: Apache-2.0
// Serves the requests of one connection, in order.
// Layer: http. Threads: one at a time, except for retire(), cancel() and interrupt().
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/env/mutex.h"
#include "server/http/http_server.h"
#include "server/http/request_parser.h"

namespace braid::net {

class Connection final : public Exchange, public ServedConnection {
 public:
  /// `origin` has the members of a head that depend only on the connection.
  Connection(Transport transport, RequestHead origin, const HttpOptions& options);

  bool serve(bool may_wait) override;
  std::int64_t deadline_ms() const override { return deadline_ms_; }
  int descriptor() const override { return transport_.descriptor(); }
  std::string_view socket_path() const override { return head_.socket_path; }
  void retire() override;
  bool is_retired() const override { return is_retired_; }
  void cancel() override;

  const RequestHead& head() const override { return head_; }
  Result<std::size_t> read(char* out, std::size_t size) override;
  Status send(int status, const Headers& headers, std::string_view body) override;
  Status begin(int status, const Headers& headers) override;
  Status write(std::string_view bytes) override;
  Status finish() override;
  const Cancellation& cancellation() const override { return cancellation_; }
  void interrupt() override {
    is_interrupted_ = true;
    cancel();
  }
  bool pause(std::uint32_t milliseconds) override;
  bool wait(std::uint32_t milliseconds) override;
  void on_stall(const std::function<bool()>& notify) override { request_.on_stall = notify; }

 private:
  enum class Response : std::uint8_t { kNone, kBegun, kFinished, kFailed };
  struct Request {
    std::unique_ptr<RequestParser> parser;
    std::optional<Error> read_error;
    std::function<bool()> on_stall;
    Response response = Response::kNone;
    /// What remains of the response's Content-Length.
    std::optional<std::uint64_t> bytes_due;
    std::int64_t waited_ms = 0;
    /// The waiting time that transferred bytes have not made up for.
    std::int64_t lag_ms = 0;
    bool has_read = false;
    bool has_response_body = false;
    bool is_chunked = false;
    bool keeps_alive = false;
  };

  Result<bool> parse_head();
  Result<std::size_t> read_body(std::span<char> out);
  Transport::Io receive(bool may_wait);
  /// Fails if the client is too slow.
  Status account_wait(std::int64_t since_ms, std::size_t bytes);
  /// Puts the response's head into `output_`.
  Status prepare_head(int status, const Headers& headers, std::optional<std::uint64_t> length);
  Status transmit(std::string_view bytes);
  /// Ends the output and discards input. Closing with unread input would reset the connection, and
  /// the client could lose the response. Returns as serve().
  bool drain();

  Transport transport_;
  RequestHead head_;
  const HttpOptions& options_;
  Request request_;
  std::string input_;
  /// The end of `input_` that is not parsed yet.
  std::string_view unread_;
  std::string output_;
  std::int64_t deadline_ms_;
  bool is_draining_ = false;

  Cancellation cancellation_;
  std::atomic<bool> is_retired_ = false;
  std::atomic<bool> is_interrupted_ = false;
  env::Mutex mutex_;
  env::CondVar interrupted_;
};

}  // namespace braid::net
