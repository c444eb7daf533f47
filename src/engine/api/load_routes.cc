// SPDX-License-Identifier: Apache-2.0
// /load, /load/ndjson and /load/file: the operation `load` with one input and OmniGraph's response.
#include <memory>
#include <utility>

#include "base/util/ascii.h"
#include "braid/input.h"
#include "engine/api/command_routes.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// These routes have other names for three fields of the operation.
constexpr std::pair<std::string_view, std::string_view> kOwnNames[] = {
    {"input_format", "format"}, {"skip_column", "skip"}, {"rejects", "skip_bad_rows"}};

/// The options of an input, and the fields of the operation that concern neither further files nor
/// RDF.
shape::Fields load_fields(const ops::Operation& load) {
  shape::Fields fields;
  for (Field field : fields_of(load)) {
    if (file_setting(load, field.name) == nullptr &&
        !base::is_one_of(field.name,
                         {"branch", "from", "mode", "infer", "dry_run", "rejects", "given_vectors",
                          "allow_empty", "source", "strategy", "accept"}))
      continue;
    for (const auto& [name, own] : kOwnNames) {
      if (field.name == name) field.name = own;
    }
    if (field.name == "mode")
      field = shape::choice("mode", {"append", "merge", "replace", "overwrite", "refresh"},
                            "How existing rows are treated; append by default. A refresh applies "
                            "what has changed since the last version of `source`");
    if (field.name == "quotes")
      field = shape::flag("quotes", "Whether double quotes enclose CSV fields");
    if (field.name == "format" || field.name == "date_order") field.choices.emplace_back("detect");
    if (field.name == "time_unit") field.choices.emplace_back("default");
    field.is_list = field.is_list || field.name == "columns";
    if (field.name != "no_header") fields.push_back(std::move(field));
  }
  fields.push_back(
      shape::text("name", "The name of the file, which can give the type of its rows"));
  return fields;
}

Value::Object operation_fields(const Call& call, const ops::Operation& load) {
  Value::Object given = json::object({{"yes", true}});
  if (call.presets().ids == IdStyle::kOmniGraph) json::set(given, "ids", "omnigraph");
  for (const ops::Field& field : load.fields) {
    std::string_view name = field.name;
    for (const auto& [other, own] : kOwnNames) name = name == other ? own : name;
    const Value* const value = field.is_file() || field.is_local ? nullptr : call.field(name);
    if (value == nullptr || *value == Value("") ||
        (!field.choices.empty() && (*value == Value("detect") || *value == Value("default"))))
      continue;
    json::set(given, field.name, *value);
  }
  if (call.field("quotes") != nullptr)
    json::set(given, "quotes", call.flag("quotes") ? "yes" : "no");
  if (const Value* const names = call.field("columns"))
    json::set(given, "columns", json::to_text(*names));
  return given;
}

/// Keeps what the operation reports, for the response of these routes.
class LoadCall final : public ServedCall {
 public:
  using ServedCall::ServedCall;

  void add_bad_row(const Error& cause) {
    if (++bad_row_count > kBadRowsReported) return;
    const Error error = outer().for_caller(cause);
    Value::Object entry = json::object({{"error", error.message()}});
    for (const auto& [name, value] : error.details()) json::set(entry, name, value);
    listed_rows.emplace_back(std::move(entry));
  }

  /// The members of the result that only a refresh has.
  Value::Object refreshed;
  mutable Value::List warnings;
  Value::List listed_rows;
  std::uint64_t bad_row_count = 0;

 private:
  struct Skipped final : ops::Rejects {
    explicit Skipped(LoadCall& to) : owner(&to) {}
    Status add(const BadRow& row) override {
      owner->add_bad_row(row.error);
      return Unit{};
    }
    LoadCall* owner;
  };

  Result<std::unique_ptr<ops::Rejects>> open_rejects(
      const std::string& /*name*/, const std::vector<std::string>& /*inputs*/) override {
    return std::unique_ptr<ops::Rejects>(std::make_unique<Skipped>(*this));
  }
  void notify(const ops::Notice& notice) const override {
    if (json::find(notice.value, "kind") == nullptr) return;
    Value::Object entry = json::object({{"message", json::value_in(notice.value, "warning")}});
    for (const char* const name : {"kind", "line", "column", "code", "class"})
      json::set(entry, name, json::value_in(notice.value, name));
    // It is the table of a file that has several, or the name that the request gave.
    const std::string file = json::text_in(notice.value, "file");
    if (!base::is_one_of(file, {"", "<body>", "<data>"})) json::set(entry, "file", file);
    warnings.emplace_back(std::move(entry));
  }
  Status send(ops::Reply reply) override {
    if (json::find(reply.value, "outcome") == nullptr) return Unit{};
    for (const char* const name : {"outcome", "conflicts", "changed_rows", "request", "branch"}) {
      if (const Value* const value = json::find(reply.value, name))
        json::set(refreshed, name, *value);
    }
    return Unit{};
  }
  Status send_bytes(std::string_view /*bytes*/) override { return Unit{}; }
};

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

