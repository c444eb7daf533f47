// SPDX-License-Identifier: Apache-2.0
// Messages between two processes that take turns. A message travels in shared memory; its length,
// and any part that does not fit, go through a socket.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace braid::env {

class Channel {
 public:
  static constexpr std::size_t kSharedBytes = std::size_t{4} << 20U;

  /// Owns `socket`, and maps region `index` of the file `memory`. Null if that fails.
  static std::unique_ptr<Channel> open(int socket, int memory, std::size_t index);
  Channel(int socket, char* shared) : socket_(socket), shared_(shared) {}
  ~Channel();
  Channel(const Channel&) = delete;
  Channel& operator=(const Channel&) = delete;

  /// Appends to the next message. This overwrites the last message received.
  void write(std::string_view bytes);
  void discard();
  /// False if the other process has gone.
  bool send();
  /// Whether receive() can begin without waiting.
  bool wait(int timeout_ms) const;
  /// Aligned to 8 bytes. nullopt if the other process has gone.
  std::optional<std::string_view> receive();
  /// The start of the last message received, which the receiver may change.
  char* received_data() { return received_.empty() ? shared_ : received_.data(); }
  /// Ends a receive() in another thread.
  void shut_down() const;

 private:
  const int socket_;
  char* const shared_;
  std::size_t written_ = 0;
  std::string overflow_;
  std::string received_;
};

}  // namespace braid::env
