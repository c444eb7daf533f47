// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/channel.h"

#include "server/http/served_connection.h"
#include "server/packstream/packstream.h"

namespace braid::bolt {
namespace {

/// A RESET behind more input than this waits for its turn.
constexpr std::size_t kLookAheadBytesMax = std::size_t{256} << 10U;
constexpr int kLookAheadReadsMax = 16;

}  // namespace

bool has_reset(std::string_view chunks) {
  for (std::string message; packstream::join_chunks(chunks, message); message.clear()) {
    if (message == "\xB0\x0F") return true;
  }
  return false;
}

Channel::Io Channel::receive(bool may_wait) {
  if (has_input_ended_) return Io::kClosed;
  input_.erase(0, input_.size() - unread_.size());
  const Io io = transport_.receive(websocket_ ? frames_ : input_, may_wait);
  if (websocket_) read_frames();
  unread_ = input_;
  if (io == Io::kClosed) has_input_ended_ = true;
  return io;
}

void Channel::read_frames() {
  std::string_view rest = frames_;
  has_input_ended_ = !websocket_->read(rest, input_, unsent_);
  frames_.erase(0, frames_.size() - rest.size());
}

void Channel::begin_websocket() {
  frame_output();
  websocket_.emplace();
  frames_ = unread_;
  input_.clear();
  read_frames();
  unread_ = input_;
}

void Channel::shrink() {
  input_.erase(0, input_.size() - unread_.size());
  for (std::string* const buffer : {&frames_, &input_, &unsent_, &output_}) buffer->shrink_to_fit();
  unread_ = input_;
}

void Channel::frame_output() {
  if (output_.empty()) return;
  if (websocket_) {
    net::append_websocket_data(unsent_, output_);
  } else if (unsent_.empty()) {
    unsent_.swap(output_);
  } else {
    unsent_ += output_;
  }
  output_.clear();
}

void Channel::lend() {
  frame_output();
  const env::Lock lock(mutex_);
  is_lent_ = true;
  scanned_bytes_ = 0;
  silent_since_ms_ = 0;
}

bool Channel::take_back() {
  const env::Lock lock(mutex_);
  return std::exchange(is_lent_, false);
}

void Channel::tend() {
  const env::Lock lock(mutex_);
  if (!is_lent_ || !transport_.is_writable()) return;
  look_ahead();
  add_noop_if_due();
  std::string_view rest = unsent_;
  if (!rest.empty()) transport_.send(rest, false);
  unsent_.erase(0, unsent_.size() - rest.size());
}

// The output consists of whole messages, so the NOOP never ends one early.
void Channel::add_noop_if_due() {
  constexpr std::string_view kNoop("\0\0", 2);
  const std::int64_t now_ms = net::steady_ms();
  if (silent_since_ms_ == 0 || !unsent_.empty()) silent_since_ms_ = now_ms;
  if (noop_gap_ms_ == 0 || now_ms - silent_since_ms_ < noop_gap_ms_) return;
  silent_since_ms_ = now_ms;
  if (websocket_) {
    net::append_websocket_data(unsent_, kNoop);
  } else {
    unsent_ = kNoop;
  }
}

void Channel::look_ahead() {
  for (int i = 0; i < kLookAheadReadsMax; ++i) {
    if (unread_.size() + unsent_.size() >= kLookAheadBytesMax || receive(false) != Io::kProgress)
      break;
  }
  if (has_input_ended_) is_cancelled_ = true;
  if (std::exchange(scanned_bytes_, unread_.size()) != unread_.size() && has_reset(unread_))
    is_interrupted_ = true;
  if (is_cancelled_ || is_interrupted_) cancellation_.cancel();
}

Status Channel::flush(const std::function<Status()>& on_stall) {
  const bool was_lent = take_back();
  frame_output();
  std::string_view rest = unsent_;
  std::int64_t progress_ms = 0;
  for (bool waits = false; !rest.empty() && !has_output_failed_; waits = true) {
    const Io io = transport_.send(rest, waits);
    if (rest.empty()) break;
    if (io == Io::kProgress || !waits) progress_ms = net::steady_ms();
    has_output_failed_ = io == Io::kClosed || is_cancelled_ ||
                         net::steady_ms() - progress_ms > patience_ms_ || (on_stall && !on_stall());
  }
  unsent_.clear();
  if (has_output_failed_) {
    cancel();
    return Error(ErrorCode::cancelled, "the connection was closed");
  }
  if (was_lent) {
    const env::Lock lock(mutex_);
    look_ahead();  // a stream may be sending whenever the poller comes by
    is_lent_ = true;
  }
  return Unit{};
}

Cancellation Channel::cancellation() {
  const env::Lock lock(mutex_);
  if (cancellation_.is_cancelled() && !is_interrupted_ && !is_cancelled_) cancellation_ = {};
  return cancellation_;
}

void Channel::cancel() {
  const env::Lock lock(mutex_);
  is_cancelled_ = true;
  cancellation_.cancel();
}

}  // namespace braid::bolt
