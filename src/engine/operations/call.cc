// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/call.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "braid/domain_snapshot.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/core/clock_status.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/embedding_environment.h"
#include "engine/operations/reports.h"
#include "engine/operations/text/text.h"
#include "engine/operations/vectors.h"
#include "engine/operations/words.h"

namespace braid::ops {
namespace {

Value::Object warning_members(const char* name, std::string_view text, const Warning& warning) {
  return {{name, "code", "class"},
          {std::string(text), std::string(warning.code()),
           std::string(name_of(warning.warning_class()))}};
}

/// What a write reports about a clock that may be wrong. Call it before the write.
/// Errors are ignored: the operation itself reports a graph that cannot be read.
std::vector<base::MarkedText> clock_notes(const Arguments& arguments, const Graph& graph) {
  std::vector<base::MarkedText> notes;
  constexpr std::uint64_t kMinuteMs = 60'000;
  if (const auto ahead_ms = engine::last_write_ahead_ms(graph); ahead_ms && *ahead_ms > kMinuteMs) {
    notes.emplace_back(fmt::format(
        "the last write is dated {} minutes ahead of this clock, so one of the two clocks is "
        "wrong; leases and retention follow this one",
        (*ahead_ms + (kMinuteMs / 2)) / kMinuteMs));
  }
  constexpr Field kAge{.name = "older_than"};
  if (!arguments.has(kAge)) return notes;
  const auto age_ms = duration_of(arguments.text(kAge));
  if (!age_ms) return notes;
  if (const auto from = engine::retention_held_at(graph, *age_ms); from && *from) {
    notes.emplace_back(
        fmt::format("the clock may have jumped ahead, so <older_than> counts back from {}; if the "
                    "clock is right, add <accept_clock>"_refs,
                    columnar::to_text(**from)));
  }
  return notes;
}

/// The receipt of a commit or a branch without the members that only programs need. Other objects
/// stay whole.
Value::Object short_receipt(Value::Object object) {
  const auto has = [&](std::string_view name) {
    return std::ranges::count(object.names, name) > 0;
  };
  if (!has("replayed") || !(has("nodes_inserted") || has("committed"))) return object;
  Value::Object out;
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    const std::string& name = object.names[i];
    const Value& value = object.values[i];
    const bool is_count = name.starts_with("nodes_") || name.starts_with("edges_");
    if (name == "position" || name == "sequence" || name == "key" || name == "key_valid_until" ||
        (name == "replayed" && value == Value(false)) ||
        (is_count && value == Value(std::uint64_t{0})))
      continue;
    append_field(out, name, value);
  }
  return out;
}

/// For the formats table and kv. The latter gives each member of an object a line.
QueryResult rows_with_vector_sizes(const QueryResult& rows, Format format) {
  QueryResult shown{rows.columns, {}};
  for (const std::vector<Value>& row : rows.rows) {
    std::vector<Value>& cells = shown.rows.emplace_back();
    for (const Value& cell : row) {
      const auto* const object = cell.as<Value::Object>();
      if (format == Format::table || object == nullptr || cell.tag() == Value::Tag::kPath) {
        cells.push_back(with_vector_sizes(cell));
        continue;
      }
      Value::Object members{object->names, {}};
      for (const Value& member : object->values)
        members.values.push_back(with_vector_sizes(member));
      cells.push_back(Value::tagged(cell.tag(), std::move(members)));
    }
  }
  return shown;
}

/// `columns`, and `rows` as objects.
Value::Object rows_as_object(const QueryResult& rows) {
  Value::List objects;
  for (const auto& row : rows.rows) objects.emplace_back(Value::Object{rows.columns, row});
  Value::Object out;
  append_field(out, "columns", Value::List(rows.columns.begin(), rows.columns.end()));
  append_field(out, "rows", std::move(objects));
  return out;
}

}  // namespace

std::uint64_t bytes_below(env::FileSystem& files, const std::string& path) {
  std::uint64_t bytes = 0;
  std::vector<std::string> left{path};
  while (!left.empty()) {
    const std::string next = std::move(left.back());
    left.pop_back();
    const auto info = files.stat(next);
    if (!info) continue;
    if (!info->is_directory) {
      bytes += info->size_bytes;
      continue;
    }
    const auto names = files.list(next);
    if (!names) continue;
    for (const std::string& name : *names) left.push_back(env::join(next, name));
  }
  return bytes;
}

bool is_recorded(const Receipt& receipt) {
  return receipt.commit || receipt.key_valid_until_ms != 0;
}

Error unprinted_commit(const Value::Object& receipt, const Error& cause) {
  if (cause.detail("committed") != nullptr) return cause;
  Error error =
      base::after_commit("the change is committed; only its result could not be delivered", cause);
  for (std::size_t i = 0; i < receipt.names.size(); ++i) {
    const std::string& name = receipt.names[i];
    const auto* const text = receipt.values[i].as<std::string>();
    if (text != nullptr && (name == "commit" || name == "key")) error = error.with(name, *text);
  }
  return error.with("remedy", "do not repeat the command");
}

