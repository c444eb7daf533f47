// SPDX-License-Identifier: Apache-2.0
// braid shell: runs statements and commands line by line, each as the command line would run it. A
// query reads the newest snapshot and a mutation is a commit of its own. The shell holds no lock
// between them, so other processes can write.
#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/commands.h"
#include "cli/context.h"
#include "cli/groups.h"
#include "cli/json_parameters.h"
#include "cli/line_reader.h"
#include "cli/options.h"
#include "cli/query_input.h"
#include "cli/statement.h"
#include "cli/text.h"
#include "cli/transactions.h"
#include "cli/words.h"
#include "env/allocator_tuning.h"
#include "env/interrupt.h"
#include "schema/catalog.h"

namespace braid::cli::shell_group {
namespace {

constexpr std::string_view kHelp =
    "Statements in .gq:\n"
    "  match { $p: Person } return { $p.name } limit 5\n"
    "  insert Person { slug: \"ann\" }   update …   delete …   query name() { … }\n"
    "A complete statement runs at the end of its line. An incomplete one continues on the next\n"
    "line; an empty line submits it as it is.\n"
    "Statements in Cypher:\n"
    "  MATCH (p:Person) RETURN p.name LIMIT 5;\n"
    "A statement runs at a semicolon or an empty line. One line that ends in RETURN … needs "
    "neither.\n"
    "Ctrl-C cancels a running statement.\n"
    "Commands:\n"
    "  .help [COMMAND]   Show this help, or the help of a braid command\n"
    "  .schema           Show the schema\n"
    "  .log              List the last 10 commits\n"
    "  .branch NAME      Switch to another branch\n"
    "  .format FORMAT    Set the output format: table, kv, csv, csv-excel, jsonl or json\n"
    "  .lang LANGUAGE    Set the language of later statements: gq or cypher\n"
    "  .params JSON      Set the parameters of later statements\n"
    "  .quit             Exit the shell (or press Ctrl-D)\n"
    "  .COMMAND …        Run a braid command on this graph, such as .verify or .branch list\n";

constexpr std::string_view kFencedBranch =
    "a shell started with --fence cannot switch branches; start another shell";

constexpr std::string_view kWords[] = {
    ".branch",  ".format", ".help",   ".lang",       ".log",     ".params", ".quit",  ".schema",
    "and",      "as",      "asc",     "avg",         "contains", "count",   "delete", "desc",
    "distinct", "exists",  "explain", "insert",      "is",       "limit",   "match",  "max",
    "min",      "not",     "null",    "offset",      "optional", "or",      "order",  "profile",
    "query",    "return",  "set",     "starts_with", "sum",      "update",  "where"};

constexpr std::string_view kCypherWords[] = {
    "CALL",    "CONTAINS", "CREATE", "DELETE", "DETACH",   "DISTINCT", "EXISTS",  "EXPLAIN",
    "FOREACH", "LIMIT",    "MATCH",  "MERGE",  "OPTIONAL", "ORDER",    "PROFILE", "REMOVE",
    "RETURN",  "SET",      "SKIP",   "UNION",  "UNWIND",   "WHERE",    "WITH"};

/// Of the running statement. A signal handler takes no context.
Cancellation& interruption() {
  static Cancellation cancellation;
  return cancellation;
}

bool is_blank(std::string_view line) {
  return line.find_first_not_of(" \t") == std::string_view::npos;
}

/// What other shells call theirs, and no statement.
bool is_meant_as_command(std::string_view line) {
  return line == "help" || line == "quit" || line == "exit";
}

std::string_view without_mark(std::string_view text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  return text;
}

/// The declared command with this name, which must exist.
const Command& command_named(std::string_view name) {
  return *std::ranges::find(all_commands(), name, &Command::name);
}

/// The command that `words` name, if it can run inside the shell.
const Command* runnable_command(const std::vector<std::string>& words) {
  const Command* const found = find_command(all_commands(), words);
  return found == nullptr || found->run == nullptr || found->name == "shell" ? nullptr : found;
}

bool reads_standard_input(const Arguments& arguments) {
  return std::ranges::any_of(arguments.command().options, [&arguments](const Option& option) {
    return option.is_input && std::ranges::count(arguments.texts(option), kStandardInput) > 0;
  });
}

class Shell {
 public:
  Shell(Context& context, LineReader& lines)
      : context_(context),
        console_(context.console()),
        lines_(lines),
        is_person_(console_.can_ask()),
        branch_(context.arguments().text(kBranch)),
        format_(format_of(context.arguments())) {}

