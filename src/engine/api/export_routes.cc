// SPDX-License-Identifier: Apache-2.0
// /export and the baseline of the change feed.
#include <iterator>

#include "braid/export.h"
#include "engine/api/changes.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

constexpr std::string_view kExportMedia[] = {kNdjsonMedia, kCsvMedia, kArrowMedia, kParquetMedia,
                                             "application/graphml+xml"};
constexpr ExportFormat kExportFormats[] = {ExportFormat::kJsonl, ExportFormat::kCsv,
                                           ExportFormat::kArrow, ExportFormat::kParquet,
                                           ExportFormat::kGraphml};

/// Keeps the records of one kind.
std::string records_of_kind(std::string_view lines, bool wants_edges) {
  std::string out;
  for (const std::string_view line : split_trimmed(lines, '\n')) {
    if (!line.empty() && line.starts_with("{\"edge\":") == wants_edges) out.append(line) += '\n';
  }
  return out;
}

Status handle_export(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  const ExportOptions options{call.texts("type_names"), call.flag("columns"), call.flag("lossy")};
  const std::string_view media = preferred_media(call.header("accept"), kExportMedia);
  BodyStream body(call, media, snapshot_headers(snapshot));
  const ExportFormat format = kExportFormats[ops::enum_named<std::size_t>(kExportMedia, media)];
  const Result<ExportReport> written = export_stream(snapshot, format, options, body.sink());
  return body.end(written ? Status(Unit{}) : written.error());
}

Status handle_baseline(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  BodyStream body(call, kNdjsonMedia, snapshot_headers(snapshot));
  const engine::DiffSelection kinds = selected_changes(call);
  const Status written = snapshot.export_jsonl({call.texts("type")}, [&](std::string_view lines) {
    if (kinds.has_nodes && kinds.has_edges) return body.write(lines);
    return body.write(records_of_kind(lines, kinds.has_edges));
  });
  if (!written) return body.end(written);
  const Value baseline = json::object(
      {{"snapshot_commit_id", ops::commit_value(head_of(snapshot))},
       {"resume_cursor", call.seal_cursor(feed_binding(call), ops::feed_position(snapshot))}});
  return body.write(json::to_text(json::object({{"baseline", baseline}})) + '\n');
}

}  // namespace

void add_export_routes(Routes& routes) {
  using shape::branch, shape::join, shape::list, shape::snapshot, shape::text;
  routes.push_back(
      {.name = "export",
       .method = "POST",
       .path = "/graphs/{graph}/export",
       .summary = "Stream the rows of a branch",
       .admission = Route::Admission::kStream,
       .body = Route::Body::kJson,
       .request = {branch(), snapshot(),
                   list(text("type_names",
                             "Only these types; exactly one for CSV, Arrow and Parquet")),
                   shape::flag("columns", "In those formats, a column per schemaless property"),
                   shape::flag("lossy", "In GraphML, replace the characters that XML cannot hold")},
       .response_types = {std::begin(kExportMedia), std::end(kExportMedia)},
       .operation = "export",
       .handle = handle_export});
  routes.push_back({.name = "changes_baseline",
                    .method = "POST",
                    .path = "/graphs/{graph}/changes/baseline",
                    .summary = "Stream the rows of a branch, then the cursor that follows them",
                    .admission = Route::Admission::kStream,
                    .actions = {Action::kExport, Action::kRead},
                    .body = Route::Body::kJson,
                    .request = join({branch()}, filter_fields()),
                    .response_types = {std::string(kNdjsonMedia)},
                    .operation = "feed",
                    .handle = handle_baseline});
}

}  // namespace braid::api
