// SPDX-License-Identifier: Apache-2.0
// /clones: what an origin answers to its clones (docs/formats/clone-stream.md).
#include "braid/clone.h"
#include "engine/api/request.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"

namespace braid::api {
namespace {

Status handle_clone(Call& call, bool writes) {
  BodyStream body(call, kCloneMedia);
  const auto read = [&](char* out, std::size_t size) { return call.read(out, size); };
  const auto report = [&](const Error& error) { return call.report(error); };
  return body.end(answer_clone(call.graph(), writes, read, body.sink(), report));
}

}  // namespace

void add_clone_routes(Routes& routes) {
  using enum Action;
  routes.push_back({.name = "clones_fetch",
                    .method = "POST",
                    .path = "/graphs/{graph}/clones/fetch",
                    .summary = "Send a replica the rows that it lacks",
                    .admission = Route::Admission::kStream,
                    .actions = {kExport, kRead},
                    .body = Route::Body::kBytes,
                    .request_types = {std::string(kCloneMedia)},
                    .response_types = {std::string(kCloneMedia)},
                    .handle = [](Call& call) { return handle_clone(call, false); }});
  routes.push_back({.name = "clones_exchange",
                    .method = "POST",
                    .path = "/graphs/{graph}/clones/exchange",
                    .summary = "Replay the commits of a clone, and merge for its pull or push",
                    .admission = Route::Admission::kWrite,
                    .actions = {kChange, kRead, kExport, kBranchCreate, kBranchDelete, kBranchMerge,
                                kSchemaApply},
                    .commit_owners = {"receive", "create_branch", "delete_branch", "merge",
                                      "resolve_conflicts", "apply_schema", "review"},
                    .body = Route::Body::kBytes,
                    .request_types = {std::string(kCloneMedia)},
                    .response_types = {std::string(kCloneMedia)},
                    .handle = [](Call& call) { return handle_clone(call, true); }});
}

}  // namespace braid::api
