// SPDX-License-Identifier: Apache-2.0
// Finds all rows of a load that violate a constraint, where build_changes() stops at the first.
// Of two rows that conflict, the earlier one is accepted. The accepted rows satisfy every
// constraint except the minimum of a @card and the endpoints of edges that an overwrite leaves.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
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
#include "storage/table/row_set.h"
#include "storage/table/validators.h"

namespace braid::table {

struct ScreenOptions {
  WriteMode mode = WriteMode::append;
  /// The tables whose stored rows the load deletes.
  std::set<TableId> overwritten = {};
  /// The number of rows that have a key or a given id.
  std::size_t named_rows = 0;
  /// A random seed for hashing ids.
  std::uint64_t seed = 0;
  /// For choose_edge_table().
  std::string_view ambiguity_remedy = {};
  /// Receives each rejected row. An error ends the screening.
  std::function<Status(std::size_t ordinal, const Error& error)> reject = {};
  /// The table and id of each node that was rejected earlier. An edge that may refer to a rejected
  /// node is not attached to a node of another type.
  std::set<std::pair<TableId, std::string>> rejected_nodes = {};
};

/// Call begin(), add() for each node, settle(), add() for each edge, and settle().
class RowScreen {
 public:
  RowScreen(const Image& image, ScreenOptions options)
      : image_(image), options_(std::move(options)), stored_(image), accepted_(options_.seed) {}

  Status begin();
  /// Consumes the values of `write`.
  Status add(RowWrite& write, UnknownEndpoints unknown);
  /// Decides the rows that depend on later rows, which may free a unique value or move an edge
  /// away.
  Status settle();

 private:
  using RowKey = std::pair<TableId, std::string>;
  using TupleKey = std::tuple<TableId, std::uint32_t, std::string>;

  /// The edges of one type that leave one node.
  struct Degree {
    std::uint64_t edges = 0;
    /// Indexes into provisional_.
    std::vector<std::size_t> arrivals;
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
    Degree* joins = nullptr;
    Degree* leaves = nullptr;
  };
  /// A row to reject, by its index in provisional_, and its failed claim. Null: it exceeds a @card.
  using Withdrawal = std::pair<std::size_t, const Claim*>;

  Status accept(RowWrite& write, UnknownEndpoints unknown, Provisional& row);
  Status check_endpoints(const RowRef& edge) const;
  Status check_uniques(Provisional& row, std::vector<TupleKey>& tuples) const;
  Status count_edge(Provisional& row);
  Result<Degree*> degree_of(const schema::EdgeType& type, const std::string& source);
  Result<std::optional<StoredRow>> stored_row(TableId table, std::string_view id) const;
  Result<bool> node_exists(TableId table, std::string_view id) const;
  bool is_accepted(TableId table, std::string_view id) const;
  bool exceeds_cardinality(const Provisional& row) const;
  Error error_of(const Provisional& row, const Claim* claim) const;

  const Image& image_;
  ScreenOptions options_;
  PendingRows stored_;
  RowSet accepted_;
  /// The rows of accepted_ that settle() has rejected.
  std::set<RowKey> withdrawn_;
  /// The id of the loaded row that has each unique value.
  std::map<TupleKey, std::string> taken_;
  std::map<RowKey, Degree> degrees_;
  std::vector<Provisional> provisional_;
};

}  // namespace braid::table
