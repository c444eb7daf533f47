// SPDX-License-Identifier: Apache-2.0
// The manual page and the completions of shells, made of what the command line itself is made of
// (arguments.cc): they cannot tell anything else.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace braid::cli {

struct OptionText {
  /// With their dashes; of a positional its name in capitals.
  std::vector<std::string> names;
  /// What its value is called; empty if it takes none.
  std::string value;
  std::string what;
  /// All that it may be; empty: anything.
  std::vector<std::string> choices;
  bool is_positional = false;
  /// Its value names a file or directory.
  bool is_path = false;
};

struct CommandText {
  std::string name;
  /// Of the program itself: its name, a colon, and what it is.
  std::string what;
  /// Lines of the footer of --help.
  std::string example;
  std::vector<OptionText> options;
  std::vector<CommandText> commands;
};

/// braid(1), in the man macros of roff.
std::string manual_page(const CommandText& program, std::string_view version);

/// A script for the shell to source: "bash", "zsh" or "fish". Requires: one of these.
std::string completion_script(const CommandText& program, std::string_view shell);

}  // namespace braid::cli
