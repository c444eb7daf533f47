// SPDX-License-Identifier: Apache-2.0
// Finds the recorded look-ups, scans and traversals whose result a change of one row alters. It
// starts at that row and walks back to the start of each pattern, so it runs no query.
// Layer: merge. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "txn/merge/side_footprints.h"

namespace braid::merge {

/// One version of the graph, in the tables of the result.
struct GraphVersion {
  std::function<Result<MaybeRow>(TableId table, const std::string& id)> row;
  std::function<Result<std::vector<std::string>>(TableId edges, const std::string& node,
                                                 state::Direction end)>
      edges;
};

GraphVersion version_of_commit(const history::CommitView& view);

struct ChangedRead {
  /// An index into SideFootprints::writes().
  std::size_t write = 0;
  const table::PatternShape* shape = nullptr;
  /// The part of the pattern that the row fits.
  const table::PatternPart* part = nullptr;
  /// The cells that the conditions of the part read. Empty if the row begins or ceases to fit.
  std::vector<table::CellName> cells = {};
  /// Stands for the look-up or scan, if that starts at this part. Otherwise it is 0.
  std::uint64_t lookup = 0;
};

class ChangedReads {
 public:
  /// All outlive it.
  ChangedReads(const history::Store& store, const schema::Schema& schema, const NamedTables& tables,
               const SideFootprints& readers, GraphVersion before, GraphVersion after);

  bool empty() const { return shapes_.empty(); }
  /// Visits each write whose result differs if the row changes. A missing row is a null pointer.
  Status find(TableId table, const table::RowImage* before, const table::RowImage* after,
              const std::function<Status(const ChangedRead&)>& visit);

 private:
  /// The look-ups of one shape by all writes.
  struct Lookups {
    std::vector<std::uint64_t> keys;
    std::vector<std::size_t> writes;
    /// For each part, its keys with the numbers of their look-ups. It is sorted when first needed.
    std::map<std::size_t, std::vector<std::pair<std::uint64_t, std::size_t>>> by_key;
  };
  class Walk;

  const history::Store& store_;
  const schema::Schema& schema_;
  const NamedTables& tables_;
  std::uint64_t salt_;
  GraphVersion before_;
  GraphVersion after_;
  std::map<table::PatternShape, Lookups> shapes_;
};

}  // namespace braid::merge
