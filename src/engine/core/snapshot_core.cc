// SPDX-License-Identifier: Apache-2.0
#include "engine/core/snapshot_core.h"

#include "base/util/assert.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/leased_roots.h"
#include "engine/core/origin.h"
#include "storage/remote/storage.h"
#include "txn/history/branches.h"
#include "txn/history/history.h"
#include "txn/projection/reasoning.h"
#include "txn/projection/runner.h"

namespace braid::engine {

namespace {

/// What an image shows, and where it has it from, follow from it.
exec::Views::ImageKey key_of(const manifest::Root& root, const manifest::Branch& branch) {
  exec::Views::ImageKey key{{}, root.layers};
  for (const table::LineageStep& step : root.lineage(branch)) {
    key.lineage.emplace_back(step.branch, step.up_to);
  }
  key.lineage.front().second = root.position;
  return key;
}

}  // namespace

Result<std::shared_ptr<const SnapshotCore>> GraphCore::snapshot(std::string_view branch,
                                                                const CallerPointer& caller) {
  if (shared_ != nullptr) BRAID_TRY(await_shared_appends());
  BRAID_ASSIGN(auto present, root());
  if (shared_ != nullptr && writer_ != nullptr) shared_->files().prune_if_due();
  BRAID_ASSIGN(const manifest::Branch* found, history::find_branch(*present, branch));
  return std::make_shared<const SnapshotCore>(shared_from_this(), std::move(present), *found,
                                              SnapshotCore::Age::kLatest, caller);
}

Result<std::shared_ptr<const SnapshotCore>> GraphCore::snapshot(const ReadAt& at,
                                                                const CallerPointer& caller) {
  if (!at.commit && !at.time_ms && at.revision.empty()) return snapshot(at.branch, caller);
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(history::PastBranch past,
               history::past_branch(history::with_budget(*store_, caller.get()), *present, at));
  if (leased_roots_ != nullptr) past.root = LeasedRoots::attach(past.root, present);
  return std::make_shared<const SnapshotCore>(shared_from_this(), std::move(past.root),
                                              std::move(past.branch), SnapshotCore::Age::kPast,
                                              caller);
}

SnapshotCore::SnapshotCore(std::shared_ptr<GraphCore> core,
                           std::shared_ptr<const manifest::Root> root, manifest::Branch branch,
                           Age age, CallerPointer who)
    : core_(std::move(core)),
      root_(std::move(root)),
      branch_(std::move(branch)),
      age_(age),
      caller_(std::move(who)),
      image_(history::image_seen_by(core_->store(), caller_.get(), root_, branch_)),
      views_(core_->views().of_image(key_of(*root_, branch_))) {
  if (image_.is_restricted()) views_ = views_->restricted(image_.filter());
}

SnapshotCore::SnapshotCore(const SnapshotCore& other, CallerPointer who)
    : core_(other.core_),
      root_(other.root_),
      branch_(other.branch_),
      age_(other.age_),
      caller_(std::move(who)),
      image_(other.image_),
      views_(other.views_) {}

Status SnapshotCore::check_not_erased() const {
  if (image_.erased_at() < core_->store().roots.get()->layers->erased_at()) {
    return Error(ErrorCode::history_reclaimed, "rows were erased after this snapshot was taken")
        .with("reason", "Outdated")
        .with("remedy", "take a new snapshot");
  }
  return Unit{};
}

Status SnapshotCore::check(Action action) const {
  BRAID_TRY(check_not_erased());
  if (age_ == Age::kPast) return permit().check_commit(action, branch_.head);
  return permit().check(need::action({action, branch_.name}));
}

runtime::Source SnapshotCore::source() const {
  runtime::Source made{image_, *views_, core_->fragments().indexes(), root_, &core_->segments()};
  made.closure_of = [this](const schema::EdgeType& edge) {
    const auto& reasoning = core_->projections().get<projection::ReasoningProjection>();
    return reasoning.stored(branch_, image_.schema(), edge);
  };
  if (image_.is_restricted()) made.closure_of = nullptr;  // its paths may cross hidden rows
  made.read_domain = [this](const DomainRequest& request) { return read(request); };
  made.origin = [this]() -> Result<StatementOrigin> {
    return StatementOrigin{Handles::graph(core_, caller_), core_->graph(),
                           age_ == Age::kPast ? std::string() : branch_.name, root_, branch_.head};
  };
  return made;
}

Result<QueryResult> SnapshotCore::read(const DomainRequest& request) const {
  if (caller_ == nullptr) return read_unchecked(request);
  return permit().read_domain(request, [&] { return read_unchecked(request); });
}

Result<QueryResult> SnapshotCore::read_unchecked(const DomainRequest& request) const {
  BRAID_ASSIGN(const auto* const handler, core_->store().domains.requested(request.domain));
  BRAID_TRY(commit::check_request(request));
  if (age_ == Age::kPast) {  // cleanup keeps no history of domains
    return Error(ErrorCode::unsupported, "domain data cannot be read at an earlier commit or time")
        .with("domain", request.domain);
  }
  const env::Clock& clock = core_->env().clock;
  base::Budget budget(clock, base::request_limits(clock, caller_.get()));
  return handler->read(request, commit::DomainView(root_->view(), request.domain, root_->position,
                                                   nullptr, &budget));
}

}  // namespace braid::engine
