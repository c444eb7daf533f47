// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/command.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/words.h"

namespace braid::cli {

std::string not_empty(std::string_view value) { return value.empty() ? "must not be empty" : ""; }

std::string Option::description() const {
  if (default_value.empty()) return std::string(help);
  return fmt::format("{} (default: {})", help, default_value);
}

std::string Arguments::text(const Option& option) const {
  const auto found = values_.find(option.name);
  if (found == values_.end() || found->second.empty()) return std::string(option.default_value);
  return found->second.back();
}

std::vector<std::string> Arguments::texts(const Option& option) const {
  const auto found = values_.find(option.name);
  return found == values_.end() ? std::vector<std::string>() : found->second;
}

std::optional<std::uint64_t> Arguments::number(const Option& option) const {
  return count_of(text(option));
}

void Arguments::set(const Option& option, std::vector<std::string> values) {
  values_.insert_or_assign(std::string(option.name), std::move(values));
}

const Option* Command::find(std::string_view option_name) const {
  const auto found = std::ranges::find(options, option_name, &Option::name);
  return found == options.end() ? nullptr : &*found;
}

std::string_view Command::last_word() const {
  const std::size_t space = name.rfind(' ');
  return space == std::string_view::npos ? name : name.substr(space + 1);
}

std::string_view Command::parent_name() const {
  const std::size_t space = name.rfind(' ');
  return space == std::string_view::npos ? std::string_view() : name.substr(0, space);
}

const Command* find_command(const Commands& commands, const std::vector<std::string>& words) {
  const Command* found = nullptr;
  for (const std::string& word : words) {
    const std::string_view parent = found == nullptr ? std::string_view() : found->name;
    const auto next = std::ranges::find_if(commands, [&](const Command& command) {
      return command.parent_name() == parent && command.last_word() == word;
    });
    if (next == commands.end()) break;
    found = &*next;
  }
  return found;
}

}  // namespace braid::cli
