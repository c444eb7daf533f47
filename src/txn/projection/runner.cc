// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/runner.h"

#include <algorithm>
#include <exception>
#include <new>
#include <set>
#include <string>
#include <utility>

namespace braid::projection {
namespace {

// After a background run, a projection rests for a multiple of the time that the run took.
constexpr std::int64_t kRestFactor = 9;
constexpr std::int64_t kRestNsMin = 200'000'000;
constexpr std::int64_t kRestNsMax = 30'000'000'000;
constexpr std::int64_t kPollNs = 250'000'000;

bool is_enabled_in(const std::vector<std::string>& names, const Projection& projection) {
  return std::ranges::binary_search(names, std::string(projection.name()).append(kEnabledSuffix));
}

bool was_interrupted(const Status& status) {
  return !status && status.error().code() == ErrorCode::cancelled;
}

Status without_exceptions(const std::function<Status()>& work) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return Error(ErrorCode::resource_limit, "there is not enough memory for the projection")
        .with("resource", "memory");
  } catch (const std::exception& failure) {
    return Error(ErrorCode::internal, failure.what());
  }
}

}  // namespace

Runner::Runner(Host host, std::vector<std::unique_ptr<Projection>> projections)
    : host_(std::move(host)) {
  for (auto& projection : projections) slots_.emplace_back().projection = std::move(projection);
}

Runner::~Runner() { stop(); }

const Projection* Runner::find(std::string_view name) const {
  for (const Slot& slot : slots_) {
    if (slot.projection->name() == name) return slot.projection.get();
  }
  return nullptr;
}

Status Runner::check_name(std::string_view name) const {
  if (name.empty() || find(name) != nullptr) return Unit{};
  std::string known;
  for (const Slot& slot : slots_) {
    known.append(known.empty() ? "" : ", ").append(slot.projection->name());
  }
  return Error(ErrorCode::not_found, "there is no such projection")
      .with("name", std::string(name))
      .with("remedy", "use one of: " + known);
}

Result<std::vector<ProjectionInfo>> Runner::list(const manifest::Root& root) const {
  BRAID_ASSIGN(const auto names, names_in(host_.files, host_.directory));
  std::set<Position> catalogs{root.branch(manifest::kMainBranch)->catalog};
  for (const manifest::Branch* const branch : branch_heads(root)) catalogs.insert(branch->catalog);
  std::vector<ProjectionInfo> infos;
  for (const Slot& slot : slots_) {
    const Projection& projection = *slot.projection;
    bool is_active = is_enabled_in(names, projection);
    for (const Position catalog : catalogs) {
      is_active = is_active || projection.applies_to(root.catalogs->schema_at(catalog));
    }
    infos.push_back({std::string(projection.name()), std::string(projection.description()),
                     projection.is_optional(), is_active});
  }
  return infos;
}

Result<std::vector<ProjectionStatus>> Runner::status(const RootPointer& root,
                                                     std::string_view name) const {
  BRAID_TRY(check_name(name));
  BRAID_ASSIGN(const auto infos, list(*root));
  std::vector<ProjectionStatus> statuses;
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    if (!name.empty() && infos[i].name != name) continue;
    ProjectionStatus one{infos[i]};
    const auto progress = slots_[i].projection->status(root);
    if (progress) one.progress = *progress;
    if (const auto bytes = slots_[i].projection->folder().size_bytes()) one.bytes = *bytes;
    const env::Lock lock(mutex_);
    one.error = progress ? slots_[i].error : progress.error();
    statuses.push_back(std::move(one));
  }
  return statuses;
}

std::optional<Progress> Runner::running_work() const {
  const env::Lock lock(mutex_);
  std::optional<Progress> found;
  for (const Slot& slot : slots_) {
    if (!slot.is_running || (found && found->total != 0)) continue;
    const search::Tally& tally = slot.projection->tally();
    found = Progress{slot.projection->name(), Progress::Measure::kRows, tally.done, tally.total};
  }
  return found;
}

