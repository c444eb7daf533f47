// SPDX-License-Identifier: Apache-2.0
// Finds the commits that may have written a row, along first parents, without reading the others.
// The state store has a key for each version in the log, and the layers have the files.
// Threads: one.
#pragma once

#include <string>
#include <utility>

#include "txn/history/ancestry.h"

namespace braid::history {

class RowWriters {
 public:
  /// The references outlive it.
  RowWriters(const Store& store, const manifest::Root& root, TableId table, std::string id)
      : store_(store), root_(root), table_(table), id_(std::move(id)) {}

  /// The newest first-parent ancestor of a commit that may have written the row, has changed the
  /// schema, or has expired; 0 if there is none. Each call is for an ancestor of the last one's.
  Result<Position> before(const CommitLinks& commit, Position position);

 private:
  /// The same among the commits of a span, apart from changes of the schema.
  Result<Position> newest_in(const CommitSpan& span) const;
  /// The newest commit of a span, or 0.
  Result<Position> last_commit(const CommitSpan& span) const;

  const Store& store_;
  const manifest::Root& root_;
  TableId table_;
  std::string id_;
  /// It is empty until the first call, and if no branch contains the commit.
  Lineage lineage_;
};

}  // namespace braid::history
