// SPDX-License-Identifier: Apache-2.0
// Expands a batch over one edge by loops over adjacency arrays. It applies if
// EdgeReader::lists() provides them and no node of the batch is null.
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "query/runtime/stages/stage.h"

namespace braid::runtime {

class ListExpansion {
 public:
  struct Output {
    /// Rows of the input.
    Selection parents;
    std::vector<Element> nodes;
    std::vector<Element> edges;
  };

  ListExpansion(Context& context, const algebra::Expand& expand, EdgeReader& reader,
                bool needs_edges)
      : context_(context), expand_(expand), reader_(reader), needs_edges_(needs_edges) {}

  /// Returns whether it applies. The batch must then stay unchanged until it is used up.
  Result<bool> start(const Batch& input);
  /// Has no parents after the last.
  Result<Output> next();
  /// In place of next(): the number of matches of each row.
  Result<Counts> counts();

 private:
  /// Consecutive entries of one list that match for one row.
  struct Run {
    std::uint32_t row = 0;
    std::uint32_t list = 0;
    AdjacencyList::Range range;
  };
  /// A run of an edited list, and where it begins in the output.
  struct EditedRun {
    Run run;
    std::size_t at = 0;
  };
  /// One of Expand::within.
  struct Constraint {
    EdgeReader reader;
    std::optional<NeighborSet> set = {};
    std::span<const Element> nodes = {};
  };

  /// The elements by row number. Empty unless every row has one of this type.
  std::span<const Element> numbered(Slot slot, Type type);
  void restore_aliases(std::vector<Element>& elements);
  bool read_columns();
  Status prepare_constraints();

  void find_runs();
  void intersect(std::uint32_t row);
  Output take_runs();
  void read_entries(bool of_edges, std::vector<Element>& entries) const;
  void remove_excluded(Output& out) const;
  Counts count_between(std::span<const Element> ends);
  /// The degrees without the dropped edges.
  Result<Counts> count_kept();

  Context& context_;
  const algebra::Expand& expand_;
  EdgeReader& reader_;
  const bool needs_edges_;
  AdjacencyLists lists_;
  bool has_aliases_ = false;
  /// EdgeReader::has_dropped().
  bool has_dropped_ = false;
  std::vector<Constraint> constraints_;
  /// For count_between().
  std::optional<NeighborSet> forward_;
  std::optional<NeighborSet> backward_;

  const Batch* input_ = nullptr;
  std::vector<std::vector<Element>> renumbered_;
  std::span<const Element> starts_;
  /// Of a closing step.
  std::span<const Element> ends_;
  std::vector<std::span<const Element>> excluded_nodes_;
  std::vector<std::span<const Element>> excluded_edges_;
  std::vector<Constraint*> usable_;
  std::vector<Element> candidates_;

  /// The next row to find runs for, the next run to return, and the entries that the runs have
  /// left.
  std::uint32_t row_ = 0;
  std::size_t run_ = 0;
  std::size_t entries_ = 0;
  std::vector<Run> runs_;
  std::vector<EditedRun> edited_;
};

}  // namespace braid::runtime
