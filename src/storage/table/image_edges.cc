// SPDX-License-Identifier: Apache-2.0
// The edges of a node: those of delta rows by the state's entries, those of fragments by their
// adjacency.
#include <algorithm>
#include <deque>
#include <iterator>
#include <utility>

#include "base/env/cap.h"
#include "base/util/assert.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "storage/table/effects.h"
#include "storage/table/image.h"

namespace braid::table {

/// What is said of the edges of one node, by whom.
class Image::NodeEdges {
 public:
  NodeEdges(std::string_view node, state::Direction direction)
      : node_(node), direction_(direction) {}
  // Versions point into the deques, which a move leaves where they are.
  NodeEdges(NodeEdges&&) = default;
  NodeEdges& operator=(NodeEdges&&) = default;

  struct Version {
    std::string_view id;
    /// In the lineage: what a nearer step says counts, whatever its stamp.
    std::size_t step = 0;
    Position stamp;
    bool is_live = false;
    /// In fragments_; nullptr: a delta row.
    const std::shared_ptr<const Fragment>* fragment = nullptr;
    FragmentPlace place;
    /// Of a row of a fragment.
    std::string_view other;
  };

  std::string_view node() const { return node_; }
  state::Direction direction() const { return direction_; }
  std::size_t step = 0;

  /// Keeps the id.
  void add(std::string id, Position stamp, bool is_live) {
    ids_.push_back(std::move(id));
    versions_.push_back({ids_.back(), step, stamp, is_live, nullptr, {}, {}});
  }
  void add(const FragmentEdge& edge, Position stamp, FragmentPlace place) {
    std::string_view id = edge.id;
    std::string_view other = direction_ == state::Direction::kOut ? edge.dst : edge.src;
    if (fragments_.back()->is_packed()) {
      id = ids_.emplace_back(id);
      other = ids_.emplace_back(other);
    }
    versions_.push_back({id, step, stamp, !edge.removed, &fragments_.back(), place, other});
  }
  void enter(std::shared_ptr<const Fragment> fragment) {
    fragments_.push_back(std::move(fragment));
  }

  /// The version that counts of each edge that is there, by id.
  Status for_each_live(const std::function<Status(const Version&)>& visit) {
    const auto counts_first = [](const Version& a, const Version& b) {
      if (const auto order = a.id <=> b.id; order != 0) return order < 0;
      return a.step != b.step ? a.step < b.step : a.stamp > b.stamp;  // T11
    };
    if (!std::is_sorted(versions_.begin(), versions_.end(), counts_first)) {
      std::sort(versions_.begin(), versions_.end(), counts_first);
    }
    for (std::size_t i = 0; i < versions_.size(); ++i) {
      const bool counts = i == 0 || versions_[i - 1].id != versions_[i].id;
      if (counts && versions_[i].is_live) BRAID_TRY(visit(versions_[i]));
    }
    return Unit{};
  }

