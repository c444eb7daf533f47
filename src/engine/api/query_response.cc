// SPDX-License-Identifier: Apache-2.0
#include "engine/api/query_response.h"

#include <iterator>
#include <utility>

#include "base/budget/budget.h"
#include "base/util/coding.h"
#include "base/util/quoting.h"
#include "base/value/value_text.h"
#include "braid/query_warnings.h"
#include "engine/admin/result_files.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/typed_json.h"
#include "engine/operations/reports.h"
#include "engine/operations/vector_fields.h"
#include "engine/operations/vectors.h"
#include "formats/json/json.h"
#include "formats/json/result_json.h"

namespace braid::api {
namespace {

constexpr std::string_view kRowMedia[] = {kJsonMedia, kNdjsonMedia, kArrowMedia, kArrowStreamMedia,
                                          kParquetMedia};
/// A longer JSON response is sent in pieces of about this size.
constexpr std::size_t kJsonPieceBytes = std::size_t{256} << 10U;

/// Of a response with warnings. Proxies refuse large headers.
constexpr std::size_t kHeadersMax = 8;

std::string header_text(std::string_view warning) { return base::printable_ascii(warning, 400); }

Result<QueryOptions> query_options(const Call& call, const StatementText& statement) {
  QueryOptions options;
  options.name = statement.name;
  options.language = statement.language;
  options.exact_search = call.flag("exact");
  options.partial_search = call.flag("partial");
  if (call.flag("profile")) options.mode = QueryOptions::Mode::kProfile;
  if (call.flag("explain")) options.mode = QueryOptions::Mode::kExplain;
  BRAID_ASSIGN(options.rows_max, count_field(call, "max_rows", 0));
  BRAID_ASSIGN(options.time_ms_max, count_field(call, "timeout_ms", 0, INT32_MAX));
  BRAID_ASSIGN(
      options.memory_bytes_max,
      count_field(call, "max_memory_bytes", options.memory_bytes_max, options.memory_bytes_max));
  return options;
}

/// Appends rows through a RowWriter, without their vectors if the request omits them.
class RowAppender {
 public:
  RowAppender(const Read& read, const RowWriter& writer)
      : writer_(writer),
        omits_(omits_vectors(read.call)),
        is_typed_(read.call.flag(kTypedValues)) {}

  void append(std::string& out, const std::vector<std::string>& columns,
              const std::vector<Value>& row) {
    if (!omits_) {
      writer_.append_row(out, columns, row);
      return;
    }
    Value::Object rest{columns, row};
    if (is_typed_) {
      omitter_.omit(columns, rest.values);
    } else {
      omitter_.omit(rest);
    }
    writer_.append_row(out, rest.names, rest.values);
  }
  Value::List omitted() const { return omitter_.names(); }

