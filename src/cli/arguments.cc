// SPDX-License-Identifier: Apache-2.0
#include "cli/arguments.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/app_text.h"
#include "cli/misspelling.h"
#include "cli/text.h"
#include "cli/validators.h"
#include "cli/words.h"

namespace braid::cli {
namespace {

/// What CLI11 writes into while it reads.
struct Raw {
  Invocation invocation;
  std::string graph_option;
  std::string first;
  std::string second;
  std::string format = "table";
  std::string export_format = "jsonl";
  std::string mode = "append";
  std::string if_commit;
  std::string if_version;
  std::string fence;
  std::string at;
  std::string query_text;
  std::string parameters;
  std::string wait = "10";
  std::string limit = "0";
  std::string up_to;
  std::string since;
  std::string keep;
  std::string older_than;
  std::string memory = "1G";
  std::string limit_rows;
  std::string timeout;
  std::string query_memory;
  /// completion: of which shell; manual.
  std::string shell;
  bool wants_manual = false;
  bool version = false;
  Choices choices;

  CLI::Option* choose(CLI::Option* option, const std::vector<std::string>& values) {
    choices[option] = values;
    return option->check(CLI::IsMember(values));
  }
};

std::string example(std::string_view lines) { return fmt::format("Example:\n  {}", lines); }

void add_graph(CLI::App& app, Raw& raw) {
  app.add_option("GRAPH", raw.first, "The graph's directory; left out with --graph or BRAID_GRAPH")
      ->type_name("")
      ->check(not_empty());
  app.add_option("--graph", raw.graph_option, "The graph's directory")
      ->type_name("GRAPH")
      ->check(not_empty());
}

void add_json(CLI::App& app, Raw& raw) {
  app.add_flag("--json", raw.invocation.json, "Print JSON, errors too");
}

void add_wait(CLI::App& app, Raw& raw) {
  app.add_option("--wait", raw.wait, "How long to wait for another writer; default: 10")
      ->type_name("SECONDS")
      ->check(not_empty())
      ->check(seconds());
  app.add_flag("--accept-clock", raw.invocation.accept_clock, "Take the clock for right");
}

void add_write(CLI::App& app, Raw& raw) {
  app.add_option("--as", raw.invocation.actor, "Who does this; default: the system's user")
      ->type_name("ACTOR")
      ->check(not_empty());
  add_wait(app, raw);
}

CLI::Option* add_branch(CLI::App& app, Raw& raw) {
  return app.add_option("--branch", raw.invocation.at.branch, "Of which branch; default: main")
      ->type_name("BRANCH")
      ->check(not_empty());
}

void add_at(CLI::App& app, Raw& raw) {
  add_branch(app, raw);
  app.add_option("--at", raw.at,
                 "As it was after this commit, or at this time: 2026-12-17T06:00:00Z")
      ->type_name("COMMIT|TIME")
      ->check(commit_or_time());
}

void add_format(CLI::App& app, Raw& raw, const std::vector<std::string>& others = {}) {
  std::vector<std::string> names(std::begin(kFormatNames), std::end(kFormatNames));
  names.insert(names.end(), others.begin(), others.end());
  CLI::Option* const format =
      raw.choose(app.add_option("--format", raw.format,
                                fmt::format("{}; default: table", fmt::join(names, ", ")))
                     ->type_name("FORMAT"),
                 names);
  app.get_option("--json")->excludes(format);
  app.add_flag("--json-safe-integers", raw.invocation.json_safe_integers,
               "In JSON, integers beyond 2^53 - 1 as strings");
}

void add_key(CLI::App& app, Raw& raw) {
  app.add_option("--key", raw.invocation.key,
                 "Idempotency key: the same again, by the same actor (--as), gets the same receipt")
      ->check(not_empty());
}

void add_fence(CLI::App& app, Raw& raw) {
  app.add_option("--fence", raw.fence, "Shuts out writers of the branch with a lower one, or none")
      ->type_name("EPOCH:TOKEN")
      ->check(epoch_and_token());
}

/// What a change of content may say about itself. Returns the option of its branch.
CLI::Option* add_conditions(CLI::App& app, Raw& raw) {
  Invocation& out = raw.invocation;
  add_key(app, raw);
  app.add_option("--if-commit", raw.if_commit, "Only if the head is exactly this commit")
      ->type_name("COMMIT")
      ->check(not_empty());
  app.add_option("--if-version", raw.if_version, "Only if the head has this version")
      ->type_name("N")
      ->check(whole_number());
  add_fence(app, raw);
  app.add_option("--purpose", out.purpose, "Why, for the history");
  return add_branch(app, raw);
}

CLI::App& add_command(CLI::App& app, Raw& raw, Action action, const std::string& name,
                      const std::string& what, std::string_view example_lines) {
  CLI::App* const command = app.add_subcommand(name, what);
  command->footer(example(example_lines));
  command->callback([&raw, action] { raw.invocation.action = action; });
  add_json(*command, raw);
  return *command;
}

void add_init_and_load(CLI::App& app, Raw& raw) {
  Invocation& out = raw.invocation;
  CLI::App& init = add_command(app, raw, Action::init, "init", "Make a new graph",
                               "braid init shop.braid --schema shop.pg");
  add_graph(init, raw);
  init.add_option("--schema", out.schema_path, "The schema (.pg); - reads standard input")
      ->type_name("FILE")
      ->check(not_empty())
      ->required();
  init.add_flag("--if-not-exists", out.if_not_exists, "Succeed if the graph is there already");
  add_write(init, raw);

  CLI::App& load =
      add_command(app, raw, Action::load, "load", "Load nodes and edges in one commit",
                  "braid load shop.braid --data people.jsonl --data orders.jsonl --key import-7");
  add_graph(load, raw);
  load.add_option("--data", out.data_paths,
                  "JSON Lines, also .gz and .zst; again for more; - reads standard input")
      ->type_name("FILE")
      ->check(not_empty())
      ->required()
      ->allow_extra_args(false);
  raw.choose(load.add_option("--mode", raw.mode,
                             "append: an id that exists is an error; merge: it is updated; "
                             "overwrite: the types in the files have these rows only; default: "
                             "append")
                 ->type_name("MODE"),
             {"append", "merge", "overwrite"});
  CLI::Option* const branch = add_conditions(load, raw);
  load.add_option("--from", out.from,
                  "Make the branch if it is not there: from this branch, or commit of one")
      ->type_name("BRANCH|COMMIT")
      ->check(not_empty())
      ->needs(branch);
  load.add_option("--memory", raw.memory,
                  "How much memory it may take, roughly; the rest waits in files; default: 1G")
      ->type_name("SIZE")
      ->check(memory_size(kLoadMemoryBytesMin));
  load.add_flag("--yes", out.yes, "Rows may go that --mode overwrite deletes");
  add_write(load, raw);
}

/// Where a text and its parameters come from.
void add_source(CLI::App& query, Raw& raw, Action action) {
  Invocation& out = raw.invocation;
  add_graph(query, raw);
  query.add_option("NAME", raw.second, "Which query of the text, if it has several")
      ->type_name("")
      ->check(not_empty());
  CLI::Option* const text = query.add_option("-e", raw.query_text, "The text of the query (.gq)");
  CLI::Option* const file =
      query.add_option("--file", out.query_path, "The file of the query; - reads standard input");
  text->type_name("TEXT")->excludes(file);
  file->type_name("FILE")->check(not_empty());
  CLI::Option* const parameters =
      query.add_option("--params", raw.parameters, "The parameters, a JSON object");
  CLI::Option* const parameters_file =
      query.add_option("--params-file", out.parameters_path, "The file of the parameters");
  parameters->type_name("JSON")->excludes(parameters_file)->check(not_empty());
  parameters_file->type_name("FILE")->check(not_empty());
  query.callback([&raw, text, parameters, action] {
    raw.invocation.action = action;
    if (text->count() > 0) raw.invocation.query_text = raw.query_text;
    if (parameters->count() > 0) raw.invocation.parameters = raw.parameters;
  });
}

void add_query_memory(CLI::App& query, Raw& raw) {
  query.add_option("--memory", raw.query_memory, "Memory it may take; default: half of all")
      ->type_name("SIZE")
      ->check(memory_size());
}

void add_query_limits(CLI::App& query, Raw& raw) {
  query.add_option("--limit-rows", raw.limit_rows, "Refuse to answer with more rows")
      ->type_name("N")
      ->check(whole_number(1));
  query.add_option("--timeout", raw.timeout, "Give up after so long")
      ->type_name("SECONDS")
      ->check(seconds());
  add_query_memory(query, raw);
  using Mode = QueryOptions::Mode;
  Invocation& out = raw.invocation;
  CLI::Option* const explain = query.add_flag_callback(
      "--explain", [&out] { out.query.mode = Mode::kExplain; }, "Print the plan, do not run it");
  query
      .add_flag_callback(
          "--profile", [&out] { out.query.mode = Mode::kProfile; },
          "Run it, then print the plan and what came out of each operation")
      ->excludes(explain);
}

void add_query(CLI::App& app, Raw& raw) {
  CLI::App& query = add_command(
      app, raw, Action::query, "query", "Run a query",
      "braid query shop.braid --file people.gq person --params '{\"slug\":\"ann\"}'\n  braid query "
      "shop.braid -e 'query q() { match { $p: Person { slug: \"ann\" } } return { $p } }'");
  add_source(query, raw, Action::query);
  add_at(query, raw);
  add_format(query, raw, {"arrow"});
  add_query_limits(query, raw);

  CLI::App& mutate = add_command(app, raw, Action::mutate, "mutate",
                                 "Run a query that changes the graph, in one commit",
                                 "braid mutate shop.braid -e 'query q() { update Person set { age: "
                                 "31 } where slug = \"ann\" }'");
  add_source(mutate, raw, Action::mutate);
  mutate.add_flag("--yes", raw.invocation.yes, "An update or delete of all rows is meant");
  add_query_memory(mutate, raw);
  add_conditions(mutate, raw);
  add_write(mutate, raw);
}

CLI::Option* add_up_to(CLI::App& app, Raw& raw) {
  return app.add_option("--up-to", raw.up_to, "Of the history up to this position; default: all")
      ->type_name("POSITION")
      ->check(whole_number(1));
}

void add_history(CLI::App& app, Raw& raw) {
  CLI::App& log = add_command(app, raw, Action::log, "log", "List the commits, newest first",
                              "braid log shop.braid --limit 10");
  add_graph(log, raw);
  log.add_option("--limit", raw.limit, "At most so many; default, and 0: all")
      ->type_name("N")
      ->check(not_empty())
      ->check(whole_number());
  add_branch(log, raw);
  add_format(log, raw);

  CLI::App& show = add_command(app, raw, Action::show, "show", "Show a commit and its changes",
                               "braid show shop.braid 01ARZ3NDEKTSV4RRFFQ69G5FAV");
  add_graph(show, raw);
  show.add_option("COMMIT", raw.second, "The commit's id")->type_name("")->check(not_empty());
  CLI::Option* const proof = show.add_flag("--proof", raw.invocation.proof,
                                           "Print a proof of it that braid-verify-proof checks");
  add_up_to(show, raw)->needs(proof);

  CLI::App& audit =
      add_command(app, raw, Action::audit, "audit",
                  "Print the hash that stands for the whole history", "braid audit shop.braid");
  add_graph(audit, raw);
  add_up_to(audit, raw);
  audit
      .add_option("--since", raw.since,
                  "Print a proof that the history goes on from the hash at this position")
      ->type_name("POSITION")
      ->check(whole_number(1));

  CLI::App& verify = add_command(app, raw, Action::verify, "verify",
                                 "Check everything that is stored", "braid verify shop.braid");
  add_graph(verify, raw);
  verify.add_flag("--deep")->description("The same: every verify reads all of the graph");
}

void add_upkeep(CLI::App& app, Raw& raw) {
  CLI::App& optimize = add_command(app, raw, Action::optimize, "optimize",
                                   "Put small changes into columnar files and merge small files",
                                   "braid optimize shop.braid");
  add_graph(optimize, raw);
  optimize.add_flag("--all", raw.invocation.compact_all,
                    "Write every table again, into as few files as there can be");
  optimize.add_flag("--checkpoint", raw.invocation.checkpoint, "Then keep a copy of the state");
  add_wait(optimize, raw);

  CLI::App& cleanup = add_command(app, raw, Action::cleanup, "cleanup",
                                  "Give up old history and remove what nobody can read any more",
                                  "braid cleanup shop.braid --older-than 30d --yes");
  add_graph(cleanup, raw);
  cleanup
      .add_option("--keep", raw.keep,
                  "How the graph was at its last so many commits stays readable")
      ->type_name("N")
      ->check(not_empty())
      ->check(whole_number(1));
  cleanup
      .add_option("--older-than", raw.older_than,
                  "What the graph was longer ago may go: 30d, 12h, 45m, 10s")
      ->type_name("DURATION")
      ->check(not_empty())
      ->check(duration());
  cleanup.add_flag("--yes", raw.invocation.yes, "History may go for good");
  add_wait(cleanup, raw);
}

void add_export(CLI::App& app, Raw& raw) {
  CLI::App& command =
      add_command(app, raw, Action::export_rows, "export", "Print all rows as JSON Lines or Arrow",
                  "braid export shop.braid > shop.jsonl\n"
                  "  braid export shop.braid --type Person --format arrow > person.arrow");
  add_graph(command, raw);
  command
      .add_option("--type", raw.invocation.types,
                  "Only this node or edge type; again for more; default: all")
      ->type_name("NAME")
      ->check(not_empty())
      ->allow_extra_args(false);
  raw.choose(command
                 .add_option("--format", raw.export_format,
                             "jsonl, or arrow: an Arrow IPC file of one --type; default: jsonl")
                 ->type_name("FORMAT"),
             {"jsonl", "arrow"});
  add_at(command, raw);
  add_up_to(command, raw);
}

void add_branches(CLI::App& app, Raw& raw) {
  CLI::App* const branch = app.add_subcommand("branch", "The branches of a graph");
  branch->require_subcommand(1);
  branch->footer(example("braid branch create shop.braid trial"));
  const auto add_name = [&](CLI::App& command) {
    add_graph(command, raw);
    command.add_option("NAME", raw.second, "The branch")->type_name("")->check(not_empty());
  };
  CLI::App& create =
      add_command(*branch, raw, Action::branch_create, "create", "Make a branch",
                  "braid branch create shop.braid trial\n"
                  "  braid branch create shop.braid before --from 01ARZ3NDEKTSV4RRFFQ69G5FAV");
  add_name(create);
  create
      .add_option("--from", raw.invocation.from,
                  "Where it begins: a branch, or a commit of one; default: main")
      ->type_name("BRANCH|COMMIT")
      ->check(not_empty());
  add_key(create, raw);
  create.add_option("--purpose", raw.invocation.purpose, "Why, for the history");
  add_write(create, raw);

  CLI::App& list = add_command(*branch, raw, Action::branch_list, "list", "List the branches",
                               "braid branch list shop.braid");
  add_graph(list, raw);
  add_format(list, raw);

  CLI::App& remove = add_command(*branch, raw, Action::branch_delete, "delete", "Delete a branch",
                                 "braid branch delete shop.braid trial --yes");
  add_name(remove);
  add_key(remove, raw);
  add_fence(remove, raw);
  remove.add_option("--purpose", raw.invocation.purpose, "Why, for the history");
  remove.add_flag("--yes", raw.invocation.yes, "Do not ask");
  add_write(remove, raw);
}

void add_recovery(CLI::App& app, Raw& raw) {
  CLI::App* const recovery = app.add_subcommand("recovery", "Large changes that were interrupted");
  recovery->require_subcommand(1);
  recovery->footer(example("braid recovery list shop.braid"));
  CLI::App& list =
      add_command(*recovery, raw, Action::recovery_list, "list",
                  "List large changes that were cut short", "braid recovery list shop.braid");
  add_graph(list, raw);
  add_format(list, raw);
}

void add_schema(CLI::App& app, Raw& raw) {
  CLI::App* const schema = app.add_subcommand("schema", "The schema of a graph");
  schema->require_subcommand(1);
  schema->footer(example("braid schema show shop.braid"));
  CLI::App& show = add_command(*schema, raw, Action::schema_show, "show", "Print it as .pg",
                               "braid schema show shop.braid > shop.pg");
  add_graph(show, raw);
  add_at(show, raw);

  CLI::App& lint = add_command(app, raw, Action::lint, "lint",
                               "Check a schema, or queries against it, without a graph",
                               "braid lint --schema shop.pg --file people.gq");
  lint.add_option("--schema", raw.invocation.schema_path,
                  "The schema (.pg); - reads standard input")
      ->type_name("FILE")
      ->check(not_empty())
      ->required();
  lint.add_option("--file", raw.invocation.query_path,
                  "Queries (.gq) to check against it; - reads standard input")
      ->type_name("FILE")
      ->check(not_empty());
  add_command(app, raw, Action::version, "version", "Print the version", "braid version --json");
}

void add_help(CLI::App& app, Raw& raw) {
  CLI::App& shell = add_command(app, raw, Action::shell, "shell",
                                "Ask and change a graph line by line", "braid shell shop.braid");
  add_graph(shell, raw);
  add_branch(shell, raw);
  add_fence(shell, raw);
  shell.add_flag("--yes", raw.invocation.yes, "Updates and deletes of all rows are meant");
  add_write(shell, raw);

  CLI::App& doctor = add_command(app, raw, Action::doctor, "doctor",
                                 "Tell what a graph takes on the disk, and what limits there are",
                                 "braid doctor shop.braid");
  add_graph(doctor, raw);

  CLI::App* const completion =
      app.add_subcommand("completion", "Print a script that completes commands in a shell");
  completion->footer(example("source <(braid completion bash)"));
  raw.choose(
      completion->add_option("SHELL", raw.shell, "bash, zsh or fish")->type_name("")->required(),
      {"bash", "zsh", "fish"});
  CLI::App* const manual = app.add_subcommand("manual", "Print the manual page, for man");
  manual->footer(example("braid manual | man -l -"));
  manual->callback([&raw] { raw.wants_manual = true; });
}

/// The word that one positional of the command stands for, besides the graph.
std::string* trailing_word(Invocation& invocation) {
  switch (invocation.action) {
    case Action::query:
    case Action::mutate: return &invocation.query_name;
    case Action::show: return &invocation.commit;
    case Action::branch_create:
    case Action::branch_delete: return &invocation.branch;
    default: return nullptr;
  }
}

/// Empty, or what is wrong. An explicit GRAPH wins over the environment.
std::string settle_positionals(Raw& raw, const Surroundings& surroundings) {
  Invocation& out = raw.invocation;
  std::string* const word = trailing_word(out);
  if (!raw.graph_option.empty()) {
    if (!raw.second.empty() || (word == nullptr && !raw.first.empty())) {
      return "the graph is named twice: with --graph, leave GRAPH out";
    }
    out.graph = raw.graph_option;
    if (word != nullptr) *word = raw.first;
    return {};
  }
  const bool first_is_word = word != nullptr && raw.second.empty() && surroundings.graph;
  if (first_is_word || raw.first.empty()) {
    out.graph = surroundings.graph.value_or("");
    if (word != nullptr) *word = raw.first;
  } else {
    out.graph = raw.first;
    if (word != nullptr) *word = raw.second;
  }
  return out.graph.empty() ? "GRAPH is missing: name the graph's directory" : "";
}

std::string settle_inputs(const Invocation& out) {
  const bool has_text = out.action == Action::query || out.action == Action::mutate;
  if (has_text && !out.query_text && out.query_path.empty()) {
    return "a query is missing: give -e TEXT or --file FILE";
  }
  if (out.action == Action::show && out.commit.empty()) return "COMMIT is missing: see braid log";
  const bool names_branch =
      out.action == Action::branch_create || out.action == Action::branch_delete;
  if (names_branch && out.branch.empty()) return "NAME is missing: name the branch";
  auto inputs = std::count(out.data_paths.begin(), out.data_paths.end(), "-");
  for (const std::string* path : {&out.schema_path, &out.query_path, &out.parameters_path}) {
    if (*path == "-") ++inputs;
  }
  if (inputs > 1) return "the standard input (-) can be read once only";
  for (const std::string& path : out.data_paths) {
    if (is_other_format(path)) return fmt::format("{}: only JSON Lines can be loaded", path);
  }
  return {};
}

/// Empty, or what is wrong.
std::string settle(Raw& raw, const Surroundings& surroundings) {
  Invocation& out = raw.invocation;
  if (out.action == Action::version) return {};
  if (out.action != Action::lint) {
    std::string fault = settle_positionals(raw, surroundings);
    if (!fault.empty()) return fault;
  }
  if (out.actor.empty()) out.actor = surroundings.user;
  out.wait_ms = static_cast<std::uint32_t>(std::llround(seconds_of(raw.wait).value_or(0) * 1000));
  out.limit = count_of(raw.limit).value_or(0);
  out.up_to = Position{count_of(raw.up_to).value_or(0)};
  out.since = Position{count_of(raw.since).value_or(0)};
  out.retention.keep_commits = count_of(raw.keep);
  out.retention.older_than_ms = duration_of(raw.older_than);
  out.memory_bytes = memory_of(raw.memory).value_or(out.memory_bytes);
  out.query.rows_max = count_of(raw.limit_rows).value_or(0);
  // A time-out of 0 is one, too: the least there is.
  if (const auto limit = seconds_of(raw.timeout)) {
    out.query.time_ms_max = static_cast<std::uint64_t>(std::max(1LL, std::llround(*limit * 1000)));
  }
  out.query.memory_bytes_max = memory_of(raw.query_memory).value_or(out.query.memory_bytes_max);
  if (raw.mode == "merge") out.mode = LoadMode::kMerge;
  if (raw.mode == "overwrite") out.mode = LoadMode::kOverwrite;
  out.format = out.json ? Format::json : format_named(raw.format).value_or(Format::table);
  if (out.format == Format::json || out.format == Format::jsonl) out.json = true;
  out.arrow = raw.format == "arrow" || raw.export_format == "arrow";
  if (out.action == Action::export_rows && out.arrow && out.types.size() != 1) {
    return "an Arrow file has one type: name it with --type";
  }
  if (!raw.at.empty()) read_at(raw.at, out.at);
  out.fence = fence_of(raw.fence);
  if (const auto version = count_of(raw.if_version)) out.if_version = Version{*version};
  if (!raw.if_commit.empty()) {
    const auto ulid = Ulid::parse(raw.if_commit);
    if (!ulid) return fmt::format("--if-commit: {} is no commit id", raw.if_commit);
    out.if_commit = CommitId{*ulid};
  }
  return settle_inputs(out);
}

Usage fault(const CLI::App& app, std::string_view what) {
  return {kUsageExitStatus,
          fmt::format("error[usage]: {}\nhint: {} --help\n", printable(what), command_words(app)),
          well_formed(what)};
}

}  // namespace

std::variant<Invocation, Usage> parse_arguments(const std::vector<std::string>& arguments,
                                                const Surroundings& surroundings) {
  Raw raw;
  CLI::App app("Braid: a graph database in which every change is one commit.", "braid");
  app.require_subcommand(0, 1);
  app.footer(
      example("braid init shop.braid --schema shop.pg\n  braid load shop.braid --data "
              "people.jsonl\n  braid log shop.braid"));
  app.add_flag("--version", raw.version, "Print the version");
  add_init_and_load(app, raw);
  add_query(app, raw);
  add_history(app, raw);
  add_upkeep(app, raw);
  add_export(app, raw);
  add_branches(app, raw);
  add_recovery(app, raw);
  add_schema(app, raw);
  add_help(app, raw);
  try {
    app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::CallForHelp&) {
    return Usage{0, app.help(), {}};
  } catch (const CLI::Error& error) {
    return fault(app, unknown_word(app, arguments).value_or(misplaced_word(app, error)));
  }
  if (app.get_subcommands().empty()) {
    if (raw.version) return raw.invocation;
    return Usage{kUsageExitStatus, app.help(), "a command is missing"};
  }
  if (!raw.shell.empty())
    return Usage{0, completion_script(text_of(app, raw.choices), raw.shell), {}};
  if (raw.wants_manual) return Usage{0, manual_page(text_of(app, raw.choices), BRAID_VERSION), {}};
  const std::string wrong = settle(raw, surroundings);
  if (!wrong.empty()) return fault(app, wrong);
  return raw.invocation;
}

}  // namespace braid::cli
