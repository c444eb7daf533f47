// SPDX-License-Identifier: Apache-2.0
// The search benchmarks and what they share. Each takes an empty directory and a number of rows.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <string>

#include "braid/graph.h"

namespace braid::bench {

Status bench_text(const std::string& directory, std::size_t rows);
Status bench_vectors(const std::string& directory, std::size_t rows);
Status bench_indexed_commits(const std::string& directory, std::size_t rows);

inline double seconds_of(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

/// The median seconds of five alternating runs of each.
inline std::pair<double, double> race(const std::function<void()>& ours,
                                      const std::function<void()>& theirs) {
  std::array<double, 5> first{};
  std::array<double, 5> second{};
  for (std::size_t i = 0; i < first.size(); ++i) {
    first[i] = seconds_of(ours);
    second[i] = seconds_of(theirs);
  }
  std::ranges::sort(first);
  std::ranges::sort(second);
  return {first[2], second[2]};
}

/// Loads, compacts and indexes the rows, and prints how long that took.
Result<Graph> indexed_graph(const std::string& directory, const char* schema, std::string rows);

}  // namespace braid::bench
