// SPDX-License-Identifier: Apache-2.0
// An immutable HNSW graph over the vectors of some fragments, its *members*
// (docs/formats/search.md). Equal vectors are one node. A snapshot that has only some of the
// members can use it, since a search passes through the nodes of the others. Layer: search.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>

#include "storage/search/distance.h"
#include "storage/search/tally.h"
#include "storage/search/vector_segment.h"

namespace braid::search {

/// Links of a node on an upper level, and on the lowest one. Unused links are kNoLink.
inline constexpr std::size_t kUpperLinks = 16;
inline constexpr std::size_t kBaseLinks = 2 * kUpperLinks;
inline constexpr std::uint32_t kNoLink = UINT32_MAX;
/// Fewer vectors are scanned.
inline constexpr std::size_t kGraphVectorsMin = 2'048;
/// What a build needs for each vector.
inline constexpr std::size_t kGraphBuildBytes = 512;

struct GraphMember {
  base::Digest fragment = {};
  /// The number of its vectors.
  std::uint32_t size = 0;
  /// Null until they are opened.
  VectorSegment::Pointer vectors = nullptr;
};
using GraphMembers = std::vector<GraphMember>;
std::size_t vector_count(const GraphMembers& members);

class VectorGraph {
 public:
  using Pointer = std::shared_ptr<const VectorGraph>;
  /// The end of its file.
  struct Trailer {
    std::uint32_t entry = 0;
    /// The beam that reached the target recall for the 10 nearest rows; 0 if a scan is better.
    std::uint32_t beam = 0;
    /// The nodes that were added or removed since the beam was measured.
    std::uint32_t unmeasured = 0;
    /// The nodes that were removed from the graphs that it was derived from.
    std::uint32_t removed = 0;
    /// Whether the beam was also measured with queries that lie between the stored vectors.
    bool is_for_mixtures = false;
  };
  /// Stores Trailer::is_for_mixtures in the number `unmeasured`. An earlier release reads that as
  /// a great count, so it measures again and clears the bit when it derives a graph.
  static constexpr std::uint32_t kMixturesBit = std::uint32_t{1} << 31U;
  struct Probe {
    const float* query = nullptr;
    /// How many of the nearest nodes are kept and followed.
    std::size_t beam = 0;
    /// How many vectors a scan would read instead.
    std::size_t scanned = 0;
    /// The number to return for a row of a member, or kNoRow. Empty: nodes are returned.
    std::function<RowNumber(std::uint32_t member, std::uint32_t row)> number_of = {};
    /// A node to treat as absent.
    std::uint32_t without = kNoLink;
  };

  /// Without their vectors. Empty if the body is malformed.
  static GraphMembers members_in(std::string_view body);
  /// Reads only the end of the body.
  static Trailer trailer_in(std::string_view body);
  /// `corrupt` unless it is a graph of the vectors of these members.
  static Result<VectorGraph> open(SegmentBytes body, GraphMembers members, Metric metric);

  const GraphMembers& members() const { return members_; }
  const Trailer& trailer() const { return trailer_; }
  /// The beam of a search that sets none; 0 if a scan is better.
  std::size_t default_beam() const;
  const Distance& distance() const { return distance_; }
  /// The vector of each node.
  std::span<const float* const> nodes() const { return nodes_; }
  std::uint32_t top_level(std::uint32_t node) const {
    return first_lists_[node + 1] - first_lists_[node];
  }
  std::span<const std::uint32_t> links(std::uint32_t node, std::size_t level) const {
    if (level == 0) return base_links_.subspan(node * kBaseLinks, kBaseLinks);
    return upper_links_.subspan((first_lists_[node] + level - 1) * kUpperLinks, kUpperLinks);
  }
  /// The rows of `beam` nodes, in any order. Nothing if it finds fewer, or if a scan would cost
  /// less. Adds the distances that it computes to `visits`.
  std::optional<std::vector<Hit>> search(const Probe& probe, std::size_t& visits) const;

 private:
  struct Row {
    std::uint32_t member = 0;
    std::uint32_t row = 0;
    /// Another entry of `rows_` with the same vector.
    std::uint32_t next = kNoLink;
  };

  explicit VectorGraph(Distance distance) : distance_(distance) {}
  void read_nodes(base::ByteReader& in, std::size_t count);
  bool has_valid_links() const;
  /// The node at which the search of level 1 starts.
  Hit descend(const Probe& probe) const;
  /// The nodes at which the search of the lowest level starts. Marks them as visited.
  std::vector<Hit> entry_nodes(const Probe& probe, std::vector<bool>& is_visited) const;
  bool has_wanted_row(std::uint32_t node, const Probe& probe) const;
  std::vector<Hit> rows_of(std::vector<Hit> found, const Probe& probe) const;

  Distance distance_;
  GraphMembers members_;
  std::shared_ptr<const void> owner_;
  Trailer trailer_;
  env::LargeVector<const float*> nodes_;
  /// One for each node, and then their other rows.
  env::LargeVector<Row> rows_;
  std::span<const std::uint32_t> base_links_;
  /// A node's lists for levels 1, 2, ... start at this list of `upper_links_`.
  std::span<const std::uint32_t> first_lists_;
  std::span<const std::uint32_t> upper_links_;
};

/// Keeps the links of `earlier`, which may be null, and inserts the other vectors. So that an
/// interruption loses little, the result may lack some members; pass it to the next call. Equal
/// arguments give equal bytes. Requires: all vectors have one length, and each member has some.
Result<std::string> build_vector_graph(const GraphMembers& members, Metric metric,
                                       const VectorGraph* earlier, const MayGoOn& may_go_on,
                                       Tally* tally = nullptr);
/// The candidate from which their graph is built fastest. Null if it is better to start anew.
Result<VectorGraph::Pointer> choose_earlier_graph(
    const GraphMembers& members, std::span<const GraphMembers> candidates,
    const std::function<VectorGraph::Pointer(const GraphMembers&)>& open, const MayGoOn& may_go_on);

/// The first graph with the most vectors of `uncovered`, among those that are worth searching for a
/// snapshot with the fragments `all`.
std::optional<std::size_t> choose_graph(std::span<const GraphMembers> graphs,
                                        const std::set<base::Digest>& all,
                                        const std::set<base::Digest>& uncovered);

}  // namespace braid::search
