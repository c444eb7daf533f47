// SPDX-License-Identifier: Apache-2.0
// braid shell: runs statements and commands line by line, each as the command line would run it. A
// query reads the newest snapshot and a mutation is a commit of its own. The shell holds no lock
// while it waits for input, so other processes can write.
#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/utf8.h"
#include "clients/cli/commands.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/line_reader.h"
#include "clients/cli/shell/names.h"
#include "clients/cli/shell/runner.h"
#include "clients/cli/shell/statement.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/query_input.h"
#include "engine/operations/text/text.h"
#include "engine/operations/transactions.h"
#include "engine/operations/vectors.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::cli::shell_group {
namespace {

constexpr std::string_view kHelp =
    "Statements in .gq:\n"
    "  match { $p: Person } return { $p.name } limit 5\n"
    "  insert Person { slug: \"ann\" }   update …   delete …   query name() { … }\n"
    "A statement runs at a semicolon, or at the end of a line if it is complete.\n"
    "Statements in Cypher:\n"
    "  MATCH (p:Person) RETURN p.name LIMIT 5;\n"
    "A statement runs at a semicolon or an empty line. One line that ends in RETURN … needs "
    "neither.\n"
    "Ctrl-C cancels the current statement. Tab completes names.\n"
    "Commands:\n"
    "  .help [COMMAND]   \\?       Show this help, or the help of a braid command\n"
    "  .describe [TYPE]  \\d       List the types, or the properties of one\n"
    "  .schema           \\d+      Show the schema\n"
    "  .log                       List the last 10 commits\n"
    "  .branch NAME      \\c       Switch to another branch\n"
    "  .format FORMAT             Print table, kv, csv, csv-excel, jsonl or json\n"
    "  .expanded         \\x       Switch between the formats table and kv\n"
    "  .lang LANGUAGE             Set the language: gq, cypher, sql, graphql or sparql\n"
    "  .set [NAME JSON]  \\set     Set one parameter, or list them\n"
    "  .unset NAME       \\unset   Remove a parameter\n"
    "  .params JSON               Replace all parameters\n"
    "  .timer [on|off]   \\timing  Show how long each statement takes\n"
    "  .pager [on|off]            Show long output through $PAGER\n"
    "  .vectors [on|off]          Show every number of a vector, not only its size\n"
    "  .quit             \\q       Exit the shell (or press Ctrl-D)\n"
    "  .COMMAND …                 Run a braid command on this graph, such as .verify\n";

constexpr std::string_view kFencedBranch =
    "a shell started with --fence cannot switch branches; start another shell";

constexpr std::string_view kOwnCommands[] = {".describe", ".expanded", ".format", ".lang",
                                             ".pager",    ".params",   ".quit",   ".set",
                                             ".timer",    ".unset",    ".vectors"};

constexpr std::pair<std::string_view, std::string_view> kAliases[] = {
    {"\\?", ".help"},        {"\\h", ".help"},           {"\\c", ".branch"},
    {"\\d", ".describe"},    {"\\dt", ".describe"},      {"\\d+", ".schema"},
    {"\\l", ".branch list"}, {"\\pset pager", ".pager"}, {"\\q", ".quit"},
    {"\\quit", ".quit"},     {"\\set", ".set"},          {"\\timing", ".timer"},
    {"\\unset", ".unset"},   {"\\x", ".expanded"},       {".exit", ".quit"}};

/// Replaces an alias, and removes a final semicolon unless it may be part of an argument.
std::string standard_command(std::string_view line) {
  const std::string_view bare = line.substr(0, line.find_last_not_of("; \t") + 1);
  const std::string_view name = bare.substr(0, bare.find(' '));
  for (const auto& [alias, meaning] : kAliases) {
    if (bare.starts_with(alias) && (bare == alias || bare[alias.size()] == ' '))
      return std::string(meaning).append(bare.substr(alias.size()));
  }
  return std::string(name == bare || std::ranges::count(kOwnCommands, name) > 0 ? bare : line);
}

std::vector<std::string> complete_command(std::string_view word) {
  std::vector<std::string> names(std::begin(kOwnCommands), std::end(kOwnCommands));
  for (const auto& alias : kAliases) names.emplace_back(alias.first);
  for (const Command& command : all_commands()) {
    if (command.parent_name().empty()) names.push_back(fmt::format(".{}", command.name));
  }
  std::erase_if(names, [word](const std::string& name) { return !name.starts_with(word); });
  return names;
}

/// The first word, and what follows the space after it.
std::pair<std::string, std::string> split_first_word(std::string_view text) {
  const std::size_t space = std::min(text.find(' '), text.size());
  return {std::string(text.substr(0, space)),
          std::string(text.substr(std::min(space + 1, text.size())))};
}

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t") == std::string_view::npos;
}

