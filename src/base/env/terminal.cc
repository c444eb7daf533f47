// SPDX-License-Identifier: Apache-2.0
#include "base/env/terminal.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <pwd.h>

#include "base/env/system_error.h"
#include "base/util/error_reason.h"

namespace braid::env {
namespace {

int descriptor_of(StandardStream stream) { return static_cast<int>(stream); }

std::string_view name_of(StandardStream stream) {
  switch (stream) {
    case StandardStream::input: return "standard input";
    case StandardStream::output: return "standard output";
    case StandardStream::error: return "standard error";
  }
  return "";
}

}  // namespace

bool is_terminal(StandardStream stream) { return isatty(descriptor_of(stream)) == 1; }

bool is_input_waiting(int wait_ms) {
  pollfd input{.fd = descriptor_of(StandardStream::input), .events = POLLIN, .revents = 0};
  return poll(&input, 1, wait_ms) > 0;
}

Result<std::size_t> read_standard_input(char* out, std::size_t size) {
  for (;;) {
    const ssize_t got = read(descriptor_of(StandardStream::input), out, size);
    if (got >= 0) return static_cast<std::size_t>(got);
    if (errno != EINTR) return system_error(errno, "read", name_of(StandardStream::input));
  }
}

bool is_output_closed(int wait_ms) {
  pollfd output{.fd = descriptor_of(StandardStream::output), .events = 0, .revents = 0};
  return ::poll(&output, 1, wait_ms) > 0;
}

Status write_standard(StandardStream stream, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t put = write(descriptor_of(stream), bytes.data(), bytes.size());
    if (put >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(put));
    } else if (errno == EPIPE) {
      return Error(ErrorCode::cancelled, std::string(name_of(stream)) + " was closed by its reader")
          .with("stream", std::string(name_of(stream)))
          .because(ErrorReason::kOutputClosed);
    } else if (errno != EINTR) {
      return system_error(errno, "write", name_of(stream));
    }
  }
  return Unit{};
}

void claim_closed_streams() {
  for (int descriptor = 0; descriptor <= 2; ++descriptor) {
    if (::fcntl(descriptor, F_GETFD) >= 0) continue;
    // Gets the least free number: this one, as those below are taken. Open the wrong way round, it
    // fails whoever uses it: what is lost must not look written, nor what is missing empty.
    const bool is_input = descriptor == descriptor_of(StandardStream::input);
    if (::open("/dev/null", is_input ? O_WRONLY : O_RDONLY) < 0) return;
  }
}

void ignore_output_signals() {
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));
  static_cast<void>(std::signal(SIGXFSZ, SIG_IGN));
}

std::optional<std::string> environment_variable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  if (value == nullptr) return std::nullopt;
  return value;
}

std::string user_name() {
  std::array<char, 16'384> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  if (getpwuid_r(geteuid(), &entry, buffer.data(), buffer.size(), &found) == 0 &&
      found != nullptr && found->pw_name != nullptr && *found->pw_name != '\0') {
    return found->pw_name;
  }
  return "uid-" + std::to_string(geteuid());
}

}  // namespace braid::env
