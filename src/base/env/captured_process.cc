// SPDX-License-Identifier: Apache-2.0
#include "base/env/captured_process.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <optional>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/env/real.h"
#include "base/env/system_error.h"

namespace braid::env {
namespace {

constexpr int kCapturePollMs = 10;

/// The shell leads a process group of its own. Returns 0 or an errno value.
int spawn_shell(std::string& command, int output, pid_t& id) {
  posix_spawn_file_actions_t actions;
  posix_spawnattr_t attributes;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawnattr_init(&attributes);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::posix_spawnattr_setsigmask(&attributes, &signals);
  ::sigaddset(&signals, SIGPIPE);
  ::sigaddset(&signals, SIGXFSZ);
  ::posix_spawnattr_setsigdefault(&attributes, &signals);
  ::posix_spawnattr_setflags(
      &attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
  std::string shell = "/bin/sh";
  std::string option = "-c";
  const std::array<char*, 4> words{shell.data(), option.data(), command.data(), nullptr};
  int cause = ::posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  if (cause == 0)
    cause = ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  if (cause == 0)
    cause = ::posix_spawn(&id, words[0], &actions, &attributes, words.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  return cause;
}

/// Nothing while it runs. 0 if the application has taken the status, or ignores SIGCHLD.
std::optional<int> reap_if_ended(pid_t id) {
  int status = 0;
  const pid_t ended = ::waitpid(id, &status, WNOHANG);
  if (ended == 0) return std::nullopt;
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

/// Ends with the process, not with the pipe, which a daemon that it started may keep open.
Result<std::string> collect_output(pid_t id, int from, std::uint32_t timeout_ms,
                                   std::size_t bytes_max) {
  const std::int64_t end_ns = system_clock().steady_ns() + (std::int64_t{timeout_ms} * 1'000'000);
  std::string output;
  std::optional<int> status;
  pollfd source{from, POLLIN, 0};
  while (output.size() <= bytes_max && system_clock().steady_ns() < end_ns) {
    if (!status) status = reap_if_ended(id);
    if (::poll(&source, 1, status ? 0 : kCapturePollMs) > 0) {
      std::array<char, 4096> buffer{};
      const ssize_t count = ::read(from, buffer.data(), buffer.size());
      if (count > 0) output.append(buffer.data(), static_cast<std::size_t>(count));
      if (count == 0) source.fd = -1;
    } else if (status == 0) {
      return output;
    } else if (status) {
      return Error(ErrorCode::bad_request, "the command failed")
          .with("exit_status", std::to_string(*status));
    }
  }
  if (!status) {
    ::kill(-id, SIGKILL);
    ::kill(id, SIGKILL);  // it may have left its group
    while (::waitpid(id, nullptr, 0) < 0 && errno == EINTR) {
    }
  }
  if (output.size() > bytes_max)
    return Error(ErrorCode::resource_limit, "the command printed too much")
        .with("limit", bytes_max);
  return Error(ErrorCode::deadline_exceeded, "the command did not end in time")
      .with("timeout_ms", timeout_ms);
}

}  // namespace

Result<std::string> capture_output(std::string command, std::uint32_t timeout_ms,
                                   std::size_t bytes_max) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return system_error(errno, "pipe", "/bin/sh");
  pid_t id = 0;
  const int cause = spawn_shell(command, ends[1], id);
  ::close(ends[1]);
  Result<std::string> output = cause == 0 ? collect_output(id, ends[0], timeout_ms, bytes_max)
                                          : system_error(cause, "start", "/bin/sh");
  ::close(ends[0]);
  return output;
}

}  // namespace braid::env
