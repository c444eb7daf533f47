// SPDX-License-Identifier: Apache-2.0
// Adds to the blame of a row the writes that found its values in place, and leaves out those that
// are reverted.
// Layer: history. Threads: one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "txn/history/blame.h"
#include "txn/history/reach.h"

namespace braid::history {

class Finders {
 public:
  /// The store and the root outlive it. `is_head` is false for a past version of the branch.
  Finders(const Store& store, const manifest::Root& root, const manifest::Branch& branch,
          bool is_head)
      : index_(store, root), reach_(index_, branch, is_head) {}

  /// Sets BlamedValue::finders, and replaces a setter that is reverted by the first of them.
  Status add(schema::TypeRef type, const std::string& id, std::vector<BlamedValue>& values);

 private:
  struct Found {
    table::Mark mark;
    table::Finding finding;
  };
  /// The findings of a row that are not reverted, oldest first.
  Result<std::vector<Found>> findings_of(TableId table, const std::string& id);
  Status add_to(BlamedValue& value, const std::vector<Found>& findings);
  Result<TracedCommit> write_at(Position position);

  AncestryIndex index_;
  Reach reach_;
  std::optional<Omissions> omitted_;
  std::map<Position, TracedCommit> writes_;
  /// The setter of the previous value.
  CommitPlace set_at_;
};

}  // namespace braid::history