/// What other shells call theirs, and no statement.
bool is_meant_as_command(std::string_view line) {
  return line == "help" || line == "quit" || line == "exit";
}

std::string_view without_mark(std::string_view text) {
  text = base::without_mark(text);
  return text;
}

/// The declared command with this name, which must exist.
const Command& command_named(std::string_view name) {
  return *std::ranges::find(all_commands(), name, &Command::name);
}

/// The command that `words` name, if it can run inside the shell.
const Command* runnable_command(const std::vector<std::string>& words) {
  const Command* const found = ops::find_operation(all_commands(), words);
  return found == nullptr || found->run == nullptr || found->name == "shell" ? nullptr : found;
}

bool reads_standard_input(const Arguments& arguments) {
  return std::ranges::any_of(arguments.operation().fields, [&arguments](const Field& option) {
    return option.is_file() && std::ranges::count(arguments.texts(option), ops::kStandardInput) > 0;
  });
}

class Shell {
 public:
  explicit Shell(Context& context)
      : context_(context),
        console_(context.console()),
        runner_(context),
        lines_(make_line_reader(console_, {[this](std::string_view word) { return complete(word); },
                                           [this] { return runner_.unlock(); }})),
        is_person_(console_.can_ask()),
        branch_(context.arguments().text(ops::kBranch)),
        format_(ops::format_of(context.arguments())) {}

  Result<int> run() {
    BRAID_TRY(choose_language());
    if (is_person_) console_.message("Enter a statement, or .help for help.\n");
    while (!exit_status_) {
      ShellRunner::take_interrupt();
      BRAID_ASSIGN(const auto line, lines_->next(statement_.is_empty() ? "braid> " : "  ...> "));
      if (ShellRunner::take_interrupt() && !line) {
        statement_ = Statement(1);
        console_.message("\n");
      } else if (line) {
        take_line(++line_number_ == 1 ? without_mark(*line) : std::string_view(*line));
      } else {
        execute();
        break;
      }
    }
    BRAID_TRY(runner_.unlock());
    return exit_status_.value_or(0);
  }

 private:
  /// Returns whether the status is success. A failure ends a script.
  bool check(int status) {
    if (status != 0 && !is_person_) exit_status_ = status;
    return status == 0;
  }

  void take_line(std::string_view line) {
    if (is_person_ && line == "\\q") statement_ = Statement(1);
    if (statement_.ends_before(line)) execute();
    if (exit_status_) return;
    if (statement_.is_empty() &&
        (line.starts_with('.') || line.starts_with('\\') || is_meant_as_command(line))) {
      const bool adds_dot = is_person_ && is_meant_as_command(line);
      check(command(standard_command(fmt::format("{}{}", adds_dot ? "." : "", line))));
      return;
    }
    // A semicolon may follow a statement that has already run.
    if (statement_.is_empty() && line == ";") return;
    if (!add_statements(line) || statement_.is_empty()) return;
    if (lines_->is_pause() && (is_blank(line) || statement_.is_complete())) execute();
  }

