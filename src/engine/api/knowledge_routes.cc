// SPDX-License-Identifier: Apache-2.0
// KnowledgeStream: the pinned rows of an analytics job, for workers that sign their requests.

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/api/command_routes.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"

namespace braid::api {
namespace {

Status stream_knowledge(Call& call) {
  job::StreamOptions options{call.text("type"), call.text("edge"), call.text("cursor")};
  BRAID_ASSIGN(const std::uint64_t id, count_field(call, "job", 0));
  BRAID_ASSIGN(options.batch_rows, count_field(call, "batch_rows", options.batch_rows));
  BRAID_ASSIGN(options.batches_max, count_field(call, "batches", 0));
  BRAID_TRY(seal_stream(call, options));
  BodyStream body(call, kArrowStreamMedia);
  BRAID_TRY(job::stream(call.graph(), job::JobId{id}, options, body.sink()));
  return body.end(Unit{});
}

}  // namespace

Status seal_stream(const Call& call, job::StreamOptions& options) {
  // A local command's cursors must stay valid when the server stops.
  if (call.is_local()) return Unit{};
  // The engine's own MAC already binds a cursor to its job, commit and type.
  static constexpr std::string_view kQuery = "knowledge_stream";
  if (!options.cursor.empty()) {
    BRAID_ASSIGN(options.cursor, call.open_cursor(kQuery, options.cursor));
  }
  options.wrap_cursor = [&call](std::string_view cursor) {
    return call.seal_cursor(kQuery, cursor);
  };
  return Unit{};
}

void add_knowledge_routes(Routes& routes) {
  using Type = Field::Type;
  routes.push_back(
      {.name = "knowledge_stream",
       .method = "GET",
       .path = "/graphs/{graph}/knowledge/{job}",
       .summary = "Stream a job's pinned rows as Arrow, with a cursor in each batch",
       .admission = Route::Admission::kStream,
       .request = {{"job", Type::kInteger, "The job's id", true},
                   {"type", Type::kString, "A node type; give this or `edge`"},
                   {"edge", Type::kString, "An edge type"},
                   {"cursor", Type::kString, "Continue after the batch with this `@cursor`"},
                   {"batch_rows", Type::kInteger, "The rows in each batch (default: 65536)"},
                   {"batches", Type::kInteger, "Stop after this many batches"}},
       .response_types = {std::string(kArrowStreamMedia)},
       .needs_signature = true,
       .operation = "job stream",
       .handle = stream_knowledge});
}

}  // namespace braid::api
