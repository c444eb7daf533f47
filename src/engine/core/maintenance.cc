// SPDX-License-Identifier: Apache-2.0
// Graph::optimize() and Graph::cleanup().
#include "engine/core/maintenance.h"

#include <utility>

#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/idle_clones.h"
#include "engine/core/pending_erasure.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/search/segment_cache.h"
#include "txn/history/history.h"
#include "txn/load/refresh.h"
#include "txn/maintenance/holders.h"
#include "txn/maintenance/mark_keeper.h"
#include "txn/maintenance/origin_keeper.h"
#include "txn/projection/runner.h"
#include "txn/write/branch_operation.h"

namespace braid {
namespace engine {
namespace {

WriteOptions for_whole_graph(const std::string& actor) {
  WriteOptions who;
  who.branch.clear();
  who.actor = actor;
  return who;
}

/// Cached views keep their files mapped, and a deleted file takes space until it is unmapped.
void drop_views(GraphCore& core) {
  core.segments().clear();
  core.views().note_failure(Error(ErrorCode::corrupt, "the views may refer to deleted files"));
}

Result<OptimizeReport> run_optimize(GraphCore& core, const OptimizeOptions& options) {
  const WriteOptions who = for_whole_graph(options.actor);
  BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::optimize, who));
  gateway.writer().record_accepted_clock(gateway, who);
  BRAID_ASSIGN(const OptimizeReport report, core.maintenance()->optimize(options));
  repair_index_files(core.store(), core.projections());
  // On a full disk the flush is what lets cleanup make room, and the projections follow then.
  const Status advanced = core.projections().advance({}, ProjectionEffort::kAll);
  if (!advanced && advanced.error().code() != ErrorCode::no_space) return advanced.error();
  return report;
}

Result<CleanupReport> preview_cleanup(GraphCore& core, const write::Gateway& gateway,
                                      const CleanupOptions& options) {
  const auto cache = core.maintenance()->load_cleanup_cache(options);
  BRAID_ASSIGN(const auto plan, core.maintenance()->plan_cleanup(options, cache));
  std::optional<Position> reader;
  if (plan.expires()) {
    BRAID_ASSIGN(reader, core.oldest_reader());
  }
  CleanupReport preview;
  BRAID_ASSIGN(preview.held_by, maintenance::list_holders(gateway.writer(), plan, options, reader));
  return preview;
}

/// Deletes the tags that only the revert of an expiring refresh would need (docs/refresh.md).
Status release_source_versions(GraphCore& core, const write::Gateway& gateway,
                               const CleanupOptions& options) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  std::vector<const manifest::Branch*> tags = root->branches.list();
  std::erase_if(tags, [](const manifest::Branch* tag) {
    return !manifest::is_of_refresh(manifest::tag_name_of(tag->name).value_or(""));
  });
  if (tags.size() < 2) return Unit{};
  // This plan has its own cache, so that it does not wait for the tracing of origins.
  BRAID_ASSIGN(const auto plan, core.maintenance()->plan_cleanup(
                                    options, core.maintenance()->load_cleanup_cache(options)));
  const history::AncestryIndex index(core.store(), *root);
  BRAID_ASSIGN(const auto kept, merge::settled_source_version(index, plan.horizons));
  for (const manifest::Branch* const tag : tags) {
    if (kept && tag->head.value_or(manifest::CommitRef()).position != *kept)
      BRAID_TRY(write::delete_if_unmoved(gateway, *tag, for_whole_graph(options.actor)));
  }
  return Unit{};
}

/// Whether one of the commits that were made on the branch before `horizon` is a load.
Result<bool> has_own_load(const history::Store& store, const manifest::Branch& branch,
                          Position horizon) {
  const Position fork = branch.forks.empty() ? Position{} : branch.forks.front().position;
  for (Position at = horizon; at > fork;) {
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at));
    if (read.commit.batch.operations.front().surface == traits_of(write::Method::load).surface)
      return true;
    const auto& meta = read.commit.meta;
    at = !meta || meta->parents.empty() ? Position{} : meta->parents.front().position;
  }
  return false;
}

/// The last version of a source outlives the commit of its load (docs/refresh.md).
Status keep_loaded_versions(GraphCore& core, const write::Gateway& gateway,
                            const CleanupOptions& options) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  BRAID_ASSIGN(const auto plan, core.maintenance()->plan_cleanup(
                                    options, core.maintenance()->load_cleanup_cache(options)));
  LoadOptions load;
  load.actor = options.actor;
  const ProgressFunction no_stages;
  // A branch comes after the one that it was forked from, and so finds its versions.
  for (const auto& [incarnation, horizon] : plan.horizons) {
    const manifest::Branch* const branch = root->branch(incarnation);
    if (branch == nullptr || horizon == Position{} || manifest::is_hidden(branch->name) ||
        manifest::is_of_refresh(branch->name))
      continue;
    BRAID_ASSIGN(const bool may_have_loads, incarnation == manifest::kMainIncarnation
                                                ? true
                                                : has_own_load(core.store(), *branch, horizon));
    if (!may_have_loads) continue;
    merge::Refresh refresh(gateway.writer(), core.revision_mutex(), load, no_stages);
    const Status kept = refresh.keep_loads(branch->name, horizon);
    if (kept) continue;
    static_cast<void>(refresh.release().ok());  // the next refresh repeats it
    // A refresh then refuses the source as doubtful.
    const ErrorCode code = kept.error().code();
    if (code != ErrorCode::no_space && code != ErrorCode::resource_limit &&
        code != ErrorCode::not_found)
      return kept;
  }
  return Unit{};
}

