// SPDX-License-Identifier: Apache-2.0
// The bytes of a Bolt connection, directly or in a WebSocket.
//
// One worker serves a connection, and cannot read while it runs a statement. It therefore lends
// the socket to the poller, which sends the finished replies and looks ahead for a RESET. If
// there is nothing to send, it sends empty chunks, so that the client can tell work from a hang.
// Layer: bolt. Threads: the worker, except for tend() and cancel().
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/mutex.h"
#include "server/http/transport.h"
#include "server/http/websocket.h"

namespace braid::bolt {

/// Whether one of the whole messages in `chunks` is a RESET.
bool has_reset(std::string_view chunks);

class Channel {
 public:
  using Io = net::Transport::Io;
  /// Output is sent when there is this much, and otherwise before waiting for input.
  static constexpr std::size_t kFlushBytes = std::size_t{64} << 10U;

  /// A client that takes no output for `patience_ms` is disconnected.
  Channel(net::Transport transport, std::uint32_t patience_ms)
      : transport_(std::move(transport)), patience_ms_(patience_ms) {}
  int descriptor() const { return transport_.descriptor(); }

  // These require that the socket is not lent.
  Io receive(bool may_wait);
  /// The caller removes what it consumes.
  std::string_view& unread() { return unread_; }
  /// Later input and output are in frames.
  void begin_websocket();
  bool is_flush_due() const { return unsent_.size() + output_.size() >= kFlushBytes; }
  /// Frees the buffers of a connection that becomes idle.
  void shrink();
  void end_output() { transport_.end_output(); }

  /// While the socket is lent, a NOOP is sent after this much silence. 0: never.
  void keep_alive_every(std::uint32_t gap_ms) { noop_gap_ms_ = gap_ms; }

  /// Requires: unread() begins at a message.
  void lend() BRAID_EXCLUDES(mutex_);
  /// Returns whether the socket was lent.
  bool take_back() BRAID_EXCLUDES(mutex_);
  void tend() BRAID_EXCLUDES(mutex_);

  std::string& output() { return output_; }
  /// `on_stall` is called whenever it has to wait, and its error closes the connection.
  Status flush(const std::function<Status()>& on_stall = {}) BRAID_EXCLUDES(mutex_);

  /// For a new request.
  Cancellation cancellation() BRAID_EXCLUDES(mutex_);
  /// Whether a RESET is among the unread messages.
  bool is_interrupted() const { return is_interrupted_; }
  void end_interruption() { is_interrupted_ = false; }
  /// Cancels this request and all later ones.
  void cancel() BRAID_EXCLUDES(mutex_);
  bool is_cancelled() const { return is_cancelled_; }

 private:
  void frame_output();
  void read_frames();
  void add_noop_if_due() BRAID_REQUIRES(mutex_);
  void look_ahead() BRAID_REQUIRES(mutex_);

  // The poller uses these while the socket is lent, and the worker otherwise.
  net::Transport transport_;
  std::optional<net::WebSocketReader> websocket_;
  std::string frames_;
  std::string input_;
  std::string_view unread_;
  std::string unsent_;
  bool has_input_ended_ = false;
  std::uint32_t noop_gap_ms_ = 0;

  const std::uint32_t patience_ms_;
  std::string output_;
  bool has_output_failed_ = false;
  std::atomic<bool> is_interrupted_ = false;
  std::atomic<bool> is_cancelled_ = false;

  env::Mutex mutex_;
  bool is_lent_ BRAID_GUARDED_BY(mutex_) = false;
  std::size_t scanned_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
  /// 0 until the poller has come by since lend().
  std::int64_t silent_since_ms_ BRAID_GUARDED_BY(mutex_) = 0;
  Cancellation cancellation_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::bolt
