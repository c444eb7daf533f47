// SPDX-License-Identifier: Apache-2.0
// In a refresh, the column of a foreign key and its edges merge as one value.
//
//   * If theirs changes the column, and ours has given the column or the edges another value, that
//     is one conflict. The winner decides both parts.
//   * If theirs only gives the row an edge, because a node has arrived, a correction of ours stays.
//   * A row of ours that waits for a node gets its edge when theirs brings that node.
//
// Edges are compared by the nodes that they lead to, because a statement may give one another id.
// Layer: merge. Threads: one.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/table/pattern_ids.h"
#include "txn/merge/draft.h"
#include "txn/merge/row_facts.h"

namespace braid::merge {

class RefreshedReferences {
 public:
  /// All outlive it. `schema` is that of the result.
  RefreshedReferences(const CorrectedSides& sides, const schema::Schema& schema,
                      Conflicts& conflicts)
      : sides_(sides), schema_(schema), conflicts_(conflicts), memory_(sides.changes.store()) {}

  /// Reports the conflicts, and keeps the merge of rows from reporting their parts. Call it once,
  /// before the rows are merged.
  Status decide();
  /// Writes the decisions to a draft that has the merged rows.
  Status apply(Draft& draft);
  /// Where a resolution has kept an edge from moving to a deleted node, it keeps our column too.
  /// Returns whether it has changed the draft.
  Result<bool> keep_columns(Draft& draft) const;

  /// Null unless the edge is one of a foreign key.
  Result<const schema::Reference*> reference_of(TableId table, const table::RowImage& edge,
                                                Draft& draft) const;
  /// Whether the edge returns with a node that `keeper` has and the other side has deleted.
  Result<bool> may_restore(const schema::Reference& reference, const table::RowImage& edge,
                           Side keeper, Draft& draft) const;

 private:
  using Reference = schema::Reference;
  /// By id.
  using Edges = std::map<std::string, table::RowImage>;
  /// One row that has the column, and its edges, on each side.
  struct Versions {
    const Reference& reference;
    const std::string& id;
    Sides<MaybeRow> rows;
    Sides<Edges> edges = {};
  };
  struct Decision {
    /// The row whose column the result takes. It is absent if the column merges as usual.
    MaybeRow column = {};
    /// The edges that the result has with these ends, or lacks.
    std::map<std::string, MaybeRow> edges = {};
  };
  struct Waiting {
    const Reference* reference = nullptr;
    std::string owner;
    std::string key;
    std::string target;
  };

  const history::Store& store() const { return sides_.changes.store(); }
  const history::CommitView& view(Side side) const {
    return *sides_.inputs.of(side).commits().front();
  }
  const MergedTable& table_of(const schema::RecordType* type) const {
    return sides_.tables.at(type->id);
  }
  bool is_new(const Reference& reference) const;
  table::NodeFinder& finder(Side side);
  /// The id of the node that the key names on one side, or an empty one.
  Result<std::string> find_target(const Reference& reference, Side side, const std::string& key);
  Result<table::RowImage> make_edge(const Reference& reference, const std::string& owner,
                                    const std::string& target);

  // Finding the rows.
  /// The side that has written fewer rows. A decision needs a change of each.
  Result<Side> smaller_side() const;
  Status examine_changes(const Reference& reference, Side side);
  Status examine_referrers(const Reference& reference);
  Status examine(const Reference& reference, const std::string& id);
  Status read_edges(Versions& owner) const;
  Status drop_edges_to_other_labels(Versions& owner) const;
  Status note_waiting(const Versions& owner);

  // Deciding one row.
  Result<Decision> decide_edges(const Versions& owner) const;
  Result<Decision> decide_column(const Versions& owner);
  /// Leaves each edge that theirs has changed as the side has it.
  Result<Decision> edges_of_side(const Versions& owner, Side side) const;
  /// Gives the row the column of `row` and these edges. Our edges to the same nodes stand for them.
  Result<Decision> replace_edges(const Versions& owner, table::RowImage row,
                                 const Edges& wanted) const;
  Result<Decision> take_value(const Versions& owner, const Value& value);
  Status record(const Versions& owner, Decision decision);

  // Writing.
  Status write_decision(const Reference& reference, const std::string& owner,
                        const Decision& decision, Draft& draft) const;
  /// The nodes to which the row has an edge of the foreign key in the result.
  Result<std::set<std::string>> merged_targets(const Reference& reference, const std::string& owner,
                                               Draft& draft) const;
  Status connect(const Waiting& row, Draft& draft);

  const CorrectedSides& sides_;
  const schema::Schema& schema_;
  Conflicts& conflicts_;
  history::Charge memory_;
  Sides<std::optional<table::NodeFinder>> finders_;
  std::optional<table::PatternIds> patterns_;
  std::map<std::pair<const Reference*, std::string>, Decision> decisions_;
  std::vector<Waiting> waiting_;
};

}  // namespace braid::merge