/// Plans the cleanup and deletes the merge references that it does not need. Nullopt if it yields.
Result<std::optional<maintenance::RetentionPlan>> begin_cleanup(
    GraphCore& core, const write::Gateway& gateway, const CleanupOptions& options,
    const maintenance::ShouldYield& should_yield) {
  const auto cache = core.maintenance()->load_cleanup_cache(options);
  if (cache != nullptr) {
    BRAID_TRY(delete_idle_clones(gateway, options.idle_clones_ms, for_whole_graph(options.actor)));
    const Status indexed = maintenance::index_earlier_commits(gateway);
    if (!indexed && indexed.error().code() != ErrorCode::no_space) return indexed.error();
    // A clone makes no refresh, and so needs no version of a source.
    if (indexed && core.store().roots.get()->branches.role() == manifest::Role::kPlain)
      BRAID_TRY(keep_loaded_versions(core, gateway, options));
    BRAID_ASSIGN(const bool is_kept,
                 maintenance::keep_origins(gateway, options, *cache, should_yield));
    if (!is_kept) return std::optional<maintenance::RetentionPlan>();
  }
  const env::Lock lock(core.revision_mutex());
  if (cache != nullptr) {
    const Status released = release_source_versions(core, gateway, options);
    if (!released && released.error().code() != ErrorCode::no_space) return released.error();
    BRAID_TRY(maintenance::keep_last_origins(gateway, options, *cache));
  }
  BRAID_ASSIGN(auto plan, core.maintenance()->plan_cleanup(options, cache));
  for (const manifest::Branch& reference : plan.unneeded_references)
    BRAID_TRY(write::delete_if_unmoved(gateway, reference, for_whole_graph(options.actor)));
  return std::optional(std::move(plan));
}

}  // namespace

Result<CleanupReport> run_cleanup(GraphCore& core, const CleanupOptions& options,
                                  const maintenance::ShouldYield& should_yield) {
  const WriteOptions who = for_whole_graph(options.actor);
  BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::cleanup, who));
  if (options.keep_commits == 0U || (options.older_than_ms && *options.older_than_ms < 0)) {
    return Error(ErrorCode::bad_request, "a cleanup keeps at least one commit, and the present")
        .with("option", options.keep_commits == 0U ? "keep_commits" : "older_than_ms")
        .with("min", options.keep_commits == 0U ? 1 : 0);
  }
  if (options.dry_run) return preview_cleanup(core, gateway, options);
  gateway.writer().record_accepted_clock(gateway, who);
  const auto loan = gateway.writer().borrow_space();
  static_cast<void>(core.intents().end_all().ok());  // what cannot be ended now keeps its files
  const env::Lock no_new_pins(core.pin_mutex());
  BRAID_ASSIGN(const auto planned, begin_cleanup(core, gateway, options, should_yield));
  if (!planned) return CleanupReport{};
  const maintenance::RetentionPlan& plan = *planned;
  std::optional<projection::Runner::Pause> pause(std::in_place, core.projections());
  const bool expires = options.keep_commits || options.older_than_ms;
  auto layers = core.store().roots.get()->layers;
  if (loan != nullptr) drop_views(core);
  const auto between_steps = [&] {
    const auto current = core.store().roots.get()->layers;
    if (std::exchange(layers, current) != current) drop_views(core);
    return should_yield && should_yield();
  };
  BRAID_ASSIGN(CleanupReport report, core.maintenance()->cleanup(options, plan, between_steps));
  BRAID_ASSIGN(report.held_by,
               maintenance::list_holders(gateway.writer(), plan, options, report.kept_for_reader));
  if (report.files_removed > 0) drop_views(core);
  pause.reset();
  if (!report.kept_for_reader && !report.lacked_space && !(should_yield && should_yield()))
    BRAID_TRY(PendingErasure(core.env().files, core.path()).end());
  if (!expires || (should_yield && should_yield())) return report;
  // The indexes of the deleted files hold their values. `projection status` reports other errors.
  const Status advanced = core.projections().advance({}, ProjectionEffort::kAll);
  if (!advanced && advanced.error().code() == ErrorCode::no_space) report.lacked_space = true;
  if (advanced) return report;
  const auto statuses = core.projections().status(core.store().roots.get(), {});
  if (!statuses) return report;
  for (const ProjectionStatus& status : *statuses) {
    if (status.error && status.bytes > 0)
      report.held_by.push_back({CleanupHolder::Kind::kProjection, status.info.name});
  }
  return report;
}

}  // namespace engine

Result<OptimizeReport> Graph::optimize(const OptimizeOptions& options) {
  const engine::Permit permit(*this);
  return permit.run({engine::need::action({.action = Action::kMaintain, .method = "optimize"})},
                    [&](engine::GraphCore& core) {
                      return engine::run_optimize(core, *permit.options(options));
                    });
}

Result<CleanupReport> Graph::cleanup(const CleanupOptions& options) {
  const engine::Permit permit(*this);
  return permit.run(
      {engine::need::action({.action = Action::kReclaim, .method = "cleanup"})},
      [&](engine::GraphCore& core) { return engine::run_cleanup(core, *permit.options(options)); });
}

}  // namespace braid
