// SPDX-License-Identifier: Apache-2.0
// One read transaction on a server that speaks Bolt 4.4 or 5. It contacts only the host of its URL.
// After an error it cannot be used. Layer: cli. Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "clients/cli/bolt/url.h"
#include "server/http/transport.h"
#include "server/packstream/packstream.h"

namespace braid::cli {

class BoltClient {
 public:
  /// Connects, logs on and begins the transaction. Every call fails with `deadline_exceeded` once
  /// the server has been silent for `timeout_ms`.
  static Result<BoltClient> open(const BoltUrl& url, std::uint32_t timeout_ms);

  bool has_element_ids() const { return dialect_.version.major >= 5; }
  bool is_braid() const { return is_braid_; }

  /// Requires: the previous result has been read to its end.
  Status run(const std::string& statement);
  /// A value for each column, or nothing at the end.
  Result<std::optional<Value::List>> next_row();
  /// Runs a statement whose result is small.
  Result<std::vector<Value::Object>> all_rows(const std::string& statement);
  /// Ends the transaction and the session.
  Status finish();

 private:
  BoltClient(net::Transport transport, std::string password, std::uint32_t timeout_ms)
      : transport_(std::move(transport)), password_(std::move(password)), timeout_ms_(timeout_ms) {}

  Status negotiate();
  Status log_on(const BoltUrl& url);
  /// Returns the metadata of the SUCCESS.
  Result<Value::Object> request(packstream::Signature signature, const Value::List& fields);
  Result<Value::Object> summary_of(const packstream::Message& message) const;
  Status pull();
  Status send(packstream::Signature signature, const Value::List& fields);
  Status send_bytes(std::string_view bytes);
  Result<packstream::Message> receive();
  Status receive_bytes();

  net::Transport transport_;
  std::string password_;
  std::uint32_t timeout_ms_;
  packstream::Dialect dialect_;
  bool is_braid_ = false;
  std::vector<std::string> columns_;
  std::string input_;
  std::size_t consumed_bytes_ = 0;
};

/// For a response that breaks the protocol.
Error unexpected_response(std::string_view what);
/// Empty if the field is missing or has another type.
std::vector<std::string> texts_in(const Value::Object& fields, std::string_view name);

}  // namespace braid::cli
