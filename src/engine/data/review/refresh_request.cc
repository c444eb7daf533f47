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
#include "txn/domain/review/review_domain.h"

namespace braid::engine {
namespace {

constexpr std::string_view kRefreshBranchPrefix = "refresh-";
constexpr std::size_t kOwnerDigits = 3;
constexpr std::size_t kAttemptDigits = 7;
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

/// The first digits of the name tell whose branch it is, and the others tell the attempts apart.
std::string own_refresh_prefix(const WriteOptions& options) {
  const base::Digest owner = base::sha256({options.actor, "\n", options.branch});
  return std::string(kRefreshBranchPrefix) + base::hex_of(owner).substr(0, kOwnerDigits);
}

/// Deletes the branches of the actor's refreshes that ended before their request was open, except
/// `kept`. A branch stays if someone else has made its last commit.
Status delete_unproposed_branches(Graph& graph, const WriteOptions& options,
                                  std::string_view kept) {
  const std::string prefix = own_refresh_prefix(options);
  BRAID_ASSIGN(std::vector<BranchInfo> branches, graph.branches());
  std::erase_if(branches, [&](const BranchInfo& each) {
    return each.name == kept || !each.name.starts_with(prefix) ||
           each.name.size() != prefix.size() + kAttemptDigits;
  });
  if (branches.empty()) return Unit{};
  BRAID_ASSIGN(const auto requests, review::list(graph, {.state = std::nullopt}));
  for (const BranchInfo& branch : branches) {
    if (std::ranges::count(requests, branch.name, &review::Request::source) > 0) continue;
    BRAID_ASSIGN(const std::vector<CommitInfo> last, graph.log(branch.name, 1));
    if (!last.empty() && last.front().branch == branch.name && last.front().actor != options.actor)
      continue;
    BRAID_TRY(graph.delete_branch(
        branch.name, {.actor = options.actor, .resolved = branch.commit.value_or(CommitId{})}));
  }
  return Unit{};
}

std::string doubts_text(const MergeResult& result) {
  for (const Warning& warning : result.warnings) {
    if (warning.code() == "doubtful_version")
      return std::string(review::kDoubtPrefix) + std::string(warning.message());
  }
  return {};
}

/// Opens the request for the commit of the report, or tells the open one its doubts.
Status propose_refresh(Graph& graph, const WriteOptions& options, const std::string& stem,
                       RefreshReport& report) {
  WriteOptions step;
  step.key = stem + "/request";
  step.actor = options.actor;
  step.purpose = options.purpose;
  const std::string doubts = doubts_text(report.merge);
  if (report.request != 0) {
    BRAID_ASSIGN(const auto done, graph.find_key(step.key, step.actor));
    if (done || doubts.empty()) return Unit{};
    const Permit permit(graph);
    WriteOptions unkeyed;
    unkeyed.actor = step.actor;
    BRAID_TRY(permit.run({need::change(report.branch, kReviewMethod)}, [&](GraphCore& core) {
      return commit_review(permit, core, domain::request_operation("doubt", report.request),
                           unkeyed);
    }));
    BRAID_TRY(review::comment(graph, report.request, doubts, {}, step));
    return Unit{};
  }
  const char* const gap = options.purpose.empty() || doubts.empty() ? "" : "\n\n";
  const auto opened = review::open(graph,
                                   {report.branch, options.branch, std::string(kRefreshTitle),
                                    options.purpose + gap + doubts, !doubts.empty()},
                                   step);
  if (opened) report.request = opened->number;
  return opened ? Status(Unit{}) : opened.error();
}

/// Without the answer, the refresh itself reports the refusal.
bool is_known_to_be_protected(const Graph& graph, const std::string& branch) {
  const auto protections = review::protections(graph);
  return protections && std::ranges::count(*protections, branch, &review::Protection::branch) > 0;
}

}  // namespace

std::string refreshed_branch(const Graph& graph, const WriteOptions& options) {
  if (!is_known_to_be_protected(graph, options.branch)) return options.branch;
  const auto open = open_refresh_request(graph, *Permit(graph).options(options));
  return open && *open ? (*open)->source : options.branch;
}

Result<Receipt> refresh_or_request(Graph& graph, std::vector<LoadSource> sources,
                                   const LoadOptions& options, const ProgressFunction& stages,
                                   std::vector<LoadSource> requested) {
  if (!is_known_to_be_protected(graph, options.branch))
    return refresh_in_stages(graph, std::move(sources), options, stages, std::move(requested));
  const Permit permit(graph);
  LoadOptions own = *permit.options(options);
  BRAID_ASSIGN(GraphCore* const core, permit.core({need::read(own.branch)}));
  const env::Lock no_other_proposal(core->proposal_mutex());
  env::Env& env = core->store().env;
  const std::string key =
      own.key.empty() ? env::make_ulid(env.clock, env.random).to_string() : own.key;
  const std::string stem = base::hex_of(base::sha256({own.actor, "\n", key}));
  BRAID_ASSIGN(const auto open, open_refresh_request(graph, own));
  RefreshDetour detour{open ? open->source
                            : own_refresh_prefix(own) + stem.substr(0, kAttemptDigits)};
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
  const Status proposed =
      receipt && report && receipt->commit ? propose_refresh(graph, own, stem, *report) : Unit{};
  // A retry with the caller's key needs the branch. If this fails too, the next refresh repeats it.
  const bool has_key = !own.key.empty();
  const bool is_tidy =
      own.dry_run || delete_unproposed_branches(graph, own, has_key ? detour.branch : "").ok();
  if (!proposed && !open && (has_key || !is_tidy))
    return proposed.error().with("left_branch", detour.branch);
  BRAID_TRY(proposed);
  if (report && tell) tell(*report);
  return receipt;
}

}  // namespace braid::engine
