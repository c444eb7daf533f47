// SPDX-License-Identifier: Apache-2.0
// Joins input rows with the pattern of a MERGE, one row at a time, on the graph as the statement
// has changed it so far.
//
// Each row starts at the part of the pattern that is cheapest for it: a key, a node of the input,
// a secondary index or a hash index. The hash indexes are built once the other ways have cost as
// much as scanning the tables.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "query/runtime/context.h"
#include "query/runtime/graph/row_finder.h"
#include "query/runtime/graph/row_hash_index.h"

namespace braid::runtime {

class MergeMatcher {
 public:
  /// Requires: Merge::pattern. `create` is the first operator of Merge::on_create.
  MergeMatcher(Context& context, const algebra::Merge& merge, const algebra::Create& create);

  /// A match has an element for each part of the pattern: first those of `create`, in its order,
  /// and then the nodes of the input.
  std::size_t width() const { return parts_.size(); }
  std::size_t position_of(Slot slot) const;

  Status evaluate(const Batch& rows);
  /// Appends the matches for a row of the last evaluate(). If it returns false, it has appended
  /// nothing and the caller must run Merge::match.
  Result<bool> match(std::size_t row, std::vector<Element>& out);
  /// After match(): the nodes of the input, with kNoElement for the other parts.
  std::span<const Element> given() const { return current_; }
  /// After match(): from how many elements it has searched.
  std::size_t start_count() const { return candidates_.size(); }
  /// Reports the rows that Merge::match has read.
  void add_cost(std::uint64_t rows);

 private:
  struct Part {
    Slot slot = 0;
    bool is_given = false;
    std::span<const std::string> labels = {};
    std::vector<TableId> tables = {};
    /// Each of these properties must equal its expression.
    std::vector<std::string> names = {};
    std::vector<const Expression*> expressions = {};
    // For the batch and for the row: the values of the expressions, or the given node.
    std::vector<ColumnPointer> columns = {};
    std::vector<Datum> values = {};

    // Of an edge: the parts at its source and target, and the readers that start there.
    bool is_edge = false;
    bool is_undirected = false;
    std::array<std::size_t, 2> ends = {};
    std::array<std::unique_ptr<EdgeReader>, 2> readers = {};

    algebra::IndexLookup lookup = {};
    /// For each value of the lookup, its position in `values`.
    std::vector<std::size_t> looked_up = {};
    std::unique_ptr<RowFinder> finder = {};
    /// One for each table, once they are built.
    std::vector<std::unique_ptr<RowHashIndex>> indexes = {};
    /// What starting here has cost, by hash_of_row(). Only high costs are kept.
    std::unordered_map<std::uint64_t, std::uint64_t> costs = {};
    std::vector<Hop> hops = {};

    bool is_keyed() const { return finder && lookup.by == algebra::IndexLookup::By::key; }
  };

  /// An edge, and the end from which to follow it.
  struct Step {
    std::size_t edge = 0;
    std::size_t side = 0;
  };

  void choose_tables(Part& part);
  void choose_lookup(Part& part, const algebra::Relation& plan);
  bool is_worth_hashing(const Part& part) const;
  Status hash_if_due();

  std::uint64_t hash_of_ends(const Part& edge, std::array<Element, 2> nodes) const;
  std::uint64_t hash_of_row(const Part& part) const;
  Result<std::optional<std::uint64_t>> hash_of_element(const Part& part, Element element);
  /// UINT64_MAX if a search cannot start there.
  Result<std::uint64_t> cost_of(Part& part);
  Status find_candidates(Part& part);
  Status search_from(std::size_t position);

  Result<bool> has_labels(const Part& part, Element element);
  Result<bool> accepts(const Part& part, Element element);
  /// Calls `proceed` with the element bound to the part, if it fits there.
  template <class Proceed>
  Status bind(std::size_t position, Element element, const Proceed& proceed);
  /// Prefers an edge between bound nodes, and then one that continues `path_`.
  std::optional<Step> next_step() const;
  /// Follows the edges that are not bound yet.
  Status extend();

  Context& context_;
  GraphView& graph_;
  std::vector<Part> parts_;
  /// In rows of a scan.
  double cost_ = 0;
  /// The cost at which hashing is considered next.
  double next_check_ = 4096;

  std::vector<Element> current_;
  /// The start of the search, and the parts that it has bound.
  std::vector<std::size_t> path_;
  std::vector<Element> matches_;
  bool has_met_deleted_ = false;
  std::vector<Element> candidates_;
  std::vector<Datum> hashed_values_;
  Probe probe_;
};

}  // namespace braid::runtime
