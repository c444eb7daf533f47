// SPDX-License-Identifier: Apache-2.0
// The quads of one snapshot as a list of immutable runs. The first run comes from a scan of some
// snapshot, and each later one holds a difference. Snapshots and branches share their common runs.
// Layer: sparql. Threads: immutable; any thread may read it.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "query/lang/sparql/rdf/row_quads.h"
#include "query/lang/sparql/rdf/sorted_quads.h"
#include "query/lang/sparql/rdf/term_numbers.h"

namespace braid::rdf {

struct QuadRun {
  /// Includes one copy for sorting.
  static constexpr std::uint64_t kBytesPerQuad = 5 * sizeof(WeightedQuad);

  /// Continues the numbers of the run before it.
  TermNumbers terms;
  /// The terms whose language tag occurs in several spellings. Only the first run has any.
  std::set<std::uint32_t> mixed_case_terms;
  RowQuads rows;
  /// By QuadOrder::first. The weight is 1 for a quad that appears, and -1 for one that disappears.
  std::array<SortedQuads, 4> sorted;
  /// Parallel edges and equal list elements give one quad. This counts those beyond the first.
  SortedQuads duplicates;
  /// The change in the number of quads and markers of each named graph.
  std::map<std::uint32_t, std::int64_t> graphs;

  std::uint64_t size_bytes() const {
    return sizeof(QuadRun) + terms.size_bytes() + rows.size_bytes() +
           (sorted[0].all().size() * kBytesPerQuad);
  }
};

class QuadIndex {
 public:
  using Runs = std::vector<std::shared_ptr<const QuadRun>>;

  explicit QuadIndex(Runs oldest_first = {}) : runs_(std::move(oldest_first)) {}
  const Runs& runs() const { return runs_; }

  /// 0 if the term has no number. A term keeps its number when its last quad is removed.
  std::uint32_t find(const Term& value) const;
  const Term& term(std::uint32_t id) const {
    auto run = runs_.rbegin();
    while (id < (*run)->terms.begin_id()) ++run;
    return (*run)->terms.at(id);
  }

  /// The matching quads, and perhaps others that differ in their graph.
  QuadCursor range(const IdQuad& pattern) const;
  /// How many quads range() has.
  std::int64_t count(const IdQuad& pattern) const;
  /// The average size of the groups of range() that agree in the known positions, from a sample.
  double group_size(const IdQuad& pattern, const std::array<bool, 3>& is_known) const;
  /// How many edges and values stand for the quad.
  std::int64_t multiplicity(const IdQuad& quad) const;
  RowQuads::Row row(const RowQuads::Key& key) const;

  bool has_graph(std::uint32_t graph) const;
  std::set<std::uint32_t> named_graphs() const;

 private:
  Runs runs_;
};

using QuadIndexPointer = std::shared_ptr<const QuadIndex>;

}  // namespace braid::rdf