Status Runner::read_directory() {
  if (has_read_directory_) return Unit{};
  BRAID_ASSIGN(const auto names, names_in(host_.files, host_.directory));
  const env::Lock lock(mutex_);
  if (has_read_directory_) return Unit{};
  for (Slot& slot : slots_) {
    const Projection& projection = *slot.projection;
    const bool has_files = std::ranges::binary_search(names, std::string(projection.name()));
    if (projection.is_optional() ? is_enabled_in(names, projection) : has_files)
      slot.has_work = true;
  }
  has_read_directory_ = true;
  return Unit{};
}

void Runner::read_schemas() {
  const RootPointer root = host_.store.roots.get();
  if (newest_schema_ == root->catalogs->newest()) return;
  // Earlier schemas count too, because a new branch can start at an earlier commit.
  std::set<Position> seen;
  for (const manifest::Branch* const branch : root->branches.unordered()) {
    const table::SchemaVersion* version = root->catalogs->at(branch->catalog).get();
    while (version != nullptr && version->position > newest_schema_ &&
           seen.insert(version->position).second) {
      for (Slot& slot : slots_) {
        if (!slot.has_work && slot.projection->applies_to(version->catalog->schema()))
          slot.has_work = true;
      }
      // A version that only adds declarations needs all that the one before it does.
      while (version->only_adds() && version->position > newest_schema_ &&
             seen.insert(version->previous->position).second)
        version = version->previous.get();
      version = version->previous.get();
    }
  }
  newest_schema_ = root->catalogs->newest();
}

Status Runner::advance(std::string_view name, ProjectionEffort effort, const Poll& poll) {
  return run_all(name, Action::kAdvance, effort, poll);
}

Status Runner::rebuild(std::string_view name) {
  return run_all(name, Action::kRebuild, ProjectionEffort::kAll);
}

Status Runner::disable(std::string_view name) {
  BRAID_TRY(check_name(name));
  if (name.empty() || !find(name)->is_optional()) {
    return Error(ErrorCode::bad_request, "only an optional projection can be disabled")
        .with("name", std::string(name))
        .with("remedy", "remove the annotations that need it from the schema");
  }
  return run_all(name, Action::kDisable, ProjectionEffort::kAll);
}

Status Runner::run_all(std::string_view name, Action action, ProjectionEffort effort,
                       const Poll& poll) {
  BRAID_TRY(check_name(name));
  BRAID_TRY(read_directory());
  {
    const env::Lock lock(mutex_);
    read_schemas();
  }
  Status first_failure = Unit{};
  for (Slot& slot : slots_) {
    Projection& projection = *slot.projection;
    bool must_drop = action != Action::kAdvance;
    if (name.empty() ? !slot.has_work && !must_drop : projection.name() != name) continue;
    const Status done = run(slot, [&]() -> Status {
      if (!name.empty() && projection.is_optional()) {
        BRAID_TRY(projection.folder().set_enabled(action != Action::kDisable));
        slot.has_work = action != Action::kDisable;
      }
      if (std::exchange(must_drop, false)) BRAID_TRY(projection.drop());
      return advance_slot(slot, effort, poll);
    });
    if (first_failure) first_failure = done;
  }
  return first_failure;
}

Status Runner::run(Slot& slot, const std::function<Status()>& work) {
  for (;;) {
    {
      const env::Lock lock(mutex_);
      while (!stopped_ && (pauses_ > 0 || slot.is_running)) changed_.wait(mutex_);
      if (stopped_) return Error(ErrorCode::unavailable, "the graph is closed");
      slot.is_running = true;
    }
    Status done = run_claimed(slot, work);
    if (!was_interrupted(done)) return done;
  }
}

