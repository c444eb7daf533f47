// SPDX-License-Identifier: Apache-2.0
#include "cli/commands.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "cli/doctor.h"
#include "cli/error_text.h"
#include "cli/json_parameters.h"
#include "cli/load_meter.h"
#include "cli/opening.h"
#include "cli/reports.h"
#include "cli/rows.h"
#include "cli/shell.h"
#include "cli/statement.h"
#include "cli/text.h"
#include "lang/gq/lexer.h"
#include "schema/catalog.h"
#include "verify/verify.h"

namespace braid::cli {
namespace {

constexpr std::size_t kSchemaBytesMax = std::size_t{16} << 20U;
constexpr std::size_t kParametersBytesMax = std::size_t{64} << 20U;
constexpr std::string_view kStandardInput = "-";

void note(const std::string& notice, bool json, Console& console) {
  console.message(json ? json_line(Value(Value::Object{{"notice"}, {notice}}))
                       : fmt::format("note: {}\n", notice));
}

/// Has a handle that only reads show all that was acknowledged, or says that it does not.
void catch_up(const Graph& graph, bool json, Console& console) {
  const auto is_behind = graph.awaits_recovery();  // an error comes again with the first read
  if (!is_behind || !*is_behind) return;
  note(
      "the last changes do not show yet: their writer is held up or gone; if gone, they show "
      "after the next command that writes",
      json, console);
}

class Command {
 public:
  Command(const Invocation& invocation, Console& console) : asked_(invocation), console_(console) {}

  /// The exit status when nothing failed. Where the graph's state is damaged, it is made again.
  Result<int> run();
  /// What errors with a place are about.
  const std::optional<Source>& source() const { return source_; }
  /// What the library says of its methods and parameters, with the words of the commands.
  Error in_words(const Error& error) const;

 private:
  Result<int> run_once();
  /// Has the damaged state made again, on disk if this user may write there now.
  void renew_state();
  Result<int> init();
  Result<int> load();
  Result<int> query();
  Result<int> mutate();
  void describe(WriteOptions& options) const;
  void describe(BranchOptions& options) const;
  Result<int> log();
  Result<int> show();
  Result<int> audit();
  Result<VerifyReport> verified() const;
  Result<int> verify();
  Result<int> optimize();
  Result<int> cleanup();
  Result<int> export_rows();
  Result<int> schema_show();
  Result<int> branch_create();
  Result<int> branch_list();
  Result<int> branch_delete();
  Result<int> recovery_list();
  Result<int> lint();
  Result<int> doctor();
  Result<int> version();

  /// The text of a file or of the standard input; from then on places refer to it.
  Result<std::string> read_source(const std::string& path, std::size_t size_bytes_max);
  Result<Parameters> parameters();
  Result<std::string> query_text();
  LoadSource load_source(const std::string& path);
  /// Of all the data, unless that shows only when it is read.
  std::optional<std::uint64_t> text_bytes() const;
  OpenOptions open_options(std::string_view words) const;
  Result<Graph> open_to_read() const;
  Status write_object(const Value::Object& object);
  /// Tells at once of a change that is done, so that nobody thinks that it is to be done again.
  Status tell(const Receipt& receipt);
  /// After the answer: whatever becomes of the log's last mark, the change is done, and a status
  /// other than 0 would have it sent again. But `io_error` if the log's file itself is gone.
  Status close(Graph& graph);
  void note(const std::string& notice) const { cli::note(notice, asked_.json, console_); }
  ExportSink to_output();

