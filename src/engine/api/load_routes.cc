// SPDX-License-Identifier: Apache-2.0
// /load, /load/ndjson and /load/file.
#include <span>
#include <utility>

#include "braid/input.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/input_options.h"
#include "engine/operations/reports.h"
#include "engine/operations/vector_fields.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// How the rows of any input become nodes or edges.
shape::Fields row_option_fields() {
  using shape::choice, shape::flag, shape::integer, shape::list, shape::text;
  return {text("type", "The node or edge type of all rows"),
          text("from_column", "The column with an edge's source"),
          text("to_column", "The column with an edge's target"),
          text("from_type", "The node type of the sources, if the edge type has several"),
          text("to_type", "The node type of the targets, if the edge type has several"),
          text("id_column", "The column that identifies a row"),
          choice("ids", {"braid", "omnigraph"}, "How JSON Lines records write keys as ids"),
          list(text("rename", "COLUMN=PROPERTY")),
          list(text("skip", "A column that is not loaded")),
          flag("create_nodes", "Create missing endpoints"),
          choice("undirected", {"yes", "no"}, "Whether the edges have no direction"),
          text("list_delimiter", "Separates the elements of a list; a semicolon by default"),
          choice("decimal_mark", {".", ","}, "The decimal mark; detected by default"),
          choice("date_order", {"detect", "dmy", "mdy"},
                 "Whether the day or the month is first in 01/02/2026"),
          integer("years_from", "The first of the 100 years that a two-digit year can mean"),
          flag("truncate_times", "Drop the part of a time that its property cannot hold"),
          choice("time_unit", {"default", "days", "s", "ms", "us", "ns", "digits"},
                 "The unit of an integer in a Date or DateTime; digits is YYYYMMDD"),
          flag("foreign_key", "Read only the endpoints, and skip rows with a null endpoint"),
          flag("skip_dangling", "With foreign_key, skip rows whose endpoint does not exist")};
}

/// How an input other than JSON Lines is read.
shape::Fields format_option_fields() {
  using shape::choice, shape::flag, shape::integer, shape::list, shape::text;
  return {choice("format",
                 {"detect", "json", "csv", "parquet", "arrow", "graphml", "gexf", "gml", "mtx",
                  "sqlite", "xlsx"},
                 "Detected from the content by default"),
          text("json_rows", "The member that holds the array of rows"),
          text("delimiter", "The CSV field delimiter, or tab; detected by default"),
          text("encoding", "The text encoding, such as windows-1252; detected by default"),
          flag("header", "Whether the CSV has a header"),
          list(text("columns", "The names of the CSV columns")),
          list(text("null", "A CSV field that means null")),
          text("table", "The table of a database, the sheet of a workbook, or nodes or edges"),
          flag("quotes", "Whether double quotes enclose CSV fields"),
          integer("skip_lines", "The number of lines or rows above the header"),
          choice("total_row", {"keep", "skip"}, "For a row of totals; detected by default"),
          choice("after_gap", {"keep", "skip"}, "For the rows of a sheet after a gap in its table"),
          flag("skip_hyperedges", "Leave out the hyperedges of a graph file"),
          choice("spaces", {"trim", "keep"}, "For spaces around an unquoted CSV field")};
}

Result<InputOptions> file_options(const Call& call) {
  InputOptions input;
  input.values.ids = call.presets().ids;
  for (const shape::Field& field : shape::join(row_option_fields(), format_option_fields())) {
    std::string_view name = field.name;
    std::vector<std::string> values = call.texts(name);
    if (call.flag(name) && name != "quotes") values = {""};
    if (const auto number = call.integer(name)) values = {std::to_string(*number)};
    if (name == "format") name = "input_format";
    if (name == "skip") name = "skip_column";
    for (const std::string& value : values) {
      if (name == "list_delimiter" && value.size() == 1) {  // also a line end or a quote
        input.values.list_delimiter = value.front();
        continue;
      }
      const std::string problem = ops::apply_input_field(name, value, input);
      if (!problem.empty()) return bad_field(field.name, "is not valid: " + problem);
    }
  }
  if (call.field("header") != nullptr) input.csv.has_header = call.flag("header");
  if (call.field("quotes") != nullptr) input.csv.has_quotes = call.flag("quotes");
  input.csv.columns = call.texts("columns");  // a name may contain a comma
  return input;
}

