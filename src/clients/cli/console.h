// SPDX-License-Identifier: Apache-2.0
// Where the command line reads and writes: results to the output, all else to the error stream.
//
// Invariants
//   K1  Output that could not be written is an error of the command: write() and flush() say so.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_system.h"
#include "braid/result.h"

namespace braid::cli {

class Console {
 public:
  virtual ~Console() = default;
  /// Adds to the results; may keep them until flush().
  virtual Status write(std::string_view bytes) = 0;
  virtual Status flush() = 0;
  /// Says something to the person. What cannot be said has nowhere else to go.
  virtual void message(std::string_view text) = 0;
  /// Shows a line in place of the one that it showed before; nothing if nobody watches the error
  /// stream. Empty: takes the last one away. Any thread, one at a time.
  virtual void show_progress(std::string_view text) = 0;
  /// For how long something takes.
  virtual std::int64_t steady_ns() const = 0;
  /// Waits before a command polls again. False if the command should end instead.
  virtual bool pause(std::uint32_t /*milliseconds*/) { return false; }
  /// The next bytes of the standard input; 0 at its end.
  virtual Result<std::size_t> read(char* out, std::size_t size) = 0;
  virtual env::FileSystem& files() = 0;
  /// Whether somebody sees messages and can answer them.
  virtual bool can_ask() const = 0;
  /// Whether results go to a terminal.
  virtual bool prints_to_terminal() const { return false; }
  /// Whether messages may be coloured.
  virtual bool colours_messages() const = 0;
};

/// What the command line knows before it reads its arguments.
struct Surroundings {
  /// BRAID_GRAPH, when it is set and not empty.
  std::optional<std::string> graph;
  /// The operating system's name of the user.
  std::string user;
};

/// The standard streams and files of this process. From then on a closed pipe is an error.
std::unique_ptr<Console> standard_console();
Surroundings process_surroundings();

/// Unit if the person agrees to what `question` says. `confirmation_required` if nobody can be
/// asked, `cancelled` if they do not agree.
Status confirm(Console& console, const std::string& question);

}  // namespace braid::cli
