// SPDX-License-Identifier: Apache-2.0
// A projected graph: a copy of some nodes and edges with numeric properties.
//
// It refers to no snapshot, so it outlasts compaction and cleanup. It is immutable. A change makes
// a new Projection that shares the unchanged parts. Layer: gds. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "braid/ids.h"
#include "braid/value.h"
#include "query/algorithms/edge_list.h"
#include "query/algorithms/node_column.h"

namespace braid::gds {

using algorithms::Edge;
using algorithms::kNoVertex;
using algorithms::NodeColumn;
using algorithms::Vertex;

/// The label or type under which GDS lists the nodes or edges that were projected without one.
inline constexpr std::string_view kAll = "__ALL__";

/// Memory of the process that a part of a projection holds.
class HeldMemory {
 public:
  explicit HeldMemory(std::uint64_t bytes);
  ~HeldMemory();
  HeldMemory(const HeldMemory&) = delete;
  HeldMemory& operator=(const HeldMemory&) = delete;

  /// Of all projections in the process.
  static std::uint64_t total();
  static std::uint64_t total_max();

 private:
  std::uint64_t bytes_;
};

/// The part counts as HeldMemory until its last user lets go of it.
template <class Part>
std::shared_ptr<const Part> held(Part part) {
  struct Held {
    explicit Held(Part value) : part(std::move(value)), memory(part.bytes()) {}
    Part part;
    HeldMemory memory;
  };
  const auto owner = std::make_shared<const Held>(std::move(part));
  return {owner, &owner->part};
}

/// The nodes, in the order of the element ids that they had. A node is named by the id of its table
/// and its id in that table, which stay the same when a type is renamed.
class NodeSet {
 public:
  struct Table {
    /// Unset for the integers that were projected in place of nodes.
    std::optional<TableId> id;
    /// GraphView::element_id_prefix(), when it was projected.
    std::string prefix;
    Vertex begin = 0;
    Vertex end = 0;
  };
  struct IntegerIds {
    /// The prefixes of the tables from which they were computed.
    std::vector<std::string> prefixes;
    std::vector<std::int64_t> of_vertex;
    std::vector<Vertex> ascending;
  };

  /// Requires: the nodes of a table are adjacent, and ascend by id.
  void add(std::optional<TableId> table, std::string_view prefix, std::string_view id);
  /// The id under which an integer is added.
  static std::string id_of_number(std::int64_t number);
  /// Call it after the last add().
  void finish();

  Vertex size() const { return static_cast<Vertex>(offsets_.size() - 1); }
  const std::vector<Table>& tables() const { return tables_; }
  const Table& table_of(Vertex vertex) const;
  std::string_view id(Vertex vertex) const {
    return std::string_view(ids_).substr(offsets_[vertex], offsets_[vertex + 1] - offsets_[vertex]);
  }
  /// kNoVertex if it is absent.
  Vertex find(const Table& table, std::string_view id) const;
  /// Two nodes of different tables with the same id, if there are any.
  const std::optional<Edge>& same_ids() const { return same_ids_; }
  /// `prefixes` has one entry for each table. The last result is cached.
  std::shared_ptr<const IntegerIds> integer_ids(std::vector<std::string> prefixes) const;
  std::uint64_t bytes() const;

  /// The ascending vertices of each label.
  std::map<std::string, std::vector<Vertex>, std::less<>> labels;

 private:
  struct Cache {
    env::Mutex mutex;
    std::shared_ptr<const IntegerIds> ids BRAID_GUARDED_BY(mutex);
  };

  std::vector<Table> tables_;
  std::string ids_;
  std::vector<std::size_t> offsets_ = {0};
  std::optional<Edge> same_ids_;
  std::unique_ptr<Cache> cache_ = std::make_unique<Cache>();
};

struct NodeProperty {
  std::shared_ptr<const NodeColumn> values;
  /// The labels for which it was projected or computed.
  std::set<std::string, std::less<>> labels;
};

/// How the values of parallel edges are combined. For `count`, the values are added too.
enum class Aggregation : std::uint8_t { none, single, count, min, max, sum };

struct ParallelEdges {
  bool are_combined = false;
  /// If they are combined: one for each property.
  std::map<std::string, Aggregation, std::less<>> aggregations = {};
};

/// The edges of one type, with parallel ones.
struct EdgeSet {
  /// An undirected edge is stored once, from its lower vertex, and counts twice.
  bool is_undirected = false;
  /// Sorted.
  std::vector<Edge> edges;
  /// One value for each edge. A missing one is NaN.
  std::map<std::string, std::vector<double>, std::less<>> properties;
  /// What was done with the parallel edges.
  ParallelEdges parallel = {};

  std::int64_t count() const { return std::ssize(edges) * (is_undirected ? 2 : 1); }
  std::uint64_t bytes() const {
    return edges.size() * (sizeof(Edge) + (sizeof(double) * properties.size()));
  }
};

/// The branches that a snapshot reads, each up to a position.
using Lineage = std::vector<std::pair<BranchIncarnation, Position>>;

struct Projection {
  using Pointer = std::shared_ptr<const Projection>;

  std::string name;
  std::shared_ptr<const NodeSet> nodes;
  std::map<std::string, NodeProperty, std::less<>> properties = {};
  std::map<std::string, std::shared_ptr<const EdgeSet>, std::less<>> edges = {};
  Value::Object configuration = {};
  DateTime created = {};
  DateTime modified = {};
  // The Scope in which it was made.
  Value commit = {};
  std::string rules = {};
  Position erased_at = {};
  Lineage lineage = {};
  Position last_withheld = {};
  /// The steady time of its last use, which all its versions share.
  std::shared_ptr<std::atomic<std::int64_t>> used_ns =
      std::make_shared<std::atomic<std::int64_t>>();

  std::int64_t edge_count() const;
  std::uint64_t bytes() const;
};

}  // namespace braid::gds
