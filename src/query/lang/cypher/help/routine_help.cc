// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/help/routine_help.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

/// Removes the text up to the first separator, or all of it, and returns that part.
std::string_view take_head_part(std::string_view& text, std::string_view separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + separator.size()));
  return part;
}

std::vector<FieldHelp> head_fields(std::string_view text) {
  std::vector<FieldHelp> fields;
  while (!text.empty()) {
    std::string_view type = take_head_part(text, ", ");
    std::string_view fallback = take_head_part(type, " :: ");
    std::string_view name = take_head_part(fallback, " = ");
    const bool is_optional = name.ends_with('?') || !fallback.empty();
    if (name.ends_with('?')) name.remove_suffix(1);
    fields.push_back({.name = std::string(name),
                      .type = std::string(type),
                      .fallback = std::string(fallback),
                      .is_optional = is_optional});
  }
  return fields;
}

void add_help_note(const HelpNote& note, std::vector<FieldHelp>& arguments) {
  const auto found = std::ranges::find(arguments, note.name, &FieldHelp::name);
  FieldHelp& argument =
      found != arguments.end() ? *found : arguments.emplace_back(FieldHelp{std::string(note.name)});
  argument.description = note.text;
  if (!note.fallback.empty()) argument.fallback = note.fallback;
}

void add_routine_help(RoutineHelp help, HelpByName& all) {
  std::string key = base::lower_case(help.name);
  all.emplace(std::move(key), std::move(help));
}

void add_help_entry(const HelpEntry& entry, HelpByName& all) {
  std::string_view rest = entry.head;
  std::string_view names = take_head_part(rest, "(");
  RoutineHelp help{.name = {}, .description = std::string(entry.text)};
  help.arguments = head_fields(take_head_part(rest, ")"));
  take_head_part(rest, " :: ");
  if (rest.starts_with('(')) {
    help.results = head_fields(rest.substr(1, rest.size() - 2));
  } else if (!rest.empty()) {
    help.results.push_back({.name = {}, .type = std::string(rest)});
  }
  for (const HelpNote& note : entry.notes) {
    if (!note.name.empty()) add_help_note(note, help.arguments);
  }
  while (!names.empty()) {
    help.name = take_head_part(names, " ");
    add_routine_help(help, all);
  }
}

HelpByName help_of_tables(std::initializer_list<HelpEntries> tables) {
  HelpByName all;
  for (const HelpEntries table : tables) {
    for (const HelpEntry& entry : table) add_help_entry(entry, all);
  }
  return all;
}

}  // namespace

const HelpByName& function_help() {
  static const HelpByName kAll =
      help_of_tables({core_function_entries(), temporal_function_entries(), apoc_function_entries(),
                      gds_function_entries()});
  return kAll;
}

const HelpByName& procedure_help() {
  static const HelpByName kAll = [] {
    HelpByName all = help_of_tables({core_procedure_entries(), version_procedure_entries(),
                                     algo_procedure_entries(), apoc_procedure_entries(),
                                     gds_procedure_entries()});
    for (RoutineHelp& help : gds_algorithm_help()) add_routine_help(std::move(help), all);
    if (const auto derived = derived_procedure_help.load()) {
      for (RoutineHelp& help : derived()) add_routine_help(std::move(help), all);
    }
    return all;
  }();
  return kAll;
}

}  // namespace braid::cypher
