// SPDX-License-Identifier: Apache-2.0
// The exchange that a handler gets. It limits and verifies the body, adds the common response
// headers, and sends nothing that the request's checks do not allow.
// Layer: pipeline. Threads: one at a time.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "base/env/spool.h"
#include "server/http/exchange.h"

namespace braid::server {

class ResponseChecks {
 public:
  virtual ~ResponseChecks() = default;
  /// Reads from the client.
  virtual Result<std::size_t> receive(char* out, std::size_t size) = 0;
  /// Before a successful response begins.
  virtual Status check_authorised() = 0;
  /// Before each piece of a streamed response, and while it pauses.
  virtual Status check_still_allowed() = 0;
  /// Before a response is complete.
  virtual void store_nonce() = 0;
  /// Returns the request's capacity and memory, when only a small part of the response is left.
  virtual void release() = 0;
};

class CheckedExchange final : public net::Exchange {
 public:
  CheckedExchange(net::Exchange& inner, ResponseChecks& checks) : inner_(inner), checks_(checks) {}

  /// Fails at once if Content-Length exceeds the limit. `excess` replaces the usual error.
  Status limit_body(std::uint64_t bytes_max, std::optional<Error> excess = {});
  /// Receives the whole body and compares its SHA-256. read() then returns the stored copy.
  Status verify_body(std::string_view digest);
  /// read() returns these bytes first.
  void unread(std::string bytes) { unread_ = std::move(bytes); }
  /// Keeps a copy of what is read from now on.
  void record_body();
  /// Requires: record_body() before the first read. Receives the rest of the body, and makes read()
  /// start again.
  Result<const env::Spool*> rewind_body();
  /// While it is set, a response cannot begin.
  void set_muted(bool is_muted) { is_muted_ = is_muted; }
  /// For a response that was sent directly on the inner exchange.
  void set_status(int sent) { status_ = sent; }
  /// 0 until the response begins.
  int status() const { return status_; }
  /// Why the body could not be read, or why the stream was stopped.
  const std::optional<Error>& failure() const { return failure_; }

  const net::RequestHead& head() const override { return inner_.head(); }
  Result<std::size_t> read(char* out, std::size_t size) override;
  Status send(int status, const net::Headers& headers, std::string_view body) override;
  Status begin(int status, const net::Headers& headers) override;
  Status write(std::string_view bytes) override;
  Status finish() override;
  const Cancellation& cancellation() const override { return inner_.cancellation(); }
  bool pause(std::uint32_t milliseconds) override;

 private:
  Status check_stream();
  Error too_large(std::uint64_t actual) const;

  net::Exchange& inner_;
  ResponseChecks& checks_;
  std::optional<env::Spool> verified_;
  std::uint64_t verified_offset_ = 0;
  std::optional<env::Spool> recorded_;
  std::optional<Error> failure_;
  std::optional<Error> excess_;
  std::string unread_;
  std::size_t unread_offset_ = 0;
  std::uint64_t bytes_max_ = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t bytes_read_ = 0;
  int status_ = 0;
  bool is_revoked_ = false;
  bool is_muted_ = false;
};

}  // namespace braid::server
