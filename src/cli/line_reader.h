// SPDX-License-Identifier: Apache-2.0
// The source of the shell's input lines: a terminal with history and completion, or a pipe.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "cli/console.h"

namespace braid::cli {

/// Where the lines come from.
class LineReader {
 public:
  virtual ~LineReader() = default;
  /// The next line without its end; nothing behind the last.
  virtual Result<std::optional<std::string>> next(const std::string& prompt) = 0;
  /// True if nothing is to come until the last line is answered: a person has typed it. False of
  /// what is pasted, but for its end, and of files and pipes.
  virtual bool is_pause() = 0;
  /// What the beginnings of words are completed to.
  virtual void complete_to(std::vector<std::string> words) = 0;
};
/// Of a person, with history and completion; else the standard input.
std::unique_ptr<LineReader> make_line_reader(Console& console);

}  // namespace braid::cli
