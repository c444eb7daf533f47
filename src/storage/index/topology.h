// SPDX-License-Identifier: Apache-2.0
// Which nodes an edge type connects in one image, by row number (table/numbered_rows.h): the arrays
// of a FragmentTopology, and edits for the nodes whose edges differ from those. The topology of a
// later image is derived from an earlier one, and shares the arrays and the edits of other nodes.
//
// Invariants
//   I5  read(d, n) is exactly the live edges of the table whose source (kOut) or destination
//       (kIn) is n, each with its other end, ascending by that end and then by edge.
// Layer: index. Threads: immutable; any thread.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "braid/result.h"
#include "storage/index/edge_edits.h"
#include "storage/index/topology_patch.h"
#include "storage/table/numbered_rows.h"

namespace braid::index {

struct EdgeSelection;

class Topology {
  struct Token {
    explicit Token() = default;
  };

 public:
  using Pointer = std::shared_ptr<const Topology>;
  using Range = FragmentTopology::Range;
  /// Unrestricted, and of one image.
  using Tables = EdgeTables<table::NumberedRows>;
  using Edits = table::RowMap<std::shared_ptr<const EdgeEdits>>;

  /// `patch`: from `base` to the fragments of `tables`.
  static Result<Pointer> of(std::shared_ptr<const TopologyBase> base, const TopologyPatch& patch,
                            const Tables& tables, const table::MayGoOn& may_go_on);
  /// Looks only at the edges that changed. Null if a node has another number than in `earlier`.
  /// Requires: the same fragments.
  static Result<Pointer> after(const Pointer& earlier, const Tables& tables,
                               const table::MayGoOn& may_go_on);
  /// The edges of this topology that are in `selection`, which is of the same image. `arrays` are
  /// the selected part of those that `similar`, which has the same fragments, is derived from.
  Result<Pointer> selected(const EdgeSelection& selection, const Topology& similar,
                           std::shared_ptr<const TopologyBase> arrays,
                           const table::MayGoOn& may_go_on) const;
  /// The same from an earlier selection, under the conditions of after(). It also looks at the
  /// edges of the nodes that have entered or left the selection.
  Result<Pointer> selected_after(const Pointer& earlier, const EdgeSelection& selection,
                                 const table::MayGoOn& may_go_on) const;
  /// A copy that omits the edges that are not live in `visible`.
  Pointer restricted(table::NumberedRows::Pointer visible) const;

  /// The edges that lead to `other`, or all if that is kNoRow. The result may point into `buffer`.
  Result<Range> read(state::Direction direction, RowNumber node, RowNumber other,
                     std::vector<RowNumber>& buffer) const {
    if (visible_ == nullptr && edits(direction)[node] == nullptr)
      return stored().read(direction, node, other, buffer);
    return read_changed(direction, node, other, buffer);
  }
  /// Including hidden edges.
  Result<std::uint32_t> degree(state::Direction direction, RowNumber node) const;

  /// Whether a loop over many nodes may use stored() and edits() in place of read(). It must then
  /// omit the edges that are not live in visible(), unless that is null.
  bool has_lists() const { return stored().is_unpacked(); }
  const table::NumberedRows* visible() const { return visible_.get(); }
  const FragmentTopology& stored() const { return *base_->lists; }
  const Edits& edits(state::Direction direction) const {
    return edits_[static_cast<std::size_t>(direction)];
  }
  // As in FragmentTopology, but they may stay true after such edges are removed.
  bool may_have_parallel() const { return may_have_parallel_; }
  bool may_have_loops() const { return stored().has_loops() || !added_loops_.empty(); }
  /// Requires: has_lists().
  bool may_have_loop(RowNumber node) const { return stored().has_loop(node) || added_loops_[node]; }

  const std::shared_ptr<const TopologyBase>& base() const { return base_; }
  const Tables& tables() const { return tables_; }
  /// An estimate for the edits.
  std::size_t memory_bytes() const { return memory_bytes_; }

  explicit Topology(Token) {}

 private:
  class Editor;
  /// Without edits and unflushed rows.
  static Topology of_arrays(std::shared_ptr<const TopologyBase> base,
                            std::shared_ptr<const TopologyPatch> patch, const Tables& tables);
  Result<Pointer> reselect(const Topology& earlier, const TopologyPatch& patch,
                           const EdgeSelection& selection, const table::MayGoOn& may_go_on) const;
  Result<Range> read_changed(state::Direction direction, RowNumber node, RowNumber other,
                             std::vector<RowNumber>& buffer) const;

  std::shared_ptr<const TopologyBase> base_;
  std::shared_ptr<const TopologyPatch> patch_;
  /// Null if it has all edges of the table.
  std::shared_ptr<const EdgeSelection> selection_;
  Tables tables_;
  std::array<Edits, 2> edits_{Edits(), Edits()};
  table::RowMap<bool> added_loops_;
  bool may_have_parallel_ = false;
  std::size_t memory_bytes_ = 0;
  /// Null unless edges are hidden.
  table::NumberedRows::Pointer visible_;
};

}  // namespace braid::index
