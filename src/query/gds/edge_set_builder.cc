// SPDX-License-Identifier: Apache-2.0
#include "query/gds/edge_set_builder.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <vector>

#include <fmt/format.h>

namespace braid::gds {
namespace {

/// The positions of the edges, by source, then by target, and then by the bits of their values.
Result<std::vector<std::size_t>> sorted_positions(const EdgeSet& set, datum::Budget& budget) {
  std::vector<std::size_t> order(set.edges.size());
  if (order.empty()) return order;
  const auto is_before = [&set](std::size_t left, std::size_t right) {
    if (set.edges[left] != set.edges[right]) return set.edges[left] < set.edges[right];
    for (const auto& [name, values] : set.properties) {
      const auto first = std::bit_cast<std::int64_t>(values[left]);
      const auto second = std::bit_cast<std::int64_t>(values[right]);
      if (first != second) return first < second;
    }
    return false;
  };
  // Sources share buckets if they are many more than the edges.
  const std::size_t sources = std::size_t{std::ranges::max(set.edges).source} + 1;
  const auto shift = static_cast<unsigned>(std::bit_width((sources - 1) / order.size()));
  std::vector<std::size_t> ends(((sources - 1) >> shift) + 2);
  for (const Edge& edge : set.edges) ++ends[(std::size_t{edge.source} >> shift) + 1];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  for (std::size_t i = 0; i < order.size(); ++i)
    order[ends[std::size_t{set.edges[i].source} >> shift]++] = i;
  std::size_t begin = 0;
  for (const std::size_t end : ends) {
    BRAID_TRY(budget.step(1 + end - begin));
    std::ranges::sort(std::span(order).subspan(begin, end - begin), is_before);
    begin = end;
  }
  return order;
}

double aggregate(Aggregation how, double so_far, double next) {
  if (how == Aggregation::min) return std::fmin(so_far, next);
  if (how == Aggregation::max) return std::fmax(so_far, next);
  return how == Aggregation::single ? so_far : so_far + next;
}

}  // namespace

Status check_aggregations(std::string_view type, const ParallelEdges& parallel) {
  for (const auto& [name, how] : parallel.aggregations) {
    if (!parallel.are_combined || how != Aggregation::none) continue;
    return datum::invalid_argument(fmt::format(
        "the parallel edges of `{}` are combined, so its property `{}` needs an aggregation too",
        type, name));
  }
  return Unit{};
}

Result<std::shared_ptr<const EdgeSet>> finish_edges(EdgeSet edges, const ParallelEdges& parallel,
                                                    datum::Budget& budget) {
  datum::Reservation memory(budget);
  BRAID_TRY(memory.grow(edges.bytes() + (2 * sizeof(std::size_t) * edges.edges.size())));
  for (Edge& edge : edges.edges) {
    if (edges.is_undirected && edge.source > edge.target) std::swap(edge.source, edge.target);
  }
  BRAID_ASSIGN(const std::vector<std::size_t> order, sorted_positions(edges, budget));
  const auto continues = [&](std::size_t i) {
    return parallel.are_combined && i > 0 && edges.edges[order[i]] == edges.edges[order[i - 1]];
  };
  EdgeSet out{edges.is_undirected, {}, {}, parallel};
  out.edges.reserve(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) {
    if (!continues(i)) out.edges.push_back(edges.edges[order[i]]);
  }
  out.edges.shrink_to_fit();
  for (const auto& [name, values] : edges.properties) {
    BRAID_TRY(budget.poll());
    std::vector<double>& sorted = out.properties[name];
    sorted.reserve(out.edges.size());
    const auto how = parallel.are_combined ? parallel.aggregations.at(name) : Aggregation::none;
    for (std::size_t i = 0; i < order.size(); ++i) {
      if (continues(i)) {
        sorted.back() = aggregate(how, sorted.back(), values[order[i]]);
      } else {
        sorted.push_back(values[order[i]]);
      }
    }
  }
  return held(std::move(out));
}

}  // namespace braid::gds