  const Invocation& asked_;
  Console& console_;
  std::optional<Source> source_;
  /// Something of the input has been read, or of the answer written: it cannot be done again.
  bool is_begun_ = false;
  /// To read, the state that is there is of no use.
  bool without_state_ = false;
};

/// Whether this is about files that are made from the log.
bool is_of_state(const Error& error) {
  const std::string* const directory = error.detail("directory");
  return error.code() == ErrorCode::corrupt && directory != nullptr &&
         directory->ends_with("/state");
}

Result<int> Command::run() {
  Result<int> done = run_once();
  if (done || is_begun_ || !is_of_state(done.error())) return done;
  renew_state();
  return run_once();
}

Status Command::close(Graph& graph) {
  const Status closed = graph.close();
  if (closed) return Unit{};
  if (closed.error().detail("not_restored") != nullptr) {
    return Error(ErrorCode::io_error,
                 "the change may be lost after all: the log's last file could not be put back")
        .with("cause", to_string(closed.error()))
        .with("remedy", "run \"braid verify\" before anything else is written");
  }
  note(
      "it is done, but the graph's log could not be closed: commands that read may not show it "
      "before the next one that writes");
  return Unit{};
}

void Command::renew_state() {
  note("the graph's state is damaged and is made again from the log; nothing is lost");
  OpenOptions options = open_options("renewal of the state of");
  options.renew_state = true;
  options.lock_wait_ms = 0;  // whoever holds the graph may do so for long
  auto graph = Graph::open(asked_.graph, options);
  without_state_ = !graph || !graph->close();
}

Error Command::in_words(const Error& error) const {
  if (const std::string* const method = error.detail("method")) {
    return error.with("remedy", fmt::format("that is \"braid {} …\"", *method));
  }
  const std::string* const parameter = error.detail("parameter");
  const bool has_some = asked_.parameters || !asked_.parameters_path.empty();
  if (parameter == nullptr || has_some) return error;
  const std::string json = fmt::format("{{\"{}\": …}}", *parameter);
  return error.with("remedy", asked_.query_source ? fmt::format("first say .params {}", json)
                                                  : fmt::format("add --params '{}'", json));
}

Result<int> Command::run_once() {
  switch (asked_.action) {
    case Action::init: return init();
    case Action::load: return load();
    case Action::query: return query();
    case Action::mutate: return mutate();
    case Action::log: return log();
    case Action::show: return show();
    case Action::audit: return audit();
    case Action::verify: return verify();
    case Action::optimize: return optimize();
    case Action::cleanup: return cleanup();
    case Action::export_rows: return export_rows();
    case Action::schema_show: return schema_show();
    case Action::branch_create: return branch_create();
    case Action::branch_list: return branch_list();
    case Action::branch_delete: return branch_delete();
    case Action::recovery_list: return recovery_list();
    case Action::shell: return run_shell(asked_, console_);
    case Action::doctor: return doctor();
    case Action::lint: return lint();
    case Action::version: return version();
  }
  return 0;
}

Result<std::string> Command::read_source(const std::string& path, std::size_t size_bytes_max) {
  const bool is_input = path == kStandardInput;
  is_begun_ = is_begun_ || is_input;
  Result<std::string> text = is_input ? read_all_input(console_, size_bytes_max)
                                      : env::read_file(console_.files(), path, size_bytes_max);
  if (text) source_ = Source{is_input ? "standard input" : path, *text};
  return text;
}

OpenOptions Command::open_options(std::string_view words) const {
  OpenOptions options;
  options.lock_wait_ms = asked_.wait_ms;
  options.accept_clock = asked_.accept_clock;
  options.process_name = fmt::format("braid {} {}", words, asked_.graph);
  return options;
}

Result<Graph> Command::open_to_read() const {
  OpenOptions options;
  options.renew_state = without_state_;
  if (asked_.action == Action::export_rows) options.up_to = asked_.up_to;
  return cli::open_to_read(asked_, console_, options);
}

Status Command::write_object(const Value::Object& object) {
  return console_.write(asked_.json ? json_line(Value(object), asked_.json_safe_integers)
                                    : object_lines(object));
}

ExportSink Command::to_output() {
  return [this](std::string_view piece) {
    is_begun_ = true;
    return console_.write(piece);
  };
}

Result<int> Command::init() {
  BRAID_ASSIGN(const std::string schema, read_source(asked_.schema_path, kSchemaBytesMax));
  InitOptions options;
  options.if_not_exists = asked_.if_not_exists;
  options.actor = asked_.actor;
  OpenOptions opening = open_options("init");
  opening.read_only = true;  // a graph that is there already may have its writer
  BRAID_ASSIGN(Graph graph, Graph::init(asked_.graph, schema, options, opening));
  catch_up(graph, asked_.json, console_);
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  const CommitId head = snapshot.commit();
  const Value commit = head.ulid.is_zero() ? Value() : Value(head.to_string());
  BRAID_TRY(write_object(
      {{"graph", "commit", "version"}, {asked_.graph, commit, snapshot.version().value}}));
  BRAID_TRY(close(graph));
  // What has no effect is easier to mend now than when there are rows.
  const LintReport report = lint_schema(schema);
  if (!asked_.json && !report.findings.empty()) console_.message(lint_text(report, *source_));
  return 0;
}

LoadSource Command::load_source(const std::string& path) {
  if (path != kStandardInput) return LoadSource::from_file(path);
  LoadSource source;
  source.name = "standard input";
  source.read = [this](char* out, std::size_t size) {
    is_begun_ = true;
    return console_.read(out, size);
  };
  return source;
}

Status Command::tell(const Receipt& receipt) {
  is_begun_ = true;  // it is done
  Status told = write_object(receipt_object(receipt));
  if (told) told = console_.flush();
  if (told && !receipt.commit && !asked_.json) {
    console_.message(asked_.action == Action::load
                         ? "nothing changed: there was no row, or all were so already\n"
                         : "nothing changed: no row matched, or all were so already\n");
    if (asked_.fence && !receipt.replayed) console_.message("the branch has this fence now\n");
  }
  if (told || !receipt.commit) return told;
  return Error(told.error().code(),
               "the change is committed; only its receipt could not be written")
      .with("commit", receipt.commit->to_string())
      .with("key", receipt.key)
      .with("remedy", "do not send it again")
      .with("cause", to_string(told.error()));
}

void Command::describe(WriteOptions& options) const {
  options.branch = asked_.at.branch;
  options.key = asked_.key;
  options.if_commit = asked_.if_commit;
  options.if_version = asked_.if_version;
  options.fence = asked_.fence;
  options.actor = asked_.actor;
  options.purpose = asked_.purpose;
}

std::optional<std::uint64_t> Command::text_bytes() const {
  std::uint64_t bytes = 0;
  for (const std::string& path : asked_.data_paths) {
    if (path == kStandardInput || path.ends_with(".gz") || path.ends_with(".zst")) return {};
    const auto info = console_.files().stat(path);
    if (!info) return {};
    bytes += info->size_bytes;
  }
  return bytes;
}

void Command::describe(BranchOptions& options) const {
  options.fence = asked_.fence;
  options.key = asked_.key;
  options.actor = asked_.actor;
  options.purpose = asked_.purpose;
}

Result<int> Command::load() {
  if (asked_.mode == LoadMode::kOverwrite && !asked_.yes) {
    BRAID_TRY(confirm(console_, "rows that the files do not have are deleted from their types"));
  }
  std::vector<LoadSource> sources;
  for (const std::string& path : asked_.data_paths) sources.push_back(load_source(path));
  LoadOptions options;
  options.mode = asked_.mode;
  options.from = asked_.from;
  describe(options);
  options.memory_bytes = asked_.memory_bytes;
  BRAID_ASSIGN(Graph graph, open_to_change(asked_, open_options("load")));
  const LoadMeter meter(text_bytes(), console_.steady_ns());
  options.progress = [this, &meter](const LoadProgress& progress) {
    console_.show_progress(meter.line(progress, console_.steady_ns()));
  };
  const Result<Receipt> loaded = graph.load(std::move(sources), options);
  console_.show_progress("");
  BRAID_ASSIGN(const Receipt receipt, loaded);
  BRAID_TRY(tell(receipt));
  BRAID_TRY(close(graph));
  return 0;
}

Result<Parameters> Command::parameters() {
  std::string text;
  if (asked_.parameters) {
    text = *asked_.parameters;
    source_ = Source{"--params", text};
  } else if (!asked_.parameters_path.empty()) {
    BRAID_ASSIGN(text, read_source(asked_.parameters_path, kParametersBytesMax));
  }
  return parse_parameters(text);
}

Result<std::string> Command::query_text() {
  if (asked_.query_source) {
    source_ = *asked_.query_source;
    return *asked_.query_text;
  }
  if (asked_.query_text) {
    // As in the shell, the query around a statement may be left out.
    Statement statement(1);
    statement.add_all(*asked_.query_text);
    if (statement.begins_anew() && !statement.is_query() && !asked_.query_name.empty()) {
      return Error(ErrorCode::not_found, fmt::format("the text has no query {}", asked_.query_name))
          .with("query", asked_.query_name)
          .with("remedy", "a statement alone has no name: leave that out");
    }
    source_ = statement.begins_anew() ? statement.source("-e") : Source{"-e", *asked_.query_text};
    return statement.begins_anew() ? statement.query() : *asked_.query_text;
  }
  return read_source(asked_.query_path, gq::kTextBytesMax);
}

Result<int> Command::query() {
  BRAID_ASSIGN(const Parameters given, parameters());
  BRAID_ASSIGN(const std::string text, query_text());
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(asked_.at));
  QueryOptions options = asked_.query;
  options.name = asked_.query_name;
  if (asked_.arrow) {
    BRAID_TRY(snapshot.query_arrow(text, given, options, to_output()));
    return 0;
  }
  BRAID_ASSIGN(const QueryResult result, snapshot.query(text, given, options));
  BRAID_TRY(write_rows(console_, result, {asked_.format, asked_.json_safe_integers}));
  return 0;
}

Result<int> Command::mutate() {
  BRAID_ASSIGN(const Parameters given, parameters());
  BRAID_ASSIGN(const std::string text, query_text());
  MutateOptions options;
  describe(options);
  options.name = asked_.query_name;
  options.all = asked_.yes;
  options.memory_bytes_max = asked_.query.memory_bytes_max;
  BRAID_ASSIGN(Graph graph, open_to_change(asked_, open_options("mutate")));
  Result<Receipt> changed = graph.mutate(text, given, options);
  if (!changed && changed.error().code() == ErrorCode::confirmation_required) {
    BRAID_TRY(confirm(console_, changed.error().message()));
    options.all = true;
    changed = graph.mutate(text, given, options);
  }
  BRAID_ASSIGN(const Receipt receipt, changed);
  BRAID_TRY(tell(receipt));
  BRAID_TRY(close(graph));
  return 0;
}

Result<int> Command::log() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const std::vector<CommitInfo> commits, graph.log(asked_.at.branch, asked_.limit));
  const QueryResult rows =
      asked_.format == Format::table ? short_commit_rows(commits) : commit_rows(commits);
  BRAID_TRY(write_rows(console_, rows, {asked_.format, asked_.json_safe_integers}));
  return 0;
}

