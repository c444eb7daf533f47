// SPDX-License-Identifier: Apache-2.0
#include "merge.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <fmt/format.h>

#include "braid/graph.h"
#include "statistics.h"

namespace braid::bench {
namespace {

constexpr const char* kMergeSchema =
    "node Item {\n  slug: String @key\n  count: I64\n  note: String\n}\n";
constexpr std::uint64_t kLoadRows = 1'000'000;

/// Writes the rows `first`, `first + step` and so on. Returns the milliseconds of the commit.
Result<double> write_items(Graph& graph, const std::string& branch, std::uint64_t first,
                           std::uint64_t step, std::uint64_t count, std::uint64_t value) {
  std::string text;
  for (std::uint64_t i = 0; i < count; ++i) {
    text += fmt::format(
        R"({{"type":"Item","data":{{"slug":"item-{:09}","count":{},"note":"note {}"}}}})"
        "\n",
        first + i * step, value, first + i * step);
  }
  std::vector<LoadSource> sources;
  sources.push_back(LoadSource::from_text("rows", std::move(text)));
  LoadOptions options;
  options.branch = branch;
  options.mode = value == 0 ? LoadMode::kAppend : LoadMode::kMerge;
  const auto start = std::chrono::steady_clock::now();
  BRAID_TRY(graph.load(std::move(sources), options));
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
      .count();
}

Status fill_graph(const std::string& path, std::uint64_t rows) {
  BRAID_ASSIGN(Graph graph, Graph::init(path, kMergeSchema));
  for (std::uint64_t first = 0; first < rows; first += kLoadRows) {
    BRAID_TRY(write_items(graph, "main", first, 1, std::min(kLoadRows, rows - first), 0));
  }
  return graph.close();
}

/// Keeps the memory of one step from being counted for another.
Status in_child_process(const std::function<Status()>& step) {
  std::fflush(stdout);
  const pid_t child = ::fork();
  if (child == 0) {
    const Status done = step();
    if (!done) fmt::print(stderr, "{}\n", to_string(done.error()));
    std::fflush(stdout);
    std::_Exit(done ? 0 : 1);
  }
  int status = -1;
  if (child > 0 && ::waitpid(child, &status, 0) == child && status == 0) return Unit{};
  return Error(ErrorCode::io_error, "a step of the benchmark failed");
}

/// The source loads the even rows.
struct LargeMerge {
  const char* name;
  /// The merge's time divided by that of the load.
  double target;
  /// The target inserts this many odd rows.
  std::uint64_t target_rows = 0;
  /// The even rows exist before the branch does.
  bool updates = false;
  /// The source then updates every thousandth row, so that none of its files can be adopted.
  bool rewrites = false;
};

/// Leaves the milliseconds of the source's load in a file beside the graph.
Status prepare_large(const std::string& path, const LargeMerge& merge, std::uint64_t rows) {
  BRAID_ASSIGN(Graph graph, Graph::init(path, kMergeSchema));
  if (merge.updates) BRAID_TRY(write_items(graph, "main", 0, 2, rows, 0));
  BRAID_TRY(graph.create_branch("side"));
  BRAID_ASSIGN(const double load_ms, write_items(graph, "side", 0, 2, rows, merge.updates ? 1 : 0));
  if (merge.rewrites) BRAID_TRY(write_items(graph, "side", 0, 2000, rows / 1000, 2));
  if (merge.target_rows > 0)
    BRAID_TRY(write_items(graph, "main", 1, rows / merge.target_rows * 2, merge.target_rows, 0));
  std::ofstream(path + ".ms") << load_ms;
  return graph.close();
}

Status time_large(const std::string& path, const LargeMerge& merge, std::uint64_t rows) {
  double load_ms = 0;
  std::ifstream(path + ".ms") >> load_ms;
  BRAID_ASSIGN(Graph graph, Graph::open(path));
  const auto start = std::chrono::steady_clock::now();
  BRAID_ASSIGN(const MergeResult result, graph.merge("side"));
  const double merge_ms =
      std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start).count();
  if (!result.receipt || result.receipt->nodes_inserted + result.receipt->nodes_updated != rows)
    return Error(ErrorCode::internal, "the merge did not bring in the changed rows");
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  fmt::print(
      "{} rows, {}: {:.0f} ms; load {:.0f} ms; ratio {:.2f} (target {}); {} MiB (target 256)\n",
      rows, merge.name, merge_ms, load_ms, merge_ms / load_ms, merge.target,
      usage.ru_maxrss / 1024);
  return graph.close();
}

Status bench_large_merges(const std::string& path, std::uint64_t rows) {
  const LargeMerge merges[] = {
      {"fast-forward", 0.1},
      {"merge with 50 rows", 1, 50},
      {"merge with as many rows", 1, rows},
      {"merge of updates", 1, 50, true},
      {"merge that rewrites the files", 1, 50, false, true},
      {"merge of updates that rewrites the files", 1, 50, true, true},
  };
  for (const LargeMerge& merge : merges) {
    BRAID_TRY(in_child_process([&] { return prepare_large(path, merge, rows); }));
    BRAID_TRY(in_child_process([&] { return time_large(path, merge, rows); }));
    std::filesystem::remove_all(path);
  }
  return Unit{};
}

struct MergeTimes {
  double commit_ms = 0;
  double merge_ms = 0;
};

/// Both sides change `changes` different rows that are spread over the table. Returns medians.
Result<MergeTimes> time_merges(const std::string& path, std::uint64_t rows, std::uint64_t changes,
                               std::uint64_t repetitions) {
  BRAID_ASSIGN(Graph graph, Graph::open(path));
  const std::uint64_t step = rows / changes;
  std::vector<double> commits;
  std::vector<double> merges;
  for (std::uint64_t round = 0; round < repetitions; ++round) {
    const std::string branch = fmt::format("side-{}-{}", changes, round);
    const std::uint64_t first = 2 * round % (step - 1);
    BRAID_TRY(graph.create_branch(branch));
    BRAID_ASSIGN(const double commit_ms,
                 write_items(graph, branch, first, step, changes, changes + round));
    BRAID_TRY(write_items(graph, "main", first + 1, step, changes, changes + round));
    const auto start = std::chrono::steady_clock::now();
    BRAID_ASSIGN(const MergeResult result, graph.merge(branch));
    merges.push_back(
        std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - start)
            .count());
    commits.push_back(commit_ms);
    if (result.outcome != MergeResult::Outcome::kMerged ||
        result.receipt->nodes_updated != changes) {
      return Error(ErrorCode::internal, "the merge did not bring in the changed rows");
    }
  }
  BRAID_TRY(graph.close());
  return MergeTimes{spread_of(commits).median, spread_of(merges).median};
}

}  // namespace