  Result<int> run() {
    BRAID_TRY(read_schema());
    if (is_person_) console_.message("Enter a statement, or .help for help.\n");
    // A person counts the lines of a statement, a file all of its own.
    std::uint32_t line_number = 0;
    Statement statement(1);
    for (;;) {
      BRAID_ASSIGN(const auto read, lines_.next(statement.is_empty() ? "braid> " : "  ...> "));
      if (!read) break;
      std::string_view line = *read;
      if (++line_number == 1) line = without_mark(line);
      if (statement.ends_before(line)) {
        if (const int status = execute(statement); ends(status)) return status;
        statement = Statement(1);
      }
      if (statement.is_empty()) {
        if (line == ".quit") return 0;
        if (line.starts_with('.') || is_meant_as_command(line)) {
          if (const int status = command(line); ends(status)) return status;
          continue;
        }
        // A semicolon may follow a statement that has already run.
        if (line == ";" && language_ == Language::kCypher) continue;
        statement = Statement(is_person_ ? 1 : line_number, language_);
      }
      statement.add(line);
      if (statement.is_empty()) continue;
      const bool is_ready = statement.is_terminated() ||
                            (lines_.is_pause() && (is_blank(line) || statement.is_complete()));
      if (!is_ready) continue;
      if (const int status = execute(statement); ends(status)) return status;
      statement = Statement(1);
    }
    const int status = statement.is_empty() ? 0 : execute(statement);
    return is_person_ ? 0 : status;
  }

 private:
  bool ends(int status) const { return status != 0 && !is_person_; }