Result<int> Command::show() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  if (asked_.proof) {
    BRAID_ASSIGN(const std::string proof, graph.prove(asked_.commit, asked_.up_to));
    BRAID_TRY(console_.write(proof + '\n'));
    return 0;
  }
  BRAID_ASSIGN(const CommitDetail detail, graph.show(asked_.commit));
  BRAID_TRY(
      console_.write(asked_.json ? json_line(Value(detail_object(detail))) : detail_text(detail)));
  return 0;
}

Result<int> Command::audit() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  if (asked_.since != Position{}) {
    BRAID_ASSIGN(const std::string proof, graph.prove_continuation(asked_.since, asked_.up_to));
    BRAID_TRY(console_.write(proof + '\n'));
    return 0;
  }
  BRAID_ASSIGN(const AuditHead head, graph.audit_head(asked_.up_to));
  BRAID_TRY(write_object({{"position", "head"}, {head.position.value, head.hash}}));
  return 0;
}

Result<VerifyReport> Command::verified() const {
  const Result<Graph> graph = open_to_read();
  if (graph) return graph->verify();
  const Error& why = graph.error();
  if (why.code() != ErrorCode::corrupt || is_of_state(why)) return why;
  return verify::verify_unopened(console_.files(), asked_.graph, why);
}

Result<int> Command::verify() {
  BRAID_ASSIGN(const VerifyReport report, verified());
  int status = 0;
  for (const Error& finding : report.findings) {
    status = std::max(status, exit_status_of(finding.code()));
  }
  BRAID_TRY(
      console_.write(asked_.json ? json_line(Value(verify_object(report))) : verify_text(report)));
  return status;
}