bool is_state_damage(const Error& error) {
  const std::string* const directory = error.detail("directory");
  return error.code() == ErrorCode::corrupt && directory != nullptr &&
         directory->ends_with("/state");
}

OpenOptions Call::open_options() const {
  OpenOptions open;
  open.lock_wait_ms = milliseconds_of(arguments_, kWait).value_or(open.lock_wait_ms);
  open.background_projections = arguments_.session != nullptr;  // otherwise closing advances them
  open.accept_clock = arguments_.has(kAcceptClock);
  if (auto configured = embedding_from_environment()) open.embedding = *std::move(configured);
  open.process_name =
      fmt::format("braid {} {}", arguments_.operation().name, printable_graph_of(arguments_));
  return open;
}

Result<Graph> Call::open_for_reading(const OpenOptions& open) const {
  BRAID_ASSIGN(Graph graph, reader(open));
  if (!holds_graph()) BRAID_TRY(engine::transfer::show_last_commits(graph));
  return graph;
}

Result<Snapshot> Call::read_version() const {
  BRAID_ASSIGN(const Graph graph, open_for_reading());
  return read_snapshot(graph, arguments_);
}

Result<Snapshot> Call::read_domains() const {
  BRAID_ASSIGN(const Graph graph, open_for_reading());
  return domain_snapshot(graph);
}

Status Call::write_graph(const std::function<Status(Graph&)>& body) const {
  return with_writer([&](Graph& graph) -> Status {
    const auto notes = clock_notes(arguments_, graph);
    BRAID_TRY(body(graph));  // a failed operation reports only its error
    for (const base::MarkedText& text : notes) note("wrong_clock", text);
    return Unit{};
  });
}

Result<std::uint64_t> Call::folder_bytes(const char* folder) const {
  return bytes_below(files(), env::join(printable_graph_of(arguments_), folder));
}

Result<engine::OutputTarget*> Call::output_files() {
  return Error(ErrorCode::unsupported, "this request cannot write files");
}

Result<std::unique_ptr<Rejects>> Call::open_rejects(const std::string& /*name*/,
                                                    const std::vector<std::string>& /*inputs*/) {
  return Call::output_files().error();
}

Host& Call::host() const {
  static Host none;
  return none;
}

Result<std::string> Call::read_input(const std::string& name, std::size_t size_bytes_max) {
  const LoadSource input = stream_input(name);
  std::string bytes;
  std::string piece(std::size_t{64} << 10U, '\0');
  while (bytes.size() <= size_bytes_max) {
    BRAID_ASSIGN(const std::size_t count, input.read(piece.data(), piece.size()));
    if (count == 0) return bytes;
    BRAID_TRY(host().hold(2 * count));  // a source or a value is a copy
    bytes.append(piece, 0, count);
  }
  return Error(ErrorCode::resource_limit,
               fmt::format("{} is larger than {} bytes", input.name, size_bytes_max))
      .with("limit", size_bytes_max);
}

Result<std::string> Call::read_source(const std::string& name, std::size_t size_bytes_max) {
  BRAID_ASSIGN(std::string text, read_input(name, size_bytes_max));
  source_ = Source{name == kStandardInput ? std::string(kStandardInputName) : name, text};
  return text;
}

Status Call::send(Reply reply) {
  if (reply.is_record || wants_json(arguments_))
    return send_bytes(json_line(std::move(reply.value), arguments_.has(kJsonSafeIntegers)));
  if (reply.text) return send_bytes(*reply.text);
  if (is_terminal()) reply.value = short_receipt(std::move(reply.value));
  return send_bytes(object_lines(reply.value));
}

Status Call::send_rows(const QueryResult& rows, bool continues) {
  const Format format = format_of(arguments_);
  if (is_csv(format) && !is_terminal()) {
    // Excel reads a file as UTF-8 only if it has a byte order mark.
    if (format == Format::csv_excel && !has_output_) BRAID_TRY(reply_bytes(base::kByteOrderMark));
    if (format == Format::csv && !has_noted_formulas_ && has_formula_text(rows)) {
      has_noted_formulas_ = true;
      note("formula_text",
           "some text begins with =, +, - or @, which a spreadsheet runs as a formula; use <format "
           "csv-excel> for spreadsheets"_refs);
    }
  }
  return write_rows([this](std::string_view bytes) { return send_bytes(bytes); }, rows,
                    {format, arguments_.has(kJsonSafeIntegers), continues, is_terminal()});
}

Status Call::reply(Value::Object object) {
  has_begun_ = has_output_ = true;
  if (omits_vectors(arguments_)) omit_vectors(object);
  return send({std::move(object)});
}

Status Call::reply(Value::Object object, std::string_view text) {
  has_begun_ = has_output_ = true;
  if (omits_vectors(arguments_)) omit_vectors(object);
  return send({std::move(object), text});
}

Status Call::reply_record(Value::Object object) {
  has_begun_ = has_output_ = true;
  return send({.value = std::move(object), .is_record = true});
}

