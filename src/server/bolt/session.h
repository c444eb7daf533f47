// SPDX-License-Identifier: Apache-2.0
// The state machine of a Bolt connection. It answers each message with one summary, in order.
// Layer: bolt. Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "server/bolt/inbox.h"
#include "server/bolt/transaction.h"

namespace braid::bolt {

class Session {
 public:
  /// The references outlive it.
  Session(Service& service, Channel& channel, net::RequestHead origin,
          packstream::ProtocolVersion version);

  /// Answers the message in the inbox. Returns false if the connection must end.
  bool handle(Inbox& inbox);
  /// Only a client with a right on some graph may send one.
  Status check_large_message() const;
  /// Before the connection waits for its client.
  void rest();
  void expire_if_due();

  bool is_logged_on() const { return state_ != State::kGreeting && state_ != State::kLogon; }
  bool is_idle() const { return !transaction_; }
  std::int64_t deadline_ms() const {
    return transaction_ ? transaction_->deadline_ms() : INT64_MAX;
  }

 private:
  enum class State : std::uint8_t {
    kGreeting,
    kLogon,
    kReady,
    kStreaming,  ///< the result of an auto-commit transaction is open
    kInTransaction,
    kAborted,  ///< the server has ended the transaction, and the client does not know it yet
    kFailed,   ///< until RESET
  };
  bool permits(packstream::Signature signature) const;
  Status check(const packstream::Message& message) const;
  /// Requires: check().
  Reply perform(packstream::Message& message, Inbox& inbox);
  Reply hello(const Value::Object& extra);
  Status log_on(const Value::Object& credentials);
  Status open_transaction(const Value::Object& extra);
  Reply run(Value::List& fields, Inbox& inbox);
  Reply route(const Value::List& fields);
  void end_transaction(State next);
  void abandon(const Error& cause);
  void send(Reply reply);

  Service& service_;
  Channel& channel_;
  /// Has the credentials, as an HTTP request would.
  net::RequestHead head_;
  packstream::Dialect dialect_;
  State state_ = State::kGreeting;
  /// At the logon. Each request verifies the credentials again.
  identity::Identity who_;
  bool has_bearer_token_ = false;
  WarningFilter filter_;
  /// The parameter `purpose` of the driver's URI.
  std::string purpose_;
  std::optional<Transaction> transaction_;
  std::optional<Error> abort_cause_;
};

}  // namespace braid::bolt
