// SPDX-License-Identifier: Apache-2.0
#include "cli/shell.h"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/commands.h"
#include "cli/json_parameters.h"
#include "cli/statement.h"
#include "cli/text.h"
#include "env/freed_memory.h"
#include "env/huge_pages.h"
#include "lang/gq/syntax_parser.h"
#include "schema/catalog.h"

namespace braid::cli {
namespace {

constexpr std::string_view kHelp =
    "Statements. One that is whole runs at the end of its line; another goes on, until an empty\n"
    "line ends it as it is:\n"
    "  match { $p: Person } return { $p.name } limit 5\n"
    "  insert Person { slug: \"ann\" }   update …   delete …   a whole query name() { … }\n"
    "Commands:\n"
    "  .help             this page\n"
    "  .schema           the schema of the graph\n"
    "  .log              the last commits\n"
    "  .branch NAME      go on with another branch\n"
    "  .format FORMAT    table, kv, csv, jsonl or json\n"
    "  .params JSON      parameters of the statements that follow\n"
    "  .quit             as Ctrl-D\n";

constexpr std::string_view kWords[] = {
    ".branch", ".format", ".help",       ".log",     ".params", ".quit",  ".schema", "and",
    "as",      "asc",     "avg",         "contains", "count",   "delete", "desc",    "distinct",
    "exists",  "explain", "insert",      "is",       "limit",   "match",  "max",     "min",
    "not",     "null",    "offset",      "optional", "or",      "order",  "profile", "query",
    "return",  "set",     "starts_with", "sum",      "update",  "where"};

bool changes(const std::string& text) {
  const auto parsed = gq::syntax::parse(text);
  if (!parsed || parsed->queries.empty()) return false;
  return !std::holds_alternative<gq::syntax::Read>(parsed->queries.front().body);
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

class Shell {
 public:
  Shell(const Invocation& asked, Console& console, LineReader& lines)
      : asked_(asked), console_(console), lines_(lines), is_person_(console.can_ask()) {}

  Result<int> run() {
    BRAID_TRY(offer_words());
    if (is_person_) console_.message("Type a statement, or .help.\n");
    // A person counts the lines of a statement, a file all of its own.
    std::uint32_t line_number = 0;
    Statement statement(1);
    for (;;) {
      BRAID_ASSIGN(const auto read, lines_.next(statement.is_empty() ? "braid> " : "  ...> "));
      if (!read) break;
      std::string_view line = *read;
      if (++line_number == 1) line = without_mark(line);
      if (line.ends_with('\r')) line.remove_suffix(1);
      if (ends_before(line, statement)) {
        if (const int status = execute(statement); ends(status)) return status;
        statement = Statement(1);
      }
      if (statement.is_empty()) {
        if (line == ".quit") return 0;
        if (line.starts_with('.') || is_meant_as_command(line)) {
          if (const int status = command(line); ends(status)) return status;
          continue;
        }
        statement = Statement(is_person_ ? 1 : line_number);
      }
      statement.add(line);
      if (statement.is_empty() || !lines_.is_pause()) continue;
      if (!is_blank(line) && !statement.is_complete()) continue;
      execute(statement);
      statement = Statement(1);
    }
    const int status = statement.is_empty() ? 0 : execute(statement);
    return is_person_ ? 0 : status;
  }

 private:
  bool ends(int status) const { return status != 0 && !is_person_; }

  /// Of a file, a pipe, or what is pasted, where a statement ends shows only behind it: were it run
  /// as soon as it is whole, `delete … where a = 1` would be done before the next line says
  /// `and b = 2`.
  bool ends_before(std::string_view line, const Statement& statement) const {
    if (statement.is_empty()) return false;
    Statement next(1);
    next.add(line);
    const bool may_end = is_blank(line) || line.starts_with('.') || next.begins_anew();
    return may_end && statement.is_complete();
  }

  /// Names of the schema beside the words of the language. Fails if the graph cannot be read.
  Status offer_words() {
    std::vector<std::string> words(std::begin(kWords), std::end(kWords));
    BRAID_ASSIGN(const Graph graph, open_to_read(asked_, console_));
    BRAID_ASSIGN(const Snapshot snapshot, graph.read(asked_.at.branch));
    BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(snapshot.schema()));
    const auto add = [&words](const schema::RecordType& type) {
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

  int execute(const Statement& statement) {
    Invocation invocation = asked_;
    invocation.query_text = statement.query();
    invocation.query_source = statement.source(is_person_ ? "statement" : "standard input");
    invocation.action = changes(*invocation.query_text) ? Action::mutate : Action::query;
    return cli::run(invocation, console_);
  }

  int command(std::string_view line) {
    const std::size_t space = std::min(line.find(' '), line.size());
    const std::string_view name = line.substr(0, space);
    const std::string word(line.substr(std::min(space + 1, line.size())));
    if (name == ".help") {
      console_.message(kHelp);
      return 0;
    }
    Invocation invocation = asked_;
    if (name == ".schema") {
      invocation.action = Action::schema_show;
      return cli::run(invocation, console_);
    }
    if (name == ".log") {
      invocation.action = Action::log;
      invocation.limit = 10;
      return cli::run(invocation, console_);
    }
    if (name == ".branch" && !word.empty()) return set_branch(word);
    if (name == ".params") return set_parameters(word);
    if (name == ".format") return set_format(word);
    console_.message(fmt::format("not a command: {}; .help lists them, .quit ends the shell\n",
                                 printable(line)));
    return kUsageExitStatus;
  }

  int set_branch(const std::string& name) {
    if (asked_.fence && name != asked_.at.branch) {  // it would fence that one, for good
      console_.message("a shell with --fence stays on its branch: start another one\n");
      return kUsageExitStatus;
    }
    const auto look = [&]() -> Status {
      BRAID_ASSIGN(const Graph graph, open_to_read(asked_, console_));
      BRAID_TRY(graph.read(name));
      return Unit{};
    };
    if (const Status found = look(); !found) {
      return report(found.error(), std::nullopt, asked_.json, console_);
    }
    asked_.at.branch = name;
    return 0;
  }

  int set_parameters(const std::string& json) {
    const auto parsed = parse_parameters(json);
    if (!parsed) {
      return report(parsed.error(), Source{".params", json}, asked_.json, console_);
    }
    asked_.parameters = json.empty() ? std::nullopt : std::optional(json);
    return 0;
  }

  int set_format(const std::string& name) {
    const auto format = format_named(name);
    if (!format) {
      console_.message(fmt::format("a format is one of {}\n", fmt::join(kFormatNames, ", ")));
      return kUsageExitStatus;
    }
    asked_.format = *format;
    asked_.json = format == Format::json || format == Format::jsonl;
    return 0;
  }

  Invocation asked_;
  Console& console_;
  LineReader& lines_;
  const bool is_person_;
};

}  // namespace

Result<int> run_shell(const Invocation& asked, Console& console, LineReader& lines) {
  return Shell(asked, console, lines).run();
}

Result<int> run_shell(const Invocation& asked, Console& console) {
  env::stop_using_huge_pages();  // it may stay open for days
  env::return_freed_memory_soon();
  const std::unique_ptr<LineReader> lines = make_line_reader(console);
  return run_shell(asked, console, *lines);
}

}  // namespace braid::cli
