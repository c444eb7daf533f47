// SPDX-License-Identifier: Apache-2.0
// The only file that includes CLI11, which is slow to compile.
#include "clients/cli/arguments.h"

#include <algorithm>
#include <map>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/env.h"
#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/util/quoting.h"
#include "braid/storage.h"
#include "clients/cli/file_lists.h"
#include "clients/cli/groups.h"
#include "clients/cli/help_text.h"
#include "clients/cli/misspelling.h"
#include "clients/cli/result_help.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/field_values.h"
#include "engine/operations/refresh.h"
#include "engine/operations/text/text.h"

namespace braid::cli {
namespace {

using WordList = std::vector<std::string>;

constexpr std::string_view kProgramSummary =
    "Braid: a graph database in which every change is one commit.";
constexpr std::string_view kProgramExamples[] = {
    "braid init social.braid --infer people.csv knows.csv",
    "braid query social.braid -e 'MATCH (p:Person) RETURN p LIMIT 5'", "braid help load"};
constexpr Field kHelpFlag{
    .name = "help", .type = FieldType::kFlag, .help = "Print this help and exit"};
constexpr Field kVersionFlag{
    .name = "version", .type = FieldType::kFlag, .help = "Print the version"};

std::string example_text(std::span<const std::string_view> lines) {
  return fmt::format("Example:\n  {}", fmt::join(lines, "\n  "));
}

/// The declared options, and --json.
std::vector<Field> accepted_options(const Command& command) {
  if (command.run == nullptr || !command.has_json) return command.fields;
  return ops::fields(ops::kJson, command.fields);
}

OptionText describe_option(const Field& option) {
  const std::string kind =
      option.is_positional ? option.spelled() : std::string(option.placeholder);
  return {.names = {option.spelled()},
          .value = std::string(option.placeholder),
          .what = base::plain(option.description()),
          .choices = WordList(option.choices.begin(), option.choices.end()),
          .is_positional = option.is_positional,
          .is_path = kind == "FILE" || kind == "GRAPH"};
}

CommandText describe_command(const Commands& commands, const Command& command) {
  CommandText text{std::string(command.last_word()),
                   base::plain(command.summary),
                   example_text(command.examples),
                   {describe_option(kHelpFlag)},
                   {}};
  text.options.front().names = {"-h", "--help"};
  for (const Field& option : accepted_options(command)) {
    text.options.push_back(describe_option(option));
  }
  for (const Command& child : commands) {
    if (child.parent_name() == command.name) {
      text.commands.push_back(describe_command(commands, child));
    }
  }
  return text;
}

/// Where CLI11 stores the value of one option.
struct ParsedOption {
  Field declared;
  CLI::Option* parsed = nullptr;
  bool flag = false;
  std::string value;
  WordList values;
};

/// One command as CLI11 sees it. CLI11 holds pointers into `options`.
struct ParsedCommand {
  const Command* declared = nullptr;
  CLI::App* app = nullptr;
  std::vector<ParsedOption> options;
};

/// CLI11 takes the word "++" for the end of a subcommand. A NUL after it, which no real argument
/// can contain, makes it an ordinary value.
constexpr std::string_view kEscapedTerminator("++\0", 3);

std::string escaped(const std::string& word) {
  return word == "++" ? std::string(kEscapedTerminator) : word;
}

std::string unescaped(const std::string& word) { return word == kEscapedTerminator ? "++" : word; }

void bind_option(CLI::App& app, ParsedOption& slot) {
  const Field& option = slot.declared;
  const std::string name = option.spelled();
  const std::string description = base::plain(option.description());
  if (option.is_flag()) {
    slot.parsed = app.add_flag(name, slot.flag, description);
    return;
  }
  const bool is_list =
      option.repeats || ((option.is_file_list || option.value_count > 1) && !option.is_positional);
  slot.parsed =
      is_list
          ? app.add_option(name, slot.values, description)->allow_extra_args(option.is_positional)
          : app.add_option(name, slot.value, description);
  if (option.value_count > 1 && option.repeats) slot.parsed->type_size(option.value_count);
  if (option.value_count > 1 && !option.repeats) slot.parsed->expected(option.value_count);
  slot.parsed->type_name(std::string(option.placeholder));
  // GRAPH may be omitted, so positional arguments are assigned and checked after parsing.
  if (option.is_positional) return;
  slot.parsed->required(option.is_required);
  if (!option.choices.empty()) {
    slot.parsed->check(CLI::IsMember(WordList(option.choices.begin(), option.choices.end())));
  } else if (option.check != nullptr) {
    slot.parsed->check(
        [check = option.check](const std::string& value) { return check(unescaped(value)); });
  }
}

void bind_command(CLI::App& app, const Command& command, ParsedCommand& slot) {
  slot.declared = &command;
  slot.app = &app;
  slot.app->footer(example_text(command.examples));
  slot.app->require_subcommand(command.run == nullptr ? 1 : 0, 1);
  for (const Field& option : accepted_options(command)) {
    slot.options.emplace_back().declared = option;
  }
  for (ParsedOption& option : slot.options) bind_option(*slot.app, option);
  for (const ParsedOption& option : slot.options) {
    const Field& declared = option.declared;
    option.parsed->group(std::string(option_heading(command, declared)));
    if (!declared.needs.empty()) option.parsed->needs(command.named(declared.needs).spelled());
    if (!declared.excludes.empty())
      option.parsed->excludes(command.named(declared.excludes).spelled());
  }
}

/// The words of the command that the parser reached, such as "schema show".
std::string reached_command(const CLI::App& app) {
  const std::vector<CLI::App*> next = app.get_subcommands();
  if (next.empty()) return {};
  const std::string rest = reached_command(*next.front());
  return rest.empty() ? next.front()->get_name() : next.front()->get_name() + " " + rest;
}

/// Of the command that the parser reached.
std::string help_of(CLI::App& program, const Commands& commands) {
  if (!program.get_subcommands().empty()) {
    CLI::App* app = &program;
    while (!app->get_subcommands().empty()) app = app->get_subcommands().front();
    const auto command = std::ranges::find(commands, reached_command(program), &Command::name);
    const auto* const result = command == commands.end()
                                   ? nullptr
                                   : declared_result(without_alias(commands, *command).name);
    if (result != nullptr) app->footer(result_help(*result) + '\n' + app->get_footer());
    return program.help();
  }
  return fmt::format(
      "{}\nUsage: braid COMMAND [GRAPH] [OPTIONS]\n       braid --help | --version\n\n{}\n{}\n",
      kProgramSummary, command_overview(commands), example_text(kProgramExamples));
}

Usage usage_error(const CLI::App& program, std::string_view message) {
  const std::string command = reached_command(program);
  return {kUsageExitStatus,
          fmt::format("error[usage]: {}\nhint: braid {}{}--help\n", ops::printable(message),
                      command, command.empty() ? "" : " "),
          ops::well_formed(message)};
}

/// CLI11's message, improved where there are surplus words: it lists them in their original order,
/// or suggests the required option that the first one may belong to.
std::string parser_message(const CLI::App& program, const CLI::Error& error) {
  std::string message = error.what();
  WordList extra = program.remaining(true);
  for (std::string& word : extra) word = printable_location(word);
  const auto is = [&error](CLI::ExitCodes code) {
    return error.get_exit_code() == static_cast<int>(code);
  };
  const CLI::App* app = &program;
  while (!app->get_subcommands().empty()) app = app->get_subcommands().front();
  const std::string name = message.substr(0, message.find(':'));
  const CLI::Option* const option = app->get_option_no_throw(name);
  if (is(CLI::ExitCodes::ArgumentMismatch) && option != nullptr &&
      option->get_items_expected_min() > 1)
    return fmt::format("wrong number of values; write {} {}", name, option->get_type_name());
  if (extra.empty()) return message;
  if (is(CLI::ExitCodes::ExtrasError)) {
    return fmt::format("too many arguments: {}", fmt::join(extra, " "));
  }
  if (!is(CLI::ExitCodes::RequiredError) || !message.starts_with("--")) return message;
  return fmt::format("{}; did you mean {} {}?", message, message.substr(0, message.find(' ')),
                     base::shell_word(extra.front()));
}

/// Copies the named options into `arguments` and returns the positional words.
WordList collect_values(const ParsedCommand& command, Arguments& arguments) {
  WordList positionals;
  for (const ParsedOption& option : command.options) {
    if (option.parsed->count() == 0) continue;
    if (option.declared.is_positional) {
      if (!option.declared.repeats) positionals.push_back(unescaped(option.value));
      for (const std::string& word : option.values) positionals.push_back(unescaped(word));
    } else if (option.declared.is_flag()) {
      ops::set_flag(arguments, option.declared, option.flag);
    } else {
      WordList values = option.values.empty() ? WordList{option.value} : option.values;
      std::ranges::transform(values, values.begin(), unescaped);
      arguments.set(option.declared, std::move(values));
    }
  }
  return positionals;
}

/// Puts the graph from --graph or the environment in front of `words`, unless they include it.
/// The first word is the graph if the other positional arguments cannot take all the words.
std::string supply_graph(const Arguments& arguments, const Surroundings& surroundings,
                         std::size_t positional_count, WordList& words) {
  const bool is_full = words.size() >= positional_count;
  if (arguments.has(ops::kGraphOption)) {
    if (is_full) return "the graph is specified twice: omit GRAPH when using --graph";
    words.insert(words.begin(), arguments.text(ops::kGraphOption));
  } else if (surroundings.graph && !is_full) {
    words.insert(words.begin(), *surroundings.graph);
  }
  return words.empty() ? "GRAPH is missing: specify the graph directory" : "";
}

std::string check_positional(const Field& option, const WordList& values) {
  if (values.empty() && option.is_required) {
    std::string help = base::plain(option.help);
    help.front() = base::to_lower(help.front());
    return fmt::format("{} is missing: specify {}", option.spelled(), help);
  }
  for (const std::string& value : values) {
    if (!option.choices.empty() && std::ranges::count(option.choices, value) == 0) {
      return fmt::format("{}: {} not in {{{}}}", option.spelled(), value,
                         fmt::join(option.choices, ","));
    }
    const std::string problem = option.check == nullptr ? "" : option.check(value);
    if (!problem.empty()) return fmt::format("{}: {}", option.spelled(), problem);
  }
  return {};
}

/// Returns a usage error, or an empty string. `trailing` holds the words after "--".
std::string assign_positionals(WordList words, WordList trailing, const Surroundings& surroundings,
                               Arguments& arguments) {
  const Command& command = arguments.operation();
  const auto count = static_cast<std::size_t>(std::ranges::count_if(
      command.fields, [](const Field& option) { return option.is_positional && !option.repeats; }));
  if (count == 0) {  // a list that is the only positional argument needs no "--"
    trailing.insert(trailing.begin(), words.begin(), words.end());
    words.clear();
  }
  if (const Field* const list = command.find(ops::kRefreshedSources.name);
      list != nullptr && list->is_positional) {
    // With BRAID_GRAPH, only --graph shows that the first word is a source.
    const bool has_graph = !words.empty() && !arguments.has(ops::kGraphOption);
    trailing.insert(trailing.begin(), words.begin() + (has_graph ? 1 : 0), words.end());
    words.resize(has_graph ? 1 : 0);
  }
  if (words.size() > count)
    return fmt::format("too many arguments: {}", printable_location(words.back()));
  if (command.find(ops::kGraphArgument.name) != nullptr) {
    const auto replaces_argument = [&](const Field& option) {
      const Field* const other = option.excludes.empty() ? nullptr : command.find(option.excludes);
      return other != nullptr && other->is_positional && arguments.has(option);
    };
    const bool has_fewer = std::ranges::any_of(command.fields, replaces_argument);
    std::string problem = supply_graph(arguments, surroundings, count - (has_fewer ? 1 : 0), words);
    if (!problem.empty()) return problem;
  }
  std::size_t next = 0;
  for (const Field& option : command.fields) {
    if (!option.is_positional) continue;
    WordList values;
    if (option.repeats) {
      values = trailing;
    } else if (next < words.size()) {
      values.push_back(words[next++]);
    }
    std::string problem = check_positional(option, values);
    if (!problem.empty()) return problem;
    if (!values.empty()) arguments.set(option, std::move(values));
  }
  return {};
}

void set_file_groups(std::vector<ops::FileGroup> groups, Arguments& arguments) {
  if (const auto directory = env::real_env().files.canonical(".")) arguments.directory = *directory;
  const Field* const list = file_list_of(arguments.operation());
  if (list == nullptr) return;
  if (groups.empty())
    groups = {{}, {arguments.texts(*list), {}}};  // an option precedes the command
  WordList files;
  for (ops::FileGroup& group : groups) {
    files.insert(files.end(), group.files.begin(), group.files.end());
    for (ops::FileGroup::Setting& each : std::exchange(group.settings, {})) {
      if (ops::is_switched_off(each.name, each.value)) {
        ops::set_flag(group, arguments.operation(), *arguments.operation().find(each.name), false);
      } else {
        group.settings.push_back(std::move(each));
      }
    }
  }
  if (!files.empty()) arguments.set(*list, std::move(files));
  arguments.file_groups = std::move(groups);
}

std::string check_combination(const Arguments& arguments) {
  const Command& command = arguments.operation();
  std::ptrdiff_t readers = 0;
  for (const Field& option : command.fields) {
    if (option.is_file()) readers += std::ranges::count(arguments.texts(option), "-");
  }
  if (readers > 1) return "standard input (-) can be read only once";
  return command.check == nullptr ? "" : base::plain(command.check(arguments));
}

/// Removes and returns the words after "--" if the command has a positional argument for them.
WordList take_trailing_words(const Commands& commands, WordList& words) {
  const Command* const command = ops::find_operation(commands, words);
  const auto takes_them = [](const Field& option) {
    return option.is_positional && option.repeats;
  };
  const auto dashes = std::ranges::find(words, "--");
  if (command == nullptr || dashes == words.end() ||
      std::ranges::none_of(command->fields, takes_them)) {
    return {};
  }
  WordList trailing(dashes + 1, words.end());
  words.erase(dashes, words.end());
  return trailing;
}

/// `log --graph` draws the history, as in git, where --graph is not followed by a directory.
void rename_bare_graph_option(const Commands& commands, WordList& words) {
  const Command* const command = ops::find_operation(commands, words);
  if (command == nullptr || command->find(ops::kDrawGraph.name) == nullptr) return;
  const auto is_option = [&](const std::string& word) {
    return word.starts_with("--") &&
           (word == ops::kJson.spelled() ||
            command->find_spelled(word.substr(0, word.find('='))) != nullptr);
  };
  for (auto word = words.begin(); word != words.end(); ++word) {
    if (*word == ops::kGraphOption.spelled() && (word + 1 == words.end() || is_option(word[1])))
      *word = ops::kDrawGraph.spelled();
  }
}

void supply_bare_values(const Commands& commands, WordList& words) {
  const Command* const command = ops::find_operation(commands, words);
  for (auto word = words.begin(); command != nullptr && word != words.end(); ++word) {
    const Field* const option = command->find_spelled(*word);
    if (option == nullptr || option->bare_value.empty()) continue;
    if (word + 1 == words.end() || !option->check(word[1]).empty())
      word->append("=").append(option->bare_value);
  }
}

}  // namespace

CommandText describe_program(const Commands& commands) {
  const Command program{.summary = kProgramSummary,
                        .examples = {std::begin(kProgramExamples), std::end(kProgramExamples)},
                        .fields = ops::fields(kVersionFlag)};
  CommandText text = describe_command(commands, program);
  text.name = "braid";
  return text;
}

std::variant<Arguments, Usage> parse_arguments(const Commands& commands, const WordList& words,
                                               const Surroundings& surroundings) {
  CLI::App program(std::string(kProgramSummary), "braid");
  program.set_help_flag("-h,--help", base::plain(kHelpFlag.help));
  program.require_subcommand(0, 1);
  ParsedOption version;
  version.declared = kVersionFlag;
  bind_option(program, version);
  std::map<std::string_view, ParsedCommand> bound;
  // Binding the options of all commands would take a third of a short command's time.
  for (const Command& command : commands) {
    const std::string_view parent = command.parent_name();
    if (!parent.empty() && !bound.contains(parent)) continue;
    BRAID_ASSERT(!bound.contains(command.name));
    CLI::App& above = parent.empty() ? program : *bound[parent].app;
    const std::string word(command.last_word());
    CLI::App* const app = above.add_subcommand(word, base::plain(command.summary));
    if (word == "version" || std::ranges::count(words, word) > 0)  // --version runs it too
      bind_command(*app, command, bound[command.name]);
  }

  WordList leading = words;
  const WordList trailing = take_trailing_words(commands, leading);
  rename_bare_graph_option(commands, leading);
  supply_bare_values(commands, leading);
  std::vector<ops::FileGroup> file_groups;
  if (const Command* const command = ops::find_operation(commands, leading))
    file_groups = take_file_groups(*command, env::real_env().files, leading);
  try {
    WordList reversed(leading.size());
    std::ranges::transform(leading, reversed.rbegin(), escaped);
    program.parse(std::move(reversed));
  } catch (const CLI::CallForHelp&) {
    return Usage{0, help_of(program, commands), {}};
  } catch (const CLI::Error& error) {
    const auto unknown = unknown_word(describe_program(commands), leading);
    return usage_error(program, unknown.value_or(parser_message(program, error)));
  }
  std::string name = reached_command(program);
  if (name.empty() && version.flag) name = "version";
  const auto found = bound.find(name);
  if (found == bound.end())
    return Usage{kUsageExitStatus, help_of(program, commands), "a command is missing"};

  Arguments arguments(without_alias(commands, *found->second.declared));
  WordList positionals = collect_values(found->second, arguments);
  arguments.is_actor_stated = arguments.has(ops::kActor);
  if (!arguments.is_actor_stated) arguments.set(ops::kActor, {surroundings.user});
  std::string problem =
      assign_positionals(std::move(positionals), trailing, surroundings, arguments);
  set_file_groups(std::move(file_groups), arguments);
  if (problem.empty()) problem = check_combination(arguments);
  if (!problem.empty()) return usage_error(program, problem);
  return arguments;
}

}  // namespace braid::cli
