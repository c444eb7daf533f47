// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/adjacency_lists.h"

#include <algorithm>
#include <cmath>

namespace braid::runtime {

AdjacencyList::Range AdjacencyList::edited_range(const index::Topology& all, state::Direction side,
                                                 table::RowNumber row,
                                                 const index::EdgeEdits& edited) {
  const index::Topology::Range* list = edited.built_list();
  if (list == nullptr) list = &edited.list(all.stored().range(side, row));
  return {0, static_cast<std::uint32_t>(list->nodes.size()), list};
}

double AdjacencyList::mean_degree(bool is_far) const {
  using enum state::Direction;
  std::size_t count =
      topology->stored().nodes_with_edges((direction == kOut) != is_far ? kOut : kIn);
  if (count == 0) count = is_far ? far_rows + 1 : offsets.size();
  return offsets.back() / static_cast<double>(count);
}

NeighborSet::NeighborSet(AdjacencyLists lists)
    : lists_(std::move(lists)), far_(lists_.front().far) {
  for (AdjacencyList& list : lists_) {
    list.load_nodes();
    if (list.far != far_) far_ = kNoElement;
  }
}

void NeighborSet::mark(bool is_marked) {
  marks_.resize(lists_.front().far_rows);
  std::uint8_t* const marks = marks_.data();
  for (const AdjacencyList& list : lists_) {
    for (const table::RowNumber row : list.neighbors(node_)) {
      marks[row] = static_cast<std::uint8_t>(is_marked ? std::min(marks[row] + 1, UINT8_MAX) : 0);
    }
  }
  is_marked_ = is_marked;
}

void NeighborSet::select(Element node) {
  if (node == node_) return;
  if (is_marked_) mark(false);
  node_ = node;
  probes_ = degree_ = 0;
  for (const AdjacencyList& list : lists_) degree_ += list.degree(node);
}

void NeighborSet::expect(std::size_t probes) {
  // In the time of one search, so many neighbors are marked, or bytes of the array are cleared.
  constexpr std::size_t kMarksPerSearch = 6;
  constexpr std::size_t kBytesPerSearch = 64;
  probes_ += probes;
  all_probes_ += probes;
  if (is_marked_ || far_ == kNoElement || probes_ < 4 + degree_ / kMarksPerSearch) return;
  if (all_probes_ * kBytesPerSearch >= lists_.front().far_rows) mark(true);
}

void NeighborSet::neighbors(std::vector<Element>& out) const {
  out.clear();
  for (const AdjacencyList& list : lists_) {
    const std::ptrdiff_t sorted = std::ssize(out);
    for (const table::RowNumber row : list.neighbors(node_)) out.push_back(list.far + row);
    std::inplace_merge(out.begin(), out.begin() + sorted, out.end());
  }
  out.erase(std::unique(out.begin(), out.end()), out.end());
}

void NeighborSet::count_pairs(std::span<const Element> from, std::span<const Element> to,
                              std::span<std::int64_t> out) {
  for (std::size_t row = 0, end = 0; row < from.size();) {
    while (end < from.size() && from[end] == from[row]) ++end;
    select(from[row]);
    expect(end - row);
    for (; row < end; ++row) out[row] = count(to[row]);
  }
}

double NeighborSet::cost_of_pairs(std::span<const Element> from, double degree) {
  constexpr std::size_t kSampleRows = 64;
  from = from.first(std::min(from.size(), kSampleRows));
  double runs = 0.25;
  for (std::size_t row = 1; row < from.size(); ++row) runs += from[row] != from[row - 1] ? 1 : 0;
  const auto rows = static_cast<double>(from.size());
  return 8 * runs + std::min(2 * rows * std::log2(2 + degree), rows + 2 * runs * degree);
}

}  // namespace braid::runtime