Result<int> Command::optimize() {
  BRAID_ASSIGN(Graph graph, Graph::open(asked_.graph, open_options("optimize")));
  BRAID_ASSIGN(const OptimizeReport report,
               graph.optimize({asked_.compact_all, asked_.checkpoint}));
  BRAID_TRY(write_object(optimize_object(report)));
  BRAID_TRY(close(graph));
  return 0;
}

Result<int> Command::cleanup() {
  const CleanupOptions& retention = asked_.retention;
  const bool gives_up = retention.keep_commits || retention.older_than_ms;
  if (gives_up && !asked_.yes) {
    BRAID_TRY(confirm(console_, "history that is given up is gone for good"));
  }
  BRAID_ASSIGN(Graph graph, Graph::open(asked_.graph, open_options("cleanup")));
  BRAID_ASSIGN(const CleanupReport report, graph.cleanup(retention));
  BRAID_TRY(write_object(cleanup_object(report)));
  BRAID_TRY(close(graph));
  return 0;
}

Result<int> Command::export_rows() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(asked_.at));
  BRAID_TRY(asked_.arrow ? snapshot.export_arrow(asked_.types.front(), to_output())
                         : snapshot.export_jsonl({asked_.types}, to_output()));
  return 0;
}

Result<int> Command::schema_show() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const Snapshot snapshot, graph.read(asked_.at));
  const std::string text = snapshot.schema();
  BRAID_TRY(
      console_.write(asked_.json ? json_line(Value(Value::Object{{"schema"}, {text}})) : text));
  return 0;
}

