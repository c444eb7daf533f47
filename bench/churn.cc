// SPDX-License-Identifier: Apache-2.0
#include "churn.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cmath>
#include <fstream>
#include <mutex>
#include <optional>
#include <sstream>
#include <thread>
#include <vector>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/env/real.h"
#include "base/env/seeded_random.h"
#include "base/util/hash.h"
#include "braid/braid.h"

namespace braid::bench {
namespace {

constexpr std::string_view kSchema = R"(
node Item {
  slug: String @key
  count: I64
  note: String?
}
edge Link: Item -> Item { weight: I64
  @key(@src, @dst) }
)";

constexpr std::int64_t kMaintainEveryMs = 5'000;
constexpr std::int64_t kHoldMs = 20'000;
constexpr std::int64_t kProbeEveryMs = 5;
constexpr std::int64_t kWatchEveryMs = 50;
constexpr std::uint64_t kCommitsKept = 1'000;
constexpr std::size_t kProbeBytes = 4'096;

std::int64_t now_ns() { return env::real_env().clock.steady_ns(); }
double ms_since(std::int64_t start_ns) { return static_cast<double>(now_ns() - start_ns) / 1e6; }
void rest_ms(std::int64_t duration_ms) {
  std::this_thread::sleep_for(std::chrono::milliseconds(duration_ms));
}

/// What this process holds without the pages of mapped files, in MiB.
double resident_mib() {
  std::ifstream status("/proc/self/status");
  std::string word;
  while (status >> word) {
    double kib = 0;
    if (word == "RssAnon:" && status >> kib) return kib / 1024;
  }
  return 0;
}

/// Times of many calls from many threads, to 1 %. However many there are, it does not grow: memory
/// is measured beside it.
class Times {
 public:
  void add(double time_ms) {
    const double above = std::log(std::max(time_ms / kLeastMs, 1.0)) / std::log(kStep);
    const auto bucket = std::min(static_cast<std::size_t>(above), counts_.size() - 1);
    const std::lock_guard lock(mutex_);
    counts_[bucket] += 1;
    count_ += 1;
    worst_ms_ = std::max(worst_ms_, time_ms);
  }
  std::uint64_t count() const {
    const std::lock_guard lock(mutex_);
    return count_;
  }
  double worst() const {
    const std::lock_guard lock(mutex_);
    return worst_ms_;
  }
  /// Requires: a share below 1.
  double quantile(double share) const {
    const std::lock_guard lock(mutex_);
    const auto rank = static_cast<std::uint64_t>(share * static_cast<double>(count_));
    std::uint64_t below = 0;
    std::size_t bucket = 0;
    while (bucket + 1 < counts_.size() && below + counts_[bucket] <= rank) {
      below += counts_[bucket++];
    }
    return count_ == 0 ? 0 : kLeastMs * std::pow(kStep, static_cast<double>(bucket) + 0.5);
  }

 private:
  static constexpr double kLeastMs = 1e-3;
  static constexpr double kStep = 1.01;

  mutable std::mutex mutex_;
  std::array<std::uint64_t, 2'000> counts_{};  // up to 400 s
  std::uint64_t count_ = 0;
  double worst_ms_ = 0;
};

std::string slug_of(std::uint64_t number) { return fmt::format("item-{}", number); }

class Churn {
 public:
  Churn(Graph& graph, const ChurnOptions& options)
      : graph_(graph), options_(options), end_ns_(now_ns() + options.duration_ms * 1'000'000) {}

  /// All items, so that every commit changes what is there; links soon are, too.
  Status fill() {
    std::string text;
    for (std::uint64_t i = 0; i < options_.items; ++i) text += item(i, 0);
    return to_status(graph_.load({LoadSource::from_text("items", text)}, {}));
  }

  Status run() {
    std::vector<std::thread> threads;
    const auto start = [&](auto work) {
      threads.emplace_back([this, work] { note((this->*work)()); });
    };
    for (std::uint32_t i = 0; i < options_.writers; ++i) start(&Churn::write);
    for (int i = 0; i < 2; ++i) start(&Churn::hold_snapshots);
    start(&Churn::read_points);
    start(&Churn::maintain);
    start(&Churn::probe);
    watch();
    for (std::thread& thread : threads) thread.join();
    report();
    if (failure_) return *failure_;
    BRAID_ASSIGN(const VerifyReport verified, graph_.verify());
    if (!verified.findings.empty()) return verified.findings.front();
    fmt::print("verify: ok, {} records, {} rows\n", verified.records, verified.rows);
    return Unit{};
  }

