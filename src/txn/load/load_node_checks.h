// SPDX-License-Identifier: Apache-2.0
// Checks the constraints between the nodes and edges of a load in pieces: endpoints and @card.
//
// The ids of nodes go into a hash set as far as they fit, and an endpoint that is found there needs
// nothing more. Everything else is recorded as a fact about a node. The facts are sorted by node
// and joined with the stored nodes, so a set that is too small costs only time.
// Layer: load. Threads: one for each Writer; the other functions run while there is none.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/fragments/run_file.h"
#include "storage/table/id_set.h"
#include "storage/table/validators.h"
#include "txn/load/load_plan.h"

namespace braid::write {

class NodeChecks {
 public:
  enum class Fact : std::uint8_t {
    kExists,
    kIsNew,
    kIsSource,
    kIsTarget,
    kGainsEdge,
    kLosesEdge,
    kHasStoredEdge,
  };
  /// The row that a fact comes from.
  struct Origin {
    TableId table;
    /// Ascends with the ids of a table's rows. It selects among several errors.
    std::uint64_t sequence = 0;
    std::size_t ordinal = table::kNoOrdinal;
    /// Only of a stored row, which has no ordinal.
    std::string_view id = {};
  };

  /// All writers of nodes must finish before a writer of edges begins.
  class Writer {
   public:
    explicit Writer(NodeChecks& checks) : checks_(checks), facts_(checks.facts_) {}

    /// A node that exists after the load.
    Status add_node(const TablePlan& nodes, std::string_view id);
    /// An endpoint of a loaded edge; `fact` is kIsSource or kIsTarget.
    Status add_endpoint(const TablePlan& nodes, std::string_view id, Fact fact,
                        const Origin& origin);
    /// A stored edge that an overwrite keeps.
    Status keep_edge(const schema::EdgeType& type, const table::RowImage& edge,
                     std::uint64_t sequence);
    Status add_fact(const TablePlan& nodes, std::string_view id, Fact fact, const Origin& origin);
    Status finish();

   private:
    /// An access to a set, delayed so that the cache misses of many overlap.
    struct Access {
      const TablePlan* nodes = nullptr;
      table::IdSet::Key key;
      Fact fact = Fact::kExists;
      Origin origin;
      std::size_t id_size = 0;
    };
    Status delay(const Access& access, std::string_view id);
    Status flush();

    NodeChecks& checks_;
    env::RecordSorter::Writer facts_;
    std::vector<Access> delayed_;
    std::string delayed_ids_;
    std::string key_;
  };

  NodeChecks(const LoadPlan& plan, env::RecordSorter& facts, std::uint64_t seed);

  /// Call it between the nodes and the edges, with the tables from which nodes were removed.
  Status end_nodes(std::set<TableId> with_removed);
  /// Returns the first violation, and adds what the checks have read to `footprint`.
  Status finish(table::Footprint& footprint);

 private:
  class Join;

  Status add_stored_nodes(const TablePlan& nodes);
  bool may_lose_endpoints(const schema::EdgeType& type) const;
  /// Whether stored degrees come from one scan of the table instead of a lookup for each node.
  bool counts_by_scan(const schema::EdgeType& type) const;
  Status scan_edges(const schema::EdgeType& type);

  const LoadPlan& plan_;
  env::RecordSorter& facts_;
  std::set<TableId> with_removed_;
  /// Guards the following members while nodes are added.
  env::Mutex mutex_;
  /// By TablePlan::number.
  std::vector<table::IdSet> ids_;
  std::uint64_t id_bytes_left_;
};

}  // namespace braid::write
