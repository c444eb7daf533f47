// SPDX-License-Identifier: Apache-2.0
// Checks a stream of rows against a new schema. Unique values and the sources of edges are sorted
// externally, and only the first violations are kept.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "txn/merge/violations.h"
#include "txn/migration/temporary_sorter.h"

namespace braid::merge {

struct ViolationList {
  std::uint64_t count = 0;
  /// In the order of find_violations(), with at most two `rows` and no `edges`.
  std::vector<Violation> first = {};
};

class MigrationChecks {
 public:
  /// Both outlive this.
  MigrationChecks(const history::Store& store, const schema::Schema& schema, std::size_t listed_max)
      : store_(store), schema_(schema), listed_max_(listed_max), memory_(store), facts_(store) {}

  /// Has the @card of this table checked, which needs all rows of the counted tables.
  void count_edges(const schema::EdgeType& type);
  bool is_counted(TableId table) const { return counted_as_.contains(table); }

  // The rows of a table come in the order of their ids, and nodes before edges.
  Status add_to_counts(schema::TypeRef type, const table::RowImage& row);
  Status add_unique(TableId table, std::uint32_t constraint, const std::string& tuple,
                    const std::string& id);
  Status report(Violation violation, std::uint32_t constraint = 0);

  Result<ViolationList> finish();

 private:
  /// The facts with one key.
  struct Group {
    std::string key;
    std::uint64_t size = 0;
    /// The first two payloads.
    std::vector<std::string> ids;
  };
  Status check_group(const Group& group);

  const history::Store& store_;
  const schema::Schema& schema_;
  std::size_t listed_max_;
  history::Charge memory_;
  TemporarySorter facts_;
  /// The checks of @card that the rows of a table count for, each by its first edge table.
  std::multimap<TableId, TableId> counted_as_;
  std::uint64_t count_ = 0;
  /// The positions of the types in the schema; empty until there is a violation.
  std::map<TableId, std::size_t> positions_;
  /// By type, kind, unique constraint and row.
  std::map<std::tuple<std::size_t, std::ptrdiff_t, std::uint32_t, std::string>, Violation> first_;
};

}  // namespace braid::merge