Status Call::reply_rows(const QueryResult& rows, bool continues) {
  has_begun_ = true;
  const Format format = format_of(arguments_);
  const bool is_for_people = format == Format::table || format == Format::kv;
  if (is_for_people && shown_vectors(arguments_) == Vectors::kSize)
    return send_rows(rows_with_vector_sizes(rows, format), continues);
  if (!omits_vectors(arguments_)) return send_rows(rows, continues);
  if (format == Format::json) return reply(rows_as_object(rows));
  VectorOmitter omitter;
  if (is_csv(format)) {
    QueryResult rest = rows;
    omitter.omit(rest);
    return send_rows(rest, continues);
  }
  for (const std::vector<Value>& row : rows.rows) {
    Value::Object object{rows.columns, row};
    omitter.omit(object);
    BRAID_TRY(reply_bytes(json_line(std::move(object), arguments_.has(kJsonSafeIntegers))));
  }
  return Unit{};
}

Status Call::reply_bytes(std::string_view bytes) {
  has_begun_ = has_output_ = true;
  Status sent = send_bytes(bytes);
  return sent ? sent : output_failure(sent.error());
}

Error Call::output_failure(const Error& cause) const {
  return committed_ ? unprinted_commit(*committed_, cause) : cause;
}

ExportSink Call::output_sink() {
  return [this](std::string_view piece) { return reply_bytes(piece); };
}

Value::Object Call::report_receipt(const Receipt& receipt) {
  receipt_ = receipt;
  return receipt_object(receipt);
}

Value::Object Call::report_receipt(const BranchReceipt& receipt) {
  receipt_ = {};
  receipt_.commit = receipt.commit;
  receipt_.version = receipt.version;
  receipt_.position = receipt.position;
  receipt_.key = receipt.key;
  receipt_.key_valid_until_ms = receipt.key_valid_until_ms;
  receipt_.replayed = receipt.replayed;
  return branch_receipt_object(receipt);
}

Status Call::reply_committed(const Value::Object& receipt, std::string_view text) {
  Status sent = text.empty() ? reply(receipt) : reply(receipt, text);
  if (sent) sent = flush();
  committed_ = receipt;
  return sent ? sent : output_failure(sent.error());
}

Status Call::reply_receipt(const Receipt& receipt, std::string_view unchanged_reason) {
  const Value::Object object = report_receipt(receipt);
  BRAID_TRY(is_recorded(receipt) ? reply_committed(object) : reply(object));
  BRAID_TRY(flush());
  if (receipt.commit || wants_json(arguments_)) return Unit{};
  notify({.text = fmt::format("nothing changed: {}\n", unchanged_reason)});
  if (arguments_.has(kFence) && !receipt.replayed)
    notify({.text = "the branch now has this fence\n"});
  return Unit{};
}

Status Call::reply_rows_and_receipt(const QueryResult& rows, Value::Object receipt) {
  const Format format = format_of(arguments_);
  if (format == Format::json) {
    append_fields(receipt, rows_as_object(rows));
    return reply(std::move(receipt));
  }
  BRAID_TRY(reply_rows(rows));
  if (!is_streamable(format)) {
    BRAID_TRY(reply_bytes("\n"));
    return reply(std::move(receipt));
  }
  // The result holds only rows, so that it is a valid file of its format.
  BRAID_TRY(flush());
  notify({receipt, object_lines(receipt)});
  return Unit{};
}

Status Call::reply_returned(const StatementResult& result) {
  return reply_returned(result, report_receipt(result.receipt));
}

Status Call::reply_returned(const StatementResult& result, Value::Object receipt) {
  if (result.returned.rows_unavailable) {
    append_field(receipt, "rows_unavailable", true);
    return is_recorded(result.receipt) ? reply_committed(receipt) : reply(receipt);
  }
  Status sent = reply_rows_and_receipt(result.returned, receipt);
  if (sent) sent = flush();
  if (sent || !is_recorded(result.receipt)) return sent;
  return unprinted_commit(receipt, sent.error());
}

void Call::warn(const Warning& warning) const {
  notify({warning_members("warning", warning, warning),
          fmt::format("warning: {}\n", printable(warning)), warning});
}

void Call::note(const Warning& warning) const {
  notify({warning_members("notice", warning.message(), warning),
          fmt::format("note: {} [{}]\n", printable(warning.message()), warning.code()), warning});
}

std::string Call::text_of(const Notice& notice) const {
  return wants_json(arguments_) && !notice.value.names.empty() ? json_line(notice.value)
                                                               : notice.text;
}

Status Call::confirm(const std::string& consequence) const {
  return arguments_.has(kYes) ? Unit{} : ask(consequence);
}

Status Call::ask(const std::string& question) const {
  return Error(ErrorCode::confirmation_required, question).with("remedy", "add <yes>"_refs);
}

Status Call::check_binary_output(std::string_view format) const {
  if (!is_terminal()) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format("the format {} is binary and is not written to a terminal", format))
      .with("remedy", fmt::format("redirect the output, for example with > rows.{}", format));
}

}  // namespace braid::ops
