// SPDX-License-Identifier: Apache-2.0
// Finds all rows of a load that violate a constraint, where build_changes() stops at the first.
// Of two rows that conflict, the earlier one is accepted. The accepted rows satisfy every
// constraint except the minimum of a @card and the endpoints of edges that an overwrite leaves.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/table/change_builder.h"
#include "storage/table/spill_map.h"
#include "storage/table/validators.h"

namespace braid::table {

struct ScreenOptions {
  WriteMode mode = WriteMode::append;
  /// The tables whose stored rows the load deletes.
  std::set<TableId> overwritten = {};
  std::uint64_t memory_bytes = 0;
  /// The part of it for ids, unique values and degrees, which are spilled beyond that.
  std::uint64_t map_bytes = 0;
  /// A random seed for hashing ids.
  std::uint64_t seed = 0;
  /// For choose_edge_table().
  std::string_view ambiguity_remedy = {};
  /// Receives each rejected row. An error ends the screening.
  std::function<Status(std::size_t ordinal, const Error& error)> reject = {};
};

/// Call begin(), add() for each node, settle(), add() for each edge, and settle().
class RowScreen {
 public:
  /// `rejected_nodes` has those that were rejected earlier, and receives further ones. An edge that
  /// may refer to a rejected node is not attached to a node of another type.
  RowScreen(const Image& image, ScreenOptions options, SpillMap& rejected_nodes)
      : image_(image),
        options_(std::move(options)),
        stored_(image),
        rejected_nodes_(rejected_nodes),
        known_(options_.seed, options_.map_bytes) {}

  /// An error of `poll` ends the screening.
  void watch(std::function<Status()> poll) { stored_.watch(std::move(poll)); }
  Status begin();
  /// Consumes the values of `write`.
  Status add(RowWrite& write, UnknownEndpoints unknown);
  /// Decides the rows that depend on later rows, which may free a unique value or move an edge
  /// away.
  Status settle();

 private:
  using RowKey = std::pair<TableId, std::string>;
  using TupleKey = std::tuple<TableId, std::uint32_t, std::string>;

  /// What known_ holds. A source is a node together with the first table of an edge type.
  enum Space : std::uint8_t {
    kAccepted,    ///< of a row: 1, or 0 once settle() has rejected it
    kDegree,      ///< of a source: one more than its number of edges
    kPeakDegree,  ///< the same as if no edge had left it
    kFirstTuple,  ///< of a unique value, by constraint: the id of the loaded row that has it
  };
  /// A unique value that a row takes over from a stored row.
  struct Claim {
    TupleKey tuple;
    std::string holder;
  };
  /// A row that settle() may still reject.
  struct Provisional {
    const schema::RecordType* type = nullptr;
    std::size_t ordinal = 0;
    RowChange change = {};
    std::vector<Claim> claims = {};
    /// Sources.
    std::optional<RowKey> joins = {};
    std::optional<RowKey> leaves = {};
    bool may_exceed_cardinality = false;
  };
  /// A row to reject, by its index in provisional_, and its failed claim. Null: it exceeds a @card.
  using Withdrawal = std::pair<std::size_t, const Claim*>;

  Status accept(RowWrite& write, UnknownEndpoints unknown, Provisional& row);
  Status check_endpoints(const RowRef& edge) const;
  Status check_uniques(Provisional& row, std::vector<TupleKey>& tuples) const;
  Status count_edge(Provisional& row);
  Status hold(Provisional row);
  RowKey source_of(const schema::EdgeType& type, const std::string& node) const;
  Result<std::uint64_t> degree_of(const RowKey& source, Space space = kDegree) const;
  /// Returns the new degree.
  Result<std::uint64_t> add_to_degree(const RowKey& source, std::int64_t edges,
                                      Space space = kDegree);
  static SpillMap::Key key_of(const TupleKey& tuple);
  Result<std::optional<StoredRow>> stored_row(TableId table, std::string_view id) const;
  Result<bool> node_exists(TableId table, std::string_view id) const;
  Status withdraw(const Provisional& row, const Error& error);

  const Image& image_;
  ScreenOptions options_;
  PendingRows stored_;
  SpillMap& rejected_nodes_;
  SpillMap known_;
  std::uint64_t provisional_bytes_ = 0;
  std::deque<Provisional> provisional_;
};

}  // namespace braid::table
