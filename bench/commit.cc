// SPDX-License-Identifier: Apache-2.0
#include "commit.h"

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/compile.h>
#include <fmt/format.h>

#include "base/env/env.h"
#include "braid/braid.h"
#include "raw_log.h"
#include "statistics.h"
#include "storage/remote/store/stores.h"

namespace braid::bench {
namespace {

constexpr std::string_view kSchema = R"(
node Item {
  slug: String @key
  count: I64
  note: String?
}
)";

struct Run {
  Pace pace;
  std::vector<double> times_ms;

  void add(const Run& other) {
    pace.add(other.pace);
    times_ms.insert(times_ms.end(), other.times_ms.begin(), other.times_ms.end());
  }
};

std::string row_text(std::uint64_t number) {
  return fmt::format(
      FMT_COMPILE(
          R"({{"type":"Item","data":{{"slug":"item-{}","count":{},"note":"a short note"}}}})"),
      number, number);
}

std::string branch_of(std::uint32_t client) { return fmt::format("b{}", client); }

/// Who commits.
struct Clients {
  std::uint32_t count = 1;
  /// Each on a branch of its own, of which there are enough.
  bool have_branches = false;
};

// Each client commits fresh rows, one a commit, each with its own idempotency key.
Result<Run> run_clients(Graph& graph, const Clients& clients, std::int64_t duration_ms,
                        std::atomic<std::uint64_t>& next) {
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  const std::int64_t end_ns = start_ns + duration_ms * 1'000'000;
  std::mutex mutex;
  Run run;
  std::optional<Error> failure;
  std::vector<std::thread> threads;
  for (std::uint32_t client = 0; client < clients.count; ++client) {
    threads.emplace_back([&, client] {
      std::vector<double> own_ms;
      std::optional<Error> own_failure;
      LoadOptions options;
      options.actor = "bench";
      if (clients.have_branches) options.branch = branch_of(client);
      while (clock.steady_ns() < end_ns && !own_failure) {
        const std::uint64_t number = next++;
        options.key = fmt::format(FMT_COMPILE("bench-{}"), number);
        const std::int64_t before_ns = clock.steady_ns();
        auto receipt = graph.load({LoadSource::from_text("bench", row_text(number))}, options);
        own_ms.push_back(static_cast<double>(clock.steady_ns() - before_ns) / 1e6);
        if (!receipt) own_failure = receipt.error();
      }
      const std::lock_guard lock(mutex);
      run.times_ms.insert(run.times_ms.end(), own_ms.begin(), own_ms.end());
      if (own_failure) failure = own_failure;
    });
  }
  for (std::thread& thread : threads) thread.join();
  if (failure) return *failure;
  run.pace = {run.times_ms.size(), static_cast<double>(clock.steady_ns() - start_ns) / 1e9};
  return run;
}

// One client creates a branch and deletes it, again and again: each of the two counts.
Result<Run> run_branches(Graph& graph, std::int64_t duration_ms) {
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  Run run;
  std::int64_t now_ns = start_ns;
  for (bool creates = true; !creates || now_ns < start_ns + duration_ms * 1'000'000;
       creates = !creates) {
    BRAID_TRY(creates ? graph.create_branch("passing") : graph.delete_branch("passing"));
    const std::int64_t before_ns = std::exchange(now_ns, clock.steady_ns());
    run.times_ms.push_back(static_cast<double>(now_ns - before_ns) / 1e6);
  }
  run.pace = {run.times_ms.size(), static_cast<double>(now_ns - start_ns) / 1e9};
  return run;
}

std::string latency_of(const Run& run) {
  return fmt::format("p50 {:.3f} ms, p99 {:.3f} ms", quantile_of(run.times_ms, 0.5),
                     quantile_of(run.times_ms, 0.99));
}

void print_row(std::string_view name, const Run& run, const Pace& limit, std::string_view of) {
  fmt::print("{:<26} {:>9.0f}/s  {:.2f} of {}  {}\n", name, run.pace.per_second(),
             run.pace.per_second() / limit.per_second(), of, latency_of(run));
}

void print_limit(std::string_view name, const Pace& pace) {
  fmt::print("{:<26} {:>9.0f}/s\n", name, pace.per_second());
}

constexpr std::uint32_t kManyClients = 32;
constexpr int kManyTypes = 200;
constexpr std::uint32_t kManyBranches = 4'000;

std::string schema_of_many_types() {
  std::string text(kSchema);
  for (int i = 1; i < kManyTypes; ++i) {
    text += fmt::format("node Other{} {{\n  slug: String @key\n  count: I64\n}}\n", i);
  }
  return text;
}

/// The limits and our figures, each measured in many short turns.
struct Figures {
  Run syncs;
  Run one;
  Pace raw_log;
  Run many;
  Run many_on_branches;
  Run one_of_empty;
  Run one_of_young;
  Run one_of_old;
  Run one_of_typed;
  Run one_of_branched;
  Run syncs_again;
  Run branches;
};

class Contest {
 public:
  static Result<std::unique_ptr<Contest>> make(const CommitBenchOptions& options) {
    const auto init = [&](std::string_view name, const std::string& schema) {
      return Graph::init(env::join(options.directory, name), schema);
    };
    BRAID_ASSIGN(auto plain, init("graph", std::string(kSchema)));
    BRAID_ASSIGN(auto old, init("old", std::string(kSchema)));
    BRAID_ASSIGN(auto typed, init("typed", schema_of_many_types()));
    BRAID_ASSIGN(auto branched, init("branched", std::string(kSchema)));
    BRAID_ASSIGN(DiskLimits limits, DiskLimits::make(options.directory));
    return std::make_unique<Contest>(options, std::move(plain), std::move(old), std::move(typed),
                                     std::move(branched), std::move(limits));
  }
  Contest(const CommitBenchOptions& options, Graph plain, Graph old, Graph typed, Graph branched,
          DiskLimits limits)
      : options_(options),
        plain_(std::move(plain)),
        old_(std::move(old)),
        typed_(std::move(typed)),
        branched_(std::move(branched)),
        limits_(std::move(limits)) {}