  /// Runs the statements that end in this line. Returns false if one of them fails.
  bool add_statements(std::string_view line) {
    constexpr std::size_t kIndentMax = 4096;
    std::string rest(line);
    for (;;) {
      // A person counts the lines of a statement, a file all of its own.
      if (statement_.is_empty())
        statement_ = Statement(is_person_ ? 1 : line_number_, stated_, usual_);
      const std::size_t used = statement_.add(rest);
      if (statement_.is_terminated() && !execute()) return false;
      if (used == rest.size()) return true;
      // Spaces replace the finished statement, so that errors name the right column.
      const std::size_t width = ops::display_width(std::string_view(rest).substr(0, used));
      rest.replace(0, used, std::min(width, kIndentMax), ' ');
    }
  }

  Status choose_language() {
    BRAID_ASSIGN(const BranchReader reader, runner_.read(branch_, is_json()));
    stated_ = ops::stated_language(context_.arguments());
    usual_ = ops::default_language(reader.schema);
    return Unit{};
  }

  Result<GraphNames> read_names() {
    BRAID_ASSIGN(const BranchReader reader, runner_.read(branch_, is_json()));
    return completion_names(reader);
  }

  std::vector<std::string> complete(std::string_view word) {
    if (word.starts_with('.') || word.starts_with('\\')) return complete_command(word);
    const Result<GraphNames> names = read_names();
    if (!runner_.unlock() || !names) return {};  // the next statement reports the error
    return complete_word(word, *names,
                         statement_.is_empty() ? stated_.value_or(usual_) : statement_.language());
  }

  int fail(const Error& error) { return report(error, std::nullopt, is_json(), console_); }

  int print(const Result<QueryResult>& rows) {
    if (!rows) return fail(rows.error());
    Status printed =
        ops::write_rows([&](std::string_view bytes) { return console_.write(bytes); }, *rows,
                        {.format = format_, .is_terminal = console_.prints_to_terminal()});
    if (printed) printed = console_.flush();
    return printed ? 0 : fail(printed.error());
  }

  bool is_json() const { return format_ == ops::Format::json || format_ == ops::Format::jsonl; }

  int refuse(std::string_view message) {
    console_.message(fmt::format("{}\n", message));
    return kUsageExitStatus;
  }

  /// Runs a command. The shell's settings supply the options that `arguments` leaves out.
  int run_with_settings(Arguments arguments) {
    const Arguments& own = context_.arguments();
    const Command& target = arguments.operation();
    const auto supply = [&](const Field& option, std::vector<std::string> values) {
      if (target.find(option.name) != nullptr && !arguments.has(option)) {
        arguments.set(option, std::move(values));
      }
    };
    arguments.is_actor_stated = arguments.is_actor_stated || own.is_actor_stated;
    supply(ops::kGraphArgument, {ops::graph_of(own)});
    // A domain operation without a mutation has no branch.
    const bool has_branch =
        target.find(ops::kQueryText.name) == nullptr || ops::has_mutation(arguments);
    // In these commands, --branch selects a stream or a fence.
    if (has_branch && target.name != "outbox claim" && target.name != "outbox rewind" &&
        target.name != "fence clear")
      supply(ops::kBranch, {branch_});
    for (const Field& option : {ops::kActor, ops::kWait, ops::kAcceptClock}) {
      if (own.has(option)) supply(option, own.texts(option));
    }
    if (own.has(ops::kFence) && arguments.has(ops::kBranch) &&
        target.find(ops::kFence.name) != nullptr) {
      if (arguments.text(ops::kBranch) != branch_) return refuse(kFencedBranch);
      supply(ops::kFence, own.texts(ops::kFence));
    }
    if (!arguments.statement) arguments.parameters = parameters_;
    if (stated_.value_or(Language::kGq) != Language::kGq && arguments.has(ops::kQueryText))
      supply(ops::kLanguage, {std::string(engine::language_name(*stated_))});
    if (shows_vectors_) supply(ops::kVectors, {"true"});
    const Field* const format = target.find(ops::kFormat.name);
    if (format != nullptr && format->is_row_format) {
      supply(ops::kFormat, {std::string(ops::kFormatNames[static_cast<std::size_t>(format_)])});
    } else if (is_json() && target.has_json) {
      arguments.set(ops::kJson);
    }
    const int status = runner_.run(std::move(arguments), is_person_ && uses_pager_);
    if (shows_time_) {
      const double elapsed_ms = static_cast<double>(runner_.elapsed_ns()) / 1e6;
      console_.message(fmt::format("Time: {:.3f} ms\n", elapsed_ms));
    }
    return status;
  }

