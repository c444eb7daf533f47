// SPDX-License-Identifier: Apache-2.0
// braid version, braid completion, braid manual, braid help
#include <variant>

#include "clients/cli/arguments.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/misspelling.h"
#include "clients/cli/reference.h"

namespace braid::cli::help_group {
namespace {

constexpr std::string_view kShells[] = {"bash", "zsh", "fish"};
constexpr Field kShell{.name = "shell",
                       .help = "One of bash, zsh or fish",
                       .choices = kShells,
                       .is_required = true,
                       .is_positional = true};
constexpr Field kCommand{
    .name = "command", .help = "The command to describe", .is_positional = true};
constexpr Field kSubcommand{.name = "subcommand", .help = "Its subcommand", .is_positional = true};

Status run_version(Context& context) {
  return context.reply({{"version"}, {BRAID_VERSION}}, "braid " BRAID_VERSION "\n");
}

Status run_completion(Context& context) {
  return context.reply_bytes(
      completion_script(describe_program(all_commands()), context.arguments().text(kShell)));
}

Status run_manual(Context& context) {
  return context.reply_bytes(manual_page(describe_program(all_commands()), BRAID_VERSION));
}

std::vector<std::string> topic_words(const Arguments& arguments) {
  std::vector<std::string> words = arguments.texts(kCommand);
  if (arguments.has(kSubcommand)) words.push_back(arguments.text(kSubcommand));
  return words;
}

base::MarkedText check_topic(const Arguments& arguments) {
  return unknown_word(describe_program(all_commands()), topic_words(arguments)).value_or("");
}

Status run_help(Context& context) {
  std::vector<std::string> words = topic_words(context.arguments());
  words.emplace_back("--help");
  const auto parsed = parse_arguments(all_commands(), words, {});
  if (const auto* help = std::get_if<Usage>(&parsed)) BRAID_TRY(context.reply_bytes(help->text));
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "version",
                      .summary = "Print the version",
                      .examples = {"braid version --json"},
                      .run = in_terminal<run_version>});
  commands.push_back({.name = "completion",
                      .summary = "Print a shell completion script",
                      .examples = {"source <(braid completion bash)"},
                      .fields = ops::fields(kShell),
                      .run = in_terminal<run_completion>,
                      .has_json = false});
  commands.push_back({.name = "manual",
                      .summary = "Print the manual page in man format",
                      .examples = {"braid manual | man -l -"},
                      .run = in_terminal<run_manual>,
                      .has_json = false});
  commands.push_back({.name = "help",
                      .summary = "Print the help for a command",
                      .examples = {"braid help load", "braid help branch create"},
                      .fields = ops::fields(kCommand, kSubcommand),
                      .check = check_topic,
                      .run = in_terminal<run_help>,
                      .has_json = false});
}

}  // namespace braid::cli::help_group
