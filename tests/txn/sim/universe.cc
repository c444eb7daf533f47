// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/universe.h"

#include <utility>

#include <fmt/format.h>

#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "support/graph_fixture.h"
#include "txn/sim/founding.h"
#include "txn/write/intent_recovery.h"

namespace braid::sim {
namespace {

constexpr std::uint64_t kEndless = std::uint64_t{1} << 62;

// The wall clock jumps within less than a day, which a graph puts up with; farther it does not.
constexpr std::uint64_t kHourMs = 60 * 60 * 1000;
constexpr std::int64_t kClockMs = 1'700'000'000'000;
constexpr std::uint64_t kJumpMs = 22 * kHourMs;
std::int64_t tolerated_ms(env::Xoshiro256& chance) {
  return kClockMs + static_cast<std::int64_t>(chance.below(kJumpMs));
}

/// 1:9, 1:10, 2:8, 2:9 and so on: neither the tokens alone nor their texts are in order.
std::optional<Fence> fence_of(std::uint64_t owner) {
  if (owner == 0) return std::nullopt;
  return Fence{.epoch = 1 + owner / 3, .token = 8 + owner % 3};
}

template <class Options>
Options options_of(const Request& request) {
  Options options;
  options.branch = request.branch;
  options.key = request.key;
  options.if_commit = request.if_commit;
  options.if_version = request.if_version;
  options.fence = fence_of(request.owner);
  return options;
}

template <class Out, class Second>
Status read_pairs(const engine::SnapshotCore& snapshot, const std::string& text, Out& out) {
  BRAID_ASSIGN(const QueryResult answer,
               engine::query_snapshot(snapshot, "query q() { match { " + text + " }", {}));
  for (const auto& row : answer.rows) {
    out.emplace(*row[0].template as<std::string>(), *row[1].template as<Second>());
  }
  return Unit{};
}

}  // namespace

Result<Receipt> Gate::send(engine::GraphCore& core, const Request& request) {
  const auto mode = request.change.mode();
  if (!mode)
    return handle_of(core).mutate(request.change.text(), {}, options_of<MutateOptions>(request));
  auto options = options_of<LoadOptions>(request);
  options.mode = *mode;
  return handle_of(core).load(graph_test::rows_of(request.change.text()), options);
}

Result<std::vector<CommitInfo>> Gate::history(engine::GraphCore& core, const std::string& branch) {
  return handle_of(core).log(branch, 0);
}

Result<World> Gate::read(const engine::SnapshotCore& snapshot) {
  World world;
  BRAID_TRY((read_pairs<World::Numbers, std::int64_t>(
      snapshot, "$a: Account } return { $a.slug, $a.balance }", world.accounts)));
  BRAID_TRY((read_pairs<World::Numbers, std::int64_t>(
      snapshot, "$i: Item } return { $i.slug, $i.count }", world.items)));
  BRAID_TRY((read_pairs<World::Numbers, std::int64_t>(
      snapshot, "$s: Seat } return { $s.slug, $s.place }", world.seats)));
  BRAID_TRY((read_pairs<World::Pairs, std::string>(
      snapshot, "$a: Item $b: Item $a link $b } return { $a.slug, $b.slug }", world.links)));
  BRAID_TRY((read_pairs<World::Pairs, std::string>(
      snapshot, "$a: Seat $b: Seat $a next $b } return { $a.slug, $b.slug }", world.next)));
  return world;
}

Result<Shown> Gate::follow(engine::GraphCore& reader) {
  BRAID_ASSIGN(const auto snapshot, reader.snapshot("main"));
  BRAID_ASSIGN(const World world, read(*snapshot));
  const manifest::Branch& main = snapshot->branch();
  return Shown{"main", main.head ? std::optional(main.head->id) : std::nullopt, main.version.value,
               world.text()};
}

/// A client's call: the graph stays open until it ends.
class Universe::Visit {
 public:
  explicit Visit(Universe& universe)
      : universe_(universe),
        was_disturbed_(universe.is_disturbed_),
        disturbances_(universe.disturbances_),
        told_before_(universe.ledger_.told()) {
    universe_.visitors_ += 1;
  }
  ~Visit() { universe_.visitors_ -= 1; }
  Visit(const Visit&) = delete;
  Visit& operator=(const Visit&) = delete;

