// SPDX-License-Identifier: Apache-2.0
// Runs another program without a shell, and catches the signals that ask this process to stop.
// Threads: one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "braid/result.h"

namespace braid::env {

/// While it exists, SIGINT, SIGTERM and SIGHUP are recorded instead of ending the process. A signal
/// that was ignored, as under nohup, stays ignored.
class StopRequests {
 public:
  StopRequests();
  ~StopRequests();
  StopRequests(const StopRequests&) = delete;
  StopRequests& operator=(const StopRequests&) = delete;

  /// The number of the last signal, or 0.
  static int received();

 private:
  std::array<void (*)(int), 3> previous_ = {};
};

/// The child has its own process group and reads /dev/null. It is killed if this process dies.
class ChildProcess {
 public:
  struct Options {
    /// The program, which is looked up in PATH, and its arguments. Not empty.
    std::vector<std::string> words;
    /// Added to the environment of this process.
    std::map<std::string, std::string> environment = {};
    bool sends_output_to_stderr = false;
  };
  /// `bad_request` if the program cannot be executed.
  static Result<ChildProcess> start(Options options);

  ChildProcess(ChildProcess&& other) noexcept : id_(std::exchange(other.id_, 0)) {}
  ChildProcess& operator=(ChildProcess&&) = delete;
  /// Kills every process that is left in the group.
  ~ChildProcess();

  /// The exit status, or 128 plus the number of the fatal signal; nullopt if it is still running.
  std::optional<int> wait(std::int64_t timeout_ms) const;
  /// Sends SIGTERM to the group.
  void ask_to_stop() const;

 private:
  explicit ChildProcess(int id) : id_(id) {}

  int id_;
};

}  // namespace braid::env