  /// Chooses the language and the words to complete. Fails if the graph cannot be read.
  Status read_schema() {
    std::vector<std::string> words(std::begin(kWords), std::end(kWords));
    words.insert(words.end(), std::begin(kCypherWords), std::end(kCypherWords));
    for (const Command& command : all_commands()) {
      if (command.parent_name().empty()) words.push_back(fmt::format(".{}", command.name));
    }
    BRAID_ASSIGN(const Graph graph, context_.open_for_reading());
    BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch_));
    language_ = stated_language(context_.arguments()).value_or(default_language(snapshot));
    BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(snapshot.schema()));
    const auto add = [&words](const schema::RecordType& type) {
      if (type.is_schemaless) return;
      words.push_back(type.name);
      for (const schema::Property& property : type.properties) words.push_back(property.name);
    };
    for (const schema::NodeType& type : catalog.schema().node_types()) add(type);
    for (const schema::EdgeType& type : catalog.schema().edge_types()) add(type);
    std::sort(words.begin(), words.end());
    words.erase(std::unique(words.begin(), words.end()), words.end());
    lines_.complete_to(std::move(words));
    return Unit{};
  }

  bool is_json() const { return format_ == Format::json || format_ == Format::jsonl; }

  int refuse(std::string_view message) {
    console_.message(fmt::format("{}\n", message));
    return kUsageExitStatus;
  }

  /// Runs a command. The shell's settings supply the options that `arguments` leaves out.
  int run_with_settings(Arguments arguments) {
    const Arguments& own = context_.arguments();
    const Command& target = arguments.command();
    const auto supply = [&](const Option& option, std::vector<std::string> values) {
      if (target.find(option.name) != nullptr && !arguments.has(option)) {
        arguments.set(option, std::move(values));
      }
    };
    supply(kGraphArgument, {graph_of(own)});
    // A domain operation without a mutation has no branch.
    if (target.find(kQueryText.name) == nullptr || has_mutation(arguments))
      supply(kBranch, {branch_});
    for (const Option& option : {kActor, kWait, kAcceptClock}) {
      if (own.has(option)) supply(option, own.texts(option));
    }
    if (own.has(kFence) && arguments.has(kBranch) && target.find(kFence.name) != nullptr) {
      if (arguments.text(kBranch) != branch_) return refuse(kFencedBranch);
      supply(kFence, own.texts(kFence));
    }
    if (!parameters_.empty() && !arguments.has(kParametersFile)) supply(kParameters, {parameters_});
    if (language_ == Language::kCypher && arguments.has(kQueryText)) supply(kLanguage, {"cypher"});
    const Option* const format = target.find(kFormat.name);
    if (format != nullptr && format->is_row_format) {
      supply(kFormat, {std::string(kFormatNames[static_cast<std::size_t>(format_)])});
    } else if (is_json() && target.has_json) {
      arguments.set(kJson);
    }
    std::optional<env::InterruptGuard> guard;
    if (is_person_ && (target.name == "query" || target.name == "mutate")) {
      arguments.cancellation = interruption() = Cancellation();
      guard.emplace([](int /*signal*/) { interruption().cancel(); });
    }
    return cli::run(arguments, console_);
  }

  int execute(const Statement& statement) {
    const std::string text = statement.query();
    Arguments arguments(command_named(statement.writes() ? "mutate" : "query"));
    arguments.set(kQueryText, {text});
    arguments.set(kLanguage, {statement.is_cypher() ? "cypher" : "gq"});
    arguments.statement = statement.source(is_person_ ? "statement" : "standard input");
    // The shell's --yes covers statements only, not commands such as .cleanup.
    if (context_.arguments().has(kYes)) arguments.set(kYes);
    return run_with_settings(std::move(arguments));
  }

  /// Runs the words of a command line that has no GRAPH. They must name `target`.
  int run_words(const Command& target, std::vector<std::string> words) {
    const Arguments& own = context_.arguments();
    if (target.find(kGraphOption.name) != nullptr) {
      const auto name_end = words.begin() + std::ranges::count(target.name, ' ') + 1;
      words.insert(name_end, {std::string(kGraphOption.name), graph_of(own)});
    }
    const auto parsed = parse_arguments(all_commands(), words, {std::nullopt, own.text(kActor)});
    if (const auto* usage = std::get_if<Usage>(&parsed)) return report(*usage, is_json(), console_);
    const auto& arguments = std::get<Arguments>(parsed);
    if (reads_standard_input(arguments)) {
      return refuse("a command in the shell cannot read standard input (-); specify a file");
    }
    return run_with_settings(arguments);
  }

  int command(std::string_view line) {
    const std::size_t space = std::min(line.find(' '), line.size());
    const std::string_view name = line.substr(0, space);
    const std::string rest(line.substr(std::min(space + 1, line.size())));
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
    const auto words = split_words(line.substr(1));
    const Command* const target =
        words && line.starts_with('.') ? runnable_command(*words) : nullptr;
    // A branch may have the name of a subcommand, such as "list". The branch takes precedence.
    if (name == ".branch" && !rest.empty() && (target == nullptr || find_branch(rest))) {
      return set_branch(rest);
    }
    if (target != nullptr) return run_words(*target, *words);
    if (name == ".schema") return run_with_settings(Arguments(command_named("schema show")));
    if (!words) return refuse(fmt::format("unterminated quote: {}", printable(line)));
    return refuse(
        fmt::format("not a command: {}; enter .help for a list or .quit to exit", printable(line)));
  }

  Status find_branch(const std::string& name) const {
    const Arguments current = settings();
    BRAID_ASSIGN(const Graph graph, Context(current, console_).open_for_reading());
    BRAID_TRY(graph.read(name));
    return Unit{};
  }

  int set_branch(const std::string& name) {
    // A write would fence the other branch permanently.
    if (context_.arguments().has(kFence) && name != branch_) return refuse(kFencedBranch);
    if (const Status found = find_branch(name); !found) {
      return report(found.error(), std::nullopt, is_json(), console_);
    }
    branch_ = name;
    return 0;
  }

  /// The shell's own arguments with the current output format, so that notes follow .format.
  Arguments settings() const {
    Arguments current(context_.arguments().command());
    current.set(kGraphArgument, {graph_of(context_.arguments())});
    if (is_json()) current.set(kJson);
    return current;
  }

  int set_parameters(const std::string& json) {
    const auto parsed = parse_parameters(json);
    if (!parsed) return report(parsed.error(), Source{".params", json}, is_json(), console_);
    parameters_ = json;
    return 0;
  }

  int set_language(const std::string& name) {
    const auto language = language_named(name);
    if (!language) return refuse("the language must be gq or cypher");
    language_ = *language;
    return 0;
  }

  int set_format(const std::string& name) {
    const auto format = format_named(name);
    if (!format) {
      return refuse(fmt::format("the format must be one of {}", fmt::join(kFormatNames, ", ")));
    }
    format_ = *format;
    return 0;
  }

  Context& context_;
  Console& console_;
  LineReader& lines_;
  const bool is_person_;
  std::string branch_;
  Format format_;
  Language language_ = Language::kGq;
  /// The JSON text of the last .params command.
  std::string parameters_;
};

/// At a terminal the exit status is 0. Otherwise the first failure ends the shell with its status.
Result<int> run_shell(Context& context) {
  env::tune_allocator_for_long_run();  // it may stay open for days
  const std::unique_ptr<LineReader> lines = make_line_reader(context.console());
  return Shell(context, *lines).run();
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "shell",
       .summary = "Query and modify a graph interactively",
       .examples = {"braid shell shop.braid"},
       .options = options(
           kGraph, kBranch, kFence,
           kLanguage.with_help("gq or cypher (default: cypher for a schemaless graph)"),
           kYes.with_help("Allow updates and deletes of all rows of a type"), kActor, kLockOptions),
       .run = run_shell});
}

}  // namespace braid::cli::shell_group
