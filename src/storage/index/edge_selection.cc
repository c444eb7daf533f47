// SPDX-License-Identifier: Apache-2.0
#include "storage/index/edge_selection.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace braid::index {
namespace {

/// The offsets of the nodes from the lowest to the highest of `nodes`, and that lowest node.
std::pair<env::LargeVector<std::uint32_t>, RowNumber> trimmed_offsets(
    std::span<const RowNumber> nodes) {
  if (nodes.empty()) return {{0}, 0};
  const auto [low, high] = std::ranges::minmax(nodes);
  env::LargeVector<std::uint32_t> offsets(std::size_t{high} - low + 2);
  for (const RowNumber node : nodes) ++offsets[std::size_t{node} - low + 1];
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  return {std::move(offsets), low};
}

/// `built` has the outgoing nodes and edges, and `sources` the source of each.
std::shared_ptr<const FragmentTopology> complete_arrays(TopologyArrays built,
                                                        std::span<const RowNumber> sources) {
  const auto out = std::span(built.arrays).first<kArraysPerSide>();
  const auto in = std::span(built.arrays).last<kArraysPerSide>();
  std::array<RowNumber, 2> firsts{};
  std::tie(out[kOffsets], firsts[0]) = trimmed_offsets(sources);
  std::tie(in[kOffsets], firsts[1]) = trimmed_offsets(out[kNodes]);
  in[kNodes].resize(sources.size());
  in[kEdges].resize(sources.size());
  env::LargeVector<std::uint32_t> next = in[kOffsets];
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const RowNumber target = out[kNodes][i];
    const std::uint32_t at = next[target - firsts[1]]++;
    in[kNodes][at] = sources[i];
    in[kEdges][at] = out[kEdges][i];
    if (i > 0 && sources[i - 1] == sources[i] && out[kNodes][i - 1] == target) {
      built.facts.has_parallel = true;
    } else if (sources[i] == target) {
      built.facts.loops.push_back(target);
    }
  }
  return FragmentTopology::of(std::move(built), firsts);
}

}  // namespace

EdgeSelection EdgeSelection::flushed() const {
  const auto stored = [](const LabelledRows::Pointer& rows) {
    return rows == nullptr
               ? rows
               : std::make_shared<const LabelledRows>(rows->stored(), rows->all().base());
  };
  return {stored(edges), stored(sources), stored(targets)};
}

Result<std::shared_ptr<const TopologyBase>> EdgeSelection::filter(
    const std::shared_ptr<const TopologyBase>& all, const table::MayGoOn& may_go_on) const {
  constexpr auto kOut = state::Direction::kOut;
  const FragmentTopology& lists = *all->lists;
  BRAID_TRY(lists.unpack());
  const std::span<const std::uint32_t> offsets = lists.offsets(kOut);
  const std::span<const RowNumber> all_nodes = lists.nodes(kOut);
  const std::span<const RowNumber> all_edges = lists.edges(kOut);
  const LabelledRows::Bitmap* const types = edges == nullptr ? nullptr : edges->stored().get();
  TopologyArrays built;
  env::LargeVector<RowNumber> starts;
  for (auto* array : {&starts, &built.arrays[kNodes], &built.arrays[kEdges]})
    array->reserve(types == nullptr ? 0 : types->ranks.back());
  std::array<std::uint32_t, table::kRowsBetweenAsking> typed{};
  RowNumber node = 0;
  for (std::size_t begin = 0; begin < offsets.back(); begin += typed.size()) {
    BRAID_TRY(may_go_on());
    std::size_t count = 0;
    const std::size_t end = std::min<std::size_t>(begin + typed.size(), offsets.back());
    for (std::size_t at = begin; at < end; ++at) {
      typed[count] = static_cast<std::uint32_t>(at);
      count += types == nullptr || types->contains(all_edges[at]) ? 1 : 0;
    }
    for (const std::uint32_t at : std::span(typed).first(count)) {
      while (offsets[std::size_t{node} + 1] <= at) ++node;
      const RowNumber source = lists.first_node(kOut) + node;
      if (sources != nullptr && !sources->stored()->contains(source)) continue;
      if (targets != nullptr && !targets->stored()->contains(all_nodes[at])) continue;
      starts.push_back(source);
      built.arrays[kNodes].push_back(all_nodes[at]);
      built.arrays[kEdges].push_back(all_edges[at]);
    }
  }
  if (starts.size() == offsets.back()) return all;
  for (env::LargeVector<std::uint32_t>& array : built.arrays) array.shrink_to_fit();
  return std::make_shared<const TopologyBase>(
      TopologyBase{complete_arrays(std::move(built), starts), all->rows});
}

Result<std::shared_ptr<const FragmentTopology>> merged_lists(
    std::span<const std::shared_ptr<const FragmentTopology>> parts,
    const table::MayGoOn& may_go_on) {
  constexpr auto kOut = state::Direction::kOut;
  RowNumber first = table::kNoRow;
  std::size_t end = 0;
  std::size_t count = 0;
  for (const auto& part : parts) {
    BRAID_TRY(part->unpack());
    first = std::min(first, part->first_node(kOut));
    end = std::max(end, part->first_node(kOut) + part->offsets(kOut).size() - 1);
    count += part->nodes(kOut).size();
  }
  TopologyArrays built;
  env::LargeVector<RowNumber> starts;
  for (auto* array : {&starts, &built.arrays[kNodes], &built.arrays[kEdges]}) array->reserve(count);
  std::vector<std::pair<RowNumber, RowNumber>> entries;
  for (RowNumber node = first; node < end; ++node) {
    if (node % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    entries.clear();
    for (const auto& part : parts) {
      const FragmentTopology::Range range = part->range(kOut, node);
      for (std::size_t i = 0; i < range.nodes.size(); ++i)
        entries.emplace_back(range.nodes[i], range.edges[i]);
    }
    if (!std::ranges::is_sorted(entries)) std::ranges::sort(entries);  // I5
    for (const auto& [other, edge] : entries) {
      starts.push_back(node);
      built.arrays[kNodes].push_back(other);
      built.arrays[kEdges].push_back(edge);
    }
  }
  return complete_arrays(std::move(built), starts);
}

}  // namespace braid::index
