// SPDX-License-Identifier: Apache-2.0
// The quads of an image, for one request. It reads single nodes where the pattern allows that,
// and otherwise uses a QuadIndex, or scans the rows if the index would not fit in memory.
// Layer: sparql. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "query/datum/budget.h"
#include "query/lang/sparql/rdf/index_source.h"
#include "query/lang/sparql/rdf/mapping.h"
#include "query/lang/sparql/rdf/request_terms.h"

namespace braid::rdf {

class StoredQuads {
 public:
  /// A write passes its `reads`.
  StoredQuads(const Mapping& mapping, datum::Budget& budget, IndexSource indexes,
              table::MutationBuilder* reads);

  /// Uses the index for all patterns if it is cheap to get. A write should not call this, because
  /// the index makes it conflict with all others.
  Status prefer_index() { return use_index(IndexEffort::kCheap); }
  /// Makes the order of stream() depend on the rows alone. Call it first.
  void require_row_order() { effort_ = IndexEffort::kInRowOrder; }

  std::uint32_t intern(const Term& value) { return terms_.intern(value); }
  const Term& term(std::uint32_t id) const { return terms_.at(id); }
  IdQuad numbered(const Statement& statement);
  Statement statement_of(const IdQuad& quad) const;
  /// Counts the interned terms against the budget.
  Status account() { return term_memory_.resize(terms_.size_bytes()); }

  /// Calls `visit(quad)` once for each match. Returns false as soon as `visit` does.
  template <class Visit>
  Result<bool> match(const IdQuad& pattern, const Visit& visit) {
    if (!has_index()) BRAID_TRY(prepare(pattern));
    const bool is_indexed = has_index();  // `visit` may attach an index
    const IdQuad key = is_indexed ? terms_.to_index(pattern) : pattern;
    QuadCursor cursor = is_indexed ? terms_.index()->range(key) : QuadCursor(0);
    if (!is_indexed) {
      BRAID_ASSIGN(const QuadSpan quads, read_candidates(pattern));
      cursor.add(quads);
    }
    while (cursor.has_more()) {
      const QuadSpan quads = cursor.next();
      BRAID_TRY(budget_.step(quads.size() + 1));
      for (const WeightedQuad& entry : quads) {
        if (!fits_pattern(key, entry.quad)) continue;
        if (!visit(is_indexed ? terms_.from_index(entry.quad) : entry.quad)) return false;
      }
    }
    return true;
  }
  /// Gets the index if match() would use one for the pattern.
  Status prepare(const IdQuad& pattern);
  /// Whether one node and its edges have all matches.
  bool is_local(const IdQuad& pattern) const;
  /// Never builds the index.
  Result<bool> contains(const IdQuad& quad);
  Result<std::vector<std::uint32_t>> named_graphs();
  Result<bool> has_graph(std::uint32_t graph);
  Result<bool> has_marker(std::uint32_t graph);
  /// The quads of a graph, or of all graphs for 0, in bounded memory. If the index does not fit,
  /// a quad comes once for each row or list element that stands for it.
  Status stream(std::uint32_t graph, const StatementSink& sink);
  bool has_index() const { return terms_.index() != nullptr; }
  /// See QuadIndex::group_size(). Requires: has_index().
  double group_size(const IdQuad& pattern, const std::array<bool, 3>& is_known) const {
    return terms_.index()->group_size(terms_.to_index(pattern), is_known);
  }

 private:
  Status scan_rows(const StatementSink& sink, const std::function<void(const Term&)>& on_marker);
  void note_all_read();
  Status use_index(IndexEffort effort);
  Status try_to_index();
  /// Distinct quads that include all matches. They stay valid as long as this object.
  Result<QuadSpan> read_candidates(const IdQuad& pattern);
  /// Whether one position of a pattern matches the term. Null is the default graph.
  bool fits(std::uint32_t id, const Term* given) const;
  Status read_rows(const IdQuad& key, const StatementSink& sink);
  /// Reads the matches of `key` once, and finds those of the narrower `pattern` among them.
  Result<QuadSpan> read_range(const IdQuad& key, const IdQuad& pattern);
  Result<bool> has_read_many_nodes();

  const Mapping& mapping_;
  datum::Budget& budget_;
  IndexSource indexes_;
  IndexEffort effort_ = IndexEffort::kAny;
  table::MutationBuilder* reads_;
  RequestTerms terms_;
  datum::Reservation term_memory_;
  datum::Reservation quad_memory_;
  std::map<IdQuad, std::vector<WeightedQuad>> read_;
  std::uint64_t nodes_worth_index_ = 0;
  std::uint64_t scans_ = 0;
  bool is_too_large_ = false;
};

}  // namespace braid::rdf
