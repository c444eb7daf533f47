// SPDX-License-Identifier: Apache-2.0
#include "base/env/pager.h"

#include <cstdio>
#include <string>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/env/terminal.h"

namespace braid::env {

std::optional<ScreenSize> screen_size() {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0)
    return std::nullopt;
  return ScreenSize{size.ws_row, size.ws_col};
}

bool run_pager(std::string_view text) {
  constexpr int kNotExecutable = 126;
  constexpr int kNotFound = 127;
  const bool is_dumb = environment_variable("TERM").value_or("dumb") == "dumb";
  const std::string pager =
      environment_variable("PAGER").value_or(is_dumb ? "" : "less -FRSX 2>/dev/null");
  if (pager.find_first_not_of(" \t") == std::string::npos) return false;
  // Without the trap, Ctrl-C would end sh while the pager still uses the terminal.
  const std::string command = "trap : INT; " + pager;
  // NOLINTNEXTLINE(bugprone-command-processor,cert-env33-c): POSIX defines PAGER as a command line
  std::FILE* const input = ::popen(command.c_str(), "we");
  if (input == nullptr) return false;
  static_cast<void>(std::fwrite(text.data(), 1, text.size(), input));  // the user may quit early
  const int status = ::pclose(input);
  return !WIFEXITED(status) ||
         (WEXITSTATUS(status) != kNotExecutable && WEXITSTATUS(status) != kNotFound);
}

}  // namespace braid::env
