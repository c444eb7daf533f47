// SPDX-License-Identifier: Apache-2.0
// The rows that a target (ours) and a source (theirs) have each added since their merge bases.
// Rows that joins have connected have one id, as in the merge. The rows that are hidden from
// history::Store::proposer do not exist here.
// Threads: one.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "txn/merge/joined_inputs.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

class NewRows {
 public:
  /// `store` outlives this.
  NewRows(const history::Store& store, const history::CommitView& ours,
          const history::CommitView& theirs);
  /// Call it once, first.
  Status find_bases();

  const history::Store& store() const { return changes_.store(); }
  const table::Image& image(Side side) const { return inputs_.of(side).commits().front()->image; }
  /// The rows of a side, under the ids that the merge gives them.
  const MergeInput& input(Side side) const { return inputs_.of(side); }
  /// The tables without a key that both sides have.
  const std::vector<TypeSlot>& slots() const { return slots_; }

  /// Returns false to stop.
  using Visitor = std::function<Result<bool>(table::RowImage&&)>;
  /// Visits the rows whose id only this side has had. `with_moved` adds the edges that only it has
  /// moved to their endpoints.
  Status for_each(const TypeSlot& slot, Side side, const Visitor& visit, bool with_moved = false);
  /// Nothing unless for_each() would visit the row.
  Result<MaybeRow> find(const TypeSlot& slot, Side side, const std::string& id,
                        bool with_moved = false) const;
  /// Counts a pair, and lists it if there is room.
  Status report(const TypeSlot& slot, const std::string& ours, const std::string& theirs,
                RowPairs& out) const;

 private:
  CommitInput ours_;
  CommitInput theirs_;
  std::deque<CommitInput> bases_;
  MergeInputs inputs_;
  SideChanges changes_;
  history::AncestryIndex index_;
  JoinedInputs joined_;
  std::vector<TypeSlot> slots_;
};

/// A row of the side `from`, with the columns of the side `to`.
table::RowImage in_columns(const TypeSlot& slot, Side from, Side to, const table::RowImage& row);
/// The values of a row that have no merge rule, without nulls. They point into the arguments.
std::map<std::string_view, const Value*> plain_values(const schema::RecordType& type,
                                                      const table::RowImage& row);
/// Whether two inserted rows would merge without a conflict.
bool values_agree(const TypeSlot& slot, const table::RowImage& ours, const table::RowImage& theirs);

/// The source, the target and, in a schemaless graph, the type of an edge.
using EdgePlace = std::array<std::string, 3>;
EdgePlace place_of(const TypeSlot& slot, const table::RowImage& edge);
using EdgesByPlace = std::map<EdgePlace, Sides<std::vector<table::RowImage>>>;

}  // namespace braid::merge
