// SPDX-License-Identifier: Apache-2.0
// The declaration of a command: its name, help, options and the function that runs it. The parser,
// the manual page, the completions and the shell are all derived from these declarations.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/query_types.h"
#include "braid/result.h"
#include "clients/cli/error_text.h"

namespace braid::engine {
class Session;
}  // namespace braid::engine

namespace braid::cli {

class Context;
struct Command;

/// Validates one value. Returns the problem, or an empty string if the value is valid.
using ValueCheck = std::string (*)(std::string_view value);

/// The default check. An empty value is usually an unset shell variable, and treating it as absent
/// would silently drop a condition.
std::string not_empty(std::string_view value);

/// A flag, an option with a value, or a positional argument. Identified by its name.
struct Option {
  /// "--limit", "-e", or for a positional argument a name in capitals: "COMMIT".
  std::string_view name = {};
  /// The placeholder for the value, such as "N". Empty for flags and positional arguments.
  std::string_view value = {};
  /// For a positional argument, a noun phrase: it also appears in the "is missing" error.
  std::string_view help = {};
  /// The value if the option is absent. It is appended to the help.
  std::string_view default_value = {};
  /// Null accepts any text, including the empty string.
  ValueCheck check = not_empty;
  /// The allowed values. Empty: no restriction.
  std::span<const std::string_view> choices = {};
  /// The name of an option that must be given with this one.
  std::string_view needs = {};
  /// The name of an option that cannot be given with this one.
  std::string_view excludes = {};
  bool is_required = false;
  /// An option may be given more than once. A positional argument takes all words after "--".
  bool repeats = false;
  /// The number of words that follow the option's name.
  int value_count = 1;
  /// The value is a file to read, or "-" for standard input.
  bool is_input = false;
  /// The value selects the Format of printed rows.
  bool is_row_format = false;
  /// It takes all the file names that follow it, such as those of a shell pattern (file_lists.h).
  bool is_file_list = false;

  constexpr bool is_positional() const { return !name.starts_with('-'); }
  constexpr bool is_flag() const { return !is_positional() && value.empty(); }
  /// The same option with a description that is specific to one command.
  constexpr Option with_help(std::string_view text) const {
    Option copy = *this;
    copy.help = text;
    return copy;
  }
  /// The help text followed by the default value.
  std::string description() const;
};

/// Consecutive file names, and the options between them and the next file.
struct FileGroup {
  struct Setting {
    std::string_view name;
    std::string value;
  };
  std::vector<std::string> files;
  std::vector<Setting> settings;
};

/// A command and the validated values of its options.
class Arguments {
 public:
  /// `command` must outlive this object.
  explicit Arguments(const Command& command) : command_(&command) {}

  const Command& command() const { return *command_; }
  /// False for an option that the command does not declare.
  bool has(const Option& option) const { return values_.contains(option.name); }
  /// The value, or the option's default value if it is absent.
  std::string text(const Option& option) const;
  /// All values of a repeated option, in order.
  std::vector<std::string> texts(const Option& option) const;
  /// text() as an unsigned integer; nothing if it is not one.
  std::optional<std::uint64_t> number(const Option& option) const;

  /// Replaces the values of an option. A flag has none.
  void set(const Option& option, std::vector<std::string> values = {});
  void erase(const Option& option) { values_.erase(std::string(option.name)); }

  /// Whether the user gave --as. Otherwise its value is the operating system user.
  bool is_actor_stated = false;

  /// Set if the command has a file list. The first group has no files, only the options before
  /// them.
  std::vector<FileGroup> file_groups;

  /// Set by the shell: the statement as the user typed it, for error positions.
  std::optional<Source> statement;
  /// Set by the shell: cancels the statement when the user presses Ctrl-C.
  std::optional<Cancellation> cancellation;
  /// Set by the shell: the parameters to use if no option gives any.
  Parameters parameters;
  /// Set by the shell: provides the graph, and closes it later.
  engine::Session* session = nullptr;

 private:
  const Command* command_;
  std::map<std::string, std::vector<std::string>, std::less<>> values_;
};

struct Command {
  /// The words after "braid": "load", "branch create". The parent of a subcommand ("branch") is a
  /// Command without `run`, and must be declared first.
  std::string_view name = {};
  /// One line, without a full stop.
  std::string_view summary = {};
  /// Complete command lines; at least one.
  std::vector<std::string_view> examples = {};
  /// Positional arguments are matched in this order. Build the list with options().
  std::vector<Option> options = {};
  /// Validates combinations of options. Returns a usage error, or an empty string.
  std::string (*check)(const Arguments&) = nullptr;
  /// Returns the exit status, or an error for the caller to report. It is called a second time
  /// after a damaged state store has been rebuilt, unless it has read standard input or printed.
  Result<int> (*run)(Context&) = nullptr;
  /// Whether the command accepts --json.
  bool has_json = true;

  /// Null if the command does not declare the option.
  const Option* find(std::string_view option_name) const;
  /// The last word of the name, and the words before it.
  std::string_view last_word() const;
  std::string_view parent_name() const;
};

using Commands = std::vector<Command>;

/// The command with the longest name that `words` begin with; null if there is none.
const Command* find_command(const Commands& commands, const std::vector<std::string>& words);

inline void append_options(std::vector<Option>& list, const Option& one) { list.push_back(one); }
inline void append_options(std::vector<Option>& list, std::span<const Option> several) {
  list.insert(list.end(), several.begin(), several.end());
}

/// Joins options and arrays of options into one list.
template <class... Parts>
std::vector<Option> options(const Parts&... parts) {
  std::vector<Option> list;
  (append_options(list, parts), ...);
  return list;
}

}  // namespace braid::cli
