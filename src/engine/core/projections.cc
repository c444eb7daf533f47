// SPDX-License-Identifier: Apache-2.0
#include "braid/projections.h"

#include <algorithm>
#include <memory>

#include "base/util/references.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/projection_work.h"
#include "engine/core/readable_commits.h"
#include "engine/core/row_resolver.h"
#include "engine/core/snapshot_core.h"
#include "storage/search/segment_cache.h"
#include "txn/projection/audit.h"
#include "txn/projection/changes.h"
#include "txn/projection/lineage.h"
#include "txn/projection/reasoning.h"
#include "txn/projection/runner.h"
#include "txn/projection/search_projection.h"

namespace braid {
namespace engine {
namespace {

/// Every handle constructs these when it opens, so their constructors do no I/O.
std::vector<std::unique_ptr<projection::Projection>> all_projections(const projection::Host& host) {
  std::vector<std::unique_ptr<projection::Projection>> all;
  all.push_back(projection::make_search_projection(host, search::Kind::text));
  all.push_back(projection::make_search_projection(host, search::Kind::vector));
  all.push_back(std::make_unique<projection::ChangesProjection>(host));
  all.push_back(std::make_unique<projection::AuditProjection>(host));
  all.push_back(std::make_unique<projection::LineageProjection>(host));
  all.push_back(std::make_unique<projection::ReasoningProjection>(host));
  return all;
}

template <class Read>
auto read_projections(const Graph& graph, const Need& needed, const Read& read) {
  return Permit(graph).run(
      {need::all_rows(), needed},
      [&](GraphCore& core) -> decltype(read(core.projections(), projection::RootPointer())) {
        BRAID_ASSIGN(const projection::RootPointer root, core.root());
        return read(core.projections(), root);
      });
}

Status change_projections(Graph& graph, const ProjectionOptions& options,
                          const std::function<Status(projection::Runner&)>& change) {
  const Permit permit(graph);
  return permit.run({need::action({.action = Action::kMaintain, .method = "optimize"})},
                    [&](GraphCore& core) -> Status {
                      WriteOptions who;
                      who.branch.clear();
                      who.actor = options.actor;
                      BRAID_TRY(core.enter(write::Method::optimize, *permit.options(who)));
                      return change(core.projections());
                    });
}

}  // namespace

void GraphCore::open_projections() {
  const auto log_end = [this]() -> Result<Position> {
    if (!options_.open.read_only) return log_->tail().last;
    const env::Lock lock(follow_mutex_);
    BRAID_ASSIGN(const log::LogTail tail, log_->refresh());
    return std::max(tail.last, log_->withheld().value_or(Position{}));
  };
  const bool is_in_memory = path_.empty();
  const projection::Host host{*store_, is_in_memory ? *memory_files_ : env_.files,
                              is_in_memory ? "projections" : env::join(path_, "projections"),
                              failpoints_, log_end};
  segments_ =
      std::make_shared<search::SegmentCache>(search::SegmentFiles(host.files, host.directory));
  projections_ = std::make_unique<projection::Runner>(host, all_projections(host));
}

Result<ProjectionWork> projection_work(const Graph& graph) {
  const Permit permit(graph);
  BRAID_ASSIGN(auto* const core,
               permit.core({need::all_rows(),
                            need::action({.action = Action::kMaintain, .method = "optimize"})}));
  return ProjectionWork([core] { return core->projections().running_work(); });
}

}  // namespace engine

Result<std::vector<ProjectionInfo>> list_projections(const Graph& graph) {
  return engine::read_projections(
      graph, engine::need::any_branch(),
      [](const projection::Runner& runner, const auto& root) { return runner.list(*root); });
}

Result<std::vector<ProjectionStatus>> projection_status(const Graph& graph, std::string_view name) {
  return engine::read_projections(graph, engine::need::any_branch(),
                                  [&](const projection::Runner& runner, const auto& root) {
                                    return runner.status(root, name);
                                  });
}

Status read_changes(const Graph& graph, const ChangeFilter& filter,
                    const ProjectionVisitor<CommitDetail>& visit) {
  const engine::Permit permit(graph);
  const auto interrupted = permit.interruption();
  const ProjectionVisitor<CommitDetail> visit_readable = [&](CommitDetail detail) -> Result<bool> {
    if (interrupted) BRAID_TRY(interrupted());
    BRAID_TRY(permit.filter_operations(detail));
    return visit(detail);
  };
  const engine::Need needed =
      filter.branch.empty() ? engine::need::all_branches() : engine::need::read(filter.branch);
  return permit.run({engine::need::all_rows(), needed}, [&](engine::GraphCore& core) -> Status {
    BRAID_ASSIGN(const projection::RootPointer root, core.root());
    // The right to read a name does not cover a deleted branch that had it.
    BRAID_ASSIGN(auto readable, engine::ReadableCommits::of(permit, core.store(), *root));
    return core.projections().get<projection::ChangesProjection>().read(
        *root, filter, [&](Position commit) { return readable.contains(commit); },
        permit.caller() ? visit_readable : visit, permit.caller().get());
  });
}

Status read_audit(const Graph& graph, const AuditFilter& filter,
                  const ProjectionVisitor<AuditEntry>& visit) {
  const auto interrupted = engine::Permit(graph).interruption();
  const ProjectionVisitor<AuditEntry> visit_in_time = [&](const AuditEntry& entry) -> Result<bool> {
    if (interrupted) BRAID_TRY(interrupted());
    return visit(entry);
  };
  return engine::read_projections(
      graph, engine::need::all_branches(), [&](const projection::Runner& runner, const auto& root) {
        return runner.get<projection::AuditProjection>().read(*root, filter, visit_in_time);
      });
}

Result<Lineage> read_lineage(const Snapshot& snapshot, const RowName& row) {
  BRAID_ASSIGN(const auto* const readable, engine::authorised_core(snapshot, Action::kRead));
  const engine::SnapshotCore& core = *readable;
  BRAID_TRY(core.permit().check(engine::need::all_rows()));
  const auto& lineage = core.core()->projections().get<projection::LineageProjection>();
  return engine::guarded([&]() -> Result<Lineage> {
    const history::Store store = history::seen_by(core.core()->store(), core.caller().get());
    BRAID_ASSIGN(const engine::FoundRow found,
                 engine::resolve_past_row(store, core.root(), core.branch().head, row));
    return lineage.read(core.root(), core.branch(), {row.type, found.id, row.is_edge});
  });
}

Status read_closure(const Snapshot& snapshot, const ClosureFilter& filter,
                    const ProjectionVisitor<ClosurePair>& visit) {
  BRAID_ASSIGN(const auto* const readable, engine::authorised_core(snapshot, Action::kRead));
  const engine::SnapshotCore& core = *readable;
  BRAID_TRY(core.permit().check(engine::need::all_rows()));
  const auto& reasoning = core.core()->projections().get<projection::ReasoningProjection>();
  return engine::guarded([&] {
    return projection::list_closure(reasoning, core.branch(), core.image(), filter, visit);
  });
}

Status advance_projections(Graph& graph, const ProjectionOptions& options,
                           ProjectionEffort effort) {
  const engine::Permit permit(graph);
  BRAID_ASSIGN(
      auto* const allowed,
      permit.core({engine::need::action({.action = Action::kMaintain, .method = "optimize"})}));
  engine::GraphCore& core = *allowed;
  const auto poll = [&](std::string_view name) -> Status {
    if (options.progress) options.progress(std::string(name));
    if (!options.yields_to_writers || !core.has_waiting_writer()) return Unit{};
    return Error(ErrorCode::busy, "another writer is waiting for the graph")
        .with("projection", std::string(name))
        .with("remedy", "run \"<@projection advance>\" later"_refs);
  };
  return engine::change_projections(graph, options, [&](projection::Runner& runner) {
    return runner.advance(options.name, effort, poll);
  });
}

Status rebuild_projections(Graph& graph, const ProjectionOptions& options) {
  return engine::change_projections(
      graph, options, [&](projection::Runner& runner) { return runner.rebuild(options.name); });
}

Status disable_projection(Graph& graph, const ProjectionOptions& options) {
  return engine::change_projections(
      graph, options, [&](projection::Runner& runner) { return runner.disable(options.name); });
}

}  // namespace braid
