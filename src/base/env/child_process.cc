// SPDX-License-Identifier: Apache-2.0
#include "base/env/child_process.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <string_view>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

namespace braid::env {
namespace {

constexpr std::array kStopRequestSignals = {SIGINT, SIGTERM, SIGHUP};
std::atomic<int> last_stop_request = 0;

void record_stop_request(int number) { last_stop_request = number; }

std::vector<char*> c_strings(std::vector<std::string>& strings) {
  std::vector<char*> pointers(strings.size() + 1);
  std::ranges::transform(strings, pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

std::vector<std::string> environment_with(const std::map<std::string, std::string>& added) {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (!added.contains(std::string(text.substr(0, text.find('='))))) all.emplace_back(text);
  }
  for (const auto& [name, value] : added) all.emplace_back(name).append("=").append(value);
  return all;
}

/// Runs between fork and exec, so it must not allocate.
bool prepare_child(pid_t parent, bool sends_output_to_stderr) {
  static_cast<void>(std::signal(SIGPIPE, SIG_DFL));
  static_cast<void>(std::signal(SIGXFSZ, SIG_DFL));
  return ::setpgid(0, 0) == 0 && ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent &&
         ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO) >= 0 &&
         (!sends_output_to_stderr || ::dup2(STDERR_FILENO, STDOUT_FILENO) >= 0);
}

}  // namespace

StopRequests::StopRequests() {
  last_stop_request = 0;
  for (std::size_t i = 0; i < previous_.size(); ++i) {
    previous_[i] = std::signal(kStopRequestSignals[i], record_stop_request);
    if (previous_[i] == SIG_IGN) static_cast<void>(std::signal(kStopRequestSignals[i], SIG_IGN));
  }
}

StopRequests::~StopRequests() {
  for (std::size_t i = 0; i < previous_.size(); ++i)
    static_cast<void>(std::signal(kStopRequestSignals[i], previous_[i]));
}

int StopRequests::received() { return last_stop_request; }

Result<ChildProcess> ChildProcess::start(Options options) {
  const auto failure = [&](ErrorCode code, int cause) {
    return Error(code, "the command cannot be started")
        .with("command", options.words.front())
        .with("cause", std::generic_category().message(cause));
  };
  std::vector<std::string> environment = environment_with(options.environment);
  const std::vector<char*> arguments = c_strings(options.words);
  const std::vector<char*> variables = c_strings(environment);
  static_cast<void>(std::signal(SIGCHLD, SIG_DFL));  // ignoring it would discard the exit status
  std::array<int, 2> report = {};                    // carries errno; a successful exec closes it
  if (::pipe2(report.data(), O_CLOEXEC) != 0) return failure(ErrorCode::io_error, errno);
  const pid_t parent = ::getpid();
  const pid_t id = ::fork();
  int cause = id < 0 ? errno : 0;
  if (id == 0) {
    if (prepare_child(parent, options.sends_output_to_stderr))
      ::execvpe(arguments.front(), arguments.data(), variables.data());
    cause = errno;
    ::_exit(::write(report[1], &cause, sizeof cause) < 0 ? 126 : 127);
  }
  ::close(report[1]);
  while (::read(report[0], &cause, sizeof cause) < 0 && errno == EINTR) {
  }
  ::close(report[0]);
  if (id < 0) return failure(ErrorCode::io_error, cause);
  ChildProcess child(id);
  if (cause != 0) return failure(ErrorCode::bad_request, cause);
  return child;
}

ChildProcess::~ChildProcess() {
  if (id_ == 0) return;
  ::kill(-id_, SIGKILL);
  ::kill(id_, SIGKILL);  // it may have left its group
  while (::waitpid(id_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

std::optional<int> ChildProcess::wait(std::int64_t timeout_ms) const {
  constexpr std::int64_t kPauseMsMax = 20;
  for (std::int64_t waited_ms = 0;;) {
    siginfo_t info = {};
    // The child is not reaped until the destructor, so no other process can get its id.
    if (::waitid(P_PID, static_cast<id_t>(id_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
        info.si_pid != 0) {
      return info.si_code == CLD_EXITED ? info.si_status : 128 + info.si_status;
    }
    if (waited_ms >= timeout_ms) return std::nullopt;
    const std::int64_t pause_ms = std::min(1 + waited_ms / 2, kPauseMsMax);
    ::poll(nullptr, 0, static_cast<int>(pause_ms));
    waited_ms += pause_ms;
  }
}

void ChildProcess::ask_to_stop() const { ::kill(-id_, SIGTERM); }

}  // namespace braid::env