Status run_load(Call& call, LoadSource source, bool is_csv = false) {
  const ops::Operation& row = *ops::row_named("load");
  BRAID_TRY(call.write_options());  // checks the headers
  Value::Object given = operation_fields(call, row);
  if (is_csv && json::find(given, "input_format") == nullptr)
    json::set(given, "input_format", "csv");
  BRAID_ASSIGN(CommandRequest request, request_of(row, given));
  source.name = call.text("name", source.name);
  request.inputs.lend(source);
  request.arguments.set(row.named("data"), {source.name});
  request.arguments.file_groups.push_back({{source.name}, {}});
  BRAID_TRY(apply_caller(call, request.arguments));
  BRAID_TRY(request.arguments.check_together());
  const WriteOptions options = ops::write_options_of(request.arguments);
  const std::string from = call.text("from");
  const bool is_new_branch = !from.empty() && !call.flag("dry_run") &&
                             call.is_allowed({Action::kRead, options.branch}) &&
                             !call.graph().read(options.branch);
  LoadCall load(call, request);
  if (const Status done = row.run(load); !done) {
    for (const Error& error : load.bad_rows()) load.add_bad_row(error);
    if (!load.refreshed.names.empty()) return call.reply_error(done.error(), load.refreshed);
    if (load.listed_rows.empty()) return done.error();
    return call.reply_error(done.error(), json::object({{"bad_rows", load.listed_rows}}));
  }
  const Receipt& receipt = load.receipt();
  Value::Object body =
      json::object({{"uri", graph_uri(call)},
                    {"branch", options.branch},
                    {"base_branch", ops::text_or_null(from)},
                    {"branch_created", is_new_branch && !receipt.replayed},
                    {"mode", call.text("mode", "append")},
                    {"total_entities", receipt.nodes_inserted + receipt.nodes_updated +
                                           receipt.edges_inserted + receipt.edges_updated}});
  add_loaded_types(body, call, receipt, options.branch);
  add_receipt(body, receipt, options);
  for (std::size_t i = 0; i < load.refreshed.names.size(); ++i)
    json::set(body, load.refreshed.names[i], load.refreshed.values[i]);
  json::set(body, "warnings", std::move(load.warnings));
  json::set(body, "rows_skipped", load.bad_row_count);
  json::set(body, "bad_rows", std::move(load.listed_rows));
  return call.reply(std::move(body));
}

Status handle_load(Call& call) {
  return run_load(call, LoadSource::from_text("<data>", call.text("data")));
}

Status handle_load_file(Call& call) {
  const std::string* const media = call.header("content-type");
  return run_load(call, call.body(), media != nullptr && bare_media_type(*media) == kCsvMedia);
}

}  // namespace

void add_load_routes(Routes& routes) {
  using shape::Fields, shape::flag, shape::integer, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields of_file = load_fields(*ops::row_named("load"));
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
      text("outcome", "Of a refresh: already_up_to_date or merged"),
      list(object("conflicts", {}, "The conflicts of a refresh, with their resolutions")),
      list(object("changed_rows", {}, "The first rows that a dry run of a refresh finds changed")),
      integer("request", "The merge request that a refresh of a protected branch has opened"),
      integer("rows_skipped", "The number of bad rows that were skipped"),
      list(object("bad_rows", {}, "The errors of the first of those rows"))};
  Route route{
      .name = "load",
      .method = "POST",
      .path = "/graphs/{graph}/load",
      .summary = "Load JSON Lines from a string as one commit",
      .actions = {Action::kChange, Action::kBranchCreate, Action::kRead, Action::kSchemaApply},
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
  route.request = of_file;
  route.request_types = {std::string(kNdjsonMedia)};
  route.handle = handle_load_file;
  routes.push_back(route);

  route.name = "load_file";
  route.path = "/graphs/{graph}/load/file";
  route.summary = "Load a table, a graph file, a database or a workbook as one commit";
  for (const std::string_view media :
       {kBytesMedia, kCsvMedia, kJsonMedia, kParquetMedia, kArrowMedia, kArrowStreamMedia})
    route.request_types.emplace_back(media);
  route.request_types.insert(route.request_types.end(),
                             {"application/xml", "application/graphml+xml", "application/gexf+xml",
                              "application/vnd.sqlite3",
                              "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"});
  routes.push_back(std::move(route));
}

}  // namespace braid::api