 private:
  template <class T>
  static Status to_status(const Result<T>& result) {
    return result ? Status(Unit{}) : Status(result.error());
  }
  static std::string item(std::uint64_t number, std::uint64_t count) {
    return fmt::format(
        R"({{"type":"Item","data":{{"slug":"{}","count":{},"note":"a short note"}}}})"
        "\n",
        slug_of(number), count);
  }
  bool is_over() const { return now_ns() >= end_ns_ || failed_; }
  void note(const Status& status) {
    if (status) return;
    const std::lock_guard lock(mutex_);
    if (!failure_) failure_ = status.error();
    failed_ = true;
  }

  Status write() {
    env::Xoshiro256 chance(next_seed_++);
    const double pause_ms = options_.commits_per_second == 0
                                ? 0
                                : 1'000.0 * options_.writers / options_.commits_per_second;
    const std::int64_t start_ns = now_ns();
    for (std::uint64_t i = 0; !is_over(); ++i) {
      std::string text;
      const std::uint64_t first = chance.below(options_.items - 3);
      for (std::uint64_t row = 0; row <= chance.below(3); ++row) text += item(first + row, i);
      if (chance.one_in(3)) {
        text += fmt::format(R"({{"edge":"Link","from":"{}","to":"{}","data":{{"weight":{}}}}})"
                            "\n",
                            slug_of(chance.below(256)), slug_of(chance.below(64)), i);
      }
      LoadOptions load;
      load.mode = LoadMode::kMerge;
      load.key = fmt::format("churn-{}", next_key_++);
      const std::int64_t before_ns = now_ns();
      BRAID_TRY(to_status(graph_.load({LoadSource::from_text("churn", std::move(text))}, load)));
      commits_.add(ms_since(before_ns));
      const double early_ms = static_cast<double>(i) * pause_ms - ms_since(start_ns);
      if (early_ms > 1) rest_ms(static_cast<std::int64_t>(early_ms));
    }
    return Unit{};
  }

  static Result<base::Hash128> hash_of(const Snapshot& snapshot) {
    base::Hash128 sum;
    BRAID_TRY(snapshot.export_jsonl({}, [&](std::string_view piece) -> Status {
      sum += base::xxh3_128(piece, sum.low);
      return Unit{};
    }));
    return sum;
  }

  Status hold_snapshots() {
    while (!is_over()) {
      BRAID_ASSIGN(const Snapshot snapshot, graph_.read());
      BRAID_ASSIGN(const base::Hash128 first, hash_of(snapshot));
      for (std::int64_t held_ms = 0; held_ms < kHoldMs && !is_over(); held_ms += kHoldMs / 4) {
        rest_ms(std::min<std::int64_t>(kHoldMs / 4, options_.duration_ms / 4));
        BRAID_ASSIGN(const base::Hash128 again, hash_of(snapshot));
        comparisons_ += 1;
        if (again == first) continue;
        return Error(ErrorCode::internal, "a snapshot that was held has changed");
      }
    }
    return Unit{};
  }

  Status read_points() {
    env::Xoshiro256 chance(99);
    while (!is_over()) {
      const std::int64_t before_ns = now_ns();
      BRAID_ASSIGN(const Snapshot snapshot, graph_.read());
      BRAID_ASSIGN(const QueryResult found,
                   snapshot.query("query q($slug: String) { match { $i: Item { slug: $slug } } "
                                  "return { $i.count } }",
                                  {{"slug", slug_of(chance.below(options_.items))}}));
      reads_.add(ms_since(before_ns));
      if (found.rows.size() != 1) return Error(ErrorCode::internal, "an item is not there");
      rest_ms(1);
    }
    return Unit{};
  }

  Status maintain() {
    CleanupOptions retention;
    retention.keep_commits = kCommitsKept;
    while (!is_over()) {
      rest_ms(std::min(kMaintainEveryMs, options_.duration_ms / 4));
      const std::int64_t before_ns = now_ns();
      BRAID_ASSIGN(const OptimizeReport folded, graph_.optimize());
      BRAID_ASSIGN(const CleanupReport cleaned, graph_.cleanup(retention));
      maintenance_.add(ms_since(before_ns));
      folds_ += folded.tables_folded;
      fragments_before_ += folded.fragments_before;
      fragments_after_ += folded.fragments_after;
      files_removed_ += cleaned.files_removed;
      entries_erased_ += cleaned.entries_erased;
    }
    return Unit{};
  }