  /// Runs the pending statement, if there is one. Returns false if it fails.
  bool execute() {
    const Statement statement = std::exchange(statement_, Statement(1));
    if (statement.is_empty()) return true;
    Arguments arguments(command_named(statement.writes() ? "mutate" : "query"));
    arguments.parameters = statement.parameters(parameters_);
    arguments.set(ops::kQueryText, {statement.text()});
    arguments.set(ops::kLanguage, {std::string(engine::language_name(statement.language()))});
    arguments.statement = statement.source(is_person_ ? "statement" : "standard input");
    // The shell's --yes covers statements only, not commands such as .cleanup.
    if (context_.arguments().has(ops::kYes)) arguments.set(ops::kYes);
    return check(run_with_settings(std::move(arguments)));
  }

  /// Runs the words of a command line that has no GRAPH. They must name `target`.
  int run_words(const Command& target, std::vector<std::string> words) {
    const Arguments& own = context_.arguments();
    if (target.find(ops::kGraphOption.name) != nullptr) {
      const auto name_end = words.begin() + std::ranges::count(target.name, ' ') + 1;
      words.insert(name_end, {ops::kGraphOption.spelled(), ops::graph_of(own)});
    }
    const auto parsed =
        parse_arguments(all_commands(), words, {std::nullopt, own.text(ops::kActor)});
    if (const auto* usage = std::get_if<Usage>(&parsed)) return report(*usage, is_json(), console_);
    const auto& arguments = std::get<Arguments>(parsed);
    if (reads_standard_input(arguments)) {
      return refuse("a command in the shell cannot read standard input (-); specify a file");
    }
    return run_with_settings(arguments);
  }

  int command(std::string_view line) {
    const auto [name, rest] = split_first_word(line);
    if (line == ".quit") return exit_status_.emplace(0);
    if (name == ".describe") return print(describe(rest));
    if (name == ".timer") return set_switch("The timer", shows_time_, rest);
    if (name == ".pager") return set_switch("The pager", uses_pager_, rest);
    if (name == ".vectors") return set_switch("Display of whole vectors", shows_vectors_, rest);
    if (name == ".expanded") return set_expanded(rest);
    if (name == ".set") return rest.empty() ? list_parameters() : set_parameter(rest);
    if (name == ".unset")
      return parameters_.erase(rest) > 0 ? 0 : refuse("no such parameter; enter .set to list them");
    if (name == ".params") return set_parameters(rest);
    if (name == ".lang") return set_language(rest);
    if (name == ".format") return set_format(rest);
    if (name == ".help" && is_blank(rest)) {
      console_.message(kHelp);
      return 0;
    }
    if (name == ".log" && rest.find('-') == std::string::npos) {
      return run_words(command_named("log"), {"log", "--limit", "10"});
    }
    const auto words = ops::split_words(line.substr(1));
    const Command* const target =
        words && line.starts_with('.') ? runnable_command(*words) : nullptr;
    // A branch may have the name of a subcommand, such as "list". The branch takes precedence.
    if (name == ".branch" && !rest.empty() && (target == nullptr || find_branch(rest))) {
      return set_branch(rest);
    }
    if (target != nullptr) return run_words(*target, *words);
    if (name == ".schema") return run_with_settings(Arguments(command_named("schema show")));
    if (!words) return refuse(fmt::format("unterminated quote: {}", ops::printable(line)));
    return refuse(fmt::format("not a command: {}; enter .help for a list or .quit to exit",
                              ops::printable(line)));
  }

