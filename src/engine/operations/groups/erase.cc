// SPDX-License-Identifier: Apache-2.0
// Operations: erase, erasures.
#include "braid/erase.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"

namespace braid::ops::erase_group {
namespace {

constexpr Field kNode = rows_field("node", "Erase a node, its edges and its series; repeatable");
constexpr Field kEdge = rows_field("edge", "Erase an edge; repeatable");
constexpr Field kData{
    .name = "data",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help = "Erase the rows of a CSV, JSON, Parquet or Arrow table of keys; - for standard input"};
constexpr Field kNodeType{.name = "type",
                          .placeholder = "TYPE",
                          .help = "The node type of all rows in <data>"_refs,
                          .needs = "data",
                          .excludes = "edge_type"};
constexpr Field kEdgeType{.name = "edge_type",
                          .placeholder = "TYPE",
                          .help = "The edge type of all rows in <data>"_refs,
                          .needs = "data"};
constexpr Field kActorName{.name = "actor_name",
                           .placeholder = "NAME",
                           .help = "Erase an actor's name; the commits keep their pseudonym"};
constexpr Field kIfExists =
    flag_field("if_exists", "Skip the rows or the name that match nothing, instead of failing");
constexpr Field kDryRun = flag_field("dry_run", "Only report what would be erased");

constexpr const char* kNotReached =
    "backups, exports and other copies; values repeated in other rows, in domains other than jobs "
    "and the nodes' series, or in commit metadata; readers that are still open";

Result<EraseOptions> erase_options_of(Call& call) {
  const Arguments& arguments = call.arguments();
  const bool has_rows = arguments.has(kNode) || arguments.has(kEdge) || arguments.has(kData);
  if (has_rows == arguments.has(kActorName))
    return Error(ErrorCode::bad_request,
                 "give either <node>, <edge> or <data>, or <actor_name>"_refs);
  EraseOptions what;
  if (!has_rows) what.actor_name = arguments.text(kActorName);
  if (arguments.has(kData)) {
    const bool is_edge = arguments.has(kEdgeType);
    BRAID_ASSIGN(const Graph graph, call.open_for_reading());
    BRAID_ASSIGN(what.rows,
                 engine::read_row_list(graph, call.stream_input(arguments.text(kData)),
                                       arguments.text(is_edge ? kEdgeType : kNodeType), is_edge));
  }
  BRAID_TRY(append_named_rows(arguments, kNode, kEdge, what.rows));
  const WriteOptions who = write_options_of(arguments);
  what.actor = who.actor;
  what.purpose = who.purpose;
  what.if_exists = arguments.has(kIfExists);
  what.dry_run = arguments.has(kDryRun);
  return what;
}

Value::List row_name_list(const std::vector<RowName>& rows) {
  Value::List list;
  for (const RowName& row : rows) {
    list.emplace_back(
        columnar::make_fields({{row.is_edge ? "edge" : "type", row.type}, {"id", row.id}}));
  }
  return list;
}

Value::Object erase_object(const EraseReport& report) {
  Value::List jobs;
  for (const job::JobId id : report.jobs) jobs.emplace_back(id.value);
  const std::optional<bool> keeps = report.bucket_keeps_versions;
  Value::Object object = columnar::make_fields(
      {{"position", report.position ? Value(report.position->value) : Value()},
       {"nodes", report.erased.nodes},
       {"edges", report.erased.edges},
       {"names", report.erased.names},
       {"series", report.series},
       {"jobs", std::move(jobs)},
       {"unmatched", row_name_list(report.unmatched)},
       {"records_rewritten", report.records_rewritten},
       {"data_files_rewritten", report.data_files_rewritten},
       {"bucket_keeps_versions", keeps ? Value(*keeps) : Value()},
       {"not_reached", std::string(keeps == true ? "the bucket's earlier object versions; " : "") +
                           (report.derived_ids.empty() ? "" : "the ids in derived_ids; ") +
                           kNotReached}});
  if (!report.namesakes.empty()) {
    append_field(object, "namesakes", row_name_list(report.namesakes));
  }
  if (!report.derived_ids.empty()) {
    append_field(object, "derived_ids", row_name_list(report.derived_ids));
  }
  return object;
}

void reply_notes(const Call& call, const EraseReport& report) {
  if (!report.namesakes.empty()) {
    call.note("erasure_traces",
              "rows that may be other versions of these remain; see \"namesakes\", and erase "
              "them too if they were relabelled before the conversion");
  }
  if (!report.derived_ids.empty()) {
    call.note(
        "erasure_traces",
        "MERGE derived the ids of remaining rows from rows that are gone, so they can confirm a "
        "guess of an erased value; see \"derived_ids\", and erase those rows too");
  }
  if (report.keeps_key_hashes) {
    call.note(
        "erasure_traces",
        "a source or a clone may still have these rows, so salted hashes of their keys remain "
        "to keep them out; the hashes can confirm a guess of a key");
  }
  if (report.bucket_keeps_versions == false) return;
  call.note(
      "erasure_traces",
      fmt::format(
          "{}: erased data stays in the earlier versions of the graph's objects until you delete "
          "them or a lifecycle rule expires them",
          report.bucket_keeps_versions
              ? "the bucket keeps versions"
              : "the bucket does not tell whether it keeps versions; if so"));
}

Status run_erase(Call& call) {
  BRAID_ASSIGN(const EraseOptions what, erase_options_of(call));
  if (!what.dry_run)
    BRAID_TRY(call.confirm("the data will be erased permanently from all branches and history"));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const EraseReport report, braid::erase(graph, what));
    BRAID_TRY(call.reply(erase_object(report)));
    reply_notes(call, report);
    if (report.unfinished) return *report.unfinished;
    return Unit{};
  });
}

Status run_erasures(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<ErasureInfo> erasures, list_erasures(graph));
  QueryResult result;
  result.columns = {"position", "time", "actor", "purpose", "nodes", "edges", "names"};
  for (const ErasureInfo& one : erasures) {
    result.rows.push_back({one.position.value, DateTime{one.time_ms}, one.actor, one.purpose,
                           one.erased.nodes, one.erased.edges, one.erased.names});
  }
  return call.reply_rows(result);
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "erase",
       .summary = "Remove nodes, edges or an actor's name from all history",
       .examples = {"braid erase shop.braid --node Person ada --yes",
                    "braid erase shop.braid --type Person --data leavers.csv --dry-run"},
       .fields = fields(kGraph, kNode, kEdge, kData, kNodeType, kEdgeType, kActorName, kIfExists,
                        kDryRun, kYes.with_help("Allow the data to be erased permanently"), kActor,
                        kPurpose, kLockFields),
       .access = {{kReclaim, kAdmin}, {"erase"}},
       .run = run_erase,
       .not_in = kIrreversible});
  table.push_back({.name = "erasures",
                   .summary = "List who erased data, when and why",
                   .examples = {"braid erasures shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = {{kAdmin}},
                   .run = run_erasures,
                   .not_in = kForOperators});
}

}  // namespace braid::ops::erase_group
