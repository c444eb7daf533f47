// SPDX-License-Identifier: Apache-2.0
// The ten nearest vectors, beside hnswlib at recall 0.99. The vectors are also written to
// vectors.f32, queries last, for bench/peers/lancedb_search.mjs.
#include <fstream>
#include <random>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>
#define hnswlib peer_hnswlib  // keeps this copy apart from the one in Braid, which has other flags
#include <hnswlib/hnswlib.h>

#include "measure.h"

namespace braid::bench {
namespace {

constexpr std::size_t kDimensions = 128;
constexpr std::size_t kProbes = 500;
constexpr std::size_t kNeighbours = 10;
using Vectors = std::vector<Value::Vector>;
using Answers = std::vector<std::set<std::size_t>>;

/// Like embeddings, they vary in far fewer directions (20) than they have dimensions.
Vectors generate(std::size_t count) {
  std::mt19937_64 random(count);
  std::normal_distribution<float> normal;
  Vectors axes(20, Value::Vector(kDimensions));
  for (auto& axis : axes) std::ranges::generate(axis, [&] { return normal(random); });
  Vectors out(count, Value::Vector(kDimensions));
  for (auto& vector : out) {
    std::ranges::generate(vector, [&] { return normal(random) / 2; });
    for (const auto& axis : axes) {
      const float weight = normal(random);
      for (std::size_t i = 0; i < kDimensions; ++i) vector[i] += weight * axis[i];
    }
  }
  return out;
}

Answers ask(const hnswlib::AlgorithmInterface<float>& index, const Vectors& queries) {
  Answers out;
  for (const auto& query : queries) {
    out.emplace_back();
    for (auto best = index.searchKnn(query.data(), kNeighbours); !best.empty(); best.pop())
      out.back().insert(best.top().second);
  }
  return out;
}

Answers ask(const Snapshot& snapshot, const Vectors& queries, const QueryOptions& options = {}) {
  Answers out;
  for (const auto& query : queries) {
    const auto result = snapshot.query(
        "query q($v: Vector(128)) { match { $d: Doc } return { $d.k } "
        "order { nearest($d.v, $v) } limit 10 }",
        {{"v", query}}, options);
    out.emplace_back();
    for (const auto& row : result->rows) out.back().insert(*row[0].as<std::uint64_t>());
  }
  return out;
}

double recall(const Answers& found, const Answers& exact) {
  std::size_t hits = 0;
  for (std::size_t i = 0; i < kProbes; ++i) {
    for (const std::size_t row : found[i]) hits += exact[i].count(row);
  }
  return static_cast<double>(hits) / (kProbes * kNeighbours);
}

}  // namespace

Status bench_vectors(const std::string& directory, std::size_t rows) {
  const Vectors all = generate(rows + kProbes);
  const Vectors queries(all.end() - kProbes, all.end());
  std::ofstream file(directory + "/vectors.f32", std::ios::binary);
  for (const auto& vector : all)
    file.write(reinterpret_cast<const char*>(vector.data()), kDimensions * sizeof(float));
  hnswlib::L2Space space(kDimensions);
  hnswlib::BruteforceSearch<float> scan(&space, rows);
  std::string lines;
  for (std::size_t k = 0; k < rows; ++k) {
    scan.addPoint(all[k].data(), k);
    lines +=
        fmt::format(R"({{"type":"Doc","data":{{"k":{},"v":[{}]}}}})", k, fmt::join(all[k], ",")) +
        "\n";
  }
  const Answers exact = ask(scan, queries);
  BRAID_ASSIGN(const Graph graph,
               indexed_graph(directory, "node Doc { k: U64 @key  v: Vector(128) @index }", lines));
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  hnswlib::HierarchicalNSW<float> peer(&space, rows);
  fmt::print("hnswlib: index {:.1f} s\n", seconds_of([&] {
               for (std::size_t k = 0; k < rows; ++k) peer.addPoint(all[k].data(), k);
             }));
  const double our_recall = recall(ask(snapshot, queries), exact);
  for (const double target : {0.99, our_recall}) {
    peer.setEf(kNeighbours);
    while (recall(ask(peer, queries), exact) < target && peer.ef_ < rows)
      peer.setEf(peer.ef_ + peer.ef_ / 10);
    const auto [ours, theirs] = race([&] { ask(snapshot, queries); }, [&] { ask(peer, queries); });
    fmt::print("Braid {:.0f}/s at recall {:.4f}; hnswlib {:.0f}/s at {:.4f}; ratio {:.2f}\n",
               kProbes / ours, our_recall, kProbes / theirs, recall(ask(peer, queries), exact),
               theirs / ours);
  }
  QueryOptions options;
  options.exact_search = true;
  fmt::print("Braid, exact: {:.0f}/s\n",
             kProbes / seconds_of([&] { ask(snapshot, queries, options); }));
  return Unit{};
}

}  // namespace braid::bench
