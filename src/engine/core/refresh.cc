// SPDX-License-Identifier: Apache-2.0
#include "engine/core/refresh.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "engine/core/graph_calls.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "txn/load/refresh.h"
#include "txn/write/callers_function.h"

namespace braid::engine {
namespace {

MergeStrategy strategy_of(const LoadOptions& options) {
  return options.refresh != nullptr ? options.refresh->strategy : MergeStrategy::kFail;
}

Status check_refresh_options(const LoadOptions& options, bool is_proposal) {
  if (strategy_of(options) > MergeStrategy::kManual) {
    return Error(ErrorCode::bad_request,
                 "a refresh takes only the strategies fail, ours, theirs and manual")
        .with("field", "strategy");
  }
  if (is_proposal && strategy_of(options) == MergeStrategy::kManual) {
    return Error(ErrorCode::unsupported, "a protected branch cannot have a manual refresh")
        .with("field", "strategy")
        .with("remedy", "refresh a new branch, and open a merge request for it");
  }
  if (!options.from.empty()) {
    return Error(ErrorCode::bad_request, "a refresh does not create its branch")
        .with("field", "from")
        .with("remedy", "<@branch create|create the branch> first"_refs);
  }
  return Unit{};
}

std::vector<LoadSource> without_bytes(const std::vector<LoadSource>& sources) {
  std::vector<LoadSource> inputs;
  inputs.reserve(sources.size());
  for (const LoadSource& each : sources) inputs.push_back({each.name, {}, each.options});
  return inputs;
}

Result<MergeResult> run_refresh(GraphCore& core, merge::Refresh& refresh,
                                std::vector<LoadSource> sources, std::vector<LoadSource> requested,
                                const LoadOptions& options, const RefreshDetour* detour) {
  const bool forks = detour != nullptr && detour->create;
  const std::string& written = detour != nullptr ? detour->branch : options.branch;
  const std::string& read = forks ? options.branch : written;
  BRAID_TRY(refresh.prepare(read, std::move(sources), std::move(requested), detour != nullptr));
  if (options.dry_run || forks) {
    BRAID_ASSIGN(MergeResult plan, refresh.preview(read));
    if (options.dry_run || plan.outcome != MergeResult::Outcome::kMerged) return plan;
    BRAID_TRY(detour->create());
  }
  return run_merge(core, written, [&](const write::Writer& /*writer*/, merge::RevisionLock& lock) {
    return refresh.commit(written, lock);
  });
}

Result<Receipt> report_refresh(MergeResult result, const LoadOptions& options,
                               std::vector<RowDiff> rows = {}) {
  const auto unresolved = std::ranges::count_if(
      result.conflicts, [](const MergeConflict& conflict) { return !conflict.resolution; });
  if (unresolved > 0) result.receipt.reset();
  const std::optional<Receipt> receipt = result.receipt;
  if (options.refresh != nullptr && options.refresh->report) {
    const Status told = write::call_out("report", [&]() -> Status {
      options.refresh->report({.merge = std::move(result), .rows = std::move(rows)});
      return Unit{};
    });
    if (!told && !(receipt && receipt->commit)) return told.error();
  }
  if (receipt) return *receipt;
  return Error(ErrorCode::merge_conflicts,
               fmt::format("{} unresolved conflict{}; the branch is unchanged", unresolved,
                           unresolved == 1 ? "" : "s"))
      .with("remedy",
            strategy_of(options) == MergeStrategy::kManual && !options.dry_run
                ? "run \"<@branch resolve>\" for each conflict and then repeat the <=|command>, "
                  "or run \"<@branch abort>\""_refs
                : "repeat the <=|command> with <strategy ours> to keep the graph's version, with "
                  "<strategy theirs> to take that of the files, or with <strategy manual>"_refs);
}

}  // namespace

Result<Receipt> refresh_in_stages(Graph& graph, std::vector<LoadSource> sources,
                                  const LoadOptions& options, const ProgressFunction& stages,
                                  std::vector<LoadSource> requested, const RefreshDetour* detour) {
  const Graph bulk = Handles::for_bulk_work(graph);
  const Permit permit(bulk);
  for (LoadSource& source : sources) source = permit.interruptible(std::move(source));
  const std::string& written = detour != nullptr ? detour->branch : options.branch;
  const auto work = [&](GraphCore& core) -> Result<Receipt> {
    BRAID_TRY(check_refresh_options(options, detour != nullptr));
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    const LoadOptions own = *permit.options(options);
    const env::Lock no_cleanup_or_other_refresh(core.pin_mutex());
    merge::Refresh refresh(*writer, core.revision_mutex(), own, stages);
    BRAID_ASSIGN(auto answer, refresh.answer(written, sources, requested));
    if (answer) return report_refresh(*std::move(answer), own);
    const std::vector<LoadSource> inputs = without_bytes(sources);
    Result<MergeResult> result =
        run_refresh(core, refresh, std::move(sources), std::move(requested), own, detour);
    auto rows = result && own.dry_run ? refresh.changed_rows() : std::vector<RowDiff>();
    static_cast<void>(refresh.release().ok());  // the next refresh repeats it
    // The refresh has ended, whether or not that can be recorded.
    const bool has_conflicts = result && result->outcome == MergeResult::Outcome::kConflicts;
    const Error conflicts(ErrorCode::merge_conflicts, "the refresh has conflicts");
    const Status recorded =
        result && !has_conflicts
            ? refresh.record_success(detour != nullptr)
            : refresh.record_refusal(has_conflicts ? conflicts : result.error(), inputs);
    static_cast<void>(recorded.ok());
    BRAID_TRY(result);
    BRAID_TRY(rows);
    return report_refresh(*std::move(result), own, *std::move(rows));
  };
  return permit.run({need::change(written, "load"), need::read(options.branch), need::read(written),
                     need::all_rows()},
                    work);
}

Status record_refusal(Graph& graph, const std::vector<LoadSource>& inputs,
                      const LoadOptions& options, const Error& error) {
  const Permit permit(graph);
  const auto work = [&](GraphCore& core) -> Status {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    const LoadOptions own = *permit.options(options);
    const ProgressFunction no_stages;
    return merge::Refresh(*writer, core.revision_mutex(), own, no_stages)
        .record_refusal(error, inputs);
  };
  return permit.run(
      {need::change(options.branch, "load"), need::read(options.branch), need::all_rows()}, work);
}

}  // namespace braid::engine
