// SPDX-License-Identifier: Apache-2.0
// Unix sockets in a directory, for the users who may write that directory.
// Threads: any. A forked child shares none of them, so a peer notices when the parent has gone.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>

#include "base/env/worker.h"
#include "base/util/poll.h"
#include "braid/result.h"

namespace braid::env {

/// Replaces an existing file, and listens. The path may have any length. False, with errno.
bool listen_at(int socket, const std::string& path);

class LocalSocket {
 public:
  /// Called many times a second while a call waits. Its error ends the call.
  using Poll = base::Poll;

  /// Null unless a LocalListener of this directory and protocol greets within two seconds.
  static std::unique_ptr<LocalSocket> connect(const std::string& directory, std::string_view name,
                                              std::string_view protocol);
  /// Owns the descriptor that `open` returns, which may be -1. `open` must not block.
  explicit LocalSocket(const std::function<int()>& open);
  ~LocalSocket();
  LocalSocket(const LocalSocket&) = delete;
  LocalSocket& operator=(const LocalSocket&) = delete;

  /// 0 if the peer has gone.
  Result<std::size_t> read(char* out, std::size_t size, const Poll& poll) const;
  /// `unavailable` if the peer has gone, or has stopped reading.
  Status write(std::string_view bytes, const Poll& poll) const;
  void stop_reading() const;
  int descriptor() const { return descriptor_; }

 private:
  int descriptor_ = -1;
};

/// Gives each connection a thread. While nobody connects, its own thread sleeps.
class LocalListener {
 public:
  struct Session {
    std::function<void(const LocalSocket&)> serve;
    /// Called on another thread when the peer has gone, or the listener is being destroyed.
    std::function<void()> cancel;
  };
  /// `begin` outlives its sessions. Null if the directory cannot have the socket.
  static std::unique_ptr<LocalListener> start(const std::string& directory, std::string_view name,
                                              std::string_view protocol,
                                              std::function<Session()> begin);
  LocalListener(const std::string& directory, std::function<Session()> begin);
  /// Removes the file, cancels the sessions, and waits for them.
  ~LocalListener();
  LocalListener(const LocalListener&) = delete;
  LocalListener& operator=(const LocalListener&) = delete;

 private:
  struct Peer {
    explicit Peer(const std::function<int()>& open) : socket(open) {}
    LocalSocket socket;
    Session session;
    bool has_gone = false;
    std::atomic<bool> is_done = false;
    std::unique_ptr<Job> job;
  };
  NextStep step();
  bool accept();

  const std::function<Session()> begin_;
  const LocalSocket directory_;
  const LocalSocket socket_;
  const LocalSocket stop_event_;
  /// Through directory_, so that it holds if the directory is renamed.
  std::string path_;
  std::string greeting_;
  /// Only job_ uses it while that runs.
  std::list<Peer> peers_;
  std::unique_ptr<Job> job_;
};

}  // namespace braid::env
