// SPDX-License-Identifier: Apache-2.0
#include "server/http/process.h"

#include <atomic>
#include <climits>
#include <csignal>
#include <poll.h>
#include <unistd.h>

namespace braid::net {
namespace {

std::atomic<bool> has_stop_signal = false;
std::atomic<bool> has_hangup_signal = false;
std::atomic<pid_t> needed_parent = 0;

}  // namespace

void catch_stop_signals() {
  struct sigaction action = {};
  action.sa_handler = [](int) { has_stop_signal = true; };
  action.sa_flags = static_cast<int>(SA_RESTART | SA_RESETHAND);
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
}

void stop_without_parent(pid_t parent) { needed_parent = parent; }

bool wait_for_stop_signal(int milliseconds) {
  if (!has_stop_signal) ::poll(nullptr, 0, milliseconds);
  if (needed_parent != 0 && ::getppid() != needed_parent) has_stop_signal = true;
  return has_stop_signal;
}

void exit_at_once() { ::_exit(0); }

void catch_hangup_signal() {
  struct sigaction action = {};
  action.sa_handler = [](int) { has_hangup_signal = true; };
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGHUP, &action, nullptr);
}

bool take_hangup_signal() { return has_hangup_signal.exchange(false); }

std::size_t write_log(std::string_view text) {
  std::size_t written = 0;
  pollfd output = {STDERR_FILENO, POLLOUT, 0};
  while (written < text.size() && ::poll(&output, 1, 20) > 0) {
    std::string_view piece = text.substr(written, PIPE_BUF);  // a writable pipe has room for this
    if (const std::size_t end = piece.rfind('\n'); end != std::string_view::npos) {
      piece = piece.substr(0, end + 1);
    }
    const ssize_t count = ::write(STDERR_FILENO, piece.data(), piece.size());
    if (count <= 0) break;
    written += static_cast<std::size_t>(count);
  }
  return written;
}

}  // namespace braid::net
