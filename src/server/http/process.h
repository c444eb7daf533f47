// SPDX-License-Identifier: Apache-2.0
// What the main thread of a server needs from its process.
// Layer: http. Threads: one thread.
#pragma once

#include <cstddef>
#include <string_view>
#include <sys/types.h>

namespace braid::net {

/// From now on the first SIGINT or SIGTERM is only recorded. Repeating it ends the process.
void catch_stop_signals();
/// From now on it counts as such a signal that `parent` is not the parent of this process. Unlike
/// the end of a pipe, that does not wait for the parent's other children.
void stop_without_parent(pid_t parent);
/// True if such a signal has arrived by the end of the wait.
bool wait_for_stop_signal(int milliseconds);
/// Ends the process with status 0, although other threads are still working.
[[noreturn]] void exit_at_once();
/// From now on SIGHUP is only recorded.
void catch_hangup_signal();
/// True if it has arrived since the last call.
bool take_hangup_signal();

/// Writes to standard error until that would block. Returns the number of bytes written.
std::size_t write_log(std::string_view text);

}  // namespace braid::net
