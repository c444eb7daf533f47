// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/help_text.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "clients/cli/file_lists.h"

namespace braid::cli {
namespace {

struct HelpGroup {
  std::string_view heading;
  /// Separated by spaces.
  std::string_view names;

  std::vector<std::string_view> words() const {
    std::vector<std::string_view> all;
    for (std::size_t at = 0; at < names.size(); at += all.back().size() + 1)
      all.push_back(names.substr(at, names.find(' ', at) - at));
    return all;
  }
};

constexpr HelpGroup kCommonCommands[] = {
    {"Load and query your data", "init load query mutate refresh shell studio count schema export"},
    {"Branch, review and merge", "branch diff merge request log revert"}};

constexpr HelpGroup kOtherCommands[] = {
    {"History", "show blame source tag cherry-pick feed audit"},
    {"Search and analyse", "search embed job projection"},
    {"Build applications", "transaction lint kv blob series work broker outbox"},
    {"Serve", "serve mcp cluster queries activity"},
    {"Control access", "identity policy access fence"},
    {"Work offline", "clone pull push"},
    {"Back up and copy", "backup backups restore copy"},
    {"Maintain", "doctor optimize cleanup erase erasures"},
    {"Check and repair", "verify repair recovery"},
    {"Get help", "help manual completion version"}};

/// Of the commands that read data files.
constexpr HelpGroup kOptionGroups[] = {
    {"Nodes and edges",
     "type from_column to_column from_type to_type create_nodes foreign_key skip_dangling "
     "skip_hyperedges undirected reference id_column"},
    {"File layout",
     "input_format table json_rows delimiter quotes encoding header no_header skip_lines columns "
     "total_row after_gap"},
    {"Columns and values",
     "rename skip_column spaces decimal_mark date_order years_from time_unit truncate_times null "
     "list_delimiter extended_json ids"},
    {"Refresh", "strategy previous source accept"},
    {"RDF", "base rdf_graph"},
    {"Commit", "branch from if_commit if_version fence idempotency_key as purpose"},
    {"Limits and storage", "memory objects wait accept_clock"}};

}  // namespace

std::string command_overview(const Commands& commands) {
  std::string text;
  for (const HelpGroup& group : kCommonCommands) {
    text += fmt::format("{}:\n", group.heading);
    for (const std::string_view name : group.words()) {
      const auto command = std::ranges::find(commands, name, &Command::name);
      if (command != commands.end())
        text += fmt::format("  {:<9}{}\n", name, base::plain(command->summary));
    }
    text += '\n';
  }
  text += "More commands (\"braid help COMMAND\" describes each):\n";
  for (const HelpGroup& group : kOtherCommands)
    text += fmt::format("  {:<21}{}\n", group.heading, fmt::join(group.words(), ", "));
  return text;
}

std::string_view option_heading(const Command& command, const Field& option) {
  if (file_list_of(command) == nullptr) return "Options";
  for (const HelpGroup& group : kOptionGroups) {
    if (std::ranges::count(group.words(), option.name) > 0) return group.heading;
  }
  return "Options";
}

}  // namespace braid::cli
