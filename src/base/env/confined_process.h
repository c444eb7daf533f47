// SPDX-License-Identifier: Apache-2.0
// A child process with a memory limit that can open no file or socket. The parent sends requests on
// the first channel, and answers the child's requests on the others, with one thread for each.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/env/channel.h"
#include "braid/result.h"

namespace braid::env {

class ConfinedProcess {
 public:
  /// Writes the reply to a request. It is called on several threads at once.
  using Handler = std::function<void(const std::string& request, Channel& reply)>;

  /// Returns when the child has called confine_this_process(). Errors: `unavailable`.
  static Result<std::unique_ptr<ConfinedProcess>> start(const std::string& program,
                                                        std::size_t channels);
  ConfinedProcess();
  /// Kills the child and waits for the handler.
  ~ConfinedProcess();

  Channel& control();
  /// Waits for the calls of the previous handler.
  void set_handler(Handler handler);
  // Both count from what the child needed to start.
  /// Makes the kernel refuse allocations beyond this size.
  Status limit_memory(std::uint64_t bytes);
  std::uint64_t resident_bytes() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// In the child. Empty if ConfinedProcess did not start this process.
std::vector<std::unique_ptr<Channel>> inherited_channels();
/// In the child: gives up opening files and sockets, and arranges to exit with the parent.
bool confine_this_process(Channel& control);

}  // namespace braid::env