/// What a load reports while it runs.
struct LoadNotes {
  Value::List warnings;
  Value::List bad_rows;
  std::uint64_t bad_row_count = 0;
};

Result<LoadOptions> load_options(Call& call, LoadNotes& notes) {
  BRAID_ASSIGN(WriteOptions common, call.write_options());
  LoadOptions options{std::move(common)};
  options.mode = ops::enum_named<LoadMode>(ops::kLoadModeNames, call.text("mode", "merge"));
  if (call.staging()) options.branch = call.text("branch", call.staging()->branch);
  options.from = call.text("from");
  options.dry_run = call.flag("dry_run");
  options.skip_bad_rows = call.flag("skip_bad_rows");
  options.given_vectors = call.flag("given_vectors");
  options.allow_empty = call.flag("allow_empty");
  options.warn = [&](const LoadWarning& warning) {
    Value::Object entry = json::object({{"kind", warning.kind},
                                        {"message", call.for_caller(warning.marked)},
                                        {"line", warning.line},
                                        {"column", warning.column},
                                        {"code", warning.kind},
                                        {"class", std::string(name_of(warning.warning_class))}});
    // The table of a file that has several, or the name that the request gave.
    if (warning.file != "<body>" && warning.file != "<data>" && !warning.file.empty())
      json::set(entry, "file", warning.file);
    notes.warnings.emplace_back(std::move(entry));
  };
  options.bad_row = [&](const BadRow& row) -> Status {
    if (++notes.bad_row_count > kBadRowsReported) return Unit{};
    const Error error = call.for_caller(row.error);
    Value::Object entry = json::object({{"error", error.message()}});
    for (const auto& [name, value] : error.details()) json::set(entry, name, value);
    notes.bad_rows.emplace_back(std::move(entry));
    return Unit{};
  };
  return options;
}

void add_loaded_types(Value::Object& body, Call& call, const Receipt& receipt,
                      const std::string& branch) {
  Value::List nodes;
  Value::List edges;
  if (const auto commit = receipt.commit ? logged_commit(call, receipt.commit->to_string(), branch)
                                         : std::nullopt) {
    for (const TypeChange& each : commit->changes) {
      (each.is_edge ? edges : nodes)
          .emplace_back(json::object(
              {{"name", each.type}, {"entities_loaded", each.inserted + each.updated}}));
    }
  }
  json::set(body, "nodes", std::move(nodes));
  json::set(body, "edges", std::move(edges));
  json::set(body, "embedding_generation", Value());
}

Status run_load(Call& call, LoadSource source, InputOptions input) {
  source.name = call.text("name", source.name);
  LoadNotes notes;
  BRAID_ASSIGN(const LoadOptions options, load_options(call, notes));
  const bool is_new_branch = !options.from.empty() && !options.dry_run &&
                             call.is_allowed({Action::kRead, options.branch}) &&
                             !call.graph().read(options.branch);
  const Result<Receipt> receipt = call.load(call.graph(), {source.with(std::move(input))}, options);
  if (!receipt) {
    if (notes.bad_rows.empty()) return receipt.error();
    return call.reply_error(receipt.error(), json::object({{"bad_rows", notes.bad_rows}}));
  }
  Value::Object body =
      json::object({{"uri", graph_uri(call)},
                    {"branch", options.branch},
                    {"base_branch", ops::text_or_null(options.from)},
                    {"branch_created", is_new_branch && !receipt->replayed},
                    {"mode", call.text("mode", "merge")},
                    {"total_entities", receipt->nodes_inserted + receipt->nodes_updated +
                                           receipt->edges_inserted + receipt->edges_updated}});
  add_loaded_types(body, call, *receipt, options.branch);
  add_receipt(body, *receipt, options);
  json::set(body, "warnings", std::move(notes.warnings));
  json::set(body, "rows_skipped", notes.bad_row_count);
  json::set(body, "bad_rows", std::move(notes.bad_rows));
  return call.reply(std::move(body));
}