  Result<QueryResult> describe(const std::string& type) {
    BRAID_ASSIGN(const BranchReader reader, runner_.read(branch_, is_json()));
    return describe_types(reader, type);
  }

  Status find_branch(const std::string& name) {
    BRAID_TRY(runner_.read(name, is_json()));
    return Unit{};
  }

  int set_branch(const std::string& name) {
    // A write would fence the other branch.
    if (context_.arguments().has(ops::kFence) && name != branch_) return refuse(kFencedBranch);
    if (const Status found = find_branch(name); !found) {
      return report(found.error(), std::nullopt, is_json(), console_);
    }
    branch_ = name;
    return 0;
  }

  /// Without a value, the setting is toggled.
  int set_switch(std::string_view title, bool& setting, std::string_view value) {
    if (!value.empty() && value != "on" && value != "off") return refuse("specify on or off");
    setting = value.empty() ? !setting : value == "on";
    if (is_person_) console_.message(fmt::format("{} is {}.\n", title, setting ? "on" : "off"));
    return 0;
  }

  int set_expanded(std::string_view value) {
    bool is_expanded = format_ == ops::Format::kv;
    const int status = set_switch("Expanded display", is_expanded, value);
    if (status == 0) format_ = is_expanded ? ops::Format::kv : ops::Format::table;
    return status;
  }

  int list_parameters() {
    QueryResult list{{"name", "value"}, {}};
    for (const auto& [name, value] : parameters_) list.rows.push_back({name, value});
    return print(list);
  }

  int set_parameter(std::string_view text) {
    if (text.starts_with('$')) text.remove_prefix(1);
    const auto [name, json] = split_first_word(text);
    const auto parsed = json::parse_parameters(fmt::format("{{\"value\":{}}}", json));
    if (name.empty() || !parsed || parsed->size() != 1)
      return refuse("specify a name and a JSON value, for example .set city \"Paris\"");
    parameters_[name] = parsed->begin()->second;
    return 0;
  }

  int set_parameters(const std::string& json) {
    const auto parsed = json::parse_parameters(json);
    if (!parsed) return report(parsed.error(), ops::Source{".params", json}, is_json(), console_);
    parameters_ = *parsed;
    return 0;
  }

  int set_language(const std::string& name) {
    const auto language = engine::language_named(name);
    if (!language) return refuse("the language must be gq, cypher, sql, graphql or sparql");
    stated_ = language;
    return 0;
  }

  int set_format(const std::string& name) {
    const auto format = ops::format_named(name);
    if (!format) {
      return refuse(
          fmt::format("the format must be one of {}", fmt::join(ops::kFormatNames, ", ")));
    }
    format_ = *format;
    return 0;
  }

  Context& context_;
  Console& console_;
  ShellRunner runner_;
  const std::unique_ptr<LineReader> lines_;
  const bool is_person_;
  std::string branch_;
  ops::Format format_;
  std::optional<Language> stated_;
  Language usual_ = Language::kGq;
  Parameters parameters_;
  bool shows_time_ = false;
  bool uses_pager_ = true;
  bool shows_vectors_ = false;
  Statement statement_{1};
  std::uint32_t line_number_ = 0;
  std::optional<int> exit_status_;
};

/// At a terminal the exit status is 0. Otherwise the first failure ends the shell with its status.
Status run_shell(Context& context) {
  BRAID_ASSIGN(const int status, Shell(context).run());
  context.set_exit_status(status);
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "shell",
       .summary = "Query and modify a graph interactively",
       .examples = {"braid shell shop.braid"},
       .fields = ops::fields(ops::kGraph, ops::kBranch, ops::kFence,
                             ops::kLanguage.with_help(
                                 "gq, cypher, sql, graphql or sparql (default: by kind of graph)"),
                             ops::kYes.with_help("Allow updates and deletes of all rows of a type"),
                             ops::kActor, ops::kLockFields),
       .run = in_terminal<run_shell>});
}

}  // namespace braid::cli::shell_group