Status bench_merge(const MergeBenchOptions& options) {
  const std::string small = options.directory + "/small";
  const std::string large = options.directory + "/large";
  const std::uint64_t large_rows = options.rows * options.scale;
  std::filesystem::create_directories(options.directory);
  BRAID_TRY(bench_large_merges(options.directory + "/bulk", 10 * options.rows));
  BRAID_TRY(in_child_process([&] { return fill_graph(small, options.rows); }));
  BRAID_TRY(in_child_process([&] { return fill_graph(large, large_rows); }));

  BRAID_ASSIGN(const MergeTimes in_small,
               time_merges(small, options.rows, 50, options.repetitions));
  BRAID_ASSIGN(const MergeTimes in_large, time_merges(large, large_rows, 50, options.repetitions));
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  fmt::print("merge of 50 rows in {}: {:.2f} ms (commit {:.2f} ms)\n", options.rows,
             in_small.merge_ms, in_small.commit_ms);
  fmt::print("merge of 50 rows in {}: {:.2f} ms (commit {:.2f} ms); ratio {:.2f} (target 2)\n",
             large_rows, in_large.merge_ms, in_large.commit_ms,
             in_large.merge_ms / in_small.merge_ms);
  fmt::print("peak resident memory: {} MiB\n", usage.ru_maxrss / 1024);

  BRAID_ASSIGN(const MergeTimes many, time_merges(small, options.rows, 2000, options.repetitions));
  fmt::print("merge of 2000 rows in {}: {:.2f} ms; commit {:.2f} ms; ratio {:.2f} (target 2)\n",
             options.rows, many.merge_ms, many.commit_ms, many.merge_ms / many.commit_ms);
  return Unit{};
}

}  // namespace braid::bench
