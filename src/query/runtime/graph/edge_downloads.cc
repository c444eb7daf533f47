// SPDX-License-Identifier: Apache-2.0
// What an EdgeReader downloads ahead when its graph is in shared storage.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "query/runtime/graph/edge_reader.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {
namespace {

/// A limit may end the statement before it gets to the later nodes.
constexpr std::size_t kNodesAheadMax = 256;
/// The most edges of one node whose other ends are looked up ahead.
constexpr std::size_t kEndsAheadMax = 32;

Status load_labels(const table::RowPointer& row) {
  const auto* const at = std::get_if<table::FragmentPointer>(&row.place);
  return at == nullptr ? Status(Unit{}) : at->fragment->load(at->place, schema::kLabelsProperty);
}

/// In a schemaless graph, it also loads the labels of the edges and of their other ends. Such a
/// graph has one table of nodes, so the direction does not decide where an end is.
Status load_edges(const table::Image& image, const schema::EdgeType& type, std::string_view node,
                  state::Direction direction) {
  std::vector<std::pair<table::RowPointer, std::string>> edges;
  BRAID_TRY(image.edges(type.id, node, direction, [&](const table::AdjacentEdge& found) -> Status {
    if (type.is_schemaless && edges.size() < kEndsAheadMax)
      edges.emplace_back(found.pointer, found.other);
    return Unit{};
  }));
  return env::read_together(2 * edges.size(), [&](std::size_t i) -> Status {
    const table::RowPointer& edge = edges[i / 2].first;
    if (i % 2 == 0) return load_labels(edge);
    std::string end = edges[i / 2].second;
    if (end.empty()) {
      BRAID_ASSIGN(const table::StoredRow stored, image.read(type.id, edge));
      end = direction == state::Direction::kOut ? stored.row.dst : stored.row.src;
    }
    BRAID_ASSIGN(const auto row, image.find(image.schema().from_type(type).id, end));
    return row ? load_labels(*row) : Status(Unit{});
  });
}

}  // namespace

env::ReadAhead::Reads EdgeReader::plan_reads(Element node) const {
  std::vector<Element> nodes{node};
  if (expected_ != nullptr && expected_->packed_type() == Type::node) {
    const std::span<const Element> all = expected_->bits();
    for (auto i = static_cast<std::size_t>(std::ranges::find(all, node) - all.begin());
         i < all.size() && nodes.size() < kNodesAheadMax; ++i) {
      if (!expected_->is_null(i) && all[i] != nodes.back()) nodes.push_back(all[i]);
    }
  }
  env::ReadAhead::Reads reads;
  for (const Element each : nodes) {
    for (const Route& route : routes_) {
      if (table_position(each) != table_position(route.near->first()) ||
          graph_.changes().is_new(each))
        continue;
      if (auto read = read_of(route, each)) reads.push_back(std::move(read));
    }
  }
  return reads;
}

std::function<Status()> EdgeReader::read_of(const Route& route, Element node) const {
  const bool tests_labels = far_labels_ != nullptr;
  const bool tests_types = !types_.empty();
  if (route.topology == nullptr) {
    return [&image = graph_.context().source.image.whole(), &type = *route.edges->edge_type(),
            direction = route.direction, id = route.near->deferred_id(node)] {
      return load_edges(image, type, id(), direction);
    };
  }
  if (narrowest(route).first != route.topology.get()) return nullptr;  // a selection is in memory
  return [topology = route.topology, direction = route.direction,
          from = route.near->number_of(node), edges = route.edges->shared_rows(),
          far = route.far->shared_rows(), tests_types, tests_labels]() -> Status {
    std::vector<table::RowNumber> buffer;
    BRAID_ASSIGN(const auto range, topology->read(direction, from, table::kNoRow, buffer));
    const std::size_t tested = tests_types || tests_labels ? range.nodes.size() : 0;
    return env::read_together(2 * std::min(tested, kNodesAheadMax), [&](std::size_t i) -> Status {
      if (i % 2 == 0 && tests_types)
        return edges->load(range.edges[i / 2], schema::kLabelsProperty);
      if (i % 2 == 1 && tests_labels) return far->load(range.nodes[i / 2], schema::kLabelsProperty);
      return Unit{};
    });
  };
}

}  // namespace braid::runtime