  engine::GraphCore& core() const { return *universe_.core_; }
  bool was_disturbed() const { return was_disturbed_ || disturbances_ != universe_.disturbances_; }
  /// The newest version of main that anybody had been told of when it began.
  std::uint64_t told_before() const { return told_before_; }
  /// Main's version now; 0 if it cannot be told.
  std::uint64_t head() const {
    const auto snapshot = core().snapshot("main");
    return snapshot ? (*snapshot)->branch().version.value : 0;
  }

 private:
  Universe& universe_;
  const bool was_disturbed_;
  const std::uint64_t disturbances_;
  const std::uint64_t told_before_;
};

Universe::Universe(const Plan& plan, Tally& tally)
    : tells_story_(plan.tells_story),
      tally_(tally),
      chance_(plan.seed),
      files_({.seed = plan.seed}),
      random_(plan.seed),
      scheduler_(plan.seed, clock_),
      wrapped_(plan.wrap ? plan.wrap(files_) : nullptr),
      real_state_(plan.has_real_state ? std::make_unique<RealState>(files_, kGraphPath) : nullptr),
      env_{disk(), clock_, random_, scheduler_},
      gate_(plan.gate != nullptr ? *plan.gate : honest_) {}

Universe::~Universe() = default;

env::FileSystem& Universe::disk() {
  if (real_state_ != nullptr) return *real_state_;
  return wrapped_ != nullptr ? *wrapped_ : files_;
}

End Universe::run() {
  if (real_state_ == nullptr && !chance_.one_in(8)) founded_ = &founded(chance_.below(kFoundings));
  if (founded_ != nullptr) files_.become_copy_of(*founded_->disk);
  files_.set_hook(
      [this](env::FileOperation operation, std::string_view path) { take_time(operation, path); });
  scheduler_.run([this] { live(); });
  tally_["switches"] += scheduler_.switches();
  tally_["calls of the disk"] += files_.counters().total();
  if (real_state_ != nullptr)
    tally_["checkpoints tried as the state"] += real_state_->restored_count();
  return {ledger_.findings(), scheduler_.trace(), std::move(story_)};
}

void Universe::add_line(const std::string& event) {
  story_ += fmt::format("{:>9} us  {}\n", clock_.steady_ns() / 1'000, event);
}

void Universe::take_time(env::FileOperation operation, std::string_view path) {
  scheduler_.note(path);
  const bool writes =
      operation == env::FileOperation::write || operation == env::FileOperation::sync;
  if (chance_.one_in(400))
    return scheduler_.sleep_ms(1 + static_cast<std::int64_t>(chance_.below(80)));
  if (writes)
    return scheduler_.sleep_ns(10'000 + static_cast<std::int64_t>(chance_.below(300'000)));
  if (chance_.one_in(3)) scheduler_.pause();
}

engine::CoreOptions Universe::life_options() {
  engine::CoreOptions options = any_options(chance_);
  options.memory_state = real_state_ == nullptr;
  if (!options.memory_state && !chance_.one_in(3)) {
    options.maintenance.checkpoint_records = 1 + chance_.below(3);
  }
  return gate_.options(options);
}

/// Most are short, with one death: in the same time many of them find more than a few long ones.
void Universe::live() {
  open_first();
  if (core_ == nullptr) return;
  const bool is_long = chance_.one_in(40);
  has_owners_ = chance_.one_in(6);
  for (std::uint64_t i = is_long ? 2 + chance_.below(5) : 1 + chance_.below(3); i > 0; --i) {
    clients_ += 1;
    scheduler_.spawn([this, calls = is_long ? 4 + chance_.below(12) : 1 + chance_.below(4)] {
      be_client(calls);
      clients_ -= 1;
    });
  }
  has_follower_ = chance_.one_in(3);
  if (has_follower_) scheduler_.spawn([this] { be_follower(); });
  std::uint64_t strikes = is_long ? 100 : chance_.below(2);
  const auto wait = [&] {
    const std::int64_t until =
        clock_.steady_ns() +
        static_cast<std::int64_t>(chance_.below(is_long ? 12'000'000 : 4'000'000));
    scheduler_.wait_until([this] { return clients_ == 0; }, until);
  };
  for (wait(); clients_ > 0 && strikes > 0; --strikes) {
    strike();
    wait();
  }
  is_over_ = true;
  if (core_ != nullptr) end();
  scheduler_.wait_until([this] { return clients_ == 0; });
  core_.reset();
}