 private:
  const RowWriter& writer_;
  bool omits_;
  bool is_typed_;
  ops::VectorOmitter omitter_;
};

Status send_json_rows(const Read& read, RowWriter& writer) {
  Call& call = read.call;
  BRAID_ASSIGN(engine::TypedResult rows, run_read(read));
  QueryResult& result = rows.result;
  writer.name_columns(result.columns);
  std::string out;
  out.reserve(512);
  out += "{\"query_name\":";
  columnar::append_json_string(out, read.statement.shown_name);
  const bool is_past = call.field("snapshot") != nullptr;
  out += is_past ? R"(,"target":{"snapshot":)" : R"(,"target":{"branch":)";
  columnar::append_json_string(out, is_past ? call.text("snapshot") : call.branch());
  out += "},";
  writer.append_state(out, read.snapshot);
  out.append(",\"row_count\":").append(std::to_string(result.rows.size())).append(",\"columns\":[");
  for (const std::string& name : result.columns) {
    if (out.back() != '[') out += ',';
    columnar::append_json_string(out, name);
  }
  out += ']';
  if (call.flag(kTypedValues)) append_column_types(out, rows.types);
  if (!rows.warnings.empty())
    out.append(",\"warnings\":").append(json::to_text(text_list(rows.warnings)));
  out += ",\"rows\":[";
  static const Headers headers{{"Content-Type", std::string(kJsonMedia)}};
  bool has_begun = false;
  RowAppender appender(read, writer);
  for (std::size_t i = 0; i < result.rows.size(); ++i) {
    if (i > 0) out += ',';
    appender.append(out, result.columns, result.rows[i]);
    if (out.size() < kJsonPieceBytes) continue;
    if (!std::exchange(has_begun, true)) {
      std::uint64_t bytes = 0;  // they stay for as long as the client takes
      for (const auto& row : result.rows) {
        for (const Value& cell : row) bytes += base::memory_of(cell);
      }
      BRAID_TRY(call.hold(bytes));
      BRAID_TRY(call.begin(200, headers));
    }
    BRAID_TRY(call.write(out));
    out.clear();
  }
  out += ']';
  if (const Value::List omitted = appender.omitted(); !omitted.empty())
    out.append(",\"").append(ops::kOmittedVectors).append("\":").append(json::to_text(omitted));
  out += "}\n";
  return has_begun ? call.write(out) : call.send(200, headers, out);
}

Headers rows_headers(const Read& read, const std::vector<Warning>& warnings) {
  Headers headers = snapshot_headers(read.snapshot);
  for (const Warning& warning : warnings) {
    if (headers.size() < kHeadersMax) headers.emplace_back("Braid-Notice", header_text(warning));
  }
  return headers;
}

Status send_ndjson_rows(const Read& read, RowWriter& writer) {
  const StatementText& statement = read.statement;
  BRAID_ASSIGN(QueryCursor cursor,
               read.snapshot.stream(statement.text, statement.parameters, read.options));
  std::vector<std::string> columns = cursor.columns();
  writer.name_columns(columns);
  // The first rows tell whether the answer is empty.
  BRAID_ASSIGN(auto rows, cursor.next());
  std::vector<Warning> warnings =
      query_warnings(read.snapshot, statement.text, statement.parameters, statement.language);
  warnings.insert(warnings.end(), cursor.warnings().begin(), cursor.warnings().end());
  BodyStream body(read.call, kNdjsonMedia, rows_headers(read, warnings));
  RowAppender appender(read, writer);
  const auto write_all = [&]() -> Status {
    for (std::string out; !rows.empty(); out.clear()) {
      for (const std::vector<Value>& row : rows) {
        appender.append(out, columns, row);
        out += '\n';
      }
      BRAID_TRY(body.write(out));
      BRAID_ASSIGN(rows, cursor.next());
    }
    return Unit{};
  };
  return body.end(write_all());
}

/// An Arrow file is a signature, a stream, a footer, the footer's length and a second signature.
Status write_arrow_stream(const engine::TypedResult& rows, BodyStream& body) {
  constexpr std::size_t kTrailerBytes = 10;
  constexpr std::size_t kHeldBytes = std::size_t{1} << 20U;
  std::size_t start = 8;
  std::string held;
  const auto sink = [&](std::string_view piece) -> Status {
    held += piece;
    if (held.size() < 2 * kHeldBytes) return Unit{};
    const std::size_t ready = held.size() - kHeldBytes;
    BRAID_TRY(body.write(std::string_view(held).substr(start, ready - start)));
    held.erase(0, ready);
    start = 0;
    return Unit{};
  };
  BRAID_TRY(engine::write_arrow_result(rows, sink));
  base::ByteReader trailer(std::string_view(held).substr(held.size() - kTrailerBytes));
  const std::size_t footer_bytes = trailer.u32() + kTrailerBytes;
  if (start + footer_bytes > held.size())
    return Error(ErrorCode::resource_limit,
                 "the result has too many columns for an Arrow stream; request an Arrow file");
  return body.write(std::string_view(held).substr(start, held.size() - footer_bytes - start));
}

}  // namespace

shape::Field vectors_field() { return shape::flag("vectors", ops::kVectorsHelp); }

shape::Field omitted_vectors_field() {
  return shape::list(shape::text(ops::kOmittedVectors, "Where `vectors: false` omitted a vector"));
}

bool omits_vectors(const Call& call) {
  return call.field(ops::kVectors.name) != nullptr && !call.flag(ops::kVectors.name);
}

void apply_vectors_field(const Call& call, Value::Object& body) {
  if (omits_vectors(call)) ops::omit_vectors(body);
}

shape::Fields limit_fields() {
  return {shape::integer("timeout_ms", "A time limit below the server's"),
          shape::integer("max_memory_bytes", "A memory limit below the server's")};
}

shape::Fields read_option_fields() {
  using shape::branch, shape::flag, shape::integer, shape::join, shape::snapshot;
  return join({branch(), snapshot(), flag("explain", "Return the plan instead of the rows"),
               flag("profile", "Run the query, and return the plan with row counts"),
               flag("partial", ops::kPartialHelp),
               flag("exact", "Compare every vector instead of using an approximate index"),
               flag("safe_integers", "Write integers beyond 2^53 as strings"),
               integer("max_rows", "Fail if the result has more rows"), vectors_field()},
              limit_fields());
}

shape::Fields read_shape() {
  using shape::integer, shape::list, shape::nullable, shape::object, shape::required, shape::text;
  return {required(text("query_name", "The name of the query; empty if none was given")),
          required(object("target",
                          {text("branch", "The branch; absent if `snapshot` was given"),
                           text("snapshot", "The `snapshot` of the request, if any")},
                          "What the request asked to read")),
          required(nullable(text("graph_commit_id", "The commit that was read"))),
          integer("version", "The version that was read"),
          required(integer("row_count", "The number of rows returned")),
          required(list(text("columns", "The names of the columns, in order"))),
          column_types_field(),
          list(text("warnings", "Probable mistakes in the query; absent if there are none")),
          required(list(object("rows", {}, "The rows, each with a member for each column"))),
          omitted_vectors_field()};
}

std::vector<std::string> row_media_types() {
  return {std::next(std::begin(kRowMedia)), std::end(kRowMedia)};
}

Status reply_with_rows(Call& call, StatementText statement) {
  BRAID_ASSIGN(Snapshot snapshot, call.snapshot());
  BRAID_ASSIGN(QueryOptions options, query_options(call, statement));
  BRAID_ASSIGN(const engine::Script script, statement.script());
  const Read read{call, statement, std::move(snapshot), std::move(options)};
  return script.each([&](std::size_t i) -> Status {
    statement.text = script.statement(i).text;
    if (i + 1 == script.size()) return call.reply_rows(read);
    BRAID_TRY(run_read(read));
    return Unit{};
  });
}

Result<engine::TypedResult> run_read(const Read& read) {
  return engine::query_with_types(read.snapshot,
                                  {read.statement.text, read.options.name, read.options.language},
                                  read.statement.parameters, read.options);
}

RowWriter::RowWriter(const Read& read)
    : is_typed_(read.call.flag(kTypedValues)),
      has_safe_integers_(read.call.flag("safe_integers")) {}

void RowWriter::append_state(std::string& out, const Snapshot& snapshot) const {
  out += "\"graph_commit_id\":";
  columnar::append_json(out, ops::commit_value(head_of(snapshot)));
  out.append(",\"version\":").append(std::to_string(snapshot.version().value));
}

void RowWriter::append_row(std::string& out, const std::vector<std::string>& columns,
                           const std::vector<Value>& row) const {
  if (is_typed_) {
    append_typed_row(out, row);
    return;
  }
  out += '{';
  for (std::size_t i = 0; i < row.size(); ++i) {
    if (i > 0) out += ',';
    columnar::append_json_string(out, columns[i]);
    out += ':';
    json::append_result(out, row[i], has_safe_integers_);
  }
  out += '}';
}

Status reply_rows_as_value(const Read& read) {
  Call& call = read.call;
  if (call.flag(kTypedValues) || call.flag("safe_integers")) return call.Call::reply_rows(read);
  BRAID_ASSIGN(engine::TypedResult rows, run_read(read));
  const char* const target = call.field("snapshot") != nullptr ? "snapshot" : "branch";
  Value::Object body =
      json::object({{"query_name", read.statement.shown_name},
                    {"target", json::object({{target, call.text(target, call.default_branch())}})},
                    {"graph_commit_id", ops::commit_value(head_of(read.snapshot))},
                    {"version", read.snapshot.version().value}});
  add_rows(body, std::move(rows.result), rows.warnings);
  apply_vectors_field(call, body);
  return call.reply(std::move(body));
}

Status send_rows(const Read& read, RowWriter& writer) {
  Call& call = read.call;
  const std::string_view media = preferred_media(call.header("accept"), kRowMedia);
  if (media == kJsonMedia) return send_json_rows(read, writer);
  if (media == kNdjsonMedia) return send_ndjson_rows(read, writer);
  BRAID_ASSIGN(engine::TypedResult rows, run_read(read));
  if (omits_vectors(call)) ops::VectorOmitter().omit(rows.result);
  BodyStream body(call, media, rows_headers(read, rows.warnings));
  if (media == kArrowStreamMedia) return body.end(write_arrow_stream(rows, body));
  if (media == kArrowMedia) return body.end(engine::write_arrow_result(rows, body.sink()));
  return body.end(engine::write_parquet_result(std::move(rows), body.sink()));
}

Status reply_with_typed(Call& call, Value::Object& head, engine::TypedResult rows) {
  ops::VectorOmitter omitter;
  if (omits_vectors(call)) omitter.omit(rows.result);
  omitter.report(head);
  return call.reply_typed(head, rows);
}

shape::Field rows_unavailable_field() {
  return shape::flag("rows_unavailable", "This replay lacks the rows; `warnings` says why");
}

void add_rows(Value::Object& body, QueryResult result, const std::vector<Warning>& warnings) {
  Value::List rows;
  for (std::vector<Value>& row : result.rows)
    rows.emplace_back(Value::Object{result.columns, std::move(row)});
  json::set(body, "row_count", std::uint64_t{rows.size()});
  json::set(body, "columns", text_list(result.columns));
  if (!warnings.empty()) json::set(body, "warnings", text_list(warnings));
  json::set(body, "rows", std::move(rows));
}

}  // namespace braid::api