  Status run() {
    BRAID_TRY(run_against_limits());
    BRAID_TRY(run_against_itself());
    return run_rounds({[&] { return sync(figures_.syncs_again); },
                       [&]() -> Status {
                         BRAID_ASSIGN(const Run run, run_branches(typed_, options_.duration_ms));
                         figures_.branches.add(run);
                         return Unit{};
                       }});
  }

  void print() const {
    fmt::print("at least {} turns of {} ms for each\n", options_.repetitions, options_.duration_ms);
    print_limit("1/F", figures_.syncs.pace);
    print_row("braid, 1 client", figures_.one, figures_.syncs.pace, "1/F (target 0.7)");
    const auto p99_in_syncs = [&](const Run& run) {
      return quantile_of(run.times_ms, 0.99) / 1e3 * figures_.syncs.pace.per_second();
    };
    fmt::print("{:39} {:.2f} F at p99 (target below 3; bare syncs {:.2f})\n", "",
               p99_in_syncs(figures_.one), p99_in_syncs(figures_.syncs));
    print_limit("raw log, 32 writers", figures_.raw_log);
    print_row("braid, 32 clients", figures_.many, figures_.raw_log, "the raw log (target 0.5)");
    print_row("  on 32 branches", figures_.many_on_branches, figures_.raw_log,
              "the raw log (target 0.5)");
    fmt::print("{:39} {:.2f} of one branch (target 1)\n", "",
               figures_.many_on_branches.pace.per_second() / figures_.many.pace.per_second());
    print_against_itself();
    print_limit("1/F again", figures_.syncs_again.pace);
    print_row("branch create, delete", figures_.branches, figures_.syncs_again.pace,
              "1/F (target 0.67)");
  }

  Status close() {
    BRAID_TRY(plain_.close());
    BRAID_TRY(old_.close());
    BRAID_TRY(typed_.close());
    return branched_.close();
  }

 private:
  using Turns = std::vector<std::function<Status()>>;

  /// A graph that is new in each turn still grows its segments, and one that is new only once
  /// gathers a history. Either could flatter the others, so the faster is the measure.
  void print_against_itself() const {
    const Pace& empty = figures_.one_of_empty.pace;
    const Pace& young = figures_.one_of_young.pace;
    print_limit("1 client, empty each turn", empty);
    print_limit("1 client, empty at first", young);
    const Pace& faster = empty.per_second() > young.per_second() ? empty : young;
    const auto print = [&](const std::string& name, const Run& run) {
      print_row(name, run, faster, "the faster (target 0.91)");
    };
    print(fmt::format("  after {} commits", options_.old_commits), figures_.one_of_old);
    print(fmt::format("  with {} types", kManyTypes), figures_.one_of_typed);
    print(fmt::format("  with {} branches", kManyBranches), figures_.one_of_branched);
  }

  /// A turn meets what the one before it left to be applied and flushed. So each follows each,
  /// itself too, equally often: a de Bruijn sequence of order 2, by concatenating Lyndon words
  /// (H. Fredricksen, J. Maiorana, 1978). A pass of it has as many rounds as there are turns.
  Status run_rounds(const Turns& turns) {
    const std::size_t count = turns.size();
    for (std::size_t rounds = 0; rounds < options_.repetitions; rounds += count) {
      for (std::size_t first = 0; first < count; ++first) {
        BRAID_TRY(turns[first]());
        for (std::size_t second = first + 1; second < count; ++second) {
          BRAID_TRY(turns[first]());
          BRAID_TRY(turns[second]());
        }
      }
    }
    return Unit{};
  }