void Universe::open_first() {
  Request& first = ledger_.add({}, "main");
  if (founded_ == nullptr) {
    // Whoever makes it may die over that; then somebody else does.
    reopen([this] {
      InitOptions options;
      options.if_not_exists = true;
      return engine::GraphCore::init(env_, kGraphPath, kSchema, options, life_options());
    });
    tally_["graphs made"] += 1;
    if (core_ != nullptr) send(first);
  } else {
    auto opened = engine::GraphCore::open(env_, kGraphPath, life_options());
    if (!opened) return ledger_.note(Check::durable, "open: " + to_string(opened.error()));
    core_ = *std::move(opened);
    const Receipt& receipt = founded_->receipt;
    ledger_.heard(ledger_.send(first), receipt, receipt.version.value, false);
  }
  is_closed_ = false;
}

void Universe::strike() {
  switch (chance_.below(5)) {
    case 0: return mislead_clock();
    case 1:
    case 2: return fail_disk();
    default: die();
  }
}

void Universe::mislead_clock() {
  is_disturbed_ = true;
  disturbances_ += 1;
  const auto days = static_cast<std::int64_t>(400 + chance_.below(10'000));
  clock_.set_ms(kClockMs +
                (chance_.one_in(2) ? days : -days) * 24 * static_cast<std::int64_t>(kHourMs));
  tell([] { return "the clock is far off"; });
  scheduler_.sleep_ns(static_cast<std::int64_t>(chance_.below(3'000'000)));
  if (chance_.one_in(3)) die();
  clock_.set_ms(tolerated_ms(chance_));
  tell([] { return "the clock is well"; });
  // A group that was begun under the wrong clock is refused with all who have joined it since.
  is_closed_ = true;
  scheduler_.wait_until([this] { return visitors_ == 0; });
  is_closed_ = core_ == nullptr;
  is_disturbed_ = false;
  tally_["wrong clocks"] += 1;
}

void Universe::fail_disk() {
  is_disturbed_ = true;
  disturbances_ += 1;
  env::FileFault fault;
  fault.operation = chance_.one_in(2) ? env::FileOperation::write : env::FileOperation::sync;
  if (chance_.one_in(3)) {
    fault.operation = env::kFileOperations[chance_.below(env::kFileOperations.size())];
  }
  fault.after_calls = chance_.below(6);
  fault.times = 1 + chance_.below(3);
  fault.code = chance_.one_in(3) ? ErrorCode::no_space : ErrorCode::io_error;
  files_.fail(fault);
  tell([&] {
    return fmt::format("from here on, after {} calls, {} of {} fail", fault.after_calls,
                       fault.times, name_of(*fault.operation));
  });
  scheduler_.sleep_ns(static_cast<std::int64_t>(chance_.below(5'000'000)));
  files_.clear_faults();
  tell([] { return "the disk is well"; });
  is_disturbed_ = false;
  tally_["faults of the disk"] += 1;
}

void Universe::die() {
  is_disturbed_ = true;
  disturbances_ += 1;
  if (chance_.one_in(2)) {  // some calls more, of whoever comes first
    files_.halt_after(chance_.below(60));
    scheduler_.sleep_ns(static_cast<std::int64_t>(chance_.below(3'000'000)));
  }
  files_.halt_after(0);
  tell([] { return "the process dies"; });
  // Or right after the flush with which it ends.
  if (real_state_ != nullptr && !chance_.one_in(3)) {
    if (chance_.one_in(2)) flush_between_turns();
    real_state_->kill();
  }
  is_closed_ = true;
  scheduler_.wait_until([this] { return visitors_ == 0; });
  core_.reset();
  if (real_state_ != nullptr) real_state_->bury();
  reopen([this] { return engine::GraphCore::open(env_, kGraphPath, life_options()); });
  is_disturbed_ = false;
  is_closed_ = core_ == nullptr || is_over_;
}

void Universe::flush_between_turns() {
  if (core_ == nullptr) return;
  const auto root = core_->root();
  if (!root) return;
  core_->failpoints().arm(env::Failpoint::state_before_apply,
                          [turns = 1 + chance_.below(2)]() mutable -> Status {
                            if (turns == 0) return Error(ErrorCode::io_error, "it is dead");
                            turns -= 1;
                            return Unit{};
                          });
  static_cast<void>(core_->drain_state().ok());
  // No call of a graph does it: RocksDB does, when its write buffer is full.
  const auto state = std::const_pointer_cast<state::State>((*root)->state);
  if (!state->flush()) return;
  if (state->applied().position < (*root)->position) tally_["deaths with a lagging state"] += 1;
}

void Universe::reopen(const Opening& open) {
  for (bool is_lost = false; core_ == nullptr && !is_lost;) {
    if (chance_.one_in(3)) {
      files_.kill_writer();
      tally_["kills"] += 1;
    } else {
      scheduler_.wait_until([this] { return !is_following_; });
      follower_.reset();
      files_.crash(chance_.next(),
                   chance_.one_in(4) ? env::CrashMode::kLoseUnsynced : env::CrashMode::kRandom);
      if (real_state_ != nullptr) real_state_->cut_power(chance_);
      tally_["power cuts"] += 1;
    }
    const bool is_cut_short = chance_.one_in(4);
    files_.halt_after(is_cut_short ? chance_.below(100) : kEndless);
    auto opened = open();
    if (opened && !files_.is_halted()) {
      files_.halt_after(kEndless);
      core_ = *std::move(opened);
    } else if (!is_cut_short) {
      ledger_.note(Check::durable, "open: " + graph_test::text_of(opened));
      is_lost = true;
    }
    files_.halt_after(core_ == nullptr ? 0 : kEndless);
  }
  if (core_ == nullptr) return;
  tell([] { return "another process has the graph"; });
  const auto head = handle_of(*core_).audit_head({});
  if (!head) return ledger_.note(Check::chain, "audit head: " + to_string(head.error()));
  heads_.push_back(*head);
}

void Universe::end() {
  die();
  if (core_ == nullptr) return;
  for (BranchRequest& request : ledger_.branch_requests()) send(request);
  for (Request& request : ledger_.requests()) send(request);
  if (const Status ended = core_->intents().end_all(); !ended) {
    return ledger_.note(Check::answers, "recovery: " + to_string(ended.error()));
  }
  look("main");
  ledger_.judge(lines());
  if (real_state_ != nullptr || chance_.one_in(4)) {  // it reads everything several times
    ledger_.note(Check::chain, graph_test::findings_of(handle_of(*core_).verify()));
  }
  for (const AuditHead& head : heads_) {
    const auto now = handle_of(*core_).audit_head(head.position);
    if (!now || !(*now == head)) ledger_.note(Check::chain, "an audit head has changed");
  }
}

std::vector<Line> Universe::lines() {
  std::vector<Line> lines;
  const auto branches = handle_of(*core_).branches();
  if (!branches) {
    ledger_.note(Check::answers, "branches: " + to_string(branches.error()));
    return lines;
  }
  for (const BranchInfo& branch : *branches) {
    auto commits = gate_.history(*core_, branch.name);
    const auto snapshot = core_->snapshot(branch.name);
    if (!commits || !snapshot) {
      ledger_.note(Check::answers, "reading " + branch.name);
      continue;
    }
    Line line{branch.name, *std::move(commits), graph_test::export_of(**snapshot)};
    for (const CommitInfo& commit : line.commits) {
      const std::int64_t late_ms = commit.committed_ms - kClockMs;
      if (late_ms < 0 || late_ms > static_cast<std::int64_t>(kJumpMs + kHourMs)) {
        ledger_.note(Check::clock, commit.key + " has a date that is far off");
      }
    }
    lines.insert(branch.name == "main" ? lines.begin() : lines.end(), std::move(line));
  }
  return lines;
}

void Universe::be_follower() {
  for (std::uint64_t seen = 0; !is_over_ && !has_findings();) {
    scheduler_.sleep_ns(static_cast<std::int64_t>(chance_.below(1'000'000)));
    const bool was_disturbed = is_disturbed_;
    const std::uint64_t disturbances = disturbances_;
    is_following_ = true;
    Result<Shown> shown = Error(ErrorCode::unavailable, "nothing is open");
    if (follower_ == nullptr) {
      engine::CoreOptions options = life_options();
      options.open.read_only = true;
      auto opened = engine::GraphCore::open(env_, kGraphPath, options);
      if (opened) follower_ = *std::move(opened);
      if (!opened) shown = opened.error();
      seen = 0;
    }
    if (follower_ != nullptr) shown = gate_.follow(*follower_);
    if (shown) {
      tell([&] { return fmt::format("a follower sees version {}", shown->version); });
      tally_["followed"] += 1;
      const std::uint64_t version = shown->version;
      ledger_.saw(*std::move(shown), std::exchange(seen, version));
    } else {
      tell([&] { return "a follower: " + to_string(shown.error()); });
      if (!was_disturbed && disturbances == disturbances_ &&
          shown.error().code() != ErrorCode::locked) {  // by a cleanup
        ledger_.note(Check::answers, "a follower: " + to_string(shown.error()));
      }
      if (chance_.one_in(2)) follower_.reset();
    }
    is_following_ = false;
  }
  follower_.reset();
}

void Universe::be_client(std::uint64_t calls) {
  for (; calls > 0; --calls) {
    scheduler_.wait_until([this] { return !is_closed_ || is_over_ || has_findings(); });
    if (is_over_ || has_findings()) return;
    if (chance_.one_in(8) && !is_disturbed_) clock_.set_ms(tolerated_ms(chance_));
    act();
    if (chance_.one_in(2)) {
      scheduler_.sleep_ns(static_cast<std::int64_t>(chance_.below(1'000'000)));
    }
  }
}

void Universe::act() {
  const std::uint64_t kind = chance_.below(100);
  if (kind < 55) {
    const std::string fresh = fmt::format("n{}-", ledger_.requests().size());
    return send(
        add_request(Change::draw(chance_, fresh), chance_.one_in(5) ? some_branch() : "main"));
  }
  if (kind < 67) {
    auto& requests = ledger_.requests();
    return send(requests[chance_.below(requests.size())]);  // perhaps while another client waits
  }
  if (kind < 77) return settle_accounts();
  if (kind < 90) return look(chance_.one_in(4) ? some_branch() : "main");
  if (kind < 97) return ask_for_branch();
  keep_house();
}

Request& Universe::add_request(Change change, std::string branch) {
  Request& request = ledger_.add(std::move(change), std::move(branch));
  if (!has_owners_ || request.branch != "main") return request;
  if (chance_.one_in(2)) owner_ += 1;
  request.owner = chance_.one_in(5) ? chance_.below(owner_ + 1) : owner_;  // one who has slept
  return request;
}

std::string Universe::some_branch() { return fmt::format("b{}", chance_.below(3)); }

void Universe::send(Request& request) {
  const Visit visit(*this);
  const Attempt attempt = ledger_.send(request);
  const auto name = [&] { return fmt::format("{}.{}", request.key, attempt.attempts); };
  tell([&] {
    return fmt::format("{} on {}, owner {}: {}", name(), request.branch, request.owner,
                       request.change.text());
  });
  const auto answer = gate_.send(visit.core(), request);
  tell([&] {
    return name() + (answer ? fmt::format(": version {}{}", answer->version.value,
                                          answer->replayed ? ", replayed" : "")
                            : ": " + to_string(answer.error()));
  });
  if (answer) {
    scheduler_.note(answer->position.value);
    tally_[answer->replayed ? "replayed" : answer->commit ? "commits" : "changes of nothing"] += 1;
  } else {
    scheduler_.note(name_of(answer.error().code()));
    tally_["refused: " + std::string(name_of(answer.error().code()))] += 1;
  }
  ledger_.heard(attempt, answer, visit.head(), visit.was_disturbed());
}

void Universe::send(BranchRequest& request) {
  const Visit visit(*this);
  BranchOptions options;
  options.key = request.key;
  tell([&] {
    return fmt::format("{}: {} {}", request.key, request.deletes ? "delete" : "make", request.name);
  });
  const auto answer = request.deletes
                          ? handle_of(visit.core()).delete_branch(request.name, options)
                          : handle_of(visit.core()).create_branch(request.name, options);
  tally_[request.deletes ? "branches deleted" : "branches made"] += answer.ok() ? 1 : 0;
  tell([&] { return request.key + ": " + graph_test::text_of(answer); });
  ledger_.heard(request, answer, visit.was_disturbed());
}

void Universe::ask_for_branch() {
  auto& requests = ledger_.branch_requests();
  BranchRequest request;
  request.key = fmt::format("branch{}", requests.size());
  request.name = some_branch();
  request.deletes = chance_.one_in(3);
  request.sent_after = ledger_.told();
  requests.push_back(std::move(request));
  send(requests.back());
}

/// Reads two balances, works out what they should be, and demands that nothing happened meanwhile.
void Universe::settle_accounts() {
  Change change;
  std::optional<CommitId> seen;
  Version seen_version;
  {
    const Visit visit(*this);
    const auto snapshot = visit.core().snapshot("main");
    if (!snapshot) return;
    const auto world = gate_.read(**snapshot);
    if (!world || !(*snapshot)->branch().head) return;
    seen = (*snapshot)->branch().head->id;
    seen_version = (*snapshot)->branch().version;
    const std::int64_t amount = static_cast<std::int64_t>(chance_.below(9));
    change.kind = Change::Kind::settle;
    change.a = "a0";
    change.b = fmt::format("a{}", 1 + chance_.below(kAccounts - 1));
    change.m = world->accounts.at(change.a) - amount;
    change.n = world->accounts.at(change.b) + amount;
  }
  scheduler_.pause();
  if (is_closed_) return;
  Request& request = add_request(std::move(change), "main");
  if (chance_.one_in(2)) {
    request.if_commit = seen;
  } else {
    request.if_version = seen_version;
  }
  send(request);
}

void Universe::look(const std::string& branch) {
  const Visit visit(*this);
  const auto snapshot = visit.core().snapshot(branch);
  if (!snapshot) return;
  const auto world = gate_.read(**snapshot);
  if (!world) {
    if (!visit.was_disturbed()) ledger_.note(Check::answers, "a read: " + to_string(world.error()));
    return;
  }
  tally_["reads"] += 1;
  const manifest::Branch& shown = (*snapshot)->branch();
  if (shown.head) {
    ledger_.note(Check::sum, world->wrong_sum());
    ledger_.note(Check::ring, world->wrong_ring());
  }
  ledger_.saw({branch, shown.head ? std::optional(shown.head->id) : std::nullopt,
               shown.version.value, world->text()},
              visit.told_before());
}

void Universe::keep_house() {
  const Visit visit(*this);
  std::optional<Error> error;
  if (chance_.one_in(2)) {
    const auto report =
        handle_of(visit.core())
            .optimize({.compact_all = chance_.one_in(3), .checkpoint = real_state_ != nullptr});
    if (!report) error = report.error();
  } else {
    CleanupOptions options;
    options.keep_commits = 1 + chance_.below(4);
    const auto report = handle_of(visit.core()).cleanup(options);
    if (!report) error = report.error();
  }
  tally_["folds and cleanups"] += 1;
  if (error && !visit.was_disturbed()) ledger_.note(Check::answers, "house: " + to_string(*error));
}

}  // namespace braid::sim