Status Runner::run_claimed(Slot& slot, const std::function<Status()>& work) {
  Status done = without_exceptions(work);
  slot.projection->tally().begin(0);
  const env::Lock lock(mutex_);
  slot.is_running = false;
  changed_.notify_all();
  if (done) slot.error.reset();
  if (done || was_interrupted(done) || done.error().code() == ErrorCode::busy) return done;
  slot.error = done.error().detail("projection") != nullptr
                   ? done.error()
                   : done.error().with("projection", std::string(slot.projection->name()));
  return *slot.error;
}

Status Runner::advance_slot(Slot& slot, ProjectionEffort effort, const Poll& poll) {
  if (!slot.has_work) return Unit{};
  const env::Clock& clock = host_.store.env.clock;
  std::atomic<std::int64_t> poll_at_ns{clock.steady_ns() + kPollNs};
  env::Mutex polling;
  return slot.projection->advance(host_.store.roots.get(), effort, [&]() -> Status {
    if (stopped_ || pauses_ > 0)
      return Error(ErrorCode::cancelled, "the projection was interrupted");
    if (!poll || clock.steady_ns() < poll_at_ns) return Unit{};
    const env::Lock lock(polling);
    BRAID_TRY(poll(slot.projection->name()));
    poll_at_ns = clock.steady_ns() + kPollNs;
    return Unit{};
  });
}

void Runner::start_background() {
  static_cast<void>(read_directory().ok());  // the next explicit request reports the error
  in_background_ = true;
  wake();
}

void Runner::wake() {
  if (!in_background_) return;
  // If the system has no thread to give, the next call tries again.
  const Status woken = without_exceptions([this]() -> Status {
    const env::Lock lock(mutex_);
    if (stopped_ || pauses_ > 0) return Unit{};
    read_schemas();
    for (Slot& slot : slots_) {
      if (!slot.has_work) continue;
      if (slot.job == nullptr) {
        slot.job = host_.store.env.workers.start(slot.projection->name(),
                                                 [this, &slot] { return step(slot); });
      }
      if (!std::exchange(slot.is_stale, true)) slot.job->wake();
    }
    return Unit{};
  });
  static_cast<void>(woken.ok());
}

env::NextStep Runner::step(Slot& slot) {
  const env::Clock& clock = host_.store.env.clock;
  const std::int64_t start_ns = clock.steady_ns();
  {
    const env::Lock lock(mutex_);
    if (stopped_) return env::NextStep::when_woken();
    if (pauses_ > 0 || slot.is_running) return {kRestNsMin};
    if (start_ns < slot.not_before_ns) return {slot.not_before_ns - start_ns};
    slot.is_running = true;
    slot.is_stale = false;
  }
  const Status done = run_claimed(slot, [&] { return advance_slot(slot, ProjectionEffort::kDue); });
  if (was_interrupted(done)) return {kRestNsMin};
  const std::int64_t end_ns = clock.steady_ns();
  const std::int64_t rest_ns =
      done ? std::clamp((end_ns - start_ns) * kRestFactor, kRestNsMin, kRestNsMax) : kRestNsMax;
  const env::Lock lock(mutex_);
  slot.not_before_ns = end_ns + rest_ns;
  return done ? env::NextStep::when_woken() : env::NextStep{rest_ns};
}

void Runner::wait_until_idle() {
  for (const Slot& slot : slots_) {
    while (slot.is_running) changed_.wait(mutex_);
  }
}

void Runner::stop() {
  {
    const env::Lock lock(mutex_);
    stopped_ = true;
    changed_.notify_all();
    wait_until_idle();
  }
  for (const Slot& slot : slots_) {
    if (slot.job != nullptr) slot.job->stop();
  }
}

Runner::Pause::Pause(Runner& runner) : runner_(runner) {
  const env::Lock lock(runner_.mutex_);
  ++runner_.pauses_;
  runner_.wait_until_idle();
}

Runner::Pause::~Pause() {
  {
    const env::Lock lock(runner_.mutex_);
    --runner_.pauses_;
    runner_.changed_.notify_all();
  }
  runner_.wake();
}

}  // namespace braid::projection
