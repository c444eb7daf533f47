// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/file_lists.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "engine/operations/common_fields.h"

namespace braid::cli {
namespace {

/// An option with its value, or a word on its own.
struct CommandItem {
  /// Null for an unknown option or another positional argument.
  const Field* option = nullptr;
  std::string value = {};
  /// Its index in the command line.
  std::size_t word = 0;
  /// A file name that directly follows another.
  bool is_extra_file = false;
  bool is_graph = false;
  /// A --data among positional files. It begins a new group, as it does in a load.
  bool is_separator = false;
};

std::vector<CommandItem> items_of(const Command& command, const Field& list,
                                  const std::vector<std::string>& words) {
  std::vector<CommandItem> items;
  bool has_options_ended = false;
  for (auto i = static_cast<std::size_t>(std::ranges::count(command.name, ' ')) + 1;
       i < words.size(); ++i) {
    const std::string& word = words[i];
    CommandItem item{.word = i};
    if (has_options_ended || word.size() < 2 || word.front() != '-') {
      item.value = word;
      item.is_extra_file = !items.empty() && items.back().option == &list;
      item.is_graph = !item.is_extra_file && !list.is_positional;
      if (!item.is_graph) item.option = &list;
    } else if (word == "--data" && list.is_positional) {
      item.is_separator = true;
    } else {
      has_options_ended = word == "--";
      const std::size_t equals = word.find('=');
      item.option = command.find_spelled(word.substr(0, equals));
      item.is_graph = item.option != nullptr && item.option->name == ops::kGraphOption.name;
      if (equals != std::string::npos) item.value = word.substr(equals + 1);
      if (item.value.empty() && item.option != nullptr && !item.option->is_flag() &&
          i + 1 < words.size())
        item.value = words[++i];
    }
    items.push_back(std::move(item));
  }
  return items;
}

void find_graph_among_files(env::FileSystem& files, std::vector<CommandItem>& items) {
  if (std::ranges::any_of(items, &CommandItem::is_graph)) return;
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    if (!item->is_extra_file) continue;
    if (const auto info = files.stat(item->value); info && !info->is_directory) continue;
    item->option = nullptr;
    return;
  }
}

}  // namespace

const Field* file_list_of(const Command& command) {
  const auto found = std::ranges::find_if(command.fields, &Field::is_file_list);
  return found == command.fields.end() ? nullptr : &*found;
}

std::vector<ops::FileGroup> take_file_groups(const Command& command, env::FileSystem& files,
                                             std::vector<std::string>& words) {
  const Field* const list = file_list_of(command);
  if (list == nullptr) return {};
  std::vector<CommandItem> items = items_of(command, *list, words);
  if (command.find(ops::kGraphArgument.name) != nullptr) find_graph_among_files(files, items);
  std::vector<ops::FileGroup> groups(1);
  std::vector<bool> is_taken(words.size());
  for (CommandItem& item : items) {
    is_taken[item.word] = item.is_separator;
    if (item.option == list) {
      is_taken[item.word] = item.is_extra_file || (list->is_positional && groups.size() > 1);
      if (!item.is_extra_file) groups.emplace_back();
      groups.back().files.push_back(std::move(item.value));
    } else if (item.option != nullptr) {
      groups.back().settings.push_back({item.option->name, std::move(item.value)});
    }
  }
  std::vector<std::string> rest;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (!is_taken[i]) rest.push_back(std::move(words[i]));
  }
  words = std::move(rest);
  return groups;
}

}  // namespace braid::cli
