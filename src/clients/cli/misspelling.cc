// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/misspelling.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/similar_name.h"

namespace braid::cli {
namespace {

std::vector<std::string> long_option_names(const CommandText& command) {
  std::vector<std::string> names;
  for (const OptionText& option : command.options) {
    if (option.names.back().starts_with("--")) names.push_back(option.names.back());
  }
  return names;
}

std::vector<std::string> subcommand_names(const CommandText& command) {
  std::vector<std::string> names;
  names.reserve(command.commands.size());
  for (const CommandText& inner : command.commands) names.push_back(inner.name);
  return names;
}

/// Commands under the names that other programs give them.
std::optional<std::string> known_elsewhere(std::string_view word) {
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"import", "load"},   {"list", "branch list"}, {"create", "init"},
      {"insert", "mutate"}, {"update", "mutate"},    {"delete", "mutate"}};
  for (const auto& [theirs, ours] : kNames) {
    if (word == theirs) return fmt::format("unknown command {}; did you mean {}?", word, ours);
  }
  return std::nullopt;
}

const OptionText* option_named(const CommandText& command, const std::string& name) {
  const auto found = std::ranges::find_if(command.options, [&name](const OptionText& option) {
    return std::ranges::count(option.names, name) > 0;
  });
  return found == command.options.end() ? nullptr : &*found;
}

bool has_option(const std::vector<CommandText>& commands, const std::string& name) {
  return std::ranges::any_of(commands, [&name](const CommandText& command) {
    return option_named(command, name) != nullptr;
  });
}

std::string unknown_name(std::string_view what, std::string_view word,
                         const std::vector<std::string>& names) {
  const auto view = [](const std::string& name) { return std::string_view(name); };
  const auto meant = base::similar_name(word, names, view);
  return fmt::format("unknown {} {}{}", what, word,
                     meant ? fmt::format("; did you mean {}?", *meant) : "");
}

}  // namespace

std::optional<std::string> unknown_word(const CommandText& program,
                                        const std::vector<std::string>& arguments) {
  const CommandText* command = &program;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word == "--") return std::nullopt;
    if (word.size() > 1 && word.front() == '-') {
      const std::string name = word.substr(0, word.find('='));
      const OptionText* const option = option_named(*command, name);
      if (option == nullptr && has_option(command->commands, name)) {
        return fmt::format("the option {} must come after the command", name);
      }
      if (option == nullptr) return unknown_name("option", name, long_option_names(*command));
      if (!option->value.empty() && name == word) ++i;  // its value
      continue;
    }
    if (command->commands.empty()) continue;  // a positional argument
    const auto next = std::ranges::find(command->commands, word, &CommandText::name);
    if (next == command->commands.end()) {
      const auto meant = command == &program ? known_elsewhere(word) : std::nullopt;
      return meant ? meant : unknown_name("command", word, subcommand_names(*command));
    }
    command = &*next;
  }
  return std::nullopt;
}

}  // namespace braid::cli
