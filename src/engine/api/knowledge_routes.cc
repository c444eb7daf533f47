// SPDX-License-Identifier: Apache-2.0
#include "engine/api/knowledge_routes.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "engine/api/call.h"

namespace braid::api {
namespace {

constexpr const char* kKnowledgeMediaType = "application/vnd.apache.arrow.stream";

Result<std::uint64_t> stream_count(const Call& call, std::string_view name,
                                   std::uint64_t fallback) {
  const auto value = call.integer(name);
  if (!value) return fallback;
  if (*value > 0) return static_cast<std::uint64_t>(*value);
  return Error(ErrorCode::bad_request, fmt::format("`{}` must be at least 1", name))
      .with("field", std::string(name));
}

Status stream_knowledge(Call& call) {
  job::StreamOptions options{call.text("type"), call.text("edge"), call.text("cursor")};
  BRAID_ASSIGN(const std::uint64_t id, stream_count(call, "job", 0));
  BRAID_ASSIGN(options.batch_rows, stream_count(call, "batch_rows", options.batch_rows));
  BRAID_ASSIGN(options.batches_max, stream_count(call, "batches", 0));
  BRAID_TRY(seal_stream(call, options));
  bool has_begun = false;
  BRAID_TRY(
      job::stream(call.graph(), job::JobId{id}, options, [&](std::string_view bytes) -> Status {
        if (!std::exchange(has_begun, true)) {
          BRAID_TRY(call.begin(200, {{"Content-Type", kKnowledgeMediaType}}));
        }
        return call.write(bytes);
      }));
  return Unit{};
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
       .actions = {Action::kDomainRead, Action::kRead},
       .request = {{"job", Type::kInteger, "The job's id", true},
                   {"type", Type::kString, "A node type; give this or `edge`"},
                   {"edge", Type::kString, "An edge type"},
                   {"cursor", Type::kString, "Continue after the batch with this `@cursor`"},
                   {"batch_rows", Type::kInteger, "The rows in each batch (default: 65536)"},
                   {"batches", Type::kInteger, "Stop after this many batches"}},
       .response_types = {kKnowledgeMediaType},
       .needs_signature = true,
       .operation = "job stream",
       .handle = stream_knowledge});
}

}  // namespace braid::api