  Status run_against_limits() {
    for (std::uint32_t client = 0; client < kManyClients; ++client) {
      BRAID_TRY(plain_.create_branch(branch_of(client)));
    }
    BRAID_TRY(run_clients(plain_, {4}, options_.duration_ms * 5, next_));  // caches, segments grow
    BRAID_TRY(run_rounds(
        {[&] { return sync(figures_.syncs); }, [&] { return commit(plain_, {1}, figures_.one); }}));
    // Apart: what many clients leave to be applied and folded would count for the one after them.
    return run_rounds(
        {[&]() -> Status {
           BRAID_ASSIGN(const Pace records, limits_.append_for(options_.duration_ms, kManyClients));
           figures_.raw_log.add(records);
           return Unit{};
         },
         [&] { return commit(plain_, {kManyClients}, figures_.many); },
         [&] { return commit(plain_, {kManyClients, true}, figures_.many_on_branches); }});
  }

  /// Late: making the history uses up what budget the disk has.
  Status run_against_itself() {
    std::uint64_t old_commits = 0;
    while (old_commits < options_.old_commits) {
      BRAID_ASSIGN(const Run run, run_clients(old_, {kManyClients}, options_.duration_ms, next_));
      old_commits += run.pace.count;
    }
    BRAID_TRY(run_clients(typed_, {4}, options_.duration_ms * 5, next_));
    for (std::uint32_t i = 0; i < kManyBranches; ++i) {
      BRAID_TRY(branched_.create_branch(branch_of(i)));
    }
    BRAID_ASSIGN(Graph young, make_empty());
    BRAID_TRY(run_rounds({[&] { return commit_to_empty(); },
                          [&] { return commit(young, {1}, figures_.one_of_young); },
                          [&] { return commit(old_, {1}, figures_.one_of_old); },
                          [&] { return commit(typed_, {1}, figures_.one_of_typed); },
                          [&] { return commit(branched_, {1}, figures_.one_of_branched); }}));
    return young.close();
  }

  Result<Graph> make_empty() {
    return Graph::init(env::join(options_.directory, fmt::format("empty-{}", next_++)), kSchema);
  }

  Status commit_to_empty() {
    BRAID_ASSIGN(Graph empty, make_empty());
    BRAID_TRY(commit(empty, {1}, figures_.one_of_empty));
    return empty.close();
  }

  Status sync(Run& sum) {
    BRAID_ASSIGN(const Pace syncs, limits_.sync_for(options_.duration_ms, sum.times_ms));
    sum.pace.add(syncs);
    return Unit{};
  }

  Status commit(Graph& graph, const Clients& clients, Run& sum) {
    BRAID_ASSIGN(const Run run, run_clients(graph, clients, options_.duration_ms, next_));
    sum.add(run);
    return Unit{};
  }

  const CommitBenchOptions options_;
  Graph plain_;
  Graph old_;
  Graph typed_;
  Graph branched_;
  DiskLimits limits_;
  std::atomic<std::uint64_t> next_{0};
  Figures figures_;
};

Status measure_conditional_writes(const CommitBenchOptions& options) {
  const env::Env& machine = env::real_env();
  BRAID_ASSIGN(const auto stores,
               store::connect(machine, options.location + "-raw", store::Creation::kCreate));
  const std::string body(200, 'x');
  const std::int64_t start_ns = machine.clock.steady_ns();
  std::uint64_t count = 0;
  double seconds = 0;
  while (seconds * 1e3 < static_cast<double>(options.duration_ms * options.repetitions)) {
    BRAID_TRY(stores.objects->put_if_absent(std::to_string(count++), body));
    seconds = static_cast<double>(machine.clock.steady_ns() - start_ns) / 1e9;
  }
  print_limit("serial conditional writes", {count, seconds});
  return Unit{};
}

Status run_for_profiler(const CommitBenchOptions& options) {
  if (options.location.starts_with("s3:")) BRAID_TRY(measure_conditional_writes(options));
  const std::string location =
      options.location.empty() ? env::join(options.directory, "graph") : options.location;
  BRAID_ASSIGN(auto graph, Graph::init(location, kSchema));
  for (std::uint32_t i = 0; i < options.branches; ++i) {
    BRAID_TRY(graph.create_branch(branch_of(i)));
  }
  std::atomic<std::uint64_t> next{0};
  BRAID_ASSIGN(const Run run,
               run_clients(graph, {options.only_clients, options.branches >= options.only_clients},
                           options.duration_ms * options.repetitions, next));
  fmt::print("{} clients: {:.0f} commits/s, {}\n", options.only_clients, run.pace.per_second(),
             latency_of(run));
  return graph.close();
}

}  // namespace

Status bench_commit(const CommitBenchOptions& options) {
  BRAID_TRY(env::real_env().files.create_directory(options.directory));
  if (options.only_clients > 0) return run_for_profiler(options);
  BRAID_ASSIGN(const auto contest, Contest::make(options));
  BRAID_TRY(contest->run());
  contest->print();
  return contest->close();
}

}  // namespace braid::bench