Status handle_load(Call& call) {
  BRAID_ASSIGN(InputOptions input, file_options(call));
  return run_load(call, LoadSource::from_text("<data>", call.text("data")), std::move(input));
}

Status handle_load_ndjson(Call& call) {
  BRAID_ASSIGN(InputOptions input, file_options(call));
  return run_load(call, call.body(), std::move(input));
}

Status handle_load_file(Call& call) {
  BRAID_ASSIGN(InputOptions input, file_options(call));
  const std::string* const media = call.header("content-type");
  if (input.format == InputFormat::kDetect && media != nullptr &&
      bare_media_type(*media) == kCsvMedia)
    input.format = InputFormat::kCsv;
  return run_load(call, call.body(), std::move(input));
}

}  // namespace

void add_load_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::choice, shape::flag, shape::integer, shape::join,
      shape::list, shape::nullable, shape::object, shape::required, shape::text;
  // A refresh has fields and results of its own, which /commands/load has.
  const auto modes = std::span(ops::kLoadModeNames).first(std::size(ops::kLoadModeNames) - 1);
  const Fields common{
      branch(),
      text("from", "Create the branch from this revision if it does not exist"),
      choice("mode", {modes.begin(), modes.end()},
             "How existing rows are treated; merge by default"),
      flag("dry_run", "Check the rows and commit nothing"),
      flag("skip_bad_rows", "Commit the valid rows instead of failing"),
      flag("given_vectors", ops::kGivenVectorsHelp),
      flag("allow_empty", "With the mode overwrite, let a table without rows empty its type"),
      text("name", "The name of the file, which can give the type of its rows")};
  const Fields of_rows = join(common, row_option_fields());
  const Fields of_file = join(of_rows, format_option_fields());
  const Fields loaded{
      required(text("name", "The name of the type")),
      required(integer("entities_loaded", "The number of its rows inserted or updated"))};
  const Fields response{
      text("uri", "The path of the graph on the server"),
      required(text("branch", "The branch of the load")),
      nullable(text("base_branch", "The `from` of the request, or null")),
      required(flag("branch_created", "Whether the load created the branch")),
      required(text("mode", "The mode of the load")),
      required(integer("total_entities", "The number of nodes and edges inserted or updated")),
      required(list(object("nodes", loaded, "The node types that the commit changed"))),
      required(list(object("edges", loaded, "The edge types that the commit changed"))),
      nullable(text("embedding_generation", "Always null; OmniGraph's clients expect it")),
      list(object("warnings", {}, "Each has a code, a class, a message, a line and a column")),
      integer("rows_skipped", "The number of bad rows that were skipped"),
      list(object("bad_rows", {}, "The errors of the first of those rows"))};
  Route route{.name = "load",
              .method = "POST",
              .path = "/graphs/{graph}/load",
              .summary = "Load JSON Lines from a string as one commit",
              .actions = {Action::kChange, Action::kBranchCreate, Action::kRead},
              .body = Route::Body::kLargeJson,
              .request = join({required(text("data", "One JSON record on each line"))}, of_file),
              .response = join(response, receipt_shape()),
              .operation = "load",
              .handle = handle_load};
  routes.push_back(route);

  route.name = "load_ndjson";
  route.path = "/graphs/{graph}/load/ndjson";
  route.summary = "Load a body of JSON Lines as one commit";
  route.body = Route::Body::kBytes;
  route.request = of_rows;
  route.request_types = {std::string(kNdjsonMedia)};
  route.handle = handle_load_ndjson;
  routes.push_back(route);

  route.name = "load_file";
  route.path = "/graphs/{graph}/load/file";
  route.summary = "Load a table, a graph file, a database or a workbook as one commit";
  route.request = of_file;
  for (const std::string_view media :
       {kBytesMedia, kCsvMedia, kJsonMedia, kParquetMedia, kArrowMedia, kArrowStreamMedia})
    route.request_types.emplace_back(media);
  route.request_types.insert(route.request_types.end(),
                             {"application/xml", "application/graphml+xml", "application/gexf+xml",
                              "application/vnd.sqlite3",
                              "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"});
  route.handle = handle_load_file;
  routes.push_back(std::move(route));
}

}  // namespace braid::api
