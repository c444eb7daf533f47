// SPDX-License-Identifier: Apache-2.0
// The branch and the request have keys that follow from the caller's, so a retry completes the
// steps that are missing.
#include "engine/data/review/refresh_request.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/util/hash.h"
#include "braid/refresh.h"
#include "engine/core/refresh.h"
#include "engine/data/review/request_access.h"

namespace braid::engine {
namespace {

constexpr std::string_view kRefreshBranchPrefix = "refresh-";
constexpr std::string_view kRefreshTitle = "Refresh from the source files";

Result<std::optional<review::Request>> open_refresh_request(const Graph& graph,
                                                            const WriteOptions& options) {
  BRAID_ASSIGN(std::vector<review::Request> requests, review::list(graph));
  for (review::Request& each : requests) {
    if (each.target == options.branch && each.source.starts_with(kRefreshBranchPrefix) &&
        each.title == kRefreshTitle && each.opened.actor == options.actor)
      return std::optional(std::move(each));
  }
  return std::optional<review::Request>();
}

}  // namespace

Result<Receipt> refresh_or_request(Graph& graph, std::vector<LoadSource> sources,
                                   const LoadOptions& options, const ProgressFunction& stages,
                                   std::vector<LoadSource> requested) {
  // Without the answer, the refresh itself reports the refusal.
  const auto protections = review::protections(graph);
  if (!protections ||
      std::ranges::count(*protections, options.branch, &review::Protection::branch) == 0)
    return refresh_in_stages(graph, std::move(sources), options, stages, std::move(requested));
  const Permit permit(graph);
  LoadOptions own = *permit.options(options);
  const auto draw_key = [&](GraphCore& core) -> Result<std::string> {
    return env::make_ulid(core.store().env.clock, core.store().env.random).to_string();
  };
  BRAID_ASSIGN(const std::string key, own.key.empty()
                                          ? permit.run({need::read(own.branch)}, draw_key)
                                          : Result<std::string>(own.key));
  const std::string stem = base::hex_of(base::sha256({own.actor, "\n", key}));
  BRAID_ASSIGN(const auto open, open_refresh_request(graph, own));
  RefreshDetour detour{open ? open->source
                            : std::string(kRefreshBranchPrefix) + stem.substr(0, 10)};
  if (!open) {
    detour.create = [&]() -> Status {
      BRAID_TRY(graph.create_branch(detour.branch,
                                    {own.branch, own.actor, own.purpose, stem + "/branch"}));
      return Unit{};
    };
  }
  std::optional<RefreshReport> report;
  RefreshOptions settings = options.refresh != nullptr ? *options.refresh : RefreshOptions();
  const auto tell =
      std::exchange(settings.report, [&](const RefreshReport& made) { report = made; });
  own.refresh = std::make_shared<const RefreshOptions>(std::move(settings));
  Result<Receipt> receipt =
      refresh_in_stages(graph, std::move(sources), own, stages, std::move(requested), &detour);
  if (receipt && report && (open || receipt->commit)) {
    report->branch = detour.branch;
    report->request = open ? open->number : 0;
  }
  if (receipt && report && !open && receipt->commit) {
    WriteOptions step;
    step.key = stem + "/request";
    step.actor = own.actor;
    step.purpose = own.purpose;
    const auto opened = review::open(
        graph, {detour.branch, own.branch, std::string(kRefreshTitle), own.purpose}, step);
    if (!opened) return opened.error().with("left_branch", detour.branch);
    report->request = opened->number;
  }
  if (report && tell) tell(*report);
  return receipt;
}

}  // namespace braid::engine