Result<int> Command::branch_create() {
  BranchOptions options;
  if (!asked_.from.empty()) options.from = asked_.from;
  describe(options);
  BRAID_ASSIGN(Graph graph, open_to_change(asked_, open_options("branch create")));
  BRAID_ASSIGN(const BranchReceipt branch, graph.create_branch(asked_.branch, options));
  BRAID_TRY(write_object(branch_receipt_object(branch)));
  BRAID_TRY(close(graph));
  return 0;
}

Result<int> Command::branch_list() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, graph.branches());
  BRAID_TRY(
      write_rows(console_, branch_rows(branches), {asked_.format, asked_.json_safe_integers}));
  return 0;
}

Result<int> Command::branch_delete() {
  if (!asked_.yes) {
    BRAID_TRY(confirm(console_, fmt::format("what only the branch {} has would be gone with it",
                                            printable(asked_.branch))));
  }
  BranchOptions options;
  describe(options);
  BRAID_ASSIGN(Graph graph, open_to_change(asked_, open_options("branch delete")));
  BRAID_ASSIGN(const BranchReceipt branch, graph.delete_branch(asked_.branch, options));
  Value::Object receipt = branch_receipt_object(branch);
  receipt.names.front() = "deleted";
  BRAID_TRY(write_object(receipt));
  BRAID_TRY(close(graph));
  return 0;
}

Result<int> Command::recovery_list() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const std::vector<RecoveryInfo> recoveries, graph.recoveries());
  BRAID_TRY(
      write_rows(console_, recovery_rows(recoveries), {asked_.format, asked_.json_safe_integers}));
  return 0;
}

Result<int> Command::doctor() {
  BRAID_ASSIGN(const Graph graph, open_to_read());
  BRAID_ASSIGN(const Value::Object report, examine(graph, console_.files(), asked_.graph));
  BRAID_TRY(write_object(report));
  return 0;
}

Result<int> Command::lint() {
  BRAID_ASSIGN(const std::string schema, read_source(asked_.schema_path, kSchemaBytesMax));
  LintReport report;
  if (asked_.query_path.empty()) {
    report = lint_schema(schema);
  } else {
    BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(schema));
    BRAID_ASSIGN(const std::string queries, read_source(asked_.query_path, gq::kTextBytesMax));
    report = lint_queries(queries, catalog.schema());
  }
  const int status = report.has_errors() ? exit_status_of(ErrorCode::parse_error) : 0;
  if (asked_.json) {
    BRAID_TRY(console_.write(json_line(Value(lint_object(report)))));
    return status;
  }
  BRAID_TRY(console_.write(lint_text(report, *source_)));
  return status;
}

Result<int> Command::version() {
  constexpr std::string_view kVersion = BRAID_VERSION;
  BRAID_TRY(console_.write(
      asked_.json ? json_line(Value(Value::Object{{"version"}, {std::string(kVersion)}}))
                  : fmt::format("braid {}\n", kVersion)));
  return 0;
}

}  // namespace

Result<Graph> open_to_read(const Invocation& asked, Console& console, OpenOptions options) {
  options.read_only = true;
  BRAID_ASSIGN(Graph graph, Graph::open(asked.graph, options));
  catch_up(graph, asked.json, console);
  return graph;
}

int report(const Error& given, const std::optional<Source>& source, bool json, Console& console) {
  const int status = exit_status_of(given.code());
  // Whoever read the output has enough of it: `braid log | head` is nothing to talk about.
  if (given.code() == ErrorCode::cancelled && given.detail("stream") != nullptr) return status;
  const Error error = source ? placed_in(*source, given) : given;
  console.message(json ? json_line(error_value(with_hint(error)))
                       : error_text(error, source ? &*source : nullptr,
                                    {.colours = console.colours_messages()}));
  return status;
}

int run(const Invocation& invocation, Console& console) {
  Command command(invocation, console);
  const Result<int> done = command.run();
  const Status flushed = console.flush();
  if (!done) {
    return report(command.in_words(done.error()), command.source(), invocation.json, console);
  }
  if (!flushed) return report(flushed.error(), {}, invocation.json, console);  // (K3)
  return *done;
}

}  // namespace braid::cli