 private:
  std::string_view node_;
  state::Direction direction_;
  std::vector<Version> versions_;
  // Neither moves what it holds when it grows.
  std::deque<std::string> ids_;
  std::deque<std::shared_ptr<const Fragment>> fragments_;
};

Status Image::collect_delta_edges(TableId table, const LineageStep& step, Position after,
                                  NodeEdges& edges) const {
  const std::string prefix =
      state::adjacency_endpoint_prefix(edges.direction(), table, step.branch, edges.node());
  Status status = Unit{};
  std::optional<std::string> last;
  // Beyond this many replaced versions of one edge, a seek is faster than stepping over them.
  constexpr env::Cap kPassedVersionsMax{16, 1, env::Beyond::kSpills};
  std::uint64_t passed = 0;
  std::optional<std::string> resume;
  const auto visit = [&](std::string_view key, std::string_view value) {
    auto decoded = state::decode_adjacency_key(key);
    const auto is_live = decode_adjacency_value(value);
    if (!decoded || !is_live) {
      status = decoded ? is_live.error() : decoded.error();
      return false;
    }
    if (last == decoded->edge) {  // newest first
      if (++passed <= kPassedVersionsMax()) return true;
      resume = state::range_end(key.substr(0, key.size() - state::kVersionSuffixBytes));
      return false;
    }
    if (decoded->position > step.up_to || decoded->position <= after) return true;  // T4 T11
    passed = 0;
    last = decoded->edge;
    edges.add(std::move(decoded->edge), decoded->position, *is_live);
    return true;
  };
  BRAID_TRY(view_.scan(prefix, prefix, visit));
  while (const auto from = std::exchange(resume, std::nullopt))
    BRAID_TRY(view_.scan(*from, prefix, visit));
  return status;
}

Result<std::shared_ptr<const FragmentEdges>> Image::adjacency_of(
    const PinnedFragment& pinned) const {
  const schema::EdgeType* type = schema_->edge_type(pinned.pin->table);
  BRAID_ASSERT(type != nullptr);
  return pinned_.source->edges(*pinned.pin,
                               std::shared_ptr<const schema::RecordType>(schema_, type));
}

Status Image::collect_pinned_edges(const PinnedFragment& pinned, NodeEdges& edges) const {
  BRAID_ASSIGN(const auto adjacency, adjacency_of(pinned));
  std::vector<std::uint32_t> scratch;
  BRAID_ASSIGN(auto ordinals, adjacency->edges_of(edges.node(), edges.direction(), scratch));
  BRAID_ASSIGN(const auto deletes, deletes_of(pinned));
  std::vector<std::uint32_t> counting;
  if (deletes != nullptr) {
    std::copy_if(ordinals.begin(), ordinals.end(), std::back_inserter(counting),
                 [&](std::uint32_t ordinal) { return !deletes->contains(ordinal); });
    ordinals = counting;
  }
  if (ordinals.empty()) return Unit{};
  BRAID_ASSIGN(auto fragment, open(pinned));
  const Fragment& rows = *fragment;
  edges.enter(std::move(fragment));
  return rows.edges_at(ordinals, [&](FragmentPlace place, const FragmentEdge& edge) -> Status {
    const bool is_out = edges.direction() == state::Direction::kOut;
    if ((is_out ? edge.src : edge.dst) != edges.node()) {  // T12
      return Error(ErrorCode::corrupt, "an adjacency index names an edge of another node")
          .with("file", pinned.pin->object)
          .with("id", std::string(edge.id));
    }
    edges.add(edge, edge.stamp.value_or(pinned.position), place);
    return Unit{};
  });
}

Result<Image::NodeEdges> Image::node_edges(TableId table, std::string_view node,
                                           state::Direction direction) const {
  NodeEdges edges(node, direction);
  const env::ReadAhead ahead([&] {
    return reads_in(table, [&](const PinnedFragment& pinned) {
      NodeEdges unused(node, direction);
      return collect_pinned_edges(pinned, unused);
    });
  });
  BRAID_TRY(for_each_step(
      table, [&](const LineageStep& step, std::size_t ordinal, const LayersAt& layers) -> Status {
        edges.step = ordinal;
        BRAID_TRY(collect_delta_edges(table, step, layers.folded_up_to, edges));
        for (const PinnedFragment& pinned : layers.pinned) {
          BRAID_TRY(collect_pinned_edges(pinned, edges));
        }
        if (layers.fold == nullptr) return Unit{};
        for (const PinnedFragment& pinned : layers.fold->fragments) {
          BRAID_TRY(collect_pinned_edges(pinned, edges));
        }
        return Unit{};
      }));
  return edges;
}

Status Image::edges(TableId edge_table, std::string_view node, state::Direction direction,
                    const std::function<Status(const AdjacentEdge&)>& visit) const {
  if (may_hide(edge_table)) {
    return whole().edges(edge_table, node, direction, [&](const AdjacentEdge& edge) -> Status {
      BRAID_ASSIGN(const bool visible, is_visible(edge_table, edge.id, edge.pointer));
      return visible ? visit(edge) : Status(Unit{});
    });
  }
  BRAID_ASSIGN(NodeEdges edges, node_edges(edge_table, node, direction));
  return edges.for_each_live([&](const NodeEdges::Version& version) -> Status {
    if (version.fragment != nullptr) {
      return visit({version.id,
                    {version.stamp, FragmentPointer{*version.fragment, version.place}},
                    version.other});
    }
    BRAID_ASSIGN(const auto value,
                 view_.get(state::row_key(edge_table, lineage_[version.step].branch, version.id,
                                          version.stamp)));
    std::optional<RowPlace> place;
    if (value) {
      BRAID_ASSIGN(place, decode_row_value(*value));
    }
    if (!place) {
      return Error(ErrorCode::corrupt, "the state names an edge whose row it does not have")
          .with("id", std::string(version.id))
          .with("position", version.stamp.value);
    }
    return visit({version.id, {version.stamp, *place}, {}});
  });
}

Result<std::uint64_t> Image::degree(TableId edge_table, std::string_view node,
                                    state::Direction direction) const {
  std::uint64_t degree = 0;
  if (may_hide(edge_table)) {
    BRAID_TRY(edges(edge_table, node, direction, [&](const AdjacentEdge&) -> Status {
      ++degree;
      return Unit{};
    }));
    return degree;
  }
  BRAID_ASSIGN(NodeEdges edges, node_edges(edge_table, node, direction));
  BRAID_TRY(edges.for_each_live([&](const NodeEdges::Version&) -> Status {
    ++degree;
    return Unit{};
  }));
  return degree;
}

Result<std::uint64_t> Image::estimate_degree(TableId edge_table, std::string_view node,
                                             state::Direction direction,
                                             std::uint64_t limit) const {
  std::uint64_t entries = 0;
  const env::ReadAhead ahead([this, edge_table] {
    return reads_in(edge_table, [this](const PinnedFragment& pinned) -> Status {
      BRAID_TRY(adjacency_of(pinned));
      return Unit{};
    });
  });
  const auto add = [&](std::span<const PinnedFragment> layer) -> Status {
    for (const PinnedFragment& pinned : layer) {
      BRAID_ASSIGN(const auto adjacency, adjacency_of(pinned));
      BRAID_ASSIGN(const std::uint64_t more, adjacency->estimate_degree(node, direction));
      entries += more;
    }
    return Unit{};
  };
  BRAID_TRY(for_each_step(
      edge_table, [&](const LineageStep& step, std::size_t, const LayersAt& layers) -> Status {
        BRAID_TRY(add(layers.pinned));
        if (layers.fold != nullptr) BRAID_TRY(add(layers.fold->fragments));
        if (entries >= limit) return Unit{};
        const std::string prefix =
            state::adjacency_endpoint_prefix(direction, edge_table, step.branch, node);
        return view_.scan(prefix, prefix, [&](auto, auto) { return ++entries < limit; });
      }));
  return std::min(entries, limit);
}

Result<std::uint64_t> Image::out_degree(TableId edge_table, std::string_view src) const {
  return degree(edge_table, src, state::Direction::kOut);
}

}  // namespace braid::table
