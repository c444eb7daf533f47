// SPDX-License-Identifier: Apache-2.0
// The source of the shell's input lines: a terminal with history and completion, or a pipe.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "clients/cli/console.h"

namespace braid::cli {

/// Where the lines come from.
class LineReader {
 public:
  virtual ~LineReader() = default;
  /// The next line without its end; nothing behind the last, or after Ctrl-C.
  virtual Result<std::optional<std::string>> next(const std::string& prompt) = 0;
  /// True if nothing is to come until the last line is answered: a person has typed it. False of
  /// what is pasted, but for its end, and of files and pipes.
  virtual bool is_pause() = 0;
};

struct LineHooks {
  /// The completions of a word.
  std::function<std::vector<std::string>(std::string_view word)> complete;
  /// Called before the reader waits for input.
  std::function<Status()> before_waiting;
};
/// Of a person, with history and completion; else the standard input.
std::unique_ptr<LineReader> make_line_reader(Console& console, LineHooks hooks);

}  // namespace braid::cli