  /// A bare file that is written and synced beside all that.
  Status probe() {
    const std::string path = env::join(options_.directory, "probe");
    BRAID_ASSIGN(const auto file, env::real_env().files.open(path, env::OpenMode::kCreateNew));
    const std::string block(kProbeBytes, 'x');
    BRAID_TRY(file->write_at(0, block));
    while (!is_over()) {
      const std::int64_t before_ns = now_ns();
      BRAID_TRY(file->write_at(0, block));
      BRAID_TRY(file->sync());
      probes_.add(ms_since(before_ns));
      rest_ms(kProbeEveryMs);
    }
    return Unit{};
  }

  /// Memory rises and falls with each write buffer: of each twentieth of the run, the most counts.
  void watch() {
    const std::int64_t every_ns = std::max<std::int64_t>(options_.duration_ms / 20, 1) * 1'000'000;
    for (std::int64_t next_ns = now_ns() + every_ns; !is_over(); next_ns += every_ns) {
      double most_mib = 0;
      do {
        rest_ms(kWatchEveryMs);
        most_mib = std::max(most_mib, resident_mib());
      } while (now_ns() < next_ns && !is_over());
      resident_.push_back(most_mib);
      fmt::print(
          "{:>8} commits  {:>7.1f} MiB resident  worst commit {:>7.1f} ms, sync {:>7.1f} ms\n",
          commits_.count(), most_mib, commits_.worst(), probes_.worst());
      std::fflush(stdout);
    }
  }

  static void print_times(std::string_view name, const Times& times) {
    fmt::print("{:<22} {:>9}  p50 {:>8.3f}  p99 {:>8.3f}  p99.9 {:>8.3f}  worst {:>8.3f} ms\n",
               name, times.count(), times.quantile(0.5), times.quantile(0.99),
               times.quantile(0.999), times.worst());
  }
  void report() const {
    print_times("sync of a bare file", probes_);
    print_times("commit", commits_);
    print_times("point read", reads_);
    print_times("optimize and cleanup", maintenance_);
    fmt::print("{:.0f} commits a second\n", static_cast<double>(commits_.count()) * 1e3 /
                                                static_cast<double>(options_.duration_ms));
    const double worst = std::max(probes_.worst(), 0.001);
    fmt::print("worst commit {:.2f}, worst read {:.2f} of the worst sync (target 3)\n",
               commits_.worst() / worst, reads_.worst() / worst);
    fmt::print(
        "{} tables folded, {} files removed, {} entries erased; held snapshots compared {} "
        "times\n",
        folds_.load(), files_removed_.load(), entries_erased_.load(), comparisons_.load());
    fmt::print(
        "those tables had {} fragments before and {} after; without compaction each adds one\n",
        fragments_before_.load(), fragments_after_.load());
    if (resident_.size() < 4) return;
    const std::size_t half = resident_.size() / 2;
    const auto most = [&](std::size_t from, std::size_t to) {
      return *std::max_element(resident_.begin() + static_cast<std::ptrdiff_t>(from),
                               resident_.begin() + static_cast<std::ptrdiff_t>(to));
    };
    const double first_mib = most(0, half);
    const double second_mib = most(half, resident_.size());
    fmt::print(
        "resident at most {:.1f} MiB in the first half, {:.1f} MiB in the second: {:.2f} "
        "(flat: up to 1.05)\n",
        first_mib, second_mib, second_mib / first_mib);
  }

  Graph& graph_;
  const ChurnOptions options_;
  const std::int64_t end_ns_;
  std::atomic<std::uint64_t> next_seed_{1};
  std::atomic<std::uint64_t> next_key_{0};
  Times commits_;
  Times reads_;
  Times maintenance_;
  Times probes_;
  std::vector<double> resident_;
  std::atomic<std::uint64_t> folds_{0};
  std::atomic<std::uint64_t> fragments_before_{0};
  std::atomic<std::uint64_t> fragments_after_{0};
  std::atomic<std::uint64_t> files_removed_{0};
  std::atomic<std::uint64_t> entries_erased_{0};
  std::atomic<std::uint64_t> comparisons_{0};
  std::mutex mutex_;
  std::optional<Error> failure_;
  std::atomic<bool> failed_{false};
};

}  // namespace

Status bench_churn(const ChurnOptions& options) {
  env::FileSystem& files = env::real_env().files;
  BRAID_TRY(files.create_directory(options.directory));
  BRAID_ASSIGN(auto graph, Graph::init(env::join(options.directory, "graph"), kSchema));
  Churn churn(graph, options);
  BRAID_TRY(churn.fill());
  BRAID_TRY(churn.run());
  return graph.close();
}

}  // namespace braid::bench
